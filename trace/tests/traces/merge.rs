//! One file from each process. The tool's tests also merge random runs.

use crate::run::Run;
use quorumscope_trace::{Merger, ReadError, Trace, check};

/// The lines of [`Run::replicated`] that servers 0 and 1 write, and a start of server 2.
const LEADER: &[usize] = &[1, 2, 5, 6, 9];
const FOLLOWER: &[usize] = &[1, 3, 4, 7, 8];
const IDLE: &[usize] = &[1, 11];

/// Merges files with these lines. Each file's clock is an hour behind that of the file before.
fn merge(files: &[&[usize]]) -> Result<Trace, ReadError> {
    let run = Run::replicated().restart(2).clone();
    let texts = (0..).zip(files).map(|(file, numbers)| {
        let mut part = Run { lines: Vec::new() };
        for number in *numbers {
            part.event(run.lines[number - 1].clone())
                .with("t", number + (9 - file) * 3_600_000_000);
        }
        (format!("f{file}"), std::io::Cursor::new(part.text()))
    });
    let trace = Merger::new(texts)?.finish()?;
    assert!(check(&trace)?.findings.is_empty());
    Ok(trace)
}

#[test]
fn messages_order_the_lines_and_set_the_clocks_whichever_files_have_headers() {
    let trace = merge(&[&[1, 2, 5, 1, 6, 9], &FOLLOWER[1..]]).unwrap();
    let places: Vec<_> = (1..=8).map(|line| trace.place(line)).collect();
    assert_eq!(
        places.join(", "),
        "2 of f0, 1 of f1, 2 of f1, 3 of f0, 5 of f0, 3 of f1, 4 of f1, 6 of f0"
    );
    assert!(trace.events[7].time == 7 && trace.left_out.is_none());
}

#[test]
fn an_unflushed_end_stops_the_merge_and_is_reported() {
    let trace = merge(&[&LEADER[..3], FOLLOWER, IDLE]).unwrap();
    assert_eq!(trace.lines_left_out, 2);
    let note = trace.left_out.unwrap();
    assert!(
        note.contains("2 of 10 lines. It stops at line 4 of f1"),
        "{note}"
    );
}

#[test]
fn files_that_are_not_one_whole_run_are_refused() {
    for (files, start) in [
        ([LEADER, IDLE], "The merge stops at line 3 of f0"),
        ([LEADER, LEADER], "f1: Line 2: The message of line 2 of f0"),
        ([IDLE, IDLE], "f1: Line 2: Server 2 also acts in f0"),
        ([&LEADER[1..], &[]], "f0: Line 1: The header is missing"),
    ] {
        let error = merge(&files).unwrap_err().to_string();
        assert!(error.starts_with(start), "{error}");
    }
}

#[test]
fn a_send_that_is_missing_in_the_middle_of_a_file_is_no_unflushed_end() {
    let error = merge(&[&[1, 2, 5, 9], FOLLOWER, &[1, 11, 7]])
        .unwrap_err()
        .to_string();
    assert!(
        error.starts_with("The merge stops at line 4 of f0"),
        "{error}"
    );
}

#[test]
fn a_line_with_too_many_items_is_refused_with_its_file() {
    let entries = format!("[{}[1,1]]", "[1,1],".repeat(400_000));
    let text = Run::replicated().text().replace("[[1,2]]", &entries);
    let merger = Merger::new([("f0".to_owned(), text.as_bytes())]).unwrap();
    let error = check(&merger.finish().unwrap()).err().unwrap().to_string();
    let start = "f0: Line 6: This line has more than the limit of 1 million items";
    assert!(error.starts_with(start), "{error}");
}
