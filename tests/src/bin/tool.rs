//! The tool `quorumscope` for the browser's tests, to which Cargo offers only the programs of their own package.

fn main() -> std::process::ExitCode {
    quorumscope_cli::main()
}
