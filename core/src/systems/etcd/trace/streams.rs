//! The watches of a trace.

use std::collections::BTreeMap;

use super::observed::{Observed, Outcome};
use super::step::Args;
use super::{REQUEST_TIMEOUT, Replay, Stop};
use crate::etcd::api::{Notice, WatchResponse};
use crate::etcd::client::{Answer, Client, Observation};
use crate::etcd::language::Operation;
use crate::etcd::{Etcd, client_of};
use crate::ids::{ClientId, ServerId};

/// The watches of one client of the trace at one server. A simulated client holds them.
#[derive(Debug)]
pub(super) struct Stream {
    pub(super) owner: String,
    server: ServerId,
    client: ClientId,
    operations: u64,
    /// How much of the client's journal has been reported.
    reported: u64,
    /// The names of the open watches, by the numbers of the operations that created them.
    watches: BTreeMap<u64, String>,
}

impl Replay {
    /// The place of a client's stream at a server. Opens the stream if there is none.
    fn stream(&mut self, owner: &str, server: ServerId) -> Result<usize, Stop> {
        if let Some(place) = self
            .streams
            .iter()
            .position(|it| it.owner == owner && it.server == server)
        {
            return Ok(place);
        }
        let client = (1..)
            .map_while(ClientId::from_position)
            .find(|id| self.streams.iter().all(|it| it.client != *id))
            .ok_or_else(|| {
                format!(
                    "at most {} connections may have watches",
                    self.streams.len()
                )
            })?;
        self.connect(client, server)?;
        self.streams.push(Stream {
            owner: owner.to_owned(),
            server,
            client,
            operations: 0,
            reported: 0,
            watches: BTreeMap::new(),
        });
        Ok(self.streams.len() - 1)
    }

    /// Gives the client of a stream an operation, and waits until `answer` finds its answer.
    fn ask<T>(
        &mut self,
        place: usize,
        operation: Operation,
        answer: impl Fn(&Client, &Stream) -> Option<T>,
    ) -> Result<T, Stop> {
        let mut stream = self.streams.remove(place);
        stream.operations += 1;
        self.world.submit::<Etcd>(stream.client, operation)?;
        let found = self.wait_for(REQUEST_TIMEOUT, |world| {
            answer(client_of(world, stream.client)?, &stream)
        });
        self.streams.insert(place, stream);
        Ok(found?)
    }

    pub(super) fn watch(
        &mut self,
        owner: &str,
        server: ServerId,
        args: &Args,
    ) -> Result<Outcome, Stop> {
        if args.name.is_empty() {
            return Err("expected the name of the watch in `as`".to_owned().into());
        }
        let (watch, place) = (args.watch()?, self.stream(owner, server)?);
        let first = self.ask(place, Operation::Watch(watch), |client, stream| {
            next_response(client, stream, stream.operations)
        })?;
        if first.notice == Notice::Created {
            let stream = &mut self.streams[place];
            stream.watches.insert(stream.operations, args.name.clone());
        }
        let mut outcome = Outcome::of_watch(&first, &self.leases);
        outcome.watch_id = args.watch_id.map_or(0, |_| first.watch_id);
        Ok(outcome)
    }

    /// Returns whether the server confirmed the end of the watch.
    pub(super) fn cancel(&mut self, name: &str) -> Result<bool, Stop> {
        let mut streams = self.streams.iter_mut().enumerate();
        let (place, number) = streams
            .find_map(|(place, it)| {
                Some((
                    place,
                    it.watches.extract_if(.., |_, it| it == name).next()?.0,
                ))
            })
            .ok_or_else(|| format!("no open watch is called `{name}`"))?;
        let last = self.ask(
            place,
            Operation::CancelWatchNumber(number),
            |client, stream| next_response(client, stream, number),
        )?;
        Ok(matches!(last.notice, Notice::Canceled(_)))
    }

    pub(super) fn progress(&mut self, owner: &str, server: ServerId) -> Result<Outcome, Stop> {
        let place = self.stream(owner, server)?;
        self.ask(place, Operation::Progress, |client, _| {
            match client.last_answer() {
                Some(Ok(Answer::Progress(revision))) if client.running().is_none() => {
                    Some(Outcome::at(*revision))
                }
                _ => None,
            }
        })
    }

    /// Reports what the watches have received, and the streams that have broken.
    pub(super) fn collect(&mut self, seen: &mut Observed) {
        let mut broken = Vec::new();
        for stream in &mut self.streams {
            let journal = client_of(&self.world, stream.client)
                .expect("a stream has a client")
                .journal();
            for observation in journal.since(stream.reported) {
                match observation {
                    Observation::Disconnected => {
                        broken.push(stream.client);
                        break;
                    }
                    Observation::Watched { watch, response }
                        if response.notice != Notice::Created =>
                    {
                        let Some(name) = stream.watches.get(watch) else {
                            continue;
                        };
                        let outcome = Outcome::of_watch(response, &self.leases);
                        seen.watch.entry(name.clone()).or_default().push(outcome);
                        if matches!(response.notice, Notice::Canceled(_)) {
                            stream.watches.remove(watch);
                        }
                    }
                    _ => {}
                }
            }
            stream.reported = journal.len();
        }
        self.close_streams(|it| broken.contains(&it.client), seen);
    }

    pub(super) fn close_streams(
        &mut self,
        is_meant: impl Fn(&Stream) -> bool,
        seen: &mut Observed,
    ) {
        for stream in self.streams.extract_if(.., |it| is_meant(it)) {
            self.world
                .kill_client(stream.client)
                .expect("the client of a stream runs");
            seen.broken.extend(stream.watches.into_values());
        }
    }
}

/// The first response to a watch that has not been reported, apart from progress notices.
fn next_response(client: &Client, stream: &Stream, number: u64) -> Option<WatchResponse> {
    client
        .journal()
        .since(stream.reported)
        .find_map(|it| match it {
            Observation::Watched { watch, response }
                if *watch == number && response.notice != Notice::Progress =>
            {
                Some(response.clone())
            }
            _ => None,
        })
}
