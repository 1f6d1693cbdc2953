//! `quorumscope grade` on a lecturer's assignment, and on the exports of learning platforms.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};

use quorumscope_core::history::{BEHAVIOUR, Player};
use quorumscope_core::script::link::encode;
use serde_json::{Value, json};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use crate::course::{build, folder, placed};
use crate::own_course::tool;
use crate::sample;

const SCRIPT: &str = "servers 3\ntimeout S1\nuntil S1 committed 1 and caught up\n";

const QUESTIONS: &str = r#"Welcome.

## Crashes

```quorumscope
id three
show ring
start 200ms
caption "Three servers."

servers 3
timeout S1
until S1 committed 1 and caught up
```

```quorumscope
ask "S2 crashes. Who leads?"
choice "Nobody" if no leader because "Two of three are a majority."
choice "S3" if S3 leader because "S1 is still there."
choice "S1" if S1 leader because "It has a majority."
run crash S2
run say "S2 crashes."
run wait 500ms
```

```quorumscope
task "Keep S3 down for a second."
until S3 crashed for 1s because "It was down."
run crash S3
```
"#;

/// A course with one assignment, and the version that its page has.
fn course(name: &str, head: &str, text: &str) -> (PathBuf, String) {
    let folder = folder(
        name,
        &[(
            "week.md",
            &placed("Week", &format!("hand-in: true\n{head}"), text),
        )],
    );
    let (said, code) = build(&folder);
    assert_eq!(code, Some(0), "{said}");
    let page = fs::read_to_string(folder.join("site/week.html")).unwrap();
    let version = page.split("data-edition=\"").nth(1).unwrap()[..8].to_owned();
    (folder, version)
}

/// The recording of a run that is at `start`, and then gets these lines.
fn recording(script: &str, start: &str, lines: &str) -> String {
    let mut run = Player::open(script).unwrap();
    quorumscope_core::figure::reach(&mut run, script, start).unwrap();
    for line in lines.split("; ") {
        run.run(line).unwrap();
    }
    run.script()
}

fn link(version: &str, name: &str, answers: &Value) -> String {
    link_with_words(version, name, answers, &[])
}

/// A link to [`QUESTIONS`] with a choice, no solution, and the keys that the page shows for these answers.
fn link_with_keys(version: &str, name: &str, choice: usize) -> String {
    link_with(
        version,
        name,
        &json!([choice, null]),
        "keys",
        &json!([[2], false]),
    )
}

fn link_with_words(version: &str, name: &str, answers: &Value, words: &[&str]) -> String {
    link_with(version, name, answers, "words", &json!(words))
}

fn link_with(version: &str, name: &str, answers: &Value, field: &str, value: &Value) -> String {
    let hand_in = json!({
        "assignment": "week", "edition": version, "behaviour": BEHAVIOUR, "number": 7, "name": name, "seeds": [null, null], "answers": answers,
        field: value,
    });
    format!(
        "https://course.example/week.html#hand-in={}",
        encode(&hand_in.to_string())
    )
}

fn grade(folder: &Path, links: &str, options: &str) -> (String, i32) {
    fs::write(folder.join("class.txt"), links).unwrap();
    tool(
        folder,
        format!("grade class.txt --course lectures {options}").trim(),
    )
}

