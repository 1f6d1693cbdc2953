//! The replicated log: a row a server, a column an index.
//!
//! Only a window of columns exists at any time, so the log may be of any length. The grid asks for a window, and the
//! owner of the view supplies a view with those entries. The grid is redrawn only when its content changes, so a
//! frame in which only messages move costs one comparison.

mod caption;
mod gestures;
pub(crate) mod heads;
mod losses;
mod margin;
mod marks;
mod row;
mod sheet;
mod slots;
pub(crate) mod words;

use std::cell::RefCell;
use std::rc::Rc;

use quorumscope_core::ids::{Endpoint, ServerId};
use quorumscope_core::view::change::of as change_of;
use quorumscope_core::view::logs::{deletions, overwritten, pinned, returned};
use quorumscope_core::view::{About, PeerView, ServerView, View};
use web_sys::Element;
use yew::prelude::*;

use self::gestures::{GridHands, Grip, Pointing};
use self::row::{LogRow, same_log};
use self::sheet::{Room, Sheet};
use self::words::{Hint, hint};
use super::pointer_note;
use super::ring::hover::use_hover;
use super::ring::pointed::focus;
use crate::input::intent::{Intent, Target};
use crate::inspector::slots::has_slots;
use crate::state::change::Scale;
use crate::state::log_window::{LogWindow, end_of};
use crate::svg::number::num;
use crate::svg::pen::rect;
use crate::svg::size::use_size;

/// See [`LogGrid`].
#[derive(Properties, Clone)]
pub(crate) struct LogGridProps {
    /// The cluster, with the entries from `first` on, `count` of them.
    pub view: Rc<View>,
    /// What the inspector shows.
    pub selected: Option<Target>,
    /// What something pointed at, on any panel, speaks of.
    pub lit: Rc<About>,
    /// Whether a click opens the menu of a server, as in a figure, and not the inspector.
    #[prop_or_default]
    pub menus: bool,
    /// The index of the entry whose path is followed.
    #[prop_or_default]
    pub followed: Option<u64>,
    /// Receives the reader's gestures in the picture.
    pub on: Callback<Intent>,
    /// The window: its first index,
    pub first: u64,
    /// how many indices it has,
    pub count: u64,
    /// and whether it follows the end.
    pub follow: bool,
    /// Told the window that is wanted.
    pub on_scroll: Callback<LogWindow>,
}

impl PartialEq for LogGridProps {
    fn eq(&self, other: &Self) -> bool {
        self.selected == other.selected
            && self.lit == other.lit
            && self.followed == other.followed
            && self.on == other.on
            && self.window() == other.window()
            && self.on_scroll == other.on_scroll
            && self.shows_the_same(other)
    }
}

impl LogGridProps {
    /// Whether the logs of both look the same. What leaders know of them counts while it is shown.
    fn shows_the_same(&self, other: &Self) -> bool {
        let (one, other) = (&self.view, &other.view);
        let points = self.selected.is_some() || !self.lit.endpoints.is_empty();
        Rc::ptr_eq(one, other)
            || (one.protocol, pinned(one)) == (other.protocol, pinned(other))
                && (deletions(one), returned(one)) == (deletions(other), returned(other))
                && overwritten(one) == overwritten(other)
                && change_of(one) == change_of(other)
                && one.labels.has_same_entries(&other.labels)
                && one.labels.applied_values() == other.labels.applied_values()
                && one.servers.len() == other.servers.len()
                && one.servers.iter().zip(&other.servers).all(|(one, other)| {
                    same_log(one, other) && (!points || one.peers == other.peers)
                })
    }

    /// The window it is given.
    pub(crate) fn window(&self) -> LogWindow {
        LogWindow {
            first: self.first,
            count: self.count.max(1),
            follow: self.follow,
        }
    }

    /// The last index of the longest log.
    pub(crate) fn end(&self) -> u64 {
        end_of(&self.view)
    }

    /// What the leader knows of a server's log, while its reader looks at that server, or has
    /// selected the leader.
    fn known(&self, server: ServerId) -> Option<(ServerId, PeerView)> {
        let leader = self.view.leader()?;
        let is_selected = |one: ServerId| match &self.selected {
            Some(Target::Server(on) | Target::Entry { server: on, .. }) => *on == one,
            _ => false,
        };
        let is_lit = self.lit.endpoints == [Endpoint::from(server)];
        if !is_lit && !is_selected(server) && !is_selected(leader.id) {
            return None;
        }
        let known = leader.peers.iter().find(|peer| peer.peer == server)?;
        Some((leader.id, *known))
    }
}

