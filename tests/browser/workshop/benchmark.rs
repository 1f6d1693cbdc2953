//! The workshop's budgets. Run this on a quiet Linux machine, after `cargo xtask build`.

use std::fs;
use std::time::{Duration, Instant};

use serde_json::json;

use super::{CHAPTER, Workshop};
use crate::page::Page;

/// The resident memory of a process and its descendants, such as the browser, in MiB.
fn memory(process: &str) -> u32 {
    let read =
        |file: &str| fs::read_to_string(format!("/proc/{process}/{file}")).unwrap_or_default();
    let status = read("status");
    let resident = status
        .lines()
        .find_map(|line| line.strip_prefix("RssAnon:"));
    let kilobytes = resident.and_then(|text| text.trim_end_matches("kB").trim().parse().ok());
    let tasks = fs::read_dir(format!("/proc/{process}/task")).into_iter();
    let lists = tasks.flatten().flatten();
    let lists = lists.map(|task| read(&format!("task/{}/children", task.file_name().display())));
    let children: u32 = lists
        .map(|list| list.split_whitespace().map(memory).sum::<u32>())
        .sum();
    kilobytes.unwrap_or(0) / 1024 + children
}

#[test]
#[ignore = "a benchmark, for a quiet machine: run it with --ignored"]
fn the_workshop_keeps_its_budgets() {
    let page = Page::alone();
    page.open(CHAPTER);
    let workshop = Workshop::of(&page, "lock");
    workshop.write(&workshop.given("solution"));
    let [(time, few), (_, many)] = [200, 2000].map(|runs| {
        page.execute(
            "$('#workshop-lock').setAttribute('runs', arguments[0]);",
            &[json!(runs)],
        );
        let (start, mut peak) = (Instant::now(), 0);
        workshop.press("Try to break it");
        while page.attribute("#workshop-lock", "data-running").is_some() {
            peak = peak.max(memory("self"));
            std::thread::sleep(Duration::from_millis(100));
        }
        let time = start.elapsed();
        assert!(workshop.verdict().has_passed);
        println!("{runs} runs: {time:.1?}, and at most {peak} MiB in the whole browser");
        (time, peak)
    });
    assert!(time <= Duration::from_secs(10));
    assert!(f64::from(many) <= 1.2 * f64::from(few));
}
