//! Where everything in the diagram lies, and what lies at a place.

use std::rc::Rc;

use quorumscope_core::ids::{Endpoint, MessageId, ServerId};
use quorumscope_core::sim::BodyKind;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::{Arrow, Diagram, Family, Fate, Lane, LeaseBar, Wedge};

use super::axis::Axis;
use super::{Stretch, leases};
use crate::svg::geometry::Size;

/// What the names of the lanes take of the width.
const HEAD: f64 = 40.0;
/// What the times take of the height, where letters have their usual size,
const TOP: f64 = 17.0;
/// and what the notes do.
const FOOT: f64 = 19.0;
/// From lane to lane, at least and at most.
const PITCH: (f64, f64) = (14.0, 72.0);
/// From lane to lane where there are more clients than usual.
const CLOSE: f64 = 17.0;
/// The height of a client's lane with the two bars of its lease, at least and at most.
const WITH_LEASES: (f64, f64) = (22.0, 90.0);
/// How many leases fit side by side into an overview.
const LEASES_IN_SIGHT: f64 = 4.5;
/// How long a message may have been on its way when it comes into sight.
const LONGEST: Duration = Duration::from_millis(250);
/// A shorter step is shown with the time before it, so that its messages keep their slant.
const SHORTEST_STRETCH: Duration = Duration::from_millis(40);
/// How near a pointer must be to a line.
const REACH: f64 = 7.0;

/// A diagram with its places.
#[derive(Clone)]
pub(crate) struct Chart {
    /// What is drawn.
    pub(crate) diagram: Rc<Diagram>,
    /// Where each instant lies.
    pub(crate) axis: Axis,
    /// The width of the lanes that is seen,
    pub(crate) width: f64,
    /// the height of everything,
    pub(crate) height: f64,
    /// and how far the lanes have been pushed to the left.
    pub(crate) scroll: f64,
    /// What the names of the lanes take of the width.
    pub(crate) head: f64,
    /// From lane to lane.
    pub(crate) pitch: f64,
    /// The same among the clients, whose lanes may carry leases.
    pub(crate) client_pitch: f64,
    /// How much larger than usual everything is.
    pub(crate) scale: f64,
    /// Whether it is zoomed out to whole leases. Then nothing is folded, and only the messages of sessions are drawn.
    pub(crate) is_overview: bool,
    /// Present hides what happens after this instant, so no words may reach beyond it.
    pub(crate) horizon: Time,
    /// How many of the lanes, the first ones, belong to servers.
    servers: usize,
}

/// Something that can be pointed at.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Thing {
    /// A message.
    Arrow(MessageId),
    /// A commit, by its place.
    Commit(usize),
    /// A timer, by its server and when it was set.
    Timer(ServerId, Time),
    /// A term of a lease.
    Lease(LeaseBar),
    /// An instant on a lane, by its place.
    Point(usize, Time),
}

/// The height of a diagram of this width whose lanes are so far apart. It has room for a client from the
/// beginning, and when more come the lanes move together: nothing around it moves.
pub(crate) fn height_of(width: f64, diagram: &Diagram, pitch: f64) -> f64 {
    let (lanes, servers) = (&diagram.lanes, servers_of(diagram));
    if diagram.lease_length.is_some() {
        let clients = ((lanes.len() - servers) as f64 * 30.0).max(76.0);
        return (TOP + FOOT + servers as f64 * pitch.min(CLOSE) + clients) * scale(width);
    }
    let usual = (servers + 1) as f64 * pitch;
    let close = lanes.len() as f64 * pitch.min(CLOSE);
    (TOP + FOOT + usual.max(close)) * scale(width)
}

/// Whether an overview draws a message. The servers' own messages and the search for the master would hide the bars.
fn concerns_a_session(arrow: &Arrow) -> bool {
    let is_search = arrow.family != Family::Beat && arrow.kind.row().is_routine;
    !arrow.is_between_servers() && !is_search && !matches!(arrow.kind, BodyKind::Frame(_))
}

fn servers_of(diagram: &Diagram) -> usize {
    let is_server = |lane: &&Lane| matches!(lane.end, Endpoint::Server(_));
    diagram.lanes.iter().filter(is_server).count()
}

/// How much larger than usual everything is in a diagram of this width.
fn scale(width: f64) -> f64 {
    (width / 1_000.0).clamp(1.0, 1.4)
}

