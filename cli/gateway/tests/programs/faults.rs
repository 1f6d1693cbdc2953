//! Faults that are aimed at one program, and whether they fire.

use quorumscope_core::ids::ClientId;
use quorumscope_core::view::leader_of;

use crate::wire::{Client, create, get, handshake, multi, set};
use crate::{Ensemble, PROTOCOLS, assert_closed, buffer};

#[test]
fn a_program_that_is_cut_off_stays_so_at_every_server_and_the_others_go_on() {
    for protocol in PROTOCOLS {
        let ensemble = Ensemble::start(protocol);
        let (mut first, mut second) = (ensemble.connect(1), ensemble.connect(1));
        first.call(&create(1, "/a", "old", 0)).unwrap();
        ensemble.run("isolate A");
        let mut again = Client::dial(ensemble.address(2)).unwrap();
        again.send(&handshake(Some(first.session))).unwrap();
        again.send(&set(1, "/a", "new")).unwrap();
        assert_closed(&mut first);
        ensemble.run("wait 50ms");
        assert_eq!(buffer(&second.call(&get(1, "/a")).unwrap()), b"old");
        ensemble.run("expect not client A connected");
        ensemble.run("heal A");
        assert_eq!(ensemble.resume(3, &first).session, first.session);
        ensemble.finish();
    }
}

#[test]
fn an_expired_session_loses_its_ephemeral_znode_and_frees_its_name() {
    for protocol in PROTOCOLS {
        let ensemble = Ensemble::start(protocol);
        let (mut first, mut second) = (ensemble.connect(1), ensemble.connect(2));
        first.call(&create(1, "/a", "", 1)).unwrap();
        second.call(&create(1, "/b", "", 1)).unwrap();
        ensemble.run("program A expire");
        assert_closed(&mut first);
        ensemble.run("expect znode /b and not znode /a");
        assert_eq!(ensemble.resume(1, &first).session[..8], [0; 8]);
        ensemble.run("expect client A expired");
        let _third = ensemble.connect(1);
        ensemble.run("expect client A connected");
        ensemble.finish();
    }
}

#[test]
fn a_write_whose_reply_is_lost_has_happened() {
    for protocol in PROTOCOLS {
        let ensemble = Ensemble::start(&format!("{protocol}\nprogram A lose reply create /lock"));
        let mut client = ensemble.connect(1);
        client.call(&create(1, "/other", "", 0)).unwrap();
        client.send(&create(2, "/lock-", "", 2)).unwrap();
        assert_closed(&mut client);
        ensemble.run("expect znode /lock-0000000001 and client A answered CONNECTIONLOSS");
        let repeated = ensemble
            .resume(1, &client)
            .call(&create(2, "/lock-", "", 2));
        assert_eq!(buffer(&repeated.unwrap()), b"/lock-0000000002");
        ensemble.finish();
    }
}

#[test]
fn no_line_speaks_for_a_program() {
    let ensemble = Ensemble::start("");
    let mut client = ensemble.connect(1);
    for line in ["client A create /a", "pause A", "program A ping"] {
        let error = ensemble.0.handle().run(line).unwrap_err().to_string();
        assert!(error.contains("its own"), "{line}: {error}");
    }
    client.call(&create(1, "/a", "", 0)).unwrap();
}

#[test]
fn a_lost_reply_finds_its_operation_in_a_multi() {
    for aim in ["create /lock", "/lock", "multi /lock"] {
        let ensemble = Ensemble::start(&format!("program A lose reply {aim}"));
        let mut client = ensemble.connect(1);
        client.call(&multi(1, &create(0, "/other", "", 0))).unwrap();
        assert!(ensemble.refusal("expect fired").contains("no such reply"));
        client.send(&multi(2, &create(0, "/lock", "", 0))).unwrap();
        assert_closed(&mut client);
        ensemble.run("expect znode /lock");
        ensemble.run("expect fired");
        ensemble.finish();
    }
}

