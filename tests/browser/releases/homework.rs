//! Homework, examinations and a reader's progress, in links and in the browser's storage.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Once;

use quorumscope_tests::browser::{Browser, Site};
use quorumscope_tests::released::page::OpenPage;
use quorumscope_tests::released::{RELEASES, Release, is_examination, read, releases_with};
use serde_json::{Value, json};

use super::figures::assert_timeline;
use super::restore_storage;

/// Builds a release's course, once for all tests. A course with a revision runs every built-in question, which is slow.
fn built_site(release: &Release) -> PathBuf {
    static BUILT: [Once; RELEASES.len()] = [const { Once::new() }; RELEASES.len()];
    let site = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("course-{}", release.folder));
    let row = RELEASES.iter().position(|row| row.folder == release.folder);
    BUILT[row.unwrap()].call_once(|| {
        let _ = std::fs::remove_dir_all(&site);
        let mut tool = Command::new(env!("CARGO_BIN_EXE_tool"));
        tool.arg("course").arg(release.path().join("course"));
        tool.arg("--page").arg(Site::built());
        let output = tool.arg("--output").arg(&site).output().unwrap();
        assert!(output.status.success(), "{output:?}");
    });
    site
}

/// A course in a browser, at the path that a release's samples of the storage name.
pub(crate) struct Course {
    pub(crate) browser: Browser,
    release: &'static Release,
    path: &'static str,
    _site: Site,
}

impl Course {
    /// The own course of the release in this folder.
    pub(crate) fn build(folder: &str) -> Self {
        let release = Release::of(folder);
        Self::serve(release, release.site, built_site(release))
    }

    /// Today's built-in course, for the samples of a release.
    fn built_in(release: &'static Release) -> Self {
        Self::serve(release, "quorumscope", Site::built())
    }

    fn serve(release: &'static Release, path: &'static str, folder: PathBuf) -> Self {
        let site = Site::folder(folder, &format!("/{path}"), &[]);
        Self {
            browser: Browser::start(&site),
            release,
            path,
            _site: site,
        }
    }

    /// Opens an address of the samples anew.
    pub(crate) fn open(&self, address: &str) {
        let path = self.path;
        self.browser.leave();
        let page = address
            .trim()
            .trim_start_matches(&format!("https://course.example/{path}/"));
        self.browser.open(&format!("{path}/{page}"));
    }

    /// Replaces the browser's storage with a sample, and opens a page.
    pub(crate) fn open_with(&self, storage: &str, address: &str) {
        self.browser.open(&format!("{}/index.html", self.path));
        restore_storage(&self.browser, self.release, storage);
        self.open(address);
    }

    fn assert_result(&self, result: &str) {
        self.browser
            .wait_until(&format!("$('.foot h2')?.textContent === {result:?}"));
    }

    /// Opens each hand-in of a paper, by its link and from the browser's storage.
    fn assert_hand_ins(&self, paper: &str) {
        // A choice may be reworded. As long as a question offers the released words, they must be the chosen ones.
        const IS_CHOSEN: &str = "((place, words) => {
            const root = $$('quorum-question')[place].shadowRoot;
            const chosen = root.querySelector('.chosen button')?.textContent ?? null;
            return chosen === words || Boolean(chosen && words && !root.textContent.includes(words));
        })";
        let said = self.release.read_json("homework/page-said.json");
        let mut hand_ins: Vec<_> = said.as_object().unwrap().iter().collect();
        hand_ins.retain(|(hand_in, _)| hand_in.starts_with(&format!("{paper}#")));
        hand_ins.sort_by_key(|(hand_in, _)| *hand_in);
        let links = self.release.read(&format!("homework/{paper}.txt"));
        assert_eq!(links.lines().count(), hand_ins.len());
        for (link, (hand_in, said)) in links.lines().zip(hand_ins) {
            println!("{}: {hand_in}", self.release.name);
            let result = said["result"].as_str().unwrap();
            self.browser.open(&format!("{}/index.html", self.path));
            self.browser.eval("localStorage.clear()");
            self.open(link);
            self.assert_result(result);
            for (place, choice) in said["clicked"].as_array().unwrap().iter().enumerate() {
                self.browser
                    .wait_until(&format!("{IS_CHOSEN}({place}, {choice})"));
            }
            // The storage of 0.1.9 was sampled in the browser of its first student, so the second has only a link.
            if hand_in == "sheet#1102" {
                continue;
            }
            self.open_with("finished", &hand_in.replace('#', ".html#"));
            self.assert_result(result);
        }
    }

    /// Asserts the hand-ins and the unfinished attempts of the papers that this course has.
    fn assert_papers(&self, has_paper: impl Fn(&str) -> bool) {
        for paper in self
            .release
            .papers()
            .iter()
            .filter(|paper| has_paper(paper))
        {
            self.assert_hand_ins(paper);
        }
        for (attempt, answered) in self.release.unfinished {
            let (paper, number) = attempt.split_once('#').unwrap();
            if has_paper(paper) {
                self.open_with("unfinished", &format!("{paper}.html#{number}"));
                self.browser
                    .assert_reads(".foot", &format!("answered {answered}"));
            }
        }
    }
}

