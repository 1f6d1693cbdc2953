//! A namespace for each server and client, and a router between them.
//!
//! A cut is a rule in the router's packet filter, so both ends run the kernel's own TCP. Not every kernel has `netem`, so
//! the router sends each packet through a tunnel into this process, which returns it after the link's latency.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixDatagram;
use std::sync::{Arc, Mutex, Weak};
use std::thread;
use std::time::{Duration, Instant};

use quorumscope_core::ids::{ClientId, Endpoint, ServerId};
use quorumscope_core::sim::Settings;
use quorumscope_core::time;

use super::process::{Namespace, Process, run};
use super::stretched;

pub(super) const QUORUM_PORT: u16 = 2888;
pub(super) const ELECTION_PORT: u16 = 3888;

/// The names of Zab's packets by their numbers, from 1 (`Leader.java`).
const PACKETS: &str = "REQUEST PROPOSAL ACK COMMIT PING REVALIDATE SYNC INFORM COMMITANDACTIVATE NEWLEADER \
    FOLLOWERINFO UPTODATE DIFF TRUNC SNAP OBSERVERINFO LEADERINFO ACKEPOCH INFORMANDACTIVATE";

/// A sender and a receiver.
pub(super) type Link = (Endpoint, Endpoint);

/// The least and the most time that a packet takes.
pub(super) type Latency = (time::Duration, time::Duration);

pub(super) struct Network {
    router: Namespace,
    pub(super) hosts: BTreeMap<Endpoint, Namespace>,
    cuts: BTreeSet<Link>,
    traffic: Arc<Mutex<Traffic>>,
    _tunnel: Process,
}

/// The packets on their way.
struct Traffic {
    between_servers: Latency,
    with_clients: Latency,
    changed: BTreeMap<Link, Latency>,
    /// Each with its time of arrival.
    packets: Vec<(Instant, Packet)>,
}

/// A packet of IPv4 with TCP inside.
struct Packet {
    bytes: Vec<u8>,
    link: Link,
    ports: [u16; 2],
    is_syn: bool,
    payload: usize,
}

/// The third byte of an address. Clients come after the most servers that a script can have.
fn subnet(endpoint: Endpoint) -> usize {
    match endpoint {
        Endpoint::Server(server) => server.number().into(),
        Endpoint::Client(client) => 100 + client.position(),
    }
}

pub(super) fn address(endpoint: Endpoint) -> String {
    format!("10.77.{}.1", subnet(endpoint))
}

impl Network {
    pub(super) fn new(endpoints: &[Endpoint], settings: &Settings) -> Self {
        let router = Namespace::new();
        let forward =
            "cd /proc/sys/net/ipv4; echo 1 > ip_forward; echo 0 | tee conf/*/rp_filter > /dev/null";
        run(router.command("sh").args(["-ec", forward]), "");
        // Packets from the tunnel go to their receivers, and all others go into the tunnel.
        let mut routes =
            "tuntap add name slow mode tun\nlink set slow up\nroute add default dev slow table 7\n\
            rule add iif slow lookup main priority 1\nrule add lookup 7 priority 2\n"
                .to_owned();
        let mut hosts = BTreeMap::new();
        for endpoint in endpoints {
            let (host, net) = (router.sibling(), subnet(*endpoint));
            let holder = host.0.id();
            writeln!(
                routes,
                "link add name to{net} type veth peer name out netns {holder}"
            )
            .unwrap();
            writeln!(
                routes,
                "address add 10.77.{net}.254/24 dev to{net}\nlink set to{net} up"
            )
            .unwrap();
            hosts.insert(*endpoint, host);
        }
        router.ip(&routes);
        for (endpoint, host) in &hosts {
            let net = subnet(*endpoint);
            host.ip(&format!(
                "link set lo up\nlink set out up\naddress add 10.77.{net}.1/24 dev out\n\
                 route add 10.77.0.0/16 via 10.77.{net}.254\n"
            ));
        }

        let (ours, theirs) = UnixDatagram::pair().unwrap();
        let mut socat = router.command("socat");
        socat.args(["TUN,tun-name=slow,iff-no-pi", "FD:0"]);
        let tunnel = Process::start(socat.stdin(OwnedFd::from(theirs)));
        let traffic = Arc::new(Mutex::new(Traffic {
            between_servers: settings.link.latency,
            with_clients: settings.client_latency,
            changed: BTreeMap::new(),
            packets: Vec::new(),
        }));
        let shared = Arc::downgrade(&traffic);
        thread::spawn(move || delay(&ours, &shared));
        Self {
            router,
            hosts,
            cuts: BTreeSet::new(),
            traffic,
            _tunnel: tunnel,
        }
    }

    /// Cuts or heals the links that `is_meant` chooses. A packet passes the filter when it leaves and when it arrives.
    pub(super) fn set_cut(&mut self, is_cut: bool, is_meant: impl Fn(Endpoint, Endpoint) -> bool) {
        for link in self.links(is_meant) {
            if is_cut {
                self.cuts.insert(link);
            } else {
                self.cuts.remove(&link);
            }
        }
        let mut rules =
            "flush ruleset\ntable ip rig {\nchain cuts {\ntype filter hook forward priority 0\n"
                .to_owned();
        for (from, to) in &self.cuts {
            writeln!(
                rules,
                "ip saddr {} ip daddr {} drop",
                address(*from),
                address(*to)
            )
            .unwrap();
        }
        run(
            self.router.command("nft").args(["-f", "-"]),
            &(rules + "}\n}\n"),
        );
    }

