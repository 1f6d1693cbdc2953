//! Which paper a class has been set, so that a link to another one does not pass for it.

use std::cmp::Reverse;
use std::collections::{HashMap, HashSet};

use quorumscope_site::Contents;

use super::judge::HandIn;
use super::plain;
use super::rows::Row;

/// The paper that is graded.
pub(crate) struct Wanted {
    /// The name of the assignment; `None` for the examination.
    assignment: Option<String>,
    /// Whether `--assignment` has named it. Otherwise it is the paper of most links.
    pub(crate) is_named: bool,
}

impl Wanted {
    pub(crate) fn choose(
        named: Option<&str>,
        course: &Contents,
        rows: &[Row],
    ) -> Result<Self, String> {
        if let Some(name) = named {
            let source = course
                .find(name)
                .map_err(|error| format!("--assignment: {error:#}"))?;
            return Ok(Self {
                assignment: Some(source.name.clone()),
                is_named: true,
            });
        }
        let codes = rows.iter().flat_map(|row| &row.codes);
        let mut counts = HashMap::new();
        // A link counts once, however often it stands in the file.
        let mut seen = HashSet::new();
        let codes = codes.filter(|code| seen.insert(*code));
        for (index, hand_in) in codes.filter_map(|code| HandIn::read(code).ok()).enumerate() {
            let name = hand_in.assignment().map(str::to_owned);
            counts.entry(name).or_insert((0, Reverse(index))).0 += 1;
        }
        let commonest = counts.into_iter().max_by_key(|(_, rank)| *rank);
        Ok(Self {
            assignment: commonest.and_then(|(name, _)| name),
            is_named: false,
        })
    }

    /// What is wrong with a link to another paper.
    pub(crate) fn objection(&self, hand_in: &HandIn) -> Option<String> {
        let (own, wanted) = (hand_in.assignment(), self.assignment.as_deref());
        let [own_title, title] = [own, wanted].map(|name| {
            name.map_or("the examination".to_owned(), |name| {
                format!("the assignment {}", plain(name))
            })
        });
        let cure = match wanted {
            Some(name) if !self.is_named => {
                format!(". With `--assignment {}` it gets no score", plain(name))
            }
            _ => String::new(),
        };
        (own != wanted).then(|| format!("the link is for {own_title}, and not for {title}{cure}"))
    }
}
