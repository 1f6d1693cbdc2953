//! The words of each kind of row, and the headline that comes from them.

use super::plain::effect_words;
use super::{Clauses, acts, recipes, writes};
use crate::explain::{Explain, Weight};
use crate::raft::{ElectionReason, RaftFact};
use crate::sentence::{listed, verb};
use crate::sim::deed::Deed;
use crate::sim::{Fact, Record};
use crate::time::Time;
use crate::view::story::record::Fate;
use crate::view::story::record::news::{Detail, Incident};
use crate::view::story::rows::{
    Cause, Group, PhaseRow, Reconnections, RequestRow, Row, Topic, WritesRow,
};
use crate::view::story::{Run, line::about, substance::Substance};
use crate::view::{
    About, Episode, LineView, News, NewsKind, Outcome, RowView, Subject, Tone, sentence,
};
use crate::zab::ZabFact;
use crate::zookeeper::Response;

impl<'a> Run<'a> {
    /// The one pass in which a row gets its words.
    pub(in crate::view::story) fn episode(self, row: &Row<'a>) -> Episode {
        // A recipe's earlier steps are listed as the requests that they were.
        let inner = |inner: &Row<'a>| match (&row.topic, inner.request()) {
            (Topic::Reconnections(_), _) | (_, None) => self.episode(inner).row.line,
            (_, Some(step)) => self.request(inner, step).row.line,
        };
        let mut inside: Vec<_> = row.inside.iter().map(inner).collect();
        let mut episode = match &row.topic {
            Topic::Moments(group) => self.moments(group, row.time),
            Topic::Steps(group) => Episode::of(self.wording().row(group)),
            Topic::Incident(incident) => self.incident(row, incident),
            Topic::Phase(phase) => self.phase(row, phase),
            Topic::Damage(damage) => {
                let (text, why) = self.damage_words(damage);
                let mut view = view_of(row, (text, Some(why)));
                view.line.tone = Tone::Fault;
                Episode::of(view)
            }
            Topic::Command(place, facts) => {
                let actor = acts::actor(!self.executions[*place].is_readers);
                let text = acts::done(actor, &self.commands[*place].command);
                let told = facts.as_ref().map(|facts| self.key_wording().row(facts));
                let mut view = told.unwrap_or_else(|| view_of(row, Clauses::default()));
                view.line.text = text;
                Episode::of(view)
            }
            Topic::Request(request) => self.request(row, request),
            Topic::RecipeStep(step) => {
                let request = self.request(row, step);
                inside.push(request.row.line.clone());
                let previous = row.inside.last().and_then(Row::fact);
                let words = (step.request.recipe.as_ref().zip(row.fact()))
                    .map(|(call, fact)| recipes::step(call, fact, previous));
                let text = format!("{} {}", step.request.id.client, words.unwrap_or_default());
                Episode {
                    row: request.row.saying((text, None)),
                    outcome: Some(Outcome::Answered),
                    ..request
                }
            }
            Topic::Writes(writes) => self.writes(writes),
            Topic::Reconnections(group) => self.reconnections(row, group),
        };
        episode.row.line.why = self.reasons(row, episode.row.line.why.take());
        Episode {
            is_asked: row.is_asked,
            undo: row.undo,
            fact: row.fact().cloned(),
            substance: Substance::of(row),
            inside,
            ..episode
        }
    }

    /// All reasons of a row in their order: how it began, the reason of its own topic, and what it has not led to.
    fn reasons(self, row: &Row<'a>, own: Option<String>) -> Option<String> {
        let own = match own {
            Some(votes) if self.is_won_after_timeout(row) => {
                Some(format!("its election timer ran out, and then {votes}"))
            }
            own => own,
        };
        let unnotified = (!row.unnotified.is_empty()).then(|| {
            let are = verb(row.unnotified.len(), "is", "are");
            let clients = listed(&row.unnotified);
            format!("{clients} {are} not told: a watch fires once")
        });
        let all = own.into_iter().chain(unnotified);
        all.reduce(|earlier, next| format!("{earlier}. {next}"))
    }

    /// A campaign has no row once it is won, so the winner's row says how it began.
    fn is_won_after_timeout(self, row: &Row<'a>) -> bool {
        use ElectionReason::{NoLeader, NoMajority, PreVotes, SilentLeader};
        if let Topic::Moments(group) = &row.topic
            && let Fact::Raft(RaftFact::BecameLeader { .. }) = group.first().fact
            && let Some(campaign) = self.campaign_before(group.first())
            && let Fact::Raft(RaftFact::StoodForElection { reason, .. }) = campaign.fact
        {
            matches!(
                reason,
                SilentLeader { .. } | NoLeader | NoMajority { .. } | PreVotes
            )
        } else {
            false
        }
    }

    /// Rows of [`Self::story`] as episodes, in which the reader's acts can be undone.
    pub(crate) fn episodes_of(self, rows: Vec<RowView>) -> Vec<Episode> {
        let mut unclaimed = self.places_since(rows.first().map_or(Time::MAX, |row| row.line.time));
        let episode = |row: RowView| {
            let line = &row.line;
            let mut acts = self.records_of(line.event).filter(|act| act.who.is_none());
            let act = acts.find(|act| line.who.is_none() && about(act) == line.about);
            let (is_caused, undo) = self.claim(line.event, &mut unclaimed);
            Episode {
                is_asked: is_caused && line.who.is_none(),
                undo,
                fact: act.map(|act| act.fact.clone()),
                ..Episode::of(row)
            }
        };
        rows.into_iter().map(episode).collect()
    }

    fn moments(self, group: &Group<'a>, time: Time) -> Episode {
        let mut row = self.key_wording().row(group);
        row.line.time = time;
        let incident = self.outcomes.incident(group.first());
        let incident = incident.filter(|incident| !incident.has_own_row());
        let news = incident.map(|incident| news(incident, &group.records, &row.line));
        if let Fact::Zab(ZabFact::Established { .. }) = group.first().fact {
            row.line.text.insert_str(0, "broadcast: ");
        }
        Episode {
            news,
            ..Episode::of(row)
        }
    }

    fn phase(self, row: &Row<'a>, phase: &PhaseRow<'a>) -> Episode {
        let mut view = view_of(row, self.phase_words(phase));
        view.line.tone = Tone::Vote;
        if let Some(end) = self.end_of_phase(phase) {
            (view.line.cause, view.line.rule) = (end.cause, self.wording().line(end).rule);
        }
        Episode {
            subject: Subject::Event(row.event, phase.next.begun),
            ..Episode::of(view)
        }
    }

    fn incident(self, row: &Row<'a>, incident: &Incident) -> Episode {
        let (record, wording) = (&incident.record, self.wording());
        let mut view = view_of(row, wording.incident(incident));
        let line = &mut view.line;
        (line.cause, line.rule) = (record.cause, wording.line(record).rule);
        let peer = record.fact.gist().peer;
        (line.about.endpoints).extend(peer.filter(|peer| Some(*peer) != row.who));
        line.tone = match incident.kind() {
            NewsKind::Deleted | NewsKind::Repaired => Tone::Append,
            _ => Tone::Vote,
        };
        Episode {
            news: Some(news(incident, &[record], line)),
            ..Episode::of(view)
        }
    }

    fn request(self, row: &Row<'a>, own: &RequestRow<'a>) -> Episode {
        let (request, answer) = (&own.request, row.fact().and_then(recipes::answer));
        let (client, asked) = (request.id.client, &request.operation.text);
        let mut view = if let Some(answer) = &own.answer {
            self.key_wording().row(answer)
        } else {
            let (verb, result) = match &request.operation.answer {
                Some((_, Ok(text) | Err(text))) => ("gets the answer to", format!(": {text}")),
                None if request.ended.is_some() => ("never gets an answer to", String::new()),
                None if own.is_unsent => ("waits for a connection, to send", String::new()),
                None => ("waits for an answer to", String::new()),
            };
            view_of(row, (format!("{client} {verb} `{asked}`{result}"), None))
        };
        let line = &mut view.line;
        line.time = row.time;
        if let (Some((request, Ok(response))), true) = (answer, own.is_at_commit)
            && let Some(effect) = effect_words(client, request, response)
        {
            line.text = effect;
        }
        if let (Some(judged), Outcome::Stale | Outcome::Violation) = (&request.judged, own.outcome)
        {
            line.why = Some(judged.reason());
        }
        let (key, is_write) = request.operation.key.clone().unzip();
        line.about.znode = match answer {
            // A sequential znode has a longer name than its request.
            Some((_, Ok(Response::Created { path, .. }))) => Some(path.to_string()),
            _ => key.or(line.about.znode.take()),
        };
        Episode {
            subject: Subject::Request(request.id),
            outcome: Some(own.outcome),
            answered: request.answered(),
            is_write: is_write == Some(true),
            ..Episode::of(view)
        }
    }

    fn writes(self, own: &WritesRow<'a>) -> Episode {
        let (world, wording) = (self.world, self.key_wording());
        let actor = wording.actor(own.act);
        let (server, values) = (own.writes[0].server, writes::values(own.writes));
        let fate = writes::fate(world, own.writes, &own.fate, false);
        let clauses = (Deed::writing(&server, &values).told_of(actor), Some(fate));
        let mut row = wording.row(&Group::of(own.act)).saying(clauses);
        row.facts = own.writes.len();
        row.line.about.znode = writes::key(world, own.writes);
        row.line.about.entries = writes::columns(world, own.writes);
        let news = own.decided.map(|time| News {
            time,
            kind: match own.fate {
                Fate::Committed(_) => NewsKind::Committed,
                _ => NewsKind::Lost,
            },
            // The sentence begins with a key, which keeps its case.
            text: format!("{}.", writes::fate(world, own.writes, &own.fate, true)),
        });
        Episode {
            news,
            is_write: true,
            ..Episode::of(row)
        }
    }

    fn reconnections(self, row: &Row<'a>, group: &Reconnections<'a>) -> Episode {
        let first = self.episode(&row.inside[0]).row;
        // The row has the time of its first client.
        let span = group.last.since(row.time).as_millis() + 1;
        let who = listed(&group.clients);
        let clauses = if let Some(cause) = group.loss {
            let why = match cause {
                Cause::Silence => Some(
                    "a client leaves a server that is silent for two thirds of its session timeout"
                        .into(),
                ),
                Cause::LeaderChange => Some(
                    "a server closes its connections when it loses or changes its leader".into(),
                ),
                _ => first.line.why.clone(),
            };
            (
                format!("{who} lose their connections within {span} ms"),
                why,
            )
        } else {
            let rest = "of each other, and continue their sessions";
            (
                format!("{who} reconnect within {span} ms {rest}"),
                first.line.why.clone(),
            )
        };
        let mut view = first.saying(clauses);
        view.line.about.endpoints.clone_from(&group.clients);
        (view.all, view.facts, view.exact) = (group.clients.clone(), row.inside.len(), None);
        Episode::of(view)
    }
}

