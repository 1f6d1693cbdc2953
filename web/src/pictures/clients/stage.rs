//! The layout of the picture on the laboratory's stage. The tree scrolls, and the cards leave room for terminals.

use std::ops::Range;

use quorumscope_core::ids::ClientId;
use quorumscope_core::view::NodeView;

use super::layout::{
    Card, Frame, LINE_HEIGHT, Layout, NODE_HEIGHT, PADDING, depth, extra_heights, lines_of, note,
};
use super::{Scene, card};
use crate::svg::geometry::Size;
use crate::svg::lettering::wrap;
use crate::svg::number::num;

/// A narrower card has one button, and its other acts are in its menu.
pub(crate) const MIN_WIDTH_FOR_ALL_ACTS: f64 = 345.0;
/// In a narrower picture, the cards stand below the tree.
const MIN_WIDTH_SIDE_BY_SIDE: f64 = 480.0;
/// The height of the controls above and below the tree.
const BAR: f64 = 32.0;
/// The height of a node in one line, and the distance from one such node to the next.
const LOW_NODE: f64 = 25.0;
const LOW_PITCH: f64 = 28.0;
const GAP: f64 = 3.0;
/// The height of a card without a terminal, and the least and the usual most with one.
const LOW_CARD: f64 = 51.0;
const FULL_CARD: (f64, f64) = (93.0, 280.0);
/// The heights of a prompt with its margin and of a line above it.
const PROMPT: f64 = 28.0;
const TRANSCRIPT_LINE: f64 = 15.0;
/// The heights of the tree and of a card while they stand below each other.
const STACKED_TREE: f64 = 300.0;
const STACKED_CARD: f64 = 136.0;

/// The part of a crowded picture that the reader looks at.
#[derive(Default)]
pub(crate) struct Focus {
    /// The place of the first node in sight.
    pub(crate) first: usize,
    /// The client whose card takes the room of the other terminals.
    pub(crate) client: Option<ClientId>,
    /// The node that the tree has followed last. The reader may scroll away from it until another one changes.
    followed: Option<(String, i64, bool)>,
}

impl Focus {
    /// The nodes in sight, if there is room for `count`.
    fn window(&mut self, scene: &Scene, count: usize) -> Range<usize> {
        let (nodes, latest) = (&scene.view.nodes, scene.latest_change());
        let state = latest
            .map(|place| &nodes[place])
            .map(|node| (node.path.clone(), node.version, node.exists));
        if let Some(place) = latest.filter(|_| state != self.followed)
            && !(self.first..self.first + count).contains(&place)
        {
            self.first = place.saturating_sub(count / 2);
        }
        self.followed = state;
        self.first = self.first.min(nodes.len().saturating_sub(count));
        self.first..nodes.len().min(self.first + count)
    }
}

impl Layout {
    /// The sizes that the controls over the picture share with it, as custom properties of CSS.
    pub(crate) fn sizes(&self) -> String {
        let [tree, bar, prompt, line] = [self.service.width, BAR, PROMPT, TRANSCRIPT_LINE].map(num);
        format!("--tree:{tree}px;--tree-bar:{bar}px;--prompt:{prompt}px;--printed-line:{line}px")
    }

    pub(crate) fn staged(scene: &Scene, size: Size, focus: &mut Focus) -> Self {
        let is_stacked = size.width < MIN_WIDTH_SIDE_BY_SIDE;
        let is_narrow = size.width < 700.0;
        let gutter = if is_narrow { 62.0 } else { 0.2 * size.width };
        let (width, height) = if is_stacked {
            (size.width - gutter - 30.0, STACKED_TREE)
        } else {
            (0.41 * (size.width - gutter), size.height)
        };
        let service = Frame {
            x: 0.0,
            y: 0.0,
            width,
            height,
        };
        let (x, y, room) = if is_stacked {
            let full = scene.view.clients.len().min(4) as f64;
            (1.0, height + PADDING, full * STACKED_CARD)
        } else {
            (width + gutter, 1.0, height - 2.0)
        };
        let column = Frame {
            x,
            y,
            width: size.width - x - 1.0,
            height: room,
        };
        let mut cards = cards(scene, column, focus.client);
        let pitch = height / cards.len() as f64;
        for (place, card) in cards.iter_mut().enumerate().filter(|_| is_stacked) {
            card.badge = Some(Frame {
                x: size.width - 24.0,
                y: place as f64 * pitch,
                width: 24.0,
                height: pitch - GAP,
            });
        }
        let notes = scene
            .absent
            .map(|server| match scene.view.behind {
                Some(other) => format!("{server} is down. {}", super::behind_note(other)),
                None => format!("{server} is down. This is the newest tree that is left."),
            })
            .or_else(|| note(scene))
            .map(|note| wrap(&note, 0.0, width - 2.0 * PADDING, 12.0));
        let notes = notes.unwrap_or_default();
        let bottom = cards
            .last()
            .map(|card| card.frame.y + card.frame.height + 1.0);
        let mut layout = Self {
            width: size.width,
            height: bottom.unwrap_or(0.0).max(height),
            margin: 0.0,
            is_narrow,
            service,
            servers_per_row: 0,
            notes_top: BAR - PADDING,
            root: Frame {
                x: PADDING,
                y: BAR + notes.len() as f64 * LINE_HEIGHT,
                width: 24.0,
                height: 24.0,
            },
            notes,
            nodes: Vec::new(),
            node_lines: Vec::new(),
            shown: 0..0,
            cards,
        };
        layout.place_nodes(scene, focus);
        layout
    }

