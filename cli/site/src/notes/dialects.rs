//! The syntax that the Markdown parser has no option for. Each rule looks at one byte outside code, and returns
//! the byte at which the search goes on if it applies.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Tag};

use super::{Dialect, Pass, anchor, formulas, templates};
use crate::figures::escaped;
use crate::{callouts, markdown};

/// The languages of blocks that other sites draw or evaluate.
const DRAWN: [&str; 10] = [
    "mermaid",
    "dot",
    "graphviz",
    "plantuml",
    "tikz",
    "dataview",
    "dataviewjs",
    "query",
    "base",
    "chart",
];

/// HTML whose content is no prose.
pub(super) const VERBATIM: [(&str, &str); 6] = [
    ("<!--", "-->"),
    ("<script", "</script>"),
    ("<style", "</style>"),
    ("<pre", "</pre>"),
    ("<code", "</code>"),
    ("<quorum-scope", "</quorum-scope>"),
];

/// A line of HTML that begins with a comment is a block by itself, so Markdown goes on in the next line.
const ONE_LINE: &str = "<!---->";

pub(super) fn translate(pass: &mut Pass<'_>) {
    let text = pass.text;
    let literals = markdown::parse(text).into_iter().filter(|(event, _)| {
        matches!(
            event,
            Event::Start(Tag::CodeBlock(_)) | Event::Code(_) | Event::InlineMath(_)
        )
    });
    let mut literals = literals.peekable();
    let (mut at, mut open_divisions) = (0, Vec::new());
    while at < text.len() {
        if let Some((event, range)) = literals.next_if(|(_, range)| range.start <= at) {
            if range.start == at {
                at = range.end;
                if let Event::Start(Tag::CodeBlock(kind)) = event {
                    code_block(pass, &kind, range);
                }
            }
            continue;
        }
        let next = match text.as_bytes()[at] {
            b'<' => html(pass, at),
            b'{' => templates::tag(pass, at).or_else(|| attributes(pass, at)),
            b'$' => formulas::dollars(pass, at),
            b'\\' => formulas::latex(pass, at).or(Some(at + 2)),
            b':' => division(pass, at, &mut open_divisions).or_else(|| unsupported(pass, at)),
            b'%' | b'=' | b'^' => obsidian(pass, at).or_else(|| unsupported(pass, at)),
            b'[' | b'@' | b'!' | b'?' | b'+' => unsupported(pass, at),
            _ => None,
        };
        at = next.unwrap_or(at + 1);
    }
    for division in open_divisions.into_iter().rev() {
        match division {
            Division::Shown(end) => pass.replace(text.len()..text.len(), format!("\n\n{end}")),
            Division::Hidden(start) => pass.replace(start..text.len(), ""),
        };
    }
}

