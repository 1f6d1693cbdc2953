//! The places that a client asks of the floor: outside the ring, next to the server that holds its session.
//!
//! A client without a server waits in the lower right corner.

use std::collections::BTreeMap;

use quorumscope_core::ids::{ClientId, Endpoint, ServerId};
use quorumscope_core::view::{ClientView, View};

use super::{LINE, Layout, Place};
use crate::pictures::floor::{Offer, Shape, Thing};
use crate::svg::geometry::{Area, Point, Segment};

/// A client and the server it is connected with or trying.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Seat {
    /// The client to be placed.
    pub(crate) client: ClientId,
    /// Where its session is.
    pub(crate) server: Option<ServerId>,
    /// Whether it is the file server, which is a larger box without a caption.
    pub(crate) is_file_server: bool,
}

/// Where each client was last seen. One that has lost its server stays there while it looks for
/// another, instead of crossing the stage twice.
#[derive(Default, Debug)]
pub(crate) struct Homes(BTreeMap<ClientId, ServerId>);

impl Homes {
    /// The seats of the clients of `view`.
    pub(crate) fn seats(&mut self, view: &View) -> Vec<Seat> {
        // Next to the file server, a client without a server would leave no room for its upload.
        let far = view
            .file_server
            .as_ref()
            .and(view.servers.last())
            .map(|it| it.id);
        let seat = |client: &ClientView| {
            if let Some(server) = client.server {
                self.0.insert(client.id, server);
            }
            let home = self.0.get(&client.id).copied().or(far);
            Seat {
                client: client.id,
                server: own_side(view, client.id, home).or(home),
                is_file_server: false,
            }
        };
        // The file server chooses first and has no server, so it stays in its corner.
        let client = view.file_server.as_ref().map(|it| it.id);
        let corner = client.map(|client| Seat {
            client,
            server: None,
            is_file_server: true,
        });
        let others = view.clients.iter().filter(|it| Some(it.id) != client);
        corner.into_iter().chain(others.map(seat)).collect()
    }
}

/// A server that a client can reach, if a partition lies between that server and the client's `home`, or if it has none.
fn own_side(view: &View, client: ClientId, home: Option<ServerId>) -> Option<ServerId> {
    let is_cut = |one: Endpoint, other: ServerId| {
        let mut cuts = view
            .links
            .iter()
            .filter(|link| link.cut_from_a && link.cut_from_b);
        cuts.any(|link| [(link.a, link.b), (link.b, link.a)].contains(&(one, other.into())))
    };
    let mut servers = view.servers.iter().map(|server| server.id);
    let lost = home.or_else(|| servers.clone().find(|id| is_cut(client.into(), *id)));
    let lost = lost.filter(|lost| is_cut(client.into(), *lost))?;
    servers.find(|id| !is_cut(client.into(), *id) && is_cut(lost.into(), *id))
}

/// The least and the greatest width of a caption, which says what a client asks.
pub(crate) const CAPTION: f64 = 98.0;
const WIDEST: f64 = 210.0;
/// The free length of a session's line that has room for messages and a step's number.
const SESSION: f64 = 56.0;
/// The cost of standing inside the ring, where messages fly.
const INDOORS: f64 = 900.0;
/// The cost of a place that has no room for a caption.
const MUTE: f64 = 170.0;

/// The radius of the session timer round a client.
pub(super) fn radius(terse: bool) -> f64 {
    if terse { 20.0 } else { 24.0 }
}

