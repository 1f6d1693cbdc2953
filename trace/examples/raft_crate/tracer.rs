//! A tracer for the `raft` crate, to copy into a test that runs a whole cluster. It needs only `raft` and `serde_json`.
//!
//! The crate's replies do not name their requests. So send a node's messages after each `step`, before it takes the next.

use std::collections::{BTreeMap, HashMap};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::Write;

use raft::eraftpb::{Entry, Message, MessageType};
use serde_json::{Value, json};

pub(crate) struct Tracer<W> {
    out: W,
    /// The time of the next lines in microseconds. The caller advances it.
    pub(crate) now: u64,
    last_id: u64,
    /// The id, type and term of the message that each node has received last.
    received: HashMap<u64, (u64, MessageType, u64)>,
    /// The value that the trace has shown for each index and term.
    values: HashMap<(u64, u64), String>,
}

impl<W: Write> Tracer<W> {
    pub(crate) fn new(out: W, servers: &[u64]) -> Self {
        let mut tracer = Self {
            out,
            now: 0,
            last_id: 0,
            received: HashMap::new(),
            values: HashMap::new(),
        };
        tracer.write(&json!({"raft_trace": 1, "servers": servers}));
        tracer
    }

    /// Call this before a message leaves, even if it will be lost. The id that it returns must travel with the message.
    pub(crate) fn send(&mut self, message: &Message) -> u64 {
        let mut line = match message.get_msg_type() {
            MessageType::MsgRequestVote => {
                json!({"type": "vote", "last": [message.index, message.log_term]})
            }
            MessageType::MsgAppend | MessageType::MsgHeartbeat => self.append(message),
            MessageType::MsgSnapshot => {
                let last = message.get_snapshot().get_metadata();
                json!({"type": "snapshot", "last": [last.index, last.term]})
            }
            MessageType::MsgRequestVoteResponse
            | MessageType::MsgAppendResponse
            | MessageType::MsgHeartbeatResponse => self.reply(message),
            other => json!({"type": "other", "name": format!("{other:?}")}),
        };
        if line["type"] != "other" {
            line["term"] = message.term.into();
        }
        self.last_id += 1;
        line["id"] = self.last_id.into();
        line["from"] = message.from.into();
        line["to"] = message.to.into();
        self.event("send", line);
        self.last_id
    }

    /// Call this before `RawNode::step`.
    pub(crate) fn receive(&mut self, id: u64, message: &Message) {
        self.received
            .insert(message.to, (id, message.get_msg_type(), message.term));
        self.event("recv", json!({"id": id}));
    }

    pub(crate) fn apply(&mut self, node: u64, entry: &Entry) {
        self.event(
            "apply",
            json!({"node": node, "index": entry.index, "value": value(entry)}),
        );
    }

    /// Writes any event, such as `start`, `crash` or `link`.
    pub(crate) fn event(&mut self, name: &str, mut fields: Value) {
        fields["t"] = self.now.into();
        fields["e"] = name.into();
        self.write(&fields);
    }

    fn append(&mut self, message: &Message) -> Value {
        let runs = message.entries.chunk_by(|one, next| one.term == next.term);
        let runs: Vec<_> = runs.map(|run| (run[0].term, run.len())).collect();
        let mut values = BTreeMap::new();
        for entry in &message.entries {
            if self.values.insert((entry.index, entry.term), value(entry)) != Some(value(entry)) {
                values.insert(entry.index, value(entry));
            }
        }
        let prev = [message.index, message.log_term];
        json!({"type": "append", "prev": prev, "entries": runs, "values": values, "commit": message.commit})
    }

    fn reply(&mut self, message: &Message) -> Value {
        let request = self.received.remove(&message.from);
        let (id, request, term) =
            request.expect("a node sends its reply before it takes the next message");
        // The crate answers a stale leader with a higher term, but without `reject`.
        let ok = !message.reject && message.term <= term;
        let kind = match request {
            MessageType::MsgRequestVote => return json!({"type": "vote_reply", "re": id, "ok": ok}),
            MessageType::MsgSnapshot => "snapshot_reply",
            _ => "append_reply",
        };
        // A follower may confirm its commit index instead of the request's entries.
        json!({"type": kind, "re": id, "ok": ok, "match": if ok { message.index } else { 0 }})
    }

    fn write(&mut self, line: &Value) {
        // A missing line could make the checker accuse a correct server, so a failed write ends the run.
        self.out
            .write_all(format!("{line}\n").as_bytes())
            .expect("the trace can be written");
    }
}

/// A short text as it is, and any other command as its hash.
fn value(entry: &Entry) -> String {
    match str::from_utf8(&entry.data) {
        Ok(text) if text.len() <= 24 => text.into(),
        _ => {
            let mut hasher = DefaultHasher::new();
            entry.data.hash(&mut hasher);
            format!("{:016x}", hasher.finish())
        }
    }
}
