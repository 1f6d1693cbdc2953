//! Turns chapters in Markdown into the pages of a course. `cargo xtask` builds this project's course with it, and
//! `quorumscope course` builds a lecturer's.
//!
//! It also makes a course's map, routes and search index, and the pages of the manual.

// These modules are public only for the command-line tool.
pub mod edition;
pub mod syntax;
pub mod version;

mod addresses;
mod assignment;
mod callouts;
mod choices;
mod colours;
mod contents;
mod course;
mod exclusions;
mod exercises;
mod figures;
mod folder;
mod links;
mod manual;
mod map;
mod markdown;
mod notes;
mod order;
mod own;
mod plan;
mod release;
mod search;
mod terms;
mod workshop;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result};

pub use addresses::{addresses, chapter_files, is_chapter};
pub use assignment::{Assignment, Exercise, SECOND_EXAMINATION, Variant};
pub use colours::lower_css;
pub use contents::{BuiltIn, Contents, INTRODUCTION, LIST, Source, Withheld, built_in_chapters};
pub use course::build;
pub use figures::{Draw, PHONE_EXTRA, Picture, Wanted};
pub use folder::{files_below, is_about_repository};
pub use links::missing_files;
pub use manual::manual;
pub use markdown::unreadable_formulas;
pub use own::{is_for_assignments, is_shared};
pub use release::{RELEASE, with_release};
use syntax::chapter;
pub use workshop::workshop_mistakes;

/// The files of a site by their paths, which have `/` between their parts.
pub type Files = BTreeMap<String, Vec<u8>>;

/// Writes files into a folder, and leaves the folder's other files alone.
pub fn write(files: &Files, folder: &Path) -> Result<()> {
    for (name, bytes) in files {
        let path = folder.join(name);
        fs::create_dir_all(path.parent().unwrap_or(folder))
            .and_then(|()| fs::write(&path, bytes))
            .with_context(|| format!("{} cannot be written", path.display()))?;
    }
    Ok(())
}
