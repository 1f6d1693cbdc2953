//! The steps of an example or of the reader's own run: one for each action, which ends on what came of it.
//!
//! They depend on the run's commands alone, so a link gives the same steps as the run that it was made from.

use quorumscope_core::explain::{Explain, Weight};
use quorumscope_core::history::{Player, Position, Timed};
use quorumscope_core::ids::{ClientId, Endpoint};
use quorumscope_core::script::{ClientAction, Command, EndpointRef};
use quorumscope_core::sim::Record;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::{Scope, Urgency, state_of};

use super::{Step, just_before, position, run_until};
use crate::menus::examples::{Example, holds};

/// The least time for which the consequences of the last action are followed. A lease or a session takes longer to run out.
const HORIZON: Duration = Duration::from_millis(900);
const LONG_HORIZON: Duration = Duration::from_millis(2_500);
/// The same after an answer, and before an example's next act. A client that is cut off has more to tell, but that is no news.
const SHORT_HORIZON: Duration = Duration::from_millis(250);
/// How long a step goes on after the servers' last key moment, so that a heartbeat tells the followers of it.
const AFTERMATH: Duration = Duration::from_millis(70);

/// The steps of the current branch. If no command follows the set-up, they begin at `begun`.
pub(super) fn steps(
    player: &mut Player,
    example: Option<&'static Example>,
    begun: Time,
) -> Vec<Step> {
    let commands = player.commands().to_vec();
    let mut place = example.map_or(0, |example| example.set_up(player).0.len());
    let last = commands.last().map_or(begun, |timed| timed.at);
    let is_slow = commands.last().is_some_and(silences_client)
        || example.is_some_and(|example| example.slowdown.is_some());
    let horizon = horizon(player, is_slow);
    run_until(player, last + horizon);
    let moments = moments(player);
    let answered = answer(commands.last(), &moments).map(|time| time + SHORT_HORIZON);
    let end = answered.map_or(player.end(), |over| over.min(player.end()));
    let start = commands.get(place).map_or(begun, |timed| timed.at);
    let start = position(player, start, place);
    let mut steps = vec![Step::new(start, start, None)];
    if commands.is_empty() && moments.last().is_some_and(|(time, _)| *time > begun) {
        let at = position(player, outcome(&moments, begun, end), 0);
        steps.push(Step::new(start, at, Some("let the servers run".into())));
    }
    while place < commands.len() {
        let named = example.and_then(|example| example.act_at(player, place));
        let count = named.map_or_else(|| click(&commands[place..]), |(_, count)| count);
        let own = &commands[place..place + count];
        let from = position(player, own[0].at, place);
        place += count;
        let limit = commands.get(place).map_or(end, |next| next.at);
        let mut at = position(player, outcome(&moments, own[count - 1].at, limit), place);
        let deadline = limit.min(at.time() + self::horizon(player, false));
        while at.time() + AFTERMATH < deadline && is_undecided(player) {
            at = position(player, at.time() + AFTERMATH, place);
        }
        let action = named.map(|(label, _)| label.to_owned());
        let mut step = Step::new(from, at, action.or_else(|| label(own)));
        let is_first_act = named.is_some() && steps.len() == 1;
        if let Some(middle) = example
            .filter(|_| is_first_act)
            .and_then(|example| middle_of_wait(player, example, &step))
        {
            steps.push(Step::new(from, middle, step.action.take()));
            step.from = middle;
        }
        steps.push(step);
    }
    steps
}

/// The middle of the wait that an example is about, if that wait lies within `step`.
fn middle_of_wait(player: &Player, example: &Example, step: &Step) -> Option<Position> {
    const SLICE: Duration = Duration::from_millis(20);
    let (mut copy, mut waiting) = (player.clone(), Vec::new());
    let condition = example.wait?;
    copy.go_to(step.from);
    for _ in 0..step.at.time().since(step.from.time()).as_millis() / SLICE.as_millis() {
        copy.advance(SLICE);
        waiting.extend(holds(condition, &copy).then(|| copy.position()));
    }
    waiting.get(waiting.len() / 2).copied()
}

/// How long the consequences of an action are followed. Longer timeouts make them come later.
fn horizon(player: &Player, awaits_expiry: bool) -> Duration {
    let settings = player.world().settings();
    let failover = (settings.raft.election_timeout.1 * 3).max(settings.tick * 9);
    let failover = failover.max(HORIZON);
    if awaits_expiry {
        LONG_HORIZON.max(settings.session_timeout + failover)
    } else {
        failover
    }
}

/// Does the acts of an example that the reader has not done yet, each when the previous one is over.
pub(super) fn complete(player: &mut Player, example: &'static Example) {
    for _ in example.labels() {
        if let Some(last) = player
            .commands()
            .last()
            .filter(|_| example.has_begun(player))
        {
            let mut future = player.clone();
            let horizon = if silences_client(last) {
                horizon(player, true)
            } else {
                SHORT_HORIZON
            };
            run_until(&mut future, last.at + horizon);
            let over = outcome(&moments(&future), last.at, future.end());
            run_until(player, over + AFTERMATH);
        }
        let view = player.view(&Scope::default());
        let Some(act) = example.progress(player, &view).next else {
            return;
        };
        let first = player.commands().len();
        let is_done = act.line.lines().all(|line| player.run(line).is_ok());
        player.join_commands(first);
        if !is_done {
            return;
        }
    }
}

