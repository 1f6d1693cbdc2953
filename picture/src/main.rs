//! Draws the figures of the course for its pages, which are light or dark as their reader wants. It reads what
//! is wanted as JSON from the standard input, and writes the pictures to the standard output.

use std::io::{Error, stdin, stdout};

use quorumscope_picture::{Colours, Paper, Problem, draw, open, parts};
use serde::{Deserialize, Serialize};

/// How wide a figure is on a desk and on a phone, in pixels.
const WIDTHS: [f64; 2] = [760.0, 350.0];
/// How much higher a figure with the clients is on a phone, as in `page.css`.
const PHONE_EXTRA: f64 = 110.0;
/// As many sentences does a figure show of its state.
const SENTENCES: usize = 2;

#[derive(Deserialize)]
struct Wanted {
    script: String,
    start: String,
    show: String,
    height: f64,
}

#[derive(Serialize)]
struct Picture {
    state: Vec<String>,
    /// On a desk and on a phone.
    svgs: [String; 2],
}

fn main() -> Result<(), Error> {
    let wanted: Vec<Wanted> = serde_json::from_reader(stdin().lock())?;
    let pictures = wanted.iter().enumerate().map(|(place, wanted)| {
        let Wanted { script, start, .. } = wanted;
        let picture = picture(wanted, place);
        picture.map_err(|problem| Error::other(format!("{problem:?}, from {start} of\n{script}")))
    });
    let pictures: Vec<Picture> = pictures.collect::<Result<_, _>>()?;
    Ok(serde_json::to_writer(stdout().lock(), &pictures)?)
}

fn picture(wanted: &Wanted, place: usize) -> Result<Picture, Problem> {
    let still = open(&wanted.script, &[], &wanted.start)?;
    let mut parts = parts(&wanted.show)?;
    // The page writes the state as text.
    parts.state = false;
    let mut state = if parts.clients {
        still.state_of_clients()
    } else {
        still.state(parts.tree)
    };
    state.truncate(SENTENCES);
    let svgs = WIDTHS.map(|width| {
        let is_higher = parts.clients && width < WIDTHS[0];
        let paper = Paper {
            width,
            height: Some(wanted.height + if is_higher { PHONE_EXTRA } else { 0.0 }),
            colours: Colours::Both,
        };
        // Several pictures stand in one page, and the names in it are unique.
        draw(&still, parts, paper).replace("hatch", &format!("hatch-{place}-{width}"))
    });
    Ok(Picture { state, svgs })
}
