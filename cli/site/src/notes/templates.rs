//! Jekyll's Liquid and Quarto's shortcodes. No template is run: only tags with a fixed meaning are translated.

use super::Pass;
use crate::chapter;
use crate::figures::escaped;

pub(super) fn tag(pass: &mut Pass<'_>, at: usize) -> Option<usize> {
    if let Some((_, end)) = pass.between(at, "{::comment}", "{:/") {
        return Some(pass.replace(at..pass.between(end, "", "}")?.1, ""));
    }
    let known = if let Some((inner, end)) = pass.between(at, "{%", "%}") {
        statement(pass, inner.trim_matches('-').trim(), at, end)
    } else {
        let (inner, end) = pass
            .between(at, "{{", "}}")
            .filter(|(inner, _)| !inner.contains(['{', '}']))?;
        output(pass, inner.trim_matches('-').trim(), at, end)
    };
    known.or_else(|| {
        pass.warn(
            at,
            "this template tag stays text, because only Jekyll or Quarto can run it.",
        );
        Some(at + 2)
    })
}

/// `{% … %}`
fn statement(pass: &mut Pass<'_>, inner: &str, at: usize, end: usize) -> Option<usize> {
    let (name, argument) = inner.split_once(' ').unwrap_or((inner, ""));
    if matches!(name, "link" | "post_url") {
        let folder = if name == "link" { "" } else { "_posts/" };
        return Some(pass.replace(
            at..end,
            format!("/{folder}{}", argument.trim().replace(' ', "%20")),
        ));
    }
    if !matches!(name, "comment" | "raw" | "highlight") {
        return None;
    }
    let (close, after) = pass.text[end..]
        .match_indices("{%")
        .find_map(|(offset, _)| {
            let (inner, after) = pass.between(end + offset, "{%", "%}")?;
            (inner.trim_matches(['-', ' ']).strip_prefix("end") == Some(name))
                .then_some((end + offset, after))
        })?;
    let content = &pass.text[end..close];
    let (open, shut) = match name {
        "comment" => return Some(pass.replace(at..after, "")),
        "raw" => (String::new(), ""),
        _ if content.contains('\n') => (
            format!("````{argument}"),
            if pass.begins_line(close) {
                "````"
            } else {
                "\n````"
            },
        ),
        _ => ("``".to_owned(), "``"),
    };
    pass.replace(at..end, open);
    Some(pass.replace(close..after, shut))
}

/// `{{ … }}`
fn output(pass: &mut Pass<'_>, inner: &str, at: usize, end: usize) -> Option<usize> {
    let mut parts = inner.split('|').map(str::trim);
    let value = parts.next()?.trim_matches(['<', '>', ' ']);
    if !parts.all(|filter| filter.ends_with("url")) {
        return None;
    }
    let text = match value {
        // The paths of a chapter with a head must lose their slash, or they would be left to the host.
        "site.baseurl" | "site.url"
            if !pass.source.is_note && pass.text[end..].starts_with('/') =>
        {
            return Some(pass.replace(at..end + 1, ""));
        }
        "site.baseurl" | "site.url" | "site.github.url" | "pagebreak" => String::new(),
        _ if value.starts_with(['"', '\'']) && inner.contains('|') => {
            value.trim_matches(['"', '\'']).replace(' ', "%20")
        }
        _ => match value.split_once(['.', ' '])? {
            ("page" | "meta", name) => escaped(&chapter::field(&pass.source.written, name)?.text()),
            ("site", name) => escaped(&pass.targets.folder.setting(name)?.text()),
            ("video", address) => format!("[Video]({})", address.split(' ').next()?),
            _ => return None,
        },
    };
    Some(pass.replace(at..end, text))
}
