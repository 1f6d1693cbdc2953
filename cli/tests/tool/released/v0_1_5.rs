//! The samples of release 0.1.5 (b02b59e7).

use std::fs;

use super::{V0_1_5, scratch};

#[test]
fn released_scenarios_run_as_they_did() {
    V0_1_5.assert_scenarios(100, &super::WITH_CUT_CLIENTS, "0.1.5");
}

#[test]
fn links_and_questions_hold_their_scripts() {
    for folder in ["links", "questions"] {
        for link in V0_1_5.files(folder, ".url") {
            V0_1_5.assert_link_holds_script(&link);
        }
    }
}

#[test]
fn shared_questions_pass_the_check_with_their_right_answers() {
    V0_1_5.tool("check questions/01-one-right.figure.html");
    for (name, right) in [
        ("01-one-right", "“It is lost”"),
        (
            "02-two-right",
            "“Two logs have it” and “它已提交 (committed)”",
        ),
    ] {
        let out = V0_1_5.tool(&format!("check questions/{name}.md"));
        assert!(
            out.contains(&format!("the right answer is {right}\n")),
            "{out}"
        );
    }
}

#[test]
fn saved_figures_are_as_they_were() {
    let scripts = ["links", "questions", "runs", "scripts", "serve"]
        .map(|folder| V0_1_5.files(folder, ".scope").join(" "))
        .join(" ");
    let questions = V0_1_5.files("questions", ".md").join(" ");
    let line = format!("check course/sheet.md {questions} {scripts} --against figures.json");
    assert_eq!(V0_1_5.tool(&line).matches("ok  ").count(), 14);
}

#[test]
fn hand_ins_keep_their_scores() {
    V0_1_5.assert_grades("sheet.txt --course course --csv", 0, "sheet.csv");
}

/// Grades the sheet's hand-ins with a copy of the sheet in which some texts are replaced.
fn grade_edited(name: &str, edits: &[(&str, &str)], options: &str) -> (i32, String, String) {
    let folder = scratch(name);
    let sheet = edits
        .iter()
        .fold(V0_1_5.read("course/sheet.md"), |text, (from, to)| {
            text.replace(from, to)
        });
    fs::create_dir_all(&folder).unwrap();
    fs::write(folder.join("sheet.md"), sheet).unwrap();
    V0_1_5.call(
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
fn the_site_keeps_its_addresses() {
    V0_1_5.assert_addresses(&V0_1_5.build_site("course"), "course");
}
