//! Hands on the stage: pointing, clicking, menus, keys, and the lasso that partitions.

use std::cell::RefCell;
use std::rc::Rc;

use gloo_timers::callback::Timeout;
use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::view::View;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use web_sys::{Element, PointerEvent};
use yew::prelude::*;

use super::geometry::{Layout, Point, inside};
use super::hover::{Hover, is_by_keyboard};
use super::link;
use super::marks::Stops;
use super::pointed::Pointed;
use super::subject::Subject;
use crate::browser::frames::window;
use crate::browser::zoom::window_rect;
use crate::input::intent::{Intent, Target};
use crate::menus::offers;

/// How far a pressed pointer moves before it draws instead of clicking.
const SLACK: f64 = 6.0;
/// How long a finger rests on a thing to open its menu, or in a figure to read about it: there a tap
/// opens the menu. In milliseconds.
const LONG_PRESS: u32 = 500;

/// What lasts from the pressing of a pointer to its release, and one click beyond.
#[derive(Default)]
pub(crate) struct Press {
    /// Where it was pressed, in the picture, if a lasso may begin there.
    begun: Option<Point>,
    /// The client that is being dragged to another server.
    dragged: Option<ClientId>,
    /// Whether the click that follows the release is not meant as one.
    moved: bool,
    /// What happens if the finger stays.
    long: Option<Timeout>,
    /// Whether what was pressed for long goes on being explained when the finger leaves.
    explains: bool,
}

/// The hands on one picture.
#[derive(Clone)]
pub(crate) struct Hands {
    /// The cluster under them.
    pub(crate) view: Rc<View>,
    /// Where it is drawn.
    pub(crate) layout: Rc<Layout>,
    /// The picture.
    pub(crate) picture: NodeRef,
    /// The callback that receives the reader's intents.
    pub(crate) on: Callback<Intent>,
    /// Whether a click opens the menu of a thing, and not the inspector.
    pub(crate) menus: bool,
    /// The server that shows its bar of acts.
    pub(crate) acting: Option<ServerId>,
    /// What the pointer or the focus is on.
    pub(crate) hover: Hover<Subject>,
    /// Where the tab key stops.
    pub(crate) stops: UseStateHandle<Stops>,
    /// The outline that is being drawn.
    pub(crate) lasso: UseStateHandle<Vec<Point>>,
    /// The press that lasts.
    pub(crate) press: Rc<RefCell<Press>>,
}

