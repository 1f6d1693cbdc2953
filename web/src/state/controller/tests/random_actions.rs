//! Seeded sequences of actions, as a restless reader would make them.

use quorumscope_core::history::{Player, Restorer};
use quorumscope_core::ids::ServerId;
use quorumscope_core::random::{Bits, Random, Stream};
use quorumscope_core::script::Protocol;
use quorumscope_core::time::Time;
use quorumscope_sample as sample;

use super::page::Page;
use crate::browser::fake::{WINDOW, Window};
use crate::input::intent::{Intent, Target};
use crate::menus::examples;
use crate::state::action::{Action, Favourite, Request, Tab};
use crate::state::draft::Draft;
use crate::state::inside::Wish;
use crate::state::lecture;
use crate::state::library::record::{self, Record};
use crate::state::scenarios::SCENARIOS;

const PROTOCOLS: [&str; 4] = ["raft", "zab", "etcd", "chubby"];

struct Dice(Random);

impl Dice {
    fn below(&mut self, bound: u64) -> u64 {
        Bits(self.0.draw()).below(bound)
    }

    fn pick<T>(&mut self, choices: impl IntoIterator<Item = T>) -> Option<T> {
        let mut choices: Vec<T> = choices.into_iter().collect();
        let place = self.below(choices.len().max(1) as u64) as usize;
        (!choices.is_empty()).then(|| choices.swap_remove(place))
    }
}

fn target(page: &Page, dice: &mut Dice) -> Option<Target> {
    let view = &page.screen.view;
    let server = dice.pick(&view.servers)?;
    match dice.below(6) {
        0 => Some(Target::Client(dice.pick(&view.clients)?.id)),
        1 => dice
            .pick(&view.links)
            .map(|link| Target::Link(link.a, link.b)),
        2 => Some(Target::Message(dice.pick(&view.messages)?.id)),
        3 => Some(Target::Entry {
            server: server.id,
            index: dice.pick(&server.log)?.index,
        }),
        _ => Some(Target::Server(server.id)),
    }
}

/// An action that changes the cluster, out of those that the page offers.
fn cluster_action(page: &Page, dice: &mut Dice) -> Option<Action> {
    let shown = &page.screen.snapshot;
    Some(match dice.below(6) {
        0 => Action::Do(dice.pick([
            Favourite::Write,
            Favourite::RestartLeader,
            Favourite::BringBack,
        ])?),
        1 => Action::Try(
            dice.pick(&shown.suggestions)?
                .line
                .lines()
                .map(str::to_owned)
                .collect(),
        ),
        2 => Action::Try(dice.pick(&shown.sides.usual)?.lines.clone()),
        3 => Action::Intent(Intent::Run(
            dice.pick(shown.menu.iter().chain(&shown.offers))?
                .line
                .clone(),
        )),
        4 => {
            let line = dice.pick([
                "create /a 1",
                "get -w /a",
                "set /a 2",
                "put a 1",
                "nonsense",
            ])?;
            Action::TypeAs(dice.pick(&page.screen.view.clients)?.id, line.to_owned())
        }
        _ => Action::Try(dice.pick(shown.acts.iter())?.lines.clone().ok()?),
    })
}

/// An action that moves in time or among branches.
fn history_action(page: &Page, dice: &mut Dice) -> Option<Action> {
    let shown = &page.screen.snapshot;
    let branch = dice.pick(&shown.branches)?.id;
    let instant = Time::from_micros(dice.below(shown.end.as_micros() + 1));
    let servers = (3 + dice.below(4)).to_string();
    dice.pick([
        Action::Toggle,
        Action::Step,
        Action::StepBack,
        // At the end of an idle run, the search for a key moment simulates half an hour.
        if shown.live {
            Action::Step
        } else {
            Action::NextTurn
        },
        Action::PreviousTurn,
        Action::NextNote,
        Action::Answer(0),
        Action::Seek(instant),
        Action::Live,
        Action::Branch,
        Action::Switch(branch),
        Action::CompareWith(branch),
        Action::Undo(None),
        Action::Runs(Request::Redo),
        Action::Set("servers", servers),
        Action::Inside(Wish::Back),
        Action::Inside(Wish::On(None)),
    ])
}

