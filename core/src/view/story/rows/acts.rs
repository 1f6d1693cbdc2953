//! Links rows to the commands that have caused them, so that every act of the reader can be undone.

use super::{Row, Run, Topic};
use crate::client::ClientFact;
use crate::ids::EventId;
use crate::script::{ClientAction, Command};
use crate::sim::Fact;
use crate::time::Time;
use crate::view::RequestId;
use crate::view::story::record::Execution;

impl<'a> Run<'a> {
    /// The places of the commands from `since` on.
    pub(crate) fn places_since(self, since: Time) -> Vec<usize> {
        let first = self.commands.partition_point(|timed| timed.at < since);
        (first..self.commands.len()).collect()
    }

    pub(crate) fn can_undo(self, place: usize) -> bool {
        self.undoes_script || self.executions[place].is_readers
    }

    /// Whether the command at `place` has asked for a request.
    pub(crate) fn asks_for(self, place: usize, request: RequestId) -> bool {
        let (execution, at) = (&self.executions[place], self.commands[place].at);
        execution.operation == Some((request.client, request.number))
            && (at == request.invoked || execution.is_delayed && at < request.invoked)
    }

    /// Whether a command has caused `event`, and that command's place if the row gets its Undo. Only the first row of
    /// each command in `unclaimed` does.
    pub(crate) fn claim(self, event: EventId, unclaimed: &mut Vec<usize>) -> (bool, Option<usize>) {
        let place = Execution::place_of(self.executions, event);
        let nth = place.and_then(|place| unclaimed.binary_search(&place).ok());
        let undo = nth.map(|nth| unclaimed.remove(nth));
        (place.is_some(), undo.filter(|place| self.can_undo(*place)))
    }

    /// Gives each command at `places` a row: the first row that it has caused, or else a new row.
    pub(super) fn add_acts(self, rows: &mut Vec<Row<'a>>, places: &[usize]) {
        let mut unclaimed = places.to_vec();
        for row in rows.iter_mut().filter(|row| row.request().is_none()) {
            let (is_caused, undo) = self.claim(row.event, &mut unclaimed);
            (row.is_asked, row.undo) = (is_caused && row.who.is_none(), undo);
        }
        // The new rows stay apart, or each act of a burst would search through those of all the others.
        let mut added = Vec::new();
        for &place in places {
            let action = match &self.commands[place].command {
                Command::Client { action, .. } => Some(action),
                _ => None,
            };
            let (event, time) = (self.executions[place].last, self.commands[place].at);
            let act = Row {
                is_asked: true,
                undo: Some(place),
                ..Row::new(event, time, None, Topic::Command(place, None))
            };
            match rows.iter().position(|row| row.undo == Some(place)) {
                None => added.extend(self.can_undo(place).then_some(act)),
                // The row would only tell that the client is started or paused.
                Some(own) if rows[own].is_asked && self.commands[place].command.is_wish() => {
                    if let Topic::Moments(group) = &rows[own].topic {
                        rows[own].topic = Topic::Command(place, Some(group.clone()));
                    }
                }
                // The row only tells what the move has cost the client, so the move stands before it.
                Some(own)
                    if !rows[own].is_asked
                        && matches!(action, Some(ClientAction::Connect { .. })) =>
                {
                    rows[own].undo = None;
                    rows.insert(own, act);
                }
                Some(_) => {}
            }
            added.extend(self.refused_move(place));
        }
        rows.append(&mut added);
    }

    /// The row for a server that has not taken the client which the command at `place` sent there. Other failed
    /// connections are routine.
    fn refused_move(self, place: usize) -> Option<Row<'a>> {
        use ClientFact::{Connected, Disconnected};
        let Command::Client {
            client,
            action: ClientAction::Connect { server: wanted },
        } = self.commands[place].command
        else {
            return None;
        };
        let (journal, last) = (self.journal, self.executions[place].last);
        let later = journal.covers(last).then(|| journal.after(Some(last)))?;
        let mut later = later.take_while(|record| record.event <= self.world.event());
        let end = later.find(|record| {
            record.who == Some(client.into())
                && matches!(
                    record.fact,
                    Fact::Client(Connected { .. } | Disconnected { .. })
                )
        })?;
        matches!(end.fact, Fact::Client(Disconnected { server, was_served: false, .. }) if wanted == server.into())
            .then(|| Row::of_step(end))
    }

    /// An act of several commands has its Undo in the row of its last command.
    pub(super) fn keep_one_undo_for_each_act(self, rows: &mut [Row<'a>]) {
        let done = &self.executions[..self.commands.len()];
        for row in rows {
            (row.undo).take_if(|place| done.get(*place + 1).is_some_and(|next| next.continues));
        }
    }
}

impl Command {
    /// Whether it asks a client for an operation or a recipe.
    const fn is_wish(&self) -> bool {
        use ClientAction::{Close, Recipe, Release, Request};
        match self {
            Self::Client { action, .. } => {
                matches!(action, Request(_) | Recipe(_) | Release { .. } | Close)
            }
            _ => matches!(self, Self::Call { .. }),
        }
    }
}
