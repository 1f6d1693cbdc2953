//! The candidates for the steps of a figure: acts, facts, and what happens to the entries of requests.

use super::super::Player;
use super::super::episodes::request_of;
use super::acts;
use super::subjects::Subjects;
use super::writes::Write;
use crate::client::ClientFact;
use crate::client::recipes::Progress;
use crate::concern::Applied;
use crate::explain::{Explain, Weight};
use crate::gist::{FactKind, Gist};
use crate::ids::{ClientId, Endpoint};
use crate::script::{ClientAction, Command};
use crate::sentence::{About, verb};
use crate::server::ServerFact;
use crate::sim::{Fact, Record, WorldFact};
use crate::sorting::SharedSort;
use crate::view::causes::{Request, Trace};
use crate::view::{List, Memory, fold_story, line_of, plain_line};

/// The most facts that are looked at, before the question and after it. A longer stretch loses its beginning.
const MAX_FACTS: usize = 2_000;

pub(super) struct Row {
    /// Its moments. The row is true from the last one on.
    pub(super) moments: Vec<usize>,
    pub(super) text: String,
    pub(super) why: Option<String>,
    /// A few words for the step's button, if the sentence has a short form.
    pub(super) label: Option<String>,
    /// Its endpoints begin with the one that acts.
    pub(super) about: About,
    pub(super) gist: Gist,
    pub(super) is_turn: bool,
    /// Whether the question or the reader has done it.
    pub(super) is_own: bool,
}

impl Row {
    pub(super) fn moment(&self) -> usize {
        self.moments[self.moments.len() - 1]
    }

    pub(super) fn actor(&self) -> Option<Endpoint> {
        self.about.endpoints.first().copied()
    }
}

/// The first and the last moment at which something changes for a client, or for the file server, which counts as one.
pub(super) fn effects_on_clients(rows: &[Row], is_at_rest: bool) -> Vec<usize> {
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

pub(super) struct Rows<'a> {
    pub(super) player: &'a Player,
    pub(super) trace: &'a Trace,
    /// The first moment of the question.
    pub(super) start: usize,
}

