//! The places of what lies above the ring for a while: the acts of a selected server, and an explanation.

use quorumscope_core::ids::ServerId;

use super::{Area, HALO, Layout, Point, Segment, Size, TIMER};
use crate::pictures::floor::{Floor, Offer, Shape, Thing};

/// What it costs to cover the whole of a server or a client, or a part of a name or of a link that is being watched.
const SERVER: f64 = 600.0;
const CLIENT: f64 = 300.0;
const NAME: f64 = 15.0;
const OWN_NAME: f64 = 80.0;
const LINK: f64 = 150.0;

impl Layout {
    /// The best place for a box of one of these sizes: near a server, and off its links.
    pub(crate) fn bar(&self, server: ServerId, sizes: &[Size]) -> Option<Area> {
        let at = self.spot_of(server)?.at;
        let mut floor = self.floor_round(at, HALO * self.scale());
        for other in self.servers.iter().filter(|other| other.at != at) {
            floor.draw(Segment::new(at, other.at), 0.0, LINK);
        }
        self.overlay(&floor, at, sizes)
    }

    /// The place of a note about something at `at`. It covers that thing only if the picture has no other room.
    pub(crate) fn note(&self, at: Point, size: Size) -> Area {
        let place = self.overlay(&self.floor_round(at, 16.0), at, &[size]);
        place.unwrap_or(Area::around(at, size.width, size.height).within(self.size))
    }

    /// A floor on which only the subject of an overlay is in the way. An overlay may cover the rest, at a cost.
    fn floor_round(&self, subject: Point, radius: f64) -> Floor {
        let mut floor = Floor::new(self.size);
        floor.put(Thing::Note, Shape::disc(subject, radius));
        floor
    }

    fn overlay(&self, floor: &Floor, at: Point, sizes: &[Size]) -> Option<Area> {
        let drawback = |shape: Shape| {
            let area = shape.area();
            let share =
                |centre, side: f64| area.overlap(Area::around(centre, side, side)) / side / side;
            let servers = self.servers.iter().map(|spot| {
                let hides_name = area.overlap(spot.label.area(spot.at)) > 0.0;
                // Without its own server's name, a bar would seem to belong to a neighbour.
                let name = if spot.at == at { OWN_NAME } else { NAME };
                SERVER * share(spot.at, 2.0 * TIMER * self.scale()) + name * f64::from(hides_name)
            });
            let clients = self.clients.iter().map(|own| CLIENT * share(own.at, 32.0));
            servers.chain(clients).sum()
        };
        let mut best = None;
        for size in sizes {
            let shape = Area::around(at, size.width, size.height).into();
            floor.search(Offer { shape, cost: 0.0 }, &drawback, &mut best);
        }
        best.map(|offer| offer.shape.area())
    }
}
