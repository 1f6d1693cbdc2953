//! One real click on each control that no other test here uses. Each step checks only that its control is wired to
//! the right action. The native tests in `web/src/state/controller/tests` check what follows from that action.

use serde_json::json;

use crate::page::{Page, time};

/// Starts over with a script, which stands still at its beginning.
#[track_caller]
fn load(page: &Page, script: &str) {
    page.ask(&format!(
        "(cluster.load({}), cluster.pause())",
        json!(script)
    ));
    page.next_frame();
    page.wait_for_transitions();
}

/// Waits until the run has recorded these words.
#[track_caller]
fn has_run(page: &Page, line: &str) {
    page.wait_until(&format!("$('quorum-scope').script.includes({line:?})"));
}

/// Clicks an entry of the open menu, and waits until its line has run.
#[track_caller]
fn choose_entry(page: &Page, line: &str) {
    // The menu opens, and then finds its place.
    page.next_frame();
    page.click(&format!("[role=menu] [data-command='{line}']"));
    has_run(page, line);
}

/// Lets time pass until an element draws a message, and returns the id of that message.
#[track_caller]
fn message_in(page: &Page, part: &str) -> String {
    let flies = format!("return $('{part} [data-message]:not(.dead)')?.dataset.message;");
    let id = (0..400).find_map(|_| {
        page.advance(2);
        page.next_frame();
        page.execute(&flies, &[]).as_str().map(str::to_owned)
    });
    id.expect("a message flies within 800 ms")
}

#[test]
fn the_menus_of_servers_links_and_messages_run_their_lines() {
    let page = Page::at("laboratory.html?paused&seed=5");
    page.advance(600);
    let id = message_in(&page, ".ring");
    page.execute(&format!("$('[data-message={id}]').focus()"), &[]);
    page.press("Enter");
    page.reads(".inspector .facts", "arrives in");
    page.press("Escape");
    page.execute(&format!("$('[data-message={id}]').focus()"), &[]);
    page.press("Shift+F10");
    choose_entry(&page, &format!("drop {id}"));

    page.run("crash S2");
    page.see("[data-server=S2][data-up=false]");
    page.open_menu("[data-server=S1]");
    page.next_frame();
    page.click("[role=menu] [data-command='transfer S1 -> S2'][aria-disabled=true]");
    page.reads(".menu .refusal", "S2");
    page.press("Escape");
    page.look_inside("S1");
    page.unfold("Leadership");
    page.click(".inspector [data-command='transfer S1 -> S2'][aria-disabled=true]");
    page.reads(".inspector .refusal", "S2");
    page.press("Escape");
    for (server, line) in [
        ("S2", "restart S2"),
        ("S4", "isolate S4"),
        ("S1", "snapshot S1"),
        ("S1", "add S6"),
        ("S1", "transfer S1 -> S3"),
    ] {
        page.open_menu(&format!("[data-server={server}]"));
        choose_entry(&page, line);
    }

    load(&page, "servers 5");
    page.context_click("[data-link='S1-S2']");
    choose_entry(&page, "cut S2 -> S1");
    page.click("[data-server=S3]");
    page.click("[data-near='timeout S3']");
    has_run(&page, "timeout S3");
    page.eval("$('[data-command=\"pause S3\"]').click()");
    has_run(&page, "pause S3");
    page.press("Escape");
    page.context_click("[data-server=S2]");
    page.push("Inspect");
    page.see(".inside-server[data-target=S2]");
}

#[test]
fn the_inspector_and_the_dialog_of_the_members_act_on_their_server() {
    let page = Page::still();
    load(
        &page,
        "given S1 S3 S4 S5 log 1 1 1 1 1\ngiven S2 log 1 1 1\ntimeout S2\n",
    );
    page.look_inside("S4");
    page.click("[data-go=next]");
    page.click("[data-switch=up_to_date_vote]");
    page.see("[data-rule=log_behind][data-off]");
    page.press("Escape");

    load(&page, "protocol zab\nservers 3\n");
    page.look_inside("S1");
    page.advance(30);
    page.run("until S1 follower");
    page.unfold("Its recent events");
    page.click(&page.named(".recent button", "NOTIFICATION from S3"));
    page.reads(
        "[data-rule=better_vote][data-bearing=decides]",
        "Vote for S3",
    );
    page.unfold("All of its state");
    page.see(".inspector details[open] .facts");
    page.press("Escape");

    load(&page, "protocol zab\nservers 4\nset observers 1\n");
    page.advance(1_000);
    page.look_inside("S4");
    page.unfold("The members");
    page.push("Members …");
    page.see("dialog[open] input[name=members-S4][value=observer]:checked");
    page.click("input[name=members-S4][value=voter] + span");
    page.click("dialog [data-command='configure S1 voters S1 S2 S3 S4']");
    has_run(&page, "configure S1 voters S1 S2 S3 S4");
    page.click("dialog [data-command='reconfigure S1 S2 S3 S4']:enabled");
    has_run(&page, "reconfigure S1 S2 S3 S4");
    page.wait_until("$('dialog') === null");
    page.press("Escape");

    load(&page, "servers 4\n");
    let leader = page.elect();
    page.advance(200);
    page.run("reconfigure S1 S2 S3 explicit");
    page.advance(200);
    page.look_inside(&leader);
    page.unfold("The members");
    page.click(".inspector [data-command='leave joint']");
    has_run(&page, "leave joint");
    page.open_menu(&format!("[data-server={leader}]"));
    page.next_frame();
    page.click(&page.named("[role=menu] button", "Members …"));
    page.see("dialog[open][aria-label=Members]");
}