impl Hands {
    /// A callback that takes these hands along.
    pub(crate) fn when<E: 'static>(&self, act: fn(&Self, &E)) -> Callback<E> {
        let hands = self.clone();
        Callback::from(move |event| act(&hands, &event))
    }

    /// A click or Enter: a link is cut or healed, everything else is selected. A click on the empty stage ends a
    /// selection. So does another click on the selected server, because a phone has little empty stage.
    pub(crate) fn clicked(&self, event: &MouseEvent) {
        if std::mem::take(&mut self.press.borrow_mut().moved) {
            return;
        }
        if let Some(line) = Pointed::command(event) {
            self.on.emit(Intent::Run(line));
        } else if let Some(mut pointed) = Pointed::by(event) {
            // In a figure a click cuts the link, even if a message is in its way.
            if let Target::Message(id) = pointed.target
                && self.menus
                && let Some(message) = offers::message(&self.view, id)
            {
                pointed.target = Target::Link(message.from, message.to);
            }
            // A program's click has the detail 0, and only ever selects.
            if event.detail() == 1
                && self.acting.map(Target::Server).as_ref() == Some(&pointed.target)
            {
                return self.on.emit(Intent::Deselect);
            }
            self.act_on(pointed);
        } else {
            self.on.emit(Intent::Deselect);
        }
    }

    fn act_on(&self, pointed: Pointed) {
        let is_link = matches!(pointed.target, Target::Link(..));
        if self.menus && !is_link {
            return self.menu_at(pointed);
        }
        let intent = match pointed.target {
            Target::Link(a, b) => match link::find(&self.view, a, b) {
                Some(link) => Intent::Run(link::cut_or_heal(link)),
                None => return,
            },
            other => Intent::Select(other),
        };
        self.on.emit(intent);
    }

    /// The menu of what the pointer is on; the browser's own over empty stage.
    pub(crate) fn menu(&self, event: &MouseEvent) {
        let Some(pointed) = Pointed::by(event) else {
            return;
        };
        event.prevent_default();
        if self.press.borrow().moved {
            // The long press has already opened it.
            return;
        }
        self.on.emit(Intent::Menu {
            target: pointed.target,
            x: f64::from(event.client_x()),
            y: f64::from(event.client_y()),
        });
    }

    /// Enter acts, the menu key opens the menu, up and down go to the neighbour in the group.
    pub(crate) fn key(&self, event: &KeyboardEvent) {
        if let Some(line) = Pointed::command(event).filter(|_| event.key() == "Enter") {
            event.prevent_default();
            event.stop_propagation();
            return self.on.emit(Intent::Run(line));
        }
        let Some(pointed) = Pointed::by(event) else {
            return;
        };
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        match event.key().as_str() {
            "Enter" => self.act_on(pointed),
            "ContextMenu" => self.menu_at(pointed),
            "F10" if event.shift_key() => self.menu_at(pointed),
            "ArrowDown" => self.go(&pointed, 1),
            "ArrowUp" => self.go(&pointed, -1),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    }

    fn menu_at(&self, pointed: Pointed) {
        let (x, y) = pointed.middle();
        let target = pointed.target;
        self.on.emit(Intent::Menu { target, x, y });
    }

    fn go(&self, pointed: &Pointed, by: i32) {
        if let Some(picture) = self.picture.cast::<Element>() {
            pointed.focus_neighbour(&picture, by);
        }
    }

    /// The focus came to a thing: the tab key returns here, and it is lit as under a pointer.
    pub(crate) fn focused(&self, event: &FocusEvent) {
        let subject = Pointed::subject(event);
        if let Some(Subject::Thing(target)) = &subject {
            self.stops.set(self.stops.moved_to(target));
        }
        if is_by_keyboard(event) {
            self.hover_over(subject);
        }
    }

    /// The focus left.
    pub(crate) fn blurred(&self, _: &FocusEvent) {
        self.hover_over(None);
    }

    /// The pointer came to something else.
    pub(crate) fn over(&self, event: &PointerEvent) {
        // A closing menu uncovers something below the resting mouse, whose tip would hide what the action does.
        if event.pointer_type() != "mouse" || self.hover.is_on_something() {
            self.hover_over(Pointed::subject(event));
        }
    }

    /// The pointer left the stage.
    pub(crate) fn left(&self, _: &PointerEvent) {
        if !self.press.borrow().explains {
            self.hover_over(None);
        }
    }

    fn hover_over(&self, subject: Option<Subject>) {
        let target = |subject: &Option<Subject>| subject.as_ref().and_then(Subject::target);
        let now = target(&subject);
        let before = target(&self.hover.replace(subject));
        if before != now {
            self.on.emit(Intent::Hover(now));
        }
    }

    /// A press begins a lasso on the empty stage or a link, and a drag on a client; a finger that rests
    /// opens the menu.
    pub(crate) fn pressed(&self, event: &PointerEvent) {
        let mut press = self.press.borrow_mut();
        *press = Press::default();
        if event.button() != 0 || !event.is_primary() {
            return;
        }
        let pointed = Pointed::by(event);
        match &pointed {
            None
            | Some(Pointed {
                target: Target::Link(..),
                ..
            }) => press.begun = self.in_picture(event),
            Some(Pointed {
                target: Target::Client(client),
                ..
            }) if crate::FULL && !self.menus => {
                (press.begun, press.dragged) = (self.in_picture(event), Some(*client));
            }
            Some(_) => {}
        }
        if event.pointer_type() != "touch" {
            return;
        }
        if self.menus {
            let state = Rc::clone(&self.press);
            press.long = Some(Timeout::new(LONG_PRESS, move || {
                let mut press = state.borrow_mut();
                (press.moved, press.explains) = (true, true);
                press.begun = None;
            }));
        } else if let Some(pointed) = pointed {
            let (on, state) = (self.on.clone(), Rc::clone(&self.press));
            let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
            press.long = Some(Timeout::new(LONG_PRESS, move || {
                let mut press = state.borrow_mut();
                press.moved = true;
                press.begun = None;
                drop(press);
                let target = pointed.target;
                on.emit(Intent::Menu { target, x, y });
            }));
        }
    }

    /// A pointer that moves explains what is below it. A pressed pointer draws the lasso once it has moved far enough.
    pub(crate) fn moved(&self, event: &PointerEvent) {
        if !self.hover.is_on_something() && event.buttons() == 0 {
            self.hover_over(Pointed::subject(event));
        }
        let mut press = self.press.borrow_mut();
        let (Some(begun), Some(here)) = (press.begun, self.in_picture(event)) else {
            return;
        };
        if !press.moved {
            if (here - begun).length() < SLACK {
                return;
            }
            press.moved = true;
            press.long = None;
            if let Some(picture) = self.picture.cast::<Element>() {
                // Without capture the lasso ends where the pointer leaves the stage: still usable.
                let _ = picture.set_pointer_capture(event.pointer_id());
            }
        }
        let mut outline = (*self.lasso).clone();
        if outline.is_empty() || press.dragged.is_some() {
            outline = vec![begun];
        }
        outline.push(here);
        self.lasso.set(outline);
    }

    /// The release closes the lasso and parts those inside from those outside, or drops a client on a server.
    pub(crate) fn released(&self, _: &PointerEvent) {
        if self.press.borrow().moved && self.lasso.is_empty() {
            swallow_click();
        }
        self.let_go();
        if self.lasso.is_empty() {
            return;
        }
        let line = match (self.press.borrow().dragged, self.lasso.last()) {
            (Some(client), Some(end)) => self
                .layout
                .server_near(*end)
                .map(|server| format!("client {client} connect {server}")),
            _ => partition(
                &self.layout.caught(&self.lasso),
                &self.clients_in_lasso(),
                self.view.servers.len(),
            ),
        };
        self.lasso.set(Vec::new());
        if let Some(line) = line {
            self.on.emit(Intent::Run(line));
        }
    }

    /// The clients that the lasso goes round. The file server has no link to a server that could be cut.
    fn clients_in_lasso(&self) -> Vec<ClientId> {
        let file_server = self.view.file_server.as_ref().map(|server| server.id);
        let places = self.layout.clients.iter();
        let caught = places
            .filter(|place| inside(&self.lasso, place.at) && Some(place.client) != file_server);
        caught.map(|place| place.client).collect()
    }

    /// The browser took the pointer for something else.
    pub(crate) fn cancelled(&self, _: &PointerEvent) {
        self.let_go();
        if !self.lasso.is_empty() {
            self.lasso.set(Vec::new());
        }
    }

    fn let_go(&self) {
        let mut press = self.press.borrow_mut();
        press.begun = None;
        press.long = None;
    }

    /// Where a pointer is in the picture, however the page is zoomed.
    fn in_picture(&self, event: &PointerEvent) -> Option<Point> {
        let place = window_rect(&self.picture.cast::<Element>()?);
        if place.width() <= 0.0 || place.height() <= 0.0 {
            return None;
        }
        let size = self.layout.size;
        Some(Point::new(
            (f64::from(event.client_x()) - place.left()) / place.width() * size.width,
            (f64::from(event.client_y()) - place.top()) / place.height() * size.height,
        ))
    }
}

