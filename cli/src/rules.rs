//! The rules that can be switched off.

use quorumscope_core::check::{Monitor, lost_without};
use quorumscope_core::explain::RuleInfo;
use quorumscope_core::{sim, zookeeper};

use crate::args::{self, RulesOf};
use crate::{Verdict, print_line};

pub(crate) fn rules(task: &args::Rules) -> Verdict {
    let rules: Vec<&RuleInfo> = match task.of {
        RulesOf::All(protocol) => sim::rules(protocol).collect(),
        RulesOf::Service => zookeeper::Rules::list().iter().collect(),
    };
    for rule in rules {
        if task.names {
            print_line(rule.name);
        } else {
            print_line(&format!(
                "{}\n    {} ({})",
                rule.name, rule.text, rule.source
            ));
            let mut lost = lost_without(rule.name).to_vec();
            // Raft's rules also guard invariants that only ZooKeeper's service has.
            if let RulesOf::All(protocol) = task.of {
                let applies = |name| Monitor::properties(protocol).any(|it| it.name == name);
                lost.retain(|name| *name == "liveness" || applies(*name));
            }
            if !lost.is_empty() {
                print_line(&format!("    without it: {}", lost.join(", ")));
            }
        }
    }
    Verdict::Held
}
