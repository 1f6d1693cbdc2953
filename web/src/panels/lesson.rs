//! What a script tells and asks its reader: beside the running cluster, with buttons that never move.

use quorumscope_core::history::{Lesson as Place, Note, Prediction, Quiz, Waiting};
use quorumscope_core::script::Choice;
use yew::prelude::*;

use super::disaster::CORRECT_REPLAY;
use super::guide::{Fold, Guide, button, step};
use crate::fixed::Fixed;
use crate::state::action::Action;
use crate::state::disaster::Wish;
use crate::state::scenarios;
use crate::state::snapshot::Snapshot;
use crate::widgets::words::free_text;

/// Properties of [`Lesson`].
#[derive(Properties, PartialEq)]
pub(crate) struct LessonProps {
    /// What is shown.
    pub shown: Fixed<Snapshot>,
    /// Whether the run plays.
    pub playing: bool,
    /// The title of the scenario that runs, if the page has it from its list.
    #[prop_or_default]
    pub scenario: Option<&'static str>,
    /// What the reader wants.
    pub on: Callback<Action>,
}

/// A question of the script, before it is answered and after.
struct Question<'a> {
    text: &'a str,
    choices: &'a [Choice],
    /// The reader's answer, and which answers were right, once that is known.
    answer: Option<(usize, Option<&'a [bool]>)>,
}

impl<'a> Question<'a> {
    /// The question that waits, or else the last one, until the script says something new.
    fn of(shown: &'a Snapshot) -> Option<Self> {
        if is_left(shown) {
            return None;
        }
        if let Some(Waiting::Answer { question, choices }) = &shown.waiting {
            return Some(Self {
                text: question,
                choices,
                answer: None,
            });
        }
        let made = shown.prediction.as_ref()?;
        let verdict = made.verdict.as_ref();
        let is_past = |note: &Note| verdict.is_some_and(|verdict| note.time > verdict.time);
        if shown.notes.last().is_some_and(is_past) {
            return None;
        }
        let Prediction {
            question,
            choices,
            chosen,
            ..
        } = made;
        Some(Self {
            text: question,
            choices,
            answer: Some((*chosen, verdict.map(|verdict| &verdict.right[..]))),
        })
    }

    /// What there is to say of the answer.
    fn result(&self) -> Option<&'static str> {
        let (chosen, right) = self.answer?;
        Some(match right.map(|right| right[chosen]) {
            None => "Watch the cluster.",
            Some(true) => "You were right.",
            Some(false) if self.choices[chosen].mark().is_some() => "That is not right.",
            Some(false) => "It came out differently.",
        })
    }

    /// How an answer is marked: its class, and a sign.
    fn mark(&self, place: usize) -> (&'static str, &'static str) {
        match self.answer {
            Some((_, Some(right))) if right[place] => ("right", "✓ "),
            Some((chosen, Some(_))) if chosen == place => ("wrong", "✗ "),
            Some((chosen, None)) if chosen == place => ("chosen", ""),
            _ => ("", ""),
        }
    }
}

