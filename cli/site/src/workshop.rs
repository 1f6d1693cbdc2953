//! The block `quorumscope-workshop`, in which a reader writes a program. `static/workshop/element.js` brings its HTML to life.

use std::fmt::Write as _;

use pulldown_cmark::{CodeBlockKind, Event};

use crate::figures::escaped;
use crate::markdown;
use crate::syntax::markdown::code_blocks;

/// What a page with such a block loads beside the files of every chapter.
const FILES: &str = r#"
    <link rel="stylesheet" href="quorum-workshop/page.css">
    <script defer src="quorum-workshop/workshop.js"></script>"#;

const OPTIONS: [&str; 7] = [
    "exercise", "task", "hint", "faults", "protocol", "runs", "id",
];
const EXERCISES: [&str; 4] = ["lock", "election", "counter", "configuration"];
const FAULTS: [&str; 7] = [
    "lost-reply",
    "lost-request",
    "expiry",
    "pause",
    "crash",
    "partition",
    "lag",
];
const MAX_RUNS: u32 = 2_000;
/// The line between the draft and the solution.
const SEPARATOR: &str = "---";

/// The files that a page loads for the workshops in its `html`.
pub(crate) fn files(html: &str) -> &'static str {
    if html.contains("<quorum-workshop ") {
        FILES
    } else {
        ""
    }
}

/// The byte of each mistake in the workshops of a text, with its sentence.
pub fn workshop_mistakes(text: &str) -> Vec<(usize, String)> {
    let (mut mistakes, mut ids) = (Vec::new(), Vec::new());
    for (range, kind, block) in code_blocks(text) {
        if !is_workshop(&kind) {
            continue;
        }
        // The block's line 0 is its fence.
        let place = |line| {
            let lines = text[range.start..].split_inclusive('\n').take(line);
            range.start + lines.map(str::len).sum::<usize>()
        };
        match Workshop::read(&block) {
            Ok(Workshop { id, .. }) if ids.contains(&id) => mistakes.push((
                range.start,
                format!(
                    "Two workshops are named `{id}`. Give this one a line such as `id second`."
                ),
            )),
            Ok(workshop) => ids.push(workshop.id),
            Err((line, what)) => mistakes.push((place(line), what)),
        }
    }
    mistakes
}

