//! Processes that end with the test program, however that ends.

use std::io::{self, BufRead, BufReader};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use tempfile::TempDir;

/// A process, all that it starts, and a folder for them. They go when this is dropped, or with this
/// program.
pub(super) struct Kept {
    process: Child,
    keeper: Child,
    folder: TempDir,
}

/// A script that waits until its input closes, which happens when the process at the other end of the pipe exits. It
/// then kills the process group and removes the folder.
const KEEPER: &str = r#"read -r _; kill -s KILL -- "-$1"; rm -rf -- "$2""#;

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
        let process = command
            .stdin(Stdio::null())
            .stderr(Stdio::null())
            // A group of its own, which everything that it starts belongs to.
            .process_group(0)
            .spawn()
            .unwrap_or_else(|error| {
                let program = command.get_program().display();
                panic!("cannot start {program}: {error}; cargo xtask test --only browser")
            });
        let keeper = Command::new("sh")
            .args(["-c", KEEPER, "keeper", &process.id().to_string()])
            .arg(folder.path())
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            // What interrupts this program must not interrupt it.
            .process_group(0)
            .spawn()
            .unwrap_or_else(|error| panic!("cannot start sh: {error}"));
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
        drop(self.keeper.stdin.take());
        // Both fail only when the process was waited for before.
        let _kept = self.keeper.wait();
        let _ended = self.process.wait();
    }
}
