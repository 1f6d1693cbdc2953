//! A recipe creates its sequential znode once, however often it has to retry.

use std::sync::Arc;

use imbl::OrdMap;

use super::recipes::Scene;
use crate::check::{Clash, Invariant, Property};
use crate::explain::Rule;

/// The first znode of each recipe, by the recipe's mark. The tree alone would not show every
/// duplicate: a consumer can take the first element before the second is created.
#[derive(Clone, Debug, Default)]
pub(in crate::check) struct RecipeDuplicates {
    first: OrdMap<Arc<str>, Arc<str>>,
}

impl Invariant for RecipeDuplicates {
    const PROPERTY: Property = Property {
        name: "recipe_duplicates",
        title: "No duplicate znodes",
        rule: Rule {
            text: "a client that retries does not join a line, enqueue an element or propose a \
                   value twice",
            source: "ZooKeeper, Recipes and Solutions: Locks",
        },
    };

    fn attend(&mut self, scene: &Scene<'_>) -> Result<(), Clash> {
        for part in scene.parts.iter().filter(|it| it.running.is_sequential()) {
            for (path, _) in part.running.znodes(scene.tree) {
                let Some(first) = self.first.get(part.running.mark()) else {
                    self.first.insert(part.running.mark().into(), path);
                    continue;
                };
                if *first != path && !part.is_exempt(scene.history) {
                    let (client, call) = (part.client, part.running.call());
                    return Err(Clash {
                        what: format!(
                            "client {client} has created both {first} and {path} for one `{call}`"
                        ),
                        facts: [first, &path]
                            .map(|it| (part.server, format!("client {client} created {it}"))),
                    });
                }
            }
        }
        Ok(())
    }
}
