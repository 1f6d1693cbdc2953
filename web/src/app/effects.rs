//! Carries out the controller's effects in the browser.

use js_sys::{Array, Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::HtmlElement;
use yew::Callback;
use yew::html::Scope;
use yew::platform::{spawn_local, time::sleep};

use super::root::{App, Msg};
use super::shell::{Shell, dispatch};
use crate::FULL;
use crate::browser::frames::{Frames, millis};
use crate::browser::storage::Store;
use crate::browser::{clipboard, focus};
use crate::state::action::Action;
use crate::state::controller::{Detail, Effect};
use crate::state::lecture::{Bookmark, Format};
use crate::state::library::File;
use crate::state::model::Notice;
use crate::state::scenarios::Scenario;

impl Shell {
    pub(super) fn carry_out(&self, effect: Effect, frames: &Frames, app: &Scope<App>) {
        let on = || app.callback(Msg::Do);
        let ask = |name, detail: &JsValue| dispatch(&self.root, name, detail);
        // The attributes have valid names, so setting them does not fail.
        match effect {
            Effect::Frame => frames.ask(),
            Effect::StartTimer(timer, delay_ms) => {
                let on = on();
                spawn_local(async move {
                    sleep(std::time::Duration::from_millis(delay_ms.ceil() as u64)).await;
                    on.emit(Action::Timeout(timer));
                });
            }
            Effect::Event(name, details) => {
                let details = details.into_iter().map(|(key, own)| (key, value(own)));
                self.emit(name, &details.collect::<Vec<_>>());
            }
            Effect::Attribute(name, Some(value)) => drop(self.root.set_attribute(name, &value)),
            Effect::Attribute(name, None) => drop(self.root.remove_attribute(name)),
            Effect::FullScreen => self.fill_screen(),
            Effect::Leave => {
                self.leave_window();
                self.release_focus();
            }
            Effect::FocusServer(server) => focus::return_to_server(&self.root, server),
            Effect::FocusNextLeader => focus::go_to_next_leader(&self.root),
            Effect::Theme { theme, is_stored } => {
                let _ = self.host.set_attribute("theme", theme.name());
                if FULL && is_stored {
                    // Without storage, the theme lasts until the page closes.
                    let _ = Store::preferences().set("theme", theme.name());
                }
            }
            _ if !FULL => {}
            Effect::Copy(script) => copy(script, self.root.clone(), on()),
            Effect::Fetch(scenario) => scenario.fetch(&self.host, on()),
            Effect::Download { is_for_address } => ask("download", &is_for_address.into()),
            Effect::Address { file, protocol } => {
                ask("scenario", &Array::of2(&file.into(), &protocol.into()));
            }
            Effect::NewEntry => ask("new-entry", &JsValue::NULL),
            Effect::Stamp {
                stamp,
                has_left_address,
                bookmark,
            } => {
                let id = stamp.id.map_or(JsValue::NULL, JsValue::from);
                let lecture = JsValue::from(bookmark.as_ref().map(Bookmark::text));
                let detail =
                    Array::of4(&stamp.slot.into(), &id, &has_left_address.into(), &lecture);
                ask("stamp", &detail);
            }
            Effect::Present(presents) => {
                ask("present", &presents.into());
                focus::go_to_page(self.root.clone());
            }
            Effect::FocusPresent => focus::go_to_page(self.root.clone()),
            Effect::Slides {
                format,
                first,
                last,
                title,
            } => {
                let format = match format {
                    Format::Print => "print",
                    Format::Pictures => "pictures",
                    Format::Clipboard => "clipboard",
                };
                let detail = Array::of4(&format.into(), &first.into(), &last.into(), &title.into());
                ask("slides", &detail);
            }
            Effect::ChooseFile => ask("choose-file", &JsValue::NULL),
            Effect::SaveFile { name, text } => {
                ask("save-file", &Array::of2(&name.into(), &text.into()));
            }
            Effect::SaveFiles(files) => {
                #[expect(clippy::cast_precision_loss, reason = "a double holds a date")]
                let file = |file: File| {
                    let saved = file.saved as f64;
                    Array::of3(&file.name.into(), &file.text.into(), &saved.into())
                };
                ask(
                    "save-files",
                    &files.into_iter().map(file).collect::<Array>(),
                );
            }
        }
    }
}

fn value(detail: Detail) -> JsValue {
    match detail {
        Detail::Time(time) => millis(time).into(),
        Detail::Count(count) => count.into(),
        Detail::Flag(flag) => flag.into(),
        Detail::Text(text) => text.into(),
    }
}

/// Copies the script of a run, or tells the reader how else to get it.
fn copy(script: String, root: HtmlElement, on: Callback<Action>) {
    spawn_local(async move {
        if !clipboard::copy(&script, &root).await {
            on.emit(Action::Notify(Notice {
                title: "The browser does not let this page copy.".to_owned(),
                errors: vec!["Open Share, select the script, and copy it yourself.".to_owned()],
            }));
        }
    });
}

impl Scenario {
    /// Asks the element for the script, and has it run.
    pub(crate) fn fetch(&'static self, host: &HtmlElement, on: Callback<Action>) {
        let text = text(host.clone(), format!("scenarios/{}.scope", self.file));
        spawn_local(async move {
            on.emit(match text.await {
                Ok(script) => {
                    Action::Load(script.as_string().unwrap_or_default().into(), self.title)
                }
                Err(error) => Action::Notify(Notice {
                    title: format!("The scenario “{}” cannot be fetched.", self.title),
                    errors: vec![js_sys::Object::from(error).to_string().into()],
                }),
            });
        });
    }
}

/// The text of a file that comes with the element, which knows where it is.
async fn text(host: HtmlElement, file: String) -> Result<JsValue, JsValue> {
    let read: Function = Reflect::get(&host, &"file".into())?.dyn_into()?;
    let text: Promise = read.call1(&host, &file.into())?.dyn_into()?;
    JsFuture::from(text).await
}
