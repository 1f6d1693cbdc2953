//! Invariants, evaluated after every event.
//!
//! A [`Monitor`] looks at a world from outside: it compares what the servers hold with what it has
//! seen before, and takes no server's word for anything. One property a file, each with its
//! source. What an invariant does per event may not grow with the length of the run, and its state
//! is shared between clones, because a recording keeps a monitor with every keyframe.
//!
//! | file | what it is |
//! |---|---|
//! | `raft`, `zab` | what must hold where servers run one of these protocols, one property a file |
//! | `service` | what the service promises, whichever protocol carries it |
//! | `clients` | the history of ZooKeeper's clients, and what they may expect of answers, of events and of each other |
//! | `services` | lets the invariants of other services look; they stand in the folder of their service |
//! | `systems` | lets the invariants of small systems look; they stand in the folder of their system |
//! | `glance` | what an invariant of ZooKeeper's service may look at |
//! | `linearizability` | the search for an order of operations; each service supplies a model |
//! | `damage` | the visible harm that follows a violation of Raft, such as a lost write |
//! | `doubt` | why a property is not decided |
//! | `lost` | which properties are violated without each rule that can be switched off |

mod clients;
mod damage;
mod doubt;
mod glance;
pub(crate) mod linearizability;
mod lost;
pub(crate) mod paxos;
pub(crate) mod raft;
mod service;
pub(crate) mod services;
mod systems;
#[cfg(test)]
mod tests;
mod zab;

use crate::contract::gated;
use crate::contract::{Memory, System};
use crate::explain::Clash;
pub use crate::explain::Property;
use crate::ids::{EventId, ServerId, Zxid};
use crate::machine::Protocol;
use crate::raft::Index;
use crate::sim::{World, ZooKeeperOnRaft};
use crate::time::Time;

use clients::linearizability::Linearizability;
use clients::notices::{Heard, Notices};
use clients::recipes::{Recipes, Scene};
use clients::{
    ExpectedEvents, FifoClientOrder, LinearizableWrites, LockHolders, MonotonicReads, OneDecision,
    QueueElements, RecipeDuplicates, RecipeOrphans, SyncThenRead, WatchBeforeState,
};
use glance::{Answer, Glance, Past};
use service::expiries::{Expiries, Stage};
use service::{
    AcknowledgedWrites, ConfigZnode, EphemeralOwners, ExactlyOnce, ExpiryNeedsMajority,
    FailedWrites, MovedSessions, SequentialNames, SessionTimeouts, TimelyDisconnects,
    TimelyRemovals,
};
use zab::{
    Agreement, CommittedLogDurability, GlobalPrimaryOrder, Integrity, LeaderLogCompleteness,
    Leadership, LegalMessages, LocalPrimaryOrder, LogOrder, PrefixConsistency, PrimaryIntegrity,
    TotalOrder, ZabGlance, ZabOutline, ZabPast,
};

pub use clients::history::{Call, CallId, Ending, History, REMEMBERED_CALLS, Told};
pub use clients::verdict::Verdict;
pub(crate) use damage::{Damage, DamageKind, Item};
pub use doubt::Doubt;
pub use lost::lost_without;
pub(crate) use service::TimingGap;

/// A property that did not hold: two facts that cannot both be.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Violation {
    /// The invariant's name in the command language.
    pub invariant: &'static str,
    /// When it was seen.
    pub time: Time,
    /// At which event.
    pub event: EventId,
    /// The clash in one sentence, without its full stop.
    pub what: String,
    /// The two facts that clash, each with the server that it was seen at.
    pub facts: [(ServerId, String); 2],
}

/// The first violation of each invariant, in the order in which they were seen.
#[derive(Clone, Debug, Default)]
pub(crate) struct Violations(Vec<Violation>, Lapses, Unseen, Vec<Damage>);

