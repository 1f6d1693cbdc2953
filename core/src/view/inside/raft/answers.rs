//! A Raft replica's answers to its checks, with the values that it has compared.

use crate::raft::{Check, ElectionReason, Index, LogPosition, Role, Share, Shares};
use crate::view::inside::rule::SWITCHED_OFF;

pub(super) fn answer(check: Check, holds: bool) -> String {
    let groups = [of_voter, of_candidate, of_follower, of_leader, of_snapshot];
    let mut answers = groups.into_iter().filter_map(|group| group(check, holds));
    answers.next().unwrap_or_default()
}

fn entries(first: Index, last: Index) -> String {
    if first == last {
        format!("entry {last}")
    } else {
        format!("entries {first} to {last}")
    }
}

/// `2 of 5 voters, and I need 3`.
fn count(shares: Shares) -> String {
    let half = |Share { agree, need, of }| format!("{agree} of {of} voters, and I need {need}");
    match shares.outgoing {
        Some(old) => format!(
            "{} (old configuration); {} (new)",
            half(old),
            half(shares.voters)
        ),
        None => half(shares.voters),
    }
}

fn compare_logs(theirs: LogPosition, mine: LogPosition) -> String {
    if theirs == mine {
        "both logs end alike".to_owned()
    } else if theirs.term == mine.term {
        format!(
            "same last term, and its last index is {}, mine {}",
            theirs.index, mine.index
        )
    } else {
        format!(
            "its last term is {}, and mine is {}",
            theirs.term, mine.term
        )
    }
}

/// Terms, the disk, and requests for votes.
fn of_voter(check: Check, holds: bool) -> Option<String> {
    Some(match check {
        Check::NewerTerm { theirs, mine, role } if holds => {
            let steps_down = if role == Role::Follower {
                ""
            } else {
                " Become a follower."
            };
            format!("Yes: {theirs} > {mine}. Adopt it, and clear votedFor.{steps_down}")
        }
        Check::OlderTerm {
            theirs,
            mine,
            is_reply,
        } if holds => {
            let verb = if is_reply { "Ignore" } else { "Refuse" };
            format!("Yes: {theirs} < {mine}. {verb} it.")
        }
        Check::NewerTerm { theirs, mine, .. } | Check::OlderTerm { theirs, mine, .. } => {
            if theirs == mine {
                format!("No: both are {mine}.")
            } else {
                format!("No: {theirs} against {mine}.")
            }
        }
        Check::Unconfirmed { is_enforced: true } => {
            "Yes. Hold the message until the disk confirms.".to_owned()
        }
        Check::Unconfirmed { .. } => {
            "Yes. But this rule is switched off, so send it at once.".to_owned()
        }
        Check::Released { count: 1 } => "Yes. Send it now.".to_owned(),
        Check::Released { count } => format!("Yes. Send all {count} now."),
        Check::Loyal { leader } => {
            let leader = leader.map_or_else(|| "a leader".to_owned(), |leader| leader.to_string());
            format!("Yes: {leader} may still lead. Support no new election yet.")
        }
        Check::Outsider { candidate } => {
            format!(
                "Yes: {candidate} is no member, and I have a leader. Ignore the request and its term."
            )
        }
        Check::VotedForOther { vote: Some(vote) } if holds => format!("Yes: for {vote}. Refuse."),
        Check::VotedForOther { vote: Some(vote) } => format!("No: {vote} already has my vote."),
        Check::VotedForOther { vote: None } => "No.".to_owned(),
        Check::LogBehind {
            theirs,
            mine,
            is_enforced,
        } => {
            let compared = compare_logs(theirs, mine);
            match (holds, is_enforced) {
                (true, true) => format!("Yes: {compared}. Refuse."),
                (true, false) => format!("Yes: {compared}. {SWITCHED_OFF}"),
                (false, _) => format!("No: {compared}."),
            }
        }
        Check::LowerPriority { theirs, mine } => {
            format!("Yes: {theirs} < {mine}, and our logs end alike. Refuse.")
        }
        Check::HearsLeader => {
            "Yes: I lead, or heard a leader within the shortest election timeout. Refuse."
                .to_owned()
        }
        Check::Grant {
            candidate,
            is_stored,
        } => {
            let risk = if is_stored {
                ""
            } else {
                " Storing votes is switched off, so a crash erases this one."
            };
            format!("Set votedFor to {candidate}, and restart my election timer.{risk}")
        }
        Check::GrantPreVote => "My term and my vote stay as they are.".to_owned(),
        _ => return None,
    })
}

