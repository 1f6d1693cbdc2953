//! Whether the goal of a task can still come about.

use super::Player;
use crate::script::{Comparison, Condition, Counter, Fact};

impl Player {
    /// Why a condition can never hold again on this branch, as a sentence. `None` is no promise that it can: only numbers that never
    /// fall, and violations, are known to be final.
    pub fn why_unreachable(&self, goal: &Condition) -> Option<String> {
        match goal {
            Condition::All(parts) => parts.iter().find_map(|part| self.why_unreachable(part)),
            Condition::Any(parts) => parts
                .iter()
                .try_fold(String::new(), |_, part| self.why_unreachable(part)),
            Condition::For(inner, _) => self.why_unreachable(inner),
            Condition::Not(inner) => match **inner {
                Condition::Is(Fact::Violated(name)) if self.holds(inner) => Some(format!(
                    "The property {name} is violated, and that cannot be undone."
                )),
                _ => None,
            },
            Condition::Is(fact) => {
                let &Fact::Count {
                    server,
                    counter,
                    comparison,
                    value,
                } = fact
                else {
                    return None;
                };
                let name = match counter {
                    Counter::Term => "term",
                    Counter::Epoch | Counter::AcceptedEpoch => "epoch",
                    _ => return None,
                };
                let comparison = match comparison {
                    Comparison::Equal | Comparison::AtMost => Comparison::Above,
                    Comparison::Below => Comparison::AtLeast,
                    _ => return None,
                };
                let is_past = self.holds(
                    &Fact::Count {
                        server,
                        counter,
                        comparison,
                        value,
                    }
                    .into(),
                );
                is_past.then(|| {
                    format!("The {name} of {server} is too high now, and it never goes back.")
                })
            }
        }
    }
}