#[test]
fn the_controls_of_clients_and_znodes_send_their_requests() {
    let (page, leader) = Page::led();
    page.run(&format!("client A open {leader}"));
    page.run("client A create /app");
    page.advance(500);
    for (client, act, line) in [
        ("A", "Change", "client A set /app"),
        ("A", "Watch", "client A get /app watch"),
        ("B", "Read", "client B get /app"),
        ("B", "Add ephemeral", "client B create /app/"),
    ] {
        page.click("[data-znode='/app']");
        page.click(&format!("[data-as={client}]"));
        if act == "Add ephemeral" {
            page.click(".node-menu summary");
        }
        page.click(&page.named(".node-acts button", act));
        has_run(&page, line);
        page.advance(300);
    }
    page.click("[data-znode='/app']");
    page.pick("node-menu", "Create below");
    page.see("[data-creates='/app/item']");
    page.press("Escape");
    page.click("[data-znode='/app']");
    page.pick("node-menu", "Inspect");
    page.see(".inspector[data-target^='/app']");
    page.choose("select[aria-label=Server]", "S2");
    page.see(".tree[aria-label='Znodes of S2']");
    page.wait_for_transitions();
    page.click(".ring [data-client=A]");
    page.see(".inspector[data-target='Client A']");
    page.press("Escape");

    page.context_click("[data-client=A]");
    page.push("Take a lock or wait for others");
    choose_entry(&page, "client A recipe lock /locks/printer");
    page.advance(500);
    page.show("Operations");
    page.click(".recipe [data-command='client A release /locks/printer']");
    has_run(&page, "client A release /locks/printer");
    page.click(".one-client h2 button");
    page.see(".inspector[data-target='Client A']");
    page.show("Story");
    page.see(".feed");
    page.show("Inspect");
    page.see(".inspector");
}

#[test]
fn what_a_picture_draws_opens_its_menu() {
    let page = Page::at("laboratory.html?paused&seed=3");
    load(&page, "servers 3\nset file-server on");
    for line in [
        "until leader",
        "client A recipe lock /report",
        "until client A holds /report",
    ] {
        page.run(line);
    }
    page.see(".file-server");
    page.wait_for_transitions();
    page.context_click(".file-server");
    choose_entry(&page, "client A upload \"by A\" held");

    load(&page, "protocol etcd");
    for line in [
        "until leader",
        "client A put jobs/2 two",
        "until client A idle",
    ] {
        page.run(line);
    }
    page.show("Revisions");
    page.click(".re-picture [data-target='jobs/2']");
    choose_entry(&page, "client A del jobs/2");

    load(&page, "servers 5");
    for line in ["until leader", "client A create /app", "wait 500ms"] {
        page.run(line);
    }
    page.show("Disks");
    page.click("[data-target=S2]");
    choose_entry(&page, "crash S2");

    for (part, drawn, line) in [
        ("tree", "[data-znode='/app']", "client A get /app watch"),
        ("clients", "[data-target='/app']", "client A delete /app"),
        ("clients", "[data-target=S3]", "crash S3"),
    ] {
        page.ask(&format!("(cluster.pause(), cluster.show = '{part}')"));
        page.next_frame();
        page.click(drawn);
        choose_entry(&page, line);
    }
    page.ask("(cluster.pause(), cluster.show = 'inside')");
    page.click("[data-inside=S4]");
    page.see("[data-inside=S4][aria-pressed=true]");
}

