//! What a person is told about a script that is wrong.

use super::super::limits::{MAX_DATA, MAX_ERRORS, MAX_LINE, MAX_SCRIPT_BYTES, MAX_STEPS};
use super::super::{
    EndpointRef, Header, Names, Protocol, ServerRef, Setting, Step, parse, parse_command,
    parse_command_with, parse_line, parse_with, read, read_with_warnings,
};
use crate::ids::ServerId;
use crate::sim;

/// All errors of a script, as they are shown.
fn errors(text: &str) -> String {
    parse(text).unwrap_err().to_string()
}

/// Every protocol that there is, as an error lists them.
fn protocols() -> String {
    Protocol::NAMES.map(|(name, _)| name).join(", ")
}

/// The error of one line of a script with five servers, without its place.
fn problem(line: &str) -> String {
    let names = Names {
        servers: Some(5),
        protocol: Some(Protocol::Raft),
        ..Names::default()
    };
    let error = super::super::parse_line_with(line, 1, &names).unwrap_err();
    error.problem.to_string()
}

/// What stands at the place of the error of one line.
fn marked(line: &str) -> String {
    let error = parse_line(line, 1).unwrap_err();
    let from = line.chars().skip(error.column as usize - 1);
    from.take(error.width as usize).collect()
}

#[test]
fn all_errors_are_reported_at_once_in_order_with_line_and_column() {
    let text = "quorumscope 1\nservers 5\n\n\
        crash S9\n\
        at 120ms crash S1   # this one is fine\n\
        carsh S1\n\
        \tcut S1 ->\n\
        say \"ä\" \"b\"\n\
        at 100ms crash S2\n\
        client A create /app \"unfinished\n";
    assert_eq!(
        errors(text),
        "line 4, column 7: expected a server (S1 to S5) or \"leader\", found \"S9\"\n\
         line 6, column 1: unknown command \"carsh\"; did you mean \"crash\"?\n\
         line 7, column 11: expected a server (S1 to S5), \"leader\" or a client (A to Z), \
         found the end of the line\n\
         line 8, column 9: expected the end of the line, found the text \"b\"\n\
         line 9, column 4: times must not decrease: 100ms after 120ms\n\
         line 10, column 22: this text lacks its closing quote"
    );
}

#[test]
fn a_script_that_does_not_say_its_version_is_of_version_1() {
    let said = "quorumscope 1\nservers 3\n\ncrash S1\n";
    let unsaid = "# a comment\nservers 3\n\ncrash S1\n";
    assert_eq!(parse(unsaid), parse(said));
    assert_eq!(parse("crash S1\n").unwrap().header, Header::default());
    for nothing in ["", "# only a comment\n\n"] {
        assert_eq!(parse(nothing), parse("quorumscope 1\n"));
    }
    assert_eq!(
        errors("# a comment\nservers 3\ncrash S4\n"),
        "line 3, column 7: expected a server (S1 to S3) or \"leader\", found \"S4\""
    );
}

#[test]
fn the_version_stands_on_the_first_line_and_an_unknown_one_is_refused_alone() {
    assert_eq!(
        errors("\nservers 3\nquorumscope 1\n"),
        "line 3, column 1: \"quorumscope 1\" must be the first line"
    );
    assert_eq!(
        errors("quorumscope 2\nfuture words\n"),
        "line 1, column 13: this script has format 2; this release reads format 1"
    );
    assert!(parse("\u{feff}# before\n\n  quorumscope 1").is_ok());
    assert!(parse("quorumscope 1\r\n\r\ncrash S1\r\n").is_ok());
}

#[test]
fn a_protocol_that_this_release_lacks_is_named_with_those_it_has() {
    assert_eq!(
        errors("quorumscope 1\nprotocol paxos\n"),
        format!(
            "line 2, column 10: unknown protocol \"paxos\". The protocols are {}",
            protocols()
        )
    );
    assert!(errors("quorumscope 1\nprotocol\n").contains("expected \"raft\", \"zab\""));
}

