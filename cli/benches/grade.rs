//! `quorumscope grade` on ten times the hand-ins, in one run: `cargo bench -p quorumscope --bench grade`.
//!
//! Each student has a file of their own, with a choice and a task that is solved at another time.

use std::fs;
use std::path::Path;
use std::process::{Command, ExitCode};
use std::time::Instant;

use quorumscope_core::history::{BEHAVIOUR, Player};
use quorumscope_core::script::link::encode;
use serde_json::json;

const BUDGET: f64 = 12.0;
const SCRIPT: &str = "servers 5\ntimeout S1\n";
const HEAD: &str = "---\ntitle: Week\npart: One\nminutes: 1\nquestion: Who?\nhand-in: true\n---\n";
const QUESTIONS: &str = "```quorumscope\nask \"Who leads?\"\nchoice \"S1\" if S1 leader\nchoice \"S2\" if S2 leader\n```\n\
                         ```quorumscope\ntask \"Let another server lead.\"\nuntil leader and not S1 leader\n```\n";

fn tool(folder: &Path, arguments: &str) -> String {
    let mut tool = Command::new(env!("CARGO_BIN_EXE_quorumscope"));
    let output = tool
        .current_dir(folder)
        .args(arguments.split(' '))
        .output()
        .expect("the tool starts");
    assert!(output.status.success(), "{output:?}");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn link(version: &str, student: u32) -> String {
    let mut run = Player::open(SCRIPT).expect("the script is valid");
    quorumscope_core::figure::reach(&mut run, SCRIPT, "200ms").expect("time passes");
    for line in [
        &format!("wait {}ms", 1 + student % 300),
        "crash S1",
        "until leader",
    ] {
        run.run(line).expect("the task can be solved");
    }
    let hand_in = json!({
        "assignment": "week", "edition": version, "behaviour": BEHAVIOUR, "number": student,
        "name": format!("Student {student}"), "seeds": [null, null], "answers": [student % 2, run.script()],
    });
    format!(
        "https://course.example/week.html#hand-in={}",
        encode(&hand_in.to_string())
    )
}

fn main() -> std::io::Result<ExitCode> {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("grade");
    for name in ["course", "page", "300", "3000"] {
        fs::create_dir_all(folder.join(name))?;
    }
    fs::write(folder.join("page/quorum-scope.js"), "")?;
    fs::write(
        folder.join("course/week.md"),
        format!("{HEAD}```quorumscope\nstart 200ms\n\n{SCRIPT}```\n{QUESTIONS}"),
    )?;
    tool(&folder, "course course --page page --output site");
    let page = fs::read_to_string(folder.join("site/week.html"))?;
    let version = &page
        .split("data-edition=\"")
        .nth(1)
        .expect("the page has a version")[..8];
    let mut seconds = Vec::new();
    for count in [300, 3_000] {
        for student in 0..count {
            fs::write(
                folder.join(format!("{count}/{student}.txt")),
                link(version, student),
            )?;
        }
        let rounds = (0..5).map(|_| {
            let start = Instant::now();
            let report = tool(
                &folder,
                &format!("grade {count} --course course --questions"),
            );
            assert!(
                report.contains(&format!("{count} of {count} right")),
                "{report}"
            );
            start.elapsed().as_secs_f64()
        });
        seconds.push(rounds.fold(f64::MAX, f64::min));
    }
    let factor = seconds[1] / seconds[0];
    println!(
        "300 hand-ins: {:.3} s; 3,000: {:.3} s; factor {factor:.1} (budget {BUDGET})",
        seconds[0], seconds[1]
    );
    Ok(ExitCode::from(u8::from(factor > BUDGET)))
}
