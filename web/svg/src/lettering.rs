//! How much room words take in a picture. SVG neither wraps nor cuts text, and to measure it would cost
//! a layout of the page for each word, so its width is estimated from its letters.

/// The width of a letter in ems, as in `DejaVu Sans`: other fonts of the page's stack are narrower.
const fn em(letter: char) -> f64 {
    match letter {
        'i' | 'j' | 'l' | 'I' | '.' | ',' | ':' | ';' | '|' | '\'' | ' ' | '/' => 0.33,
        'f' | 'r' | 't' | '-' | '(' | ')' | '"' | '⟨' | '⟩' | '·' => 0.41,
        'm' | 'w' | 'M' | 'W' | '…' | '→' | '%' | '@' | '—' => 0.95,
        'A'..='Z' | '=' | '+' | '<' | '>' => 0.72,
        _ => 0.62,
    }
}

/// How wide a text of this font size is, or a little less.
pub fn width(text: &str, size: f64) -> f64 {
    text.chars().map(em).sum::<f64>() * size
}

/// As many words of a text as there is room for; nothing where those have less than three letters.
/// A part of a word would not be found in the accessible name, by which people speak to the page.
pub fn fitted(text: &str, room: f64, size: f64) -> Option<String> {
    if width(text, size) <= room {
        return Some(text.to_owned());
    }
    let mut left = room - width("…", size);
    let kept = text.chars().take_while(|letter| {
        left -= em(*letter) * size;
        left >= 0.0
    });
    let kept: String = kept.collect();
    let next = text[kept.len()..].chars().next();
    let cut_a_word = next.is_some_and(char::is_alphanumeric);
    let kept = if cut_a_word {
        kept.trim_end_matches(char::is_alphanumeric)
    } else {
        &kept
    };
    // Speech input ignores what stands in brackets, so half a bracket would not be found either.
    let is_open = kept.matches('(').count() > kept.matches(')').count();
    let kept = kept
        .split_once('(')
        .filter(|_| is_open)
        .map_or(kept, |it| it.0);
    let kept = kept.trim_end_matches(|letter: char| !letter.is_alphanumeric());
    (kept.chars().count() >= 3).then(|| format!("{kept}…"))
}

/// Shortens a word in its middle, because paths and numbered names differ at their end.
pub fn elide(word: &str, room: f64, size: f64) -> String {
    if width(word, size) <= room {
        return word.to_owned();
    }
    // One ellipsis is enough: an abbreviated name keeps its number.
    if let Some((front, number)) = word.split_once("-…").or_else(|| word.split_once("_…")) {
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
pub fn wrap(text: &str, indent: f64, room: f64, size: f64) -> Vec<String> {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_without_room_is_cut_and_says_so() {
        assert_eq!(fitted("create /app", 200.0, 12.0).unwrap(), "create /app");
        assert_eq!(fitted("create /app", 60.0, 12.0).unwrap(), "create…");
        assert_eq!(fitted("create /app", 24.0, 12.0), None);
        assert_eq!(fitted("txn if (mod a = 2)", 95.0, 12.0).unwrap(), "txn if…");
        assert_eq!(
            fitted("create /app/one", 84.0, 12.0).unwrap(),
            "create /app…"
        );
    }

    #[test]
    fn what_is_kept_fits() {
        for room in 20..90 {
            let room = f64::from(room);
            if let Some(kept) = fitted("set /configuration \"2\"", room, 12.0) {
                assert!(width(&kept, 12.0) <= room, "{kept} in {room}");
            }
        }
    }
}