/// The entries of `server` that something pointed at speaks of.
fn lit_entries(about: &About, server: ServerId) -> Option<(u64, u64)> {
    let servers = || {
        let is_server = |one: &&Endpoint| matches!(one, Endpoint::Server(_));
        about.endpoints.iter().filter(is_server)
    };
    let concerned = servers().next().is_none() || servers().any(|one| *one == server.into());
    about.entries.filter(|_| concerned)
}

/// The servers that have a row, by their positions: as soon as one has an entry, all members, as they
/// will have it a moment later, so that the picture grows once.
fn rows(view: &View) -> Vec<usize> {
    let has = |server: &ServerView| server.last > 0 || server.snapshot.partial.is_some();
    // Zab's servers have epochs before they have entries.
    if !view.servers.iter().any(has) && !view.protocol.traits().zxids {
        return Vec::new();
    }
    let servers = view.servers.iter().enumerate();
    servers
        .filter(|(_, server)| has(server) || is_member(server))
        .map(|(row, _)| row)
        .collect()
}

fn is_member(server: &ServerView) -> bool {
    server.configuration.part != "outsider"
}

/// Tells the logs that they stand in the laboratory, where the style sheet fixes their height.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Fitted;

/// The window of a still picture of this width.
#[cfg(not(target_family = "wasm"))]
pub(crate) fn window(view: &View, width: f64) -> LogWindow {
    let window = LogWindow::default();
    let sheet = Sheet::new(view, Room::Figure(width), view.servers.len(), window);
    window.fitted(sheet.count, end_of(view))
}

/// The window that a slide of this size asks for.
#[cfg(test)]
pub(crate) fn window_of_slide(
    view: &View,
    size: crate::svg::geometry::Size,
    scale: Scale,
) -> LogWindow {
    let (room, window) = (Room::Slide(size, scale), LogWindow::default());
    let sheet = Sheet::new(view, room, view.servers.len(), window);
    window.fitted(sheet.count, end_of(view))
}

/// The grid.
#[function_component]
pub(crate) fn LogGrid(props: &LogGridProps) -> Html {
    let host = use_node_ref();
    let size = use_size(&host, super::ring::UNSEEN);
    let cursor = use_state_eq(|| None::<(ServerId, u64)>);
    let grip = use_mut_ref(Grip::default);
    let pointing = use_hover(props.on.reform(|()| Intent::Hover(None)));
    let (window, end) = (props.window(), props.end());
    let fitted = use_context::<Fitted>().filter(|_| crate::FULL);
    let given = size.unwrap_or(super::ring::UNSEEN);
    let scale = use_context::<Scale>().filter(|_| crate::FULL);
    let (room, rows) = match (fitted, scale) {
        (None, _) => (Room::Figure(given.width), rows(&props.view)),
        (Some(_), scale) => (
            scale.map_or(Room::Pane(given), |scale| Room::Slide(given, scale)),
            (0..props.view.servers.len()).collect(),
        ),
    };
    let sheet = Rc::new(Sheet::new(&props.view, room, rows.len(), window));
    let count = size.map_or(window.count, |_| sheet.count);
    use_asking(window, window.fitted(count, end), &props.on_scroll);
    use_focus_at_last(&host, &grip);
    let hands = GridHands {
        props: props.clone(),
        sheet: sheet.clone(),
        cursor: cursor.clone(),
        pointing: pointing.clone(),
        grip,
    };
    let stop = tab_stop(&props.view, *cursor, &sheet);
    let explained = pointing
        .shown()
        .and_then(|pointing| explain(pointing, props, &sheet, &rows))
        // Without a node in this place, what stands before it is drawn anew and loses the focus.
        .unwrap_or_default();
    let overflows = fitted.is_some() && sheet.height(rows.len()) > given.height + 1.0;
    let key = || html! { <p class="log-caption">{ marks::key(&props.view, &sheet) }</p> };
    let rests = change_of(&props.view).is_some_and(|change| change.is_step);
    html! {
        <div class={classes!("logs", overflows.then_some("overflows"))}>
            <div class="log-room" ref={host}>
                { picture(props, &rows, &sheet, stop, &hands) }
                { explained }
            </div>
            { match room {
                Room::Pane(_) if crate::FULL => html! { <>{ caption::caption(props, &sheet) }{ scrollbar(&hands, window, end) }</> },
                // A figure has one line below its logs.
                Room::Figure(_) if !rests => scrollbar(&hands, window, end),
                _ => key(),
            } }
        </div>
    }
}

