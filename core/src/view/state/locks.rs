//! The clients of each lock, election and double barrier, grouped by how their recipes stand.

use super::claim::{Claim, Contenders, Statement};
use super::health::Health;
use super::standing::{Awaited, RecipeStanding, is_exclusive};
use crate::client::recipes::Kind;
use crate::ids::ClientId;
use crate::sentence::{Topic, Urgency};
use crate::sorted::SortedMap;

pub(super) fn tell(health: Health<'_>, out: &mut Vec<Statement>) {
    let mut lines: SortedMap<&str, Contenders> = SortedMap::new();
    let mut barriers: SortedMap<(&str, usize, usize), Vec<ClientId>> = SortedMap::new();
    for (id, node) in health.world.clients() {
        for recipe in node.process().recipes() {
            let (path, kind) = (&*recipe.call().path, recipe.call().kind);
            match RecipeStanding::of(health.world, node, recipe) {
                RecipeStanding::Waits(Awaited::Arrivals { have, need }) => {
                    barriers.get_or_default((path, have, need)).push(id);
                }
                // These clients have no place in the line, and their sessions have sentences of their own.
                RecipeStanding::Waits(Awaited::Session)
                | RecipeStanding::Stranded
                | RecipeStanding::Leaves => {}
                standing if standing.is_active() && is_exclusive(kind) => {
                    lines.get_or_default(path).add(id, kind, standing);
                }
                _ => {}
            }
        }
    }
    for (path, mut line) in lines {
        // A client can ask for the same lock twice.
        line.waits.dedup();
        line.unsure.dedup();
        if line.holds == line.readers {
            line.holds.dedup();
            line.readers.dedup();
        }
        let is_calm = line.mistaken.is_empty()
            && line.waits.is_empty()
            && (line.holds.len() == 1 || line.holds.len() > 1 && line.simple.len() != 1);
        let urgency = if is_calm {
            Urgency::Calm
        } else {
            Urgency::Notable
        };
        // A false belief is the news, and the pause or cut behind it comes second.
        let is_of_client = |said: &Statement| matches!(said.topic, Topic::Client | Topic::Session);
        let place = out
            .iter()
            .position(is_of_client)
            .filter(|_| !line.mistaken.is_empty());
        let claim = Claim::Lock(path.to_owned(), Box::new(line));
        out.insert(
            place.unwrap_or(out.len()),
            Topic::Lock.state(urgency, vec![claim]),
        );
    }
    for ((path, have, need), mut clients) in barriers {
        clients.dedup();
        let claim = Claim::Barrier {
            path: path.to_owned(),
            clients,
            have,
            need,
        };
        out.push(Topic::Lock.state(Urgency::Notable, vec![claim]));
    }
}

impl Contenders {
    fn add(&mut self, id: ClientId, kind: Kind, standing: RecipeStanding) {
        let reader = matches!(kind, Kind::ReadLock | Kind::RevocableReadLock).then_some(id);
        self.has_lock |= kind != Kind::Election;
        match standing {
            RecipeStanding::Mistaken(loss) => self.mistaken.push((id, loss)),
            RecipeStanding::Unsure => self.unsure.push(id),
            RecipeStanding::Waits(awaited) => {
                self.waits.push(id);
                self.waiting_readers.extend(reader);
                match awaited {
                    Awaited::Confirmation => self.first = Some(id),
                    Awaited::Persistent(path) if self.blocked.is_none() => {
                        self.blocked = Some((id, path));
                    }
                    _ => {}
                }
            }
            holder => {
                self.holds.push(id);
                self.is_belief |= holder == RecipeStanding::Unconfirmed;
                self.readers.extend(reader);
                self.simple.extend((kind == Kind::SimpleLock).then_some(id));
            }
        }
    }
}
