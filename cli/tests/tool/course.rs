//! `quorumscope course` on a lecturer's own chapters.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use crate::process::{command, joined};

pub(crate) const FIGURE: &str = "```quorumscope\nid four\nshow ring\n\nservers 3\n```\n\n\
                      Up to [300](<#four: election-timeout 150ms..{150..600}ms>) ms.\n";

pub(crate) fn chapter(title: &str, text: &str) -> String {
    format!("---\ntitle: {title}\npart: Mine\nminutes: 2\nquestion: Why?\n---\n\n{text}\n")
}

/// A folder with `files` in `lectures/`, and a stand-in for the built page in `page/`.
pub(crate) fn folder(name: &str, files: &[(&str, &str)]) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("course-{name}"));
    let _ = fs::remove_dir_all(&folder);
    let page = [
        "quorum-scope.js",
        "present.js",
        "laboratory.html",
        "elections.html",
        "examination.js",
    ];
    let page = page.map(|name| (format!("page/{name}"), "built"));
    let own = files
        .iter()
        .map(|(name, text)| (format!("lectures/{name}"), *text));
    for (name, text) in own.chain(page) {
        let path = folder.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    folder
}

fn course(folder: &Path) -> Command {
    let mut course = command("course lectures --page page");
    course.current_dir(folder);
    course
}

/// What a build into `site/` says, and its exit code.
pub(crate) fn build(folder: &Path) -> (String, Option<i32>) {
    joined(course(folder).args(["--output", "site"]))
}

#[test]
fn a_site_has_the_lecturers_chapters_and_linked_files_and_nothing_private() {
    let folder = folder(
        "whole",
        &[
            (
                "10-locks.md",
                &chapter("Locks & <leases>", "![A map](img/map.svg)"),
            ),
            (
                "2-votes.md",
                &chapter("Votes", FIGURE).replace('\n', "\r\n"),
            ),
            ("index.md", "# Systems 101\n\nWelcome."),
            ("README.md", "Notes"),
            ("_draft.md", "Not yet"),
            ("img/map.svg", "<svg/>"),
            ("solutions.txt", "42"),
        ],
    );
    let (said, code) = build(&folder);
    assert_eq!(code, Some(0), "{said}");
    let names = fs::read_dir(folder.join("site")).unwrap();
    let mut names: Vec<_> = names.map(|it| it.unwrap().file_name()).collect();
    names.sort();
    let expected = "img index.html laboratory.html locks.html present.js quorum-scope.checksums.txt quorum-scope.js search-index.js votes.html";
    assert_eq!(names.join(" ".as_ref()), expected);
    let read = |name: &str| fs::read_to_string(folder.join("site").join(name)).unwrap();
    assert_eq!(read("img/map.svg"), "<svg/>");
    assert!(read("index.html").contains("<title>Systems 101"));
    let votes = read("votes.html");
    for part in [
        "1 of 2",
        "Next: Locks &amp; &lt;leases&gt;",
        "present.js",
        "numbers.js",
        "<code>id four",
    ] {
        assert!(votes.contains(part), "{part} in {votes}");
    }
    assert_eq!(votes.contains("<svg"), cfg!(feature = "picture"));
}

#[test]
fn a_mistake_is_named_and_only_one_that_loses_a_page_stops_the_build() {
    let wrong_figure = chapter("Votes", &FIGURE.replace("servers 3", "severs 3"));
    for (files, words, expected) in [
        (&[("notes.txt", "")][..], "lectures has no chapters", 2),
        (
            &[("1-a.md", "---\nminutes: few\n---")],
            "1-a.md:2: The minutes are a whole number",
            2,
        ),
        (&[("1-a.md", &wrong_figure)], "1-a.md:12:1:", 1),
    ] {
        let folder = folder("wrong", files);
        let (said, code) = build(&folder);
        assert!(said.contains(words), "{said}");
        assert_eq!(code, Some(expected), "{said}");
        assert_eq!(folder.join("site").exists(), expected == 1, "{said}");
    }
}

