//! The candidates for the steps of a figure: acts, facts, and what happens to the entries of requests.

use super::super::Player;
use super::subjects::Subjects;
use super::writes::Write;
use super::{Cue, Position};
use crate::client::ClientFact;
use crate::client::recipes::Progress;
use crate::concern::Applied;
use crate::explain::{Explain, Weight};
use crate::gist::{FactKind, Gist};
use crate::ids::{ClientId, Endpoint};
use crate::script::{ClientAction, Command};
use crate::sentence::{About, Part};
use crate::sim::{Fact, Record, WorldFact};
use crate::sorting::SharedSort;
use crate::view::causes::{Request, Trace};
use crate::view::change::Subject;
use crate::view::is_exclusive;
use crate::view::story::line::about;
use crate::view::story::record::Session;
use crate::view::story::rows::{Group, fold};
use crate::view::story::words::steps::{Act, Step};

/// The most facts that are looked at, before the question and after it. A longer stretch loses its beginning.
const MAX_FACTS: usize = 2_000;

pub(super) struct Row<'a> {
    /// Its moments. The row is true from the last one on.
    pub(super) moments: Vec<usize>,
    pub(super) step: Step<'a>,
    /// Its endpoints begin with the one that acts.
    pub(super) about: About,
    pub(super) gist: Gist,
    pub(super) is_turn: bool,
    /// Whether the question or the reader has done it.
    pub(super) is_own: bool,
}

impl Row<'_> {
    /// Whether both tell the same thing, at different times.
    pub(super) fn is_like(&self, other: &Row<'_>) -> bool {
        self.about == other.about
            && match (&self.step, &other.step) {
                (Step::Acts(own), Step::Acts(same)) => own == same,
                (Step::Facts(own), Step::Facts(same)) => own.repeats(same),
                (Step::Watches(_), Step::Watches(_)) => true,
                _ => false,
            }
    }

    /// Its step, whose sentence begins with `tense`.
    pub(super) fn cue(&self, player: &Player, trace: &Trace, at: Position, tense: &str) -> Cue {
        let actors = &self.about.endpoints;
        let (text, why) = self.step.clauses(player.as_run(), trace, actors);
        let clauses = [Some(format!("{tense}{text}")), why].into_iter().flatten();
        let sentences = clauses.map(|clause| Part::of_clause(&clause)).collect();
        Cue {
            label: self.step.label(actors),
            subject: Subject::Event(trace.moments[self.moment()].event),
            ..Cue::new(at, sentences, self.about.clone())
        }
    }

    pub(super) fn moment(&self) -> usize {
        self.moments[self.moments.len() - 1]
    }

    pub(super) fn actor(&self) -> Option<Endpoint> {
        self.about.endpoints.first().copied()
    }
}

