//! A lecture is one value: its author's page, a reload, its link, its file and its figure have the same slides.

use quorumscope_core::history::Player;
use quorumscope_core::random::{Random, Stream};
use quorumscope_core::script::link;
use quorumscope_core::time::Time;
use quorumscope_sample as sample;

use super::draws::Dice;
use super::lecture_steps::{presented, steps_of};
use super::page::Page;
use super::present::{HEADLINE, NEXT, partition};
use crate::input::intent::{Intent, Target};
use crate::menus::examples::{EXAMPLES, Example};
use crate::state::action::{Action, Request};
use crate::state::controller::Effect;
use crate::state::disaster;
use crate::state::lecture::{Edit, Wish};
use crate::state::scenarios::SCENARIOS;

/// What an audience sees of a slide: its instant, title, words, picture, and the arrows that are named beside the ring.
type Seen = (Time, [String; 4]);

fn slides(page: &mut Page) -> Vec<Seen> {
    page.wish(Wish::FirstStep);
    let mut seen = Vec::new();
    loop {
        let pane = page
            .attribute(".presenting", "data-pane")
            .unwrap_or_default();
        let [title, words, sends] =
            [".present-bar h1", ".headline", ".sends"].map(|part| page.texts(part).concat());
        seen.push((page.now(), [title, words, pane, sends]));
        if page.has("[data-present=next][aria-disabled]") {
            return seen;
        }
        page.skip();
    }
}

/// Opens the figure that Share offers, as a page of text does.
fn pasted(page: &Page) -> Page {
    let figure = page.text("[data-way=Figure] textarea");
    let (tag, script) = figure.split_once("<script type=\"text/plain\">\n").unwrap();
    let attribute = |name: &'static str| {
        let (_, rest) = tag.split_once(&format!(" {name}=\""))?;
        Some((name, rest.split('"').next()?))
    };
    let attributes: Vec<_> = ["show", "pane"].into_iter().filter_map(attribute).collect();
    Page::open(script.split("</script>").next().unwrap(), "", &attributes)
}

/// Asserts that every way of passing on the lecture in Present gives the same slides.
#[track_caller]
fn assert_same_everywhere(mut page: Page, case: &str) {
    let expected = slides(&mut page);
    let mut page = page.reload("?paused");
    assert_eq!(slides(&mut page), expected, "{case}: reload");
    page.wish(Wish::Leave);
    page.push("Share");
    let link = page.text("[data-way='Lecture link'] textarea");
    let mut figure = pasted(&page);
    assert_eq!(figure.texts(".notice"), [""; 0], "{case}");
    if page.text(".subjects [aria-pressed=true]") == "This run" {
        assert_eq!(figure.now(), expected[0].0, "{case}: the figure's start");
        assert_eq!(slides(&mut figure), expected, "{case}: figure");
    } else {
        // For a script with a question, Share begins with the figure that asks it.
        assert!(page.model.player().has_question(), "{case}");
    }
    page.act(Action::Close);
    let (name, text) = ("run.scope".to_owned(), page.model.file());
    page.wish(Wish::Open);
    assert_eq!(slides(&mut page), expected, "{case}: second opening");

    let (_, address) = link.split_once("laboratory.html?present").unwrap();
    let mut linked = Page::at(address.trim_start_matches('&'));
    linked.wish(Wish::Open);
    assert_eq!(slides(&mut linked), expected, "{case}: link");
    let mut filed = Page::still();
    filed.act(Action::Runs(Request::OpenFile { name, text }));
    filed.wish(Wish::Open);
    assert_eq!(slides(&mut filed), expected, "{case}: file");
}

fn dice(seed: u64) -> Dice {
    Dice(Random::new(seed, Stream::Workload))
}