/// The properties whose checks have missed committed entries, each with the event at which that first happened.
type Unseen = Vec<(&'static str, EventId)>;

/// The first time that each assumption of a proof was unmet. That harms nobody by itself, so it halts no run.
type Lapses = Vec<Violation>;

impl Violations {
    pub(crate) fn holds(&self, invariant: &str) -> bool {
        self.0.iter().all(|it| it.invariant != invariant)
    }

    pub(crate) fn lapses(&self) -> &[Violation] {
        &self.1
    }

    #[cold]
    pub(crate) fn add(&mut self, world: &World, invariant: &'static str, clash: Clash) {
        add_first(&mut self.0, world, invariant, clash);
    }

    pub(crate) fn add_lapse(&mut self, world: &World, assumption: &'static str, clash: Clash) {
        add_first(&mut self.1, world, assumption, clash);
    }
}

fn add_first(list: &mut Vec<Violation>, world: &World, invariant: &'static str, clash: Clash) {
    if list.iter().all(|known| known.invariant != invariant) {
        list.push(Violation {
            invariant,
            time: world.now(),
            event: world.event(),
            what: clash.what,
            facts: clash.facts,
        });
    }
}

/// What was seen of a run, of which one is empty: servers run one protocol.
#[derive(Clone, Copy, Debug)]
struct Pasts<'a> {
    raft: &'a Past,
    zab: &'a ZabPast,
}

impl Pasts<'_> {
    /// Whether a write may have been applied at this place without being looked at.
    fn never_saw(self, world: &World, zxid: Zxid) -> bool {
        if world.settings().protocol.runs_raft() {
            self.raft.never_saw(Index::new(zxid.number()))
        } else {
            self.zab.never_saw(zxid)
        }
    }
}

/// One invariant.
trait Invariant {
    /// What it is.
    const PROPERTY: Property;

    /// Looks at what an event changed at a server.
    fn check(&mut self, _glance: &Glance<'_>) -> Result<(), Clash> {
        Ok(())
    }

    /// The same, at a server that runs Zab.
    fn check_zab(&mut self, _glance: &ZabGlance<'_>) -> Result<(), Clash> {
        Ok(())
    }

    /// Hears that the expiry of a session was proposed or committed.
    fn follow_expiry(&mut self, _world: &World, _stage: &Stage) -> Result<(), Clash> {
        Ok(())
    }

    /// Hears that a client was told that a write is done.
    fn hear(&mut self, _answer: &Answer<'_>) -> Result<(), Clash> {
        Ok(())
    }

    /// Hears of an event that a client was told of.
    fn notice(&mut self, _heard: &Heard) -> Result<(), Clash> {
        Ok(())
    }

    /// Holds the answer to an operation against what the server has.
    fn witness(&mut self, _world: &World, _call: &Call) -> Result<(), Clash> {
        Ok(())
    }

    /// Judges an operation that has been answered.
    fn judge(&mut self, _history: &History, _call: &Call) -> Result<(), Clash> {
        Ok(())
    }

    /// Looks at what clients that follow recipes have and have found.
    fn attend(&mut self, _scene: &Scene<'_>) -> Result<(), Clash> {
        Ok(())
    }

    /// Judges the whole run at its end.
    fn conclude(
        &mut self,
        _world: &World,
        _history: &History,
        _pasts: Pasts<'_>,
    ) -> Result<(), Clash> {
        Ok(())
    }
}

/// What an invariant is about.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum About {
    /// How servers that run Zab agree.
    Zab,
    /// What either protocol owes to clients.
    Both,
}

impl About {
    const fn concerns(self, protocol: Protocol) -> bool {
        match protocol {
            Protocol::Raft => matches!(self, Self::Both),
            Protocol::Zab => matches!(self, Self::Zab | Self::Both),
            Protocol::Of(_) => false,
        }
    }
}

