use crate::history::Player;
use crate::script::parse;
use crate::view::{HistoryView, Judgement, Scope};

fn history(settings: &str, lines: &str) -> HistoryView {
    let mut player = Player::open(&format!(
        "protocol quorum-store\n{}",
        settings.replace("; ", "\n")
    ))
    .unwrap();
    player.run("client A open S1").unwrap();
    player.run("client B open S3").unwrap();
    for line in lines.split("; ") {
        player.run(line).unwrap();
        player.run("until client A idle and client B idle").unwrap();
    }
    player.history_view(&player.view(&Scope::default()))
}

const SPLIT: &str = "client A put cart milk; until converged; client B get cart; partition S1 S2 A | S3 S4 S5 B; \
    client B put cart eggs; client A get cart";

#[test]
fn the_verdict_on_a_read_in_the_minority_follows_the_settings() {
    for (settings, judgement, reason) in [
        ("", Judgement::Unknown, "no answer"),
        (
            "set read-quorum 1; set write-quorum 1",
            Judgement::Stale,
            "R + W is not above N",
        ),
        ("set sloppy on", Judgement::Stale, "sloppy"),
    ] {
        let read = history(settings, SPLIT).operations.pop().unwrap();
        assert_eq!(read.judgement, judgement, "{settings}");
        assert!(read.why.contains(reason), "{}", read.why);
    }
}

#[test]
fn a_fast_clock_makes_a_read_stale_although_the_quorums_meet() {
    let lines = "clock S1 +1s; client A put cart milk; client B put cart eggs; client B get cart";
    let read = history("set last-writer-wins on", lines)
        .operations
        .pop()
        .unwrap();
    assert_eq!((read.judgement, read.misses), (Judgement::Stale, Some(1)));
    let read = history("set last-writer-wins on", &lines.replace("+1s", "+0ms"))
        .operations
        .pop()
        .unwrap();
    assert_eq!(
        (read.judgement, read.result.as_deref()),
        (Judgement::Linearizable, Some("\"eggs\""))
    );
}

#[test]
fn a_history_with_several_versions_is_not_called_linearizable() {
    let view = history(
        "",
        "client A put cart milk; client B put cart eggs; client B get cart",
    );
    let line: String = view.state.iter().map(ToString::to_string).collect();
    assert!(
        line.contains("not linearizable, because a read returned several versions"),
        "{line}"
    );
}

#[test]
fn a_quorum_above_its_limit_is_refused_on_its_line() {
    for (header, line, words) in [
        (
            "seed 2\nset read-quorum 4",
            3,
            "read-quorum is 4, but it cannot be above replicas, which is 3",
        ),
        ("set replicas 1\nset read-quorum 1", 2, "write-quorum is 2"),
        (
            "servers 3\nset replicas 4",
            3,
            "replicas is 4, but it cannot be above servers, which is 3",
        ),
    ] {
        let error = Player::open(&format!("protocol quorum-store\n{header}\n"))
            .err()
            .unwrap()
            .errors
            .remove(0);
        assert_eq!(error.line, line, "{error}");
        assert!(error.to_string().contains(words), "{error}");
    }
}

#[test]
fn a_setting_of_a_service_reads_back_and_belongs_to_that_service() {
    let script = parse("protocol quorum-store\nset sloppy on\nset anti-entropy 250ms\n").unwrap();
    assert_eq!(parse(&script.to_string()).unwrap().header, script.header);
    let error = parse("set sloppy on\n").unwrap_err().to_string();
    assert!(
        error.contains("not available under this protocol; quorum-store has it"),
        "{error}"
    );
}

#[test]
fn the_board_shows_the_time_that_lets_the_last_writer_win() {
    let mut player = Player::open("protocol quorum-store\nset last-writer-wins on\n").unwrap();
    for line in [
        "clock S1 +5s",
        "client A open S1",
        "client A put cart milk",
        "wait 1s",
    ] {
        player.run(line).unwrap();
    }
    let copy = &super::picture::board(player.world())[0].rows[1][1].text;
    assert!(copy.starts_with("\"milk\" at 50"), "{copy}");
}