/// Lets some time pass, and gives a command.
fn act_at_random(page: &mut Page, dice: &mut Dice) {
    const LINES: &str = "request leader; crash leader; crash S2; restart all; isolate leader; heal all; pause S3; resume S3; \
                         client A create /a 1; client A set /a 2; client B get /a watch; client A kill";
    page.advance(dice.pick([0, 3, 40, 400]).unwrap());
    // The cluster may refuse a line, and the run then stays as it is.
    let line = dice.pick(LINES.split("; ")).unwrap();
    let _ = page.call(|model| model.run(line));
}

fn edit_at_random(page: &mut Page, dice: &mut Dice) {
    let count = page
        .screen
        .presenting
        .lecture
        .as_ref()
        .unwrap()
        .rows()
        .len();
    page.wish(Wish::Edit(Edit::Select(dice.pick(0..count).unwrap())));
    let edit = match dice.below(7) {
        0 => Edit::Title("Woche 3: \"Wahl\" für <b>".into()),
        1 | 2 => Edit::Words(format!("Mine {}.", dice.below(99)), "Größe".into()),
        3 => Edit::Picture(dice.pick(["log", "messages", "clients"])),
        4 => Edit::StartHere,
        _ => Edit::Tick(dice.pick(0..count).unwrap(), false),
    };
    page.wish(Wish::Edit(edit));
}

#[test]
fn random_runs_with_random_edits_have_the_same_slides_everywhere() {
    for seed in 0..sample::size(6, 150) as u64 {
        let dice = &mut dice(seed);
        let protocol = dice.pick(["raft", "zab"]).unwrap();
        let mut page = Page::at(&format!(
            "?paused&protocol={protocol}&servers=3&seed={seed}"
        ));
        page.advance(500);
        // The second round goes on from a slide, or from the end of a lecture that has a list already.
        for round in 0..=dice.below(2) {
            if round > 0 {
                page.wish(Wish::Leave);
            }
            for _ in 0..dice.below(5) {
                act_at_random(&mut page, dice);
            }
            if dice.below(4) == 0 {
                page.wish(Wish::ToggleSlide);
            }
            page.wish(Wish::Open);
            for _ in 0..dice.below(4) {
                edit_at_random(&mut page, dice);
            }
        }
        assert_same_everywhere(page, &format!("seed {seed}"));
    }
}

#[test]
fn scenarios_and_examples_have_the_same_slides_everywhere() {
    let examples = EXAMPLES.iter().map(|example| Action::Example(example.name));
    let entries = examples.chain(SCENARIOS.iter().map(Action::Scenario));
    for (seed, entry) in (0..).zip(entries).step_by(sample::size(23, 1)) {
        let mut page = Page::still();
        page.act(entry);
        page.wish(Wish::Open);
        let case = page.text(".present-bar h1");
        edit_at_random(&mut page, &mut dice(seed));
        assert_same_everywhere(page, &case);
    }
}

/// A page in which the set-up of an example has been typed by hand.
fn typed(example: &'static Example) -> Page {
    let mut prepared = Page::still();
    prepared.act(Action::Example(example.name));
    let player = prepared.model.player();
    let mut page = Page::at(&format!("?paused&protocol={}", player.header().protocol));
    for line in example.set_up(player).0 {
        page.advance(500);
        page.run(&line);
    }
    page
}

#[test]
fn an_examples_commands_typed_by_hand_are_no_example_and_get_no_further_command() {
    for example in EXAMPLES.iter().skip(2).step_by(sample::size(10, 1)) {
        let mut page = typed(example);
        let commands = page.model.player().commands().to_vec();
        let mut linked = Page::at(&page.model.fragment());
        linked.wish(Wish::Open);
        assert_eq!(
            linked.model.player().commands(),
            commands,
            "{}",
            example.name
        );
        assert!(linked.model.example().is_none(), "{}", example.name);
        page.wish(Wish::Open);
        assert_same_everywhere(page, example.name);
    }
}

