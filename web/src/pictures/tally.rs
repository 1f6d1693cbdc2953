//! The votes or members that a step has changed, in the room of the logs.

use quorumscope_core::view::change::{Chip, ChipState, Tally, TallyKind, TallyRow};
use yew::prelude::*;

use super::ring::term_class;
use crate::svg::pen::css;

pub(crate) fn tally(tally: &Tally) -> Html {
    let longest = tally.rows.iter().map(|row| row.chips.len()).max();
    let columns = longest.unwrap_or(0).max(tally.places).max(3);
    let subject = match tally.kind {
        TallyKind::Votes => "votes",
        TallyKind::Members => "members",
    };
    let places = match tally.kind {
        TallyKind::Votes => tally.places,
        TallyKind::Members => 0,
    };
    let style = format!("--columns:{columns};--rows:{}", tally.rows.len());
    html! {
        <section class="tally" data-tally={subject} aria-label={tally.title.clone()} ~style={css(style)}>
            <h2>{ &tally.title }</h2>
            <div class="tally-rows">
                { for tally.rows.iter().map(|own| row(own, places)) }
                if let Some(majority) = tally.majority {
                    <p class="tally-majority" ~style={css(format!("--majority:{majority}"))}><span>{ format!("a majority: {majority} of {places}") }</span></p>
                }
            </div>
            if !tally.note.is_empty() {
                <p class="tally-note">{ &tally.note }</p>
            }
        </section>
    }
}

fn row(row: &TallyRow, places: usize) -> Html {
    let missing = (row.chips.len()..places).map(|_| html! { <span class="missing"></span> });
    html! { <p class="tally-row"><b>{ &row.name }{ " " }</b>{ for row.chips.iter().map(chip) }{ for missing }</p> }
}

fn chip(chip: &Chip) -> Html {
    let state = match chip.state {
        ChipState::Kept => "kept",
        ChipState::New => "new",
        ChipState::Gone => "gone",
        ChipState::Open => "open",
    };
    html! { <span class={classes!(state, term_class(chip.term))}>{ &chip.text }{ " " }</span> }
}
