//! The steps from the compiler's WebAssembly to the page.

use crate::data::{self, Layout};
use crate::element::{self, Compiled};
use crate::{glue, package, pages, profile, split, weight};
use anyhow::{Context, Result};
use flate2::Compression;
use std::fs;
use std::path::{Path, PathBuf};
use walrus::Module;
use wasm_bindgen_cli_support::Bindgen;
use xtask::shell::{root, run, target};
use xtask::tools::{TERSER, WASM_OPT, WASM_TARGET};

/// The module, and after a split its first part.
const MODULE: &str = "quorumscope-web_bg.wasm";
/// The second part.
const REST: &str = "quorumscope-web_rest.wasm";
/// The script that instantiates the module.
const SCRIPT: &str = "quorumscope-web.js";
/// What that script has to do when the module is split.
const PARTS: &str = include_str!("parts.js");

/// Makes `dist/` out of a debug build.
pub(crate) fn quick() -> Result<()> {
    let folder = begin(false)?;
    bind("debug", &folder)?;
    element::write_script(&folder)?;
    single(&folder, &folder.join(MODULE), Compression::fast())?;
    finish(&folder)
}

/// Makes `dist/` out of a release build, and tells what a reader downloads.
pub(crate) fn small() -> Result<()> {
    let folder = begin(true)?;
    bind("web", &folder)?;
    shrink(&folder)?;
    weight::report(&folder)?;
    finish(&folder)
}

/// What Trunk calls when it has built its page: adds what Trunk does not know of.
pub(crate) fn for_trunk() -> Result<()> {
    let folder = std::env::var_os("TRUNK_STAGING_DIR").map(PathBuf::from);
    let folder = folder.context("Trunk calls this with TRUNK_STAGING_DIR set")?;
    pages::complete(&folder)?;
    if std::env::var("TRUNK_PROFILE").is_ok_and(|profile| profile == "release") {
        return shrink(&folder);
    }
    element::write_script(&folder)?;
    single(&folder, &folder.join(MODULE), Compression::fast())
}

/// A folder with everything that is not compiled. The page is made beside `dist/`, where somebody may be
/// looking at the last one.
fn begin(draws: bool) -> Result<PathBuf> {
    let folder = root().join("target/page");
    pages::lay_out(&folder, draws)?;
    Ok(folder)
}

fn finish(folder: &Path) -> Result<()> {
    let dist = root().join("dist");
    if dist.exists() {
        fs::remove_dir_all(&dist).context("dist/ cannot be emptied")?;
    }
    fs::rename(folder, &dist).context("dist/ cannot be made")
}

/// Makes the module that a browser takes, and its script, out of the one that was linked.
fn bind(profile: &str, folder: &Path) -> Result<()> {
    let linked = linked(profile);
    Bindgen::new()
        .input_path(linked)
        .out_name("quorumscope-web")
        .web(true)?
        .typescript(false)
        .generate(folder)
}

/// The module as it was linked.
fn linked(profile: &str) -> PathBuf {
    let folder = target().join(WASM_TARGET).join(profile);
    folder.join("quorumscope_web.wasm")
}

/// Writes the file that holds everything, with the whole module.
fn single(folder: &Path, module: &Path, level: Compression) -> Result<()> {
    let compiled = Compiled {
        wasm: &fs::read(module)?,
        script: &fs::read_to_string(folder.join(SCRIPT))?,
    };
    element::write_single(folder, &compiled, level)
}

