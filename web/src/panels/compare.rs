//! Side by side: the panel that tells the differences.

use quorumscope_core::compare::{Difference, Left, ROWS, Row};
use yew::prelude::*;

use super::branches;
use crate::fixed::Fixed;
use crate::input::intent::Intent;
use crate::state::action::{Action, Favourite};
use crate::state::beside::Compared;
use crate::widgets::clock;
use crate::widgets::words::worded;

/// Properties of [`Compare`].
#[derive(Properties, PartialEq)]
pub(crate) struct CompareProps {
    /// What the comparison says.
    pub shown: Fixed<Compared>,
    /// Why what was asked for last was refused, if it was asked for here.
    pub refused: Option<AttrValue>,
    /// What the reader wants.
    pub on: Callback<Action>,
}

/// What can be done to the leader of each; each run's own is meant.
const ACTS: [(&str, &str, &str); 3] = [
    ("Crash", "crash leader", "Crash the leader of each"),
    ("Isolate", "isolate leader", "Isolate the leader of each"),
    ("Pause", "pause leader", "Pause the leader of each"),
];

/// The panel: acts, figures, and the differences as sentences.
#[function_component]
pub(crate) fn Compare(props: &CompareProps) -> Html {
    let on = &props.on;
    let differences = branches::differences(&props.shown.stories, on);
    if props.shown.is_branch {
        return html! { <div class="compare">{ differences }<p class="hint">{ "Your actions go to the current branch." }</p></div> };
    }
    let run = |line: &'static str| {
        on.reform(move |_: MouseEvent| Action::Intent(Intent::Run(line.to_owned())))
    };
    let favour = |favourite: Favourite| on.reform(move |_: MouseEvent| Action::Do(favourite));
    html! {
        <div class="compare">
            <div class="acts">
                <span id="acts-of-each">{ "Each leader" }</span>
                <div role="group" aria-labelledby="acts-of-each">
                    <button type="button" data-repeats="request" title="Add one entry to each leader's log: request leader" onclick={run("request leader")}>{ "Request" }</button>
                    { for ACTS.iter().map(|(label, line, says)| html! { <button type="button" class="harmful" aria-label={*says} title={format!("{says}: {line}")} onclick={run(line)}>{ label }</button> }) }
                </div>
                <span>{ "Both" }</span>
                <div role="group" aria-label="All servers of both">
                    <button type="button" onclick={favour(Favourite::BringBack)}>{ "Bring back" }</button>
                    <button type="button" onclick={run("heal all")}>{ "Heal links" }</button>
                    <button type="button" data-repeats="write" onclick={favour(Favourite::Write)}>{ "Write" }</button>
                </div>
                <p class="refusal" role="status">{ props.refused.clone() }</p>
            </div>
            { table(&props.shown) }
            <h3>{ "Changes of leader" }</h3>
            <ol class="differences">{ for props.shown.story.iter().map(|one| difference(one, on)) }</ol>
            { differences }
            { left(&props.shown) }
        </div>
    }
}

/// The figures with what they mean.
fn table(shown: &Compared) -> Html {
    let row = |row: &Row| {
        let cells = shown
            .figures
            .iter()
            .flatten()
            .map(|one| html! { <td>{ (row.write)(one) }</td> });
        html! {
            <tr key={row.name} title={row.means}>
                <th scope="row">{ worded(row.name) }<span class="unseen">{ format!(": {}", row.means) }</span></th>
                { for cells }
            </tr>
        }
    };
    html! {
        <table>
            <caption class="unseen">{ "Both runs in numbers, up to this instant" }</caption>
            <thead><tr><th scope="col"><span class="unseen">{ "Figure" }</span></th><th scope="col">{ "Raft" }</th><th scope="col">{ "Zab" }</th></tr></thead>
            <tbody>{ for ROWS.iter().map(row) }</tbody>
        </table>
    }
}

/// A sentence, and a button that takes both runs to its moment.
fn difference(one: &Difference, on: &Callback<Action>) -> Html {
    let time = one.time;
    let onclick = on.reform(move |_: MouseEvent| Action::Seek(time));
    let name = one.protocol.title();
    html! {
        <li key={format!("{name}{}", time.as_micros())} data-protocol={one.protocol.name()}>
            <button type="button" title="Go there" {onclick}><time translate="no">{ clock(time) }</time><span>{ name }</span><b>{ &one.title }</b></button>
            <p>{ &one.text }</p>
        </li>
    }
}

/// What was done to one run only.
fn left(shown: &Compared) -> Html {
    if shown.left.is_empty() {
        return Html::default();
    }
    let line = |left: &Left| {
        let at = left.at.map(clock).unwrap_or_default();
        html! { <li><time translate="no">{ at }</time>{ " " }<code translate="no">{ &left.line }</code>{ " " }{ &left.why }</li> }
    };
    html! {
        <>
            <h3>{ format!("Not under {}", shown.twin.title()) }</h3>
            <ul class="left-out">{ for shown.left.iter().map(line) }</ul>
        </>
    }
}
