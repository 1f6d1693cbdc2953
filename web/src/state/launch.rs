//! The run that an element begins with, or gets from a link.

use quorumscope_core::script;

use super::desk::{Desk, Theme};
use super::model::{Model, Notice, Way};
use super::scenarios::{self, PLAIN};
use crate::input::face::Face;
use crate::input::settings::{self, Attribute};

/// Opens `script`, unless `fragment` is that of a shared link. `show` and `start` are the attributes with these names.
pub(crate) fn launch(
    script: &str,
    fragment: &str,
    show: &str,
    start: &str,
    attributes: &[Attribute],
) -> (Model, Desk) {
    let mut scenario = None;
    let mut names_instant = !start.is_empty();
    let mut model = match settings::from_fragment(fragment) {
        None => {
            scenario = scenario_of(script, show);
            let mut model = Model::open(script, attributes);
            model.begin_at(start);
            model
        }
        Some(Ok(shared)) => {
            let mut model = Model::open(&shared.script, &[]);
            model.let_undo_recording();
            names_instant |= shared.at.is_some();
            if start.is_empty() {
                model.meet(shared.at);
            } else {
                model.begin_at(start);
            }
            model
        }
        Some(Err(notice)) => Model::with_notice(notice),
    };
    model.is_met_at_instant = names_instant;
    let face = model.read_face(show);
    (model, Desk::new(face, Theme::System, scenario))
}

/// The title of the shipped script that `script` is, if it is one.
fn scenario_of(script: &str, show: &str) -> Option<&'static str> {
    if script::parse(script).is_ok_and(|read| read.steps.is_empty()) {
        return Some(PLAIN);
    }
    let mut lines = (crate::FULL && show == "laboratory").then(|| script.lines())?;
    let title = lines.find_map(|line| line.strip_prefix("title "))?;
    Some(scenarios::titled(title.trim().trim_matches('"'))?.title)
}

impl Model {
    /// Reads the attribute `show`. A mistake in it gets a notice.
    pub(crate) fn read_face(&mut self, show: &str) -> Face {
        let (face, notice) = Face::read(show);
        if let Some(notice) = notice {
            self.notify(notice);
        }
        face
    }

    /// Starts over with the run of a shared link. Any other fragment changes nothing.
    pub(crate) fn load_fragment(&mut self, fragment: &str) -> Result<(), Notice> {
        match settings::from_fragment(fragment) {
            None => Ok(()),
            Some(Ok(shared)) => self.open_text(&shared.script, &[], Way::Link(shared.at)),
            Some(Err(mut notice)) => {
                notice.title.push_str(" The run goes on as it was.");
                self.notify(notice.clone());
                Err(notice)
            }
        }
    }
}
