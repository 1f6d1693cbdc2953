//! The corrections that may change a run of an earlier release. No setting brings such a run back.

use super::Player;
use crate::client::recipes::Kind;
use crate::script::{ClientAction, Command};
use crate::server::Protocol;
use crate::sim::{Node, Settings};
use crate::spec::Ability;
use crate::time::Time;
use crate::zookeeper::ErrorCode;

/// A correction, and the runs that it may change.
struct Correction {
    /// The first behaviour that has it.
    since: u32,
    may_change: fn(&Player) -> bool,
    clause: &'static str,
}

const CORRECTIONS: [Correction; 14] = [
    Correction {
        since: 16,
        may_change: Player::changes_raft,
        clause: "followers now obey Figure 2 when another rule of Raft is changed",
    },
    Correction {
        since: 16,
        may_change: |player| player.world().repeats_packets() && player.has_faulty_links(),
        clause: "the close of a Zab connection now waits at a cut",
    },
    Correction {
        since: 17,
        may_change: Player::disturbs_a_client,
        clause: "sessions and watches now keep their promises when a connection fails",
    },
    Correction {
        since: 17,
        may_change: Player::changes_members_unusually,
        clause: "/zookeeper/config now names the active configuration, and one voter with observers can be reconfigured",
    },
    Correction {
        since: 17,
        may_change: Player::denies_a_recipe,
        clause: "a recipe now works below a znode in which it may create nothing",
    },
    Correction {
        since: 17,
        may_change: Player::tests_a_leaders_majority,
        clause: "check-quorum now counts every answer of a follower",
    },
    Correction {
        since: 17,
        may_change: |player| player.world().settings().raft.lease_reads,
        clause: "a voter now stays loyal under a lease, however it learns of a later term",
    },
    Correction {
        since: 17,
        may_change: Player::changes_raft_members_with_a_hitch,
        clause: "a leader now changes the members by their latest answers, and not while it hands over",
    },
    Correction {
        since: 17,
        may_change: Player::prolongs_a_zab_election,
        clause: "a Zab server now repeats its vote on time, and makes way if its disk is stuck",
    },
    Correction {
        since: 17,
        may_change: |player| {
            let settings = player.world().settings();
            let is_slow = settings.storage >= settings.raft.election_timeout.0;
            player.header().protocol.runs_raft()
                && (is_slow
                    || player.has_command(|command| matches!(command, Command::Disk { .. })))
        },
        clause: "a server whose disk is stuck now makes way for the others",
    },
    Correction {
        since: 17,
        may_change: Player::may_send_snapshots,
        clause: "a leader now keeps the entries after a snapshot that it is sending",
    },
    Correction {
        since: 17,
        may_change: Player::demotes_a_zab_voter,
        clause: "a write behind a reconfiguration no longer waits for the old voters",
    },
    Correction {
        since: 17,
        may_change: Player::coordinates_or_consumes,
        clause: "the recipes coordinate and consume now notice every change",
    },
    Correction {
        since: 17,
        may_change: |player| player.world().past.has_reset_after_crash,
        clause: "the machine of a crashed server now resets a client's connection",
    },
];

