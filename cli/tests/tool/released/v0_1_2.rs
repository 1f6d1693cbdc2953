//! The samples of release 0.1.2 (f1b7b890).

use std::fs;

use serde_json::{Value, json};

use super::{V0_1_2, json};

#[test]
fn links_hold_their_scripts() {
    let mut links = V0_1_2.files("links", ".url");
    links.push("workshop/run.url".to_owned());
    for link in links {
        V0_1_2.assert_link_holds_script(&link);
    }
    let (code, out, _) = V0_1_2.call("check links/02-liar-violation.scope", None);
    assert!(code == 1 && out.contains("quorum_commits"), "{out}");
    V0_1_2.tool("check links/04-given-ring.md");
}

#[test]
fn saved_figures_and_their_answers_are_as_they_were() {
    let mut links = V0_1_2.files("links", ".scope");
    links.retain(|link| !link.contains("violation"));
    let files = format!(
        "{} serve/recording.scope workshop/run.scope",
        links.join(" ")
    );
    for line in [
        format!("check course {files} --against figures.json"),
        "check written-out --against written-out.json".to_owned(),
    ] {
        let (code, out, err) = V0_1_2.call(&line, None);
        assert!(code == 0 && out.contains("ok  "), "{out}{err}");
    }
}

#[test]
fn hand_ins_keep_their_scores() {
    for (arguments, code, printed) in [
        ("class.txt", 0, "grade.txt"),
        ("class.txt --csv", 0, "grade.csv"),
        ("class.txt --questions --csv", 0, "questions.csv"),
        ("class-2.txt --csv", 0, "grade-2.csv"),
        ("export.zip --csv", 0, "export.csv"),
    ] {
        V0_1_2.assert_grades(&format!("{arguments} --course course"), code, printed);
    }
}

#[test]
fn a_gradebook_keeps_its_scores_and_notes_that_its_links_hold_no_keys() {
    const NOTE: &str = "\"cannot confirm questions 1, 2, 3, because the link does not hold the key that its student saw\"";
    let line = "grade homework/gradebook.csv --keep-columns --course course";
    let (code, out, _) = V0_1_2.call(line, None);
    assert_eq!((code, out.matches(NOTE).count()), (2, 2), "{out}");
    assert_eq!(
        out.replace(NOTE, ""),
        V0_1_2.read("homework/gradebook-graded.csv")
    );
}

#[test]
fn a_course_folder_builds() {
    let site = V0_1_2.build_site("course");
    for (file, text) in [
        ("index.html", "route-short"),
        ("elections.html", "quorum-scope.js"),
        ("majorities.html", "quorum-scope.js"),
        ("sessions.html", "quorum-scope.js"),
        ("tills.html", "id=\"two\""),
        ("tills.html", "<math"),
        ("Oven.html", "<quorum-workshop"),
        ("sheet-1.html", "7fbb1d39"),
        ("sheet-2.html", "Two questions are drawn"),
        ("img/till.svg", "<svg"),
    ] {
        let page = fs::read_to_string(site.join(file)).unwrap();
        assert!(page.contains(text), "{file}: {text}");
    }
}

#[cfg(feature = "picture")]
#[test]
fn a_figure_of_the_course_becomes_slides() {
    for (output, written, kind) in [("s.pdf", "s.pdf", "PDF"), ("s.png", "s-1.png", "PNG")] {
        let folder = crate::course::folder("f1b7b890-slides", &[]);
        let line = "picture course/1-tills.md --figure tills --steps -o";
        let (code, _, err) = V0_1_2.call(line, Some(&folder.join(output)));
        assert_eq!(code, 0, "{err}");
        assert_eq!(
            &fs::read(folder.join(written)).unwrap()[1..4],
            kind.as_bytes()
        );
    }
}

#[test]
fn a_recording_of_real_clients_replays_to_their_znodes() {
    V0_1_2.tool("run serve/recording.scope --verdict");
    let own = V0_1_2.tool("run serve/recording.scope --client B");
    assert!(own.contains("/shop/baker"), "{own}");
    let view = json(&V0_1_2.tool("run serve/recording.scope --json"));
    let znodes = view["znodes"].as_array().unwrap().iter();
    let znodes = znodes
        .filter(|znode| znode["path"].as_str().unwrap().starts_with("/shop"))
        .map(|znode| json!([znode["path"], znode["data"], znode["version"]]));
    assert_eq!(
        znodes.collect::<Value>(),
        json(&V0_1_2.read("serve/znodes.json"))
    );
}
