//! The weaknesses that the real systems have, too. A run is excused only if it shows the very cause, and only for a
//! demand that this cause explains.

use std::fmt;

use quorumscope_core::ids::{Endpoint, ServerId};
use quorumscope_core::raft::PreVote;
use quorumscope_core::server::ServerRole;
use quorumscope_core::sim::{Disk, World};
use quorumscope_core::spec::Ability;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::leader_of;
use serde::{Deserialize, Serialize};

use super::calm::PATIENCE;
use super::demands::probed_index;
use crate::faults::lasting::Majority;
use crate::trial::Trial;

/// A server that draws the others away so often within [`PATIENCE`] disrupts them. Once or twice is an election.
const REPEATEDLY: usize = 5;

/// A link or a disk that takes so long is slower than every timeout.
const HOPELESS: Duration = Duration::from_secs(2);

/// Why a run may fail a demand. Stored results name these causes, so each name must stay readable.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Excuse {
    /// Under Raft, a server keeps raising the term: one with a faulty link and without pre-vote, or a removed server that
    /// nobody ignores (dissertation §9.6, §4.2.3).
    DisruptiveServer,
    /// Under Raft without check-quorum, a leader that hears no majority keeps its followers from electing another
    /// (dissertation §6.2).
    DeafLeader,
    /// The leader's majority needs a very slow disk. That is no reason to step down (etcd/raft's `MsgCheckQuorum`;
    /// ZooKeeper's `Leader.lead`).
    SlowQuorum,
    /// Under Zab, the servers keep voting for a candidate that some of them cannot reach.
    UnreachableCandidate,
    /// Under Zab, a new configuration has no quorum without a server that still observes.
    ObserverInQuorum,
    /// A change of members that was under way has left the sound servers without a majority.
    MembersChanged,
    /// The cluster recovered only when its clients stopped, because their retries came faster than its commits.
    Overload,
    /// A client lost a session that was shorter than the run's settings need.
    ShortSession,
    /// A client lost its session, because its server failed before it had reported the client's last message.
    UnreportedPing,
    /// A client lost its session when its server failed and the leader stayed, because it met a silent server before a sound one.
    SilentServers,
    /// A client lost its session when its server failed, because many servers without a leader refused it in a row.
    RefusingServers,
    /// A client lost its session or lease while a round trip took most of an election timeout.
    SlowLinks,
    /// An etcd client gave its lease up, because no leader had renewed the lease for its time to live.
    LeaseNotRenewed,
    /// An etcd client that sends no requests stayed at a member without a leader, where its watch is silent.
    SilentWatch,
}

/// The kinds of demands that different causes explain.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Demand {
    /// A leader is elected, and stays.
    Leader,
    /// Something happens that needs a commit: a write, a handshake, or the end of a session.
    Commit,
    /// A client keeps its session, gets an event that its server has, or is sent away by a server without a majority.
    /// No standstill explains a failure of these.
    Promise,
}

impl Excuse {
    /// Whether a standstill with this cause explains that a demand has failed.
    const fn explains(self, demand: Demand) -> bool {
        match demand {
            Demand::Leader => !matches!(self, Self::SlowQuorum | Self::ObserverInQuorum),
            Demand::Commit => true,
            Demand::Promise => false,
        }
    }
}

/// A clause that can follow "because".
impl fmt::Display for Excuse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::DisruptiveServer => "a removed or badly connected server kept deposing leaders",
            Self::DeafLeader => {
                "a leader without check-quorum kept its followers but heard no majority"
            }
            Self::SlowQuorum => "the leader's majority needed a very slow disk",
            Self::UnreachableCandidate => {
                "servers kept voting for a candidate that some could not reach"
            }
            Self::ObserverInQuorum => "a quorum of the new voters needed an observer",
            Self::MembersChanged => "a change of members left the sound servers without a majority",
            Self::Overload => "the retries of clients overloaded the cluster",
            Self::ShortSession => "a client's session was too short for the run's settings",
            Self::UnreportedPing => "a server failed before it reported its client's last ping",
            Self::SilentServers => "a client left a faulty server and then tried a silent one",
            Self::RefusingServers => "a client left a faulty server and was refused by many others",
            Self::SilentWatch => "an idle client's watch stayed at a member without a leader",
            Self::SlowLinks => "slow links cost a client its session or lease",
            Self::LeaseNotRenewed => "no leader could renew a lease within its time to live",
        })
    }
}

