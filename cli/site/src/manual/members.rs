//! The tables of the JavaScript API, from its type declarations. There, each member stands on one line, below its comment.

use anyhow::{Context, Result, ensure};

use super::generated::table;

/// A table for each type, with the type's name as the heading of its first column.
pub(super) fn members(declarations: &str, types: &[&str]) -> Result<String> {
    let tables = types.iter().map(|name| table_of(declarations, name));
    Ok(tables.collect::<Result<Vec<_>>>()?.join("\n\n"))
}

fn table_of(declarations: &str, name: &str) -> Result<String> {
    let mut lines = declarations.lines();
    let opens_type = |line: &&str| {
        line.starts_with("export ") && line.split(' ').nth(2) == Some(name) && line.ends_with('{')
    };
    let opening = lines.find(opens_type);
    opening.with_context(|| format!("no file declares `{name}` with a line for each member"))?;
    let mut rows = Vec::new();
    let mut comment = Vec::new();
    for line in lines.take_while(|line| !line.starts_with('}')) {
        let line = line.trim();
        if line.starts_with(['/', '*']) {
            let words = line.trim_end_matches("*/").trim_start_matches(['/', '*']);
            comment.extend(words.split_whitespace());
        } else if let Some(member) = line.strip_suffix(';') {
            ensure!(!comment.is_empty(), "`{member}` has no comment");
            rows.push([format!("`{member}`"), comment.join(" ")]);
            comment.clear();
        } else {
            ensure!(line.is_empty(), "`{line}` is not a whole member");
        }
    }
    table([&format!("`{name}`"), "meaning"], &rows)
}
