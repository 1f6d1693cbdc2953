//! Course folders as people write them, and with built-in chapters.

use std::fs;
use std::path::Path;

use crate::course::{build, chapter, folder, placed};
use crate::process::{command, output};
use crate::sample;

/// What the tool says on both of its outputs, and its exit code.
pub(crate) fn tool(folder: &Path, arguments: &str) -> (String, i32) {
    let run = output(command(arguments).current_dir(folder), "");
    (run.out + &run.err, run.code)
}

/// Builds the site, and asserts that `check` has the same exit code.
#[track_caller]
pub(crate) fn built(folder: &Path, code: i32) -> String {
    let (said, found) = build(folder);
    assert_eq!(found, Some(code), "{said}");
    assert_eq!(tool(folder, "check lectures").1, code, "{said}");
    said
}

#[track_caller]
fn assert_pages(folder: &Path, parts: &[(&str, &str)]) {
    for (page, part) in parts {
        let text = fs::read_to_string(folder.join("site").join(page))
            .unwrap_or_else(|_| panic!("no {page}"));
        assert!(text.contains(part), "{part} in {text}");
    }
}

#[test]
fn a_head_is_yaml_and_a_plain_line_counts_as_written() {
    let cases = [
        (
            "title: \"ZooKeeper: a \\\"first\\\" look\"",
            "ZooKeeper: a \"first\" look",
        ),
        ("title: 'It''s late' # a comment", "It's late"),
        ("title: >\n  Two\n  lines", "Two lines"),
        ("title: Two\n  lines", "Two lines"),
        ("\"title\": Quoted", "Quoted"),
        (
            "# A comment\ntags:\n- a\n- b: [c]\nauthor: {title: Dr}\ntitle: Kept\nmore:\n  title: No",
            "Kept",
        ),
        ("broken: [\ntitle: \"Still read\"", "Still read"),
        ("title: Votes: who has them", "Votes: who has them"),
        ("title: C# and #tags", "C# and #tags"),
        ("title: [draft]", "[draft]"),
        ("title: \"Ask\" or \"tell\"", "\"Ask\" or \"tell\""),
        ("title:1.10", "1.10"),
    ];
    for (lines, title) in cases {
        let text = format!("---\n{lines}\npart: Mine\nminutes: 2 # short\nquestion: Why?\n---\n");
        let head = quorumscope_cli::document::chapter::read(&text).0;
        assert_eq!(head.map(|head| head.title), Ok(title.to_owned()), "{lines}");
    }
    let folder = folder(
        "typing",
        &[(
            "1-a.md",
            &placed("A", "date: today\nneds: b", "$\\nonsense$"),
        )],
    );
    let said = built(&folder, 0);
    assert!(
        said.contains("1-a.md:6:1: warning: the field `neds` is ignored. Did you mean `needs`?"),
        "{said}"
    );
    assert!(
        said.contains("1-a.md:10:1: warning: this formula stays text") && !said.contains("date"),
        "{said}"
    );
}

#[test]
fn any_file_name_gives_a_page_that_its_links_reach() {
    let names = [
        ("01.md", "01"),
        ("2 Sessions.md", "Sessions"),
        ("3 - Q&A #1.md", "Q-A -1"),
        ("4-exercises.md", "exercises"),
        ("5-Exercises.md", "5-Exercises"),
        ("6-laboratory.md", "6-laboratory"),
        ("07_intro.md", "intro"),
        ("8-Über uns.md", "Über uns"),
        ("examination.md", "examination"),
    ];
    let text = chapter(
        "A",
        "[one](<2 Sessions.md#last-part>) [two](5-Exercises.html)\n\n### Last part",
    );
    let folder = folder("names", &names.map(|(file, _)| (file, &*text)));
    built(&folder, 0);
    for (_, name) in names {
        assert_pages(
            &folder,
            &[
                ("index.html", &format!("href=\"{name}.html\"")),
                (&format!("{name}.html"), "\"Sessions.html#last-part\""),
            ],
        );
    }
    assert!(!folder.join("site/2 Sessions.md").exists());
}

