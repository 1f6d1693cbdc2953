//! The rules of votes and leaders (§5.2, §5.4.1).

use super::{Campaign, Checker, Leader, Shown, Vote};
use crate::{Index, Line, Message, Position, Rule, Server, Term};

impl<'a> Checker<'a> {
    pub(super) fn handle_vote_request(&mut self, request: &'a Message, last: Position) {
        self.check_vote(request.from, request);
        // The request may have been made before the server acknowledged entries of this term or a later one.
        self.check_last(request.from, last, request.term);
        self.note_candidacy(request.from, request.term, last);
        let campaigns = &mut self.servers[request.from].campaigns;
        campaigns.entry(request.term).or_insert(Campaign {
            request,
            grants: Vec::new(),
            heard: 1 << request.from,
            elected: None,
        });
    }

    pub(super) fn note_candidacy(&mut self, server: Server, term: Term, last: Position) {
        let candidacies = &mut self.servers[server].candidacies;
        candidacies.entry(term).or_insert((self.line, last));
    }

    pub(super) fn handle_grant(&mut self, request: &'a Message, last: Position) {
        self.check_vote(request.to, request);
        let owed =
            self.servers[request.to]
                .promises
                .owed(request.term, request.arrival(), &self.logs);
        if let Some(owed) = owed.filter(|owed| last < owed.last) {
            self.accuse(Rule::VoteUpToDate, |proof| {
                proof.vote_for_older_log(request, owed)
            });
        }
    }

    fn check_vote(&mut self, voter: Server, request: &Message) {
        let (term, candidate) = (request.term, request.from);
        let first = *self.servers[voter].votes.entry(term).or_insert(Vote {
            candidate,
            line: self.line,
        });
        if first.candidate != candidate {
            self.accuse(Rule::OneVotePerTerm, |proof| {
                proof.second_vote(term, first, candidate)
            });
        }
    }

    /// Counts the vote that answers `request`.
    pub(super) fn count_vote(&mut self, request: &Message, has_arrived: bool) {
        let Message { from, to, term, .. } = *request;
        let Some(campaign) = self.servers[from].campaigns.get_mut(&term) else {
            return;
        };
        campaign.heard |= u16::from(has_arrived) << to;
        if campaign.heard.count_ones() as usize >= self.trace.majority() {
            campaign.elected.get_or_insert(self.line);
        }
        if to != from && campaign.grants.iter().all(|(voter, _)| *voter != to) {
            campaign.grants.push((to, self.line));
            // The winner's log is noted now, because it may append entries and be deposed before it sends anything.
            if campaign.grants.len() + 1 == self.trace.majority() {
                self.logs.insert(term, campaign.request.body.end());
            }
        }
    }

    pub(crate) fn has_won(&self, server: Server, term: Term) -> bool {
        let campaign = self.servers[server].campaigns.get(&term);
        campaign.map_or(0, |campaign| campaign.grants.len()) + 1 >= self.trace.majority()
    }

    /// Whether the sender of an append or snapshot is the leader of its term.
    pub(super) fn check_leader(&mut self, message: &'a Message) -> bool {
        let (server, term) = (message.from, message.term);
        if let Some(&Leader { first, .. }) = self.leaders.get(&term) {
            if first.from != server {
                self.accuse(Rule::ElectionSafety, |proof| proof.second_leader(first));
            }
            return first.from == server;
        }
        if !self.has_won(server, term) {
            self.accuse(Rule::ElectedByMajority, |proof| proof.too_few_votes(term));
            return false;
        }
        let campaign = self.servers[server].campaigns.get(&term);
        if campaign.is_some_and(|campaign| campaign.elected.is_none()) {
            self.doubt
                .get_or_insert((Rule::ElectedByMajority, self.shown(term)));
        }
        let mut confirmed = vec![Shown::default(); self.servers.len()];
        confirmed[server].value = Index::MAX;
        self.leaders.insert(
            term,
            Leader {
                first: message,
                heard: confirmed.iter().map(|index| index.value).collect(),
                confirmed,
                replicated: 0,
            },
        );
        self.servers[server].last_led = self.servers[server].last_led.max(term);
        if let Some((entry, line)) = self.missing_commit(term) {
            self.accuse(Rule::LeaderCompleteness, |proof| {
                proof.committed_missing(term, entry, line)
            });
        }
        true
    }

    /// Only commits of lower terms count, because a leader may learn of its election after its successor has committed.
    fn missing_commit(&self, term: Term) -> Option<(Position, Line)> {
        let (earlier, commit) = self.announced.before(term)?;
        let entry = Position {
            term: self.logs.term_at(*earlier, commit.value)?,
            index: commit.value,
        };
        (self.logs.term_at(term, entry.index)? != entry.term).then_some((entry, commit.line))
    }
}
