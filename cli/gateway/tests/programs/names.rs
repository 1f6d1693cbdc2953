//! Programs with ports of their own.

use std::net::SocketAddr;

use crate::wire::{Client, create, get, handshake};
use crate::{Ensemble, PROTOCOLS, assert_closed, buffer};

#[test]
fn a_program_that_is_cut_off_does_not_escape_with_a_new_session() {
    for protocol in PROTOCOLS {
        let (ensemble, own) = Ensemble::with_ports_for_a(protocol);
        let _stranger = ensemble.connect(1);
        ensemble.run("expect client B connected");
        let first = Client::connect(own[0], None).unwrap();
        ensemble.run("isolate A");
        drop(first);
        ensemble.run("until client A disconnected");
        let mut second = Client::dial(own[1]).unwrap();
        second.send(&handshake(None)).unwrap();
        second.send(&create(1, "/escaped", "", 0)).unwrap();
        ensemble.run("wait 100ms");
        ensemble.run("expect not znode /escaped and not client P27 connected");
        // The stranger, the session that may still come back, and the new one.
        assert_eq!(ensemble.clients(), 3);
        ensemble.finish();
    }
}

#[test]
fn at_the_shared_ports_a_possible_escape_gets_a_warning() {
    let ensemble = Ensemble::start("");
    let first = ensemble.connect(1);
    ensemble.run("isolate A");
    drop(first);
    ensemble.run("until client A disconnected");
    ensemble.connect(2);
    assert!(ensemble.verdict().1[0].starts_with("B opens a session while A is cut off"));
}

#[test]
fn all_sessions_of_a_program_share_its_cuts() {
    let (ensemble, own) = Ensemble::with_ports_for_a("");
    let [mut first, mut second] = [0, 1].map(|n| Client::connect(own[n], None).unwrap());
    first.call(&create(1, "/first", "", 0)).unwrap();
    ensemble.run("isolate A");
    second.send(&create(1, "/second", "", 0)).unwrap();
    ensemble.run("until fired");
    let mut third = Client::dial(own[2]).unwrap();
    third.send(&handshake(None)).unwrap();
    third.send(&create(1, "/third", "", 0)).unwrap();
    ensemble.run("wait 100ms");
    ensemble.run("expect not znode /second and not znode /third");
    ensemble.run("heal A");
    ensemble.run("link A latency 50ms");
    let start = std::time::Instant::now();
    let second = Client::connect(own[1], Some(second.session)).unwrap();
    assert!(start.elapsed().as_millis() >= 100 && second.session != [0; 28]);
    ensemble.finish();
}

#[test]
fn a_program_finds_only_its_own_ports_in_the_configuration() {
    let (ensemble, own) = Ensemble::with_ports_for_a("");
    assert!(
        ensemble
            .refusal("client A open")
            .contains("ports of its own")
    );
    let mut client = Client::connect(own[0], None).unwrap();
    let body = client.call(&get(1, "/zookeeper/config")).unwrap();
    let members = str::from_utf8(buffer(&body)).unwrap().lines();
    let addresses = members.filter_map(|member| member.split_once(';')?.1.parse().ok());
    assert_eq!(addresses.collect::<Vec<SocketAddr>>(), own);
}

#[test]
fn a_fault_for_a_program_reaches_its_only_session_under_any_name() {
    let (ensemble, own) = Ensemble::with_ports_for_a("");
    let [old, mut new] = [0, 1].map(|n| Client::connect(own[n], None).unwrap());
    old.close().unwrap();
    let done = ensemble.0.handle().run("program A lose reply");
    assert_eq!(done.unwrap(), "program P27 lose reply");
    new.send(&create(1, "/a", "", 1)).unwrap();
    assert_closed(&mut new);
    let mut new = Client::connect(own[1], Some(new.session)).unwrap();
    ensemble.run("program A expire");
    assert_closed(&mut new);
    ensemble.run("until not znode /a");
    ensemble.run("expect fired");
    ensemble.finish();
}

#[test]
fn a_partition_meets_a_program_in_its_further_session() {
    let (ensemble, own) = Ensemble::with_ports_for_a("");
    let [old, mut new] = [0, 1].map(|n| Client::connect(own[n], None).unwrap());
    old.close().unwrap();
    ensemble.run("partition A | S1 S2 S3");
    new.send(&create(1, "/a", "", 0)).unwrap();
    ensemble.run("until fired within 2s");
}

