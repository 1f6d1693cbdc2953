//! The help: what one can do and what one sees. All marks, the keys and the glossary are folded away.

use quorumscope_core::history::RELEASE;
use quorumscope_core::systems::System;
use quorumscope_core::view::glossary;
use yew::prelude::*;

use super::modal::Modal;
use crate::pictures::ring::{SIGNS, Sign};
use crate::state::action::Action;
use crate::state::keys::HELP;
use crate::widgets::words::Words;

/// Properties of [`Help`].
#[derive(Properties, PartialEq)]
pub(crate) struct HelpProps {
    /// The small system that the servers run, if they run one.
    pub system: Option<System>,
    /// What the reader wants.
    pub on: Callback<Action>,
}

type Row = (&'static str, &'static str);

const HANDS: [Row; 9] = [
    (
        "Click a row of the story, a log entry or an item of the data",
        "to see its path on the ring. Click a number to go to that step",
    ),
    (
        "Drag a client onto a server",
        "to connect it to that server",
    ),
    (
        "Click a server, a client or a message",
        "to see what it knows and what you can do with it",
    ),
    (
        "Click the line between two servers",
        "to cut their link, or to heal it",
    ),
    (
        "Draw a line round some servers",
        "to cut them off from the others: press on an empty place and drag",
    ),
    (
        "Right-click, or rest a finger",
        "to open the menu of what is there",
    ),
    (
        "Drag the violet line",
        "to go back in time. If you do something there, a new branch begins, and the old one is kept",
    ),
    (
        "Point at a dotted word",
        "to read what it means. Everything in the picture explains itself in the same way",
    ),
    (
        "Press Present, or add ?present to the address",
        "to show the run step by step on a projector. Share makes slides of the same steps",
    ),
];

const STOPPED: Row = ("Cross, two bars", "a crashed server, a paused one");
const MESSAGES: Row = (
    "Full and hollow messages",
    "requests, and replies to them: + for yes, − for no",
);

const PICTURE_OF_SYSTEM: [Row; 6] = [
    (
        "Words beside a server",
        "its state. Point at the server to read what the state means",
    ),
    (
        "Dark arc",
        "a timer. When it runs out, the server acts, for example by asking again",
    ),
    STOPPED,
    MESSAGES,
    (
        "Dashed and full records",
        "still being written, and safe on the server's disk",
    ),
    (
        "Arrow in the timeline",
        "a message that has decided something. A star marks a lost message",
    ),
];

const PICTURE: [Row; 7] = [
    (
        "Number and colour",
        "the term of a server, or its epoch under Zab. Each election begins a new one",
    ),
    (
        "Dark arc",
        "the election timer. When it runs out, the server asks the others for their votes",
    ),
    ("Crown", "the leader"),
    STOPPED,
    (
        "Dots on the rim",
        "what the others have answered: a full dot is a yes, an empty one no answer yet",
    ),
    MESSAGES,
    (
        "Dashed and full entries",
        "not committed yet, and committed",
    ),
];

const OTHERS: [Row; 8] = [
    (
        "Words beside a server",
        "its role. Under Zab also what it does before it serves clients: it votes for a server, enters a new epoch (discovery), or is brought up to date (sync)",
    ),
    (
        "has 2, needs 3",
        "how many votes it has received, and how many it needs",
    ),
    (
        "Words above a column",
        "the operation of its entries. Where the logs differ, each entry names its own",
    ),
    ("Hatched block", "a snapshot that stands for these entries"),
    (
        "Dot and triangle below a log",
        "matchIndex and nextIndex: what the leader knows of this log",
    ),
    (
        "Arrow in the timeline",
        "a message that has decided something; dashed if it is a reply. A star is where a message got lost",
    ),
    (
        "Green bars in the timeline",
        "a commit, on the lane of each server that makes the majority",
    ),
    (
        "Gap in the timeline",
        "a quiet stretch that is folded. Below it stands how long it lasts",
    ),
];

/// The help.
#[function_component]
pub(crate) fn Help(props: &HelpProps) -> Html {
    if let Some(system) = props.system {
        return of_system(system, &props.on);
    }
    let words = glossary().map(|word| (word.name, word.text));
    html! {
        <Modal title="Help" on={props.on.clone()}>
            <p>{ "These are real Raft or Zab servers on a simulated network, with the service of ZooKeeper or etcd. Break something, and watch how they recover." }</p>
            <div class="columns">
                <section><h3>{ "What you can do" }</h3>{ table(HANDS, &mut Words::default()) }</section>
                <section><h3>{ "What you see" }</h3>{ table(PICTURE, &mut Words::default()) }</section>
            </div>
            { folded("Keys", HELP.into_iter().chain(KEY_NOTES)) }
            <details class="more"><summary>{ "All marks of the ring" }</summary>{ signs() }</details>
            { folded("Marks of the log and the timeline", OTHERS) }
            { folded("Words", words) }
            <p>{ "This is QuorumScope " }{ RELEASE }{ "." }</p>
        </Modal>
    }
}

/// Where keys mean something else.
const KEY_NOTES: [(&str, &str); 3] = [
    (
        "Letters",
        "are no shortcuts in a dialog or in the clients' view; in Present, they need a selected server",
    ),
    ("B or .", "in Present, blank the screen"),
    ("Home End", "in Present, go to the first or the last step"),
];

/// The help for a small system. The glossary, most marks and some keys belong to Raft and Zab.
fn of_system(system: System, on: &Callback<Action>) -> Html {
    let keys = HELP
        .into_iter()
        .filter(|(key, _)| !matches!(*key, "C" | "R" | "T" | "A"));
    html! {
        <Modal title="Help" on={on.clone()}>
            <p>{ system.manual().about }{ ". Break something, and watch what the servers do." }</p>
            <div class="columns">
                <section><h3>{ "What you can do" }</h3>{ table(HANDS, &mut Words::default()) }</section>
                <section><h3>{ "What you see" }</h3>{ table(PICTURE_OF_SYSTEM, &mut Words::default()) }</section>
            </div>
            { folded("Keys", keys) }
            <p>{ "This is QuorumScope " }{ RELEASE }{ "." }</p>
        </Modal>
    }
}

fn signs() -> Html {
    let row = |sign: &Sign| {
        html! { <div><dt>{ sign.picture() }{ sign.name }</dt><dd>{ sign.meaning }</dd></div> }
    };
    html! { <dl class="facts signs">{ for SIGNS.iter().map(row) }</dl> }
}

fn folded(title: &'static str, rows: impl IntoIterator<Item = Row>) -> Html {
    html! { <details class="more"><summary>{ title }</summary>{ table(rows, &mut Words::in_button()) }</details> }
}

fn table(rows: impl IntoIterator<Item = Row>, words: &mut Words) -> Html {
    let row =
        |(name, text): Row| html! { <div><dt>{ name }</dt><dd>{ words.html(text) }</dd></div> };
    html! { <dl class="facts">{ for rows.into_iter().map(row) }</dl> }
}
