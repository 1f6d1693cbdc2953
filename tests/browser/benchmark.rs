//! The page's benchmark, which fails when a median misses its budget. Run it on a quiet machine, after `cargo xtask build`.
//!
//! `QUORUMSCOPE_BASELINE` may name the folder of another built page. The two are then measured in turns.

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
    let baseline = std::env::var_os("QUORUMSCOPE_BASELINE").map(|it| workspace().join(it));
    let folders = std::iter::once(Site::built()).chain(baseline);
    let mut bench = Bench {
        page: Page::alone(),
        sites: folders.map(Site::compressed).collect(),
        missed: Vec::new(),
    };
    bench.page.devtools(
        "Page.addScriptToEvaluateOnNewDocument",
        &json!({ "source": WATCH }),
    );
    for domain in ["Performance.enable", "Network.enable"] {
        bench.page.devtools(domain, &json!({}));
    }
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
            Some([per_frame(page, url)?])
        });
    }
    assert!(bench.missed.is_empty(), "missed: {:#?}", bench.missed);
}

struct Bench {
    page: Page,
    /// This build, and the baseline if there is one.
    sites: Vec<Site>,
    missed: Vec<String>,
}

impl Bench {
    /// Measures a path of each site in turns, and reports the medians. A page that lacks the picture measures `None`.
    fn judge<const N: usize>(
        &mut self,
        path: &str,
        budgets: [(&str, RangeInclusive<f64>); N],
        measure: fn(&Page, &str) -> Option<[f64; N]>,
    ) {
        let mut samples = [Vec::new(), Vec::new()];
        for _ in 0..ROUNDS {
            for (site, samples) in self.sites.iter().zip(&mut samples) {
                samples.extend(measure(&self.page, &format!("{}/{path}", site.address())));
            }
        }
        for (index, (name, budget)) in budgets.into_iter().enumerate() {
            let [own, baseline] = samples.each_mut().map(|samples| {
                samples.sort_by(|a, b| a[index].total_cmp(&b[index]));
                samples.get(ROUNDS / 2).map(|sample| sample[index])
            });
            let own = own.unwrap_or(f64::NAN);
            let beside =
                baseline.map(|other| format!("; baseline {other:.2}, ratio {:.2}", own / other));
            let line = format!(
                "{path}: {name}: {own:.2} (budget {budget:?}){}",
                beside.unwrap_or_default()
            );
            report(&line);
            if !budget.contains(&own) {
                self.missed.push(line);
            }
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

/// Milliseconds of script that a frame takes while a cluster with a
/// working client plays at the teaching tempo.
#[track_caller]
fn per_frame(page: &Page, address: &str) -> Option<f64> {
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
    page.run(if address.contains("chubby") {
        "client A write /app hello"
    } else if address.contains("protocol=") {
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
    let spent = metric(&after, "ScriptDuration") - metric(&before, "ScriptDuration");
    Some(spent * 1_000.0 / f64::from(FRAMES))
}

#[track_caller]
fn metrics(page: &Page) -> Value {
    page.devtools("Performance.getMetrics", &json!({}))
}

#[track_caller]
fn metric(metrics: &Value, name: &str) -> f64 {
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