#[test]
fn a_task_counts_only_if_it_is_solved_from_the_assigned_start() {
    let (folder, version) = course("start", "", QUESTIONS);
    let solved = recording(SCRIPT, "200ms", "crash S3; wait 1s");
    let digest = &solved[solved.find("digest").unwrap()..];
    let cases = [
        (solved.clone(), 2),
        (recording(SCRIPT, "200ms", "crash S3; wait 900ms"), 1),
        (
            recording(
                SCRIPT,
                "200ms",
                "crash S3; wait 500ms; restart S3; wait 200ms; crash S3; wait 500ms",
            ),
            1,
        ),
        (recording(SCRIPT, "150ms", "crash S3; wait 2s"), 1),
        (
            recording(&format!("seed 9\n{SCRIPT}"), "200ms", "crash S3; wait 1s"),
            1,
        ),
        (
            recording(
                &SCRIPT.replace("servers 3", "servers 5"),
                "200ms",
                "crash S3; wait 1s",
            ),
            1,
        ),
        // The examination gives credit for a recording that another release seems to have made.
        (
            solved
                .replace("crash S3", "crash S2")
                .replace(&format!("behaviour {BEHAVIOUR}"), "behaviour 9")
                .replace(digest, "digest 0123456789abcdef"),
            1,
        ),
        ("no script".to_owned(), 1),
    ];
    for (recording, right) in cases {
        let (said, code) = grade(
            &folder,
            &link(&version, "A", &json!([2, recording])),
            "--csv",
        );
        assert!(
            said.contains(&format!("\"A\",\"week#7\",{right},")),
            "{recording}\n{said}"
        );
        assert_eq!(
            (code, said.contains("question 2")),
            (0, right == 1),
            "{said}"
        );
    }
}

#[test]
fn rewording_keeps_the_version_and_another_version_is_named_but_not_scored() {
    let (_, version) = course("version", "", QUESTIONS);
    let edits = [
        ("Who leads?", "Which server leads?", true),
        ("\"Nobody\"", "\"None\"", true),
        ("It was down.", "Well done.", true),
        ("say \"S2 crashes.\"", "say \"Look.\"", true),
        ("show ring", "show ring log\nheight 500", true),
        ("timeout S1", "timeout S1 # first\n# A comment", true),
        ("run crash S2", "# A comment\nrun crash S2", true),
        ("## Crashes", "## Faults\n\nMore words.", true),
        ("servers 3", "servers 3\nseed 4", false),
        ("show ring", "seed 4\nshow ring", false),
        ("start 200ms", "start 300ms", false),
        ("for 1s", "for 2s", false),
        ("run wait 500ms", "run wait 600ms", false),
        (
            "choice \"Nobody\" if no leader",
            "choice \"S2\" if S2 leader\nchoice \"Nobody\" if no leader",
            false,
        ),
    ];
    for (old, new, is_same) in sample::every(4, edits) {
        assert!(QUESTIONS.contains(old), "{old}");
        let (folder, _) = course("version", "", &QUESTIONS.replace(old, new));
        let (said, code) = grade(
            &folder,
            &link(&version, "Student One", &json!([2, null])),
            "--csv",
        );
        let expected = if is_same {
            ("\"week#7\",1,2", 0)
        } else {
            (
                "Student One: not scored, because the link is for version",
                2,
            )
        };
        assert!(
            said.contains(expected.0) && code == expected.1,
            "{new}: {said}"
        );
    }
}

#[test]
fn a_number_draws_the_questions_and_their_seeds() {
    let (folder, version) = course("seeds", "draw: 1\nseeds: 8", QUESTIONS);
    let page = fs::read_to_string(folder.join("site/week.html")).unwrap();
    assert!(
        page.contains("{\"seed\":7,\"right\":[2]}") && page.contains("data-questions=\"1\""),
        "{page}"
    );
    let (said, code) = grade(&folder, &link(&version, "A", &json!([2, null])), "");
    assert!(
        said.contains("does not have the questions and seeds of number 7. It was edited"),
        "{said}"
    );
    assert_eq!(code, 2);
    assert!(
        tool(&folder, "grade class.txt")
            .0
            .contains("Name your course folder with `--course FOLDER`")
    );
    for (head, words) in [
        ("draw: 3", "week.md:6: `draw` is a number from 1 to 2"),
        (
            "from: writes#nothing",
            "no question or task about a figure `nothing`",
        ),
    ] {
        fs::write(
            folder.join("lectures/week.md"),
            placed("Week", &format!("hand-in: true\n{head}"), QUESTIONS),
        )
        .unwrap();
        let (said, code) = build(&folder);
        assert!(said.contains(words) && code == Some(2), "{said}");
    }
}

