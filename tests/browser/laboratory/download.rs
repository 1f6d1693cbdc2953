//! The published laboratory begins with ZooKeeper alone, and fetches the other systems on request. These tests need a
//! release build.

use quorumscope_core::script::Protocol;
use quorumscope_core::script::link::encode;
use serde_json::{Value, json};

use super::run_files::drop_file;
use super::runs::{document, reload, worked};
use crate::page::Page;

const MEDIUM: &str = "quorumscope-laboratory_bg.wasm.gz";
const FULL: &str = "quorumscope-web_bg.wasm.gz";

fn modules(page: &Page) -> Value {
    page.eval(
        "performance.getEntriesByType('resource').map(file => new URL(file.name).pathname.split('/').pop())
            .filter(name => name.includes('.wasm'))",
    )
}

fn choose(page: &Page, list: &str, protocol: &str) {
    page.see(list);
    page.execute(
        "const list = $(arguments[0]); list.focus(); list.value = arguments[1];
         list.dispatchEvent(new Event('change', { bubbles: true }))",
        &[json!(list), json!(protocol)],
    );
}

#[track_caller]
fn wait_for_protocol(page: &Page, protocol: &str) {
    page.wait_until(&format!(
        "$('.systems select')?.value === '{protocol}' && !$('.opening')"
    ));
    assert_eq!(page.view()["protocol"], protocol);
}

#[test]
fn another_system_is_fetched_once_and_the_run_that_it_replaces_stays_whole() {
    let page = worked();
    let before = document(&page);
    assert_eq!(modules(&page), json!([MEDIUM]));
    choose(&page, ".systems select", "etcd");
    wait_for_protocol(&page, "etcd");
    page.see(".systems select:focus");
    choose(&page, ".systems select", "chord");
    wait_for_protocol(&page, "chord");
    assert_eq!(modules(&page), json!([MEDIUM, FULL]));
    choose(&page, ".systems select", "raft");
    wait_for_protocol(&page, "raft");
    assert_eq!(document(&page), before);
}

#[test]
fn a_reload_of_another_systems_run_fetches_only_the_full_module() {
    let page = Page::still();
    drop_file(&page, "'protocol chubby\\nwait 1s'");
    wait_for_protocol(&page, "chubby");
    page.ask("cluster.pause()");
    page.run("crash S2");
    let before = document(&page);
    reload(&page);
    assert_eq!(document(&page), before);
    assert_eq!(modules(&page), json!([FULL]));
}

#[test]
fn a_failed_download_says_so_keeps_the_run_and_can_be_repeated() {
    let page = worked();
    let before = document(&page);
    page.refuse(Some("quorumscope-web_bg.wasm"));
    choose(&page, ".systems select", "etcd");
    page.reads(".opening h2", "Cannot load etcd");
    page.press("Escape");
    wait_for_protocol(&page, "raft");
    page.see(".systems select:focus");
    assert_eq!(document(&page), before);
    page.push("Settings");
    choose(&page, ".settings [name=protocol]", "etcd");
    page.reads(".opening h2", "Cannot load etcd");
    assert_eq!(page.eval("$('.settings [name=protocol]').value"), "raft");
    assert!(page.errors().concat().contains("404"));
    page.refuse(None);
    page.push("Try again");
    page.wait_until("$('.settings [name=protocol]')?.value === 'etcd' && !$('.opening')");
}

#[test]
fn a_cancelled_download_changes_nothing_when_it_arrives() {
    let page = worked();
    let before = document(&page);
    page.execute(
        "const gate = new Promise(done => window.release = done), { fetch: real } = window;
         window.fetch = async url => (await gate, real(url));",
        &[],
    );
    choose(&page, ".systems select", "etcd");
    page.reads(".opening h2", "Loading etcd");
    page.push("Cancel");
    page.eval("release(), void await $('quorum-scope').ready");
    wait_for_protocol(&page, "raft");
    assert_eq!(document(&page), before);
}

#[test]
fn the_settings_of_every_system_open_as_in_the_full_module() {
    let form = |page: &Page, name: &str| {
        page.push("Settings");
        choose(page, ".settings [name=protocol]", name);
        page.wait_until(&format!(
            "$('.settings [value=\"{name}\"][selected]') && !$('.opening')"
        ));
        page.eval("$$('.settings [name]').map(field => [field.name, field.value])")
    };
    let page = Page::blank();
    for (name, _) in Protocol::NAMES {
        let forms = ["", "&pane=sweep"].map(|query| {
            page.open(&format!(
                "laboratory.html?paused&servers=3&storage=7ms{query}"
            ));
            page.ready();
            form(&page, name)
        });
        assert_eq!(forms[0], forms[1], "{name}");
    }
}

#[test]
fn back_and_a_link_in_the_address_reach_another_system() {
    let page = Page::still();
    page.eval(&format!(
        "location.hash = 'run={}'",
        encode("protocol etcd")
    ));
    wait_for_protocol(&page, "etcd");
    page.run("crash S1");
    page.wait_until("history.state.quorumscope.id");
    let before = document(&page);
    // The next entry gets the medium module, and belongs to the same document.
    page.eval("history.pushState(null, '', location.pathname + '?paused')");
    page.eval("addEventListener('pagehide', () => history.replaceState(null, ''))");
    reload(&page);
    assert_eq!(modules(&page), json!([MEDIUM]));
    page.eval("history.back()");
    wait_for_protocol(&page, "etcd");
    assert_eq!(document(&page), before);
}

#[test]
fn a_link_that_has_failed_to_load_does_not_override_a_later_choice() {
    let page = Page::still();
    page.refuse(Some("quorumscope-web_bg.wasm"));
    page.eval(&format!(
        "location.hash = 'run={}'",
        encode("protocol etcd")
    ));
    page.reads(".opening h2", "Cannot load this run");
    page.push("Cancel");
    assert!(page.errors().concat().contains("404"));
    page.refuse(None);
    choose(&page, ".systems select", "chord");
    wait_for_protocol(&page, "chord");
}

#[test]
fn a_site_without_the_medium_module_uses_the_full_one() {
    let page = Page::blank();
    page.refuse(Some("quorumscope-laboratory_bg.wasm"));
    page.open("laboratory.html");
    page.ready();
    assert!(page.errors().concat().contains("404"));
}
