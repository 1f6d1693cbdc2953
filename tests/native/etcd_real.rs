//! Situations of etcd's members, in the simulator and in three real members from Debian's `etcd-server`.
//!
//! Both get the same lines of `etcdctl`, and must give the same kind of answer.

use std::fs::{self, File};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use quorumscope_core::history::Player;
use quorumscope_core::view::Scope;

use crate::etcd_edges::play;
use crate::play::run;

/// How long a real `etcdctl` may run. With the election timeout below, that is twelve of them.
const PATIENCE: Duration = Duration::from_secs(6);
const TIMING: &str = "--heartbeat-interval 50 --election-timeout 500";
/// etcd calls a peer healthy once it has been connected for 5 s.
const HEALTH_INTERVAL: Duration = Duration::from_secs(6);

/// What a user of `etcdctl` sees.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Seen {
    /// Success, with the value `red`.
    Red,
    Done,
    /// A timeout, a connection error, or a command that still waits.
    Nothing,
    Unhealthy,
    Learner,
    NoLeader,
}

/// Members are numbered from 1.
trait Cluster {
    /// Runs a line of `etcdctl` with these members as its endpoints. `S3` in the line stands for the id of that member.
    fn ask(&mut self, members: &[usize], line: &str) -> Seen;
    /// Starts a watch on `color` at one member. `watched` gives its result.
    fn watch(&mut self, member: usize);
    fn watched(&mut self) -> Seen;
    fn crash(&mut self, member: usize);
    fn restart(&mut self, member: usize);
    /// Adds a fourth member as a learner, and starts it.
    fn add_learner(&mut self) -> Seen;
}

struct Simulated(Player);

impl Simulated {
    fn seen(&self, client: &str) -> Seen {
        let clients = self.0.view(&Scope::default()).clients;
        let client = clients.iter().find(|view| view.id.to_string() == client);
        let last = client.unwrap().operations.last().unwrap();
        match (last.ok, last.outcome.as_deref().unwrap_or_default()) {
            (Some(true), answer) if answer.contains("= red") => Seen::Red,
            (Some(true), _) => Seen::Done,
            (_, error) if error.contains("UNHEALTHY") => Seen::Unhealthy,
            (_, error) if error.contains("LEARNER") => Seen::Learner,
            (_, error) if error.contains("NO_LEADER") => Seen::NoLeader,
            _ => Seen::Nothing,
        }
    }
}

impl Cluster for Simulated {
    fn ask(&mut self, members: &[usize], line: &str) -> Seen {
        let names: Vec<_> = members.iter().map(|member| format!("S{member}")).collect();
        let (first, all) = (&names[0], names.join(" "));
        run(
            &mut self.0,
            &format!("client A open {first}; client A servers {all}; etcdctl {line}; wait 2s"),
        );
        let seen = self.seen("A");
        // On an interrupt, `etcdctl lock` gives up its place in line.
        if let Some(name) = line.strip_prefix("lock ") {
            run(&mut self.0, &format!("unlock {name}; wait 500ms"));
        }
        run(&mut self.0, "client A kill");
        seen
    }

    fn watch(&mut self, member: usize) {
        run(
            &mut self.0,
            &format!(
                "client B servers S{member}; client B watch color --require-leader; until client B idle"
            ),
        );
    }

    fn watched(&mut self) -> Seen {
        run(&mut self.0, "wait 2s");
        match self.0.run("expect client B watching = 0") {
            Ok(_) => Seen::NoLeader,
            Err(_) => Seen::Nothing,
        }
    }

    fn crash(&mut self, member: usize) {
        run(&mut self.0, &format!("crash S{member}; wait 1s"));
    }

    fn restart(&mut self, member: usize) {
        run(&mut self.0, &format!("restart S{member}"));
    }

    fn add_learner(&mut self) -> Seen {
        if self.0.world().servers() == 3 {
            run(&mut self.0, "add S4");
        }
        self.ask(&[1], "member add S4 --learner")
    }
}

/// A process that ends with its owner, even if an assertion fails.
struct Process(Child);

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

struct Real {
    folder: PathBuf,
    /// The URLs for clients and for peers of each member.
    urls: [[String; 2]; 4],
    members: [Option<Process>; 4],
    watch: Option<Process>,
}

