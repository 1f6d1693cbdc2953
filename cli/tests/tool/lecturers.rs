//! The files in `tests/data/authors`: no seed, student or paper gives a lecturer a wrong result in silence.

use std::fs;
use std::path::{Path, PathBuf};

use quorumscope_core::script::link::encode;
use serde_json::{Value, json};

use crate::course::{build, folder, placed};
use crate::own_course::tool;
use crate::process::{command, output};
use crate::sample;

fn case(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../tests/data/authors")
        .join(name)
}

/// A built course whose only page is the sheet of a case, and that page.
fn built(name: &str) -> (PathBuf, String) {
    let sheet = fs::read_to_string(case(name).join("sheet.md")).unwrap();
    built_from(name, &sheet)
}

fn built_from(name: &str, sheet: &str) -> (PathBuf, String) {
    let folder = folder(&format!("lecturer-{name}"), &[("sheet.md", sheet)]);
    let (said, code) = build(&folder);
    assert_eq!(code, Some(0), "{said}");
    let page = fs::read_to_string(folder.join("site/sheet.html")).unwrap();
    (folder, page)
}

/// For each question of a page, its runs with their seeds and right choices.
fn variants(page: &str) -> Vec<Vec<Value>> {
    let current = page.split("</template>").next().unwrap();
    let lists = current.split("data-variants='").skip(1);
    lists
        .map(|rest| serde_json::from_str(rest.split('\'').next().unwrap()).unwrap())
        .collect()
}

#[test]
fn a_built_in_question_has_one_key_and_a_false_key_in_an_old_link_is_corrected() {
    let sheet = fs::read_to_string(case("seeds").join("sheet.md")).unwrap();
    // Grading needs the sheet as it was, but the keys of today's page can be tried with fewer seeds.
    let tried = sheet.replace("seeds: 8", sample::size("seeds: 2", "seeds: 8"));
    let questions = variants(&built_from("seeds", &tried).1);
    assert_eq!(questions.len(), 3);
    for (runs, key) in questions.iter().zip([1, 2, 1]) {
        assert!(
            runs.iter().all(|run| run["right"] == json!([key])),
            "{runs:?}"
        );
    }
    // Release 0.1.2 gave number 7 these seeds, and called the second answers right.
    let links = [("A", [1, 2, 1]), ("B", [0, 0, 2]), ("C", [1, 2, 0])].map(|(name, answers)| {
        let hand_in = json!({
            "assignment": "sheet", "edition": "9e8dcf02", "behaviour": 11, "number": 7, "name": name, "seeds": [1, 8, 43], "answers": answers,
        });
        format!("sheet.html#hand-in={}\n", encode(&hand_in.to_string()))
    });
    let folder = folder("lecturer-old-seeds", &[("sheet.md", &sheet)]);
    fs::write(folder.join("class.txt"), links.concat()).unwrap();
    let (said, code) = tool(&folder, "grade class.txt --course lectures");
    assert_eq!(code, 0, "{said}");
    let scores = [("A", "3 of 3"), ("B", "3 of 3"), ("C", "2 of 3")];
    for (name, score) in scores {
        let is_score = |line: &str| line.starts_with(name) && line.contains(score);
        assert!(said.lines().any(is_score), "{said}");
    }
    let note =
        "question 3 had the false key “All keys are spread anew”. It is corrected to “Cherry”";
    assert_eq!(said.matches(note).count(), 3, "{said}");
}

#[test]
fn an_own_question_varies_until_its_author_forbids_it_and_check_says_so() {
    let question = "```quorumscope\nid next\nstart 200ms\nask \"Who leads next?\"\nchoice \"S2\" if S2 leader\nchoice \"S3\" if S3 leader\n\
        run crash S1\nuntil leader\n\nservers 3\ntimeout S1\n```";
    for (head, varies) in [("", true), ("varies: next", true), ("varies: none", false)] {
        let sheet = placed(
            "Sheet",
            &format!("hand-in: true\nseeds: 8\n{head}"),
            question,
        );
        let folder = folder("lecturer-varies", &[("sheet.md", &sheet)]);
        for checked in ["lectures", "lectures/sheet.md"] {
            let (said, code) = tool(&folder, &format!("check {checked}"));
            assert_eq!(
                (
                    said.contains("the right answer varies with the seed: “S2” in"),
                    code
                ),
                (varies, 0),
                "{said}"
            );
        }
        build(&folder);
        let runs = variants(&fs::read_to_string(folder.join("site/sheet.html")).unwrap()).remove(0);
        assert_eq!(
            runs.iter().any(|run| run["right"] != runs[0]["right"]),
            varies
        );
    }
    let sheet = placed("Sheet", "hand-in: true\nvaries: nxt", question);
    let (said, code) = build(&folder("lecturer-varies", &[("sheet.md", &sheet)]));
    assert!(
        said.contains("sheet.md:6: `varies` is `none`, or names figures of this page (next)")
            && code == Some(2),
        "{said}"
    );
}