/// Names the invariants, each once, in the order in which lamps show them: most come before what
/// follows from them.
macro_rules! invariants {
    ($($about:ident $field:ident: $Invariant:ident,)*) => {
        /// One of each.
        #[derive(Clone, Debug, Default)]
        struct Invariants {
            $($field: $Invariant,)*
        }

        const PROPERTIES: [(About, Property); [$(stringify!($field)),*].len()] =
            [$((About::$about, $Invariant::PROPERTY)),*];

        impl Invariants {
            /// Lets every invariant that has held so far look at what an event changed.
            fn check(&mut self, glance: &Glance<'_>, violations: &mut Violations) {
                $(let name = $Invariant::PROPERTY.name;
                if violations.holds(name) && let Err(clash) = self.$field.check(glance) {
                    violations.add(glance.world, name, clash);
                })*
            }
        }

        impl Monitor {
            /// The same, of a server that runs Zab.
            fn check_zab(&mut self, glance: &ZabGlance<'_>) {
                $(if self.holds($Invariant::PROPERTY.name) {
                    let outcome = self.invariants.$field.check_zab(glance);
                    self.note::<$Invariant>(glance.world, outcome);
                })*
            }

            /// Lets every invariant that has held so far hear how far some expiries have come.
            fn follow_expiries(&mut self, world: &World, stages: &[Stage]) {
                for stage in stages {
                    $(if self.holds($Invariant::PROPERTY.name) {
                        let outcome = self.invariants.$field.follow_expiry(world, stage);
                        self.note::<$Invariant>(world, outcome);
                    })*
                }
            }

            /// Lets every invariant that has held so far hear what a client was told.
            fn hear(&mut self, answer: &Answer<'_>) {
                $(if self.holds($Invariant::PROPERTY.name) {
                    let outcome = self.invariants.$field.hear(answer);
                    self.note::<$Invariant>(answer.world, outcome);
                })*
            }

            /// Lets every invariant that has held so far hear of an event.
            fn notice(&mut self, world: &World, heard: &Heard) {
                $(if self.holds($Invariant::PROPERTY.name) {
                    let outcome = self.invariants.$field.notice(heard);
                    self.note::<$Invariant>(world, outcome);
                })*
            }

            /// Lets every invariant that has held so far look at who has answered an operation.
            fn witness(&mut self, world: &World, call: &Call) {
                $(if self.holds($Invariant::PROPERTY.name) {
                    let outcome = self.invariants.$field.witness(world, call);
                    if outcome.is_err() {
                        self.history.condemn(call.id, $Invariant::PROPERTY.name);
                    }
                    self.note::<$Invariant>(world, outcome);
                })*
            }

            /// Lets every invariant that has held so far judge an operation.
            fn judge(&mut self, world: &World, call: &Call) {
                $(if self.holds($Invariant::PROPERTY.name) {
                    let outcome = self.invariants.$field.judge(&self.history, call);
                    if outcome.is_err() {
                        self.history.condemn(call.id, $Invariant::PROPERTY.name);
                    }
                    self.note::<$Invariant>(world, outcome);
                })*
            }

            /// Lets every invariant that has held so far look at recipes.
            fn attend(&mut self, world: &World, scene: &Scene<'_>) {
                $(if self.holds($Invariant::PROPERTY.name) {
                    let outcome = self.invariants.$field.attend(scene);
                    self.note::<$Invariant>(world, outcome);
                })*
            }

            /// The run ends here: judges what can only be judged as a whole. The violations that
            /// it finds are added to [`Monitor::violations`]; whether there are any.
            pub fn at_end(&mut self, world: &World) -> bool {
                let known = self.violations.0.len();
                $(if self.holds($Invariant::PROPERTY.name) {
                    let pasts = Pasts {
                        raft: &self.raft.past,
                        zab: &self.zab_past,
                    };
                    let outcome = self.invariants.$field.conclude(world, &self.history, pasts);
                    self.note::<$Invariant>(world, outcome);
                })*
                self.violations.0.len() > known
            }
        }
    };
}
invariants! {
    Zab leadership: Leadership,
    Zab integrity: Integrity,
    Zab agreement: Agreement,
    Zab total_order: TotalOrder,
    Zab local_primary_order: LocalPrimaryOrder,
    Zab global_primary_order: GlobalPrimaryOrder,
    Zab primary_integrity: PrimaryIntegrity,
    Zab leader_log_completeness: LeaderLogCompleteness,
    Zab committed_log_durability: CommittedLogDurability,
    Zab log_order: LogOrder,
    Zab prefix_consistency: PrefixConsistency,
    Zab legal_messages: LegalMessages,
    Both exactly_once: ExactlyOnce,
    Both ephemeral_owners: EphemeralOwners,
    Both session_timeouts: SessionTimeouts,
    Both expiry_needs_majority: ExpiryNeedsMajority,
    Both timely_disconnects: TimelyDisconnects,
    Both timely_removals: TimelyRemovals,
    Both moved_sessions: MovedSessions,
    Both failed_writes: FailedWrites,
    Both sequential_names: SequentialNames,
    Both config_znode: ConfigZnode,
    Both acknowledged_writes: AcknowledgedWrites,
    Both watch_before_state: WatchBeforeState,
    Both expected_events: ExpectedEvents,
    Both linearizable_writes: LinearizableWrites,
    Both fifo_client_order: FifoClientOrder,
    Both monotonic_reads: MonotonicReads,
    Both sync_then_read: SyncThenRead,
    Both lock_holders: LockHolders,
    Both queue_elements: QueueElements,
    Both one_decision: OneDecision,
    Both recipe_orphans: RecipeOrphans,
    Both recipe_duplicates: RecipeDuplicates,
    Both linearizability: Linearizability,
}

