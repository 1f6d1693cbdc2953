//! Reads each sentence of the news as a reader would, and compares it with the logs and roles that the run has shown.

use std::collections::BTreeSet;

use quorumscope_core::history::Player;
use quorumscope_core::search::Dice;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::{News, NewsKind, Scope};

use super::{episodes, random};
use crate::sample;

struct Server {
    is_up: bool,
    leads: bool,
    is_candidate: bool,
    term: u64,
    vote: Option<usize>,
    /// The term and the label of each entry.
    log: Vec<(u64, String)>,
    committed: Vec<String>,
}

impl Server {
    fn has(&self, label: &str) -> bool {
        self.log.iter().any(|(_, own)| own == label)
    }

    fn rank(&self) -> (Option<u64>, usize) {
        (self.log.last().map(|(term, _)| *term), self.log.len())
    }
}

/// The servers after each event that has a record.
#[derive(Default)]
struct Film(Vec<(Time, Vec<Server>)>);

impl Film {
    fn shoot(&mut self, player: &Player) {
        let view = player.view(&Scope {
            log: (1, 200),
            details: false,
        });
        let servers = view.servers.iter().map(|server| {
            let leads = player.world().leads(server.id);
            let committed = server.log.iter().filter(|entry| leads && entry.committed);
            Server {
                is_up: server.up,
                leads,
                vote: server.voted_for.map(|id| usize::from(id.number()) - 1),
                is_candidate: server.role == "candidate",
                term: player.world().outline(server.id).map_or(0, |own| own.term),
                log: server
                    .log
                    .iter()
                    .map(|entry| (entry.term, entry.label.clone()))
                    .collect(),
                committed: committed.map(|entry| entry.label.clone()).collect(),
            }
        });
        self.0.push((player.now(), servers.collect()));
    }

    fn play(&mut self, player: &mut Player, line: &str, ms: u64) {
        player.run(line).ok();
        self.shoot(player);
        let end = player.now() + Duration::from_millis(ms);
        while player.now() < end && player.step() {
            if !player.lines_of(player.world().event()).is_empty() {
                self.shoot(player);
            }
        }
    }

    fn ever(&self, is_so: impl Fn(&[Server]) -> bool) -> bool {
        self.0.iter().any(|(_, servers)| is_so(servers))
    }

    /// Whether the news is true of the change from the frame before `place` to that frame.
    fn shows(&self, news: &News, place: usize) -> bool {
        let (text, before, now) = (news.to_string(), &self.0[place - 1].1, &self.0[place].1);
        let earlier = || self.0[..place].iter().map(|(_, servers)| servers);
        let named: Vec<_> = after(&text, "S").iter().map(|number| number - 1).collect();
        match news.kind {
            NewsKind::Committed => {
                labels(&text).iter().all(|label| {
                    let count = after(&text, ": ").first().copied().unwrap_or(1);
                    holders(now, label) >= count
                        && now.iter().any(|server| server.committed.contains(label))
                }) && after(&text, "entry ").iter().all(|index| {
                    now.iter()
                        .any(|server| server.committed.get(index - 1) == labels(&text).first())
                })
            }
            NewsKind::Lost => labels(&text).iter().all(|label| {
                let newest = |servers: &[Server]| servers.iter().map(|server| server.term).max();
                let is_reason = |servers: &[Server]| {
                    let own = &servers[named[0]];
                    let is_late = own.has(label) && Some(own.term) < newest(servers);
                    own.leads
                        && if text.contains("taken over") {
                            is_late
                        } else {
                            !own.has(label)
                        }
                };
                !self.ever(|servers| {
                    servers
                        .iter()
                        .any(|server| server.committed.contains(label))
                }) && (!text.contains("never reached")
                    || !self.ever(|servers| holders(servers, label) > 2))
                    && earlier().chain([now]).any(|servers| is_reason(servers))
                    && (!text.contains("has deleted")
                        || before[named[1]].has(label) && holders(now, label) == 0)
            }),
            NewsKind::Deleted => {
                let deletes = |id: usize, place: usize| {
                    let (old, new) = (&self.0[place - 1].1[id], &self.0[place].1[id]);
                    !new.log.starts_with(&old.log)
                        && labels(&text)
                            .iter()
                            .all(|label| old.has(label) && !new.has(label))
                };
                // Servers that share a row have all deleted by now, and one of them does so now.
                let ids = after(text.split(':').next().unwrap(), "S");
                ids.iter().any(|id| deletes(id - 1, place))
                    && ids
                        .iter()
                        .all(|id| (1..=place).any(|then| deletes(id - 1, then)))
            }
            NewsKind::Repaired => {
                let (old, new) = (&before[named[0]].log, &now[named[0]].log);
                let first = after(&text, "entry ")
                    .into_iter()
                    .chain(after(&text, "entries "))
                    .next();
                text.contains("snapshot")
                    || new.len() > old.len()
                        && earlier()
                            .any(|servers| servers[named[1]].log.contains(new.last().unwrap()))
                        && first.is_none_or(|first| {
                            after(&text, " ").last() == Some(&new.len())
                                && first <= old.len() + 1
                                && earlier().any(|servers| {
                                    servers[named[0]].log.get(first - 1) != new.get(first - 1)
                                        && servers[named[1]].leads
                                })
                        })
            }
            _ => self.shows_election(news, place),
        }
    }

