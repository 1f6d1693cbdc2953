//! The page where no web host serves it as it was built: from a disk, in one file, out of a bundle, by Trunk.

use crate::workshop::{CHAPTER, Workshop};
use quorumscope_tests::browser::{Browser, Site, workspace};
use serde_json::json;
use std::fs;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, SystemTime};

const RUNS: &str = "$('quorum-scope')?.dataset.ready !== undefined";

/// Crashes the leader of the first figure, to see that it lives.
#[track_caller]
fn crash_leader(browser: &Browser) {
    browser.wait_until(RUNS);
    let done = browser.execute(
        "const figure = $('quorum-scope');
        await figure.advance(3000);
        figure.run('crash leader');
        return figure.view().servers.filter(server => !server.up).length;",
        &[],
    );
    assert_eq!(done, json!(1));
}

/// Takes what the page logged; it must only be about files that do not load.
#[track_caller]
pub(crate) fn allow_files_that_do_not_load(browser: &Browser) {
    for error in browser.errors() {
        let allowed = [
            "ERR_FAILED",
            "origin 'null'",
            "404",
            "unique origins",
            "CORS",
        ];
        assert!(allowed.iter().any(|word| error.contains(word)), "{error}");
    }
}

#[test]
fn the_pages_work_when_they_are_opened_from_a_disk() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    for page in ["index.html", "laboratory.html"] {
        let file = workspace().join("dist").join(page);
        browser.open(&format!("file://{}", file.display()));
        crash_leader(&browser);
        let scenario = "await $('quorum-scope').file('scenarios/first-election.scope')";
        let text = browser.eval(scenario);
        assert!(text.as_str().unwrap().starts_with("quorumscope 1"));
    }
    allow_files_that_do_not_load(&browser);
}

#[test]
fn one_file_works_from_another_origin_and_in_a_sandbox() {
    let files = Site::dist();
    let tag = format!(
        "<script src=\"{}/quorum-scope.single.js\"></script><quorum-scope></quorum-scope>",
        files.address()
    );
    let inner = tag.replace('"', "&quot;");
    let page = format!("<!doctype html><link rel=icon href=data:,>{tag}");
    let frame = format!(
        "<!doctype html><link rel=icon href=data:,><script>onmessage = event => said = event.data; said = ''</script>
        <iframe sandbox=\"allow-scripts\" width=800 height=500 srcdoc=\"{inner}<script>
        document.querySelector('quorum-scope').ready.then(
          async figure => parent.postMessage(`${{await figure.advance(100)}}`, '*'),
          error => parent.postMessage(`${{error}}`, '*'))</script>\"></iframe>"
    );
    let course = Site::dist_below("/none", &[("/page.html", &page), ("/frame.html", &frame)]);
    let browser = Browser::start(&course);
    browser.open("page.html");
    crash_leader(&browser);
    browser.open("frame.html");
    browser.wait_until("said");
    assert_eq!(browser.eval("said"), json!("100"));
}

#[test]
#[ignore = "needs Trunk: cargo xtask trunk"]
fn trunk_serves_pages_that_run() {
    let port = free_port();
    let mut trunk = Command::new(std::env::var_os("TRUNK").unwrap_or("trunk".into()));
    trunk.args(["serve", "--dist=target/trunk", &format!("--port={port}")]);
    let mut trunk = Running(trunk.current_dir(workspace()).spawn().unwrap());
    // Trunk opens its port after the first build, even if that has failed.
    while std::net::TcpStream::connect(("127.0.0.1", port)).is_err() {
        assert_eq!(trunk.0.try_wait().unwrap(), None, "Trunk has ended");
        std::thread::sleep(Duration::from_millis(200));
    }
    let site = Site::folder(workspace().join("target/trunk"), "", &[]);
    let browser = Browser::start(&site);
    for page in ["", "laboratory.html", "elections.html"] {
        browser.open(&format!("http://127.0.0.1:{port}/{page}"));
        crash_leader(&browser);
    }
    browser.open(&format!("http://127.0.0.1:{port}/{CHAPTER}"));
    let verdict = Workshop::of(&browser, "lock").try_to_break();
    verdict.assert_fails_with("Nobody holds the lock");

    // A saved source reloads the laboratory, although Trunk has made only the first page.
    browser.open(&format!("http://127.0.0.1:{port}/laboratory.html?paused"));
    let source = fs::File::options()
        .append(true)
        .open(workspace().join("static/pages/icon.svg"));
    source.unwrap().set_modified(SystemTime::now()).unwrap();
    let has_reloaded = (0..120).any(|_| {
        std::thread::sleep(Duration::from_secs(1));
        browser.eval("performance.getEntriesByType('navigation')[0].type") == "reload"
    });
    assert!(has_reloaded);
}

