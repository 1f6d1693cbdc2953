//! Jekyll's Liquid and Quarto's shortcodes. No template is run: only tags with a fixed meaning are translated.

use super::Pass;
use super::dialects::value;
use super::references::is_image;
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
    if name == "include" {
        return include(pass, argument, at, end);
    }
    // Only Jekyll knows whether it shows the text of these blocks, which may be a solution.
    let is_computed = matches!(name, "for" | "if" | "unless" | "case" | "capture");
    if !is_computed && !matches!(name, "comment" | "raw" | "highlight") {
        return None;
    }
    let mut depth = 1;
    let (close, after) = pass.text[end..]
        .match_indices("{%")
        .find_map(|(offset, _)| {
            let (inner, after) = pass.between(end + offset, "{%", "%}")?;
            let word = inner.trim_matches('-').split_whitespace().next()?;
            depth += i32::from(is_computed && name == word)
                - i32::from(word.strip_prefix("end") == Some(name));
            (depth == 0).then_some((end + offset, after))
        })?;
    let content = &pass.text[end..close];
    let (open, shut) = match name {
        "comment" => return Some(pass.replace(at..after, "")),
        _ if is_computed => {
            let what = if name == "for" { "loop" } else { "block" };
            pass.warn(
                at,
                format!("this {what} is left out, because only Jekyll can run it."),
            );
            return Some(pass.replace(at..after, ""));
        }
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

/// Themes have includes for figures and side notes, whose content is in the parameters.
fn include(pass: &mut Pass<'_>, list: &str, at: usize, end: usize) -> Option<usize> {
    let image = list.split(['"', '\'']).find(|path| is_image(path));
    let words = ["caption", "description", "note", "content", "text"]
        .iter()
        .find_map(|name| value(list, name))
        .filter(|words| !words.is_empty());
    image.or(words)?;
    pass.warn(
        at,
        "this include is not run. The page shows only the image and the text that it is given.",
    );
    let image = image
        .map(|path| format!("![](<{path}>)"))
        .unwrap_or_default();
    let Some(words) = words else {
        return Some(pass.replace(at..end, image));
    };
    // The words stay in their place, so that their formulas are translated, too.
    let from = at + pass.text[at..end].rfind(words)?;
    pass.replace(from + words.len()..end, "</small>");
    Some(pass.replace(at..from, format!("<small class=\"aside\">{image}")))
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
