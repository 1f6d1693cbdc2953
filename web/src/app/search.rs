//! Drives the search for a disaster between the frames of the page.

use std::rc::Rc;

use yew::platform::{spawn_local, time::sleep};

use super::root::{App, Msg};
use super::shell::Shell;
use crate::browser::frames::clock;
use crate::input::face::Face;
use crate::state::action::Action;
use crate::state::desk::Dialog;
use crate::state::disaster::{self, Wish};
use crate::state::model::{Complaint, Model, Notice};
use crate::state::what_if::{Prediction, WhatIf};

/// How often the reader is told how far the search is, in milliseconds.
const TELL_MS: f64 = 250.0;

/// Begins to search among the runs of a cluster like that of `model`.
pub fn find(shell: &Rc<Shell>, model: &mut Model) -> Result<(), Complaint> {
    begin(shell, model, None)
}

fn begin(
    shell: &Rc<Shell>,
    model: &mut Model,
    prediction: Option<Prediction>,
) -> Result<(), Complaint> {
    let was_searching = disaster::start(model, prediction)?;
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

impl App {
    /// Searches for a run that shows what a rule is for, or plays it.
    pub(super) fn search(&mut self, shell: &Rc<Shell>, model: &mut Model, action: &Action) {
        let mut outcome = Ok(());
        match *action {
            Action::WhatIf(list @ WhatIf::List(_)) => {
                model.look();
                (self.desk.dialog, self.desk.what_if) = (Some(Dialog::Scenarios), Some(list));
            }
            Action::WhatIf(WhatIf::Find(change, prediction)) => {
                model.compare(false);
                self.load(model, &change.script(), None);
                shell.show_address(model, "");
                outcome = begin(shell, model, Some(prediction));
            }
            Action::WhatIf(WhatIf::Run) => {
                model.disaster = None;
                model.play();
            }
            Action::Disaster(Wish::Find) => outcome = find(shell, model),
            // In the laboratory, the found run is the reader's to explore. A figure's text speaks of the author's run.
            Action::Disaster(Wish::Stop) if self.desk.face == Face::Laboratory => {
                model.disaster = None;
            }
            Action::Disaster(Wish::Stop) if let Some(disaster) = model.disaster.take() => {
                disaster.end(model);
            }
            Action::Disaster(Wish::Play { has_rule })
                if let Some(mut found) = model.disaster.take() =>
            {
                if let Some(script) = found.script(has_rule)
                    && self.load(model, &script, None)
                {
                    found.present(model);
                }
                model.disaster = Some(found);
            }
            _ => {}
        }
        if let Err(complaint) = outcome {
            model.notify(Notice {
                title: "There is no disaster to be found.".to_owned(),
                errors: vec![complaint.text],
            });
        }
    }
}
