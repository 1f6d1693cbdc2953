//! The types of `view.d.ts`, from which the manual makes its tables, declare exactly the fields of the view's JSON.

use std::collections::BTreeSet;

use quorumscope_core::history::Player;
use serde_json::Value;

const DECLARATIONS: &str = include_str!("../../xtask/page/src/view.d.ts");

/// Each type, with a JSON pointer to a value of that type.
const TYPES: [(&str, &str); 10] = [
    ("View", ""),
    ("Server", "/servers/0"),
    ("Zab", "/servers/0/zab"),
    ("Client", "/clients/0"),
    ("Message", "/messages/0"),
    ("Link", "/links/0"),
    ("Znode", "/znodes/0"),
    ("FileServer", "/file_server"),
    ("Scene", "/scene"),
    ("Sentence", "/state/0"),
];

fn declared_fields(name: &str) -> BTreeSet<&'static str> {
    let opening = format!("export type {name} = {{");
    let lines = DECLARATIONS.lines().skip_while(|line| *line != opening);
    let lines = lines.take_while(|line| *line != "};");
    lines
        .filter(|line| line.ends_with(';'))
        .filter_map(|line| line.trim().split(['?', ':']).next())
        .collect()
}

/// A view with a client, a znode and a message in flight.
fn service_view(protocol: &str) -> Value {
    let mut player = Player::open(&format!("protocol {protocol}")).unwrap();
    for line in [
        "until leader",
        "client A create /app",
        "until client A answered ok",
        "client A get /app",
    ] {
        player.run(line).unwrap();
    }
    serde_json::to_value(player.whole_view()).unwrap()
}

#[test]
fn the_types_declare_every_field_of_the_view_and_no_other() {
    let at_start =
        |header| serde_json::to_value(Player::open(header).unwrap().whole_view()).unwrap();
    let mut liar = Player::open("").unwrap();
    liar.run("lie S1 votes").unwrap();
    let (cut, _) = crate::play::play("protocol zab; until leader; isolate leader; wait 100ms");
    let views = [
        serde_json::to_value(cut.whole_view()).unwrap(),
        service_view("raft"),
        service_view("zab"),
        at_start("protocol 2pc"),
        at_start("protocol chord"),
        at_start("set file-server on"),
        serde_json::to_value(liar.whole_view()).unwrap(),
    ];
    for (name, pointer) in TYPES {
        let actual: BTreeSet<_> = (views.iter())
            .filter_map(|view| view.pointer(pointer)?.as_object())
            .flat_map(|object| object.keys().map(String::as_str))
            .collect();
        assert!(!actual.is_empty(), "{name}");
        let mut declared = declared_fields(name);
        // Only a recording of another release has this field.
        declared.remove("diverged");
        assert_eq!(declared, actual, "{name}");
    }
}
