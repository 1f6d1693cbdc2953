//! What `static/live/live.js` calls to show a run of `quorumscope serve`. The small module lacks it.

use std::cell::Cell;
use std::rc::{Rc, Weak};

use js_sys::{Function, Reflect};
use quorumscope_core::time::Time;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsError, JsValue};

use super::root::Msg;
use super::shell::Shell;
use crate::browser::frames::clock;
use crate::state::action::{Action, Tab};

/// How often a paused page is drawn again, so that its tape grows. In milliseconds.
const PAUSED_REDRAW_MS: f64 = 1_000.0;

/// The way into an element for a live run.
#[wasm_bindgen]
pub struct Feed {
    shell: Weak<Shell>,
    drawn_at: Cell<f64>,
}

/// Gives an element with the attribute `data-live` the property `feed`.
pub(super) fn attach(shell: &Rc<Shell>) {
    if shell.host.has_attribute("data-live") {
        let feed = Feed {
            shell: Rc::downgrade(shell),
            drawn_at: Cell::new(0.0),
        };
        // Setting a new property of an element does not fail.
        let _ = Reflect::set(&shell.host, &"feed".into(), &feed.into());
    }
}

#[wasm_bindgen]
impl Feed {
    /// Starts over with the header of a recording. `send` gets each line that the reader wants run.
    pub fn open(&self, header: &str, send: Function) -> Result<(), JsError> {
        let shell = self.shell()?;
        let remote = Rc::new(move |line: &str| {
            // The script reports its own failures.
            let _ = send.call1(&JsValue::NULL, &line.into());
        });
        let opened = shell.model.borrow_mut().open_live(header, remote);
        opened.map_err(|error| JsError::new(&error))?;
        shell.tell(Msg::Do(Action::Show(Tab::Clients)));
        Ok(())
    }

    /// Takes the next lines of the recording and the ensemble's clock, in microseconds.
    /// Returns whether the reader sees the present.
    pub fn push(&self, lines: &str, now: f64) -> Result<bool, JsError> {
        let shell = self.shell()?;
        let mut model = shell.model.borrow_mut();
        if !model.follows() {
            return Err(JsError::new("another run has replaced the live one"));
        }
        let followed = model.follow(lines, Time::from_micros(now as u64));
        let (is_live, playing) = (model.player().is_live(), model.playback.playing);
        drop(model);
        if !playing && clock() - self.drawn_at.get() >= PAUSED_REDRAW_MS {
            self.drawn_at.set(clock());
            shell.changed();
        }
        followed?;
        Ok(is_live)
    }
}

impl Feed {
    fn shell(&self) -> Result<Rc<Shell>, JsError> {
        let shell = self.shell.upgrade();
        shell.ok_or_else(|| JsError::new("the element has left its page"))
    }
}
