//! `quorumscope check` on pages of a course: what an author is told, and that our own pages hold.

use std::path::{Path, PathBuf};

use quorumscope_core::machine::Protocol;

use crate::process::{command, joined};

/// What the tool says of some files, and its exit code.
fn check(arguments: &[&str]) -> (String, Option<i32>) {
    joined(command("check").args(arguments))
}

/// Writes a page into a folder of its own.
fn page(folder: &str, name: &str, text: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(folder);
    std::fs::create_dir_all(&folder).unwrap();
    let file = folder.join(name);
    std::fs::write(&file, text).unwrap();
    file
}

/// Checks a page, and compares what is wrong with it: place and first words.
#[track_caller]
fn assert_wrong(file: &Path, expected: &[(&str, &str)]) {
    let (said, code) = check(&[file.to_str().unwrap()]);
    let start = format!("        {}:", file.display());
    let found: Vec<_> = said
        .lines()
        .filter_map(|line| line.strip_prefix(&start)?.split_once(": "))
        .filter(|(_, what)| !what.starts_with("the right answer is"))
        .collect();
    assert_eq!(found.len(), expected.len(), "{said}");
    for ((place, what), (expected_place, words)) in found.iter().zip(expected) {
        assert_eq!(place, expected_place, "{said}");
        assert!(what.contains(words), "{what}\nlacks: {words}");
    }
    assert_eq!(code, Some(i32::from(!expected.is_empty())), "{said}");
}

fn files(folder: &str, ending: &str) -> Vec<String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let files = quorumscope_folder::read_dir(root.join(folder)).unwrap();
    let files = files.map(|file| file.unwrap().path());
    let mut files: Vec<_> = files
        .filter(|file| file.extension().is_some_and(|own| own == ending))
        .map(|file| file.to_str().unwrap().to_owned())
        .collect();
    files.sort();
    files
}

/// The pages in the folders of the manual.
fn manual() -> Vec<String> {
    let parts = ["guide", "teaching", "reference", "systems", "development"];
    parts
        .map(|part| files(&format!("docs/{part}"), "md"))
        .concat()
}

#[test]
fn every_page_of_the_documentation_and_the_example_hold() {
    let pages = [
        manual(),
        files("docs", "md"),
        files(".", "md"),
        files("static/pages", "html"),
        files("static/live", "html"),
    ]
    .concat();
    let pages: Vec<_> = pages.iter().map(String::as_str).collect();
    let (said, code) = check(&pages);
    assert_eq!(code, Some(0), "{said}");
}

/// A block of the language `scope` is a whole script. Each page that is named after a protocol needs one, or a figure.
#[test]
fn every_script_of_the_documentation_holds() {
    // The page about the language shows where a digest stands, and makes one up.
    const ANY_DIGEST: &str = " digest 0123456789abcdef";
    let mut scripts = Vec::new();
    for file in manual() {
        let text = std::fs::read_to_string(&file).unwrap();
        let name = Path::new(&file).file_stem().unwrap().to_str().unwrap();
        let blocks: Vec<_> = text.split("```scope\n").skip(1).collect();
        let is_of_protocol = Protocol::NAMES.iter().any(|(it, _)| *it == name);
        assert!(
            !is_of_protocol || !blocks.is_empty() || text.contains("```quorumscope\n"),
            "{file} has no script"
        );
        for (number, block) in (1..).zip(blocks) {
            let script = block.split_once("```").unwrap().0.replace(ANY_DIGEST, "");
            scripts.push(page("docs", &format!("{name}-{number}.scope"), &script));
        }
    }
    let scripts: Vec<_> = scripts.iter().map(|it| it.to_str().unwrap()).collect();
    let (said, code) = check(&scripts);
    assert_eq!(code, Some(0), "{said}");
}

/// Whether a command of the manual ends by itself, and needs only the files that its page has made.
#[cfg(unix)]
fn can_run(words: &[&str]) -> bool {
    match words {
        // The first five serve until they are stopped, or run for long. The others read the user's own files.
        [
            "laboratory" | "course" | "serve" | "fuzz" | "bench" | "grade" | "trace",
            ..,
        ]
        | ["run", "run.scope", ..] => false,
        ["picture", ..] => cfg!(feature = "picture"),
        _ => true,
    }
}

