//! `cargo xtask`: everything about QuorumScope that is not `cargo build` or `cargo test`.
//!
//! Each task says what it does and how long the slow parts take, and leaves alone what is already there.

mod apt;
mod browser;
mod build;
mod clients;
mod hosts;
mod install;
mod mutants;
mod notices;
// With a test in `tests/`, Cargo would rebuild this program while it runs, and Windows refuses that.
#[cfg(test)]
mod one_core;
mod program;
mod publish;
mod scripts;
mod serve;
mod test;
mod trunk;

use anyhow::{Result, bail};
use lexopt::Parser;
use lexopt::prelude::{Long, Short, Value, ValueExt};
use std::ffi::OsString;
use std::process::ExitCode;

const USAGE: &str = "\
cargo xtask serve [--port N]    build the page, serve it on loopback, build it again when a file changes
cargo xtask build [--quick]     build the page into the static folder dist/, as small as it gets
                                --quick: for trying things out; soon there, and large
cargo xtask package             build the page, and pack it: an archive for any folder, a package for npm,
                                and the program quorumscope with the page inside
cargo xtask program [--quick]   pack only the program, with the published page; --quick: a debug build around dist/
                                --target TRIPLE: for another system than this one
cargo xtask test [--all]        run the checks: format scripts lint native kazoo page browser faults claims
                                --all: also the slow ones: controller package published doc etcd ensemble java go wasm windows hosts
                                install searches
                                --resume: leave out the steps that have passed since a file last changed
cargo xtask test --only STEP    run only STEP (may be given more than once)
cargo xtask mutants [--seed N]  plant 120 random bugs in Raft, Zab and the service, and list those that the tests miss
                                --size N: another number of bugs; edits the source in place, and takes hours
cargo xtask trunk               check in a browser that `trunk serve` works, with two versions of Trunk that it installs
cargo xtask notices             write THIRD-PARTY-NOTICES.txt again, after a dependency has changed
cargo xtask shots [PATH] [...]  take screenshots of the built page; --help tells the options
cargo xtask publish             put the published page on the branch gh-pages of the repository's origin
cargo xtask release TAG         make a release on GitHub with what `package` has made
";

/// What can be asked for.
enum Task {
    Help,
    Serve {
        port: Option<u16>,
    },
    Build {
        quick: bool,
    },
    Package,
    Program {
        quick: bool,
        triple: Option<String>,
    },
    Mutants {
        seed: u64,
        size: usize,
    },
    Trunk,
    TrunkHook,
    InstallHook,
    Notices,
    Test {
        all: bool,
        only: Vec<String>,
        resume: bool,
    },
    Shots(Vec<OsString>),
    Publish,
    Release {
        tag: String,
    },
}

fn main() -> ExitCode {
    match Task::read(Parser::from_env()).and_then(Task::run) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error:#}");
            ExitCode::FAILURE
        }
    }
}

impl Task {
    fn read(mut arguments: Parser) -> Result<Self> {
        let name = match arguments.next()? {
            Some(Value(name)) => name.string()?,
            Some(Long("help") | Short('h')) | None => return Ok(Self::Help),
            Some(other) => bail!("{}\n\n{USAGE}", other.unexpected()),
        };
        let mut task = match name.as_str() {
            "serve" => Self::Serve { port: None },
            "build" => Self::Build { quick: false },
            "mutants" => Self::Mutants {
                seed: 1,
                size: mutants::SIZE,
            },
            "trunk" => Self::Trunk,
            "trunk-hook" => Self::TrunkHook,
            "install-hook" => Self::InstallHook,
            "notices" => Self::Notices,
            "package" => Self::Package,
            "program" => Self::Program {
                quick: false,
                triple: None,
            },
            "test" => Self::Test {
                all: false,
                only: Vec::new(),
                resume: false,
            },
            "shots" => return Ok(Self::Shots(arguments.raw_args()?.collect())),
            "publish" => Self::Publish,
            "release" => Self::Release {
                tag: arguments.value()?.string()?,
            },
            _ => bail!("there is no task `{name}`\n\n{USAGE}"),
        };
        while let Some(argument) = arguments.next()? {
            match (&mut task, argument) {
                (Self::Serve { port }, Long("port")) => *port = Some(arguments.value()?.parse()?),
                (Self::Build { quick } | Self::Program { quick, .. }, Long("quick")) => {
                    *quick = true;
                }
                (Self::Program { triple, .. }, Long("target")) => {
                    *triple = Some(arguments.value()?.string()?);
                }
                (Self::Mutants { seed, .. }, Long("seed")) => *seed = arguments.value()?.parse()?,
                (Self::Mutants { size, .. }, Long("size")) => *size = arguments.value()?.parse()?,
                (Self::Test { all, .. }, Long("all")) => *all = true,
                (Self::Test { resume, .. }, Long("resume")) => *resume = true,
                (Self::Test { only, .. }, Long("only")) => {
                    let step = arguments.value()?.string()?;
                    test::check_name(&step)?;
                    only.push(step);
                }
                (_, other) => bail!("{}\n\n{USAGE}", other.unexpected()),
            }
        }
        Ok(task)
    }

    fn run(self) -> Result<()> {
        match self {
            Self::Help => {
                print!("{USAGE}");
                Ok(())
            }
            Self::Serve { port } => serve::serve(port),
            Self::Build { quick: true } => build::prepare().and_then(|()| build::quick()),
            Self::Build { quick: false } => build::build(),
            Self::Mutants { seed, size } => mutants::measure(seed, size),
            Self::Trunk => trunk::check(),
            Self::TrunkHook => build::for_trunk(),
            Self::InstallHook => build::for_install(),
            Self::Notices => notices::write(),
            Self::Package => program::package_with_page(),
            Self::Program { quick, triple } => program::package(quick, triple.as_deref()),
            Self::Test { all, only, resume } => test::run_steps(all, &only, resume),
            Self::Shots(options) => browser::shots(options),
            Self::Publish => publish::publish(),
            Self::Release { tag } => publish::release(&tag),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Task;
    use lexopt::Parser;
    use xtask::shell::root;

    /// What the steps of a workflow for GitHub run.
    fn lines(workflow: &str) -> Vec<String> {
        let file = root().join(".github/workflows").join(workflow);
        let text = std::fs::read_to_string(file).unwrap();
        let lines = text.lines().filter_map(|line| line.split_once("run: "));
        lines.map(|(_, line)| line.to_owned()).collect()
    }

    #[test]
    fn the_workflows_run_only_existing_tasks_and_the_check_of_the_chapters() {
        let testing = ["page.yml", "program.yml", "tool.yml"].map(lines).concat();
        let publishing = lines("publish.yml");
        assert!(testing.len() > 3);
        assert!(publishing[0].ends_with("--bin quorumscope -- check course"));
        for line in testing.iter().chain(&publishing[1..]) {
            let task = line.strip_prefix("cargo xtask ");
            let task = task.unwrap_or_else(|| panic!("{line} is no task"));
            let read = Task::read(Parser::from_args(task.split(' ')));
            assert!(read.is_ok_and(|task| !matches!(task, Task::Help)), "{line}");
        }
    }

    #[test]
    fn a_task_refuses_options_of_another() {
        assert!(Task::read(Parser::from_args(["build", "--port", "1"])).is_err());
        assert!(Task::read(Parser::from_args(["test", "--only", "nothing"])).is_err());
        assert!(Task::read(Parser::from_args(["build", "--quick"])).is_ok());
    }
}
