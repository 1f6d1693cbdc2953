//! Debian packages. They change the whole system, so a person at a terminal is asked first.

use anyhow::{Context, Result, ensure};
use std::io::{self, BufRead, IsTerminal, Write};
use xtask::shell::{command, find, read, run};

/// Installs packages with `apt-get`. Without a terminal, it uses `sudo` only if that needs no password.
pub(crate) fn install(packages: &[&str]) -> Result<()> {
    find("apt-get").context("there is no apt-get")?;
    let interactive = io::stdin().is_terminal();
    let is_root = read(&mut command("id", &["-u"])).is_some_and(|id| id == "0");
    let sudo = if is_root { "" } else { "sudo " };
    let line = format!("{sudo}apt-get install {}", packages.join(" "));
    if interactive {
        let agreed = confirm(&line, io::stdin().lock(), io::stdout())?;
        ensure!(agreed, "nothing was installed");
    }
    println!("  Installing with `{line}` (about a minute)");
    let apt_get = |arguments: &[&str]| {
        let mut apt_get = match (is_root, interactive) {
            (true, _) => command("env", &[]),
            (false, true) => command("sudo", &["env"]),
            (false, false) => command("sudo", &["-n", "env"]),
        };
        apt_get.args(["DEBIAN_FRONTEND=noninteractive", "apt-get", "-q"]);
        run(apt_get.args(arguments))
    };
    apt_get(&["update"])?;
    apt_get(&[&["install", "-y", "--no-install-recommends"], packages].concat())
}

fn confirm(line: &str, mut input: impl BufRead, mut output: impl Write) -> io::Result<bool> {
    write!(output, "  The tests need packages. Run `{line}`? [y/N] ")?;
    output.flush()?;
    let mut answer = String::new();
    input.read_line(&mut answer)?;
    Ok(matches!(answer.trim().to_lowercase().as_str(), "y" | "yes"))
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_yes_allows_the_command_that_the_question_names() {
        let answers = [
            ("y\n", true),
            ("Yes\r\n", true),
            ("\n", false),
            ("no\n", false),
            ("", false),
        ];
        for (answer, agreed) in answers {
            let mut question = Vec::new();
            let result = super::confirm("sudo apt-get", answer.as_bytes(), &mut question);
            assert_eq!(result.unwrap(), agreed, "{answer:?}");
            assert!(String::from_utf8_lossy(&question).contains("`sudo apt-get`"));
        }
    }
}