/// The record of which servers have drawn others into their elections.
#[derive(Default)]
pub(crate) struct Elections {
    seen: Vec<Seen>,
    draws: Vec<Draw>,
}

/// What a server was like after its last event.
#[derive(Clone, Copy, Default)]
struct Seen {
    term: u64,
    /// Under Zab: its round, and the candidate of its vote.
    vote: Option<(u64, ServerId)>,
    /// The server whose campaign has brought it into its term, perhaps through others.
    origin: Option<ServerId>,
}

/// `follower` has adopted a term that `candidate` began, or under Zab has voted for `candidate` in a new round.
struct Draw {
    at: Time,
    candidate: ServerId,
    follower: ServerId,
    /// The server whose message has told the follower.
    sender: Option<ServerId>,
    /// Whether the candidate was no voter in the follower's configuration.
    is_outsider: bool,
    /// Whether that configuration names the candidate, as a voter or a learner. Servers ignore no such member.
    is_member: bool,
    /// Whether a newer configuration than the follower's has removed the candidate.
    is_removed_unawares: bool,
}

impl Elections {
    /// Takes note of what an event has done to `server`.
    pub(crate) fn note(&mut self, world: &World, server: ServerId) {
        let Some(outline) = world.outline(server) else {
            return;
        };
        self.seen.resize(world.nodes().len(), Seen::default());
        let before = self.seen[server.position()];
        let has_risen = before.term < outline.term;
        let sender = match world.arrived().map(|message| message.from) {
            Some(Endpoint::Server(sender)) => Some(sender),
            _ => None,
        };
        let origin = match sender {
            _ if !has_risen => before.origin,
            Some(sender) if outline.role == ServerRole::Follower => {
                self.seen[sender.position()].origin
            }
            _ => Some(server),
        };
        let replica = world.server(server).and_then(|server| server.zab());
        let vote = replica.and_then(|replica| Some((replica.round(), replica.vote()?.leader)));
        self.seen[server.position()] = Seen {
            term: outline.term,
            vote,
            origin,
        };
        let candidate = if world.settings().protocol.has(Ability::Epochs) {
            let new_vote = vote.filter(|_| vote != before.vote);
            new_vote.map(|(_, candidate)| candidate)
        } else {
            origin.filter(|_| has_risen)
        };
        if let Some(candidate) = candidate.filter(|candidate| *candidate != server) {
            let members = world.configuration_of(server);
            let members = members.as_ref();
            self.draws.push(Draw {
                at: world.now(),
                candidate,
                follower: server,
                sender,
                is_outsider: members.is_some_and(|members| !members.is_voter(candidate)),
                is_member: members.is_some_and(|members| members.contains(candidate)),
                is_removed_unawares: members.is_some_and(|members| members.contains(candidate))
                    && is_removed(world, candidate),
            });
        }
    }

    /// Whether some one server has lately been drawn away again and again, by draws that count.
    fn are_repeated(&self, now: Time, counts: impl Fn(&Draw) -> bool) -> bool {
        self.most_draws(now, counts) >= REPEATEDLY
    }

    /// How often the most affected server has been drawn away within [`PATIENCE`], by draws that count.
    fn most_draws(&self, now: Time, counts: impl Fn(&Draw) -> bool) -> usize {
        let recent = self.draws.iter().rev();
        let recent = recent.take_while(|draw| now.since(draw.at) <= PATIENCE);
        let mut times = vec![0; self.seen.len()];
        for draw in recent.filter(|draw| counts(draw)) {
            times[draw.follower.position()] += 1;
        }
        times.into_iter().max().unwrap_or(0)
    }
}

