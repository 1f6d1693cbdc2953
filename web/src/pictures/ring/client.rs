//! A client: its letter, what it asks, and how its session stands.

use quorumscope_core::ids::ClientId;
use quorumscope_core::view::change::Change;
use quorumscope_core::view::{ClientStatus, ClientView, Judgement, Labels, OperationView};
use yew::prelude::*;

use super::client_class;
use super::geometry::Place;
use super::marks::Mark;
use crate::inspector::facts;
use crate::svg::lettering::{elide, width};
use crate::svg::maths;
use crate::svg::number::{fine, num};

/// How many characters fit under a client: of an operation, and of what a recipe has.
const FITS: usize = 13;
const FITS_STANDING: usize = 18;

/// The signs of a recipe: a tick if it holds, an exclamation mark if its client is mistaken, and otherwise three dots.
pub(super) const HELD: &str = "M-3 0.2L-0.8 2.6L3.2 -2.6";
const MISTAKEN: &str = "M0 -3.4v3.4M0 3.2h0.01";
const AWAITED: &str = "M-3.2 0h0.01M0 0h0.01M3.2 0h0.01";

/// What of a client is drawn here; its timer is not.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Guest {
    id: ClientId,
    status: ClientStatus,
    paused: bool,
    below: String,
    /// How its latest recipe stands, while there is one: its class and its sign.
    recipe: Option<(&'static str, &'static str)>,
    /// How many events of watches it was told of: it flashes at each.
    told: u64,
    /// Whether what stands below is bad news.
    trouble: bool,
    answer: Answer,
    name: String,
}

/// What a client's latest request has come to.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Answer {
    Stale,
    /// The caption only says that a write has succeeded.
    Confirmed,
    Other,
}

impl Guest {
    /// What is drawn of `client`, with room for `spare` more characters than usual below it.
    pub(crate) fn of(client: &ClientView, labels: &Labels, spare: usize) -> Self {
        let last = client.operations.last();
        let recipe = labels.active_recipes(client).next().map(|(_, label)| label);
        let event = labels
            .request(client.id)
            .and_then(|label| label.event.as_ref());
        let (below, trouble) = match (client.state, recipe) {
            _ if client.paused => ("paused".to_owned(), false),
            (ClientStatus::Connected, Some(recipe)) => (
                shortened(&recipe.caption(), FITS_STANDING),
                recipe.is_wrong(),
            ),
            (ClientStatus::Connected, None) if let Some((path, change)) = event => {
                let path = shortened(path, FITS_STANDING - change.len() - 1);
                (format!("{path} {change}"), false)
            }
            (status, None) if status == ClientStatus::Connected || client.system.is_some() => last
                .map_or((String::new(), false), |last| {
                    let label = labels.request(client.id);
                    let action = label.map_or(&last.text, |label| &label.action);
                    let data = label.and_then(|label| label.data.as_deref());
                    (
                        under(last, action, data, FITS + spare),
                        last.ok == Some(false),
                    )
                }),
            // Without the letter, this would read as the state of the server beside it.
            (ClientStatus::Disconnected, _) => (format!("{} {}", client.id, client.state), true),
            (status, _) => (
                status.to_string(),
                matches!(status, ClientStatus::Expired | ClientStatus::Denied),
            ),
        };
        let mut name = format!("Client {}, {}", client.id, facts::client_state(client));
        if let Some(server) = client.server.filter(|_| client.system.is_none()) {
            name += ", with ";
            name += &server.to_string();
        }
        if let Some(last) = last {
            let outcome = last.outcome.as_deref().unwrap_or("no answer");
            name = format!("{name}; {}: {outcome}", last.text);
        }
        for (recipe, label) in labels.recipes(client) {
            name = format!("{name}; {}: {}", recipe.text, label.text());
        }
        let has_data = (labels.request(client.id)).is_some_and(|label| label.data.is_some());
        let is_plain = client.state == ClientStatus::Connected && event.is_none() && !has_data;
        let answer = match last {
            Some(last) if last.judgement() == Some(Judgement::Stale) => Answer::Stale,
            Some(last) if last.ok == Some(true) && is_plain => Answer::Confirmed,
            _ => Answer::Other,
        };
        Self {
            id: client.id,
            status: client.state,
            paused: client.paused,
            below,
            recipe: recipe.map(|recipe| match &recipe.standing {
                _ if recipe.is_wrong() => (recipe.class(), MISTAKEN),
                standing if standing.holds() => (recipe.class(), HELD),
                _ => (recipe.class(), AWAITED),
            }),
            told: client.told,
            trouble,
            answer,
            name,
        }
    }

