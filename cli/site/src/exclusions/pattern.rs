//! The patterns of paths in a generator's settings, which the crate `glob` matches.

use glob::MatchOptions;

use crate::folder::ancestors;

/// A pattern of paths.
pub(super) struct Pattern {
    glob: glob::Pattern,
    /// Whether `*` matches `/`, too, as in `fnmatch` of Ruby and Python.
    crosses_folders: bool,
    /// The file and the line in which it stands.
    place: String,
}

impl Pattern {
    /// A pattern whose `*` stays within one name. A `./` or `/` in front and a `/` behind are ignored.
    pub(super) fn glob(text: &str, place: &str) -> Result<Self, String> {
        // The generators disagree about these, and reading them as letters would publish what they should exclude.
        let mut unknown = ["\\", "{", "?(", "*(", "+(", "@(", "!(", "[:", "../"].into_iter();
        match unknown.find(|part| text.contains(part)) {
            Some(part) => Err(format!(
                "{place}: `{part}` in a pattern is not supported. Write one pattern for each name, with `/` between folders"
            )),
            None => Self::compile(text, place),
        }
    }

    /// A pattern whose `*` matches across folders.
    pub(super) fn fnmatch(text: &str, place: &str) -> Result<Self, String> {
        Ok(Self {
            crosses_folders: true,
            ..Self::glob(text, place)?
        })
    }

    fn compile(text: &str, place: &str) -> Result<Self, String> {
        let names = text.split('/').filter(|name| !matches!(*name, "" | "."));
        // The crate takes `**` only as a whole name, and negates a set only with `!`.
        let names: Vec<_> = names
            .map(|name| match name {
                "**" => name.to_owned(),
                _ => name.replace("**", "*").replace("[^", "[!"),
            })
            .collect();
        let whole = if names.is_empty() {
            "**"
        } else {
            &names.join("/")
        };
        Ok(Self {
            glob: glob::Pattern::new(whole)
                .map_err(|error| format!("{place}: `{text}` is not a pattern: {}", error.msg))?,
            crosses_folders: false,
            place: place.to_owned(),
        })
    }

    pub(super) fn matches(&self, path: &str) -> bool {
        let options = MatchOptions {
            require_literal_separator: !self.crosses_folders,
            ..MatchOptions::new()
        };
        self.glob.matches_with(path, options)
    }

    /// Whether it matches a file or one of its folders.
    pub(super) fn covers(&self, path: &str) -> bool {
        ancestors(path).chain([path]).any(|path| self.matches(path))
    }

    /// The clause that says why a matching file stays private.
    pub(super) fn why(&self) -> String {
        format!("{} excludes it", self.place)
    }
}

/// The clause for the first of some patterns that covers a path.
pub(super) fn excluding(patterns: &[Pattern], path: &str) -> Option<String> {
    let found = patterns.iter().find(|pattern| pattern.covers(path));
    found.map(Pattern::why)
}

/// Lines in the format of `.gitignore`.
#[derive(Default)]
pub(super) struct IgnoreList(Vec<Line>);

struct Line {
    pattern: Pattern,
    is_negated: bool,
    is_for_folders: bool,
}

impl IgnoreList {
    pub(super) fn add(&mut self, line: &str, place: &str) -> Result<(), String> {
        let line = line.trim();
        if line.is_empty() || line.starts_with('#') {
            return Ok(());
        }
        let mut letters = line.strip_prefix('!').unwrap_or(line).chars();
        let is_anchored = line.trim_end_matches('/').contains('/');
        let mut text = String::from(if is_anchored { "" } else { "**/" });
        while let Some(letter) = letters.next() {
            match letter {
                '\\' => text += &glob::Pattern::escape(&letters.next().unwrap_or(' ').to_string()),
                _ => text.push(letter),
            }
        }
        let is_negated = line.starts_with('!');
        self.0.push(Line {
            pattern: Pattern::compile(&text, place)?,
            is_negated,
            // Unlike Git, MkDocs also excludes the files directly in `a` by the line `a/**/`.
            is_for_folders: line.ends_with('/') && (is_negated || !line.ends_with("/**/")),
        });
        Ok(())
    }

    /// The clause for the line that excludes a file. The last matching line decides, but bringing a folder back does
    /// not bring back what another line excludes within it.
    pub(super) fn excluding(&self, path: &str) -> Option<String> {
        // The excluding line, and the length of the innermost path that it or an earlier one matches.
        let mut excluding: Option<(&Line, usize)> = None;
        for line in &self.0 {
            let levels = ancestors(path).chain((!line.is_for_folders).then_some(path));
            let matching = levels.filter(|level| line.pattern.matches(level));
            let Some(length) = matching.map(str::len).max() else {
                continue;
            };
            let earlier = excluding.map_or(0, |(_, length)| length);
            if !line.is_negated {
                excluding = Some((line, length.max(earlier)));
            } else if length >= earlier {
                excluding = None;
            }
        }
        excluding.map(|(line, _)| line.pattern.why())
    }
}