#[test]
fn header_lines_stand_once_and_before_the_steps() {
    assert_eq!(
        errors(
            "quorumscope 1\nseed 1\nseed 2\nset tick 1ms\nset loss 1%\nset tick 2ms\n\
             off a\noff b\noff a\nquorumscope 1\ncrash S1\nservers 3\n"
        ),
        "line 3, column 1: \"seed\" is already given on line 2\n\
         line 6, column 1: \"set tick\" is already given on line 4\n\
         line 9, column 1: \"off a\" is already given on line 7\n\
         line 10, column 1: \"quorumscope\" is already given on line 1\n\
         line 12, column 1: \"servers\" belongs in the header of a script, before its first step"
    );
    assert!(problem("seed 4").starts_with("\"seed\" belongs in the header"));
}

#[test]
fn a_wrong_number_of_servers_is_told_once_and_not_again_at_every_server() {
    assert_eq!(
        errors("quorumscope 1\nservers 100\ncrash S80\n"),
        "line 2, column 9: the number of servers must be from 1 to 99, found 100"
    );
}

#[test]
fn a_slip_in_the_header_is_explained_there_and_calls_nothing_else_wrong() {
    assert_eq!(
        errors("sevrers 7\nseed 4\nset hartbeat 20ms\n\ncrash S7\nset tick 2s\n"),
        "line 1, column 1: unknown command \"sevrers\"; did you mean \"servers\"?\n\
         line 3, column 5: unexpected \"hartbeat\"; did you mean \"heartbeat\"?\n\
         line 6, column 1: \"set\" belongs in the header of a script, before its first step"
    );
    let known = Setting::all(&sim::Settings::default()).into_iter();
    let known = known.filter(|setting| setting.known().under(Protocol::Raft));
    let known: Vec<_> = known.map(|it| format!("{:?}", it.name())).collect();
    let (last, others) = known.split_last().unwrap();
    let known = format!("{} or {last}", others.join(", "));
    assert_eq!(
        errors("set foo 1"),
        format!("line 1, column 5: expected {known}, found \"foo\"")
    );
    assert_eq!(
        errors(
            "protocol zbb\nset sync-limit 4\noff accept_epoch_once\n\nuntil S1 looking\ncrash S9\n"
        ),
        format!(
            "line 1, column 10: unknown protocol \"zbb\"; did you mean \"zab\"? The protocols are {}\n\
         line 6, column 7: expected a server (S1 to S5) or \"leader\", found \"S9\"",
            protocols()
        )
    );
}

#[test]
fn data_that_are_nearly_a_flag_are_pointed_out_and_quotes_make_them_data() {
    assert!(problem("client A set /app verison 3").contains("did you mean \"version\"?"));
    for line in [
        "client A create /app \"ephemral\"",
        "client A create /app all",
        "client A set /app session",
        "client A set /app -5",
    ] {
        assert_eq!(read_with_warnings(line, None).unwrap().2, [], "{line}");
    }
}

#[test]
fn settings_that_cannot_work_together_are_told_at_their_line_and_hide_nothing() {
    let text = "protocol zab\nset observers 5\nset storage 2ms\ncrash S9\n";
    let errors = read(text).unwrap_err().errors;
    let lines: Vec<u32> = errors.iter().map(|error| error.line).collect();
    assert_eq!(lines, [2, 4]);
    let shorter = "set heartbeat 400ms\nset election-timeout 500ms..900ms\nset tick 200ms\nset session-timeout 3s\n";
    assert_eq!(read_with_warnings(shorter, None).unwrap().2, []);
}

#[test]
fn a_rule_that_there_is_not_hides_no_other_mistake_and_is_hidden_by_none() {
    let errors = read("off up_to_date_voet\nuntil leadr\n")
        .unwrap_err()
        .errors;
    let lines: Vec<u32> = errors.iter().map(|error| error.line).collect();
    assert_eq!(lines, [1, 2]);
}

#[test]
fn a_message_about_a_range_names_the_range_that_holds_there() {
    for (line, range) in [
        ("set heartbeat 9999999s", "from 1ms to 60s"),
        ("set latency 1ms..9999999s", "from 1us to 60s"),
        ("link S1 S2 latency 1ms..9999999s", "from 1us to 2592000s"),
        ("clock S1 +9999999s", "from -3600s to +3600s"),
        (
            "at 9999999s crash S1",
            "a time must be from 0ms to 2592000s",
        ),
        ("wait 9999999s", "a wait must be from 0ms to 2592000s"),
    ] {
        let error = errors(&format!("{line}\n"));
        assert!(error.contains(range), "{line}: {error}");
    }
}

