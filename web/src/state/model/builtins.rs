//! The lines that the console answers by itself, as `zkCli.sh` does: `help`, `history`, `redo`, `printwatches` and `version`.

use quorumscope_core::history::RELEASE;
use quorumscope_core::script::{self, FORMS, Names};

use super::{Exchange, Model};

/// How many lines `history` prints.
const HISTORY: usize = 10;

impl Model {
    /// Returns whether the line is one of these.
    pub(super) fn run_builtin(&mut self, line: &str, names: &Names) -> bool {
        let answer = match line.split_whitespace().collect::<Vec<_>>()[..] {
            ["help"] => format!(
                "The usual commands are: {}.\nThe console also knows history, redo, printwatches and version. To read about a command, type: help crash",
                first_words(names).join(", ")
            ),
            ["help", word] if FORMS.iter().any(|form| form.word() == word) => {
                script::help(Some(word))
            }
            ["help", word] => {
                format!("There is no help for “{word}”. Type help to list the usual commands.")
            }
            ["version"] => format!("QuorumScope {RELEASE}"),
            ["history"] => {
                let lines = self.transcript.iter().enumerate();
                let lines = lines.skip(self.transcript.len().saturating_sub(HISTORY));
                lines
                    .map(|(place, old)| format!("{place} - {}", old.line))
                    .collect::<Vec<_>>()
                    .join("\n")
            }
            ["redo", place] => {
                let old = place
                    .parse()
                    .ok()
                    .and_then(|place: usize| self.transcript.get(place));
                let old = old
                    .filter(|old| old.outcome.is_ok())
                    .map(|old| old.line.clone());
                return old.inspect(|old| self.type_line(old)).is_some();
            }
            ["printwatches", ref switch @ ..] if matches!(switch, [] | ["on" | "off"]) => {
                let hides = &mut self.console.hides_events;
                *hides = switch.first().map_or(*hides, |switch| *switch == "off");
                format!("printwatches is {}", if *hides { "off" } else { "on" })
            }
            _ => return false,
        };
        self.note(Exchange {
            line: line.to_owned(),
            outcome: Ok(format!("{}\n{}", line.trim(), answer.trim_end())),
        });
        true
    }
}

fn first_words(names: &Names) -> Vec<String> {
    script::complete("", 0, names)
        .into_iter()
        .map(|completion| completion.text)
        .collect()
}
