//! The figures and questions of a chapter as still pictures and text. The element hides them when it makes their
//! blocks interactive. Readers see them when JavaScript is off or when they print the page.

use anyhow::Result;
use pulldown_cmark::CodeBlockKind;
use serde::{Deserialize, Serialize};
use std::fmt::Write as _;

/// The options of a figure that a block may begin with.
const OPTIONS: [&str; 13] = [
    "src", "subject", "sweep", "id", "show", "height", "start", "caption", "speed", "autoplay",
    "paused", "theme", "compare",
];
/// The words that begin a line of a question or task, once it has begun.
const QUESTION: [&str; 6] = ["choice", "in", "run", "until", "hint", "lost"];
/// What a figure has below its picture, in pixels: its bar.
const BAR: f64 = 36.0;
/// What it has above: its state line.
const STATE: f64 = 74.0;

/// The height of a part's picture on the map, which is as wide as a figure on a phone.
const COVER: f64 = 250.0;

/// A fenced block `quorumscope`, taken apart as the element does it.
#[derive(Default)]
pub(crate) struct Block {
    /// All of it.
    text: String,
    options: Vec<(String, String)>,
    question: Vec<(String, String)>,
    script: String,
}

/// A still picture that a page needs.
#[derive(Deserialize, Serialize)]
pub struct Wanted {
    /// The figure's script.
    pub script: String,
    /// Its setting `start`.
    pub start: String,
    /// The parts that it shows.
    pub show: String,
    /// The height of the drawing, in pixels.
    pub height: f64,
}

/// A still picture.
#[derive(Clone, Deserialize, Serialize)]
pub struct Picture {
    /// What the state line says.
    pub state: Vec<String>,
    /// The drawing on a desk and on a phone.
    pub svgs: [String; 2],
}

/// Draws pictures in the order in which they are wanted. A figure without a picture is empty until it runs.
pub type Draw<'a> = &'a dyn Fn(&[Wanted]) -> Result<Vec<Option<Picture>>>;

/// Whether a code block is a figure or a question.
pub(crate) fn is_figure(kind: &CodeBlockKind<'_>) -> bool {
    matches!(kind, CodeBlockKind::Fenced(name) if name.trim_matches(['{', '.', '}']) == "quorumscope")
}

impl Block {
    /// The same block with this script in place of its `src`, because a page on a disk cannot fetch a file.
    pub(crate) fn with_script(&self, script: &str) -> Self {
        let head = self.text.lines().take_while(|line| !line.trim().is_empty());
        let head =
            head.filter(|line| line.trim_start().split([' ', ':', '=']).next() != Some("src"));
        let head: Vec<_> = head.collect();
        Self::read(&format!("{}\n\n{script}", head.join("\n")))
    }

    pub(crate) fn read(text: &str) -> Self {
        let mut block = Self {
            text: text.to_owned(),
            ..Self::default()
        };
        let mut lines = text.lines();
        for line in lines.by_ref().take_while(|line| !line.trim().is_empty()) {
            let (word, value) = line.trim().split_once(' ').unwrap_or((line.trim(), ""));
            // `height: 300` is as good as `height 300`.
            let word = word.trim_end_matches(':');
            let pair = || (word.to_owned(), value.trim().to_owned());
            let asks = ["ask", "task"].contains(&word);
            if asks || (!block.question.is_empty() && QUESTION.contains(&word)) {
                block.question.push(pair());
            } else if OPTIONS.contains(&word) {
                block.options.push(pair());
            } else {
                block.script += line;
                block.script.push('\n');
            }
        }
        block.script.extend(lines.flat_map(|line| [line, "\n"]));
        block
    }

    pub(crate) fn option(&self, name: &str) -> &str {
        let mut options = self.options.iter();
        let found = options.find(|(option, _)| option == name);
        let value = found.map_or("", |(_, value)| value);
        let inner = value.strip_prefix('"').and_then(|it| it.strip_suffix('"'));
        inner.unwrap_or(value)
    }

    /// Whether it is a question about another figure.
    pub(crate) fn is_figure(&self) -> bool {
        let mut lines = self.script.lines().map(str::trim);
        lines.any(|line| !line.is_empty() && !line.starts_with('#')) || !self.options.is_empty()
    }

    /// `ask` or `task`, if the block has a question.
    pub(crate) fn question_kind(&self) -> Option<&str> {
        self.question.first().map(|(kind, _)| kind.as_str())
    }

    fn shows(&self, part: &str) -> bool {
        self.option("show").split(' ').any(|shown| shown == part)
    }

    /// Whether it shows the same run under Raft and under Zab.
    fn compares(&self) -> bool {
        self.options.iter().any(|(option, _)| option == "compare")
    }

    /// Its picture, or one for each protocol.
    fn wanted(&self) -> Vec<Wanted> {
        if !self.is_figure() {
            return Vec::new();
        }
        // `quorumscope check` and the element report a height that is no number.
        let height: f64 = self.option("height").parse().unwrap_or(340.0);
        let protocols: &[&str] = if self.compares() {
            &["", "protocol zab\n"]
        } else {
            &[""]
        };
        let has_words = self.compares() || self.shows("state") || !self.option("sweep").is_empty();
        let above = if has_words { STATE } else { 0.0 };
        let picture = |protocol: &&str| Wanted {
            script: format!("{protocol}{}", self.script),
            start: self.option("start").to_owned(),
            show: match self.option("show") {
                "laboratory" => "ring log",
                show => show,
            }
            .to_owned(),
            height: height / if self.compares() { 2.0 } else { 1.0 } - above - BAR,
        };
        protocols.iter().map(picture).collect()
    }