    pub(super) fn set_latency(
        &self,
        latency: Option<Latency>,
        is_meant: impl Fn(Endpoint, Endpoint) -> bool,
    ) {
        let changed = &mut self.traffic.lock().unwrap().changed;
        for link in self.links(is_meant) {
            match latency {
                Some(latency) => changed.insert(link, latency),
                None => changed.remove(&link),
            };
        }
    }

    fn links(&self, is_meant: impl Fn(Endpoint, Endpoint) -> bool) -> Vec<Link> {
        let ends = || self.hosts.keys().copied();
        let all = ends().flat_map(|from| ends().map(move |to| (from, to)));
        all.filter(|(from, to)| from != to && is_meant(*from, *to))
            .collect()
    }

    /// Whether a message of Zab with this name is on its way, over this link or over any.
    pub(super) fn carries(&self, name: &str, link: Option<Link>) -> bool {
        let packets = &self.traffic.lock().unwrap().packets;
        let mut packets = packets.iter().map(|(_, packet)| packet);
        packets.any(|packet| {
            link.is_none_or(|link| link == packet.link) && packet.messages().contains(&name)
        })
    }
}

/// Returns each packet to the tunnel when its time has come, for as long as the network exists.
fn delay(tunnel: &UnixDatagram, traffic: &Weak<Mutex<Traffic>>) {
    let mut buffer = [0; 2048];
    let mut received = None;
    while let Some(traffic) = traffic.upgrade() {
        let mut traffic = traffic.lock().unwrap();
        if let Some(packet) = received {
            traffic.admit(packet);
        }
        let now = Instant::now();
        for (_, packet) in traffic.packets.extract_if(.., |(due, _)| *due <= now) {
            let _ = tunnel.send(&packet.bytes);
        }
        let next = traffic.packets.iter().map(|(due, _)| *due - now).min();
        drop(traffic);
        tunnel
            .set_read_timeout(next.or(Some(Duration::from_secs(1))))
            .unwrap();
        let length = tunnel.recv(&mut buffer).ok();
        received = length.and_then(|length| Packet::read(&buffer[..length]));
    }
}

impl Traffic {
    fn admit(&mut self, packet: Packet) {
        let usual = match packet.link {
            (Endpoint::Server(_), Endpoint::Server(_)) => self.between_servers,
            _ => self.with_clients,
        };
        let (least, most) = *self.changed.get(&packet.link).unwrap_or(&usual);
        let latency = match stretched(least + most) / 2 {
            // The simulator opens a connection without a round trip.
            _ if packet.is_syn => Duration::ZERO,
            // `finalizeWait` is a constant of 200 ms, which is only five times the simulator's.
            latency if packet.ports.contains(&ELECTION_PORT) => latency / 2,
            latency => latency,
        };
        self.packets.push((Instant::now() + latency, packet));
    }
}

impl Packet {
    fn read(bytes: &[u8]) -> Option<Self> {
        const TCP: u8 = 6;
        const IP_HEADER: usize = 20;
        if bytes.len() < 2 * IP_HEADER || bytes[0] != 0x45 || bytes[9] != TCP {
            return None;
        }
        let end = |subnet: u8| match subnet.checked_sub(100) {
            Some(position) => ClientId::from_position(position.into()).map(Endpoint::Client),
            None => Some(ServerId::new(subnet.into()).into()),
        };
        let tcp = &bytes[IP_HEADER..];
        Some(Self {
            bytes: bytes.to_vec(),
            link: (end(bytes[14])?, end(bytes[18])?),
            ports: [0, 2].map(|at| u16::from_be_bytes([tcp[at], tcp[at + 1]])),
            is_syn: tcp[13] & 2 != 0,
            payload: IP_HEADER + usize::from(tcp[12] >> 4) * 4,
        })
    }

    /// The names of the messages of Zab with which the payload begins.
    fn messages(&self) -> Vec<&'static str> {
        let payload = &self.bytes[self.payload..];
        if self.ports.contains(&ELECTION_PORT) && !payload.is_empty() {
            return vec!["NOTIFICATION"];
        }
        let int = |at: usize| Some(i32::from_be_bytes(*payload.get(at..)?.first_chunk()?));
        // A `QuorumPacket` has a type, a zxid, data with their length, and the length of a list of identities.
        let starts =
            std::iter::successors(Some(0), |at| Some(at + 20 + int(at + 12)?.max(0) as usize));
        let name = |at| {
            PACKETS
                .split(' ')
                .nth(usize::try_from(int(at)?).ok()?.checked_sub(1)?)
        };
        let starts = starts.filter(|_| self.ports.contains(&QUORUM_PORT));
        starts.map_while(name).collect()
    }
}
