//! A finished recipe leaves no ephemeral znode behind. Such an orphan would block a lock or a barrier
//! for as long as the session lives.

use super::recipes::Scene;
use crate::check::{Clash, Invariant, Property};
use crate::client::recipes::Progress;
use crate::explain::Rule;

/// Looks at every finished recipe that a client remembers, because a late create can commit after
/// the recipe has ended. A recipe that ends with an error promises nothing.
#[derive(Clone, Debug, Default)]
pub(in crate::check) struct RecipeOrphans;

impl Invariant for RecipeOrphans {
    const PROPERTY: Property = Property {
        name: "recipe_orphans",
        title: "No orphan znodes",
        rule: Rule {
            text: "a client that has left a lock, an election, a group or a double barrier has no \
                   znode there",
            source: "ZooKeeper, Recipes and Solutions: Locks",
        },
    };

    fn attend(&mut self, scene: &Scene<'_>) -> Result<(), Clash> {
        for part in &scene.parts {
            // A leader can confirm a delete and step down before another server has applied it.
            if part.running.progress() != Progress::Done || scene.last < part.told {
                continue;
            }
            let mut znodes = part.running.znodes(scene.tree);
            if let Some((orphan, _)) = znodes.find(|(_, znode)| znode.stat().owner.is_some())
                && !part.is_exempt(scene.history)
            {
                let (client, call) = (part.client, part.running.call());
                return Err(Clash {
                    what: format!(
                        "client {client} has finished `{call}`, but its znode {orphan} remains"
                    ),
                    facts: [
                        (
                            part.server,
                            format!("client {client} has finished `{call}`"),
                        ),
                        (part.server, format!("{orphan} still exists")),
                    ],
                });
            }
        }
        Ok(())
    }
}