/// Whether Figure 2 of the Raft paper keeps the cluster from recovering. Unless voters ignore it, a server outside the
/// configuration deposes every leader (dissertation §4.2.3). Each new leader then walks back from its last entry.
pub(crate) fn outsider_prevents_repair(trial: &Trial) -> bool {
    let raft = trial.world.settings().raft;
    let is_heeded = |draw: &Draw| {
        draw.is_outsider && heeds_outsiders(&trial.world)
            || draw.is_removed_unawares && !raft.check_quorum
    };
    !raft.algorithm.fast_backtracking
        && (trial.elections).are_repeated(trial.world.now(), is_heeded)
}

/// Whether servers that hear a leader adopt the term of a removed server.
pub(super) fn heeds_outsiders(world: &World) -> bool {
    let settings = world.settings();
    settings.protocol.runs_raft() && !settings.raft.check_quorum && !settings.raft.ignore_outsiders
}

/// The known weakness of the protocol that keeps a sound majority from meeting a demand.
pub(crate) fn standstill(trial: &Trial, majority: &Majority, demand: Demand) -> Option<Excuse> {
    let world = &trial.world;
    let mut causes = Vec::new();
    if world.settings().protocol.has(Ability::Epochs) {
        let is_misled = keeps_electing_unreachable_server(trial, majority);
        causes.extend(is_misled.then_some(Excuse::UnreachableCandidate));
        causes.extend(waits_for_observer(world).then_some(Excuse::ObserverInQuorum));
    } else {
        causes.extend(keeps_being_deposed(trial, majority).then_some(Excuse::DisruptiveServer));
    }
    causes.extend(follows_powerless_leader(world, majority));
    causes.into_iter().find(|cause| cause.explains(demand))
}

/// Whether a change of members, which has taken the majority from the sound servers, explains that a demand has failed.
pub(crate) fn is_outvoted(world: &World, majority: &Majority, demand: Demand) -> bool {
    Excuse::MembersChanged.explains(demand) && !majority.decides(world)
}

/// Under Raft: a server keeps raising the term. Only pre-votes (dissertation §9.6) prevent that in a member with a faulty link.
/// Such a member may hear no leader, and then also passes on the terms of a removed server that the others ignore (§4.2.3).
fn keeps_being_deposed(trial: &Trial, majority: &Majority) -> bool {
    let raft = trial.world.settings().raft;
    let is_guarded = match raft.pre_vote {
        PreVote::Off => false,
        PreVote::On => raft.check_quorum,
        PreVote::Strict => true,
    };
    let has_faulty_link = |server| {
        let mut others = majority.sound.iter().chain(&majority.faulty);
        majority.faulty.contains(&server)
            && others.any(|other| !are_linked(&trial.world, server, *other))
    };
    // In Figure 2, each new leader walks back from its last entry, so rare disruptions can keep a long log from being repaired.
    let is_repaired_slowly = |server: &&ServerId| {
        !raft.algorithm.fast_backtracking && keeps_backtracking(&trial.world, **server)
    };
    let lagging: Vec<_> = majority.sound.iter().filter(is_repaired_slowly).collect();
    // Until that repair ends, the follower lacks the entry that removes a server, and so cannot ignore that server (§4.2.3).
    let heeds_removed = |draw: &Draw| {
        !raft.check_quorum && lagging.contains(&&draw.follower) && draw.is_removed_unawares
    };
    let disrupts = |draw: &Draw| {
        majority.sound.contains(&draw.follower)
            && if draw.is_outsider {
                heeds_outsiders(&trial.world)
                    || draw.is_member && has_faulty_link(draw.candidate)
                    || (draw.sender)
                        .is_some_and(|sender| sender != draw.candidate && has_faulty_link(sender))
            } else {
                has_faulty_link(draw.candidate) || heeds_removed(draw)
            }
    };
    let needed = if lagging.is_empty() { REPEATEDLY } else { 2 };
    !is_guarded && trial.elections.most_draws(trial.world.now(), disrupts) >= needed
}

