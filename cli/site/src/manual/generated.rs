//! Fills in the tables that the manual takes from the source.
//!
//! A paragraph that ends with a marker, such as `<!-- rules -->`, is replaced by its table. The paragraph's own words
//! are for readers of the Markdown, and its links name the files to read. Without links, it means the same files as the
//! marker before it.
//!
//! | marker | table |
//! |---|---|
//! | `source` | none; the paragraph only names the files |
//! | `forms GROUP [only\|except WORD…]` | the language's forms in this group, chosen by their first words |
//! | `conditions` | the language's conditions |
//! | `recipes` | the recipes of ZooKeeper's client |
//! | `settings` | the table before the marker, with a further column that says what each setting sets |
//! | `rules` | the rules in the first file, with the invariants that the second file names for each |
//! | `options STRUCT…` | the tool's arguments in these structs |
//! | `members TYPE…` | the members of these types of TypeScript |

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, bail, ensure};
use pulldown_cmark::{Event, Parser, Tag};

use super::tokens::{Token, tokens};
use super::{language, members, options, rules};

/// The Markdown of the page in `file`, with its generated tables.
pub(super) fn page(file: &Path) -> Result<String> {
    let mut paragraphs: Vec<String> = Vec::new();
    let mut sources = Vec::new();
    for paragraph in read(file)?.split("\n\n") {
        let marker = paragraph.trim_end().strip_suffix(" -->");
        let Some((words, marker)) = marker.and_then(|text| text.rsplit_once("<!-- ")) else {
            paragraphs.push(paragraph.to_owned());
            continue;
        };
        let links = links(words);
        if !links.is_empty() {
            let files = links.iter().map(|link| read(&file.with_file_name(link)));
            sources = files.collect::<Result<_>>()?;
        }
        let table = generate(marker, &sources, &mut paragraphs);
        let place = || format!("{}: cannot fill in `<!-- {marker} -->`", file.display());
        paragraphs.push(table.with_context(place)?);
    }
    Ok(paragraphs.join("\n\n"))
}

fn read(file: &Path) -> Result<String> {
    let text = fs::read_to_string(file);
    let text = text.with_context(|| format!("{} cannot be read", file.display()))?;
    Ok(text.replace("\r\n", "\n"))
}

fn links(markdown: &str) -> Vec<String> {
    let links = Parser::new(markdown).filter_map(|event| match event {
        Event::Start(Tag::Link { dest_url, .. }) => Some(dest_url.into_string()),
        _ => None,
    });
    links.collect()
}

fn generate(marker: &str, sources: &[String], earlier: &mut Vec<String>) -> Result<String> {
    let words: Vec<_> = marker.split(' ').collect();
    let rust: Vec<Vec<Token>> = sources.iter().map(|code| tokens(code)).collect();
    match (&words[..], &rust[..]) {
        (["source"], _) => Ok(String::new()),
        (["forms", group, choice @ ..], _) => language::forms(&rust, group, choice),
        (["conditions"], _) => language::conditions(&rust),
        (["recipes"], _) => language::recipes(&rust),
        (["settings"], _) => language::settings(&rust, &earlier.pop().unwrap_or_default()),
        (["rules"], [rules, checks]) => rules::rules(rules, checks),
        (["options", structs @ ..], _) => options::options(&rust, structs),
        (["members", types @ ..], _) => members::members(&sources.concat(), types),
        _ => bail!("there is no such marker, or its paragraph has the wrong number of links"),
    }
}

/// A table in Markdown. An empty table is an error, because it shows that the source has changed its shape.
pub(super) fn table<const N: usize>(header: [&str; N], rows: &[[String; N]]) -> Result<String> {
    ensure!(!rows.is_empty(), "the source has no rows for this table");
    let mut lines = vec![
        format!("| {} |", header.join(" | ")),
        format!("|{}", "---|".repeat(N)),
    ];
    for row in rows {
        let cells = row.each_ref().map(|cell| cell.replace('|', "\\|"));
        lines.push(format!("| {} |", cells.join(" | ")));
    }
    Ok(lines.join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_marker_that_finds_nothing_stops_the_build() {
        let sources = ["static FORMS: &[Form] = &[form(Time, \"wait\", \"Waits.\", \"wait\")];"];
        let fill = |marker| generate(marker, &sources.map(String::from), &mut Vec::new());
        assert!(fill("forms Time").unwrap().ends_with("| `wait` | Waits. |"));
        for marker in [
            "from Time",
            "forms Network",
            "forms Time except wait",
            "conditions",
            "recipes",
            "settings",
            "rules",
            "options Run",
            "members View",
        ] {
            assert!(fill(marker).is_err(), "{marker}");
        }
    }
}
