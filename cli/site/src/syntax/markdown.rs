//! Markdown as every command parses it.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};

/// The language of a fenced block that becomes a figure.
pub const LANGUAGE: &str = "quorumscope";

/// The endings of Markdown files.
pub const ENDINGS: [&str; 7] = ["md", "markdown", "mdown", "mkd", "mdx", "qmd", "rmd"];

/// The extensions of Markdown that a chapter may use.
pub const OPTIONS: Options = Options::ENABLE_TABLES
    .union(Options::ENABLE_GFM)
    .union(Options::ENABLE_TASKLISTS)
    .union(Options::ENABLE_FOOTNOTES)
    .union(Options::ENABLE_STRIKETHROUGH)
    .union(Options::ENABLE_HEADING_ATTRIBUTES);

/// Parses a text, and leaves its formulas, quotes and dashes as they are written, as many other sites do.
pub fn parser(text: &str) -> Parser<'_> {
    Parser::new_ext(text, OPTIONS)
}

/// The language of a code block.
///
/// Sites differ in how they name it: `lang`, `lang{1,3}`, `lang:line-numbers`, `lang,ignore`, `{#id .lang}` (pandoc)
/// and `{code-block} lang` (`MyST`).
pub fn language<'a>(kind: &'a CodeBlockKind<'_>) -> &'a str {
    let CodeBlockKind::Fenced(info) = kind else {
        return "";
    };
    let directives = ["{code-block}", "{code}", "{sourcecode}"];
    let rest = directives.iter().find_map(|name| info.strip_prefix(name));
    let info = rest.unwrap_or(info).trim_start();
    let ends_word = |letter: char| letter.is_whitespace() || "{},:".contains(letter);
    let words = || info.split(ends_word);
    // A mistyped class counts too, so that `check` can name it.
    let is_ours = |class: &&str| {
        let class = class.to_lowercase();
        class.starts_with(LANGUAGE) || strsim::osa_distance(&class, LANGUAGE) <= 2
    };
    let class = words()
        .filter_map(|word| word.strip_prefix('.'))
        .find(is_ours);
    let first = if info.starts_with('{') {
        info.split_whitespace().next()
    } else {
        words().next()
    };
    class.or(first).unwrap_or_default()
}

/// Takes the events of a code block that has just begun, and returns its text.
pub fn code<'a>(events: impl Iterator<Item = Event<'a>>) -> String {
    let inner = events.take_while(|event| *event != Event::End(TagEnd::CodeBlock));
    let texts = inner.filter_map(|event| match event {
        Event::Text(text) => Some(text.into_string()),
        _ => None,
    });
    texts.collect()
}

/// Each code block of a text: its bytes, its kind and its lines.
pub fn code_blocks(text: &str) -> Vec<(Range<usize>, CodeBlockKind<'_>, String)> {
    let (mut events, mut blocks) = (parser(text).into_offset_iter(), Vec::new());
    while let Some((event, range)) = events.next() {
        if let Event::Start(Tag::CodeBlock(kind)) = event {
            blocks.push((range, kind, code(events.by_ref().map(|(event, _)| event))));
        }
    }
    blocks
}
