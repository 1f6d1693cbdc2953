//! The laboratory with a small system shows nothing of Raft, Zab and ZooKeeper.

use crate::page::Page;

#[test]
fn the_glossary_explains_no_word_of_a_small_system() {
    let page = Page::still();
    page.wait_until("$$('.lamps dfn').length > 0");
    page.ask("cluster.load('protocol 2pc')");
    page.wait_until("$('.lamps').textContent.includes('commits') && !$('.lamps dfn')");
}

#[test]
fn the_help_is_about_the_system_that_runs() {
    let page = Page::at("laboratory.html?paused&protocol=2pc");
    page.press("?");
    page.see("dialog[open][aria-label=Help]");
    let help = page.eval("$('dialog').textContent").to_string();
    assert!(help.contains("coordinator"), "{help}");
    for word in ["leader", "election", "znode", "session"] {
        assert!(!help.contains(word), "{word}: {help}");
    }
}

#[test]
fn a_healthy_cluster_keeps_the_system_that_runs() {
    let page = Page::at("laboratory.html?paused");
    page.ask("cluster.load('protocol 2pc')");
    page.run("crash S1");
    page.see("[data-server=S1][data-up=false]");
    page.click(".pick.scenario button");
    page.click("dialog[open] li button");
    page.see("[data-server=S1][data-up=true]");
    assert_eq!(page.view()["protocol"], "2pc");
}
