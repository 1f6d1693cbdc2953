//! Real programs for the tests: kazoo from `PyPI`, and ZooKeeper, its Java clients and etcd from Debian.

use crate::test::native::OPTIMIZED;
use crate::{apt, hosts};
use anyhow::{Context, Result};
use std::env::consts::EXE_SUFFIX;
use std::path::{Path, PathBuf};
use xtask::shell::{EVERYTHING, command, find, read, root, run, run_and_read, target};

/// A file that the Java tests need, and the Debian package that holds it.
const JAVA: [(&str, &str); 3] = [
    ("/usr/share/zookeeper/bin/zkCli.sh", "zookeeper"),
    (
        "/usr/share/java/curator-recipes.jar",
        "libcurator-recipes-java",
    ),
    ("/usr/bin/javac", "default-jdk-headless"),
];

/// The same for the tests that compare the simulator with real members of etcd.
const ETCD: [(&str, &str); 2] = [
    ("/usr/bin/etcd", "etcd-server"),
    ("/usr/bin/etcdctl", "etcd-client"),
];

/// The same for the real ensemble, its namespaces, and the network between them.
const ENSEMBLE: [(&str, &str); 7] = [
    ("/usr/share/java/zookeeper.jar", "libzookeeper-java"),
    ("/usr/share/java/slf4j-simple.jar", "libslf4j-java"),
    ("/usr/bin/javac", "default-jdk-headless"),
    ("/usr/bin/setpriv", "util-linux"),
    ("/usr/sbin/nft", "nftables"),
    ("/bin/ip", "iproute2"),
    ("/usr/bin/socat", "socat"),
];

pub(crate) fn install_ensemble() -> Result<()> {
    install_missing(&ENSEMBLE)
}

pub(crate) fn install_java() -> Result<()> {
    install_missing(&JAVA)
}

pub(crate) fn install_etcd() -> Result<()> {
    install_missing(&ETCD)
}

fn install_missing(files: &[(&str, &str)]) -> Result<()> {
    let missing = files.iter().filter(|(file, _)| !Path::new(file).exists());
    let packages: Vec<_> = missing.map(|(_, package)| *package).collect();
    if packages.is_empty() {
        return Ok(());
    }
    apt::install(&packages).with_context(|| format!("install Debian's {}", packages.join(" ")))
}

/// Runs each script in `cli/gateway/tests/clients` whose name starts with `prefix`, and passes on the lines that it prints.
pub(crate) fn run_scripts(prefix: &str, mut line: impl FnMut(&str)) -> Result<()> {
    let python = install_python()?.to_string_lossy().into_owned();
    // Naming a test keeps the features of the other steps, so that nothing is compiled again.
    let mut cargo = command("cargo", &["build", "--locked", "--quiet", OPTIMIZED]);
    run(cargo
        .args(EVERYTHING)
        .args(["--bin", "quorumscope", "--test", "tool"]))?;
    let tool = target().join(format!("debug/quorumscope{EXE_SUFFIX}"));
    let mut result = Ok(());
    for entry in quorumscope_folder::read_dir(folder())? {
        let entry = entry?;
        if entry.file_name().to_string_lossy().starts_with(prefix) {
            let mut script = command(&python, &["-B"]);
            result = result.and(run_and_read(script.arg(entry.path()).arg(&tool), &mut line));
        }
    }
    result
}

/// Makes a virtual environment with kazoo and pytest, and returns its interpreter.
fn install_python() -> Result<PathBuf> {
    let (pins, environment) = (folder().join("requirements.txt"), target().join("clients"));
    let python = environment.join(if cfg!(windows) {
        "Scripts/python.exe"
    } else {
        "bin/python"
    });
    hosts::install_once(&pins, &environment, |environment| {
        let system = ["python3", "python"]
            .into_iter()
            .find(|it| find(it).is_some());
        let system = system.unwrap_or("python3");
        if read(&mut command(system, &["-c", "import ensurepip"])).is_none() {
            apt::install(&["python3-venv"]).context("install Python 3.11 or later, with venv")?;
        }
        run(command(system, &["-m", "venv"]).arg(environment))?;
        let install = [
            "-m",
            "pip",
            "install",
            "--quiet",
            "--disable-pip-version-check",
            "-r",
        ];
        run(command(&python.to_string_lossy(), &install).arg(&pins))
    })?;
    Ok(python)
}

fn folder() -> PathBuf {
    root().join("cli/gateway/tests/clients")
}
