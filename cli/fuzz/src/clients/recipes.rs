//! Clients that follow recipes in a random run, beside those that ask for whatever there is.

use quorumscope_core::client::State;
use quorumscope_core::client::recipes::{Kind, Progress, Running};
use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::script::{ClientAction, Command, Operation, Recipe};
use quorumscope_core::sim::World;
use quorumscope_core::time::Duration;

use super::strangers;
use crate::dice::{Beside, Dice};

/// Which clients follow recipes: the others are busy with other things.
const FIRST: u64 = 3;
const CLIENTS: u64 = 4;

pub(crate) type Place = (&'static str, &'static [Kind]);

/// What recipes are about, and those that go together there. Only strangers touch these znodes besides.
const PLACES: [Place; 12] = [
    ("/r/lock", &[Kind::Lock, Kind::Lock, Kind::RevocableLock]),
    ("/r/lead", &[Kind::Election]),
    ("/r/door", &[Kind::SimpleLock]),
    (
        "/r/table",
        &[
            Kind::ReadLock,
            Kind::WriteLock,
            Kind::RevocableReadLock,
            Kind::RevocableWriteLock,
        ],
    ),
    (
        "/r/jobs",
        &[
            Kind::Produce,
            Kind::Produce,
            Kind::Consume,
            Kind::ConsumeUrgent,
        ],
    ),
    ("/r/choice", &[Kind::Consensus]),
    ("/r/group", &[Kind::Group]),
    ("/r/rounds", &[Kind::DoubleBarrier]),
    ("/r/tx", &[Kind::Coordinate, Kind::Vote, Kind::Vote]),
    ("/r/settings", &[Kind::Publish, Kind::Follow]),
    // These recipes only read, so they watch znodes that other recipes change.
    ("/r/settings/part-1", &[Kind::Configuration, Kind::Cache]),
    ("/r/door/lock", &[Kind::Barrier]),
];

/// How many recipes a client follows at a time.
const AT_ONCE: usize = 3;

/// The clients of a run that follow recipes, with dice of their own: runs without them are what they
/// would be if there were no recipes at all.
pub(crate) struct Followers {
    dice: Dice,
    /// How often, of a hundred, an act of clients is theirs.
    share: u64,
    /// Half of the acts are about this place, so that clients meet there and use it again.
    favourite: Place,
    /// The dice of strangers, if the run has any.
    strangers: Option<Dice>,
}

impl Followers {
    /// One run of four has them, and half of those have strangers.
    pub(crate) fn new(seed: u64) -> Self {
        let mut dice = Dice::new(!seed);
        let share = dice.weighted(&[(75, 0), (10, 15), (15, 50)]);
        let favourite = dice.one(&PLACES[..PLACES.len() - 2]);
        let mut strangers = Beside::Strangers.dice(seed);
        Self {
            dice,
            share,
            favourite,
            strangers: strangers.percent(50).then_some(strangers),
        }
    }

    /// Their next act, if the next act is theirs.
    pub(crate) fn act(&mut self, world: &World) -> Option<Command> {
        if self.share == 0 || !self.dice.percent(self.share) {
            return None;
        }
        let dice = &mut self.dice;
        let place = FIRST + dice.below(CLIENTS);
        let client = ClientId::from_position(place as usize)?;
        let mut action = action(world, client, self.favourite, dice);
        if let (ClientAction::Recipe(_), Some(dice)) = (&action, &mut self.strangers)
            && dice.percent(60)
        {
            action = strangers::act(world, client, dice);
        }
        Some(Command::Client { client, action })
    }
}

fn action(world: &World, client: ClientId, favourite: Place, dice: &mut Dice) -> ClientAction {
    let servers = u64::from(world.servers());
    let server = ServerId::new(1 + dice.below(servers) as u16).into();
    let is_over = world
        .client(client)
        .is_none_or(|node| node.is_killed() || node.process().state().is_over());
    if is_over {
        return ClientAction::Open {
            server: dice.percent(50).then_some(server),
            timeout: dice
                .percent(60)
                .then(|| Duration::from_millis(200 + dice.below(800))),
            read_only: false,
        };
    }
    // A move is hardest on a recipe while its request is in flight.
    let is_busy = world.client(client).is_some_and(|node| {
        node.process().state() == State::Connected && node.process().waiting() > 0
    });
    if is_busy && dice.percent(30) {
        return ClientAction::Connect { server };
    }
    let place = if dice.percent(50) {
        favourite
    } else {
        dice.one(&PLACES)
    };
    match dice.below(100) {
        0..4 => ClientAction::Kill,
        4..6 => ClientAction::Close,
        6..14 => ClientAction::Connect { server },
        14..20 => wish(world, dice).unwrap_or(ClientAction::Connect { server }),
        20..50 => ClientAction::Release {
            path: place.0.to_owned(),
        },
        _ => begin(world, client, place, dice),
    }
}

/// Another recipe; or one lets go, if the client follows enough of them.
pub(crate) fn begin(
    world: &World,
    client: ClientId,
    (path, kinds): Place,
    dice: &mut Dice,
) -> ClientAction {
    let kind = dice.one(kinds);
    let path = path.to_owned();
    let goes_on = |it: &&Running| !matches!(it.progress(), Progress::Done | Progress::Failed(_));
    let node = world.client(client);
    let at_once = node.map_or(0, |node| node.process().recipes().filter(goes_on).count());
    if at_once >= AT_ONCE {
        return ClientAction::Release { path };
    }
    let number = match kind {
        Kind::DoubleBarrier | Kind::Coordinate => Some(2),
        Kind::Vote => Some(1 + dice.below(2) as u32),
        Kind::Produce => dice.percent(50).then(|| dice.below(10) as u32),
        _ => None,
    };
    let data = match kind {
        Kind::Vote => dice.one(&["commit", "commit", "abort"]).to_owned(),
        _ => dice.below(1_000).to_string(),
    };
    ClientAction::Recipe(Recipe {
        kind,
        path,
        data: kind.takes_data().then_some(data),
        number,
    })
}

/// Somebody writes into the znode of one who holds a lock that it wants it.
fn wish(world: &World, dice: &mut Dice) -> Option<ClientAction> {
    let all = world
        .clients()
        .flat_map(|(_, node)| node.process().recipes());
    let holders = all.filter(|it| it.progress() == Progress::Holds);
    let places: Vec<String> = holders
        .filter_map(|it| Some(format!("{}/{}", it.call().path, it.own()?)))
        .collect();
    if places.is_empty() {
        return None;
    }
    let path = places[dice.below(places.len() as u64) as usize].clone();
    Some(ClientAction::Request(Operation::Set {
        path,
        data: Some("unlock".to_owned()),
        version: None,
    }))
}

#[cfg(test)]
mod tests {
    use quorumscope_core::history::Player;

    use super::*;

    #[test]
    fn every_recipe_of_the_language_is_begun() {
        let (player, mut dice) = (Player::open("servers 3").unwrap(), Dice::new(0));
        let client = ClientId::from_letter('A').unwrap();
        let mut missing: Vec<_> = Kind::ALL.map(Kind::name).into();
        for place in PLACES.repeat(50) {
            if let ClientAction::Recipe(recipe) = begin(player.world(), client, place, &mut dice) {
                missing.retain(|name| !recipe.to_string().starts_with(&format!("{name} ")));
            }
        }
        assert_eq!(missing, [""; 0]);
    }
}