/// An action that changes only what is shown.
fn desk_action(page: &Page, dice: &mut Dice) -> Option<Action> {
    let (target, is_on) = (target(page, dice)?, dice.below(2) == 0);
    let episode = dice.pick(page.screen.snapshot.episodes.iter());
    let follow = episode.map(|episode| Action::Follow(episode.subject, episode.row.line.event));
    let (tab, pane) = (dice.pick(Tab::ALL)?, dice.pick(page.screen.tabs.clone()));
    let (x, y) = (0.0, 0.0);
    let actions = [
        Action::Intent(Intent::Select(target.clone())),
        Action::Intent(Intent::Hover(Some(target.clone()))),
        Action::Intent(Intent::Menu {
            target: target.clone(),
            x,
            y,
        }),
        Action::Intent(Intent::Step(dice.below(4) as usize)),
        Action::Inspect(target),
        Action::Close,
        Action::Show(tab),
        Action::Pane(pane),
        Action::ShowClients(is_on),
        Action::Side(is_on),
        Action::Beside(is_on),
        Action::Tree(Some(ServerId::new(1))),
        Action::EveryEvent,
        Action::Share,
        Action::Settings(None),
        Action::EditState(is_on),
        Action::Present(if is_on {
            lecture::Wish::Enter
        } else {
            lecture::Wish::Leave
        }),
    ];
    dice.pick(actions.into_iter().chain(follow))
}

/// An action that puts another run in the place of this one.
fn run_action(page: &mut Page, dice: &mut Dice) -> Option<Action> {
    Some(match dice.below(6) {
        0 => Action::Runs(Request::New),
        1 => Action::Scenario(dice.pick(SCENARIOS)?),
        2 => Action::Example(dice.pick(examples::of(page.screen.view.protocol))?.name),
        3 => Action::Runs(Request::Open(dice.pick(page.model.recent_runs())?.id)),
        4 => Action::Vary(
            Draft::of(&page.model.script()).with_named("seed", dice.below(9).to_string())?,
        ),
        _ => {
            let wanted = dice.pick(PROTOCOLS)?;
            Action::Protocol(Protocol::NAMES.iter().find(|(name, _)| *name == wanted)?.1)
        }
    })
}

/// The commands of each branch of a run.
fn branches(player: &Player) -> Vec<String> {
    let commands = |branch| {
        let mut player = player.clone();
        player.switch(branch).unwrap();
        format!("{} {:?}", player.header().protocol, player.commands())
    };
    let all = player.branches().into_iter();
    all.map(|branch| commands(branch.id)).collect()
}

/// The branches of the run on the screen, and of each run that the browser has stored.
fn reachable(page: &Page) -> Vec<String> {
    let library = &page.model.keeping.as_ref().unwrap().library;
    let mut all = branches(page.model.player());
    for entry in library.entries() {
        let record: Record = record::read(&library.recent(&entry.id).unwrap()).unwrap();
        let mut restorer = Restorer::new(record.run).unwrap();
        while !restorer.advance(u32::MAX) {}
        all.extend(branches(&restorer.finish().0));
    }
    all
}

/// Undoes the last action and redoes it. Returns whether there was one to undo.
fn undo_and_redo(page: &mut Page) -> bool {
    let state = |page: &Page| {
        let player = page.model.player();
        (
            page.model.current_branch(),
            page.now(),
            player.world().digest(),
            player.commands().to_vec(),
        )
    };
    let before = state(page);
    page.act(Action::Undo(None));
    let is_undone = page.model.current_branch() != before.0;
    if is_undone {
        page.act(Action::Runs(Request::Redo));
    }
    assert_eq!(state(page), before);
    is_undone
}

#[test]
fn random_actions_never_panic_undo_is_redone_and_no_run_with_actions_disappears() {
    let (mut undone, mut replaced) = (0, 0);
    for seed in 0..sample::size(4, 100) {
        WINDOW.set(Window::default());
        let mut dice = Dice(Random::new(seed, Stream::Workload));
        let protocol = PROTOCOLS[seed as usize % PROTOCOLS.len()];
        let mut page = Page::at(&format!("?paused&seed={seed}&protocol={protocol}"));
        page.advance(600);
        for _ in 0..60 {
            let action = match dice.below(10) {
                0..4 => cluster_action(&page, &mut dice),
                4..6 => history_action(&page, &mut dice),
                6 => run_action(&mut page, &mut dice),
                _ => desk_action(&page, &mut dice),
            };
            let Some(action) = action else { continue };
            println!(
                "seed {seed}, {}: {:.150}",
                page.now(),
                format!("{action:?}")
            );
            let (run, old) = (page.model.number(), page.model.player().clone());
            page.act(action);
            if page.model.number() != run && old.is_edited() {
                replaced += 1;
                let reachable = reachable(&page);
                for branch in branches(&old) {
                    assert!(
                        reachable.contains(&branch),
                        "{branch} is not among {reachable:#?}"
                    );
                }
            }
            match dice.below(8) {
                0 => undone += u32::from(undo_and_redo(&mut page)),
                1 => page.see("section.qs"),
                2 => page.advance(dice.below(300)),
                _ => page.wait(50.0),
            }
        }
    }
    assert!(
        undone > 0 && replaced > 0,
        "{undone} undone, {replaced} replaced"
    );
}