impl Real {
    fn new(name: &str) -> Self {
        let folder = format!("etcd-{name}-{}", std::process::id());
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(folder);
        fs::create_dir_all(&folder).unwrap();
        let ports = [(); 4].map(|()| [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").unwrap()));
        let url = |port: TcpListener| format!("http://{}", port.local_addr().unwrap());
        let mut real = Self {
            folder,
            urls: ports.map(|pair| pair.map(url)),
            members: Default::default(),
            watch: None,
        };
        for member in 1..=3 {
            real.restart(member);
        }
        // On a busy machine, the members may take seconds to start.
        for member in 1..=3 {
            let serves = (0..10).any(|_| real.ask(&[member], "get color") == Seen::Done);
            assert!(serves, "S{member} does not start");
        }
        sleep(HEALTH_INTERVAL);
        real
    }

    fn spawn(&self, program: &str, line: &str, log: &str) -> Process {
        let log = File::create(self.folder.join(log)).unwrap();
        let mut command = Command::new(program);
        command.args(line.split(' ')).current_dir(&self.folder);
        // Variables such as `ETCDCTL_ENDPOINTS` must not lead to another cluster.
        command.env_clear();
        command
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log);
        Process(
            command
                .spawn()
                .expect("install Debian's etcd-server and etcd-client"),
        )
    }

    fn etcdctl(&self, members: &[usize], line: &str, log: &str) -> Process {
        let urls: Vec<_> = members
            .iter()
            .map(|member| &*self.urls[member - 1][0])
            .collect();
        let line = format!("--endpoints {} {line}", urls.join(","));
        self.spawn("/usr/bin/etcdctl", &line, log)
    }

    /// What `etcdctl` has printed, and whether it has succeeded in time.
    fn finish(&self, mut etcdctl: Process, log: &str) -> (String, bool) {
        let start = Instant::now();
        while etcdctl.0.try_wait().unwrap().is_none() && start.elapsed() < PATIENCE {
            sleep(Duration::from_millis(20));
        }
        let status = etcdctl.0.try_wait().unwrap();
        let text = fs::read_to_string(self.folder.join(log)).unwrap();
        (text, status.is_some_and(|status| status.success()))
    }

    fn seen(&self, etcdctl: Process, log: &str) -> Seen {
        match self.finish(etcdctl, log) {
            (text, true) if text.lines().any(|line| line == "red") => Seen::Red,
            (_, true) => Seen::Done,
            (text, _) if text.contains("unhealthy cluster") => Seen::Unhealthy,
            (text, _) if text.contains("not supported for learner") => Seen::Learner,
            (text, _) if text.contains("no leader") => Seen::NoLeader,
            _ => Seen::Nothing,
        }
    }
}

impl Cluster for Real {
    fn ask(&mut self, members: &[usize], line: &str) -> Seen {
        let line = match line.strip_prefix("member remove ") {
            Some(name) => {
                let (list, _) = self.finish(self.etcdctl(members, "member list", "out"), "out");
                let row = list.lines().find(|row| row.contains(&format!(", {name},")));
                format!("member remove {}", row.unwrap().split(',').next().unwrap())
            }
            // Without a program to run, `etcdctl lock` would hold the lock for ever.
            None if line.starts_with("lock ") => format!("{line} /bin/true"),
            None => line.to_owned(),
        };
        self.seen(self.etcdctl(members, &line, "out"), "out")
    }

    fn watch(&mut self, member: usize) {
        self.watch = Some(self.etcdctl(&[member], "watch color", "watch"));
        sleep(Duration::from_secs(1));
    }

    fn watched(&mut self) -> Seen {
        let watch = self.watch.take().unwrap();
        self.seen(watch, "watch")
    }

    fn crash(&mut self, member: usize) {
        self.members[member - 1] = None;
        sleep(Duration::from_secs(2));
    }

    fn restart(&mut self, member: usize) {
        let [clients, peers] = &self.urls[member - 1];
        let all = (1..=member.max(3)).map(|other| format!("S{other}={}", self.urls[other - 1][1]));
        let all = all.collect::<Vec<_>>().join(",");
        let state = if member > 3 { "existing" } else { "new" };
        let line = format!(
            "--name S{member} {TIMING} --listen-client-urls {clients} --advertise-client-urls {clients} \
             --listen-peer-urls {peers} --initial-advertise-peer-urls {peers} \
             --initial-cluster {all} --initial-cluster-state {state}"
        );
        self.members[member - 1] =
            Some(self.spawn("/usr/bin/etcd", &line, &format!("S{member}.log")));
    }

