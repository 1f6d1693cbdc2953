//! Files as programs and people leave them.

use crate::run::{Run, judge};
use flate2::{Compression, write::GzEncoder};
use quorumscope_trace::{EventKind, MAX_LINES, Merger, Reader, read};
use serde_json::json;
use std::io::{self, Read, Write};

fn committed() -> Run {
    Run::replicated().apply(0, 2, "é").clone()
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

#[test]
fn every_way_to_save_a_trace_gives_the_same_finding() {
    let mut run = committed();
    let expected = run
        .apply(1, 2, "è")
        .breaks("state_machine_safety", &[10], "é");
    let text = run.text();
    let packed = gzip(text.as_bytes());
    let variants: [Vec<u8>; 9] = [
        text.replace('\n', "\r\n").into(),
        text.replace('\n', "\r").into(),
        format!("\u{feff}{}", text.trim_end()).into(),
        format!("\u{feff}{text}")
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect(),
        text.replace("}\n", ", \"mine\": {\"e\": 1}, \"role\": 7}\n")
            .into(),
        text.replace('\n', " ok\n12:00:01 {3 x} {\"a\":1} {\"b\"}")
            .into(),
        [gzip(&text.as_bytes()[..100]), gzip(&text.as_bytes()[100..])].concat(),
        packed[..packed.len() - 6].to_vec(),
        packed,
    ];
    for variant in variants {
        assert_eq!(judge(variant).unwrap().findings[0].explanation, expected);
    }
}

#[test]
fn the_programs_output_is_skipped_but_counted() {
    for output in [
        "",
        "=== RUN TestX",
        "{1 2 [{3 x}]}",
        "{",
        "[1,2]",
        "7",
        r#"{"t":5,"node":1,"msg":"send"}"#,
        r#"{"e":"timeout"}"#,
        "{'id': 1, 'state': 'leader'}",
        r#"{"t":5,"id":1,"msg":"elected"}"#,
    ] {
        let text = format!("\n{}", committed().apply(1, 2, "y").text())
            .replace('\n', &format!("\n{output}\n"));
        assert_eq!(judge(text).expect(output).findings[0].line, 23);
    }
}

#[test]
fn a_trace_may_end_at_any_byte() {
    let text = committed().text();
    for end in text.match_indices('\n').nth(1).unwrap().0..text.len() {
        for tail in ["", "FAIL\n", "\nFAIL\n"] {
            assert!(
                judge([&text.as_bytes()[..end], tail.as_bytes()].concat())
                    .unwrap()
                    .findings
                    .is_empty()
            );
        }
    }
    assert!(read(&text.as_bytes()[..text.len() - 3]).unwrap().is_cut_off);
}

#[test]
fn an_event_that_lacks_its_end_or_a_byte_of_its_syntax_is_named() {
    let text = committed().text();
    for (place, line) in text.lines().enumerate().take(9).skip(1) {
        let cuts = (2..line.len()).map(|end| line[..end].to_owned());
        let holes = line
            .match_indices(['{', '"', ':'])
            .map(|(hole, _)| [&line[..hole], &line[hole + 1..]].concat());
        for damaged in cuts.chain(holes) {
            assert_eq!(
                judge(text.replace(line, &damaged))
                    .expect_err(&damaged)
                    .line,
                Some(place + 1),
                "{damaged}"
            );
        }
    }
}

#[test]
fn any_piece_of_a_votes_arrival_keeps_the_leader_from_being_accused() {
    let text = committed().text();
    let line = text.lines().nth(4).unwrap();
    for place in 1..line.len() {
        for piece in [
            line[place..].to_owned(),
            format!("12:00 {}", &line[..place]),
            "\0".repeat(place),
        ] {
            match judge(text.replace(line, &piece)) {
                Ok(report) => assert!(report.findings.is_empty() && report.hint.is_some()),
                Err(error) => assert_eq!(error.line, Some(5)),
            }
        }
    }
}

#[test]
fn a_wrong_field_is_named_with_its_line() {
    for (line, name, value, error) in [
        (1, "servers", json!([0, 0]), "\"servers\" must list 1 to 15"),
        (1, "raft_trace", json!(2), "\"raft_trace\" must be 1"),
        (2, "to", json!(3), "\"to\" must be one of the header's"),
        (2, "last", json!([-1, 0]), "\"last\" must be [index, term]"),
        (4, "ok", json!(null), "\"ok\" is missing"),
        (4, "re", json!(99), "This reply has no request"),
        (5, "e", json!("rcv"), "\"e\" must be send"),
        (5, "e", json!(null), "\"e\" is missing"),
        (5, "id", json!(99), "A message arrives, but"),
        (6, "id", json!(2), "The message of line 2 has the same"),
        (
            6,
            "entries",
            json!([[1, 1_u64 << 53], [1, 1]]),
            "\"entries\" must be",
        ),
        (
            6,
            "entries",
            json!([[0, 1]]),
            "This append has an entry of term 0",
        ),
        (8, "re", json!(2), "This reply names the message of line 2"),
        (9, "raft_trace", json!(1), "A second trace begins"),
    ] {
        let mut run = committed();
        run.lines[line - 1][name] = value;
        run.is_refused(&format!("Line {line}: {error}"));
    }
}

#[test]
fn a_finding_survives_later_damage_but_not_signs_of_missing_lines() {
    let mut run = committed();
    run.apply(1, 2, "y");
    assert_eq!(
        judge(run.clone().event(json!({"e": "recv"})).text())
            .unwrap()
            .findings[0]
            .line,
        11
    );
    run.append([0, 1], 1, [0, 0])
        .reply(12, true)
        .is_refused("Line 13: This reply answers the request of line 12");
}

#[test]
fn any_number_in_any_field_gets_a_verdict_in_the_order_of_the_lines() {
    let mut run = committed();
    run.restart(1)
        .vote([1, 2], 2, [2, 1])
        .answer(true)
        .arrive()
        .send("snapshot", [1, 2], 2)
        .with("last", [2, 1])
        .answer(true)
        .arrive();
    let text = run.state(2, 2, [2, 1]).text();
    for (place, _) in text.match_indices(['0', '1', '2']) {
        for number in ["0", "1", "2", "3", "-1", "9007199254740992", "1e300"] {
            let report = judge([&text[..place], number, &text[place + 1..]].concat());
            for finding in report.iter().flat_map(|report| &report.findings) {
                assert_eq!(finding.explanation.steps.last().unwrap().line, finding.line);
            }
        }
    }
}

#[test]
fn commas_in_a_command_or_in_the_programs_output_are_not_limited() {
    let commas = ",0".repeat(1_100_000);
    let mut run = Run::replicated();
    let text = run.apply(0, 2, &format!("\\\"{commas}")).text();
    assert!(judge(format!("{text}{{\"log\":[0{commas}]}}\n")).is_ok());
}

#[test]
fn utf16_is_decoded_as_it_is_read() {
    // A piece of the file ends within some of these surrogate pairs.
    let command = "🦀x".repeat(100_000);
    let text = Run::replicated().apply(0, 2, &command).text();
    let marked = format!("\u{feff}{text}");
    let bytes: Vec<_> = marked.encode_utf16().flat_map(u16::to_be_bytes).collect();
    let mut unread = &bytes[..];
    Reader::new(&mut unread).unwrap().advance(1).unwrap();
    assert!(unread.len() > bytes.len() / 2);
    let last = read(&bytes[..]).unwrap().events.pop().unwrap();
    assert!(matches!(last.kind, EventKind::Apply { value, .. } if *value == command));
}

#[test]
fn utf16_without_a_byte_order_mark_is_refused_by_name() {
    for order in [u16::to_le_bytes, u16::to_be_bytes] {
        let bytes: Vec<_> = committed().text().encode_utf16().flat_map(order).collect();
        let error = read(&bytes[..]).unwrap_err().to_string();
        assert!(
            error.contains("UTF-16 without a byte order mark"),
            "{error}"
        );
    }
}

#[test]
fn a_nul_is_an_error_at_its_line_wherever_it_stands() {
    let text = committed().text();
    let (start, end) = text.split_at(text.match_indices('\n').nth(8).unwrap().0 + 1);
    let utf16 = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for appended in [
        utf16(end),
        utf16(&format!("\u{feff}{end}")),
        gzip(end.as_bytes()),
        format!("\0\0\0{end}").into(),
    ] {
        let error = judge([start.as_bytes(), &appended].concat()).unwrap_err();
        assert_eq!(error.line, Some(10));
        assert!(error.to_string().contains("PowerShell"), "{error}");
    }
}

#[test]
fn the_verdict_counts_the_lines_that_are_left_out() {
    let text = committed().text();
    let trace = read(format!("\n{text} \n").as_bytes()).unwrap();
    assert_eq!(trace.clean_verdict(), "no rule is broken");
    assert_eq!(trace.omissions().count(), 0);
    let wrapped = json!({"log": text.lines().last()});
    let trace = read(format!("{text}{wrapped}\nFAIL\n{{\"t\":9").as_bytes()).unwrap();
    assert_eq!(
        trace.clean_verdict(),
        "the events that were read break no rule, but 3 of 13 lines are left out"
    );
    assert!(
        trace
            .omissions()
            .next()
            .unwrap()
            .contains("the first is line 11")
    );
}

/// Repeats its bytes for ever.
struct Endless(io::Cursor<Vec<u8>>);

impl Read for Endless {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0
            .set_position(self.0.position() % self.0.get_ref().len() as u64);
        self.0.read(buffer)
    }
}

