//! Running other programs, and saying so.

use crate::processor;
use anyhow::{Context, Result, bail};
use std::env;
use std::ffi::OsString;
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// The folder that holds the workspace.
pub fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .parent()
        .expect("xtask is a member folder of the workspace")
}

/// Where Cargo puts what it builds.
pub fn target() -> PathBuf {
    root().join(env::var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into()))
}

/// A command that runs in the workspace, without a standard input, and finds what `cargo install` installs.
pub fn command(program: &str, arguments: &[&str]) -> Command {
    // `Command` itself looks only for `.exe` files.
    let found = cfg!(windows).then(|| find(program)).flatten();
    let mut command = Command::new(found.unwrap_or_else(|| program.into()));
    command
        .args(arguments)
        .current_dir(root())
        .env("PATH", search_path())
        .stdin(Stdio::null());
    command
}

/// `PATH` with Cargo's folder of installed programs in front.
fn search_path() -> OsString {
    let path = env::var_os("PATH").unwrap_or_default();
    let folders = cargo_bin().into_iter().chain(env::split_paths(&path));
    env::join_paths(folders).unwrap_or(path)
}

/// Cargo's folder of installed programs.
pub fn cargo_bin() -> Option<PathBuf> {
    let home = env::var_os("CARGO_HOME").map(PathBuf::from);
    home.or_else(|| env::home_dir().map(|home| home.join(".cargo")))
        .map(|home| home.join("bin"))
}

/// Where a program is, if it is anywhere that [`command`] looks.
pub fn find(program: &str) -> Option<PathBuf> {
    // On Windows, Node.js ships `npm` as a batch file.
    let suffixes: &[&str] = if cfg!(windows) {
        &[".exe", ".cmd"]
    } else {
        &[""]
    };
    env::split_paths(&search_path())
        .flat_map(|folder| {
            suffixes
                .iter()
                .map(move |suffix| folder.join(format!("{program}{suffix}")))
        })
        .find(|path| path.is_file())
}

/// Everything that is compiled for this machine, but for the package that makes the page. A step that wants one program
/// asks for all of them and names the program: for another selection, Cargo would choose other features of what
/// all programs are built on, and compile much of it once more.
pub const EVERYTHING: [&str; 5] = [
    "--workspace",
    "--exclude",
    "xtask-page",
    "--features",
    FEATURES,
];

/// What is left out by default because it takes long to compile.
pub const FEATURES: &str = "quorumscope-tests/browser,quorumscope-tests/picture";

/// The command that compiles the program which draws still pictures. It asks for that program's test, too. Without a test,
/// Cargo ignores the features that tests need, and compiles the page's crate a second time.
pub fn build_pictures() -> Command {
    let mut cargo = command("cargo", &["build", "--locked", "--quiet"]);
    cargo.args(EVERYTHING);
    cargo.args(["--bin", "quorumscope-picture", "--test", "pictures"]);
    cargo
}

/// Shows the command line and runs it; an error if it fails.
pub fn run(command: &mut Command) -> Result<()> {
    announce(command);
    let program = command.get_program().display().to_string();
    let mut child = command
        .spawn()
        .with_context(|| format!("cannot start {program}"))?;
    let status = processor::wait(&mut child)?;
    if !status.success() {
        bail!("{program}: {status}");
    }
    Ok(())
}

/// Like [`run`], and hands every line of the standard output on to `line`, too.
pub fn run_and_read(command: &mut Command, mut line: impl FnMut(&str)) -> Result<()> {
    announce(command);
    let program = command.get_program().display().to_string();
    let mut child = command
        .stdout(Stdio::piped())
        .spawn()
        .with_context(|| format!("cannot start {program}"))?;
    let output = child.stdout.take().context("standard output was piped")?;
    let mut shown = std::io::stdout();
    for text in BufReader::new(output).split(b'\n') {
        let text = text?;
        shown.write_all(&text)?;
        shown.write_all(b"\n")?;
        line(&String::from_utf8_lossy(&text));
    }
    let status = processor::wait(&mut child)?;
    if !status.success() {
        bail!("{program}: {status}");
    }
    Ok(())
}

/// What a command prints, or nothing if it cannot be run or fails.
pub fn read(command: &mut Command) -> Option<String> {
    let output = processor::output(command).ok()?;
    let succeeded = output.status.success();
    succeeded.then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

fn announce(command: &Command) {
    let mut line = format!("  $ {}", command.get_program().display());
    for argument in command.get_args() {
        line.push(' ');
        line.push_str(&argument.to_string_lossy());
    }
    println!("{line}");
}
