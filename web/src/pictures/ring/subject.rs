//! What on the stage has an explanation of its own: things, and the marks, arcs and lines about them.
//!
//! A mark names itself in its attribute `data-explains`, as in `timer S2` or `vote S1 S3`.

use quorumscope_core::ids::{Endpoint, MessageId, ServerId};
use web_sys::Element;

use super::pointed;
use crate::input::intent::Target;

/// What a tip is about.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Subject {
    /// A thing.
    Thing(Target),
    /// What runs down round a server or a client.
    Timer(Endpoint),
    /// What `by` has answered to `to`, on the rim of `to`.
    Answer {
        /// The server that counts the answers.
        to: ServerId,
        /// The server that answers.
        by: ServerId,
    },
    /// The crown of a leader.
    Crown(ServerId),
    /// The sign for a priority in elections.
    Priority(ServerId),
    /// Leadership on its way.
    Handover(ServerId),
    /// Under Zab, the vote of a server that looks for a leader.
    Proposal(ServerId),
    /// Under Zab, a learner that is brought up to date.
    Sync(ServerId),
    /// The mark of a message that died between two ends.
    Death(MessageId, Endpoint, Endpoint),
    /// The line round the group of a server that is cut off.
    Parting(ServerId),
    /// The majority behind a commit.
    Commit,
}

impl Subject {
    /// What an element explains, if it does.
    pub(crate) fn of(element: &Element) -> Option<Self> {
        Self::read(&element.get_attribute("data-explains")?)
    }

    fn read(text: &str) -> Option<Self> {
        let mut words = text.split(' ');
        let kind = words.next()?;
        if kind == "death" {
            let id = MessageId::new(pointed::number(words.next()?, "m")?);
            let mut end = || pointed::endpoint(words.next()?);
            return Some(Self::Death(id, end()?, end()?));
        }
        if kind == "timer" {
            return pointed::endpoint(words.next()?).map(Self::Timer);
        }
        let mut server = || pointed::server(words.next()?);
        Some(match kind {
            "answer" => Self::Answer {
                to: server()?,
                by: server()?,
            },
            "crown" => Self::Crown(server()?),
            "priority" => Self::Priority(server()?),
            "handover" => Self::Handover(server()?),
            "proposal" => Self::Proposal(server()?),
            "sync" => Self::Sync(server()?),
            "parting" => Self::Parting(server()?),
            "commit" => Self::Commit,
            _ => return None,
        })
    }

    /// The thing that a hand on this means.
    pub(crate) fn target(&self) -> Option<Target> {
        match self {
            Self::Thing(target) => Some(target.clone()),
            Self::Timer(Endpoint::Client(client)) => Some(Target::Client(*client)),
            Self::Timer(Endpoint::Server(server))
            | Self::Answer { to: server, .. }
            | Self::Crown(server)
            | Self::Priority(server)
            | Self::Handover(server)
            | Self::Proposal(server)
            | Self::Sync(server) => Some(Target::Server(*server)),
            // It died on a link, and a hand there means that link.
            Self::Death(_, from, to) => Some(Target::Link(*from, *to)),
            Self::Parting(_) | Self::Commit => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mark_names_what_it_explains() {
        let [s1, s3] = [1, 3].map(ServerId::new);
        for (text, subject) in [
            ("timer S3", Subject::Timer(s3.into())),
            ("answer S1 S3", Subject::Answer { to: s1, by: s3 }),
            (
                "death m42 S1 S3",
                Subject::Death(MessageId::new(42), s1.into(), s3.into()),
            ),
            ("commit", Subject::Commit),
        ] {
            assert_eq!(Subject::read(text), Some(subject));
        }
        assert_eq!(Subject::read("timer"), None);
        assert_eq!(Subject::read("crown A"), None);
    }

    #[test]
    fn a_hand_on_a_mark_is_on_the_server_that_bears_it() {
        let s1 = ServerId::new(1);
        let by = ServerId::new(3);
        let target = Subject::Answer { to: s1, by }.target();
        assert_eq!(target, Some(Target::Server(s1)));
    }
}
