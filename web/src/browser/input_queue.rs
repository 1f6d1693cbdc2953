//! Keeps clicks and keys in their order while they wait in Yew's queue.
//!
//! After a slow frame, Yew handles its messages in a timer. A call of the host page could overtake them. So could the
//! next click, whose handler would then submit a form without the text that was just typed.

use std::pin::pin;
use std::sync::atomic::{AtomicU32, Ordering};
use std::task::{Context, Waker};

use yew::platform::spawn_local;
use yew::scheduler::{self, Runnable};

static PENDING: AtomicU32 = AtomicU32::new(0);

struct Handled;

impl Runnable for Handled {
    fn run(self: Box<Self>) {
        PENDING.fetch_sub(1, Ordering::Relaxed);
    }
}

/// Counts a message that is about to be sent. Yew runs its own tasks, such as [`Handled`], after the components' updates.
pub(crate) fn enqueue() {
    PENDING.fetch_add(1, Ordering::Relaxed);
    scheduler::push(Box::new(Handled));
}

/// The events that must take effect before the browser sends the next one.
pub(crate) const EVENTS: [&str; 5] = ["change", "click", "input", "keydown", "submit"];

/// Empties Yew's queue. This happens in a microtask, because an event can also fire in the middle of a rendering.
pub(crate) fn flush() {
    spawn_local(async {
        // The first poll does all the work. Later polls would only wait for the timer.
        let _ = pin!(scheduler::flush()).poll(&mut Context::from_waker(Waker::noop()));
    });
}

pub(crate) fn is_empty() -> bool {
    PENDING.load(Ordering::Relaxed) == 0
}
