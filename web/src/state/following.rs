//! The request or event whose path the laboratory shows.

use std::rc::Rc;

use super::endings::Endings;
use quorumscope_core::history::{Follower, Player};
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::{Answer, Effect, Episode, LineView, Outcome, PathView, Subject};

/// What is followed, and how far the reader has stepped along it.
#[derive(Default)]
pub(crate) struct Following {
    follower: Option<Follower>,
    pub(crate) endings: Endings,
    /// Whether the reader has picked it. Otherwise it is the reader's latest request.
    pub(crate) is_picked: bool,
    /// The place of the step at which the run stands.
    pub(crate) step: Option<usize>,
    pub(crate) path: Option<Rc<PathView>>,
    /// The subject of the row that was clicked last, and its place among the rows with that subject.
    pub(crate) picked_row: Option<(Subject, usize)>,
    /// The subject whose finished path the run has left behind.
    faded: Option<Subject>,
    /// The run, the branch and the reader's last act at the last refresh.
    seen: (u32, u32, Option<usize>),
}

impl Following {
    pub(crate) fn subject(&self) -> Option<Subject> {
        self.follower.as_ref().map(Follower::subject)
    }

    pub(crate) fn pick(&mut self, player: &Player, subject: Option<Subject>) {
        self.follower = subject.map(|subject| Follower::new(player, subject));
        self.is_picked = subject.is_some();
        self.step = None;
        let path = self
            .follower
            .as_mut()
            .and_then(|follower| follower.path(player));
        self.path = path.map(Rc::new);
    }

    /// Notes whether the path is over. Only a run that plays calls this, so a reader who steps keeps the path.
    pub(crate) fn fade(&mut self, now: Time) {
        let is_over = self.path.as_ref().is_some_and(|path| is_over(path, now));
        self.faded = self.subject().filter(|_| is_over);
    }

    pub(crate) fn has_faded(&self) -> bool {
        !self.is_picked && self.faded.is_some() && self.faded == self.subject()
    }

    /// Whether the ring leaves the path out for now, because its arrows would cover the messages that are still flying.
    pub(crate) fn is_under_way(&self) -> bool {
        !self.is_picked && self.path.as_deref().is_some_and(is_waiting)
    }

    pub(crate) fn clear(&mut self) {
        (self.follower, self.is_picked, self.step, self.path) = (None, false, None, None);
    }

    /// Follows the request that the reader has just made, and brings the path up to date.
    pub(crate) fn refresh(
        &mut self,
        player: &Player,
        (run, branch): (u32, u32),
        episodes: &[Episode],
    ) {
        let last_act = player.last_act();
        let (old_run, old_branch, old_act) = self.seen;
        let has_moved = (run, branch) != (old_run, old_branch);
        // Going back in time hides acts, and they are not new when they come again.
        if has_moved || last_act > old_act {
            self.seen = (run, branch, last_act);
            let mut acts = episodes.iter().filter(|episode| episode.undo.is_some());
            let request = acts
                .rfind(|episode| episode.undo == last_act)
                .filter(|episode| episode.request().is_some());
            // A fault on the way of a waiting request belongs to its story.
            let mut waiting = episodes
                .iter()
                .filter(|episode| episode.outcome == Some(Outcome::Pending));
            let stays =
                !has_moved && waiting.any(|episode| Some(episode.subject) == self.subject());
            if request.is_some() || !stays {
                self.pick(player, request.map(|episode| episode.subject));
            }
            (self.is_picked, self.step) = (false, None);
        }
        let path = self
            .follower
            .as_mut()
            .and_then(|follower| follower.path(player));
        if path.as_ref() != self.path.as_deref() {
            self.path = path.map(Rc::new);
        }
    }

    /// The row of the story that the path belongs to.
    pub(crate) fn row<'a>(&self, episodes: &'a [Episode]) -> Option<&'a Episode> {
        let (subject, request) = (self.subject()?, self.path.as_ref()?.request);
        let picked = self.picked_row.filter(|(picked, _)| *picked == subject);
        let own = episodes.iter().filter(|episode| episode.subject == subject);
        let own = own.take(picked.map_or(1, |(_, nth)| nth + 1)).last();
        own.or_else(|| {
            episodes
                .iter()
                .rfind(|episode| request.is_some() && episode.request() == request)
        })
    }
}

/// The latest row that has changed a znode, key or file, or else the latest that names it.
pub(crate) fn latest_about(episodes: &[Episode], path: &str) -> Option<Subject> {
    let names_it = |line: &LineView| line.about.znode.as_deref() == Some(path);
    let about = || {
        episodes.iter().filter(|episode| {
            episode
                .inside
                .iter()
                .chain([&episode.row.line])
                .any(names_it)
        })
    };
    let is_change =
        |episode: &&Episode| episode.is_write && episode.outcome != Some(Outcome::Failed);
    let row = about().rfind(is_change).or_else(|| about().next_back())?;
    // A recipe has created the znode with one of its requests.
    let inner = row.inside.iter().find(|line| names_it(line));
    Some(inner.map_or(row.subject, |line| Subject::Event(line.event, line.time)))
}

/// `Earlier` or `Later`, if a path does not belong to the moment that the picture shows.
pub(crate) fn tense(path: &PathView, now: Time) -> Option<&'static str> {
    if now < path.steps.first()?.time {
        Some("Later")
    } else {
        is_over(path, now).then_some("Earlier")
    }
}

fn is_over(path: &PathView, now: Time) -> bool {
    /// The last message of a path is in flight for about so long.
    const FLIGHT: Duration = Duration::from_millis(30);
    !is_waiting(path) && path.steps.iter().all(|step| now > step.time + FLIGHT)
}

fn is_waiting(path: &PathView) -> bool {
    !path.is_cut
        && path.ending.as_ref().is_some_and(|ending| {
            ending.answer == Answer::Waiting
                || ending.effect == Effect::Open && path.request.is_none()
        })
}
