//! What a path costs late in a simulated hour, beside one in its first minute.

use std::hint::black_box;
use std::process::ExitCode;
use std::time::Instant;

use quorumscope_core::history::{Follower, Player};
use quorumscope_core::view::{Episode, Scope, Subject};

const MAX_RATIO: f64 = 2.0;
/// The writes of each minute. They lie at different distances from their keyframes.
const WRITES: usize = 30;

fn write_for_a_minute(player: &mut Player, write: &str) {
    for _ in 0..WRITES {
        player.run(write).expect("the client runs");
        player.run("wait 2s").expect("time passes");
    }
}

/// The mean milliseconds of a path in the last minute, in the best of five rounds.
fn path_millis(player: &Player) -> f64 {
    let episodes = player.episodes(&player.view(&Scope::default()), WRITES);
    let requests: Vec<_> = episodes.iter().filter_map(Episode::request).collect();
    let round = |_| {
        let start = Instant::now();
        for request in &requests {
            black_box(
                Follower::new(player, Subject::Request(*request))
                    .path(player)
                    .expect("the request has a path"),
            );
        }
        (start.elapsed() / requests.len() as u32).as_secs_f64() * 1_000.0
    };
    (0..5).map(round).fold(f64::INFINITY, f64::min)
}

fn main() -> ExitCode {
    let mut code = ExitCode::SUCCESS;
    for (protocol, write) in [
        ("raft", "client A create /n- sequential"),
        ("zab", "client A create /n- sequential"),
        ("etcd", "client A put k v"),
    ] {
        let mut player =
            Player::open(&format!("protocol {protocol}")).expect("the header is valid");
        write_for_a_minute(&mut player, write);
        let early = path_millis(&player);
        (1..60).for_each(|_| write_for_a_minute(&mut player, write));
        let late = path_millis(&player);
        println!(
            "{protocol}: a path takes {early:.2} ms in the first minute and {late:.2} ms in the last: {:.2} times (at most {MAX_RATIO})",
            late / early
        );
        if late > MAX_RATIO * early {
            code = ExitCode::FAILURE;
        }
    }
    code
}
