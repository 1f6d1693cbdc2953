//! An operator's ordinary procedures on a healthy cluster. None may raise an alarm, and each must end.

use quorumscope_core::ids::ServerId;
use quorumscope_core::spec::{Ability, Replication};
use quorumscope_core::time::Duration;
use quorumscope_core::view::leader_of;

use super::calm::{self, Failed, PATIENCE, RELIABLE, wait_until};
use super::demands::{insist, wait_for_backtracking};
use crate::dice::{Beside, Dice};
use crate::trial::Trial;

/// How long an operator waits for the last messages and writes before it destroys something.
const PAUSE: Duration = Duration::from_millis(400);

/// How often each client reads while a voter is added.
const READS: u32 = 30;

#[derive(Clone, Copy)]
enum Procedure {
    Replace,
    Retire,
    ReplaceDisk,
    AddDeadServer,
    ShrinkByRestarts,
    RecoverMajority,
    GrowUnderLoad,
}

struct Operator<'a> {
    trial: &'a mut Trial,
    dice: Dice,
    voters: Vec<ServerId>,
}

/// In one run of three under Raft, Zab or etcd: carries out a few procedures, with a write after each.
pub(crate) fn operate(trial: &mut Trial) -> Result<(), Failed> {
    let settings = trial.world.settings();
    let mut dice = Beside::Procedures.dice(settings.seed);
    if settings.protocol.spec().replication == Replication::Own || !dice.percent(33) {
        return Ok(());
    }
    for client in 'A'..='Z' {
        trial.order(&format!("client {client} kill"));
    }
    calm::end_faults(trial);
    calm::gather(trial)?;
    // The sessions of the killed clients end with writes, which a wiped disk must not meet half-way.
    trial.pass(trial.world.settings().tick.fraction(22, 1));
    let voters = (1..=trial.world.servers()).map(ServerId::new).collect();
    let mut operator = Operator {
        trial,
        dice,
        voters,
    };
    operator.write()?;
    for _ in 0..3 {
        if operator.trial.is_safe() {
            operator.carry_out_any()?;
            operator.write()?;
        }
    }
    Ok(())
}

