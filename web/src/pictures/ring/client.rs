//! A client: its letter, what it asks, and how its session stands.

use quorumscope_core::ids::ClientId;
use quorumscope_core::view::{ClientView, OperationView, RecipeView};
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

/// The sign of a recipe that has what it is for, a tick, and of one that waits, three dots.
pub(super) const HELD: &str = "M-3 0.2L-0.8 2.6L3.2 -2.6";
const AWAITED: &str = "M-3.2 0h0.01M0 0h0.01M3.2 0h0.01";

/// What of a client is drawn here; its timer is not.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Guest {
    id: ClientId,
    state: &'static str,
    paused: bool,
    below: String,
    /// How its latest recipe stands, while there is one.
    recipe: Option<&'static str>,
    /// How many events of watches it was told of: it flashes at each.
    told: u64,
    /// Whether what stands below is bad news.
    trouble: bool,
    name: String,
}

impl Guest {
    /// What is drawn of `client`, with room for `spare` more characters than usual below it.
    pub(crate) fn of(client: &ClientView, spare: usize) -> Self {
        let last = client.operations.last();
        let mut recipes = client.recipes.iter().rev();
        // A dead program pursues nothing, though its session may go on for a while.
        let recipe = recipes.find(|one| client.state != "killed" && facts::is_alive(one));
        let (below, trouble) = match (client.state, recipe) {
            _ if client.paused => ("paused".to_owned(), false),
            ("connected", Some(recipe)) => (pursues(recipe), false),
            (state, None) if state == "connected" || client.system.is_some() => last
                .map_or((String::new(), false), |last| {
                    (under(last, FITS + spare), last.ok == Some(false))
                }),
            (state, _) => (
                state.to_owned(),
                matches!(state, "expired" | "disconnected" | "denied"),
            ),
        };
        let mut name = format!("Client {}, {}", client.id, facts::client_state(client));
        if let Some(server) = client.server.filter(|_| client.system.is_none()) {
            name += ", with ";
            name += &server.to_string();
        }
        if let Some(last) = last {
            let outcome = last.outcome.as_deref().unwrap_or("waiting");
            name = format!("{name}; {}: {outcome}", last.text);
        }
        for recipe in &client.recipes {
            name = format!("{name}; {}: {}", recipe.text, facts::standing(recipe));
        }
        Self {
            id: client.id,
            state: client.state,
            paused: client.paused,
            below,
            recipe: recipe.map(|recipe| recipe.state),
            told: client.told,
            trouble,
            name,
        }
    }
}

/// How a recipe stands, in a few characters: `holds the lock`, `wants the lock`.
fn pursues(recipe: &RecipeView) -> String {
    let step = recipe.steps.get(recipe.step).copied().unwrap_or_default();
    let text = match (recipe.state, recipe.held) {
        ("holds", _) => facts::standing(recipe),
        (_, "holds the lock") if step.starts_with("unlock") => "releases the lock".to_owned(),
        (_, "holds the lock") => "wants the lock".to_owned(),
        (_, "leads") => "wants to lead".to_owned(),
        _ => format!("{} waits", recipe.kind),
    };
    shortened(&text, FITS_STANDING)
}

/// What a client has read, if that is what it did.
fn found(operation: &OperationView) -> Option<&str> {
    let reads = operation.ok == Some(true)
        && ["get ", "read "]
            .iter()
            .any(|verb| operation.text.starts_with(verb));
    let outcome = operation.outcome.as_deref().filter(|_| reads)?;
    let data = outcome
        .rsplit_once(" version ")
        .map_or(outcome, |(data, _)| data);
    Some(if data == "null" { "no data" } else { data })
}

