//! Which steps have passed on the present files, for `--resume`.

use anyhow::{Context, Result};
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use xtask::shell::{command, read};

/// The steps that have passed. Their file holds the digest of the sources, and then one name on each line.
pub(super) struct Progress {
    file: PathBuf,
    sources: Option<String>,
    pub(super) passed: Vec<String>,
}

impl Progress {
    /// Reads `file`, and ignores it if the checkout has changed since it was written.
    pub(super) fn load(file: PathBuf, checkout: &Path) -> Self {
        let sources = digest(checkout);
        let text = fs::read_to_string(&file).unwrap_or_default();
        let mut lines = text.lines().map(str::to_owned);
        let is_current = lines.next() == sources;
        Self {
            file,
            sources,
            passed: lines.filter(|_| is_current).collect(),
        }
    }

    /// Stores a step's result at once, because the run may be interrupted.
    pub(super) fn record(&mut self, step: &str, has_passed: bool) -> Result<()> {
        self.passed.retain(|name| name != step);
        self.passed.extend(has_passed.then(|| step.to_owned()));
        let Some(sources) = &self.sources else {
            return Ok(());
        };
        fs::create_dir_all(self.file.with_file_name(""))
            .and_then(|()| fs::write(&self.file, format!("{sources}\n{}", self.passed.join("\n"))))
            .with_context(|| format!("cannot write {}", self.file.display()))
    }
}

/// A digest of all files that Git does not ignore. Outside a repository there is none, so no step is ever skipped.
fn digest(checkout: &Path) -> Option<String> {
    let mut git = command("git", &["ls-files", "-z", "--cached", "--others"]);
    let listing = read(git.arg("--exclude-standard").current_dir(checkout))?;
    let mut names: Vec<_> = listing.split_terminator('\0').collect();
    // A commit changes the order of the listing, but no file.
    names.sort_unstable();
    let mut hasher = DefaultHasher::new();
    for name in &names {
        if let Ok(bytes) = fs::read(checkout.join(name)) {
            (name, bytes).hash(&mut hasher);
        }
    }
    (!names.is_empty()).then(|| format!("{:016x}", hasher.finish()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use xtask::shell::{run, target};

    #[test]
    fn a_step_counts_until_it_fails_or_a_file_changes() {
        let folder = target().join("tmp/progress");
        let checkout = folder.join("checkout");
        let _ = fs::remove_dir_all(&folder);
        run(command("git", &["init", "--quiet"]).arg(&checkout)).unwrap();
        fs::write(checkout.join("lib.rs"), "one").unwrap();
        let load = || Progress::load(folder.join("passed"), &checkout);

        for (step, has_passed) in [("lint", true), ("doc", true), ("lint", false)] {
            load().record(step, has_passed).unwrap();
        }
        assert_eq!(load().passed, ["doc"]);
        fs::write(checkout.join("lib.rs"), "two").unwrap();
        assert!(load().passed.is_empty());
    }
}
