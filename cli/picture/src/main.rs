//! Draws the figures of the course for `cargo xtask`. It reads what is wanted as JSON from the standard input, and
//! writes the pictures to the standard output.

use std::io::{Error, stdin, stdout};

use quorumscope_picture::for_chapter;
use quorumscope_site::{Picture, Wanted};

fn main() -> Result<(), Error> {
    let wanted: Vec<Wanted> = serde_json::from_reader(stdin().lock())?;
    let pictures = wanted.iter().enumerate().map(|(place, wanted)| {
        let Wanted { script, start, .. } = wanted;
        let picture = for_chapter(wanted, place);
        picture.map_err(|problem| Error::other(format!("{problem:?}, from {start} of\n{script}")))
    });
    let pictures: Vec<Picture> = pictures.collect::<Result<_, _>>()?;
    Ok(serde_json::to_writer(stdout().lock(), &pictures)?)
}
