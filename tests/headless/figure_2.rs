//! With a changed rule, the replica still answers as the receiver of Figure 2 of the Raft paper does.

use std::sync::Arc;

use quorumscope_core::ids::ServerId;
use quorumscope_core::raft::{
    AppendOutcome, Configuration, Content, Durable, Entry, Index, Input, Message, Output, Payload,
    Replica, Rules, Settings, Term, Variant,
};
use quorumscope_core::random::Bits;
use quorumscope_core::search::Dice;
use quorumscope_core::time::Time;

use crate::sample;

/// The term of an entry, and a value that tells it from other entries of that term.
type Plain = (u64, u64);

#[derive(Debug)]
enum Call {
    AppendEntries {
        prev_index: usize,
        prev_term: u64,
        entries: Vec<Plain>,
        leader_commit: usize,
    },
    RequestVote {
        last_index: usize,
        last_term: u64,
    },
}

/// The receiver's term, and for a success the last index that the leader may count. A granted vote has index 0.
type Reply = (u64, Option<usize>);

/// The state of Figure 2. This oracle uses nothing of the product.
#[derive(Clone, PartialEq, Debug, Default)]
struct Receiver {
    term: u64,
    voted_for: Option<u16>,
    log: Vec<Plain>,
    commit: usize,
}

impl Receiver {
    fn term_at(&self, index: usize) -> Option<u64> {
        match index {
            0 => Some(0),
            _ => self.log.get(index - 1).map(|(term, _)| *term),
        }
    }

    /// `change` names a variant, or a rule that is switched off.
    fn receive(&mut self, change: &str, from: u16, term: u64, call: &Call) -> Reply {
        if term > self.term {
            (self.term, self.voted_for) = (term, None);
        }
        let success = match *call {
            _ if term < self.term => None,
            Call::AppendEntries {
                prev_index,
                prev_term,
                ref entries,
                leader_commit,
            } => self.append(change, (prev_index, prev_term), entries, leader_commit),
            Call::RequestVote {
                last_index,
                last_term,
            } => self.vote(change, from, last_index, last_term).then_some(0),
        };
        (self.term, success)
    }

    fn append(
        &mut self,
        change: &str,
        (prev_index, prev_term): (usize, u64),
        entries: &[Plain],
        leader_commit: usize,
    ) -> Option<usize> {
        if change == "append-clears-vote" {
            self.voted_for = None;
        }
        let passes = match change {
            "heartbeat-skips-check" if entries.is_empty() => true,
            "index-only-check" => prev_index <= self.log.len(),
            _ => self.term_at(prev_index) == Some(prev_term),
        };
        if !passes {
            return None;
        }
        if change == "truncate_only_on_conflict" {
            self.log.truncate(prev_index);
        }
        for (index, entry) in (prev_index + 1..).zip(entries) {
            if self.term_at(index) != Some(entry.0) {
                self.log.truncate(index - 1);
                self.log.push(*entry);
            }
        }
        let last_new = prev_index + entries.len();
        let bound = match change {
            "commit_bound_by_new_entries" => self.log.len(),
            // Figure 2 does not say how a server commits entries that it lacks.
            _ => last_new.min(self.log.len()),
        };
        self.commit = self.commit.max(leader_commit.min(bound));
        Some(last_new)
    }

