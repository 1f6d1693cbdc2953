//! Primary and backup: one copy of a service that takes over when the other one dies.
//!
//! S1 and S2 sell numbered tickets. The primary decides in which order requests take effect and sends this log of inputs
//! to the backup, which does the same with them (Scales, Nelson and Venkitachalam, "The Design of a Practical System for
//! Fault-Tolerant Virtual Machines", 2010). No ticket leaves the primary before the backup has the request that led to
//! it: the output rule. If a copy no longer hears the other one, it asks a shared disk, S3, whether it may go on alone.
//! Only the first copy that asks may. The other one starts anew and gets the whole state.
//!
//! | file | what it is |
//! |---|---|
//! | `copy`, `shared_disk`, `client` | the three parts |
//! | `reading` | the clock and the interrupts, which make the program nondeterministic |
//! | `message`, `record`, `fact`, `rules`, `invariants` | the tables and words of the system |
//! | `state_line`, `picture` | what there is to say of a cluster, and what to try next |

mod client;
mod copy;
mod fact;
mod invariants;
mod message;
pub(crate) mod picture;
mod reading;
mod record;
mod rules;
mod shared_disk;
mod state_line;
#[cfg(test)]
mod tests;

use super::{
    Clients, Cluster, Idea, Input, Invariant, Manual, Outline, Program, Start, Turn, named,
};
use crate::ids::{ClientId, ServerId};
use crate::sentence::Sentence;

use client::Client;
use copy::Copy;
pub use fact::Fact;
pub use invariants::Memory;
pub use message::{Message, MessageKind};
pub use reading::Reading;
pub use record::Record;
pub use rules::Rules;
use shared_disk::SharedDisk;

/// The two copies of the service.
const COPIES: [ServerId; 2] = [ServerId::new(1), ServerId::new(2)];
/// The machine that decides which copy goes on alone.
const DISK: ServerId = ServerId::new(3);

/// A copy, and which of its starts is meant.
pub(crate) type Owner = (ServerId, usize);
/// A request of a client, by its number: each client counts its own.
pub(crate) type Order = (ClientId, u32);

named! {
    /// What a reader can ask a client to do.
    Request {
        Buy "buy" "the client buys a ticket";
    }
}

named! {
    /// The timers.
    Timer {
        Patience "patience" "a server or client waits for a message";
        Beat "beat" "the server says that it is alive, or asks again";
    }
}

named! {
    /// What can be said of a server.
    State {
        Primary "primary" "the copy that serves clients and sends its inputs to the backup";
        Alone "alone" "the copy that serves clients without a backup";
        Backup "backup" "the copy that follows the inputs of the primary";
        Claiming "claiming" "the copy no longer hears the other one and asks the shared disk whether it may go on alone";
        Starting "starting" "the copy writes down that it has started";
        Joining "joining" "the copy has started anew and waits for the state of the other one";
        Lost "lost" "the copy went on alone and then crashed: it can rejoin only if the other copy takes over";
        Waiting "waiting" "the client waits for a ticket";
        Idle "idle" "there is nothing to do";
    }
}

/// A server or client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Server {
    /// S1 and S2.
    Copy(Copy),
    /// S3.
    Disk(SharedDisk),
    /// A and B.
    Client(Client),
}

impl Server {
    /// How often a copy has gone on alone, as this server knows: explorations stop somewhere.
    pub const fn views(&self) -> u32 {
        match self {
            Self::Copy(copy) => copy.view(),
            Self::Disk(disk) => disk.view(),
            Self::Client(_) => 0,
        }
    }

    fn serve(&mut self, client: ClientId, message: Message, turn: &mut Turn<'_, Self>) {
        if let (Self::Copy(copy), Message::Buy(order)) = (self, message) {
            copy.serve((client, order), turn);
        }
    }
}

/// Whether a copy is down, or has lost its memory in an earlier crash.
fn has_crashed(cluster: &Cluster<'_, Server>, id: ServerId) -> bool {
    !matches!(cluster.program(id), Some(Server::Copy(copy)) if !copy.has_restarted())
}

impl Program for Server {
    type Message = Message;
    type Record = Record;
    type Request = Request;
    type Timer = Timer;
    type State = State;
    type Fact = Fact;
    type Rules = Rules;
    type Memory = Memory;

    const MANUAL: Manual = Manual {
        title: "Primary and backup",
        about: "Two copies of a service do the same, and one goes on alone when the other one dies",
        servers: 3..=3,
    };
    const CLIENTS: Option<Clients<Self>> = Some(Clients {
        count: 2,
        start: |_, _, _| Self::Client(Client::start()),
        serve: Self::serve,
    });
    const INVARIANTS: &'static [Invariant<Self>] = &invariants::ALL;

    fn boot(start: Start<'_, Self>, turn: &mut Turn<'_, Self>) -> Self {
        match start.id {
            DISK => Self::Disk(SharedDisk::boot(start.records)),
            _ => Self::Copy(Copy::boot(&start, turn)),
        }
    }

    fn step(&mut self, input: Input<Self>, turn: &mut Turn<'_, Self>) {
        match self {
            Self::Copy(copy) => copy.step(input, turn),
            Self::Disk(disk) => disk.step(input, turn),
            Self::Client(client) => client.step(input, turn),
        }
    }

    fn requests(&self) -> &'static [Request] {
        match self {
            Self::Client(_) => &[Request::Buy],
            _ => &[],
        }
    }

    fn outline(&self) -> Outline<State> {
        match self {
            Self::Copy(copy) => copy.outline(),
            Self::Disk(disk) => disk.outline(),
            Self::Client(client) => client.outline(),
        }
    }

    fn volatile(&self) -> Vec<String> {
        match self {
            Self::Copy(copy) => copy.volatile(),
            Self::Disk(_) | Self::Client(_) => Vec::new(),
        }
    }

    fn number_of(record: &Record) -> u64 {
        match record {
            Record::Owner(view, _) => (*view).into(),
            Record::Started => 0,
        }
    }

    fn tell(cluster: &Cluster<'_, Self>) -> Vec<Sentence> {
        state_line::tell(cluster)
    }

    fn ideas(cluster: &Cluster<'_, Self>) -> Vec<Idea> {
        state_line::ideas(cluster)
    }

    /// There are two copies again, and every client is served. Only the crash of a copy excuses a lost state.
    fn recovery_check(cluster: &Cluster<'_, Self>) -> Vec<String> {
        let excuse = if COPIES.into_iter().any(|id| has_crashed(cluster, id)) {
            " or ((S1 lost or S1 joining) and (S2 lost or S2 joining))"
        } else {
            ""
        };
        let mut lines = Vec::new();
        for (client, _) in &cluster.clients {
            lines.push(format!("request {client} buy"));
            lines.push(format!("until {client} idle{excuse}"));
        }
        lines.push(format!(
            "until (S1 primary and S2 backup) or (S2 primary and S1 backup){excuse}"
        ));
        // One copy falls silent, and the other sells the next ticket.
        lines.push("silence S1 S2".to_owned());
        for (client, _) in &cluster.clients {
            lines.push(format!("request {client} buy"));
            lines.push(format!("until {client} idle{excuse}"));
        }
        lines
    }
}