impl Chart {
    /// Lays a diagram out in a room of this size; `other` is one that shares its axis.
    pub(crate) fn new(
        diagram: Rc<Diagram>,
        other: Option<&Diagram>,
        size: Size,
        zoom: f64,
    ) -> Self {
        let Size { width, height } = size;
        // A diagram that fills a projector's pane grows with its lanes.
        let scale = scale(width).max(
            (height / (36.0 * (diagram.lanes.len() + 1) as f64))
                .min(width / 520.0)
                .min(1.5),
        );
        let head = HEAD * scale;
        let room = height - (TOP + FOOT) * scale;
        let servers = servers_of(&diagram);
        let clients = (diagram.lanes.len() - servers) as f64;
        let among =
            |room: f64, lanes: usize| (room / lanes.max(1) as f64).clamp(PITCH.0, PITCH.1 * scale);
        let (pitch, client_pitch) = if diagram.lease_length.is_some() && clients > 0.0 {
            let spare = (room - servers as f64 * PITCH.0 * scale) / clients;
            let client_pitch = spare.clamp(WITH_LEASES.0, WITH_LEASES.1 * scale);
            (among(room - clients * client_pitch, servers), client_pitch)
        } else {
            let pitch = among(room, diagram.lanes.len());
            (pitch, pitch)
        };
        let pace = if width < 420.0 { 1.1 } else { 1.4 * scale };
        Self {
            axis: Axis::new(&diagram, other, pace * zoom),
            width: (width - head).max(1.0),
            height,
            scroll: 0.0,
            head,
            pitch,
            client_pitch,
            scale,
            is_overview: false,
            horizon: Time::MAX,
            servers,
            diagram,
        }
    }

    /// Whether there are leases to zoom out to.
    pub(crate) fn has_leases(&self) -> bool {
        self.diagram.leases_from(Time::ZERO).next().is_some()
    }

    /// Zooms out, so that several leases are in sight and bars of equal length stand for equal times.
    pub(crate) fn zoom_out(&mut self) {
        if let Some(lease) = self.diagram.lease_length {
            let pace = self.width / LEASES_IN_SIGHT / lease.as_millis().max(1) as f64;
            (self.axis, self.is_overview) = (Axis::even(self.diagram.from, pace), true);
        }
    }

    /// Spreads a stretch over the width. Returns false, and changes nothing, if the stretch is too long for that.
    pub(crate) fn spread(&mut self, Stretch(from, to): Stretch) -> bool {
        let from = from.min(to - SHORTEST_STRETCH);
        let to = to.max(from + SHORTEST_STRETCH);
        let factor = 0.88 * self.width / (self.axis.x(to) - self.axis.x(from));
        let fits = factor >= 1.0;
        if fits {
            self.axis.magnify(factor);
            self.scroll = (self.axis.x(from) - 0.04 * self.width).max(0.0);
        }
        fits
    }

    /// Where the room for words ends.
    pub(crate) fn right(&self) -> f64 {
        (self.scroll + self.width).min(self.axis.x(self.horizon))
    }

    /// The top of a lane.
    pub(crate) fn top_of(&self, lane: usize) -> f64 {
        let clients = lane.saturating_sub(self.servers) as f64;
        TOP * self.scale + lane.min(self.servers) as f64 * self.pitch + clients * self.client_pitch
    }

    /// The middle of a lane.
    pub(crate) fn y(&self, lane: usize) -> f64 {
        f64::midpoint(self.top_of(lane), self.top_of(lane + 1))
    }

    /// The top of the first lane and the foot of the last.
    pub(crate) fn edges(&self) -> (f64, f64) {
        (self.top_of(0), self.top_of(self.diagram.lanes.len()))
    }

    /// The instants at the left and the right edge.
    pub(crate) fn window(&self) -> (Time, Time) {
        let axis = &self.axis;
        (axis.time(self.scroll), axis.time(self.scroll + self.width))
    }

    /// The messages that may be in sight.
    pub(crate) fn arrows(&self) -> impl Iterator<Item = &Arrow> {
        let (from, to) = self.window();
        let arrows = self.diagram.arrows_from(from - LONGEST);
        let arrows = arrows.take_while(move |arrow| arrow.sent <= to);
        arrows.filter(move |arrow| !self.is_overview || concerns_a_session(arrow))
    }

    /// Both ends of a message's line: as far as it has come.
    pub(crate) fn line(&self, arrow: &Arrow) -> Option<[(f64, f64); 2]> {
        let lane = |end: Endpoint| self.diagram.lane_of(end).map(|lane| self.y(lane));
        let (from, to) = (lane(arrow.from)?, lane(arrow.to)?);
        let begin = (self.axis.x(arrow.sent), from);
        let (time, share) = match arrow.fate {
            Fate::Arrived => (arrow.ends, 1.0),
            Fate::Died { place, .. } => (arrow.ends, f64::from(place) / 1_000.0),
            Fate::Flies => {
                let now = self.diagram.to.min(arrow.ends);
                let whole = arrow.ends.since(arrow.sent).as_micros().max(1);
                (now, now.since(arrow.sent).as_micros() as f64 / whole as f64)
            }
        };
        Some([begin, (self.axis.x(time), from + (to - from) * share)])
    }