impl Operator<'_> {
    fn carry_out_any(&mut self) -> Result<(), Failed> {
        let mut possible = vec![Procedure::Replace];
        if self.voters.len() > 1 {
            possible.extend([
                Procedure::Retire,
                Procedure::ReplaceDisk,
                Procedure::AddDeadServer,
                Procedure::RecoverMajority,
            ]);
        }
        if self.voters.len() > 2 && self.trial.world.settings().protocol.has(Ability::Epochs) {
            possible.push(Procedure::ShrinkByRestarts);
        }
        if self.trial.world.settings().protocol.runs_raft() {
            possible.push(Procedure::GrowUnderLoad);
        }
        let server = self.dice.one(&self.voters);
        match self.dice.one(&possible) {
            Procedure::Replace => {
                self.add();
                self.change_members()?;
                self.settle()?;
                self.retire(server)
            }
            Procedure::GrowUnderLoad => self.grow_under_load(server),
            Procedure::Retire => self.retire(server),
            Procedure::ReplaceDisk => {
                self.order(&["crash", "wipe", "restart"], server);
                Ok(())
            }
            Procedure::AddDeadServer => {
                let dead = self.add();
                self.order(&["crash"], dead);
                self.trial.order(&format!("reconfigure {}", self.names()));
                self.trial.pass(PAUSE);
                self.retire(dead)
            }
            Procedure::ShrinkByRestarts => {
                self.voters.retain(|voter| *voter != server);
                self.order(&["crash"], server);
                for voter in self.voters.clone() {
                    self.settle()?;
                    self.restart_with_file(voter);
                }
                Ok(())
            }
            Procedure::RecoverMajority => {
                for _ in 0..self.voters.len().div_ceil(2) {
                    let lost = self.dice.one(&self.voters);
                    self.voters.retain(|voter| *voter != lost);
                    self.order(&["crash"], lost);
                }
                for voter in self.voters.clone() {
                    self.trial.pass(PAUSE);
                    self.restart_with_file(voter);
                }
                Ok(())
            }
        }
    }

    /// Adds a voter behind a narrow link, while the voter `distant` is far away and a client keeps reading. As long as
    /// the leader stays, one request must be enough.
    fn grow_under_load(&mut self, distant: ServerId) -> Result<(), Failed> {
        let Some(leader) = leader_of(&self.trial.world) else {
            return Ok(());
        };
        let term_of = |trial: &Trial| trial.world.outline(leader).map(|outline| outline.term);
        let term = term_of(self.trial);
        let new = self.add();
        let latency = 20 + self.dice.below(26);
        let bandwidth = self.dice.one(&[10, 30, 100]);
        let (request, read) = if self.trial.world.settings().protocol.has(Ability::Znodes) {
            (
                format!("reconfigure {}", self.names()),
                "get / linearizable",
            )
        } else {
            (format!("client Y member add {new}"), "get operated")
        };
        calm::steady_network(self.trial);
        if distant != leader {
            self.trial.order(&format!(
                "link {leader} {distant} latency {latency}ms {RELIABLE}"
            ));
        }
        for line in [
            format!("link {leader} {new} bandwidth {bandwidth}kB/s {RELIABLE}"),
            format!("client X open {leader} timeout 2s"),
            format!("client Y open {leader} timeout 2s"),
            request,
        ] {
            self.trial.order(&line);
        }
        for _ in 0..READS {
            self.trial.order(&format!("client X {read}"));
            self.trial.order(&format!("client Y {read}"));
            self.trial.pass(self.dice.span(5_000, 40_000));
        }
        self.trial.order("client X close");
        wait_for_backtracking(self.trial, &[new]);
        let outcome = insist(self.trial, &format!("{new} voter"), PATIENCE * 5);
        if self.trial.world.leads(leader) && term_of(self.trial) == term {
            outcome?;
        }
        self.trial.order("client Y close");
        calm::steady_network(self.trial);
        self.change_members()
    }

    fn order(&mut self, verbs: &[&str], server: ServerId) {
        for verb in verbs {
            self.trial.order(&format!("{verb} {server}"));
        }
    }

    fn names(&self) -> String {
        self.voters
            .iter()
            .map(ServerId::to_string)
            .collect::<Vec<_>>()
            .join(" ")
    }

    fn add(&mut self) -> ServerId {
        let new = ServerId::new(self.trial.world.servers() + 1);
        self.order(&["add"], new);
        self.voters.push(new);
        new
    }

    fn restart_with_file(&mut self, server: ServerId) {
        self.trial
            .order(&format!("configure {server} voters {}", self.names()));
        self.order(&["crash", "restart"], server);
    }

    /// Removes a server and switches it off. It may have died before, and its disk may be erased.
    fn retire(&mut self, server: ServerId) -> Result<(), Failed> {
        let shutdown = &["crash", "wipe"][..if self.dice.percent(70) { 2 } else { 1 }];
        if self.voters.len() > 2 && self.dice.percent(50) {
            self.order(shutdown, server);
        }
        self.voters.retain(|voter| *voter != server);
        self.change_members()?;
        self.order(&["crash"], server);
        self.settle()?;
        self.order(shutdown, server);
        Ok(())
    }

    /// Asks for the voters until a leader has committed them.
    fn change_members(&mut self) -> Result<(), Failed> {
        let deadline = self.trial.world.now() + PATIENCE * 3;
        while self.trial.is_safe() && self.trial.world.now() < deadline {
            let world = &self.trial.world;
            let leader =
                leader_of(world).filter(|leader| world.is_configuration_committed(*leader));
            let members = leader.and_then(|leader| world.configuration_of(leader));
            if members.is_some_and(|now| {
                !now.is_joint() && now.voters() == self.voters && now.learners().is_empty()
            }) {
                return Ok(());
            }
            self.trial.order(&format!("reconfigure {}", self.names()));
            self.trial.pass(Duration::from_millis(100));
        }
        let wanted = (1..=self.trial.world.servers())
            .map(ServerId::new)
            .map(|server| {
                let not = if self.voters.contains(&server) {
                    ""
                } else {
                    "not "
                };
                format!("{not}{server} voter")
            });
        let wanted = wanted.collect::<Vec<_>>().join(" and ");
        wait_until(self.trial, &wanted, PATIENCE)
    }

    /// Waits until no write is under way, such as the end of a lease. A leader would count the acknowledgement of a disk
    /// that has since been wiped, and Raft does not survive that (dissertation §3.8).
    fn settle(&mut self) -> Result<(), Failed> {
        let deadline = self.trial.world.now() + PATIENCE;
        loop {
            self.trial.pass(PAUSE);
            calm::catch_up(self.trial)?;
            let world = &self.trial.world;
            let leader = leader_of(world).and_then(|leader| world.outline(leader));
            let is_writing = leader.is_some_and(|leader| leader.committed < leader.last);
            if !is_writing || !self.trial.is_safe() || world.now() >= deadline {
                return Ok(());
            }
        }
    }

    fn write(&mut self) -> Result<(), Failed> {
        self.settle()?;
        let visit = [
            "client Z open leader".to_owned(),
            format!("client Z servers {}", self.names()),
        ];
        if self.trial.world.settings().protocol.has(Ability::Znodes) {
            calm::serve(self.trial, &visit)?;
        } else {
            calm::ask(
                self.trial,
                &visit,
                "client Z put operated yes",
                calm::SERVED,
            )?;
        }
        self.trial.order("client Z close");
        self.settle()
    }
}
