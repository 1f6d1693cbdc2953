//! The stage of a service that describes itself: its servers, the arrows between them, and the circle with its marks.

use std::rc::Rc;

use quorumscope_core::ids::{Endpoint, ServerId};
use quorumscope_core::scene::{Look, Pointer, Scene, Tone};
use quorumscope_core::sorting::SharedSort;
use quorumscope_core::view::View;
use yew::prelude::*;

use super::apart::{named, pair};
use super::geometry::{Area, Form, LINE, Layout, Point, Segment, Words, bearing_of, rotation};
use super::marks::{Mark, Marks};
use crate::input::intent::Target;
use crate::pictures::floor::Floor;
use crate::svg::lettering;
use crate::svg::number::num;

/// The size of the word beside a mark.
const MARK: f64 = 11.0;

/// The class that sets the colour of a tone.
pub(crate) const fn tone_class(tone: Tone) -> &'static str {
    match tone {
        Tone::Quiet => "tone-quiet",
        Tone::Busy => "tone-busy",
        Tone::Good => "tone-good",
        Tone::Warning => "tone-warning",
        Tone::Bad => "tone-bad",
        Tone::Plain => "tone-plain",
    }
}

/// What an arrow means, for the legend.
pub(super) fn meaning(arrow: Pointer) -> String {
    let when = if arrow.on_demand {
        " Point at a server to see it."
    } else {
        ""
    };
    format!("The arrow leads from a server to its {}.{when}", arrow.name)
}

/// An arrow for the legend.
pub(super) fn sample(arrow: Pointer) -> Html {
    html! { <g class={classes!("pointer", tone_class(arrow.tone))}><path class="way" d="M-10 0H4" /><path class="point" d="M10 0l-8 -4v8z" /></g> }
}

/// The arrows of a server in words: `successor is S3`, `fingers are S4 and S7`.
fn pointers(scene: &Scene, id: ServerId) -> Vec<String> {
    let mut own: Vec<_> = scene.arrows.iter().filter(|it| it.from == id).collect();
    own.shared_sort_by_key(|it| (it.on_demand, it.name));
    let words = |alike: &[&Pointer]| {
        let targets: Vec<_> = alike.iter().map(|it| it.to).collect();
        let verb = if targets.len() == 1 { " is" } else { "s are" };
        format!("{}{verb} {}", alike[0].name, named(&targets))
    };
    own.chunk_by(|a, b| a.name == b.name).map(words).collect()
}

/// What a running server of a scene is, and where its arrows lead.
pub(super) fn explain(view: &View, id: ServerId) -> Option<String> {
    let (scene, server) = (view.scene.as_ref()?, view.servers.get(id.position())?);
    let look = scene
        .servers
        .get(id.position())
        .filter(|_| server.up && !server.paused)?;
    let arrows = pointers(scene, id)
        .into_iter()
        .map(|it| format!(" Its {it}."));
    Some(format!(
        "{id}, {}. {}.{}",
        look.role,
        look.meaning,
        arrows.collect::<String>()
    ))
}

#[derive(Properties, Clone)]
pub(super) struct Props {
    pub(super) view: Rc<View>,
    pub(super) layout: Rc<Layout>,
    pub(super) marks: Rc<Marks>,
}

/// A scene changes far less often than messages move.
impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        let states = |props: &'_ Self| -> Vec<_> {
            let servers = props.view.servers.iter();
            servers
                .map(|it| (it.up, it.paused, props.marks.of(it.id.into())))
                .collect()
        };
        Rc::ptr_eq(&self.layout, &other.layout)
            && self.view.scene == other.view.scene
            && states(self) == states(other)
    }
}

impl Props {
    fn is_focused(&self, id: ServerId) -> bool {
        self.marks.selected == Some(Target::Server(id))
            || self.marks.lit.endpoints == [Endpoint::from(id)]
    }
}

/// What lies under the messages: the circle, its marks, and the arrows.
#[function_component]
pub(super) fn Backdrop(props: &Props) -> Html {
    let Some(scene) = &props.view.scene else {
        return Html::default();
    };
    let arrows = scene
        .arrows
        .iter()
        .filter(|it| !it.on_demand || props.is_focused(it.from));
    let arrows = arrows.filter_map(|it| {
        let (way, tip) = route(&props.layout, it)?;
        Some(html! { <Arrow pointer={*it} {way} {tip} /> })
    });
    html! {
        <g class="backdrop" aria-hidden="true">
            if let Form::Circle(dots) = &props.layout.form {
                { circle(props, dots) }
            }
            <g>{ for arrows }</g>
            if let Form::Circle(_) = &props.layout.form {
                { marks(props, scene) }
            }
        </g>
    }
}