#[test]
fn a_link_names_its_example_and_an_older_link_needs_the_exact_recording() {
    let mut page = Page::still();
    page.act(Action::Example("A watch fires once"));
    let example_of = |script: &str| {
        let linked = Page::at(&format!("#run={}", link::encode(script)));
        linked.model.example().map(|example| example.name)
    };
    assert_eq!(example_of(&page.script()), Some("A watch fires once"));

    let mut older = Player::open("behaviour 18").unwrap();
    page.model.example().unwrap().set_scene(&mut older).unwrap();
    let recording = older.script().replace("behaviour 19", "behaviour 18");
    assert_eq!(example_of(&recording), Some("A watch fires once"));
    let first = older.commands()[0].at.to_string();
    assert_eq!(example_of(&recording.replace(&first, "400ms")), None);
}

#[test]
fn a_later_action_appends_its_steps_to_the_list() {
    let mut page = partition();
    page.wish(Wish::Open);
    page.skip();
    page.leave_slide_out();
    page.wish(Wish::Open);
    let earlier = slides(&mut page);
    page.wish(Wish::Leave);
    page.act(Action::Live);
    page.pause();
    page.advance(100);
    page.run("crash S2");
    page.wish(Wish::Open);
    let all = slides(&mut page);
    assert_eq!(all[..earlier.len()], earlier);
    assert!(
        all.len() > earlier.len() && page.holds("S2 down"),
        "{all:#?}"
    );
}

#[test]
fn the_last_slide_of_a_run_without_actions_stays_skipped() {
    let mut page = Page::at("?paused");
    page.wish(Wish::Open);
    let count = slides(&mut page).len();
    page.leave_slide_out();
    assert_eq!(slides(&mut page).len(), count - 1);
    assert_same_everywhere(page, "no actions");
}

#[test]
fn an_emptied_headline_of_an_added_slide_gives_way_to_automatic_words() {
    let mut page = presented("slide 450ms show log \"M\"; at 400ms request leader; end 1s");
    while page.now() < Time::from_millis(450) {
        page.skip();
    }
    assert_eq!(page.text(HEADLINE), "M");
    page.wish(Wish::Edit(Edit::Words(String::new(), String::new())));
    assert!(page.text(HEADLINE).len() > 10 && page.now() == Time::from_millis(450));
}

/// A script whose second sentence comes at another time if its client tries the servers in another order.
const MOVING: &str = "seed 3; until leader; client A open S1; until client A connected; say \"One.\"; crash S1; wait 1ms; until client A connected and not client A at S1; say \"Two.\"";

/// The time of the last step of [`MOVING`] under a header.
fn end_of_moving(header: &str) -> Time {
    steps_of(&mut presented(&format!("{header}; {MOVING}")))
        .pop()
        .unwrap()
        .0
}

#[test]
fn typed_words_stay_with_a_sentence_that_a_correction_has_moved() {
    let (then, now) = (end_of_moving("behaviour 18"), end_of_moving("# today"));
    assert_ne!(then, now);
    // Release 0.1.9 wrote the first form, and the second is a list whose release ran the script differently.
    for lines in [
        format!("{MOVING}; slide {then} \"Mine.\""),
        format!("behaviour 20; lecture 9s; {MOVING}; slide {then} sentence 2 \"Mine.\""),
    ] {
        let mut page = presented(&lines);
        let steps = steps_of(&mut page);
        assert_eq!(steps.last(), Some(&(now, "Mine.".to_owned())), "{steps:?}");
        assert_eq!(steps.iter().filter(|step| step.1 == "Mine.").count(), 1);
        assert!(!page.texts(".notice").concat().contains("Mine."));
    }
}

#[test]
fn typed_words_without_a_step_get_a_slide_and_a_notice() {
    let mut page = presented(&format!(
        "{MOVING}; slide 333ms \"Lost.\"; slide 99s \"Late.\""
    ));
    page.reads(".notice", "333ms: “Lost.”");
    page.reads(".notice", "99s: “Late.”");
    let words: Vec<_> = steps_of(&mut page).into_iter().map(|step| step.1).collect();
    for own in ["One.", "Two.", "Lost.", "Late."] {
        assert!(words.iter().any(|said| said == own), "{words:?}");
    }
}