    fn add_learner(&mut self) -> Seen {
        let line = format!("member add S4 --learner --peer-urls {}", self.urls[3][1]);
        let seen = self.ask(&[1], &line);
        if seen == Seen::Done {
            self.restart(4);
            sleep(HEALTH_INTERVAL);
        }
        seen
    }
}

impl Drop for Real {
    fn drop(&mut self) {
        self.members = Default::default();
        let _ = fs::remove_dir_all(&self.folder);
    }
}

/// `expected` keeps the two clusters from agreeing only because neither works.
fn compare(name: &str, expected: &[Seen], situation: fn(&mut dyn Cluster) -> Vec<Seen>) {
    let observe = |cluster: &mut dyn Cluster| {
        assert_eq!(cluster.ask(&[1], "put color red"), Seen::Done);
        situation(cluster)
    };
    assert_eq!(observe(&mut Real::new(name)), expected, "real etcd");
    assert_eq!(
        observe(&mut Simulated(play("wait 1s"))),
        expected,
        "the simulator"
    );
}

const LOCAL_READ: &str = "get color --consistency s";

#[test]
#[ignore = "needs Debian's etcd: cargo xtask test --all"]
fn a_restarted_member_answers_only_once_it_has_a_quorum() {
    compare("restart", &[Seen::Nothing, Seen::Red], |cluster| {
        (1..=3).for_each(|member| cluster.crash(member));
        cluster.restart(1);
        let alone = cluster.ask(&[1], LOCAL_READ);
        cluster.restart(2);
        vec![alone, cluster.ask(&[1], LOCAL_READ)]
    });
}

#[test]
#[ignore = "needs Debian's etcd: cargo xtask test --all"]
fn a_removed_member_serves_no_more_and_its_client_moves() {
    compare(
        "removal",
        &[Seen::Done, Seen::Done, Seen::Nothing, Seen::Red],
        |cluster| {
            let removal = cluster.ask(&[1], "member remove S3");
            // A removed member takes a moment to stop, and the others may have to elect a leader.
            sleep(Duration::from_secs(3));
            vec![
                removal,
                cluster.ask(&[1], "put size small"),
                cluster.ask(&[3], LOCAL_READ),
                cluster.ask(&[3, 2], "get color"),
            ]
        },
    );
}

#[test]
#[ignore = "needs Debian's etcd: cargo xtask test --all"]
fn with_a_member_down_only_that_member_can_be_removed_and_none_added() {
    compare(
        "health",
        &[Seen::Unhealthy, Seen::Unhealthy, Seen::Done],
        |cluster| {
            cluster.crash(3);
            vec![
                cluster.ask(&[1], "member remove S2"),
                cluster.add_learner(),
                cluster.ask(&[1], "member remove S3"),
            ]
        },
    );
}

#[test]
#[ignore = "needs Debian's etcd: cargo xtask test --all"]
fn a_learner_serves_only_serializable_reads_and_its_status() {
    use Seen::{Done, Learner, Red};
    compare(
        "learner",
        &[Done, Red, Done, Learner, Learner, Learner, Red],
        |cluster| {
            let mut seen = vec![cluster.add_learner()];
            let lines = [
                LOCAL_READ,
                "endpoint status",
                "get color",
                "put size small",
                "member list",
            ];
            seen.extend(lines.map(|line| cluster.ask(&[4], line)));
            // The client of etcd 3.4 takes only a read to another endpoint.
            seen.push(cluster.ask(&[4, 1], "get color"));
            seen
        },
    );
}

#[test]
#[ignore = "needs Debian's etcd: cargo xtask test --all"]
fn a_lock_waits_behind_a_plain_key_and_leaves_it() {
    compare(
        "lock",
        &[Seen::Done, Seen::Nothing, Seen::Red, Seen::Done],
        |cluster| {
            let lines = ["put path/1 red", "lock path", "get path/1", "lock other"];
            lines.map(|line| cluster.ask(&[1], line)).into()
        },
    );
}

#[test]
#[ignore = "needs Debian's etcd: cargo xtask test --all"]
fn a_watch_that_requires_a_leader_ends_without_one() {
    compare("watch", &[Seen::NoLeader, Seen::Red], |cluster| {
        cluster.watch(1);
        cluster.crash(2);
        cluster.crash(3);
        vec![cluster.watched(), cluster.ask(&[1], LOCAL_READ)]
    });
}
