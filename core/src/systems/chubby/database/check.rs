//! Everything that can be answered without a change: reads, refusals, and calls that find their work done.

use super::Database;
use crate::chubby::Rules;
use crate::chubby::api::{
    AclName, Action, Call, Contents, Create, Error, MAX_FILE, Mode, Node, Open, Outcome, Path,
    Permissions, Response, Sequencer,
};
use crate::ids::ClientId;

/// `Ok(None)` allows a change.
type Checked = Result<Option<Response>, Error>;

fn require(holds: bool, otherwise: Error) -> Result<(), Error> {
    if holds { Ok(()) } else { Err(otherwise) }
}

impl Database {
    /// The outcome of a call, or `None` if the call would change the database.
    pub(in crate::systems::chubby) fn answer(&self, call: &Call, rules: Rules) -> Option<Outcome> {
        self.check(call, rules).transpose()
    }

    /// Whether the lock is still held as the sequencer describes it.
    pub(crate) fn is_valid(&self, sequencer: &Sequencer) -> bool {
        self.is_held_as(sequencer)
            && self.nodes[&sequencer.path].stat.lock_generation == sequencer.generation
    }

    fn is_held_as(&self, sequencer: &Sequencer) -> bool {
        self.lock(&sequencer.path)
            .is_some_and(|it| it.mode == sequencer.mode)
    }

    fn check(&self, call: &Call, rules: Rules) -> Checked {
        let (request, client) = (&*call.request, call.session.client);
        let path = &request.path;
        if matches!(request.action, Action::Close | Action::Release) {
            return Ok((!self.holds(call.session, path)).then_some(Response::Done));
        }
        if let Some(sequencer) = &request.sequencer {
            let passes = !rules.sequencer_checks_generation && self.is_held_as(sequencer);
            require(passes || self.is_valid(sequencer), Error::StaleSequencer)?;
        }
        let node = self.nodes.get(path);
        if let Some(handle) = request.handle {
            let is_same = node.is_some_and(|it| it.stat.instance == handle.instance);
            require(is_same, Error::InvalidHandle)?;
        }
        let node = match (node, &request.action) {
            (_, Action::CheckSequencer) => return Ok(Some(Response::Valid)),
            (Some(node), _) => node,
            (None, Action::Open(open)) if open.create != Create::Never => {
                return self.check_creation(client, path, &open.contents);
            }
            (
                None,
                Action::Write {
                    contents,
                    generation: None | Some(0),
                },
            ) => {
                return self.check_creation(client, path, contents);
            }
            (None, _) => return Err(Error::NotFound),
        };
        // Permissions are checked when a handle is opened, and not when it is used (§2.3).
        let rights = request
            .handle
            .map_or_else(|| self.rights(node, client), |it| it.rights);
        match &request.action {
            Action::Open(open) => {
                require(open.create != Create::Always, Error::Exists)?;
                let has_other = !open.read_only && (rights.write || rights.change);
                require(rights.read || has_other, Error::Denied)?;
                return Ok(Some(self.opened(node, client, open, false)));
            }
            Action::Read => {
                require(rights.read, Error::Denied)?;
                return Ok(Some(Response::Node(node.clone())));
            }
            Action::Write {
                contents,
                generation,
            } => {
                require(rights.write, Error::Denied)?;
                require(!node.stat.is_directory, Error::IsDirectory)?;
                require(contents.length <= MAX_FILE, Error::TooLarge)?;
                let is_current = generation.is_none_or(|it| it == node.stat.content_generation);
                require(is_current, Error::WrongGeneration)?;
            }
            Action::SetAcl(_) => require(rights.change, Error::Denied)?,
            Action::Delete => {
                require(rights.write && path.parent().is_some(), Error::Denied)?;
                require(node.children.is_empty(), Error::NotEmpty)?;
            }
            Action::Acquire { mode, .. } => {
                require(rights.write, Error::Denied)?;
                return self.check_lock(call, *mode);
            }
            Action::Close | Action::Release | Action::CheckSequencer => {}
        }
        Ok(None)
    }

    fn check_creation(&self, client: ClientId, path: &Path, contents: &Contents) -> Checked {
        let parent = path.parent().and_then(|it| self.node(&it));
        let parent = parent.ok_or(Error::NoParent)?;
        require(parent.stat.is_directory, Error::NotDirectory)?;
        require(self.rights(parent, client).write, Error::Denied)?;
        require(contents.length <= MAX_FILE, Error::TooLarge)?;
        Ok(None)
    }

    fn check_lock(&self, call: &Call, mode: Mode) -> Checked {
        let path = &call.request.path;
        if let Some(lock) = self.lock(path) {
            if lock.holders.contains_key(&call.session) {
                require(lock.mode == mode, Error::OtherMode)?;
                return Ok(Some(self.acquired(path, mode)));
            }
            require(!lock.mode.conflicts_with(mode), Error::Busy)?;
        }
        let is_delayed = self.delays().any(|(of, delay)| {
            of == path
                && delay.session.client != call.session.client
                && delay.mode.conflicts_with(mode)
        });
        require(!is_delayed, Error::Delayed)?;
        Ok(None)
    }

    pub(super) fn opened(
        &self,
        node: &Node,
        client: ClientId,
        open: &Open,
        created: bool,
    ) -> Response {
        let mut rights = self.rights(node, client);
        rights.write &= !open.read_only;
        rights.change &= !open.read_only;
        Response::Opened {
            instance: node.stat.instance,
            rights,
            created,
        }
    }

    fn rights(&self, node: &Node, client: ClientId) -> Permissions<bool> {
        let admits = |name: &AclName| {
            name.as_ref().is_none_or(|file| {
                let listed = self.node(file).map_or("", |it| &*it.contents.text);
                listed
                    .split([' ', ',', '\n'])
                    .any(|it| it.chars().eq([client.letter()]))
            })
        };
        let acl = &node.stat.acl;
        Permissions {
            read: admits(&acl.read),
            write: admits(&acl.write),
            change: admits(&acl.change),
        }
    }
}
