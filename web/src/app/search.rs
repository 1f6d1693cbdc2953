//! Drives the search for a disaster between the frames of the page.

use std::rc::Rc;

use yew::platform::{spawn_local, time::sleep};

use super::root::Msg;
use super::shell::Shell;
use crate::browser::frames::clock;
use crate::state::action::Action;
use crate::state::disaster::{self, Wish};
use crate::state::model::{Complaint, Model};

/// How often the reader is told how far the search is, in milliseconds.
const TELL_MS: f64 = 250.0;

/// Begins to search among the runs of a cluster like that of `model`.
pub fn find(shell: &Rc<Shell>, model: &mut Model) -> Result<(), Complaint> {
    let was_searching = disaster::start(model)?;
    if !was_searching {
        spawn_local(go_on(shell.clone()));
    }
    Ok(())
}

/// Searches until something is found, the reader stops it, or the element is gone.
async fn go_on(shell: Rc<Shell>) {
    let mut told = 0.0;
    while shell.host.is_connected() {
        let goes_on = match &mut shell.model.borrow_mut().disaster {
            Some(disaster) => disaster.go_on(),
            None => return,
        };
        if !goes_on {
            let play = Wish::Play { has_rule: false };
            return shell.tell(Msg::Do(Action::Disaster(play)));
        }
        if clock() - told > TELL_MS {
            shell.changed();
            told = clock();
        }
        sleep(std::time::Duration::ZERO).await;
    }
}
