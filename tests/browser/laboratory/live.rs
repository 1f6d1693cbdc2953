//! The live laboratory, with a program on a real socket.

use std::io::{Read, Write};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::{fs, io, thread};

use quorumscope_core::history::{Player, Replay};
use quorumscope_core::time::Time;
use quorumscope_gateway::control::{Control, Server};
use quorumscope_gateway::{Gateway, Plan};
use quorumscope_tests::browser::Site;

use crate::page::Page;

/// A ZooKeeper client that can only create ephemeral znodes.
struct Program(TcpStream);

impl Program {
    fn connect(gateway: &Gateway) -> Self {
        let mut program = Self(TcpStream::connect(gateway.addresses()[0]).unwrap());
        let timeout = 40_000_u32.to_be_bytes();
        let handshake = [&[0; 12][..], &timeout, &[0; 8], &[0, 0, 0, 16], &[0; 16]];
        program.call(&handshake).unwrap();
        program
    }

    fn create(&mut self, path: &str) -> io::Result<()> {
        let number = u32::to_be_bytes;
        let text = |text: &str| [&number(text.len() as u32), text.as_bytes()].concat();
        let open = [&number(1)[..], &number(31), &text("world"), &text("anyone")].concat();
        self.call(&[
            &number(1),
            &number(1),
            &text(path),
            &text(""),
            &open,
            &number(1),
        ])
    }

    fn call(&mut self, parts: &[&[u8]]) -> io::Result<()> {
        let frame = parts.concat();
        self.0
            .write_all(&[&(frame.len() as u32).to_be_bytes(), &frame[..]].concat())?;
        let mut length = [0; 4];
        self.0.read_exact(&mut length)?;
        self.0
            .read_exact(&mut vec![0; u32::from_be_bytes(length) as usize])
    }
}

/// A cable between the browser and the web server, which a test can pull.
#[derive(Default)]
struct Cable {
    is_pulled: AtomicBool,
    streams: Mutex<Vec<TcpStream>>,
}

impl Cable {
    /// Returns the cable and the address of its near end.
    fn to(host: String) -> (Arc<Self>, String) {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let address = format!("http://{}/", listener.local_addr().unwrap());
        let cable = Arc::<Self>::default();
        let shared = cable.clone();
        thread::spawn(move || {
            for near in listener.incoming().flatten() {
                let mut streams = shared.streams.lock().unwrap();
                if shared.is_pulled.load(Ordering::SeqCst) {
                    continue;
                }
                let far = TcpStream::connect(&host).unwrap();
                for (from, to) in [(&near, &far), (&far, &near)] {
                    let (mut from, mut to) = (from.try_clone().unwrap(), to.try_clone().unwrap());
                    thread::spawn(move || {
                        (io::copy(&mut from, &mut to), to.shutdown(Shutdown::Both))
                    });
                }
                streams.push(near);
            }
        });
        (cable, address)
    }

    fn pull(&self, is_pulled: bool) {
        self.is_pulled.store(is_pulled, Ordering::SeqCst);
        for stream in self.streams.lock().unwrap().drain(..) {
            let _ = stream.shutdown(Shutdown::Both);
        }
    }
}

/// Starts an ensemble and its web server, and returns the server's host.
fn serve(script: &str) -> (Gateway, String) {
    let plan = Plan::read(script, None, false).unwrap();
    let gateway = Gateway::start(plan, Ipv4Addr::LOCALHOST.into(), 0).unwrap();
    let token = Some("test-token".to_owned());
    let control = Control::new(gateway.handle(), gateway.connection_string(), token).unwrap();
    let server = Server::bind(Some(0)).unwrap();
    let host = server.address().split('/').nth(2).unwrap().to_owned();
    let find = |path: &str| Ok(fs::read(Site::built().join(path)).ok());
    thread::spawn(move || server.run(find, Some(control)));
    (gateway, host)
}

/// The browser logs each attempt to connect that fails.
fn assert_only_requests_failed(page: &Page) {
    let errors = page.errors();
    assert!(errors.iter().all(|it| it.contains("/api/")), "{errors:#?}");
}

fn see_request(page: &Page, path: &str) {
    page.wait_until(&format!(
        "$('.one-client .operations')?.textContent.includes('{path}')"
    ));
}