    /// Gives the nodes their full height if all of them fit, and one line each otherwise.
    fn place_nodes(&mut self, scene: &Scene, focus: &mut Focus) {
        let (nodes, width) = (&scene.view.nodes, self.service.width);
        let indent = if self.is_narrow { 9.0 } else { 18.0 };
        let across = |node: &NodeView| {
            let x = PADDING + (depth(scene, node) * indent).min(width / 2.0);
            (x, width - x - 8.0)
        };
        let mut foot = self.root.y + self.root.height;
        let (room, count) = (self.service.height - BAR - foot, nodes.len() as f64);
        let lines = |node| lines_of(node, across(node).1, self.is_narrow);
        self.node_lines = nodes.iter().map(lines).collect();
        let extras = extra_heights(scene, &self.node_lines);
        let spare = room - count * NODE_HEIGHT - extras.iter().sum::<f64>();
        let is_roomy = spare >= count * GAP;
        let gap = if is_roomy {
            spare / count
        } else {
            room / count - LOW_NODE
        };
        let gap = gap.clamp(GAP, 14.0);
        // The slider of a tree that scrolls takes the room of one node.
        let rows = (room / LOW_PITCH) as usize;
        let rows = if nodes.len() > rows {
            rows.max(2) - 1
        } else {
            rows
        };
        self.shown = focus.window(scene, rows);
        for (place, (node, extra)) in nodes.iter().zip(extras).enumerate() {
            let (gap, height) = match (self.shown.contains(&place), is_roomy) {
                (false, _) => (0.0, 0.0),
                (_, true) => (gap, NODE_HEIGHT + extra),
                (_, false) => (gap, LOW_NODE),
            };
            foot += gap + height;
            // A line to a node that is out of sight must not seem to end at the node next to the edge.
            let y = match place {
                _ if place < self.shown.start => foot - 7.0,
                _ if place >= self.shown.end => foot + 14.0,
                _ => foot - height,
            };
            let (x, width) = across(node);
            self.nodes.push(Frame {
                x,
                y,
                width,
                height,
            });
        }
    }
}

/// The cards share their column equally. If a card is chosen, or if the terminals do not fit, only one card has its terminal.
fn cards(scene: &Scene, column: Frame, chosen: Option<ClientId>) -> Vec<Card> {
    let clients = &scene.view.clients;
    let chosen = clients.iter().position(|client| Some(client.id) == chosen);
    let count = clients.len() as f64;
    let room = column.height - (count - 1.0) * GAP;
    let mut y = column.y;
    let cards = clients.iter().enumerate().map(|(place, client)| {
        let full = if room / count >= FULL_CARD.0 && chosen.is_none() {
            Some((room / count).min(FULL_CARD.1))
        } else {
            (place == chosen.unwrap_or(0)).then_some(room - (count - 1.0) * LOW_CARD)
        };
        let height = full.map_or(LOW_CARD, |height| height.max(FULL_CARD.0));
        let frame = Frame {
            y,
            height,
            ..column
        };
        y += height + GAP;
        let (rows, bottom) = card::summary(scene, client, frame);
        Card {
            frame,
            rows,
            badge: None,
            acts_width: if column.width < MIN_WIDTH_FOR_ALL_ACTS {
                62.0
            } else {
                156.0
            },
            // A transcript shows whole lines only.
            terminal_top: full
                .map(|_| bottom - 2.0 + (height - bottom + 2.0 - PROMPT) % TRANSCRIPT_LINE),
        }
    });
    cards.collect()
}
