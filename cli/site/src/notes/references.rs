//! Makes the links and images of a page lead to their places in the site.

use std::ops::Range;

use percent_encoding::{AsciiSet, CONTROLS, percent_decode_str, utf8_percent_encode};
use pulldown_cmark::{Event, LinkType, Options, Parser, Tag, TagEnd};

use super::dialects::{VERBATIM, anchor_in, is_attributes, value};
use super::{Dialect, Pass, attribute};
use crate::figures::{Block, is_figure};
use crate::folder::split;
use crate::syntax::markdown::{OPTIONS, code};
use crate::{chapter, links, markdown};

/// What would end a path in an address, in Markdown or in HTML.
const RESERVED: &AsciiSet = &CONTROLS
    .add(b' ')
    .add(b'"')
    .add(b'\'')
    .add(b'#')
    .add(b'?')
    .add(b'%')
    .add(b'&')
    .add(b'<')
    .add(b'>')
    .add(b'|')
    .add(b'$');

const IMAGES: [&str; 8] = ["png", "jpg", "jpeg", "gif", "svg", "webp", "avif", "bmp"];

pub(super) fn is_image(path: &str) -> bool {
    path.rsplit_once('.')
        .is_some_and(|(_, ending)| IMAGES.contains(&&*ending.to_lowercase()))
}

fn encoded(path: &str) -> String {
    utf8_percent_encode(path, RESERVED).to_string()
}

/// Turns `[[page#heading|words]]` and `![[image|width]]` into ordinary links and images.
pub(super) fn wiki_links(pass: &mut Pass<'_>) {
    let text = pass.text;
    for (event, range) in Parser::new_ext(
        text,
        OPTIONS | Options::ENABLE_MATH | Options::ENABLE_WIKILINKS,
    )
    .into_offset_iter()
    {
        if let Event::Start(Tag::Link { link_type, .. } | Tag::Image { link_type, .. }) = event
            && matches!(link_type, LinkType::WikiLink { .. })
            && let Some((inner, end)) = pass.between(range.start, "[[", "]]").or_else(|| pass.between(range.start, "![[", "]]"))
            // `[[1]](paper.pdf)` is an ordinary link.
            && pass.between(end, "(", ")").is_none_or(|(address, _)| !address.contains(['.', '/', '#']))
        {
            wiki_link(pass, inner, range.start..end);
        }
    }
}

fn wiki_link(pass: &mut Pass<'_>, inner: &str, range: Range<usize>) {
    let is_embedded = pass.text[range.start..].starts_with('!');
    let (target, words) = inner.split_once('|').unwrap_or((inner, ""));
    // A table needs `\|`.
    let target = target.trim_end_matches('\\').trim();
    let (path, heading) = target.split_once('#').unwrap_or((target, ""));
    let label = if words.is_empty() || is_embedded {
        target.trim_start_matches('#').replace('#', " › ")
    } else {
        words.to_owned()
    };
    let find = |path: &str| pass.targets.find_anywhere(path, pass.source);
    // Excalidraw can export a picture beside each drawing. GitHub's wiki writes a space as a hyphen.
    let exported = ["svg", "png"]
        .iter()
        .filter(|_| is_embedded)
        .find_map(|ending| find(&format!("{path}.{ending}")));
    let found = match path.trim() {
        "" => Some(String::new()),
        path => exported
            .or_else(|| find(path))
            .or_else(|| find(&path.replace(' ', "-"))),
    };
    let Some(found) = found else {
        // Numbers in double brackets are a matrix or a citation.
        if target.contains(char::is_alphabetic) {
            pass.warn(
                range.start,
                format!(
                    "this wiki link stays text, because the course has no page or file `{path}`."
                ),
            );
            if pass.dialect == Dialect::Obsidian && !is_embedded {
                pass.replace(range, label);
            }
        }
        return;
    };
    let (address, ending) = (
        encoded(&found),
        found.rsplit('.').next().unwrap_or_default().to_lowercase(),
    );
    let address = if address.is_empty() {
        address
    } else {
        format!("{RESOLVED}{address}")
    };
    if is_embedded && is_image(&found) {
        let words = words.replace("\\|", "|").replace('|', "\\|");
        pass.replace(range, format!("![{words}](<{address}>)"));
        return;
    }
    if is_embedded {
        pass.warn(
            range.start,
            "only images are embedded, so this becomes a link.",
        );
    }
    let place = match heading.rsplit('#').next().unwrap_or_default() {
        "" => String::new(),
        page if ending == "pdf" => format!("#{}", encoded(page)),
        heading => format!("#{}", chapter::anchor(heading)),
    };
    pass.replace(range, format!("[{label}](<{address}{place}>)"));
}

/// Tells [`paths`] that the address of a former wiki link is already one of the site.
const RESOLVED: &str = "quorumscope-site:";