/// The words of the script above a figure's pictures, while it has any.
#[function_component]
pub(crate) fn Lesson(props: &LessonProps) -> Html {
    let shown = &props.shown;
    if let Some(quiz) = &shown.quiz {
        return quiz_panel(quiz, props);
    }
    html! {
        if has_words(shown) {
            <div class="lesson" role="region" aria-label="Lesson">
                <div class="words" aria-live="polite">
                    { for title(shown).map(|title| html! { <h2>{ title }</h2> }) }
                    { words(shown) }
                </div>
                { buttons(props) }
                { for Question::of(shown).map(|question| choices(&question, &props.on)) }
            </div>
        }
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct LessonGuideProps {
    pub(crate) lesson: LessonProps,
    pub(crate) fold: Fold,
    /// Whether the current step offers the replay with the correct rule. The steps hide the guide of a violation.
    pub(crate) offers_replay: bool,
}

/// Whether the script tells or asks anything now.
pub(crate) fn has_words(shown: &Snapshot) -> bool {
    !shown.notes.is_empty() || shown.waiting.is_some()
}

/// The same words in the laboratory's column, below the steps that have led to them.
#[function_component]
pub(crate) fn LessonGuide(guide: &LessonGuideProps) -> Html {
    let props = &guide.lesson;
    let (shown, on) = (&props.shown, &props.on);
    if let Some(quiz) = &shown.quiz {
        return quiz_panel(quiz, props);
    }
    if !has_words(shown) {
        return Html::default();
    }
    let number = shown.lesson.map_or(0, |place| place.part).max(1);
    let past = (1..number).zip(shown.notes.iter().filter(|note| note.is_part));
    let past = past.map(|(number, note)| {
        let link = button("", &note.text, Action::Seek(note.time), on);
        step(number, classes!("past"), link)
    });
    let class = classes!("lesson", is_left(shown).then_some("left"));
    html! {
        <Guide fold={guide.fold.clone()} {class} title={title(shown).unwrap_or("Steps").to_owned()} next={Some(buttons(props))}>
            if is_left(shown) {
                { words(shown) }
            } else {
                <div class="past-steps"><ol aria-label="Earlier steps">{ for past }</ol></div>
                <div class="numbered current" data-number={number.to_string()} tabindex="0">
                    <div aria-live="polite">{ words(shown) }</div>
                    { for Question::of(shown).map(|question| choices(&question, on)) }
                </div>
                if guide.offers_replay {
                    { button("replay", CORRECT_REPLAY, Action::Disaster(Wish::Play { has_rule: true }), on) }
                }
            }
        </Guide>
    }
}

fn title(shown: &Snapshot) -> Option<&str> {
    Some(&shown.notes.iter().rfind(|note| note.is_title)?.text)
}

pub(crate) fn is_left(shown: &Snapshot) -> bool {
    shown.lesson.is_some_and(|place| place.is_left)
}

/// What the script says now.
fn words(shown: &Snapshot) -> Html {
    match (Question::of(shown), &shown.waiting) {
        _ if is_left(shown) => {
            html! { <p>{ "You are trying something of your own. The scenario waits where you left it." }</p> }
        }
        (Some(question), _) => html! {
            <>
                <p class="card">{ free_text(question.text) }</p>
                { for question.result().map(|text| html! { <p class="result">{ text }</p> }) }
                { for comment(shown).map(|text| html! { <p>{ free_text(text) }</p> }) }
            </>
        },
        (None, Some(Waiting::Reader(text))) => {
            html! { <p class="card">{ free_text(text.as_deref().unwrap_or_default()) }</p> }
        }
        _ => sentence(&shown.notes),
    }
}

/// The card or sentence that has brought the verdict about.
fn comment(shown: &Snapshot) -> Option<&str> {
    let prediction = shown.prediction.as_ref()?;
    let judged = prediction.verdict.as_ref()?.time;
    match &shown.waiting {
        Some(Waiting::Reader(card)) => card.as_deref(),
        Some(Waiting::Answer { .. }) => None,
        None => {
            let note = shown.notes.last()?;
            let is_new = note.is_part && note.time == judged && note.text != prediction.question;
            is_new.then_some(&note.text)
        }
    }
}

/// A question that stands alone. Its terms are not explained, because an explanation could answer it.
fn quiz_panel(quiz: &Quiz, LessonProps { shown, on, .. }: &LessonProps) -> Html {
    let question = Question {
        text: &quiz.question,
        choices: &quiz.choices,
        answer: quiz.chosen.map(|chosen| (chosen, quiz.verdict.as_deref())),
    };
    let is_left = is_left(shown);
    // The number tells the reader if some answers are scrolled out of sight.
    let prompt = format!("Choose one of the {} answers.", quiz.choices.len());
    let result = if is_left && quiz.verdict.is_none() {
        "You have changed the run. The question is about the original run."
    } else {
        question.result().unwrap_or(&prompt)
    };
    let reason = quiz.reason.as_ref().filter(|_| quiz.verdict.is_some());
    let button = match question.answer {
        None => (is_left || !shown.live).then_some(("Back to the question", Action::Again)),
        Some((_, None)) => Some(("Skip to the result", Action::NextNote)),
        Some(_) => Some(("Ask me again", Action::Again)),
    };
    html! {
        <div class="lesson quiz" role="region" aria-label="Question">
            <p class="card" dir="auto">{ question.text }</p>
            { choices(&question, on) }
            <p class="verdict" aria-live="polite"><span class="result">{ result }</span>{ " " }<bdi>{ for reason }</bdi></p>
            if let Some((label, action)) = button {
                <button type="button" onclick={on.reform(move |_: MouseEvent| action.clone())}>{ label }</button>
            }
        </div>
    }
}

/// The way back, and the way on: to the next words, to the next scenario, or back to this one.
fn buttons(props: &LessonProps) -> Html {
    let (on, place) = (&props.on, props.shown.lesson);
    let waits = props.shown.waiting.is_some();
    let go = |action: fn() -> Action| on.reform(move |_: MouseEvent| action());
    let is_first = place.is_some_and(|it| it.part <= 1) && waits;
    let is_over = place.is_some_and(|it| it.part == it.parts) && !waits;
    // Only the laboratory opens scenarios, so a figure need not download their list.
    let next = props
        .scenario
        .filter(|_| crate::FULL)
        .and_then(scenarios::after);
    let way_on = match (place, next) {
        (Some(Place { is_left: true, .. }), _) => {
            html! { <button type="button" class="primary" onclick={go(|| Action::Switch(0))}>{ "Return to it" }</button> }
        }
        (_, Some(next)) if is_over => {
            let onclick = on.reform(move |_: MouseEvent| Action::Scenario(next));
            let label = format!("Next scenario: {}", next.title);
            html! { <button type="button" class="primary" title={next.title} aria-label={label} {onclick}>{ "Next scenario" }</button> }
        }
        _ if is_over => {
            html! { <button type="button" class="primary" onclick={go(|| Action::Again)}>{ "Start again" }</button> }
        }
        _ => {
            let is_under_way = !waits && props.playing;
            let class = (!props.shown.asks()).then_some("primary");
            // A button that is really disabled would lose the keyboard's focus at each step.
            let onclick = (!is_under_way).then(|| go(|| Action::NextNote));
            html! { <button type="button" {class} data-repeats="next" aria-disabled={is_under_way.then_some("true")} {onclick}>{ "Go on" }</button> }
        }
    };
    html! {
        <>
            <span class="place">{ for place.filter(|place| !place.is_left).map(|place| format!("{} of {}", place.part, place.parts)) }</span>
            <button type="button" data-repeats="back" disabled={is_first} onclick={go(|| Action::PreviousNote)}>{ "Back" }</button>
            { way_on }
        </>
    }
}

/// The last sentence told under the last title.
fn sentence(notes: &[Note]) -> Html {
    let last = notes.last().filter(|note| !note.is_title);
    last.map_or_else(
        Html::default,
        |note| html! { <p>{ free_text(&note.text) }</p> },
    )
}

/// The answers, each a button until one is chosen.
fn choices(question: &Question<'_>, on: &Callback<Action>) -> Html {
    let one = |(place, choice): (usize, &Choice)| {
        let on = on.clone();
        let (class, sign) = question.mark(place);
        let onclick = move |_: MouseEvent| on.emit(Action::Answer(place));
        html! {
            <li key={place}><button type="button" {class} disabled={question.answer.is_some()} {onclick}><span class="verdict-sign">{ sign }</span>{ &choice.text }</button></li>
        }
    };
    html! { <ul class="choices" aria-label="Answers">{ for question.choices.iter().enumerate().map(one) }</ul> }
}
