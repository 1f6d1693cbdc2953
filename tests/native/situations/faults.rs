//! The faults that the page's buttons offer. Servers and clients are counted from 0, and client A begins at S1.

use quorumscope_core::search::Dice;
use quorumscope_core::sim::Settings;
use quorumscope_core::time::Duration;

/// What a server's menu can do to that server.
const VERBS: [&str; 3] = ["crash", "pause", "isolate"];

/// Some clicks, and what they leave of the ensemble.
#[derive(Clone, Debug)]
pub(super) struct Fault {
    pub(super) lines: Vec<String>,
    /// The time between two clicks.
    pub(super) gap: Duration,
    pub(super) has_majority: bool,
    /// The clients that reach no server of a majority.
    pub(super) cut_off: Vec<u8>,
}

pub(super) fn client(place: u8) -> char {
    char::from(b'A' + place)
}

pub(super) fn server(place: u8) -> String {
    format!("S{}", place + 1)
}

/// Where the clients are in a partition.
#[derive(Clone, Copy)]
enum Placement {
    /// As in every named partition.
    WithOwnServer,
    ApartFromOwnServer,
    /// Only links between servers are cut, as for a client that is added after the partition.
    OnBothSides,
}

const PLACEMENTS: [Placement; 3] = [
    Placement::WithOwnServer,
    Placement::ApartFromOwnServer,
    Placement::OnBothSides,
];

impl Fault {
    fn of_servers(lines: Vec<String>, gap: Duration, servers: u8) -> Self {
        let has_majority = 2 * lines.len() < usize::from(servers);
        Self {
            lines,
            gap,
            has_majority,
            cut_off: (0..servers).filter(|_| !has_majority).collect(),
        }
    }

    /// The bits of `side` say which servers are on the first side.
    fn partition(side: u32, placement: Placement, servers: u8) -> Self {
        let side_of_server = |place: u8| usize::from(side & 1 << place == 0);
        let side_of_client = |place: u8| match placement {
            Placement::WithOwnServer => Some(side_of_server(place)),
            Placement::ApartFromOwnServer => Some(1 - side_of_server(place)),
            Placement::OnBothSides => None,
        };
        let mut sides = [Vec::new(), Vec::new()];
        for place in 0..servers {
            sides[side_of_server(place)].push(server(place));
        }
        let majority = sides
            .iter()
            .position(|side| 2 * side.len() > usize::from(servers));
        for place in 0..servers {
            if let Some(side) = side_of_client(place) {
                sides[side].push(client(place).to_string());
            }
        }
        let [one, other] = sides.map(|side| side.join(" "));
        let is_cut_off = |place: &u8| {
            majority.is_none_or(|side| side_of_client(*place).is_some_and(|own| own != side))
        };
        Self {
            lines: vec![format!("partition {one} | {other}")],
            gap: Duration::ZERO,
            has_majority: majority.is_some(),
            cut_off: (0..servers).filter(is_cut_off).collect(),
        }
    }

    /// The lines of the buttons Heal and Restart, as far as this fault needs them.
    pub(super) fn repairs(&self) -> impl Iterator<Item = &'static str> {
        let repairs = [
            ("heal all", ["partition", "isolate"]),
            ("restart all", ["crash", "pause"]),
        ];
        repairs.into_iter().filter_map(|(repair, verbs)| {
            let is_needed = |line: &String| verbs.iter().any(|verb| line.starts_with(verb));
            self.lines.iter().any(is_needed).then_some(repair)
        })
    }
}

/// Every partition into two sides, every isolated client, and every fault of one server or of two.
pub(super) fn all(servers: u8) -> Vec<Fault> {
    let mut faults = Vec::new();
    for side in 1..1 << (servers - 1) {
        faults.extend(PLACEMENTS.map(|placement| Fault::partition(side, placement, servers)));
    }
    faults.extend((0..servers).map(|place| Fault {
        lines: vec![format!("isolate {}", client(place))],
        gap: Duration::ZERO,
        has_majority: true,
        cut_off: vec![place],
    }));
    let clicks: Vec<_> = (0..servers)
        .flat_map(|place| VERBS.map(|verb| (place, format!("{verb} {}", server(place)))))
        // A single server is its own majority, so isolating it is the same as isolating its client.
        .filter(|(_, line)| servers > 1 || !line.starts_with("isolate"))
        .collect();
    for (first, line) in &clicks {
        let lines = vec![line.clone()];
        faults.push(Fault::of_servers(lines, Duration::ZERO, servers));
        for (second, next) in clicks.iter().filter(|(second, _)| second != first) {
            // In one order both clicks come at once. In the other, the second meets the election after the first.
            let gap = Settings::default().tick * if first < second { 0 } else { 3 };
            let lines = vec![line.clone(), next.clone()];
            faults.push(Fault::of_servers(lines, gap, servers));
        }
    }
    faults
}

/// Each kind of fault of a row of neighbours, as in the named partitions. The row is the largest minority, or one server more.
pub(super) fn of_neighbours(servers: u8, dice: &mut Dice) -> Vec<Fault> {
    let mut faults = Vec::new();
    let mut row = |length: u8| -> Vec<u8> {
        let first = u8::try_from(dice.below(servers.into())).unwrap();
        (0..length).map(|step| (first + step) % servers).collect()
    };
    let minority = (servers - 1) / 2;
    for placement in PLACEMENTS {
        let side = row(minority).iter().map(|place| 1 << place).sum();
        faults.push(Fault::partition(side, placement, servers));
    }
    for verb in VERBS {
        for length in [minority, servers - minority] {
            let clicks = row(length).into_iter();
            let lines = clicks.map(|place| format!("{verb} {}", server(place)));
            faults.push(Fault::of_servers(lines.collect(), Duration::ZERO, servers));
        }
    }
    faults
}
