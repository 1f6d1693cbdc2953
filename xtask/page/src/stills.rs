//! The still pictures of the chapters. A program of its own draws them, because this one would take minutes longer to
//! compile with the page's components.

use anyhow::{Context, Result, ensure};
use quorumscope_site::{Picture, Wanted};
use std::collections::BTreeMap;
use std::env::consts::EXE_SUFFIX;
use std::fs;
use std::io::Write as _;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use xtask::shell::{build_pictures, run, target};

/// Pictures by the JSON of what was wanted.
type Cache = BTreeMap<String, Picture>;

fn cache_file() -> PathBuf {
    target().join("pictures.json")
}

/// The pictures that an earlier build has drawn.
pub(crate) fn cached(wanted: &[Wanted]) -> Result<Vec<Option<Picture>>> {
    let bytes = fs::read(cache_file()).unwrap_or_default();
    let cache: Cache = serde_json::from_slice(&bytes).unwrap_or_default();
    let find = |wanted| Ok(cache.get(&serde_json::to_string(wanted)?).cloned());
    wanted.iter().map(find).collect()
}

/// Draws all pictures, and keeps them for quick builds.
pub(crate) fn draw(wanted: &[Wanted]) -> Result<Vec<Option<Picture>>> {
    println!("Drawing the still pictures of the chapters");
    run(&mut build_pictures())?;
    let program = target().join(format!("debug/quorumscope-picture{EXE_SUFFIX}"));
    let mut program = Command::new(program);
    let program = program.stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut program = program.spawn().context("cannot draw the pictures")?;
    let mut input = program.stdin.take().context("the pictures are not read")?;
    input.write_all(&serde_json::to_vec(wanted)?)?;
    drop(input);
    let output = program.wait_with_output()?;
    ensure!(
        output.status.success(),
        "the still pictures of the chapters cannot be drawn"
    );
    let pictures: Vec<Picture> = serde_json::from_slice(&output.stdout)?;
    let names = wanted.iter().map(serde_json::to_string);
    let names: Vec<_> = names.collect::<Result<_, _>>()?;
    let cache: Cache = names.into_iter().zip(pictures).collect();
    fs::write(cache_file(), serde_json::to_vec(&cache)?)?;
    cached(wanted)
}