    /// Leaves out the caption in a step that is about somebody else, or that tells the same elsewhere.
    pub(super) fn in_step(mut self, step: Option<&Change>) -> Self {
        let Some(step) = step.filter(|_| !self.paused) else {
            return self;
        };
        let mut arrows = step.sends.iter().flat_map(|send| &send.arrows);
        let is_listed = arrows.any(|arrow| arrow.from == self.id.into());
        let is_told = match self.answer {
            Answer::Stale => false,
            // The write may be long past, and the logs show it anyway.
            Answer::Confirmed => true,
            Answer::Other => is_listed,
        };
        if !step.clients.contains(&self.id) || is_told && self.recipe.is_none() {
            self.below.clear();
        }
        self
    }
}

/// An operation in a few characters: what it found, or else what it does to which path, and how it
/// stands.
fn under(operation: &OperationView, action: &str, data: Option<&str>, fits: usize) -> String {
    let verdict = operation.judgement();
    let is_stale = verdict == Some(Judgement::Stale);
    if let Some(data) = data {
        return shortened(
            &if is_stale {
                format!("stale {data}")
            } else {
                data.to_owned()
            },
            fits,
        );
    }
    // A tick says that all is well, so an answer that nothing has judged gets none.
    let mark = match (operation.ok, verdict) {
        (None, _) => "…",
        (_, Some(Judgement::Unknown)) => "?",
        (Some(true), Some(Judgement::Linearizable)) => "✓",
        (Some(true), None | Some(Judgement::Stale)) => "",
        _ => "✗",
    };
    let text = shortened(action, fits - 2);
    // A last ellipsis says that a request waits, so a finished one without a mark loses its middle instead.
    if mark.is_empty() && text.ends_with('…') {
        let end: String = action.chars().skip(action.chars().count() - 2).collect();
        return text + &end;
    }
    if text.ends_with(mark) {
        return text;
    }
    format!("{text} {mark}")
}

/// The beginning of a text, with an ellipsis where something is left out. A sequential znode keeps its number.
fn shortened(text: &str, most: usize) -> String {
    if text.chars().count() <= most {
        return text.to_owned();
    }
    let digits = &text[text
        .trim_end_matches(|letter: char| letter.is_ascii_digit())
        .len()..];
    let number = digits.parse::<u32>().ok().filter(|_| digits.len() >= 10);
    let number = number
        .map(|number| format!("{number:02}"))
        .unwrap_or_default();
    let kept: String = text
        .chars()
        .take((most - 1).saturating_sub(number.len()))
        .collect();
    format!("{}…{number}", kept.trim_end())
}

/// See [`ClientNode`].
#[derive(Properties, Clone, PartialEq)]
pub(crate) struct ClientNodeProps {
    /// What to draw.
    pub(crate) guest: Guest,
    /// The client's position on the stage.
    pub(crate) place: Place,
    /// Whether room is scarce.
    pub(crate) terse: bool,
    /// How it is marked.
    pub(crate) mark: Mark,
}

/// A client. It glides when it goes over to another server.
#[function_component]
pub(crate) fn ClientNode(props: &ClientNodeProps) -> Html {
    let (guest, at) = (&props.guest, props.place.at);
    let colour = client_class(guest.id);
    let class = classes!(
        "client",
        "k-client",
        guest.status.name(),
        props.mark.class(),
    );
    let scale = if props.terse { 0.82 } else { 1.0 };
    html! {
        <g class={classes!("guest", colour)} transform={format!("translate({} {})", num(at.x), num(at.y))}>
            // What it asks stays outside, so that the name of the button is what one sees in it.
            <g {class} role="button" tabindex={props.mark.tab_index()}
                aria-label={guest.name.clone()} transform={format!("scale({})", fine(scale))}
                data-client={guest.id.to_string()} data-state={guest.status.name()} data-paused={guest.paused.to_string()} data-recipe={guest.recipe.map(|(class, _)| class)}>
                <circle class="halo" r="26" />
                { for (guest.told > 0).then(|| html! { <rect key={guest.told} class="tripped" x="-20" y="-16" width="40" height="32" rx="9" /> }) }
                <rect class="body" x="-16" y="-12" width="32" height="24" rx="6" />
                <text class="letter">{ guest.id.to_string() }</text>
                if let Some((_, sign)) = guest.recipe {
                    <g class="pursuit" transform="translate(16 -11)">
                        <circle r="7" />
                        <path d={sign} />
                    </g>
                }
                if guest.paused {
                    <g class="pause" transform="translate(16 11)">
                        <circle r="7" />
                        <path d="M-2 -3v6M2 -3v6" />
                    </g>
                }
                if guest.status.has_failed() {
                    <g class="end" transform="translate(16 11)">
                        <circle r="7" />
                        <path d="M-2.6 -2.6L2.6 2.6M2.6 -2.6L-2.6 2.6" />
                    </g>
                }
            </g>
            { caption(guest, props.place) }
        </g>
    }
}

