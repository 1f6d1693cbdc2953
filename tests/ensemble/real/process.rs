//! Namespaces, and the processes inside them.
//!
//! A namespace has no name, and ends with its last process. All belong to a user namespace of the test's own, so nothing
//! that runs in them has any right over the machine's network.

use std::fs::{self, File};
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::Sender;
use std::{env, thread};

/// Makes the kernel kill a process when the thread that started it ends, even if the process is paused.
const TIED: [&str; 2] = ["setpriv", "--pdeathsig=KILL"];

const JARS: &str = "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar";

/// Java's options for a quick start in little memory, and for logs with times.
const JAVA_OPTIONS: &str = "-Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xlog:disable \
    -Dfile.encoding=UTF-8 -Djava.net.preferIPv4Stack=true -Dzookeeper.sasl.client=false \
    -Dzookeeper.admin.enableServer=false -Dzookeeper.jmx.log4j.disable=true \
    -Dzookeeper.forceSync=no -Dzookeeper.preAllocSize=64 -Dorg.slf4j.simpleLogger.showDateTime=true \
    -Dorg.slf4j.simpleLogger.dateTimeFormat=mm:ss.SSS -Dorg.slf4j.simpleLogger.showShortLogName=true";

/// A process that ends when it is dropped.
pub(super) struct Process(Child);

impl Process {
    pub(super) fn start(command: &mut Command) -> Self {
        let child = command.spawn();
        Self(child.unwrap_or_else(|error| panic!("cannot start {command:?}: {error}")))
    }

    pub(super) fn id(&self) -> u32 {
        self.0.id()
    }

    /// Writes a line of fields to its input. A process that has ended says so through its output.
    pub(super) fn tell(&mut self, fields: &[&str]) {
        let line = fields.join("\t") + "\n";
        let _ = self.0.stdin.as_ref().unwrap().write_all(line.as_bytes());
    }

    /// Does not wait for the end, which would let the script's time pass.
    pub(super) fn kill(&mut self) {
        let _ = self.0.kill();
    }

    pub(super) fn set_paused(&self, is_paused: bool) {
        let signal = if is_paused { "STOP" } else { "CONT" };
        let kill = format!("kill -s {signal} {}", self.id());
        run(Command::new("sh").args(["-c", &kill]), "");
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
        let _ = self.0.wait();
    }
}

/// Runs a command to its end.
pub(super) fn run(command: &mut Command, input: &str) {
    let mut process = Process::start(command.stdin(Stdio::piped()));
    let mut stdin = process.0.stdin.take().unwrap();
    stdin.write_all(input.as_bytes()).unwrap();
    drop(stdin);
    assert!(process.0.wait().unwrap().success(), "{command:?}\n{input}");
}

/// A network namespace, which a waiting process keeps alive.
pub(super) struct Namespace(pub(super) Process);

impl Namespace {
    pub(super) fn new() -> Self {
        let mut unshare = Command::new("unshare");
        Self::hold(unshare.args(["--user", "--map-root-user", "--net"]))
    }

    /// Another network namespace in the same user namespace.
    pub(super) fn sibling(&self) -> Self {
        Self::hold(self.command("unshare").arg("--net"))
    }

    fn hold(unshare: &mut Command) -> Self {
        unshare.args(TIED).args(["sh", "-c", "echo; exec cat"]);
        let mut holder = Process::start(unshare.stdin(Stdio::piped()).stdout(Stdio::piped()));
        // Before this line comes, the process may still be in the machine's own namespace.
        let line = BufReader::new(holder.0.stdout.take().unwrap())
            .lines()
            .next();
        assert!(
            line.is_some(),
            "This test needs the right to create user and network namespaces, and `unshare --user --map-root-user \
             --net` has failed. A container must be privileged for that."
        );
        Self(holder)
    }

    pub(super) fn command(&self, program: &str) -> Command {
        let mut nsenter = Command::new("nsenter");
        nsenter.args(["--user", "--preserve-credentials", "--net", "--target"]);
        nsenter.arg(self.0.id().to_string()).args(TIED).arg(program);
        nsenter.env("PATH", env::var("PATH").unwrap_or_default() + ":/usr/sbin");
        nsenter
    }

    /// Runs lines of the program `ip`.
    pub(super) fn ip(&self, lines: &str) {
        run(self.command("ip").args(["-batch", "-"]), lines);
    }

    fn java(&self, hosts: &Path) -> Command {
        let mut java = self.command("java");
        java.current_dir(folder()).args(JAVA_OPTIONS.split(' '));
        java.arg(format!("-Djdk.net.hosts.file={}", hosts.display()));
        java.args(["-cp", &format!("rig.jar:{JARS}")]);
        java
    }

    /// Starts a class of this folder, and passes on each line of its output with the id of its process. The last line is
    /// `ended`.
    pub(super) fn start_java(&self, arguments: &[String], log: &Path, lines: Lines) -> Process {
        let mut java = self.java(&log.with_file_name("hosts"));
        java.arg("-XX:SharedArchiveFile=classes.jsa")
            .args(arguments);
        java.stderr(File::options().append(true).create(true).open(log).unwrap());
        let mut process = Process::start(java.stdin(Stdio::piped()).stdout(Stdio::piped()));
        let id = process.id();
        let output = BufReader::new(process.0.stdout.take().unwrap()).lines();
        thread::spawn(move || {
            let mut all = output.map_while(Result::ok).chain(["ended".to_owned()]);
            all.try_for_each(|line| lines.send((id, line)))
        });
        process
    }
}

pub(super) type Lines = Sender<(u32, String)>;

/// Holds the compiled classes, and a folder of logs for each script.
pub(crate) fn folder() -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join("ensemble")
}

/// Writes the file by which Java resolves names. It must know the machine's own name, too.
pub(super) fn write_hosts(file: &Path, lines: &str) {
    let own = fs::read_to_string("/proc/sys/kernel/hostname").unwrap();
    fs::write(file, format!("{lines}\n127.0.0.1 localhost {own}")).unwrap();
}

/// Compiles the Java classes, and archives them with those of ZooKeeper.
pub(crate) fn compile() {
    let namespace = Namespace::new();
    let _ = fs::remove_dir_all(folder().join("warmup"));
    fs::create_dir_all(folder().join("warmup")).unwrap();
    let sources = Path::new(env!("CARGO_MANIFEST_DIR")).join("ensemble/real");
    let mut javac = namespace.command("javac");
    javac.args([
        "-J-XX:TieredStopAtLevel=1",
        "-proc:none",
        "-cp",
        JARS,
        "-d",
        "classes",
    ]);
    javac.args(["Server.java", "Client.java", "Warmup.java"].map(|file| sources.join(file)));
    run(javac.current_dir(folder()), "");
    let mut jar = namespace.command("jar");
    jar.args(["cf", "rig.jar", "-C", "classes", "."]);
    run(jar.current_dir(folder()), "");

    let hosts = folder().join("warmup/hosts");
    write_hosts(&hosts, "127.0.0.1 S1");
    namespace.ip("link set lo up");
    let mut java = namespace.java(&hosts);
    java.stdout(Stdio::null());
    java.stderr(File::create(hosts.with_file_name("log")).unwrap());
    run(
        java.args(["-XX:ArchiveClassesAtExit=classes.jsa", "Warmup"]),
        "",
    );
}
