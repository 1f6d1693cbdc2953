//! Finds the code of a service from its protocol.

use super::client::HostedClient;
use super::server::HostedServer;
use super::{Boot, Client, ClientContext, ClientStart, Context, Dice, RandomRun, Server, Service};
use crate::contract::{Log, Protocol, ServiceDisk, of_service};
use crate::file_server::Token;
use crate::ids::{ClientId, ServerId};
use crate::machine::service_client::{AnyClient, AnyOperation};
use crate::machine::{ClientOutput, Output};
use crate::raft::Configuration;
use crate::random::Bits;
use crate::sim::process::AnyProcess;
use crate::sim::{AnyRaftCluster, Impossible, Node, Settings, World};
use crate::spec::Call;
use crate::time::{Duration, Time};

impl Protocol {
    /// The service, unless the protocol is ZooKeeper's or a small system.
    pub(crate) fn service(self) -> Option<&'static AnyService> {
        of_service!(self, AnyService::of)
    }
}

type Checked = Result<(), Impossible>;

/// [`Service`] without its types.
pub(crate) struct AnyService {
    pub(crate) raft: Option<&'static dyn AnyRaftCluster>,
    pub(crate) paxos: Option<&'static dyn super::AnyPaxosCluster>,
    pub(crate) configure: fn(&mut Settings),
    pub(crate) blank_disk: fn() -> Log,
    pub(crate) boot: fn(Boot<'_>, &mut Node, Time, &mut Vec<Output>) -> AnyProcess,
    pub(crate) start_client: fn(ClientStart<'_>, Time, Bits, &mut Vec<ClientOutput>) -> AnyClient,
    pub(crate) call: fn(&mut World, ClientId, &Call) -> Checked,
    pub(crate) check_members: fn(&World, ServerId, &Configuration) -> Checked,
    pub(crate) holds: fn(&World, Option<ClientId>, &Call) -> bool,
    pub(crate) actual: fn(&World, Option<ClientId>, &Call) -> Option<String>,
    pub(crate) observable: fn(&Node) -> Option<String>,
    pub(crate) workload: fn(&mut Dice, Time) -> Vec<String>,
    pub(crate) tokens: fn(&World, ClientId) -> Vec<Token>,
    pub(crate) check_token: fn(&Token) -> Option<AnyOperation>,
    pub(crate) has_confirmed_token: fn(&World, ClientId) -> bool,
    pub(crate) random_settings: fn(&mut Dice, u16) -> Vec<String>,
    pub(crate) random_run: fn(&mut Dice, &Settings, Duration) -> RandomRun,
    pub(crate) recovery_check: fn(&World) -> Vec<String>,
}

impl AnyService {
    const fn of<S: Service>(_: S) -> Self {
        Self {
            raft: S::RAFT,
            paxos: S::PAXOS,
            configure: S::configure,
            blank_disk: || Log::Service(ServiceDisk::new(S::Disk::default())),
            boot: |boot, node, now, out| {
                let mut cx = Context::new(node.clock.read(now), Bits(node.random.draw()), out);
                let disk = node.disk_of::<S>().expect("this service made the disk");
                AnyProcess::new(HostedServer::<S>(Server::<S>::boot(boot, disk, &mut cx)))
            },
            start_client: |start, now, random, out| {
                let mut cx = ClientContext::new(now, random, out);
                AnyClient::new(HostedClient::<S>(Client::<S>::start(start, &mut cx)))
            },
            call: |world, client, call| {
                S::check_call(world, client, call)?;
                world.submit::<S>(client, S::operation(call))
            },
            check_members: S::check_members,
            holds: S::holds,
            actual: S::actual,
            observable: |node| node.server_of::<S>().map(S::observable),
            workload: S::workload,
            tokens: S::tokens,
            check_token: |token| S::check_token(token).map(AnyOperation::new),
            has_confirmed_token: S::has_confirmed_token,
            random_settings: S::random_settings,
            random_run: S::random_run,
            recovery_check: S::recovery_check,
        }
    }
}
