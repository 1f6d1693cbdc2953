//! The page's benchmark, which fails when a median misses its budget. Run it on a quiet machine, after `cargo xtask build`.
//!
//! `QUORUMSCOPE_BASELINE` may name the folder of another built page. The two are then measured in turns, and some
//! budgets are shares of its times.
//!
//! The test `frames_take_their_share_of_the_baseline` expects the last release as its baseline. With any other page,
//! read its ratios and not its verdict.

use crate::page::Page;
use quorumscope_tests::browser::{Site, workspace};
use serde_json::{Value, json};
use std::io::Write;
use std::ops::RangeInclusive;

const FRAMES: u32 = 240;
const ROUNDS: usize = 3;

/// Addresses, and the milliseconds of script that a frame may take there.
const FRAME_BUDGETS: [(&str, f64); 19] = [
    ("embed.html?show=slots", 1.5),
    ("embed.html?show=spans", 1.5),
    ("embed.html?show=overlap&protocol=quorum-store", 1.5),
    ("embed.html?show=arcs&protocol=chord&servers=32", 1.5),
    ("embed.html?show=ring", 1.5),
    ("embed.html?show=clients", 1.5),
    ("embed.html?show=history", 1.5),
    ("embed.html?show=disk", 1.5),
    ("embed.html?show=revisions&protocol=etcd", 1.5),
    ("embed.html?show=clients&protocol=chubby", 1.5),
    ("embed.html?show=time&protocol=chubby", 1.5),
    ("laboratory.html?paused&protocol=chubby", 2.5),
    ("embed.html?show=board&protocol=quorum-store", 1.5),
    ("embed.html?show=load", 1.5),
    ("embed.html?show=ring&protocol=chord&servers=32", 4.0),
    ("laboratory.html?paused&protocol=chord&servers=32", 4.0),
    ("laboratory.html?paused&servers=5", 2.5),
    ("laboratory.html?paused&servers=9", 4.0),
    ("laboratory.html?paused&servers=5&compare", 4.0),
];

/// Addresses, and the share of the baseline's main-thread time that a frame may take there.
const MAIN_THREAD_SHARES: [(&str, f64); 3] = [
    ("laboratory.html?paused&servers=5", 1.0),
    ("laboratory.html?paused&servers=13", 0.85),
    ("embed.html?show=ring", 1.0),
];
/// The same for the time from the laboratory's request to its first frame.
const FIRST_FRAME_SHARE: f64 = 1.0;

/// Notes when the first frame with servers has been drawn.
const FIRST_FRAME: &str = "if (location.hash === '#first') window.first = new Promise(done => {
    const isThere = () => document.querySelector('quorum-scope')?.shadowRoot?.querySelector('.ring [data-server]');
    const look = () => isThere() ? setTimeout(() => done(performance.now())) : requestAnimationFrame(look);
    requestAnimationFrame(look);
});";

/// Notes when a still picture is shown, and when a click that came as early as possible has been carried out.
const WATCH: &str = "if (location.hash === '#timed') {
    const when = holds => new Promise(done => {
        const look = () => holds() ? done(performance.now()) : requestAnimationFrame(look);
        requestAnimationFrame(look);
    });
    const inFigure = selector => document.querySelector('quorum-scope')?.shadowRoot?.querySelector(selector);
    window.still = when(() => document.querySelector('[slot=picture] svg') ?? inFigure('svg'));
    window.clicked = when(() => inFigure('[data-server=S1][data-up=false]'));
    when(() => inFigure('svg')).then(() => document.querySelector('quorum-scope').act('crash S1'));
}";

#[test]
#[ignore = "a benchmark, for a quiet machine: run it with --ignored"]
fn the_page_keeps_its_budgets() {
    let mut bench = Bench::start();
    for path in ["index.html", "elections.html"] {
        let budgets = [
            ("still picture, ms", 0.0..=1_000.0),
            ("first click, ms", 0.0..=5_500.0),
        ];
        bench.judge(path, budgets, |page, url| Some(slow_load(page, url)));
    }
    for path in ["embed.html?seed=1", "laboratory.html?paused&seed=1"] {
        let budget = ("times real time", 8_000.0..=f64::INFINITY);
        bench.judge(path, [budget], |page, url| Some([speed(page, url)]));
    }
    for (path, most) in FRAME_BUDGETS {
        bench.judge(path, [("script a frame, ms", 0.0..=most)], |page, url| {
            Some([per_frame(page, url, "ScriptDuration")?])
        });
    }
    assert!(bench.missed.is_empty(), "missed: {:#?}", bench.missed);
}

