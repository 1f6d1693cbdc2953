//! The two records of a failed run: what each copy was told (`Call`), and what the servers did (`Change`).
//! `static/workshop/worker/facts.js` writes them.

use serde::{Deserialize, Serialize};

/// The position of a moment in the run's story.
pub(super) type Moment = usize;
pub(super) const END: Moment = Moment::MAX;

#[derive(Deserialize)]
pub(super) struct Facts {
    /// In the order in which the copies made them.
    pub(super) calls: Vec<Call>,
    /// In the order of the log.
    pub(super) changes: Vec<Change>,
    pub(super) sessions: Vec<Session>,
    pub(super) symptom: Symptom,
}

#[derive(Deserialize, Clone, Copy, PartialEq)]
#[serde(rename_all = "lowercase")]
pub(super) enum Verb {
    Create,
    Delete,
    Set,
    Multi,
    Get,
    Exists,
    Children,
    Sync,
}

/// What a fault did to a call before its connection broke.
#[derive(Deserialize, Clone, Copy, PartialEq)]
#[serde(rename_all = "lowercase")]
pub(super) enum Loss {
    Request,
    Reply,
    Connection,
}

#[derive(Deserialize)]
pub(super) struct Call {
    /// Its position in `Facts::calls`.
    pub(super) id: usize,
    pub(super) copy: char,
    pub(super) session: usize,
    /// The number of the copy's increment or publication.
    pub(super) task: usize,
    pub(super) line: Option<usize>,
    pub(super) verb: Verb,
    pub(super) method: String,
    pub(super) path: String,
    /// The path as the reader sees it.
    pub(super) name: String,
    pub(super) watches: bool,
    pub(super) sent: Moment,
    pub(super) ended: Option<Moment>,
    /// The last transaction that its reply reflects. None without a reply.
    pub(super) zxid: Option<u64>,
    pub(super) error: Option<String>,
    /// The data or the children, as the reader sees them.
    pub(super) answer: String,
    /// The first of the children in the program's own order, if that order is known.
    pub(super) head: Option<String>,
    pub(super) loss: Option<(Loss, Moment)>,
    /// When a change fired its watch.
    pub(super) fired: Option<Moment>,
}

#[derive(Serialize, Deserialize, Clone, Copy, PartialEq)]
pub(crate) enum Effect {
    Created,
    Deleted,
    Written,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Change {
    pub(super) at: Moment,
    pub(super) zxid: u64,
    pub(super) session: usize,
    /// None if the session's end deleted the znode, or if the exercise created it.
    pub(super) call: Option<usize>,
    pub(super) effect: Effect,
    pub(super) path: String,
    pub(super) name: String,
    pub(super) data: String,
    pub(super) is_ephemeral: bool,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Session {
    pub(super) copy: char,
    pub(super) ended: Option<Moment>,
    pub(super) is_shut_down: bool,
}

/// What the judge has seen.
#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Symptom {
    /// Two writes to the file conflict. `role` is "leads" or "holds the lock".
    Conflict {
        role: String,
        earlier: Turn,
        later: Turn,
    },
    /// The copies make no progress. They `compete` in a lock or an election.
    Stuck { waiters: Vec<Waiter>, compete: bool },
    /// The count is wrong after these increments, and was right at the moment `since`.
    Count {
        low: bool,
        since: Moment,
        increments: Vec<Increment>,
    },
    /// A reader returns values of different configurations.
    Mixed {
        copy: char,
        old: Setting,
        new: Setting,
    },
    /// A reader keeps returning an old configuration.
    Behind {
        copy: char,
        old: Setting,
        last: usize,
    },
    /// Nothing catches the error of this call.
    Refused(usize),
}

/// A write to the file.
#[derive(Deserialize)]
pub(super) struct Turn {
    pub(super) session: usize,
    pub(super) token: String,
    pub(super) line: Option<usize>,
    /// When the copy took its role. A leader begins many writes after that.
    pub(super) claimed: Moment,
    pub(super) began: Moment,
    pub(super) ended: Moment,
}

/// A copy that has not reached the exercise's goal.
#[derive(Deserialize)]
pub(super) struct Waiter {
    pub(super) session: usize,
    /// Empty between two calls of the program's functions.
    pub(super) function: String,
    pub(super) line: Option<usize>,
    /// Whether it has long stopped making calls.
    pub(super) silent: bool,
}

#[derive(Deserialize)]
pub(super) struct Increment {
    pub(super) copy: char,
    pub(super) task: usize,
    pub(super) returned: Moment,
}

/// One value of the configuration with this number.
#[derive(Deserialize)]
pub(super) struct Setting {
    pub(super) key: String,
    pub(super) value: String,
    pub(super) number: usize,
}

pub(super) fn parent(path: &str) -> &str {
    &path[..path.rfind('/').map_or(0, |slash| slash.max(1))]
}

impl Call {
    pub(super) fn is_write(&self) -> bool {
        matches!(
            self.verb,
            Verb::Create | Verb::Delete | Verb::Set | Verb::Multi
        )
    }

