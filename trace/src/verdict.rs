//! The words for a run without a finding. The tool and the page share them, so neither calls a partly read run sound.

use crate::Trace;

impl Trace {
    /// The clause that says that the checker has found nothing, and how many lines it has not judged.
    pub fn clean_verdict(&self) -> String {
        match self.lines_left_out {
            0 => "no rule is broken".to_owned(),
            count => format!(
                "the events that were read break no rule, but {count} of {} lines {} left out{}",
                self.lines,
                if count == 1 { "is" } else { "are" },
                if self.has_mixed_lines {
                    " in whole or in part"
                } else {
                    ""
                }
            ),
        }
    }

    /// A note for each reason why lines are left out.
    pub fn omissions(&self) -> impl Iterator<Item = String> {
        let output = self.output_lines.as_ref().map(|(count, first)| match count {
            1 if self.has_mixed_lines => format!("Line {first} has other text beside its event, and that text is skipped. Check that it holds no event."),
            _ if self.has_mixed_lines => format!("{count} lines have text that is skipped as your program's own output, and the first is line {first}. Check that this text holds no event."),
            1 => format!("Line {first} is skipped as your program's own output. Check that it holds no event."),
            _ => format!("{count} lines are skipped as your program's own output, and the first is line {first}. Check that they hold no event."),
        });
        let cut_off = self
            .is_cut_off
            .then(|| "The file is cut off, and its end was left out.".to_owned());
        [output, self.left_out.clone(), cut_off]
            .into_iter()
            .flatten()
    }
}