#[test]
fn a_block_from_share_gets_different_runs() {
    let runs = variants(&built("shared-block").1).remove(0);
    assert!(
        runs[0] != runs[1] && runs[1] != runs[2] && runs[0] != runs[2],
        "{runs:?}"
    );
}

#[test]
fn a_workshop_in_homework_is_a_workshop() {
    let (_, page) = built("workshop-in-homework");
    assert!(
        page.contains("<quorum-workshop ") && page.contains("workshop.js"),
        "{page}"
    );
    assert!(!page.contains("language-quorumscope-workshop"), "{page}");
}

#[test]
fn a_zipped_table_keeps_its_columns_and_its_students() {
    let (said, code) = tool(
        &case("zipped-table"),
        "grade answers.csv.zip --course course --keep-columns",
    );
    for part in [
        "Timestamp,Username,Your link,line,",
        ",pim@course.example,",
        ",ivo@course.example,",
        "answers.csv.zip:4: no answers",
    ] {
        assert!(said.contains(part), "{part} in {said}");
    }
    assert_eq!(code, 2);
}

#[test]
fn a_link_to_another_paper_is_named() {
    let grade = |options| {
        tool(
            &case("other-paper"),
            &format!("grade class.csv --course course {options}"),
        )
    };
    let note =
        "class.csv:4: the link is for the assignment earlier, and not for the assignment sheet";
    let (said, code) = grade("--keep-columns");
    assert!(
        said.contains(note) && said.contains(",earlier#13,2,") && code == 0,
        "{said}"
    );
    let (said, code) = grade("--keep-columns --assignment sheet");
    assert!(
        said.contains("class.csv:4: ") && !said.contains(",earlier#13,2,") && code == 2,
        "{said}"
    );
}

#[test]
fn an_empty_folder_is_a_student_and_a_repeated_link_has_one_vote() {
    let links = fs::read_to_string(case("other-paper/class.csv")).unwrap();
    let links: Vec<_> = links.lines().skip(1).collect();
    let folder = folder(
        "lecturer-export",
        &[("one/link.txt", links[0]), ("two/link.txt", links[1])],
    );
    fs::create_dir(folder.join("lectures/three")).unwrap();
    fs::write(
        folder.join("class.txt"),
        [links[2], links[2], links[2], links[0], links[1]].join("\n"),
    )
    .unwrap();
    let grade = |input: &str| {
        let paths = [case("other-paper/course"), folder.join(input)];
        let run = output(command("grade --course").args(paths), "");
        (run.err, Some(run.code))
    };
    let (said, code) = grade("lectures");
    assert!(
        said.contains("three/: not read: this folder is empty") && code == Some(2),
        "{said}"
    );
    let (said, _) = grade("class.txt");
    assert!(
        said.contains("class.txt:1: the link is for the assignment earlier"),
        "{said}"
    );
}

#[test]
fn an_unfinished_sheet_and_a_receipt_harm_nobody() {
    for (name, input) in [("next-sheet", "class.txt"), ("receipt", "export.zip")] {
        let (said, code) = tool(&case(name), &format!("grade {input} --course course"));
        assert!(
            said.contains("sheet#11    1 of 1") && !said.contains("no answers") && code == 0,
            "{said}"
        );
    }
}

#[test]
#[cfg(feature = "picture")]
fn a_picture_waits_for_its_condition_through_a_pause() {
    let script = case("picture-pause.scope");
    let picture = |at| crate::process::joined(command("picture --at").arg(at).arg(&script));
    let (drawn, code) = picture("S2 crashed");
    assert!(drawn.contains(">crashed<") && code == Some(0), "{drawn}");
    let (said, code) = picture("znode /never");
    assert!(
        said.contains("has no znode /never") && code == Some(1),
        "{said}"
    );
}