/// Whether the newest configuration among the running servers of Raft leaves a server out.
fn is_removed(world: &World, server: ServerId) -> bool {
    let replicas = (world.nodes().iter()).filter_map(|node| world.server(node.id())?.raft());
    let newest = replicas.max_by_key(|replica| replica.configured_at());
    newest.is_some_and(|replica| !replica.configuration().contains(server))
}

/// Whether leaders lower `nextIndex` for a follower again and again, in a copy of the world that runs on for two seconds.
/// Every new leader probes, and a sound repair takes a step or two.
fn keeps_backtracking(world: &World, follower: ServerId) -> bool {
    let mut copy = world.clone();
    let end = copy.now() + Duration::from_secs(2);
    let mut before = probed_index(&copy, follower);
    let mut steps = 0;
    while copy.step_until(end).is_some() {
        let after = probed_index(&copy, follower);
        steps += usize::from(after.is_some() && after < before);
        before = after;
    }
    steps >= REPEATEDLY
}

/// Under Zab: every server adopts the best vote that it hears, even if some of the servers that the candidate needs are
/// cut off from it (`FastLeaderElection.totalOrderPredicate`; `claim-connected-majority-can-lack-a-leader.scope`).
fn keeps_electing_unreachable_server(trial: &Trial, majority: &Majority) -> bool {
    let world = &trial.world;
    let misleads = |draw: &Draw| {
        let mut sound = majority.sound.iter();
        majority.sound.contains(&draw.follower)
            && sound.any(|server| !are_linked(world, *server, draw.candidate))
    };
    trial.elections.are_repeated(world.now(), misleads)
}

/// Under Zab: the oldest proposal lacks a quorum of the new voters, and would have one if the observers among them
/// acknowledged it. The leader counts their pings meanwhile (`Leader.lead`; `zab-observer-swap-stops-commits.scope`).
fn waits_for_observer(world: &World) -> bool {
    let replicas = world.nodes().iter().filter_map(|node| node.server()?.zab());
    let mut leaders = replicas.filter(|replica| world.leads(replica.id()));
    leaders.any(|leader| {
        let members = leader.membership();
        let (Some(next), Some((_, acks))) = (members.pending(), leader.outstanding().next()) else {
            return false;
        };
        let with_observers = acks.iter().copied().chain(members.active.observers());
        !next.is_quorum(acks) && next.is_quorum(&with_observers.collect())
    })
}

/// A faulty leader cannot commit, but a sound server still hears it and so elects no other.
fn follows_powerless_leader(world: &World, majority: &Majority) -> Option<Excuse> {
    let outlines = majority.sound.iter().filter_map(|id| world.outline(*id));
    let leaders = outlines.filter_map(|outline| outline.leader);
    let mut faulty = leaders.filter(|leader| !majority.sound.contains(leader));
    faulty.find_map(|leader| keeps_office_in_vain(world, leader))
}

/// Why a server that leads and cannot commit in time need not step down.
fn keeps_office_in_vain(world: &World, leader: ServerId) -> Option<Excuse> {
    let settings = world.settings();
    let has_room = |disk: &Disk| !disk.is_full();
    let is_prompt = |disk: &Disk| has_room(disk) && disk.latency() < HOPELESS;
    if !world.leads(leader)
        || !is_awake(world, leader)
        || reaches_majority(world, leader, is_prompt)
    {
        return None;
    }
    if reaches_majority(world, leader, has_room) {
        return Some(Excuse::SlowQuorum);
    }
    (settings.protocol.runs_raft() && !settings.raft.check_quorum).then_some(Excuse::DeafLeader)
}

/// Whether a server is or follows a leader that exchanges messages with no majority.
pub(crate) fn lacks_majority(world: &World, server: ServerId) -> bool {
    let leader = world.outline(server).and_then(|outline| outline.leader);
    leader.is_some_and(|leader| world.leads(leader) && !reaches_majority(world, leader, |_| true))
}

