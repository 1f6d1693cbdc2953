//! The menu of what a run can be compared with, and the panel that tells how two runs differ.

use quorumscope_core::view::{Episode, sentence};
use yew::prelude::*;

use super::parts::clock;
use super::story::warning;
use crate::state::action::Action;
use crate::state::beside::Stories;
use crate::widgets::popover::Popover;
use crate::widgets::words::coded;

/// The most rows of each story, and the most answers, that the panel lists.
const MAX_ROWS: usize = 8;

#[derive(Properties, PartialEq)]
pub(super) struct MenuProps {
    /// The other branches, with their names.
    pub(super) branches: Vec<(u32, String)>,
    pub(super) is_beside: bool,
    pub(super) on: Callback<Action>,
}

/// It appears once there is a second branch, or a comparison to stop.
#[function_component]
pub(super) fn CompareMenu(props: &MenuProps) -> Html {
    let press = |action: Action| props.on.reform(move |_: MouseEvent| action.clone());
    let branch = |(id, name): &(u32, String)| {
        html! { <button key={*id} type="button" data-compare={id.to_string()} onclick={press(Action::CompareWith(*id))}>{ format!("With the branch “{name}”") }</button> }
    };
    if props.branches.is_empty() && !props.is_beside {
        return Html::default();
    }
    html! {
        <Popover class="compare-menu" label="Compare">
            { for props.branches.iter().rev().map(branch) }
            if props.is_beside {
                <button type="button" onclick={press(Action::Beside(false))}>{ "Stop comparing" }</button>
            }
        </Popover>
    }
}

/// The answers that differ, and both stories from their first difference on.
pub(super) fn differences(stories: &Stories, on: &Callback<Action>) -> Html {
    let Stories {
        names,
        episodes,
        first,
    } = stories;
    let Some(first) = first else {
        return html! { <p class="hint">{ "So far, both runs have the same writes, answers and incidents." }</p> };
    };
    let cell = |episode: Option<&Episode>| {
        let Some(episode) = episode else {
            return html! { <td class="hint">{ "Nothing so far." }</td> };
        };
        let time = episode.row.line.time;
        // The row of a direct write tells the act, but the runs differ in what has come of it.
        let fate = episode.direct_write().and(episode.news());
        let text = fate.map_or_else(|| sentence(&episode.row.line.text), ToString::to_string);
        html! {
            <td><button type="button" title="Go there" onclick={on.reform(move |_: MouseEvent| Action::Seek(time))}>
                <time translate="no">{ clock(time) }</time>{ " " }{ coded(&text) }{ warning(episode) }
            </button></td>
        }
    };
    let [left, right] = episodes;
    let answers = left.iter().filter_map(|own| {
        // Undoing a request renumbers the later ones, so the number only decides between requests of one instant.
        let request = own.request()?;
        let same = right.iter().filter(|other| {
            other.row.line.about.znode == own.row.line.about.znode
                && other.request().is_some_and(|other| {
                    (other.client, other.invoked) == (request.client, request.invoked)
                })
        });
        let other = same.min_by_key(|other| other.request() != Some(request))?;
        (!own.tells_same(other) && own.is_asked)
            .then(|| html! { <tr>{ cell(Some(own)) }{ cell(Some(other)) }</tr> })
    });
    let answers: Vec<Html> = answers.take(MAX_ROWS).collect();
    // Each column begins at its own time, so an act of both runs could seem to belong to one.
    let pair = |nth: usize| {
        [0, 1].map(|side| {
            episodes[side]
                .iter()
                .skip(first[side])
                .filter(|episode| episode.is_consequence())
                .nth(nth)
        })
    };
    let later = (1..MAX_ROWS)
        .map(pair)
        .take_while(|pair| pair.iter().any(Option::is_some));
    let later: Vec<Html> = later.map(|pair| html! { <tr>{ for pair.map(|episode| episode.map_or(html! { <td></td> }, |_| cell(episode))) }</tr> }).collect();
    let heading =
        |text: &'static str| html! { <tr><th colspan="2" scope="colgroup">{ text }</th></tr> };
    html! {
        <table class="stories">
            <thead><tr>{ for names.iter().map(|name| html! { <th scope="col">{ name }</th> }) }</tr></thead>
            <tbody>
                { heading("The first difference, apart from actions") }
                <tr data-difference="first">{ for pair(0).map(cell) }</tr>
                if !answers.is_empty() {
                    { heading("Answers that differ") }
                    { for answers }
                }
                if !later.is_empty() {
                    { heading("After the first difference") }
                    { for later }
                }
            </tbody>
        </table>
    }
}