#[test]
fn nothing_follows_the_end_and_it_does_not_go_back() {
    assert_eq!(
        errors("quorumscope 1\nat 2s crash S1\nend 1s\nend 3s\n\n# fine\nsay \"x\"\nbogus\n"),
        "line 3, column 5: times must not decrease: 1s after 2s\n\
         line 7, column 1: the script ended on line 4\n\
         line 8, column 1: the script ended on line 4"
    );
}

#[test]
fn rules_are_checked_where_they_are_known() {
    let text = "quorumscope 1\noff up_to_date_votes\n";
    assert!(parse(text).is_ok());
    let names = Names {
        rules: Some(Protocol::Raft),
        ..Names::default()
    };
    let error = parse_with(text, &names).unwrap_err().to_string();
    assert_eq!(
        error,
        "line 2, column 5: unexpected \"up_to_date_votes\"; did you mean \"up_to_date_vote\"?"
    );
}

#[test]
fn an_error_says_everything_that_could_stand_there() {
    for (line, told) in [
        (
            "crash",
            "expected a server (S1 to S5) or \"leader\", found the end of the line",
        ),
        (
            "crash s1",
            "unexpected \"s1\"; did you mean \"S1\"? Expected a server (S1 to S5) or \"leader\"",
        ),
        (
            "crash S01",
            "expected a server (S1 to S5) or \"leader\", found \"S01\"",
        ),
        (
            "crash S1 kep 2",
            "unexpected \"kep\"; did you mean \"keep\"? Expected \"keep\" or the end of the line",
        ),
        (
            "crash S1 keep -1",
            "expected a number of writes, found \"-1\"",
        ),
        (
            "expect client A answered NONODES",
            "unexpected \"NONODES\"; did you mean \"NONODE\"? Expected \"ok\" or the name of an error such as NONODE",
        ),
        ("hold 42", "expected a message such as m42, found \"42\""),
        ("client AA", "expected a client (A to Z), found \"AA\""),
        (
            "client A create /c container sequential",
            "expected \"acl\" or the end of the line, found \"sequential\"",
        ),
        (
            "client A multi [ get /a ]",
            "unexpected \"get\"; did you mean \"set\"? Expected \"]\", \"create\", \"set\", \"delete\" or \"check\"",
        ),
        (
            "client A setacl /a world:anyone:x",
            "expected an access control list such as world:anyone:r, found \"world:anyone:x\"",
        ),
        (
            "client A get app",
            "expected a path such as /app, found \"app\"",
        ),
        (
            "client A set /app 'a,b",
            "expected \"version\", data such as \"hello\" or the end of the line, found \"'a,b\"",
        ),
        (
            "client A set /a x version -1",
            "expected a version, found \"-1\"",
        ),
        (
            "wait 10",
            "expected a duration such as 10ms, 1.5s or 700us, found \"10\"",
        ),
        (
            "wait 1min",
            "expected a duration such as 10ms, 1.5s or 700us, found \"1min\"",
        ),
        (
            "say hello",
            "expected a text in double quotes, found \"hello\"",
        ),
        (
            "disk S1 slow",
            "expected a duration such as 10ms, 1.5s or 700us, \"bandwidth\", \"full\" or \"ok\", found \"slow\"",
        ),
        (
            "clock S1 20ms",
            "expected an offset such as +20ms or -20ms or \"drift\", found \"20ms\"",
        ),
        (
            "partition S1 S2",
            "expected a server (S1 to S5), \"leader\", a client (A to Z) or \"|\", found the end of the line",
        ),
        (
            "expect S1",
            "expected \"leader\", \"follower\", \"precandidate\", \"candidate\", \"up\", \"crashed\", \"paused\", \"serving\", \"voter\", \"learner\", \"joint\", \"term\", \"committed\", \"applied\", \"log\", \"snapshot\", \"entry\" or \"voted\", found the end of the line",
        ),
        (
            "ask \"?\" choice \"a\" if leader",
            "expected \"leader\", \"follower\", \"precandidate\", \"candidate\", \"up\", \"crashed\", \"paused\", \"serving\", \"voter\", \"learner\", \"joint\", \"term\", \"committed\", \"applied\", \"log\", \"snapshot\", \"entry\", \"voted\", \"and\", \"or\" or \"choice\", found the end of the line",
        ),
        ("at 1s say \"x\"", "expected a command, found \"say\""),
        (
            "end 1s digest 0123",
            "expected a digest of 16 hexadecimal digits, found \"0123\"",
        ),
        ("-> S1", "expected a command, found \"->\""),
    ] {
        assert_eq!(problem(line), told, "{line}");
    }
}

