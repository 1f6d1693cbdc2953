//! What the browser tests of course sites need: site generators of `PyPI`, libraries of npm, Jekyll,
//! Firefox and `WebKit`. All of it goes into `target/hosts` or comes with the system's packages.

use crate::apt;
use anyhow::{Context, Result, ensure};
use std::fs;
use std::path::{Path, PathBuf};
use xtask::shell::{command, find, root, run};

/// Site generators, each with its own packages: their versions exclude each other. A file of this
/// name in `tests/data/hosts` pins them.
const GENERATORS: [&str; 5] = [
    "mkdocs",
    "sphinx",
    "jupyter-book",
    "nbconvert",
    "jupyterlab",
];

/// What is installed, and how.
type Part = (&'static str, fn() -> Result<()>);

/// Names of a program, and of the package that holds it.
type Program = (&'static [&'static str], &'static [&'static str]);

/// Programs that the tests start, and the Debian packages that hold them.
const PROGRAMS: [Program; 4] = [
    (&["firefox-esr", "firefox"], &["firefox-esr", "firefox"]),
    // Ubuntu 26.04 has only the second name.
    (
        &["WebKitWebDriver"],
        &["webkit2gtk-driver", "webkitgtk-webdriver"],
    ),
    (&["Xvfb"], &["xvfb"]),
    (&["jekyll"], &["jekyll"]),
];

/// Installs what is missing. Goes on after a failure, so that as many tests as possible can run, and
/// returns what could not be had.
pub(crate) fn install() -> Result<()> {
    println!("What the tests of course sites need:");
    let mut missing = Vec::new();
    let parts: [Part; 3] = [
        ("site generators", install_generators),
        ("npm packages", install_libraries),
        ("Firefox, WebKit and Jekyll", install_programs),
    ];
    for (name, install) in parts {
        match install() {
            Ok(()) => println!("  {name}: there"),
            Err(error) => missing.push(format!("  {name}: {error:#}")),
        }
    }
    ensure!(
        missing.is_empty(),
        "the tests that need these will fail:\n{}",
        missing.join("\n")
    );
    Ok(())
}

fn install_generators() -> Result<()> {
    let python = folder().join(if cfg!(windows) {
        "python/Scripts/python.exe"
    } else {
        "python/bin/python"
    });
    if !python.exists() {
        let system = find("python3")
            .or_else(|| find("python"))
            .context("there is no python3; install Python 3.11 or later")?;
        println!("  Python's packages: making a place for them (some seconds)");
        let system = system.to_string_lossy();
        run(command(&system, &["-m", "venv"]).arg(folder().join("python")))?;
    }
    for generator in GENERATORS {
        let pins = pins().join(generator).with_extension("txt");
        install_once(&pins, &folder().join(generator), |target| {
            let pip = [
                "-m",
                "pip",
                "install",
                "--quiet",
                "--disable-pip-version-check",
            ];
            let mut pip = command(&python.to_string_lossy(), &pip);
            run(pip
                .args(["--no-deps", "--no-compile", "--target"])
                .arg(target)
                .arg("--requirement")
                .arg(&pins))
        })?;
    }
    Ok(())
}

fn install_libraries() -> Result<()> {
    install_packages(&pins(), &folder().join("node"))
}

/// Installs the npm packages that the lock file in the folder `pins` names.
pub(crate) fn install_packages(pins: &Path, into: &Path) -> Result<()> {
    let npm = find("npm").context("there is no npm; install Node.js")?;
    let pins = pins.join("package-lock.json");
    install_once(&pins, into, |target| {
        fs::create_dir_all(target)?;
        for file in ["package.json", "package-lock.json"] {
            fs::copy(pins.with_file_name(file), target.join(file))?;
        }
        let ci = [
            "ci",
            "--ignore-scripts",
            "--no-audit",
            "--no-fund",
            "--loglevel=error",
        ];
        run(command(&npm.to_string_lossy(), &ci).current_dir(target))
    })
}

fn install_programs() -> Result<()> {
    let missing = PROGRAMS.iter().filter(|(programs, _)| {
        // Any of them will do.
        programs.iter().all(|program| find(program).is_none())
    });
    for (_, names) in missing {
        let mut attempts = names.iter().map(|name| apt::install(&[name]));
        let is_installed =
            attempts.any(|attempt| attempt.inspect_err(|error| println!("  {error:#}")).is_ok());
        ensure!(
            is_installed,
            "install {}, or what your system calls it",
            names.join(" or ")
        );
    }
    Ok(())
}

/// Fills `target` unless it was filled from these very pins before.
pub(crate) fn install_once(
    pins: &Path,
    target: &Path,
    install: impl FnOnce(&Path) -> Result<()>,
) -> Result<()> {
    let wanted = fs::read_to_string(pins).with_context(|| pins.display().to_string())?;
    let note = target.join("installed-from");
    if fs::read_to_string(&note).is_ok_and(|installed| installed == wanted) {
        return Ok(());
    }
    if target.exists() {
        fs::remove_dir_all(target).with_context(|| target.display().to_string())?;
    }
    println!(
        "  Installing the packages of {} into {}",
        pins.display(),
        target.display()
    );
    install(target)?;
    fs::write(note, wanted)?;
    Ok(())
}

/// Where the tests look for all this.
fn folder() -> PathBuf {
    root().join("target/hosts")
}

/// The folder that says which versions are installed.
fn pins() -> PathBuf {
    root().join("tests/data/hosts")
}
