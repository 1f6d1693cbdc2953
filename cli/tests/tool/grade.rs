//! `quorumscope grade` on class files as teachers receive them.

use quorumscope_cli::examination::{Answer, HandIn};
use quorumscope_core::script::link::encode;

use crate::process::{FILES, Output, command, output};

const CLASS: &str = include_str!("../../../tests/released/ac2cf1b/examination/class.txt");

/// The results of the three links of [`CLASS`].
const ONE: &str = "\"Student One\",4711,10,";
const TWO: &str = "\"Étudiante Deux\",4711,3,1 3 5 7 8 9 10";
const THREE: &str = "\"Three, Student\",1,4,1 2 5 7 9 10";

fn link(index: usize) -> &'static str {
    CLASS.lines().nth(index).unwrap()
}

impl Output {
    /// Asserts the exit code, the rows below the header, and a part of each line of the standard error.
    #[track_caller]
    fn assert(&self, code: i32, rows: &[&str], notes: &[&str]) {
        let found: Vec<_> = self.out.lines().skip(1).collect();
        assert_eq!(
            (self.code, &found[..], self.err.lines().count()),
            (code, rows, notes.len()),
            "{self:?}"
        );
        for (line, note) in self.err.lines().zip(notes) {
            assert!(line.contains(note), "{note} in {self:?}");
        }
    }
}

fn run(arguments: &str, input: &str) -> Output {
    let mut grade = command(&format!("grade --csv {arguments}"));
    output(grade.current_dir(FILES), input)
}

/// Grades a text in which `$2` and `$3` stand for the second and the third link.
fn grade(text: &str) -> Output {
    run("-", &text.replace("$2", link(1)).replace("$3", link(2)))
}

#[test]
fn sample_files_get_a_result_or_a_reason_for_every_row() {
    run("01-rewritten-link.txt", "").assert(0, &[ONE, TWO, THREE], &[]);
    run("02-several-on-a-line.csv", "").assert(0, &[ONE, TWO, THREE], &[]);
    run("03-no-hand-in.csv", "").assert(2, &[ONE], &[":2: no answers"]);
    run("04-wrapped.txt", "").assert(0, &[TWO], &[]);
    run("06-same-link-twice.csv", "").assert(0, &[ONE, ONE], &[":3: the same link as on line 2"]);
    run("07-behaviour-8.txt", "").assert(0, &[ONE], &[]);
}

#[test]
fn a_file_from_excel_keeps_its_letters_and_its_delimiter() {
    let output = run("05-excel.csv --keep-columns", "");
    let header = "\u{feff}Name;Link;line;name in link;examination;right;wrong;note";
    let row = format!(
        "Étudiante Deux;{};2;Étudiante Deux;4711;3;1 3 5 7 8 9 10;",
        link(1)
    );
    assert_eq!((output.code, output.out), (0, format!("{header}\n{row}\n")));
}

#[test]
fn rewritten_and_wrapped_links_are_judged() {
    let link = link(1);
    let wrap = |between| [&link[..70], &link[70..141], &link[141..]].join(between);
    let encoded = link.replace('#', "%23").replace('=', "%3d");
    for text in [
        encoded.replace('%', "%25"),
        encoded.replace('-', "%2D").replace('_', "%5F"),
        link.replace('-', "-2D")
            .replace('_', "-5F")
            .replace('#', "-23")
            .replace('=', "-3D")
            + "&d=x",
        format!(
            "https://filter.example/v3/__{}__;Iw!!x$",
            link.replace('#', "*")
        ),
        link.replace('=', "&#61;"),
        wrap("=\r\n").replace("in=", "in=3D"),
        wrap("\n> "),
        wrap("%20"),
        format!("Ada,\"{}\"", wrap("\n")),
        format!("Ada,<a href='{link}'>{}…</a>", &link[..90]),
        "[$2]($2).".to_owned(),
    ] {
        grade(&format!("{text}\n$3")).assert(0, &[TWO, THREE], &[]);
    }
    grade(&format!("<p>{}</p>", wrap("<br>"))).assert(0, &[TWO], &[]);
}

#[test]
fn a_link_that_is_cut_off_does_not_swallow_the_next_row() {
    for missing in [1, 2, 3, 40] {
        let cut = &link(1)[..link(1).len() - missing];
        grade(&format!("Ada,{cut}\nFred,\nEve,$3")).assert(
            2,
            &[THREE],
            &[":1: the link is cut off", ":2: no answers"],
        );
    }
}

