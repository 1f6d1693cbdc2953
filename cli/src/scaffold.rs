//! `quorumscope new` and `quorumscope chapter`: files for a lecturer to start from.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};

use quorumscope_core::script::nearest;
use quorumscope_site::{BuiltIn, built_in_chapters};

use crate::document::chapter;
use crate::{Verdict, print_line};

/// The files of this project's course, which `build.rs` has found.
pub(crate) static BUILT_IN: BuiltIn = include!(concat!(env!("OUT_DIR"), "/course.rs"));

/// The files of a new course.
const TEMPLATE: [(&str, &str); 4] = [
    ("_chapters.txt", include_str!("../template/_chapters.txt")),
    ("index.md", include_str!("../template/index.md")),
    ("far-server.md", include_str!("../template/far-server.md")),
    ("homework.md", include_str!("../template/homework.md")),
];

#[derive(clap::Args, Debug)]
pub(crate) struct New {
    /// The folder to create. It may exist if it is empty.
    folder: PathBuf,
}

#[derive(clap::Args, Debug)]
pub(crate) struct Chapter {
    /// The chapter, such as elections. Without it, all are listed.
    name: Option<String>,
    /// Write it into this course folder, instead of the standard output.
    #[arg(short, long, value_name = "FOLDER", requires = "name")]
    output: Option<PathBuf>,
}

pub(crate) fn new(New { folder }: &New) -> Result<Verdict, String> {
    let shown = folder.display();
    // A folder from `git init` counts as empty.
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    if entries
        .into_iter()
        .any(|entry| !entry.file_name().to_string_lossy().starts_with('.'))
    {
        return Err(format!("{shown} is not empty. Name a new folder."));
    }
    for (name, text) in TEMPLATE {
        create(&folder.join(name), text)?;
    }
    print_line(&format!(
        "The course is in {shown}. See it with `quorumscope course {shown}`."
    ));
    Ok(Verdict::Held)
}

pub(crate) fn chapter(task: &Chapter) -> Result<Verdict, String> {
    let Some(name) = &task.name else {
        for (name, _, text) in built_in_chapters(BUILT_IN) {
            let head = chapter::read(text).0.unwrap_or_default();
            print_line(&format!(
                "{name:<18} {:>2} min  {}",
                head.minutes, head.title
            ));
        }
        return Ok(Verdict::Held);
    };
    let (name, text) = built_in(name)?;
    // In an own chapter every answer may vary with the seed, unless the head says otherwise.
    let text = match chapter::field(text, "varies") {
        Some(_) => text.to_owned(),
        None => text.replacen("\n---\n", "\nvaries: none\n---\n", 1),
    };
    match &task.output {
        None => print_line(text.trim_end()),
        Some(folder) => {
            let file = folder.join(format!("{name}.md"));
            create(&file, &text)?;
            print_line(&format!(
                "{} now replaces the built-in chapter in this course.",
                file.display()
            ));
        }
    }
    Ok(Verdict::Held)
}

/// The address and the text of the built-in chapter that a word names.
pub(crate) fn built_in(word: &str) -> Result<(&'static str, &'static str), String> {
    let wanted = chapter::address(word.trim_end_matches(".md").trim_end_matches(".html"));
    let found = built_in_chapters(BUILT_IN).find(|(name, ..)| *name == wanted);
    found.map(|(name, _, text)| (name, text)).ok_or_else(|| {
        let names = built_in_chapters(BUILT_IN).map(|(name, ..)| name.to_owned());
        let cure = nearest(wanted, names).map_or_else(
            || "`quorumscope chapter` lists them.".to_owned(),
            |meant| format!("Did you mean `{meant}`?"),
        );
        format!("There is no built-in chapter `{word}`. {cure}")
    })
}

/// Writes a file that does not exist yet.
fn create(file: &Path, text: &str) -> Result<(), String> {
    fs::create_dir_all(file.parent().unwrap_or(file))
        .and_then(|()| File::create_new(file)?.write_all(text.as_bytes()))
        .map_err(|error| format!("{} cannot be created: {error}", file.display()))
}
