//! The lines about clients, sessions, watches, locks and servers, under Raft and Zab.

use super::{Case, Claim, check_claims};
use crate::client::recipes::Progress;
use crate::sentence::Part;
use crate::server::{Protocol, Server};
use crate::sim::{ClientNode, Node};
use crate::time::Duration;

const COMMANDS: &[&str] = &[
    "crash S?",
    "crash leader",
    "pause S?",
    "isolate S?",
    "partition S1 | S2 S3",
    "cut S? -> S?",
    "cut C? S?",
    "restart all; heal all",
    "restart all; heal all",
    "restart all; heal all",
    "restart all; heal all",
    "pause C?",
    "isolate C?",
    "client C? kill",
    "resume A; resume B",
    "client A; client B; client C",
    "client A recipe lock /lock",
    "client B recipe lock /lock",
    "client C? release /lock",
    "client C? create /x old",
    "client C? set /x S?",
    "client C? delete /x",
    "client C? create /e ephemeral",
    "client C? exists /x watch",
    "client C? get /x watch",
    "client C exists /x watch",
    "",
    "",
    "",
];

impl Case {
    fn client(&self, index: usize) -> ClientNode<'_> {
        let mut clients = self.world.clients();
        clients
            .find(|(id, _)| id.to_string() == self.names[index][0])
            .unwrap()
            .1
    }

    fn server(&self, index: usize) -> &Server {
        let mut nodes = self.world.nodes().iter();
        nodes
            .find(|it| it.id().to_string() == self.names[index][0])
            .and_then(Node::server)
            .unwrap()
    }

    fn newest(&self) -> &Server {
        let servers = self.world.nodes().iter().filter_map(Node::server);
        servers.max_by_key(|it| it.service().last_zxid()).unwrap()
    }

    fn has_session(&self) -> bool {
        let own = self.client(0).process().session();
        own.is_some_and(|it| self.newest().service().session(it.session).is_some())
    }

    /// The session is gone, and does not turn up when every server has recovered.
    fn has_expired(&self) -> bool {
        let repaired = self.after("restart all; heal all");
        !self.has_session() && !repaired.later(Duration::from_millis(500)).has_session()
    }

    /// A silent client's session ends on time, unless the cluster has other trouble.
    fn expires_on_time(&self) -> bool {
        let left = self.sentence.parts.iter().find_map(|part| match part {
            Part::Span(span) => Some(*span),
            _ => None,
        });
        let (left, margin) = (left.unwrap(), Duration::from_millis(300));
        let in_flight = self.world.network().flying().next().is_some();
        let is_healthy = self.world.network().cuts().next().is_none()
            && self.count("S# serving") == self.world.nodes().len();
        self.later(left.saturating_sub(margin)).has_session()
            && (in_flight
                || !is_healthy
                || !self.after("isolate $0").later(left + margin).has_session())
    }

    fn holds_watch(&self, client: usize, path: usize) -> bool {
        let client = self.client(client).process();
        let held = self.world.server(client.server()).zip(client.connection());
        held.is_some_and(|(server, id)| {
            server
                .watches()
                .watched_by(id)
                .any(|it| **it == self.names[path][0])
        })
    }

    fn has_recipe(&self, progress: &[Progress]) -> bool {
        self.client(0)
            .process()
            .recipes()
            .any(|it| progress.contains(&it.progress()))
    }

    /// The owner of the first znode below /lock is `$1`, and that of the second is `$0`.
    fn is_next(&self) -> bool {
        let tree = self.newest().service().tree();
        let mut queue: Vec<_> = tree.get("/lock").unwrap().children().collect();
        queue.sort_by_key(|name| name.rsplit('-').next());
        queue[0].starts_with(&self.names[1][0]) && queue[1].starts_with(&self.names[0][0])
    }

    fn is_belief_false(&self) -> bool {
        let said = self.sentence.to_string();
        let (_, belief) = said.split_once(" believes that ").unwrap();
        let (path, claim) = belief.split_once(' ').unwrap();
        let znode = self.newest().service().tree().get(path);
        match claim.split('"').nth(1) {
            Some(value) => {
                znode.is_none_or(|it| it.data().is_none_or(|it| it.bytes() != value.as_bytes()))
            }
            None if path == "it" => self.has_expired(),
            None => znode.is_none() == claim.starts_with("exists"),
        }
    }
}