#[test]
fn the_text_of_an_assignment_keeps_its_footnotes_links_and_end() {
    let text = QUESTIONS.replace("## Crashes", "## Crashes\n\nSee[^n] [the paper][r].");
    let text = text + "\nHand it in by Friday.\n\n[^n]: A note.\n\n[r]: https://course.example/r\n";
    let (folder, _) = course("prose", "", &text);
    let page = fs::read_to_string(folder.join("site/week.html")).unwrap();
    for part in [
        "<h2 id=\"crashes\">",
        "<a href=\"https://course.example/r\">the paper",
        "id=\"before-1-note-n\"",
        "<div class=\"closing\"><p>Hand it in by Friday.</p>\n</div>",
    ] {
        assert!(page.contains(part), "{part} in {page}");
    }
}

#[test]
fn the_report_counts_each_link_once_and_names_the_most_common_wrong_answer() {
    let (folder, version) = course("report", "", QUESTIONS);
    let choices = [
        ("A", json!(2)),
        ("B", json!(1)),
        ("C", json!(1)),
        ("D", json!(0)),
        ("D", json!(0)),
        ("E", json!(null)),
        ("F", json!(99)),
    ];
    let links = choices
        .map(|(name, choice)| link(&version, name, &json!([choice, null])))
        .join("\n");
    let (said, _) = grade(&folder, &links, "");
    assert!(
        said.contains("1 of 6 right; 1 without an answer; most common wrong answer: “S3” (2)"),
        "{said}"
    );
    let (said, _) = grade(&folder, &links, "--questions --csv");
    assert!(
        said.contains("\"week\",2,\"Keep S3 down for a second.\",6,0,6,\"\",0"),
        "{said}"
    );
}

#[test]
fn the_rows_that_canvas_adds_are_no_students_and_stay_in_the_gradebook() {
    let (folder, version) = course("canvas", "", QUESTIONS);
    let link = link_with_keys(&version, "A", 2);
    let export = format!(
        "Student,ID,Section,Link\n,,,Manual Posting\n    Points Possible,,,10\n\"One, Student\",1,A,{link}\n"
    );
    let (said, code) = grade(&folder, &export, "--keep-columns");
    assert!(
        said.contains("Points Possible,,,10,,,,2,,\n") && said.ends_with(",4,A,week#7,1,2,\n"),
        "{said}"
    );
    assert_eq!(code, 0);
}

#[test]
fn an_export_names_each_file_that_it_cannot_use_and_grades_the_others() {
    let (folder, version) = course("export", "", QUESTIONS);
    let page = |name| {
        format!(
            "<p><a href=\"{0}\">{0}</a></p>",
            link_with_keys(&version, name, 2)
        )
        .into_bytes()
    };
    let files = [
        (
            "Student One_11_assignsubmission_onlinetext/onlinetext.html",
            page("One"),
        ),
        ("two_12_link.html", page("")),
        ("cut.txt", page("Cut")[..90].to_vec()),
        ("essay.pdf", b"%PDF-1.7".to_vec()),
        ("huge.txt", vec![b' '; 5 << 20]),
        ("notes.txt", b"Sorry".to_vec()),
        ("__MACOSX/._two_12_link.html", vec![0, 5]),
    ];
    let mut archive = ZipWriter::new(File::create(folder.join("class.zip")).unwrap());
    for (name, bytes) in &files {
        let file = folder.join("class").join(name);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, bytes).unwrap();
        archive
            .start_file(format!("../{name}"), SimpleFileOptions::default())
            .unwrap();
        archive.write_all(bytes).unwrap();
    }
    archive.finish().unwrap();
    for input in ["class", "class.zip"] {
        let (said, code) = tool(&folder, &format!("grade {input} --course lectures --csv"));
        for part in [
            "\"One\",\"week#7\",1,2,",
            "two_12_link.html\",\"week#7\",1,2,",
            "cut.txt: ",
            "essay.pdf: not read: this file is a PDF",
            "huge.txt: not read: the input is too large",
            "notes.txt: no answers",
        ] {
            assert!(said.contains(part), "{part} in {said}");
        }
        assert_eq!((code, said.lines().count()), (2, 7), "{said}");
    }
    assert!(!folder.join("../notes.txt").exists());
    let mut bytes = fs::read(folder.join("class.zip")).unwrap();
    while let Some(at) = bytes.windows(9).position(|name| name == b"essay.pdf") {
        bytes[at..at + 9].copy_from_slice(b"notes.txt");
    }
    fs::write(folder.join("class.zip"), bytes).unwrap();
    assert!(
        tool(&folder, "grade class.zip")
            .0
            .contains("repeated name (1): not read")
    );
    fs::write(folder.join("class.zip"), "PK").unwrap();
    assert!(
        tool(&folder, "grade class.zip")
            .0
            .contains("class.zip: this archive cannot be read")
    );
}

