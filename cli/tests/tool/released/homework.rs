//! Hand-ins of homework and of examinations, as `grade` scores them.

use std::fs;

use quorumscope_tests::released::{Release, is_examination, releases_with};

use super::{Tool, json, scratch};
use crate::sample;

/// Asserts the exit code and the output of `grade`. The first argument and `printed` are files in `homework`.
fn assert_grades(release: &Release, arguments: &str, code: i32, printed: &str) {
    let (found, out, err) = release.call(&format!("grade homework/{arguments}"), None);
    let expected = release.read(&format!("homework/{printed}"));
    assert_eq!(
        (found, out),
        (code, expected),
        "{}: {arguments}: {err}",
        release.name
    );
}

fn assert_scores(release: &Release, paper: &str) {
    let course = if is_examination(paper) {
        ""
    } else {
        "--course course"
    };
    let arguments = format!("{paper}.txt {course} --csv");
    assert_grades(release, &arguments, 0, &format!("{paper}.csv"));
}

#[test]
fn hand_ins_keep_their_scores() {
    for release in releases_with("homework/page-said.json") {
        for paper in release.papers().iter().filter(|paper| *paper != "revision") {
            assert_scores(release, paper);
        }
    }
}

#[test]
fn hand_ins_that_draw_from_every_question_keep_their_scores() {
    sample::on_all_cores(releases_with("homework/revision.txt"), |release| {
        assert_scores(release, "revision");
    });
}

#[test]
fn the_first_examinations_keep_their_scores() {
    for release in releases_with("examination") {
        for (option, printed) in [("", "grade.txt"), ("--csv", "grade.csv")] {
            let out = release.tool(&format!("grade examination/class.txt {option}"));
            assert_eq!(out, release.read(&format!("examination/{printed}")));
        }
    }
}

#[test]
fn each_form_of_a_class_and_of_a_report_keeps_its_scores() {
    let release = Release::of("f1b7b890");
    for (arguments, code, printed) in [
        ("class.txt", 0, "grade.txt"),
        ("class.txt --csv", 0, "grade.csv"),
        ("class.txt --questions --csv", 0, "questions.csv"),
        ("class-2.txt --csv", 0, "grade-2.csv"),
        ("export.zip --csv", 0, "export.csv"),
    ] {
        assert_grades(
            release,
            &format!("{arguments} --course course"),
            code,
            printed,
        );
    }
}

#[test]
fn a_gradebook_keeps_its_scores_and_notes_that_its_links_hold_no_keys() {
    const NOTE: &str = "\"cannot confirm questions 1, 2, 3, because the link does not hold the key that its student saw\"";
    let release = Release::of("f1b7b890");
    let line = "grade homework/gradebook.csv --keep-columns --course course";
    let (code, out, _) = release.call(line, None);
    assert_eq!((code, out.matches(NOTE).count()), (2, 2), "{out}");
    assert_eq!(
        out.replace(NOTE, ""),
        release.read("homework/gradebook-graded.csv")
    );
}

#[test]
fn a_gradebook_keeps_its_columns() {
    let release = Release::of("7384e89");
    let (code, out, _) = release.call("grade examination/gradebook.csv --keep-columns", None);
    assert_eq!(
        (code, out),
        (2, release.read("examination/gradebook-graded.csv"))
    );
}

#[test]
fn a_worksheet_gets_its_scores_with_todays_key() {
    let arguments =
        "worksheet.csv --course course --assignment sheet --score-column Grade --accept-todays-key";
    assert_grades(
        Release::of("85eebbd2"),
        arguments,
        2,
        "worksheet-graded.csv",
    );
}

#[test]
fn links_that_hold_their_keys_get_their_scores_in_a_column_without_todays_key() {
    let (release, class) = (Release::of("e0a49b40"), scratch("class.csv"));
    let links = release.read("homework/sheet.txt");
    let rows: Vec<_> = links
        .lines()
        .map(|link| format!("Placeholder,,{link}\n"))
        .collect();
    fs::write(&class, format!("Name,Grade,Link\n{}", rows.concat())).unwrap();
    let (code, out, err) = release.call("grade --course course --score-column Grade", Some(&class));
    let cells = out
        .lines()
        .map(|row| row.split(',').nth(1).unwrap().trim_matches('"'));
    assert_eq!(
        (code, cells.collect()),
        (0, vec!["Grade", "3", "1"]),
        "{err}"
    );
}

/// Grades the sheet's hand-ins with a copy of the sheet in which some texts are replaced.
fn grade_edited(name: &str, edits: &[(&str, &str)], options: &str) -> (i32, String, String) {
    let release = Release::of("b02b59e7");
    let folder = scratch(name);
    let sheet = edits
        .iter()
        .fold(release.read("course/sheet.md"), |text, (from, to)| {
            text.replace(from, to)
        });
    fs::create_dir_all(&folder).unwrap();
    fs::write(folder.join("sheet.md"), sheet).unwrap();
    release.call(
        &format!("grade homework/sheet.txt --csv {options} --course"),
        Some(&folder),
    )
}

const ACCEPT_COMMITTED: (&str, &str) = ("committed\" wrong", "committed\" right");

#[test]
fn hand_ins_are_scored_with_a_second_right_answer_but_not_with_another_run() {
    let (code, out, err) = grade_edited("second-mark", &[ACCEPT_COMMITTED], "");
    assert!(
        code == 0 && out.contains("#701\",5,2\n") && out.contains("#702\",3,1 3 6\n"),
        "{out}{err}"
    );
    let note = "question 4 is scored with the corrected key “It is committed” and “It is lost”. The student's version marked choice 2 as right";
    assert_eq!(err.matches(note).count(), 2, "{err}");

    let (code, _, err) = grade_edited("second-mark", &[ACCEPT_COMMITTED, ("600ms", "700ms")], "");
    assert!(
        code == 2 && err.contains("is for version ff0c6922"),
        "{err}"
    );
}

#[test]
fn hand_ins_are_scored_with_a_moved_mark_once_the_order_is_confirmed() {
    let edits = [ACCEPT_COMMITTED, ("lost\" right", "lost\" wrong")];
    let (code, _, err) = grade_edited("moved-mark", &edits, "");
    assert_eq!((code, err.matches("add `--same-order`").count()), (2, 2));
    let (code, out, err) = grade_edited("moved-mark", &edits, "--same-order");
    assert!(
        code == 0 && out.contains("#701\",4,2 4\n") && out.contains("#702\",3,1 3 6\n"),
        "{out}{err}"
    );
}

#[test]
fn the_report_names_only_the_position_of_a_wrong_choice_that_may_have_moved() {
    let [first, last] = ["It is committed", "It waits for the old leader"];
    let swap = [(first, "SWAPPED"), (last, first), ("SWAPPED", last)];
    let (_, out, err) = grade_edited("swapped-choices", &swap, "--questions");
    let cell = format!(",\"choice 1 as published; that line now reads {last}\",1\n");
    assert!(out.contains(&cell), "{out}{err}");
}

#[test]
fn the_questions_of_a_release_are_archived_only_once() {
    let release = Release::of("85eebbd2");
    let folder = scratch("archives");
    let _ = fs::remove_dir_all(&folder);
    let archive = || release.call("archive-questions", Some(&folder)).0;
    assert_eq!([archive(), archive()], [0, 2]);
    let file = folder.join(concat!(env!("CARGO_PKG_VERSION"), ".json"));
    assert!(json(&fs::read_to_string(file).unwrap())["elections"].is_array());
}
