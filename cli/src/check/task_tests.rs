//! Tasks are judged by their outcome. `tests/data/tasks` has right and wrong ways for each task; tests/index/README.md has the format.

use std::fs;
use std::path::Path;

use quorumscope_core::figure;
use quorumscope_core::history::{Goal, Player};
use quorumscope_core::script::Step;
use quorumscope_core::time::Duration;

use super::condition::{names_of, pass};
use crate::document::passage::Passage;
use crate::document::question::Question;
use crate::document::{Document, Format, chapter};

/// The time between two clicks of a reader.
const BETWEEN_COMMANDS: Duration = Duration::from_millis(150);
/// How long a task may take after the last command.
const TIMEOUT: Duration = Duration::from_secs(4);

/// The chapters and the examination, by the stems of their files.
fn course() -> Vec<(String, Document)> {
    let files = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../course")).unwrap();
    let files = files.map(|it| it.unwrap().path());
    let pages = files
        .filter(|it| it.extension().is_some_and(|it| it == "md"))
        .map(|file| {
            let text = fs::read_to_string(&file).unwrap();
            let (_, head) = chapter::read(&text);
            (
                file.file_stem().unwrap().display().to_string(),
                Document::read(&text[head..], head, Format::Markdown),
            )
        });
    pages.collect()
}

/// Whether the task is done at some moment of this way.
fn solves(task: &Question, mut run: Player, way: &str) -> Result<bool, String> {
    let until = task.until.as_ref().ok_or("the task has no goal")?;
    let condition = Goal::parse(until.text(), &names_of(&run))
        .unwrap()
        .awaited();
    let goal = |within| Step::Until {
        condition: condition.clone(),
        within: Some(within),
    };
    let is_wait = |line: &str| line.starts_with("wait ") || line.starts_with("until ");
    let mut lines = way.split(';').map(str::trim).peekable();
    while let Some(line) = lines.next() {
        let mut before = run.clone();
        run.run(line).map_err(|error| format!("{line}: {error}"))?;
        let is_done = if is_wait(line) {
            let span = run.now().since(before.now());
            pass(&mut before, &goal(span)).is_ok()
        } else {
            lines.peek().is_some_and(|next| !is_wait(next))
                && pass(&mut run, &goal(BETWEEN_COMMANDS)).is_ok()
        };
        if is_done {
            return Ok(true);
        }
    }
    Ok(pass(&mut run, &goal(TIMEOUT)).is_ok())
}

#[test]
fn every_task_accepts_its_right_ways_and_no_wrong_one() {
    let mut failures = Vec::new();
    for (name, document) in course() {
        let file = format!("tests/data/tasks/{name}.txt");
        let table = fs::read_to_string(format!("{}/../{file}", env!("CARGO_MANIFEST_DIR")))
            .unwrap_or_default();
        let tasks = document.questions.iter().filter(|(it, _)| it.is_task);
        for (number, (task, figure)) in (1..).zip(tasks) {
            let figure = &document.figures[figure.unwrap()];
            let mut start = Player::open(figure.script.text()).unwrap();
            let written = figure.setting("start").map_or("", Passage::text);
            figure::reach(&mut start, figure.script.text(), written).unwrap();
            let rows = table
                .lines()
                .skip_while(|it| *it != format!("task {number}"))
                .skip(1);
            let rows = rows.take_while(|it| !it.starts_with("task "));
            let (mut right, mut wrong) = (0, 0);
            for row in rows.filter(|it| !it.is_empty() && !it.starts_with('#')) {
                let (count, is_right, way) = match row.split_once(':') {
                    Some(("right", way)) => (&mut right, true, way),
                    Some(("wrong", way)) => (&mut wrong, false, way),
                    _ => panic!("{file}: {row}"),
                };
                *count += 1;
                let outcome = solves(task, start.clone(), way);
                if outcome != Ok(is_right) {
                    failures.push(format!("{file}: {row} gives {outcome:?}"));
                }
            }
            if right < 2 || wrong < 1 {
                failures.push(format!(
                    "{file}: task {number} needs two right ways and a wrong one"
                ));
            }
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn every_choice_has_a_reason() {
    for (name, document) in course() {
        for choice in document.questions.iter().flat_map(|(it, _)| &it.choices) {
            assert!(
                !choice.because.text().is_empty(),
                "{name}: {}",
                choice.text.text()
            );
        }
    }
}