#[test]
fn a_session_keeps_its_name_while_it_is_between_connections() {
    let (ensemble, own) = Ensemble::with_ports_for_a("");
    let session = Client::connect(own[0], None).unwrap().session;
    ensemble.run("until client A disconnected");
    let _second = Client::connect(own[0], None).unwrap();
    ensemble.run("expect client A disconnected and client P27 connected");
    let first = Client::connect(own[1], Some(session)).unwrap();
    ensemble.run("expect client A connected");
    first.close().unwrap();
    let _third = Client::connect(own[0], None).unwrap();
    ensemble.run("expect client A connected");
    assert_eq!(ensemble.clients(), 2);
    ensemble.finish();
}

/// A session at A's ports, after an earlier one was left open. Its name is P27.
fn restart_uncleanly(ensemble: &Ensemble, own: &[SocketAddr]) -> Client {
    drop(Client::connect(own[0], None).unwrap());
    ensemble.run("until client A disconnected");
    Client::connect(own[0], None).unwrap()
}

#[test]
fn an_expiry_goes_to_the_session_that_was_connected_last() {
    let (ensemble, own) = Ensemble::with_ports_for_a("");
    let mut client = restart_uncleanly(&ensemble, &own);
    ensemble.run("program A lose reply");
    client.send(&create(1, "/a", "", 1)).unwrap();
    assert_closed(&mut client);
    let done = ensemble.0.handle().run("program A expire");
    assert_eq!(done.unwrap(), "program P27 expire");
    ensemble.run("until not znode /a within 1s");
}

#[test]
fn a_command_about_the_links_of_a_further_session_is_about_its_program() {
    let (ensemble, own) = Ensemble::with_ports_for_a("");
    let mut client = restart_uncleanly(&ensemble, &own);
    for (line, done) in [
        ("link P27 latency 5ms", "link A latency 5ms"),
        ("partition A P27 | S1", "partition A | S1"),
        ("heal P27", "heal A"),
        ("cut P27 S2", "cut A S2"),
        ("isolate P27", "isolate A"),
    ] {
        assert_eq!(ensemble.0.handle().run(line).unwrap(), done);
    }
    client.send(&create(1, "/a", "", 0)).unwrap();
    ensemble.run("wait 100ms");
    ensemble.run("expect not znode /a");
}

#[test]
fn a_recorded_fault_finds_its_program_under_another_name() {
    let meet_faults = |ensemble: &Ensemble, own: &[SocketAddr], mut client: Client| {
        client.send(&create(2, "/b", "", 1)).unwrap();
        assert_closed(&mut client);
        let mut client = Client::connect(own[0], Some(client.session)).unwrap();
        ensemble.run("expect znode /a and znode /b");
        assert_closed(&mut client);
        ensemble.run("until fired within 1s");
    };
    let connect = |ensemble: &Ensemble, own: &[SocketAddr], is_unclean| {
        let mut client = if is_unclean {
            restart_uncleanly(ensemble, own)
        } else {
            Client::connect(own[0], None).unwrap()
        };
        client.call(&create(1, "/a", "", 0)).unwrap();
        client
    };
    for was_unclean in [true, false] {
        let script = "until znode /b\nwait 1s\nprogram A expire";
        let (ensemble, own) = Ensemble::with_ports_for_a(script);
        let client = connect(&ensemble, &own, was_unclean);
        ensemble.run("program A lose reply create");
        meet_faults(&ensemble, &own, client);
        let recording = ensemble.0.handle().recording().unwrap();
        let (again, own) = Ensemble::with_options_for_a(&recording, |options| options.again = true);
        meet_faults(&again, &own, connect(&again, &own, !was_unclean));
        again.finish();
    }
}

#[test]
fn recorded_faults_tell_two_sessions_of_one_program_apart() {
    let write_twice = |ensemble: &Ensemble, own: &[SocketAddr], lines: &[&str]| {
        let [mut first, mut second] = [0, 1].map(|n| Client::connect(own[n], None).unwrap());
        for line in lines {
            ensemble.run(line);
        }
        first.call(&create(1, "/a", "", 0)).unwrap();
        second.send(&create(1, "/b", "", 0)).unwrap();
        assert_closed(&mut second);
        ensemble.run("expect fired");
    };
    let (ensemble, own) = Ensemble::with_ports_for_a("");
    write_twice(&ensemble, &own, &["program P27 lose reply create"]);
    let recording = ensemble.0.handle().recording().unwrap();
    let (again, own) = Ensemble::with_options_for_a(&recording, |options| options.again = true);
    write_twice(&again, &own, &[]);
}
