//! What the reader has typed, opened and asked for beside the run, on its way to the full module.

use quorumscope_core::history::Player;
use quorumscope_core::script::Script;
use serde::{Deserialize, Serialize};

use super::screen::Screen;
use crate::dialogs::share::QuestionDraft;
use crate::state::action::Action;
use crate::state::given::StartingState;
use crate::state::pending::Pending;

#[derive(Serialize, Deserialize)]
struct Handover {
    console: bool,
    legend: bool,
    every_event: bool,
    /// The header of the typed logs, and their cells.
    typed_logs: Option<(String, Vec<Vec<String>>)>,
    question: QuestionDraft,
    pending: Option<Pending>,
}

impl Screen {
    pub(crate) fn hand_over(&self) -> serde_json::Result<String> {
        let typed_logs = self.typed_logs.borrow().clone().map(|typed| {
            let header = Script::new(typed.header, Vec::new());
            (header.to_string(), typed.rows)
        });
        serde_json::to_string(&Handover {
            console: self.desk.console,
            legend: self.desk.legend,
            every_event: self.desk.every_event,
            typed_logs,
            question: self.question.borrow().clone(),
            pending: (self.download.as_ref()).map(|download| download.pending.clone()),
        })
    }

    /// Takes what [`Self::hand_over`] has written in the other module. Returns the action that has waited there.
    pub(crate) fn take_over(&mut self, text: &str) -> Option<Action> {
        let handover: Handover = serde_json::from_str(text).ok()?;
        let desk = &mut self.controller.desk;
        desk.console = handover.console;
        desk.legend = handover.legend;
        desk.every_event = handover.every_event;
        self.question.replace(handover.question);
        let typed_logs = handover.typed_logs.and_then(|(header, rows)| {
            let empty = StartingState::of(&Player::open(&header).ok()?)?;
            Some(StartingState { rows, ..empty })
        });
        self.typed_logs.replace(typed_logs);
        handover.pending?.into_action()
    }
}