#[test]
fn a_named_column_gets_each_score_that_is_beyond_doubt() {
    let (folder, version) = course("column", "", QUESTIONS);
    let [right, wrong] = [2, 0].map(|choice| link_with_keys(&version, "A", choice));
    let foreign = include_str!("../../../tests/released/ac2cf1b/examination/class.txt");
    let foreign = foreign
        .split_whitespace()
        .find(|word| word.contains("#hand-in="))
        .unwrap();
    let table = |[first, second]: [&str; 2]| {
        format!(
            "Identifier;Grade;Maximum Grade;Online text\n1;{first};2,00;{right}\n2;{second};2,00;{wrong}\n3;1,50;2,00;\n\
             4;;2,00;{right} {wrong}\n5;;2,00;{foreign}\n6;b;;2,00;{right}\n"
        )
    };
    let (said, code) = grade(&folder, &table(["", "2,00"]), "--score-column grade");
    assert!(said.starts_with(&table(["1", "0"])) && code == 2, "{said}");
    assert!(
        said.contains("class.txt:3: the score 0 replaces `2,00`"),
        "{said}"
    );
    assert!(said.contains("class.txt:5: no score is written"), "{said}");
    for (header, words) in [
        (
            "Name,Mark,Link",
            "no column `Grade`. The header has `Name`, `Mark`, `Link`",
        ),
        ("Grade,Grade,Link", "several columns are called `Grade`"),
        ("Name,Link,Grade", "holds the links"),
        ("", "no header row was found"),
    ] {
        let (said, code) = grade(
            &folder,
            &format!("{header}\nA,,{right}"),
            "--score-column Grade",
        );
        assert!(said.contains(words) && code == 2, "{said}");
    }
}

#[test]
fn marked_choices_are_graded_and_keep_their_seed() {
    let question = "```quorumscope\nstart until leader\nask \"Why?\"\nchoice \"A\" wrong\nchoice “B” right because \"{S1, S2} vote.\"\n\nservers 3\n```\n\n";
    let (folder, version) = course("marks", "seeds: 4\n", &question.repeat(2));
    let (said, _) = build(&folder);
    assert!(said.contains("only 1 of 4 different runs"), "{said}");
    for (answers, score) in [(json!([1, 1]), 2), (json!([0, 1]), 1)] {
        let (said, _) = grade(&folder, &link(&version, "A", &answers), "--csv");
        assert!(said.contains(&format!("\"week#7\",{score},")), "{said}");
    }
}

/// A question whose choices are the letters of a word. The capitals are marked `right`.
fn marked(letters: &str) -> String {
    let choices = letters.chars().map(|letter| {
        let mark = if letter.is_uppercase() {
            "right"
        } else {
            "wrong"
        };
        format!("choice \"{}\" {mark}", letter.to_lowercase())
    });
    let choices = choices.collect::<Vec<_>>().join("\n");
    format!("```quorumscope\nask \"Why?\"\n{choices}\n\nservers 3\n```\n\n")
}

