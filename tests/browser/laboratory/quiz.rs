//! Asking a question in Share, and answering it in each format.

use quorumscope_core::script::link::encode;
use quorumscope_tests::browser::Browser;
use serde_json::{Value, json};

use super::room::{place, see_whole};
use crate::figures::embedded::Course;
use crate::page::{Page, view};

const QUESTION: &str = r#"Who leads <b>"next"</b>? <!--<script></script> \n # 1"#;
const REASON: &str = "The servers {S2, S3} & more elect a {leader}.";

/// Crashes the leader, and asks about the instant before. Returns the servers at that instant and at the end.
fn ask(page: &Page) -> [Value; 2] {
    page.advance(1_000);
    let before = page.view()["servers"].clone();
    page.run("crash leader");
    page.advance(1_500);
    page.push("Share");
    page.push("Ask a question");
    page.fill("[name=question]", QUESTION);
    page.fill("[aria-label='Answer 1']", "Nobody");
    page.fill("[aria-label='Answer 2']", "A former follower");
    page.fill("[name=reason]", REASON);
    page.push("Make the link");
    page.reads(".question-form [role=alert]", "Tick at least one");
    // The draft outlives the dialog.
    page.push("Close");
    page.push("Share");
    page.push("Ask a question");
    page.click("[aria-label='Answer 2 is right']");
    page.choose(".question-form select", "1");
    page.push("Make the link");
    [before, page.view()["servers"].clone()]
}

fn text_of(page: &Page, way: &str) -> String {
    let field = format!("[data-way={way}] textarea");
    page.see(&field);
    let text = page.eval(&format!("$('{field}').value"));
    text.as_str().unwrap().to_owned()
}

fn answer_both_ways(reader: &Browser, [before, after]: &[Value; 2]) {
    reader.see("quorum-scope[data-ready]");
    for (choice, result) in [(1, "That is not right."), (2, "You were right.")] {
        reader.see(".unanswered");
        assert_eq!(reader.text(".quiz .card"), QUESTION);
        assert_eq!(view(reader)["servers"], *before);
        let spoilers = "$$('.state .name, .told-line, [data-try], .quiz .right').length";
        assert_eq!(reader.eval(spoilers), 0);
        reader.click(&format!(".choices li:nth-child({choice}) button"));
        reader.see(".choices .chosen");
        if choice == 1 {
            reader.click(".quiz > button");
        } else {
            reader.eval("void ($('quorum-scope').speed = 'max')");
        }
        reader.see(".choices li:nth-child(2) .right");
        assert_eq!(reader.text(".quiz .verdict"), format!("{result} {REASON}"));
        assert_eq!(view(reader)["servers"], *after);
        reader.click(".quiz > button");
    }
}

#[test]
fn a_link_opens_at_its_question_hides_the_answer_and_judges() {
    for (protocol, width) in [("raft", 1_280), ("zab", 390)] {
        let page = Page::at(&format!("laboratory.html?paused&protocol={protocol}"));
        page.resize(width, 844);
        let servers = ask(&page);
        let reader = page.friend();
        reader.resize(width, 844);
        reader.open(&text_of(&page, "Link"));
        answer_both_ways(&reader, &servers);
    }
}

#[test]
fn the_frame_the_figure_and_the_markdown_ask_the_same_question() {
    let page = Page::still();
    let servers = ask(&page);
    let [frame, figure, markdown] = ["Frame", "Figure", "Markdown"].map(|way| text_of(&page, way));
    page.open(frame.split('"').nth(1).unwrap());
    answer_both_ways(&page, &servers);
    drop(page);

    let (_loader, figure) = figure.split_once('\n').unwrap();
    answer_both_ways(&Course::with(figure), &servers);

    let block = markdown
        .trim_matches(['`', '\n'])
        .replace('&', "&amp;")
        .replace('<', "&lt;");
    let chapter = Course::with(&format!(
        "<div style='background: black'><pre><code class=language-quorumscope>{block}</code></pre></div>"
    ));
    assert_eq!(view(&chapter)["servers"], servers[0]);
    assert_eq!(chapter.text("quorum-question >>> .asked span"), QUESTION);
    chapter.see("quorum-question >>> .scope[data-theme=dark]");
    assert_eq!(chapter.eval("$$('.state, .mistake').length"), 0);
    chapter.see(".unanswered .play:disabled");
    chapter.ask("(figure.seek(figure.time - 5), figure.play())");
    chapter.until("!figure.playing");
    assert_eq!(view(&chapter)["servers"], servers[0]);
    chapter.click("quorum-question >>> li button");
    chapter.click("quorum-question >>> .skip");
    assert_eq!(chapter.text("quorum-question >>> .right em"), REASON);
    assert_eq!(view(&chapter)["servers"], servers[1]);
}

