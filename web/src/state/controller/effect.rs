//! What the controller asks of the browser. `app/effects.rs` carries it out.

use quorumscope_core::ids::ServerId;
use quorumscope_core::time::Time;

use crate::state::action::Timer;
use crate::state::desk::Theme;
use crate::state::lecture::{Bookmark, Format};
use crate::state::library::{File, Stamp};
use crate::state::scenarios::Scenario;

#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Effect {
    /// Send `Input::Frame` before the next painting.
    Frame,
    /// Send `Action::Timeout` after so many milliseconds.
    StartTimer(Timer, f64),
    /// Send the host page an event with this name and these details.
    Event(&'static str, Vec<(&'static str, Detail)>),
    /// Set or remove an attribute that the element's script and styles read.
    Attribute(&'static str, Option<String>),
    /// Copy a script to the clipboard.
    Copy(String),
    /// Fetch a scenario's script, and send `Action::Load`.
    Fetch(&'static Scenario),
    /// Fetch the full module, and move there, or send `Action::DownloadFailed`.
    Download {
        is_for_address: bool,
    },
    /// Enter or leave the full screen.
    FullScreen,
    /// Stop filling the window, and give the focus back to the host page.
    Leave,
    /// Move the focus from a server's panel to that server.
    FocusServer(ServerId),
    /// Move the focus to the next of the leaders that Request offers.
    FocusNextLeader,
    Theme {
        theme: Theme,
        is_stored: bool,
    },
    /// Name a scenario in the page's address, or none if `file` is empty.
    Address {
        file: &'static str,
        protocol: Option<&'static str>,
    },
    /// Add an entry to the tab's history, so that Back returns to the run that was just left.
    NewEntry,
    /// Have the tab's history name the run, and the step of Present.
    Stamp {
        stamp: Stamp,
        has_left_address: bool,
        bookmark: Option<Bookmark>,
    },
    /// Fill the screen for Present, or return to the laboratory.
    Present(bool),
    /// Take the focus out of the picture, whose parts keep the arrow keys to themselves.
    FocusPresent,
    /// Ask for each of these slides by `Wish::Slide`, and then send `Wish::Exported`.
    Slides {
        format: Format,
        first: usize,
        last: usize,
        title: String,
    },
    ChooseFile,
    SaveFile {
        name: String,
        text: String,
    },
    /// Save these files in one archive.
    SaveFiles(Vec<File>),
}

/// A value in an event for the host page.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Detail {
    Time(Time),
    Count(u32),
    Flag(bool),
    Text(String),
}
