//! Hands on the log grid: pointing, clicking, menus, keys from entry to entry, and scrolling.

use std::cell::RefCell;
use std::rc::Rc;

use quorumscope_core::ids::ServerId;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlInputElement, PointerEvent};
use yew::prelude::*;

use super::LogGridProps;
use super::sheet::Sheet;
use crate::browser::zoom::{pointer_in, window_rect};
use crate::input::intent::{Intent, Target};
use crate::pictures::ring::hover::{Hover, is_by_keyboard};
use crate::pictures::ring::pointed::Pointed;
use crate::state::log_window::LogWindow;

/// What lasts while hands are on the grid.
#[derive(Default)]
pub(crate) struct Grip {
    /// Where a drag began: the pointer and the window's first index.
    drag: Option<(f64, u64)>,
    /// Whether the click that follows a drag is not meant as one.
    dragged: bool,
    /// What of a turned wheel is not yet a column.
    wheel: f64,
    /// The entry that is to get the focus once it is drawn.
    pub(crate) wanted: Option<(ServerId, u64)>,
}

/// What the pointer or the focus is on.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Pointing {
    /// It.
    pub(crate) target: Target,
    /// Whether there is no room above it for an explanation.
    pub(crate) below: bool,
}

/// The room that an explanation takes, in pixels.
const EXPLAINED: f64 = 72.0;

/// The hands on the grid.
#[derive(Clone)]
pub(crate) struct GridHands {
    /// The grid under them.
    pub(crate) props: LogGridProps,
    /// Its measures.
    pub(super) sheet: Rc<Sheet>,
    /// The entry that has the focus, or had it last.
    pub(crate) cursor: UseStateHandle<Option<(ServerId, u64)>>,
    /// What is being explained.
    pub(crate) pointing: Hover<Pointing>,
    /// What lasts.
    pub(crate) grip: Rc<RefCell<Grip>>,
}

