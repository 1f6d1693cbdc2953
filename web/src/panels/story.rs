//! The story: what happened and why, in the order in which it happened.

use std::rc::Rc;

use quorumscope_core::explain::{Rule, Weight};
use quorumscope_core::view::{About, LineView, RowView, Tone};
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use super::parts::{clock, tone_class, touches, typed};
use crate::fixed::Fixed;
use crate::run::action::Action;
use crate::run::desk::Filter;
use crate::run::snapshot::Snapshot;
use crate::widgets::words::{Words, worded};

/// Properties of [`Story`].
#[derive(Properties, PartialEq)]
pub struct StoryProps {
    /// What is shown.
    pub shown: Fixed<Snapshot>,
    /// Which lines.
    pub filter: Filter,
    /// What is lit up.
    pub lit: Rc<About>,
    /// Whether it stands in a figure, which has no filter.
    #[prop_or_default]
    pub brief: bool,
    /// What the reader wants.
    pub on: Callback<Action>,
}

/// The story.
#[function_component]
pub fn Story(props: &StoryProps) -> Html {
    let shown = &props.shown;
    let explained = shown.why.as_ref().map(|(event, _)| *event);
    let rows = numbered(&shown.story).map(|(nth, row)| {
        let causes = shown
            .why
            .as_ref()
            .filter(|(event, _)| *event == row.line.event)
            .map(|(_, causes)| Rc::new(causes.clone()));
        html! {
            <Row
                key={format!("{}.{nth}", row.line.event)}
                row={Rc::new(row.clone())}
                lit={touches(&props.lit, &row.line.about)}
                open={explained == Some(row.line.event)}
                {causes}
                on={props.on.clone()}
            />
        }
    });
    let leave = props
        .on
        .reform(|_: PointerEvent| Action::Light(Rc::default()));
    html! {
        <div class="happened">
            if !props.brief {
                <StoryFilter of_system={crate::said::offers::is_system(&shown.view)} filter={props.filter.clone()} on={props.on.clone()} />
            }
            // The newest row is at the end, and stays in sight there until the reader scrolls.
            <div class="feed" tabindex="0" role="region" aria-label="What happened">
                <ol onpointerleave={leave}>{ for rows }</ol>
                if shown.story.is_empty() {
                    <p class="empty">{ "Nothing has happened yet that is shown here." }</p>
                }
            </div>
        </div>
    }
}

/// Rows with their place among those of the same event, so that each keeps its identity.
fn numbered(rows: &[RowView]) -> impl Iterator<Item = (usize, &RowView)> {
    let mut last = None;
    let mut nth = 0;
    rows.iter().map(move |row| {
        let event = row.line.event;
        nth = if last == Some(event) { nth + 1 } else { 0 };
        last = Some(event);
        (nth, row)
    })
}

#[derive(Properties, PartialEq)]
struct RowProps {
    row: Rc<RowView>,
    lit: bool,
    open: bool,
    causes: Option<Rc<Vec<LineView>>>,
    on: Callback<Action>,
}

/// One row: the news, then the reason. Hover lights up what it speaks of, a click explains it.
#[function_component]
fn Row(props: &RowProps) -> Html {
    let line = &props.row.line;
    let light = props.on.reform({
        let about = Rc::new(line.about.clone());
        move |()| Action::Light(about.clone())
    });
    let node = use_node_ref();
    // Where the row was when it was clicked: it stays under the pointer, though the list keeps to its end.
    let clicked = use_mut_ref(|| None);
    let why = {
        let (on, event, open) = (props.on.clone(), line.event, props.open);
        let (node, clicked) = (node.clone(), clicked.clone());
        move |_: MouseEvent| {
            *clicked.borrow_mut() = top(&node);
            on.emit(Action::Why((!open).then_some(event)));
        }
    };
    use_effect_with(props.open, {
        let node = node.clone();
        move |_| {
            let moved = clicked.take().zip(top(&node)).map(|(was, is)| is - was);
            let row = node.cast::<Element>();
            let feed = row.and_then(|row| row.closest(".feed").ok().flatten());
            if let Some((feed, moved)) = feed.zip(moved) {
                feed.scroll_by_with_x_and_y(0.0, moved);
            }
        }
    });
    let mut words = Words::in_button();
    html! {
        <li ref={node} class={classes!("told-line", props.lit.then_some("lit"), props.open.then_some("open"))} data-event={line.event.to_string()} data-weight={weight(line.weight)}>
            <button type="button" class="told" aria-expanded={props.open.to_string()} onclick={why}
                onpointerenter={light.reform(|_: PointerEvent| ())} onfocus={light.reform(|_: FocusEvent| ())}>
                <time>{ clock(line.time) }</time>
                <span class={classes!("dot", tone_class(line.tone))}></span>
                <span class="what">
                    <b>{ words.html(&sentence(&line.text)) }</b>
                    if let Some(why) = &line.why {
                        <span class="why">{ " " }{ words.html(&sentence(why)) }</span>
                    }
                </span>
            </button>
            if props.open {
                { explanation(&props.row, props.causes.as_deref(), &props.on) }
            }
        </li>
    }
}

/// How far below the window's upper edge something is.
fn top(node: &NodeRef) -> Option<f64> {
    let row = node.cast::<Element>()?;
    Some(row.get_bounding_client_rect().top())
}