/// A division that has begun.
enum Division {
    /// It ends with this HTML.
    Shown(&'static str),
    /// It is left out from this byte on.
    Hidden(usize),
}

/// Whether Quarto may hide the content with these attributes in HTML. If so, the author gets a warning.
fn may_be_hidden(pass: &mut Pass<'_>, at: usize, list: &str) -> bool {
    let has = |class| {
        list.split([' ', '{', '}'])
            .any(|word| word.trim_start_matches('.') == class)
    };
    let is_html = |format: &str| matches!(format, "html" | "html4" | "html5" | "html:js");
    let formats_match = value(list, "when-format").is_none_or(is_html)
        && !value(list, "unless-format").is_some_and(is_html);
    // Profiles and metadata are chosen when Quarto runs.
    let is_undecided = list.contains("-profile") || list.contains("-meta");
    let is_hidden = has("hidden")
        || (has("content-hidden") && (formats_match || is_undecided))
        || (has("content-visible") && (!formats_match || is_undecided));
    if is_hidden {
        pass.warn(at, "this content is left out, because Quarto may hide it.");
    }
    is_hidden
}

fn code_block(pass: &mut Pass<'_>, kind: &CodeBlockKind<'_>, range: Range<usize>) {
    let CodeBlockKind::Fenced(info) = kind else {
        return;
    };
    let (at, block) = (range.start, &pass.text[range.clone()]);
    let inner = block
        .split_once('\n')
        .and_then(|(_, rest)| rest.trim_end().rsplit_once('\n'))
        .map_or("", |(inner, _)| inner);
    let is_cell = info.starts_with('{') && info[1..].starts_with(char::is_alphabetic);
    let is_hidden = || {
        let options = block.to_lowercase().replace(' ', "");
        ["|echo:false", "|include:false", "echo=f", "include=f"]
            .iter()
            .any(|option| options.contains(option))
    };
    match markdown::language_of(kind) {
        _ if info.contains('{') && may_be_hidden(pass, at, info) => _ = pass.replace(range, ""),
        language if language.starts_with("quorum") => {}
        "math" => _ = pass.replace(range, format!("$${}$$", formulas::one_line(inner))),
        "=html" => _ = pass.replace(range, format!("{inner}\n")),
        "=latex" | "=tex" | "=typst" => _ = pass.replace(range, ""),
        language if DRAWN.contains(&language) || language.starts_with("ad-") => {
            pass.warn(at, format!("this `{language}` block stays code. To show its result, export that as an image."));
        }
        _ if is_cell && pass.dialect == Dialect::Quarto && is_hidden() => {
            pass.warn(
                at,
                "this cell is left out, because it hides its code and is not run.",
            );
            pass.replace(range, "");
        }
        _ if is_cell => pass.warn(at, "this cell stays code, and is not run."),
        _ => {}
    }
}

fn html(pass: &mut Pass<'_>, at: usize) -> Option<usize> {
    let (tag, end) = pass.between(at, "<", ">")?;
    let ends_block = matches!(pass.dialect, Dialect::Jekyll | Dialect::Quarto)
        && matches!(
            tag,
            "/figure" | "/div" | "/table" | "/center" | "/details" | "/dl" | "/p"
        )
        && pass.text[end..]
            .lines()
            .nth(1)
            .is_some_and(|next| !next.starts_with([' ', '\t', '<', '>']));
    // kramdown reads Markdown after a block, and within a marked element. CommonMark does so after an empty line.
    if (ends_block || tag.contains(" markdown=")) && pass.ends_line(end) {
        pass.replace(end..end, "\n");
    }
    let rest = &pass.text[at..];
    let (_, close) = VERBATIM
        .iter()
        .find(|(open, _)| rest.starts_with(open) && !tag.contains("src=\"{{"))?;
    Some(at + rest.find(close)?)
}

/// The value of `name=value` or `name="value"` in a list of attributes.
pub(super) fn value<'a>(list: &'a str, name: &str) -> Option<&'a str> {
    let rest = list.split_once(&format!("{name}="))?.1;
    match rest.chars().next()? {
        quote @ ('"' | '\'') => {
            let (end, _) = rest
                .match_indices(quote)
                .skip(1)
                .find(|(at, _)| !rest[..*at].ends_with('\\'))?;
            Some(&rest[1..end])
        }
        _ => rest.split([' ', '}']).next(),
    }
}

/// The anchor for the `#id` in a list of attributes, or nothing.
pub(super) fn anchor_in(list: &str) -> String {
    list.split([' ', '{', '}'])
        .find_map(|word| word.strip_prefix('#'))
        .map(anchor)
        .unwrap_or_default()
}

/// Whether the text between two braces is a list of attributes, and no set.
pub(super) fn is_attributes(list: &str) -> bool {
    let list = list.trim_start();
    let is_name = |name: &str| {
        name.len() > 2
            && name
                .bytes()
                .all(|byte| byte.is_ascii_lowercase() || byte == b'-')
    };
    let is_named = list.starts_with(['.', '#']) && list[1..].starts_with(char::is_alphabetic);
    is_named || list.starts_with(':') || list.split_once('=').is_some_and(|(name, _)| is_name(name))
}

