//! The further runs of a figure whose script has lines `--- NAME`.

use quorumscope_core::figure::{self, MAX_RUNS};
use quorumscope_core::history::Companion;
use quorumscope_core::time::Time;

use super::{Model, Notice};

#[derive(Default)]
pub(super) struct Companions {
    /// The name of the first run.
    name: String,
    /// The names and the scripts of the others.
    scripts: Vec<(String, String)>,
    /// These runs as the reader meets them.
    met: Vec<Companion>,
}

impl Companions {
    /// Separates the script of the first run from the others. A script with several runs never reaches the small module.
    pub(super) fn split(text: &str) -> Result<(String, Self), Notice> {
        if !crate::FULL {
            return Ok((text.to_owned(), Self::default()));
        }
        let mut scripts = figure::runs(text);
        if scripts.len() > MAX_RUNS {
            return Err(Notice {
                title: "The script has too many runs.".to_owned(),
                errors: vec![format!("A figure has at most {MAX_RUNS}.")],
            });
        }
        let (name, first) = scripts.remove(0);
        Ok((
            first,
            Self {
                name,
                scripts,
                met: Vec::new(),
            },
        ))
    }
}

impl Model {
    pub(super) fn open_companions(&mut self, start: &str) {
        self.companions.met.clear();
        for (name, script) in self.companions.scripts.clone() {
            match Companion::open(&name, &script, start) {
                Ok(companion) => self.companions.met.push(companion),
                Err(why) => self.warn(&format!("The run “{name}” cannot be used."), &why),
            }
        }
    }

    /// The name of the first run, if its author has given it one.
    pub(crate) fn name(&self) -> &str {
        &self.companions.name
    }

    pub(crate) fn companions(&self) -> &[Companion] {
        &self.companions.met
    }

    /// The time of the first run at which the reader has met it.
    pub(crate) fn start_time(&self) -> Time {
        self.origin.now()
    }

    /// The exact place of [`Self::start_time`], before anything that the reader has done in that instant.
    pub(crate) fn start_position(&self) -> quorumscope_core::history::Position {
        self.origin.position()
    }
}
