//! Chubby's leases, caches and locks in the laboratory, and the file server that a lock protects.

use crate::page::Page;

fn chubby(lines: &[&str]) -> Page {
    let page = Page::at("laboratory.html?paused&seed=3&servers=3&protocol=chubby");
    for line in ["timeout S1", "until serving"].iter().chain(lines) {
        page.run(line);
    }
    page
}

fn choose(page: &Page, target: &str, line: &str) {
    page.context_click(target);
    page.next_frame();
    page.click(&format!("[role=menu] [data-command='{line}']"));
}

#[test]
fn the_cards_say_why_a_write_waits() {
    let page = chubby(&[
        "client A write /config red",
        "until client A idle",
        "client B read /config",
        "client B read /ready",
        "until client B idle",
        "pause B",
    ]);
    page.ask("cluster.show = 'state clients'");
    page.reads("[data-target='Client B']", "/ready does not exist");
    choose(
        &page,
        "[data-target='Client A']",
        "client A write /config A2",
    );
    page.advance(100);
    page.reads(".news", "A's write to /config waits for B");
    page.reads("[data-target='/config']", "A's write waits for B");
    page.reads("[data-line='B /config']", "must drop");
    page.run("until client A idle");
    page.reads("[data-target='Client B']", "ran out unnoticed");
    page.reads("[data-target='Client B']", "old");
}

#[test]
fn a_grace_period_bridges_the_leases_of_two_masters() {
    let page = chubby(&[
        "client A acquire /lock",
        "until client A holds /lock",
        "crash S1",
        "crash S2",
        "until client A jeopardy for 200ms",
    ]);
    page.reads("[data-target='Client A']", "may still hold the lock");
    page.run("restart S2");
    page.run("until client A safe for 100ms");
    page.reads("[data-target='/lock']", "locked by A");
    page.show("Messages");
    page.see("[data-lease='A grace']");
    let bridges = "(() => {
        const [grace, ...masters] = [$('[data-lease=\"A grace\"]'), ...$$('[data-lease=\"A master\"]')]
            .map(it => it.querySelector('.lasted').getBBox());
        const own = $$('[data-lease=\"A own\"] .lasted').at(-1).getBBox();
        return masters[0].x + masters[0].width < grace.x && masters.at(-1).x > grace.x
            && Math.abs(own.x - grace.x - grace.width) < 3 && masters[0].y < grace.y;
    })()";
    assert_eq!(page.eval(bridges), true);
    assert_eq!(page.eval("$$('.time .fold').length"), 0);
    page.click(".time-room .zoom");
    page.see("[aria-label='Zoom out to whole leases']");
}

#[test]
fn a_reader_holds_an_upload_back_and_sees_the_damage() {
    let page = Page::still();
    page.ask("cluster.load('servers 3\\nset file-server on')");
    for line in [
        "until leader",
        "client A recipe lock /report",
        "until client A holds /report",
        "client B recipe lock /report",
    ] {
        page.run(line);
    }
    choose(&page, ".file-server", "client A upload \"by A\" held");
    page.run("client A kill");
    page.run("until client B holds /report");
    page.see(".message.held[data-kind=Upload]");
    choose(&page, ".file-server", "client B upload \"by B\"");
    page.advance(20);
    page.reads(".file-server[data-damaged=false] .data", "by B");
    choose(&page, ".file-server", "client A release-upload");
    page.advance(20);
    page.reads(".file-server[data-damaged=true] .data", "by A");
    page.reads(".news", "has overwritten B's data");
}

#[test]
fn the_menu_of_a_client_offers_the_data_of_its_run() {
    for (protocol, write, read) in [("etcd", "put", "get"), ("chubby", "write", "read")] {
        let page = Page::at(&format!("laboratory.html?paused&protocol={protocol}"));
        page.run(&format!("client A {write} /jobs 1"));
        page.run("until client A idle");
        page.see(".ring [data-client=A]");
        page.next_frame();
        page.wait_for_transitions();
        page.click(".ring [data-client=A]");
        page.wait_until(&format!(
            "$(`[data-command='client A {read} /jobs']`) !== null"
        ));
    }
}
