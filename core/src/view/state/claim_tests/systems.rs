//! The state lines of the small systems.

use super::{Case, Claim, check_claims};
use crate::machine::Protocol;
use crate::sim::World;
use crate::systems::{System, paxos_one, two_phase_commit};

const FAULTS: [&str; 8] = [
    "crash S?",
    "pause S?",
    "isolate S?",
    "cut S? S?",
    "cut S? -> S?",
    "restart all",
    "heal all",
    "",
];

fn check(system: System, requests: &[&str], claims: &[Claim]) {
    check_claims(Protocol::Of(system), &[&FAULTS, requests].concat(), claims);
}

impl Case {
    /// The servers whose disks hold this decision about the transaction that the sentence names.
    fn decided(&self, world: &World, commit: bool) -> Vec<String> {
        use two_phase_commit::Record;
        let is_it = |record: &Record| match *record {
            Record::Decided(txn, it) => it == commit && self.says(&txn.to_string()),
            Record::Refused(txn) => !commit && self.says(&txn.to_string()),
            _ => false,
        };
        let servers = world
            .cluster::<two_phase_commit::Server>()
            .servers(|seat| seat.records.iter().any(is_it));
        servers.iter().map(ToString::to_string).collect()
    }

    fn is_never_decided(&self, commit: bool) -> bool {
        !self
            .after("restart all; heal all")
            .reaches(|world| !self.decided(world, commit).is_empty())
    }
}

#[test]
fn lines_about_two_phase_commit_are_true() {
    let requests = [
        "request S1 commit",
        "request S1 commit",
        "request S1 commit",
        "request S? refuse",
    ];
    check(
        System::TwoPhaseCommit,
        &requests,
        &[
            ("No transaction has begun", |c| {
                c.count("S# up and not S# idle") == 0
            }),
            (
                "@, the coordinator, has crashed|@ has crashed|@ have crashed",
                |c| c.now("$0 crashed"),
            ),
            ("@ will vote no", |c| {
                c.now("$0 up") && {
                    let next = c.after("restart all; heal all; request S1 commit");
                    !c.now("S1 idle and not S1 paused") || next.stays("not S1 committed")
                }
            }),
            ("@ is blocked|@ are blocked", |c| {
                c.settled(|c| c.stays("$0 prepared or $0 blocked"))
            }),
            ("@ has voted yes|@ have voted yes", |c| {
                c.now("$0 prepared or $0 blocked")
            }),
            ("has asked whether everybody", |c| c.now("S1 asking")),
            ("and writes that down", |c| c.now("S1 deciding")),
            ("servers have committed|servers have aborted", |c| {
                c.decided(&c.world, c.says("committed")).len() == c.world.nodes().len()
            }),
            ("The decision is to", |c| {
                c.decided(&c.world, c.says("commit")) == c.names[0]
                    && c.is_never_decided(c.says("abort"))
            }),
            ("Nothing has been decided", |c| {
                [true, false]
                    .iter()
                    .all(|it| c.decided(&c.world, *it).is_empty())
            }),
        ],
    );
}

