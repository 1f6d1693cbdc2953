//! The figures and questions of a chapter as still pictures and text. The element hides them when it makes their
//! blocks interactive. Readers see them when JavaScript is off or when they print the page.

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::env::consts::EXE_SUFFIX;
use std::fmt::Write as _;
use std::fs;
use std::io::Write as _;
use std::process::{Command, Stdio};
use xtask::shell::{build_pictures, run, target};

/// The options of a figure that a block may begin with.
const OPTIONS: [&str; 10] = [
    "id", "show", "height", "start", "caption", "speed", "autoplay", "paused", "theme", "compare",
];
/// The words that begin a line of a question or task, once it has begun.
const QUESTION: [&str; 5] = ["choice", "in", "run", "until", "hint"];
/// What a figure has below its picture, in pixels: its bar.
const BAR: f64 = 36.0;
/// What it has above: its state line.
const STATE: f64 = 74.0;

/// A fenced block `quorumscope`, taken apart as the element does it.
#[derive(Default)]
pub(crate) struct Block {
    /// All of it.
    text: String,
    options: Vec<(String, String)>,
    question: Vec<(String, String)>,
    script: String,
}

/// What the program that draws is asked for.
#[derive(Serialize)]
struct Wanted<'a> {
    script: String,
    start: &'a str,
    show: &'a str,
    height: f64,
}

/// What it answers.
#[derive(Deserialize, Serialize)]
struct Picture {
    /// What the state line says.
    state: Vec<String>,
    /// On a desk and on a phone.
    svgs: [String; 2],
}

/// Pictures by what was asked for.
type Pictures = BTreeMap<String, Picture>;

impl Block {
    pub(crate) fn read(text: &str) -> Self {
        let mut block = Self {
            text: text.to_owned(),
            ..Self::default()
        };
        let mut lines = text.lines();
        for line in lines.by_ref().take_while(|line| !line.trim().is_empty()) {
            let (word, value) = line.trim().split_once(' ').unwrap_or((line.trim(), ""));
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

    fn option(&self, name: &str) -> &str {
        let mut options = self.options.iter();
        let found = options.find(|(option, _)| option == name);
        let value = found.map_or("", |(_, value)| value);
        let inner = value.strip_prefix('"').and_then(|it| it.strip_suffix('"'));
        inner.unwrap_or(value)
    }

    /// Whether it is a question about another figure.
    pub(crate) fn is_figure(&self) -> bool {
        !self.script.trim().is_empty() || !self.options.is_empty()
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
    fn wanted(&self) -> Result<Vec<Wanted<'_>>> {
        let height: f64 = match self.option("height") {
            "" => 340.0,
            height => height.parse().with_context(|| format!("height {height}"))?,
        };
        let protocols: &[&str] = if self.compares() {
            &["", "protocol zab\n"]
        } else {
            &[""]
        };
        let has_words = self.compares() || self.shows("state");
        let above = if has_words { STATE } else { 0.0 };
        let picture = |protocol: &&str| Wanted {
            script: format!("{protocol}{}", self.script),
            start: self.option("start"),
            show: match self.option("show") {
                "laboratory" => "ring log",
                show => show,
            },
            height: height / if self.compares() { 2.0 } else { 1.0 } - above - BAR,
        };
        Ok(protocols.iter().map(picture).collect())
    }

    /// What stands in the page.
    fn html(&self, pictures: &[&Picture]) -> String {
        let mut html = String::from("<div class=\"quorumscope\">\n");
        for (Picture { state, svgs }, protocol) in pictures.iter().zip(["Raft", "Zab"]) {
            html += "<div class=\"picture\" slot=\"picture\">";
            if self.compares() {
                let _ = write!(html, "<div class=\"state\"><p>{protocol}</p></div>");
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

fn escaped(text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('<', "&lt;");
    text.replace('>', "&gt;")
}

/// The blocks as they stand in their pages. Only a build that `draws` waits for pictures; another has those that
/// were drawn before and are the same.
pub(crate) fn html(blocks: &[Block], draws: bool) -> Result<Vec<String>> {
    let file = target().join("pictures.json");
    let figures = blocks.iter().filter(|block| block.is_figure());
    let pictures: Pictures = if draws {
        let wanted: Vec<_> = figures.map(Block::wanted).collect::<Result<_>>()?;
        let wanted: Vec<_> = wanted.into_iter().flatten().collect();
        let names = wanted.iter().map(serde_json::to_string);
        let names: Vec<_> = names.collect::<Result<_, _>>()?;
        let pictures = names.into_iter().zip(draw(&wanted)?).collect();
        fs::write(file, serde_json::to_vec(&pictures)?)?;
        pictures
    } else {
        let read = fs::read(file).ok();
        let read = read.and_then(|read| serde_json::from_slice(&read).ok());
        read.unwrap_or_default()
    };
    let each = blocks.iter().map(|block| {
        if !block.is_figure() {
            return Ok(block.html(&[]));
        }
        let names = block.wanted()?.into_iter();
        let names = names.map(|wanted| serde_json::to_string(&wanted));
        let names: Vec<_> = names.collect::<Result<_, _>>()?;
        let drawn: Vec<_> = names.iter().filter_map(|name| pictures.get(name)).collect();
        Ok(block.html(&drawn))
    });
    each.collect()
}

/// Has them drawn by a program of its own: this one would take minutes longer to compile with the page's
/// components.
fn draw(wanted: &[Wanted]) -> Result<Vec<Picture>> {
    println!("Drawing the still pictures of the chapters");
    run(&mut build_pictures())?;
    let program = target().join(format!("debug/quorumscope-picture{EXE_SUFFIX}"));
    let mut program = Command::new(program);
    let program = program.stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut program = program.spawn().context("cannot draw the pictures")?;
    let mut input = program.stdin.take().context("the pictures are not read")?;
    input.write_all(&serde_json::to_vec(wanted)?)?;
    drop(input);
    let output = program.wait_with_output()?;
    ensure!(
        output.status.success(),
        "the still pictures of the chapters cannot be drawn"
    );
    Ok(serde_json::from_slice(&output.stdout)?)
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
        let wanted = &block.wanted().unwrap()[0];
        assert_eq!((wanted.start, wanted.height), ("until leader", 330.0));
        let picture = Picture {
            state: vec!["S1 leads.".to_owned()],
            svgs: ["<svg/>".to_owned(), "<svg/>".to_owned()],
        };
        let html = block.html(&[&picture]);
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
    fn a_figure_that_compares_has_a_picture_of_each_protocol() {
        let block = Block::read("show laboratory\ncompare\nheight 860\n\nservers 3\n");
        let wanted = block.wanted().unwrap();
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