#[test]
#[ignore = "inflates 256 MiB: cargo xtask test --all"]
fn endless_input_meets_a_limit_also_when_it_is_compressed() {
    for (piece, limit) in [
        (" ".repeat(1 << 20), "16 MiB"),
        (" ".repeat(1 << 20) + "x\n", "256 MiB"),
        ("\n".repeat(MAX_LINES / 100), "4 million lines"),
    ] {
        let error = read(Endless(io::Cursor::new(gzip(piece.as_bytes())))).unwrap_err();
        assert!(error.to_string().contains(limit), "{error}");
    }
}

#[test]
fn a_file_whose_events_are_all_skipped_is_refused_with_one_of_them() {
    Run::new().is_refused("No message was read");
    for arrival in [
        r#"{"T":5,"E":"Recv","Id":4}"#,
        "{ t: 5, e: 'recv', id: 4 }",
        "{t=5, e=recv, id=4}",
        "map[e:recv id:4 t:5]",
    ] {
        let error = judge(Run::new().text() + arrival).unwrap_err().to_string();
        assert!(
            error.contains(arrival) && error.contains(r#""e":"send""#),
            "{error}"
        );
    }
}

/// A leader commits entries one by one, and its tracer gives `prev` and `entries` these names.
fn with_keys(appends: u64, [prev, entries]: [&str; 2]) -> String {
    let mut run = Run::new();
    run.vote([0, 1], 1, [0, 0]).answer(true).arrive();
    for index in 0..appends {
        run.send("append", [0, 1], 1)
            .with("commit", index)
            .with(prev, [index, 1]);
        run.with(entries, [[1, 1]]).answer(true).arrive();
    }
    run.text()
}

#[test]
fn a_tracer_that_misnames_an_optional_field_accuses_no_server() {
    for (keys, start) in [
        (["Prev", "entries"], "Line 6: No append has \"prev\""),
        (["prev", "batch"], "Line 6: No append has \"entries\""),
    ] {
        let error = judge(with_keys(2, keys)).unwrap_err().to_string();
        assert!(error.starts_with(start), "{error}");
    }
    let early = with_keys(1, ["prev", "entries"]).replace("\"commit\":0", "\"commit\":1");
    assert_eq!(judge(early).unwrap().findings[0].line, 6);
}

#[test]
fn text_that_may_hide_events_beside_an_event_is_counted() {
    let text = committed().text();
    let (start, last) = text.trim_end().rsplit_once('\n').unwrap();
    let escaped = json!({ "log": last }).to_string();
    let garbled = "≻≴㔺∬≥∺敲癣Ⱒ椢≤㐺";
    for line in [
        format!("{last}{escaped}"),
        format!("{last} {}", last.replace('"', "&quot;")),
        format!("{last}eyJ0Ijo1LCJlIjoicmVjdiJ9"),
        format!("{last}{garbled}"),
        format!("{escaped}{last}"),
        format!("{garbled}{last}"),
    ] {
        let file = format!("{start}\n{line}\n");
        let merged = Merger::new([(String::new(), file.as_bytes())]).unwrap();
        for trace in [read(file.as_bytes()), merged.finish()].map(Result::unwrap) {
            assert_eq!(
                trace.clean_verdict(),
                "the events that were read break no rule, but 1 of 10 lines is left out in whole or in part",
                "{line}"
            );
            assert!(trace.omissions().next().unwrap().starts_with("Line 10"));
        }
    }
    let prefixed = text.replace('\n', "\n12:00:01 [INFO] 5µs ") + "\n";
    let trace = read(prefixed.rsplit_once("12:00").unwrap().0.as_bytes()).unwrap();
    assert_eq!(trace.clean_verdict(), "no rule is broken");
}

#[test]
fn a_gzip_member_that_is_cut_off_at_any_byte_is_counted() {
    let text = committed().text();
    let (start, last) = text.split_at(text.trim_end().rfind('\n').unwrap() + 1);
    let (start, last) = (gzip(start.as_bytes()), gzip(last.as_bytes()));
    for end in 1..=last.len() {
        let file = [&start, &last[..end]].concat();
        let merged = Merger::new([(String::new(), &file[..])]).unwrap();
        for trace in [read(&file[..]), merged.finish()].map(Result::unwrap) {
            assert_eq!(trace.is_cut_off, end < last.len(), "{end}");
            assert_eq!(trace.lines_left_out > 0, trace.is_cut_off, "{end}");
        }
    }
}

#[test]
fn utf8_that_is_appended_to_utf16_is_counted() {
    let text = committed().text();
    let (start, last) = text.split_at(text.trim_end().rfind('\n').unwrap() + 1);
    for order in [u16::to_le_bytes, u16::to_be_bytes] {
        for (start, line) in [(start, 10), (start.trim_end(), 9)] {
            let marked = format!("\u{feff}{start}");
            let utf16 = marked.encode_utf16().flat_map(order);
            let file: Vec<_> = utf16.chain(last.bytes()).collect();
            let verdict = read(&file[..]).unwrap().clean_verdict();
            assert!(
                verdict.contains(&format!("1 of {line} lines is left out")),
                "{verdict}"
            );
        }
    }
}