fn of_candidate(check: Check, holds: bool) -> Option<String> {
    Some(match check {
        Check::NotVoter => "Yes. Start no election.".to_owned(),
        Check::Timeout { reason } => match reason {
            ElectionReason::SilentLeader { leader } => {
                format!("Yes, before the next message from {leader}.")
            }
            ElectionReason::NoMajority { term } => format!("Yes, and I have not won term {term}."),
            ElectionReason::NoPreVotes { .. } => "Yes, and I have too few pre-votes.".to_owned(),
            ElectionReason::NoLeader => "Yes, and I know no leader.".to_owned(),
            ElectionReason::PreVotes | ElectionReason::Transfer { .. } => "Yes.".to_owned(),
        },
        Check::AskForPreVotes { term } => {
            format!("Would the others vote for me in term {term}? My term does not change yet.")
        }
        Check::Stand { term } => format!(
            "Raise currentTerm to {term}, vote for myself, and ask every other voter for its vote."
        ),
        Check::AskAgain => "Ask every voter that has not answered.".to_owned(),
        Check::Unawaited => "Yes: I no longer wait for it. Ignore it.".to_owned(),
        Check::EnoughVotes {
            voter,
            is_granted,
            votes,
            is_pre_vote,
        } => {
            let verb = if is_granted { "grants" } else { "refuses" };
            let vote = if is_pre_vote { "pre-vote" } else { "vote" };
            let (answer, next) = if holds { ("Yes", "") } else { ("No", " Wait.") };
            format!(
                "{answer}. {voter} {verb} its {vote}: I have {}.{next}",
                count(votes)
            )
        }
        Check::Deviates(deviation) => format!("This server {}.", deviation.words()),
        Check::Lead { term, noop: None } => format!("Begin term {term} without a no-op."),
        Check::Lead {
            term,
            noop: Some(noop),
        } => {
            format!(
                "Begin term {term} with a no-op as entry {noop}, and send it to every follower."
            )
        }
        _ => return None,
    })
}

fn of_follower(check: Check, holds: bool) -> Option<String> {
    Some(match check {
        Check::RivalLeader => "Yes, so this term has two leaders. Ignore the message.".to_owned(),
        Check::Follow {
            leader,
            role: Role::Follower,
        } => format!("Follow {leader}, and restart my election timer."),
        Check::Follow { leader, .. } => {
            format!("Give up my campaign, follow {leader}, and restart my election timer.")
        }
        Check::BeforeCommit { prev, commit } => format!(
            "Yes: prevLogIndex {prev} < commitIndex {commit}. Accept it, and change nothing."
        ),
        Check::Matches { prev, .. } if holds && prev.index == Index::ZERO => {
            "Yes: the message starts at the beginning of the log.".to_owned()
        }
        Check::Matches { prev, .. } if holds => format!("Yes: {prev}."),
        Check::Matches {
            prev,
            mine: Some(mine),
            ..
        } => format!(
            "No: my entry {} has term {mine}, not {}. Refuse.",
            prev.index, prev.term
        ),
        Check::Matches { prev, last, .. } => format!(
            "No: I have no entry {}; my log ends at {last}. Refuse.",
            prev.index
        ),
        Check::Conflicts {
            from,
            through,
            is_enforced: false,
            ..
        } if holds => format!(
            "This rule is switched off, so delete {} without comparing.",
            entries(from, through)
        ),
        Check::Conflicts {
            conflict: Some(conflict),
            from,
            through,
            ..
        } if holds => format!(
            "Yes: its entry {} has term {}, and mine has term {}. Delete {}.",
            conflict.index,
            conflict.theirs,
            conflict.mine,
            entries(from, through)
        ),
        Check::Conflicts { .. } => "No.".to_owned(),
        Check::NewEntries { first, last, .. } if holds => {
            format!("Yes. Append {}.", entries(first, last))
        }
        Check::NewEntries { offered: 0, .. } => "No: it has no entries.".to_owned(),
        Check::NewEntries { .. } => "No: I have them all.".to_owned(),
        Check::LeaderCommit {
            theirs,
            mine,
            through,
            last_new,
            is_enforced,
        } => match holds {
            true if through > last_new && !is_enforced => format!(
                "Yes: leaderCommit {theirs} > {mine}. This rule is switched off, so commit up to {through}, although the message vouches only for {last_new}."
            ),
            true if through < theirs => format!(
                "Yes: leaderCommit {theirs} > {mine}. Commit up to {through}, where the message ends."
            ),
            true => format!("Yes: leaderCommit {theirs} > {mine}. Commit up to {through}."),
            false if theirs > mine => {
                format!("No: leaderCommit is {theirs}, but the message ends at {last_new}.")
            }
            false => format!("No: leaderCommit is {theirs}, and mine is {mine}."),
        },
        _ => return None,
    })
}