/// Everything that watches a run. `zab_outlines` says what each server was like when it was last looked
/// at, `history` what each client asked and was told; an invariant that was violated is not asked
/// again.
#[derive(Clone, Debug)]
pub struct Monitor {
    raft: raft::Checker<ZooKeeperOnRaft>,
    zab_outlines: Vec<ZabOutline>,
    history: History,
    expiries: Expiries,
    notices: Notices,
    recipes: Recipes,
    zab_past: ZabPast,
    violations: Violations,
    /// What the invariants of a small system remember.
    memory: Option<Memory>,
    /// The invariants of a service other than ZooKeeper.
    service: Option<Box<dyn services::ServiceChecker>>,
    invariants: Invariants,
}

impl Monitor {
    /// The invariants that are looked at where servers run a protocol, in the order in which lamps
    /// show them.
    pub fn properties(protocol: Protocol) -> impl Iterator<Item = &'static Property> {
        let concerns = move |(about, _): &&(About, Property)| about.concerns(protocol);
        let concerned = PROPERTIES.iter().filter(concerns);
        let of_system = protocol.system().map_or_else(Vec::new, System::properties);
        let of_raft = if protocol.runs_raft() {
            raft::PROPERTIES
        } else {
            &[]
        };
        of_raft
            .iter()
            .chain(concerned.map(|(_, property)| property))
            .chain(of_system)
            .chain(
                services::of(protocol)
                    .into_iter()
                    .flat_map(|it| it.properties),
            )
    }

    /// Every invariant, and the protocol that alone it is about, if it is about one.
    pub fn every_property() -> impl Iterator<Item = (&'static Property, Option<Protocol>)> {
        let of_systems = System::ALL.iter().flat_map(|system| {
            let own = Some(Protocol::Of(*system));
            system.properties().into_iter().map(move |it| (it, own))
        });
        let of_service = PROPERTIES.iter().map(|(about, property)| {
            let own = match about {
                About::Zab => Some(Protocol::Zab),
                About::Both => None,
            };
            (property, own)
        });
        let of_raft = raft::PROPERTIES.iter().map(|it| (it, Some(Protocol::Raft)));
        let of_others = services::all().flat_map(|(protocol, service)| {
            let properties = service.properties.iter();
            properties.map(move |it| (it, Some(protocol)))
        });
        of_raft.chain(of_service).chain(of_systems).chain(of_others)
    }

    /// A monitor that watches a world from here on.
    pub fn new(world: &World) -> Self {
        let mut monitor = Self {
            raft: raft::Checker::default(),
            zab_outlines: vec![ZabOutline::default(); world.nodes().len()],
            history: History::new(world),
            expiries: Expiries::default(),
            notices: Notices::default(),
            recipes: Recipes::default(),
            zab_past: ZabPast::default(),
            violations: Violations::default(),
            memory: None,
            service: services::of(world.settings().protocol).map(|it| (it.checker)()),
            invariants: Invariants::default(),
        };
        monitor.notices.follow(world, &monitor.history);
        for node in world.nodes() {
            monitor.look_at(world, node.id(), Some(Index::new(1)));
        }
        monitor
    }

    /// Looks at the world after an event. The violations that it finds are added to
    /// [`Monitor::violations`]; whether there are any.
    pub fn after_event(&mut self, world: &World) -> bool {
        let known = self.violations.0.len();
        match world.touched() {
            Some(touched) => self.look_at(world, touched.server, touched.log_from),
            None => self.listen(world),
        }
        self.follow_sessions(world);
        self.violations.0.len() > known
    }

    /// Looks at the world after a command, which may have changed every server, and the log of the
    /// one it touched last.
    pub fn after_command(&mut self, world: &World) -> bool {
        let known = self.violations.0.len();
        let touched = world.touched();
        for node in world.nodes() {
            let written = touched.filter(|touched| touched.server == node.id());
            self.look_at(
                world,
                node.id(),
                written.and_then(|touched| touched.log_from),
            );
        }
        self.listen(world);
        self.follow_sessions(world);
        self.violations.0.len() > known
    }

    fn follow_sessions(&mut self, world: &World) {
        if world.clients().next().is_none() {
            return;
        }
        self.invariants.session_timeouts.follow(world);
        self.invariants.expiry_needs_majority.follow(world);
        if self.invariants.timely_disconnects.has_believers() {
            let outcome = self.invariants.timely_disconnects.follow(world);
            self.note::<TimelyDisconnects>(world, outcome);
        }
        if self.invariants.timely_removals.is_due(world) {
            let outcome = self.invariants.timely_removals.look(world);
            self.note::<TimelyRemovals>(world, outcome);
        }
    }

    /// Objects to an answer that has overtaken an event. Without the rule `event_before_reply`, the event follows right
    /// behind the answer, and is reported when it comes.
    fn follow_watches(&mut self, world: &World, call: &Call) {
        let name = WatchBeforeState::PROPERTY.name;
        if self.holds(name) && world.settings().service_rules.event_before_reply {
            let outcome = (self.invariants.watch_before_state).follow(&self.history, call);
            if outcome.is_err() {
                self.history.condemn(call.id, name);
            }
            self.note::<WatchBeforeState>(world, outcome);
        }
    }

    fn look_at(&mut self, world: &World, server: ServerId, log_from: Option<Index>) {
        if let Some(service) = &mut self.service {
            return service.look_at(world, server, log_from, &mut self.violations);
        }
        self.note::<FifoClientOrder>(world, FifoClientOrder::check_skipped(world));
        // A state may be applied long after what it is made of was committed.
        if !self.recipes.is_empty()
            && let Some(server) = world.server(server)
        {
            self.recipes.take_in(server);
        }
        match world.settings().protocol {
            Protocol::Raft => {}
            Protocol::Zab => return gated!("zab", self.look_at_zab(world, server)),
            Protocol::Of(system) => return self.look_at_system(world, system),
        }
        if let Some(glance) = self
            .raft
            .check(world, server, log_from, &mut self.violations)
        {
            self.invariants.check(&glance, &mut self.violations);
            let stages = self.expiries.follow(&glance);
            self.follow_expiries(world, &stages);
        }
    }

    fn look_at_zab(&mut self, world: &World, server: ServerId) {
        let Some(now) = ZabOutline::of(world, server) else {
            return;
        };
        if self.zab_outlines.len() <= server.position() {
            let servers = world.nodes().len();
            self.zab_outlines.resize(servers, ZabOutline::default());
        }
        let known = &mut self.zab_outlines[server.position()];
        if *known == now {
            return;
        }
        let before = std::mem::replace(known, now);
        let mut past = std::mem::take(&mut self.zab_past);
        let glance = ZabGlance {
            world,
            past: &past,
            server,
            before,
            now,
        };
        self.check_zab(&glance);
        let stages = self.expiries.follow_zab(&glance);
        self.follow_expiries(world, &stages);
        let seen = past.seen_in(&glance);
        past.take_in(seen);
        self.zab_past = past;
    }

    /// Hears what clients were told, if any was told anything.
    fn listen(&mut self, world: &World) {
        if let Some(service) = &mut self.service {
            return service.listen(world, &mut self.violations);
        }
        if let Protocol::Of(system) = world.settings().protocol {
            return self.look_at_system(world, system);
        }
        for id in self.history.follow(world) {
            let Some(call) = self.history.call(id).cloned() else {
                continue;
            };
            self.follow_watches(world, &call);
            if call.reply().is_none() {
                continue;
            }
            let past = std::mem::take(&mut self.raft.past);
            let zab_past = std::mem::take(&mut self.zab_past);
            let pasts = Pasts {
                raft: &past,
                zab: &zab_past,
            };
            if let Some(answer) = Answer::of(world, pasts, &call) {
                if pasts.never_saw(world, answer.zxid) {
                    self.violations
                        .add_unseen(world, &[AcknowledgedWrites::PROPERTY]);
                } else {
                    self.hear(&answer);
                }
            }
            (self.raft.past, self.zab_past) = (past, zab_past);
            self.witness(world, &call);
            self.judge(world, &call);
        }
        for heard in self.notices.follow(world, &self.history) {
            self.notice(world, &heard);
        }
        if let Some(before) = self.recipes.follow(world) {
            let (recipes, history) = (self.recipes.clone(), self.history.clone());
            if let Some(scene) = recipes.scene(&before, world, &history) {
                self.attend(world, &scene);
            }
        }
    }

    fn note<I: Invariant>(&mut self, world: &World, outcome: Result<(), Clash>) {
        if let Err(clash) = outcome {
            self.violations.add(world, I::PROPERTY.name, clash);
        }
    }

    /// What clients asked and were told.
    pub fn history(&self) -> &History {
        &self.history
    }

    /// What was violated so far, each invariant once, in the order in which it was seen.
    pub fn violations(&self) -> &[Violation] {
        &self.violations.0
    }

    /// Whether an invariant has held so far.
    pub fn holds(&self, name: &str) -> bool {
        self.violations.holds(name)
    }

    /// The assumptions of a proof that have been unmet.
    pub(crate) fn lapses(&self) -> &[Violation] {
        self.violations.lapses()
    }

    /// The first time that an invariant was violated, or an assumption unmet.
    pub(crate) fn first_breach(&self, name: &str) -> Option<&Violation> {
        let mut all = self.lapses().iter().chain(self.violations());
        all.find(|breach| breach.invariant == name)
    }
}

/// How many voters hold a committed entry that is in danger: `only 1 of 3 voters`.
fn too_few_voters(holders: usize, voters: usize) -> String {
    match holders {
        0 => "none of the voters".to_owned(),
        _ => format!("only {holders} of {voters} voters"),
    }
}