/// The picture, without anything that needs hands.
fn picture(
    props: &LogGridProps,
    rows: &[usize],
    sheet: &Rc<Sheet>,
    stop: Option<(ServerId, u64)>,
    hands: &GridHands,
) -> Html {
    let (width, height) = (num(sheet.width), num(sheet.height(rows.len())));
    let label = if props.view.protocol.traits().zxids {
        "Transactions by server and zxid"
    } else if props.view.servers.iter().any(has_slots) {
        "Accepted values by server and slot"
    } else {
        "Log entries by server and index"
    };
    let numbers = sheet.top - 1.4 * sheet.letters;
    let followed = props.followed.and_then(|index| sheet.column(index));
    let followed = followed.map(|column| {
        let height = sheet.height(rows.len()) - numbers;
        let area = [column.left - 2.0, numbers, column.width + 4.0, height];
        rect("followed", area, 6.0)
    });
    let has_snapshot = props
        .view
        .servers
        .iter()
        .any(|server| server.snapshot.base > 0);
    html! {
        <svg class="log" role="grid" aria-label={label} aria-rowcount={(rows.len() + 1).to_string()}
            viewBox={format!("0 0 {width} {height}")} height={height.to_string()} font-size={num(sheet.letters).to_string()}
            onclick={hands.when(GridHands::clicked)}
            oncontextmenu={hands.when(GridHands::menu)}
            onkeydown={hands.when(GridHands::key)}
            onfocusin={hands.when(GridHands::focused)}
            onfocusout={hands.when(GridHands::blurred)}
            onpointerover={hands.when(GridHands::over)}
            onpointerleave={hands.when(GridHands::left)}
            onpointerdown={hands.when(GridHands::pressed)}
            onpointermove={hands.when(GridHands::moved)}
            onpointerup={hands.when(GridHands::released)}
            onpointercancel={hands.when(GridHands::released)}
            onwheel={hands.when(GridHands::wheel)}>
            if has_snapshot {
                <defs>
                    <pattern id="hatch" width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
                        <rect class="stripe" width="2.5" height="7" />
                    </pattern>
                </defs>
            }
            { for followed }
            { heads::heads(&props.view, sheet) }
            { for rows.iter().enumerate().map(|(line, server)| row(props, sheet.height(line), *server, sheet, stop)) }
        </svg>
    }
}

/// The row of the server at `position`.
fn row(
    props: &LogGridProps,
    top: f64,
    position: usize,
    sheet: &Rc<Sheet>,
    stop: Option<(ServerId, u64)>,
) -> Html {
    let (view, server) = (&props.view, &props.view.servers[position]);
    let selected = match props.selected {
        Some(Target::Entry { server: on, index }) if on == server.id => Some(index),
        _ => None,
    };
    html! {
        <LogRow key={server.id.number()} view={Rc::clone(view)} row={position} {top} sheet={Rc::clone(sheet)}
            lit={lit_entries(&props.lit, server.id)} {selected} stop={stop.filter(|(at, _)| *at == server.id).map(|(_, index)| index)}
            known={props.known(server.id)} entries={marks::of_row(view, server, sheet)} />
    }
}

/// Explains what is pointed at, beside it.
fn explain(
    pointing: &Pointing,
    props: &LogGridProps,
    sheet: &Sheet,
    rows: &[usize],
) -> Option<Html> {
    let (server, left) = match pointing.target {
        Target::Server(server) => (server, 0.0),
        Target::Entry { server, index } => (server, sheet.left(index).max(0.0)),
        _ => return None,
    };
    let Hint { title, text } = hint(&props.view, &pointing.target, props.known(server))?;
    let place = rows.iter().position(|row| *row == server.position())?;
    let top = sheet.height(place);
    let upright = if pointing.below {
        format!("top:{}px", num(top + sheet.pitch + 2.0))
    } else {
        format!("bottom:{}px", num(sheet.height(rows.len()) - top + 4.0))
    };
    Some(pointer_note(left, sheet.width, &upright, title, text))
}

/// Asks for the window that is wanted where it is not the one that is given.
#[hook]
fn use_asking(given: LogWindow, wanted: LogWindow, ask: &Callback<LogWindow>) {
    let ask = ask.clone();
    // At each drawing, for an answer may have been overtaken by one to an earlier wish.
    use_effect(move || {
        if given != wanted {
            ask.emit(wanted);
        }
    });
}

/// Gives the focus to the entry that is to have it, once it is drawn: its window may come later.
#[hook]
fn use_focus_at_last(host: &NodeRef, grip: &Rc<RefCell<Grip>>) {
    let (host, grip) = (host.clone(), Rc::clone(grip));
    use_effect(move || {
        let wish = grip.borrow().wanted;
        let (Some((server, index)), Some(grid)) = (wish, host.cast::<Element>()) else {
            return;
        };
        let entry = format!("[data-entry=\"{server}:{index}\"]");
        if let Ok(Some(cell)) = grid.query_selector(&entry) {
            grip.borrow_mut().wanted = None;
            focus(&cell);
        }
    });
}

