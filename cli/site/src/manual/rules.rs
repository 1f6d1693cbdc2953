//! The table of a protocol's rules, from its `rules!` and from the list of what is lost without each rule.

use anyhow::{Context, Result, bail};

use super::generated::table;
use super::tokens::{Token, after, doc, items, texts};

pub(super) fn rules(rules: &[Token], checks: &[Token]) -> Result<String> {
    let rules = after(rules, &["rules", "!", "{"]).context("the first file has no `rules!`")?;
    let mut rows = Vec::new();
    for rule in items(rules, ';') {
        let name = rule.iter().find_map(Token::word);
        let (Some(name), [text, source]) = (name, &texts(rule)[..]) else {
            bail!("expected a name, a text and a source, found {rule:?}");
        };
        let lost = match &lost_without(name, checks)?[..] {
            [] => "none".to_owned(),
            lost => format!("`{}`", lost.join("`, `")),
        };
        let mut sentences = format!("{} ({source}).", capitalised(text));
        // Other comments are notes for maintainers.
        let comment = doc(rule);
        if comment.starts_with("Without it") {
            sentences = format!("{sentences} {comment}");
        }
        rows.push([format!("`{name}`"), lost, sentences]);
    }
    table(["rule", "violated without it", "what it says"], &rows)
}

fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(letters).collect()
}

/// The invariants of the pair `("rule", &[…])`, if `checks` has one.
fn lost_without<'a>(rule: &str, checks: &'a [Token]) -> Result<Vec<&'a str>> {
    let mut pairs = checks.windows(2);
    match pairs.position(|pair| pair[0].is("(") && pair[1].text() == Some(rule)) {
        Some(place) => invariants(&checks[place + 3..], checks),
        None => Ok(Vec::new()),
    }
}

/// The names in the list at the start of `list`, which is either `&[…]` or the name of a constant.
fn invariants<'a>(list: &'a [Token], checks: &'a [Token]) -> Result<Vec<&'a str>> {
    if let Some(constant) = list.first().and_then(Token::word) {
        let value = after(checks, &["const", constant]).and_then(|rest| after(rest, &["="]));
        let value = value.with_context(|| format!("the second file has no `{constant}`"))?;
        return invariants(value, checks);
    }
    let list = after(list, &["["]).unwrap_or_default();
    let names = items(list, ',').into_iter().map(|item| match &item[0] {
        // In `properties!`, a property's name follows its constant.
        Token::Word(constant) => {
            let mut pairs = checks.windows(2).filter(|pair| pair[0].is(constant));
            pairs.find_map(|pair| pair[1].text())
        }
        other => other.text(),
    });
    let names: Option<_> = names.collect();
    names.context("the second file names a property that it does not declare")
}
