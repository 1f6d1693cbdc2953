//! ZooKeeper's server as a [`Process`]. This file alone converts between the server's types and the machine's.

use crate::arrange::ArrangeServer;
use crate::base::direct::{Numbered, Refusal, path_of};
use crate::base::notes::Notes;
use crate::concern::{CallKey, Executions, RefusedEntry};
use crate::digest::Unhashed;
use crate::inspect::InspectServer;
use crate::machine::{Clocks, Fact, Input, Output, PeerMessage, Timer, Write};
use crate::raft::CompactError;
use crate::random::{Bits, Random};
use crate::report::Report;
use crate::server::{self, ByProtocol, Server, ServerOutline};
use crate::sim::process::Process;
use crate::{raft, zab};

/// A server on a simulated machine.
#[derive(Clone, Hash, Debug)]
pub(in crate::sim) struct HostedServer {
    pub(in crate::sim) server: Server,
    /// Empty between steps. It is kept so that a step allocates nothing.
    outputs: Unhashed<Vec<server::Output>>,
}

impl HostedServer {
    pub(super) const fn new(server: Server) -> Self {
        let outputs = Unhashed(Vec::new());
        Self { server, outputs }
    }

    /// Calls the server, and appends its outputs to the machine's.
    pub(super) fn call<R>(
        &mut self,
        out: &mut Vec<Output>,
        call: impl FnOnce(&mut Server, &mut Vec<server::Output>) -> R,
    ) -> R {
        let result = call(&mut self.server, &mut self.outputs.0);
        self.pass_on_outputs(out);
        result
    }

    fn pass_on_outputs(&mut self, out: &mut Vec<Output>) {
        // Most replies to a heartbeat lead to nothing, and `drain` is slow in a module that is compiled for size.
        if !self.outputs.0.is_empty() {
            out.extend(self.outputs.0.drain(..).map(Output::from));
        }
    }
}

impl Process for HostedServer {
    fn step(&mut self, clocks: Clocks, random: Bits, input: Input, out: &mut Vec<Output>) {
        if let Some(input) = server_input(input) {
            self.call(out, |server, out| server.step(clocks, random, input, out));
        }
    }

    fn outline(&self) -> Option<ServerOutline> {
        Some(self.server.outline())
    }

    fn report(&mut self, report: Report) {
        self.server.report(report);
    }

    fn force(&mut self, members: raft::Forced) {
        self.server.force(members);
    }

    fn would_snapshot(&self) -> Result<(), CompactError> {
        self.server.would_snapshot()
    }

    fn take_snapshot(&mut self, clocks: Clocks, random: &mut Random, out: &mut Vec<Output>) {
        // Only Zab draws the time of its next snapshot.
        let random = Bits(self.server.zab().map_or(0, |_| random.draw()));
        let taken = self.call(out, |server, out| server.take_snapshot(clocks, random, out));
        debug_assert_eq!(taken, Ok(()), "asked for only where there is something");
    }

    fn write_directly(
        &mut self,
        clocks: Clocks,
        random: Bits,
        write: Numbered,
        out: &mut Vec<Output>,
    ) -> Result<u64, Refusal> {
        self.call(out, |server, out| {
            server.write_directly(clocks, random, write, out)
        })
    }

    fn direct_value(&self, key: &str) -> Option<&[u8]> {
        let data = self.server.service().tree().get(&path_of(key))?.data();
        Some(data.map_or(&[], crate::zookeeper::Data::bytes))
    }

    fn executions(&mut self) -> Option<&mut Executions> {
        Some(self.server.executions())
    }

    fn refusals(&self) -> &[RefusedEntry] {
        self.server.refusals()
    }

    fn raft_notes(&mut self) -> Option<&mut Notes<raft::Check>> {
        match self.server.notes() {
            ByProtocol::Raft(notes) => Some(notes),
            ByProtocol::Zab(_) => None,
        }
    }

