//! Runs the tool.

use std::io::Write;
use std::process::{Child, Command, Stdio};

/// The samples of files as people save them.
pub(crate) const FILES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/data/files");

#[derive(Debug)]
pub(crate) struct Output {
    pub(crate) code: i32,
    pub(crate) out: String,
    pub(crate) err: String,
}

/// The tool with the arguments of a line.
pub(crate) fn command(line: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorumscope"));
    command.args(line.split_whitespace());
    command
}

/// Starts a command with `input` on its standard input.
pub(crate) fn start(command: &mut Command, input: &str) -> Child {
    command.stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.stdin(Stdio::piped()).spawn().unwrap();
    // A tool that needs no input may be gone already.
    let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
    child
}

pub(crate) fn output(command: &mut Command, input: &str) -> Output {
    let output = start(command, input).wait_with_output().unwrap();
    let code = output.status.code().unwrap();
    let [out, err] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    Output { code, out, err }
}

/// Both outputs of a command as one text, and its exit code.
pub(crate) fn joined(command: &mut Command) -> (String, Option<i32>) {
    let Output { code, out, err } = output(command, "");
    (out + &err, Some(code))
}