/// The headline of an incident, from the `line` of its row. It may be shorter than the row, but has no other reason.
fn news(incident: &Incident, records: &[&Record], line: &LineView) -> News {
    let text = match (&incident.detail, &line.why) {
        (Detail::Elected(_), _) | (_, None) => sentence(&line.text),
        (Detail::Expired(session), _) => {
            let expiry = match session.deleted[..] {
                [] => format!("{session} has expired"),
                _ => format!("{session} has expired, and {}", session.deletion()),
            };
            sentence(&format!("{expiry}: the leader {}", session.silence()))
        }
        (_, Some(why)) => sentence(&format!("{}: {why}", line.text)),
    };
    let kind = incident.kind();
    // Deletions that share a row are true from the last one on.
    let record = records.last().filter(|_| kind == NewsKind::Deleted);
    let time = record.map_or(line.time, |last| last.time);
    News { time, kind, text }
}

/// A row that no fact tells.
fn view_of(row: &Row<'_>, (text, why): Clauses) -> RowView {
    let all = Vec::from_iter(row.who);
    let line = LineView {
        event: row.event,
        time: row.time,
        who: row.who,
        tone: Tone::Client,
        text,
        why,
        rule: None,
        weight: Weight::Turn,
        cause: None,
        about: About {
            endpoints: all.clone(),
            ..About::default()
        },
    };
    RowView {
        line,
        all,
        facts: 1,
        exact: None,
    }
}
