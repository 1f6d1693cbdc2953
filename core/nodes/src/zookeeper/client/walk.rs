//! `ls -R` and `deleteall`. ZooKeeper has no such requests, so a client makes them of many (`ZKUtil`).
//!
//! Neither is atomic: another client may change the subtree between two requests.

use std::collections::VecDeque;
use std::sync::Arc;

use super::{Client, Output};
use crate::time::Time;
use crate::zookeeper::{ANY_VERSION, ErrorCode, Reply, Request, Response};

/// How many znodes one `multi` deletes, as in `zkCli.sh`.
const BATCH: usize = 1_000;

/// How many finished walks a client remembers for display.
const REMEMBERED_WALKS: usize = 8;

/// A walk through a subtree. A listing goes depth first (`ZKUtil.visitSubTreeDFS`). A deletion goes breadth first, and then
/// deletes the subtree from its leaves up.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Walk {
    number: u64,
    purpose: Purpose,
    /// The root, and the znodes below it in the order in which they were found.
    paths: Vec<Arc<str>>,
    /// The znode that the latest request is about.
    current: Arc<str>,
    /// The znodes that are still to be asked for their children, the next one first.
    unlisted: VecDeque<Arc<str>>,
    /// How many of `paths`, from the end, have been asked to be deleted.
    deleted: usize,
    /// The number of its latest operation.
    waits_for: u64,
    outcome: Option<Result<(), ErrorCode>>,
}

/// Why a client walks through a subtree.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Purpose {
    /// To list its znodes.
    List {
        /// Whether each read leaves a watch.
        watch: bool,
    },
    /// To delete it.
    Delete,
}

/// The walks of a client, oldest first.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Walks(Vec<Walk>);

impl Purpose {
    /// A listing with watches also watches the data of its root.
    pub fn first_request(self, root: &Arc<str>) -> Request {
        match self {
            Self::List { watch: true } => Request::Get {
                path: root.clone(),
                watch: true,
            },
            _ => self.request(root),
        }
    }

    /// The request for the children of a znode on the way.
    fn request(self, path: &Arc<str>) -> Request {
        Request::Children {
            path: path.clone(),
            watch: self == Self::List { watch: true },
        }
    }
}

impl Walk {
    /// Its number within the client, from 1.
    pub const fn number(&self) -> u64 {
        self.number
    }

    /// Once it has ended: the paths of the subtree, or the first error.
    pub fn outcome(&self) -> Option<Result<&[Arc<str>], ErrorCode>> {
        Some(self.outcome?.map(|()| &*self.paths))
    }

    /// The znode whose request has ended the walk with an error, and the paths that were found until then.
    pub fn failure(&self) -> (&str, &[Arc<str>]) {
        let is_root = self.current == self.paths[0];
        (&self.current, if is_root { &[] } else { &self.paths })
    }

    /// Takes in a reply, and returns the next request.
    fn advance(&mut self, reply: &Reply) -> Option<Request> {
        if let Ok(Response::Children { names, .. }) = reply {
            let parent = self.current.trim_end_matches('/');
            let known = self.paths.len();
            self.paths
                .extend(names.iter().map(|name| format!("{parent}/{name}").into()));
            self.unlisted.extend(self.paths[known..].iter().cloned());
            if self.purpose != Purpose::Delete {
                self.unlisted.rotate_right(names.len());
            }
        }
        match ErrorCode::reported(reply) {
            // Another client has deleted this descendant since its parent was listed.
            Some(ErrorCode::NoNode) if self.current != self.paths[0] => {
                self.paths.retain(|path| *path != self.current);
            }
            Some(code) => {
                self.outcome = Some(Err(code));
                return None;
            }
            None => {}
        }
        // A `multi` has many znodes, so the root stands for them.
        let next = self.unlisted.pop_front();
        self.current = next.clone().unwrap_or_else(|| self.paths[0].clone());
        if let Some(path) = next {
            return Some(self.purpose.request(&path));
        }
        if self.purpose != Purpose::Delete || self.deleted == self.paths.len() {
            self.outcome = Some(Ok(()));
            return None;
        }
        let delete = |path: &Arc<str>| Request::Delete {
            path: path.clone(),
            version: ANY_VERSION,
        };
        let batch = self.paths.iter().rev().skip(self.deleted).take(BATCH);
        let batch: Vec<_> = batch.map(delete).collect();
        self.deleted += batch.len();
        Some(Request::Multi(batch.into()))
    }
}

impl Client {
    pub(super) fn begin_walk(
        &mut self,
        now: Time,
        root: Arc<str>,
        purpose: Purpose,
        out: &mut Vec<Output>,
    ) {
        let request = purpose.first_request(&root);
        let walks = &mut self.walks.0;
        let number = walks.last().map_or(1, |last| last.number + 1);
        if walks.len() >= REMEMBERED_WALKS && walks[0].outcome.is_some() {
            walks.remove(0);
        }
        walks.push(Walk {
            number,
            purpose,
            paths: vec![root.clone()],
            unlisted: VecDeque::from_iter(
                (purpose == Purpose::List { watch: true }).then(|| root.clone()),
            ),
            current: root,
            deleted: 0,
            waits_for: self.invoked + 1,
            outcome: None,
        });
        self.invoke(now, Some(request), out);
    }

    /// Lets the walk go on that has waited for this answer, if there is one.
    pub(super) fn answer_walk(
        &mut self,
        now: Time,
        number: u64,
        reply: &Reply,
        out: &mut Vec<Output>,
    ) {
        let mut walks = self.walks.0.iter_mut();
        if let Some(walk) = walks.find(|walk| walk.waits_for == number)
            && let Some(request) = walk.advance(reply)
        {
            // A client whose session is over answers at once, inside `invoke`.
            walk.waits_for = self.invoked + 1;
            self.invoke(now, Some(request), out);
        }
    }

    /// Its walks through subtrees, oldest first; of those that have ended, the latest.
    pub fn walks(&self) -> impl DoubleEndedIterator<Item = &Walk> {
        self.walks.0.iter()
    }
}