/// What a client asks, as near to its middle as the room allows.
fn caption(guest: &Guest, place: Place) -> Option<Html> {
    const SIZE: f64 = 12.0;
    let room = place.caption.filter(|_| !guest.below.is_empty())?;
    let text = elide(&guest.below, room.size.width, SIZE);
    let half = width(&text, SIZE) / 2.0;
    let x = maths::clamp(place.at.x, room.corner.x + half, room.right() - half) - place.at.x;
    let y = room.centre().y - place.at.y;
    Some(html! {
        <text class={classes!("below", guest.trouble.then_some("trouble"))} x={num(x).to_string()} y={num(y).to_string()}>{ text }</text>
    })
}

#[cfg(test)]
mod tests {
    use quorumscope_core::history::Player;
    use quorumscope_core::time::Time;
    use quorumscope_core::view::{Scope, VerdictView};

    use super::*;

    fn guest(lines: &str) -> Guest {
        let script =
            format!("wait 1s\nclient A create /app \"a version 1\"\nwait 500ms\n{lines}\n");
        let mut player = Player::open("").unwrap();
        for line in script.lines() {
            player.run(line).unwrap();
        }
        let view = player.view(&Scope::default());
        Guest::of(&view.clients[0], &view.labels, 0)
    }

    #[test]
    fn an_operation_is_cut_to_what_fits() {
        for (line, expected) in [
            ("set /app hello\nwait 500ms", "set /app ✓"),
            ("set /app hello", "set /app …"),
            ("create /locks/a\nwait 500ms", "create /lo… ✗"),
            ("exists /app/n_0000000007\nwait 500ms", "exists /…07 ✗"),
            ("get /app\nwait 500ms", "\"a version 1\""),
            ("get /price\nwait 500ms", "get /price ✗"),
            ("create /a,b\nwait 500ms", "create /a,b ✓"),
            (
                "multi [ check /token | set /report x ]\nwait 500ms",
                "set /report ✗",
            ),
            ("recipe lock /lock", "wants the lock"),
            (
                "exists /app watch\nwait 500ms\nclient B delete /app\nwait 500ms",
                "/app deleted",
            ),
        ] {
            assert_eq!(guest(&format!("client A {line}")).below, expected, "{line}");
        }
    }

    #[test]
    fn a_step_drops_the_caption_of_a_confirmed_write_and_keeps_that_of_a_read() {
        for (request, expected) in [("set /app new", ""), ("get /app", "\"a version 1\"")] {
            let guest = guest(&format!("client A {request}\nwait 500ms"));
            let step = Change {
                clients: vec![guest.id],
                ..Change::default()
            };
            assert_eq!(guest.in_step(Some(&step)).below, expected, "{request}");
        }
    }

    #[test]
    fn a_finished_operation_without_a_verdict_does_not_look_pending() {
        let mut player = Player::open("").unwrap();
        player.run("client A create /app").unwrap();
        player.run("until client A idle").unwrap();
        let view = player.view(&Scope::default());
        let mut operation = view.clients[0].operations[0].clone();
        operation.verdict = None;
        assert_eq!(
            under(&operation, "put colour green", None, 13),
            "put colour…en"
        );
    }

    #[test]
    fn only_a_linearizable_answer_gets_a_tick() {
        let has_tick = |word: Option<Judgement>| {
            let operation = OperationView {
                number: 1,
                text: "set /app".to_owned(),
                invoked: Time::ZERO,
                answered: None,
                ok: Some(true),
                outcome: None,
                verdict: word.map(|word| VerdictView {
                    word,
                    text: String::new(),
                }),
            };
            under(&operation, "set /app", None, FITS).contains('✓')
        };
        let words = [
            Some(Judgement::Linearizable),
            Some(Judgement::Unknown),
            Some(Judgement::Stale),
            None,
        ];
        assert_eq!(words.map(has_tick), [true, false, false, false]);
    }
}
