//! The lines that the picture of the clients adds, under Raft and Zab.

use super::{Case, Claim, check_claims};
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
        !repaired.later(Duration::from_secs(1)).has_session()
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
    ("@'s session has ended", Case::has_expired),
    ("@'s session owns @", |c| {
        let znode = c.newest().service().tree().get(&c.names[1][0]);
        znode.unwrap().owner().session() == c.client(0).process().session().map(|it| it.session)
    }),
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
