//! Numbers in a chapter that its reader changes by dragging: `election-timeout 150ms..{150..600}ms` is the line of
//! such a link. `static/course/numbers.js` brings them to life.

use quorumscope_core::figure;
use quorumscope_core::script::Protocol;

use crate::document::Mistake;
use crate::document::passage::Passage;

/// The setting of such a number, with its value at the lowest and at the highest number; none if the line is another
/// one.
fn bounds(line: &str) -> Option<(&str, [String; 2])> {
    let (name, value) = line.split_once(' ')?;
    let (before, rest) = value.split_once('{')?;
    let (range, after) = rest.split_once('}')?;
    let (lowest, highest) = range.split_once("..")?;
    let is_number = |text: &str| text.parse::<u64>().is_ok();
    let value = |number: &str| format!("{before}{number}{after}");
    (is_number(lowest) && is_number(highest)).then(|| (name, [value(lowest), value(highest)]))
}

/// Whether a link is such a number, and what is wrong with its setting.
pub(super) fn read(line: &Passage) -> Option<Vec<Mistake>> {
    let (name, values) = bounds(line.text())?;
    let wrong = values.into_iter().filter_map(|value| {
        let setting = [(name.to_owned(), value)];
        // A setting may belong to one protocol only.
        let refused = figure::apply("protocol raft", &setting).err()?;
        for (name, _) in Protocol::NAMES {
            figure::apply(&format!("protocol {name}"), &setting).err()?;
        }
        let what = format!("{} {}", refused.title, refused.errors.join(" "));
        Some(Mistake::new(line.start(), what))
    });
    Some(wrong.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn wrong(line: &str) -> Option<usize> {
        read(&Passage::new(line, 0)).map(|mistakes| mistakes.len())
    }

    #[test]
    fn a_number_to_drag_needs_a_setting_that_takes_both_of_its_ends() {
        assert_eq!(wrong("election-timeout 150ms..{150..600}ms"), Some(0));
        assert_eq!(wrong("sync-limit {2..9}"), Some(0));
        assert_eq!(wrong("election-timeout 150ms..{100..600}ms"), Some(1));
        assert_eq!(wrong("election-timeuot 150ms..{150..600}ms"), Some(2));
        assert_eq!(wrong("crash leader"), None);
        assert_eq!(wrong("client A create /{a..b}"), None);
    }
}