/// `{: .class}` of kramdown and `{.class}` of Pandoc. Their styles belong to another site, so only an id stays.
fn attributes(pass: &mut Pass<'_>, at: usize) -> Option<usize> {
    let (list, end) = pass.between(at, "{", "}")?;
    let before = &pass.text[..at];
    // `references` reads the attributes of links and images.
    if !(is_attributes(list) || list == "-") || list.contains('\n') || before.ends_with(')') {
        return None;
    }
    let line_start = |text: &str| text.rfind('\n').map_or(0, |end| end + 1);
    let line = &before[line_start(before)..];
    if let Some(list) = list.strip_prefix(':') {
        // A table of contents replaces the list item above its mark.
        let above = line_start(before.trim_end());
        let is_contents =
            list.trim() == "toc" && before[above..].trim_start().starts_with(['*', '-', '1']);
        return Some(pass.replace(if is_contents { above } else { at }..end, anchor_in(list)));
    }
    if line.starts_with('#') && pass.ends_line(end) {
        // The parser reads a heading's attributes if they have an id.
        return (pass.source.is_note && !list.contains('#')).then(|| pass.replace(at..end, ""));
    }
    if line.ends_with(']') && may_be_hidden(pass, at, list) {
        let mut depth = 0;
        let (open, _) = before.rmatch_indices(['[', ']']).find(|(_, bracket)| {
            depth += if *bracket == "]" { 1 } else { -1 };
            depth == 0
        })?;
        return Some(pass.replace(open..end, ""));
    }
    if line.ends_with(']') {
        let open = at - line.len() + line.rfind('[')?;
        pass.replace(open..open + 1, anchor_in(list));
        return Some(pass.replace(at - 1..end, ""));
    }
    (pass.dialect == Dialect::Quarto).then(|| pass.replace(at..end, anchor_in(list)))
}

/// A line `::: {.callout-note}` or `:::tip Title` opens a division, and a line `:::` closes the last of `open`.
fn division(pass: &mut Pass<'_>, at: usize, open: &mut Vec<Division>) -> Option<usize> {
    let rest = pass.text[at..]
        .strip_prefix(":::")
        .filter(|_| pass.begins_line(at))?;
    let line = rest.split('\n').next()?;
    let mut end = at + 3 + line.len();
    let list = line.trim_matches([':', ' ', '\t', '\r', '{', '}']);
    if list.is_empty() && !line.contains('{') {
        match open.pop() {
            Some(Division::Shown(close)) => _ = pass.replace(at..end, format!("{ONE_LINE}{close}")),
            Some(Division::Hidden(start)) => _ = pass.replace(start..end, ""),
            None => pass.warn(at, "this `:::` closes nothing, so it stays text."),
        }
        return Some(end);
    }
    if may_be_hidden(pass, at, list) {
        open.push(Division::Hidden(at));
        return Some(end);
    }
    let classes = || list.split(' ').map(|word| word.trim_start_matches('.'));
    if classes().any(|class| class == "notes") {
        pass.warn(
            at,
            "every reader sees this division, although Quarto may hide it.",
        );
    }
    let (first, words) = list.split_once(' ').unwrap_or((list, ""));
    let is_bare = matches!(
        first,
        "note" | "tip" | "info" | "important" | "warning" | "caution" | "danger"
    );
    let kind = classes()
        .find_map(|class| class.strip_prefix("callout-"))
        .or(is_bare.then_some(first));
    let (start, close) = if let Some(kind) = kind {
        let mut title = value(list, "title").unwrap_or(if is_bare { words } else { "" });
        // Quarto takes a heading at the beginning as the title.
        let next = pass.text[end..].trim_start();
        if title.is_empty() && next.starts_with("##") {
            let heading = next.lines().next()?;
            title = heading.trim_start_matches(['#', ' ']);
            end = pass.text.len() - next.len() + heading.len();
        }
        let (start, middle, close) = callouts::tags(kind, value(list, "collapse") == Some("true"));
        let title = if title.is_empty() {
            escaped(&callouts::title(kind))
        } else {
            markdown::inline(title)
        };
        (format!("{start}{title}{middle}"), close)
    } else {
        ("<div>".to_owned(), "</div>")
    };
    open.push(Division::Shown(close));
    Some(pass.replace(at..end, format!("{ONE_LINE}{start}{}", anchor_in(list))))
}

