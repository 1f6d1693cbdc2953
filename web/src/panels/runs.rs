//! Undo, Redo, Start again, and the part "My runs" of the menu More.

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, HtmlInputElement};
use yew::prelude::*;

use super::parts::icon;
use super::pickers::system_title;
use crate::browser::local_date;
use crate::state::action::{Action, Request};
use crate::state::controller::RunMenu;
use crate::state::library::record::{Head, Unreadable};
use crate::state::library::{Entry, MAX_VIEWED_RUNS};
use crate::state::scenarios::{PLAIN, SCENARIOS};

/// How many runs the list shows at first, and adds on request. A longer list gets a search field.
const PAGE: usize = 20;

/// Arrows that turn back and forth.
const UNDO: &str = "M5 1v2.6h3.5a4.4 4.4 0 0 1 0 8.8H5v-1.7h3.5a2.7 2.7 0 0 0 0-5.4H5V8L1 4.5z";
const REDO: &str = "M9 1v2.6H5.5a4.4 4.4 0 0 0 0 8.8H9v-1.7H5.5a2.7 2.7 0 0 1 0-5.4H9V8l4-3.5z";

/// The laboratory's context. Figures and the live laboratory have none.
#[derive(Clone, PartialEq)]
pub(crate) struct Controls {
    pub(crate) menu: RunMenu,
    pub(crate) on: Callback<Request>,
}

impl Controls {
    fn ask(&self, request: Request) -> Callback<MouseEvent> {
        self.on.reform(move |_| request.clone())
    }

    /// The header's buttons. A narrow header has no room for them, so the menu has them, too.
    pub(super) fn buttons(&self, is_in_menu: bool, on: &Callback<Action>) -> Html {
        let menu = &self.menu;
        let face = |path, word: &'static str| if is_in_menu { word.into() } else { icon(path) };
        let kept = if menu.has_changed_rule {
            "The changed rule stays; to drop it, choose “A healthy cluster” under Scenarios"
        } else {
            "Your settings stay"
        };
        let title = format!(
            "Start again with empty logs. {kept}. If you have changed this run, My runs under More keeps it."
        );
        html! {
            <div class={classes!(if is_in_menu { "narrow" } else { "run-controls" }, (!menu.can_undo && !menu.can_redo).then_some("untouched"))}>
                <button type="button" class="undo-last" data-repeats="undo" aria-label="Undo the last action" title="Undo the last action (Ctrl Z)" aria-disabled={(!menu.can_undo).to_string()}
                    onclick={on.reform(|_: MouseEvent| Action::Undo(None))}>{ face(UNDO, "Undo") }</button>
                <button type="button" class="redo" data-repeats="redo" aria-label="Redo" title="Redo (Ctrl Shift Z)" aria-disabled={(!menu.can_redo).to_string()} onclick={self.ask(Request::Redo)}>{ face(REDO, "Redo") }</button>
                if menu.stores.is_some() {
                    <button type="button" class="start-again" {title} onclick={self.ask(Request::New)}>{ "Start again" }</button>
                }
            </div>
        }
    }

    /// The files and the recent runs, if this laboratory keeps runs.
    pub(super) fn my_runs(&self) -> Option<Html> {
        let (menu, stores) = (&self.menu, self.menu.stores?);
        Some(html! {
            <section class="my-runs">
                <h2>{ "My runs" }</h2>
                <button type="button" title="You can also drop a .scope file on the laboratory" onclick={self.ask(Request::ChooseFile)}>{ "Open a file" }</button>
                <button type="button" onclick={self.ask(Request::SaveFile)}>{ "Save as a file" }</button>
                if menu.has_other_own_runs {
                    { self.save_all() }
                }
                <RecentRuns controls={self.clone()} />
                <p>{ if menu.is_refused {
                    "This browser cannot store all your runs. To keep them, save them as files.".to_owned()
                } else if stores {
                    format!("This browser keeps every run that you have changed, and the last {MAX_VIEWED_RUNS} that you have only viewed.")
                } else {
                    "Your runs stay here until you leave this page. If this page blocks downloads, use Share to keep one.".to_owned()
                } }</p>
            </section>
        })
    }