/// Whether the leader runs and exchanges messages with a majority, so that no new leader restarts the sessions' timers.
pub(super) fn leader_stays(world: &World) -> bool {
    leader_of(world)
        .is_some_and(|leader| is_awake(world, leader) && reaches_majority(world, leader, |_| true))
}

/// Whether a majority of a leader's voters is awake, exchanges messages with it, and has disks that are `good`.
fn reaches_majority(world: &World, leader: ServerId, good: impl Fn(&Disk) -> bool) -> bool {
    let helps = |voter| {
        is_awake(world, voter)
            && are_linked(world, leader, voter)
            && world.node(voter).is_some_and(|node| good(node.disk()))
    };
    let members = world.configuration_of(leader);
    members.is_some_and(|members| members.is_majority(helps))
}

/// Whether messages pass in both directions, and sooner than [`HOPELESS`].
fn are_linked(world: &World, one: ServerId, other: ServerId) -> bool {
    [(one, other), (other, one)].into_iter().all(|(from, to)| {
        let (network, from, to) = (world.network(), from.into(), to.into());
        !network.is_cut(from, to) && network.link(from, to).latency.0 < HOPELESS
    })
}

fn is_awake(world: &World, server: ServerId) -> bool {
    let node = world.node(server);
    node.is_some_and(|node| node.is_up() && !node.is_paused())
}

#[cfg(test)]
mod tests {
    use quorumscope_core::script::parse;

    use super::*;
    use crate::recovery::demands::demand;

    /// A cluster of three servers with these settings, after these lines.
    fn after(settings: &str, lines: &str) -> Trial {
        let header = parse(&format!("servers 3\n{settings}")).unwrap().header;
        let mut trial = Trial::new(header);
        let lines: Vec<_> = lines.split("; ").map(str::to_owned).collect();
        assert!(demand(&mut trial, &lines).is_ok());
        trial
    }

    /// Why S1 and S2 may fail a demand after these lines.
    fn excuse(settings: &str, lines: &str, demand: Demand) -> Option<Excuse> {
        let majority = Majority {
            sound: vec![ServerId::new(1), ServerId::new(2)],
            faulty: vec![ServerId::new(3)],
        };
        standstill(&after(settings, lines), &majority, demand)
    }

    fn is_excused(settings: &str, lines: &str) -> bool {
        excuse(settings, lines, Demand::Commit).is_some()
    }

    #[test]
    fn a_cause_excuses_only_the_demands_that_it_explains() {
        let excuses = |lines| {
            [Demand::Leader, Demand::Commit, Demand::Promise]
                .map(|demand| excuse("", lines, demand))
        };
        let disruptive = Some(Excuse::DisruptiveServer);
        assert_eq!(
            excuses("timeout S1; wait 200ms; cut S1 -> S3; cut S2 -> S3; wait 5s"),
            [disruptive, disruptive, None]
        );
        assert_eq!(
            excuses("timeout S3; wait 200ms; cut S1 S3; disk S3 3s"),
            [None, Some(Excuse::SlowQuorum), None]
        );
    }

    #[test]
    fn a_leader_stays_only_while_it_runs_and_reaches_a_majority() {
        let stays =
            |fault| leader_stays(&after("", &format!("timeout S1; wait 200ms; {fault}")).world);
        assert!(stays("pause S2"));
        for fault in ["crash S1", "pause S1", "isolate S1", "pause S2; crash S3"] {
            assert!(!stays(fault), "{fault}");
        }
    }

    #[test]
    fn an_observer_is_an_excuse_only_if_a_quorum_needs_it() {
        let waits = |faults: &str| {
            let header = parse("protocol zab\nservers 6\nset observers 1")
                .unwrap()
                .header;
            let mut trial = Trial::new(header);
            let script = format!("until S5 leader and caught up; wait 200ms; {faults}; wait 100ms");
            let lines: Vec<_> = script.split("; ").map(str::to_owned).collect();
            assert!(demand(&mut trial, &lines).is_ok());
            assert!(!trial.holds("S6 voter"));
            waits_for_observer(&trial.world)
        };
        assert!(waits("disk S4 3s; reconfigure S4 S5 S6"));
        // S4 and S5 are a quorum of the new voters. The change only waits for a third of the old voters.
        assert!(!waits(
            "disk S1 3s; disk S2 3s; disk S3 3s; reconfigure S4 S5 S6"
        ));
    }