#[test]
fn what_no_cluster_can_do_is_refused_at_the_word_that_makes_it_so() {
    for (line, told, at) in [
        (
            "cut S1 S1",
            "a link needs two different ends; S1 is named twice",
            "S1",
        ),
        (
            "link S2 -> S2 loss 5%",
            "a link needs two different ends; S2 is named twice",
            "S2",
        ),
        ("cut A B", "clients have no links to each other", "B"),
        (
            "partition S1 S2 | S3 S1 S4",
            "S1 is in the partition twice",
            "S1",
        ),
        ("partition A | A", "A is in the partition twice", "A"),
    ] {
        assert_eq!(problem(line), told, "{line}");
        assert_eq!(marked(line), at, "{line}");
    }
    let error = parse_line("partition S1 S2 | S3 S1 S4", 1).unwrap_err();
    assert_eq!(error.column, 22);
}

#[test]
fn columns_and_widths_count_characters() {
    for (line, wrong) in [
        ("say \"äöü\" wörter", "wörter"),
        ("  explode S1", "explode"),
        ("say \"ä\\q\"", "\\q"),
        ("say \"ä", "\"ä"),
        ("crash", ""),
    ] {
        assert_eq!(marked(line), wrong, "{line}");
    }
}

#[test]
fn what_was_found_is_shown_short_and_on_one_line() {
    let long = "x".repeat(100);
    assert!(problem(&long).ends_with(&format!("found \"{}…\"", "x".repeat(40))));
    assert!(problem("crash \"a\\nb\"").ends_with("found the text \"a\u{fffd}b\""));
}

#[test]
fn every_limit_is_stated() {
    let data = "x".repeat(MAX_DATA);
    assert!(parse_command(&format!("client A set /a {data}")).is_ok());
    let error = problem(&format!("client A set /a {data}y"));
    assert_eq!(error, "the data of a znode can have at most 1048576 bytes");
    let error = problem(&format!("say \"{}\"", "x".repeat(16 * 1024 + 1)));
    assert_eq!(error, "a text can have at most 16384 bytes");
    let error = problem(&format!("#{}", "x".repeat(MAX_LINE)));
    assert_eq!(error, "a line can have at most 2101248 bytes");

    let text = format!("quorumscope 1\n{}", "#\n".repeat(MAX_SCRIPT_BYTES / 2));
    assert_eq!(
        errors(&text),
        "line 1, column 1: a script can have at most 8388608 bytes"
    );
    let text = format!("quorumscope 1\n{}", "pause\n".repeat(MAX_STEPS));
    assert!(parse(&text).is_ok());
    let text = text + "pause\npause\n";
    assert_eq!(
        errors(&text),
        "line 100002, column 1: a script can have at most 100000 steps"
    );

    let choices = " choice \"a\" if leader".repeat(9);
    let question = format!("ask \"?\"{choices}");
    assert!(parse_line(&question, 1).is_ok());
    let error = problem(&(question + " choice \"a\" if leader"));
    assert_eq!(error, "a question can have at most 9 choices");
}

#[test]
fn errors_beyond_the_limit_are_counted() {
    let text = format!("quorumscope 1\n{}", "crash\n".repeat(MAX_ERRORS + 2));
    let errors = parse(&text).unwrap_err();
    assert_eq!((errors.errors.len(), errors.left_out), (MAX_ERRORS, 2));
    assert!(errors.to_string().ends_with("\nand 2 more errors"));
}

#[test]
fn a_console_line_can_be_empty_and_knows_its_servers() {
    assert_eq!(parse_line("  # nothing", 1), Ok(None));
    assert_eq!(parse_line("", 1), Ok(None));
    let names = Names {
        servers: Some(1),
        ..Names::default()
    };
    let error = parse_command_with("crash S2", &names).unwrap_err();
    assert!(error.to_string().contains("(only S1)"));
}

