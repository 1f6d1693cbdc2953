//! Checks that `trunk serve` serves a page that runs.

use crate::browser;
use anyhow::Result;
use std::env::consts::EXE_SUFFIX;
use std::path::Path;
use xtask::shell::{EVERYTHING, command, root, run, target};

/// The version that the README installs, and the latest that is tested.
const VERSIONS: [&str; 2] = ["0.21.14", "0.22.1"];

/// Installs each version of Trunk into `target/`, and runs the browser test that starts it.
pub(crate) fn check() -> Result<()> {
    for version in VERSIONS {
        let folder = target().join(format!("trunk-{version}"));
        let trunk = folder.join(format!("bin/trunk{EXE_SUFFIX}"));
        if !trunk.exists() {
            println!("Installing Trunk {version} with Cargo (five minutes)");
            // Trunk 0.22 asks for a newer Rust than ours, but compiles with ours.
            let mut cargo = command(
                "cargo",
                &["install", "--locked", "--debug", "--ignore-rust-version"],
            );
            run(cargo
                .arg(format!("trunk@{version}"))
                .arg("--root")
                .arg(folder))?;
        }
        check_with(&trunk)?;
    }
    Ok(())
}

fn check_with(trunk: &Path) -> Result<()> {
    // After a failed build, Trunk would serve the page of the last check.
    let served = root().join("target/trunk");
    if served.exists() {
        std::fs::remove_dir_all(served)?;
    }
    let mut cargo = command("cargo", &["test", "--locked", "--test", "browser"]);
    cargo.args(EVERYTHING).env("TRUNK", trunk);
    cargo.args(["--", "--ignored", "trunk_serves"]);
    run(cargo.env("CHROMEDRIVER", browser::install()?))
}