fn of_leader(check: Check, holds: bool) -> Option<String> {
    Some(match check {
        Check::LostQuorum => {
            "Yes: too few have answered for an election timeout. Step down.".to_owned()
        }
        Check::SendHeartbeats => {
            "An empty AppendEntries keeps a follower from starting an election.".to_owned()
        }
        Check::NotLeader => "Yes, and I do not lead.".to_owned(),
        Check::HandsOver { to } => format!("Yes, to {to}. Append no command meanwhile."),
        Check::TooMuchUncommitted { bytes, limit } => {
            format!("Yes: {bytes} bytes wait, and the limit is {limit}. Do not append the command.")
        }
        Check::Propose { position } => format!("It becomes {position}. It is not committed yet."),
        Check::Succeeded => if holds { "Yes." } else { "No." }.to_owned(),
        Check::MatchRises {
            follower,
            through,
            had,
        } if holds => format!("Yes. Raise matchIndex of {follower} from {had} to {through}."),
        Check::MatchRises { follower, had, .. } => {
            format!("No: matchIndex of {follower} is already {had}.")
        }
        Check::BackUp {
            follower,
            next,
            has_lost_entries,
        } if holds => {
            let loss = if has_lost_entries {
                ": it lacks entries that I had counted"
            } else {
                ""
            };
            format!("Yes{loss}. Set nextIndex of {follower} to {next}, and try again.")
        }
        Check::BackUp { .. } => "No: this refusal is out of date. Ignore it.".to_owned(),
        Check::OwnCopy {
            durable,
            is_enforced: true,
        } => format!("My disk has confirmed the log up to index {durable}."),
        Check::OwnCopy { .. } => {
            "This rule is switched off, so I count my entries before the disk confirms them."
                .to_owned()
        }
        Check::EnoughCopies { index, holders, .. } if holds => {
            format!("Yes: entry {index} is on {}.", count(holders))
        }
        Check::EnoughCopies { index, last, .. } if index > last => {
            "No: my whole log is already committed.".to_owned()
        }
        Check::EnoughCopies { index, holders, .. } => format!(
            "No: I know entry {index} to be on {}. Wait.",
            count(holders)
        ),
        Check::OwnTerm { index, mine, .. } if holds => {
            format!("Yes: term {mine}. Commit up to entry {index}.")
        }
        Check::OwnTerm {
            index,
            term,
            mine,
            is_enforced,
        } => {
            let term =
                term.map_or_else(|| "another term".to_owned(), |term| format!("term {term}"));
            let next = if is_enforced {
                "Do not commit it by counting copies."
            } else {
                "But this rule is switched off, so commit it."
            };
            format!("No: entry {index} has {term}, and mine is {mine}. {next}")
        }
        _ => return None,
    })
}

fn of_snapshot(check: Check, holds: bool) -> Option<String> {
    Some(match check {
        Check::NeedsSnapshot {
            follower,
            next,
            first,
        } => format!(
            "Yes: nextIndex of {follower} is {next}, and my log begins at {first}. Send my snapshot."
        ),
        Check::SnapshotCommitted { last, commit } if holds => {
            format!("Yes: it ends at {last}, and commitIndex is {commit}. Change nothing.")
        }
        Check::SnapshotCommitted { last, commit } => {
            format!("No: it ends at {last}, and commitIndex is {commit}.")
        }
        Check::SnapshotInLog { last } if holds => {
            format!("Yes: {last}. Keep my log, and commit up to there.")
        }
        Check::SnapshotInLog { last } => format!("No: I lack {last}."),
        Check::ChunkContinues { offset, end, .. } if holds => {
            format!("Yes: bytes {offset} to {end}.")
        }
        Check::ChunkContinues {
            offset,
            end,
            stored,
        } => format!("No: it has bytes {offset} to {end}. Answer that I have {stored} bytes."),
        Check::LastChunk { last, .. } if holds => {
            format!("Yes. Discard my log, and take over the state as of entry {last}.")
        }
        Check::LastChunk { end, size, .. } => {
            format!("No: {end} of {size} bytes. Store the chunk.")
        }
        Check::NextChunk { stored } if holds => format!("Yes. Go on from byte {stored}."),
        Check::NextChunk { .. } => "No: this answers an earlier chunk.".to_owned(),
        _ => return None,
    })
}
