//! Fits sentences and paths into a width, because SVG does not wrap text.

use super::lettering::width;
pub(crate) use super::lettering::{abbreviate, elide};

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
