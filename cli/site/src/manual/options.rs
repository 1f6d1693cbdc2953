//! The table of a command's arguments, from the structs from which clap makes the tool's help.

use anyhow::{Context, Result};

use super::generated::table;
use super::tokens::{Token, after, doc, items};

pub(super) fn options(files: &[Vec<Token>], structs: &[&str]) -> Result<String> {
    let mut rows = Vec::new();
    for name in structs {
        let start = ["struct", name, "{"];
        let fields = files.iter().find_map(|file| after(file, &start));
        let fields = fields.with_context(|| format!("no file has the struct `{name}`"))?;
        for field in items(fields, ',') {
            // The marker names a flattened struct, too.
            if after(field, &["(", "flatten", ")"]).is_none() {
                rows.push(row(field).with_context(|| format!("cannot read {field:?}"))?);
            }
        }
    }
    table(["argument", "what it does"], &rows)
}

fn row(field: &[Token]) -> Option<[String; 2]> {
    let attribute = after(field, &["#", "[", "arg", "("]).unwrap_or_default();
    let attribute = items(attribute, ',');
    let find = |key: &str| attribute.iter().find(|entry| entry[0].is(key));
    // A value counts only if it is a literal, because an expression would have to be compiled.
    let value = |key| match find(key)? {
        [_, _, Token::Text(value) | Token::Word(value)] => Some(value.as_str()),
        _ => None,
    };
    let (name, kind) = name_and_type(field)?;
    let placeholder = value("value_name").map_or_else(|| name.to_uppercase(), str::to_owned);
    let mut usage = Vec::new();
    if find("short").is_some() {
        usage.push(format!("-{},", name.get(..1)?));
    }
    if find("long").is_some() {
        usage.push(format!("--{}", name.replace('_', "-")));
    }
    if kind != "bool" {
        usage.push(placeholder);
    }
    let default = value("default_value").or(value("default_value_t"));
    let text = match default {
        None | Some("") => doc(field),
        Some(default) => format!("{} The default is `{default}`.", doc(field)),
    };
    // Markdown would turn the two hyphens of an option into a dash.
    let text = text.replace(" --", r" \-\-");
    Some([format!("`{}`", usage.join(" ")), text])
}

/// A field's name, and the first word of its type. The single colon between them sets them apart from a path.
fn name_and_type(field: &[Token]) -> Option<(&str, &str)> {
    field.windows(3).find_map(|tokens| match tokens {
        [Token::Word(name), Token::Mark(':'), Token::Word(kind)] => Some((&**name, &**kind)),
        _ => None,
    })
}