/// A program that is ended when the test is over.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        // What cannot be ended has ended.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn run(folder: &Path, program: &str, arguments: &[&str]) {
    let mut command = Command::new(program);
    let status = command.args(arguments).current_dir(folder).status();
    assert!(
        status.is_ok_and(|status| status.success()),
        "{program} {arguments:?}"
    );
}

#[test]
fn the_npm_package_works_in_a_project_that_vite_serves_and_builds() {
    let packed = workspace().join(concat!(
        "target/package/quorum-scope-",
        env!("CARGO_PKG_VERSION"),
        ".tgz"
    ));
    assert!(
        packed.exists(),
        "there is no npm package: cargo xtask package"
    );
    let folder = workspace().join("target/tests/vite");
    fs::create_dir_all(&folder).unwrap();
    for file in ["package.json", "package-lock.json"] {
        fs::copy(
            workspace().join("tests/data/vite").join(file),
            folder.join(file),
        )
        .unwrap();
    }
    let main = format!(
        "import \"quorum-scope\";\n{}window.finished = true;\n",
        documented_example()
    );
    fs::write(folder.join("main.js"), main).unwrap();
    let page = "<!doctype html><html lang=\"en\"><head><title>Course</title><link rel=\"icon\" href=\"data:,\"></head>
        <body><quorum-scope></quorum-scope><script type=\"module\" src=\"./main.js\"></script></body></html>";
    fs::write(folder.join("index.html"), page).unwrap();
    let packed = packed.display().to_string();
    let npm = if cfg!(windows) { "npm.cmd" } else { "npm" };
    let options = [
        "--ignore-scripts",
        "--no-audit",
        "--no-fund",
        "--loglevel=error",
    ];
    for task in [&["ci"][..], &["install", "--no-save", &packed]] {
        run(&folder, npm, &[task, &options].concat());
    }
    let vite = "node_modules/vite/bin/vite.js";

    run(&folder, "node", &[vite, "build", "--logLevel=error"]);
    let built = Site::folder(folder.join("dist"), "", &[]);
    let browser = Browser::start(&built);
    browser.open("index.html");
    browser.wait_until(EXAMPLE_RAN);
    check_types(&browser, &folder);
    // Server-side rendering imports the package where there is no document.
    run(
        &folder,
        "node",
        &["--input-type=module", "--eval", "import 'quorum-scope'"],
    );

    let port = free_port().to_string();
    let options = [vite, "--host=127.0.0.1", "--strictPort", "--port", &port];
    let mut dev = Command::new("node");
    dev.args(options).current_dir(&folder).stdout(Stdio::null());
    let _dev = Running(dev.spawn().unwrap());
    browser.wait_until(&format!(
        "await fetch('http://127.0.0.1:{port}/', {{ mode: 'no-cors' }}).then(() => true, () => false)"
    ));
    browser.errors();
    browser.open(&format!("http://127.0.0.1:{port}/"));
    browser.wait_until(EXAMPLE_RAN);
}

const EXAMPLE_RAN: &str = "window.finished && $$('[data-server][data-up=false]').length === 1";

fn documented_example() -> &'static str {
    let manual = include_str!("../../../docs/reference/embedding.md");
    let (_, example) = manual.split_once("```js\n").unwrap();
    example.split_once("```").unwrap().0
}

/// Writes the element's real members, views and event details as typed literals, in which `tsc` refuses both
/// missing and undeclared fields.
const TYPED_LITERALS: &str = r"
    const figure = $('quorum-scope');
    const lines = new Set([`import type { QuorumScope, View } from 'quorum-scope';`]);
    const add = (value, type) => lines.add(`(${JSON.stringify(value)}) satisfies ${type};`);
    const members = Object.getOwnPropertyNames(Object.getPrototypeOf(figure));
    add(members.filter(name => !/^constructor$|Callback$/.test(name)), '(keyof QuorumScope)[]');
    for (const type of ['change', 'quorum-change']) {
        figure.addEventListener(type, ({ detail }) => lines.add(`document.querySelector('quorum-scope')?.addEventListener(
            '${type}', event => (${JSON.stringify(detail)}) satisfies typeof event.detail);`), { once: true });
    }
    const service = 'until leader\nclient A open leader\nuntil client A connected\nclient A create /a\nclient A recipe lock /l';
    for (const script of [service, `protocol zab\n${service}`, 'protocol paxos-one']) {
        figure.load(script);
        for (const ms of [20, 100, 200, 2000]) {
            await figure.advance(ms);
            add(figure.view(), 'View');
        }
    }
    return [...lines].join('\n');
";

fn check_types(browser: &Browser, folder: &Path) {
    let literals = browser.execute(TYPED_LITERALS, &[]);
    fs::write(folder.join("types.ts"), literals.as_str().unwrap()).unwrap();
    let tsc = "node_modules/typescript/bin/tsc";
    run(
        folder,
        "node",
        &[
            tsc, "--strict", "--noEmit", "--module", "nodenext", "types.ts",
        ],
    );
}

fn free_port() -> u16 {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    listener.local_addr().unwrap().port()
}
