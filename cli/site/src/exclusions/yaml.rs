//! A file of settings as a tree whose values know their lines. The library's own tree has neither lines nor tags.

use std::collections::HashMap;
use std::path::Path;

use yaml_rust2::parser::{Event, Parser, Tag};
use yaml_rust2::scanner::TScalarStyle;

/// The most values and bytes of a file, counted after its aliases are replaced.
const MAX_SIZE: usize = 4 << 20;

/// The deepest nesting. Walking a tree takes a frame of the stack for each level.
const MAX_DEPTH: usize = 100;

#[derive(Clone, Default)]
pub(super) struct Node {
    file: String,
    line: usize,
    value: Value,
}

#[derive(Clone, Default)]
enum Value {
    #[default]
    Null,
    Text(String),
    List(Vec<Node>),
    /// Keys and values in turn.
    Map(Vec<Node>),
    /// A value with a tag such as `!ENV`, which only its generator can compute.
    Tagged(String),
}

impl Node {
    /// Reads the first document of a file, which must be a mapping or empty.
    pub(super) fn parse(text: &str, file: &Path) -> Result<Self, String> {
        let place = |line: usize| format!("{}:{line}", file.display());
        // YAML allows a tab behind a key, but the library refuses it.
        let text = text.replace(":\t", ": ");
        let mut parser = Parser::new_from_str(&text);
        // The lists and mappings that have begun, each with its anchor and its tag.
        let mut open: Vec<(Self, usize, Option<Tag>)> = Vec::new();
        let (mut anchors, mut size) = (HashMap::<usize, Self>::new(), 0);
        loop {
            let (event, marker) = parser.next_token().map_err(|error| {
                let place = place(error.marker().line());
                format!("{place}: this is not valid YAML: {}", error.info())
            })?;
            let place = place(marker.line());
            if size > MAX_SIZE || open.len() > MAX_DEPTH {
                return Err(format!("{place}: this YAML is too large or too deep"));
            }
            let (file, line) = (file.display().to_string(), marker.line());
            let node = |value| Self { file, line, value };
            let (mut node, anchor, tag) = match event {
                Event::StreamEnd => return Ok(Self::default()),
                Event::SequenceStart(anchor, tag) => {
                    open.push((node(Value::List(Vec::new())), anchor, tag));
                    continue;
                }
                Event::MappingStart(anchor, tag) => {
                    open.push((node(Value::Map(Vec::new())), anchor, tag));
                    continue;
                }
                Event::SequenceEnd | Event::MappingEnd => open.pop().unwrap_or_default(),
                Event::Scalar(text, TScalarStyle::Plain, anchor, tag)
                    if matches!(&*text, "" | "~" | "null") =>
                {
                    (node(Value::Null), anchor, tag)
                }
                Event::Scalar(text, _, anchor, tag) => (node(Value::Text(text)), anchor, tag),
                Event::Alias(anchor) => {
                    let node = anchors.get(&anchor).cloned().unwrap_or_default();
                    size += node.size();
                    (node, 0, None)
                }
                _ => continue,
            };
            if let Some(tag) = tag {
                node.value = Value::Tagged(tag.handle + &tag.suffix);
            }
            if anchor > 0 {
                anchors.insert(anchor, node.clone());
            }
            match open.last_mut().map(|(parent, ..)| &mut parent.value) {
                Some(Value::List(nodes) | Value::Map(nodes)) => nodes.push(node),
                _ => return node.entries().map(drop).map(|()| node),
            }
        }
    }

    /// Its file and line.
    pub(super) fn place(&self) -> String {
        format!("{}:{}", self.file, self.line)
    }

    /// The lines of a text, each with its place.
    pub(super) fn lines(&self) -> Result<impl Iterator<Item = (String, &str)>, String> {
        let lines = (self.line..).zip(self.text()?.trim_start().lines());
        Ok(lines.map(|(number, line)| (format!("{}:{number}", self.file), line.trim())))
    }

    fn children(&self) -> &[Self] {
        match &self.value {
            Value::List(nodes) | Value::Map(nodes) => nodes,
            _ => &[],
        }
    }

    fn size(&self) -> usize {
        let own = size_of::<Self>() + self.file.len() + self.text().map_or(0, str::len);
        own + self.children().iter().map(Self::size).sum::<usize>()
    }

    /// The error for a value that has another form than `expected`.
    fn unexpected(&self, expected: &str) -> String {
        let place = self.place();
        match &self.value {
            Value::Tagged(tag) => format!(
                "{place}: the value of the YAML tag `{tag}` is unknown. Write the value itself, and put a pattern with `!` in quotation marks"
            ),
            _ => format!("{place}: this value must be {expected}"),
        }
    }

    pub(super) fn text(&self) -> Result<&str, String> {
        match &self.value {
            Value::Text(text) => Ok(text),
            Value::Null => Ok(""),
            _ => Err(self.unexpected("a text")),
        }
    }

    pub(super) fn boolean(&self) -> Result<bool, String> {
        let word = self.text().ok().and_then(super::boolean);
        word.ok_or_else(|| self.unexpected("true or false"))
    }

    /// The items of a list. Any other value is its only item.
    pub(super) fn items(&self) -> &[Self] {
        match &self.value {
            Value::Null => &[],
            Value::List(items) => items,
            _ => std::slice::from_ref(self),
        }
    }

    /// The keys and values of a mapping. Those that it merges with `<<` come first, so that its own override them.
    pub(super) fn entries(&self) -> Result<Vec<(&Self, &Self)>, String> {
        if !matches!(self.value, Value::Map(_) | Value::Null) {
            return Err(self.unexpected("a mapping of the form `name: value`"));
        }
        let (mut merged, mut own) = (Vec::new(), Vec::new());
        for [key, value] in self.children().as_chunks().0 {
            if key.text() == Ok("<<") {
                for other in value.items().iter().rev() {
                    merged.extend(other.entries()?);
                }
            } else {
                own.push((key, value));
            }
        }
        Ok([merged, own].concat())
    }

    /// The names in a mapping or in a list, each with its options.
    pub(super) fn named(&self) -> Result<Vec<(&Self, Option<&Self>)>, String> {
        let mut named = Vec::new();
        for item in self.items() {
            if item.text().is_ok() {
                named.push((item, None));
            } else {
                let entries = item.entries()?.into_iter();
                named.extend(entries.map(|(name, options)| (name, Some(options))));
            }
        }
        Ok(named)
    }

    /// The value below a path of keys, such as `project.render`.
    pub(super) fn get(&self, keys: &str) -> Result<Option<&Self>, String> {
        let (first, rest) = keys.split_once('.').unzip();
        let mut entries = self.entries()?.into_iter();
        let found = entries.rfind(|(key, _)| key.text() == Ok(first.unwrap_or(keys)));
        match (found, rest) {
            (Some((_, value)), Some(rest)) => value.get(rest),
            _ => Ok(found.map(|(_, value)| value)),
        }
    }

    /// The items of the list below a path of keys.
    pub(super) fn list(&self, keys: &str) -> Result<&[Self], String> {
        Ok(self.get(keys)?.map_or(&[], Self::items))
    }

    /// All texts within this value, at any depth.
    pub(super) fn texts(&self) -> Vec<&str> {
        let inner = self.children().iter().flat_map(Self::texts);
        self.text().into_iter().chain(inner).collect()
    }
}
