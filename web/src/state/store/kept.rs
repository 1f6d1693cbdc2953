//! Side by side: what the service of each run keeps.

use std::rc::Rc;

use quorumscope_core::scene::Table;
use quorumscope_core::sim::World;
use quorumscope_core::view::{Extent, View, board_of, coordination_with, revisions_with, tree_of};

use super::{Node, Store};
use crate::menus::offers;
use crate::state::snapshot::foremost;

/// As many znodes of each run as a comparison looks at.
const MAX_COMPARED: usize = 300;

/// What one of two runs keeps.
#[derive(PartialEq, Default)]
pub(crate) struct Kept {
    /// What the nodes are, and whose: `Znodes on S3`.
    pub(crate) title: String,
    pub(crate) nodes: Vec<Node>,
    pub(crate) omitted: usize,
    /// The tables of a service without nodes.
    pub(crate) tables: Option<Rc<[Table]>>,
}

pub(crate) fn kept(world: &World, view: &View) -> Kept {
    let listed = |title: &str, store: Store| Kept {
        title: title.to_owned(),
        nodes: store.nodes,
        omitted: store.omitted,
        tables: None,
    };
    if offers::is_etcd(view) {
        listed(
            "Keys",
            super::of_keys(view, &revisions_with(world, Extent::List)),
        )
    } else if offers::is_chubby(view) {
        listed(
            "Files",
            super::of_files(view, &coordination_with(world, Extent::List)),
        )
    } else if offers::has_znodes(view) {
        let server = foremost(view);
        let tree = tree_of(world, server);
        let omitted = tree.len().saturating_sub(MAX_COMPARED);
        let nodes = tree.into_iter().take(MAX_COMPARED).map(|znode| Node {
            path: znode.path,
            value: znode
                .data
                .filter(|data| !data.is_empty())
                .map(|data| format!("{data:?}")),
            owner: znode.client,
            ..Node::default()
        });
        Kept {
            title: format!("Znodes on {server}"),
            nodes: nodes.collect(),
            omitted,
            tables: None,
        }
    } else {
        Kept {
            tables: view.scene.as_ref().map(|_| board_of(world).into()),
            ..Kept::default()
        }
    }
}
