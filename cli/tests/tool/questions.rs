//! The questions of our own course: their steps, their fairness, and the links that students have handed in for them.

use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use quorumscope_cli::document::question::Question;
use quorumscope_cli::document::{Document, Format, chapter};
use quorumscope_core::history::BEHAVIOUR;
use quorumscope_core::script::link::{decode, encode};
use quorumscope_site::{self as site, Files, SECOND_EXAMINATION};
use serde_json::{Value, json};

use crate::course::{build, folder, placed};
use crate::process::{command, joined, output};

/// A question with choices, as `check` reports it and as its page shows it.
struct Checked {
    page: String,
    question: Question,
    right: usize,
    /// The indexes of the choices from top to bottom.
    order: Vec<usize>,
    /// Each step on a line, with its reasons.
    steps: String,
}

fn path(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).with_file_name(name)
}

static SITE: LazyLock<Files> = LazyLock::new(|| {
    site::build(&path("course"), "<!-- chapters -->", &|_| Ok(Vec::new())).unwrap()
});

/// The course is checked once for all tests.
static COURSE: LazyLock<Vec<Checked>> = LazyLock::new(|| {
    let pages = site::addresses(&path("course")).unwrap();
    // Other tests wait for this value, so it takes their cores.
    let checks = crate::sample::on_all_cores(&pages, |(page, file)| check(page, file));
    checks.into_iter().flatten().collect()
});

fn html(page: &str) -> &'static str {
    str::from_utf8(&SITE[&format!("{page}.html")]).unwrap()
}

/// The values of an attribute in a page.
fn values<'a>(html: &'a str, attribute: &str) -> Vec<&'a str> {
    let rests = html.split(attribute).skip(1);
    rests.map(|rest| rest.split('"').nth(1).unwrap()).collect()
}

fn check(page: &str, file: &Path) -> Vec<Checked> {
    let (said, code) = joined(command("check").arg(file));
    assert_eq!(code, Some(0), "{said}");
    assert!(!said.contains("before its script has finished"), "{said}");
    let text = fs::read_to_string(file).unwrap();
    let head = chapter::read(&text).1;
    let mut questions = Document::read(&text[head..], head, Format::Markdown).questions;
    questions.retain(|(question, _)| !question.is_task);
    let reports: Vec<_> = said.split(": the right answer is ").skip(1).collect();
    let orders = values(html(page), "data-choice-order");
    let checked = questions
        .into_iter()
        .enumerate()
        .map(|(index, (question, _))| {
            let (right, rest) = reports[index].split_once('\n').unwrap();
            let mut choices = question.choices.iter();
            let right = choices.position(|choice| right == format!("“{}”", choice.text.text()));
            let steps: Vec<_> = rest
                .lines()
                .map_while(|line| line.strip_prefix("          "))
                .collect();
            Checked {
                page: page.to_owned(),
                right: right.expect(reports[index]),
                order: orders[index]
                    .split(' ')
                    .map(|index| index.parse().unwrap())
                    .collect(),
                steps: steps.join("\n").replace("\n   ", " | "),
                question,
            }
        });
    checked.collect()
}

/// `INSTA_UPDATE=always cargo test --test tool every_chapter` writes the steps anew. Read the changes before you commit.
#[test]
fn every_chapter_of_the_course_holds_and_has_its_reviewed_steps() {
    let mut all = String::new();
    for Checked {
        page,
        question,
        right,
        steps,
        ..
    } in &*COURSE
    {
        let (asked, right) = (question.text.text(), question.choices[*right].text.text());
        writeln!(all, "# {page}: {asked} → {right}\n{steps}").unwrap();
    }
    insta::assert_snapshot!("steps", all);
}

/// Asserts that a student gains or loses at most ten points by always taking a choice of the highest rank. `rank`
/// gets a choice's place on the page and its length. In a tie, the student guesses.
#[track_caller]
fn assert_chance(strategy: &str, rank: impl Fn(usize, usize) -> usize) {
    let papers =
        COURSE.chunk_by(|one, next| one.page == next.page || !next.page.ends_with("examination"));
    assert_eq!(papers.clone().count(), 3);
    for paper in papers {
        let gains = paper.iter().map(
            |Checked {
                 question,
                 right,
                 order,
                 ..
             }| {
                let length = |index: usize| question.choices[index].text.text().chars().count();
                let ranks = (0..)
                    .zip(order)
                    .map(|(place, index)| (rank(place, length(*index)), index));
                let best = ranks.clone().max().unwrap().0;
                let taken: Vec<_> = ranks.filter(|(rank, _)| *rank == best).collect();
                f64::from(taken.contains(&(best, right))) / f64::from(taken.len() as u32)
                    - 1.0 / f64::from(order.len() as u32)
            },
        );
        let points = 100.0 * gains.sum::<f64>() / f64::from(paper.len() as u32);
        let result = format!(
            "from {} on, {strategy} is {points:+.1} points from chance",
            paper[0].page
        );
        println!("{result}");
        assert!(points.abs() <= 10.0, "{result}");
    }
}

#[test]
fn the_place_of_a_choice_does_not_give_the_answer_away() {
    for wanted in 0..4 {
        assert_chance(&format!("place {}", wanted + 1), |place, _| {
            usize::from(place == wanted)
        });
    }
    assert_chance("the last place", |place, _| place);
}

#[test]
fn the_length_of_a_choice_does_not_give_the_answer_away() {
    assert_chance("the longest choice", |_, length| length);
    assert_chance("the shortest choice", |_, length| usize::MAX - length);
}