#[test]
fn an_answer_keeps_its_meaning_when_marks_are_corrected_or_choices_move() {
    let (folder, version) = course("corrected", "", &marked("aBc").repeat(2));
    let link = link_with_words(&version, "A", &json!([0, 1]), &["a", "b"]);
    for (questions, options, expected, notes, code) in [
        (["ABc", "aBc"], "", "#7\",2,", 1, 0),
        (["Abc", "abC"], "", "#7\",1,2", 2, 0),
        (["Bac", "Bac"], "", "#7\",1,1", 2, 0),
        (["cBA", "aBc"], "", "#7\",2,", 1, 0),
        (["cBa", "aBc"], "--questions", ",\"a\",1", 0, 0),
        // New words alone never change a score.
        (["bAc", "aBc"], "", "#7\",1,1", 0, 0),
        (["xBc", "aBc"], "--questions", "choice 1 as published", 0, 0),
        (["Xbc", "aBc"], "", "add `--same-order`", 0, 2),
        (["Xbc", "aBc"], "--same-order", "#7\",2,", 1, 0),
        (["ABcd", "aBc"], "--same-order", "is for version", 0, 2),
    ] {
        let text = placed("Week", "hand-in: true\n", &questions.map(marked).concat());
        fs::write(folder.join("lectures/week.md"), text).unwrap();
        let (said, found) = grade(&folder, &link, &format!("--csv {options}"));
        assert!(said.contains(expected), "{questions:?}: {said}");
        assert_eq!(
            (said.matches("corrected key").count(), found),
            (notes, code),
            "{questions:?}: {said}"
        );
    }
}

#[test]
fn a_question_beyond_the_limits_of_a_script_gets_warnings_and_is_still_built() {
    for (letters, bytes, is_beyond) in [("Abcdefghi", 16_384, false), ("Abcdefghij", 16_385, true)]
    {
        let long = format!("\"{}\"", "x".repeat(bytes));
        let text = marked(letters)
            .replace("\"Why?\"", &long)
            .replace("\"b\" wrong", &format!("{long} wrong because {long}"));
        let (folder, _) = course("oversized", "", &text);
        let (said, code) = tool(&folder, "check lectures/week.md");
        assert_eq!((code, said.contains("the limit is")), (0, is_beyond));
        for excess in [
            "question has 10 choices",
            "question has 16385",
            "choice has 16385",
            "reason has 16385",
        ] {
            assert_eq!(
                said.contains(&format!("warning: this {excess}")),
                is_beyond,
                "{excess}"
            );
        }
    }
}

#[test]
fn a_hand_in_is_scored_by_the_runs_of_its_own_release() {
    let sheet = include_str!("../../../tests/data/short-cut/week.md");
    let (folder, version) = course("short-cut", "", sheet.split("---\n").last().unwrap());
    let script = sheet.rsplit("\n\n").next().unwrap().replace("```", "");
    for (behaviour, choice, score) in [(14, 0, 2), (14, 1, 1), (15, 1, 2), (15, 0, 1)] {
        let own = format!("behaviour {behaviour}");
        let solved = recording(
            &script.replace("quorumscope 1", &own),
            "until S1 crashed",
            "crash S2",
        )
        .replace("set behaviour-14 on\n", "")
        .replace(&format!("behaviour {BEHAVIOUR}"), &own);
        let hand_in = json!({
            "assignment": "week", "edition": version, "behaviour": behaviour, "number": 7, "name": "A", "seeds": [null, null], "answers": [choice, solved],
        });
        let link = format!("week.html#hand-in={}", encode(&hand_in.to_string()));
        let (said, _) = grade(&folder, &link, "");
        assert!(said.contains(&format!("{score} of 2")), "{own}: {said}");
    }
}

/// A link of an earlier or of this release, whose questions have the seeds of their scripts.
fn link_of(behaviour: u32, version: &str, answers: &[Option<usize>]) -> String {
    let hand_in = json!({
        "assignment": "week", "edition": version, "behaviour": behaviour, "number": 7, "name": format!("of {behaviour}"),
        "seeds": vec![Value::Null; answers.len()], "answers": answers,
    });
    format!("week.html#hand-in={}\n", encode(&hand_in.to_string()))
}