/// Makes each path count from the course's folder, and each link to a note lead to its page.
pub(super) fn paths(pass: &mut Pass<'_>) {
    let mut events = markdown::parse(pass.text).into_iter();
    // The links and images that have begun, and the end of their words so far.
    let (mut open, mut words_end) = (Vec::new(), 0);
    while let Some((event, range)) = events.next() {
        match event {
            Event::Start(
                Tag::Link {
                    dest_url, title, ..
                }
                | Tag::Image {
                    dest_url, title, ..
                },
            ) => {
                open.push((dest_url, title));
                words_end = range.start;
                continue;
            }
            Event::End(TagEnd::Link | TagEnd::Image) => {
                if let Some((address, title)) = open.pop()
                    && let Some(offset) = pass
                        .text
                        .get(words_end..range.end)
                        .and_then(|rest| rest.find(']'))
                {
                    link(pass, range.clone(), words_end + offset, &address, &title);
                }
            }
            Event::Start(Tag::HtmlBlock) | Event::InlineHtml(_) => {
                markdown_in_html(pass, range.clone());
                for (address, _) in links::in_html(&pass.text[range.clone()]) {
                    if let Ok(Some(new)) | Err(new) = locate(pass, &address) {
                        replace_value(pass, &range, &address, &new);
                    }
                }
            }
            Event::Start(Tag::CodeBlock(kind)) => {
                let block = Block::read(&code(events.by_ref().map(|(event, _)| event)));
                let script = block.option("src");
                if is_figure(&kind)
                    && !script.is_empty()
                    && pass.source.path.contains('/')
                    && let Some(new) = pass.targets.find(script, pass.source)
                {
                    replace_value(pass, &range, script, &new);
                }
            }
            Event::Text(_) if open.is_empty() && pass.source.is_note => {
                bare_addresses(pass, range.clone());
                if &pass.text[range.clone()] == "*"
                    && pass.text[range.end..].starts_with('*')
                    && !pass.text[..range.start].ends_with('\\')
                {
                    pass.warn(range.start, "these `**` stay text. For bold words, move spaces and punctuation outside the stars.");
                }
            }
            Event::End(TagEnd::Heading(_))
                if pass.dialect == Dialect::Quarto && words_end > range.start =>
            {
                pandoc_anchor(pass, range.start..words_end);
            }
            Event::Start(Tag::Paragraph)
                if pass.text[range.clone()].starts_with('|')
                    && pass.text[range.clone()].trim_end().ends_with('|') =>
            {
                pass.warn(
                    range.start,
                    "this table stays text. Its second line needs a `|---` for each column.",
                );
            }
            // Obsidian keeps the line ends of a paragraph.
            Event::SoftBreak if pass.dialect == Dialect::Obsidian => {
                pass.replace(range.start..range.start, "  ");
            }
            _ => {}
        }
        words_end = range.end;
    }
}

/// Warns of links and bold words in a range of HTML, where the parser does not read them.
fn markdown_in_html(pass: &mut Pass<'_>, range: Range<usize>) {
    let html = &pass.text[range.clone()];
    let verbatim = VERBATIM.iter().filter_map(|(open, _)| html.find(open));
    let prose = &html[..verbatim.min().unwrap_or(html.len())];
    for (at, _) in prose.match_indices("](").chain(prose.match_indices("**")) {
        pass.warn(range.start + at, "this Markdown stays text, because it is part of a block of HTML. Put an empty line between the tag and the Markdown.");
    }
}

/// Makes a link of each web address that begins in a range of text, as GitHub does.
fn bare_addresses(pass: &mut Pass<'_>, range: Range<usize>) {
    let text = pass.text;
    for at in text[range.clone()]
        .match_indices("http")
        .map(|(at, _)| range.start + at)
    {
        let word = text[at..]
            .split(|letter: char| !letter.is_ascii_graphic() || "<>|\"`".contains(letter))
            .next()
            .unwrap_or_default();
        let address = word.trim_end_matches(|last| {
            ".,;:!?*_']".contains(last) || (last == ')' && !word.contains('('))
        });
        if address.contains("://")
            && !address.contains('\\')
            && (at == 0 || text[..at].ends_with([' ', '\n', '\t', '(']))
        {
            pass.replace(at..at + address.len(), format!("<{address}>"));
        }
    }
}

/// Gives a heading Pandoc's anchor too, which has no number in front and keeps dots.
fn pandoc_anchor(pass: &mut Pass<'_>, heading: Range<usize>) {
    let words = pass.text[heading.clone()].trim_start_matches('#');
    let names = words
        .trim_start_matches(|letter: char| !letter.is_alphabetic())
        .split_whitespace();
    let names = names.map(|word| {
        word.split('.')
            .map(chapter::anchor)
            .collect::<Vec<_>>()
            .join(".")
    });
    let id = names
        .filter(|name| !name.is_empty())
        .collect::<Vec<_>>()
        .join("-");
    if id != chapter::anchor(words) {
        pass.replace(heading.end..heading.end, format!("<a name=\"{id}\"></a>"));
    }
}

