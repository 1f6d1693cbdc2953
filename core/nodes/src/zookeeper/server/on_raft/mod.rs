//! What a server does where commands are replicated, and every server carries them out.

pub(super) mod majority;
pub(super) mod outbox;
pub(super) mod reconfiguration;
pub(super) mod replay;
pub(super) mod reports;
pub(super) mod side;
