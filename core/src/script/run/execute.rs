//! Commands become acts: what a line of the language does to a world.

use thiserror::Error;

use crate::client::recipes::Call;
use crate::client::{Input, Purpose};
use crate::contract::gated;
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::raft::Reconfiguration;
use crate::script::ast::command::{
    ClientAction, Command, Disk, EndpointRef, Quality, ServerRef, Timers,
};
use crate::script::parse::error::Impossible as NoCluster;
use crate::sim::health::leader_of;
use crate::sim::host::ClientEvent;
use crate::sim::{self, Filter, LinkSettings, Opening, World};
use crate::spec::Ability;
use crate::zookeeper::{FrameTooLarge, PathError, Request};

/// Why a command was not carried out. The world is as it was before.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
pub enum Refused {
    /// No cluster could do it.
    #[error(transparent)]
    Never(#[from] NoCluster),
    /// This cluster cannot do it now.
    #[error(transparent)]
    NotNow(#[from] sim::Impossible),
    /// The client library refuses the path before it sends anything.
    #[error(transparent)]
    Path(#[from] PathError),
    /// The client library refuses data of that size.
    #[error(transparent)]
    Size(#[from] FrameTooLarge),
}

/// Carries a command out, and answers what a recording keeps of it: the same, with `leader`
/// replaced by who leads now.
#[expect(clippy::too_many_lines, reason = "an arm for each command")]
pub fn execute(world: &mut World, command: &Command) -> Result<Command, Refused> {
    let command = command.resolved(leader_of(world))?;
    if let Command::Client { client, .. }
    | Command::Call { client, .. }
    | Command::ListAll { client, .. }
    | Command::RemoveWatchesLocally { client, .. }
    | Command::DeleteAll { client, .. } = &command
    {
        world.check_not_file_server(*client)?;
    }
    match &command {
        Command::Crash { server, keep } => {
            world.crash(id(*server), keep.unwrap_or(0) as usize)?;
        }
        Command::Restart { server } => world.restart(id(*server))?,
        Command::ToFollower(fault) => return execute(world, &fault.aimed_at(follower(world)?)),
        Command::Split(split) => return execute(world, &split.sides(world)?),
        Command::RestartAll => bring_all_back(world)?,
        Command::Pause { endpoint } => match end(*endpoint) {
            Endpoint::Server(server) => world.pause(server)?,
            Endpoint::Client(client) => {
                world.check_simulated(client, "pause")?;
                world.pause_client(client)?;
            }
        },
        Command::Resume { endpoint } => match end(*endpoint) {
            Endpoint::Server(server) => world.resume(server)?,
            Endpoint::Client(client) => world.resume_client(client)?,
        },
        Command::Snapshot { server } => world.take_snapshot(id(*server))?,
        Command::TimeOut { server } => world.time_out(id(*server))?,
        Command::Transfer { from, to } => world.transfer(id(*from), id(*to))?,
        Command::ForgetLeader { server } => world.forget_leader(id(*server))?,
        Command::Priority { server, priority } => world.set_priority(id(*server), *priority)?,
        Command::Isolate { endpoint } => world.isolate(end(*endpoint))?,
        Command::Cut { from, to, both } => world.cut(end(*from), end(*to), *both)?,
        Command::Heal { from, to, both } => world.heal(end(*from), end(*to), *both)?,
        Command::HealEndpoint { endpoint } => world.heal_all(Some(end(*endpoint)))?,
        Command::HealAll => heal_all(world)?,
        Command::Partition { groups } => {
            let groups: Vec<Vec<Endpoint>> = groups
                .iter()
                .map(|group| group.iter().copied().map(end).collect())
                .collect();
            world.partition(&groups)?;
        }
        Command::Wipe { server } => world.wipe(id(*server))?,
        Command::Add { server } => world.add_server(*server)?,
        Command::Configure {
            server,
            voters,
            observers,
        } => world.write_configuration(id(*server), ids(voters), ids(observers))?,
        Command::Reconfigure {
            voters,
            learners,
            transition,
            via,
        } => {
            let change = Reconfiguration {
                voters: ids(voters),
                learners: ids(learners),
                transition: *transition,
            };
            world.reconfigure(asked(*via), change)?;
        }
        Command::LeaveJoint { via } => world.leave_joint(asked(*via))?,
        Command::Disk { server, disk } => change_disk(world, id(*server), *disk)?,
        Command::Clock {
            server,
            offset,
            drift_ppm,
        } => {
            let server = id(*server);
            if let Some(offset) = offset {
                world.set_clock(server, offset.as_micros())?;
            }
            if let Some(ppm) = drift_ppm {
                world.set_drift(server, *ppm)?;
            }
        }
        Command::Link {
            from,
            to,
            both,
            quality,
        } => {
            change_link(world, id(*from), id(*to), *both, *quality)?;
        }
        Command::Network { quality } => {
            let link = link_settings(world, *quality);
            world.change_links(None, |settings| *settings = link)?;
        }
        Command::Drop { message } => world.drop_message(*message)?,
        Command::Hold { message } => world.hold_message(*message)?,
        Command::Release { message } => world.release_message(*message)?,
        Command::Delay { message, by } => world.delay_message(*message, *by)?,
        Command::Duplicate { message } => world.duplicate_message(*message)?,
        Command::Deliver { message } => world.deliver_message(*message)?,
        Command::OfRun { protocol, command } => {
            if *protocol == world.settings().protocol {
                execute(world, command)?;
            }
        }
        Command::Timers(Timers::Spread) => world.spread_timers()?,
        Command::Timers(Timers::Align) => world.align_timers()?,
        Command::DropKind {
            kind,
            ends,
            lasting,
        } => {
            let (kind, ends) = (*kind, ends.map(|(from, to)| (id(from), id(to))));
            world.drop_kind(Filter { kind, ends }, *lasting)?;
        }
        Command::DropNone => world.drop_none(),
        Command::Lie { server, lie } => world.set_lie(id(*server), *lie)?,
        Command::CopyZnode { server, path } => {
            Request::exists(path).validate()?;
            world.check_ability(Ability::Epochs, "a fuzzy snapshot")?;
            gated!("zab", world.copy_znode(id(*server), path)?);
        }
        Command::Load { rate } => world.set_load(*rate)?,
        Command::ClientLatency { client, latency } => {
            world.set_client_latency(*client, latency.map(|it| (it.least(), it.most())))?;
        }
        Command::ListAll {
            client,
            path,
            watch,
        } => walk(world, *client, path, Purpose::List { watch: *watch })?,
        Command::DeleteAll { client, path } => walk(world, *client, path, Purpose::Delete)?,
        Command::RemoveWatchesLocally { client, path, kind } => {
            world.check_ability(Ability::Znodes, "this operation")?;
            let (path, kind) = (path.as_str().into(), *kind);
            let request = Request::RemoveWatches { path, kind };
            request.validate()?;
            world.ask_client(*client, Input::RemoveLocally(request))?;
        }
        Command::Program { client, action } => {
            gated!("zab", super::program::execute(world, *client, action)?);
        }
        Command::DirectWrite { server } => world.write_directly(id(*server), None)?,
        Command::NamedWrite { server, assignment } => {
            world.write_directly(id(*server), Some(*assignment))?;
        }
        Command::Request { who, name } => world.request(end(*who), name)?,
        Command::Call { client, call } => super::service::execute(world, *client, call)?,
        Command::Client { client, action } => tell_client(world, *client, action)?,
    }
    super::values::note(world, &command);
    Ok(command)
}

/// A server of a resolved command.
fn id(server: ServerRef) -> ServerId {
    server
        .resolve(None)
        .expect("a resolved command names every server by its number")
}

fn ids(servers: &[ServerRef]) -> Vec<ServerId> {
    servers.iter().copied().map(id).collect()
}

/// The server to which a resolved command is sent.
fn asked(via: Option<ServerRef>) -> ServerId {
    id(via.expect("a resolved command says who is asked"))
}

/// An endpoint of a resolved command.
fn end(endpoint: EndpointRef) -> Endpoint {
    endpoint
        .resolve(None)
        .expect("a resolved command names every server by its number")
}

fn bring_all_back(world: &mut World) -> Result<(), sim::Impossible> {
    let servers = || (1..=world.servers()).map(ServerId::new);
    let is_down = |id: &ServerId| world.node(*id).is_some_and(|node| !node.is_up());
    let down: Vec<ServerId> = servers().filter(is_down).collect();
    let is_paused = |id: &ServerId| world.node(*id).is_some_and(sim::Node::is_paused);
    let paused: Vec<ServerId> = servers().filter(is_paused).collect();
    if down.is_empty() && paused.is_empty() {
        return Err(sim::Impossible::NobodyDown);
    }
    for server in down {
        world.restart(server)?;
    }
    for server in paused {
        world.resume(server)?;
    }
    Ok(())
}

fn heal_all(world: &mut World) -> Result<(), sim::Impossible> {
    if !world.network().dropped_kinds().is_empty() {
        world.drop_none();
        if world.network().cuts().next().is_none() {
            return Ok(());
        }
    }
    world.heal_all(None)
}

fn walk(world: &mut World, client: ClientId, path: &str, purpose: Purpose) -> Result<(), Refused> {
    world.check_ability(Ability::Znodes, "this operation")?;
    let root = path.into();
    purpose.first_request(&root).validate()?;
    Ok(world.ask_client(client, Input::Walk(root, purpose))?)
}

/// A running voter other than the leader, if possible one that follows the leader and reaches it.
fn follower(world: &World) -> Result<ServerId, Refused> {
    let leader = leader_of(world).ok_or(NoCluster::NoLeader)?;
    let members = world.configuration_of(leader);
    let is_voter = |id| members.as_ref().is_none_or(|members| members.is_voter(id));
    let running = world
        .nodes()
        .iter()
        .filter(|node| node.is_up() && !node.is_paused());
    let followers = running
        .map(sim::Node::id)
        .filter(|id| *id != leader && is_voter(*id));
    let is_astray = |id: &ServerId| {
        world.network().is_cut((*id).into(), leader.into())
            || super::judge::serves_under(world, *id) != Some(leader)
    };
    followers
        .min_by_key(is_astray)
        .ok_or(sim::Impossible::NoFollower.into())
}

fn change_disk(world: &mut World, server: ServerId, disk: Disk) -> Result<(), sim::Impossible> {
    match disk {
        Disk::Latency(latency) => world.set_disk_latency(server, Some(latency)),
        Disk::Bandwidth(bandwidth) => world.set_disk_bandwidth(server, Some(bandwidth)),
        Disk::Full => world.set_disk_full(server, true),
        Disk::Ok => {
            world.set_disk_full(server, false)?;
            if world.is_disk_bounded(server) {
                world.set_disk_bandwidth(server, None)?;
            }
            world.set_disk_latency(server, None)
        }
    }
}

/// What a link is like from now on: as the cluster's settings say where the command is silent.
fn link_settings(world: &World, quality: Quality) -> LinkSettings {
    let usual = world.settings().link;
    LinkSettings {
        latency: quality
            .latency
            .map_or(usual.latency, |span| (span.least(), span.most())),
        loss_ppm: quality
            .loss
            .map_or(usual.loss_ppm, crate::script::Percent::ppm),
        duplicate_ppm: quality
            .duplicate
            .map_or(usual.duplicate_ppm, crate::script::Percent::ppm),
        reorder_ppm: quality
            .reorder
            .map_or(usual.reorder_ppm, crate::script::Percent::ppm),
        bandwidth: quality.bandwidth.unwrap_or(usual.bandwidth),
    }
}

fn change_link(
    world: &mut World,
    from: ServerId,
    to: ServerId,
    both: bool,
    quality: Quality,
) -> Result<(), sim::Impossible> {
    let link = link_settings(world, quality);
    world.change_links(Some((from, to)), |settings| *settings = link)?;
    if both {
        world.change_links(Some((to, from)), |settings| *settings = link)?;
    }
    Ok(())
}

fn tell_client(world: &mut World, client: ClientId, action: &ClientAction) -> Result<(), Refused> {
    if world.settings().protocol.service().is_some() {
        return Ok(tell_service_client(world, client, action)?);
    }
    match action {
        ClientAction::Open {
            server,
            timeout,
            read_only,
        } => {
            let opening = Opening {
                server: server.map(id),
                timeout: *timeout,
                read_only: *read_only,
                session_of: None,
            };
            world.open_client(client, opening)?;
        }
        ClientAction::Close => world.tell_client(client, Input::Close)?,
        ClientAction::Kill => world.kill_client(client)?,
        ClientAction::Connect { server } => {
            world.tell_client(client, Input::MoveTo(id(*server)))?;
        }
        ClientAction::Servers(servers) => {
            let servers = ids(servers);
            if world.client(client).is_none() {
                world.start_client(client, servers.first().copied(), None)?;
            }
            world.tell_client(client, Input::Servers(servers))?;
        }
        ClientAction::TakeOver { of } => {
            let opening = Opening {
                session_of: Some(*of),
                ..Opening::default()
            };
            world.open_client(client, opening)?;
        }
        ClientAction::Recipe(recipe) => {
            let call = Call::from(recipe);
            Request::exists(&call.path).validate()?;
            world.ask_client(client, Input::Recipe(call))?;
        }
        ClientAction::Release { path } => {
            world.tell_client(client, Input::Release(path.as_str().into()))?;
        }
        ClientAction::Request(operation) => {
            let request = Request::from(operation);
            request.validate()?;
            request.check_size()?;
            world.ask_client(client, Input::Request(request))?;
        }
    }
    Ok(())
}

fn tell_service_client(
    world: &mut World,
    client: ClientId,
    action: &ClientAction,
) -> Result<(), sim::Impossible> {
    let event = match action {
        ClientAction::Open {
            server,
            timeout,
            read_only: false,
        } => return world.start_client(client, server.map(id), *timeout),
        ClientAction::Kill => return world.kill_client(client),
        ClientAction::Close => ClientEvent::Close,
        ClientAction::Connect { server } => ClientEvent::Connect(id(*server)),
        ClientAction::Servers(servers) => ClientEvent::Servers(ids(servers)),
        _ => return world.check_ability(Ability::Znodes, "this operation"),
    };
    world.instruct_client(client, event)
}

/// The warning about a command that is about to start a client whose session timeout is too short for the network.
pub(crate) fn warning(world: &World, command: &Command) -> Option<String> {
    let Command::Client { client, action } = command else {
        return None;
    };
    let settings = world.settings();
    if !settings.protocol.has(Ability::Znodes) {
        return None;
    }
    let timeout = match action {
        ClientAction::Open {
            read_only: true, ..
        } => return None,
        ClientAction::Open { timeout, .. } => *timeout,
        ClientAction::TakeOver { .. } if settings.protocol.traits().logs_session_moves => None,
        ClientAction::TakeOver { .. } => return None,
        _ if world.client(*client).is_none() => None,
        _ => return None,
    };
    let timeout = timeout.unwrap_or(settings.session_timeout);
    Some(world.check_patience(*client, timeout).err()?.to_string())
}