    fn zab_notes(&mut self) -> Option<&mut Notes<zab::Check>> {
        match self.server.notes() {
            ByProtocol::Raft(_) => None,
            ByProtocol::Zab(notes) => Some(notes),
        }
    }

    fn holds(&self, call: CallKey) -> bool {
        self.server.holds(call)
    }
}

/// `None` for the inputs of other systems.
fn server_input(input: Input) -> Option<server::Input> {
    Some(match input {
        Input::Peer { from, message } => {
            let message = match message {
                PeerMessage::Raft(message, confirmation) => {
                    server::PeerMessage::Raft(message, confirmation)
                }
                PeerMessage::Forward(forward) => server::PeerMessage::Forward(forward),
                PeerMessage::Touch(sessions) => server::PeerMessage::Touch(sessions),
                PeerMessage::Zab(message) => server::PeerMessage::Zab(message),
                PeerMessage::System(_) => return None,
            };
            server::Input::Peer { from, message }
        }
        Input::Timer(timer) => server::Input::Timer(match timer {
            Timer::Raft(timer) => server::Timer::Raft(timer),
            Timer::Tick => server::Timer::Tick,
            Timer::Zab(timer) => server::Timer::Zab(timer),
            Timer::System(_) => return None,
        }),
        Input::Stored(token) => server::Input::Stored(token),
        Input::Frame { connection, frame } => server::Input::Frame { connection, frame },
        Input::Disconnected(connection) => server::Input::Disconnected(connection),
        Input::ConnectionUp { peer, channel } => server::Input::ConnectionUp { peer, channel },
        Input::ConnectionDown { peer, channel } => server::Input::ConnectionDown { peer, channel },
        Input::Operator(operator) => server::Input::Operator(operator),
        Input::Client { .. } | Input::Request(_) => return None,
    })
}

impl From<server::Output> for Output {
    fn from(output: server::Output) -> Self {
        match output {
            server::Output::Send { to, message } => Self::Send {
                to,
                message: message.into(),
            },
            server::Output::Connect { to, channel } => Self::Connect { to, channel },
            server::Output::Disconnect { peer, channel } => Self::Disconnect { peer, channel },
            server::Output::SendOver {
                to,
                channel,
                message,
            } => Self::SendOver {
                to,
                channel,
                message: message.into(),
            },
            server::Output::SetTimer { timer, at } => Self::SetTimer {
                timer: timer.into(),
                at,
            },
            server::Output::CancelTimer(timer) => Self::CancelTimer(timer.into()),
            server::Output::Persist { token, write } => {
                let write = match write {
                    server::Write::Raft(write) => Write::Raft(write),
                    server::Write::Zab(write) => Write::Zab(write),
                };
                Self::Persist { token, write }
            }
            server::Output::Frame { connection, frame } => Self::Frame {
                connection,
                frame: Box::new(frame),
            },
            server::Output::Close(connection) => Self::Close(connection),
            server::Output::Fact(fact) => Self::Fact(match fact {
                server::Fact::Raft(fact) => Fact::Raft(fact),
                server::Fact::Server(fact) => Fact::Server(fact),
                server::Fact::Zab(fact) => Fact::Zab(fact),
            }),
        }
    }
}

impl From<server::PeerMessage> for PeerMessage {
    fn from(message: server::PeerMessage) -> Self {
        match message {
            server::PeerMessage::Raft(message, confirmation) => Self::Raft(message, confirmation),
            server::PeerMessage::Forward(forward) => Self::Forward(forward),
            server::PeerMessage::Touch(sessions) => Self::Touch(sessions),
            server::PeerMessage::Zab(message) => Self::Zab(message),
        }
    }
}

impl From<server::Timer> for Timer {
    fn from(timer: server::Timer) -> Self {
        match timer {
            server::Timer::Raft(timer) => Self::Raft(timer),
            server::Timer::Tick => Self::Tick,
            server::Timer::Zab(timer) => Self::Zab(timer),
        }
    }
}