/// A text of the core as a sentence.
fn sentence(text: &str) -> String {
    let mut letters = text.chars();
    let first: String = letters
        .next()
        .into_iter()
        .flat_map(char::to_uppercase)
        .collect();
    format!("{first}{}.", letters.as_str())
}

const fn weight(weight: Weight) -> &'static str {
    match weight {
        Weight::Quiet => "quiet",
        Weight::Step => "step",
        Weight::Turn => "turn",
    }
}

fn explanation(row: &RowView, causes: Option<&Vec<LineView>>, on: &Callback<Action>) -> Html {
    let line = &row.line;
    let go = |event: &LineView| {
        let (on, time) = (on.clone(), event.time);
        move |_: MouseEvent| on.emit(Action::Seek(time))
    };
    let causes = causes.map(Vec::as_slice).unwrap_or_default();
    let causes: Vec<_> = causes
        .iter()
        .filter(|cause| cause.event != line.event)
        .collect();
    html! {
        <div class="explanation">
            { for row.exact.iter().map(|exact| html! { <p class="exact"><code>{ exact }</code></p> }) }
            { for line.rule.iter().map(rule) }
            <button type="button" class="go" onclick={go(line)}>{ "Go to this instant" }</button>
            if !causes.is_empty() {
                <h3>{ "Its causal past" }</h3>
                <ol class="causes">
                    { for causes.into_iter().map(|cause| html! {
                        <li>
                            <button type="button" onclick={go(cause)}>
                                <time>{ clock(cause.time) }</time>
                                <span class={classes!("dot", tone_class(cause.tone))}></span>
                                <span>{ &cause.text }</span>
                            </button>
                        </li>
                    }) }
                </ol>
            }
        </div>
    }
}

fn rule(rule: &Rule) -> Html {
    html! { <p class="rule">{ worded(rule.text) }{ ". " }<cite>{ rule.source }</cite></p> }
}

#[derive(Properties, PartialEq)]
struct StoryFilterProps {
    /// Whether the servers run a small system, whose own events are not sorted into kinds.
    of_system: bool,
    filter: Filter,
    on: Callback<Action>,
}

const WEIGHTS: [(&str, Weight); 3] = [
    ("Key moments", Weight::Turn),
    ("Steps", Weight::Step),
    ("Everything", Weight::Quiet),
];

const TONES: [(&str, &str, Tone); 5] = [
    ("vote", "Elections", Tone::Vote),
    ("append", "Replication", Tone::Append),
    ("commit", "Commits", Tone::Commit),
    ("client", "Clients", Tone::Client),
    ("fault", "Faults", Tone::Fault),
];

/// What is shown of the story.
#[function_component]
fn StoryFilter(props: &StoryFilterProps) -> Html {
    let change = |into: fn(&mut Filter, String)| {
        let (on, filter) = (props.on.clone(), props.filter.clone());
        Callback::from(move |value: String| {
            let mut filter = filter.clone();
            into(&mut filter, value);
            on.emit(Action::Filter(filter));
        })
    };
    let weigh = |(name, weight): (&'static str, Weight)| {
        let filter = Filter {
            weight,
            ..props.filter.clone()
        };
        let onclick = props
            .on
            .reform(move |_: MouseEvent| Action::Filter(filter.clone()));
        let pressed = (weight == props.filter.weight).to_string();
        html! { <button key={name} type="button" aria-pressed={pressed} {onclick}>{ name }</button> }
    };
    let tint = change(|filter, value| {
        filter.tone = TONES
            .iter()
            .find(|(name, ..)| *name == value)
            .map(|(.., tone)| *tone);
    });
    let is_offered =
        |tone| !props.of_system || tone == Tone::Fault || Some(tone) == props.filter.tone;
    let search = change(|filter, value| filter.words = value);
    let onsearch = search
        .reform(|event: InputEvent| event.target_unchecked_into::<HtmlInputElement>().value());
    html! {
        <div class="filter">
            <div class="weights" role="group" aria-label="How much is told">{ for WEIGHTS.into_iter().map(weigh) }</div>
            <details open={props.filter.searches()}>
                <summary>{ "Filter" }</summary>
                <search>
                <select aria-label="About what" onchange={tint.reform(|event: Event| typed(&event))}>
                    <option value="" selected={props.filter.tone.is_none()}>{ "All kinds" }</option>
                    { for TONES.iter().filter(|(.., tone)| is_offered(*tone)).map(|(name, title, tone)| html! { <option value={*name} selected={Some(*tone) == props.filter.tone}>{ *title }</option> }) }
                </select>
                <input type="search" placeholder="Search" aria-label="Search the story" value={props.filter.words.clone()} oninput={onsearch} />
                </search>
            </details>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorumscope_core::ids::EventId;
    use quorumscope_core::time::Time;

    #[test]
    fn lines_of_one_event_keep_apart() {
        let line = |event| LineView {
            event: EventId::new(event),
            time: Time::ZERO,
            who: None,
            tone: Tone::Quiet,
            text: String::new(),
            why: None,
            rule: None,
            weight: Weight::Quiet,
            cause: None,
            about: About::default(),
        };
        let row = |event| RowView {
            line: line(event),
            all: Vec::new(),
            facts: 1,
            exact: None,
        };
        let rows = [row(3), row(4), row(4)];
        let places: Vec<_> = numbered(&rows).map(|(nth, _)| nth).collect();
        assert_eq!(places, [0, 0, 1]);
    }
}
