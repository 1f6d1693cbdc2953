//! The pictures that share the laboratory's lower pane.

use quorumscope_core::figure::MAX_SERVERS;
use quorumscope_core::spec::Ability;
use quorumscope_core::view::View;
use quorumscope_core::view::form::Form;

/// A picture below the ring.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Pane {
    /// The rates and queues of a load.
    Load,
    /// The replicated logs.
    Log,
    /// The space-time diagram.
    Messages,
    /// etcd's keys on a timeline of revisions.
    Revisions,
    /// The operations of the clients, with their verdicts.
    History,
    /// The memory and the disk of each server.
    Disks,
    /// A plot of many runs. It takes the room of the whole stage.
    Sweep,
    /// One of the general forms.
    Form(Form),
}

impl Pane {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Load => "Load",
            Self::Log => "Log",
            Self::Messages => "Messages",
            Self::Revisions => "Revisions",
            Self::History => "History",
            Self::Disks => "Disks",
            Self::Sweep => "Sweep",
            Self::Form(Form::Flow) => "Flow",
            Self::Form(Form::Sequence) => "Sequence",
            Self::Form(Form::Arcs) => "Arcs",
            Self::Form(Form::Overlap) => "Quorums",
            Self::Form(Form::Slots) => "Large log",
            Self::Form(_) => "Clients over time",
        }
    }

    /// The tabs that a system has. The first is shown until the reader chooses.
    pub(crate) fn tabs(view: &View, has_load: bool, form: Option<Form>) -> Vec<Self> {
        // A system with a log opens on that. The others open on the form that fits them.
        let own = Self::Form(form.unwrap_or(Form::Spans));
        let has_slots = view.protocol.has(Ability::Slots) || view.protocol.has(Ability::Epochs);
        let tabs = [
            (own, form.is_some() && view.scene.is_some()),
            (Self::Load, has_load),
            (Self::Log, view.scene.is_none()),
            (Self::Messages, view.servers.len() <= MAX_SERVERS.into()),
            (Self::Revisions, view.protocol.has(Ability::Revisions)),
            (Self::History, view.protocol.has(Ability::Clients)),
            (Self::Disks, view.scene.is_none()),
            (Self::Form(Form::Slots), has_slots),
            (own, form.is_some() && view.scene.is_none()),
        ];
        tabs.into_iter()
            .filter_map(|(pane, exists)| exists.then_some(pane))
            .collect()
    }
}
