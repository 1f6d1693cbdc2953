//! What the story tells of the file server and of the clients that use it.

use super::{ID, Refusal, Upload};
use crate::explain::{Explain, Rule, Weight};
use crate::gist::{FactKind, Gist};

/// How many characters of a file a sentence quotes.
const QUOTED: usize = 40;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Fact {
    Sent(Upload),
    Answered {
        is_stored: bool,
    },
    Asked(Upload),
    Stored(Upload),
    /// The first upload has replaced the second, which had a higher token.
    Overwrote(Upload, Upload),
    Refused(Upload, Refusal),
}

impl Upload {
    /// The beginning of the data, in quotes.
    pub(crate) fn quoted(&self) -> String {
        let mut shown: String = self.data.chars().take(QUOTED).collect();
        if shown.len() < self.data.len() {
            shown.push('…');
        }
        format!("{shown:?}")
    }
}

impl Refusal {
    /// The words that follow "because". `word` is the service's word for a token.
    pub(crate) fn reason(&self, upload: &Upload, word: &str) -> String {
        let token = &upload.token.text;
        match self {
            Self::Below(highest) => {
                format!("it has seen {word} {}, and {token} is lower", highest.text)
            }
            Self::Unconfirmed => format!("the cell does not confirm that {word} {token} is valid"),
        }
    }
}

impl Explain for Fact {
    fn what(&self) -> String {
        match self {
            Self::Sent(upload) => format!(
                "sends {} to the file server {ID}, with token {}",
                upload.quoted(),
                upload.token.text
            ),
            Self::Answered { is_stored: true } => "learns that its upload is stored".into(),
            Self::Answered { is_stored: false } => "learns that its upload was refused".into(),
            Self::Asked(upload) => format!(
                "asks the cell whether {}'s sequencer {} is still valid",
                upload.client, upload.token.text
            ),
            Self::Stored(upload) => format!("stores {} from {}", upload.quoted(), upload.client),
            Self::Overwrote(late, newer) => format!(
                "overwrites {}'s data with {} from {}, a former holder of the lock",
                newer.client,
                late.quoted(),
                late.client
            ),
            Self::Refused(upload, _) => {
                format!("refuses {} from {}", upload.quoted(), upload.client)
            }
        }
    }

    fn why(&self) -> Option<String> {
        match self {
            Self::Sent(upload) => Some(format!(
                "it believes that it holds the lock {}",
                upload.token.lock.escape_debug()
            )),
            Self::Overwrote(..) => Some("it does not check tokens".into()),
            Self::Refused(upload, refusal) => Some(refusal.reason(upload, "token")),
            Self::Answered { .. } | Self::Asked(_) | Self::Stored(_) => None,
        }
    }

    fn rule(&self) -> Option<Rule> {
        matches!(self, Self::Overwrote(..) | Self::Refused(..)).then_some(Rule {
            text: "A server that a lock protects checks the token of each request, and rejects the request of a former holder",
            source: "Chubby §2.4",
        })
    }

    fn weight(&self) -> Weight {
        match self {
            Self::Answered { .. } | Self::Asked(_) => Weight::Step,
            _ => Weight::Turn,
        }
    }

    fn gist(&self) -> Gist {
        match self {
            Self::Sent(_) => FactKind::Request.gist().verbs("uploads", "upload"),
            Self::Answered { .. } => FactKind::Routine.gist(),
            Self::Asked(upload) => FactKind::Wait.gist().peer(upload.client),
            Self::Stored(upload) | Self::Overwrote(upload, _) => FactKind::Effect
                .gist()
                .peer(upload.client)
                .verbs("stores it", "store it"),
            Self::Refused(upload, _) => FactKind::Refusal
                .gist()
                .peer(upload.client)
                .verbs("refuses it", "refuse it"),
        }
    }
}
