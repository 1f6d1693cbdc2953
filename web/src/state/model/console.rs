//! Lines that are typed into the console, and the answers that it prints for them as `zkCli.sh` does.

use std::collections::BTreeMap;

use quorumscope_core::client::{Client, Walk};
use quorumscope_core::ids::ClientId;
use quorumscope_core::script::{self, ClientAction, Command, Names};
use quorumscope_core::sim::ClientNode;
use quorumscope_core::time::Time;
use quorumscope_core::zookeeper::Request;

use super::{Exchange, Model};
use crate::state::zkcli;

/// What the console remembers between lines.
#[derive(Default)]
pub(super) struct Console {
    /// The client that runs lines without `client`, if it is not A.
    client: Option<ClientId>,
    awaited: Vec<Awaited>,
    /// For each client that the console has used: when the last watch event came that was printed.
    heard: BTreeMap<ClientId, (Time, u64)>,
    /// Whether time runs only until the answers have come.
    pub(super) pauses_after_answers: bool,
    /// Whether the reader has typed `printwatches off`.
    pub(super) hides_events: bool,
}

/// A line whose answer has not come yet.
struct Awaited {
    /// Its place in the transcript.
    place: usize,
    client: ClientId,
    asked: Asked,
    since: Time,
    /// The number of the client's last operation or walk before the line.
    after: u64,
    /// The words of the line that begin with a dash.
    options: Vec<String>,
}

/// What a line waits for.
enum Asked {
    Request(Request),
    Listing,
    Deletion,
}

impl Console {
    /// The oldest line has left the transcript.
    pub(super) fn scroll(&mut self) {
        self.awaited.retain(|it| it.place > 0);
        self.awaited.iter_mut().for_each(|it| it.place -= 1);
    }
}

impl Awaited {
    fn answer(&self, client: &Client) -> Option<String> {
        if let Asked::Request(request) = &self.asked {
            let mut later = client
                .operations()
                .filter(|it| it.number > self.after && it.invoked >= self.since);
            let asked = later.find(|it| it.request.as_ref() == Some(request))?;
            return Some(zkcli::answer(
                request,
                &asked.answer.as_ref()?.1,
                &self.options,
            ));
        }
        let walk = client.walks().find(|it| it.number() == self.after + 1)?;
        let (path, found) = walk.failure();
        Some(match (walk.outcome()?, &self.asked) {
            (Ok(paths), Asked::Listing) => paths.join("\n"),
            (Ok(_), _) => zkcli::DONE.to_owned(),
            (Err(code), Asked::Listing) if !found.is_empty() => {
                format!("{}\n{}", found.join("\n"), zkcli::error(code, path))
            }
            (Err(code), _) => zkcli::error(code, path),
        })
    }
}

impl Model {
    fn process(&self, client: ClientId) -> Option<&Client> {
        self.player.world().client(client).map(ClientNode::process)
    }

    /// Runs a line of the console. The transcript gets its outcome at once, and its answer when that comes.
    pub(crate) fn type_line(&mut self, line: &str) {
        let names = Names {
            protocol: Some(self.player.world().settings().protocol),
            ..Names::default()
        };
        if self.run_builtin(line, &names) {
            return;
        }
        let mut command = script::parse_command_with(line, &names).ok();
        let words: Vec<_> = line.split_whitespace().collect();
        let is_bare = !matches!(words.first(), Some(&("client" | "read")));
        let Some(
            Command::Client { client, .. }
            | Command::Call { client, .. }
            | Command::ListAll { client, .. }
            | Command::RemoveWatchesLocally { client, .. }
            | Command::DeleteAll { client, .. },
        ) = &mut command
        else {
            let _ = self.run(line);
            return;
        };
        let other = self.console.client.filter(|own| is_bare && own != client);
        *client = other.unwrap_or(*client);
        let (client, command) = (*client, command.expect("matched above"));
        if !is_bare && words.len() == 2 {
            return self.turn_to(client, line);
        }
        let process = self.process(client);
        let asked = match &command {
            Command::ListAll { .. } => Some(Asked::Listing),
            Command::DeleteAll { .. } => Some(Asked::Deletion),
            Command::RemoveWatchesLocally { path, kind, .. } => {
                let (path, kind) = (path.as_str().into(), *kind);
                Some(Asked::Request(Request::RemoveWatches { path, kind }))
            }
            Command::Client {
                action: ClientAction::Request(operation),
                ..
            } => Some(Asked::Request(operation.into())),
            _ => None,
        };
        let after = process.and_then(|process| match asked {
            Some(Asked::Request(_)) => Some(process.operations().next_back()?.number),
            _ => process.walks().next_back().map(Walk::number),
        });
        let done = self.run(&other.map_or_else(|| line.to_owned(), |_| command.to_string()));
        let Some(asked) = asked.filter(|_| done.is_ok()) else {
            return;
        };
        let options = words.iter().filter(|word| word.starts_with('-'));
        let (place, since) = (self.transcript.len() - 1, self.player.now());
        line.clone_into(&mut self.transcript[place].line);
        self.console
            .heard
            .entry(client)
            .or_insert((since, u64::MAX));
        self.console.awaited.push(Awaited {
            place,
            client,
            asked,
            since,
            after: after.unwrap_or(0),
            options: options.map(|word| (*word).to_owned()).collect(),
        });
        if is_bare && !self.playback.playing {
            self.play();
            self.console.pauses_after_answers = true;
        }
    }