#[test]
fn a_new_lecture_has_a_step_for_each_fault_and_an_older_one_keeps_its_steps() {
    let run = "seed 1; at 500ms isolate leader; end 501ms";
    let [new, old] = ["# today", "behaviour 18"]
        .map(|header| steps_of(&mut presented(&format!("{header}; {run}"))));
    assert_eq!(new[1].0, Time::from_micros(500_001), "{new:?}");
    assert!(new[1].1.contains("cut off"), "{new:?}");
    assert_eq!(new.len(), old.len() + 1);
}

#[test]
fn a_stale_answer_heads_a_step() {
    let mut page = presented(
        "protocol zab; servers 3; seed 5; set shuffle-servers off; at 405.673ms client A open timeout 2s; at 558.823ms client B open timeout 2s; \
         at 740.111ms client A create /price 10; at 1415.441ms pause S3; at 2460.115ms client B set /price 20; \
         at 2542.056ms client A sync /price; at 2623.153ms resume S3; at 2629.117ms client A get /price; end 2755.961ms",
    );
    let steps = steps_of(&mut page);
    let is_stale =
        |(_, words): &&(Time, String)| words.starts_with("A reads /price: \"10\" (a stale read)");
    assert_eq!(steps.iter().filter(is_stale).count(), 1, "{steps:#?}");
}

#[test]
fn the_list_opens_from_share_and_returns_there_with_the_edited_figure() {
    let mut page = partition();
    page.push("Share");
    page.effects.clear();
    page.click("[data-present=list]");
    let rows = page.texts(".slide-list [data-slide] span");
    page.click("[data-slide='2']");
    assert_eq!(page.text(HEADLINE), rows[2]);
    page.click("[data-present=start]");
    assert_eq!(page.count(".slide-list .skipped"), 2);
    page.act(Action::Close);
    assert!(!page.effects.contains(&Effect::Present(true)));
    let figure = pasted(&page);
    assert_eq!(figure.text(HEADLINE), rows[2]);
    figure.reads(".place", &format!("1 of {}", rows.len() - 2));
}

#[test]
fn the_reader_of_a_figure_crashes_a_server_and_returns_to_the_steps() {
    let mut page = partition();
    page.push("Share");
    let mut figure = pasted(&page);
    figure.lacks("[data-present=exit]");
    figure.skip();
    assert!(!figure.effects.contains(&Effect::FocusPresent));
    let step = (figure.now(), figure.text(HEADLINE));
    let server = figure.screen.view.servers[1].id;
    figure.act(Action::Intent(Intent::Select(Target::Server(server))));
    figure.push("Crash");
    assert!(figure.holds("S2 down"));
    figure.press("Escape");
    figure.press("Escape");
    figure.reads(NEXT, "Return to the steps");
    figure.click(NEXT);
    assert_eq!((figure.now(), figure.text(HEADLINE)), step);
    assert!(figure.holds("all up"));
}

#[test]
fn a_step_that_ends_on_a_reconnection_tells_it() {
    let mut page = presented(
        "protocol zab; seed 4; behaviour 18; at 600ms client A open S1 timeout 2s; at 800ms client A create /alive ephemeral; \
         at 1s cut A S2; at 1s cut A S3; at 1s crash S1; end 3s",
    );
    let steps = steps_of(&mut page);
    assert!(page.holds("client A at S4"));
    let (_, last) = steps.last().unwrap();
    assert!(
        last.starts_with("A has moved from S1 to S4, and has kept its session."),
        "{steps:#?}"
    );
    assert!(!last.contains("tries"), "{last}");
}

