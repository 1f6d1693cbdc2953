//! One fault makes many clients reconnect. The story tells their losses in one row, and their returns in another.

use super::{Reconnections, Row, Run, Topic};
use crate::client::recipes::{Kind, Progress};
use crate::client::{ClientFact, ConnectionEnd};
use crate::ids::ServerId;
use crate::server::{CloseReason, ServerFact};
use crate::sim::{Fact, Record};
use crate::sorting::SharedSort;
use crate::time::Duration;
use crate::view::story::record::Circumstance;

/// A row that comes this long after the first of its kind belongs to another incident.
const MAX_SPAN: Duration = Duration::from_secs(1);

/// Why a client has lost its connection. Only losses with one cause share a row.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::view::story) enum Cause<'a> {
    Silence,
    /// Its server has lost or changed its leader.
    LeaderChange,
    Closed(ServerId, CloseReason),
    Other(ConnectionEnd, Option<&'a Circumstance>),
}

/// The part that a row has in a series.
#[derive(Clone, Copy)]
enum Part<'a> {
    /// A client loses its connection for this cause, or else regains it.
    Own(Option<Cause<'a>>),
    /// Watches and recipes have rows that only follow from their client's loss or return.
    Sequel { is_loss: bool },
}

impl<'a> Run<'a> {
    pub(super) fn fold_reconnections(self, rows: Vec<Row<'a>>) -> Vec<Row<'a>> {
        let groups = self.reconnection_series(&rows);
        let mut rows: Vec<_> = rows.into_iter().map(Some).collect();
        for (mut group, places) in groups.into_iter().filter(|(own, _)| own.clients.len() > 1) {
            let inside: Vec<_> = places.iter().filter_map(|at| rows[*at].take()).collect();
            group.clients.shared_sort();
            let Row {
                event, time, who, ..
            } = inside[0];
            let row = Row::new(event, time, who, Topic::Reconnections(group));
            rows[places[0]] = Some(Row { inside, ..row });
        }
        rows.into_iter().flatten().collect()
    }

    fn cause_of_loss(self, record: &Record, end: ConnectionEnd) -> Cause<'a> {
        use CloseReason::{InDiscovery, LeaderChanged, LeaderFound, NoLeader};
        match self.outcomes.circumstance(record) {
            _ if end == ConnectionEnd::Silent => Cause::Silence,
            Some(Circumstance::Closed(
                server,
                Fact::Server(ServerFact::ClosedConnection { reason, .. }),
            )) => match reason {
                NoLeader | InDiscovery | LeaderFound | LeaderChanged => Cause::LeaderChange,
                _ => Cause::Closed(*server, *reason),
            },
            other => Cause::Other(end, other),
        }
    }

    /// Each series of losses or returns, with the places of its rows.
    fn reconnection_series(self, rows: &[Row<'a>]) -> Vec<(Reconnections<'a>, Vec<usize>)> {
        let (mut groups, mut closed) = (Vec::<(Reconnections<'a>, Vec<usize>)>::new(), 0);
        let mut held = Vec::new();
        // For each change of a client's connection so far, the place of the row that shows it.
        let mut changes = Vec::new();
        for (place, row) in rows.iter().enumerate() {
            if row.who.is_none() || row.undo.is_some() && row.request().is_none() {
                // What follows another act has another cause.
                closed = groups.len();
            }
            let (Some(record), Some(client), None) = (row.record(), row.who, row.undo) else {
                continue;
            };
            let part = match &record.fact {
                Fact::Client(ClientFact::Disconnected {
                    was_served: true,
                    end,
                    ..
                }) => Part::Own(Some(self.cause_of_loss(record, *end))),
                Fact::Client(ClientFact::Connected { resumed: true, .. }) => Part::Own(None),
                Fact::Client(ClientFact::Connected { .. }) => {
                    changes.push((client, place));
                    continue;
                }
                Fact::Client(ClientFact::Recipe { call, progress, .. }) => match progress {
                    // A holder's doubt is news, and so is the end of that doubt.
                    Progress::Unsure if !self.moments.was_holder(record) => {
                        Part::Sequel { is_loss: true }
                    }
                    Progress::Holds if held.contains(&(client, call)) => {
                        Part::Sequel { is_loss: false }
                    }
                    _ => {
                        held.retain(|other| *other != (client, call));
                        // These recipes may read something new each time.
                        let reads = [Kind::Group, Kind::Configuration, Kind::Cache, Kind::Follow]
                            .contains(&call.kind);
                        held.extend(
                            (*progress == Progress::Holds && !reads).then_some((client, call)),
                        );
                        continue;
                    }
                },
                _ if matches!(row.topic, Topic::RecipeStep(_)) => Part::Sequel { is_loss: false },
                Fact::Diagnosis(fact) if let Some(is_loss) = fact.moves_watches() => {
                    Part::Sequel { is_loss }
                }
                _ => continue,
            };
            let previous = changes.iter().rfind(|(own, _)| *own == client);
            let previous = previous.map(|(_, place)| *place);
            let open = groups[closed..]
                .iter_mut()
                .rfind(|(group, places)| match part {
                    // A series stands at its first row, so it must not tell a client's return before that client's loss.
                    Part::Own(loss) => group.loss == loss && Some(places[0]) > previous,
                    Part::Sequel { is_loss } => {
                        group.loss.is_some() == is_loss && group.clients.contains(&client)
                    }
                });
            let open = open.filter(|(_, places)| row.time.since(rows[places[0]].time) < MAX_SPAN);
            match (open, part) {
                (Some((_, places)), Part::Sequel { .. }) => places.push(place),
                (None, Part::Sequel { .. }) => {}
                (Some((group, places)), Part::Own(_)) if !group.clients.contains(&client) => {
                    changes.push((client, places[0]));
                    places.push(place);
                    group.clients.push(client);
                    group.last = row.time;
                }
                (_, Part::Own(loss)) => {
                    changes.push((client, place));
                    let (clients, last) = (vec![client], row.time);
                    groups.push((
                        Reconnections {
                            loss,
                            clients,
                            last,
                        },
                        vec![place],
                    ));
                }
            }
        }
        groups
    }
}
