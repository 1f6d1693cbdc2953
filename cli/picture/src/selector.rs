//! Selectors, as far as the style sheets of drawings use them.

use roxmltree::Node;

/// What an element has to be: `.server.leader > .body`.
pub(crate) struct Selector {
    /// How each step is joined to the one before it, and what it asks of its element.
    steps: Vec<(char, Vec<Simple>)>,
}

enum Simple {
    Tag(String),
    Class(String),
    Attribute(String, Option<String>),
    Is(Vec<Selector>),
    Not(Vec<Selector>),
    Has(Vec<Selector>),
    /// A pointer, the focus, or a part that only a browser draws: nothing of it is in a picture.
    Never,
}

impl Selector {
    pub(crate) fn read(text: &str) -> Self {
        let mut steps = Vec::new();
        let (mut joint, mut rest) = (' ', text.trim());
        while let Some(first) = rest.chars().next() {
            if ['>', '+'].contains(&first) {
                (joint, rest) = (first, rest[1..].trim_start());
                continue;
            }
            let (step, after) = compound(rest);
            steps.push((joint, step));
            // What cannot be read must not hold up the rest.
            let after = if after.len() == rest.len() { "" } else { after };
            (joint, rest) = (' ', after.trim_start());
        }
        Self { steps }
    }

    /// How much it weighs against others: by attributes and classes, then by names of elements.
    pub(crate) fn weight(&self) -> (usize, usize) {
        let simple = self.steps.iter().flat_map(|(_, step)| step);
        simple.fold((0, 0), |(classes, tags), simple| match simple {
            Simple::Tag(_) => (classes, tags + 1),
            Simple::Class(_) | Simple::Attribute(..) | Simple::Never => (classes + 1, tags),
            Simple::Is(all) | Simple::Not(all) | Simple::Has(all) => {
                let most = all.iter().map(Self::weight).max().unwrap_or_default();
                (classes + most.0, tags + most.1)
            }
        })
    }

    pub(crate) fn matches(&self, node: Node) -> bool {
        matches(&self.steps, node)
    }

    /// Whether something beside or below `node` is as this selector says, which begins with `+` or `>`.
    fn is_had_by(&self, node: Node) -> bool {
        match self.steps.first() {
            Some(('+', _)) => {
                let next = node.next_sibling_element();
                next.is_some_and(|next| self.matches(next))
            }
            Some(('>', _)) => node.children().any(|child| self.matches(child)),
            _ => node.descendants().skip(1).any(|one| self.matches(one)),
        }
    }
}

fn matches(steps: &[(char, Vec<Simple>)], node: Node) -> bool {
    let Some(((joint, step), before)) = steps.split_last() else {
        return true;
    };
    if !node.is_element() || !step.iter().all(|simple| simple.matches(node)) {
        return false;
    }
    if before.is_empty() {
        return true;
    }
    let is = |node: Option<Node>| node.is_some_and(|node| matches(before, node));
    match joint {
        '>' => is(node.parent_element()),
        '+' => is(node.prev_sibling_element()),
        _ => node.ancestors().skip(1).any(|above| is(Some(above))),
    }
}

impl Simple {
    fn matches(&self, node: Node) -> bool {
        match self {
            Self::Tag(name) => node.has_tag_name(name.as_str()),
            Self::Class(name) => {
                let classes = node.attribute("class").unwrap_or_default();
                classes.split_whitespace().any(|class| class == name)
            }
            Self::Attribute(name, value) => node
                .attribute(name.as_str())
                .is_some_and(|is| value.as_ref().is_none_or(|value| is == value)),
            Self::Is(any) => any.iter().any(|one| one.matches(node)),
            Self::Not(none) => !none.iter().any(|one| one.matches(node)),
            Self::Has(any) => any.iter().any(|one| one.is_had_by(node)),
            Self::Never => false,
        }
    }
}

/// What stands before the next blank or joint, and the rest.
fn compound(mut text: &str) -> (Vec<Simple>, &str) {
    let mut step = Vec::new();
    while let Some(first) = text.chars().next() {
        let (simple, rest) = match first {
            '.' => {
                let (name, rest) = word(&text[1..]);
                (Simple::Class(name), rest)
            }
            '[' => {
                let (inside, rest) = text[1..].split_once(']').unwrap_or((&text[1..], ""));
                let (name, value) = inside
                    .split_once('=')
                    .map_or((inside, None), |(name, value)| {
                        (name, Some(value.trim_matches('"').to_owned()))
                    });
                (Simple::Attribute(name.to_owned(), value), rest)
            }
            ':' => pseudo(&text[1..]),
            _ if is_of_word(first) => {
                let (name, rest) = word(text);
                (Simple::Tag(name), rest)
            }
            _ => break,
        };
        step.push(simple);
        text = rest;
    }
    (step, text)
}

fn pseudo(text: &str) -> (Simple, &str) {
    let (name, rest) = word(text.trim_start_matches(':'));
    let Some(rest) = rest.strip_prefix('(') else {
        return (Simple::Never, rest);
    };
    let end = closing(rest);
    let all = || parts(&rest[..end]).map(Selector::read).collect();
    let simple = match name.as_str() {
        "is" | "where" => Simple::Is(all()),
        "not" => Simple::Not(all()),
        "has" => Simple::Has(all()),
        _ => Simple::Never,
    };
    (simple, rest.get(end + 1..).unwrap_or_default())
}

fn is_of_word(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || ['-', '_'].contains(&letter)
}

fn word(text: &str) -> (String, &str) {
    let end = text.find(|letter| !is_of_word(letter));
    let (word, rest) = text.split_at(end.unwrap_or(text.len()));
    (word.to_owned(), rest)
}

/// Where the parenthesis that is open at the beginning of `text` ends.
pub(crate) fn closing(text: &str) -> usize {
    let mut open = 1;
    let end = text.find(|letter| {
        open += i32::from(letter == '(') - i32::from(letter == ')');
        open == 0
    });
    end.unwrap_or(text.len())
}

/// The parts between commas that stand in no parenthesis.
pub(crate) fn parts(text: &str) -> impl Iterator<Item = &str> {
    let mut open = 0;
    let parts = text.split(move |letter| {
        open += i32::from(letter == '(') - i32::from(letter == ')');
        open == 0 && letter == ','
    });
    parts.map(str::trim)
}

#[cfg(test)]
mod tests {
    use super::*;
    use roxmltree::Document;

    fn chosen(selector: &str) -> Vec<String> {
        const TREE: &str =
            "<g class='a'><g class='b c' id='1'/><p class='d' k='v' id='2'><i id='3'/></p></g>";
        let tree = Document::parse(TREE).unwrap();
        let selector = Selector::read(selector);
        let nodes = tree.descendants().filter(|node| selector.matches(*node));
        nodes
            .filter_map(|node| Some(node.attribute("id")?.to_owned()))
            .collect()
    }

    #[test]
    fn selectors_choose_as_in_a_browser() {
        for (selector, expected) in [
            (".a .b", &["1"][..]),
            (".a > i", &[]),
            (".a i", &["3"]),
            (".b.c + .d", &["2"]),
            (".a > :is(.b, .d)", &["1", "2"]),
            (".a > :not(.b)", &["2"]),
            (".b:has(+ .d)", &["1"]),
            ("[k=\"v\"] > i, x", &["3"]),
            (".d:hover", &[]),
        ] {
            let found: Vec<String> = parts(selector).flat_map(chosen).collect();
            assert_eq!(found, expected, "{selector}");
        }
    }
}
