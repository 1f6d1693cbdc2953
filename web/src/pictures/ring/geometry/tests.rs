//! What must hold of every layout, checked at the sizes the page is made for.

use super::parting::Curve;
use super::*;

const SIZES: [(f64, f64); 4] = [
    (900.0, 480.0),
    (800.0, 380.0),
    (390.0, 420.0),
    (1920.0, 1040.0),
];
/// The ring of a figure of 280 by 200 pixels, its line of buttons left out.
const SMALL: Size = Size {
    width: 280.0,
    height: 160.0,
};

fn sizes() -> impl Iterator<Item = Size> {
    SIZES
        .into_iter()
        .map(|(width, height)| Size { width, height })
}

fn client(position: usize) -> ClientId {
    ClientId::from_position(position).unwrap()
}

/// Seats in which client `i` sits with server `of(i)`; `None` waits at the edge.
fn seats(clients: usize, of: impl Fn(usize) -> Option<usize>) -> Vec<Seat> {
    (0..clients)
        .map(|position| Seat {
            client: client(position),
            server: of(position).map(ServerId::from_position),
            is_file_server: false,
        })
        .collect()
}

/// Everything that may not overlap: its name, a rectangle, and how far it reaches beyond that.
fn things(layout: &Layout) -> Vec<(String, Area, f64)> {
    let point = |at| Area::around(at, 0.0, 0.0);
    let mut things = Vec::new();
    for (position, spot) in layout.servers.iter().enumerate() {
        let name = ServerId::from_position(position);
        things.push((format!("{name}"), point(spot.at), TIMER * layout.scale()));
        things.push((format!("label of {name}"), spot.label.area(spot.at), 0.0));
    }
    for place in &layout.clients {
        let name = place.client;
        things.push((
            format!("{name}"),
            point(place.at),
            seats::radius(layout.terse),
        ));
        things.extend(
            place
                .caption
                .map(|room| (format!("caption of {name}"), room, 0.0)),
        );
    }
    things
}

/// What overlaps or leaves the picture.
fn clashes(layout: &Layout, what: &str) -> Vec<String> {
    let things = things(&layout.clone().completed(None));
    let mut found = Vec::new();
    for (position, (name, area, reach)) in things.iter().enumerate() {
        if area.widened(*reach).outside(layout.size) >= 1.0 {
            found.push(format!("{what}: {name} leaves the picture: {area:?}"));
        }
        for (other_name, other, other_reach) in &things[position + 1..] {
            let x = (area.corner.x - other.right()).max(other.corner.x - area.right());
            let y = (area.corner.y - other.bottom()).max(other.corner.y - area.bottom());
            if x.max(0.0).hypot(y.max(0.0)) <= reach + other_reach {
                found.push(format!("{what}: {name} overlaps {other_name}"));
            }
        }
    }
    found
}

#[test]
fn a_larger_picture_never_has_a_smaller_ring() {
    for (servers, clients) in [(2, 0), (3, 3), (5, 0), (9, 3), (13, 8)] {
        let radii = |width: u32, height: u32| {
            let (width, height) = (f64::from(width), f64::from(height));
            let pixels = Size { width, height };
            let layout = Ring::largest(pixels, servers, clients).layout(pixels, 1.0);
            (layout.ring, layout.node)
        };
        for width in (240..2_000).step_by(37) {
            for height in (120..1_100).step_by(23) {
                let (ring, node) = radii(width, height);
                for larger in [radii(width + 37, height), radii(width, height + 23)] {
                    assert!(
                        larger.0 >= ring && larger.1 >= node,
                        "{servers} in {width} by {height}"
                    );
                }
            }
        }
    }
}

