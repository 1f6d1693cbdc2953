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
    pub(crate) fn service(self) -> Option<&'static dyn AnyService> {
        of_service!(self, dyn AnyService)
    }
}

/// [`Service`] without its types.
pub(crate) trait AnyService {
    fn raft(&self) -> Option<&'static dyn AnyRaftCluster>;
    fn paxos(&self) -> Option<&'static dyn super::AnyPaxosCluster>;
    fn configure(&self, settings: &mut Settings);
    fn blank_disk(&self) -> Log;
    fn boot(&self, boot: Boot<'_>, node: &mut Node, now: Time, out: &mut Vec<Output>)
    -> AnyProcess;
    fn start_client(
        &self,
        start: ClientStart<'_>,
        now: Time,
        random: Bits,
        out: &mut Vec<ClientOutput>,
    ) -> AnyClient;
    fn call(&self, world: &mut World, client: ClientId, call: &Call) -> Result<(), Impossible>;
    fn check_members(
        &self,
        world: &World,
        leader: ServerId,
        target: &Configuration,
    ) -> Result<(), Impossible>;
    fn holds(&self, world: &World, client: Option<ClientId>, condition: &Call) -> bool;
    fn observable(&self, node: &Node) -> Option<String>;
    fn workload(&self, dice: &mut Dice, now: Time) -> Vec<String>;
    fn tokens(&self, world: &World, client: ClientId) -> Vec<Token>;
    fn check_token(&self, token: &Token) -> Option<AnyOperation>;
    fn has_confirmed_token(&self, world: &World, client: ClientId) -> bool;
    fn random_settings(&self, dice: &mut Dice, servers: u16) -> Vec<String>;
    fn random_run(&self, dice: &mut Dice, settings: &Settings, length: Duration) -> RandomRun;
    fn recovery_check(&self, world: &World) -> Vec<String>;
}

impl<S: Service> AnyService for S {
    fn raft(&self) -> Option<&'static dyn AnyRaftCluster> {
        S::RAFT
    }

    fn paxos(&self) -> Option<&'static dyn super::AnyPaxosCluster> {
        S::PAXOS
    }

    fn configure(&self, settings: &mut Settings) {
        <S as Service>::configure(settings);
    }

    fn blank_disk(&self) -> Log {
        Log::Service(ServiceDisk::new(S::Disk::default()))
    }

    fn boot(
        &self,
        boot: Boot<'_>,
        node: &mut Node,
        now: Time,
        out: &mut Vec<Output>,
    ) -> AnyProcess {
        let mut cx = Context::new(node.clock.read(now), Bits(node.random.draw()), out);
        let disk = node.disk_of::<S>().expect("this service made the disk");
        AnyProcess::new(HostedServer::<S>(Server::<S>::boot(boot, disk, &mut cx)))
    }

    fn start_client(
        &self,
        start: ClientStart<'_>,
        now: Time,
        random: Bits,
        out: &mut Vec<ClientOutput>,
    ) -> AnyClient {
        let mut cx = ClientContext::new(now, random, out);
        AnyClient::new(HostedClient::<S>(Client::<S>::start(start, &mut cx)))
    }

    fn call(&self, world: &mut World, client: ClientId, call: &Call) -> Result<(), Impossible> {
        S::check_call(world, client, call)?;
        world.submit::<S>(client, S::operation(call))
    }

    fn check_members(
        &self,
        world: &World,
        leader: ServerId,
        target: &Configuration,
    ) -> Result<(), Impossible> {
        <S as Service>::check_members(world, leader, target)
    }

    fn holds(&self, world: &World, client: Option<ClientId>, condition: &Call) -> bool {
        <S as Service>::holds(world, client, condition)
    }

    fn observable(&self, node: &Node) -> Option<String> {
        node.server_of::<S>().map(<S as Service>::observable)
    }

    fn workload(&self, dice: &mut Dice, now: Time) -> Vec<String> {
        <S as Service>::workload(dice, now)
    }

    fn tokens(&self, world: &World, client: ClientId) -> Vec<Token> {
        <S as Service>::tokens(world, client)
    }

    fn check_token(&self, token: &Token) -> Option<AnyOperation> {
        <S as Service>::check_token(token).map(AnyOperation::new)
    }

    fn has_confirmed_token(&self, world: &World, client: ClientId) -> bool {
        <S as Service>::has_confirmed_token(world, client)
    }

    fn random_settings(&self, dice: &mut Dice, servers: u16) -> Vec<String> {
        <S as Service>::random_settings(dice, servers)
    }

    fn random_run(&self, dice: &mut Dice, settings: &Settings, length: Duration) -> RandomRun {
        <S as Service>::random_run(dice, settings, length)
    }

    fn recovery_check(&self, world: &World) -> Vec<String> {
        <S as Service>::recovery_check(world)
    }
}