/// Each page gets a folder outside the repository's sources, as a user of the installed tool has.
#[cfg(unix)]
#[test]
fn the_quick_commands_of_the_manual_work_as_typed() {
    let mut count = 0;
    for file in manual() {
        let text = std::fs::read_to_string(&file).unwrap();
        let name = Path::new(&file).file_stem().unwrap().to_str().unwrap();
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("typed/{name}"));
        let _ = std::fs::remove_dir_all(&folder);
        std::fs::create_dir_all(&folder).unwrap();
        if let Some((before, after)) = text.split_once(".scope`:\n\n```scope\n") {
            let saved = format!("{}.scope", before.rsplit_once('`').unwrap().1);
            std::fs::write(folder.join(saved), after.split_once("```").unwrap().0).unwrap();
        }
        if text.contains("lectures/*.md") {
            joined(command("new lectures").current_dir(&folder));
        }
        let blocks = text.split("```sh\n").skip(1);
        for line in blocks.flat_map(|block| block.split_once("```").unwrap().0.lines()) {
            let mut calls = line.split(" | ");
            let Some(call) = calls.find_map(|call| call.strip_prefix("quorumscope ")) else {
                continue;
            };
            let words: Vec<_> = call.split_whitespace().collect();
            if !can_run(&words) {
                continue;
            }
            // A whole sweep takes too long, so it only prints one run.
            let line = match line.split_once(" seeds ") {
                Some((sweep, _)) => format!("{sweep} --script 0"),
                None => line.to_owned(),
            };
            let script = format!("quorumscope() {{ \"$0\" \"$@\"; }}; {line}");
            let mut shell = std::process::Command::new("sh");
            shell.args(["-c", &script, env!("CARGO_BIN_EXE_quorumscope")]);
            let (said, code) = joined(shell.current_dir(&folder));
            assert_eq!(code, Some(0), "{file}: {line}\n{said}");
            count += 1;
        }
    }
    assert!(count > 10, "{count} commands");
}

/// The chapter that the page for authors shows, and what the check says of it there.
#[test]
fn the_chapter_in_the_page_for_authors_holds() {
    let guide = include_str!("../../../docs/teaching/authors.md");
    let (_, rest) = guide.split_once("````markdown\n").unwrap();
    let (chapter, rest) = rest.split_once("````\n").unwrap();
    let file = page("authors", "99-far-server.md", chapter);
    let (said, code) = check(&[file.to_str().unwrap()]);
    assert_eq!(code, Some(0), "{said}");
    let said = said.replace(file.to_str().unwrap(), "course/99-far-server.md");
    assert!(rest.contains(&said), "{said}");
}

