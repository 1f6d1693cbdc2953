//! The words for one line.

use crate::model::Answer;
use crate::{Body, EventKind, Line, Message, Position, Role, Step, Trace};

impl Trace {
    /// Says what the event at a line reports.
    pub fn describe(&self, line: Line) -> Step {
        let event = self
            .events
            .get(self.event_at(line))
            .filter(|event| event.line == line);
        let Some(event) = event else {
            return Step {
                line,
                text: "This line holds no event.".into(),
                label: String::new(),
            };
        };
        let (predicate, label) = match &event.kind {
            EventKind::Send(message) => self.sending(&self.messages[*message]),
            EventKind::Receive(message) => self.receiving(&self.messages[*message], line),
            EventKind::Start(_) => ("starts".into(), "starts".into()),
            EventKind::Crash(_) => ("crashes".into(), "crashes".into()),
            EventKind::Apply { index, value, .. } => (
                format!("applies {} at index {index}", quoted(value)),
                format!("applies index {index}"),
            ),
            EventKind::Link { to, up, .. } => {
                let (verb, state) = if *up {
                    ("can", "up")
                } else {
                    ("cannot", "down")
                };
                let to = self.servers[*to];
                (
                    format!("{verb} reach server {to} now"),
                    format!("link to {to} {state}"),
                )
            }
            EventKind::State {
                term,
                role,
                last,
                commit,
                ..
            } => {
                let role = match role {
                    Role::Follower => "follower",
                    Role::Candidate => "candidate",
                    Role::Leader => "leader",
                };
                (
                    format!(
                        "reports that it is a {role} in term {term}, with commit index {commit}. Its log {}",
                        ending(*last)
                    ),
                    format!("term {term}, last index {}", last.index),
                )
            }
        };
        let text = format!("Server {} {predicate}.", self.servers[self.actor(event)]);
        Step { line, text, label }
    }

    fn sending(&self, message: &Message) -> (String, String) {
        if let Some(answer) = self.answer(message) {
            return self.answering(answer);
        }
        let (to, term, content) = (self.servers[message.to], message.term, content(message));
        let predicate = match message.body {
            Body::Vote { .. } => format!("asks server {to} for its vote in term {term}"),
            Body::Other { .. } => format!("sends {content} to server {to}"),
            _ => format!("sends {content} to server {to} in term {term}"),
        };
        (predicate + &details(message), request_label(message))
    }

    fn answering(&self, answer: Answer) -> (String, String) {
        let Answer {
            request,
            reply,
            reach,
            ..
        } = answer;
        let (to, term) = (self.servers[reply.to], request.term);
        let subject = format!("{} that server {to} sent in term {term}", content(request));
        let (predicate, label) = match (answer.is_vote(), answer.is_positive) {
            (true, true) => (
                format!("grants its vote to server {to} in term {term}"),
                format!("votes for {to}"),
            ),
            (true, false) => (
                format!("refuses to vote for server {to} in term {term}"),
                "refuses its vote".into(),
            ),
            _ if matches!(reply.body, Body::Reply { ok: None, .. }) => {
                (format!("answers {subject}"), "answers".into())
            }
            (false, true) if reach == 0 => (format!("accepts {subject}"), "accepts".into()),
            (false, true) => (
                format!("accepts {subject}, and so confirms the log up to entry {reach}"),
                format!("confirms up to {reach}"),
            ),
            (false, false) => (format!("refuses {subject}"), "refuses".into()),
        };
        if reply.term == term || reply.term == 0 {
            (predicate, label)
        } else {
            (
                format!("{predicate}. The reply carries term {}", reply.term),
                label,
            )
        }
    }

    fn receiving(&self, message: &Message, line: Line) -> (String, String) {
        let from = self.servers[message.from];
        let verb = if message.received == Some(line) {
            "receives"
        } else {
            "again receives"
        };
        let Some(answer) = self.answer(message) else {
            let term = match message.body {
                Body::Other { .. } => String::new(),
                _ => format!(", sent in term {}", message.term),
            };
            let predicate = format!(
                "{verb} {} from server {from}{term}{}",
                content(message),
                details(message)
            );
            return (predicate, request_label(message));
        };
        let term = answer.request.term;
        let news = match (answer.is_vote(), answer.is_positive) {
            (true, true) => format!("vote for term {term}"),
            (true, false) => format!("refusal to vote in term {term}"),
            (false, true) if answer.reach == 0 => format!("acceptance of a request of term {term}"),
            (false, true) => format!(
                "confirmation up to entry {}, for a request of term {term}",
                answer.reach
            ),
            (false, false) => format!("refusal of a request of term {term}"),
        };
        let higher =
            (message.term > term).then(|| format!(". The reply carries term {}", message.term));
        (
            format!(
                "{verb} server {from}'s {news}{}",
                higher.unwrap_or_default()
            ),
            self.answering(answer).1,
        )
    }
}

/// A request as the object of a sentence.
pub(super) fn content(request: &Message) -> String {
    let end = request.body.end();
    match &request.body {
        Body::Vote { .. } => "a vote request".into(),
        Body::Append { prev, .. } => match end.index - prev.index {
            0 => "a heartbeat".into(),
            1 => format!("entry {}", end.index),
            _ => format!("entries {} to {}", prev.index + 1, end.index),
        },
        Body::Snapshot { .. } => "a snapshot".into(),
        Body::Reply { .. } => "a reply".into(),
        Body::Other { name } => quoted(name),
    }
}

/// The rest of a request's fields, under the names of the paper's Figure 2.
fn details(request: &Message) -> String {
    match request.body {
        Body::Vote { last } => format!(". The candidate's log {}", ending(last)),
        Body::Snapshot { last } => format!(". The snapshot {}", ending(last)),
        Body::Append {
            prev: Position { index: 0, .. },
            commit,
            ..
        } => format!(" (leaderCommit {commit})"),
        Body::Append { prev, commit, .. } => {
            format!(
                " (prevLogIndex {}, prevLogTerm {}, leaderCommit {commit})",
                prev.index, prev.term
            )
        }
        Body::Reply { .. } | Body::Other { .. } => String::new(),
    }
}

fn request_label(request: &Message) -> String {
    match request.body {
        Body::Vote { .. } => "asks for a vote".into(),
        _ => content(request),
    }
}

pub(super) fn entry(position: Position) -> String {
    format!("entry {} of term {}", position.index, position.term)
}

/// Completes "its log …".
pub(super) fn ending(last: Position) -> String {
    match last.index {
        0 => "is empty".into(),
        _ => format!("ends at {}", entry(last)),
    }
}

/// Text from the trace, shortened in its middle, and without characters that could steer a terminal.
pub(super) fn quoted(text: &str) -> String {
    const KEPT: usize = 20;
    match (
        text.char_indices().nth(KEPT),
        text.char_indices().nth_back(KEPT),
    ) {
        (Some((head, _)), Some((tail, _))) if head < tail => {
            format!("{:?}", [&text[..head], &text[tail..]].join("…"))
        }
        _ => format!("{text:?}"),
    }
}

/// Two different commands, shortened so that they still differ.
pub(super) fn quoted_pair(texts: [&str; 2]) -> [String; 2] {
    const CONTEXT: usize = 12;
    let quotes = texts.map(quoted);
    if quotes[0] != quotes[1] {
        return quotes;
    }
    let pairs = texts[0].chars().zip(texts[1].chars());
    let shared = pairs.take_while(|(left, right)| left == right).count();
    texts.map(|text| {
        let rest = text.chars().skip(shared.saturating_sub(CONTEXT));
        quoted(&std::iter::once('…').chain(rest).collect::<String>())
    })
}
