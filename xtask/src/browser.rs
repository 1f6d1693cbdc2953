//! Chromium and its driver: where they are, how they get there, and screenshots through them.

use crate::{apt, build};
use anyhow::{Context, Result, ensure};
use std::env;
use std::ffi::OsString;
use std::path::PathBuf;
use xtask::shell::{command, find, run};

const HOW_TO: &str = "\
the browser tests need Chromium and its ChromeDriver, of the same version; install them with
  Debian:   sudo apt-get install chromium chromium-driver
  Fedora:   sudo dnf install chromium chromedriver
  Arch:     sudo pacman -S chromium
  macOS:    npx @puppeteer/browsers install chrome@stable, and the same with chromedriver@stable
or set CHROMEDRIVER, and CHROME when the browser is not where its driver expects it, to the programs' paths";

/// Where ChromeDriver is: what `CHROMEDRIVER` says, or the first on the path.
fn driver() -> Option<PathBuf> {
    match env::var_os("CHROMEDRIVER") {
        Some(path) => Some(PathBuf::from(path)).filter(|path| path.is_file()),
        None => find("chromedriver"),
    }
}

/// Installs Chromium and its driver if they are missing and this user may; else says what to do.
pub(crate) fn install() -> Result<PathBuf> {
    if let Some(driver) = driver() {
        println!("  Chromium's driver: {}", driver.display());
        return Ok(driver);
    }
    apt::install(&["chromium", "chromium-driver"]).context(HOW_TO)?;
    driver().context(HOW_TO)
}

/// Takes screenshots of the page that is in `dist/`.
pub(crate) fn shots(options: Vec<OsString>) -> Result<()> {
    ensure!(
        build::dist().exists(),
        "there is no page yet: cargo xtask build"
    );
    let driver = install()?;
    let mut shots = command(
        "cargo",
        &["run", "--quiet", "--package", "quorumscope-tests"],
    );
    shots
        .args(["--features", "browser", "--bin", "shots", "--"])
        .args(options);
    run(shots.env("CHROMEDRIVER", driver))
}