    #[test]
    fn a_removed_server_is_an_excuse_only_if_it_deposes_leaders() {
        let removal = "timeout S1; wait 200ms; crash S3; reconfigure S1 S2; wait 200ms";
        let settings = "set fast-backtracking off\nset ignore-outsiders off";
        let is_down = after(settings, &format!("{removal}; wait 5s"));
        assert!(!outsider_prevents_repair(&is_down));
        let campaigns = after(settings, &format!("{removal}; restart S3; wait 5s"));
        assert!(outsider_prevents_repair(&campaigns));
    }

    #[test]
    fn a_removed_server_is_no_excuse_where_it_should_be_ignored() {
        let lines =
            "timeout S1; wait 200ms; crash S3; reconfigure S1 S2; wait 200ms; restart S3; wait 5s";
        let majority = Majority {
            sound: vec![ServerId::new(1), ServerId::new(2)],
            faulty: vec![ServerId::new(3)],
        };
        let mut trial = after("set ignore-outsiders off", lines);
        assert!(keeps_being_deposed(&trial, &majority));
        // The same elections, as a broken guard would allow them.
        trial.world = after("", lines).world;
        assert!(!keeps_being_deposed(&trial, &majority));
    }

    #[test]
    fn a_faulty_server_is_an_excuse_only_if_the_others_adopt_its_terms() {
        let deaf = "timeout S1; wait 200ms; cut S1 -> S3; cut S2 -> S3; wait 5s";
        assert!(is_excused("", deaf));
        assert!(!is_excused("set check-quorum on", deaf));
        assert!(!is_excused(
            "",
            "timeout S1; wait 200ms; isolate S3; wait 5s"
        ));
    }

    #[test]
    fn two_disruptions_are_an_excuse_only_while_the_leader_walks_back_through_its_log() {
        let writes = "request S1; ".repeat(200);
        let behind = format!("timeout S1; wait 200ms; crash S2; {writes}wait 2s; crash S1");
        let disruption = "timeout S3; wait 30ms; pause S3; until S1 leader; wait 100ms";
        let once = format!(
            "{behind}; pause S3; restart S1; restart S2; until S1 leader; cut S1 -> S3; cut S2 -> S3; resume S3; timeout S3; {disruption}"
        );
        let twice = format!("{once}; resume S3; timeout S3; timeout S3; {disruption}");
        let slow = "set fast-backtracking off";
        assert!(is_excused(slow, &twice));
        assert!(!is_excused(slow, &once));
        assert!(!is_excused(slow, &format!("{twice}; wait 8s")));
        assert!(!is_excused("", &twice));
        // A new leader probes its followers even if their logs agree with its own.
        let brief = "timeout S3; timeout S3; wait 30ms; pause S3; until leader";
        let deaf = "timeout S1; wait 200ms; cut S1 -> S3; cut S2 -> S3";
        let in_step = format!("{deaf}; {brief}; wait 300ms; resume S3; {brief}");
        assert!(!is_excused(slow, &in_step));
    }

    #[test]
    fn a_leader_without_power_is_an_excuse_only_if_it_need_not_step_down() {
        let deaf = "timeout S3; wait 200ms; cut S1 -> S3; cut S2 -> S3; wait 50ms";
        assert!(is_excused("", deaf));
        assert!(!is_excused("set check-quorum on", deaf));
        assert!(!is_excused(
            "",
            "timeout S3; wait 200ms; cut S1 -> S3; wait 50ms"
        ));
        let needs_own_disk = |disk| format!("timeout S3; wait 200ms; cut S1 S3; disk S3 {disk}");
        assert!(is_excused("set check-quorum on", &needs_own_disk("3s")));
        assert!(!is_excused("set check-quorum on", &needs_own_disk("full")));
    }
}
