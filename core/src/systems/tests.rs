//! What every small system must have. Its folder has its own tests.

use super::*;
use crate::base::sample;
use crate::history::{Attempt, Ended, Player};
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::rules::Switches;
use crate::script::{Header, Script, parse};
use crate::search::storm;
use crate::time::{Duration, Time};

pub(super) const S1: Endpoint = Endpoint::Server(ServerId::new(1));
pub(super) const S3: Endpoint = Endpoint::Server(ServerId::new(3));
/// The first client.
pub(super) fn a() -> Endpoint {
    Endpoint::Client(ClientId::from_letter('A').expect("a letter"))
}

/// Explores what `plan` says, with all rules and then without each of them. The small size visits only the nearest
/// states, and leaves the rules to the random runs of `quorumscope fuzz`.
pub(super) fn every_rule_is_needed<P: Program>(plan: impl Fn(Option<&str>) -> Plan<P>) {
    let most = sample::size(1_000, plan(None).most);
    let found = explore(&Plan { most, ..plan(None) });
    println!("{}: {} states", P::MANUAL.title, found.states);
    assert_eq!(found.violation, None, "with all rules");
    if !sample::is_full() {
        return;
    }
    assert!(
        found.is_complete,
        "there are more than {} states",
        found.states
    );
    for rule in P::Rules::LIST {
        let found = explore(&Plan {
            rules: P::Rules::without(&[rule.name]),
            ..plan(Some(rule.name))
        });
        let (violated, way) = found
            .violation
            .unwrap_or_else(|| panic!("nobody misses {} in {} states", rule.name, found.states));
        // The plan for a rule may have more faults than the first one. With the rule, they must do no harm.
        let control = explore(&Plan {
            most: found.states,
            ..plan(Some(rule.name))
        });
        assert_eq!(control.violation, None, "with {}", rule.name);
        println!(
            "without {}: {violated} after {} steps, {} states",
            rule.name,
            way.len(),
            found.states
        );
    }
}

/// The text to which a system's row in `docs/systems/README.md` links: another page, or a section of that one.
fn described(docs: &std::path::Path, system: &str) -> String {
    let read = |file| std::fs::read_to_string(docs.join(file)).unwrap();
    let index = read("README.md");
    let start = format!("| `{system}` |");
    let row = index.lines().find(|line| line.starts_with(&start));
    let row = row.unwrap_or_else(|| panic!("docs/systems/README.md has no row for {system}"));
    let (_, link) = row.split_once("](").expect("the row has a link");
    let (link, _) = link.split_once(')').unwrap();
    let Some(anchor) = link.strip_prefix('#') else {
        return read(link);
    };
    let section = index.split("\n## ").find(|section| {
        let heading = section.lines().next().unwrap();
        heading.to_lowercase().replace(' ', "-") == anchor
    });
    section.expect("the link leads to a section").to_owned()
}

#[test]
fn every_system_has_a_page_that_names_all_its_words_and_a_scenario() {
    let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let scenarios = std::fs::read_dir(root.join("scenarios")).unwrap();
    let scenarios: Vec<String> = scenarios
        .filter_map(|file| std::fs::read_to_string(file.unwrap().path()).ok())
        .collect();
    for system in System::ALL {
        let page = described(&root.join("docs/systems"), system.name());
        let named: Vec<_> = (page.split('`').skip(1).step_by(2))
            .flat_map(|code| code.split(|c: char| !c.is_alphanumeric() && !"-_".contains(c)))
            .collect();
        let properties = system
            .properties()
            .into_iter()
            .map(|property| property.name);
        let words = system.requests().into_iter().chain(system.states());
        for word in words.map(|(word, _)| word).chain(properties) {
            assert!(
                named.contains(&word),
                "the page of {system} does not name {word}"
            );
        }
        let header = format!("protocol {system}\n");
        assert!(
            scenarios.iter().any(|it| it.contains(&header)),
            "{system} has no scenario"
        );
    }
}

#[test]
fn the_tutorial_quotes_the_example_exactly_and_in_order() {
    let page = include_str!("../../../docs/development/your-own-system.md");
    let blocks = page.split("```rust\n").skip(1);
    let blocks = blocks.filter_map(|block| Some(block.split_once("```")?.0));
    let excerpts: Vec<&str> = blocks.flat_map(|block| block.split("    // …\n")).collect();
    assert!(!excerpts.is_empty());
    let mut rest = include_str!("token_ring.rs");
    for excerpt in excerpts {
        let Some((_, after)) = rest.split_once(excerpt) else {
            panic!("token_ring.rs does not continue with:\n{excerpt}");
        };
        rest = after;
    }
}

/// Runs lines that are separated by semicolons. Each must succeed.
pub(super) fn play(header: &str, lines: &str) -> Player {
    let mut player = Player::open(&header.replace("; ", "\n")).unwrap();
    for line in lines.split("; ") {
        player
            .run(line)
            .unwrap_or_else(|error| panic!("{header}: {line}: {error}"));
    }
    player
}

/// Runs a script for so long.
fn attempt(script: Script, seconds: u64) -> Ended {
    let limit = Time::ZERO + Duration::from_secs(seconds);
    let mut attempt = Attempt::new(script, limit).unwrap();
    loop {
        if let Some(ended) = attempt.go_on(1_000) {
            return ended;
        }
    }
}

#[test]
fn a_timer_that_is_stopped_does_not_ring_for_a_server_that_stood_still() {
    let script = "quorumscope 1\nprotocol token-ring\nservers 4\nseed 59\n\nat 7.55s pause S1\nat 7.77s resume S1\n";
    assert_eq!(attempt(parse(script).unwrap(), 8), Ended::Held);
}

#[test]
fn random_runs_of_every_system_hold() {
    for system in System::ALL {
        let protocol = Protocol::Of(*system);
        let header = Header {
            protocol,
            servers: protocol.usual_servers(),
            ..Header::default()
        };
        for seed in 0..sample::size(10, 60) {
            let length = Duration::from_secs(2);
            let ended = attempt(storm(&header, seed, length), 2);
            assert_eq!(ended, Ended::Held, "{system}, seed {seed}");
        }
    }
}
