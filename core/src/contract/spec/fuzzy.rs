//! The conditions about the latest fuzzy snapshot under Zab.

use super::{Call, Param, Signature, Type};

const ZNODE: &[Param] = &[
    Param::required("PATH", Type::Text),
    Param::required("DATA", Type::Text),
];

pub(crate) const HAS: Signature = Signature::new(
    "fuzzy-has",
    ZNODE,
    "The fuzzy snapshot is complete, and has this znode with these data.",
    "fuzzy-has /a 90",
);
pub(crate) const IS_TORN: Signature = Signature::new(
    "fuzzy-matches-no-instant",
    &[],
    "The fuzzy snapshot is complete, and its server has never had that tree.",
    "fuzzy-matches-no-instant",
);
const COMMANDS_GIVE: Signature = Signature::new(
    "commands-would-give",
    ZNODE,
    "A replay of the clients' commands over the fuzzy snapshot would leave these data in this znode.",
    "commands-would-give /b 100",
);

pub(crate) const CONDITIONS: &[Signature] = &[HAS, IS_TORN, COMMANDS_GIVE];

/// Whether a call is one of these conditions.
pub(crate) fn owns(call: &Call) -> bool {
    CONDITIONS.contains(call.signature)
}