#[test]
fn the_word_pause_is_a_step_or_a_command_as_what_follows_says() {
    let read = |line| parse_line(line, 1).unwrap().unwrap();
    assert_eq!(read("pause"), Step::Pause(None));
    assert_eq!(read("pause \"S1\""), Step::Pause(Some("S1".into())));
    let server = ServerRef::Id(ServerId::new(1));
    let endpoint = EndpointRef::Server(server);
    let command = super::super::Command::Pause { endpoint };
    assert_eq!(read("pause S1"), Step::Command { at: None, command });
}

#[test]
fn what_only_another_protocol_knows_is_refused_where_it_stands() {
    let zab = "quorumscope 1\nprotocol zab\n";
    for (script, error) in [
        (
            format!("{zab}set heartbeat 20ms\n"),
            "line 3, column 5: \"heartbeat\" is not available under this protocol; raft has it",
        ),
        (
            format!("{zab}transfer S1 -> S2\n"),
            "line 3, column 1: \"transfer\" is not available under this protocol; raft has it",
        ),
        (
            format!("{zab}expect S1 term 3\n"),
            "line 3, column 11: \"term\" is not available under this protocol; raft has it",
        ),
        (
            format!("{zab}expect message RequestVote\n"),
            "line 3, column 16: \"RequestVote\" is not available under this protocol; raft has it",
        ),
        (
            "quorumscope 1\nset init-limit 5\n".to_owned(),
            "line 2, column 5: \"init-limit\" is not available under this protocol; zab has it",
        ),
        (
            "quorumscope 1\nexpect S1 looking\n".to_owned(),
            "line 2, column 11: \"looking\" is not available under this protocol; zab has it",
        ),
        (
            "quorumscope 1\nset tick 50ms\nprotocol zab\n".to_owned(),
            "line 3, column 1: \"protocol\" must come before \"set\", \"off\" and \"given\"",
        ),
    ] {
        assert_eq!(parse(&script).unwrap_err().to_string(), error);
    }
    let names = Names {
        protocol: Some(Protocol::Zab),
        ..Names::default()
    };
    let error = parse_command_with("leave joint", &names).unwrap_err();
    assert!(
        error
            .to_string()
            .contains("\"leave\" is not available under this protocol; raft has it")
    );
    let both = format!("{zab}set tick 50ms\nset sync-limit 4\nexpect S1 epoch = 2\n");
    assert!(parse(&both).is_ok());
}

#[test]
fn brackets_and_lasting_conditions_say_where_they_can_stand() {
    let deep = format!("expect {}leader", "( ".repeat(17));
    let told = "a condition can have at most 16 nested brackets";
    assert_eq!(problem(&deep), told);
    assert_eq!(
        problem("expect no leader for 2s"),
        "`for` works only with `until`, as in `until no leader for 2s`"
    );
    let read = |line| parse_line(line, 1).unwrap().unwrap();
    let and_first = read("expect S1 leader or S2 leader and caught up");
    assert_eq!(
        and_first,
        read("expect S1 leader or (S2 leader and caught up)")
    );
    assert_ne!(
        and_first,
        read("expect (S1 leader or S2 leader) and caught up")
    );
}

#[test]
fn a_change_of_the_ensemble_names_servers_by_their_numbers_and_a_version_in_hexadecimal() {
    assert_eq!(
        problem("client A reconfig joining leader"),
        "expected a server (S1 to S5), found \"leader\""
    );
    assert_eq!(
        problem("client A reconfig leaving S1 from x"),
        "expected a version in hexadecimal digits, found \"x\""
    );
    let command = parse_command("client A reconfig joining S4 S5 leaving S1 from 10000000a");
    let written = command.unwrap().to_string();
    assert_eq!(
        written,
        "client A reconfig joining S4 S5 leaving S1 from 10000000a"
    );
}

#[test]
fn an_error_names_the_range_that_the_rest_of_the_header_allows() {
    for (header, range) in [
        ("protocol zab\nset observers 200\nservers 3", "from 0 to 2,"),
        ("servers 200\nprotocol primary-backup", "has 3 servers"),
        ("protocol 2pc\nservers 0", "from 2 to 99,"),
    ] {
        assert!(errors(header).contains(range), "{}", errors(header));
    }
}
