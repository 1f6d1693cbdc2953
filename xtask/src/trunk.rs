//! Checks that `trunk serve` serves a page that runs.

use crate::browser;
use anyhow::Result;
use xtask::shell::{command, find, root, run};

/// The version that `Trunk.toml` asks for.
const TRUNK: &str = "trunk@0.21.14";

/// Installs Trunk if it is missing, and runs the browser test that starts it.
pub(crate) fn check() -> Result<()> {
    xtask::tools::install_target()?;
    if find("trunk").is_none() {
        println!("Installing {TRUNK} with Cargo (ten minutes)");
        run(&mut command("cargo", &["install", "--locked", TRUNK]))?;
    }
    // After a failed build, Trunk would serve the page of the last check.
    let served = root().join("target/trunk");
    if served.exists() {
        std::fs::remove_dir_all(served)?;
    }
    let mut cargo = command(
        "cargo",
        &["test", "--locked", "--package", "quorumscope-tests"],
    );
    cargo.args(["--features", "browser", "--test", "browser"]);
    cargo.args(["--", "--ignored", "trunk_serves"]);
    run(cargo.env("CHROMEDRIVER", browser::install()?))
}
