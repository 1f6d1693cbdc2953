//! Follows a request or an event by a replay that goes along beside the run.

use super::super::cursor::Cursor;
use super::Player;
use crate::ids::{ClientId, ServerId};
use crate::sim::World;
use crate::time::{Duration, Time};
use crate::view::path::{Trace, entry_at, is_same_request, path_of_event, path_of_request};
use crate::view::{ClientView, OperationView, PathView, RequestId, Scope, StepView, Subject, View};

/// So many moves before an event are searched for its causes, at least.
const BEHIND: u64 = 1_024;
/// The most moves that are replayed for one path.
const MAX_MOVES: usize = 40_000;
/// How long after an answer or an event its consequences are still collected.
const AFTERMATH: Duration = Duration::from_millis(400);

/// Keeps the path of one subject up to date while its branch grows. The path reaches to the end of the branch, wherever
/// the reader is.
#[derive(Clone, Debug)]
pub struct Follower {
    subject: Subject,
    branch: usize,
    place: Cursor,
    trace: Trace,
    /// The operation as it was seen last. A client remembers only its latest operations.
    request: Option<(ClientId, OperationView)>,
    /// The last path, with the end of the branch at that time.
    known: Option<(Time, u64, PathView)>,
    /// Whether the replay has gone as far as it ever will.
    is_complete: bool,
}

impl Follower {
    /// Begins to follow `subject` on the player's current branch.
    pub fn new(player: &Player, subject: Subject) -> Self {
        let keyframes = &player.branch().keyframes;
        let begin = match subject {
            Subject::Request(request) => keyframes.before(request.invoked),
            Subject::Event(_, time) => {
                let moves = keyframes.before(time).cursor.moves;
                keyframes.before_move(moves.saturating_sub(BEHIND))
            }
        };
        let mut place = begin.cursor.clone();
        place.world.observe(true);
        Self {
            subject,
            branch: player.current,
            trace: Trace::begin(&place.world),
            place,
            request: None,
            known: None,
            is_complete: false,
        }
    }

    /// What is followed.
    pub const fn subject(&self) -> Subject {
        self.subject
    }

    /// The path so far. `None` if the subject is not on the player's current branch.
    pub fn path(&mut self, player: &Player) -> Option<PathView> {
        if self.branch != player.current {
            return None;
        }
        let end = (player.end(), player.branch().frontier.cursor.moves);
        let is_current = self
            .known
            .as_ref()
            .is_some_and(|(time, moves, _)| self.is_complete || (*time, *moves) == end);
        if !is_current {
            self.known = self.trace(player).map(|path| (end.0, end.1, path));
        }
        self.known.as_ref().map(|(.., path)| path.clone())
    }

    fn trace(&mut self, player: &Player) -> Option<PathView> {
        match self.subject {
            Subject::Request(request) => {
                self.replay(player, request.invoked);
                self.find(player, |client, operation| {
                    RequestId::of(client, operation) == request
                });
                self.request.as_ref()?;
            }
            Subject::Event(event, time) => {
                self.replay(player, time + AFTERMATH);
                let asker = self.trace.asker_of(event);
                self.find(player, |client, operation| {
                    asker.is_some_and(|(asker, sent, number)| {
                        client == asker
                            && number.is_none_or(|number| number == operation.number)
                            && operation.invoked <= sent
                            && operation.answered.is_none_or(|at| at > sent)
                    })
                });
                if self.request.is_none() {
                    let mut path = path_of_event(&self.trace, &self.place.world, event);
                    path.steps
                        .iter_mut()
                        .for_each(|step| player.attribute_step(step));
                    return Some(path);
                }
            }
        }
        let answered = self.request.as_ref()?.1.answered;
        self.replay(player, answered.map_or(Time::MAX, |at| at + AFTERMATH));
        let (client, operation) = self.request.as_ref()?;
        Some(path_of_request(
            &self.trace,
            &self.place.world,
            *client,
            operation,
        ))
    }

    /// Looks the operation up at the end of the branch, where the reader is, or where the replay is.
    fn find(&mut self, player: &Player, is_wanted: impl Fn(ClientId, &OperationView) -> bool) {
        if self
            .request
            .as_ref()
            .is_some_and(|(_, operation)| operation.answered.is_some())
        {
            return;
        }
        let worlds = [
            &player.branch().frontier.cursor.world,
            player.world(),
            &self.place.world,
        ];
        self.request = worlds.into_iter().find_map(|world| {
            clients_of(world).into_iter().find_map(|client| {
                let mut operations = client.operations.into_iter();
                Some((
                    client.id,
                    operations.find(|operation| is_wanted(client.id, operation))?,
                ))
            })
        });
    }

    fn replay(&mut self, player: &Player, until: Time) {
        let (branch, place) = (player.branch(), &mut self.place);
        let (is_past, until) = (until < player.end(), until.min(player.end()));
        while place.moves < branch.frontier.cursor.moves
            && self.trace.len() < MAX_MOVES
            && place.world.now() <= until
            && place.replay(&branch.recording.commands, until)
        {
            let records = place.world.take_records();
            self.trace.take(&place.world, records);
        }
        self.is_complete = is_past || self.trace.len() == MAX_MOVES;
    }
}

impl Player {
    /// Tells an act of the script as the script's.
    fn attribute_step(&self, step: &mut StepView) {
        let mut acts = self.commands().iter().zip(&self.branch().deeds);
        let is_readers =
            self.follows || acts.any(|(timed, deed)| timed.at == step.time && deed.is_readers);
        if let Some(rest) = step.text.strip_prefix("You ").filter(|_| !is_readers) {
            step.text = format!("The script {rest}");
        }
    }

    /// The request or event that created the entry at `index` of a server's log. `None` if the log has no such entry, or began with it.
    pub fn subject_of_entry(&self, server: ServerId, index: u64) -> Option<Subject> {
        let entry = Some(entry_at(self.world(), server, index)?);
        // A follower gets an entry in a batch that another request may have caused, so the first copy counts.
        let holds_it = |place: &Cursor, server| entry_at(&place.world, server, index) == entry;
        let (branch, end) = (self.branch(), self.cursor().moves);
        let mut begin = &branch.keyframes.before_move(end).cursor;
        while begin
            .world
            .nodes()
            .iter()
            .any(|node| holds_it(begin, node.id()))
        {
            begin = &branch
                .keyframes
                .before_move(begin.moves.checked_sub(1)?)
                .cursor;
        }
        let mut place = begin.clone();
        place.world.observe(false);
        while place.moves < end && place.replay(&branch.recording.commands, Time::MAX) {
            if place
                .world
                .touched()
                .is_some_and(|touched| holds_it(&place, touched.server))
            {
                let event = Subject::Event(place.world.event(), place.world.now());
                return Some(waiting_for(&place.world, &entry?.1).map_or(event, Subject::Request));
            }
        }
        None
    }
}

/// The only waiting request that an entry's `label` describes. One event can append the entries of several requests.
fn waiting_for(world: &World, label: &str) -> Option<RequestId> {
    let clients = clients_of(world);
    let mut waiting = clients.iter().flat_map(|client| {
        let operations = client.operations.iter();
        operations
            .filter(|operation| {
                operation.answered.is_none() && is_same_request(label, &operation.text)
            })
            .map(|operation| RequestId::of(client.id, operation))
    });
    waiting.next().filter(|_| waiting.next().is_none())
}

fn clients_of(world: &World) -> Vec<ClientView> {
    let scope = Scope {
        log: (1, 0),
        details: false,
    };
    View::of(world, &scope).clients
}
