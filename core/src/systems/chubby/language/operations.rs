//! The table of operations, and how a call of one becomes an [`Operation`]. The parser runs the same code as a check.

use super::{Aspect, Operation, SequencerName, Verb, path};
use crate::chubby::api::{
    AclName, Action, Contents, Create, Mode, Open, Path, Permissions, Sequencer, Subscription,
};
use crate::spec::{Call, Mistake, Param, Signature, Type};

type Read<T> = Result<T, Mistake>;

/// The largest `--size`. It is above the limit of a file, so that a script can show the refusal.
const MAX_SIZE: u64 = 1024 * 1024;

pub(super) const PATH: Param = Param::required("PATH", Type::Text);
const SEQUENCER: Param = Param::required("SEQUENCER", Type::Text);
const GUARD: Param = Param::option("--sequencer", Type::Text);
const SIZE: Param = Param::option("--size", Type::Integer);
const DIRECTORY: Param = Param::flag("--directory");
const EPHEMERAL: Param = Param::flag("--ephemeral");
const LOCK_DELAY: Param = Param::option("--lock-delay", Type::Duration);
const EVENTS: Param = Param::option(
    "--events",
    Type::Choice(&["all", "contents", "children", "lock"]),
);
const LOCK: &[Param] = &[PATH, Param::flag("--shared"), LOCK_DELAY];

const fn row(
    name: &'static str,
    params: &'static [Param],
    text: &'static str,
    example: &'static str,
) -> Signature {
    Signature::new(name, params, text, example).checked(|call| try_operation(call).map(drop))
}

#[rustfmt::skip]
pub(crate) static OPERATIONS: &[Signature] = &[
    row("read", &[PATH, GUARD], "Reads a whole file, from the client's cache if it is there.", "read /config"),
    row("write", &[PATH, Param::required("TEXT", Type::Text), Param::option("--generation", Type::Integer), SIZE, GUARD],
        "Replaces the contents of a file, or creates it. The write first waits until no client caches the file.", "write /config blue"),
    row("create", &[PATH, Param::optional("TEXT", Type::Text), DIRECTORY, EPHEMERAL, SIZE],
        "Creates a file or a directory. The client keeps a handle on an ephemeral node, which lasts while any client has one.", "create /alive --ephemeral"),
    row("delete", &[PATH, GUARD], "Deletes a node that has no children.", "delete /config"),
    row("stat", &[PATH], "Reads the four numbers of a node, its length and its checksum.", "stat /config").worded("read the metadata of"),
    row("ls", &[PATH], "Lists the children of a directory.", "ls /").worded("list the children of"),
    row("watch", &[PATH, EVENTS], "Opens a handle that receives the events of a node.", "watch /config"),
    row("acquire", LOCK, "Waits for the lock of a node and holds it. A missing file is created.", "acquire /primary --lock-delay 1s"),
    row("try-acquire", LOCK, "Acquires the lock of a node, or fails if it would have to wait for a holder.", "try-acquire /primary --shared").worded("try to acquire"),
    row("release", &[PATH], "Releases a lock, or stops waiting for it.", "release /primary"),
    row("get-sequencer", &[PATH], "Shows the sequencer of a lock that the client holds.", "get-sequencer /primary").worded("get the sequencer of"),
    row("check-sequencer", &[SEQUENCER], "Asks whether a sequencer is valid. The path of a lock stands for the client's last sequencer of that lock.", "check-sequencer /primary").worded("check the sequencer"),
    row("set-sequencer", &[PATH, SEQUENCER], "Makes every later operation on a handle fail once the sequencer is stale.", "set-sequencer /config /primary").worded("set a sequencer on"),
    row("set-acl", &[PATH, Param::option("--read", Type::Text), Param::option("--write", Type::Text), Param::option("--change", Type::Text)],
        "Names the files in /acl that list the clients with each permission. The name everyone admits all clients.", "set-acl /config --write admins").worded("change the access lists of"),
    row("open-handle", &[PATH, Param::flag("--create"), DIRECTORY, EPHEMERAL, Param::flag("--read-only"), EVENTS, LOCK_DELAY],
        "Opens a handle on this instance of a node. The client's later operations on the path use the handle.", "open-handle /config --create").worded("open a handle on"),
    row("close-handle", &[PATH], "Closes a handle and releases its lock.", "close-handle /config").worded("close its handle on"),
    row("poison", &[PATH], "Makes the waiting and later operations on a handle fail, without closing it.", "poison /primary").worded("poison its handle on"),
];

/// What to write in place of a word of ZooKeeper. Each replacement contains a word that can stand in its place.
pub(crate) static EQUIVALENTS: &[(&str, &str)] = &[
    ("get", "read PATH"),
    ("set", "write PATH TEXT"),
    ("exists", "stat PATH"),
    ("children", "ls PATH"),
    ("addwatch", "watch PATH"),
    ("removewatch", "close-handle PATH"),
    ("setacl", "set-acl PATH --write NAME"),
    ("ephemeral", "--ephemeral"),
    ("recipe", "acquire PATH"),
    ("znode", "file PATH"),
    ("notified", "events >= NUMBER"),
];

pub(crate) fn operation(call: &Call) -> Operation {
    const MAX_CHARS: usize = 72;
    let mut text = call.to_string();
    if let Some((end, _)) = text.char_indices().nth(MAX_CHARS) {
        text.replace_range(end.., " …");
    }
    let operation = try_operation(call).expect("the parser has checked the call");
    Operation {
        text: text.into(),
        ..operation
    }
}

