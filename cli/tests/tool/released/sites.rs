//! The sites that `course` builds from each release's folders.

use std::fs;
use std::path::{Path, PathBuf};

use quorumscope_tests::released::{Release, releases_with};

use super::{Tool, scratch};
use crate::{process, sample};

/// The folder from which a site is built. A `revision.md` draws from all built-in chapters, and runs their questions
/// for each release, so the small size builds a copy that draws from one. The browser tests build the whole folder.
fn chapters(release: &Release, folder: &str) -> PathBuf {
    let original = release.path().join(folder);
    if sample::is_full() || !original.join("revision.md").exists() {
        return original;
    }
    let copy = scratch(&format!("{}-{folder}", release.folder));
    fs::create_dir_all(&copy).unwrap();
    for file in quorumscope_folder::read_dir(original)
        .unwrap()
        .map(Result::unwrap)
    {
        let mut text = fs::read_to_string(file.path()).unwrap();
        if file.file_name() == "revision.md" {
            let from = text.lines().find(|line| line.starts_with("from:")).unwrap();
            let draw = text.lines().find(|line| line.starts_with("draw:")).unwrap();
            text = text
                .replace(from, "from: [writes]")
                .replace(draw, "draw: 1");
        }
        fs::write(copy.join(file.file_name()), text).unwrap();
    }
    copy
}

/// Writes the site of a folder of chapters, and returns the site's folder.
fn build_site(release: &Release, folder: &str) -> PathBuf {
    let [page, site] = ["page", "site"].map(|name| scratch(&format!("{}-{name}", release.folder)));
    let _ = fs::remove_dir_all(&site);
    fs::create_dir_all(&page).unwrap();
    for file in [
        "quorum-scope.js",
        "quorum-scope.loader.js",
        "present.js",
        "laboratory.html",
        "embed.html",
    ] {
        fs::write(page.join(file), "a stand-in for the built page").unwrap();
    }
    let mut course = release.command("course");
    course.arg(chapters(release, folder)).arg("--page");
    course.arg(&page).arg("--output").arg(&site);
    let output = process::output(&mut course, "");
    assert_eq!(output.code, 0, "{output:?}");
    site
}

/// Asserts that a site has each page and anchor of `NAME-addresses.txt`.
fn assert_addresses(release: &Release, site: &Path, name: &str) {
    for address in release.read(&format!("{name}-addresses.txt")).lines() {
        let mut parts = address.split('#');
        let page = fs::read(site.join(parts.next().unwrap())).expect(address);
        let page = String::from_utf8_lossy(&page);
        assert!(
            parts.all(|anchor| page.contains(&format!("id=\"{anchor}\""))),
            "{address}"
        );
    }
}

/// The text of all files in a folder and below it.
fn all_text(path: &Path) -> String {
    match fs::read_dir(path) {
        Ok(entries) => entries
            .map(|entry| all_text(&entry.unwrap().path()))
            .collect(),
        Err(_) => String::from_utf8_lossy(&fs::read(path).unwrap()).into_owned(),
    }
}

#[test]
fn sites_keep_their_addresses_and_publish_nothing_private() {
    sample::on_all_cores(releases_with("course-addresses.txt"), |release| {
        for course in release.courses {
            let site = build_site(release, course);
            assert_addresses(release, &site, course.split('/').next().unwrap());
            let published = all_text(&site);
            for private in ["unpublished words", "private remark"] {
                assert!(!published.contains(private), "{}: {private}", release.name);
            }
        }
    });
}

/// Asserts that each file of a release's site has a text.
fn assert_site_has(folder: &str, texts: &[(&str, &str)]) {
    let site = build_site(Release::of(folder), "course");
    for (file, text) in texts {
        let page = fs::read_to_string(site.join(file)).expect(file);
        assert!(page.contains(text), "{file}: {text}");
    }
}

#[test]
fn a_site_keeps_its_titles_and_its_images() {
    let texts = [
        ("index.html", "Distributed Systems, week 7"),
        ("sessions.html", "Who is still alive?"),
        ("locks.html", "One oven, two cooks"),
        ("img/shop.svg", "<svg"),
    ];
    assert_site_has("7384e89", &texts);
}

#[test]
fn a_site_keeps_its_routes_its_built_in_chapters_and_its_assignments() {
    let texts = [
        ("index.html", "route-short"),
        ("elections.html", "quorum-scope.js"),
        ("majorities.html", "quorum-scope.js"),
        ("sessions.html", "quorum-scope.js"),
        ("tills.html", "id=\"two\""),
        ("tills.html", "<math"),
        ("Oven.html", "<quorum-workshop"),
        ("sheet-1.html", "7fbb1d39"),
        ("sheet-2.html", "Two questions are drawn"),
        ("img/till.svg", "<svg"),
    ];
    assert_site_has("f1b7b890", &texts);
}

#[test]
fn notes_keep_the_order_of_their_navigation() {
    let release = Release::of("b96f713a");
    let order = ["tides", "lenses", "foghorns", "queues", "anchors"];
    for folder in ["notes", "notes/docs"] {
        let (_, out, err) = release.call(&format!("check {folder}"), None);
        let is_about = |line: &str, name: &str| line.ends_with(&format!("{name}.md"));
        let found: Vec<_> = out
            .lines()
            .filter_map(|line| order.into_iter().find(|name| is_about(line, name)))
            .collect();
        assert_eq!(found, order, "{out}{err}");
    }
}
