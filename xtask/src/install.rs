//! Checks the README's first command on a machine like a user's: no Node.js, and a linker flag in Cargo's settings.

use anyhow::{Context, Result, ensure};
use std::env::{self, consts::EXE_SUFFIX};
use std::ffi::{OsStr, OsString};
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;
use xtask::shell::{cargo_bin, command, root, run, target};
use xtask::tools::{self, FULL};

/// The native linkers of Linux and macOS accept this flag, and the linker of WebAssembly fails on it.
const SETTINGS: &str = "[build]\nrustflags = [\"-C\", \"link-arg=-lm\"]\n";

/// The programs that come with Node.js.
const NODE: [&str; 4] = ["node", "nodejs", "npm", "npx"];

/// Installs the tool into `target/install`, and fetches the laboratory from it.
pub(crate) fn check() -> Result<()> {
    tools::install_target()?;
    let folder = target().join("install");
    if folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    let url = commit_checkout(&folder.join("repository"))?;
    let path = path_without_node(&env::var_os("PATH").unwrap_or_default(), &folder)?;
    let readme = fs::read_to_string(root().join("README.md"))?;
    let mut cargo = command("cargo", &install_arguments(&readme, &url)?);
    cargo.arg("--root").arg(&folder);
    cargo.env("CARGO_HOME", cargo_home(&folder)?);
    cargo.env("PATH", &path);
    // These variables would take the place of the settings, and of the page that is to be built.
    for name in ["RUSTFLAGS", "CARGO_ENCODED_RUSTFLAGS", "QUORUMSCOPE_PAGE"] {
        cargo.env_remove(name);
    }
    println!("Installing the tool as the README says (a quarter of an hour)");
    run(&mut cargo)?;

    let mut tool = Command::new(folder.join(format!("bin/quorumscope{EXE_SUFFIX}")));
    tool.args(["laboratory", "--port", "0"]);
    // The program `true` stands in for the browser.
    tool.env("PATH", &path).env("BROWSER", "true");
    let mut server = tool.current_dir(&folder).stdout(Stdio::piped()).spawn()?;
    let fetched = fetch_laboratory(&mut server);
    server.kill()?;
    server.wait()?;
    fetched
}

/// The arguments of the README's first `cargo install`, for the repository at `url`.
fn install_arguments<'a>(readme: &'a str, url: &'a str) -> Result<Vec<&'a str>> {
    let line = readme
        .lines()
        .find(|line| line.starts_with("cargo install"));
    let words = line.unwrap_or_default().split_whitespace().skip(1);
    let arguments: Vec<_> = words
        .take_while(|word| *word != "#")
        .map(|word| if word == "URL" { url } else { word })
        .collect();
    ensure!(
        arguments.contains(&url),
        "the README's first `cargo install` has no `--git URL`"
    );
    Ok(arguments)
}

/// Commits the checkout's present files to a new repository, and returns its URL. The checkout's own repository would
/// lack the uncommitted edits, and Cargo cannot fetch from the shallow clone of a workflow.
fn commit_checkout(repository: &Path) -> Result<String> {
    run(command("git", &["init", "--quiet", "--bare"]).arg(repository))?;
    for task in [
        "add --all",
        "-c user.name=xtask -c user.email=xtask@example.invalid commit --quiet --no-gpg-sign --no-verify --message=Checkout",
    ] {
        let mut git = command("git", &["--work-tree=.", "--git-dir"]);
        run(git.arg(repository).args(task.split(' ')))?;
    }
    let path = repository.display().to_string().replace('\\', "/");
    Ok(format!("file:///{}", path.trim_start_matches('/')))
}

