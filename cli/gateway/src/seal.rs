//! The note with a checksum by which the tool recognises a file that it has written, and that nobody has edited since.

use std::fmt::{self, Display};
use std::hash::Hasher;

use quorumscope_core::digest::PortableHasher;

/// The checksum of a text. It ignores the kind of line end and a byte-order mark, which Git and editors may change.
#[derive(Clone, Debug, Default)]
pub struct Checksum(PortableHasher);

impl Checksum {
    /// The checksum of a whole file.
    pub fn of(content: &[u8]) -> Self {
        let mut checksum = Self::default();
        checksum.add(
            content
                .strip_prefix("\u{feff}".as_bytes())
                .unwrap_or(content),
        );
        checksum
    }

    /// Adds whole lines.
    pub(crate) fn add(&mut self, lines: &[u8]) {
        for line in lines.split_inclusive(|byte| *byte == b'\n') {
            let line = line.strip_suffix(b"\n").unwrap_or(line);
            self.0.write(line.strip_suffix(b"\r").unwrap_or(line));
        }
    }

    /// The note that `command` leaves in a file with this checksum. All notes of a command have the same length.
    pub fn note(&self, command: &str) -> String {
        format!("{}{self}", note_start(command))
    }

    /// The last line of a script whose other lines have this checksum. The note comes before a comment of the line,
    /// because `serve --again` looks for that comment at the file's end.
    pub(crate) fn last_line(&self, line: &str, command: &str) -> String {
        let mut whole = self.clone();
        whole.add(line.as_bytes());
        let (step, comment) = line.split_at(line.find(" #").unwrap_or(line.len()));
        format!("{step} # {}{comment}", whole.note(command))
    }
}

impl Display for Checksum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0.finish())
    }
}

/// The words of a note before its checksum.
pub fn note_start(command: &str) -> String {
    format!("Written by quorumscope {command}, checksum ")
}

/// A script with the note of `command` on its last line.
pub fn seal_script(script: &str, command: &str) -> String {
    let (lines, last) = split_last_line(script);
    let last = Checksum::of(lines.as_bytes()).last_line(last, command);
    format!("{lines}{last}\n")
}

/// Whether a script has the note of `command`, and is still as that command has written it.
pub fn is_sealed_script(script: &str, command: &str) -> bool {
    let (lines, last) = split_last_line(script);
    let Some((step, rest)) = last.split_once(&format!(" # {}", note_start(command))) else {
        return false;
    };
    let comment = rest.trim_start_matches(|letter: char| letter.is_ascii_hexdigit());
    Checksum::of(lines.as_bytes()).last_line(&format!("{step}{comment}"), command) == last
}

/// The lines before the last one, and the last line without its end.
pub(crate) fn split_last_line(script: &str) -> (&str, &str) {
    let script = script.trim_end();
    script.split_at(script.rfind('\n').map_or(0, |end| end + 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Users keep files with such notes, so later releases must compute the same checksums.
    #[test]
    fn the_note_of_a_script_is_frozen() {
        let sealed = seal_script("servers 3\nend 1s # Last.\n", "serve");
        assert_eq!(
            sealed,
            "servers 3\nend 1s # Written by quorumscope serve, checksum bd423af9bac7a0c2 # Last.\n"
        );
        assert!(is_sealed_script(&sealed, "serve"));
        assert!(!is_sealed_script(&sealed, "shrink"));
        assert!(!is_sealed_script(&sealed.replace("Last", "Mine"), "serve"));
    }
}
