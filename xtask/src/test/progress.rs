//! Which steps have passed on the present files, for `--resume`.

use anyhow::{Context, Result};
use std::collections::BTreeMap;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use xtask::shell::{command, read};

/// The steps that have passed. Each line of their file has a step's name, and the digest of its inputs at that time.
pub(super) struct Progress {
    file: PathBuf,
    /// The name and the digest of each file that Git does not ignore.
    sources: BTreeMap<String, u64>,
    /// It keeps outdated digests, too, so a step counts again when an edit is taken back.
    passed: BTreeMap<String, String>,
}

impl Progress {
    pub(super) fn load(file: PathBuf, checkout: &Path) -> Self {
        let text = fs::read_to_string(&file).unwrap_or_default();
        let lines = text.lines().filter_map(|line| line.split_once(' '));
        Self {
            file,
            sources: sources(checkout).unwrap_or_default(),
            passed: (lines.map(|(step, digest)| (step.to_owned(), digest.to_owned()))).collect(),
        }
    }

    /// The steps whose inputs are as they were when the step passed. Outside a repository, no step is ever skipped.
    pub(super) fn passed(&self) -> Vec<String> {
        let mut steps: Vec<_> = self.passed.keys().cloned().collect();
        steps.retain(|step| !self.sources.is_empty() && self.passed[step] == self.digest(step));
        steps
    }

    /// Stores a step's result at once, because the run may be interrupted.
    pub(super) fn record(&mut self, step: &str, has_passed: bool) -> Result<()> {
        self.passed.remove(step);
        if has_passed {
            self.passed.insert(step.to_owned(), self.digest(step));
        }
        let lines = self.passed.iter();
        let lines: Vec<_> = lines
            .map(|(step, digest)| format!("{step} {digest}"))
            .collect();
        fs::create_dir_all(self.file.with_file_name(""))
            .and_then(|()| fs::write(&self.file, lines.join("\n")))
            .with_context(|| format!("cannot write {}", self.file.display()))
    }

    /// The names of all files count, because tests list folders and follow links.
    fn digest(&self, step: &str) -> String {
        let files = self.sources.iter();
        let inputs = files.map(|(name, digest)| (name, may_read(step, name).then_some(digest)));
        format!("{:016x}", hash(&inputs.collect::<Vec<_>>()))
    }
}

/// Whether the content of a file may decide a step. In doubt it does: a step that is wrongly skipped would count as passed.
fn may_read(step: &str, file: &str) -> bool {
    let path = Path::new(file);
    let is_style = file.starts_with("static/") && path.extension().is_some_and(|end| end == "css");
    match step {
        // The tests of these steps check the manual, the course, and the code of `web` and of the browser tests. The only
        // native crate that draws with the style sheets is not among them.
        "native" | "searches/seeds" | "searches/rest" => !is_style,
        // These drive the core or the tool. They read no page, but the tool embeds some of the page's scripts.
        "kazoo" | "java" | "etcd" | "ensemble" | "go" => {
            !is_style && !file.starts_with("tests/browser/")
        }
        _ if step.starts_with("searches/") => {
            let is_of_page = ["web/", "tests/browser/", "docs/"].map(|part| file.starts_with(part));
            // Cargo reads the manifests of all members.
            path.ends_with("Cargo.toml") || !is_style && !is_of_page.contains(&true)
        }
        _ => true,
    }
}

fn sources(checkout: &Path) -> Option<BTreeMap<String, u64>> {
    let mut git = command("git", &["ls-files", "-z", "--cached", "--others"]);
    let listing = read(git.arg("--exclude-standard").current_dir(checkout))?;
    let files = listing.split_terminator('\0').filter_map(|name| {
        let bytes = fs::read(checkout.join(name)).ok()?;
        Some((name.to_owned(), hash(&bytes)))
    });
    Some(files.collect())
}

fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test::steps;
    use xtask::shell::{root, run, target};

    /// A new repository, and the file of its passed steps.
    fn checkout(name: &str) -> (PathBuf, PathBuf) {
        let folder = target().join("tmp/progress").join(name);
        let _ = fs::remove_dir_all(&folder);
        run(command("git", &["init", "--quiet"]).arg(folder.join("checkout"))).unwrap();
        (folder.join("checkout"), folder.join("passed"))
    }

    fn write(checkout: &Path, file: &str, text: &str) {
        let file = checkout.join(file);
        fs::create_dir_all(file.with_file_name("")).unwrap();
        fs::write(file, text).unwrap();
    }

    #[test]
    fn a_step_counts_until_it_fails_or_a_file_changes() {
        let (checkout, file) = checkout("failure");
        write(&checkout, "lib.rs", "one");
        let load = || Progress::load(file.clone(), &checkout);

        for (step, has_passed) in [("lint", true), ("doc", true), ("lint", false)] {
            load().record(step, has_passed).unwrap();
        }
        assert_eq!(load().passed(), ["doc"]);
        write(&checkout, "lib.rs", "two");
        assert!(load().passed().is_empty());
    }

    #[test]
    fn an_edit_voids_only_the_steps_that_may_read_its_file() {
        const STEPS: &str = "browser kazoo native/others searches/fuzz-raft searches/seeds";
        const EDITS: [(&str, &str); 8] = [
            (
                "static/css/log.css",
                "kazoo searches/fuzz-raft searches/seeds",
            ),
            ("tests/browser/main.rs", "kazoo searches/fuzz-raft"),
            ("web/src/lib.rs", "searches/fuzz-raft"),
            ("docs/guide/serve.md", "searches/fuzz-raft"),
            ("web/Cargo.toml", ""),
            ("static/element/settings.js", ""),
            ("tests/data/authors/own.css", ""),
            ("core/src/lib.rs", ""),
        ];
        let (checkout, file) = checkout("inputs");
        let load = || Progress::load(file.clone(), &checkout);
        for (edited, _) in EDITS {
            write(&checkout, edited, "old");
        }
        for step in STEPS.split(' ') {
            load().record(step, true).unwrap();
        }
        for (edited, remaining) in EDITS {
            write(&checkout, edited, "new");
            assert_eq!(load().passed().join(" "), remaining, "{edited}");
            write(&checkout, edited, "old");
        }
        assert_eq!(load().passed().join(" "), STEPS);
        fs::remove_file(checkout.join("static/css/log.css")).unwrap();
        assert!(load().passed().is_empty());
    }

    #[test]
    fn no_search_reads_a_style_sheet() {
        for step in steps().filter(|step| step.is_called("searches")) {
            assert!(!may_read(step.name, "static/css/log.css"), "{}", step.name);
        }
        let folders = [
            "core/",
            "cli/",
            "trace/",
            "tests/headless/",
            "tests/native/",
            "tests/ensemble/",
            "tests/exhaustive/",
        ];
        let mut files: Vec<_> = sources(root()).unwrap_or_default().into_keys().collect();
        files.retain(|file| folders.iter().any(|folder| file.starts_with(folder)));
        files.retain(|file| Path::new(file).extension().is_some_and(|end| end == "rs"));
        files.retain(|file| {
            let code = fs::read_to_string(root().join(file)).unwrap();
            let mut lines = code.lines().filter(|line| !line.trim().starts_with("//"));
            lines.any(|line| line.contains("static/") && line.contains("css"))
        });
        files.retain(|file| !file.starts_with("cli/picture/"));
        assert!(files.is_empty(), "correct `may_read`: {files:?}");
    }
}
