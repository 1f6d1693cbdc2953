//! Random requests, well formed and damaged, on their whole way: bytes, recorded line, ensemble, reply.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::sync::mpsc::sync_channel;

use mio::Token;
use quorumscope_core::client::Handshake;
use quorumscope_core::history::{Player, Replay};
use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::random::{Random, Stream};
use quorumscope_core::script::{Command, ProgramAction, parse_command};
use quorumscope_core::time::Duration;
use quorumscope_core::zookeeper::{CreateMode, ErrorCode, Request, Zxid};

use super::*;
use crate::Plan;
use crate::ports::Port;
use crate::run::Run;

/// Each operation's fields: text, buffer, int, long, flag, ACL, list of texts, parts of a multi.
#[rustfmt::skip]
const SHAPES: [(i32, &str); 26] = [
    (1, "tbai"), (15, "tbai"), (19, "tbai"), (21, "tbail"), (2, "ti"), (5, "tbi"), (13, "ti"), (4, "tf"), (8, "tf"),
    (3, "tf"), (6, "t"), (7, "tai"), (9, "t"), (12, "tf"), (14, "m"), (22, "m"), (16, "sssl"), (17, "ti"), (18, "ti"),
    (100, "itb"), (101, "lvvv"), (105, "lvvvvv"), (103, "t"), (104, "t"), (106, "ti"), (107, ""),
];
/// The first shapes can be parts of a multi.
const PARTS: usize = 9;

#[rustfmt::skip]
const TEXTS: [&str; 20] = [
    "/a", "/a", "/a", "/a/b", "/a/b", "/c", "/", "", "a", "/a/", "//", "/a b", "/(x)", "/\"\\\n\0", "/ä😀#", "/zookeeper/config",
    "digest", "ip", "null", "“/x”",
];
const MEMBERS: [&str; 5] = ["", "", "3", "server.3=h:1:2:observer;3", "server.9=h:1:2"];

struct Writer {
    random: Random,
    bytes: Vec<u8>,
}

impl Writer {
    fn below(&mut self, count: usize) -> usize {
        (self.random.draw() % count as u64) as usize
    }

    fn int(&mut self, number: i32) {
        self.bytes.extend(number.to_be_bytes());
    }

    fn buffer(&mut self, bytes: &[u8]) {
        self.int(bytes.len() as i32);
        self.bytes.extend(bytes);
    }

    fn fields(&mut self, shape: &str) {
        for field in shape.chars() {
            let (choice, count) = (self.below(1_000), self.below(3));
            match field {
                'b' if choice < 200 => self.int(-1),
                'b' if choice < 500 => self.buffer(&choice.to_le_bytes()),
                't' | 'b' => self.buffer(TEXTS[choice % TEXTS.len()].as_bytes()),
                's' => self.buffer(MEMBERS[choice % MEMBERS.len()].as_bytes()),
                'i' if choice < 600 => self.int(count as i32 - 1),
                'i' => self.int(choice as i32 % 8),
                'l' => self
                    .bytes
                    .extend([-1, 0, 5, i64::MAX][choice % 4].to_be_bytes()),
                'f' => self.bytes.push(choice as u8 % 2),
                'a' if choice < 800 => {
                    self.bytes.extend([0, 0, 0, 1, 0, 0, 0, 31]);
                    self.buffer(b"world");
                    self.buffer(b"anyone");
                }
                'a' | 'v' => {
                    self.int(count as i32);
                    self.fields(&if field == 'a' { "itt" } else { "t" }.repeat(count));
                }
                _ => {
                    for _ in 0..count {
                        let (op, shape) = SHAPES[self.below(PARTS)];
                        self.int(op);
                        self.bytes.extend([0, 255, 255, 255, 255]);
                        self.fields(shape);
                    }
                    self.bytes.extend([255; 9]);
                }
            }
        }
    }

    /// A frame's content. One in four has a changed byte or is cut short.
    fn request(&mut self) -> Vec<u8> {
        let (op, shape) = SHAPES[self.below(SHAPES.len())];
        self.int(1);
        self.int(op);
        self.fields(shape);
        let place = self.below(self.bytes.len());
        match self.below(8) {
            0 => self.bytes[place] = self.below(256) as u8,
            1 => self.bytes.truncate(place),
            _ => {}
        }
        std::mem::take(&mut self.bytes)
    }
}

fn writer(seed: u64) -> Writer {
    Writer {
        random: Random::new(seed, Stream::Workload),
        bytes: Vec::new(),
    }
}

#[test]
fn any_bytes_are_refused_or_become_a_line_that_reads_back() {
    let mut writer = writer(1);
    let (mut verbs, mut malformed) = (BTreeSet::new(), 0);
    for _ in 0..20_000 {
        let bytes = writer.request();
        let _ = (frame(&bytes), handshake(&bytes));
        match packet(&bytes) {
            Ok((_, Packet::Request(request))) => {
                verbs.insert(request.verb());
                let command = Command::Program {
                    client: ClientId::of_programs().last().unwrap(),
                    action: ProgramAction::Request(request),
                };
                assert_eq!(parse_command(&command.to_string()), Ok(command));
            }
            Ok((_, Packet::Answered(Err(ErrorCode::MarshallingError)))) | Err(Malformed) => {
                malformed += 1;
            }
            Ok(_) => {}
        }
    }
    assert_eq!(verbs.len(), 21);
    assert!((2_000..5_000).contains(&malformed), "{malformed}");
}

