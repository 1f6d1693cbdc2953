//! Answers in the words of ZooKeeper's shell, `zkCli.sh`.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use quorumscope_core::ids::ClientId;
use quorumscope_core::zookeeper::{
    AddWatchMode, ErrorCode, Reply, Request, Response, SessionId, Stat, WatchEvent,
};

/// The shell prints nothing for a plain success. Here the answer comes later than the prompt, so it needs a word.
pub(crate) const DONE: &str = "OK";

/// The most characters of data that are printed.
const DATA_SHOWN: usize = 500;

/// The answer to a request. `options` are the words of its line that begin with a dash.
pub(crate) fn answer(request: &Request, reply: &Reply, options: &[String]) -> String {
    let has = |option| options.iter().any(|given| given == option);
    let with_stat = has("-s");
    let encoded = |bytes: &[u8]| match (has("-b"), has("-x")) {
        (_, true) => shortened(
            bytes
                .iter()
                .map(|byte| format!("{byte:02x}"))
                .collect::<Vec<_>>()
                .join(" ")
                .as_bytes(),
            bytes.len(),
        ),
        (true, _) => shortened(BASE64.encode(bytes).as_bytes(), bytes.len()),
        _ => shortened(bytes, bytes.len()),
    };
    let (text, own) = match reply {
        Err(code) => return error(*code, request.path().map_or("", |path| path)),
        Ok(Response::Created { path, .. }) => return format!("Created {path}"),
        Ok(Response::Stat(own)) if with_stat || !request.is_write() => return stat(own),
        Ok(Response::Stat(_) | Response::Deleted | Response::Checked | Response::Done) => {
            return DONE.to_owned();
        }
        Ok(Response::Synced { .. }) => return "Sync is OK".to_owned(),
        Ok(Response::Data { data, stat }) => (
            data.as_ref()
                .map_or("null".to_owned(), |data| encoded(data.bytes())),
            stat,
        ),
        Ok(response @ (Response::Children { stat, .. } | Response::Acl { stat, .. })) => {
            (response.to_string(), stat)
        }
        Ok(response) => return response.to_string(),
    };
    if with_stat {
        format!("{text}\n{}", stat(own))
    } else {
        text
    }
}

fn shortened(data: &[u8], size: usize) -> String {
    let text = String::from_utf8_lossy(data);
    match text.char_indices().nth(DATA_SHOWN) {
        Some((end, _)) => format!("{}… ({size} bytes)", &text[..end]),
        None => text.into_owned(),
    }
}

pub(crate) fn error(code: ErrorCode, path: &str) -> String {
    let path = AddWatchMode::unmark(path).map_or(path, |(path, _)| path);
    let words = match code {
        ErrorCode::NoNode => "Node does not exist:",
        ErrorCode::NodeExists => "Node already exists:",
        ErrorCode::NotEmpty => "Node not empty:",
        ErrorCode::BadVersion => "version No is not valid :",
        ErrorCode::NoAuth => "Insufficient permission :",
        ErrorCode::NoChildrenForEphemerals => "Ephemerals cannot have children:",
        ErrorCode::InvalidAcl => "Acl is not valid :",
        ErrorCode::BadArguments => "Arguments are not valid :",
        ErrorCode::NotReadOnly => "Not a read-only call:",
        _ if path.is_empty() => return format!("KeeperErrorCode = {code}"),
        _ => return format!("KeeperErrorCode = {code} for {path}"),
    };
    format!("{words} {path}")
}

/// Times count from the start of the run.
fn stat(stat: &Stat) -> String {
    format!(
        "cZxid = {:#x}\nctime = {}\nmZxid = {:#x}\nmtime = {}\npZxid = {:#x}\ncversion = {}\ndataVersion = {}\naclVersion = {}\n\
         ephemeralOwner = {}\ndataLength = {}\nnumChildren = {}",
        stat.czxid.number(),
        stat.ctime,
        stat.mzxid.number(),
        stat.mtime,
        stat.pzxid.number(),
        stat.cversion,
        stat.version,
        stat.aversion,
        stat.owner.unwrap_or(SessionId::new(0)),
        stat.data_length,
        stat.num_children
    )
}

pub(crate) fn event(client: ClientId, WatchEvent { kind, path }: &WatchEvent) -> String {
    format!("WATCHER {client}:: WatchedEvent state:SyncConnected type:{kind:?} path:{path}")
}
