//! The still picture of a service that describes itself.

use quorumscope_picture::{Colours, Paper, draw, open, parts};
use roxmltree::Document;

#[test]
fn a_still_picture_has_the_circle_and_the_tables_with_the_readers_text_as_text() {
    let script = "protocol chord\nuntil settled\nclient A put \"<b>\" red\n";
    let still = open(script, &[], "until client A answered ok").unwrap();
    let paper = Paper {
        width: 600.0,
        height: None,
        colours: Colours::Light,
    };
    let picture = draw(&still, parts("ring board").unwrap(), paper);
    let tree = Document::parse(&picture).unwrap();
    let texts: Vec<_> = tree
        .descendants()
        .filter(roxmltree::Node::is_text)
        .filter_map(|it| it.text())
        .collect();
    for said in ["<b>", "A: put <b> red", "Ring", "7808", "46.6 %"] {
        assert!(texts.contains(&said), "{said} is missing in {texts:?}");
    }
}
