//! The inference on small traces, mostly on the traps of the format.

use std::rc::Rc;

use quorumscope_trace::{Role, Rule, check, read};

use crate::activity::tally;
use crate::files::{Outcome, summary};
use crate::infer::{Known, Standing};
use crate::log::{Grid, loss};
use crate::run::{Run, Scene, Topic};

/// A trace of three servers. A message's id is its place among the lines.
struct Script(Vec<String>);

impl Script {
    /// Server 0 leads term 1, and server 1 has acknowledged so many entries.
    fn with_entries(count: u64) -> Self {
        let mut script = Self(vec![r#"{"raft_trace":1,"servers":[0,1,2]}"#.into()]);
        let vote = script.send(0, 1, 1, r#""vote","last":[0,0]"#);
        script.send(1, 0, 1, &format!(r#""vote_reply","re":{vote},"ok":true"#));
        script.append(
            1,
            &format!(r#""prev":[0,0],"entries":[[1,{count}]],"commit":0"#),
            1,
            true,
        );
        script
    }

    fn event(&mut self, fields: &str) {
        self.0.push(format!(r#"{{"t":0,"e":{fields}}}"#));
    }

    fn send(&mut self, from: u8, to: u8, term: u8, body: &str) -> usize {
        let id = self.0.len();
        self.event(&format!(
            r#""send","id":{id},"from":{from},"to":{to},"term":{term},"type":{body}"#
        ));
        self.event(&format!(r#""recv","id":{id}"#));
        id
    }

    fn append(&mut self, to: u8, fields: &str, reply_term: u8, ok: bool) {
        let id = self.send(0, to, 1, &format!(r#""append",{fields}"#));
        self.send(
            to,
            0,
            reply_term,
            &format!(r#""append_reply","re":{id},"ok":{ok}"#),
        );
    }

    fn run(&self) -> Run {
        let trace = read(self.0.join("\n").as_bytes()).unwrap();
        let report = check(&trace).unwrap();
        let mut run = Run::new(trace, report);
        while run.prepare() {}
        run
    }

    fn server(&self, server: usize) -> Known {
        let run = self.run();
        run.servers_at(run.last_moment())[server]
    }

    fn standing(&self, server: usize) -> (Option<u64>, Option<Role>) {
        let Standing { term, role, .. } = self.server(server).standing;
        (term, role)
    }

    fn log(&self, server: usize) -> [Option<u64>; 3] {
        [1, 2, 3].map(|index| self.server(server).log.term_at(&self.run(), index))
    }
}

#[test]
fn a_late_request_changes_neither_term_nor_role() {
    let mut script = Script::with_entries(3);
    script.send(0, 2, 1, r#""vote","last":[0,0]"#);
    assert_eq!(script.standing(0), (Some(1), Some(Role::Leader)));
    assert_eq!(script.log(0), [Some(1); 3]);
    script.send(0, 2, 2, r#""vote","last":[3,1]"#);
    script.send(0, 2, 1, r#""append","commit":0"#);
    assert_eq!(script.standing(0), (Some(2), Some(Role::Candidate)));
}

#[test]
fn a_reply_with_term_0_shows_a_term_only_if_it_agrees() {
    let mut script = Script::with_entries(3);
    script.append(2, r#""prev":[3,1],"commit":0"#, 0, false);
    assert_eq!(script.standing(2), (None, None));
    script.append(2, r#""commit":0"#, 0, true);
    assert_eq!(script.standing(2), (Some(1), Some(Role::Follower)));
}

#[test]
fn a_heartbeat_keeps_the_log_and_commits_only_up_to_its_prev() {
    let mut script = Script::with_entries(3);
    for prev in ["[2,1]", "[0,0]"] {
        script.append(1, &format!(r#""prev":{prev},"commit":3"#), 1, true);
        assert_eq!((script.log(1), script.server(1).commit), ([Some(1); 3], 2));
    }
}

#[test]
fn a_restarted_server_is_unknown_until_it_speaks() {
    let mut script = Script::with_entries(3);
    script.event(r#""crash","node":1"#);
    script.event(r#""start","node":1"#);
    assert_eq!(script.server(1).standing, Standing::default());
    assert!(script.server(1).log.is_stale);
    script.append(1, r#""prev":[2,1],"commit":0"#, 1, true);
    assert_eq!(script.log(1), [Some(1), Some(1), None]);
}

#[test]
fn an_answered_snapshot_leaves_its_entries_unknown() {
    let mut script = Script::with_entries(3);
    let id = script.send(0, 2, 1, r#""snapshot","last":[3,1]"#);
    script.send(2, 0, 1, &format!(r#""snapshot_reply","re":{id},"ok":true"#));
    assert_eq!((script.log(2), script.server(2).bound), ([None; 3], 3));
}

#[test]
fn a_snapshot_of_another_log_leaves_only_committed_entries_known() {
    let mut script = Script::with_entries(3);
    script.append(1, r#""prev":[3,1],"commit":1"#, 1, true);
    let id = script.send(0, 1, 2, r#""snapshot","last":[3,2]"#);
    script.send(1, 0, 2, &format!(r#""snapshot_reply","re":{id}"#));
    assert_eq!(script.log(1), [Some(1), None, None]);
}

#[test]
fn a_refused_entry_fades_the_log_until_an_append_is_accepted() {
    let mut script = Script::with_entries(3);
    script.append(1, r#""prev":[3,1],"commit":0"#, 1, false);
    assert!(script.server(1).log.is_stale);
    assert_eq!(script.log(1), [Some(1); 3]);
    script.append(1, r#""prev":[1,1],"commit":0"#, 1, true);
    assert!(!script.server(1).log.is_stale);
    assert_eq!(script.log(1), [Some(1), None, None]);
}

#[test]
fn a_lost_entry_keeps_its_column_and_is_marked_only_at_the_line_that_proves_it() {
    let mut script = Script::with_entries(90);
    script.event(r#""crash","node":1"#);
    script.event(r#""start","node":1"#);
    script.send(1, 2, 2, r#""vote","last":[40,1]"#);
    let mut scene = Scene::of_topic(Rc::new(script.run()), 0);
    assert_eq!(Vec::from_iter(Grid::new(&scene, 70.0).indexes), [90]);
    assert_eq!(loss(&scene).map(|(server, _)| server), Some(1));
    scene.moment = scene.step_moments()[0];
    assert_eq!(loss(&scene), None);
}

#[test]
fn a_stretch_counts_only_its_own_messages_and_each_commit_once() {
    let mut script = Script::with_entries(3);
    script.append(1, r#""prev":[3,1],"commit":1"#, 1, true);
    let from = script.0.len() + 1;
    for commit in [1, 2, 2] {
        script.append(2, &format!(r#""prev":[3,1],"commit":{commit}"#), 1, false);
    }
    let to = script.0.len();
    script.send(2, 1, 2, r#""vote","last":[0,0]"#);
    assert_eq!(
        tally(&script.run(), [from, to]).map(|row| row.count),
        [0, 3, 3, 1]
    );
}

#[test]
fn a_stuck_run_opens_where_it_is_stuck_and_is_counted() {
    let trace = read(&include_bytes!("../../../trace/samples/stuck.jsonl")[..]).unwrap();
    let report = check(&trace).unwrap();
    let run = Run::new(trace, report);
    assert!(matches!(run.topics().next(), Some(Topic::Stuck(_))));
    assert_eq!(
        summary(&[
            &Outcome::of(&Ok(run)),
            &Outcome::Clean,
            &Outcome::Unreadable
        ]),
        "0 of 3 break a rule, 1 is stuck, 1 cannot be checked"
    );
}

#[test]
fn an_ok_that_breaks_a_rule_fills_no_log_and_later_lines_show_only_what_they_name() {
    let mut script = Script::with_entries(3);
    script.append(2, r#""prev":[3,1],"commit":0"#, 1, true);
    assert_eq!(script.run().report.findings[0].rule, Rule::ConsistencyCheck);
    assert_eq!(script.log(2), [None; 3]);
    script.append(2, r#""prev":[2,1],"entries":[[1,1]],"commit":0"#, 1, true);
    assert_eq!(script.log(2), [None, Some(1), Some(1)]);
}

#[test]
fn the_log_shows_the_index_of_the_proof_however_high() {
    let high = 1 << 52;
    let mut script = Script::with_entries(high);
    script.append(
        2,
        &format!(r#""prev":[{},1],"commit":0"#, high / 2),
        1,
        true,
    );
    let columns = Grid::new(&Scene::of_topic(Rc::new(script.run()), 0), 400.0).indexes;
    assert_eq!(Vec::from_iter(columns), [high / 2, high]);
}

#[test]
fn seeking_is_exact_on_both_sides_of_a_checkpoint() {
    let mut script = Script::with_entries(1);
    for term in 8..2048 {
        script.event(&format!(
            r#""state","node":2,"term":{term},"role":"follower","last":[0,0],"commit":0"#
        ));
    }
    let run = script.run();
    for moment in [2047, 1023, 1024] {
        let servers = run.servers_at(moment);
        assert_eq!(
            (servers[2].standing.term, servers[1].log.known),
            (Some(moment as u64), 1)
        );
    }
}

#[test]
fn every_rule_leads_to_a_section_of_the_course_that_has_a_figure() {
    let course = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../course");
    for rule in Rule::ALL {
        let (page, anchor) = crate::verdict::figure(rule).0.split_once(".html#").unwrap();
        let mut files = course
            .read_dir()
            .unwrap()
            .map(|entry| entry.unwrap().path());
        let file = files.find(|path| path.to_string_lossy().ends_with(&format!("-{page}.md")));
        let chapter = std::fs::read_to_string(file.unwrap()).unwrap();
        let section = chapter.split("\n## ").find(|section| {
            let heading = section.lines().next().unwrap().rsplit("{#").next().unwrap();
            heading
                .to_lowercase()
                .replace(['.', ':', '}'], "")
                .replace(' ', "-")
                == anchor
        });
        assert!(
            section.is_some_and(|text| text.contains("```quorumscope")),
            "{rule:?}"
        );
    }
}
