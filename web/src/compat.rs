//! The released paths of this crate's items. Code inside the crate uses none of them.

pub use page::{action, desk, element, frames, hands, intent, keys, picture, settings, shell};
pub use run::{beside, crossing, draft, model, narrator, playback, scenarios, snapshot};
pub use said::{asks, completion, facts, members, offers, operators, zab_facts};

/// The element as a whole, and its input.
pub mod page {
    #[cfg(feature = "laboratory")]
    pub use crate::app::live;
    #[cfg(not(target_family = "wasm"))]
    pub use crate::app::still;
    pub use crate::app::{element, listeners as hands, root as app, shell};
    pub use crate::browser::{frames, picture};
    pub use crate::input::{face, intent, settings};
    pub use crate::state::{action, desk, keys};
}

/// A run and how it is watched, without a screen.
pub mod run {
    pub use crate::state::{
        action, beside, crossing, desk, draft, given, keys, model, narrator, pane, playback,
        scenarios, snapshot,
    };

    /// The search for a short run that shows what happens without a rule.
    pub mod disaster {
        use std::rc::Rc;

        use crate::app::shell::Shell;
        pub use crate::state::disaster::*;
        use crate::state::model::{Complaint, Model};

        /// Begins to search among the runs of a cluster like that of `model`.
        pub fn find(shell: &Rc<Shell>, model: &mut Model) -> Result<(), Complaint> {
            // The element starts the search when it next refreshes, and the caller still holds its model.
            let shell = shell.clone();
            yew::platform::spawn_local(async move { shell.changed() });
            start(model, None)
        }
    }
}

/// The entries of the menus, and the facts of the inspector.
pub mod said {
    pub use crate::input::completion;
    pub use crate::inspector::{facts, zab_facts};
    pub use crate::menus::{asks, members, offers, operators};
}

/// The ring and the log.
pub mod stage {
    pub use crate::pictures::log::{LogGrid, LogGridProps};
    pub use crate::pictures::ring::{Stage, StageProps};

    /// The class that sets a term's colour.
    pub fn term_class(term: u64) -> &'static str {
        crate::svg::shapes::term_class(term)
    }
    pub use crate::state::log_window::LogWindow;
}

/// The space-time diagram.
pub mod time {
    pub use crate::pictures::diagram::{TimeDiagram, TimeDiagramProps};
}

pub(crate) mod panels {
    pub use crate::dialogs::{help, members, scenarios, settings, share};
    pub use crate::panels::state_line as state;
}

#[cfg(not(target_family = "wasm"))]
mod still {
    use quorumscope_core::view::form::Form;

    use crate::input::face::{Face, Parts};

    fn parts(show: &str) -> Parts {
        Face::read(show).0.parts().unwrap_or_default()
    }

    impl crate::app::still::Still {
        fn one(&self, parts: Parts, width: f64, height: f64) -> String {
            self.pictures(parts, width, |_| Some(height)).concat()
        }

        /// The state line above the picture `clients`.
        pub fn state_of_clients(&self) -> Vec<String> {
            self.state_with(parts("clients"))
        }

        /// The state line above the picture `history`.
        pub fn state_of_history(&self) -> Vec<String> {
            self.state_with(parts("history"))
        }

        /// The state line above the picture `revisions`.
        pub fn state_of_revisions(&self) -> Vec<String> {
            self.state_with(parts("revisions"))
        }

        /// The state line above the picture `disk`.
        pub fn state_of_disks(&self) -> Vec<String> {
            self.state_with(parts("disk"))
        }

        /// The picture `clients`.
        pub fn clients(&self, width: f64, height: f64) -> String {
            self.one(parts("clients"), width, height)
        }

        /// The picture `revisions`.
        pub fn revisions(&self, width: f64, height: f64) -> String {
            self.one(parts("revisions"), width, height)
        }

        /// The picture `load`.
        pub fn load(&self, width: f64, height: f64) -> String {
            self.one(parts("load"), width, height)
        }

        /// The picture `disk`.
        pub fn disks(&self, width: f64, height: f64) -> String {
            self.one(parts("disk"), width, height)
        }

        /// The picture `history`, below the servers' copies if `copies` is set.
        pub fn history(&self, width: f64, height: f64, copies: bool) -> String {
            let show = if copies { "history" } else { "ring history" };
            self.one(parts(show), width, height)
        }

        /// One of the general forms.
        pub fn form(&self, form: Form, width: f64, height: f64) -> String {
            let (form, none) = (Some(form), Parts::default());
            self.one(Parts { form, ..none }, width, height)
        }
    }
}
