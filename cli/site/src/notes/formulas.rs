//! The ways in which other sites mark a formula. All become `$…$` or `$$…$$`.

use std::ops::Range;

use super::{Dialect, Pass};

/// A formula without line ends, at which Markdown might begin a list or a heading.
pub(super) fn one_line(latex: &str) -> String {
    let is_quoted = latex
        .lines()
        .skip(1)
        .all(|line| line.trim_start().starts_with('>'));
    let lines = latex.lines().enumerate().map(|(row, line)| {
        let comment = line
            .match_indices('%')
            .find(|(at, _)| !line[..*at].ends_with('\\'));
        let line = comment.map_or(line, |(at, _)| &line[..at]);
        if is_quoted && row > 0 {
            line.trim_start_matches(['>', ' ', '\t'])
        } else {
            line
        }
    });
    lines.collect::<Vec<_>>().join(" ").trim().to_owned()
}

/// `$$…$$`, which Jekyll also uses within a sentence.
pub(super) fn dollars(pass: &mut Pass<'_>, at: usize) -> Option<usize> {
    let (inner, end) = pass.between(at, "$$", "$$")?;
    let is_apart = pass.begins_line(at) && pass.ends_line(end);
    if inner.contains('`')
        || inner.trim().is_empty()
        || (inner.contains("\n\n") && !is_apart && !inner.contains("\\begin"))
    {
        return None;
    }
    let is_inline = pass.dialect == Dialect::Jekyll && !is_apart && !inner.contains("\\begin");
    let mark = if is_inline { "$" } else { "$$" };
    Some(write(pass, at..end, mark, inner))
}

/// `\(…\)`, `\[…\]`, and LaTeX without any mark.
pub(super) fn latex(pass: &mut Pass<'_>, at: usize) -> Option<usize> {
    if let Some((name, _)) = pass.between(at, "\\begin{", "}")
        && ["align", "equation", "gather", "multline", "eqnarray"]
            .iter()
            .any(|known| name.starts_with(known))
        && let Some((_, end)) = pass.between(at, "", &format!("\\end{{{name}}}"))
    {
        return Some(pass.replace(at..end, format!("$${}$$", one_line(&pass.text[at..end]))));
    }
    for (open, close, mark) in [
        (r"\(", r"\)", "$"),
        (r"\\(", r"\\)", "$"),
        (r"\[", r"\]", "$$"),
        (r"\\[", r"\\]", "$$"),
    ] {
        let Some((inner, end)) = pass.between(at, open, close) else {
            continue;
        };
        // The same marks escape brackets in prose, as in `\[1\]` and `\(see below\)`.
        let has_command = inner
            .split('\\')
            .skip(1)
            .any(|rest| rest.starts_with(char::is_alphabetic));
        let has_word = inner
            .split(|letter: char| !letter.is_alphabetic())
            .any(|word| word.len() > 2);
        let is_terse = !has_word && inner.contains(char::is_alphabetic);
        let is_placed = mark == "$" || (pass.begins_line(at) && pass.ends_line(end));
        let is_formula =
            has_command || (is_placed && (is_terse || inner.contains(['=', '^', '+', '{'])));
        if is_formula && !inner.contains(['`', '$']) && !inner.contains("\n\n") {
            return Some(write(pass, at..end, mark, inner));
        }
    }
    let command = pass.text[at + 1..]
        .split(|letter: char| !letter.is_ascii_alphabetic())
        .next()?;
    let end = at + 1 + command.len();
    if matches!(command, "newpage" | "pagebreak" | "clearpage") {
        return Some(pass.replace(at..end, ""));
    }
    if command.len() > 1
        && (pass.text[end..].starts_with('{') || pass.text[..at].ends_with([' ', '\n', '$']))
    {
        pass.warn(at, "this LaTeX stays text. A formula stands between two `$`, with no space just inside them.");
    }
    None
}

fn write(pass: &mut Pass<'_>, range: Range<usize>, mark: &str, latex: &str) -> usize {
    // Right before a digit or a capital, the formula would be taken for a price or a variable of the shell.
    let gap = if pass.text[range.end..].starts_with(char::is_alphanumeric) {
        "<!---->"
    } else {
        ""
    };
    pass.replace(range, format!("{mark}{}{mark}{gap}", one_line(latex)))
}