/// Makes the module small, and splits it so that a figure needs only a part to run.
fn shrink(folder: &Path) -> Result<()> {
    let (module, script) = (folder.join(MODULE), folder.join(SCRIPT));
    element::write_script(folder)?;
    let before = size(&module)?;
    fs::write(&module, data::without_addresses(&fs::read(&module)?)?)?;
    let can_rewrite = WASM_OPT.command().is_some();
    if can_rewrite {
        println!("Shrinking the WebAssembly (a minute)");
        rewrite(&module, &SHRINK)?;
    } else {
        println!("There is no wasm-opt: {} stays large", module.display());
    }
    let text = fs::read_to_string(&script)?;
    let (wasm, text) = glue::with_short_names(&fs::read(&module)?, &text)?;
    let text = glue::without_comments(&text);
    fs::write(&module, &wasm)?;
    fs::write(&script, &text)?;
    let whole = folder.join("whole.wasm");
    fs::copy(&module, &whole)?;
    order(&whole, can_rewrite)?;
    single(folder, &whole, Compression::best())?;
    package::write_modules(&whole, &text)?;
    fs::remove_file(&whole)?;
    let parts = split(folder, &wasm, &text)?;
    println!("  {before} bytes before, after:");
    for part in &parts {
        order(part, can_rewrite)?;
        println!("  {} {}", size(part)?, part.display());
    }
    for module in [element::SCRIPT, SCRIPT] {
        squeeze(&folder.join(module), &["--module"])?;
    }
    for script in pages::CLASSIC_SCRIPTS {
        squeeze(&folder.join(script), &[])?;
    }
    Ok(())
}

/// Gives a script short names and no spaces.
fn squeeze(script: &Path, options: &[&str]) -> Result<()> {
    let Some(mut terser) = TERSER.command() else {
        return Ok(());
    };
    terser
        .arg(script)
        .args(options)
        .args(["--mangle", "--compress", "passes=2"]);
    run(terser.arg("--output").arg(script))
}

/// Splits the module by what a browser runs of it; returns the files that there are then.
fn split(folder: &Path, wasm: &[u8], script: &str) -> Result<Vec<PathBuf>> {
    println!("Splitting it by what a figure needs (half a minute)");
    let module = folder.join(MODULE);
    let Some(entered) = profile::entered(folder, (MODULE, wasm), (SCRIPT, script))? else {
        println!("  there is no browser to find that out: it stays whole, and works");
        return Ok(vec![module]);
    };
    let parts = split::split(wasm, &entered, layout(wasm)?.as_ref())?;
    let rest = folder.join(REST);
    fs::write(&module, parts.first)?;
    fs::write(&rest, parts.rest)?;
    fs::write(folder.join(SCRIPT), glue::with_parts(script, PARTS)?)?;
    pages::preload_like(&folder.join("laboratory.html"), MODULE, REST)?;
    Ok(vec![module, rest])
}

/// What the linker says of the data of `module`, if it was this one that it linked last.
fn layout(module: &[u8]) -> Result<Option<Layout>> {
    let Ok(linked) = fs::read(linked("web")) else {
        return Ok(None);
    };
    let layout = Layout::read(&linked)?;
    Ok(layout
        .is_of(&Module::from_buffer(module)?)
        .then_some(layout))
}

/// Takes the last bytes off a module that is done.
fn order(module: &Path, can_rewrite: bool) -> Result<()> {
    if can_rewrite {
        rewrite(module, &ORDER)?;
    }
    Ok(())
}

fn rewrite(module: &Path, passes: &[&str]) -> Result<()> {
    let mut wasm_opt = WASM_OPT.command().context("wasm-opt went away")?;
    wasm_opt.args(passes).args(FEATURES);
    wasm_opt.arg(module).arg("--output").arg(module);
    run(&mut wasm_opt)
}

/// Makes the module small, and keeps the names of its functions for the next step. What is inlined
/// is no longer alike, and compresses worse than what it saves: the compiler has inlined enough.
const SHRINK: [&str; 9] = [
    "-Oz",
    "--always-inline-max-function-size",
    "0",
    "--flexible-inline-max-function-size",
    "0",
    "--one-caller-inline-max-function-size",
    "0",
    "-g",
    "--strip-producers",
];

/// Puts the instances of one generic function side by side, where compression finds what they have
/// in common. The names go last: a pass that drops them must not come before one that reads them.
const ORDER: [&str; 2] = ["--reorder-functions-by-name", "--strip-debug"];

/// What the compiler may use in the module, by the defaults of the target.
const FEATURES: [&str; 7] = [
    "--enable-bulk-memory",
    "--enable-bulk-memory-opt",
    "--enable-multivalue",
    "--enable-mutable-globals",
    "--enable-nontrapping-float-to-int",
    "--enable-reference-types",
    "--enable-sign-ext",
];

fn size(file: &Path) -> Result<u64> {
    let metadata = fs::metadata(file);
    Ok(metadata
        .with_context(|| format!("cannot read {}", file.display()))?
        .len())
}