/// The actors of a fact with a verb, or the kind of the fact if no verb fits all of that kind.
fn label(fact: &Fact, gist: &Gist, actors: &[Endpoint]) -> Option<String> {
    let is_replica = matches!(fact, Fact::Raft(_) | Fact::Zab(_));
    let (one, many) = match gist.kind {
        _ if let Some(verbs) = gist.verbs.0 => verbs,
        FactKind::Campaign if is_replica => ("asks for votes", "ask for votes"),
        FactKind::Vote if is_replica => ("votes", "vote"),
        FactKind::Vote => ("agrees", "agree"),
        FactKind::Victory if is_replica => ("wins", "win"),
        FactKind::Victory => ("takes over", "take over"),
        FactKind::Campaign => ("tries a ballot", "try ballots"),
        FactKind::StepDown => ("steps down", "step down"),
        FactKind::Invalidation => ("drops its copy", "drop their copies"),
        FactKind::Refusal if is_replica => ("refuses", "refuse"),
        FactKind::Proposal | FactKind::Append if is_replica => ("appends", "append"),
        FactKind::Commit if is_replica => ("commits", "commit"),
        FactKind::Discard if is_replica => ("drops entries", "drop entries"),
        FactKind::Reply => ("replies", "reply"),
        FactKind::Answer => ("has a result", "have results"),
        FactKind::Notification => ("gets an event", "get an event"),
        FactKind::Request => ("asks", "ask"),
        FactKind::Retry => ("tries again", "try again"),
        FactKind::Status => ("has news", "have news"),
        kind => {
            // These labels have no article, because "A" is also the name of a client.
            let words = match kind {
                FactKind::Loss => "Message lost",
                FactKind::Refusal => "Refusal",
                FactKind::Timeout => "Timeout",
                FactKind::Wait => "Request waits",
                FactKind::Effect => "It takes effect",
                FactKind::Expiry => "Time is up",
                FactKind::Recovery => "Recovery",
                _ => return None,
            };
            return Some(words.to_owned());
        }
    };
    (!actors.is_empty()).then(|| format!("{} {}", List(actors), verb(actors.len(), one, many)))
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

impl Rows<'_> {
    /// All rows in order. `own` are the places of the question's commands, and `usual` the facts to leave out.
    pub(super) fn all(&self, own: &[usize], usual: &[Record], subjects: &Subjects) -> Vec<Row> {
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
    fn acts(&self, own: &[usize]) -> Vec<Row> {
        let (trace, mut all, mut last_call) = (self.trace, Vec::new(), None);
        for (place, deed) in self
            .player
            .branch()
            .deeds
            .iter()
            .enumerate()
            .take(self.player.commands_done())
        {
            let Some(moment) = trace
                .moment_of(deed.last)
                .filter(|moment| *moment >= self.start)
            else {
                continue;
            };
            let (command, is_own) = (&self.player.commands()[place].command, own.contains(&place));
            if let Some(client) = caller(command) {
                let now = Some((client, trace.moments[moment].time));
                let verb = if std::mem::replace(&mut last_call, now) == now {
                    "then calls"
                } else {
                    "calls"
                };
                let text = format!("{client} {verb} `{}`", request_of(command, client));
                all.extend(is_own.then(|| (moment, true, vec![client.into()], (None, text))));
                continue;
            }
            for (record, gist) in &trace.moments[moment].facts {
                if let Fact::Diagnosis(finding) = &record.fact
                    && let Some((server, number)) = finding.direct_write().filter(|_| is_own)
                    && let Some(write) = self.player.world().direct_write(number)
                {
                    let text = format!("{server} is asked for {}", write.assignment);
                    all.push((moment, true, vec![server.into()], (None, text)));
                }
                // A script sets timers and disks to stage what follows, and that is the news.
                if let Fact::World(fact) = &record.fact
                    && gist.kind == FactKind::Act
                    && (is_own || acts::is_fault(fact))
                    && !matches!(fact, WorldFact::AskedWhilePaused { .. })
                {
                    all.push((
                        moment,
                        is_own,
                        line_of(record).about.endpoints,
                        (Some(fact.clone()), fact.what()),
                    ));
                }
            }
        }
        let instants =
            all.chunk_by(|one, next| trace.moments[one.0].time == trace.moments[next.0].time);
        instants
            .map(|group| Row {
                moments: group.iter().map(|(moment, ..)| *moment).collect(),
                text: acts::tell(
                    &group
                        .iter()
                        .map(|(.., act)| act.clone())
                        .collect::<Vec<_>>(),
                ),
                why: None,
                label: acts::label(
                    group
                        .iter()
                        .map(|(_, _, ends, (fact, _))| (ends.first().copied(), fact.as_ref())),
                ),
                about: About {
                    endpoints: group
                        .iter()
                        .flat_map(|(_, _, ends, _)| ends.clone())
                        .collect(),
                    ..About::default()
                },
                gist: FactKind::Act.gist(),
                is_turn: true,
                is_own: group.iter().any(|(_, is_own, ..)| *is_own),
            })
            .collect()
    }

    fn facts(
        &self,
        moments: std::ops::Range<usize>,
        usual: &[Record],
        subjects: &Subjects,
    ) -> Vec<Row> {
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
        let words =
            |record: &Record, _: Option<&Memory<'_>>| (self.player.plain_line(world, record), None);
        let mut rows = Vec::new();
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
        let firsts = fold_story(
            firsts.map(|(_, record)| *record),
            Weight::Quiet,
            usize::MAX,
            None,
            &words,
        );
        for folded in fold_story(others, Weight::Step, usize::MAX, None, &words)
            .into_iter()
            .chain(firsts)
        {
            let (mut line, mut gist) = (folded.row.line, folded.first.fact.gist());
            // A row of several servers has no common reason, so it gives that of the first.
            if let (None, Some(who), FactKind::Refusal | FactKind::Vote) =
                (&line.why, folded.first.who, gist.kind)
            {
                line.why = plain_line(world, folded.first)
                    .why
                    .map(|why| format!("{who}'s reason: {why}"));
            }
            if let Fact::Server(
                ServerFact::SessionSilent { session } | ServerFact::SessionExpired { session },
            ) = &folded.first.fact
            {
                gist.peer = world
                    .clients_by_session()
                    .get(session)
                    .map(|client| (*client).into());
            }
            let moments = [folded.first, folded.last]
                .iter()
                .filter_map(|record| trace.moment_of(record.event))
                .collect::<Vec<_>>();
            if gist.kind == FactKind::Answer && line.why.is_none() {
                line.why = moments
                    .first()
                    .and_then(|moment| self.wait_in_order(*moment));
            }
            rows.push(Row {
                moments,
                label: label(&folded.first.fact, &gist, &folded.row.all),
                text: line.text,
                why: line.why,
                about: line.about,
                gist,
                is_turn: line.weight == Weight::Turn,
                is_own: false,
            });
        }
        rows.retain(|row| row.gist.kind != FactKind::Act);
        rows
    }

    /// Why a read has waited, if ZooKeeper had to answer the client's write or sync first.
    fn wait_in_order(&self, moment: usize) -> Option<String> {
        let read = self
            .trace
            .request_ended_at(moment)
            .filter(|read| read.is_ok() && read.write.is_none())?;
        let before = self
            .trace
            .requests
            .iter()
            .find(|before| read.queues_behind(before))?;
        let world = self.player.world();
        let is_ordered = world.client(read.id.client).is_some()
            && before.write.is_some()
            && before.is_ok()
            && before.ended < read.ended;
        is_ordered.then(|| {
            format!(
                "{} sent this read after `{}`, and a client's requests are answered in their order",
                read.id.client, before.operation.text
            )
        })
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
        (0..self.player.commands_done()).any(|place| self.player.asks_for(place, request.id))
    }

    /// Makes one row of the watches that one change has fired on one znode.
    fn merge_notifications(&self, rows: &mut Vec<Row>) {
        let change = |row: &Row| {
            let record = self.trace.moments[row.moment()]
                .fact(FactKind::Notification)
                .filter(|_| row.gist.kind == FactKind::Notification)?;
            let Fact::Client(ClientFact::Notified { event }) = &record.fact else {
                return None;
            };
            Some((
                self.trace.changes(row.moment()).next()??.id,
                &event.path,
                row.moment() >= self.start,
            ))
        };
        let mut merged: Vec<Row> = Vec::new();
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
                row.label = Some("Watches fire".into());
                row.text = format!(
                    "the watches of {} on {} fire",
                    List(&row.about.endpoints),
                    path.escape_default()
                );
            }
            merged.push(row);
        }
        *rows = merged;
    }
}
