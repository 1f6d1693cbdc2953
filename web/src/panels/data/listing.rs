//! Which nodes the tree lists: folded, filtered, and held still under the pointer.

use std::collections::BTreeMap;

use quorumscope_core::scene::Tone;

use crate::state::store::Node;

/// A node with more nodes than this below it is folded until the reader unfolds it.
const MAX_UNFOLDED: usize = 12;

/// A node as the tree lists it.
#[derive(Clone, PartialEq)]
pub(super) struct Listed {
    pub(super) node: Node,
    /// How many listed or folded nodes are below it.
    pub(super) below: usize,
    pub(super) is_folded: bool,
}

impl Listed {
    /// A node that stands apart from its parent, and so needs its whole path.
    fn apart(node: &Node) -> Self {
        let node = Node {
            name: node.path.clone(),
            depth: 0,
            ..node.clone()
        };
        Self {
            node,
            below: 0,
            is_folded: false,
        }
    }
}

/// The tree without what is below a folded node. `chosen` says which nodes the reader has folded or unfolded.
pub(super) fn folded(nodes: &[Node], chosen: &BTreeMap<String, bool>) -> Vec<Listed> {
    let mut listed = Vec::new();
    let mut rest = nodes;
    while let [node, later @ ..] = rest {
        let below = later
            .iter()
            .take_while(|other| other.depth > node.depth)
            .count();
        let is_folded = below > 0
            && chosen
                .get(&node.path)
                .copied()
                .unwrap_or(below > MAX_UNFOLDED);
        listed.push(Listed {
            node: node.clone(),
            below,
            is_folded,
        });
        rest = &later[if is_folded { below } else { 0 }..];
    }
    listed
}

/// The nodes whose path or value contains each of the words.
pub(super) fn filtered(nodes: &[Node], words: &str) -> Vec<Listed> {
    let words = words.to_lowercase();
    let matches = |node: &&Node| {
        let text = format!(
            "{} {}",
            node.path,
            node.value.as_deref().unwrap_or_default()
        )
        .to_lowercase();
        words.split_whitespace().all(|word| text.contains(word))
    };
    nodes.iter().filter(matches).map(Listed::apart).collect()
}

/// Keeps the rows down to the one at `pointed` in their places. A row that has gone stays as a gap, and a new one that belongs
/// among them comes last.
pub(super) fn held(before: &[Listed], mut now: Vec<Listed>, pointed: &str) -> Vec<Listed> {
    let Some(last) = before.iter().position(|row| row.node.path == pointed) else {
        return now;
    };
    let kept = &before[..=last];
    let is_kept = |row: &Listed| kept.iter().any(|old| old.node.path == row.node.path);
    let later = now.split_off(now.iter().rposition(is_kept).map_or(0, |place| place + 1));
    let current = |old: &Listed| {
        let row = now.iter().find(|row| row.node.path == old.node.path);
        row.cloned().unwrap_or_else(|| Listed {
            node: Node {
                name: old.node.name.clone(),
                path: old.node.path.clone(),
                depth: old.node.depth,
                is_absent: true,
                tags: vec![(Tone::Quiet, "gone".to_owned())],
                ..Node::default()
            },
            below: 0,
            is_folded: false,
        })
    };
    let new = now.iter().filter(|row| !is_kept(row)).map(|row| Listed {
        node: Listed::apart(&row.node).node,
        ..*row
    });
    kept.iter().map(current).chain(later).chain(new).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rows(paths: &[&str]) -> Vec<Listed> {
        let node = |path: &&str| Node {
            path: (*path).to_owned(),
            ..Node::default()
        };
        folded(
            &paths.iter().map(node).collect::<Vec<_>>(),
            &BTreeMap::new(),
        )
    }

    #[test]
    fn the_row_under_the_pointer_keeps_its_place() {
        let listed = held(&rows(&["/b", "/c", "/d"]), rows(&["/a", "/c", "/d"]), "/c");
        let seen: Vec<_> = listed
            .iter()
            .map(|row| (row.node.path.as_str(), row.node.is_absent))
            .collect();
        assert_eq!(
            seen,
            [("/b", true), ("/c", false), ("/d", false), ("/a", false)]
        );
    }
}