/// Whether a create has a mode that its operation may contradict, so that only one of the two has a time to live.
fn has_odd_mode(request: &Request) -> bool {
    match request {
        Request::Create { mode, .. } => {
            mode.ttl().is_some() || matches!(mode, CreateMode::Unknown(_))
        }
        Request::Multi(parts) | Request::MultiRead(parts) => parts.iter().any(has_odd_mode),
        _ => false,
    }
}

/// The servers refuse a request that is too large by this size, and the links charge for it.
#[test]
fn the_size_of_a_request_is_the_length_of_its_encoding() {
    // The decoder rewrites these: addresses of members, modes of watches, credentials, and the old form of `setWatches`.
    let rewritten = [16, 17, 18, 100, 101];
    let shapes = SHAPES.into_iter().filter(|(op, _)| !rewritten.contains(op));
    let mut writer = writer(2);
    let mut compared = 0;
    for (op, shape) in shapes.cycle().take(2_000) {
        writer.int(1);
        writer.int(op);
        writer.fields(shape);
        let bytes = std::mem::take(&mut writer.bytes);
        if let Ok((_, Packet::Request(request))) = packet(&bytes)
            && !has_odd_mode(&request)
        {
            assert_eq!(request.frame_size(), bytes.len(), "{request:?}");
            compared += 1;
        }
    }
    assert!(compared > 1_000, "{compared}");
}

/// Three programs send random requests while servers crash.
fn serve_random_requests(seed: u64, protocol: &str) {
    let plan = Plan::read(
        &format!("protocol {protocol}\nset reconfig on"),
        None,
        false,
    )
    .unwrap();
    let (notify, notices) = sync_channel(10_000);
    let mut run = Run::new(&plan, notify);
    let (mut writer, mut out) = (writer(seed), Vec::new());
    let mut programs = [(None, Handshake::new(Duration::from_secs(10))); 3];
    let (mut replies, mut is_new) = (0, [true; 3]);
    for _ in 0..1_500 {
        let until = run.now() + Duration::from_micros(writer.below(4_000) as u64);
        while run.step(until) {}
        for (Token(n), delivered) in std::mem::take(&mut run.deliveries) {
            use quorumscope_core::zookeeper::frame::ToClient::{Connected, Expired, Reply};
            match delivered {
                Some(Connected { session, .. }) => programs[n].1.session = Some(session),
                Some(Expired) => programs[n].1.session = None,
                Some(Reply { .. }) => replies += 1,
                _ => {}
            }
            if let Some(frame) = delivered {
                let (out, site, host) = (&mut out, &Site::default(), Ipv4Addr::LOCALHOST.into());
                Encoder {
                    out,
                    site,
                    host,
                    has_read_only_flag: true,
                }
                .frame(&frame, Header::default(), true, Zxid::ZERO);
            }
        }
        let (n, server) = (writer.below(3), ServerId::from_position(writer.below(3)));
        let (name, handshake) = programs[n];
        let fault = match (
            name.filter(|id| run.is_linked(*id, Token(n))),
            writer.below(300),
        ) {
            (None, _) => {
                is_new[n] = true;
                programs[n].0 = run.connect(
                    Token(n),
                    Port {
                        server,
                        owner: None,
                    },
                    handshake,
                );
                continue;
            }
            (Some(id), 0..10) => {
                run.disconnect(id, Token(n));
                continue;
            }
            (_, 10) => format!("crash {server}"),
            (_, 11..20) => "restart all".into(),
            (Some(id), 20..22) => format!("program {id} expire"),
            (Some(id), 22..26) => format!("program {id} lose reply"),
            (Some(id), _) => {
                // A library sets its watches again only at the start of a connection. Later, an event that the program
                // has missed could use up a watch that the server still holds.
                if let Ok((_, Packet::Request(request))) = packet(&writer.request())
                    && (is_new[n] || request.verb() != "setwatches")
                {
                    is_new[n] &= run.act(id, ProgramAction::Request(request)).is_err();
                }
                continue;
            }
        };
        let _ = run.command(&parse_command(&fault).unwrap());
    }
    let notices = notices
        .try_iter()
        .filter(|it| !matches!(it, crate::Notice::Info(_) | crate::Notice::Fired(_)));
    assert_eq!(notices.collect::<Vec<_>>(), [], "seed {seed}, {protocol}");
    assert!(replies > 50, "seed {seed}, {protocol}: {replies}");
    let mut player = Player::open(&run.script()).unwrap();
    player.advance(Duration::from_secs(60));
    let violations = player
        .view(&quorumscope_core::view::Scope::default())
        .violations;
    let outcome = (player.replay(), violations);
    assert_eq!(
        outcome,
        (Some(Replay::Same), vec![]),
        "seed {seed}, {protocol}"
    );
}

#[test]
fn no_request_breaks_the_ensemble_or_its_recording() {
    serve_random_requests(1, "zab");
    serve_random_requests(2, "raft");
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn no_request_of_many_runs_breaks_the_ensemble_or_its_recording() {
    for seed in 3..40 {
        serve_random_requests(seed, "zab");
        serve_random_requests(seed, "raft");
    }
}