/// The circle of numbers, with a stalk from each server to its exact place.
fn circle(props: &Props, dots: &[Point]) -> Html {
    let Layout { centre, ring, .. } = *props.layout;
    let (mut stalks, mut points) = (String::new(), String::new());
    for ((dot, spot), server) in dots
        .iter()
        .zip(&props.layout.servers)
        .zip(&props.view.servers)
    {
        let foot = spot.at - Point::towards(spot.bearing) * props.layout.node;
        stalks.extend(["M", &pair(*dot), "L", &pair(foot)]);
        if server.up {
            points.extend(["M", &pair(*dot), "h0.01"]);
        }
    }
    html! {
        <>
            <circle class="numbers" cx={num(centre.x).to_string()} cy={num(centre.y).to_string()} r={num(ring).to_string()} />
            <path class="stalks" d={stalks} />
            <path class="dots" d={points} />
        </>
    }
}

/// A tick for each mark, and its word inside the circle where that covers no other word.
fn marks(props: &Props, scene: &Scene) -> Html {
    let Layout { centre, ring, .. } = *props.layout;
    let mut floor = Floor::new(props.layout.size);
    // The last marks are on top, so they get their words first.
    let mut drawn: Vec<_> = (scene.marks.iter().rev())
        .map(|mark| {
            let out = Point::towards(bearing_of(mark.at));
            let is_focused = mark.owner.is_some_and(|it| props.is_focused(it));
            let d = format!("M{}L{}", pair(centre + out * (ring - 5.0)), pair(centre + out * (ring + 5.0)));
            let word = lettering::fitted(&mark.label, 0.7 * ring, MARK).filter(|it| !it.is_empty());
            let word = word.and_then(|word| {
                let width = lettering::width(&word, MARK);
                let inwards = Point::new(out.x * width / 2.0, out.y * MARK / 2.0);
                let area = |depth| Area::around(centre + out * (ring - depth) - inwards, width, MARK);
                let area = floor.claim([13.0, 26.0, 39.0].map(area))?;
                let Point { x, y } = area.centre();
                Some(html! { <text x={num(x).to_string()} y={num(y).to_string()}>{ word }</text> })
            });
            html! { <g class={classes!("notch", tone_class(mark.tone), is_focused.then_some("focused"))}><path {d} />{ word }</g> }
        })
        .collect();
    drawn.reverse();
    html! { <g>{ for drawn }</g> }
}

/// The ends of an arrow with the control point between them, and whether it has room for a tip.
fn route(layout: &Layout, arrow: &Pointer) -> Option<([Point; 3], bool)> {
    let (from, to) = (arrow.from.into(), arrow.to.into());
    let line = layout.link(from, to).filter(|_| from != to)?;
    let middle = line.at(0.5);
    let control = if layout.chord(from, to).is_some() {
        // Arrows bend inwards, so that even a short one leaves the circle. One across the middle stays straight.
        let inwards = Segment::new(middle, layout.centre);
        let depth = (0.3 * line.length() + 7.0).min(0.45 * inwards.length());
        middle + inwards.along() * depth
    } else {
        middle
    };
    Some(([line.from, control, line.to], line.length() > 12.0))
}

#[derive(Properties, PartialEq)]
struct ArrowProps {
    pointer: Pointer,
    way: [Point; 3],
    tip: bool,
}

#[function_component]
fn Arrow(ArrowProps { pointer, way, tip }: &ArrowProps) -> Html {
    let [from, control, to] = *way;
    let last = Segment::new(control, to);
    let place = format!(
        "translate({})rotate({})",
        pair(to - last.along() * 2.0),
        num(rotation(last.bearing()))
    );
    html! {
        <g class={classes!("pointer", tone_class(pointer.tone))} data-pointer={format!("{} {} {}", pointer.from, pointer.name, pointer.to)}>
            <path class="way" d={format!("M{}Q{} {}", pair(from), pair(control), pair(to))} />
            if *tip {
                <path class="point" d="M0 0l-7.5 -3.2v6.4z" transform={place} />
            }
        </g>
    }
}

