//! Sets up what no input leads to at will, for lessons and tests: a given state, a write without a client, an expiry.
//! It also opens the notes that a replica or a server keeps of one step. A host needs none of this.

use std::sync::Arc;

use crate::base::interface::interface;
use crate::client::{self, Client, Handshake};
use crate::concern::Executions;
use crate::direct::{Numbered, Refusal};
use crate::ids::{ServerId, SessionId};
use crate::notes::Notes;
use crate::random::Bits;
use crate::server::{AppliedState, ByProtocol, Clocks, Output, Server, ZabTxn};
use crate::time::Time;
use crate::{raft, zab};

interface! {
    /// Sets up a Raft replica.
    trait ArrangeRaft<P: raft::Payload> for raft::Replica<P> {
        fn propose_unsent(self: &mut Self, payload: P, out: &mut Vec<raft::Output<P>>) -> Result<raft::Index, raft::ProposeError>;
        fn recall_commit(self: &mut Self, through: raft::Index, out: &mut Vec<raft::Output<P>>);
        fn notes(self: &mut Self) -> &mut Notes<raft::Check>;
    }
}

interface! {
    /// Sets up a server.
    trait ArrangeServer for Server {
        fn write_directly(self: &mut Self, clocks: Clocks, random: Bits, write: Numbered, out: &mut Vec<Output>) -> Result<u64, Refusal>;
        fn recall_commit(self: &mut Self, through: raft::Index, out: &mut Vec<Output>);
        fn applied_state(self: &Self) -> Option<Arc<AppliedState>>;
        fn recall_state(self: &mut Self, state: Arc<AppliedState>);
        fn write_fuzzy(self: &mut Self, snapshot: zab::Snapshot<ZabTxn>, clocks: Clocks, random: Bits, out: &mut Vec<Output>);
        fn expire_session(self: &mut Self, clocks: Clocks, session: SessionId, out: &mut Vec<Output>);
        fn notes(self: &mut Self) -> ByProtocol<&mut Notes<raft::Check>, &mut Notes<zab::Check>>;
        fn executions(self: &mut Self) -> &mut Executions;
    }
}

interface! {
    /// Lets a client stand in for a program outside.
    trait ArrangeClient for Client {
        fn connect_program(self: &mut Self, now: Time, server: ServerId, handshake: Handshake, out: &mut Vec<client::Output>);
        fn disconnect_program(self: &mut Self, now: Time, out: &mut Vec<client::Output>);
    }
}
