//! Short random scripts: two clients with watches, and two faults with requests during and after each.

use quorumscope_core::random::{Bits, Random, Stream};

const REQUESTS: [&str; 9] = [
    "set /data x",
    "set /data y version 0",
    "get /data watch",
    "create /data/n- sequential",
    "create /data/e- ephemeral sequential",
    "children /data watch",
    "delete /a",
    "exists /b watch",
    "sync /",
];

struct Dice(Random);

impl Dice {
    fn below(&mut self, bound: usize) -> usize {
        Bits(self.0.draw()).below(bound as u64) as usize
    }

    fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())].clone()
    }

    fn request(&mut self) -> String {
        format!("client {} {}", self.pick(&["A", "B"]), self.pick(&REQUESTS))
    }

    /// A fault and its repair. The first leader has the highest number, and is hit more often than the others.
    fn fault(&mut self, servers: usize) -> (String, String) {
        let server = servers.min(1 + self.below(servers + 1));
        let other = (server + self.below(servers - 1)) % servers + 1;
        let client = self.pick(&["A", "B"]);
        let rest: Vec<_> = (1..=servers)
            .filter(|rest| *rest != server)
            .map(|rest| format!("S{rest}"))
            .collect();
        let faults = [
            (format!("crash S{server}"), "restart all".to_owned()),
            (
                format!("crash S{server}\ncrash S{other}"),
                "restart all".to_owned(),
            ),
            (format!("pause S{server}"), format!("resume S{server}")),
            (format!("pause {client}"), format!("resume {client}")),
        ];
        let cuts = [
            format!("isolate S{server}"),
            format!("isolate {client}"),
            format!("cut S{server} S{other}"),
            format!("cut S{server} -> S{other}"),
            format!("cut S{server} -> {client}"),
            format!("partition S{server} {client} | {}", rest.join(" ")),
        ];
        self.pick(&[&faults[..], &cuts.map(|cut| (cut, "heal all".to_owned()))].concat())
    }
}

pub(crate) fn script(seed: u64) -> String {
    let mut dice = Dice(Random::new(seed, Stream::Workload));
    let servers = dice.pick(&[3, 3, 3, 4, 5]);
    let serving: Vec<_> = (1..=servers)
        .map(|server| format!("S{server} serving"))
        .collect();
    let all_serve = format!("until {}", serving.join(" and "));
    let mut lines = vec![
        format!("protocol zab\nservers {servers}"),
        all_serve.clone(),
    ];
    for client in ["A", "B"] {
        let (server, timeout) = (1 + dice.below(servers), dice.pick(&["900ms", "2s"]));
        lines.push(format!("client {client} open S{server} timeout {timeout}"));
    }
    lines.push(
        "client A create /data\nclient A create /a ephemeral\nclient B create /b ephemeral\n\
         until client A idle and client B idle and caught up\n\
         client A get /data watch\nclient B exists /a watch\nuntil client A idle and client B idle"
            .to_owned(),
    );
    for _ in 0..2 {
        let (fault, repair) = dice.fault(servers);
        // A fault ends well before any timeout, or well after most.
        let wait = format!("wait {}", dice.pick(&["100ms", "1600ms", "1600ms"]));
        lines.extend([fault, dice.request(), wait, repair, all_serve.clone()]);
        lines.extend([
            "wait 600ms".to_owned(),
            dice.request(),
            "wait 150ms".to_owned(),
        ]);
    }
    lines.join("\n")
}