#[test]
fn a_fault_of_the_network_fires_when_it_meets_a_message() {
    for fault in [
        "isolate A",
        "cut A S1",
        "partition A | S1 S2 S3",
        "link A latency 5ms",
        "isolate S2",
        "link S1 S3 latency 5ms",
        "drop all PROPOSAL",
    ] {
        let ensemble = Ensemble::start("set tick 60s");
        let mut client = ensemble.connect(1);
        ensemble.run("wait 20ms");
        ensemble.run(fault);
        let refusal = ensemble.refusal("until fired within 10ms");
        assert!(
            refusal.ends_with("has not fired: it has met no message"),
            "{refusal}"
        );
        client.send(&create(1, "/a", "", 0)).unwrap();
        ensemble.run("until fired");
    }
}

#[test]
fn a_fault_that_misses_fails_only_a_strict_run() {
    // A never connects. B connects and writes after these lines.
    for (lines, why) in [
        ("isolate A", "it has met no message"),
        ("isolate B\nheal B", "it has met no message"),
        ("link B latency 1ms\nlink B normal", "it has met no message"),
        ("drop all PROPOSAL\ndrop none", "it has met no message"),
        ("partition A S2 | S1 S3", "A had no connection during it"),
        ("program B lose reply delete", "B has had no such reply"),
        (
            "program B lose reply\nprogram B lose reply set",
            "a later `lose reply` replaced it",
        ),
        ("at 1000s crash follower", "the run has not reached it"),
    ] {
        for strict in [false, true] {
            let script = format!("set tick 60s\nuntil leader\nwait 20ms\n{lines}");
            let ensemble = Ensemble::start_with(&script, |options| {
                options.strict = strict;
                options.programs.extend(ClientId::from_letter('A'));
            });
            ensemble.run("wait 50ms");
            ensemble.connect(1).call(&create(1, "/a", "", 0)).unwrap();
            let (has_failed, texts) = ensemble.verdict();
            let fault = lines
                .lines()
                .next()
                .unwrap()
                .trim_start_matches("at 1000s ");
            assert_eq!(texts[0], format!("`{fault}` did not fire: {why}"));
            assert_eq!(has_failed, strict, "{lines}");
        }
    }
}

#[test]
fn a_fault_can_be_aimed_at_a_follower() {
    for protocol in PROTOCOLS {
        let ensemble = Ensemble::start(&format!(
            "{protocol}\nuntil leader\npause follower # the first\nexpect fired"
        ));
        let done = ensemble.0.handle().run("crash follower").unwrap();
        assert!(done.starts_with("crash S"), "{done}");
        ensemble.run("expect leader");
        assert_eq!(
            ensemble.refusal("isolate follower"),
            "no follower is running"
        );
        let wrong = ensemble.0.handle().run("crash follower now").unwrap_err();
        assert_eq!(wrong.place(), Some((16, 3)));
        ensemble.finish();
    }
}

#[test]
fn a_strict_run_loses_another_reply_if_the_write_was_refused() {
    let ensemble = Ensemble::start_with("program A lose reply create /locks/", |options| {
        options.strict = true;
    });
    let retry_until_created = |ensemble: &Ensemble| {
        let mut client = ensemble.connect(1);
        let lock = create(1, "/locks/n-", "", 2);
        client.send(&lock).unwrap();
        assert_closed(&mut client);
        assert!(ensemble.refusal("expect fired").contains("NONODE"));
        // The retry must hear NONODE, or the program would never create the parent.
        let mut client = ensemble.resume(1, &client);
        client.send(&lock).unwrap();
        assert_eq!(client.reply().unwrap().error, -101);
        client.send(&create(2, "/locks", "", 0)).unwrap();
        client.send(&lock).unwrap();
        assert_eq!(client.reply().unwrap().error, 0);
        assert_closed(&mut client);
        ensemble.run("expect znode /locks/n-0000000000");
        ensemble.run("expect fired");
    };
    retry_until_created(&ensemble);
    let recording = ensemble.0.handle().recording().unwrap();
    let (_, notices) = ensemble.finish();
    assert!(format!("{notices:?}").contains("the lost reply was /locks/n-0000000000"));

    let again = Ensemble::start_with(&recording, |options| {
        (options.strict, options.again) = (true, true);
    });
    retry_until_created(&again);
    again.finish();
}

