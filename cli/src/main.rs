//! The command-line tool `quorumscope`.

use std::process::ExitCode;

fn main() -> ExitCode {
    quorumscope_cli::main()
}
