//! The one place where claims become sentences. The world supplies only the protocol's own terms here, such as term or
//! epoch. Whatever depends on the state of the cluster is in the claim, where the tests can check it.

mod catch_up;
mod clauses;
pub(super) mod delays;
mod locks;

use super::claim::{
    Cause, Chance, Claim, Count, Group, Hitch, Leader, Limit, Obstacle, Position, Postponed, Power,
    Sequel, SessionEnd, Settled, Silence, Statement,
};
use super::health::Health;
use super::standing::OperationStanding;
use crate::ids::{ClientId, ServerId};
use crate::sentence::{Part, Say, Sentence, join, verb, words};
use crate::time::Duration;
pub(super) use clauses::hindrances;
use clauses::join_clauses;

/// Numbers as words, where a sentence begins with one.
const NUMBERS: [&str; 6] = ["No", "One", "Two", "Three", "Four", "Five"];

impl Statement {
    pub(super) fn sentence(&self, health: Health<'_>) -> Sentence {
        let mut parts = Vec::new();
        for claim in &self.claims {
            words![if parts.is_empty() { "" } else { " " }, health.words(claim)].say(&mut parts);
        }
        Sentence {
            topic: self.topic,
            urgency: self.urgency,
            parts,
        }
    }
}

impl Health<'_> {
    #[allow(
        clippy::too_many_lines,
        reason = "the table has one row for each kind of claim"
    )]
    fn words(self, claim: &Claim) -> Vec<Part> {
        let (majority, term) = (self.quorum_word(), self.protocol().traits().term);
        match *claim {
            Claim::NoLeader => words!["There is no leader."],
            Claim::NoLeaderYet => words!["No leader yet."],
            Claim::LeaderDown(leader) => words!["No leader: ", leader, " is down."],
            Claim::Unnoticed(_) => words!["The other servers have not noticed yet."],
            Claim::NoneRunning(_) => {
                words!["No server is running. Nothing happens until you bring one back."]
            }
            Claim::NoElection(count, ref cause) => self.no_election(count, cause),
            Claim::Unconfigured(ref servers) => {
                let know = verb(
                    servers.len(),
                    " knows no members, so it",
                    " know no members, so they",
                );
                words![&servers[..], know, " cannot stand for election."]
            }
            Claim::VotesTooLate(limit) => words![format!(
                "No leader: the votes of {majority} cannot come back within the longest election timeout, {} ms.",
                limit.as_millis()
            )],
            Claim::EpochTooLate(limit) => words![format!(
                "That is likely too slow to agree on an epoch within init-limit, {} ms.",
                limit.as_millis()
            )],
            Claim::Slow(ref all) => delays::sentences(all),
            Claim::Stands {
                candidate: id,
                term,
                is_pre_vote,
                ref chance,
            } => {
                let stands = if is_pre_vote {
                    format!(" asks whether {majority} would vote for it in term {term}")
                } else {
                    format!(" stands for election in term {term}")
                };
                words![id, stands, self.chance(chance), "."]
            }
            Claim::Rivals(ref votes, need) => {
                let rivals = join(votes.iter().map(|(id, _)| words![*id]).collect());
                let votes = join(
                    votes
                        .iter()
                        .map(|&(id, have)| words![id, " has ", have])
                        .collect(),
                );
                let stand = format!(" stand for election, and each needs {need} votes. ");
                words![rivals, stand, votes, "."]
            }
            Claim::SplitVote(ref rivals) => {
                let none = verb(rivals.len() - 1, "neither", "none");
                let none = format!(", so {none} has {majority}.");
                words!["The votes are split between ", &rivals[..], none]
            }
            Claim::SameTimeout {
                timeout,
                is_lasting,
            } => {
                let sequel = if is_lasting {
                    "they stand together and split the votes in every term"
                } else {
                    "the split may repeat"
                };
                words![format!(
                    "All servers have the same election timeout, {} ms, so {sequel}.",
                    timeout.as_millis()
                )]
            }
            Claim::HoldsBack(id, ref voters, _) => {
                let timers = verb(voters.len(), "timer of ", "timers of ");
                let restart = " keeps asking for votes, which restarts the election ";
                words![id, restart, timers, &voters[..], "."]
            }
            Claim::WillStand {
                ref servers,
                within: wait,
                is_retry,
                is_pre_vote,
                ref chance,
            } => self.will_stand(servers, wait, is_retry, is_pre_vote, chance),
            Claim::Outdated(id, ref cause) => {
                let reaches = format!(" reaches {majority}, but it cannot win: ");
                words![id, reaches, self.because(cause, "it"), "."]
            }
            Claim::Favourite(id, ref cause) => {
                let best = " is the best candidate, but it cannot become leader: ";
                words![id, best, self.because(cause, "it"), "."]
            }
            Claim::TooFewJoin {
                leader,
                voter,
                ref cause,
            } => {
                let best = " is the best candidate, but too few servers can join it. ";
                let rule = " joins only when it hears the votes of a majority, but ";
                words![leader, best, voter, rule, self.because(cause, "it"), "."]
            }
            Claim::Votes(id, count, uncounted) => {
                let vote = verb(count.have, " votes for ", " vote for ");
                let need = match uncounted {
                    0 => words![", which needs ", count.need, "."],
                    _ => words![
                        ". ",
                        id,
                        " has not counted ",
                        uncounted,
                        " of these votes yet."
                    ],
                };
                words![count.share(count.have), vote, id, need]
            }
            Claim::Elected {
                leader: id,
                is_named,
                has_epoch,
            } => {
                let epoch = if has_epoch {
                    ""
                } else {
                    "accept its epoch and "
                };
                let is = if is_named {
                    " is the named successor"
                } else {
                    " is elected"
                };
                let must = ". Before it leads, a majority must ";
                words![id, is, must, epoch, "have the same history."]
            }
            Claim::Stranded {
                ref followers,
                leader,
                ref cause,
                deadline,
            } => {
                let verb = |one, many| verb(followers.len(), one, many);
                let until = deadline.map(|(within, limit)| {
                    let limit = match limit {
                        Limit::Init => " until init-limit",
                        Limit::Sync => " until sync-limit",
                    };
                    words![limit, " runs out, within ", within]
                });
                let follow = words![&followers[..], verb(" follows ", " follow "), leader];
                let wait = words![verb(". It waits", ". They wait"), " for ", leader];
                let why = self.because(cause, leader);
                words![follow, ", but ", why, wait, until.unwrap_or_default(), "."]
            }
            Claim::Leads(leader) => words![leader, " leads."],
            Claim::Ready(leader, Settled::Unsaid) => {
                words![leader, " leads, and the cluster is ready for writes."]
            }
            Claim::Ready(leader, settled) => {
                let entry = self.protocol().traits().entry;
                let scope = if settled == Settled::OwnLog {
                    " in its log"
                } else {
                    ""
                };
                words![leader, " leads, and every ", entry, scope, " is committed."]
            }
            Claim::Replaced(leader, successor) => {
                let named = " is no longer a voter and commits nothing more. It has named ";
                words![leader, named, successor, " as its successor."]
            }
            Claim::Powerless {
                leader, ref cause, ..
            } if cause.is_own_pause() => {
                words![leader, " leads, but it is paused and does nothing."]
            }
            Claim::Powerless {
                leader,
                count,
                ref cause,
            } if cause.is_mixed() => {
                let need = format!(
                    " leads, but it needs {} to commit anything. ",
                    count.quorum()
                );
                words![leader, need, self.sentences_about(cause)]
            }
            Claim::Powerless {
                leader,
                count,
                ref cause,
            } => {
                let need = format!(". It needs {} to commit anything.", count.quorum());
                words![leader, " leads, but ", self.because(cause, "it"), need]
            }
            Claim::StepsDown(_) => words!["It will step down soon."],
            Claim::GivesUp {
                server,
                peer,
                within,
            } => words![
                server,
                " gives up on ",
                peer,
                " within ",
                within,
                ", unless the link recovers."
            ],
            Claim::StillHeard(leader, ref followers) => {
                let rule =
                    ". As long as the heartbeats arrive in time, no follower stands for election.";
                words![leader, "'s heartbeats still reach ", &followers[..], rule]
            }
            Claim::Leaders(ref leaders) => self.several_leaders(leaders),
            Claim::Superseded {
                leader,
                latest,
                entry,
                has_later,
            } => {
                let then = if self.has_connections() {
                    " yet. It steps down when it notices that it has lost its majority"
                } else {
                    " yet. When it does, it steps down"
                };
                let rest = if has_later { " and all after it" } else { "" };
                let loss = entry
                    .map(|entry| words![" and deletes its uncommitted ", self.name(entry), rest]);
                let then = words![then, loss.unwrap_or_default(), "."];
                words![leader, " has not heard of ", latest, then]
            }
            Claim::Apart(one, other) => words![
                &[one, other][..],
                " have different configurations. Each leads its own ensemble, so neither makes the other step down."
            ],
            Claim::SameTerm(one, other) => words![
                &[one, other][..],
                format!(" lead in the same {term}, so neither makes the other step down.")
            ],
            Claim::Faults(ref cause) => words![self.because(cause, ""), "."],
            Claim::Reserve(_, count) if count.group != Group::All => {
                words!["The cluster still works."]
            }
            Claim::Reserve(_, count) if count.have > count.need => words![format!(
                "The cluster still works, because {} are enough.",
                count.quorum()
            )],
            Claim::Reserve(_, count) => {
                words![
                    "If one more ",
                    count.noun(),
                    " fails, nothing can be committed."
                ]
            }
            Claim::Minority(ref servers, count) => {
                let (few, cannot) = (servers.len(), "cannot elect a leader or commit writes.");
                let (are, they) = (verb(few, "is", "are"), verb(few, "it", "they"));
                words![format!(
                    "{} {are} not {majority}, so {they} {cannot}",
                    count.share(few)
                )]
            }
            Claim::Followed(leader) => words!["But ", majority, " still follows ", leader, "."],
            Claim::NotServing(ref servers, leader) => {
                let serve = verb(
                    servers.len(),
                    " serves no clients, because it has",
                    " serve no clients, because they have",
                );
                words![&servers[..], serve, " not joined ", leader, "."]
            }
            Claim::Dismisses(id, reason) => {
                words![id, " serves no clients, because ", reason.words(), "."]
            }
            Claim::LacksWitnesses(id, leader, ref cause) => {
                let rule = " joins only when a majority of its voters name ";
                words![
                    id,
                    rule,
                    leader,
                    " as their leader, but ",
                    self.because(cause, id),
                    "."
                ]
            }
            Claim::RepeatsVote(id, wait) => {
                let again = " waits to send its vote again. Unless it hears from another server first, it does so within ";
                words![id, again, wait, "."]
            }
            Claim::RepeatVotes(ref servers) => {
                let wait = verb(
                    servers.len(),
                    " waits to send its vote",
                    " wait to send their votes",
                );
                let answers = " again. A server learns of the leader from the answers to its vote.";
                words![&servers[..], wait, answers]
            }
            Claim::AwaitsRequest(leader, ref tasks) => {
                let mut parts = words![
                    leader,
                    " leads, but has no entry of its own term. Until a request adds one, it cannot "
                ];
                for (place, task) in tasks.iter().enumerate() {
                    let separator = match place {
                        0 => "",
                        _ if place + 1 == tasks.len() => " or ",
                        _ => ", ",
                    };
                    let task = match *task {
                        Postponed::Commit(entry) => {
                            words!["commit its log up to ", self.name(entry)]
                        }
                        Postponed::LinearizableReads => words!["answer linearizable reads"],
                        Postponed::MembershipChanges => words!["change the membership"],
                    };
                    parts = words![parts, separator, task];
                }
                words![parts, "."]
            }
            Claim::Uncommitted(leader, entry) => {
                words![leader, " has not committed ", self.name(entry), "."]
            }
            Claim::Unsent {
                leader,
                entry,
                number,
            } => {
                let write = self.world.direct_writes()[number as usize - 1];
                let appended = format!(" has appended {} as ", write.assignment);
                words![
                    leader,
                    appended,
                    self.name(entry),
                    ". No other server has it yet."
                ]
            }
            Claim::Awaits {
                leader,
                entry,
                ref confirmed,
                count,
            } => words![
                leader,
                " can commit ",
                self.name(entry),
                awaited(leader, confirmed, count)
            ],
            Claim::CannotCommit {
                leader,
                entry,
                count,
                ref cause,
                sequel,
            } => {
                let must = match (count.have, count.quorum()) {
                    _ if cause.is_own_pause() => String::new(),
                    (0, quorum) => format!("{quorum} must confirm it, and none can. "),
                    // Some servers have confirmed it before they were cut off, and others may have it unconfirmed.
                    (have, _)
                        if count.group == Group::All
                            && cause
                                .reached
                                .as_ref()
                                .is_some_and(|reached| have > reached.len() + 1) =>
                    {
                        let need = count.need;
                        format!("it needs {need} confirmations, and only {have} get through. Now ")
                    }
                    (have, quorum) => format!("{quorum} must confirm it, and only {have} can. "),
                };
                let sequel = match sequel {
                    Sequel::Standstill if !cause.is_own_pause() => {
                        words![", so ", leader, " has to wait."]
                    }
                    Sequel::Unknown | Sequel::Standstill => words!["."],
                    Sequel::NewLeader => words![". The other servers can elect a new leader."],
                };
                let why = words![must, self.because(cause, leader), sequel];
                words![leader, " cannot commit ", self.name(entry), ": ", why]
            }
            Claim::Joining(ref servers, leader) => {
                let join = verb(
                    servers.len(),
                    " becomes a voter when it has",
                    " become voters when they have",
                );
                words![&servers[..], join, " caught up with ", leader, "."]
            }
            Claim::Joint {
                ref old,
                ref new,
                needs_both,
                ..
            } => {
                let both = if needs_both {
                    ". Meanwhile, every decision needs a majority of both groups."
                } else {
                    "."
                };
                let change = words![&old[..], " to ", &new[..]];
                words!["The voters are changing from ", change, both]
            }
            Claim::StaysJoint(_) => words!["The change waits for the command `leave joint`."],
            Claim::NewVoters {
                ref voters, entry, ..
            } => {
                let (are, once) = match entry {
                    Position::Entry(_) => (
                        verb(voters.len(), " is now ", " are now "),
                        ". This is final once ",
                    ),
                    Position::Transaction(_) => (" will be ", " once "),
                };
                let subject = verb(voters.len(), "The only voter", "The voters");
                let once = words![once, self.name(entry), " is committed."];
                words![subject, are, &voters[..], once]
            }
            Claim::NewLearners {
                ref added,
                ref removed,
                entry,
                ..
            } => self.new_learners(added, removed, entry),
            Claim::Transfer(leader, to) => {
                let writes = ". Meanwhile, it accepts no writes.";
                words![leader, " is transferring leadership to ", to, writes]
            }
            Claim::CatchesUp {
                ref servers,
                leader,
                way,
            } => way.words(servers, leader),
            Claim::Paused(id) => words![id, " is paused and does not notice what happens."],
            Claim::Disconnected(id, None) => words![id, " is not connected."],
            Claim::Disconnected(id, Some(next)) => {
                words![id, " is not connected. It will try ", next, " next."]
            }
            Claim::Connecting {
                client: id,
                server,
                hitch: None,
            } => words![id, " is connecting to ", server, "."],
            Claim::Connecting {
                client: id,
                server,
                hitch: Some(hitch),
            } => {
                words![
                    id,
                    " tries to connect, but ",
                    self.hitch(id, server, hitch),
                    "."
                ]
            }
            Claim::HandshakeTooSlow {
                client,
                round_trip,
                timeout,
            } => {
                let need = format!(
                    "A round trip takes at least {} ms, but ",
                    round_trip.as_millis()
                );
                words![
                    need,
                    client,
                    format!(" waits only {} ms for a handshake.", timeout.as_millis())
                ]
            }
            Claim::TriesAnother(_) => words!["It will try another server."],
            Claim::Waiting {
                client: id,
                server,
                verb,
                ref path,
                standing,
            } => {
                let path = path.clone().map(|path| words![" ", Part::Znode(path)]);
                let end = match standing {
                    OperationStanding::Sent(Some(hitch)) => {
                        words![", but ", self.hitch(id, server, hitch), "."]
                    }
                    OperationStanding::AnswerOnItsWay => words![". The answer is on its way."],
                    OperationStanding::Sent(None) | OperationStanding::Unsent => words!["."],
                };
                let rest = words![path.unwrap_or_default(), end];
                words![id, " waits for an answer to ", verb, rest]
            }
            Claim::ReadOnly(id, server) => {
                let mode =
                    " in read-only mode, so its writes fail and its reads may return old data.";
                words![id, " is connected to ", server, mode]
            }
            Claim::SessionEnded(id, end) => {
                let (fate, unaware) = match end {
                    SessionEnd::Expired => ("'s session has expired", " does not know it yet."),
                    SessionEnd::Unknown => ("'s session has ended", " does not know it yet."),
                    SessionEnd::Closing => (
                        " has asked to close its session. The session has ended",
                        " has no answer yet.",
                    ),
                };
                words![id, fate, ", but ", id, unaware]
            }
            Claim::Expires {
                client: id,
                silence,
                within: left,
            } => {
                let session = silent(id, silence);
                match left {
                    Some(left) => words![session, " session expires within ", left, "."],
                    None => words![session, " session will expire."],
                }
            }
            Claim::MayExpire(id, silence) => words![
                silent(id, silence),
                " session expires once a leader stays in office for a whole session timeout."
            ],
            Claim::Disrupts(id, _) => words![
                id,
                " hears no other server, so it keeps standing for election and deposes each leader. \
                 Each election restarts the sessions' timers."
            ],
            Claim::OldSession(id, ref paths) => {
                let owned = match &paths[..] {
                    [path] => words![Part::Znode(path.clone()), ", which is"],
                    _ => words![paths.len(), " ephemeral znodes, which are"],
                };
                words![
                    id,
                    "'s old session still owns ",
                    owned,
                    " deleted when that session expires."
                ]
            }
            Claim::Ahead(id, seen, held) => words![
                id,
                format!(
                    " has seen zxid {seen}, but no running server has more than {held}. \
                     The servers refuse a client that is ahead of them, but would open a new session."
                )
            ],
            Claim::Ephemerals(_, ref paths) => match &paths[..] {
                [path] => words!["Then ", Part::Znode(path.clone()), " is deleted."],
                _ => words!["Then its ", paths.len(), " ephemeral znodes are deleted."],
            },
            Claim::StaleRead {
                client: id,
                server,
                entry,
            } => {
                let lacks = words![", which has not applied ", self.name(entry), " yet."];
                let read = words![" If ", id, " reads now, it may see old data."];
                words![id, " is connected to ", server, lacks, read]
            }
            Claim::Lock(ref path, ref contenders) => contenders.words(path),
            Claim::Barrier {
                ref path,
                ref clients,
                have,
                need,
            } => {
                let wait = verb(
                    clients.len(),
                    " waits at the barrier ",
                    " wait at the barrier ",
                );
                let arrived = format!(
                    ": {have} of {need} clients {} arrived.",
                    verb(have, "has", "have")
                );
                words![&clients[..], wait, Part::Znode(path.clone()), arrived]
            }
        }
    }

    /// Raft goes by a configuration as soon as it is in the log, and Zab only once it is committed.
    fn new_learners(self, added: &[ServerId], removed: &[ServerId], entry: Position) -> Vec<Part> {
        let (changes, once) = match entry {
            Position::Entry(_) => (
                [
                    (" is now a learner", " are now learners"),
                    (" is no longer a member", " are no longer members"),
                ],
                ". This is final once ",
            ),
            Position::Transaction(_) => (
                [
                    (" will be an observer", " will be observers"),
                    (" will leave", " will leave"),
                ],
                " once ",
            ),
        };
        let groups = [added, removed].into_iter().zip(changes);
        let clauses = groups
            .filter(|(servers, _)| !servers.is_empty())
            .map(|(servers, (one, many))| words![servers, verb(servers.len(), one, many)]);
        words![
            join_clauses(clauses.collect()),
            once,
            self.name(entry),
            " is committed."
        ]
    }

    fn no_election(self, count: Option<Count>, cause: &Cause) -> Vec<Part> {
        let (obstacles, links): (Vec<_>, Vec<_>) = cause
            .obstacles
            .iter()
            .copied()
            .partition(|(from, voter, _)| from == voter);
        let lossy = links
            .iter()
            .filter(|(.., kind)| *kind == Obstacle::Loss)
            .count();
        let links = match (lossy, links.len() - lossy) {
            (0, 0) => None,
            (0, _) => Some("cut links"),
            (_, 0) => Some("links that lose every message"),
            _ => Some("cut and lossy links"),
        };
        let need = |count: Count| match count.group {
            Group::All => format!(": it needs {} of {} votes, and", count.need, count.of),
            _ => format!(": it needs the votes of {}, and", count.quorum()),
        };
        let why = match (count, links) {
            (Some(count), Some(links)) => format!(
                "{} {links} keep every server from getting them.",
                need(count)
            ),
            (None, Some(links)) => {
                format!(": {links} keep every server from getting enough votes.")
            }
            (Some(count), None) if count.have < count.need => match (count.have, count.group) {
                (0, _) => format!("{} none of the voters can vote.", need(count)),
                (1, Group::All) => format!("{} only 1 server can vote.", need(count)),
                (have, Group::All) => format!("{} only {have} servers can vote.", need(count)),
                (have, _) => format!("{} only {have} of them can vote.", need(count)),
            },
            (_, None) => ".".to_owned(),
        };
        let mut parts = words!["No leader can be elected", why];
        if !obstacles.is_empty() {
            words![
                " ",
                self.because(
                    &Cause {
                        obstacles,
                        reached: None
                    },
                    ""
                ),
                "."
            ]
            .say(&mut parts);
        }
        parts
    }

    fn will_stand(
        self,
        servers: &[ServerId],
        wait: Duration,
        is_retry: bool,
        is_pre_vote: bool,
        chance: &Chance,
    ) -> Vec<Part> {
        let stand = match (is_pre_vote, is_retry) {
            (false, false) => " will stand for election",
            (false, true) => " will stand again",
            (true, false) => " will ask for pre-votes",
            (true, true) => " will try again",
        };
        match (servers, chance) {
            (_, Chance::Deaf(leader)) => {
                let deaf = words![servers, " does not hear ", *leader, " and"];
                words![deaf, stand, " within ", wait, "."]
            }
            ([_], _) => words![servers, stand, " within ", wait, self.chance(chance), "."],
            _ => {
                let together = words![" at almost the same time, within ", wait];
                words![servers, stand, together, ". They may split the votes."]
            }
        }
    }

    fn several_leaders(self, leaders: &[Leader]) -> Vec<Part> {
        let number = NUMBERS.get(leaders.len()).copied().unwrap_or("Many");
        let mut parts = words![number, " leaders:"];
        for Leader { id, term, power } in leaders {
            let power = match power {
                Power::Unknown => words![" believes that it leads"],
                Power::Commits => words![" has ", self.quorum_word(), " and can commit"],
                Power::Blocked(cause) if cause.is_own_pause() => words![" is paused"],
                Power::Blocked(cause) if cause.reached.is_some() => {
                    words![self.because(cause, ""), ", so it cannot commit anything"]
                }
                Power::Blocked(cause) => {
                    words![" cannot commit anything, because ", self.because(cause, "")]
                }
            };
            let term = format!(" ({} {term})", self.protocol().traits().term);
            words![" ", *id, term, power, "."].say(&mut parts);
        }
        parts
    }

    /// Why a client gets no answer, as a clause.
    pub(crate) fn hitch(self, client: ClientId, server: ServerId, hitch: Hitch) -> Vec<Part> {
        match hitch {
            Hitch::Down => words![server, " is down"],
            Hitch::Paused => words![server, " is paused"],
            Hitch::Cut => words!["the link between ", client, " and ", server, " is cut"],
            Hitch::Behind => {
                let refusal = words![" has, and ", server, " refuses such a client"];
                words!["it has seen a newer state than ", server, refusal]
            }
            Hitch::NoQuorum => words!["no leader has ", self.quorum_word()],
            Hitch::CutFromLeader { leader, is_new } => {
                let new = if is_new { "new " } else { "" };
                words![server, " is cut off from the ", new, "leader ", leader]
            }
        }
    }
}

/// `A was killed. Its`, which goes on with the fate of the session.
fn silent(id: ClientId, silence: Silence) -> Vec<Part> {
    match silence {
        Silence::Killed => words![id, " was killed. Its"],
        Silence::Paused => words![id, " is paused. Its"],
        Silence::Unknown => words!["Unless the leader hears from ", id, ", ", id, "'s"],
    }
}

/// ` when 3 of 5 servers have confirmed it. So far, S1 counts only itself.` Other servers may have the entry already.
fn awaited(leader: ServerId, confirmed: &[ServerId], count: Count) -> Vec<Part> {
    let quorum = match count.group {
        _ if count.have >= count.need => return words![" as soon as its own disk has stored it."],
        Group::All => count.quorum(),
        _ => "a majority of the old voters and a majority of the new ones".to_owned(),
    };
    let so_far = match confirmed {
        [] => words!["none"],
        [only] if *only == leader => words!["only itself"],
        _ => words![confirmed],
    };
    words![
        " when ",
        quorum,
        " have confirmed it. So far, ",
        leader,
        " counts ",
        so_far,
        "."
    ]
}
