//! The page as a static folder. The package `page` makes it out of what the compiler leaves.

use anyhow::Result;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use xtask::shell::{build_pictures, command, root, run};
use xtask::tools::{self, FIGURE, FULL, WASM_TARGET, linked};

/// How Cargo is asked for the program that makes the page.
const PAGE: &[&str] = &["--package", "xtask-page"];
/// The same with what the tests need of its package. What it is built on takes minutes to compile, and Cargo
/// compiles it again when the features are others.
pub(crate) const PAGE_AND_TESTS: &[&str] =
    &["--package", "xtask-page", "--features", "test-runner"];

/// Builds the small page in `dist/`, and tells what a reader downloads.
pub(crate) fn build() -> Result<()> {
    build_with(PAGE)
}

fn build_with(program: &[&str]) -> Result<()> {
    prepare()?;
    begin_pictures();
    println!("Compiling the page's two modules for size (several minutes)");
    run(&mut compile(&["--profile", "web", "--no-default-features"]))?;
    // Cargo gives both modules the same file name.
    std::fs::copy(linked("web", FULL), linked("web", FIGURE))?;
    run(&mut compile(&["--profile", "web"]))?;
    page(program, "small")?;
    println!("The page is in dist/: any web host, or a folder on one, can serve it.");
    Ok(())
}

/// Installs the target, and the optional tools from npm.
pub(crate) fn prepare() -> Result<()> {
    tools::install_npm_tools();
    tools::install_target()
}

/// Builds `dist/` for trying things out: soon there, large, and with every check of a debug build.
pub(crate) fn quick() -> Result<()> {
    run(&mut compile(&[]))?;
    page(PAGE, "quick")
}

/// Builds the small page, and packs it for other places.
pub(crate) fn package() -> Result<()> {
    package_with(PAGE)
}

/// The same with the program that the tests build, too.
pub(crate) fn package_with(program: &[&str]) -> Result<()> {
    build_with(program)?;
    page(program, "package")
}

/// Begins to compile the program that draws the still pictures of the chapters. The page keeps one core busy
/// meanwhile.
fn begin_pictures() {
    let mut cargo = build_pictures();
    // Without it the program is compiled later.
    let _ = cargo.stdout(Stdio::null()).stderr(Stdio::null()).spawn();
}

fn compile(options: &[&str]) -> Command {
    let package = ["--package", "quorumscope-web", "--target", WASM_TARGET];
    let mut cargo = command("cargo", &["build", "--locked"]);
    cargo.args(package).args(options);
    cargo
}

/// Runs the program that makes the page.
fn page(program: &[&str], what: &str) -> Result<()> {
    let mut cargo = command("cargo", &["run", "--locked"]);
    run(cargo.args(program).args(["--", what]))
}

/// The folder that holds the built page.
pub(crate) fn dist() -> PathBuf {
    root().join("dist")
}