    fn vote(&mut self, change: &str, candidate: u16, last_index: usize, last_term: u64) -> bool {
        let own_term = self.log.last().map_or(0, |(term, _)| *term);
        let is_up_to_date = match change {
            "up_to_date_vote" => true,
            "longest-log-wins" => last_index >= self.log.len(),
            "last-term-only" => last_term >= own_term,
            _ => last_term > own_term || last_term == own_term && last_index >= self.log.len(),
        };
        let grants = is_up_to_date && self.voted_for.is_none_or(|vote| vote == candidate);
        if grants {
            self.voted_for = Some(candidate);
        }
        grants
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Value(u64);

impl Payload for Value {
    type Image = ();

    fn image_size((): &()) -> u64 {
        1
    }

    fn size(&self) -> usize {
        8
    }
}

fn boot(change: &str) -> Replica<Value> {
    let (mut settings, mut rules) = (Settings::default(), Rules::default());
    match Variant::NAMES.iter().find(|(name, _)| *name == change) {
        Some((_, variant)) => settings.algorithm.variant = Some(*variant),
        None => rules.switch(change, false).unwrap(),
    }
    let (id, members) = (ServerId::new(1), (1..=3).map(ServerId::new));
    let (members, disk) = (Configuration::new(members, []), Durable::default());
    let (now, out) = (Time::ZERO, &mut Vec::new());
    Replica::boot(id, members, settings, rules, disk, now, Bits(0), out)
}

fn message(term: u64, call: &Call) -> Message<Value> {
    let (term, index) = (Term::new(term), |number: usize| Index::new(number as u64));
    match *call {
        Call::AppendEntries {
            prev_index,
            prev_term,
            ref entries,
            leader_commit,
        } => {
            let entry = |(number, (term, value)): (usize, &Plain)| Entry {
                term: Term::new(*term),
                index: index(number),
                content: Content::Command(Value(*value)),
            };
            let entries = (prev_index + 1..).zip(entries).map(entry);
            Message::AppendEntries {
                term,
                prev_index: index(prev_index),
                prev_term: Term::new(prev_term),
                entries: entries.map(Arc::new).collect(),
                commit: index(leader_commit),
                round: 1,
            }
        }
        Call::RequestVote {
            last_index,
            last_term,
        } => Message::RequestVote {
            term,
            last_index: index(last_index),
            last_term: Term::new(last_term),
            priority: 0,
            transfer: false,
        },
    }
}

/// Delivers a message, confirms every write at once, and returns the replies.
fn deliver(replica: &mut Replica<Value>, from: u16, message: Message<Value>) -> Vec<Reply> {
    let from = ServerId::new(from);
    let (mut input, mut replies) = (Some(Input::Message { from, message }), Vec::new());
    while let Some(next) = input.take() {
        let mut outputs = Vec::new();
        replica.step(Time::ZERO, Bits(0), next, &mut outputs);
        for output in outputs {
            match output {
                Output::Persist { token, .. } => input = Some(Input::Stored(token)),
                Output::Send { message, .. } => replies.push(reply(&message)),
                _ => {}
            }
        }
    }
    replies
}

fn reply(message: &Message<Value>) -> Reply {
    let success = match *message {
        Message::RequestVoteReply { granted, .. } => granted.then_some(0),
        Message::AppendEntriesReply {
            outcome: AppendOutcome::Accepted { match_index },
            ..
        } => Some(match_index.number() as usize),
        Message::AppendEntriesReply { .. } => None,
        _ => panic!("{message:?} is not a reply"),
    };
    (message.term().number(), success)
}

fn state(replica: &Replica<Value>) -> Receiver {
    let entries = replica.log().range(Index::ZERO, replica.log().last_index());
    let plain = |entry: &Entry<Value>| match entry.content {
        Content::Command(Value(value)) => (entry.term.number(), value),
        _ => panic!("no message has carried {entry:?}"),
    };
    Receiver {
        term: replica.term().number(),
        voted_for: replica.voted_for().map(ServerId::number),
        log: entries.map(plain).collect(),
        commit: replica.commit_index().number() as usize,
    }
}

/// A call of `term` that often fits the receiver's log, and often conflicts with its committed entries.
fn random_call(dice: &mut Dice, receiver: &Receiver, term: u64) -> Call {
    let index = dice.below(receiver.log.len() as u64 + 3) as usize;
    let its_term = match receiver.term_at(index) {
        Some(own) if index == 0 || dice.percent(70) => own,
        _ => dice.below(term + 1),
    };
    if dice.percent(25) {
        return Call::RequestVote {
            last_index: index,
            last_term: its_term,
        };
    }
    let entries = (1..=dice.below(4) as usize).map(|offset| {
        let own = receiver.term_at(index + offset);
        let term = own.filter(|_| dice.percent(60)).unwrap_or(term);
        (term, dice.below(1_000))
    });
    Call::AppendEntries {
        prev_index: index,
        prev_term: its_term,
        entries: entries.collect(),
        leader_commit: dice.below(index as u64 + 4) as usize,
    }
}

#[test]
fn every_variant_and_switch_changes_one_rule_of_the_receiver_at_most() {
    // These rules cannot harm a log, so the follower keeps the shortcuts of correct Raft.
    let is_about_clients =
        |rule: &&str| *rule == "deduplicate" || rule.contains("read") || rule.contains("lease");
    let switches = Rules::NAMES.into_iter();
    let variants = Variant::NAMES.iter().map(|(name, _)| *name);
    for change in variants.chain(switches.filter(|rule| !is_about_clients(rule))) {
        for seed in 0..sample::size(20, 1_000) {
            let (mut dice, mut replica) = (Dice::new(seed), boot(change));
            let mut oracle = Receiver::default();
            for _ in 0..40 {
                let term = (oracle.term + dice.weighted(&[(1, 0), (6, 1), (3, 2)])).max(2) - 1;
                let (from, call) = (dice.one(&[2, 3]), random_call(&mut dice, &oracle, term));
                let before = oracle.clone();
                let expected = oracle.receive(change, from, term, &call);
                let replies = deliver(&mut replica, from, message(term, &call));
                assert_eq!(
                    (replies, &state(&replica)),
                    (vec![expected], &oracle),
                    "{change}, seed {seed}: {call:?} of term {term} reaches {before:?}"
                );
            }
        }
    }
}
