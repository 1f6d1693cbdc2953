//! The votes or members that a step has changed, in the room of the logs.

use quorumscope_core::view::change::{Chip, ChipState, Tally, TallyKind, TallyRow};
use yew::prelude::*;

use super::ring::term_class;
use crate::svg::pen::css;

pub(crate) fn tally(tally: &Tally) -> Html {
    let longest = tally.rows.iter().map(|row| row.chips.len()).max();
    let columns = longest.max(tally.majority).unwrap_or(0).max(3);
    let subject = match tally.kind {
        TallyKind::Votes => "votes",
        TallyKind::Members => "members",
    };
    let style = format!("--columns:{columns};--rows:{}", tally.rows.len());
    html! {
        <section class="tally" data-tally={subject} aria-label={tally.title.clone()} ~style={css(style)}>
            <h2>{ &tally.title }</h2>
            <div class="tally-rows">
                { for tally.rows.iter().map(|own| row(own, tally.majority)) }
                if let Some(majority) = tally.majority {
                    <p class="tally-majority" ~style={css(format!("--majority:{majority}"))}><span>{ format!("majority: {majority}") }</span></p>
                }
            </div>
            if !tally.note.is_empty() {
                <p class="tally-note">{ &tally.note }</p>
            }
        </section>
    }
}

fn row(row: &TallyRow, majority: Option<usize>) -> Html {
    let missing =
        (row.chips.len()..majority.unwrap_or(0)).map(|_| html! { <span class="missing"></span> });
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
