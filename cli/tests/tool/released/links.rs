//! Links to runs, lectures and questions.

use quorumscope_tests::released::{Release, read, samples};

use super::Tool;

#[test]
fn links_hold_their_scripts() {
    let mut links = samples(&["links", "lectures", "questions"], ".url");
    links.push("f1b7b890/workshop/run".to_owned());
    for link in links {
        let line = format!("unlink {}", read(&format!("{link}.url")));
        let script = Release::of(&link).tool(&line);
        assert_eq!(script, read(&format!("{link}.scope")), "{link}");
    }
}

#[test]
#[cfg(unix)]
fn the_laboratory_gets_saved_runs_and_addresses_unchanged() {
    use crate::laboratory::Opened;

    let folder = crate::course::folder("released-laboratory", &[]);
    for run in samples(&["runs"], ".scope") {
        let text = read(&format!("{run}.scope"));
        std::fs::write(folder.join("run.scope"), &text).unwrap();
        assert_eq!(Opened::new(&folder, "run.scope", "").script(), text);
    }
    let addresses = read("69e80d55/addresses.txt");
    let addresses = addresses.lines().map(|line| {
        let (address, _) = line.split_once('\t').unwrap();
        format!("https://course.example/{address}")
    });
    let lectures = samples(&["lectures"], ".url").into_iter();
    for link in addresses.chain(lectures.map(|lecture| read(&format!("{lecture}.url")))) {
        let (_, parameters) = link.trim().split_once("laboratory.html").unwrap();
        assert_eq!(Opened::new(&folder, &link, "").parameters, parameters);
    }
}
