//! The names of nodes.

use std::fmt;
use std::sync::Arc;

/// The name of a node within the cell: `/`, or `/a/b`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct Path(Arc<str>);

impl Path {
    const MAX_BYTES: usize = 1024;
    const CELL: &str = "/ls/local";

    pub(crate) fn root() -> Self {
        Self("/".into())
    }

    /// Reads a name, with or without the paper's prefix `/ls/local`. The error says what was expected.
    pub(crate) fn parse(text: &str) -> Result<Self, &'static str> {
        Self::within_cell(match text.strip_prefix(Self::CELL) {
            Some("") => "/",
            Some(rest) if rest.starts_with('/') => rest,
            _ => text,
        })
    }

    /// Reads a name as `Display` writes it. A user's own directory `/ls/local` is no prefix there.
    pub(crate) fn within_cell(name: &str) -> Result<Self, &'static str> {
        match name.strip_prefix('/') {
            None => Err("a path that begins with /"),
            Some(_) if name.len() > Self::MAX_BYTES => Err("a path of at most 1024 bytes"),
            Some(_) if name.contains(char::is_control) => Err("a path without control characters"),
            Some("") => Ok(Self::root()),
            Some(rest) if rest.split('/').any(|it| matches!(it, "" | "." | "..")) => {
                Err("a path whose parts are not empty, . or ..")
            }
            Some(_) => Ok(Self(name.into())),
        }
    }

    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }

    /// The name as a script must write it, in quotes.
    pub(super) fn quoted(&self) -> String {
        let is_ambiguous = Self::parse(&self.0).as_ref() != Ok(self);
        let prefix = if is_ambiguous { Self::CELL } else { "" };
        format!("{:?}", format!("{prefix}{self}"))
    }

    /// The last part of the name.
    pub(crate) fn name(&self) -> &str {
        self.0.rsplit('/').next().unwrap_or_default()
    }

    pub(crate) fn parent(&self) -> Option<Self> {
        match self.0.rsplit_once('/')? {
            (_, "") => None,
            ("", _) => Some(Self::root()),
            (parent, _) => Some(Self(parent.into())),
        }
    }

    /// The node and its directory: a creation or a deletion changes both.
    pub(super) fn with_parent(&self) -> impl Iterator<Item = Self> + use<> {
        [Some(self.clone()), self.parent()].into_iter().flatten()
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