/// Replaces each block by its element. [`workshop_mistakes`] must have found nothing.
pub(crate) fn replace_blocks(events: Vec<Event<'_>>) -> Vec<Event<'_>> {
    markdown::replace_blocks(events, is_workshop, |block| {
        Workshop::read(block).map_or_else(|_| String::new(), |workshop| workshop.html())
    })
}

fn is_workshop(kind: &CodeBlockKind<'_>) -> bool {
    markdown::language_of(kind).eq_ignore_ascii_case("quorumscope-workshop")
}

struct Workshop {
    id: String,
    exercise: &'static str,
    faults: Vec<&'static str>,
    protocol: &'static str,
    runs: u32,
    task: String,
    hints: Vec<String>,
    draft: String,
    solution: String,
}

impl Workshop {
    /// An error has the number of its line in the block.
    fn read(text: &str) -> Result<Self, (usize, String)> {
        let mut workshop = Self {
            id: String::new(),
            exercise: "",
            faults: FAULTS.to_vec(),
            protocol: "zab",
            runs: 200,
            task: String::new(),
            hints: Vec::new(),
            draft: String::new(),
            solution: String::new(),
        };
        let is_blank = |line: &str| line.trim().is_empty();
        let mut lines = (1..).zip(text.lines()).skip_while(|line| is_blank(line.1));
        for (number, line) in lines.by_ref().take_while(|line| !is_blank(line.1)) {
            workshop.set(line.trim()).map_err(|what| (number, what))?;
        }
        let code: Vec<_> = lines.map(|(_, line)| line).collect();
        let mut parts = code.splitn(2, |line| line.trim() == SEPARATOR);
        for part in [&mut workshop.draft, &mut workshop.solution] {
            let program = parts.next().unwrap_or_default().join("\n");
            program.trim_matches('\n').trim_end().clone_into(part);
        }
        if workshop.exercise.is_empty() {
            let what = "A workshop needs a line such as `exercise lock`.";
            return Err((0, what.to_owned()));
        }
        if workshop.draft.is_empty() {
            let what = "A workshop needs a first draft, after its options and an empty line.";
            return Err((0, what.to_owned()));
        }
        if workshop.id.is_empty() {
            workshop.exercise.clone_into(&mut workshop.id);
        }
        Ok(workshop)
    }

    fn set(&mut self, line: &str) -> Result<(), String> {
        if line.starts_with('#') {
            return Ok(());
        }
        let (word, value) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let value = unquoted(value.trim());
        let option = choose(word.trim_end_matches(':'), &OPTIONS, "option")
            .map_err(|what| format!("{what} An empty line must stand before the draft."))?;
        if value.is_empty() {
            return Err(format!("`{option}` needs a value."));
        }
        match option {
            "exercise" => self.exercise = choose(&value, &EXERCISES, "exercise")?,
            "protocol" => self.protocol = choose(&value, &["zab", "raft"], "protocol")?,
            "faults" => {
                let words = value.split(|letter: char| letter == ',' || letter.is_whitespace());
                let words = words.filter(|word| !word.is_empty());
                let faults = words.map(|word| choose(word, &FAULTS, "fault"));
                self.faults = faults.collect::<Result<_, _>>()?;
            }
            "runs" => {
                let runs = value.parse().ok();
                let runs = runs.filter(|runs| (1..=MAX_RUNS).contains(runs));
                self.runs = runs.ok_or(format!("`runs` takes a number from 1 to {MAX_RUNS}."))?;
            }
            "id" if value.contains(|letter: char| !letter.is_alphanumeric() && letter != '-') => {
                return Err("An `id` has only letters, digits and hyphens.".to_owned());
            }
            "id" => self.id = value,
            "task" => self.task = value,
            _ => self.hints.push(value),
        }
        Ok(())
    }

    fn html(&self) -> String {
        let Self {
            id,
            exercise,
            protocol,
            runs,
            ..
        } = self;
        let faults = self.faults.join(" ");
        let mut html = format!(
            r#"<quorum-workshop id="workshop-{id}" exercise="{exercise}" faults="{faults}" protocol="{protocol}" runs="{runs}">"#
        );
        let hints = self.hints.iter().map(|hint| ("p", "hint", hint));
        let parts = [("p", "task", &self.task), ("pre", "draft", &self.draft)];
        let parts = parts.into_iter().chain(hints);
        for (tag, class, text) in parts.chain([("pre", "solution", &self.solution)]) {
            let _ = write!(html, "<{tag} class=\"{class}\">{}</{tag}>", escaped(text));
        }
        html + "</quorum-workshop>\n"
    }
}

fn choose(word: &str, known: &[&'static str], what: &str) -> Result<&'static str, String> {
    let found = known.iter().find(|name| name.eq_ignore_ascii_case(word));
    let names = || known.join("`, `");
    let unknown = || format!("A workshop has no {what} `{word}`. It has `{}`.", names());
    found.copied().ok_or_else(unknown)
}

/// A value without its quotation marks, which an editor may have made curly.
fn unquoted(value: &str) -> String {
    let inner = value.strip_prefix(['"', '“', '„']);
    let inner = inner.and_then(|rest| rest.strip_suffix(['"', '”', '“']));
    inner.map_or_else(|| value.to_owned(), |inner| inner.replace("\\\"", "\""))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn block(lines: &str) -> String {
        format!("Text\n\n```quorumscope-workshop\n{lines}\n```\n")
    }

    fn html(text: &str) -> String {
        let mut html = String::new();
        let events = replace_blocks(markdown::events(text, ""));
        pulldown_cmark::html::push_html(&mut html, events.into_iter());
        html
    }

    #[test]
    fn a_block_becomes_an_element_whose_texts_stay_text() {
        let text = block(
            "\nExercise: Counter\n# mine\nfaults pause, crash\nruns 50\nhint “a <b>”\nhint \"say \\\"x\\\"\"\n\nif (a < b) {\n\n}\n\n---\n</pre>",
        );
        assert_eq!(workshop_mistakes(&text), []);
        let page = html(&text);
        for part in [
            r#"id="workshop-counter" exercise="counter" faults="pause crash" protocol="zab" runs="50""#,
            "<pre class=\"draft\">if (a &lt; b) {\n\n}</pre>",
            r#"<p class="hint">a &lt;b&gt;</p><p class="hint">say "x"</p>"#,
            r#"<pre class="solution">&lt;/pre&gt;</pre>"#,
        ] {
            assert!(page.contains(part), "{part} in {page}");
        }
        assert_eq!(html(&text.replace('\n', "\r\n")), page);
        assert_eq!((files(&page), files(&html("Text"))), (FILES, ""));
    }

    #[test]
    fn a_mistake_has_its_line() {
        let twice = format!("exercise lock\n\nx\n```\n{}", block("exercise lock\n\nx"));
        for (lines, line, what) in [
            ("exercise lok\n\nx", 4, "no exercise `lok`. It has `lock`"),
            (
                "exercise lock\nfaults pause fire\n\nx",
                5,
                "no fault `fire`",
            ),
            (
                "exercise lock\nasync function lock() {}",
                5,
                "An empty line",
            ),
            ("exercise lock\nruns 0\n\nx", 5, "from 1 to 2000"),
            ("exercise lock\nfaults\n\nx", 5, "needs a value"),
            ("exercise lock\nid a\"b\n\nx", 5, "only letters"),
            ("runs 5\n\nx", 3, "`exercise lock`"),
            ("exercise lock\n\n---\nx", 3, "needs a first draft"),
            (&twice, 10, "Two workshops are named `lock`"),
        ] {
            let text = block(lines);
            let mistakes = workshop_mistakes(&text);
            let (at, sentence) = &mistakes[0];
            assert!(sentence.contains(what), "{lines}: {sentence}");
            assert_eq!(text[..*at].matches('\n').count() + 1, line, "{lines}");
        }
    }
}
