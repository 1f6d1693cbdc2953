//! What the tests of course sites use beside a browser: site generators and libraries, where
//! `cargo xtask test --only hosts` puts them.

use super::workspace;
use std::env::consts::EXE_SUFFIX;
use std::path::PathBuf;

/// Python, for a site generator that is installed.
#[track_caller]
pub fn python(generator: &str) -> PathBuf {
    packages(generator);
    let program = if cfg!(windows) {
        "python/Scripts/python.exe"
    } else {
        "python/bin/python"
    };
    installed(program, "Python")
}

/// The Python packages of a site generator.
#[track_caller]
pub fn packages(generator: &str) -> PathBuf {
    installed(generator, generator)
}

/// The folder of an npm package.
#[track_caller]
pub fn node_package(name: &str) -> PathBuf {
    installed(&format!("node/node_modules/{name}"), name)
}

/// The first of these programs that is on the path.
#[track_caller]
pub fn program(names: &[&str]) -> PathBuf {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let folders: Vec<_> = std::env::split_paths(&path).collect();
    let files = names.iter().flat_map(|name| {
        folders
            .iter()
            .map(move |folder| folder.join(format!("{name}{EXE_SUFFIX}")))
    });
    let mut there = files.filter(|file| file.is_file());
    there.next().unwrap_or_else(|| {
        panic!(
            "{} is not installed, which this test needs: cargo xtask test --only hosts",
            names[0]
        )
    })
}

#[track_caller]
fn installed(path: &str, name: &str) -> PathBuf {
    let path = workspace().join("target/hosts").join(path);
    assert!(
        path.exists(),
        "{name} is not installed, which this test needs: cargo xtask test --only hosts"
    );
    path
}
