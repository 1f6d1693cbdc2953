//! Makes the page in `dist/` out of the WebAssembly that the compiler leaves. `cargo xtask` calls it.
//!
//! It is a package of its own because it takes longer to compile than everything else that `cargo xtask`
//! needs.

// The same file as that of `quorumscope check`.
#[path = "../../../cli/src/document/chapter.rs"]
#[expect(unreachable_pub, reason = "it is public in the command-line tool")]
mod chapter;
mod colours;
mod course;
#[path = "../../../cli/src/examination/edition.rs"]
#[expect(unreachable_pub, reason = "it is public in the command-line tool")]
mod edition;
mod element;
mod exercises;
mod figures;
// The same file as the element's. The whole core would take longer to compile than the course to be built.
#[path = "../../../core/src/view/glossary.rs"]
#[expect(unreachable_pub, reason = "it is public in the core")]
mod glossary;
mod make;
mod package;
mod pages;
mod weight;

use anyhow::{Result, bail};

fn main() -> Result<()> {
    match std::env::args().nth(1).as_deref() {
        Some("quick") => make::quick(),
        Some("small") => make::small(),
        Some("trunk") => make::for_trunk(),
        Some("package") => package::pack(),
        _ => bail!("this program is called by `cargo xtask` and by Trunk"),
    }
}