#[test]
fn a_class_of_several_releases_has_a_key_for_each_and_the_report_says_so() {
    let sheet = include_str!("../../../tests/data/short-cut/week.md");
    let (folder, version) = course("releases", "", sheet.split("---\n").last().unwrap());
    let links = [14, 15].map(|behaviour| link_of(behaviour, &version, &[Some(0), None]));
    let (said, _) = grade(&folder, &links.concat(), "--questions");
    assert!(said.contains("1 of 2 right"), "{said}");
    assert!(said.contains("answer depends on the release\n"), "{said}");
}

#[test]
fn a_link_whose_student_saw_another_key_gets_no_score_until_todays_is_accepted() {
    let (folder, version) = course("other-key", "", QUESTIONS);
    let row = |name, key| {
        let link = link_with(
            &version,
            name,
            &json!([1, null]),
            "keys",
            &json!([[key], false]),
        );
        format!("{name},,{link}\n")
    };
    let class = format!("Name,Grade,Link\n{}{}", row("Same", 2), row("Other", 1));
    let change = "the key of question 1 was “S3” for the student, but is “S1” today";
    for (form, unscored, accepted) in [
        ("", "0 of 1 right", "0 of 2 right"),
        (
            "--csv",
            "\"Same\",\"week#7\",0,1 2\nclass.txt",
            "\"Other\",\"week#7\",0,",
        ),
        ("--questions", "0 of 1 right", "0 of 2 right"),
        ("--keep-columns", ",3,,,,,", ",3,Other,week#7,0,"),
        ("--score-column Grade", "\nOther,,", "\nOther,0,"),
    ] {
        let (said, code) = grade(&folder, &class, form);
        let refusal = format!("class.txt:3: Other: not scored, because {change}");
        assert!(
            code == 2 && said.contains(unscored) && said.contains(&refusal),
            "{form}: {said}"
        );
        let (said, code) = grade(
            &folder,
            &class,
            format!("{form} --accept-todays-key").trim(),
        );
        assert!(
            code == 0 && said.contains(accepted) && said.contains(change),
            "{form}: {said}"
        );
        assert!(!said.contains("cannot confirm"), "{form}: {said}");
    }
}

#[test]
fn an_edited_or_missing_key_writes_no_score_and_earns_no_point() {
    let (folder, version) = course("edited-key", "", QUESTIONS);
    let unsolved = recording(SCRIPT, "200ms", "crash S3; wait 900ms");
    let answers = json!([0, unsolved]);
    for (keys, words) in [
        (
            json!([[0, 2], false]),
            "was “Nobody” and “S1” for the student",
        ),
        (
            json!([[99], false]),
            "a choice that the question does not have",
        ),
        (json!([[], false]), "question 1 was no choice"),
        (json!([true, false]), "question 1 was “solved”"),
        (
            json!([[2], true]),
            "question 2 was “solved” for the student, but is “not solved” today",
        ),
        (json!([null, false]), "cannot confirm question 1 of week"),
        (json!([[2]]), "cannot confirm question 2 of week"),
        (json!([]), "cannot confirm questions 1, 2 of week"),
        (json!([[-1], false]), "the link is damaged"),
        (json!("all"), "the link is damaged"),
    ] {
        let class = format!(
            "Name,Grade,Link\nA,,{}",
            link_with(&version, "A", &answers, "keys", &keys)
        );
        let (said, code) = grade(&folder, &class, "--score-column Grade");
        assert!(
            code == 2 && said.contains("\nA,,") && said.contains(words),
            "{keys}: {said}"
        );
        let (said, _) = grade(&folder, &class, "--score-column Grade --accept-todays-key");
        assert_eq!(
            said.contains("\nA,0,"),
            !words.contains("damaged"),
            "{keys}: {said}"
        );
    }
}