/// `%%a comment%%`, `==marked text==`, and the name `^name` at the end of a block.
fn obsidian(pass: &mut Pass<'_>, at: usize) -> Option<usize> {
    let (before, rest) = pass.text.split_at(at);
    if pass.dialect == Dialect::Quarto {
        return None;
    }
    let is_joined = before.ends_with(|last: char| last.is_ascii_alphanumeric() || last == '=');
    if let Some(comment) = rest.strip_prefix("%%") {
        let end = at + comment.find("%%")? + 4;
        if pass.dialect == Dialect::Obsidian
            || (pass.source.is_note && !is_joined && !pass.text[at..end].contains("\n\n"))
        {
            return Some(pass.replace(at..end, ""));
        }
        pass.warn(
            at,
            "every reader sees the text between these `%%`, although Obsidian hides it.",
        );
        return Some(end);
    }
    if let Some((inner, end)) = pass.between(at, "==", "==") {
        if is_joined
            || inner.is_empty()
            || inner.trim_matches([' ', '=', '>', '<']) != inner
            || inner.contains('\n')
            || inner.matches('`').count() % 2 == 1
        {
            return None;
        }
        pass.replace(end - 2..end, "</mark>");
        return Some(pass.replace(at..at + 2, "<mark>"));
    }
    let name = rest
        .strip_prefix('^')?
        .split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '-')
        .next()?;
    let end = at + 1 + name.len();
    let is_name = pass.source.is_note
        && name.len() > 2
        && before.ends_with([' ', '\n'])
        && pass.ends_line(end);
    is_name.then(|| pass.replace(at..end, anchor(&name.to_lowercase())))
}

/// Warns of the syntax that stays as it is written.
fn unsupported(pass: &mut Pass<'_>, at: usize) -> Option<usize> {
    let (before, rest) = pass.text.split_at(at);
    let begins = |starts: &[&str]| starts.iter().any(|start| rest.starts_with(start));
    let is_reference = begins(&["@fig-", "@sec-", "@tbl-", "@eq-"])
        || (pass.dialect == Dialect::Quarto && begins(&["@"]));
    let is_citation = pass
        .between(at, "[@", "]")
        .is_some_and(|(_, end)| !pass.text[end..].starts_with(['(', '[']));
    let what = if is_citation || (is_reference && before.ends_with([' ', '\n', '('])) {
        "this citation or cross-reference stays text. Write a link in its place."
    } else if begins(&["^["]) {
        "this inline footnote stays text. Write `[^1]`, and a line `[^1]: …`."
    } else if begins(&["!!! ", "??? "])
        && pass.begins_line(at)
        && rest[4..].starts_with(char::is_lowercase)
    {
        "this admonition stays text. Write a quotation that begins with `> [!NOTE]`."
    } else if begins(&["+---", "+:--"]) && before.ends_with("\n\n") {
        "this grid table stays text. Write a table with `|---|` below its first row."
    } else if begins(&[": "]) && before.ends_with('\n') {
        "this definition or caption stays text, with its colon."
    } else if before.ends_with([' ', '\n'])
        && pass.between(at, ":", ":").is_some_and(|(name, _)| {
            name.len() > 2
                && name
                    .bytes()
                    .all(|byte| byte.is_ascii_lowercase() || byte == b'_')
        })
    {
        "this emoji code stays text. Paste the emoji itself."
    } else if begins(&["[TOC]", "[toc]"]) {
        "this mark stays text, because a page has no table of contents."
    } else {
        return None;
    };
    pass.warn(at, what);
    Some(at + 2)
}