#[test]
fn a_crowd_fits_the_smallest_pictures() {
    let mut found = Vec::new();
    for (width, height) in [
        (280.0, 160.0),
        (360.0, 300.0),
        (300.0, 600.0),
        (900.0, 220.0),
    ] {
        for (servers, clients) in [(3, 8), (9, 3), (13, 0), (13, 8), (5, 26)] {
            let crowd = seats(clients, |position| Some(position % servers));
            let layout = Layout::new(Size { width, height }, servers, &crowd);
            let what = format!("{width} by {height}, {servers} and {clients}");
            found.extend(clashes(&layout, &what));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn labels_and_captions_take_the_room_that_is_free() {
    let layout = Layout::new(sizes().next().unwrap(), 5, &seats(1, |_| Some(1))).completed(None);
    for spot in &layout.servers {
        assert!(
            spot.label.words != Words::Name && spot.label.width > 100.0,
            "{spot:?}"
        );
    }
    // The caption reaches from S1's label to the picture's edge.
    assert!(layout.clients[0].caption.unwrap().size.width >= 1.5 * CAPTION);
}

#[test]
fn servers_stand_clockwise_from_twelve() {
    for size in sizes() {
        let layout = Layout::new(size, 4, &[]);
        let [top, right, bottom, left] = [0, 1, 2, 3].map(|at: usize| layout.servers[at].at);
        assert!(top.y < right.y && right.y < bottom.y);
        assert!(left.x < top.x && top.x < right.x);
        assert!((top.x - bottom.x).abs() < 1e-6 && (left.y - right.y).abs() < 1e-6);
    }
}

#[test]
fn the_ring_uses_the_room_it_has() {
    for (size, servers, least) in [
        (SMALL, 5, 0.85),
        (SMALL, 3, 0.75),
        (sizes().next().unwrap(), 5, 0.9),
        (sizes().next().unwrap(), 9, 0.9),
        (sizes().last().unwrap(), 5, 0.9),
    ] {
        let layout = Layout::new(size, servers, &[]);
        let tops = layout.servers.iter().map(|spot| spot.at.y - layout.node);
        let bottoms = layout.servers.iter().map(|spot| spot.at.y + layout.node);
        // Above the uppermost server is room for its crown.
        let used =
            bottoms.fold(0.0, f64::max) - tops.fold(f64::MAX, f64::min) + 24.0 * layout.scale();
        let share = used / layout.size.height;
        assert!(share > least, "{size:?} {servers}: {share}");
    }
}

#[test]
fn text_grows_with_the_picture_and_never_shrinks() {
    let zoom = |size: Size| size.width / Layout::new(size, 5, &[]).size.width;
    assert!((zoom(SMALL) - 1.0).abs() < 1e-9);
    assert!(zoom(sizes().last().unwrap()) > 2.0);
}

#[test]
fn roles_are_left_out_before_servers_touch() {
    let has_roles = |servers| {
        let spots = Layout::new(SMALL, servers, &[]).servers;
        spots.iter().all(|spot| spot.label.words != Words::Name)
    };
    assert!(has_roles(3) && !has_roles(13));
    let layout = Layout::new(SMALL, 9, &[]);
    let next = layout.servers[1].at - layout.servers[0].at;
    assert!(next.length() > 2.0 * layout.node);
}

/// The points along a line.
fn points(curve: &Curve) -> impl Iterator<Item = Point> + '_ {
    let steps = move |arc| (0..=40).map(move |step| curve.at(arc, f64::from(step) / 40.0));
    (0..curve.arcs.len()).flat_map(steps)
}

#[test]
fn the_line_of_a_partition_keeps_clear_of_every_server() {
    let mut found = Vec::new();
    for size in sizes().chain([SMALL]) {
        for servers in 2..=7 {
            let layout = Layout::new(size, servers, &[]);
            for group in 1..(1_u32 << servers) - 1 {
                let all = (0..servers).map(ServerId::from_position);
                let group: Vec<_> = all.filter(|id| group >> id.position() & 1 == 1).collect();
                let curve = layout.parting(&group).unwrap();
                let least = points(&curve)
                    .flat_map(|point| {
                        layout
                            .servers
                            .iter()
                            .map(move |spot| (point - spot.at).length())
                    })
                    .fold(f64::MAX, f64::min);
                if least < 1.15 * layout.node {
                    found.push(format!(
                        "{size:?} {servers} {group:?}: {least} of {}",
                        layout.node
                    ));
                }
            }
        }
    }
    assert!(found.is_empty(), "{} {found:#?}", found.len());
}

#[test]
fn a_line_round_servers_that_are_no_neighbours_takes_their_clients_in() {
    for size in sizes() {
        let layout = Layout::new(size, 5, &seats(3, |client| Some([0, 0, 2][client])));
        let clients: Vec<_> = layout.clients.iter().map(|place| place.at).collect();
        let group = [ServerId::new(1), ServerId::new(3)];
        let outline: Vec<_> = points(&layout.parting_with(&group, &clients).unwrap()).collect();
        assert!(
            clients.iter().all(|client| inside(&outline, *client)),
            "{size:?}"
        );
        assert_eq!(layout.caught(&outline), group, "{size:?}");
    }
}

#[test]
fn a_partition_has_its_group_on_one_side() {
    let layout = Layout::new(sizes().next().unwrap(), 5, &[]);
    let server = ServerId::new;
    // S1 and S3 do not stand side by side: the line goes round both, and leaves out the others.
    let curve = layout.parting(&[server(1), server(3)]).unwrap();
    let outline: Vec<_> = points(&curve).collect();
    let caught: Vec<_> = layout
        .caught(&outline)
        .iter()
        .map(|id| id.number())
        .collect();
    assert_eq!(caught, [1, 3]);
    // S4 and S5 do: the line crosses the ring between them and the others.
    let curve = layout.parting(&[server(4), server(5)]).unwrap();
    let mut outline: Vec<_> = points(&curve).collect();
    outline.push(Point::new(-1e4, 0.0));
    let caught: Vec<_> = layout
        .caught(&outline)
        .iter()
        .map(|id| id.number())
        .collect();
    assert_eq!(caught, [4, 5]);
    assert_eq!(layout.parting(&[]), None);
}

#[test]
fn a_bearing_points_from_one_server_at_another() {
    let size = Size {
        width: 900.0,
        height: 480.0,
    };
    let layout = Layout::new(size, 4, &[]);
    let server = ServerId::new;
    let down = layout.bearing(server(1), server(3)).unwrap();
    let right = layout.bearing(server(4), server(2)).unwrap();
    assert!((down.abs() - PI).abs() < 1e-9);
    assert!((right - PI / 2.0).abs() < 1e-9);
    assert_eq!(layout.bearing(server(1), server(5)), None);
}

#[test]
fn nothing_overlaps_or_leaves_the_picture() {
    let mut found = Vec::new();
    for size in sizes() {
        for servers in 1..=9 {
            for clients in 0..=6 {
                let spread = seats(clients, |position| Some(position % servers));
                let layout = Layout::new(size, servers, &spread);
                found.extend(clashes(
                    &layout,
                    &format!("{size:?} {servers} {clients} spread"),
                ));
                let unconnected = seats(clients, |_| None);
                let layout = Layout::new(size, servers, &unconnected);
                found.extend(clashes(
                    &layout,
                    &format!("{size:?} {servers} {clients} none"),
                ));
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn clients_crowd_round_any_one_server_without_overlap() {
    let mut found = Vec::new();
    for size in sizes() {
        for servers in 1..=9 {
            for home in 0..servers {
                for clients in [1, 3, 6] {
                    let crowd = seats(clients, |_| Some(home));
                    let layout = Layout::new(size, servers, &crowd);
                    let what = format!("{size:?} {servers} {clients} at {home}");
                    found.extend(clashes(&layout, &what));
                }
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn clients_stand_outside_the_ring() {
    for size in sizes() {
        for servers in 2..=9 {
            let spread = seats(servers.min(6), Some);
            let layout = Layout::new(size, servers, &spread);
            for place in &layout.clients {
                let from_centre = (place.at - layout.centre).length();
                assert!(from_centre > layout.ring, "{size:?} {servers} {place:?}");
            }
        }
    }
}

#[test]
fn on_a_phone_no_session_line_passes_behind_another_server() {
    let mut strays = Vec::new();
    for height in (240..=420).step_by(20) {
        for (one, other) in (0..5).flat_map(|one| (0..one).map(move |other| (other, one))) {
            let pair = seats(2, |position| Some([one, other][position]));
            let (width, height) = (350.0, f64::from(height));
            let layout = Layout::new(Size { width, height }, 5, &pair);
            for (place, home) in layout.clients.iter().zip([one, other]) {
                let session = Segment::new(layout.servers[home].at, place.at);
                let discs = layout
                    .servers
                    .iter()
                    .map(|it| Area::around(it.at, 1.5 * layout.node, 1.5 * layout.node));
                let mut others = discs.enumerate().filter(|(server, _)| *server != home);
                let is_hidden = others.any(|(_, disc)| session.crosses(disc));
                strays.extend(is_hidden.then_some((height, one, other)));
            }
        }
    }
    assert_eq!(strays, []);
}

#[test]
fn messages_in_opposite_directions_never_touch() {
    for size in sizes() {
        for servers in 2..=9 {
            let spread = seats(1, Some);
            let layout = Layout::new(size, servers, &spread);
            let a = Endpoint::from(ServerId::new(1));
            for b in [Endpoint::from(ServerId::new(2)), Endpoint::from(client(0))] {
                let (there, back) = (layout.lane(a, b).unwrap(), layout.lane(b, a).unwrap());
                for step in 0..=100 {
                    let at = there.at(f64::from(step) / 100.0);
                    assert!(back.distance(at) >= 2.0 * layout.disc);
                }
            }
        }
    }
}

#[test]
fn a_one_way_wall_stands_on_the_lane_it_closes() {
    let size = Size {
        width: 900.0,
        height: 480.0,
    };
    let layout = Layout::new(size, 5, &[]);
    let (a, b) = (
        Endpoint::from(ServerId::new(1)),
        Endpoint::from(ServerId::new(3)),
    );
    let wall = layout.wall(a, b).unwrap();
    let closed = layout.lane(a, b).unwrap();
    let open = layout.lane(b, a).unwrap();
    assert!(wall.distance(closed.at(0.5)) < 1e-6);
    assert!(wall.distance(open.at(0.5)) > layout.disc);
}

#[test]
fn a_note_stays_in_the_picture_and_off_what_it_is_about() {
    for size in sizes().chain([SMALL]) {
        let layout = Layout::new(size, 5, &[]);
        let note = Size {
            width: 260.0,
            height: 41.0,
        };
        for a in 1..=5 {
            for b in (1..=5).filter(|b| *b != a) {
                let lane = layout.lane(ServerId::new(a).into(), ServerId::new(b).into());
                let at = lane.unwrap().at(0.5);
                let area = layout.note(at, note);
                assert!(area.outside(layout.size) < 1e-6, "{size:?} {a} {b}");
                let message = Area::around(at, 2.0 * layout.disc, 2.0 * layout.disc);
                assert!(area.overlap(message) < 1e-6, "{size:?} {a} {b}");
            }
        }
    }
}

#[test]
fn a_lasso_catches_the_servers_it_goes_round() {
    let size = Size {
        width: 900.0,
        height: 480.0,
    };
    let layout = Layout::new(size, 5, &[]);
    let Size { width, height } = layout.size;
    let whole =
        [(0.0, 0.0), (width, 0.0), (width, height), (0.0, height)].map(|(x, y)| Point::new(x, y));
    assert_eq!(layout.caught(&whole).len(), 5);
    let right = [
        (width / 2.0 + 0.5, 0.0),
        (width, 0.0),
        (width, height),
        (width / 2.0 + 0.5, height),
    ]
    .map(|(x, y)| Point::new(x, y));
    let caught: Vec<_> = layout.caught(&right).iter().map(|id| id.number()).collect();
    assert_eq!(caught, [2, 3]);
    assert_eq!(layout.caught(&[]), []);
}

#[test]
fn a_segment_crosses_what_it_runs_through_and_nothing_else() {
    let area = Area::new(10.0, 10.0, 10.0, 10.0);
    let through = Segment::new(Point::new(0.0, 0.0), Point::new(30.0, 30.0));
    let past = Segment::new(Point::new(0.0, 25.0), Point::new(5.0, 0.0));
    let short = Segment::new(Point::new(0.0, 0.0), Point::new(9.0, 9.0));
    assert!(through.crosses(area));
    assert!(!past.crosses(area));
    assert!(!short.crosses(area));
}