#[test]
fn only_an_answer_that_a_run_decides_needs_its_key() {
    let mixed = marked("aB").replace("\n\nservers", "\nchoice \"c\" if S1 up\n\nservers");
    let (folder, version) = course("needless-key", "", &(mixed + &marked("Ab")));
    let class = |answer: Option<usize>, keys: &Value| {
        let link = link_with(&version, "A", &json!([answer, null]), "keys", keys);
        format!("Name,Grade,Link\nA,,{link}")
    };
    for keys in [json!([]), json!([[]])] {
        for (answer, row) in [(None, "\nA,0,"), (Some(1), "\nA,1,")] {
            let (said, code) = grade(&folder, &class(answer, &keys), "--score-column Grade");
            assert!(code == 0 && said.contains(row), "{said}");
        }
    }
    let (said, _) = grade(&folder, &class(Some(2), &json!([])), "--keep-columns");
    assert!(
        said.contains(",1,2,\"cannot confirm question 1, because"),
        "{said}"
    );
}

#[test]
fn an_assignment_that_is_taken_off_the_site_is_still_graded() {
    let (folder, version) = course("withdrawn", "", &marked("aB").repeat(2));
    fs::write(folder.join("lectures/_config.yml"), "exclude: [week.md]").unwrap();
    fs::write(folder.join("lectures/other.md"), "More").unwrap();
    let link = link_with(&version, "A", &json!([1, 0]), "keys", &json!([]));
    let (said, code) = grade(&folder, &link, "--csv");
    assert!(code == 0 && said.contains("\"week#7\",1,"), "{said}");
}

#[test]
fn a_corrected_mark_beside_a_condition_is_not_another_key() {
    let mixed =
        marked("aB").replace("\n\nservers", "\nchoice \"c\" if S1 up\n\nservers") + &marked("Ab");
    let (folder, version) = course("mixed", "", &mixed);
    let corrected = mixed.replace("\"a\" wrong", "\"a\" right");
    fs::write(
        folder.join("lectures/week.md"),
        placed("Week", "hand-in: true\n", &corrected),
    )
    .unwrap();
    let link = link_with(&version, "A", &json!([0, 0]), "keys", &json!([[2], null]));
    let (said, code) = grade(
        &folder,
        &format!("Name,Grade,Link\nA,,{link}"),
        "--score-column Grade",
    );
    assert!(
        code == 0 && said.contains("\nA,2,") && said.contains("corrected key"),
        "{said}"
    );
}

/// The student chose "No", which was right until release 0.1.8 stopped promoting a silent learner.
#[test]
fn a_link_without_a_key_is_scored_but_fills_a_column_only_with_todays_key_accepted() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/data/authors/old-hand-in");
    for (options, score, expected) in [
        ("--csv", "\",0,1\n", 0),
        ("--score-column Grade", "_Pw,\n", 2),
        ("--score-column Grade --accept-todays-key", "_Pw,0\n", 0),
    ] {
        let (said, code) = tool(
            &folder,
            &format!("grade class.csv --course course {options}"),
        );
        assert!(
            said.contains("cannot confirm question 1 of learner"),
            "{said}"
        );
        assert!(
            code == expected && said.contains(score),
            "{options}: {said}"
        );
    }
}

#[test]
fn a_link_without_a_key_fills_a_column_if_its_questions_are_built_in_or_marked() {
    let (folder, version) = course("confirmed", "from: elections#three", &marked("Ab"));
    let class = format!(
        "Name,Grade,Link\nA,,{}",
        link(&version, "A", &json!([99, 0]))
    );
    let (said, code) = grade(&folder, &class, "--score-column Grade");
    assert!(
        code == 0 && said.contains("\nA,1,") && !said.contains("confirm"),
        "{said}"
    );
}

#[test]
fn the_page_notes_todays_behaviour_in_an_attempt() {
    let page = include_str!("../../../static/course/examination.js");
    assert!(page.contains(&format!("const BEHAVIOUR = {BEHAVIOUR};")));
}