#[test]
fn a_strict_run_loses_another_reply_also_in_a_multi() {
    let ensemble = Ensemble::start_with("program A lose reply create /app/", |options| {
        options.strict = true;
    });
    let write = multi(1, &create(0, "/app/x", "", 0));
    let mut client = ensemble.connect(1);
    client.send(&write).unwrap();
    assert_closed(&mut client);
    let mut client = ensemble.resume(1, &client);
    client.call(&create(1, "/app", "", 0)).unwrap();
    client.send(&write).unwrap();
    assert_closed(&mut client);
    ensemble.run("expect fired");
}

#[test]
fn an_expiry_that_is_never_committed_has_not_fired() {
    for protocol in PROTOCOLS {
        let ensemble = Ensemble::start(protocol);
        let client = ensemble.connect(1);
        let done = ensemble.0.handle().run("isolate leader").unwrap();
        ensemble.run("program A expire");
        let refusal = ensemble.refusal("until fired within 500ms");
        assert!(
            refusal.ends_with("`program A expire` has not fired: A's session has not ended"),
            "{refusal}"
        );
        for line in ["crash S1", "crash S2", "crash S3", "heal all"] {
            ensemble.run(line);
        }
        // A new Raft leader knows no session until it has applied its log.
        for server in ["S1", "S2", "S3"]
            .into_iter()
            .filter(|id| !done.ends_with(id))
        {
            ensemble.run(&format!("restart {server}"));
        }
        ensemble.run("until leader");
        ensemble.run("wait 100ms");
        let leader = ensemble.0.handle().inspect(leader_of).unwrap().unwrap();
        let client = ensemble.resume(leader.position() + 1, &client);
        client.close().unwrap();
        let refusal = ensemble.refusal("expect fired");
        assert!(refusal.ends_with("A closed its session first"), "{refusal}");
    }
}

#[test]
fn the_closing_of_a_socket_is_no_message() {
    for fault in ["isolate A", "link A latency 5ms"] {
        let ensemble = Ensemble::start("");
        let client = ensemble.connect(1);
        ensemble.run(fault);
        drop(client);
        ensemble.run("until client A disconnected");
        assert!(
            ensemble
                .refusal("until fired within 50ms")
                .ends_with("it has met no message")
        );
    }
}

#[test]
fn fired_in_a_larger_condition_is_refused_with_its_two_forms() {
    let ensemble = Ensemble::start("");
    for line in [
        "expect not fired",
        "until fired for 1s",
        "until leader and fired",
    ] {
        let in_script = quorumscope_gateway::Plan::read(line, None, true).unwrap_err();
        for error in [ensemble.refusal(line), in_script.to_string()] {
            assert!(error.contains("`fired` stands alone"), "{error}");
        }
    }
}

#[test]
fn a_client_of_an_earlier_run_is_told_that_its_session_has_expired() {
    for protocol in PROTOCOLS {
        let earlier = Ensemble::start(protocol);
        let old = earlier.connect(1);
        earlier.finish();
        let ensemble = Ensemble::start(protocol);
        let mut new = ensemble.connect(1);
        assert_eq!(
            old.session[..8],
            new.session[..8],
            "both runs give out the same id"
        );
        assert_eq!(ensemble.resume(2, &old).session[..8], [0; 8]);
        new.call(&create(1, "/lock", "", 1)).unwrap();
        assert_eq!(ensemble.resume(3, &new).session, new.session);
        ensemble.finish();
    }
}

#[test]
fn a_socket_that_was_opened_during_a_cut_does_not_stay_silent_after_the_heal() {
    for protocol in PROTOCOLS {
        let (ensemble, own) = Ensemble::with_ports_for_a(protocol);
        ensemble.run("isolate A");
        let mut program = Client::dial(own[0]).unwrap();
        program.send(&handshake(None)).unwrap();
        while ensemble.clients() == 0 {
            std::thread::yield_now();
        }
        ensemble.run("heal A");
        let welcome = program.frame().unwrap();
        assert_ne!(welcome[8..16], [0; 8], "the handshake opens a session");
        ensemble.finish();
    }
}
