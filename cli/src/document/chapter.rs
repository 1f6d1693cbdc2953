//! The head of a chapter of the course: its title, part, length and question, between two lines `---`.
//!
//! The program that builds the course compiles this file, too, so that both read heads alike. It uses nothing but
//! the standard library.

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

/// Reads the head of a chapter. The second value is the byte at which the text of the chapter begins.
pub fn read(text: &str) -> (Result<Head, Vec<Wrong>>, usize) {
    let Some(length) = length(text) else {
        let what = "A chapter begins with its head: a line `---`, then `title: …`, `part: …`, `minutes: …` and `question: …`, then a line `---`.";
        return (Err(vec![(0, what.to_owned())]), 0);
    };
    let mut head = Head::default();
    let mut wrong = Vec::new();
    let mut at = 0;
    for line in text[..length].split_inclusive('\n') {
        let start = at;
        at += line.len();
        let line = line.trim_start_matches('\u{feff}').trim_end();
        if line == "---" || line.is_empty() {
            continue;
        }
        let (word, value) = line.split_once(':').unwrap_or((line, ""));
        let value = value.trim();
        match word {
            "title" => value.clone_into(&mut head.title),
            "part" => value.clone_into(&mut head.part),
            "question" => value.clone_into(&mut head.question),
            "minutes" => match value.parse() {
                Ok(minutes) if minutes > 0 => head.minutes = minutes,
                _ => {
                    let what =
                        format!("The minutes are a whole number such as 7, found `{value}`.");
                    wrong.push((start + line.len() - value.len(), what));
                    // Without a number, the minutes would be reported as missing, too.
                    head.minutes = 1;
                }
            },
            // The builder of the site reads these: see `site/src/plan.rs`.
            "short" | "needs" | "cover" => {}
            other => {
                let what = format!(
                    "The head of a chapter has title, part, minutes and question, and may have short, needs and cover, found `{other}`."
                );
                wrong.push((start, what));
            }
        }
    }
    for (name, is_missing) in [
        ("title", head.title.is_empty()),
        ("part", head.part.is_empty()),
        ("minutes", head.minutes == 0),
        ("question", head.question.is_empty()),
    ] {
        if is_missing {
            wrong.push((
                0,
                format!("The head of the chapter has no {name}. Add a line `{name}: …`."),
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

/// The length of the head with both of its lines `---`, if the text begins with one.
fn length(text: &str) -> Option<usize> {
    let mut lines = text.split_inclusive('\n');
    let first = lines.next()?;
    if first.trim_start_matches('\u{feff}').trim_end() != "---" {
        return None;
    }
    let mut length = first.len();
    for line in lines {
        length += line.len();
        if line.trim_end() == "---" {
            return Some(length);
        }
    }
    None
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
        assert_eq!(places, [17, 36, 0, 0]);
        assert_eq!(read("# Votes").1, 0);
        assert_eq!(address("07-watches"), "watches");
    }
}
