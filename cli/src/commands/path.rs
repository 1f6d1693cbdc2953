//! `quorumscope path`: follows the requests of a client to their ends.

use quorumscope_core::history::{Follower, Player};
use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::script::limits::MAX_SERVERS;
use quorumscope_core::time::Time;
use quorumscope_core::view::{PathView, Subject};
use serde::Serialize;

use super::script::ScriptArgs;
use super::values::{client, time};
use crate::run::{complaints, release_notice, run_to_end};
use crate::{Verdict, print_line};

#[derive(clap::Args, Debug)]
pub(crate) struct Path {
    #[command(flatten)]
    script: ScriptArgs,
    /// A client such as A. For the writes of the command `request`: a server such as S1, or `request` for all.
    #[arg(value_parser = sender)]
    client: Sender,
    /// Follow only this request. The first request is 1.
    request: Option<usize>,
    /// Run until this simulated time, such as 2s or 350ms, whether the script ends before or after.
    #[arg(long, value_name = "TIME", value_parser = time)]
    until: Option<Time>,
    /// Print the paths as JSON.
    #[arg(long)]
    json: bool,
}

/// The sender whose requests the command follows.
#[derive(Clone, Copy, Debug)]
enum Sender {
    Client(ClientId),
    /// The writes of the command `request`: to this server, or to any.
    Script(Option<ServerId>),
}

fn sender(text: &str) -> Result<Sender, &'static str> {
    let server = (1..=MAX_SERVERS)
        .map(ServerId::new)
        .find(|server| server.to_string() == text);
    if server.is_some() || text == "request" {
        return Ok(Sender::Script(server));
    }
    client(text).map(Sender::Client).or(Err(
        "expected a client such as A, a server such as S1, or the word `request`",
    ))
}

/// The writes that the command `request` has handed to a server.
fn requests_to(player: &Player, server: ServerId) -> Result<Vec<(Subject, String)>, String> {
    let mut requests = player.direct_requests();
    requests.retain(|(subject, _)| {
        let steps = follow(player, *subject).steps;
        steps.first().is_some_and(|step| step.at == server.into())
    });
    if requests.is_empty() {
        return Err(format!(
            "no `request` has gone to {server}. Name a client, or use the word `request` for all servers"
        ));
    }
    Ok(requests)
}

#[derive(Serialize)]
struct Followed {
    /// Its place among the client's requests. A restart of the client does not reset it.
    place: usize,
    operation: String,
    #[serde(flatten)]
    path: PathView,
}

pub(crate) fn run(task: &Path) -> Result<Verdict, String> {
    let source = task.script.read()?;
    let (mut player, name, client) = (source.open()?, &source.name, task.client);
    if let Some(notice) = release_notice(&player) {
        eprintln!("{name}: {notice}");
    }
    run_to_end(&mut player, task.until, |_| {});
    let complaints = complaints(&source, player.judge());
    for line in &complaints {
        eprintln!("{line}");
    }
    let (sender, requests) = match client {
        Sender::Client(client) => {
            let requests = player.requests(client).into_iter();
            let requests = requests.map(|(id, text)| (Subject::Request(id), text));
            (format!("client {client}"), requests.collect())
        }
        Sender::Script(Some(server)) => (server.to_string(), requests_to(&player, server)?),
        Sender::Script(None) => ("the script".to_owned(), player.direct_requests()),
    };
    match (requests.len(), task.request) {
        (0, _) => {
            return Err(format!(
                "{name}: {sender} has made no request by {}",
                player.now()
            ));
        }
        (last, Some(asked)) if !(1..=last).contains(&asked) => {
            return Err(format!(
                "{name}: {sender} has no request {asked}; choose one from 1 to {last}"
            ));
        }
        _ => {}
    }
    let wanted = (1..)
        .zip(requests)
        .filter(|(place, _)| task.request.is_none_or(|asked| asked == *place));
    let paths = wanted.map(|(place, (subject, operation))| Followed {
        place,
        operation,
        path: follow(&player, subject),
    });
    if task.json {
        print_line(
            &serde_json::to_string_pretty(&paths.collect::<Vec<_>>()).expect("a path has no map"),
        );
    } else {
        paths.for_each(|followed| print(client, &followed));
    }
    Ok(Verdict::of(complaints.is_empty()))
}

fn follow(player: &Player, subject: Subject) -> PathView {
    Follower::new(player, subject)
        .path(player)
        .unwrap_or_default()
}

fn print(
    sender: Sender,
    Followed {
        place,
        operation,
        path,
    }: &Followed,
) {
    let whose = match sender {
        Sender::Client(client) => format!(" of {client}"),
        Sender::Script(_) => String::new(),
    };
    print_line(&format!("Request {place}{whose}: {operation}"));
    for (number, step) in (1..).zip(&path.steps) {
        print_line(&format!(
            "{:>12}  {number:>2}. {}",
            step.time.to_string(),
            step.text
        ));
        for note in &step.notes {
            print_line(&format!("{:18}{note}", ""));
        }
    }
    print_line(&format!("{}\n", path.conclusion().unwrap_or_default()));
}
