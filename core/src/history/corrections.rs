//! The corrections that may change a run of an earlier release. No setting brings such a run back.

use super::Player;
use crate::script::{ClientAction, Command};
use crate::server::Protocol;
use crate::zookeeper::ErrorCode;

/// A correction, and the runs that it may change.
struct Correction {
    /// The first behaviour that has it.
    since: u32,
    may_change: fn(&Player) -> bool,
    clause: &'static str,
}

const CORRECTIONS: [Correction; 5] = [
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
];

impl Player {
    /// A clause that names a correction which is newer than `behaviour`, and which may have changed this branch. A
    /// question in Markdown and the choice in a hand-in have no digest, so nothing can tell whether it has.
    #[doc(hidden)]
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
