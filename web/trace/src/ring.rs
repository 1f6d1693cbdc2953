//! The servers at the present moment, with the message of that line.

use std::f64::consts::{PI, TAU};

use quorumscope_trace::{Body, Role};
use yew::prelude::*;

use crate::infer::{Known, Standing};
use crate::run::Scene;
use crate::svg::geometry::{Point, Segment, Size};
use crate::svg::number::{fine, num};
use crate::svg::shapes::{CROWN, path, term_class, title, translate};
use crate::svg::{arrow, badge, cross, lettering, line, maths, real, use_picture};

/// The radius of the disc on which [`CROWN`] sits.
const FACE: f64 = 29.0;

struct Layout {
    centre: Point,
    seats: Vec<Point>,
    /// The radius of a server.
    disc: f64,
}

#[function_component]
pub(crate) fn Ring(scene: &Scene) -> Html {
    use_picture("ring", "Servers", 410.0, |size| {
        let servers = scene.run.servers_at(scene.moment);
        let layout = Layout::new(size, servers.len());
        let pairs = (0..servers.len()).flat_map(|to| (0..to).map(move |from| (from, to)));
        html! {
            <>
                { for pairs.map(|(from, to)| layout.link(&servers, from, to)) }
                for (server, known) in servers.iter().enumerate() {
                    { layout.server(server, scene.run.trace.servers[server], known.standing) }
                }
                { layout.event(scene) }
            </>
        }
    })
}

impl Layout {
    fn new(size: Size, count: usize) -> Self {
        let seat = |server| Point::towards(TAU * real(server) / real(count));
        let depth = 1.0 + seat(count / 2).y;
        let largest = (size.height / 9.0).min(32.0);
        // The crown needs room above the first server, and the labels beside the others.
        let radius =
            ((size.height - 2.9 * largest - 8.0) / depth.max(1.0)).min(size.width / 2.0 - 92.0);
        let disc = largest.min(0.62 * radius * maths::sin(PI / real(count.max(2))));
        let centre = Point::new(
            size.width / 2.0,
            (size.height - depth * radius) / 2.0 + 0.4 * disc + radius,
        );
        Self {
            centre,
            seats: (0..count)
                .map(|server| centre + seat(server) * radius)
                .collect(),
            disc,
        }
    }

    fn way(&self, from: usize, to: usize) -> Segment {
        Segment::new(self.seats[from], self.seats[to]).shortened(self.disc + 2.0, self.disc + 2.0)
    }

    fn link(&self, servers: &[Known], one: usize, other: usize) -> Html {
        let is_cut = |from: usize, to: usize| servers[from].cuts & (1 << to) != 0;
        let way = self.way(one, other);
        let [there, back] = [is_cut(one, other), is_cut(other, one)];
        // A cut in one direction has half a wall, on the right of that direction.
        let end = |is_cut, length| way.at(0.5) + way.right() * if is_cut { length } else { 0.0 };
        html! {
            <g class={classes!("link", (there && back).then_some("cut"))}>
                { line("line", way) }
                if there || back {
                    { title(if there && back { "This link is down." } else { "This link is down in one direction." }) }
                    { line("wall", Segment::new(end(there, 5.0), end(back, -5.0))) }
                }
            </g>
        }
    }

    fn server(&self, server: usize, name: i64, standing: Standing) -> Html {
        let role = match standing.role {
            _ if standing.is_down => "crashed",
            Some(Role::Leader) => "leader",
            Some(Role::Candidate) => "candidate",
            Some(Role::Follower) => "follower",
            None => "unknown",
        };
        let term = standing.term.map_or("?".into(), |term| term.to_string());
        let (seat, scale) = (self.seats[server], self.disc / FACE);
        let font = (12.0 / scale).max(21.0).min(78.0 / real(term.len()));
        let is_crowded = self.seats.len() > 7;
        let (anchor, offset) = if is_crowded {
            let outwards = Segment::new(self.centre, seat).along();
            let crown = if standing.role == Some(Role::Leader) && outwards.y < -0.6 {
                0.7
            } else {
                0.0
            };
            let (anchor, gap) = match outwards.x {
                ..-0.5 => ("end", 7.0),
                0.5.. => ("start", 7.0),
                _ => ("middle", 12.0),
            };
            (anchor, outwards * (self.disc * (1.0 + crown) + gap))
        } else if server == 0 {
            // The next server may wear a crown.
            ("start", Point::new(self.disc + 6.0, -self.disc - 6.0))
        } else if seat.x < self.centre.x - 1.0 {
            ("end", Point::new(-self.disc - 6.0, -9.0))
        } else {
            ("start", Point::new(self.disc + 6.0, -9.0))
        };
        html! {
            <g class="seat" transform={translate(seat.x, seat.y)} role="img"
                data-server={name.to_string()} data-role={role} data-term={term.clone()}>
                { title(&format!("Server {name}: {role}, term {term}, as far as the messages show")) }
                <text class="name" text-anchor={anchor} transform={translate(offset.x, offset.y)}>
                    { if is_crowded || !(0..10).contains(&name) { lettering::elide(&name.to_string(), 56.0, 14.0) } else { format!("server {name}") } }
                    if !is_crowded {
                        <tspan class="role" x="0" dy="16">{ role }</tspan>
                    }
                </text>
                <g class={classes!("server", role, term_class(standing.term.unwrap_or(0)))} transform={format!("scale({})", fine(scale))}>
                    <circle class="body" r={num(FACE).to_string()} />
                    if standing.is_down {
                        { cross("cross", Point::default(), 11.0) }
                    } else {
                        <text class="term" font-size={num(font).to_string()}>{ term }</text>
                    }
                    if standing.role == Some(Role::Leader) {
                        { path("crown", CROWN.into()) }
                    }
                </g>
            </g>
        }
    }

    fn event(&self, scene: &Scene) -> Html {
        let run = &scene.run;
        let seat = self.seats[run.trace.actor(&run.trace.events[scene.moment])];
        let mut place = seat + Segment::new(seat, self.centre).along() * (self.disc + 8.0);
        let message = run.message(scene.moment).map(|message| {
            let (way, arrives) = (
                self.way(message.from, message.to).shifted(5.0),
                message.received.is_some(),
            );
            // On a short way the number would hide the arrow.
            let aside = if way.length() < 56.0 { 18.0 } else { 0.0 };
            place = way.at(0.4) + Segment::new(way.at(0.4), self.centre).along() * aside;
            let way = Segment::new(way.from, way.at(if arrives { 1.0 } else { 0.75 }));
            arrow(way, matches!(message.body, Body::Reply { .. }), arrives)
        });
        html! { <g class={scene.tone(scene.moment)}>{ message }{ scene.step_at(scene.moment).map(|step| badge(step, place)) }</g> }
    }
}
