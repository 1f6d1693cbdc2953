//! A program is a stranger's code.

use std::io::ErrorKind;
use std::net::TcpListener;

use http::HeaderValue;
use quorumscope_tests::browser::{Browser, Site};
use serde_json::json;

use super::{BUSY_LIMIT, CHAPTER, GREETING_LIMIT, Workshop};
use crate::page::Page;

fn lock(body: &str) -> String {
    format!("async function lock(zk) {{\n{body}\n}}")
}

/// `seal` removes these names from the worker. Without that, only the frame and its policy stand in the way.
#[test]
fn the_sandbox_alone_keeps_a_program_from_network_storage_and_page() {
    let site = Site::dist();
    site.rewrite(|path, file| {
        if path.ends_with("engine.js") {
            let script = String::from_utf8_lossy(file.body());
            let unsealed = script.replace("Reflect.deleteProperty(holder, name)", "{}");
            assert_ne!(script, unsealed);
            *file.body_mut() = unsealed.into_bytes();
        }
    });
    let listener = TcpListener::bind(("127.0.0.1", 0)).unwrap();
    listener.set_nonblocking(true).unwrap();
    let (other, own) = (listener.local_addr().unwrap(), site.address());
    let browser = Browser::start(&site);
    browser.open(CHAPTER);
    let verdict = Workshop::of(&browser, "lock").run(&lock(&format!(
        "const real = Function('return this')();
        const get = (url) => {{ const request = new real.XMLHttpRequest(); request.open('GET', url, false); request.send(); }};
        const tries = {{
          other: () => get('http://{other}/'),
          own: () => get('{own}/disk.js'),
          script: () => real.importScripts('{own}/frame.js'),
          database: () => real.indexedDB.open('x'),
          cache: () => real.caches.keys(),
          page: () => real.parent.document,
        }};
        for (const later of [() => real.fetch('http://{other}/'), () => import('http://{other}/x.js'), () => new real.WebSocket('ws://{other}/')]) (async () => later())().catch(() => {{}});
        const open = Object.keys(tries).filter((name) => {{ try {{ tries[name](); return true; }} catch {{ return false; }} }});
        await sleep(5000);
        throw new Error(`origin ${{real.origin}}, fetch is a ${{typeof real.fetch}}, open: [${{open}}]`);"
    )));
    verdict.assert_fails_with("origin null, fetch is a function, open: []");
    assert_eq!(listener.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
    // The browser logs what the policy has refused.
    browser.errors();
}

#[test]
fn a_program_sees_no_interface_of_the_browser() {
    let page = Page::blank();
    page.open(CHAPTER);
    let body = "const real = Function('return this')();
        const names = ['fetch', 'postMessage', 'Worker', 'indexedDB', 'importScripts', 'navigator', 'location', 'Intl', 'setTimeout'];
        throw new Error(`found [${names.filter((name) => name in real)}]`);";
    let verdict = Workshop::of(&page, "lock").run(&lock(body));
    verdict.assert_fails_with("found []");
}

#[test]
fn endless_loops_and_floods_end_with_a_message() {
    let page = Page::blank();
    page.open(CHAPTER);
    let workshop = Workshop::of(&page, "lock");
    let busy = Some(BUSY_LIMIT);
    for (body, limit, message) in [
        ("while (true);", busy, "computed for 3 seconds"),
        ("while (true) await null;", busy, "computed for 3 seconds"),
        ("while (true) zk.exists('/');", None, "beyond 5,000 calls"),
        ("while (true) console.log(1);", None, "beyond 5,000 calls"),
        ("while (true) sleep(1);", None, "beyond 20,000 timers"),
        (
            "await zk.create('/a', 'x'.repeat(2e6));",
            None,
            "1,000,000 characters",
        ),
    ] {
        workshop.apply_limit(limit);
        workshop.run(&lock(body)).assert_fails_with(message);
        let frames = json!(workshop.part("iframe"));
        assert_eq!(
            page.execute("return $$(arguments[0]).length;", &[frames]),
            0
        );
    }
    assert!(workshop.run(&workshop.given("draft")).has_passed);
}

#[test]
fn the_page_answers_during_a_search_and_can_stop_it() {
    let page = Page::blank();
    page.open(CHAPTER);
    let workshop = Workshop::of(&page, "lock");
    page.eval("$('#workshop-lock').setAttribute('runs', 2000)");
    workshop.write(&workshop.given("solution"));
    workshop.press("Try to break it");
    page.wait_until("$('#workshop-lock >>> progress').value > 0");
    assert!(workshop.text(".summary").ends_with(" of 2000"));
    workshop.press("Stop");
    assert_eq!(
        workshop.text(".summary"),
        "Stopped. There is no new result."
    );
    assert_eq!(page.eval("$('#workshop-lock >>> iframe')"), json!(null));
}

#[test]
fn mistakes_name_their_line_and_stay_text() {
    let page = Page::blank();
    page.open(CHAPTER);
    let workshop = Workshop::of(&page, "lock");
    for (body, message, line) in [
        (
            "\nconst a = ;\n",
            "Line 3 has a syntax error",
            "const a = ;",
        ),
        ("}\n\n}\nx;", "Line 4 has a syntax error", "}"),
        (
            "await sleep(1);\nnope();",
            "Line 3 throws ReferenceError",
            "nope();",
        ),
        (
            "\n\nawait zk.getData('/none');",
            "Line 4 throws NONODE",
            "await zk.getData('/none');",
        ),
        (
            "await zk.create('lock');",
            "Line 2 throws TypeError",
            "await zk.create('lock');",
        ),
        (
            "setTimeout(() =>\nnull.x);\nawait sleep(9);",
            "Line 3 throws TypeError",
            "null.x);",
        ),
        (
            "sleep(1).then(() =>\nnull.y);\nawait sleep(9);",
            "Line 3 throws TypeError",
            "null.y);",
        ),
        (
            "zk.delete('/none');\nawait sleep(99);",
            "Is an await missing?",
            "zk.delete('/none');",
        ),
        (
            "const all = zk.getChildren('/');\nall.sort();",
            "await missing on line 2",
            "all.sort();",
        ),
        (
            "zk.exists('/');\nreturn null.path;",
            "lock() ended before its exists on line 2 was answered",
            "return null.path;",
        ),
        (
            "Math.count = 1;",
            "Line 2 throws TypeError",
            "Math.count = 1;",
        ),
        (
            "throw Error('<img src=x>');",
            "<img src=x>",
            "throw Error('<img src=x>');",
        ),
    ] {
        page.prefer(&[("prefers-reduced-motion", "reduce")]);
        workshop.run(&lock(body)).assert_fails_with(message);
        assert_eq!(workshop.text(".cm-line.marked"), line);
    }
    assert_eq!(
        page.eval("$('#workshop-lock >>> .result img')"),
        json!(null)
    );
    let verdict = workshop.run(&lock("throw 'text';"));
    verdict.assert_fails_with("Only an Error knows its line");
    for body in [
        "const pending = zk.getData('/none');\nawait pending;",
        "return Promise.all([\nzk.getData('/none'),\n]);",
    ] {
        let verdict = workshop.run(&lock(body));
        verdict.assert_fails_with("throws NONODE");
        assert!(!verdict.text.contains("await missing"), "{verdict:?}");
    }
}

#[test]
fn a_host_that_forbids_the_sandbox_is_named_and_the_cure_works() {
    let docs = include_str!("../../../docs/guide/workshop.md");
    let cure = docs.split('`').find(|code| code.starts_with("default-src"));
    let strict = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'";
    for (header, value, works) in [
        ("content-security-policy", strict, false),
        ("content-security-policy", "worker-src 'self'", false),
        (
            "content-security-policy",
            "script-src 'unsafe-inline' blob: 'wasm-unsafe-eval'",
            false,
        ),
        (
            "content-security-policy",
            "script-src 'unsafe-inline' 'unsafe-eval'; worker-src blob:",
            false,
        ),
        ("x-frame-options", "DENY", false),
        ("content-security-policy", cure.unwrap(), true),
    ] {
        let site = Site::dist();
        site.rewrite(move |path, file| {
            if path.ends_with("sandbox.html") {
                let headers = file.headers_mut();
                headers.insert(header, HeaderValue::from_static(value));
            }
        });
        let browser = Browser::start(&site);
        browser.open(CHAPTER);
        let workshop = Workshop::of(&browser, "lock");
        // A frame that may not load never greets, so only this limit ends the wait for it.
        workshop.apply_limit((!works).then_some(GREETING_LIMIT));
        workshop.try_to_break().assert_fails_with(if works {
            "Nobody holds"
        } else {
            "forbids the sandbox"
        });
        browser.errors();
    }
}

#[test]
fn the_frame_does_nothing_without_its_sandbox() {
    let page = Page::blank();
    page.open(CHAPTER);
    let open = "const frame = Object.assign(document.createElement('iframe'), { src: 'quorum-workshop/sandbox.html' });
        await new Promise((done) => ((frame.onload = done), document.body.append(frame)));
        return [frame.contentDocument.title, frame.contentWindow.onmessage];";
    assert_eq!(
        page.execute(open, &[]),
        json!(["The workshop's sandbox", null])
    );
}
