//! Tells a run that a search has found, as a list of steps.

use super::switches::correction;
use super::trial::{deadline, is_whole, with_correct_rules, works};
use crate::explain::Explain;
use crate::gist::FactKind;
use crate::history::{Attempt, Player};
use crate::raft::Harm;
use crate::script::Script;
use crate::server::ServerFact;
use crate::sim::{Fact, Record};
use crate::time::Time;
use crate::view::{Scope, leader_of, line_of, sentence};

/// What happens in a run of Raft, and how it ends.
#[doc(hidden)]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Account {
    /// The last step is the outcome.
    pub steps: Vec<AccountStep>,
    pub harm: Option<Harm>,
    pub end: Time,
}

#[doc(hidden)]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AccountStep {
    pub time: Time,
    pub text: String,
    /// Whether correct Raft would have acted differently here.
    pub is_deviation: bool,
}

impl Account {
    /// Runs a script of timed acts to its first violation, or for as long as a search waits for progress.
    pub fn of(script: &Script) -> Option<Self> {
        let mut player = Player::open(&script.to_string()).ok()?;
        let limit = deadline(script);
        let violation =
            |player: &Player| player.view(&Scope::default()).violations.into_iter().next();
        // The player also stops once at the end of the script.
        for _ in 0..2 {
            if violation(&player).is_none() {
                player.advance(limit.since(player.now()));
            }
        }
        let (world, end) = (player.world(), player.now());
        let whole = "All servers run and the network is whole, but";
        let (harm, text) = match (violation(&player), leader_of(world)) {
            (Some(violation), _) => (Some(Harm::Unsafe), sentence(&violation.what)),
            _ if works(world) || !is_whole(world) => {
                (None, "No invariant has been violated.".into())
            }
            (None, Some(leader)) => (
                Some(Harm::Stuck),
                format!("{whole} {leader} still has not committed its last entry."),
            ),
            (None, None) => (
                Some(Harm::Stuck),
                format!("{whole} there is still no leader."),
            ),
        };
        let mut steps = steps(&player);
        steps.push(AccountStep {
            time: end,
            text,
            is_deviation: false,
        });
        Some(Self { steps, harm, end })
    }

    /// The same run under the correct rules, without the acts that are impossible there.
    pub fn control(script: &Script) -> Script {
        let mut control = with_correct_rules(script.clone());
        while let Some(mut attempt) = Attempt::new(control.clone(), Time::MAX) {
            while attempt.failures().is_empty() && attempt.go_on(1).is_none() {}
            let refused = attempt.failures().first().map(|failure| failure.line);
            match control
                .steps
                .iter()
                .position(|step| Some(step.line) == refused)
            {
                Some(place) => control.steps.remove(place),
                None => break,
            };
        }
        control
    }
}

fn steps(player: &Player) -> Vec<AccountStep> {
    let mut records = Vec::new();
    player.tell_after(None, |record| records.push(record.clone()));
    let settings = player.world().settings();
    let correction =
        |place: usize| correction(&settings.rules, &records[place], &records[place + 1..]);
    let deviates = |place: usize| {
        matches!(records[place].fact, Fact::Server(ServerFact::Deviated(_)))
            || correction(place).is_some()
    };
    let climax = (0..records.len())
        .rfind(|place| deviates(*place))
        .map_or(player.now(), |place| records[place].time);
    let (_, timeout) = settings.raft.election_timeout;
    let is_news = |record: &Record| match record.fact.gist().kind {
        // Earlier elections are told only by their winners.
        FactKind::Campaign | FactKind::Vote => climax <= record.time + timeout,
        FactKind::Act
        | FactKind::Victory
        | FactKind::Commit
        | FactKind::Discard
        | FactKind::Answer => true,
        _ => false,
    };
    let step = |(place, record): (usize, &Record)| {
        // Only an act has no actor of its own, and only an act is told in plain words.
        let text = match record.who {
            None => player.as_run().key_wording().line(record).text,
            Some(_) => line_of(record).text,
        };
        let remark = correction(place).map(|right| format!(". Correct Raft would {right}"));
        AccountStep {
            time: record.time,
            text: sentence(&format!("{text}{}", remark.unwrap_or_default())),
            is_deviation: deviates(place),
        }
    };
    records
        .iter()
        .enumerate()
        .filter(|(place, record)| is_news(record) || deviates(*place))
        .map(step)
        .collect()
}
