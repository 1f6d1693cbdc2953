//! The program `quorumscope` with the page inside: all that a lecturer downloads.

use crate::build::{self, PAGE};
use anyhow::{Result, ensure};
use std::env::consts::{ARCH, EXE_SUFFIX, OS};
use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use xtask::shell::{command, run, target};
use xtask::tools;

/// Builds the page and the program for a release. Both builds keep one core busy for most of their time, so they run
/// side by side. Only the program's own crate needs the page, and is compiled again.
pub(crate) fn package_with_page() -> Result<()> {
    let mut early = compile();
    early.args(["--release", "--lib", "--quiet"]);
    // If this build fails, the later one tries again and says why.
    let mut early = early.stderr(Stdio::null()).spawn()?;
    let page = build::package();
    if page.is_err() {
        early.kill()?;
    }
    early.wait()?;
    page?;
    package(false, None)
}

fn compile() -> Command {
    let mut cargo = command("cargo", &["build", "--locked", "--package", "quorumscope"]);
    cargo.args(["--features", "picture"]);
    cargo
}

/// Compiles the program around `dist/`, tries it, and packs it. `triple` names another target than this machine.
pub(crate) fn package(quick: bool, triple: Option<&str>) -> Result<()> {
    let dist = if quick {
        build::dist()
    } else {
        build::published()?
    };
    ensure!(dist.exists(), "there is no page yet: cargo xtask build");
    let mut cargo = compile();
    cargo.args((!quick).then_some("--release"));
    let mut folder = target();
    if let Some(triple) = triple {
        tools::add_target(triple)?;
        cargo.args(["--target", triple]);
        folder.push(triple);
        if triple.ends_with("msvc") {
            // Windows does not come with the C runtime that the program would need otherwise.
            cargo.env("RUSTFLAGS", "-C target-feature=+crt-static");
        }
    }
    println!("Compiling the program with the page inside (several minutes)");
    run(cargo.env("QUORUMSCOPE_PAGE", dist))?;
    folder.push(if quick { "debug" } else { "release" });
    let program = folder.join(format!("quorumscope{EXE_SUFFIX}"));
    let arch = triple.and_then(|triple| triple.split('-').next());
    let arch = arch.unwrap_or(ARCH);
    if arch == ARCH {
        try_out(&program)?;
    }
    let mut pack = command("cargo", &["run", "--locked"]);
    pack.args(PAGE).args(["--", "program"]).arg(program);
    run(pack.arg(format!("quorumscope-{OS}-{arch}.zip")))
}

/// Builds a site outside the checkout, which needs both the page and the code that draws. Then serves a script, which
/// needs sockets and a file that grows.
fn try_out(program: &Path) -> Result<()> {
    const CHAPTER: &str = "---\ntitle: Trial\npart: One\nminutes: 1\nquestion: Does it work?\n---\n\n\
                           ```quorumscope\nshow ring\n\nservers 3\n```\n";
    let folder = std::env::temp_dir().join(format!("quorumscope-{}", std::process::id()));
    fs::create_dir_all(&folder)?;
    fs::write(folder.join("1-trial.md"), CHAPTER)?;
    let mut course = Command::new(program);
    course.args(["course", ".", "--output", "site"]);
    run(course.current_dir(&folder))?;
    fs::write(
        folder.join("faults.scope"),
        "until leader\ncrash follower\nend 0s\n",
    )?;
    for line in [
        "serve faults.scope --port 0 --strict --save run.scope",
        "run run.scope --verdict",
    ] {
        let mut tool = Command::new(program);
        run(tool.args(line.split(' ')).current_dir(&folder))?;
    }
    let has_picture = fs::read_to_string(folder.join("site/trial.html"))?.contains("<svg");
    let has_page = folder.join("site/quorumscope-web_bg.wasm").exists();
    let mut ours = Command::new(program);
    run(ours
        .args(["course", "--output", "ours"])
        .current_dir(&folder))?;
    let has_manual = folder.join("ours/manual/index.html").exists();
    fs::remove_dir_all(&folder)?;
    ensure!(
        has_picture && has_page && has_manual,
        "the program builds no whole site"
    );
    Ok(())
}
