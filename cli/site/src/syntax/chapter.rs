//! The head of a chapter of the course: its title, part, length and question, between two lines `---`.

use std::ops::Range;

use super::front_matter::{self, Field};

/// The fields that mean something here. All others are ignored.
const FIELDS: [&str; 13] = [
    "title", "part", "minutes", "question", "short", "needs", "cover", "hand-in", "from", "draw",
    "seeds", "lang", "glossary",
];

/// What a chapter says of itself.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Head {
    /// Its title.
    pub title: String,
    /// The part of the course that it belongs to.
    pub part: String,
    /// How long it takes to read.
    pub minutes: u32,
    /// The question that it answers.
    pub question: String,
}

/// Something wrong in a head: the byte at which it stands, and what is wrong.
pub type Wrong = (usize, String);

/// Reads a head that must have all four fields. The second value is the byte at which the text of the chapter begins.
pub fn read(text: &str) -> (Result<Head, Vec<Wrong>>, usize) {
    let Some((_, length)) = extent(text) else {
        let what = "A chapter begins with front matter: a line `---`, then `title: …`, `part: …`, `minutes: …` and `question: …`, then a line `---`.";
        return (Err(vec![(0, what.to_owned())]), 0);
    };
    let (head, mut wrong) = read_given(text);
    for (name, is_missing) in [
        ("title", head.title.is_empty()),
        ("part", head.part.is_empty()),
        ("minutes", head.minutes == 0),
        ("question", head.question.is_empty()),
    ] {
        if is_missing {
            wrong.push((
                0,
                format!("The chapter's front matter has no {name}. Add a line `{name}: …`."),
            ));
        }
    }
    let read = if wrong.is_empty() {
        Ok(head)
    } else {
        Err(wrong)
    };
    (read, length)
}

/// The fields that a head gives, and what is wrong with them. The others stay empty.
pub fn read_given(text: &str) -> (Head, Vec<Wrong>) {
    let (lines, length) = extent(text).unwrap_or_default();
    let (fields, unreadable) = front_matter::fields(&text[lines.clone()], lines.start);
    let what = "This line of the front matter is not YAML. Write `name: value`.";
    let mut wrong: Vec<_> = unreadable
        .into_iter()
        .map(|at| (at, what.to_owned()))
        .collect();
    let mut head = Head::default();
    for field in fields {
        let value = field.text();
        match &*field.name {
            "title" => head.title = value,
            "part" => head.part = value,
            "question" => head.question = value,
            "minutes" => match value.parse() {
                Ok(minutes) if minutes > 0 => head.minutes = minutes,
                _ => {
                    let what =
                        format!("The minutes are a whole number such as 7, found `{value}`.");
                    let column = text[field.at..length].find(&value).unwrap_or(0);
                    wrong.push((field.at + column, what));
                    // Without a number, the minutes would be reported as missing, too.
                    head.minutes = 1;
                }
            },
            _ => {}
        }
    }
    (head, wrong)
}

/// Whether a text begins with the head of a chapter. Other site generators have heads with a title, too.
pub fn has_own_fields(text: &str) -> bool {
    fields(text)
        .iter()
        .any(|field| matches!(&*field.name, "part" | "minutes" | "question"))
}

/// The last field of this name in the head of a text.
pub fn field(text: &str, name: &str) -> Option<Field> {
    fields(text).into_iter().rfind(|field| field.name == name)
}

/// All fields in the head of a text.
pub fn fields(text: &str) -> Vec<Field> {
    let read =
        |(lines, _): (Range<usize>, _)| front_matter::fields(&text[lines.clone()], lines.start).0;
    extent(text).map(read).unwrap_or_default()
}

/// A note for each ignored field whose name resembles one that the head lacks.
pub fn typing_mistakes(text: &str) -> Vec<Wrong> {
    let fields = fields(text);
    let lacks = |name: &&str| fields.iter().all(|field| field.name != *name);
    let missing: Vec<_> = FIELDS.into_iter().filter(lacks).collect();
    let ignored = fields
        .iter()
        .filter(|field| !FIELDS.contains(&&*field.name));
    let notes = ignored.filter_map(|Field { name, at, .. }| {
        let distance = |known: &str| strsim::osa_distance(&name.trim().to_lowercase(), known);
        let meant = missing
            .iter()
            .find(|known| distance(known) <= 1 + known.len() / 7)?;
        Some((
            *at,
            format!("warning: the field `{name}` is ignored. Did you mean `{meant}`?"),
        ))
    });
    notes.collect()
}

/// The lines between the two `---`, and the length of the head with both, if the text begins with one.
fn extent(text: &str) -> Option<(Range<usize>, usize)> {
    let mut lines = text.split_inclusive('\n');
    let first = lines.next()?;
    if first.trim_start_matches('\u{feff}').trim_end() != "---" {
        return None;
    }
    let mut end = first.len();
    for line in lines {
        // Pandoc also closes a head with three dots.
        if matches!(line.trim_end(), "---" | "...") {
            return Some((first.len()..end, end + line.len()));
        }
        end += line.len();
    }
    None
}

/// The name of a heading in addresses, as on GitHub: small letters, digits and hyphens.
pub fn anchor(heading: &str) -> String {
    let letters = heading.trim().chars().filter_map(|letter| match letter {
        ' ' => Some('-'),
        '-' | '_' => Some(letter),
        _ => letter.is_alphanumeric().then_some(letter),
    });
    letters.collect::<String>().to_lowercase()
}

/// The address of a chapter, by the name of its file without the ending: the number in front gives the order, and
/// is no part of the address.
pub fn address(name: &str) -> &str {
    name.trim_start_matches(|letter: char| letter.is_ascii_digit() || letter == '-')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_head_is_read_with_any_line_ends_and_says_all_that_is_wrong() {
        let text = "\u{feff}---\r\ntitle: Votes: who has them\r\npart: One\r\nminutes: 7\r\nquestion: Who?\r\n---\r\nText";
        let (head, length) = read(text);
        let head = head.unwrap();
        assert_eq!((&*head.title, head.minutes), ("Votes: who has them", 7));
        assert_eq!(&text[length..], "Text");
        let (head, _) = read("---\ntitle: Votes\nminuts: 7\nminutes: many\n---\n");
        let places: Vec<_> = head.unwrap_err().into_iter().map(|(at, _)| at).collect();
        assert_eq!(places, [36, 0, 0]);
        assert_eq!(read("# Votes").1, 0);
        assert_eq!(address("07-watches"), "watches");
    }
}
