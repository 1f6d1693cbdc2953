//! What the page needs beside Cargo's packages, and how it is installed when it is missing.

use crate::shell::{command, find, read, run, target};
use anyhow::{Context, Result, bail};
use std::fs;
use std::path::PathBuf;
use std::process::Command;

/// The target the page is compiled for.
pub const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// The Cargo profile of a quick build.
pub const SERVE: &str = "serve";

/// The name of the module that has everything.
pub const FULL: &str = "quorumscope-web";
/// The name of the module for plain figures.
pub const FIGURE: &str = "quorumscope-figure";
/// The name of the module with which the laboratory begins. Of the systems, it has only ZooKeeper.
pub const LABORATORY: &str = "quorumscope-laboratory";
/// The modules among which the published element chooses, the smallest first.
pub const DIVIDED: [&str; 3] = [FIGURE, LABORATORY, FULL];
/// The name of the module that runs in the workshop's worker.
pub const WORKSHOP: &str = "quorumscope-workshop";
/// The name of the module of `trace.html`.
pub const TRACE: &str = "quorumscope-trace-page";

/// An unchanged copy of the npm package that packs slides into an archive. It is committed, because a quick build has no npm.
pub const ZIP: &str = "xtask/vendor/client-zip-2.5.1";

/// The packages of the page and of the workshop. Compiled together, they share one build of the core.
pub const BOTH: [&str; 2] = [FULL, WORKSHOP];

/// The command that compiles packages to WebAssembly.
pub fn compile(packages: &[&str]) -> Command {
    let mut cargo = command("cargo", &["build", "--locked", "--target", WASM_TARGET]);
    cargo.args(packages.iter().flat_map(|package| ["--package", package]));
    cargo
}

/// Where a module lies after it was compiled with a Cargo profile.
pub fn linked(profile: &str, module: &str) -> PathBuf {
    let file = format!("{}.wasm", module.replace('-', "_"));
    target().join(WASM_TARGET).join(profile).join(file)
}

/// A program from one of the npm packages that `xtask/tools` pins.
pub struct Tool {
    /// Its path in `node_modules`.
    program: &'static str,
    /// The options of every call.
    options: &'static [&'static str],
}

/// Shrinks WebAssembly.
pub const WASM_OPT: Tool = Tool {
    program: "binaryen/bin/wasm-opt",
    options: &[],
};

/// Bundles and minifies scripts.
pub const ESBUILD: Tool = Tool {
    program: "esbuild/bin/esbuild",
    options: &["--target=es2022", "--log-level=error"],
};

const MANIFEST: &str = include_str!("../tools/package.json");
const LOCK: &str = include_str!("../tools/package-lock.json");
/// A copy of the lock file, written once the installation has succeeded.
const STAMP: &str = "installed-from";

/// Adds the WebAssembly target to the toolchain.
pub fn install_target() -> Result<()> {
    add_target(WASM_TARGET)
}

/// Adds a target to the toolchain, unless it is there.
pub fn add_target(target: &str) -> Result<()> {
    let sysroot = read(&mut command("rustc", &["--print", "sysroot"]))
        .context("rustc does not run; install Rust from https://rustup.rs")?;
    let library = PathBuf::from(sysroot).join("lib/rustlib").join(target);
    if library.exists() {
        return Ok(());
    }
    if find("rustup").is_none() {
        bail!(
            "this Rust has no library for {target}, and without rustup none can be added; install Rust from https://rustup.rs"
        );
    }
    println!("Adding {target} to the toolchain (20 MB, some seconds)");
    run(&mut command("rustup", &["target", "add", target]))
}

/// Whether [`WASM_OPT`], [`ESBUILD`] and `CodeMirror` are installed in their pinned versions.
pub fn has_npm_tools() -> bool {
    find("node").is_some() && fs::read_to_string(folder().join(STAMP)).is_ok_and(|it| it == LOCK)
}

/// Installs them. The page works without them, so a failure is only printed.
pub fn install_npm_tools() {
    if !has_npm_tools()
        && let Err(error) = npm_ci()
    {
        println!(
            "wasm-opt, esbuild and CodeMirror cannot be installed ({error:#}). The page works on a web host, \
             but it is larger, has a plain editor, and lacks quorum-scope.single.js, which it needs to open from a disk."
        );
    }
}

fn npm_ci() -> Result<()> {
    find("npm").context("there is no npm")?;
    let folder = folder();
    println!(
        "Installing wasm-opt, esbuild and CodeMirror into {} (20 MB, some seconds)",
        folder.display()
    );
    fs::create_dir_all(&folder)?;
    fs::write(folder.join("package.json"), MANIFEST)?;
    fs::write(folder.join("package-lock.json"), LOCK)?;
    let mut npm = command("npm", &["ci", "--ignore-scripts", "--include=dev"]);
    npm.args(["--no-audit", "--no-fund", "--loglevel=error"]);
    run(npm.current_dir(&folder))?;
    Ok(fs::write(folder.join(STAMP), LOCK)?)
}

impl Tool {
    /// The command that runs it.
    pub fn command(&self) -> Command {
        let mut node = command("node", &[]);
        node.arg(packages().join(self.program));
        node.args(self.options);
        node
    }
}

/// The folder of the npm packages.
pub fn packages() -> PathBuf {
    folder().join("node_modules")
}

/// Where tools go that Cargo does not install.
fn folder() -> PathBuf {
    target().join("tools")
}
