//! `quorumscope chapter`: lists the built-in chapters, or writes one out.

use std::path::PathBuf;

use quorumscope_site::built_in_chapters;

use crate::course::{BUILT_IN, built_in, contents};
use crate::document::chapter;
use crate::output::create;
use crate::{Verdict, print_line};

#[derive(clap::Args, Debug)]
pub(crate) struct Chapter {
    /// The chapter, such as elections. Without it, all are listed.
    name: Option<String>,
    /// Write it into this course folder, instead of the standard output.
    #[arg(short, long, value_name = "FOLDER", requires = "name")]
    output: Option<PathBuf>,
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
    // An own chapter has other defaults: its answers may vary with the seed, and its choices keep their order.
    let mut text = text.to_owned();
    for (field, value) in [("varies", "none"), ("shuffle", "true")] {
        if chapter::field(&text, field).is_none() {
            text = text.replacen("\n---\n", &format!("\n{field}: {value}\n---\n"), 1);
        }
    }
    match &task.output {
        None => print_line(text.trim_end()),
        Some(folder) => {
            let file = folder.join(format!("{name}.md"));
            create(&file, &text)?;
            print_line(&format!(
                "{} now replaces the built-in chapter in this course.",
                file.display()
            ));
            // The chapter has a whole head, which may take the pages of the folder's notes away.
            if let Some(withheld) = contents(folder).ok().and_then(|course| course.withheld) {
                for line in &withheld.lines {
                    print_line(line);
                }
            }
        }
    }
    Ok(Verdict::Held)
}
