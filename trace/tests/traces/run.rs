//! Writes the trace of servers 0, 1 and 2. A message's id is the number of its line, and a line takes a millisecond.

use quorumscope_trace::{Explanation, ReadError, Report, check, read};
use serde_json::{Value, json};

#[derive(Clone)]
pub(crate) struct Run {
    pub(crate) lines: Vec<Value>,
}

pub(crate) fn judge(bytes: impl AsRef<[u8]>) -> Result<Report, ReadError> {
    check(&read(bytes.as_ref())?)
}

impl Run {
    pub(crate) fn new() -> Self {
        Run {
            lines: vec![json!({"raft_trace": 1, "servers": [0, 1, 2]})],
        }
    }

    /// Server 0 leads term 1, and server 1 has confirmed its entries 1 and 2 in line 8.
    pub(crate) fn replicated() -> Self {
        let mut run = Run::new();
        run.vote([0, 1], 1, [0, 0]).answer(true).arrive();
        run.append([0, 1], 1, [0, 0])
            .with("entries", [[1, 2]])
            .with("values", json!({"2": "x"}));
        run.answer(true).arrive();
        run
    }

    pub(crate) fn event(&mut self, event: Value) -> &mut Self {
        self.lines.push(event);
        self.with("t", 1000 * self.lines.len())
    }

    /// Sets a field of the last line.
    pub(crate) fn with(&mut self, name: &str, value: impl serde::Serialize) -> &mut Self {
        self.lines.last_mut().unwrap()[name] = json!(value);
        self
    }

    pub(crate) fn line(&self) -> usize {
        self.lines.len()
    }

    pub(crate) fn send(&mut self, kind: &str, [from, to]: [u64; 2], term: u64) -> &mut Self {
        self.event(json!({"e": "send", "id": self.line() + 1, "from": from, "to": to, "type": kind, "term": term}))
    }

    pub(crate) fn vote(&mut self, route: [u64; 2], term: u64, last: [u64; 2]) -> &mut Self {
        self.send("vote", route, term).with("last", last)
    }

    pub(crate) fn append(&mut self, route: [u64; 2], term: u64, prev: [u64; 2]) -> &mut Self {
        self.send("append", route, term)
            .with("prev", prev)
            .with("commit", 0)
    }

    pub(crate) fn receive(&mut self, id: usize) -> &mut Self {
        self.event(json!({"e": "recv", "id": id}))
    }

    pub(crate) fn arrive(&mut self) -> &mut Self {
        self.receive(self.line())
    }

    pub(crate) fn reply(&mut self, id: usize, ok: bool) -> &mut Self {
        let request = &self.lines[id - 1];
        let [from, to, term] = ["from", "to", "term"].map(|name| request[name].as_u64().unwrap());
        let kind = format!("{}_reply", request["type"].as_str().unwrap());
        self.send(&kind, [to, from], term)
            .with("re", id)
            .with("ok", ok)
    }

    /// Delivers the request of the last line, and sends the reply.
    pub(crate) fn answer(&mut self, ok: bool) -> &mut Self {
        let id = self.line();
        self.arrive().reply(id, ok)
    }

    pub(crate) fn restart(&mut self, node: u64) -> &mut Self {
        self.event(json!({"e": "crash", "node": node}))
            .event(json!({"e": "start", "node": node}))
    }

    pub(crate) fn apply(&mut self, node: u64, index: u64, value: &str) -> &mut Self {
        self.event(json!({"e": "apply", "node": node, "index": index, "value": value}))
    }

    pub(crate) fn state(&mut self, node: u64, term: u64, last: [u64; 2]) -> &mut Self {
        self.event(json!({"e": "state", "node": node, "term": term, "role": "follower", "last": last, "commit": 0}))
    }

    pub(crate) fn text(&self) -> String {
        self.lines
            .iter()
            .map(|line| line.to_string() + "\n")
            .collect()
    }

    #[track_caller]
    pub(crate) fn is_clean(&self) -> Report {
        let report = judge(self.text()).unwrap();
        assert!(report.findings.is_empty(), "{:#?}", report.findings);
        report
    }

    /// Asserts that the last line is the first bad one, and that the proof cites these lines before it.
    #[track_caller]
    pub(crate) fn breaks(&self, rule: &str, proof: &[usize], words: &str) -> Explanation {
        let mut findings = judge(self.text()).unwrap().findings;
        let found: Vec<_> = findings
            .iter()
            .map(|finding| (finding.rule.name(), finding.line))
            .collect();
        assert_eq!(found, [(rule, self.line())]);
        let explanation = findings.remove(0).explanation;
        let lines: Vec<_> = explanation.steps.iter().map(|step| step.line).collect();
        assert_eq!(lines, [proof, &[self.line()]].concat(), "{explanation:#?}");
        assert!(
            explanation.headline.contains(words) || explanation.advice.contains(words),
            "{explanation:#?}"
        );
        explanation
    }

    #[track_caller]
    pub(crate) fn is_refused(&self, start: &str) {
        let error = judge(self.text()).unwrap_err().to_string();
        assert!(error.starts_with(start), "{error}");
    }
}
