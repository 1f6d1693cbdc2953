//! The story and the time bar of a long run.

use crate::page::Page;
use serde_json::json;

#[test]
fn quiet_time_folds_and_the_pointer_stays_exact() {
    let (page, _) = Page::led();
    page.advance(30_000);
    let crashed = page.ask("cluster.time").as_f64().unwrap();
    page.run("crash leader");
    page.advance(600);
    page.reads(".tape .quiet", "29 s quiet");
    let edges = |selector| {
        let edges = page.eval(&format!("$('{selector}').getBoundingClientRect().toJSON()"));
        ["left", "right", "top"].map(|edge| edges[edge].as_f64().unwrap())
    };
    let (tape, fold, crash) = (edges(".tape"), edges(".tape .quiet"), edges(".tape .crash"));
    let width = tape[1] - tape[0];
    assert!(tape[1] - crash[0] > width / 4.0, "the election has no room");

    let y = tape[2] + 10.0;
    page.drag_along(&[(tape[0] + 5.0, y), (fold[0] + 9.0, y), (crash[0], y)]);
    page.see(".live[aria-pressed=false]");
    let reached = page.ask("cluster.time").as_f64().unwrap();
    assert!((reached - crashed).abs() < 8.0, "{reached} for {crashed}");
    assert_eq!(
        json!([edges(".tape"), edges(".tape .quiet")]),
        json!([tape, fold])
    );

    for key in ["ArrowLeft", "ArrowRight"] {
        for _ in 0..20 {
            page.press(key);
            page.next_frame();
        }
        let time = page.ask("cluster.time").as_f64().unwrap();
        let is_back = (time - reached).abs() < 0.1;
        assert_eq!(is_back, key == "ArrowRight", "{time} for {reached}");
    }
}

#[test]
fn of_two_rows_of_one_event_the_clicked_one_opens() {
    let (page, _) = Page::led();
    page.run("client A recipe lock /l");
    page.advance(400);
    page.run("partition A | S1 S2 S3 S4 S5");
    page.advance(1_000);
    let second = "$$('.told-line').findIndex((row, nth, all) => row.dataset.event === all[nth - 1]?.dataset.event)";
    page.wait_until(&format!("{second} > 0"));
    let place = page.eval(second).as_u64().unwrap();
    for place in [place + 1, place] {
        let row = format!(".feed > ol > :nth-child({place})");
        page.click(&format!("{row} .told"));
        page.see(&format!("{row}.open"));
        assert_eq!(page.eval("$$('.told-line.open').length"), 1);
    }
}

#[test]
fn a_new_row_leaves_the_earlier_rows_in_place() {
    let (page, leader) = Page::led();
    page.run("request leader");
    page.advance(300);
    let count = page.eval("(window.rows = $$('.told-line')).length");
    page.run(&format!("crash {leader}"));
    page.wait_until(&format!("$$('.told-line').length > {count}"));
    assert_eq!(
        page.eval("rows.filter(row => row.isConnected).length"),
        count
    );
}
