//! The runs whose claims are tried.

use quorumscope_core::history::{Recording, Timed};
use quorumscope_core::machine::Protocol;
use quorumscope_core::random::{Bits, Random, Stream};
use quorumscope_core::script::{Names, execute, parse, parse_command_with};
use quorumscope_core::sim::World;
use quorumscope_core::time::Duration;
use quorumscope_fuzz::{Options, record_seed};

/// `S?` is any server and `C?` any client. `S!` is one server throughout an act.
const ACTS: &[&str] = &[
    "crash S?",
    "crash S?; crash S?",
    "crash leader",
    "crash leader; restart all",
    "restart S?",
    "pause S?",
    "pause leader",
    "crash S!; wipe S!; restart S!",
    "crash S!; configure S! voters S!; restart S!",
    "isolate S?",
    "isolate leader",
    "cut S? S?",
    "cut leader S?",
    "cut leader S?; crash S?",
    "cut S? -> S?",
    "partition S1 S2 | S3 S4 S5",
    "partition S1 S2 | S3 S4",
    "heal all",
    "disk S? full",
    "disk leader full",
    "disk S? 2s",
    "disk S? 120ms",
    "link S? S? loss 100%",
    "link S? S? latency 400ms",
    "network loss 70%",
    "network latency 400ms",
    "align timers",
    "add S4; add S5; add S6",
    "reconfigure S1 S2",
    "reconfigure S3 S4 S5; crash S?",
    "reconfigure S1 S2 S3 learner S4",
    "transfer leader -> S?",
    "pause C?",
    "isolate C?",
    "client C? kill",
    "client C? close",
    "client A kill; client C takeover A",
    "client C takeover B; client C close",
    "client C? servers S!; crash S!",
    "client C? create /e- ephemeral sequential",
    "client C? put x y",
    "client C? exists /e watch; client C? get /x watch",
    "client A create /x old; client B set /x new",
    "isolate leader; client C? delete /e",
    "disk S? 120ms; disk S? 2s; disk S? 2s; client C? create /d- sequential; client C? put d 1",
    "link S? S? latency 400ms; link leader S? latency 200ms; disk S? 1s; request leader",
    "link C? latency 100ms; client C? create /s- sequential; client C? put s 1",
    "link C? latency 100ms; client C? get x --consistency s; client C? close",
    "cut C? -> S?; cut S? -> leader",
    "client C? release /l; client C? unlock l",
    "client C recipe lock /l; client C lock l",
    "client C? recipe doublebarrier /b size 2; client C? recipe group /g",
    "add S4; add S6; reconfigure S1 S2 S3 learner S4",
];

/// Mostly cuts of one direction, also during the election that another fault begins.
const ONE_WAY_ACTS: &[&str] = &[
    "cut S? -> S?; cut S? -> S?",
    "cut S? -> leader",
    "cut leader -> S?",
    "cut S1 -> leader; cut S2 -> leader; cut S3 -> leader; cut S4 -> leader; request leader",
    "cut leader -> S1; cut leader -> S2; cut leader -> S3; cut leader -> S4; request leader",
    "cut S1 -> S!; cut S2 -> S!; cut S3 -> S!; cut S4 -> S!; cut S5 -> S!",
    "cut S! -> S1; cut S! -> S2; cut S! -> S3; cut S! -> S4; cut S! -> S5",
    "cut C? -> S?; cut S? -> C?",
    "heal S? -> S?; heal S? -> S?",
    "heal all",
    "isolate S?",
    "crash leader",
    "crash S?; restart all",
    "pause S?",
    "request leader; client C? create /w- sequential; client C? put w 1",
];

const OPENING: &str = "client A create /e ephemeral; client A recipe lock /l; client B recipe lock /l; client A lock l; client B lock l; client B watch x";

pub(super) fn fuzzed(protocol: Protocol, seed: u64) -> Recording {
    let options = Options {
        protocol,
        duration: Duration::from_secs(3),
        ..Options::default()
    };
    record_seed(seed, &options)
}

/// A cluster with the default settings, and two to seven acts such as a reader tries. Nothing repairs them.
pub(super) fn few_acts(protocol: Protocol, seed: u64) -> Recording {
    few_acts_with(protocol, seed, "")
}

/// The same with a further line in the header.
pub(super) fn few_acts_with(protocol: Protocol, seed: u64, line: &str) -> Recording {
    draw_acts(protocol, seed, line, ACTS, 400_000)
}

/// Acts that cut links one way. With every second seed, they begin during the first election.
pub(super) fn one_way_cuts(protocol: Protocol, seed: u64) -> Recording {
    let calm = [400_000, 35_000 + seed as usize * 7_919 % 50_000][seed as usize % 2];
    draw_acts(protocol, seed, "", ONE_WAY_ACTS, calm)
}

/// The opening comes after `calm` microseconds, and the first act after as many more.
fn draw_acts(protocol: Protocol, seed: u64, line: &str, acts: &[&str], calm: usize) -> Recording {
    let mut random = Random::new(seed, Stream::Network);
    let mut below = |bound: usize| Bits(random.draw()).below(bound as u64) as usize;
    let servers = [1, 2, 3, 3, 3, 4, 4, 5, 5, 5, 6, 7][below(12)];
    let text = format!("protocol {protocol}\nservers {servers}\nseed {seed}\n{line}\n");
    let setting = [
        if servers > 1 { "set observers 1" } else { "" },
        "set pre-vote on",
        "set check-quorum on",
        "",
        "",
    ][below(5)];
    let header = parse(&format!("{text}{setting}"))
        .or_else(|_| parse(&text))
        .unwrap()
        .header;
    let mut world = World::new(header.world().unwrap());
    world.observe(false);
    let mut commands = Vec::new();
    let mut act = if below(2) == 0 { OPENING } else { "" }.to_owned();
    for step in 0..3 + below(6) {
        let pause = if step < 2 {
            calm
        } else {
            let longest = [20_000, 200_000, 800_000][below(3)];
            below(longest)
        };
        world.run_until(world.now() + Duration::from_micros(pause as u64));
        for line in act.split("; ") {
            world.run_until(world.now());
            // Many acts belong to another protocol, or are impossible at this moment.
            if let Ok(command) = parse_command_with(line, &Names::for_grammar(protocol))
                && let Ok(command) = execute(&mut world, &command)
            {
                commands.push(Timed {
                    at: world.now(),
                    command,
                });
            }
        }
        act = acts[below(acts.len())]
            .replace("C?", ["A", "B"][below(2)])
            .replace("S!", &format!("S{}", 1 + below(servers)));
        while act.contains("S?") {
            act = act.replacen("S?", &format!("S{}", 1 + below(world.nodes().len())), 1);
        }
    }
    Recording { header, commands }
}
