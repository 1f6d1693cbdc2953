//! The log grid while a lecturer edits the state that the run starts from.

use quorumscope_core::script::Protocol;
use quorumscope_core::sim::Given;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, HtmlInputElement};
use yew::prelude::*;

use super::parts::typed;
use crate::input::lines;
use crate::pictures::ring::term_class;
use crate::state::action::Action;
use crate::state::drafts;
use crate::state::given::{Cell, StartingState, TypedLogs, term_of};
use crate::widgets::words::free_text;

/// Properties of [`EditableLogs`].
#[derive(Properties, PartialEq)]
pub(crate) struct EditableLogsProps {
    /// The state with which editing began, while it lasts.
    pub editing: Option<StartingState>,
    /// What the servers run.
    pub protocol: Protocol,
    /// What the reader wants.
    pub on: Callback<Action>,
    /// The grid of the running cluster.
    pub children: Html,
}

/// The grid of the running cluster, or the editor in its place.
#[function_component]
pub(crate) fn EditableLogs(props: &EditableLogsProps) -> Html {
    let node = use_node_ref();
    let was_editing = use_mut_ref(|| false);
    // The editor had the focus, and gives it back to the menu that has opened it.
    use_effect_with(props.editing.is_some(), {
        let node = node.clone();
        move |is_editing| {
            let page = node
                .cast::<Element>()
                .filter(|_| was_editing.replace(*is_editing) && !*is_editing);
            let menu = page.and_then(|grid| {
                grid.closest(".qs")
                    .ok()??
                    .query_selector(".more-menu summary")
                    .ok()?
            });
            let _ = menu.map(|menu| menu.unchecked_into::<HtmlElement>().focus());
        }
    });
    html! {
        <div ref={node}>
            { match &props.editing {
                Some(state) => html! { <Editor key={state.header.to_string()} state={state.clone()} on={props.on.clone()} /> },
                None => props.children.clone(),
            } }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct EditorProps {
    state: StartingState,
    on: Callback<Action>,
}

/// What the handlers of the cells share.
#[derive(Clone)]
struct Grid {
    state: UseStateHandle<StartingState>,
    typed: Option<TypedLogs>,
    on: Callback<Action>,
    /// The cell that gets the focus after the next drawing.
    wanted: std::rc::Rc<std::cell::RefCell<Option<Cell>>>,
    faulty: Option<Cell>,
    /// Why the last text was not pasted, until the next edit.
    refusal: UseStateHandle<Option<String>>,
}

#[function_component]
fn Editor(props: &EditorProps) -> Html {
    let typed = use_context::<TypedLogs>();
    let state = use_state(
        || match typed.as_ref().and_then(|typed| typed.borrow().clone()) {
            Some(typed) => props.state.clone().with_cells_of(&typed),
            None => props.state.clone(),
        },
    );
    let form = use_node_ref();
    let wanted = use_mut_ref(|| Some((0, state.fields.len())));
    use_effect({
        let (form, wanted) = (form.clone(), wanted.clone());
        move || {
            let cell = wanted.take();
            cell.and_then(|cell| focus(&form.cast()?, cell));
        }
    });
    let script = use_memo((*state).clone(), StartingState::script);
    let objection = script.as_ref().as_ref().err();
    let faulty = objection.and_then(|it| it.cell);
    let refusal = use_state_eq(|| None::<String>);
    let complaint = refusal.as_ref().or(objection.map(|it| &it.reason));
    let grid = Grid {
        state: state.clone(),
        typed,
        on: props.on.clone(),
        wanted,
        faulty,
        refusal: refusal.clone(),
    };
    // Escape only closes the editor, because it is pressed without a thought of the draft.
    let discard = Callback::from({
        let (on, typed) = (props.on.clone(), grid.typed.clone());
        move |()| {
            if let Some(typed) = &typed {
                typed.take();
            }
            on.emit(Action::Fill(drafts::Editor::Logs));
            on.emit(Action::EditState(false));
        }
    });
    let onsubmit = {
        let (on, script, discard) = (props.on.clone(), script.clone(), discard.clone());
        move |event: SubmitEvent| {
            event.prevent_default();
            if let Ok(script) = &*script {
                discard.emit(());
                on.emit(Action::Start(script.as_str().into(), "A given state"));
            }
        }
    };
    let escape = props.on.filter_reform(|event: KeyboardEvent| {
        (event.key() == "Escape").then(|| {
            event.prevent_default();
            Action::EditState(false)
        })
    });
    let onkeydown = move |event| {
        escape.emit(event);
    };
    let (fields, unit) = (state.fields, state.fields[0]);
    let longest = state.rows.iter().map(Vec::len).max().unwrap_or(0);
    html! {
        <form class="given" aria-label="Starting state" ref={form} {onsubmit} {onkeydown}>
            <div class="cells">
                <table>
                    <tr>
                        <th scope="col">{ "Start" }</th>
                        { for fields.iter().map(|field| html! { <th scope="col">{ field.trim_end_matches("-epoch").replace("committed", "commit") }</th> }) }
                        { for (1..=longest + 1 - fields.len()).map(|index| html! { <th scope="col">{ index }</th> }) }
                    </tr>
                    { for (0..state.rows.len()).map(|row| grid.row(row)) }
                </table>
            </div>
            <div class="done">
                <p id="given-verdict" role="status" class={complaint.map_or("hint", |_| "refusal")}>
                    { match complaint {
                        Some(reason) => free_text(&sentence(reason)),
                        None => format!("Type the {unit} of each entry, with a value if you like: 2:x=3. Space moves on, and Backspace removes an entry.").into(),
                    } }
                </p>
                <button type="button" onclick={discard.reform(|_: MouseEvent| ())}>{ "Cancel" }</button>
                <button type="submit" class="primary" disabled={objection.is_some()}>{ "Start from here" }</button>
            </div>
        </form>
    }
}

fn sentence(reason: &str) -> String {
    let (first, rest) = reason.split_at_checked(1).unwrap_or(("", reason));
    format!("{}{rest}.", first.to_ascii_uppercase())
}

fn focus(form: &Element, (row, column): Cell) -> Option<()> {
    let cell = form
        .query_selector(&format!("[data-cell=\"{row}:{column}\"]"))
        .ok()??;
    cell.dyn_into::<HtmlElement>().ok()?.focus().ok()
}

impl Grid {
    /// Changes the state, and then moves the focus if a cell is said.
    fn edit(&self, then: Option<Cell>, change: impl FnOnce(&mut StartingState)) {
        let mut state = (*self.state).clone();
        change(&mut state);
        self.wanted.replace(then);
        if let Some(typed) = self.typed.as_ref().filter(|_| state != *self.state) {
            typed.replace(Some(state.clone()));
            self.on.emit(Action::Fill(drafts::Editor::Logs));
        }
        self.refusal.set(None);
        self.state.set(state);
    }

    /// Enters a typed or pasted text, and returns what its first cell then holds.
    fn enter(&self, cell @ (row, column): Cell, text: &str) -> String {
        let mut entered = (*self.state).clone();
        let end = entered.enter(cell, text);
        let held = entered.rows[row].get(column).cloned().unwrap_or_default();
        match end {
            Ok(end) => self.edit((end != cell).then_some(end), |state| *state = entered),
            Err(reason) => self.refusal.set(Some(reason)),
        }
        held
    }

    /// The last cell of a row. It is empty and appends an entry, unless the log is full.
    fn last_column(&self, row: usize) -> usize {
        let most = self.state.fields.len() + Given::MAX_ENTRIES - 1;
        self.state.rows[row].len().min(most)
    }

    fn row(&self, row: usize) -> Html {
        let (length, fields) = (self.state.rows[row].len(), self.state.fields.len());
        let (adding, removing) = (self.clone(), self.clone());
        let add = move |_| adding.edit(None, |state| state.append(row));
        let remove = move |_| removing.edit(None, |state| state.remove((row, length - 1)));
        let server = format!("S{}", row + 1);
        // Every child needs a key. Otherwise Yew matches them from the end, and a growing row moves the focus.
        html! {
            <tr>
                <th key="server" scope="row">
                    <span>{ &server }</span>
                    <button type="button" data-repeats={format!("shorten {server}")} aria-label={format!("Remove the last entry of {server}")} disabled={length == fields} onclick={remove}>{ "−" }</button>
                    <button type="button" data-repeats={format!("lengthen {server}")} aria-label={format!("Add an entry to {server}")} disabled={length > self.last_column(row)} onclick={add}>{ "+" }</button>
                </th>
                { for (0..=self.last_column(row)).map(|column| html! { <td key={column} class={(column == fields).then_some("first-entry")}>{ self.cell((row, column), &server) }</td> }) }
            </tr>
        }
    }

    fn cell(&self, cell @ (row, column): Cell, server: &str) -> Html {
        let fields = self.state.fields;
        let value = self.state.rows[row]
            .get(column)
            .cloned()
            .unwrap_or_default();
        let (label, class, placeholder) = match fields.get(column) {
            Some(&field @ "vote") => (format!("{server} {field}"), classes!("field"), "–"),
            Some(&field @ "committed") => (format!("{server} {field}"), classes!("field"), "0"),
            Some(field) => (format!("{server} {field}"), classes!("field"), "auto"),
            None => {
                let label = format!("{server} entry {}", column + 1 - fields.len());
                (
                    label,
                    classes!(term_of(&value).parse().ok().map(term_class)),
                    "",
                )
            }
        };
        let is_entry = column >= fields.len();
        let oninput = {
            let grid = self.clone();
            move |event: InputEvent| {
                // If the cell's text has not changed, Yew would leave the typed text in the field.
                (event.target_unchecked_into::<HtmlInputElement>())
                    .set_value(&grid.enter(cell, &typed(&event)));
            }
        };
        let onpaste = {
            let grid = self.clone();
            move |event: Event| {
                if let Some(text) = lines::take_pasted(&event) {
                    grid.enter(cell, &text);
                }
            }
        };
        let onkeydown = {
            let grid = self.clone();
            move |event: KeyboardEvent| grid.key(cell, &event)
        };
        let onfocus =
            |event: FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();
        let is_faulty = self.faulty == Some(cell);
        let size = (value.len() > 3).then(|| value.len().to_string());
        html! {
            <input type="text" inputmode={(!is_entry).then_some("numeric")}
                {size} autocapitalize="off" spellcheck="false"
                autocomplete="off" {class} {value} {placeholder}
                aria-label={label} aria-invalid={is_faulty.then_some("true")} aria-describedby={is_faulty.then_some("given-verdict")}
                data-cell={format!("{row}:{column}")} {oninput} {onpaste} {onkeydown} {onfocus} />
        }
    }

    fn key(&self, cell @ (row, column): Cell, event: &KeyboardEvent) {
        let is_empty = self.state.rows[row]
            .get(column)
            .is_none_or(String::is_empty);
        let is_entry = column >= self.state.fields.len();
        let (to, removes) = match event.key().as_str() {
            "ArrowUp" => ((row.saturating_sub(1), column), false),
            "ArrowDown" => (((row + 1).min(self.state.rows.len() - 1), column), false),
            "ArrowLeft" => ((row, column.saturating_sub(1)), false),
            "ArrowRight" | " " | "," => ((row, column + 1), false),
            "Backspace" if is_entry && is_empty => {
                ((row, (column - 1).max(self.state.fields.len())), true)
            }
            "Delete" if is_entry => (cell, true),
            _ => return,
        };
        event.prevent_default();
        self.edit(Some((to.0, to.1.min(self.last_column(to.0)))), |state| {
            if removes {
                state.remove(cell);
            }
        });
    }
}