    /// `client B` makes B the console's client, and starts it unless it runs.
    fn turn_to(&mut self, client: ClientId, line: &str) {
        self.console.client = Some(client);
        if self.refusal(line).is_none() {
            let _ = self.run(line);
        } else {
            self.note(Exchange {
                line: line.to_owned(),
                outcome: Ok(format!(
                    "client {client}\nLines without a client now go to {client}."
                )),
            });
        }
    }

    /// Prints the answers and watch events that have come. Returns whether time should stand still again.
    pub(crate) fn print_answers(&mut self) -> bool {
        let (world, transcript) = (self.player.world(), &mut self.transcript);
        let mut print = |place: Option<usize>, text: &str| {
            let place = place.or_else(|| transcript.iter().rposition(|it| it.outcome.is_ok()));
            if let Some(Ok(done)) = place.map(|place| &mut transcript[place].outcome) {
                done.extend(["\n", text]);
            }
        };
        for (client, heard) in &mut self.console.heard {
            for notice in world
                .client(*client)
                .into_iter()
                .flat_map(|it| it.process().notices())
            {
                if (notice.time, notice.number) > *heard {
                    *heard = (notice.time, notice.number);
                    if !self.console.hides_events {
                        print(None, &zkcli::event(*client, &notice.event));
                    }
                }
            }
        }
        self.console.awaited.retain(|awaited| {
            let Some(node) = world.client(awaited.client) else {
                return true;
            };
            let answer = awaited.answer(node.process());
            let answer = answer.or_else(|| {
                node.is_killed()
                    .then(|| "No answer: the client was killed".to_owned())
            });
            answer
                .inspect(|text| print(Some(awaited.place), text))
                .is_none()
        });
        self.console.pauses_after_answers && self.console.awaited.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use quorumscope_core::time::Duration;

    use super::*;

    /// What the console prints below a line within 200 ms.
    fn printed(model: &mut Model, line: &str) -> String {
        model.type_line(line);
        model.simulate(Duration::from_millis(200), 1.0, || 0.0);
        let done = model.transcript().last().unwrap().outcome.clone().unwrap();
        done.split_once('\n').unwrap_or_default().1.to_owned()
    }

    #[test]
    fn answers_and_events_are_printed_as_the_shell_prints_them() {
        let mut model = Model::open("servers 3", &[]);
        model.run("until leader").unwrap();
        for (line, answer) in [
            ("create /a hi", "Created /a"),
            ("create /a", "Node already exists: /a"),
            ("create -e -s /a/n-", "Created /a/n-0000000000"),
            ("ls /a", "[n-0000000000]"),
            ("get /a/n-0000000000", "null"),
            ("get -w /a", "hi"),
            ("redo 4", "[n-0000000000]"),
            (
                "help wipe",
                "  wipe SERVER\n      Erases the disk of a crashed server.",
            ),
            ("printwatches", "printwatches is on"),
            ("client B", ""),
            ("set -v 4 /a x", "version No is not valid : /a"),
            (
                "set /a x",
                "WATCHER A:: WatchedEvent state:SyncConnected type:NodeDataChanged path:/a\nOK",
            ),
            ("getEphemerals", "[]"),
            ("client A", "Lines without a client now go to A."),
            ("getEphemerals", "[/a/n-0000000000]"),
            ("ls -R /a", "/a\n/a/n-0000000000"),
            ("delete /a", "Node not empty: /a"),
        ] {
            let mut lines: Vec<_> = printed(&mut model, line)
                .lines()
                .map(str::to_owned)
                .collect();
            // An event and the answer to its write go to different clients, in either order.
            lines.sort_by_key(|line| line == "OK");
            assert_eq!(lines.join("\n"), answer, "{line}");
        }
        let stat = printed(&mut model, "get -s /a");
        assert!(
            stat.starts_with("x\ncZxid = 0x") && stat.contains("\ndataVersion = 1\n"),
            "{stat}"
        );
        assert_eq!(printed(&mut model, "deleteall /a"), "OK");
        assert_eq!(printed(&mut model, "stat /a"), "Node does not exist: /a");
    }
}
