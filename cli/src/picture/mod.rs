//! `quorumscope picture`: still pictures of a run, or of a chapter's figure.

#[cfg(feature = "picture")]
mod draw;
#[cfg(feature = "picture")]
mod export;

use crate::Verdict;
use crate::args::Picture;

#[cfg(not(feature = "picture"))]
pub(crate) fn picture(_: &Picture) -> Verdict {
    eprintln!("This build of quorumscope cannot draw. Build it with `--features picture`.");
    Verdict::Unusable
}

#[cfg(feature = "picture")]
pub(crate) fn picture(task: &Picture) -> Verdict {
    let written = draw::pictures(task).and_then(|svgs| {
        let Some(file) = &task.output else {
            crate::print_line(svgs[0].trim_end());
            return Ok(());
        };
        export::write(&svgs, file).map_err(|error| (Verdict::Unusable, error))
    });
    match written {
        Ok(()) => Verdict::Held,
        Err((verdict, error)) => {
            eprintln!("{error}");
            verdict
        }
    }
}
