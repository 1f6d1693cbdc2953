//! The order in which a page shows a question's choices. Authors tend to write the tempting answer first and the right
//! one second. Only the page is shuffled: events, stored answers and links count the choices as they are written.

use crate::chapter::{self, Wrong};
use crate::contents::{Contents, Source};
use crate::edition::checksum;
use crate::syntax::block::{self, Line};
use crate::syntax::passage::Passage;
use crate::syntax::typography::quoted;

/// This seed spreads the right answers evenly, even over the few questions of each examination.
/// `cli/tests/tool/questions.rs` measures that.
const SEED: u32 = 469;

/// Whether the choices of a chapter are shuffled. A lecturer has to ask for that, because a choice such as "None of
/// the above" depends on its place.
pub(crate) fn are_shuffled(source: &Source, contents: &Contents) -> Result<bool, Wrong> {
    let Some(field) = chapter::field(&source.text, "shuffle") else {
        return Ok(source.is_built_in || contents.has_examination);
    };
    match &*field.text().to_lowercase() {
        "true" | "yes" => Ok(true),
        "false" | "no" => Ok(false),
        other => Err((
            field.at,
            format!("`shuffle` is true or false, found `{other}`"),
        )),
    }
}

/// The indexes of a block's choices, as they are shown. The order depends only on the conditions, so neither a seed
/// nor new wording moves a choice.
pub(crate) fn order(block: &str, is_shuffled: bool) -> Vec<usize> {
    let lines = block::read(&Passage::new(block, 0)).question;
    let choices = lines.iter().filter(|line| line.word == "choice");
    let conditions: Vec<_> = choices.map(condition).collect();
    let mut order: Vec<_> = (0..conditions.len()).collect();
    if is_shuffled {
        order.sort_by_cached_key(|index| {
            checksum(&format!("{index} {SEED} {}", conditions.join("\n")))
        });
    }
    order
}

/// The words between the text of a choice and its reason.
fn condition(choice: &Line) -> String {
    let (_, rest) = quoted(&choice.value);
    let words = rest.text().split_whitespace();
    words
        .take_while(|word| *word != "because")
        .collect::<Vec<_>>()
        .join(" ")
}

/// The attribute that gives a block's order to `static/element/blocks.js`.
pub(crate) fn attribute(block: &str, is_shuffled: bool) -> String {
    let indexes: Vec<_> = order(block, is_shuffled)
        .iter()
        .map(usize::to_string)
        .collect();
    if is_shuffled && !indexes.is_empty() {
        format!(" data-choice-order=\"{}\"", indexes.join(" "))
    } else {
        String::new()
    }
}