#[test]
fn the_correct_replay_of_a_rule_that_is_switched_off_has_a_slide_for_the_refusal() {
    let mut page = Page::still();
    page.load("off up_to_date_vote");
    page.call(|model| disaster::start(model, None)).unwrap();
    page.until(|page| page.model.account().is_some());
    page.act(Action::Disaster(disaster::Wish::Play { has_rule: true }));
    page.wish(Wish::Open);
    let steps = steps_of(&mut page);
    let refuses = |(_, words): &(Time, String)| words.contains("refuse to vote for S2");
    assert!(steps.iter().any(refuses), "{steps:#?}");
}

#[test]
fn editing_from_share_leaves_the_run_where_the_next_action_belongs() {
    for is_rewound in [false, true] {
        let mut page = partition();
        if is_rewound {
            page.act(Action::Seek(Time::from_millis(1_100)));
        }
        page.push("Share");
        page.click("[data-present=list]");
        page.click("[data-slide='1']");
        page.act(Action::Close);
        assert_eq!(page.model.player().is_live(), !is_rewound);
        assert_eq!(page.now() == Time::from_millis(1_100), is_rewound);
    }
}

#[test]
fn an_action_at_the_instant_of_a_slide_stays_out_of_that_slide() {
    let (mut page, leader) = Page::led();
    page.run(&format!("crash {leader}"));
    page.wish(Wish::Open);
    page.skip();
    page.wish(Wish::Edit(Edit::Words("Down.".into(), String::new())));
    page.wish(Wish::Leave);
    let slide = page.now();
    page.run("restart all");
    page.act(Action::Seek(slide));
    page.run(&format!("restart {leader}"));
    page.wish(Wish::Open);
    page.skip();
    assert!(page.text(HEADLINE) == "Down." && page.holds(&format!("{leader} down")));
}

#[test]
fn a_slide_long_after_the_last_action_keeps_its_instant_everywhere() {
    let (mut page, _) = Page::led();
    page.run("crash leader");
    page.advance(12_000);
    page.wish(Wish::ToggleSlide);
    page.wish(Wish::Open);
    assert_same_everywhere(page, "a late slide");
}

#[test]
fn an_action_after_a_scenario_makes_an_own_lecture_that_outlasts_a_reload() {
    let mut page = Page::at("?paused&scenario=leader-crash");
    page.wish(Wish::Open);
    page.press("End");
    page.wish(Wish::Edit(Edit::Words("Mine.".into(), String::new())));
    page.wish(Wish::Leave);
    page.run("crash S2");
    page.advance(300);
    page.wish(Wish::Open);
    let words: Vec<_> = slides(&mut page)
        .into_iter()
        .map(|(_, [_, words, ..])| words)
        .collect();
    assert!(words.contains(&"Mine.".to_owned()), "{words:#?}");
    assert!(
        words.windows(2).all(|pair| pair[0] != pair[1]),
        "{words:#?}"
    );
    assert_same_everywhere(page, "a continued scenario");
}

#[test]
fn further_watching_appends_its_steps_to_the_list() {
    let (mut page, _) = Page::led();
    page.run("network loss 45%");
    page.wish(Wish::Open);
    let earlier = slides(&mut page);
    page.wish(Wish::Leave);
    page.advance(8_000);
    page.wish(Wish::Open);
    assert!(slides(&mut page).len() > earlier.len());
}

#[test]
fn typed_words_outlast_an_emptied_headline_and_the_removal_of_their_slide() {
    let mut page = partition();
    page.wish(Wish::Open);
    page.wish(Wish::List);
    page.click("[data-slide='2']");
    let usual = page.text(HEADLINE);
    page.wish(Wish::Edit(Edit::Words(String::new(), "Below.".into())));
    assert_eq!(page.texts(HEADLINE), [usual.as_str(), "Below."]);
    page.wish(Wish::Leave);
    page.wish(Wish::ToggleSlide);
    let mut page = page.reload("?paused");
    page.wish(Wish::ToggleSlide);
    let deck = page.model.player().deck().to_string();
    assert!(deck.contains("skip") && deck.contains("Below."), "{deck}");
}