#[test]
fn every_form_of_table_names_the_student_without_a_link() {
    for text in [
        "Name;Link\r\nLovelace, Ada;$2\r\n;\r\nBob;\r\n",
        "Name\tPaste your link here\rAda\t$2\r\rBob\tsorry",
        "\u{feff}Full name,Online text\nAda,\"Hello; here it is:\n<a href=\"\"$2\"\">$2</a>\"\nBob,",
        "<table>\n<tr><th>Name<th>Link\n<tr><td>Ada<td><a href=\"$2\">here</a>\n<tr><td>Bob<td></table>",
    ] {
        grade(text).assert(2, &[TWO], &[":4: no answers"]);
    }
}

#[test]
fn a_first_student_without_a_link_is_no_header() {
    for first in [
        "Bob,",
        "Bob",
        "Bob,no link",
        "Bob,link",
        "Student 1,link",
        "Bob,Student,-",
        "Link,Student,1001",
    ] {
        grade(&format!("{first}\nAda,$2")).assert(2, &[TWO], &[":1: no answers", "--header"]);
    }
}

#[test]
fn headers_and_titles_are_no_failure() {
    grade("Examination\n\nName;Link\nAda;$2\nName;Link\nEve;$3").assert(
        0,
        &[TWO, THREE],
        &[":1: skipped as a title"],
    );
    let text = format!("Nimi,Linkki\nAda,{}", link(1));
    run("- --header 1", &text).assert(0, &[TWO], &[]);
    run("- --header 0", &text).assert(2, &[TWO], &[":1: no answers"]);
    run("- --header 2", &text).assert(2, &[], &["above the first link"]);
}

#[test]
fn several_links_in_a_row_and_an_open_quotation_mark_are_named() {
    grade("Ada,$2,$3,$2").assert(0, &[TWO, THREE], &[":1: link 1 of 2", ":1: link 2 of 2"]);
    grade("\"Ada,$2\nBob,\nEve,$3").assert(
        2,
        &[TWO, THREE],
        &["link 1", "link 2", ":1: a quotation mark is not closed"],
    );
}

#[test]
fn kept_columns_include_rows_without_a_result_and_no_formula() {
    let first = format!("\"Lovelace, Ada\",007,-1.5,{}", link(2));
    let rows = [
        &format!("{first},1,\"Three, Student\",1,4,1 2 5 7 9 10,"),
        "'=1+1,-,#hand-in=,,2,,,,,the link is cut off: its end is missing",
    ];
    run("- --keep-columns", &format!("{first}\n=1+1,-,#hand-in=")).assert(2, &rows, &[":2: "]);
}

#[test]
fn a_class_of_more_than_8_mib_is_graded_to_its_last_row() {
    grade(&format!("$2,{}\n$3,x", "x".repeat(8 << 20))).assert(0, &[TWO, THREE], &[]);
}

/// The browser tests give the same recordings to the page.
#[test]
fn recordings_count_by_what_the_student_did_in_any_release() {
    let cases = include_str!("../../../tests/data/files/task-recordings.json");
    let cases: Vec<(String, usize, String, String)> = serde_json::from_str(cases).unwrap();
    let (mut hand_in, _) = HandIn::find(link(0)).unwrap().unwrap();
    hand_in.behaviour = 999;
    for (name, question, mark, recording) in cases {
        let mut hand_in = hand_in.clone();
        hand_in.answers[question - 1] = Some(Answer::Acts(recording));
        let (right, wrong) = (
            format!("\"{name}\",4711,10,"),
            format!("\"{name}\",4711,9,{question}"),
        );
        hand_in.name = name;
        let output = grade(&format!(
            "#hand-in={}",
            encode(&serde_json::to_string(&hand_in).unwrap())
        ));
        match mark.as_str() {
            "right" => output.assert(0, &[&right], &[]),
            "credited" => output.assert(
                0,
                &[&right],
                &["could not be replayed, because release ac2cf1b"],
            ),
            "unreadable" => output.assert(0, &[&wrong], &["its recording is damaged"]),
            _ => output.assert(0, &[&wrong], &[]),
        }
    }
}

#[test]
fn equal_names_and_equal_headings_are_told_apart() {
    let mut grade = command("grade 06-same-link-twice.csv");
    let table = output(grade.current_dir(FILES), "").out;
    assert!(
        table.contains("One (line 2)") && table.contains("One (line 3)"),
        "{table}"
    );
    let output = run(
        "- --keep-columns",
        &format!("Name,Note,Link\nBo,,{}\n", link(0)),
    );
    assert!(output.out.contains("wrong,note (new)\n"), "{output:?}");
}