/// Replaces a text within a range wherever it is a whole value.
fn replace_value(pass: &mut Pass<'_>, range: &Range<usize>, old: &str, new: &str) {
    let text = &pass.text[range.clone()];
    for (at, _) in text.match_indices(old) {
        let end = at + old.len();
        if text[..at].ends_with(['"', '\'', '=', '(', ' '])
            && text[end..].starts_with(['"', '\'', ')', '>', ' ', ',', '\n'])
        {
            pass.replace(range.start + at..range.start + end, new);
        }
    }
}

/// The address in the site, unless it stays as it is. If there is no such file, the error says where it should be.
fn locate(pass: &Pass<'_>, address: &str) -> Result<Option<String>, String> {
    if let Some(address) = address.strip_prefix(RESOLVED) {
        return Ok(Some(address.to_owned()));
    }
    let source = pass.source;
    let (path, rest) = address.split_at(address.find(['?', '#']).unwrap_or(address.len()));
    let heading = heading_anchor(pass, path, rest);
    if path.is_empty() {
        return Ok(heading);
    }
    let rest = heading.as_deref().unwrap_or(rest);
    let is_hosted = path.starts_with(if source.is_note { "//" } else { "/" });
    if is_hosted || links::is_remote(path) || path.contains("{{") {
        return Ok(None);
    }
    let path = percent_decode_str(path)
        .decode_utf8_lossy()
        .replace('\\', "/");
    let found = match pass.dialect {
        Dialect::Obsidian => pass.targets.find_anywhere(&path, source),
        _ => pass.targets.find(&path, source),
    };
    let parent = if path.starts_with('/') {
        ""
    } else {
        split(&source.path).0
    };
    match found {
        Some(found) => Ok(Some(format!("{}{rest}", encoded(&found))).filter(|new| new != address)),
        None if parent.is_empty() && !source.is_note => Ok(None),
        None => Err(encoded(&links::joined(parent, &path))),
    }
}

/// The anchor for `#Two%20words` of Obsidian, or for `#Two-Words`, which GitHub finds in any case.
fn heading_anchor(pass: &Pass<'_>, path: &str, fragment: &str) -> Option<String> {
    let name = percent_decode_str(fragment.strip_prefix('#')?).decode_utf8_lossy();
    let is_id = || {
        ["=\"", "='", "=", "{#", "id "]
            .iter()
            .any(|start| pass.text.contains(&format!("{start}{name}")))
    };
    let is_spelled = name.contains(' ') || (path.is_empty() && name.contains(char::is_uppercase));
    // With a colon, the link acts on a figure.
    (pass.source.is_note && is_spelled && !name.contains(':') && !is_id())
        .then(|| format!("#{}", chapter::anchor(&name)))
}

/// Rewrites the link or the image in `range`, whose words end at the byte `close`.
fn link(pass: &mut Pass<'_>, range: Range<usize>, close: usize, address: &str, title: &str) {
    let (text, start) = (pass.text, range.start);
    let is_image = text[start..].starts_with('!');
    // The parser leaves the `[]` of `[name][]` out of the range.
    let end = range.end
        + if text[close..].starts_with("][]") && range.end == close + 1 {
            2
        } else {
            0
        };
    let list = pass
        .between(end, "{", "}")
        .filter(|(list, _)| is_attributes(list));
    if let Some((list, after)) = list {
        pass.replace(end..after, anchor_in(list));
    }
    let new = match locate(pass, address) {
        Err(_) if !is_image && pass.source.is_note => {
            pass.warn(start, format!("this link becomes plain text, because the course has no page or file `{address}`."));
            pass.replace(start..start + 1, "");
            pass.replace(close..end, "");
            return;
        }
        // `check` names the missing file.
        Err(path) => Some(path),
        Ok(new) => new,
    };
    if is_image {
        let words = &text[start + 2..close];
        let (alt, size) = words.rsplit_once('|').unwrap_or(("", words));
        let has_size = pass.dialect == Dialect::Obsidian || address.starts_with(RESOLVED);
        let pixels = size
            .split('x')
            .next()
            .map(str::trim)
            .filter(|width| has_size && width.parse::<u32>().is_ok());
        if let Some(width) = pixels.or_else(|| value(list?.0, "width")) {
            let unit = if width.parse::<u32>().is_ok() {
                "px"
            } else {
                ""
            };
            let alt = if pixels.is_some() {
                alt.trim_end_matches('\\')
            } else {
                words
            };
            let [src, alt, width] = [new.as_deref().unwrap_or(address), alt, width].map(attribute);
            // Alone in its line, `<img>` would begin a block of HTML.
            pass.replace(
                start..end,
                format!(
                    "<span><img src=\"{src}\" alt=\"{alt}\" style=\"width: {width}{unit}\"></span>"
                ),
            );
            return;
        }
    }
    if let Some(new) = new {
        pass.replace(
            close + 1..end,
            format!("(<{new}> \"{}\")", attribute(title)),
        );
    }
}