    /// What lies at a place of the lanes.
    pub(crate) fn at(&self, x: f64, y: f64) -> Option<Thing> {
        let x = x + self.scroll;
        let arrows = self.arrows().filter_map(|arrow| {
            let away = distance((x, y), self.line(arrow)?);
            (away < REACH).then_some((away, Thing::Arrow(arrow.id)))
        });
        let commits = self.diagram.commits.iter().enumerate();
        let commits = commits.filter_map(|(place, commit)| {
            let (top, foot) = self.reach(&commit.holders)?;
            let away = distance(
                (x, y),
                [
                    (self.axis.x(commit.at), top),
                    (self.axis.x(commit.at), foot),
                ],
            );
            (away < REACH).then_some((away - 2.0, Thing::Commit(place)))
        });
        let nearest = arrows
            .chain(commits)
            .min_by(|one, other| one.0.total_cmp(&other.0));
        let timer = || {
            let mut wedges = self.wedges().filter(|wedge| self.covers(wedge, (x, y)));
            let timer = wedges.next().map(|it| Thing::Timer(it.server, it.set));
            timer.or_else(|| leases::at(self, x, y).map(Thing::Lease))
        };
        nearest.map(|(_, thing)| thing).or_else(timer).or_else(|| {
            let (top, foot) = self.edges();
            let lane = (0..self.diagram.lanes.len()).rfind(|lane| self.top_of(*lane) <= y)?;
            let time = self.axis.time(x);
            let is_on = (top..foot).contains(&y) && x >= 0.0 && time <= self.diagram.to;
            is_on.then_some(Thing::Point(lane, time))
        })
    }

    /// The timers that are drawn: those that run or ran out. Those that were set anew before are left out, as
    /// there is one for each heartbeat.
    pub(crate) fn wedges(&self) -> impl Iterator<Item = &Wedge> {
        let (from, to) = self.window();
        let ran_out = move |wedge: &&Wedge| wedge.until >= wedge.rings && wedge.set <= to;
        let ended = self.diagram.timers_from(from).filter(ran_out);
        ended
            .chain(&self.diagram.running)
            .filter(|_| !self.is_overview)
    }

    /// How deep a timer's wedge is where it begins.
    pub(crate) fn depth(&self) -> f64 {
        (self.pitch * 0.42).min(14.0)
    }

    /// Whether a place is on a timer's wedge, or so near to its thin end that a hand means it.
    fn covers(&self, wedge: &Wedge, (x, y): (f64, f64)) -> bool {
        let (left, right) = (self.axis.x(wedge.set), self.axis.x(wedge.rings));
        let below = y - self.y(wedge.server.position());
        let share = (right - x) / (right - left).max(1.0);
        // The upper part is the lane's, as far as there is one.
        let lane = if self.axis.x(self.diagram.to) > x {
            5.0
        } else {
            -4.0
        };
        (left..=right).contains(&x) && below >= lane && below <= (share * self.depth()).max(8.0)
    }

    /// From the first to the last lane of some servers.
    pub(crate) fn reach(&self, servers: &[ServerId]) -> Option<(f64, f64)> {
        let lanes = || servers.iter().map(|server| server.position());
        Some((self.y(lanes().min()?), self.y(lanes().max()?)))
    }
}

/// How far a point is from a line.
fn distance((x, y): (f64, f64), [(x1, y1), (x2, y2)]: [(f64, f64); 2]) -> f64 {
    let (dx, dy) = (x2 - x1, y2 - y1);
    let length = dx * dx + dy * dy;
    let share = if length == 0.0 {
        0.0
    } else {
        (((x - x1) * dx + (y - y1) * dy) / length).clamp(0.0, 1.0)
    };
    (x - x1 - share * dx).hypot(y - y1 - share * dy)
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorumscope_core::history::{Player, Tracer};

    fn chart() -> Chart {
        let mut player = Player::open("").unwrap();
        player.run("until leader").unwrap();
        let mut tracer = Tracer::default();
        tracer.follow(&player);
        let size = Size {
            width: 700.0,
            height: 200.0,
        };
        Chart::new(Rc::new(tracer.diagram().unwrap().clone()), None, size, 1.0)
    }

    #[test]
    fn a_pointer_on_a_message_finds_it() {
        let chart = chart();
        let vote = chart
            .arrows()
            .find(|arrow| arrow.kind.name() == "RequestVote");
        let vote = vote.unwrap();
        let [(x1, y1), (x2, y2)] = chart.line(vote).unwrap();
        let found = chart.at(x1 + 0.8 * (x2 - x1), y1 + 0.8 * (y2 - y1));
        assert_eq!(found, Some(Thing::Arrow(vote.id)));
    }

    #[test]
    fn a_pointer_on_a_wedge_finds_the_timer() {
        let chart = chart();
        let wedge = *chart.diagram.running.first().unwrap();
        // Beyond the reach of the messages that are in flight.
        let x = chart.axis.x(chart.diagram.to) + REACH + 4.0;
        let y = chart.y(wedge.server.position()) + 3.0;
        assert_eq!(chart.at(x, y), Some(Thing::Timer(wedge.server, wedge.set)));
    }

    #[test]
    fn a_pointer_beside_everything_finds_an_instant_on_a_lane() {
        let chart = chart();
        let Some(Thing::Point(lane, at)) = chart.at(14.0, chart.y(2)) else {
            panic!("a lane lies there");
        };
        assert_eq!((lane, at), (2, Time::from_millis(10)));
        assert_eq!(chart.at(10.0, 2.0), None);
    }
}
