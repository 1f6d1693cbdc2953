//! Figures in pages and in courses, and the records that `check --save` has written of them.

use std::collections::BTreeSet;
use std::fs;

use quorumscope_core::history::BEHAVIOUR;
use quorumscope_tests::released::{
    CHANGED_ANSWER, RELEASES, Release, releases_with, root, samples,
};

use super::{Tool, files_with, json, scratch};
use crate::process::{self, Output};
use crate::sample;

/// The files that `figures.json` has entries for. The entry of a figure is named `PAGE#ID`.
fn recorded_files(release: &Release) -> BTreeSet<String> {
    let record = release.read_json("figures.json");
    let entries = record["figures"].as_object().unwrap().keys();
    let files = entries.map(|entry| entry.split('#').next().unwrap().to_owned());
    files.collect()
}

#[test]
fn recorded_figures_keep_their_runs_and_their_answers_and_their_record_is_renewed() {
    sample::on_all_cores(releases_with("figures.json"), |release| {
        let (files, changed) = (recorded_files(release), release.changed_figures);
        let copy = scratch(&format!("{}-figures.json", release.folder));
        fs::write(&copy, release.read("figures.json")).unwrap();
        let mut check = release.command("check --against figures.json --save");
        let Output { code, out, err } = process::output(check.arg(&copy).args(&files), "");
        assert_eq!(
            files_with("failed", &out),
            changed,
            "{}: {out}{err}",
            release.name
        );
        assert_eq!(
            files_with("ok", &out).len() + changed.len(),
            files.len(),
            "{out}{err}"
        );
        assert_eq!(out.matches("This runs differently").count(), changed.len());
        let changed_answers = usize::from(CHANGED_ANSWER.starts_with(release.folder));
        assert_eq!(
            out.matches("The right answer was").count(),
            changed_answers,
            "{out}"
        );
        assert_eq!((code, &*err), (i32::from(!changed.is_empty()), ""));
        let renewed = json(&fs::read_to_string(copy).unwrap());
        assert_eq!(renewed["behaviour"], BEHAVIOUR);
    });
}

/// What `check` takes for all pages of a course. A `revision.md` has no figure of its own, but runs all built-in
/// questions, so the small size leaves it out.
fn pages_of(release: &Release, course: &str) -> String {
    let revision = format!("{course}/revision.md");
    if sample::is_full() || !release.has(&revision) {
        return course.to_owned();
    }
    let mut pages = release.files(course);
    pages.retain(|page| page.strip_suffix(".md").is_some() && *page != revision);
    pages.join(" ")
}

#[test]
fn courses_pass_the_check_against_their_records() {
    let mut courses = vec![(Release::of("f1b7b890"), "written-out", "written-out.json")];
    for release in RELEASES {
        courses.extend(
            release
                .courses
                .iter()
                .map(|course| (release, *course, "figures.json")),
        );
    }
    for (release, course, record) in courses {
        let pages = pages_of(release, course);
        let (code, out, err) = release.call(&format!("check {pages} --against {record}"), None);
        let mut changed = release.changed_figures.to_vec();
        changed.retain(|file| file.starts_with(&format!("{course}/")));
        assert_eq!(files_with("failed", &out), changed, "{out}{err}");
        assert_eq!(code, i32::from(!changed.is_empty()), "{out}{err}");
        assert!(out.contains("ok  ") || !changed.is_empty(), "{out}{err}");
    }
}

#[test]
fn shared_figures_pass_the_check() {
    for extension in [".md", ".figure.html"] {
        let figures = samples(&["links", "questions", "figures"], extension);
        let files = figures.iter().map(|figure| format!("{figure}{extension}"));
        let mut check = process::command("check");
        let Output { code, out, err } = process::output(check.args(files).current_dir(root()), "");
        assert!(code == 0 && err.is_empty(), "{out}{err}");
        assert_eq!(files_with("ok", &out).len(), figures.len(), "{out}");
    }
}

#[test]
fn shared_questions_pass_the_check_with_their_right_answers() {
    let release = Release::of("b02b59e7");
    for (name, right) in [
        ("01-one-right", "“It is lost”"),
        (
            "02-two-right",
            "“Two logs have it” and “它已提交 (committed)”",
        ),
    ] {
        let out = release.tool(&format!("check questions/{name}.md"));
        assert!(
            out.contains(&format!("the right answer is {right}\n")),
            "{out}"
        );
    }
}

#[cfg(feature = "picture")]
#[test]
fn a_figure_of_the_course_becomes_slides() {
    let release = Release::of("f1b7b890");
    for (output, written, kind) in [("s.pdf", "s.pdf", "PDF"), ("s.png", "s-1.png", "PNG")] {
        let folder = crate::course::folder("f1b7b890-slides", &[]);
        let line = "picture course/1-tills.md --figure tills --steps -o";
        let (code, _, err) = release.call(line, Some(&folder.join(output)));
        assert_eq!(code, 0, "{err}");
        assert_eq!(
            &fs::read(folder.join(written)).unwrap()[1..4],
            kind.as_bytes()
        );
    }
}
