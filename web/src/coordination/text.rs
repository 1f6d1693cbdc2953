//! Fits sentences and paths into a width, because SVG does not wrap text.

use crate::lettering::width;

/// Shortens a word in its middle, because paths and numbered names differ at their end.
pub(crate) fn elide(word: &str, room: f64, size: f64) -> String {
    if width(word, size) <= room {
        return word.to_owned();
    }
    // One ellipsis is enough: an abbreviated name keeps its number.
    if let Some((front, number)) = word.split_once("-…") {
        let ends = front.char_indices().rev();
        let mut shorter =
            ends.map(|(end, _)| format!("{}…{number}", front[..end].trim_end_matches('-')));
        if let Some(fitting) = shorter.find(|it| width(it, size) <= room) {
            return fitting;
        }
    }
    let letters: Vec<char> = word.chars().collect();
    let most = letters.len().min((3.0 * room / size) as usize);
    let mut shorter = (0..most).rev().map(|kept| {
        let (head, tail) = (kept / 2, kept.div_ceil(2));
        let parts = [&letters[..head], &['…'], &letters[letters.len() - tail..]];
        String::from_iter(parts.concat())
    });
    shorter
        .find(|it| width(it, size) <= room)
        .unwrap_or_default()
}

/// Breaks a text into lines. The first line begins at `indent`, and stays empty if no word fits there.
pub(crate) fn wrap(text: &str, indent: f64, room: f64, size: f64) -> Vec<String> {
    let (mut lines, mut line, mut left) = (Vec::new(), String::new(), room - indent);
    for word in text.split(' ').map(|word| elide(word, room, size)) {
        if width(&line, size) + width(&word, size) > left {
            lines.push(std::mem::take(&mut line));
            left = room;
        }
        line.push_str(&word);
        line.push(' ');
    }
    lines.push(line);
    lines
}

/// Writes `/printer/A1x1-lock-0000000002` as `A1x1-lock-…02`.
pub(super) fn abbreviate(path: &str) -> String {
    let name = path.rsplit('/').next().unwrap_or_default();
    match name.rsplit_once("-00000000") {
        Some((front, number)) if number.len() == 2 => format!("{front}-…{number}"),
        _ => path.to_owned(),
    }
}