/// A chapter with more lines in its head.
pub(crate) fn placed(title: &str, lines: &str, text: &str) -> String {
    chapter(title, text).replace("minutes: 2", &format!("minutes: 2\n{lines}"))
}

#[test]
fn a_course_has_routes_prerequisites_and_a_search_index() {
    let votes = placed(
        "Votes",
        "short: <V>\ncover: four",
        &format!("{FIGURE}\n## Four\n\n## Four\n\n`</script>`"),
    );
    let locks = placed("Locks", "needs: 1-votes.md, logs", "Text");
    let routes = "\u{feff}# A comment\r\n\r\nquick | to see <locks> | locks.html, votes\r\n";
    let files = [
        ("1-votes.md", &*votes),
        ("2-logs.md", &chapter("Logs", "")),
        ("3-locks.md", &locks),
        ("_routes.txt", routes),
    ];
    let folder = folder("map", &files);
    let (said, code) = build(&folder);
    assert_eq!(code, Some(0), "{said}");
    for (page, part) in [
        ("index.html", ">&lt;V&gt;</a>"),
        (
            "index.html",
            "<h2>See &lt;locks&gt;</h2> <small>2 chapters, 4 minutes</small>",
        ),
        (
            "locks.html",
            r#"Builds on: <a href="votes.html">Votes</a> · <a href="logs.html">Logs</a>"#,
        ),
        (
            "locks.html",
            r#"<a href="votes.html?route=quick"><b>Next: Votes</b>"#,
        ),
        (
            "index.html",
            r#"also build on: <a href="logs.html">Logs</a></p>"#,
        ),
        // The figure has the id `four` already.
        ("votes.html", r#"<h2 id="on-four">"#),
        ("votes.html", r#"<h2 id="four-1">"#),
        ("search-index.js", r#""anchor":"four-1""#),
    ] {
        let text = fs::read_to_string(folder.join("site").join(page)).unwrap();
        assert!(text.contains(part), "{part} in {text}");
    }
}

#[test]
fn a_map_that_names_what_does_not_exist_is_refused_at_its_line() {
    for (head, routes, words) in [
        (
            "needs: vote",
            "",
            "1-votes.md:5: there is no chapter `vote`",
        ),
        (
            "cover: five",
            "",
            "1-votes.md:5: this chapter has no figure `five`",
        ),
        (
            "",
            "a | A | votes\nb | B | logs",
            "_routes.txt:2: there is no chapter `logs`",
        ),
        (
            "",
            "a | A | votes\na | B | votes",
            "_routes.txt:2: two routes are called `a`",
        ),
        (
            "",
            "a | A | votes, votes",
            "_routes.txt:1: the route has `votes` twice",
        ),
        ("", "a\"b | A | votes", "only letters, digits and `-`"),
        ("", "a | votes", "a route is written"),
    ] {
        let files = [
            ("1-votes.md", &*placed("Votes", head, FIGURE)),
            ("_routes.txt", routes),
        ];
        let (said, code) = build(&folder("wrong-map", &files));
        assert!(said.contains(words), "{said}");
        assert_eq!(code, Some(2), "{said}");
    }
}

/// `module`, compressed with gzip.
const PACKED: &[u8] =
    b"\x1f\x8b\x08\0\0\0\0\0\x02\x03\xcb\xcd\x4f\x29\xcd\x49\x05\0\x28\x26\x24\x0c\x06\0\0\0";

#[test]
fn a_site_has_both_forms_of_a_module_that_the_page_holds_only_compressed() {
    let folder = folder("packed", &[("1-a.md", &chapter("First", ""))]);
    fs::write(folder.join("page/a_bg.wasm.gz"), PACKED).unwrap();
    assert_eq!(build(&folder).1, Some(0));
    let read = |name: &str| fs::read(folder.join("site").join(name)).unwrap();
    assert_eq!(read("a_bg.wasm.gz"), PACKED);
    assert_eq!(read("a_bg.wasm"), b"module");
}

#[test]
fn a_site_of_a_quick_page_says_what_a_reader_downloads_and_where_it_runs() {
    let folder = folder("quick", &[("1-a.md", &chapter("First", ""))]);
    let add = |name: &str, size| fs::write(folder.join("page").join(name), vec![0; size]).unwrap();
    add("quorumscope-web_bg.wasm", 2_000_000);
    add("quorumscope-web_bg.wasm.gz", 1_200_000);
    let (said, _) = build(&folder);
    for words in [
        "module of 1.2 MB",
        "`cargo xtask build`",
        "do not run from a disk",
    ] {
        assert!(said.contains(words), "{said}");
    }
    add("quorumscope-figure_bg.wasm", 1);
    add("quorum-scope.single.js", 1);
    let (said, _) = build(&folder);
    assert!(
        said.contains("Open its index.html") && !said.contains(" MB"),
        "{said}"
    );
}

/// Ends its process when the test ends.
pub(crate) struct Running(pub(crate) Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

#[test]
fn a_served_chapter_follows_its_file() {
    let folder = folder(
        "served",
        &[("1-a.md", &chapter("First", "")), ("secret.txt", "42")],
    );
    fs::write(folder.join("page/a_bg.wasm.gz"), PACKED).unwrap();
    let mut command = course(&folder);
    command.args(["--port", "0"]).stdout(Stdio::piped());
    let mut server = Running(command.spawn().unwrap());
    let mut lines = BufReader::new(server.0.stdout.take().unwrap()).lines();
    let address = lines
        .find_map(|line| Some(line.ok()?.split('/').nth(2)?.to_owned()))
        .unwrap();
    let get = |path: &str| {
        let mut stream = TcpStream::connect(&address).unwrap();
        write!(stream, "GET {path} HTTP/1.0\r\nHost: {address}\r\n\r\n").unwrap();
        let mut answer = String::new();
        stream.read_to_string(&mut answer).unwrap();
        answer
    };
    assert!(get("/").contains(">First</a>"));
    assert!(get("/a_bg.wasm").ends_with("\r\nmodule"));
    for path in [
        "/secret.txt",
        "/../lectures/secret.txt",
        "/elections.html",
        "/api/status",
    ] {
        assert!(get(path).starts_with("HTTP/1.0 404"), "{path}");
    }
    let status = || {
        let answer = get("/quorumscope-preview.json");
        serde_json::from_str::<serde_json::Value>(answer.lines().last().unwrap()).unwrap()
    };
    let first = status()["version"].clone();
    fs::write(folder.join("lectures/2-b.md"), "---\nminutes: few\n---").unwrap();
    assert!(
        status()["error"]
            .to_string()
            .contains("2-b.md:2: The minutes")
    );
    assert!(get("/a.html").contains(&format!("data-version={first}")));
    fs::write(folder.join("lectures/2-b.md"), chapter("Second", "")).unwrap();
    assert!(status()["version"] != first && status()["error"] == "");
    assert!(get("/a.html").contains("Next: Second"));
}

#[test]
fn a_figure_that_check_finds_can_be_the_cover() {
    let head = "---\ntitle: T\npart: P\nminutes: 1\ncover: f\nquestion: Q?\n---\n";
    for start in [
        "\n\nid f",
        "\nid=f",
        "\nID: “f”",
        " {1}\nid f",
        "\n# Note\n\nid f",
    ] {
        let text = format!("{head}\n```quorumscope{start}\nshow log\n\nservers 3\n```\n");
        let (output, code) = build(&folder("any-cover", &[("1-a.md", &text)]));
        assert_eq!(code, Some(0), "{start}: {output}");
    }
}