#[test]
fn homework_keeps_its_results_its_choices_and_its_unfinished_answers() {
    for release in releases_with("homework/page-said.json") {
        Course::build(release.folder).assert_papers(|paper| !is_examination(paper));
    }
}

#[test]
fn examinations_keep_their_results_their_choices_and_their_unfinished_answers() {
    let mut releases = releases_with("homework/page-said.json");
    releases.retain(|release| release.papers().iter().any(|paper| is_examination(paper)));
    assert!(!releases.is_empty());
    for release in releases {
        Course::built_in(release).assert_papers(is_examination);
    }
}

#[test]
fn the_first_homework_keeps_its_scores_and_its_stored_answers() {
    let bakery = Course::build("f1b7b890");
    let page = &bakery.browser;
    let links = read("f1b7b890/homework/class.txt") + &read("f1b7b890/homework/class-2.txt");
    let said = read("f1b7b890/homework/page-said.txt");
    assert_eq!(links.lines().count(), 3);
    for (link, said) in links.lines().zip(said.lines()) {
        let (name, score) = said.split_once(": ").unwrap();
        bakery.open(link);
        bakery.assert_result(score);
        assert!(page.text(".foot").contains(name));
    }
    bakery.open_with("unfinished", "sheet-1.html#20270001");
    page.wait_until("$('.foot')?.textContent.includes('answered 2 of 4')");
    bakery.open_with("finished", "sheet-1.html#20270001");
    bakery.assert_result("4 of 4 are right");
    page.open("bakery/index.html");
    page.wait_until("$('li[data-chapter=tills]').dataset.progress === '1/2'");
}

#[test]
fn a_stored_attempt_gains_the_words_of_a_marked_choice_and_follows_them() {
    const IS_READY: &str =
        "typeof all === 'object' && all.length > 0 && all.every(one => one.begun)";
    let buoy = Course::build("b02b59e7");
    let page = &buoy.browser;
    buoy.open_with("unfinished", "sheet.html#701");
    page.wait_until(IS_READY);
    page.eval("void all[4].element.choose(0)");
    // This position is what a page with the two right choices swapped would have stored.
    page.eval("void keep(() => (sheet.answers[4] = 2))");
    buoy.open("sheet.html#701");
    page.wait_until(IS_READY);
    let chosen = page.eval("all[4].element.shadowRoot.querySelector('.chosen button').textContent");
    assert_eq!(chosen, "Two logs have it");

    page.click(".foot button");
    page.click(".unanswered button:last-child");
    page.fill(".hand-in label input", "Student One");
    page.click(".hand-in button");
    page.wait_until("$('.hand-in > input').value !== ''");
    let words =
        page.eval("JSON.parse(await unpack($('.hand-in > input').value.split('=')[1])).words");
    assert_eq!(words, json!([null, null, null, null, chosen, null]));
}

/// Whether a note says that its answer was right, and the choices that it quotes. Its other words may change.
fn gist(note: &str) -> (bool, Vec<&str>) {
    let quoted = note.split(['“', '”']).skip(1).step_by(2);
    (note.starts_with('✓'), quoted.collect())
}

/// Asserts a chapter's mark on the first page, and the answers that the chapter recalls.
fn assert_progress(course: &Course, chapter: &str, stored: &Value) {
    course.open_with("progress", "index.html");
    let name = chapter.trim_end_matches(".html");
    course.browser.see(&format!(
        "li[data-chapter={name}][data-progress={}]",
        stored["mark"]
    ));
    course.open(chapter);
    course.browser.see(".recalled");
    let shown = course.browser.texts_of(".recalled");
    let recalled = stored["recalled"].as_array().unwrap().iter();
    assert_eq!(
        shown.iter().map(|note| gist(note)).collect::<Vec<_>>(),
        recalled
            .map(|note| gist(note.as_str().unwrap()))
            .collect::<Vec<_>>(),
    );
}

#[test]
fn chapters_recall_their_answers_and_have_their_marks() {
    for release in releases_with("browser/progress.state.json") {
        let chapters = release.read_json("browser/progress.state.json");
        for (address, stored) in chapters.as_object().unwrap() {
            let (path, chapter) = address.split_once('/').unwrap();
            let course = if path == release.site {
                Course::build(release.folder)
            } else {
                Course::built_in(release)
            };
            assert_progress(&course, chapter, stored);
        }
    }
}

#[test]
fn a_chapter_that_shows_the_spans_has_a_timeline() {
    let course = Course::build("e0a49b40");
    course.open("moving.html");
    assert_timeline(&course.browser, "moving.html");
}