/// The first and the last moment at which something changes for a client, or for the file server, which counts as one.
pub(super) fn effects_on_clients(rows: &[Row<'_>], is_at_rest: bool) -> Vec<usize> {
    let mut effects = rows
        .iter()
        .filter(|row| match (row.actor(), row.gist.kind) {
            (Some(Endpoint::Client(_)), FactKind::Effect | FactKind::Refusal) => true,
            // If the state line has news, it makes the last step, and tells how the clients stand.
            (Some(Endpoint::Client(_)), FactKind::Status) => is_at_rest,
            _ => false,
        });
    [effects.next(), effects.next_back()]
        .into_iter()
        .flatten()
        .map(Row::moment)
        .collect()
}

/// The moments at which a client gets a lock or a leadership, or begins to doubt it.
pub(super) fn changes_of_holders(rows: &[Row<'_>]) -> Vec<usize> {
    let changes = rows.iter().filter(|row| match &row.step {
        Step::Facts(group) => matches!(
            &group.first().fact,
            Fact::Client(ClientFact::Recipe { call, progress: Progress::Holds | Progress::Unsure, .. }) if is_exclusive(call.kind)
        ),
        _ => false,
    });
    changes.map(Row::moment).collect()
}

/// The moments at which a client first loses its server, and at which a client last connects.
pub(super) fn reconnections(rows: &[Row<'_>]) -> Vec<usize> {
    let fact = |row: &Row<'_>, is_meant: fn(&ClientFact) -> bool| matches!(&row.step, Step::Facts(group) if matches!(&group.first().fact, Fact::Client(own) if is_meant(own)));
    let is_loss = |own: &ClientFact| matches!(own, ClientFact::Disconnected { .. });
    let is_return = |own: &ClientFact| matches!(own, ClientFact::Connected { .. });
    let Some(loss) = rows.iter().position(|row| fact(row, is_loss)) else {
        return Vec::new();
    };
    let back = rows[loss..].iter().rfind(|row| fact(row, is_return));
    back.map_or_else(Vec::new, |back| vec![rows[loss].moment(), back.moment()])
}

pub(super) struct Rows<'a> {
    pub(super) player: &'a Player,
    pub(super) trace: &'a Trace,
    /// The first moment of the question.
    pub(super) start: usize,
}

/// The client that a command tells to do something.
pub(super) fn caller(command: &Command) -> Option<ClientId> {
    match command {
        Command::Client {
            action: ClientAction::Kill,
            ..
        } => None,
        Command::Call { call, .. } if crate::file_server::language::owns(call) => None,
        Command::Client { client, .. } | Command::Call { client, .. } => Some(*client),
        _ => None,
    }
}

impl<'a> Rows<'a> {
    /// All rows in order. `own` are the places of the question's commands, and `usual` the facts to leave out.
    pub(super) fn all(&self, own: &[usize], usual: &[Record], subjects: &Subjects) -> Vec<Row<'a>> {
        let mut rows = self.acts(own);
        for request in &self.trace.requests {
            for entry in self.trace.entries_of(request) {
                // A recipe expects some of its writes to fail, such as the creation of a parent that exists.
                if request.write.is_some()
                    && (entry.result.is_none_or(|result| result == Applied::Done)
                        || self.is_asked(request))
                {
                    let write = Write {
                        trace: self.trace,
                        world: self.player.world(),
                        request,
                        entry,
                    };
                    rows.extend(write.rows(self.start, subjects));
                }
            }
        }
        rows.extend(
            [0..self.start, self.start..self.trace.len()]
                .into_iter()
                .flat_map(|moments| self.facts(moments, usual, subjects)),
        );
        rows.shared_sort_by_key(Row::moment);
        self.merge_notifications(&mut rows);
        rows
    }

    /// A row for each instant at which the question or the figure's script has done something.
    fn acts(&self, own: &[usize]) -> Vec<Row<'a>> {
        let (trace, run, mut last_call) = (self.trace, self.player.as_run(), None);
        let mut rows: Vec<Row<'a>> = Vec::new();
        for (place, timed) in run.commands.iter().enumerate() {
            let moment = trace.moment_of(run.executions[place].last);
            let Some(moment) = moment.filter(|moment| *moment >= self.start) else {
                continue;
            };
            let (is_own, now) = (own.contains(&place), trace.moments[moment].time);
            let mut add = |act, endpoints: Vec<Endpoint>| {
                let mut row = rows
                    .pop_if(|last| trace.moments[last.moment()].time == now)
                    .unwrap_or(Row {
                        moments: Vec::new(),
                        step: Step::Acts(Vec::new()),
                        about: About::default(),
                        gist: FactKind::Act.gist(),
                        is_turn: true,
                        is_own,
                    });
                if let Step::Acts(acts) = &mut row.step {
                    acts.push(act);
                }
                row.moments.push(moment);
                row.about.endpoints.extend(endpoints);
                row.is_own |= is_own;
                rows.push(row);
            };
            if let Some(client) = caller(&timed.command) {
                let is_next = last_call.replace((client, now)) == Some((client, now));
                if is_own {
                    add(
                        Act::Call(client, &timed.command, is_next),
                        vec![client.into()],
                    );
                }
                continue;
            }
            if is_own && matches!(timed.command, Command::Timers(_)) {
                add(Act::Command(&timed.command), Vec::new());
                continue;
            }
            for (record, gist) in &trace.moments[moment].facts {
                let act = match &record.fact {
                    Fact::World(WorldFact::AskedWhilePaused { .. }) => None,
                    Fact::World(fact) => (gist.kind == FactKind::Act).then_some(Act::World(fact)),
                    Fact::Diagnosis(finding) if let Some((_, number)) = finding.direct_write() => {
                        run.world.direct_write(number).map(Act::Write)
                    }
                    _ => None,
                };
                // A script sets timers and disks to stage what follows, and that is the news.
                if let Some(act) = act.filter(|act| is_own || act.is_fault()) {
                    add(act, about(record).endpoints);
                }
            }
        }
        rows
    }

    fn facts(
        &self,
        moments: std::ops::Range<usize>,
        usual: &[Record],
        subjects: &Subjects,
    ) -> Vec<Row<'a>> {
        let (trace, world) = (self.trace, self.player.world());
        let facts = moments.flat_map(|moment| {
            trace.moments[moment]
                .facts
                .iter()
                .filter(move |fact| self.is_candidate(moment, fact, subjects))
        });
        let mut records: Vec<_> = facts
            .map(|(record, _)| record)
            .filter(|record| !super::is_among(usual, record))
            .collect();
        records.drain(..records.len().saturating_sub(MAX_FACTS));
        // A change counts from the first server that makes it, so it is not folded with the others.
        let (effects, others): (Vec<_>, Vec<_>) = records.into_iter().partition(|record| {
            let gist = record.fact.gist();
            gist.kind == FactKind::Effect || gist.kind == FactKind::Refusal && gist.call.is_some()
        });
        let firsts = effects.iter().enumerate().filter(|(nth, record)| {
            effects[..*nth]
                .iter()
                .all(|earlier| earlier.fact != record.fact)
        });
        let firsts = firsts.map(|(_, record)| Group::of(record));
        let row = |group: Group<'a>| {
            let (first, mut gist) = (group.first(), group.first().fact.gist());
            if let Some(session) = Session::ended_by(&first.fact) {
                gist.peer =
                    (world.clients_by_session().get(&session)).map(|client| (*client).into());
            }
            let moments = [first, group.last].map(|record| trace.moment_of(record.event));
            Row {
                moments: moments.into_iter().flatten().collect(),
                about: group.about(),
                gist,
                is_turn: first.fact.weight() == Weight::Turn,
                is_own: false,
                step: Step::Facts(group),
            }
        };
        let groups = fold(&others, Weight::Step, usize::MAX, None).into_iter();
        let rows = groups.chain(firsts).map(row);
        rows.filter(|row| row.gist.kind != FactKind::Act).collect()
    }

    fn is_candidate(
        &self,
        moment: usize,
        fact @ (record, gist): &(Record, Gist),
        subjects: &Subjects,
    ) -> bool {
        let trace = self.trace;
        match (gist.kind, &record.fact) {
            (FactKind::Routine | FactKind::Defeat | FactKind::Proposal | FactKind::Learn, _) => {
                false
            }
            (
                _,
                Fact::Client(ClientFact::Recipe {
                    progress: Progress::Done,
                    ..
                }),
            ) => subjects.claims.is_empty(),
            // A client ends its recipes before it reports the expiry that has ended them, so a row would precede its cause.
            (
                _,
                Fact::Client(ClientFact::Recipe {
                    progress: Progress::Failed(_),
                    ..
                }),
            ) => {
                let mut facts = trace.moments[moment].facts.iter();
                !facts.any(|(other, _)| matches!(other.fact, Fact::Client(ClientFact::Expired)))
            }
            (FactKind::Request, fact) => fact.weight() == Weight::Turn,
            // The entry of a request has rows of its own, which name the request.
            (FactKind::Append | FactKind::Commit, _)
                if gist.is_protocol && !subjects.claims.is_empty() =>
            {
                false
            }
            (FactKind::Append | FactKind::Commit | FactKind::Discard, _) => {
                !trace.entries.iter().any(|entry| {
                    entry.is_touched_at(moment)
                        && entry.call.and_then(|call| trace.request_of(call)).is_some()
                })
            }
            // Of the requests that a recipe makes, only those with which it begins to wait are news.
            (FactKind::Answer, Fact::Client(answer)) => {
                answer.sets_watch() && !subjects.is_about_events()
                    || trace.requests.iter().any(|request| {
                        request.is_named_by(fact) == Some(true) && self.is_asked(request)
                    })
            }
            _ => true,
        }
    }

    /// Whether a command has asked for a request, and not a recipe.
    fn is_asked(&self, request: &Request) -> bool {
        (0..self.player.commands_done())
            .any(|place| self.player.as_run().asks_for(place, request.id))
    }

    /// Makes one row of the watches that one change has fired on one znode.
    fn merge_notifications(&self, rows: &mut Vec<Row<'a>>) {
        let trace = self.trace;
        let change = |row: &Row<'_>| {
            let record = trace.moments[row.moment()]
                .fact(FactKind::Notification)
                .filter(|_| row.gist.kind == FactKind::Notification)?;
            let Fact::Client(ClientFact::Notified { event }) = &record.fact else {
                return None;
            };
            Some((
                trace.changes(row.moment()).next()??.id,
                &event.path,
                row.moment() >= self.start,
            ))
        };
        let mut merged: Vec<Row<'a>> = Vec::new();
        for mut row in rows.drain(..) {
            if let Some(own @ (_, path, _)) = change(&row)
                && let Some(earlier) = merged
                    .iter()
                    .rposition(|earlier| change(earlier) == Some(own))
            {
                let earlier = merged.remove(earlier);
                row.moments.splice(..0, earlier.moments);
                row.about.endpoints.extend(earlier.about.endpoints);
                row.about.endpoints.shared_sort();
                row.step = Step::Watches(path);
            }
            merged.push(row);
        }
        *rows = merged;
    }
}