impl GridHands {
    pub(crate) fn when<E: 'static>(&self, act: fn(&Self, &E)) -> Callback<E> {
        let hands = self.clone();
        Callback::from(move |event| act(&hands, &event))
    }

    pub(crate) fn clicked(&self, event: &MouseEvent) {
        if std::mem::take(&mut self.grip.borrow_mut().dragged) {
            return;
        }
        let Some(pointed) = Pointed::by(event) else {
            return;
        };
        let is_server = matches!(pointed.target, Target::Server(_));
        if is_server && !is_within(event, ".head") {
            return;
        }
        if !self.props.menus {
            self.props.on.emit(Intent::Select(pointed.target));
        } else if is_server {
            self.menu(event);
        }
    }

    pub(crate) fn menu(&self, event: &MouseEvent) {
        if let Some(pointed) = Pointed::by(event) {
            event.prevent_default();
            let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
            let target = pointed.target;
            self.props.on.emit(Intent::Menu { target, x, y });
        }
    }

    /// Arrows go from entry to entry, Home and End to the ends of the log.
    pub(crate) fn key(&self, event: &KeyboardEvent) {
        let Some(pointed) = Pointed::by(event) else {
            return;
        };
        let Target::Entry { server, index } = pointed.target else {
            return;
        };
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        match (event.key().as_str(), event.shift_key()) {
            ("Enter", _) if !self.props.menus => {
                self.props.on.emit(Intent::Select(pointed.target));
            }
            ("ContextMenu", _) | ("F10", true) => {
                let (x, y) = pointed.middle();
                let target = pointed.target;
                self.props.on.emit(Intent::Menu { target, x, y });
            }
            ("ArrowLeft", false) => self.go(server, index.saturating_sub(1)),
            ("ArrowRight", false) => self.go(server, index + 1),
            ("ArrowUp", false) => self.go_row(server, index, -1),
            ("ArrowDown", false) => self.go_row(server, index, 1),
            ("Home", _) => self.go(server, 1),
            ("End", _) => self.go(server, u64::MAX),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    }

    /// Moves the cursor to the nearest entry that `server` has, and the window after it.
    fn go(&self, server: ServerId, index: u64) {
        let Some(row) = self.props.view.servers.get(server.position()) else {
            return;
        };
        if row.last == 0 {
            return;
        }
        let index = index.clamp(1, row.last);
        self.grip.borrow_mut().wanted = Some((server, index));
        self.cursor.set(Some((server, index)));
        if !self.sheet.shows(index) {
            let window = self.props.window().showing(index, self.props.end());
            // The gap closes only while the window does not follow the end.
            let follow = window.follow && !self.sheet.has_pinned;
            self.scroll(LogWindow { follow, ..window });
        }
    }

    /// Moves the cursor to the next server in that direction that has entries.
    fn go_row(&self, server: ServerId, index: u64, by: isize) {
        let servers = &self.props.view.servers;
        let mut row = server.position();
        while let Some(next) = row
            .checked_add_signed(by)
            .filter(|next| *next < servers.len())
        {
            row = next;
            if servers[row].last > 0 {
                self.go(servers[row].id, index);
                return;
            }
        }
    }

    pub(crate) fn focused(&self, event: &FocusEvent) {
        if let Some(Pointed {
            target: Target::Entry { server, index },
            ..
        }) = Pointed::by(event)
        {
            self.cursor.set(Some((server, index)));
        }
        if is_by_keyboard(event) {
            self.point_at(Pointed::by(event));
        }
    }

    pub(crate) fn blurred(&self, _: &FocusEvent) {
        self.point_at(None);
    }

    pub(crate) fn over(&self, event: &PointerEvent) {
        self.point_at(Pointed::by(event));
    }

    pub(crate) fn left(&self, _: &PointerEvent) {
        self.point_at(None);
    }

    /// Explains what is pointed at, and lights it up everywhere.
    fn point_at(&self, pointed: Option<Pointed>) {
        let pointing = pointed.map(|pointed| Pointing {
            below: room_above(&pointed.element) < EXPLAINED,
            target: pointed.target,
        });
        let target = |pointing: &Option<Pointing>| pointing.as_ref().map(|it| it.target.clone());
        let now = target(&pointing);
        if target(&self.pointing.replace(pointing)) != now {
            self.props.on.emit(Intent::Hover(now));
        }
    }

    pub(crate) fn pressed(&self, event: &PointerEvent) {
        let mut grip = self.grip.borrow_mut();
        grip.dragged = false;
        if event.button() == 0 && event.is_primary() {
            grip.drag = pointer_x(event).map(|x| (x, self.props.first));
        }
    }

    /// A drag pulls the log along.
    pub(crate) fn moved(&self, event: &PointerEvent) {
        let mut grip = self.grip.borrow_mut();
        let Some(((begun, first), x)) = grip.drag.zip(pointer_x(event)) else {
            return;
        };
        let way = x - begun;
        if way.abs() < 6.0 && !grip.dragged {
            return;
        }
        grip.dragged = true;
        drop(grip);
        self.scroll_to(first as i64 - (way / self.column()).round() as i64);
    }

    pub(crate) fn released(&self, _: &PointerEvent) {
        self.grip.borrow_mut().drag = None;
    }

    /// A wheel turned sideways, or with Shift, scrolls; turned up or down it is the page's.
    pub(crate) fn wheel(&self, event: &WheelEvent) {
        let sideways = if event.shift_key() && event.delta_x() == 0.0 {
            event.delta_y()
        } else {
            event.delta_x()
        };
        if sideways == 0.0 {
            return;
        }
        event.prevent_default();
        let mut grip = self.grip.borrow_mut();
        grip.wheel += sideways / self.column();
        let whole = grip.wheel.trunc();
        grip.wheel -= whole;
        drop(grip);
        self.scroll_to(self.props.first as i64 + whole as i64);
    }

    pub(crate) fn slid(&self, event: &InputEvent) {
        let first = event
            .target_dyn_into::<HtmlInputElement>()
            .and_then(|input| input.value().parse().ok());
        if let Some(first) = first {
            self.scroll_to(first);
        }
    }

    pub(crate) fn follow(&self, _: &MouseEvent) {
        let window = self.props.window();
        let follow = !window.follow;
        let turned = LogWindow { follow, ..window };
        self.scroll(turned.fitted(window.count, self.props.end()));
    }

    fn scroll_to(&self, first: i64) {
        self.scroll(self.props.window().scrolled(first, self.props.end()));
    }

    fn scroll(&self, window: LogWindow) {
        if window != self.props.window() {
            self.props.on_scroll.emit(window);
        }
    }

    /// How wide a column is.
    fn column(&self) -> f64 {
        self.sheet.unit.max(1.0)
    }
}

/// How far right a pointer is, in the pixels in which the columns are measured.
fn pointer_x(event: &PointerEvent) -> Option<f64> {
    let target: Element = event.target()?.dyn_into().ok()?;
    let room = target.closest(".log-room").ok()??;
    Some(pointer_in(room.unchecked_ref(), event).0)
}

/// Whether an event happened within what a selector says.
fn is_within(event: &Event, selector: &str) -> bool {
    let element = event
        .target()
        .and_then(|target| target.dyn_into::<Element>().ok());
    element.is_some_and(|element| matches!(element.closest(selector), Ok(Some(_))))
}

/// How far it is from the top of what the element shows to this part of it.
fn room_above(part: &Element) -> f64 {
    let top = |element: &Element| window_rect(element).top();
    match part.closest(".run") {
        Ok(Some(whole)) => top(part) - top(&whole),
        _ => f64::INFINITY,
    }
}