#[test]
fn a_step_in_which_a_log_loses_entries_shows_the_logs() {
    let mut page = presented(
        "seed 5; at 200ms client A open S1 timeout 2s; at 200ms client B open S5 timeout 2s; \
         at 500ms partition S1 S2 A | S3 S4 S5 B; at 501ms client A create /app; at 6500ms heal all; end 6501ms",
    );
    let all = slides(&mut page);
    let deletion = all
        .iter()
        .find(|(_, [_, words, ..])| words.contains("delete entr"));
    assert_eq!(
        deletion.map(|(_, [.., pane, _])| pane.as_str()),
        Some("log"),
        "{all:#?}"
    );
}

#[test]
fn a_slide_about_a_client_that_writes_nothing_shows_the_clients() {
    let (mut page, _) = Page::led();
    for line in ["client A create /x", "client B exists /x watch", "crash S3"] {
        page.run(line);
        page.advance(300);
    }
    page.wish(Wish::Enter);
    let seen = slides(&mut page);
    let pane_of = |words: &str| {
        let slide = seen.iter().find(|(_, [_, said, ..])| said.contains(words));
        slide.expect(words).1[2].as_str()
    };
    assert_eq!(
        ["A creates /x", "sets a watch", "S3"].map(pane_of),
        ["log", "clients", "log"]
    );
}

#[test]
fn a_server_that_refuses_a_client_which_is_ahead_gets_a_slide() {
    let mut page = Page::at("?paused&seed=5");
    for line in [
        "until S1 leader and caught up",
        "client A open S1 timeout 2s",
        "client A create /x old",
        "wait 200ms",
        "link S1 S3 latency 100ms",
        "client A set /x new",
        "until client A idle",
        "client A connect S3",
        "wait 400ms",
    ] {
        page.run(line);
    }
    page.wish(Wish::Enter);
    let words: String = (slides(&mut page).into_iter())
        .map(|(_, [_, said, ..])| said)
        .collect();
    assert!(words.contains("gets a latency of 100"), "{words}");
    assert_eq!(
        words.matches("S3 refuses A's connection").count(),
        1,
        "{words}"
    );
}

#[test]
fn a_last_slide_that_the_end_of_the_run_has_cut_short_is_not_listed_twice() {
    let mut page = presented(
        "seed 1; lecture; slide 1307.491ms; slide 3.533s; \
         at 1001.017ms client A open timeout 2s; at 1104.069ms client B open timeout 2s; \
         at 1312.67ms client A create /lock A ephemeral; at 1394.038ms client B create /lock B ephemeral; \
         at 1450.908ms client B exists /lock watch; at 1484.817ms client A kill; \
         at 3050.824ms client B create /lock B ephemeral; at 4208.746ms client B create /lock B ephemeral; end 4300ms",
    );
    let all = slides(&mut page);
    let expiries =
        (all.iter()).filter(|(_, [_, words, ..])| words.contains("watch on /lock fires"));
    assert_eq!(expiries.count(), 1, "{all:#?}");
}

#[test]
fn a_client_that_moves_is_told_once_and_an_election_leaves_the_clients_view() {
    let mut page = Page::at("?paused&seed=9&pane=clients");
    for line in [
        "until leader",
        "client A open leader timeout 2s",
        "client A create /x",
        "wait 200ms",
        "crash leader",
        "wait 900ms",
    ] {
        page.run(line);
    }
    page.wish(Wish::Enter);
    let all = slides(&mut page);
    let slide_of = |words: &str| {
        let slide = all.iter().find(|(_, [_, said, ..])| said.contains(words));
        &slide.unwrap_or_else(|| panic!("{words}: {all:#?}")).1
    };
    assert_eq!(slide_of("becomes leader")[2], "log");
    assert!(!slide_of("has kept its session")[1].contains("continues its session"));
}