/// The servers.
#[function_component]
pub(super) fn Cast(props: &Props) -> Html {
    let Some(scene) = &props.view.scene else {
        return Html::default();
    };
    let servers = props.view.servers.iter().zip(&scene.servers);
    let actors = servers.map(|(server, look)| {
        let id = server.id;
        let lasting = scene.arrows.iter().filter(|it| it.from == id && !it.on_demand);
        html! {
            <Actor key={id.number()} {id} look={look.clone()} up={server.up} paused={server.paused}
                arrows={lasting.copied().collect::<Vec<_>>()} layout={props.layout.clone()} mark={props.marks.of(id.into())} />
        }
    });
    html! { <g class="servers">{ for actors }</g> }
}

#[derive(Properties, PartialEq)]
struct ActorProps {
    id: ServerId,
    look: Look,
    up: bool,
    paused: bool,
    arrows: Vec<Pointer>,
    layout: Rc<Layout>,
    mark: Mark,
}

/// One server. With a label beside it, its disc holds its badge. Without one, the disc holds its name.
#[function_component]
fn Actor(props: &ActorProps) -> Html {
    let ActorProps {
        id,
        look,
        up,
        paused,
        ..
    } = props;
    let Some(spot) = props.layout.spot_of(*id) else {
        return Html::default();
    };
    let (radius, label) = (props.layout.node, spot.label);
    let role = if *up { look.role } else { "crashed" };
    let badge = Some(&look.badge).filter(|it| *up && !it.is_empty());
    // The name begins with the visible text, so that speech input finds the server (WCAG 2.5.3).
    let mut name = vec![id.to_string()];
    name.extend(badge.cloned());
    name.push(role.to_owned());
    name.extend(paused.then(|| "paused".to_owned()));
    name.extend(
        props
            .arrows
            .iter()
            .map(|it| format!("{} {}", it.name, it.to)),
    );
    let has_label = label.words != Words::Name;
    let inside = match badge {
        _ if !has_label && radius < 11.0 => id.number().to_string(),
        _ if !has_label => id.to_string(),
        badge => badge.cloned().unwrap_or_default(),
    };
    let size = (1.75 * radius / lettering::width(&inside, 1.1).max(1.4)).min(17.0);
    let size = if has_label { size } else { size.min(12.5) };
    let corner = Point::towards(if has_label { 2.4 } else { spot.bearing }) * (radius + 1.5);
    let arm = num(0.4 * radius);
    let class = classes!(
        "server",
        "actor",
        tone_class(look.tone),
        (!up).then_some("crashed"),
        props.mark.class()
    );
    let x = num(label.at.x).to_string();
    html! {
        <g class="seat" transform={format!("translate({})", pair(spot.at))}>
            <g {class} role="button" tabindex={props.mark.tab_index()} aria-label={name.join(", ")}
                data-server={id.to_string()} data-role={role} data-up={up.to_string()} data-paused={paused.to_string()}>
                <circle class="halo" r={num(1.15 * radius + 2.0).to_string()} />
                <circle class="body" r={num(radius).to_string()} />
                if has_label && !up {
                    <path class="cross" d={format!("M-{arm} -{arm}L{arm} {arm}M{arm} -{arm}L-{arm} {arm}")} />
                }
                <text class="inside" font-size={num(size).to_string()}>{ inside }</text>
                if *paused {
                    <g class="pause" transform={format!("translate({})scale(0.6)", pair(corner))}><circle r="10.5" /><path d="M-3 -4.5v9M3 -4.5v9" /></g>
                } else if let Some(badge) = badge.filter(|_| !has_label && radius >= 9.0) {
                    { chip(badge, corner) }
                }
            </g>
            if has_label {
                <text class="name" x={x.clone()} y={num(label.at.y).to_string()} text-anchor={label.anchor.name()}>
                    <tspan>{ id.to_string() }</tspan><tspan class="role" {x} dy={num(LINE).to_string()}>{ role }</tspan>
                </text>
            }
        </g>
    }
}

/// A badge on the rim of a small server.
fn chip(badge: &str, at: Point) -> Html {
    let width = (lettering::width(badge, 9.0) + 5.0).max(12.0);
    html! {
        <g class="tally" transform={format!("translate({})", pair(at))}>
            <rect x={num(-width / 2.0).to_string()} y="-6" width={num(width).to_string()} height="12" rx="6" />
            // The space keeps the badge apart from the server's name in the element's text.
            <text>{ format!(" {badge}") }</text>
        </g>
    }
}