#[doc(hidden)]
impl Player {
    /// A clause that names a correction which is newer than `behaviour`, and which may have changed this branch. A
    /// question in Markdown and the choice in a hand-in have no digest, so nothing can tell whether it has.
    pub fn correction_since(&self, behaviour: u32) -> Option<&'static str> {
        let applies = |correction: &&Correction| {
            behaviour < correction.since && (correction.may_change)(self)
        };
        CORRECTIONS
            .iter()
            .find(applies)
            .map(|correction| correction.clause)
    }

    fn has_command(&self, is_meant: fn(&Command) -> bool) -> bool {
        self.commands().iter().any(|timed| is_meant(&timed.command))
    }

    fn changes_raft(&self) -> bool {
        let header = self.header();
        header.protocol.runs_raft()
            && (header.variant().is_some() || !self.world().settings().rules.protect_the_log())
    }

    fn has_faulty_links(&self) -> bool {
        self.world().settings().link.loss_ppm > 0
            || self.has_command(|command| {
                matches!(
                    command,
                    Command::Isolate { .. }
                        | Command::Cut { .. }
                        | Command::Partition { .. }
                        | Command::Link { .. }
                        | Command::Network { .. }
                )
            })
    }

    /// Whether a fault, or hardware that is slower than usual, may have delayed an answer between servers.
    fn hinders_servers(&self) -> bool {
        let settings = self.world().settings();
        let usual = Settings::default();
        let is_slow = settings.link != usual.link
            || settings.storage > usual.storage
            || !settings.disk_bandwidth.is_unlimited();
        is_slow
            || self.has_faulty_links()
            || self.has_command(|command| {
                matches!(
                    command,
                    Command::Crash { .. }
                        | Command::Pause { .. }
                        | Command::Disk { .. }
                        | Command::Drop { .. }
                        | Command::DropKind { .. }
                        | Command::Hold { .. }
                        | Command::Delay { .. }
                )
            })
    }

    /// Whether a Zab election may have reached one of its limits, or may have met the voters of a proposed configuration.
    fn prolongs_a_zab_election(&self) -> bool {
        let settings = self.world().settings();
        let limit = settings.zab.init_time().min(settings.zab.resend.1);
        let is_long = self.world().now().since(Time::ZERO) >= limit;
        let may_change = settings.reconfig
            || self.has_command(|command| matches!(command, Command::Reconfigure { .. }));
        settings.protocol.has(Ability::Epochs) && self.hinders_servers() && (is_long || may_change)
    }

    fn tests_a_leaders_majority(&self) -> bool {
        self.header().protocol.runs_raft()
            && self.world().settings().raft.check_quorum
            && self.hinders_servers()
    }

    /// Whether a change of Raft's members may have met a learner, a transfer or a fault. A client's change is no
    /// command of its own, so every run with other members than at its start counts.
    fn changes_raft_members_with_a_hitch(&self) -> bool {
        let world = self.world();
        let is_asked = self.has_command(|command| matches!(command, Command::Reconfigure { .. }));
        let mut servers = world.nodes().iter().map(Node::id);
        let is_changed = servers.any(|server| {
            world.configuration_of(server) != Some(world.configuration_at_birth(server))
        });
        let has_hitch = self.hinders_servers()
            || self.has_command(|command| match command {
                Command::Reconfigure { learners, .. } => !learners.is_empty(),
                command => matches!(command, Command::Transfer { .. }),
            });
        self.header().protocol.runs_raft() && if is_asked { has_hitch } else { is_changed }
    }

    /// Whether a client of ZooKeeper's service has met a faulty link, has lost a connection, or shares its session.
    fn disturbs_a_client(&self) -> bool {
        let world = self.world();
        let kills = self.has_command(|command| {
            matches!(
                command,
                Command::Client {
                    action: ClientAction::Kill,
                    ..
                }
            )
        });
        let affects_all = self.has_faulty_links() || kills && world.settings().protocol.runs_raft();
        world
            .clients()
            .any(|(_, node)| affects_all || node.process().has_reconnected())
    }

    /// Whether the ensemble has had a single voter among several servers, or members that no transaction may have brought.
    fn changes_members_unusually(&self) -> bool {
        let world = self.world();
        let settings = world.settings();
        let has_one_voter = settings.observers > 0 && settings.observers + 1 == settings.servers;
        let is_changed = self.has_command(|command| {
            matches!(
                command,
                Command::Configure { .. } | Command::Reconfigure { .. }
            )
        });
        let runs_zab = match settings.protocol {
            Protocol::Zab => true,
            Protocol::Raft | Protocol::Of(_) => false,
        };
        let has_crash = self.has_command(|command| matches!(command, Command::Crash { .. }));
        let may_truncate = runs_zab && (has_crash || self.has_faulty_links());
        has_one_voter
            || is_changed && settings.reconfig
            || may_truncate && (is_changed || settings.reconfig)
    }

    fn may_send_snapshots(&self) -> bool {
        let settings = self.world().settings();
        settings.protocol.runs_raft() && settings.raft.snapshot_every > 0 && self.hinders_servers()
    }

    fn demotes_a_zab_voter(&self) -> bool {
        self.header().protocol.has(Ability::Epochs)
            && self.has_command(|command| {
                matches!(command, Command::Reconfigure { learners, .. } if !learners.is_empty())
            })
    }

    fn coordinates_or_consumes(&self) -> bool {
        let clients = self.world().clients();
        let mut recipes = clients.flat_map(|(_, node)| node.process().recipes());
        recipes.any(|recipe| {
            matches!(
                recipe.call().kind,
                Kind::Coordinate | Kind::Consume | Kind::ConsumeUrgent
            )
        })
    }

    fn denies_a_recipe(&self) -> bool {
        self.world().clients().any(|(_, node)| {
            let process = node.process();
            let mut answers = process
                .operations()
                .filter_map(|operation| operation.answer.as_ref());
            process.recipes().next().is_some()
                && answers.any(|(_, reply)| *reply == Err(ErrorCode::NoAuth))
        })
    }
}
