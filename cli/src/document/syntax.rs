//! The tool's interface to `quorumscope_site::syntax`, which reads chapters and blocks.
//!
//! Released items are declared here and only forward, because the API check cannot follow a re-export into another crate.

pub(crate) use quorumscope_site::syntax::markdown;

/// Text that knows the position of each of its characters in a file.
pub mod passage {
    use std::ops::Range;

    use quorumscope_site::syntax::passage as site;
    pub(crate) use site::place_of;

    /// A piece of text, with the position of each of its bytes in the file.
    #[derive(Clone, PartialEq, Eq, Debug, Default)]
    pub struct Passage(pub(in crate::document) site::Passage);

    impl Passage {
        /// A text that stands at `from` in its file as it is.
        pub fn new(text: &str, from: usize) -> Self {
            Self(site::Passage::new(text, from))
        }

        /// The text alone.
        pub fn text(&self) -> &str {
            self.0.text()
        }

        /// The byte of the file at which the text begins.
        pub fn start(&self) -> usize {
            self.0.start()
        }

        /// The byte of the file at which the byte `at` of this text stands.
        pub fn origin(&self, at: usize) -> usize {
            self.0.origin(at)
        }

        /// A byte range of the text.
        pub fn part(&self, part: Range<usize>) -> Self {
            Self(self.0.part(part))
        }

        /// Without the spaces at both ends.
        pub fn trimmed(&self) -> Self {
            Self(self.0.trimmed())
        }

        /// The lines, without their ends.
        pub fn lines(&self) -> Vec<Self> {
            self.0.lines().into_iter().map(Self).collect()
        }

        /// The byte of the file at which a character stands, by its line and column from 1.
        pub fn origin_of(&self, line: u32, column: u32) -> usize {
            self.0.origin_of(line, column)
        }

        pub(crate) fn push(&mut self, text: &str, from: usize) {
            self.0.push(text, from);
        }

        pub(crate) fn push_for(&mut self, text: &str, from: usize) {
            self.0.push_for(text, from);
        }

        pub(crate) fn push_part(&mut self, other: &Self, part: Range<usize>) {
            self.0.push_part(&other.0, part);
        }

        pub(crate) fn end_at(&mut self, end: usize) {
            self.0.end_at(end);
        }
    }
}

pub(crate) mod typography {
    use quorumscope_site::syntax::typography as site;

    use super::passage::Passage;

    pub(crate) fn quoted(value: &Passage) -> (Passage, Passage) {
        let (text, rest) = site::quoted(&value.0);
        (Passage(text), Passage(rest))
    }

    pub(crate) fn normalize(line: &Passage) -> Passage {
        Passage(site::normalize(&line.0))
    }
}

/// A fenced block: the settings of its figure, the lines of a question, and a script.
pub mod block {
    use quorumscope_site::syntax::block as site;
    pub(crate) use site::LOST;

    use super::passage::Passage;

    /// The words that begin a line of a question.
    pub const WORDS: [&str; 7] = site::WORDS;

    /// A line of the head: its first word in small letters, and what follows it.
    #[derive(Clone, PartialEq, Eq, Debug)]
    pub struct Line {
        /// The first word.
        pub word: String,
        /// The byte of the file at which it stands.
        pub at: usize,
        /// The rest of the line.
        pub value: Passage,
    }

    /// A fenced block, read.
    #[derive(Clone, PartialEq, Eq, Debug, Default)]
    pub struct Block {
        /// The settings of the figure, without the quotation marks round their values.
        pub options: Vec<Line>,
        /// The lines of the question.
        pub question: Vec<Line>,
        /// The script. What stands before it has left empty lines.
        pub script: Passage,
    }

    impl Block {
        pub(in crate::document) fn new(block: site::Block) -> Self {
            let line = |site::Line { word, at, value }| Line {
                word,
                at,
                value: Passage(value),
            };
            Self {
                options: block.options.into_iter().map(line).collect(),
                question: block.question.into_iter().map(line).collect(),
                script: Passage(block.script),
            }
        }
    }

    /// Reads a block. Its head ends at its first empty line: settings of the figure, and the lines of a question.
    /// The script is the rest.
    pub fn read(block: &Passage) -> Block {
        Block::new(site::read(&block.0))
    }
}

/// The front matter of a chapter: its title, part, length and question, between two lines `---`.
pub mod chapter {
    use quorumscope_site::syntax::chapter as site;
    pub(crate) use site::{anchor, field, has_own_fields, read_given, typing_mistakes};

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
        let (head, length) = site::read(text);
        let head = head.map(|head| Head {
            title: head.title,
            part: head.part,
            minutes: head.minutes,
            question: head.question,
        });
        (head, length)
    }

    /// The address of a chapter, by the name of its file without the ending: the number in front gives the order, and
    /// is no part of the address.
    pub fn address(name: &str) -> &str {
        site::address(name)
    }
}
