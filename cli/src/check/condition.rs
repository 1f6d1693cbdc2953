//! Lines of the language that stand in a page, with their places there.

use quorumscope_core::figure::MAX_SERVERS;
use quorumscope_core::history::{Player, RunError};
use quorumscope_core::script::{Condition, Error, Names, Step, parse_line_with};

use crate::document::Mistake;
use crate::document::passage::Passage;

/// The names that mean something in a run.
pub(super) fn names_of(run: &Player) -> Names {
    let settings = run.world().settings();
    Names {
        servers: Some(run.world().servers().max(MAX_SERVERS)),
        protocol: Some(settings.protocol),
        rules: Some(settings.protocol),
        ..Names::default()
    }
}

/// Reads a condition that is judged at one moment.
pub(super) fn condition(written: &Passage, names: &Names) -> Result<Condition, Mistake> {
    const BEFORE: &str = "until ";
    let line = format!("{BEFORE}{}", written.text());
    match parse_line_with(&line, 1, names) {
        Ok(Some(Step::Until {
            condition,
            within: None,
        })) if !condition.lasts() => Ok(condition),
        Ok(_) => {
            let what =
                "An answer is judged at one moment, so leave out `for` or `within` and its time.";
            let words = [" for ", " within "];
            let place = words.iter().find_map(|word| written.text().find(word));
            let at = place.map_or(written.start(), |place| written.origin(place + 1));
            Err(Mistake::new(at, what))
        }
        Err(error) => {
            let column = error.column.saturating_sub(BEFORE.len() as u32);
            Err(Mistake::new(written.origin_of(1, column), told(&error)))
        }
    }
}

/// What is wrong with a line of the language.
pub(super) fn told(error: &Error) -> String {
    sentence(&error.problem.to_string())
}

/// With a capital letter and a full stop.
pub(super) fn sentence(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    let mut sentence: String = first.chain(letters).collect();
    if !sentence.ends_with(['.', '?', '!']) {
        sentence.push('.');
    }
    sentence
}

/// Lets time pass as a step says, and passes over what the script has for its reader.
pub(super) fn pass(run: &mut Player, step: &Step) -> Result<(), RunError> {
    /// The most cards and questions that a script has in the way.
    const PATIENCE: usize = 1_000;
    for _ in 0..PATIENCE {
        match run.pass(step) {
            Err(RunError::Waits) if run.go_on() => {}
            outcome => return outcome,
        }
    }
    Err(RunError::Waits)
}
