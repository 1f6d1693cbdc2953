//! What `static/element/runs.js` calls to keep the laboratory's runs. The module for plain figures lacks it.

use wasm_bindgen::prelude::wasm_bindgen;

use super::element::Handle;
use super::root::Msg;
use crate::state::action::{Action, Request};
use crate::state::lecture::Bookmark;
use crate::state::library::{Library, Stamp};

#[wasm_bindgen]
impl Handle {
    /// Keeps each run that another replaces: in the browser's storage if `stores`, and else in memory.
    #[wasm_bindgen(js_name = keepRuns)]
    pub fn keep_runs(&self, stores: bool) {
        self.shell
            .model
            .borrow_mut()
            .keep_runs(stores, crate::browser::clock);
    }

    /// Returns to the run that the tab's history names; with `needs_source`, only if it began with this run's script.
    /// Returns whether that run is coming.
    #[wasm_bindgen(js_name = resumeRun)]
    pub fn resume_run(&self, slot: String, id: Option<String>, needs_source: bool) -> bool {
        let stamp = Stamp { slot, id };
        self.change(|model| model.resume(stamp, needs_source))
    }

    /// Opens the laboratory's first text as a file, if it is a saved run, or a recording that `is_file`. Returns whether that
    /// run is coming.
    #[wasm_bindgen(js_name = openSource)]
    pub fn open_source(&self, is_file: bool) -> bool {
        self.change(|model| model.open_source(is_file))
    }

    /// Returns to the step of Present that the tab's history names, once the run is there.
    #[wasm_bindgen(js_name = resumeLecture)]
    pub fn resume_lecture(&self, bookmark: &str) {
        self.change(|model| {
            if let Some(keeping) = &mut model.keeping {
                keeping.bookmark = Bookmark::read(bookmark);
            }
        });
    }

    /// Continues the run of [`Self::checkpoint`], or says why it cannot.
    pub fn recover(&self, checkpoint: &str) {
        let recovered = self.shell.model.borrow_mut().recover(checkpoint);
        match recovered {
            Ok(()) => self.shell.changed(),
            Err(why) => self.notify("Your run cannot be continued.", &why),
        }
    }

    /// The query that opens the laboratory on the picture that is shown.
    #[wasm_bindgen(js_name = paneQuery)]
    pub fn pane_query(&self) -> String {
        self.shell.pane_query('?', &self.shell.model.borrow())
    }

    /// Stores the run now, because the page may be about to close.
    #[wasm_bindgen(js_name = storeRun)]
    pub fn store_run(&self) {
        let has_news = self.shell.model.borrow_mut().store();
        if has_news {
            self.shell.changed();
        }
    }

    /// Stores the refused runs that fit now, because another tab has changed the storage.
    #[wasm_bindgen(js_name = useFreeRoom)]
    pub fn use_free_room(&self) {
        if self.read_library(Library::is_refused) {
            self.change(|model| {
                if let Some(keeping) = &mut model.keeping {
                    keeping.library.use_free_room();
                }
            });
        }
    }

    /// Whether closing the tab would lose work.
    #[wasm_bindgen(js_name = hasUnsavedWork)]
    pub fn has_unsaved_work(&self) -> bool {
        self.store_run();
        self.read_library(Library::has_unsaved_work)
    }

    fn read_library(&self, read: fn(&Library) -> bool) -> bool {
        let model = self.shell.model.borrow();
        (model.keeping.as_ref()).is_some_and(|keeping| read(&keeping.library))
    }

    /// Opens the text of a file, or says what is wrong with it.
    #[wasm_bindgen(js_name = openFile)]
    pub fn open_file(&self, name: &str, text: &str) {
        let (name, text) = (name.to_owned(), text.to_owned());
        let action = Action::Runs(Request::OpenFile { name, text });
        self.shell.tell(Msg::Do(action));
    }

    /// Begins or ends the wait of an addressed run for the full module.
    #[wasm_bindgen(js_name = awaitDownload)]
    pub fn await_download(&self, waits: bool) {
        self.shell.tell(Msg::Do(Action::AwaitDownload(waits)));
    }

    /// Whether the reader still waits for the full module.
    #[wasm_bindgen(js_name = awaitsDownload)]
    pub fn awaits_download(&self) -> bool {
        let waits = self.read_screen(|screen| screen.download.is_some());
        waits.unwrap_or(false)
    }

    /// Tells the reader that the full module does not load, and what to do.
    #[wasm_bindgen(js_name = failDownload)]
    pub fn fail_download(&self, advice: String) {
        self.shell.tell(Msg::Do(Action::DownloadFailed(advice)));
    }

    /// Says why a file has no text.
    #[wasm_bindgen(js_name = refuseFile)]
    pub fn refuse_file(&self, name: &str, why: String) {
        self.change(|model| model.refuse_file(name, vec![why]));
    }
}
