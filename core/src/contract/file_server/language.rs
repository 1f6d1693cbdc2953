//! The operations and conditions of the file server. They are the same under every lock service.

use crate::spec::{Call, Param, Signature, Type};

pub(crate) const OPERATIONS: &[Signature] = &[
    Signature::new(
        "upload",
        &[
            Param::required("DATA", Type::Text),
            Param::option("lock", Type::Text),
            Param::option("delay", Type::Duration),
            Param::flag("held"),
        ],
        "Sends new contents to the file server, with the token of a lock that the client believes it holds.",
        "upload \"by A\" held",
    ),
    Signature::new(
        "release-upload",
        &[],
        "Lets the client's oldest held upload travel on.",
        "release-upload",
    )
    .worded("release its held upload"),
];

pub(crate) const CONDITIONS: &[Signature] = &[
    Signature::new(
        "file-server has",
        &[Param::required("DATA", Type::Text)],
        "A file has these contents.",
        "file-server has \"by B\"",
    ),
    Signature::new(
        "file-server damaged",
        &[],
        "A former holder of a lock has overwritten the data of a later holder.",
        "file-server damaged",
    ),
    Signature::new(
        "file-server refused",
        &[],
        "The latest upload of some client was refused.",
        "file-server refused",
    ),
    Signature::new(
        "file-server idle",
        &[],
        "No upload is on its way or waits for a check.",
        "file-server idle",
    ),
];

/// Whether a word begins a row of the table.
pub(crate) fn begins(table: &[Signature], word: Option<&str>) -> bool {
    table.iter().any(|it| it.name.split(' ').next() == word)
}

/// Whether a call belongs to the file server, and not to a service.
pub(crate) fn owns(call: &Call) -> bool {
    let mut all = OPERATIONS.iter().chain(CONDITIONS);
    all.any(|it| it == call.signature && it.text == call.signature.text)
}
