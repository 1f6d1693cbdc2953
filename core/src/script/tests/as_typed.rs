//! Lines as people type them, and lines that run with a warning.

use crate::figure;
use crate::history::{Attempt, Ended, Player};
use crate::script::{Step, parse, parse_line};
use crate::time::{Duration, Time};

#[test]
fn typed_lines_mean_the_same_as_clean_ones() {
    for (typed, clean) in [
        ("wait 200 ms", "wait 200ms"),
        ("wait\u{a0}1.5\u{202f}s", "wait 1.5s"),
        ("at 5 µs disk S1 3 ms", "at 5us disk S1 3ms"),
        (
            "network loss 10 % bandwidth 5 kB/s",
            "network loss 10% bandwidth 5kB/s",
        ),
        ("set latency 10 ms .. 15 ms", "set latency 10ms..15ms"),
        ("set latency 10 ms…15 ms", "set latency 10ms..15ms"),
        ("set latency 10–15 ms", "set latency 10ms..15ms"),
        ("clock S1 −20 ms drift –5 ppm", "clock S1 -20ms drift -5ppm"),
        ("set pre\u{2011}vote on", "set pre-vote on"),
        ("cut S1→S2\ncut S2 —> S3", "cut S1->S2\ncut S2->S3"),
        (
            "until S1 term ≥ 2 within 1 s",
            "until S1 term >= 2 within 1s",
        ),
        (
            "\u{200b}\n\u{feff}# a\nun\u{ad}til leader\u{200e}",
            "\n\nuntil leader",
        ),
        ("say “a – b… # 5 ms” # “c", "say \"a – b… # 5 ms\""),
        (
            "say „a“\nsay «b»\nsay \"c”",
            "say \"a\"\nsay \"b\"\nsay \"c\"",
        ),
        ("say “a “b” \"c\" \\“d\\””", r#"say "a “b” \"c\" \"d\"""#),
        (
            "client A create /a–b “x” ttl 2 s",
            "client A create \"/a–b\" x ttl 2s",
        ),
        (
            "ask “?” choice „a” if leader choice \"b\" if no leader",
            "ask \"?\" choice \"a\" if leader choice \"b\" if no leader",
        ),
    ] {
        assert_eq!(parse(typed), Ok(parse(clean).unwrap()), "{typed}");
    }
}

#[test]
fn data_is_never_normalized() {
    let text = "“a”\u{200d} – 5 ms\u{a0}→";
    let step = parse_line(&format!("\u{200b}say \"{text}\""), 1);
    assert_eq!(step, Ok(Some(Step::Say(text.into()))));
    assert!(parse_line("client A set /a 200 ms", 1).is_err());
}

#[test]
fn errors_name_the_cause_at_the_typed_column() {
    for (line, column, cause) in [
        ("wait 1,5s", 6, "without a comma"),
        ("set loss 0,5 %", 10, "without a comma"),
        ("seed 1,000", 6, "without a comma"),
        ("wait 1 5s", 6, "expected a duration"),
        ("set loss 200 %", 10, "from 0% to 100%"),
        ("\u{200b}\u{200b}cut S1 → S9", 12, "found \"S9\""),
        ("say “open", 5, "lacks its closing quote"),
    ] {
        let error = parse(line).unwrap_err().errors.remove(0);
        assert_eq!(error.column, column, "{line}");
        assert!(error.to_string().contains(cause), "{error}");
    }
}

#[test]
fn attributes_and_starts_of_figures_are_read_as_typed() {
    let attributes = [("storage".to_owned(), "2 ms".to_owned())];
    let source = figure::apply("\u{feff}set\u{200b} storage 5ms", &attributes).unwrap();
    let mut player = Player::open(&source).unwrap();
    assert_eq!(player.world().settings().storage, Duration::from_millis(2));
    figure::reach(&mut player, &source, "\u{200b}until\u{a0}leader").unwrap();
    player.run("expect leader").unwrap();
}

#[test]
fn doubtful_lines_run_with_one_warning() {
    for (text, line, reason) in [
        (
            "set heartbeat 400ms\nset loss 1%",
            1,
            "interval 400ms is not shorter",
        ),
        (
            "set loss 1%\nset storage 200ms",
            2,
            "a vote takes 420ms or more",
        ),
        ("set lease-reads on", 1, "without check-quorum"),
        (
            "set check-quorum on\nset lease-reads on\nset max-drift 100%",
            3,
            "no lease is short enough",
        ),
        (
            "protocol zab\nset finalize-wait 2s",
            2,
            "beyond initLimit of 1s",
        ),
        ("protocol zab\nset storage 2s", 2, "takes 2.02s or more"),
        (
            "protocol zab\nset tick 2ms\nset finalize-wait 1ms",
            2,
            "gives a new leader 20ms",
        ),
        (
            "set client-latency 300ms\nclient A get /\nclient A get /",
            2,
            "Use a longer session timeout",
        ),
        (
            "client A create /app ephemral",
            1,
            "did you mean \"ephemeral\"?",
        ),
        ("client A set /app ephemeral", 1, "not an option"),
        ("client A create /app watch", 1, "not an option"),
        ("client A create /app --ephemeral", 1, "not an option"),
        (
            "client A create /app\u{200b}",
            1,
            "invisible character U+200B",
        ),
    ] {
        let text = format!("{text}\nend 3s");
        let mut player = Player::open(&text).unwrap();
        player.advance(Duration::from_secs(3));
        assert_eq!(player.failures(), [], "{text}");
        // Slow links also get the warning about sessions, which `tests/native/verdicts.rs` checks.
        let mut warnings = player.warnings();
        warnings.retain(|warning| !warning.contains("timely_disconnects"));
        let [warning] = &warnings[..] else {
            panic!("{text}: {:?}", player.warnings());
        };
        assert!(warning.starts_with(&format!("line {line}: ")), "{warning}");
        assert!(warning.contains(reason), "{warning}");
        let mut attempt = Attempt::new(parse(&text).unwrap(), Time::MAX).unwrap();
        assert_eq!(attempt.go_on(u32::MAX), Some(Ended::Held), "{text}");
    }
}

#[test]
fn a_warning_hides_neither_another_warning_nor_an_error() {
    let mut player = Player::open("set heartbeat 400ms\nset storage 200ms\nwait 1s").unwrap();
    for line in [
        "client A set /a watch",
        "client A set /a \"watch\"",
        "client A set /a -5",
    ] {
        player.run(line).unwrap();
    }
    let lines: Vec<_> = player.located_warnings().iter().map(|it| it.line).collect();
    assert_eq!(lines, [1, 2, 0]);
    let error = Player::open("protocol zab\nset finalize-wait 2s\nset observers 5").unwrap_err();
    assert!(
        error
            .to_string()
            .starts_with("line 3, column 1: these settings cannot work: no voter")
    );
}
