//! Course sites, built as their authors build them, and open in a browser.

use super::looks::PLAIN;
use super::recipes;
use quorumscope_tests::browser::{Browser, Site, tools};
use serde_json::Value;
use std::fs;
use std::ops::Deref;
use std::path::PathBuf;
use std::process::Command;
use tempfile::TempDir;

/// A site that is being written.
pub(crate) struct Sources {
    folder: PathBuf,
    address: String,
}

/// A site on loopback with the built page in its folder `/quorumscope`. Fields are dropped in this order.
pub(crate) struct Course {
    browser: Browser,
    _site: Site,
    folder: TempDir,
}

impl Deref for Course {
    type Target = Browser;

    fn deref(&self) -> &Browser {
        &self.browser
    }
}

impl Drop for Course {
    /// Hosts log errors of their own, which are no concern of a figure.
    fn drop(&mut self) {
        if !std::thread::panicking() {
            let mut errors = self.errors();
            errors.retain(|error| error.contains("quorum"));
            assert!(errors.is_empty(), "figures logged errors: {errors:#?}");
        }
    }
}

impl Course {
    /// A site that `write` writes into an empty folder.
    #[track_caller]
    pub(crate) fn new(write: impl FnOnce(&Sources)) -> Self {
        Self::under(None, write)
    }

    /// The same with a content policy on every page.
    #[track_caller]
    pub(crate) fn under(policy: Option<&str>, write: impl FnOnce(&Sources)) -> Self {
        let folder = TempDir::new().expect("the system has a folder for temporary files");
        let site = Site::course(folder.path(), policy);
        let sources = Sources {
            folder: folder.path().to_owned(),
            address: site.address().to_owned(),
        };
        sources.write("plain.html", PLAIN);
        write(&sources);
        Self {
            browser: Browser::start(&site),
            _site: site,
            folder,
        }
    }

    /// Where a file of the site is.
    pub(crate) fn path(&self, path: &str) -> PathBuf {
        self.folder.path().join(path)
    }

    /// Opens a page and waits until all its figures run.
    #[track_caller]
    pub(crate) fn visit(&self, path: &str) {
        self.open(path);
        self.see_figures();
    }

    /// Waits until there are figures and all of them run.
    #[track_caller]
    pub(crate) fn see_figures(&self) {
        self.wait_until(
            "$('quorum-scope') && $$('quorum-scope').every(one => one.dataset.ready !== undefined)",
        );
    }

    /// What a JavaScript expression gives for the first figure, `figure`.
    #[track_caller]
    pub(crate) fn figure(&self, expression: &str) -> Value {
        self.execute(
            &format!("const figure = $('quorum-scope'); return ({expression});"),
            &[],
        )
    }

    /// The roles of the servers in the first figure.
    #[track_caller]
    pub(crate) fn roles(&self) -> Vec<String> {
        let roles = self.figure("figure.view().servers.map(server => server.role)");
        let roles = roles.as_array().into_iter().flatten();
        roles
            .map(|role| role.as_str().unwrap_or_default().to_owned())
            .collect()
    }
}

impl Sources {
    /// Where the site is, without a slash at the end.
    pub(crate) fn address(&self) -> &str {
        &self.address
    }

    /// The code blocks of a recipe, with the address of the built folder.
    #[track_caller]
    pub(crate) fn blocks(&self, heading: &str) -> Vec<String> {
        recipes::blocks(heading, &format!("{}/quorumscope", self.address))
    }

    /// The one code block of a recipe.
    #[track_caller]
    pub(crate) fn recipe(&self, heading: &str) -> String {
        let mut blocks = self.blocks(heading);
        assert_eq!(blocks.len(), 1, "the recipe `{heading}` is one block");
        blocks.swap_remove(0)
    }

    /// The page of the documentation that holds a figure and a link that acts on it.
    #[track_caller]
    pub(crate) fn page(&self) -> String {
        self.recipe("A figure in Markdown")
    }

    /// Writes a file and the folders that it needs.
    #[track_caller]
    pub(crate) fn write(&self, path: &str, text: &(impl AsRef<[u8]> + ?Sized)) {
        let file = self.folder.join(path);
        let folder = file.parent().expect("a file lies in a folder");
        fs::create_dir_all(folder)
            .and_then(|()| fs::write(&file, text))
            .unwrap_or_else(|error| panic!("cannot write {}: {error}", file.display()));
    }

    #[cfg(feature = "hosts")]
    /// Where a file or folder of the site is.
    pub(crate) fn path(&self, path: &str) -> PathBuf {
        self.folder.join(path)
    }

    /// Runs a Python module in a folder of the site; `tool` says with which packages.
    #[track_caller]
    pub(crate) fn python(&self, tool: &str, folder: &str, program: &str, arguments: &[&str]) {
        let mut python = Command::new(tools::python(tool));
        python
            .args(["-c", program])
            .args(arguments)
            .env("PYTHONPATH", tools::packages(tool))
            .current_dir(self.folder.join(folder));
        run(&mut python);
    }

    /// Runs a program of an npm package in the folder of the site.
    #[track_caller]
    pub(crate) fn node(&self, program: &str, arguments: &[&str]) {
        let mut node = Command::new("node");
        node.arg(tools::node_package(program)).args(arguments);
        // Docusaurus would ask the registry for a newer version of itself.
        node.env("NO_UPDATE_NOTIFIER", "1");
        run(node.current_dir(&self.folder));
    }

    /// Runs a program of the system in the folder of the site.
    #[track_caller]
    pub(crate) fn program(&self, name: &str, arguments: &[&str]) {
        let mut program = Command::new(tools::program(&[name]));
        run(program.args(arguments).current_dir(&self.folder));
    }

    /// Puts a file of the built page into the site.
    #[track_caller]
    pub(crate) fn copy_built(&self, name: &str) {
        let built = Site::built().join(name);
        fs::copy(&built, self.folder.join(name))
            .unwrap_or_else(|error| panic!("cannot copy {}: {error}", built.display()));
    }

    /// Puts a folder of an npm package into the site.
    #[track_caller]
    pub(crate) fn link(&self, package: &str, path: &str) {
        #[cfg(unix)]
        use std::os::unix::fs::symlink;
        #[cfg(windows)]
        use std::os::windows::fs::symlink_dir as symlink;

        let target = self.folder.join(path);
        symlink(tools::node_package(package), &target)
            .unwrap_or_else(|error| panic!("cannot link {}: {error}", target.display()));
    }
}

#[track_caller]
fn run(command: &mut Command) {
    let output = command
        .output()
        .unwrap_or_else(|error| panic!("cannot start {command:?}: {error}"));
    let [stdout, stderr] =
        [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    assert!(output.status.success(), "{command:?}:\n{stdout}\n{stderr}");
}
