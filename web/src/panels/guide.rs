//! The one form in which the story's column tells a lesson: a title, numbered steps, and the next thing to do.
//!
//! `lesson` fills it for a scenario, and `disaster` for a search. Examples and violations are told here.

use quorumscope_core::search::Account;
use quorumscope_core::view::{View, ViolationView, sentence};
use yew::prelude::*;

use super::disaster::{CORRECT_REPLAY, UNSAFE, account_steps};
use super::parts::clock;
use crate::menus::examples::Progress;
use crate::state::action::{Action, GuideKind};
use crate::state::desk::Desk;
use crate::state::disaster::Wish;
use crate::state::model::Model;
use crate::widgets::words::coded;

/// Whether a guide is open, and the action that changes that.
#[derive(Clone, PartialEq)]
pub(crate) struct Fold {
    guide: GuideKind,
    pub(crate) is_open: bool,
    on: Callback<Action>,
}

impl Fold {
    pub(crate) fn of(guide: GuideKind, desk: &Desk, model: &Model, on: &Callback<Action>) -> Self {
        Self {
            guide,
            is_open: !desk.is_folded(guide, model.number()),
            on: on.clone(),
        }
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct GuideProps {
    pub(super) fold: Fold,
    pub(super) class: Classes,
    pub(super) title: AttrValue,
    pub(super) children: Html,
    /// The buttons below the steps.
    #[prop_or_default]
    pub(super) next: Option<Html>,
}

/// A click on the title folds the steps away, and leaves the run as it is.
#[function_component]
pub(super) fn Guide(props: &GuideProps) -> Html {
    let Fold { guide, is_open, .. } = props.fold;
    let onclick = props
        .fold
        .on
        .reform(move |_: MouseEvent| Action::Fold(guide));
    html! {
        <section class={classes!("guide", props.class.clone(), is_open.then_some("open"))}>
            <h2><button type="button" aria-expanded={is_open.to_string()} {onclick}>{ &props.title }</button></h2>
            <div class="guide-body">{ props.children.clone() }</div>
            { for props.next.iter().map(|next| html! { <div class="next">{ next.clone() }</div> }) }
        </section>
    }
}

/// One numbered step. `marks` are classes of `guide.css`.
pub(super) fn step(number: usize, marks: Classes, content: Html) -> Html {
    html! { <li class={classes!("numbered", marks)} data-number={number.to_string()}>{ content }</li> }
}

pub(super) fn button(
    class: &'static str,
    label: &str,
    action: Action,
    on: &Callback<Action>,
) -> Html {
    html! { <button type="button" {class} onclick={on.reform(move |_: MouseEvent| action.clone())}>{ coded(label) }</button> }
}

/// An example's acts are its steps, and the next act is a button.
pub(crate) fn example(progress: &Progress, fold: Fold, on: &Callback<Action>) -> Html {
    let steps = progress.example.labels().enumerate().map(|(place, label)| {
        let act = progress.next.as_ref().filter(|_| place == progress.done);
        let lines = act.map(|act| act.line.clone());
        let onclick = lines.clone().map(|lines| {
            on.reform(move |_: MouseEvent| Action::Try(lines.lines().map(str::to_owned).collect()))
        });
        // A step stays a button after its click, so that it keeps the keyboard's focus.
        let content = html! {
            <button type="button" class={act.map(|_| "primary")} aria-disabled={act.is_none().then_some("true")} title={lines.clone()} data-try={lines} {onclick}>{ label }</button>
        };
        let is_ahead = place >= progress.done && act.is_none();
        step(place + 1, classes!(is_ahead.then_some("ahead")), content)
    });
    html! {
        <Guide {fold} class="example" title={progress.example.name}>
            <p>{ progress.example.about }</p>
            <ol aria-label="What to try">{ for steps }</ol>
        </Guide>
    }
}

/// The steps that have led to the harm, if there is an `account`, and each violated property with the facts that clash.
pub(crate) fn violations(
    view: &View,
    account: Option<&Account>,
    model: &Model,
    fold: Fold,
    on: &Callback<Action>,
) -> Html {
    let firsts = view.invariants.iter().filter_map(|lamp| {
        let mut all = view.violations.iter();
        Some((lamp.title, all.find(|one| one.invariant == lamp.name)?))
    });
    let mut firsts: Vec<_> = firsts.collect();
    firsts.sort_by_key(|(_, violation)| violation.event);
    if firsts.is_empty() && account.is_none() {
        return Html::default();
    }
    let visit = |&ViolationView { time, event, .. }: &ViolationView| {
        let on = on.clone();
        move |_: MouseEvent| {
            on.emit(Action::Seek(time));
            on.emit(Action::Why(Some(event)));
        }
    };
    let steps = (1..).zip(&firsts).map(|(number, (title, violation))| {
        let content = html! {
            <button type="button" onclick={visit(violation)}>
                <b>{ format!("{title}: violated at {}. ", clock(violation.time)) }</b>
                { sentence(&violation.what) }
                { for violation.facts.iter().map(|(server, fact)| html! { <small>{ format!(" {server} {fact}") }</small> }) }
            </button>
        };
        step(number, classes!("clash", "harm"), content)
    });
    let clashes = html! { <div role="alert"><ol>{ for steps }</ol></div> };
    let offers_replay = model.offers_correct_replay();
    let next = html! {
        <>
            if offers_replay {
                { button("primary", CORRECT_REPLAY, Action::Disaster(Wish::Play { has_rule: true }), on) }
            }
            if let Some((_, first)) = firsts.first() {
                <button type="button" class={(!offers_replay).then_some("primary")} onclick={visit(first)}>{ "Show the causes" }</button>
            }
        </>
    };
    let title = account.map_or("What went wrong", |_| UNSAFE);
    html! {
        <Guide {fold} class={classes!("clashes", account.map(|_| "told"))} {title} next={Some(next)}>
            if let Some(account) = account {
                { account_steps(account, model, on) }
                if !firsts.is_empty() {
                    <details><summary>{ "Violated properties" }</summary>{ clashes }</details>
                }
            } else {
                { clashes }
            }
        </Guide>
    }
}