/// Makes a home for Cargo that has [`SETTINGS`]. It includes the user's settings, which may name a mirror or a proxy.
fn cargo_home(folder: &Path) -> Result<PathBuf> {
    let home = folder.join("cargo");
    fs::create_dir_all(&home)?;
    let own = cargo_bin().map(|bin| bin.with_file_name("config.toml"));
    let include = own
        .filter(|file| file.is_file())
        .map(|file| format!("include = ['{}']\n", file.display()));
    fs::write(
        home.join("config.toml"),
        include.unwrap_or_default() + SETTINGS,
    )?;
    Ok(home)
}

/// A search path without Node.js. A folder such as `/usr/bin` also holds the linker, so a new folder in `scratch` takes
/// its place, with links to its other programs.
fn path_without_node(path: &OsStr, scratch: &Path) -> Result<OsString> {
    let is_node = |program: &Path| {
        NODE.iter()
            .any(|name| program.file_stem() == Some(name.as_ref()))
    };
    let mut folders = Vec::new();
    for (number, folder) in env::split_paths(path).enumerate() {
        let entries = fs::read_dir(&folder).into_iter().flatten().flatten();
        let programs: Vec<_> = entries.map(|entry| entry.path()).collect();
        if !programs.iter().any(|program| is_node(program)) {
            folders.push(folder);
            continue;
        }
        let links = scratch.join(format!("path-{number}"));
        fs::create_dir_all(&links)?;
        // On Windows, Node.js has a folder of its own.
        #[cfg(unix)]
        for program in programs.iter().filter(|program| !is_node(program)) {
            let link = links.join(program.file_name().unwrap_or_default());
            std::os::unix::fs::symlink(program, link)?;
        }
        folders.push(links);
    }
    Ok(env::join_paths(folders)?)
}

/// Fetches the laboratory, its scripts and its module from a running `quorumscope laboratory`.
fn fetch_laboratory(server: &mut Child) -> Result<()> {
    let output = server.stdout.take().context("the output was piped")?;
    let mut line = String::new();
    BufReader::new(output).read_line(&mut line)?;
    let host = line.split('/').nth(2);
    let host = host.context("the installed tool has printed no address")?;
    for (file, part) in [
        ("laboratory.html".to_owned(), &b"<quorum-scope"[..]),
        ("quorum-scope.js".to_owned(), b"import"),
        (format!("{FULL}.js"), b"export const release"),
        (format!("{FULL}_bg.wasm"), b"\r\n\r\n\0asm"),
        (format!("{FULL}_bg.wasm.gz"), b"\r\n\r\n\x1f\x8b"),
    ] {
        let mut stream = TcpStream::connect(host)?;
        stream.set_read_timeout(Some(Duration::from_mins(1)))?;
        write!(stream, "GET /{file} HTTP/1.0\r\nHost: {host}\r\n\r\n")?;
        let mut answer = Vec::new();
        stream.read_to_end(&mut answer)?;
        let is_found = answer.split(|byte| *byte == b' ').nth(1) == Some(b"200");
        ensure!(
            is_found && answer.windows(part.len()).any(|window| window == part),
            "the installed tool does not serve {file}"
        );
        println!("  {file} has arrived, in {} bytes", answer.len());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_readme_installs_the_tool_with_its_page() {
        let readme = fs::read_to_string(root().join("README.md")).unwrap();
        let line = install_arguments(&readme, "file:///a").unwrap().join(" ");
        assert!(line.contains("--git file:///a quorumscope --features page"));
    }

    #[test]
    #[cfg(unix)]
    fn the_search_path_keeps_the_programs_beside_node() {
        let scratch = target().join("tmp/install-path");
        let _ = fs::remove_dir_all(&scratch);
        let programs = scratch.join("bin");
        fs::create_dir_all(&programs).unwrap();
        for name in ["cc", "node", "npm"] {
            fs::write(programs.join(name), "").unwrap();
        }
        let path = path_without_node(programs.as_os_str(), &scratch).unwrap();
        let has = |name| env::split_paths(&path).any(|folder| folder.join(name).is_file());
        assert_eq!(["cc", "node", "npm"].map(has), [true, false, false]);
    }
}