/// An operation in a few characters: what it found, or else what it does to which path, and how it
/// stands.
fn under(operation: &OperationView, fits: usize) -> String {
    let verdict = operation.verdict.as_ref().map(|verdict| verdict.word);
    let is_stale = verdict == Some("stale");
    if let Some(data) = found(operation) {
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
        (_, Some("unknown")) => "?",
        (Some(true), Some("linearizable")) => "✓",
        (Some(true), None | Some("stale")) => "",
        _ => "✗",
    };
    // Of several operations that are done together, the last: a check stands before the write that it guards.
    let text = operation.text.trim_end_matches(']');
    let last = text
        .rsplit([',', '['])
        .next()
        .unwrap_or_default()
        .trim_start();
    let words: Vec<_> = last.split(' ').take(2).collect();
    let text = shortened(&words.join(" "), fits - 2);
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
    let class = classes!("client", "k-client", guest.state, props.mark.class(),);
    let scale = if props.terse { 0.82 } else { 1.0 };
    html! {
        <g class={classes!("guest", colour)} transform={format!("translate({} {})", num(at.x), num(at.y))}>
            // What it asks stays outside, so that the name of the button is what one sees in it.
            <g {class} role="button" tabindex={props.mark.tab_index()}
                aria-label={guest.name.clone()} transform={format!("scale({})", fine(scale))}
                data-client={guest.id.to_string()} data-state={guest.state} data-paused={guest.paused.to_string()} data-recipe={guest.recipe}>
                <circle class="halo" r="26" />
                { for (guest.told > 0).then(|| html! { <rect key={guest.told} class="tripped" x="-20" y="-16" width="40" height="32" rx="9" /> }) }
                <rect class="body" x="-16" y="-12" width="32" height="24" rx="6" />
                <text class="letter">{ guest.id.to_string() }</text>
                if let Some(recipe) = guest.recipe {
                    <g class="pursuit" transform="translate(16 -11)">
                        <circle r="7" />
                        <path d={if recipe == "holds" { HELD } else { AWAITED }} />
                    </g>
                }
                if guest.paused {
                    <g class="pause" transform="translate(16 11)">
                        <circle r="7" />
                        <path d="M-2 -3v6M2 -3v6" />
                    </g>
                }
                if matches!(guest.state, "killed" | "expired" | "denied") {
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
    use quorumscope_core::time::Time;

    use super::*;

    #[test]
    fn an_operation_is_cut_to_what_fits() {
        let judged = |text: &str, ok, outcome: Option<&str>, word: Option<&'static str>| {
            under(
                &OperationView {
                    number: 1,
                    text: text.to_owned(),
                    invoked: Time::ZERO,
                    answered: None,
                    ok,
                    outcome: outcome.map(str::to_owned),
                    verdict: word.map(|word| quorumscope_core::view::VerdictView {
                        word,
                        text: String::new(),
                    }),
                },
                FITS,
            )
        };
        let doubtful = |word| judged("set /app", Some(true), None, word);
        assert_eq!(
            [Some("unknown"), Some("stale"), None]
                .map(doubtful)
                .map(|text| text.contains('✓')),
            [false; 3]
        );
        let told = |text, ok, outcome| judged(text, ok, outcome, Some("linearizable"));
        let shown = |text, ok| told(text, ok, None);
        assert_eq!(shown("set /app \"hello\"", Some(true)), "set /app ✓");
        assert_eq!(shown("create /app \"hello\"", None), "create /app …");
        assert_eq!(shown("create /locks/a", Some(false)), "create /lo… ✗");
        assert_eq!(shown("create /locks/a", None), "create /lo…");
        assert_eq!(
            shown("exists /election/n_0000000007", Some(true)),
            "exists /…07 ✓"
        );
        let guarded = "multi [check /token, set /report]";
        assert_eq!(shown(guarded, Some(false)), "set /report ✗");
        let read = |data| told("get /price", Some(true), Some(data));
        assert_eq!(read("\"10 euros\" version 0"), "\"10 euros\"");
        assert_eq!(read("\"a long text\" version 12"), "\"a long text\"");
        let absent = told("get /price", Some(false), Some("NONODE"));
        assert_eq!(absent, "get /price ✗");
    }
}
