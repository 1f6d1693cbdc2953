//! The messages between clients and the file server.

use super::{IS_ENABLED, Upload};
use crate::message_kinds::message_kinds;

message_kinds! {
    /// The kind of a message to or from the file server.
    MessageKind {
        /// New contents for a file, with the token of the sender's lock.
        Upload = asks("Upload", "U", Family::Forward, Purpose::Client),
            "F sends new contents and the token of its lock to T." as "upload";
        /// Whether the file server has stored them.
        UploadReply = answers("UploadReply", Family::Forward, Purpose::Client),
            "F has stored the upload of T." as "upload stored",
            or "F has refused the upload of T." as "upload refused";
    }
}

/// A message to or from the file server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Message(pub(crate) Content);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Content {
    Upload(Box<Upload>),
    Reply { is_stored: bool },
}

impl Message {
    pub(crate) const fn kind(&self) -> MessageKind {
        match self.0 {
            Content::Upload(_) => MessageKind::Upload,
            Content::Reply { .. } => MessageKind::UploadReply,
        }
    }

    pub(crate) const fn says_yes(&self) -> Option<bool> {
        match self.0 {
            Content::Upload(_) => None,
            Content::Reply { is_stored } => Some(is_stored),
        }
    }

    pub(crate) fn fields(&self) -> Vec<(&'static str, String)> {
        match &self.0 {
            Content::Upload(upload) if IS_ENABLED => vec![
                ("token", upload.token.text.to_string()),
                ("lock", upload.token.lock.to_string()),
                ("data", upload.quoted()),
            ],
            _ => Vec::new(),
        }
    }
}