    /// What stands in the page.
    fn html(&self, pictures: &[Picture]) -> String {
        let mut html = String::from("<div class=\"quorumscope\">\n");
        for (Picture { state, svgs }, protocol) in pictures.iter().zip(["Raft", "Zab"]) {
            html += "<div class=\"picture\" slot=\"picture\">";
            if self.compares() {
                let _ = write!(html, "<div class=\"state\"><p>{protocol}</p></div>");
            } else if !self.option("sweep").is_empty() {
                // The caption speaks of a plot, which only the running figure can make.
                html += "<div class=\"state\"><p>This is one run of the sweep. The live figure plots all runs.</p></div>";
            } else if self.shows("state") {
                let sentences = state.iter().map(|one| format!("<p>{}</p>", escaped(one)));
                let sentences: String = sentences.collect();
                // Writing to a string does not fail.
                let _ = write!(html, "<div class=\"state\">{sentences}</div>");
            }
            for (class, svg) in ["wide", "narrow"].iter().zip(svgs) {
                html += &crate::colours::lower_svg(svg).trim().replacen(
                    "<svg",
                    &format!("<svg class=\"{class}\""),
                    1,
                );
            }
            html += "</div>\n";
        }
        if self.is_figure() {
            let caption = self.option("caption");
            if !caption.is_empty() {
                let _ = writeln!(html, "<p class=\"caption\">{}</p>", escaped(caption));
            }
        }
        html += &self.asked();
        let _ = writeln!(
            html,
            "<pre hidden><code>{}</code></pre>\n</div>",
            escaped(&self.text)
        );
        html
    }

    /// The question or the task in words.
    fn asked(&self) -> String {
        let Some((kind, text)) = self.question.first() else {
            return String::new();
        };
        let heading = if kind == "task" {
            "Your turn."
        } else {
            "Before you go on."
        };
        let choices = self.question.iter().filter(|(word, _)| word == "choice");
        let choices = choices.map(|(_, choice)| format!("<li>{}</li>", escaped(quoted(choice))));
        let choices: String = choices.collect();
        let list = if choices.is_empty() {
            choices
        } else {
            format!("<ul>{choices}</ul>")
        };
        let text = escaped(quoted(text));
        format!("<div class=\"asked\"><p><b>{heading}</b> {text}</p>{list}</div>\n")
    }
}

/// What stands between the first quotation marks.
fn quoted(text: &str) -> &str {
    text.split('"').nth(1).unwrap_or(text)
}

pub(crate) fn escaped(text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('<', "&lt;");
    text.replace('>', "&gt;")
}

/// The blocks as they stand in their pages, and a small picture of each of `covers`.
pub(crate) fn html(
    blocks: &[&Block],
    covers: &[Option<&Block>],
    draw: Draw<'_>,
) -> Result<[Vec<String>; 2]> {
    let mut wanted: Vec<_> = blocks.iter().flat_map(|block| block.wanted()).collect();
    let small = covers.iter().flatten().map(|block| Wanted {
        height: COVER,
        ..block.wanted().swap_remove(0)
    });
    wanted.extend(small);
    let mut pictures = draw(&wanted)?.into_iter();
    let each = blocks.iter().map(|block| {
        let drawn = pictures.by_ref().take(block.wanted().len()).flatten();
        block.html(&drawn.collect::<Vec<_>>())
    });
    let each = each.collect();
    let covers = covers.iter().map(|block| {
        let picture = block.and_then(|_| pictures.next()?);
        picture.map_or_else(String::new, |picture| {
            crate::colours::lower_svg(&picture.svgs[1])
        })
    });
    Ok([each, covers.collect()])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_block_is_a_figure_a_question_or_both() {
        let text = "id five\nshow state ring\nheight 440\nstart until leader\ncaption \"Five & one\"\ntask \"Do it.\"\nuntil leader\n\nservers 5\n\nuntil leader\n";
        let block = Block::read(text);
        assert!(block.is_figure());
        assert_eq!(block.script, "servers 5\n\nuntil leader\n");
        let wanted = &block.wanted()[0];
        assert_eq!((&*wanted.start, wanted.height), ("until leader", 330.0));
        let picture = Picture {
            state: vec!["S1 leads.".to_owned()],
            svgs: ["<svg/>".to_owned(), "<svg/>".to_owned()],
        };
        let html = block.html(&[picture]);
        for part in [
            "<p>S1 leads.</p>",
            "Five &amp; one",
            "<b>Your turn.</b> Do it.",
            "<svg class=\"narrow\"/>",
            "<pre hidden>",
        ] {
            assert!(html.contains(part), "{part} in {html}");
        }
        let block = Block::read(
            "ask \"Who?\"\nchoice \"S1\" if S1 leader because \"So.\"\nin five\nuntil leader\n",
        );
        assert!(!block.is_figure());
        assert!(block.html(&[]).contains("<ul><li>S1</li></ul>"));
    }

    #[test]
    fn the_picture_of_a_sweep_says_that_it_is_one_run() {
        let picture = Picture {
            state: vec!["S1 leads.".to_owned()],
            svgs: ["<svg/>".to_owned(), "<svg/>".to_owned()],
        };
        let block = Block::read("show state ring\nsweep time by servers 3 5\n\nuntil leader\n");
        let html = block.html(&[picture]);
        assert!(
            html.contains("one run of the sweep") && !html.contains("S1 leads"),
            "{html}"
        );
    }

    #[test]
    fn a_figure_that_compares_has_a_picture_of_each_protocol() {
        let block = Block::read("show laboratory\ncompare\nheight 860\n\nservers 3\n");
        let wanted = block.wanted();
        let drawn: Vec<_> = wanted
            .iter()
            .map(|one| (&*one.script, one.height))
            .collect();
        assert_eq!(
            drawn,
            [("servers 3\n", 320.0), ("protocol zab\nservers 3\n", 320.0)]
        );
    }
}
