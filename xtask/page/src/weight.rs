//! The size of a reader's download, compressed as a web host would.

use crate::element;
use anyhow::{Context, Result, ensure};
use flate2::Compression;
use flate2::write::GzEncoder;
use std::io::Write;
use std::path::Path;
use xtask::tools::{self, FIGURE, FULL};

/// The limit on all that a Raft figure downloads, in bytes after gzip.
const BUDGET: usize = 850_000;

/// Prints the size of both downloads. Fails if that of a Raft figure is over the budget.
pub(crate) fn check(dist: &Path) -> Result<()> {
    if !tools::has_npm_tools() {
        println!("The size budget is not checked, because wasm-opt and esbuild are missing");
        return Ok(());
    }
    println!("Downloads, in bytes after gzip:");
    println!("  {:>9}  everything", download(dist, FULL)?);
    let figure = download(dist, FIGURE)?;
    println!("  {figure:>9}  a Raft figure (budget: {BUDGET})");
    check_budget(figure)
}

fn check_budget(size: usize) -> Result<()> {
    ensure!(
        size <= BUDGET,
        "a Raft figure downloads {size} bytes, and its budget is {BUDGET}. \
         Put code that it does not need behind a Cargo feature: see web/README.md"
    );
    Ok(())
}

/// The size of the element with one module. A browser test checks that a figure requests only these files.
fn download(dist: &Path, module: &str) -> Result<usize> {
    let mut size = 0;
    for name in [
        element::SCRIPT,
        &format!("{module}.js"),
        &format!("{module}_bg.wasm"),
    ] {
        let content = std::fs::read(dist.join(name)).with_context(|| name.to_owned())?;
        let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
        encoder.write_all(&content)?;
        size += encoder.finish()?.len();
    }
    Ok(size)
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_byte_over_the_budget_fails_the_build() {
        assert!(super::check_budget(850_000).is_ok());
        assert!(super::check_budget(850_001).is_err());
    }
}