#[test]
fn each_mistake_of_a_page_is_named_at_its_place() {
    let text = r#"# Votes

> 1. a figure in a list in a quote
>
>    ```quorumscope
>    id one
>    shwo ring
>    height 30
>
>    servers 3
>    carsh S1
>    ```

~~~quorumscope
id one
start until S1 crashed
caption "It's here"

servers 3
~~~

```quorumscope
id two
start until leader

servers 3
client A create /x “hello
```

```quorumscope
id three
start until leader

servers 3
until leader
expect S1 crashed
```

[cut](<#three: cut S1 -> S2>) [crash](#three: crash leader) [no](<#four: crash leader>)
[no colon](<#three crash leader>) [there](#vots) [other](others.md) [never](<#three: restart S4>)
[good](<#three: crash leader>) [back](<#three: restart all>) [fine](<#three: cut S1 to S2>) [up](#votes)

```Quorumscope
servers 3
```

```quorumscope
id never
servers 3
"#;
    let file = page("markdown", "votes.md", text);
    assert_wrong(
        &file,
        &[
            ("7:6", "no setting `shwo`. Did you mean `show`?"),
            ("8:13", "200 at least"),
            ("11:6", "did you mean \"crash\"?"),
            ("15:4", "The id `one` is taken: line 6"),
            ("16:7", "`until S1 crashed` timed out after 10s"),
            ("27:20", "lacks its closing quote"),
            ("36:1", "expected S1 crashed, but S1 is up as"),
            ("39:7", "write `to`"),
            ("39:39", "Put its target between `<` and `>`"),
            ("39:68", "no figure `four`"),
            ("40:13", "put a colon after"),
            ("40:43", "Did you mean `#votes`?"),
            ("40:58", "no page `others.md`"),
            ("40:94", "found \"S4\""),
            ("43:1", "write ```quorumscope"),
            ("47:1", "never closed"),
        ],
    );
}

#[test]
fn questions_and_tasks_are_played_to_their_end() {
    let figure = "```quorumscope\nid one\nstart until leader\n\nservers 3\n```\n";
    let ask = |lines: &str| format!("\n```quorumscope\nask \"Who?\"\n{lines}\n```\n");
    let text = [
        figure,
        &ask("choice \"Yes\" if leader because \"{leader} leads.\"\nchoice \"No\" if no leader\nrun crash leader\nuntil leader"),
        &ask("choice \"Yes\" if S1 crashed because \"{leadr}\"\nchoice \"No\" if S2 crashed\nin one"),
        &ask("choice \"Yes\" if leader\nchoice \"No\" if no leader for 2s\nin tow"),
        &ask("choice \"Yes\" if leader\nchoice \"No\" if no leader\nuntil S1 log 99"),
        &ask("choice \"Yes\" if leader\nchoice \"No\"\nrun restart S1"),
        "\n```quorumscope\ntask \"Wait.\"\nuntil leader and all up for 2s\n```\n",
        "\n```quorumscope\ntask \"Crash two.\"\nuntil no leader for 2s\nhint \"Two.\" if S1 up\nhint \"Two.\" if S1 ledaer\n```\n",
        "\n```quorumscope\ntask \"Stop it.\"\nuntil no leader for 2s\nrun crash S2\n```\n",
        "\n```quorumscope\ntask \"Stop it.\"\nuntil no leader for 2s\nrun crash S1\nrun crash S2\n```\n",
    ]
    .concat();
    let file = page("questions", "page.md", &text);
    assert_wrong(
        &file,
        &[
            ("18:37", "{leadr} is not a placeholder"),
            ("26:26", "leave out `for`"),
            ("27:4", "no figure `tow`"),
            ("34:7", "timed out after 10s: S1 has log 1"),
            ("40:9", "does not say when it is right"),
            ("46:7", "done after 2s though nobody does anything"),
            ("52:16", "the hint appears at once"),
            ("53:19", "ledaer"),
            ("59:5", "not done by this solution"),
        ],
    );
}

#[test]
fn pages_of_html_are_read_as_browsers_read_them() {
    let text = r##"<!doctype html>
<p id="top">A <a href="#fig-1" data-quorum="crash S7">link</a> and <a href="#bottom">another</a>.
<quorum-scope id="fig" show="ring" hieght="300" servers=3><figcaption>Text</figcaption></quorum-scope>
<quorum-scope servers="3" start="until client A answered ok">
<script type="text/plain">
until leader
client A open leader
until client A connected
client A create /a "x < y"
crsh S1
</script></quorum-scope>
<pre><code class="language-quorumscope">id code

servers 3
until S1 term &gt;= 1 and S9 up
</code></pre>
<button data-quorum="cut S1 -&gt; S4">cut</button>
"##;
    let file = page("html", "page.html", text);
    assert_wrong(
        &file,
        &[
            ("2:51", "found \"S7\""),
            ("2:77", "Nothing here is called `#bottom`"),
            ("3:36", "Did you mean `height`?"),
            ("10:1", "did you mean \"crash\"?"),
            ("15:27", "found \"S9\""),
        ],
    );
}

#[test]
fn a_chapter_from_a_word_processor_is_read_all_the_same() {
    let text = "\u{feff}---\ntitle: Votes\npart: One\nminutes: 7\nquestion: Who?\n---\n\n```quorumscope\nid one\nshow\tring\ncaption “Three servers”\nstart\tuntil leader\n\nservers 3\n\tcrash S1\n```\n\n[Next](next.html)\n";
    let file = page("windows", "01-votes.md", &text.replace('\n', "\r\n"));
    page(
        "windows",
        "02-next.md",
        "---\ntitle: Next\nminutes: many\n---\n",
    );
    assert_wrong(&file, &[]);
    let next = file.with_file_name("02-next.md");
    let wrong = [("3:10", "whole number")];
    assert_wrong(&next, &wrong);
}

#[test]
fn figures_that_run_differently_than_when_they_were_saved_are_named() {
    let text = "```quorumscope\nid one\nstart until leader\n\nservers 3\n```\n";
    let file = page("record", "page.md", text);
    let record = file.with_file_name("record.json");
    // An earlier run of this test has left an edited record, which `--save` would keep.
    let _ = std::fs::remove_file(&record);
    let (file, record) = (file.to_str().unwrap(), record.to_str().unwrap());
    assert_eq!(check(&[file, "--save", record]).1, Some(0));
    assert_eq!(check(&[file, "--against", record]).1, Some(0));
    let saved = std::fs::read_to_string(record).unwrap();
    let (before, after) = saved.split_once("\"digest\": \"").unwrap();
    std::fs::write(record, format!("{before}\"digest\": \"0{}", &after[1..])).unwrap();
    let (said, code) = check(&[file, "--against", record]);
    assert_eq!(code, Some(1), "{said}");
    assert!(
        said.contains("page.md:1:1: This runs differently than when it was saved"),
        "{said}"
    );
    std::fs::write(file, text.replace("servers 3", "servers 5")).unwrap();
    assert_eq!(check(&[file, "--against", record]).1, Some(0));
}

#[test]
fn lines_that_would_never_run_get_a_warning_at_their_place() {
    let figure =
        "```quorumscope\nid f\nstart until leader\n\nuntil leader\nclient A create /app\n```\n\n";
    let ask =
        "```quorumscope\nask \"Up?\"\nchoice \"Yes\" if S3 up\nchoice \"No\" if S3 crashed\nin f\n";
    let script = "<script type=\"text/plain\">crash S1</script>";
    page("never-run", "run.scope", "servers 3");
    for (text, warning) in [
        (
            format!(
                "{}{ask}run crash S3\n```",
                figure.replace("client A create /app", "wait 1s\nsay \"Look.\"")
            ),
            "warning: `crash S3` cancels `say \"Look.\"`,",
        ),
        (
            format!("{figure}{ask}run crash S3\n```"),
            ":14:5: warning: `crash S3` cancels `client A create /app`,",
        ),
        (
            format!("{figure}[Crash](<#f: crash S3>)"),
            ":9:14: warning: `crash S3` cancels `client A create /app`,",
        ),
        (
            format!("{figure}```quorumscope\ntask \"Crash S3.\"\nuntil S3 crashed\n```"),
            "warning: the reader's first action cancels `client A create /app`,",
        ),
        (
            format!("{figure}{ask}crash S3\n```"),
            ":14:1: warning: these lines never run in the figure `f`",
        ),
        (
            format!("{figure}{ask}rnu crash S3\n```"),
            ":14:1: warning: a question about the figure `f` ignores this line",
        ),
        (
            "```quorumscope\nsrc run.scope\n\ncrash S1\n```".to_owned(),
            ":4:1: warning: these lines never run, because the figure takes",
        ),
        (
            format!("<quorum-scope>\n{script}\n{script}\n</quorum-scope>"),
            ":3:27: warning: these lines never run, because a figure reads",
        ),
    ] {
        let file = page("never-run", "page.md", &text);
        let (said, code) = check(&[file.to_str().unwrap()]);
        assert!(said.contains(warning) && code == Some(0), "{said}");
        // These short questions also have nothing to watch, which has a test of its own.
        let others = said.replace("warning: this question has nothing to watch", "");
        assert_eq!(others.matches("warning").count(), 1, "{said}");
    }
}

#[test]
fn the_check_prints_the_steps_of_a_question_and_warns_if_there_is_nothing_to_watch() {
    let block = |lines: &str| {
        format!(
            "```quorumscope\nstart until S1 leader\nask \"Well?\"\nchoice \"Yes\" if leader\nchoice \"No\" if not leader\n{lines}\ntimeout S1\n```\n"
        )
    };
    let said = |name, lines| check(&[page("steps", name, &block(lines)).to_str().unwrap()]);
    let (watched, _) = said("watched.md", "run crash S1\nuntil leader\n");
    assert!(
        watched.contains("1. S1 crashes.") && !watched.contains("warning"),
        "{watched}"
    );
    let (still, code) = said("still.md", "");
    assert!(
        still.contains("warning: this question has nothing to watch"),
        "{still}"
    );
    assert_eq!(code, Some(0));
}

#[test]
fn a_mistake_in_a_further_run_has_its_own_line() {
    let text = "```quorumscope\nshow slots\n\n--- Raft\nuntil leader\n--- Zab\nprotocol zab\ncrash S9\n```\n";
    assert_wrong(&page("runs", "runs.md", text), &[("8:7", "S9")]);
}

#[test]
fn a_page_of_another_site_is_not_typeset_like_a_chapter() {
    let text = "---\n\n```quorumscope\nid f\n```\n\n---\n\n## Votes {.unnumbered}\n\n[a](#votes) $5 [b](<#f: crash S1>) US$6";
    assert_wrong(&page("other-site", "notes.md", text), &[]);
}

#[test]
fn lines_that_tags_end_are_read_as_they_are_shown() {
    let text = include_str!("../../../tests/data/files/shown-lines.html");
    let (said, code) = check(&[page("shown", "right.html", text).to_str().unwrap()]);
    assert_eq!(code, Some(0), "{said}");
    let wrong = text.replace("crash S1", "crash S4");
    let (said, _) = check(&[page("shown", "wrong.html", &wrong).to_str().unwrap()]);
    for (line, _) in (1..)
        .zip(wrong.lines())
        .filter(|(_, line)| line.contains("S4"))
    {
        assert!(said.contains(&format!("wrong.html:{line}:")), "{said}");
    }
}