#[test]
fn a_question_has_one_order_in_its_chapter_on_paper_and_in_homework() {
    let own: Vec<_> = COURSE
        .iter()
        .filter(|checked| checked.page == "rules")
        .collect();
    assert!(own.iter().any(|checked| !checked.order.is_sorted()));
    for Checked {
        question, order, ..
    } in &own
    {
        let texts: Vec<_> = order
            .iter()
            .map(|index| question.choices[*index].text.text())
            .collect();
        assert!(
            html("rules").contains(&texts.join("</li><li>")),
            "{texts:?}"
        );
    }
    let question = "```quorumscope\nshow ring\nask \"Up?\"\nchoice \"S1\" if S1 up\nchoice \"None of the above\" if S1 crashed\n\nservers 3\n```";
    // The lecturer's own question is shuffled only on request.
    for (head, shuffled) in [("", 0), ("shuffle: true", 1)] {
        let sheet = placed(
            "Sheet",
            &format!("hand-in: true\nfrom: rules\n{head}"),
            question,
        );
        let folder = folder("shuffle", &[("sheet.md", &sheet)]);
        assert_eq!(build(&folder).1, Some(0));
        let page = fs::read_to_string(folder.join("site/sheet.html")).unwrap();
        let orders = values(
            page.split("</template>").next().unwrap(),
            "data-choice-order",
        );
        assert_eq!(
            orders[..orders.len() - shuffled],
            values(html("rules"), "data-choice-order")
        );
    }
    let (said, _) = build(&folder(
        "shuffle",
        &[("a.md", &placed("A", "shuffle: often", ""))],
    ));
    assert!(
        said.contains("a.md:5: `shuffle` is true or false"),
        "{said}"
    );
}

/// The scores of some hand-ins.
fn scores(options: &str, hand_ins: &[Value]) -> Vec<String> {
    let links: Vec<_> = hand_ins
        .iter()
        .map(|hand_in| format!("a.html#hand-in={}", encode(&hand_in.to_string())))
        .collect();
    let mut grade = command(&format!("grade - --csv {options}"));
    let graded = output(
        grade.current_dir(path("tests/data/authors")),
        &links.join("\n"),
    );
    assert_eq!(graded.code, 0, "{graded:?}");
    let rows = graded.out.lines().skip(1);
    rows.map(|row| row.split(',').nth(2).unwrap().to_owned())
        .collect()
}

/// The link comes from a page that was built before any question of 0.1.2 was edited. Never make it anew.
#[test]
fn every_question_and_task_of_release_0_1_2_keeps_its_score() {
    let link = fs::read_to_string(path("tests/data/authors/all-questions/link.txt")).unwrap();
    let code = link.trim().split_once('=').unwrap().1;
    let right: Value = serde_json::from_str(&decode(code).unwrap()).unwrap();
    let mut wrong = right.clone();
    for answer in wrong["answers"].as_array_mut().unwrap() {
        *answer = json!(answer.as_u64().map(|choice| u64::from(choice == 0)));
    }
    assert_eq!(
        scores("--course all-questions", &[right, wrong]),
        ["147", "0"]
    );
}

/// A link to the second examination, with all answers right.
fn second_examination(version: &str, behaviour: u32) -> Value {
    json!({
        "assignment": SECOND_EXAMINATION, "edition": version, "behaviour": behaviour, "number": 7, "name": "A",
        "seeds": vec![Value::Null; 16], "answers": [1, 1, 0, 1, 1, 2, 0, 1, 1, 2, 1, 1, 1, 2, 1, 1],
    })
}

#[test]
fn the_second_examination_is_graded_without_a_folder() {
    let right = second_examination(
        values(html(SECOND_EXAMINATION), "data-edition")[0],
        BEHAVIOUR,
    );
    let mut wrong = right.clone();
    wrong["answers"] = json!(vec![0; 16]);
    let hand_ins = [right, wrong];
    for options in [
        "",
        "--assignment second-examination",
        "--course all-questions",
    ] {
        assert_eq!(scores(options, &hand_ins), ["16", "2"]);
    }
}

#[test]
fn each_link_to_the_second_examination_gets_the_questions_that_its_student_saw() {
    let page = html(SECOND_EXAMINATION);
    let versions = values(page, "<template data-edition");
    for (version, behaviour, question) in [
        (versions[0], BEHAVIOUR, "within 100 ms"),
        ("3139ba13", 18, "within 100 ms"),
        ("b5f6448f", 18, "within 100 ms"),
        ("b5f6448f", 17, "within 300 ms"),
    ] {
        let link = encode(&second_examination(version, behaviour).to_string());
        let graded = output(
            &mut command("grade - --questions"),
            &format!("a.html#hand-in={link}"),
        );
        let is_right = graded.out.matches("1 of 1 right").count() == 16;
        assert!(
            is_right && graded.out.contains(&format!("S1 answer {question}")),
            "{graded:?}"
        );
        let marks = [
            format!("data-alias=\"{version} {behaviour}\""),
            format!("data-edition=\"{version}\""),
        ];
        let mut templates = marks
            .iter()
            .filter_map(|mark| page[page.find("<template")?..].split_once(mark));
        let (template, _) = templates
            .next()
            .unwrap()
            .1
            .split_once("</template>")
            .unwrap();
        assert!(
            template.contains(&format!("S1 answer {question}")),
            "{version}"
        );
    }
}
