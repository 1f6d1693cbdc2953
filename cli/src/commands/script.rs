//! The arguments that name a script and override its header.

use quorumscope_core::server::Protocol;

use super::values::{one_of, servers};
use crate::source::Source;

#[derive(clap::Args, Debug)]
pub(super) struct ScriptArgs {
    /// The script: a file, a link, a scenario such as leader-crash, or - for the standard input.
    pub(super) file: String,
    /// Use this seed instead of the script's.
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    /// Use this protocol instead of the script's.
    #[arg(long, value_parser = one_of(&Protocol::NAMES))]
    protocol: Option<Protocol>,
    /// Use this number of servers instead of the script's.
    #[arg(long, value_name = "N", value_parser = servers())]
    servers: Option<u16>,
}

impl ScriptArgs {
    pub(super) fn read(&self) -> Result<Source, String> {
        let lines = [
            self.protocol.map(|protocol| format!("protocol {protocol}")),
            self.servers.map(|count| format!("servers {count}")),
            self.seed.map(|seed| format!("seed {seed}")),
        ];
        let lines: Vec<_> = lines.into_iter().flatten().collect();
        Ok(Source::read(&self.file)?.with_header(&lines))
    }
}