impl Layout {
    /// Places the clients in the order of `seats`. Returns a cost between that of the average place and that of the
    /// worst; none if a client has found no room.
    pub(super) fn place_clients(&mut self, seats: &[Seat]) -> Option<f64> {
        let (mut total, mut worst) = (Some(0.0), 0.0);
        for seat in seats {
            let home = seat.server.and_then(|server| self.spot_of(server)).copied();
            let near = self.clearance() + radius(self.terse);
            let wish = home.map_or(Point::new(self.size.width, self.size.height), |home| {
                home.at + Point::towards(home.bearing) * (near + SESSION)
            });
            let own = seat.server.map(|server| Thing::Server(server.position()));
            let session = |at| home.map(|home| Segment::new(home.at, at));
            let drawback = |shape: Shape| {
                if self.is_indoors(shape) {
                    return INDOORS;
                }
                let line = session(shape.centre);
                let way = line.map_or(0.0, |line| {
                    let toll = self.floor.toll_of_line(&[line], 3.0, own.as_slice());
                    // On a circle of many servers, every short line passes some of them.
                    let toll = if self.is_arranged() { 0.1 * toll } else { toll };
                    let lack = (near + SESSION - line.length()).max(0.0);
                    let is_across = self.is_indoors(Shape::disc(line.at(0.5), 0.0));
                    toll + lack + lack * lack / 16.0 + if is_across { INDOORS } else { 0.0 }
                });
                let caption = self.caption_near(shape.centre, line);
                let mute = if self.terse { MUTE / 3.0 } else { MUTE };
                let caption = caption.map_or(mute, |offer| offer.cost.min(mute));
                way + if seat.is_file_server { 0.0 } else { caption }
            };
            let (shape, mut best) = (self.client_shape(*seat, wish), None);
            self.floor
                .search(Offer { shape, cost: 0.0 }, &drawback, &mut best);
            total = total.zip(best).map(|(total, best)| total + best.cost);
            worst = best.map_or(worst, |best| best.cost.max(worst));
            let at = best.map_or(self.centre, |best| best.shape.centre);
            self.put_client(*seat, at, session(at));
            // Where room is scarce, no caption may take the place of a later client.
            if !self.terse {
                self.place_caption(self.clients.len() - 1, *seat);
            }
        }
        if self.terse {
            self.place_captions(seats);
        }
        total.map(|total| 0.7 * total / seats.len().max(1) as f64 + 0.3 * worst)
    }

    /// Gives each client a caption for which there is still room.
    pub(super) fn place_captions(&mut self, seats: &[Seat]) {
        for (position, seat) in seats.iter().enumerate() {
            self.place_caption(position, *seat);
        }
    }

    fn place_caption(&mut self, position: usize, seat: Seat) {
        let caption = self.caption_near(self.clients[position].at, None);
        if let Some(caption) = caption.filter(|_| !seat.is_file_server) {
            self.floor.put(Thing::Caption(position), caption.shape);
            self.clients[position].caption = Some(caption.shape.area());
        }
    }

    /// Puts a client at `at`, without a caption.
    pub(super) fn put_client(&mut self, seat: Seat, at: Point, session: Option<Segment>) {
        let shape = self.client_shape(seat, at);
        self.floor.put(Thing::Client(self.clients.len()), shape);
        if let Some(session) = session {
            // Messages and the arrows of a path run beside the line.
            let way = session.shortened(self.clearance(), radius(self.terse));
            self.floor.draw(way, 1.0, 90.0);
            self.floor.draw(way.shortened(10.0, 10.0), 15.0, 35.0);
        }
        self.clients.push(Place {
            client: seat.client,
            at,
            caption: None,
        });
    }

    fn client_shape(&self, seat: Seat, at: Point) -> Shape {
        match (seat.is_file_server, self.terse) {
            (true, true) => Area::around(at, 48.0, 44.0).into(),
            (true, false) => Area::around(at, 102.0, 74.0).into(),
            (false, terse) => Shape::disc(at, radius(terse) + 2.0),
        }
    }

    /// The best place for the caption of a client at `at`: below, above or beside it, away from the sessions' lines. The
    /// floor does not know its own `session` yet while a client looks for a place.
    fn caption_near(&self, at: Point, session: Option<Segment>) -> Option<Offer> {
        let down = radius(self.terse) + 4.5 + LINE / 2.0;
        let drawback = |shape: Shape| {
            let is_crossed =
                |gap| session.is_some_and(|line| line.crosses(shape.area().widened(gap)));
            [0.0, 10.0]
                .map(|gap| if is_crossed(gap) { 40.0 } else { 0.0 })
                .iter()
                .sum()
        };
        let aside = radius(self.terse) + 4.5 + CAPTION / 2.0;
        let mut best = None;
        for (x, y, cost) in [
            (0.0, down, 0.0),
            (0.0, -down, 4.0),
            (26.0, down, 18.0),
            (26.0, -down, 22.0),
            (aside, 0.0, 26.0),
        ] {
            for x in [x, -x] {
                let shape = Area::around(at + Point::new(x, y), CAPTION, LINE).into();
                self.floor
                    .weigh(Offer { shape, cost }, &drawback, &mut best);
            }
        }
        best
    }

    /// Lets each caption take a little more of the free room on either side.
    pub(super) fn widen_captions(&mut self, by: f64) {
        for (position, place) in self.clients.iter_mut().enumerate() {
            for (left, right) in [(by, 0.0), (0.0, by)] {
                if place.caption.is_some_and(|room| room.size.width < WIDEST) {
                    place.caption = self.floor.widen(Thing::Caption(position), left, right);
                }
            }
        }
    }
}
