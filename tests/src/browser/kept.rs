//! Processes that end with the test program, however that ends.

use std::io::{self, BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use tempfile::TempDir;

/// A process, all that it starts, and a folder for them. They go when this is dropped, or with this
/// program.
pub(super) struct Kept {
    process: Child,
    keeper: Keeper,
    folder: TempDir,
}

impl Kept {
    /// Starts a command that `cargo xtask test --only browser` installs.
    #[track_caller]
    pub(super) fn start(command: &mut Command, folder: TempDir) -> Self {
        Self::spawn(command.stdout(Stdio::null()), folder)
    }

    /// Starts a command and waits until it says what `find` finds in a line; none if it ends before.
    #[track_caller]
    pub(super) fn start_and_hear<T>(
        command: &mut Command,
        folder: TempDir,
        find: impl Fn(&str) -> Option<T>,
    ) -> Option<(Self, T)> {
        let mut kept = Self::spawn(command.stdout(Stdio::piped()), folder);
        let output = kept.process.stdout.take();
        let output = output.expect("standard output was piped");
        let mut lines = BufReader::new(output).lines().map_while(io::Result::ok);
        let found = lines.by_ref().find_map(|line| find(&line));
        // Nobody reads what else it says, yet it must never wait for a reader.
        std::thread::spawn(move || lines.for_each(drop));
        Some((kept, found?))
    }

    #[track_caller]
    fn spawn(command: &mut Command, folder: TempDir) -> Self {
        let process = Keeper::prepare(command)
            .stdin(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .unwrap_or_else(|error| {
                let program = command.get_program().display();
                panic!("cannot start {program}: {error}; cargo xtask test --only browser")
            });
        let keeper = Keeper::start(process.id(), folder.path());
        Self {
            process,
            keeper,
            folder,
        }
    }

    /// A folder that lasts as long as the process.
    pub(super) fn folder(&self) -> &Path {
        self.folder.path()
    }
}

impl Drop for Kept {
    fn drop(&mut self) {
        self.keeper.kill();
        // This fails only when the process was waited for before.
        let _ended = self.process.wait();
    }
}

/// A shell that kills a process group and removes its folder, even if this program is killed first.
#[cfg(unix)]
struct Keeper(Child);

#[cfg(unix)]
impl Keeper {
    /// The script waits until its input closes, which also happens when the process at the other end of the pipe exits.
    const SCRIPT: &str = r#"read -r _; kill -s KILL -- "-$1"; rm -rf -- "$2""#;

    /// Gives a command a process group of its own, which its children join and Ctrl-C does not reach.
    fn prepare(command: &mut Command) -> &mut Command {
        std::os::unix::process::CommandExt::process_group(command, 0)
    }

    fn start(process: u32, folder: &Path) -> Self {
        let shell = Self::prepare(&mut Command::new("sh"))
            .args(["-c", Self::SCRIPT, "keeper", &process.to_string()])
            .arg(folder)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn();
        Self(shell.unwrap_or_else(|error| panic!("cannot start sh: {error}")))
    }

    fn kill(&mut self) {
        // `wait` closes the shell's input first.
        let _ended = self.0.wait();
    }
}

/// The id of a process whose tree `taskkill` ends. On Windows, Ctrl-C reaches the whole tree by itself.
#[cfg(windows)]
struct Keeper(u32);

#[cfg(windows)]
impl Keeper {
    fn prepare(command: &mut Command) -> &mut Command {
        command
    }

    fn start(process: u32, _folder: &Path) -> Self {
        Self(process)
    }

    fn kill(&mut self) {
        let mut taskkill = Command::new("taskkill");
        taskkill.args(["/T", "/F", "/PID", &self.0.to_string()]);
        // This fails only when the process has ended already.
        let _ended = taskkill.output();
    }
}