/// Where the tab key stops: at the cursor if it is shown, else at the last entry shown of the
/// first server that has any.
fn tab_stop(
    view: &View,
    cursor: Option<(ServerId, u64)>,
    sheet: &Sheet,
) -> Option<(ServerId, u64)> {
    let has = |server: ServerId, index: u64| {
        let server = view.servers.get(server.position());
        server.is_some_and(|server| {
            index == server.snapshot.base || server.log.iter().any(|entry| entry.index == index)
        })
    };
    cursor
        .filter(|(server, index)| sheet.shows(*index) && has(*server, *index))
        .or_else(|| {
            view.servers.iter().find_map(|server| {
                let shown = |index: &u64| sheet.shows(*index);
                let base = Some(server.snapshot.base).filter(|base| *base > 0);
                let indices = base
                    .into_iter()
                    .chain(server.log.iter().map(|entry| entry.index));
                indices.rev().find(shown).map(|index| (server.id, index))
            })
        })
}

/// The bar that scrolls through a log that is longer than the window, and the way back to its end.
/// Its room is there before it is.
fn scrollbar(hands: &GridHands, window: LogWindow, end: u64) -> Html {
    let furthest = LogWindow::furthest(window.count, end);
    if furthest <= 1 {
        return html! { <div class="log-scroll"></div> };
    }
    html! {
        <div class="log-scroll">
            <input type="range" min="1" max={furthest.to_string()} step="1"
                value={window.first.min(furthest).to_string()} aria-label="First index shown"
                oninput={hands.when(GridHands::slid)} />
            if !window.follow {
                <button type="button" class="follow" onclick={hands.when(GridHands::follow)}>{ "Newest" }</button>
            }
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorumscope_core::history::Player;
    use quorumscope_core::view::Scope;

    fn props(view: View) -> LogGridProps {
        LogGridProps {
            followed: None,
            view: Rc::new(view),
            selected: None,
            lit: Rc::default(),
            menus: false,
            on: Callback::noop(),
            first: 1,
            count: 8,
            follow: true,
            on_scroll: Callback::noop(),
        }
    }

    #[test]
    fn entries_are_lit_on_the_servers_concerned_or_on_all() {
        let [s1, s2] = [1, 2].map(ServerId::new);
        let everywhere = About {
            entries: Some((3, 4)),
            ..About::default()
        };
        assert_eq!(lit_entries(&everywhere, s1), Some((3, 4)));
        let there = About {
            endpoints: vec![s2.into()],
            ..everywhere
        };
        assert_eq!(lit_entries(&there, s1), None);
        assert_eq!(lit_entries(&there, s2), Some((3, 4)));
    }

    #[test]
    fn rows_come_together_with_the_first_entry() {
        let mut player = Player::open("").unwrap();
        let seen = |player: &Player| rows(&player.view(&Scope::default())).len();
        assert_eq!(seen(&player), 0);
        player.run("until leader").unwrap();
        while seen(&player) == 0 {
            assert!(player.step());
        }
        assert_eq!(seen(&player), 5);
    }

    #[test]
    fn a_frame_in_which_only_messages_move_leaves_the_log_alone() {
        let mut player = Player::open("").unwrap();
        player.run("wait 2s").unwrap();
        let look = |player: &Player| props(player.view(&Scope::default()));
        let before = look(&player);
        let on = before.on.clone();
        let on_scroll = before.on_scroll.clone();
        player.run("wait 5ms").unwrap();
        let after = LogGridProps {
            on,
            on_scroll,
            ..look(&player)
        };
        assert_ne!(before.view.messages, after.view.messages);
        assert!(before == after);
    }

    #[test]
    fn what_the_leader_knows_is_shown_of_the_server_that_is_looked_at() {
        let mut player = Player::open("").unwrap();
        player.run("wait 2s").unwrap();
        let mut props = props(player.view(&Scope::default()));
        let leader = props.view.leader().unwrap().id;
        let servers: Vec<_> = props.view.servers.iter().map(|server| server.id).collect();
        let follower = *servers.iter().find(|one| **one != leader).unwrap();
        let known = |props: &LogGridProps| -> Vec<_> {
            let known = servers.iter().filter(|one| props.known(**one).is_some());
            known.copied().collect()
        };
        assert!(known(&props).is_empty());
        props.lit = Rc::new(Target::Server(follower).about());
        assert_eq!(known(&props), [follower]);
        props.lit = Rc::default();
        props.selected = Some(Target::Server(leader));
        assert_eq!(known(&props).len(), servers.len() - 1);
    }
}