#[test]
fn each_file_that_a_page_needs_is_copied_or_named() {
    let text = "```quorumscope\nshow ring\nsrc run.scope\n```\n\n<video poster='p.png'\n src=v.webm></video>\n\n[more](more/a.html)";
    let files = [
        ("1-a.md", &*chapter("A", text)),
        ("index.md", "---\ntitle: Systems\n---\n[First](a.html)"),
        ("README.md", "Notes"),
        ("run.scope", "servers 3"),
        ("p.png", ""),
        ("v.webm", ""),
        ("more/a.html", "<link rel=stylesheet href=a.css>"),
        ("more/a.css", "p { background: url('../q.png') }"),
        ("q.png", "q"),
    ];
    let folder = folder("files", &files);
    built(&folder, 0);
    assert_pages(
        &folder,
        &[
            ("a.html", "show ring\n\nservers 3"),
            ("run.scope", "3"),
            ("v.webm", ""),
            ("q.png", "q"),
            ("index.html", "<h1>Systems</h1>"),
        ],
    );
    assert_eq!(
        tool(
            &folder,
            "check lectures/1-a.md lectures/index.md lectures/README.md"
        )
        .1,
        0
    );

    fs::remove_file(folder.join("lectures/q.png")).unwrap();
    fs::write(
        folder.join("lectures/index.md"),
        "![](gone.png) ![](../page/present.js)",
    )
    .unwrap();
    let said = built(&folder, 1);
    for part in [
        "1-a.md:16:1: There is no file `q.png`",
        "index.md:1:1: There is no file `gone.png`",
        "`../page/present.js` lies outside",
    ] {
        assert!(said.contains(part), "{part} in {said}");
    }
}

#[test]
fn a_list_mixes_built_in_and_own_chapters() {
    let mine = placed(
        "Mine",
        "needs: [writes, elections]",
        "[In](elections.html), [out](zab.html) and [unlisted](2-draft.md).",
    );
    let list = "# Week 1\nWeek 1:\nyour-own-election\n1-mine.md\n\nWeek 2:\nelections\n";
    let folder = folder(
        "list",
        &[
            ("1-mine.md", &mine),
            ("2-draft.md", &chapter("Draft", "")),
            ("_chapters.txt", list),
        ],
    );
    assert!(built(&folder, 0).contains("2-draft.md: note: this chapter gets no page"));
    assert_pages(
        &folder,
        &[
            ("mine.html", "Week 1 · 2 of 3"),
            (
                "mine.html",
                "<a href=\"elections.html\">In</a>, out and unlisted.",
            ),
            (
                "mine.html",
                "Builds on: How a write becomes permanent · <a href=\"elections.html\">",
            ),
            ("mine.html", "Next: How a cluster elects its leader"),
            ("index.html", ">Week 2</a>"),
            ("search-index.js", "elections.html"),
            ("election/election.py", "kazoo"),
        ],
    );
    for private in ["draft.html", "2-draft.md", "writes.html", "examination.js"] {
        assert!(!folder.join("site").join(private).exists(), "{private}");
    }

    // A chapter that is written out replaces the built-in one, and is never overwritten.
    assert_eq!(tool(&folder, "chapter elections -o lectures").1, 0);
    let file = folder.join("lectures/elections.md");
    fs::write(
        &file,
        fs::read_to_string(&file)
            .unwrap()
            .replace("title: How", "title: Why"),
    )
    .unwrap();
    assert_eq!(tool(&folder, "chapter elections -o lectures").1, 2);
    built(&folder, 0);
    assert_pages(&folder, &[("elections.html", "<h1>Why a cluster")]);

    for (list, words) in [
        (
            "mine\nelection",
            "_chapters.txt:2: there is no chapter `election`. Did you mean `elections`?",
        ),
        ("mine\n1-mine.md", "listed twice"),
    ] {
        fs::write(folder.join("lectures/_chapters.txt"), list).unwrap();
        assert!(built(&folder, 2).contains(words), "{list}");
    }
}

#[test]
fn a_new_course_builds_and_replaces_nothing() {
    let folder = folder("new", &[]);
    assert_eq!(tool(&folder, "new lectures").1, 0);
    let homework = folder.join("lectures/homework.md");
    let text = fs::read_to_string(&homework).unwrap();
    let seeds = sample::size("seeds: 2", "seeds: 8");
    fs::write(homework, text.replace("seeds: 8", seeds)).unwrap();
    let said = built(&folder, 0);
    // The first question of the sample homework is meant to vary.
    let is_fine = |line: &str| {
        !line.contains("note")
            || line.contains("elections.md:35: note: in homework, the right answer varies")
    };
    assert!(
        !said.contains("warning") && said.lines().all(is_fine),
        "{said}"
    );
    assert_pages(
        &folder,
        &[
            ("homework.html", "data-questions=\"4\""),
            ("examination.js", "built"),
        ],
    );
    assert!(tool(&folder, "new lectures").0.contains("is not empty"));
}