    /// Whether this is a read that a server has answered.
    pub(super) fn has_read(&self) -> bool {
        matches!(self.verb, Verb::Get | Verb::Exists | Verb::Children) && self.zxid.is_some()
    }

    /// Whether this read asks for what the change alters.
    pub(super) fn covers(&self, change: &Change) -> bool {
        self.has_read()
            && match self.verb {
                Verb::Children => {
                    change.effect != Effect::Written && parent(&change.path) == self.path
                }
                _ => change.path == self.path,
            }
    }

    pub(super) fn misses(&self, change: &Change) -> bool {
        self.covers(change) && self.zxid < Some(change.zxid)
    }

    /// Whether two calls attempt the same thing.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        self.verb == other.verb
            && self.copy == other.copy
            && (self.path == other.path || (self.verb == Verb::Create && self.line == other.line))
    }
}

impl Facts {
    pub(super) fn copy(&self, session: usize) -> char {
        self.sessions[session].copy
    }

    /// A copy's calls up to a moment, the latest first.
    pub(super) fn recent(&self, copy: char, until: Moment) -> impl Iterator<Item = &Call> {
        self.calls
            .iter()
            .rev()
            .filter(move |call| call.copy == copy && call.sent <= until)
    }

    pub(super) fn author(&self, change: &Change) -> Option<&Call> {
        self.calls.get(change.call?)
    }

    pub(super) fn effect(&self, call: &Call) -> Option<&Change> {
        self.changes
            .iter()
            .find(|change| change.call == Some(call.id))
    }

    /// The last change of a znode, up to a transaction.
    pub(super) fn state(&self, path: &str, zxid: u64) -> Option<&Change> {
        self.changes
            .iter()
            .rfind(|change| change.zxid <= zxid && change.path == path)
    }

    /// The change whose result a call has found at its path.
    pub(super) fn found(&self, call: &Call) -> Option<&Change> {
        self.state(&call.path, call.zxid?)
    }

    pub(super) fn finds_znode(&self, call: &Call) -> bool {
        call.path == "/"
            || self
                .found(call)
                .is_some_and(|change| change.effect != Effect::Deleted)
    }

    /// The first change that a read's answer lacks.
    pub(super) fn missed(&self, read: &Call) -> Option<&Change> {
        self.changes.iter().find(|change| read.misses(change))
    }

    pub(super) fn deletion(&self, znode: &Change) -> Option<&Change> {
        self.changes.iter().find(|change| {
            change.effect == Effect::Deleted
                && change.zxid > znode.zxid
                && change.path == znode.path
        })
    }

    /// The creations of the znodes with which the copies compete, oldest first. A folder is none of them.
    pub(super) fn bids(&self) -> impl DoubleEndedIterator<Item = &Change> {
        let has_ephemerals = self.changes.iter().any(|change| change.is_ephemeral);
        self.changes.iter().filter(move |change| {
            let is_folder = || {
                self.changes
                    .iter()
                    .any(|child| parent(&child.path) == change.path)
            };
            change.effect == Effect::Created
                && change.call.is_some()
                && (change.is_ephemeral || !(has_ephemerals || is_folder()))
        })
    }

    /// The bids that exist just before a moment.
    pub(super) fn queue(&self, at: Moment) -> Vec<&Change> {
        self.bids()
            .filter(|znode| znode.at < at && self.deletion(znode).is_none_or(|end| end.at >= at))
            .collect()
    }

    /// The latest write of a task that has not taken effect, and that no later write has made up for.
    pub(super) fn abandoned(&self, copy: char, task: usize) -> Option<&Call> {
        let writes = || {
            self.recent(copy, END)
                .filter(|call| call.task == task && call.is_write())
        };
        let done: Vec<_> = writes()
            .filter(|call| self.effect(call).is_some())
            .collect();
        writes().find(|call| {
            !done
                .iter()
                .any(|other| other.is_like(call) || (other.id > call.id && other.path == call.path))
        })
    }
}