/// A finger that has opened a menu by resting may lie on one of its entries. Some browsers make a click
/// of its leaving, and nobody means that.
fn swallow_click() {
    const SOON: u32 = 20;
    let window = window();
    let swallow = Closure::<dyn Fn(Event)>::new(|event: Event| {
        event.stop_propagation();
        event.prevent_default();
    });
    let heard = |closure: &Closure<dyn Fn(Event)>| -> js_sys::Function {
        closure.as_ref().clone().unchecked_into()
    };
    // A listener can always be added to a window.
    let _ = window.add_event_listener_with_callback_and_bool("click", &heard(&swallow), true);
    Timeout::new(SOON, move || {
        let _ =
            window.remove_event_listener_with_callback_and_bool("click", &heard(&swallow), true);
    })
    .forget();
}

/// The command that parts the `caught` servers and `clients` from the other servers; none when there is nothing to
/// part. The other clients keep their links.
fn partition(caught: &[ServerId], clients: &[ClientId], servers: usize) -> Option<String> {
    if caught.is_empty() && clients.is_empty() || caught.len() >= servers {
        return None;
    }
    let mut words = vec!["partition".to_owned()];
    words.extend(caught.iter().map(ToString::to_string));
    words.extend(clients.iter().map(ToString::to_string));
    words.push("|".to_owned());
    let others = (0..servers).map(ServerId::from_position);
    words.extend(
        others
            .filter(|server| !caught.contains(server))
            .map(|server| server.to_string()),
    );
    Some(words.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lasso_parts_those_inside_from_those_outside() {
        let [s1, s2] = [1, 2].map(ServerId::new);
        let line = partition(&[s1, s2], &[], 5);
        assert_eq!(line.as_deref(), Some("partition S1 S2 | S3 S4 S5"));
        let clients = [ClientId::from_letter('A').unwrap()];
        assert_eq!(
            partition(&[s1], &clients, 3).unwrap(),
            "partition S1 A | S2 S3"
        );
        assert_eq!(partition(&[], &clients, 2).unwrap(), "partition A | S1 S2");
    }

    #[test]
    fn a_lasso_round_nobody_or_everybody_parts_nothing() {
        let all: Vec<_> = (0..3).map(ServerId::from_position).collect();
        assert_eq!(partition(&[], &[], 3), None);
        assert_eq!(partition(&all, &[], 3), None);
    }
}
