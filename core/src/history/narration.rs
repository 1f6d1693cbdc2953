//! What happened in a run, line by line, as the page narrates it.

use super::Player;
use crate::ids::{ClientId, EventId};
use crate::script::{Command, ProgramAction};
use crate::time::Time;
use crate::view::LineView;

/// Tells a run while it goes on. `told` is the last event that was told, `notes` how many sentences
/// of the script were.
#[derive(Debug, Default)]
pub struct Narration {
    told: Option<EventId>,
    notes: usize,
    /// The clients whose lines are told; everything is told if there are none.
    clients: Vec<ClientId>,
    /// The chosen clients that no line has concerned so far.
    absent: Vec<ClientId>,
    /// How many commands were looked at for the writes of these clients.
    commands: usize,
}

impl Narration {
    /// A narration that has told nothing yet.
    pub fn new() -> Self {
        Self::default()
    }

    /// A narration of what concerns these clients, or of everything if there are none.
    pub fn about(clients: &[ClientId]) -> Self {
        Self {
            clients: clients.to_vec(),
            absent: clients.to_vec(),
            ..Self::default()
        }
    }

    /// What has happened since the last time, oldest first: every step of the protocol, but not its
    /// routine, and what the script says.
    pub fn go_on(&mut self, player: &Player) -> Vec<String> {
        let lines = player.lines_after(self.told);
        self.absent
            .retain(|client| !lines.iter().any(|line| is_about(line, *client)));
        let lines = lines.iter().rev().filter(|line| self.concerns(line));
        let lines: Vec<_> = lines.map(|line| (line.time, sentence(line))).collect();
        let mut events = self.new_writes(player);
        events.extend(lines);
        events.sort_by_key(|(time, _)| *time);
        let mut events = events.into_iter().peekable();
        let mut told = Vec::new();
        for note in player.notes().skip(self.notes) {
            while let Some((_, line)) = events.next_if(|(time, _)| *time <= note.time) {
                told.push(line);
            }
            let text = format!("“{}”", note.text);
            told.push(told_at(note.time, &text));
        }
        told.extend(events.map(|(_, line)| line));
        self.notes = player.notes().count();
        self.told = Some(player.world().event());
        told
    }

    /// The chosen clients that no line has concerned so far.
    pub fn absent_clients(&self) -> &[ClientId] {
        &self.absent
    }

    fn concerns(&self, line: &LineView) -> bool {
        self.clients.is_empty() || self.clients.iter().any(|client| is_about(line, *client))
    }

    /// The recorded writes of the chosen programs. They show the data, which the story leaves out.
    fn new_writes(&mut self, player: &Player) -> Vec<(Time, String)> {
        let done = &player.commands()[..player.commands_done()];
        let new = done
            .iter()
            .skip(std::mem::replace(&mut self.commands, done.len()));
        let writes = new.filter(|timed| {
            matches!(&timed.command, Command::Program { client, action: ProgramAction::Request(request) }
                if request.is_write() && self.clients.contains(client))
        });
        let told = writes.map(|timed| (timed.at, told_at(timed.at, &timed.command.to_string())));
        told.collect()
    }
}

fn is_about(line: &LineView, client: ClientId) -> bool {
    let mut ends = line.who.iter().chain(&line.about.endpoints);
    ends.any(|end| *end == client.into())
}

fn sentence(line: &LineView) -> String {
    let because = line.why.as_ref().map(|why| format!(", because {why}"));
    let text = format!("{}{}", line.text, because.unwrap_or_default());
    told_at(line.time, &text)
}

fn told_at(time: Time, text: &str) -> String {
    format!("{:>12}  {text}", time.to_string())
}