/// Whether a command keeps a client from renewing its session.
fn silences_client(timed: &Timed) -> bool {
    match &timed.command {
        Command::Client { action, .. } => *action == ClientAction::Kill,
        Command::Pause { endpoint } | Command::Isolate { endpoint } => {
            matches!(endpoint, EndpointRef::Client(_))
        }
        _ => false,
    }
}

/// The time of a key moment, and the client to which it happens.
type Moment = (Time, Option<ClientId>);

/// When the client of a call has its answer.
fn answer(call: Option<&Timed>, moments: &[Moment]) -> Option<Time> {
    let Timed {
        at,
        command: Command::Call { client, .. },
    } = call?
    else {
        return None;
    };
    let is_answer = |(time, who): &&Moment| time > at && *who == Some(*client);
    Some(moments.iter().find(is_answer)?.0)
}

fn moments(player: &Player) -> Vec<Moment> {
    let mut moments = Vec::new();
    player.tell_after(None, |record: &Record| {
        if record.fact.weight() == Weight::Turn {
            let client = match record.who {
                Some(Endpoint::Client(client)) => Some(client),
                _ => None,
            };
            moments.push((record.time, client));
        }
    });
    moments
}

/// When the consequences of an action at `acted` can be seen, at `limit` at the latest.
fn outcome(moments: &[Moment], acted: Time, limit: Time) -> Time {
    let [first, end] = [acted, just_before(limit).max(acted)]
        .map(|bound| moments.partition_point(|(time, _)| *time <= bound));
    let own = &moments[first..end];
    let last = own.last().map_or(acted, |(time, _)| *time);
    // A client's answer ends the step at once, while a slow server still has the old data.
    match own.iter().rfind(|(_, client)| client.is_some()) {
        Some((answered, _)) if last <= *answered + AFTERMATH => *answered,
        _ => limit.min(last + AFTERMATH),
    }
}

/// Whether the state line tells of something that is under way, such as an election or a fail-over.
fn is_undecided(player: &Player) -> bool {
    let state = state_of(player.world());
    (state.first()).is_some_and(|first| first.urgency == Urgency::Deciding)
}

/// How many of these commands come from the first click. A link does not say so, but only few buttons give several.
fn click(commands: &[Timed]) -> usize {
    let is_joined = |pair: &&[Timed]| {
        pair[0].at == pair[1].at
            && match (&pair[0].command, &pair[1].command) {
                (Command::HealAll, Command::Partition { .. })
                | (Command::Add { .. }, Command::Reconfigure { .. }) => true,
                (Command::Crash { server, .. }, Command::Restart { server: same }) => {
                    server == same
                }
                (Command::Client { client, action }, Command::Client { client: same, .. }) => {
                    client == same
                        && matches!(action, ClientAction::Open { .. } | ClientAction::Servers(_))
                }
                _ => false,
            }
    };
    1 + commands.windows(2).take_while(is_joined).count()
}

/// What these commands ask for, without what comes of them.
pub(super) fn label(commands: &[Timed]) -> Option<String> {
    let [first, second] = [0, 1].map(|place| commands.get(place).map(|timed| wish(&timed.command)));
    Some(match (first?, second, commands.len()) {
        (first, None, _) => first,
        (first, Some(second), 2) => format!("{first}, then {second}"),
        (first, ..) => format!("{first}, and more"),
    })
}

/// Most commands already read as English: `crash S3`.
fn wish(command: &Command) -> String {
    let side = |group: &Vec<EndpointRef>| {
        let names: Vec<_> = group.iter().map(ToString::to_string).collect();
        names.join(", ")
    };
    match command {
        Command::DirectWrite { server } => format!("send a request to {server}"),
        Command::NamedWrite {
            server, assignment, ..
        } => format!("ask {server} to write {assignment}"),
        Command::Request { who, name } => format!("ask {who} to {}", name.replace('-', " ")),
        Command::Link { from, to, .. } => format!("change the link from {from} to {to}"),
        Command::Disk { server, .. } => format!("change {server}'s disk"),
        Command::HealAll => "heal the network".to_owned(),
        Command::RestartAll => "restart the crashed servers".to_owned(),
        Command::TimeOut { server } => format!("let {server} time out"),
        Command::Partition { groups } => {
            let sides: Vec<_> = groups.iter().map(side).collect();
            format!("split {}", sides.join(" from "))
        }
        Command::Client { client, action } => match action {
            ClientAction::Open { .. } => format!("start client {client}"),
            ClientAction::Kill => format!("kill {client}"),
            ClientAction::Recipe(recipe) => format!("let {client} run the recipe {recipe}"),
            _ => format!("let {client} {}", action.to_string().trim_start()),
        },
        Command::Call { client, call } => {
            let text = format!("let {client} {call}");
            // In quotation marks, two hyphens may belong to a value.
            if text.contains(['"', '\'']) {
                text
            } else {
                text.replacen(" --", " with ", 1).replace(" --", " and ")
            }
        }
        _ => command.to_string(),
    }
}
