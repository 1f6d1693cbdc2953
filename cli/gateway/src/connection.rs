//! One TCP connection: its buffers, and the requests that wait for their replies.

use std::collections::VecDeque;
use std::io::{ErrorKind, Read, Write};
use std::net::IpAddr;
use std::time::{Duration, Instant};

use mio::net::TcpStream;
use quorumscope_core::ids::ClientId;
use quorumscope_core::zookeeper::frame::ToClient;
use quorumscope_core::zookeeper::{ErrorCode, MAX_FRAME, Reply, Xid, Zxid};

use crate::codec::{self, Encoder, Header, Site};
use crate::ports::Port;
use crate::traffic::{Link, Traffic};

/// No more requests are read while this many replies are due or unsent. So a program that never reads falls silent,
/// and its session expires.
const MAX_BACKLOG: usize = 256;
/// A connection is closed when this many frames wait for the program to read. Only watch events get that far.
const MAX_UNSENT: usize = 50_000;
/// How many bytes are read or encoded at a time.
const CHUNK: usize = 16 * 1024;
/// How long a connection may take for its first frame, and for reading its last.
const PATIENCE: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Phase {
    New,
    /// The handshake is on its way. Later frames wait here, because a server drops them until it has granted the session.
    Connecting,
    Connected,
    /// The last frames are being written.
    Closing,
}

/// What the encoder needs to know of a request.
#[derive(Clone, Copy, Default)]
pub(crate) struct Asked {
    pub(crate) header: Header,
    pub(crate) is_config: bool,
    /// The server's newest zxid when the request was read.
    pub(crate) zxid: Zxid,
    pub(crate) read_at: Option<Instant>,
}

pub(crate) struct Connection {
    stream: TcpStream,
    host: IpAddr,
    pub(crate) port: Port,
    /// Whether the handshake ended with the read-only flag. Only then does its answer.
    pub(crate) has_read_only_flag: bool,
    pub(crate) program: Option<ClientId>,
    pub(crate) phase: Phase,
    phase_since: Instant,
    /// Whether a read may find bytes. The poller reports only changes.
    pub(crate) is_readable: bool,
    /// Whether the program will send no more.
    pub(crate) has_ended: bool,
    /// The bytes that have arrived; those before `consumed` are done with.
    input: Vec<u8>,
    consumed: usize,
    /// Requests and pings that the ensemble has not answered, oldest first.
    pub(crate) asked: VecDeque<Asked>,
    /// Frames are encoded only when the socket takes them. Until then they share their data with the tree.
    unsent: VecDeque<(ToClient, Asked)>,
    output: Vec<u8>,
    written: usize,
    seen: Zxid,
    traffic: Traffic,
}

impl Connection {
    pub(crate) fn new(stream: TcpStream, host: IpAddr, port: Port) -> Self {
        Self {
            stream,
            host,
            port,
            has_read_only_flag: true,
            program: None,
            phase: Phase::New,
            phase_since: Instant::now(),
            is_readable: true,
            has_ended: false,
            input: Vec::new(),
            consumed: 0,
            asked: VecDeque::new(),
            unsent: VecDeque::new(),
            output: Vec::new(),
            written: 0,
            seen: Zxid::ZERO,
            traffic: Traffic::default(),
        }
    }