#[test]
fn share_keeps_the_question_of_a_script_or_says_that_it_is_left_out() {
    let script = "wait 2s\nask \"Does S1 run?\" choice \"Yes\" if S1 up choice \"No\" if S1 crashed\ncrash S1\nwait 1ms\npause \"It has crashed.\"\n";
    let page = Page::at(&format!("laboratory.html#run={}", encode(script)));
    assert_eq!(page.ask("cluster.time"), json!(2_000));
    page.click(".choices button");
    page.reads(".lesson", "It has crashed.");
    page.push("Share");
    assert_eq!(text_of(&page, "Script"), script);
    page.push("This run");
    page.reads(".omitted", "questions");
}

#[test]
fn an_authors_mistake_is_shown_before_any_click() {
    let page = Course::with(
        "<pre><code class=language-quorumscope>show ring\nask \"Why?\"\nchoice \"A\" right\nchoice \"B\"</code></pre>",
    );
    let mistake = page.text("quorum-question >>> .mistake");
    assert!(mistake.contains("Choice 2 does not say"), "{mistake}");
    page.see("quorum-question >>> li button:disabled");
}

#[test]
fn the_form_names_a_field_that_is_too_long_and_refuses_a_repeated_answer() {
    let page = Page::still();
    page.push("Share");
    page.push("Ask a question");
    page.fill("[name=question]", "Why?");
    page.fill("[aria-label='Answer 1']", "No quorum");
    for (answer, objection) in [
        (" No  quorum".to_owned(), "Answers 1 and 3 are the same."),
        ("é".repeat(8_193), "Answer 3 has 16386 bytes."),
    ] {
        page.execute(
            "Object.assign($('[aria-label=\"Answer 3\"]'), { value: arguments[0] }).dispatchEvent(new InputEvent('input', { bubbles: true }))",
            &[json!(answer)],
        );
        page.push("Make the link");
        page.reads(".question-form [role=alert]", objection);
    }
}

const FOUR_ANSWERS: &str = r#"seed 5
at 300ms partition S3 S4 S5 | S1 S2
at 310ms request S1
at 320ms request S1
ask "The leader S1 has just appended x = 2, but it reaches only one follower. Later the network heals. What becomes of x = 2?" choice "S1 sends it after the network heals, and all five servers commit it" wrong choice "The new leader fetches it from S1 during the election" wrong choice "S1 removes it when it hears from the new leader" right choice "It stays in the log of S1 for ever, but is never applied" wrong
wait 1s
heal all
wait 500ms
say "No majority had it."
"#;

fn four_answers() -> Page {
    Page::at(&format!("laboratory.html#run={}", encode(FOUR_ANSWERS)))
}

#[test]
fn a_question_tells_its_set_up_in_words_and_leaves_the_logs_their_size() {
    for (width, height) in [(1366, 650), (390, 844)] {
        let page = four_answers();
        page.resize(width, height);
        assert_eq!(
            page.text(".state p"),
            "S1 and S2 are cut off from S3, S4 and S5. Then S1 gets a request twice."
        );
        let parts = [".lower", ".quiz .card", ".choices li:last-child"];
        for part in parts {
            see_whole(&page, part);
        }
        let places = || parts.map(|part| place(&page, part).map(|pixels| pixels as i32));
        let before = places();
        assert!(before[0][3] >= 270, "{before:?}");
        page.click(".choices button");
        page.see(".choices .chosen");
        page.advance(2_000);
        page.see(".choices .right");
        assert_eq!(places(), before);
    }
}

#[test]
fn the_form_keeps_its_instant_while_the_run_goes_on() {
    let page = Page::still();
    ask(&page);
    page.push("Close");
    page.advance(100);
    page.push("Share");
    page.push("Ask a question");
    page.wait_until(
        "$('.question-form select')?.selectedOptions[0].text.startsWith('just before “crash')",
    );
}