fn try_operation(call: &Call) -> Read<Operation> {
    let verb = match call.name() {
        "read" => Verb::Read(Aspect::Contents),
        "stat" => Verb::Read(Aspect::Stat),
        "ls" => Verb::Read(Aspect::Children),
        "poison" => Verb::Poison,
        "get-sequencer" => Verb::GetSequencer,
        "set-sequencer" => Verb::SetSequencer,
        _ => Verb::Call(action(call)?),
    };
    let named = call.text("SEQUENCER").or(call.text("--sequencer"));
    let sequencer = named.map(sequencer).transpose()?;
    let path = match &sequencer {
        Some(SequencerName::Own(path) | SequencerName::Given(Sequencer { path, .. }))
            if !call.flag("PATH") =>
        {
            path.clone()
        }
        _ => path(call, "PATH")?,
    };
    Ok(Operation {
        text: call.name().into(),
        path,
        verb,
        sequencer,
    })
}

fn action(call: &Call) -> Read<Action> {
    Ok(match call.name() {
        "write" => Action::Write {
            contents: contents(call)?,
            generation: number(call, "--generation", u64::MAX, "a generation of 0 or more")?,
        },
        "create" | "watch" | "open-handle" => Action::Open(open(call)?),
        "delete" => Action::Delete,
        "acquire" | "try-acquire" => Action::Acquire {
            mode: if call.flag("--shared") {
                Mode::Shared
            } else {
                Mode::Exclusive
            },
            waits: call.name() == "acquire",
            lock_delay: call.duration("--lock-delay").unwrap_or_default(),
        },
        "release" => Action::Release,
        "check-sequencer" => Action::CheckSequencer,
        "close-handle" => Action::Close,
        "set-acl" => {
            let name = |option| call.text(option).map(acl_name).transpose();
            let names = Permissions {
                read: name("--read")?,
                write: name("--write")?,
                change: name("--change")?,
            };
            if names == Permissions::default() {
                return Err(Mistake::missing("--read, --write or --change"));
            }
            Action::SetAcl(names)
        }
        other => unreachable!("`{other}` is not in the table of operations"),
    })
}

fn open(call: &Call) -> Read<Open> {
    let open = Open {
        create: match call.name() {
            "create" => Create::Always,
            _ if call.flag("--create") => Create::IfAbsent,
            _ => Create::Never,
        },
        directory: call.flag("--directory"),
        ephemeral: call.flag("--ephemeral"),
        contents: contents(call)?,
        read_only: call.flag("--read-only"),
        events: match call.text("--events") {
            Some("contents") => Subscription::Contents,
            Some("children") => Subscription::Children,
            Some("lock") => Subscription::Lock,
            None if call.name() != "watch" => Subscription::None,
            _ => Subscription::All,
        },
        lock_delay: call.duration("--lock-delay").unwrap_or_default(),
    };
    if open.directory && open.contents.length > 0 {
        return Err(Mistake::at("--directory", "either contents or --directory"));
    }
    if open.create == Create::Never && (open.directory || open.ephemeral) {
        return Err(Mistake::missing(
            "--create, which --directory and --ephemeral need",
        ));
    }
    Ok(open)
}

fn contents(call: &Call) -> Read<Contents> {
    let size = number(call, "--size", MAX_SIZE, "a size from 0 to 1048576 bytes")?;
    Ok(Contents::new(
        call.text("TEXT").unwrap_or_default(),
        size.unwrap_or(0),
    ))
}

fn number(call: &Call, name: &str, most: u64, expected: &'static str) -> Read<Option<u64>> {
    let read = |given: i64| {
        let number = u64::try_from(given).ok().filter(|it| *it <= most);
        number.ok_or_else(|| Mistake::at(&given.to_string(), expected))
    };
    call.integer(name).map(read).transpose()
}

fn acl_name(name: &str) -> Read<AclName> {
    let file = Path::parse(&format!("/acl/{name}"))
        .map_err(|_| Mistake::at(name, "the name of a file in /acl, or everyone"))?;
    Ok((name != "everyone").then_some(file))
}

/// `/primary`, or `/primary:exclusive:3`.
fn sequencer(text: &str) -> Read<SequencerName> {
    let mistake = || {
        Mistake::at(
            text,
            "the path of a lock, or a sequencer such as /primary:exclusive:3",
        )
    };
    let path = |name| Path::parse(name).map_err(|_| mistake());
    let mut parts = text.rsplitn(3, ':');
    let (Some(generation), Some(mode), Some(name)) = (parts.next(), parts.next(), parts.next())
    else {
        return path(text).map(SequencerName::Own);
    };
    // A lock's own name may have colons, such as `/jobs/12:30:00` or `/host:80:main`.
    if !mode.starts_with(char::is_alphabetic)
        || !generation.starts_with(char::is_numeric) && !matches!(mode, "exclusive" | "shared")
    {
        return path(text).map(SequencerName::Own);
    }
    Ok(SequencerName::Given(Sequencer {
        path: path(name)?,
        mode: match mode {
            "exclusive" => Mode::Exclusive,
            "shared" => Mode::Shared,
            _ => return Err(mistake()),
        },
        generation: generation.parse().map_err(|_| mistake())?,
    }))
}