const CLAIMS: &[Claim] = &[
    ("@ is connected.|@ are connected.", |c| {
        c.now("client $0 connected")
    }),
    ("@ is not connected|@ is connecting|@ cannot connect", |c| {
        c.now("client $0 disconnected")
    }),
    ("@ is paused and does not notice|@ is paused. Its", |c| {
        c.client(0).is_paused()
    }),
    ("@ serves no clients|@ serve no clients", |c| {
        c.now("$0 up and not $0 serving")
    }),
    ("@ was killed", |c| c.now("client $0 closed")),
    ("@ waits for an answer", |c| {
        c.now("client $0 connected and not client $0 idle")
    }),
    ("@ are cut off from each other", |c| {
        c.is_cut(&c.names[0].join(" "))
    }),
    ("@ is down|@ are down", |c| c.now("$0 crashed")),
    ("@ is cut off from @. 1|@ are cut off from @. 2", |c| {
        c.is_cut("$0 $1") && c.stays("not $0 leader")
    }),
    ("The cluster still works|If one more server fails", |c| {
        c.count("S# up and not S# paused") * 2 > c.world.nodes().len()
    }),
    ("@ leads", |c| c.now("$0 leader")),
    ("@ has not heard of @ yet", |c| {
        c.after("restart all; heal all").soon("not $0 leader")
    }),
    (
        "@ catches up with @|@ catch up with @|@ has entries that were never|@ have entries that were never",
        |c| c.now("$1 leader") && c.after("restart all; heal all").soon("caught up"),
    ),
    (
        "@ was killed. Its session expires|@ is paused. Its session expires|Unless the leader hears from @",
        Case::expires_on_time,
    ),
    (
        "@'s session has expired|@'s session has ended|@ still believes that it holds",
        Case::has_expired,
    ),
    ("@ does not know it yet", |c| c.now("not client $0 expired")),
    ("@'s session owns @", |c| {
        let znode = c.newest().service().tree().get(&c.names[1][0]);
        znode.unwrap().owner().session() == c.client(0).process().session().map(|it| it.session)
    }),
    ("@ is connected to @, which has not applied", |c| {
        // A read waits for its client's own writes, so it cannot miss them.
        let pending = c
            .client(0)
            .process()
            .operations()
            .filter(|it| it.answer.is_none());
        let writes = pending
            .filter_map(|it| it.request.as_ref())
            .filter(|it| it.is_write());
        let mut servers = c.world.nodes().iter().filter_map(Node::server);
        c.now("client $0 at $1")
            && writes.count() == 0
            && servers.any(|it| it.applied() > c.server(1).applied())
    }),
    ("@ holds the lock|@ hold the lock|@ holds it now", |c| {
        let is_known = c.count("S# up") > 0
            && c.newest().service().last_zxid() >= c.client(0).process().last_zxid();
        c.names[0].len() == 1 && c.now("client $0 holds /lock") && (!is_known || c.has_session())
    }),
    (
        "@ waits for it|@ wait for it|@ waits for the lock|@ wait for the lock",
        |c| c.has_recipe(&[Progress::Running, Progress::Unsure]),
    ),
    (
        "@ does not know whether it still holds|@ do not know whether",
        |c| c.now("not client $0 holds /lock") && c.has_recipe(&[Progress::Unsure]),
    ),
    ("@ is next", Case::is_next),
    ("@ holds @'s watch on @", |c| {
        c.now("client $1 at $0") && c.holds_watch(1, 2)
    }),
    ("@'s watch on @ is lost", |c| !c.holds_watch(0, 1)),
    ("@'s watch on @ has fired", |c| {
        c.after("heal all; resume $0")
            .soon("client $0 notified $1 or not client $0 connected")
    }),
    (
        "@ has received the event that @|@ have received the event that @",
        |c| c.now("client $0 notified $1"),
    ),
    ("@ believes that", Case::is_belief_false),
    ("@'s last request", |c| {
        let said = c.sentence.to_string();
        c.now(&format!(
            "client $0 answered {}",
            said.trim_end_matches('.').rsplit(' ').next().unwrap()
        ))
    }),
];

#[test]
fn lines_about_the_service_are_true() {
    check_claims(&[Protocol::Raft, Protocol::Zab], 24, COMMANDS, CLAIMS);
}

#[test]
fn two_leaders_of_one_term_are_not_said_to_step_down() {
    let mut player = crate::history::Player::open("servers 3\nseed 5\noff persist_vote\n").unwrap();
    for line in [
        "cut S1 S3",
        "until S1 leader",
        "cut S1 S2",
        "crash S2",
        "wait 20ms",
        "restart S2",
    ] {
        player.run(line).unwrap();
    }
    let mut world = player.world().clone();
    world.run_until(world.now() + Duration::from_millis(600));
    let state = crate::view::state_of(&world);
    assert_eq!(
        state[1].to_string(),
        "S1 and S3 lead in the same term, so neither makes the other step down."
    );
}
