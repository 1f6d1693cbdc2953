//! What to try next with the watches, locks and ephemeral znodes that exist.

use quorumscope_core::view::{CardView, CoordinationView, Suggestion, View, WatchStatus};

use super::tries::MAX_SUGGESTIONS;
use crate::menus::offers::{self, path_argument};
use crate::svg::lettering::abbreviate;

/// A cluster with its nodes and clients.
pub(crate) struct Ideas<'a> {
    pub(crate) cluster: &'a View,
    pub(crate) view: &'a CoordinationView,
}

impl Ideas<'_> {
    /// Puts ideas about watches and locks before those about the cluster.
    pub(crate) fn prepend_suggestions(&self, suggestions: &mut Vec<Suggestion>) {
        let watch = self.connected().find_map(|it| self.watch_ideas(it));
        let ideas = self
            .release()
            .into_iter()
            .chain(self.kill_owner())
            .chain(watch.into_iter().flatten());
        // One place stays for an idea about the servers.
        let ideas = ideas.take(MAX_SUGGESTIONS - 1);
        let mut all: Vec<_> = ideas
            .map(|(label, line)| Suggestion { label, line })
            .collect();
        suggestions.retain(|it| all.iter().all(|own| own.line != it.line));
        suggestions.retain(|it| !self.needs_lost_cache(it));
        all.append(suggestions);
        all.truncate(MAX_SUGGESTIONS);
        *suggestions = all;
    }

    /// Suggestions stay for a while, so one can outlive the cached copy that it offers to read.
    fn needs_lost_cache(&self, suggestion: &Suggestion) -> bool {
        self.view.clients.iter().any(|card| {
            suggestion.label == format!("let {} read from its cache", card.id)
                && card.ties.iter().all(|it| it.verb != "caches")
        })
    }

    fn connected(&self) -> impl Iterator<Item = &CardView> {
        self.view
            .clients
            .iter()
            .filter(|it| it.state == "connected")
    }

    fn release(&self) -> Option<(String, String)> {
        let node = self.view.nodes.iter().find(|it| it.grant.is_some())?;
        let id = self.connected().find(|it| Some(it.id) == node.owner)?.id;
        let path = path_argument(node.path.rsplit_once('/')?.0);
        Some((
            format!("let {id} release {path}"),
            format!("client {id} release {path}"),
        ))
    }

    fn kill_owner(&self) -> Option<(String, String)> {
        let mut nodes = self
            .view
            .nodes
            .iter()
            .filter(|node| node.position.is_none() && node.grant.is_none());
        let (node, id) = nodes.find_map(|node| {
            Some((
                node,
                self.connected()
                    .find(|card| Some(card.id) == node.owner)?
                    .id,
            ))
        })?;
        Some((
            format!("kill {id}, which owns {}", abbreviate(&node.path)),
            format!("client {id} kill"),
        ))
    }

    /// Fires a watch of `card`, or crashes its server. The watches of a lock fire when it is released.
    fn watch_ideas(&self, card: &CardView) -> Option<[(String, String); 2]> {
        let id = card.id;
        let other = self.connected().map(|it| it.id).find(|it| *it != id);
        let writer = other.or_else(|| offers::free_client(self.cluster))?;
        card.watches.iter().find_map(|watch| {
            let WatchStatus::Held(server) = watch.status else {
                return None;
            };
            let mut nodes = self.view.nodes.iter();
            if nodes
                .any(|it| it.path == watch.path && (it.position.is_some() || it.grant.is_some()))
            {
                return None;
            }
            let request = watch.trigger.as_ref()?;
            Some([
                (
                    format!("fire {id}'s watch"),
                    format!("client {writer} {request}"),
                ),
                (
                    format!("crash its server, {server}"),
                    format!("crash {server}"),
                ),
            ])
        })
    }
}
