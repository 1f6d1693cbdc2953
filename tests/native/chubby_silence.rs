//! A silent server is not a crashed one: a living client of Chubby keeps its session and its lock.

use quorumscope_core::history::Player;
use quorumscope_core::view::leader_of;

use crate::sample;

/// The faults, each as what happens to the link between the victim and one peer, or to the victim alone.
const FAULTS: [&str; 8] = [
    "pause VICTIM",
    "isolate VICTIM",
    "cut VICTIM PEER",
    "cut PEER -> VICTIM",
    "cut VICTIM -> PEER",
    "link VICTIM PEER latency 100ms",
    "link VICTIM PEER latency 400ms",
    "link VICTIM PEER latency 2s",
];

/// Under `--include-ignored`, each sweep tries so many moments.
const MANY: u64 = 60;

struct Cell {
    servers: u16,
    settings: &'static str,
    lease_ms: u64,
    /// Whether the holder has a write under way when the fault strikes.
    is_busy: bool,
}

const USUAL: Cell = Cell {
    servers: 3,
    settings: "",
    lease_ms: 600,
    is_busy: false,
};
const PAPER: Cell = Cell {
    settings: "set paper-times on",
    lease_ms: 12_000,
    ..USUAL
};
const CELLS: [Cell; 6] = [
    USUAL,
    Cell {
        servers: 5,
        is_busy: true,
        ..USUAL
    },
    Cell {
        settings: "set client-latency 20ms",
        ..USUAL
    },
    // The settings of the chapter "The same lock in three services".
    Cell {
        settings: "set session-lease 1s",
        lease_ms: 1_000,
        is_busy: true,
        ..USUAL
    },
    PAPER,
    Cell {
        servers: 5,
        is_busy: true,
        ..PAPER
    },
];

fn run(player: &mut Player, lines: &str) -> Result<(), String> {
    lines.split("; ").try_for_each(|line| {
        let done = player.run(line);
        done.map(drop).map_err(|error| format!("{line}: {error}"))
    })
}

impl Cell {
    /// A holds /l and B waits for it, so far into the rhythm of their `KeepAlive`s.
    fn start(&self, seed: u64, wait_ms: u64) -> Player {
        let header = format!(
            "protocol chubby\nservers {}\nseed {seed}\n{}\n",
            self.servers, self.settings
        );
        let mut player = Player::open(&header).unwrap();
        let start =
            "until serving; client A acquire /l; until client A holds /l; client B acquire /l";
        run(
            &mut player,
            &format!("{start}; until client B waits /l; wait {wait_ms}ms"),
        )
        .unwrap();
        player
    }

    fn silence(&self, player: &mut Player, fault: &str, spares_master: bool) -> Result<(), String> {
        let master = leader_of(player.world()).unwrap().number();
        let victim = if spares_master {
            master % self.servers + 1
        } else {
            master
        };
        if self.is_busy {
            run(
                player,
                "client A write /f 1; client A write /f 2; wait 20ms",
            )?;
        }
        let peers = (1..=self.servers).filter(|peer| *peer != victim);
        for peer in peers.take(if fault.contains("PEER") {
            usize::MAX
        } else {
            1
        }) {
            let line = fault.replace("VICTIM", &format!("S{victim}"));
            run(player, &line.replace("PEER", &format!("S{peer}")))?;
        }
        run(player, &format!("wait {}ms", self.lease_ms + 2_500))?;
        run(
            player,
            "expect client A holds /l and locked /l by A and client B waits /l",
        )?;
        run(
            player,
            "client A write /f 3; until client A idle and file /f = 3 within 1s",
        )
    }
}

fn sweep(moments: u64) {
    let (mut losses, mut seed) = (Vec::new(), 0);
    for cell in sample::every(3, CELLS) {
        for moment in 0..moments {
            seed += 1;
            // The master answers a KeepAlive after three quarters of a lease. The fault is worst just after that.
            let wait_ms = cell.lease_ms * 3 / 4 * moment / moments;
            let start = cell.start(seed, wait_ms);
            let of_master = FAULTS.iter().map(|fault| (fault, false));
            for (fault, spares_master) in
                of_master.chain([(&FAULTS[seed as usize % FAULTS.len()], true)])
            {
                if let Err(error) = cell.silence(&mut start.clone(), fault, spares_master) {
                    let (servers, settings) = (cell.servers, cell.settings);
                    losses.push(format!(
                        "{servers} servers, {settings}, seed {seed}, {wait_ms} ms, {fault}: {error}"
                    ));
                }
            }
        }
    }
    assert!(
        losses.is_empty(),
        "{} losses:\n{}",
        losses.len(),
        losses.join("\n")
    );
}

#[test]
fn a_client_keeps_its_lock_when_a_server_falls_silent() {
    sweep(sample::size(1, 3));
}

#[test]
#[ignore = "slow: 3,240 runs"]
fn a_client_keeps_its_lock_whenever_a_server_falls_silent() {
    sweep(MANY);
}

#[test]
fn a_client_keeps_its_lock_when_a_short_cut_loses_one_keep_alive() {
    for wait_ms in (0..450).step_by(15) {
        let mut player = CELLS[2].start(wait_ms, 500 + wait_ms);
        let lines = "cut A -> leader; wait 60ms; heal all; wait 1500ms; expect client A holds /l";
        assert_eq!(run(&mut player, lines), Ok(()), "{wait_ms} ms");
    }
}