#[test]
fn a_program_is_watched_and_disturbed_while_the_ensemble_runs_on() {
    let page = Page::blank();
    let (gateway, host) = serve("");
    let until = |condition: &str| {
        gateway
            .handle()
            .run(&format!("until {condition} within 30s"))
            .unwrap()
    };
    let (cable, address) = Cable::to(host);
    page.open(&format!("{address}live.html#token=test-token"));
    page.see("quorum-scope[data-live=live]");

    let mut program = Program::connect(&gateway);
    program.create("/first").unwrap();
    see_request(&page, "/first");
    assert_eq!(page.text(".one-client h2"), "Program A");

    // The past stands still, and the ensemble does not.
    page.push("Pause");
    page.see("quorum-scope[data-live=past]");
    let paused_at = page.ask("cluster.time");
    program.create("/second").unwrap();
    page.wait_until("$('quorum-scope').script.includes('/second')");
    assert_eq!(page.ask("cluster.time"), paused_at);
    assert_eq!(page.ask("cluster.holds('znode /second')"), false);
    page.push("Back to live");
    see_request(&page, "/second");

    cable.pull(true);
    page.see("quorum-scope[data-live=lost]");
    program.create("/unseen").unwrap();
    cable.pull(false);
    page.see("quorum-scope[data-live=live]");
    see_request(&page, "/unseen");
    assert_only_requests_failed(&page);

    page.push("Lose a reply");
    page.wait_until("$('quorum-scope').script.includes('lose reply')");
    assert!(program.create("/lost").is_err());
    until("znode /lost");
    page.push("Cut off");
    page.push("Heal its links");
    page.push("Expire its session");
    until("not znode /lost");
    page.context_click("[data-server=S2]");
    page.click(".menu [data-command='crash S2']");
    until("S2 crashed");
    page.see("[data-server=S2][data-up=false]");

    // The page has simulated the very run that the server has recorded.
    page.execute(
        "URL.createObjectURL = blob => (window.saved = blob, '#token=test-token')",
        &[],
    );
    page.push("Save the run");
    let saved = page.eval("await saved.text()");
    let (commands, _) = saved.as_str().unwrap().rsplit_once("end ").unwrap();
    assert!(commands.contains(" isolate A\n") && commands.contains(" heal A\n"));
    assert!(gateway.handle().recording().unwrap().starts_with(commands));
    let mut replay = Player::open(saved.as_str().unwrap()).unwrap();
    replay.advance(replay.script_end().unwrap().since(Time::ZERO));
    assert_eq!(replay.replay(), Some(Replay::Same));
    gateway.handle().stop();
}

#[test]
fn a_program_that_has_left_makes_way_and_a_card_keeps_a_sequence_number() {
    let page = Page::blank();
    let (gateway, host) = serve("");
    page.open(&format!("http://{host}/live.html#token=test-token"));
    let (gone, mut staying) = (Program::connect(&gateway), Program::connect(&gateway));
    staying
        .create("/a-name-that-no-card-has-room-for-0000000042")
        .unwrap();
    drop(gone);
    gateway.handle().run("program A expire").unwrap();
    page.wait_until("$('.one-client[data-state=left]')?.offsetTop > $('.one-client[data-state=connected]')?.offsetTop");
    assert_eq!(
        page.ask("$('.one-client[data-state=left] .faults').children.length"),
        0
    );
    assert!(!page.text(".state").contains("does not know"));
    page.wait_until("$('.elided :last-child').textContent.startsWith('042')");
    gateway.handle().stop();
}

#[test]
fn a_page_with_another_token_shows_no_cluster_and_says_what_to_do() {
    let page = Page::blank();
    let (gateway, host) = serve("");
    page.open(&format!("http://{host}/live.html#token=of-an-earlier-run"));
    page.wait_until("$('#live-notice').textContent.includes('another token')");
    page.wait_until("getComputedStyle($('.room-stage')).visibility === 'hidden'");
    page.eval("location.hash = 'token=test-token'");
    page.see("quorum-scope[data-live=live]");
    assert_only_requests_failed(&page);
    gateway.handle().stop();
}

#[test]
fn the_page_shows_what_a_script_says_and_keeps_its_verdict() {
    let page = Page::blank();
    for (condition, state, notice) in [
        ("znode /a", "passed", "Nothing has failed."),
        (
            "znode /b",
            "failed",
            "Line 4 failed. The script had said: “Is it there?”",
        ),
    ] {
        let (gateway, host) = serve(&format!(
            "say \"Start now.\"\nuntil znode /a\nsay \"Is it there?\"\nexpect {condition}\nend 0s\n"
        ));
        page.open(&format!("http://{host}/live.html#token=test-token"));
        page.wait_until("$('#live-notice').textContent === 'Start now.'");
        // The run may end before the reply is sent.
        let _ = Program::connect(&gateway).create("/a");
        gateway.wait(drop).unwrap();
        page.see(&format!("quorum-scope[data-live={state}]"));
        // The verdict must outlast a whole attempt to connect again.
        page.eval("(plain => { window.attempts = 0; window.fetch = (...request) => (attempts++, plain(...request)); })(fetch)");
        page.wait_until("attempts >= 2");
        let is_safe_shown = page.ask("getComputedStyle($('.lamps')).visibility === 'visible'");
        assert_eq!(is_safe_shown, state == "passed");
        assert!(page.text("#live-notice").starts_with(notice));
        assert_only_requests_failed(&page);
    }
}
