//! The tables of the command language: its forms, conditions, recipes and settings.

use anyhow::{Context, Result, bail};

use super::generated::table;
use super::tokens::{Token, after, items, texts};

/// The forms of a group. `choice` is empty, or has `only` or `except`, and then the first words of forms.
pub(super) fn forms(files: &[Vec<Token>], group: &str, choice: &[&str]) -> Result<String> {
    let (words, is_wanted) = match choice {
        [] => (choice, false),
        ["only", words @ ..] => (words, true),
        ["except", words @ ..] => (words, false),
        _ => bail!("write `only` or `except` after the group"),
    };
    let mut rows = Vec::new();
    for form in elements(files, "FORMS")? {
        let [usage, text] = usage_and_text(form)?;
        let first_word = usage.split(' ').next().unwrap_or_default();
        if form.iter().any(|token| token.is(group)) && words.contains(&first_word) == is_wanted {
            rows.push([format!("`{usage}`"), text.to_owned()]);
        }
    }
    table(["form", "what it does"], &rows)
}

pub(super) fn conditions(files: &[Vec<Token>]) -> Result<String> {
    let mut rows = Vec::new();
    for condition in elements(files, "CONDITIONS")? {
        let [usage, text] = usage_and_text(condition)?;
        rows.push([format!("`{usage}`"), text.to_owned()]);
    }
    table(["condition", "when it holds"], &rows)
}

/// The pairs of a usage and a text. Every recipe's usage has a path.
pub(super) fn recipes(files: &[Vec<Token>]) -> Result<String> {
    let mut rows = Vec::new();
    for tokens in files.iter().flat_map(|file| file.windows(3)) {
        if let [Token::Text(usage), Token::Mark(','), Token::Text(text)] = tokens
            && usage.contains(" PATH")
        {
            rows.push([format!("`{usage}`"), text.clone()]);
        }
    }
    table(["recipe", "what its client does"], &rows)
}

/// Adds each setting's description to the table `written`. Only the compiled core knows the other columns, such as the
/// defaults, so the Markdown has them.
pub(super) fn settings(files: &[Vec<Token>], written: &str) -> Result<String> {
    let mut macros = files.iter();
    let settings = macros.find_map(|file| after(file, &["settings", "!", "{"]));
    let settings = items(settings.context("no file has `settings!`")?, ';');
    let settings: Vec<_> = settings.into_iter().map(texts).collect();
    let mut lines = Vec::new();
    for (place, line) in written.lines().enumerate() {
        let name = line.split('`').nth(1);
        let setting = settings.iter().find(|texts| texts.first().copied() == name);
        lines.push(match (place, setting.and_then(|texts| texts.last())) {
            (0, _) => format!("{line} what it sets |"),
            (1, _) => format!("{line}---|"),
            (_, Some(text)) => format!("{line} {text}. |"),
            (_, None) => bail!("the source has no setting for the row {line}"),
        });
    }
    Ok(lines.join("\n"))
}

/// The elements of the static slice of this name.
fn elements<'a>(files: &'a [Vec<Token>], name: &str) -> Result<Vec<&'a [Token]>> {
    let declaration = files.iter().find_map(|file| after(file, &["static", name]));
    let value = declaration.and_then(|rest| after(rest, &["=", "&", "["]));
    let value = value.with_context(|| format!("no file has `{name}`"))?;
    Ok(items(value, ','))
}

fn usage_and_text(element: &[Token]) -> Result<[&str; 2]> {
    match texts(element)[..] {
        [usage, text, _example] => Ok([usage, text]),
        ref other => bail!("expected a usage, a text and an example, found {other:?}"),
    }
}