    /// Reads what has arrived, up to the size of the largest frame.
    pub(crate) fn fill(&mut self) {
        while self.is_readable && self.unread().len() < MAX_FRAME + 4 {
            self.input.drain(..std::mem::take(&mut self.consumed));
            let mut chunk = [0; CHUNK];
            match self.stream.read(&mut chunk) {
                Ok(count @ 1..) => self.input.extend_from_slice(&chunk[..count]),
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) if error.kind() == ErrorKind::WouldBlock => self.is_readable = false,
                Ok(0) | Err(_) => (self.is_readable, self.has_ended) = (false, true),
            }
        }
    }

    /// The connection as `stat` lists it, if a program has it.
    pub(crate) fn link(&self) -> Option<Link> {
        Some(Link {
            address: self.program.and(self.stream.peer_addr().ok())?,
            queued: self.asked.len(),
            traffic: self.traffic,
        })
    }

    pub(crate) fn unread(&self) -> &[u8] {
        &self.input[self.consumed..]
    }

    pub(crate) fn consume(&mut self, bytes: usize) {
        self.traffic.received += 1;
        self.consumed += bytes;
        if self.consumed == self.input.len() {
            self.consumed = 0;
            self.input.clear();
            self.input.shrink_to(CHUNK);
        }
    }

    pub(crate) fn takes_frames(&self) -> bool {
        matches!(self.phase, Phase::New | Phase::Connected)
            && self.asked.len() + self.unsent.len() < MAX_BACKLOG
    }

    /// Whether a frame could be taken now, which the poller would not report. Replies wake a connection anyway.
    pub(crate) fn has_work(&self) -> bool {
        let has_frame = !matches!(codec::frame(self.unread()), Ok(None));
        self.takes_frames() && self.asked.is_empty() && has_frame
            || self.is_readable && self.unread().len() < MAX_FRAME + 4
    }

    /// A frame has arrived from the ensemble.
    pub(crate) fn deliver(&mut self, frame: ToClient) {
        let mut asked = Asked::default();
        match frame {
            ToClient::Connected { .. } if self.phase == Phase::Connecting => {
                self.phase = Phase::Connected;
            }
            ToClient::Reply { .. } | ToClient::Pong => {
                asked = self.asked.pop_front().unwrap_or_default();
            }
            _ => {}
        }
        self.unsent.push_back((frame, asked));
    }

    /// Answers a request that does not reach the ensemble. All earlier requests must have been answered.
    pub(crate) fn answer(&mut self, asked: Asked, reply: Reply) {
        if reply == Err(ErrorCode::Unimplemented) {
            self.close();
        }
        let (xid, zxid) = (Xid::ZERO, self.seen);
        self.unsent
            .push_back((ToClient::Reply { xid, zxid, reply }, asked));
    }

    pub(crate) fn close_with(&mut self, text: &str) {
        self.output.extend_from_slice(text.as_bytes());
        self.close();
    }

    /// Takes no more frames. The socket closes once the waiting frames are written.
    pub(crate) fn close(&mut self) {
        if self.phase != Phase::Closing {
            (self.phase, self.phase_since) = (Phase::Closing, Instant::now());
        }
    }

    /// Writes as much as the socket takes. Returns whether the connection lives on.
    pub(crate) fn flush(&mut self, site: &Site) -> bool {
        loop {
            if self.written == self.output.len() {
                self.encode(site);
            }
            if self.output.is_empty() {
                return self.phase != Phase::Closing;
            }
            match self.stream.write(&self.output[self.written..]) {
                Ok(count @ 1..) => self.written += count,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) if error.kind() == ErrorKind::WouldBlock => {
                    return self.unsent.len() < MAX_UNSENT;
                }
                Ok(0) | Err(_) => return false,
            }
        }
    }

    fn encode(&mut self, site: &Site) {
        self.written = 0;
        self.output.clear();
        self.output.shrink_to(2 * CHUNK);
        while self.output.len() < CHUNK
            && let Some((frame, asked)) = self.unsent.pop_front()
        {
            match frame {
                ToClient::Reply { zxid, .. } => self.seen = self.seen.max(zxid),
                ToClient::Pong => self.seen = self.seen.max(asked.zxid),
                _ => {}
            }
            self.traffic.sent += 1;
            if let Some(read_at) = asked.read_at {
                self.traffic.note_reply(read_at.elapsed());
            }
            let mut encoder = Encoder {
                out: &mut self.output,
                site,
                host: self.host,
                has_read_only_flag: self.has_read_only_flag,
            };
            encoder.frame(&frame, asked.header, asked.is_config, self.seen);
        }
    }

    /// Whether it has waited too long for the program to start or to finish. In between, the session's timeout applies.
    pub(crate) fn is_overdue(&self) -> bool {
        matches!(self.phase, Phase::New | Phase::Closing) && self.phase_since.elapsed() > PATIENCE
    }
}
