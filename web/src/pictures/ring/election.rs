//! The votes of an election in a figure. They stay until the winner is at work, so a still picture shows why it leads.

use quorumscope_core::ids::ServerId;
use quorumscope_core::server::ServerRole;
use quorumscope_core::spec::Ability;
use quorumscope_core::view::{ServerView, View};
use quorumscope_core::zab::Phase;
use yew::prelude::*;

use super::geometry::{FACE, Layout, TIMER};
use super::zab::arrow;
use crate::svg::pen::{label, path, rect, translate};

/// The shortest link that has room for the words on a vote.
const LABELLED: f64 = 110.0;

/// Each running server that has voted for another, with that candidate.
pub(super) fn votes(view: &View) -> Vec<(ServerId, ServerId)> {
    let running = || view.servers.iter().filter(|server| server.up);
    let vote = |voter: &ServerView| {
        let candidate =
            running().find(|other| Some(other.id) == voter.voted_for && other.id != voter.id)?;
        let is_open = match &candidate.zab {
            Some(zab) => {
                // An election among empty histories stays in the picture until the first write.
                let is_new = matches!(zab.phase, Some(Phase::Election | Phase::Discovery))
                    || candidate.last == 0 && voter.zab.as_ref()?.phase == Some(Phase::Broadcast);
                crate::FULL && is_new && voter.configuration.voters.contains(&voter.id)
            }
            None => {
                view.protocol.runs_raft() && voter.term == candidate.term && has_just_won(candidate)
            }
        };
        is_open.then_some((voter.id, candidate.id))
    };
    running().filter_map(vote).collect()
}

/// Whether a Raft server leads, and no follower has confirmed an entry to it yet.
fn has_just_won(server: &ServerView) -> bool {
    server.has_role(ServerRole::Leader) && server.peers.iter().all(|peer| peer.match_index == 0)
}

/// An arrow for each vote. A Zab server has voted for itself first, so its own name stays on the arrow, struck out.
pub(super) fn arrows(view: &View, layout: &Layout, votes: &[(ServerId, ServerId)]) -> Html {
    let clear = (TIMER - FACE + 3.0) * layout.scale();
    let arrows = votes.iter().filter_map(|&(from, to)| {
        let way = layout.link(from.into(), to.into())?;
        let zab = crate::menus::offers::server(view, from)?.zab.as_ref();
        let middle = way.at(0.46);
        let has_room = view.servers.len() <= 3 && (way.to - way.from).length() >= LABELLED;
        Some(html! {
            <g class="cast-vote k-vote">
                // A server that still looks for a leader has its arrow already.
                if zab.is_none_or(|zab| zab.phase != Some(Phase::Election)) {
                    { arrow(way.shortened(clear, clear)) }
                }
                if crate::FULL && view.protocol.has(Ability::Epochs) && has_room {
                    <g transform={translate(middle.x, middle.y)}>
                        { rect("", [-29.0, -17.0, 58.0, 34.0], 6.0) }
                        { label("", 0.0, -7.0, "vote") }
                        { label("former", -13.0, 7.0, &from.to_string()) }
                        { path("strike", "M-23 7h20".to_owned()) }
                        { label("", 13.0, 7.0, &to.to_string()) }
                    </g>
                }
            </g>
        })
    });
    html! { <g aria-hidden="true">{ for arrows }</g> }
}
