//! The tables against the real parser, and conditions against a running cluster.

use super::*;
use crate::etcd::api::{Range, SortOrder, SortTarget};
use crate::script::{self, Command, Names};
use crate::sim::World;
use crate::systems::System;
use crate::time::Duration;

fn names() -> Names {
    Names {
        protocol: Some(System::Etcd.into()),
        ..Names::default()
    }
}

fn parse(line: &str) -> Result<Operation, String> {
    match script::parse_command_with(line, &names()).map_err(|error| error.to_string())? {
        Command::Call { call, .. } => Ok(operation(&call)),
        other => panic!("`{other}` is no operation"),
    }
}

#[test]
fn every_operation_is_printed_as_a_line_that_reads_back() {
    let comparisons = operations::COMPARISONS
        .iter()
        .map(|it| format!("txn if ({})", it.example));
    let examples = OPERATIONS.iter().map(|it| it.example.to_owned());
    for line in examples.chain(comparisons) {
        let read = parse(&line).unwrap();
        assert_eq!(read.to_string(), line.replace("compaction", "compact"));
    }
    for line in [
        "get a c --rev 2 --limit 3 --sort-by MODIFY --order DESCEND --consistency s --keys-only --count-only",
        "get a --from-key --min-mod-rev 1 --max-mod-rev 2 --min-create-rev 3 --max-create-rev 4",
        "put \"a b\" \"\" --lease ffffffffffffffff --prev-kv --fence printer",
        "put a --ignore-value --ignore-lease",
        "watch \"\" --prefix --prev-kv --no-put --no-delete --progress-notify",
        "txn if (version a != 1 --up-to c) else (txn then (del a --prev-kv))",
        "lease keep-alive 7 --once",
        "elect primary --listen",
        "watch cancel",
    ] {
        assert_eq!(parse(line).unwrap().to_string(), line);
    }
}

#[test]
fn lines_of_etcdctl_are_read_as_they_are_typed_in_a_shell() {
    let newest = Range {
        limit: 1,
        sort_target: SortTarget::Create,
        sort_order: SortOrder::Descend,
        ..Range::of(KeyRange::between("/jobs/", "/jobs0"))
    };
    assert_eq!(
        parse("etcdctl get --prefix /jobs/ --sort-by=CREATE --order=DESCEND --limit=1"),
        Ok(Operation::Request(Request::Range(newest)))
    );
    let leased = Put {
        lease: LeaseId(0x694d_7f0a),
        ..Put::new("zoo", "val")
    };
    assert_eq!(
        parse("etcdctl put --lease=694d7f0a zoo 'val'"),
        Ok(Operation::Request(Request::Put(leased)))
    );
    assert_eq!(
        parse("get '' --prefix"),
        Ok(Operation::Request(Request::Range(Range::of(
            KeyRange::all()
        ))))
    );
}

#[test]
fn a_senseless_argument_is_refused_at_its_place() {
    for (line, error) in [
        (
            "put a 1 --lease xyz --prev-kv",
            "column 17: expected a lease id",
        ),
        ("put a", "expected a value or --ignore-value"),
        ("put a --ignore-valeu", "did you mean \"--ignore-value\"?"),
        ("get a b --prefix", "column 9: expected only one of"),
        (
            "del a --prefix --from-key",
            "column 16: expected only one of",
        ),
        ("get 'a b'", "column 5: expected a text in double quotes"),
        ("txn if (mod a = x)", "column 17: expected a whole number"),
        ("txn then (put a 1 --fence printer)", "found \"--fence\""),
        ("elect primary", "expected a proposal or --listen"),
    ] {
        let found = parse(line).unwrap_err();
        assert!(found.contains(error), "{line}: {found}");
    }
}

#[test]
fn a_word_of_zookeeper_is_answered_with_its_equivalent() {
    for (word, equivalent) in EQUIVALENTS {
        let line = match *word {
            "ephemeral" => "client A put /a 1 ephemeral".to_owned(),
            "linearizable" | "watch" => format!("client A get /a {word}"),
            "znode" => "expect znode /a".to_owned(),
            "read" => "read A /a".to_owned(),
            "notified" => "expect client A notified".to_owned(),
            _ => format!("client A {word} /a"),
        };
        let error = script::parse(&format!("protocol etcd\n{line}"))
            .unwrap_err()
            .to_string();
        assert!(error.contains(equivalent), "{line}: {error}");
    }
}

#[test]
fn conditions_tell_what_the_store_and_a_client_have() {
    let header = script::parse("protocol etcd").unwrap().header;
    let mut world = World::new(header.world().unwrap());
    for line in [
        "client B watch jobs/ --prefix",
        "lease grant 60 --id 1f",
        "put jobs/1 red --lease 1f",
        "isolate S3",
        "client A servers S1 S2",
        "client B servers S1 S2",
        "put jobs/2 blue",
        "compact 2",
        "client C servers S1",
        "client C lock printer",
        "client C get a --rev 1",
        "txn if (version jobs/1 = 2) else (get jobs/1)",
    ] {
        script::execute(
            &mut world,
            &script::parse_command_with(line, &names()).unwrap(),
        )
        .unwrap();
        world.run_until(world.now() + Duration::from_secs(1));
    }
    let holds = |condition: &str| {
        let script = script::parse(&format!("protocol etcd\nexpect {condition}")).unwrap();
        let script::Step::Expect(condition) = &script.steps[0].value else {
            panic!("{condition}")
        };
        script::holds(condition, &world)
    };
    for (yes, no) in [
        ("key jobs/1 = red", "key jobs/1 = blue"),
        ("key jobs/2 on S1", "key jobs/2 on S3"),
        ("keys jobs/ = 2", "keys jobs/ > 2"),
        ("revision 3", "revision 5"),
        ("revision <= 2 on S3", "revision < 2 on S3"),
        ("compacted = 2", "compacted != 2"),
        ("lease 1f", "lease 2f"),
        (
            "compare (lease jobs/1 = 1f)",
            "compare (version jobs/1 = 1) (mod jobs/1 = 3)",
        ),
        ("client A answered FAILURE", "client A answered SUCCESS"),
        ("client A answered ok", "client C answered ok"),
        ("client C answered COMPACTED", "client C answered FENCED"),
        ("client A read jobs/1 = red", "client A read jobs/2"),
        ("client C holds printer", "client A holds printer"),
        ("client B events = 2", "client B events >= 3"),
    ] {
        assert_eq!((holds(yes), holds(no)), (true, false), "{yes}, {no}");
    }
}

#[test]
fn the_manual_shows_every_operation_and_condition() {
    let manual = include_str!("../../../../../docs/systems/etcd.md");
    let tables = [
        OPERATIONS,
        operations::COMPARISONS,
        CONDITIONS,
        CLIENT_CONDITIONS,
    ];
    let signatures = tables.into_iter().flatten();
    let words = signatures.flat_map(|it| {
        it.params
            .iter()
            .map(|param| param.name)
            .filter(|name| name.starts_with('-'))
            .chain([it.name])
    });
    let code: Vec<Vec<_>> = (manual.split('`').skip(1).step_by(2))
        .map(|span| span.split([' ', '\n', '(', ')', '[', ']']).collect())
        .collect();
    let is_shown = |name: &str| {
        let name: Vec<_> = name.split(' ').collect();
        (code.iter()).any(|span| span.windows(name.len()).any(|words| words == name))
    };
    let missing: Vec<_> = words.filter(|word| !is_shown(word)).collect();
    assert_eq!(missing, [""; 0]);
}
