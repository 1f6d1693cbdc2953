//! `serve` as a process. The gateway's own tests cover what it serves.

use std::process::{Command, Stdio};

fn tool(arguments: &[&str]) -> Command {
    let mut tool = Command::new(env!("CARGO_BIN_EXE_quorumscope"));
    tool.args(arguments)
        .current_dir(env!("CARGO_TARGET_TMPDIR"));
    tool
}

#[test]
#[cfg(unix)]
fn ctrl_c_saves_a_recording_that_replays() {
    use std::io::{BufRead, BufReader};

    let folder = std::path::Path::new(env!("CARGO_TARGET_TMPDIR"));
    std::fs::write(
        folder.join("faults.scope"),
        "until leader\ncrash leader\nend 60s",
    )
    .unwrap();
    std::fs::write(folder.join("interrupted.scope"), "").unwrap();
    let arguments = [
        "serve",
        "faults.scope",
        "--port",
        "0",
        "--save",
        "interrupted.scope",
    ];
    let mut serve = tool(&arguments).stdout(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(serve.stdout.take().unwrap()).lines();
    assert!(lines.any(|line| line.unwrap().ends_with(" crash S3")));
    let id = serve.id().to_string();
    let interrupt = Command::new("sh")
        .args(["-c", "kill -INT $0", &id])
        .status();
    assert!(interrupt.unwrap().success());
    assert_eq!(serve.wait().unwrap().code(), Some(0));

    let recording = std::fs::read_to_string(folder.join("interrupted.scope")).unwrap();
    assert!(recording.contains(" crash S3\nend ") && !recording.contains("end 60s"));
    let replay = tool(&["run", "interrupted.scope"]).output().unwrap();
    assert!(replay.status.success(), "{replay:?}");
}

#[test]
fn a_recording_that_cannot_be_saved_is_refused_at_the_start() {
    let arguments = [
        "serve",
        "--port",
        "0",
        "--console",
        "--save",
        "missing/run.scope",
    ];
    let output = tool(&arguments).stdin(Stdio::null()).output().unwrap();
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(errors.starts_with("cannot save the recording to missing"));
    assert_eq!((output.status.code(), output.stdout), (Some(2), vec![]));
}
