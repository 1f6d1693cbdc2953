//! Groups each figure of a chapter with its questions, so that `chapter.css` can put them side by side.

use crate::course::PLACE;
use crate::figures::Block;

/// Wraps everything from a figure to its last question in one element. `body` has a [`PLACE`] for each block.
pub(crate) fn group(body: &str, blocks: &[Block]) -> String {
    let mut texts = body.split(PLACE);
    let mut html = texts.next().unwrap_or_default().to_owned();
    for group in blocks.chunk_by(|_, next| !next.is_figure()) {
        let last_question = group.last().and_then(Block::question_kind);
        let kind = last_question.filter(|_| group[0].is_figure());
        if kind.is_some() {
            html += "<div class=\"exercise\">\n";
        }
        for text in texts.by_ref().take(group.len() - 1) {
            html.extend([PLACE, text]);
        }
        let after = texts.next().unwrap_or_default();
        let (links, rest) = after.split_at(match kind {
            Some("task") => links_length(after),
            _ => 0,
        });
        html.extend([PLACE, links, kind.map_or("", |_| "</div>\n"), rest]);
    }
    html
}

/// The length of the leading paragraphs that have acting links. A reader needs them to solve the task.
fn links_length(html: &str) -> usize {
    html.split_inclusive("</p>\n")
        .take_while(|it| it.starts_with("<p>") && it.contains("href=\"#"))
        .map(str::len)
        .sum()
}