#[test]
fn the_letters_and_the_steps_move_the_run_and_the_help_unfolds() {
    let page = Page::at("laboratory.html?paused&seed=5");
    for key in ["a", "t"] {
        let before = page.view()["servers"].clone();
        page.press(key);
        page.next_frame();
        assert_ne!(page.view()["servers"], before, "{key}");
    }
    let leader = page.elect();
    page.press("r");
    has_run(&page, &format!("restart {leader}"));
    page.run("crash S4");
    page.see("[data-server=S4][data-up=false]");
    page.press("b");
    page.see("[data-server=S4][data-up=true]");
    page.advance(1_000);

    let end = page.view();
    page.press("Shift+ArrowLeft");
    page.see(".live[aria-pressed=false]");
    let turn = page.view();
    assert!(time(&turn) < time(&end));
    page.push("Step back");
    assert_ne!(page.view()["event"], turn["event"]);
    page.push("Step forward");
    assert_eq!(page.view()["event"], turn["event"]);
    page.press("f");
    page.wait_until("$$('[data-branch]').length === 2");

    page.press("?");
    page.see("dialog[open][aria-label=Help]");
    page.unfold("Keys");
    page.see("dialog details[open] dt");
    page.unfold("All marks of the ring");
    page.see("details[open] .signs .crown");
    page.press("Escape");
    page.wait_until("$('dialog') === null");

    page.ask("[...Array(70)].forEach(() => ['cut S1 S2', 'heal S1 S2', 'wait 1ms'].forEach(line => cluster.run(line)))");
    page.see(".feed .earlier");
    page.push("Show earlier rows");
    page.wait_until("!$('.feed .earlier')");
}

#[test]
fn the_controls_of_a_comparison_act_on_both_runs() {
    let page = Page::at("laboratory.html?compare&paused&servers=3");
    page.see("[data-half=zab] [data-server=S3]");
    page.advance(2_000);
    let id = message_in(&page, "[data-half=zab]");
    page.execute(
        &format!("$('[data-half=zab] [data-message={id}]').focus()"),
        &[],
    );
    page.press("Shift+F10");
    choose_entry(&page, &format!("zab drop {id}"));
    page.context_click("[data-half=zab] [data-server=S2]");
    choose_entry(&page, "crash S2");
    page.run("restart S2");
    page.advance(1_000);

    page.show("Compare");
    page.push("Request");
    page.reads("[data-half=zab] .log", "x = 1");
    page.push("Crash the leader of each");
    page.see("[data-half=zab] [data-server][data-up=false]");
    page.click(".differences li:last-child button");
    page.see(".live[aria-pressed=false]");
    page.push("Close side by side");
    page.see(".qs:not([data-beside])");
    for protocol in ["zab", "raft"] {
        page.click(&format!("[data-protocol={protocol}][aria-pressed=false]"));
        page.see(&format!("[data-protocol={protocol}][aria-pressed=true]"));
    }
}

#[test]
fn scenarios_lessons_settings_and_parameters_start_their_runs() {
    let page = Page::still();
    page.click(".scenario button");
    page.see("dialog[open][aria-label=Scenarios]");
    page.click(&page.named("dialog li button", "A write is committed by a majority"));
    let at = |place: &str| {
        page.wait_until(&format!(
            "$('.lesson .place')?.textContent === '{place}' && !$('.lesson .primary').ariaDisabled"
        ));
    };
    at("1 of 4");
    page.run("crash S1");
    page.push("Return to it");
    page.see("[data-server=S1][data-up=true]");
    for place in ["2 of 4", "3 of 4"] {
        page.push("Go on");
        page.advance(5_000);
        at(place);
    }
    page.push("Back");
    at("2 of 4");
    page.push("Go on");
    at("3 of 4");
    page.push("Go on");
    page.advance(5_000);
    at("4 of 4");
    page.click(".lesson .primary");
    page.reads(".lesson h2", "Without a majority");

    page.click(".scenario button");
    page.click("[data-scenario='']");
    page.wait_until("!$('.lesson')");
    page.click(".cluster");
    page.click("dialog summary");
    page.choose("dialog select[name=check-quorum]", "on");
    page.click("dialog button.primary:enabled");
    has_run(&page, "set check-quorum on");

    load(&page, "servers 3");
    page.advance(1_000);
    page.pick("more-menu", "Add a server");
    page.see("[data-server=S4]");

    load(&page, "protocol quorum-store\nclient A put cart milk");
    for picker in ["read-quorum", "write-quorum"] {
        page.choose(&format!("[data-picker={picker}]"), "3");
        has_run(&page, &format!("set {picker} 3"));
    }

    let question = "ask \"Does S1 run?\" choice \"Yes\" right choice \"No\" wrong";
    let link = quorumscope_core::script::link::encode(question);
    page.eval(&format!("location.hash = 'run={link}'"));
    page.reads(".quiz .card", "Does S1 run?");
    page.push("Zab");
    page.push("Back to the question");
    page.reads(".quiz .verdict", "Choose one of the 2 answers.");
}