    fn shows_election(&self, news: &News, place: usize) -> bool {
        let (text, before, now) = (news.to_string(), &self.0[place - 1].1, &self.0[place].1);
        let earlier = || self.0[..place].iter().map(|(_, servers)| servers);
        let named: Vec<_> = after(&text, "S").iter().map(|number| number - 1).collect();
        let term = || {
            ["term ", "poch "]
                .iter()
                .flat_map(|noun| after(&text, noun))
                .next()
                .unwrap() as u64
        };
        match news.kind {
            NewsKind::Elected => now[named[0]].leads && now[named[0]].term == term(),
            NewsKind::Refused => {
                text.split(". ").all(|clause| {
                    let mut voters = after(clause, "S")
                        .into_iter()
                        .filter(|voter| voter - 1 != named[0]);
                    voters.all(|voter| {
                        earlier().chain([now]).any(|servers| {
                            let (own, candidate) = (&servers[voter - 1], &servers[named[0]]);
                            let objects = if clause.contains("behind") {
                                own.rank() > candidate.rank()
                            } else if clause.contains("voted") {
                                own.term == term() && own.vote.is_some_and(|vote| vote != named[0])
                            } else {
                                own.term > term()
                            };
                            objects
                                && candidate.term + u64::from(text.contains("pre-vote")) == term()
                        })
                    })
                }) && (text.contains("pre-vote")
                    || !self.ever(|servers| {
                        servers[named[0]].leads && servers[named[0]].term == term()
                    }))
            }
            NewsKind::NoLeader => {
                let stands = |server: &Server| server.is_candidate && server.term == term();
                !earlier()
                    .flatten()
                    .any(|server| server.leads && server.term == term())
                    && !now.iter().any(stands)
                    && named
                        .iter()
                        .all(|id| earlier().any(|servers| stands(&servers[*id])))
                    && after(&text, "only ")
                        .iter()
                        .all(|count| *count == now.iter().filter(|server| server.is_up).count())
            }
            NewsKind::SteppedDown if text.contains("went down") => {
                let last = earlier().rposition(|servers| {
                    servers[named[0]].leads && servers[named[0]].term == term()
                });
                last.is_some_and(|last| !self.0[last + 1].1[named[0]].is_up)
            }
            NewsKind::SteppedDown => before[named[0]].leads && !now[named[0]].leads,
            _ => false,
        }
    }
}

/// The numbers that follow `prefix` in a text.
fn after(text: &str, prefix: &str) -> Vec<usize> {
    let rests = text.split(prefix).skip(1);
    rests
        .filter_map(|rest| {
            rest.split(|letter: char| !letter.is_ascii_digit())
                .next()?
                .parse()
                .ok()
        })
        .collect()
}

/// The writes that a text names. `x = 1 to x = 3` names three.
fn labels(text: &str) -> Vec<String> {
    let spans = text.split(" and ").filter_map(|part| {
        let numbers = after(part, "x = ");
        Some(*numbers.first()?..=*numbers.last()?)
    });
    spans
        .flatten()
        .map(|number| format!("x = {number}"))
        .collect()
}

fn holders(servers: &[Server], label: &str) -> usize {
    servers.iter().filter(|server| server.has(label)).count()
}

#[test]
fn the_news_of_random_runs_is_true_and_every_write_gets_some() {
    let (mut wrong, mut kinds) = (Vec::new(), BTreeSet::new());
    for protocol in ["raft", "zab", "etcd"] {
        for seed in 0..sample::size(5, 100) {
            let mut player =
                Player::open(&format!("protocol {protocol}\nservers 5\nseed {seed}")).unwrap();
            let (mut dice, mut film, mut all) =
                (Dice::new(seed), Film::default(), Vec::<News>::new());
            let acts = (0..40).map(|_| (random::cluster_act(&mut dice), random::pause(&mut dice)));
            for (line, ms) in acts.chain([("heal all".into(), 0), ("restart all".into(), 3_000)]) {
                film.play(&mut player, &line, ms);
                for news in episodes(&player)
                    .iter()
                    .filter_map(|episode| episode.news())
                {
                    all.extend((!all.contains(news)).then(|| news.clone()));
                }
            }
            for news in &all {
                kinds.insert(format!("{:?}", news.kind));
                if !(1..film.0.len())
                    .any(|place| film.0[place].0 == news.time && film.shows(news, place))
                {
                    wrong.push(format!("{protocol} {seed}, {}: {news}", news.time));
                }
            }
            let open = episodes(&player)
                .into_iter()
                .filter(|row| row.direct_write().is_some() && row.news().is_none());
            wrong.extend(open.map(|open| format!("{protocol} {seed} has no news: {}", open.row)));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert_eq!(kinds.len(), 8, "{kinds:?}");
}