#[test]
#[ignore = "a benchmark, for a quiet machine: run it with --ignored"]
fn frames_take_their_share_of_the_baseline() {
    let mut bench = Bench::start();
    for (path, share) in MAIN_THREAD_SHARES {
        bench.compare(path, "main thread a frame, ms", share, |page, url| {
            Some([per_frame(page, url, "TaskDuration")?])
        });
    }
    let (path, name) = ("laboratory.html?paused", "first frame, ms");
    bench.compare(path, name, FIRST_FRAME_SHARE, |page, url| {
        Some([first_frame(page, url)])
    });
    assert!(bench.missed.is_empty(), "missed: {:#?}", bench.missed);
}

#[test]
#[ignore = "a benchmark, for a quiet machine: run it with --ignored"]
fn the_clients_view_costs_no_more_than_the_servers_view() {
    let mut bench = Bench::start();
    // At a fixed speed, both views simulate the same events.
    let [clients, servers] =
        bench.medians("laboratory.html?paused&seed=1&speed=0.02", |page, url| {
            let cost = |pane| per_frame(page, &format!("{url}&pane={pane}"), "TaskDuration");
            Some([cost("clients")?, cost("log")?])
        });
    let what = "main thread a frame with four clients, ms; the servers' view is the baseline";
    bench.note(what, (clients.0, Some(servers.0)), clients.0 <= servers.0);
    assert!(bench.missed.is_empty(), "missed: {:#?}", bench.missed);
}

/// Some figures of the page at an address; `None` if it lacks the picture.
type Measure<const N: usize> = fn(&Page, &str) -> Option<[f64; N]>;

struct Bench {
    page: Page,
    /// This build, and the baseline if there is one.
    sites: Vec<Site>,
    missed: Vec<String>,
}

impl Bench {
    fn start() -> Self {
        let baseline = std::env::var_os("QUORUMSCOPE_BASELINE").map(|path| workspace().join(path));
        let folders = std::iter::once(Site::built()).chain(baseline);
        let page = Page::alone();
        for source in [WATCH, FIRST_FRAME] {
            page.devtools(
                "Page.addScriptToEvaluateOnNewDocument",
                &json!({ "source": source }),
            );
        }
        // The thread's own clock stands still while other programs have the processor.
        page.devtools("Performance.disable", &json!({}));
        page.devtools(
            "Performance.enable",
            &json!({ "timeDomain": "threadTicks" }),
        );
        page.devtools("Network.enable", &json!({}));
        Self {
            page,
            sites: folders.map(Site::compressed).collect(),
            missed: Vec::new(),
        }
    }

    /// Measures a path of each site in turns. Returns each figure's median in this build, and in the baseline.
    fn medians<const N: usize>(&self, path: &str, measure: Measure<N>) -> [(f64, Option<f64>); N] {
        let mut samples = [Vec::new(), Vec::new()];
        for _ in 0..ROUNDS {
            for (site, samples) in self.sites.iter().zip(&mut samples) {
                samples.extend(measure(&self.page, &format!("{}/{path}", site.address())));
            }
        }
        std::array::from_fn(|index| {
            let [own, baseline] = samples.each_mut().map(|samples| {
                samples.sort_by(|a, b| a[index].total_cmp(&b[index]));
                samples.get(ROUNDS / 2).map(|sample| sample[index])
            });
            (own.unwrap_or(f64::NAN), baseline)
        })
    }

    /// Holds figures against budgets of their own.
    fn judge<const N: usize>(
        &mut self,
        path: &str,
        budgets: [(&str, RangeInclusive<f64>); N],
        measure: Measure<N>,
    ) {
        for ((name, budget), medians) in budgets.into_iter().zip(self.medians(path, measure)) {
            let what = format!("{path}: {name} (budget {budget:?})");
            self.note(&what, medians, budget.contains(&medians.0));
        }
    }

    /// Holds a figure against a share of the baseline's. Without a baseline it is only reported.
    fn compare(&mut self, path: &str, name: &str, share: f64, measure: Measure<1>) {
        let [(own, baseline)] = self.medians(path, measure);
        let what = format!("{path}: {name} (budget {share} of the baseline)");
        let is_kept = baseline.is_none_or(|baseline| own <= share * baseline);
        self.note(&what, (own, baseline), is_kept);
    }