    fn save_all(&self) -> Html {
        html! {
            <button type="button" data-runs="save-all" title="Save each run that you have changed, all in one zip archive"
                onclick={self.ask(Request::SaveAllFiles)}>{ "Save all my runs as files" }</button>
        }
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct RefusalProps {
    pub(crate) on: Callback<Action>,
}

/// Says that the browser has refused a run, and offers to save the runs as files.
#[function_component]
pub(crate) fn RefusalNotice(props: &RefusalProps) -> Html {
    let controls = use_context::<Option<Controls>>().flatten();
    let Some((why, controls)) = controls.and_then(|own| Some((own.menu.refusal?.reason(), own)))
    else {
        return Html::default();
    };
    let is_current = controls.menu.is_current_refused;
    let run = if is_current {
        "Your run"
    } else {
        "An earlier run of yours"
    };
    html! {
        <div class="notice refusal" role="alert">
            <p>{ format!("{run} cannot be stored: {why}.") }</p>
            <div>
                <span>{ "Save it before you leave this page. You can remove other runs under More." }</span>
                if is_current {
                    <button type="button" data-runs="save" onclick={controls.ask(Request::SaveFile)}>{ "Save this run as a file" }</button>
                }
                { controls.save_all() }
            </div>
            <button type="button" class="square" aria-label="Dismiss" onclick={props.on.reform(|_| Action::Dismiss)}>{ "×" }</button>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct RecentProps {
    controls: Controls,
}

/// The list of runs. It draws a page at a time, because the reader may have hundreds.
#[function_component]
fn RecentRuns(RecentProps { controls }: &RecentProps) -> Html {
    let query = use_state(String::new);
    let limit = use_state(|| PAGE);
    let recent = &controls.menu.recent;
    let has_search = recent.len() > PAGE || !query.is_empty();
    let words = query.to_lowercase();
    let found = recent.iter().filter(|entry| matches(entry, &words));
    let found: Vec<_> = found.collect();
    let hidden = found.len().saturating_sub(*limit);
    let row = |entry: &&Entry| row(entry, controls);
    let oninput = {
        let query = query.clone();
        let limit = limit.clone();
        move |event: InputEvent| {
            query.set(event.target_unchecked_into::<HtmlInputElement>().value());
            limit.set(PAGE);
        }
    };
    let more = hidden.min(*limit);
    let show_more = {
        let limit = limit.clone();
        move |event: MouseEvent| {
            // The button is about to go, or to move out of sight.
            focus_previous_run(&event);
            limit.set(*limit + more);
        }
    };
    html! {
        <>
            if has_search {
                <input type="search" aria-label="Search my runs" placeholder={format!("Search {} runs", recent.len())}
                    value={(*query).clone()} {oninput} />
            }
            if !found.is_empty() {
                <ul aria-label="Recent runs">
                    <>{ for found.iter().take(*limit).map(row) }</>
                    if hidden > 0 {
                        <li><button type="button" data-runs="more" data-stays="" onclick={show_more}>{ format!("Show {more} more of {hidden} older runs") }</button></li>
                    }
                </ul>
            } else if has_search {
                <p role="status">{ "No run has these words in its title, its last command or its date." }</p>
            }
        </>
    }
}

/// Whether the row of a run has all these words, which are in lower case.
fn matches(entry: &Entry, words: &str) -> bool {
    if words.trim().is_empty() {
        return true;
    }
    entry.head.as_ref().is_ok_and(|head| {
        let title = title(head, entry.subject.as_deref());
        let last = head.last.as_deref().unwrap_or_default();
        let text = format!("{title} {last} {}", details(head, false)).to_lowercase();
        words.split_whitespace().all(|word| text.contains(word))
    })
}

/// Moves the focus to the run above the button that was pressed.
fn focus_previous_run(event: &MouseEvent) -> Option<()> {
    let row = event.target_unchecked_into::<Element>().parent_element()?;
    let run = row.previous_element_sibling()?.first_element_child()?;
    run.unchecked_into::<HtmlElement>().focus().ok()
}

/// A removed run keeps the size of its row, so that the other rows stay where they are.
fn row(entry: &Entry, controls: &Controls) -> Html {
    let (title, details) = match &entry.head {
        Ok(head) => (
            title(head, entry.subject.as_deref()),
            details(head, entry.is_current),
        ),
        Err(Unreadable::Later(_)) => ("A run of a later release".to_owned(), String::new()),
        Err(Unreadable::Damaged(_)) => ("A damaged run".to_owned(), String::new()),
    };
    let (id, is_removed) = (&entry.id, entry.is_removed);
    let stays = entry.is_current || matches!(entry.head, Err(Unreadable::Later(_)));
    let request = if is_removed {
        Request::Restore
    } else {
        Request::Open
    };
    let onclick = (!entry.is_current).then(|| controls.ask(request(id.clone())));
    html! {
        <li class={classes!(is_removed.then_some("removed"))}>
            <button type="button" data-recent={(!is_removed).then(|| id.clone())} data-restore={is_removed.then(|| id.clone())} data-stays={is_removed.then_some("")}
                aria-label={is_removed.then(|| format!("Restore: {title}"))} aria-current={entry.is_current.then_some("true")} {onclick}>
                <b dir="auto">{ &title }</b>
                if let Some(last) = entry.head.as_ref().ok().and_then(|head| head.last.as_ref()) {
                    <code translate="no">{ last }</code>
                }
                <small>{ details }</small>
                if is_removed {
                    <span class="restore">{ "Removed. " }<u>{ "Restore" }</u></span>
                }
            </button>
            if !stays {
                { remove_button(&title, "Remove this run", &controls.ask(Request::Remove(id.clone()))) }
            }
        </li>
    }
}

/// The × of a row in a list. The row's first button then restores what was removed, and gets the focus.
pub(crate) fn remove_button(
    name: &str,
    title: &'static str,
    remove: &Callback<MouseEvent>,
) -> Html {
    let onclick = remove.reform(|event: MouseEvent| {
        let first = event
            .target_unchecked_into::<Element>()
            .previous_element_sibling();
        let _ = first.map(|first| first.unchecked_into::<HtmlElement>().focus());
        event
    });
    html! { <button type="button" class="remove" data-stays="" aria-label={format!("Remove: {name}")} {title} {onclick}>{ "×" }</button> }
}

fn counted(count: usize, one: &str, many: &str) -> String {
    format!("{count} {}", if count == 1 { one } else { many })
}

fn title(head: &Head, subject: Option<&str>) -> String {
    let file = head.scenario.as_deref();
    let mut scenarios = SCENARIOS.iter().filter(|known| known.title != PLAIN);
    let scenario = scenarios.find(|known| Some(known.file) == file);
    let given = scenario
        .map(|known| known.title)
        .or(head.example.as_deref());
    if let Some(subject) = subject.or(given) {
        return subject.to_owned();
    }
    let system = head.protocol().map_or(head.protocol.clone(), system_title);
    format!(
        "{system}, {}",
        counted(head.servers.into(), "server", "servers")
    )
}

/// `3 commands · 2 branches · 5 Jan 2027, 14:02`
fn details(head: &Head, is_current: bool) -> String {
    let mut parts = vec![match head.acted {
        Some(false) => "only viewed".to_owned(),
        _ => counted(head.commands, "command", "commands"),
    }];
    parts.extend((head.branches > 1).then(|| format!("{} branches", head.branches)));
    if is_current {
        parts.push("open now".to_owned());
    } else {
        parts.push(local_date(head.saved));
    }
    parts.join(" · ")
}