#[test]
fn lines_about_primary_and_backup_are_true() {
    const NONE_SERVES: &str = "not (S1 primary or S1 alone or S2 primary or S2 alone)";
    check(
        System::PrimaryBackup,
        &["request C? buy", "restart all; heal all"],
        &[
            ("@ is the primary, and @ follows", |c| {
                c.now("$0 primary and $1 backup") && !c.is_cut("$0 $1")
            }),
            ("@ both believe", |c| c.now("$0 primary or $0 alone")),
            ("@ serves the clients alone", |c| {
                c.now("$0 alone and not $0 paused")
            }),
            ("@ serves the clients alone. If it dies now", |c| {
                c.after("crash $0").stays("not $1 alone")
            }),
            ("@ is paused", |c| c.now("$0 paused")),
            ("@ has lost contact with @", |c| {
                c.is_cut("$0 $1") || c.now("$1 crashed or $1 paused")
            }),
            ("@ acts as the primary", |c| {
                c.now("$0 primary and not $1 backup")
            }),
            ("@ asks the shared disk|@ ask the shared disk", |c| {
                c.now("$0 claiming")
            }),
            ("@ needs the shared disk|@ need the shared disk", |c| {
                c.now("$0 claiming and not $0 paused") && c.settled(|c| c.stays("not $0 alone"))
            }),
            ("The primary is gone|The two copies start", |c| {
                c.now(NONE_SERVES)
            }),
            ("No copy serves the clients. @", |c| {
                c.now(NONE_SERVES) && c.now("$0 crashed")
            }),
            ("No copy has the state", |c| {
                c.settled(|c| c.after("restart all; heal all").stays(NONE_SERVES))
            }),
            ("@ waits for a ticket|@ wait for a ticket", |c| {
                c.now("$0 waiting")
            }),
            ("A takeover needs its permission", |c| {
                c.settled(|c| {
                    c.now("S1 alone or S2 alone")
                        || c.after("cut S1 S2").stays("not S1 alone and not S2 alone")
                })
            }),
            ("@ cannot reach the shared disk", |c| {
                c.is_cut("$0 S3")
                    && c.settled(|c| {
                        c.now("$0 alone") || c.after("cut S1 S2").stays("not $0 alone")
                    })
            }),
        ],
    );
}

/// The largest number of disks that have accepted one ballot.
fn most_accepts(world: &World) -> usize {
    let cluster = world.cluster::<paxos_one::Server>();
    let records = cluster.seats.iter().flat_map(|seat| seat.records);
    let accepts = records.filter(|it| matches!(it, paxos_one::Record::Accepted(..)));
    accepts
        .map(|it| cluster.servers(|seat| seat.records.contains(it)).len())
        .max()
        .unwrap_or(0)
}

fn is_chosen(world: &World) -> bool {
    most_accepts(world) * 2 > world.nodes().len()
}

#[test]
fn lines_about_paxos_are_true() {
    let requests = [
        "request S? propose-red",
        "request S? propose-green",
        "request S? propose-green",
    ];
    check(
        System::PaxosOne,
        &requests,
        &[
            ("Red is chosen", |c| {
                c.after("restart all; heal all; request S1 propose-blue")
                    .soon("S1 learned and S1 red")
            }),
            ("Green is chosen", |c| {
                c.after("restart all; heal all; request S1 propose-blue")
                    .soon("S1 learned and S1 green")
            }),
            ("No server knows this", |c| c.count("S# learned") == 0),
            ("every server knows it", |c| c.count("not S# learned") == 0),
            ("@ knows this|@ know this", |c| {
                c.now("$0 learned") && c.count("S# learned") == c.names[0].len()
            }),
            ("It is chosen as soon as", |c| {
                most_accepts(&c.world) > 0 && !is_chosen(&c.world)
            }),
            (
                "No server has stored an accepted|No value has been proposed",
                |c| most_accepts(&c.world) == 0,
            ),
            ("@ has proposed|@ proposes", |c| c.now("$0 proposing")),
            ("@ asks for promises|@ ask for promises|@ compete", |c| {
                c.now("$0 up and not $0 learned")
            }),
            ("@ cannot reach a majority", |c| {
                c.count("S# up and not S# paused") > c.names[1].len()
                    && c.names[1].len() * 2 <= c.world.nodes().len()
            }),
            ("No new ballot can succeed now", |c| {
                c.settled(|c| {
                    is_chosen(&c.world) || !c.after("request S1 propose-blue").reaches(is_chosen)
                })
            }),
        ],
    );
}

#[test]
fn lines_about_the_token_ring_are_true() {
    check(
        System::TokenRing,
        &[],
        &[
            ("@ has the token", |c| {
                c.now("$0 holds") && c.count("S# holds") == 1
            }),
            ("The token is on its way", |c| c.count("S# holds") == 0),
        ],
    );
}