    fn note(&mut self, what: &str, (own, baseline): (f64, Option<f64>), is_kept: bool) {
        let beside =
            baseline.map(|other| format!("; baseline {other:.2}, ratio {:.2}", own / other));
        let line = format!("{what}: {own:.2}{}", beside.unwrap_or_default());
        report(&line);
        if !is_kept {
            self.missed.push(line);
        }
    }
}

fn open(page: &Page, url: &str) {
    page.open(url);
    page.wait_until("$('quorum-scope[data-ready]') !== null");
}

/// Milliseconds to the still picture and to the first click, at 1.6 Mbit/s with a round trip of 150 ms.
fn slow_load(page: &Page, url: &str) -> [f64; 2] {
    let throttle = |latency: u32, bytes: i32| {
        page.devtools("Network.emulateNetworkConditions", &json!({
            "offline": false, "latency": latency, "downloadThroughput": bytes, "uploadThroughput": bytes,
        }));
    };
    // The site compresses its files during this visit.
    open(page, url);
    page.open("about:blank");
    page.devtools("Network.clearBrowserCache", &json!({}));
    throttle(150, 200_000);
    page.open(&format!("{url}#timed"));
    let times = ["await still", "await clicked"].map(|time| page.eval(time).as_f64().unwrap());
    throttle(0, -1);
    times
}

/// Milliseconds from the request to the first frame, with an empty cache.
fn first_frame(page: &Page, url: &str) -> f64 {
    // The site compresses its files during this visit.
    open(page, url);
    page.open("about:blank");
    page.devtools("Network.clearBrowserCache", &json!({}));
    page.open(&format!("{url}#first"));
    page.eval("await first").as_f64().unwrap()
}

/// Simulated time per real time, once the browser has optimized the code.
fn speed(page: &Page, url: &str) -> f64 {
    open(page, url);
    page.advance(600_000);
    let speed = page.execute(
        "const figure = $('quorum-scope'), before = figure.time, start = performance.now();
        return (await figure.advance(3600000) - before) / (performance.now() - start);",
        &[],
    );
    speed.as_f64().unwrap()
}

/// Milliseconds of one of Chromium's durations that a frame takes while a cluster with a
/// working client plays at the teaching tempo.
#[track_caller]
fn per_frame(page: &Page, address: &str, duration: &str) -> Option<f64> {
    open(page, address);
    if page.eval("$('.notices')?.textContent.includes('has no part')") == true {
        return None;
    }
    if address.contains("load") {
        page.run("load 300");
        page.run("wait 16s");
    }
    if address.contains("chord") {
        page.run("until settled and fingers right");
    } else if address.contains("chubby") {
        page.run("until serving");
        page.run("client B read /app");
    } else if !address.contains("quorum-store") {
        page.run(&format!("client A open {}", page.elect()));
    }
    if address.contains("pane=") {
        for client in ["B", "C", "D"] {
            page.run(&format!("client {client} recipe group /workers"));
        }
        page.run("wait 500ms");
    }
    page.run(if address.contains("chubby") {
        "client A write /app hello"
    } else if address.contains("protocol=") && !address.contains("zab") {
        "client A put app hello"
    } else {
        "client A create /app hello"
    });
    page.ask("cluster.play()");
    let watch = || {
        page.execute(
            "for (let frame = 0; frame < arguments[0]; frame++) await new Promise(requestAnimationFrame);",
            &[json!(FRAMES)],
        );
    };
    // The browser compiles what runs often once more; a reader who watches meets the second version.
    watch();
    let before = metrics(page);
    watch();
    let after = metrics(page);
    let spent = metric(&after, duration) - metric(&before, duration);
    Some(spent * 1_000.0 / f64::from(FRAMES))
}

#[track_caller]
pub(crate) fn metrics(page: &Page) -> Value {
    page.devtools("Performance.getMetrics", &json!({}))
}

#[track_caller]
pub(crate) fn metric(metrics: &Value, name: &str) -> f64 {
    let mut all = metrics["metrics"].as_array().into_iter().flatten();
    let found = all.find(|metric| metric["name"] == name);
    found
        .and_then(|metric| metric["value"].as_f64())
        .unwrap_or_else(|| panic!("Chromium has no metric {name}"))
}

/// Says a figure where the test program's capture of what passing tests print does not hide it.
fn report(figure: &str) {
    // A closed standard error is no reason to fail.
    let _written = writeln!(std::io::stderr(), "figure: {figure}");
}
