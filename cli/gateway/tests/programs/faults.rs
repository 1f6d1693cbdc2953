//! Faults that are aimed at one program.

use crate::wire::{Client, create, get, handshake, set};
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
