//! Why an operation fails.

macro_rules! errors {
    ($($variant:ident $name:literal $meaning:literal;)*) => {
        /// A failed operation has changed nothing. Only after `SessionExpired` is its outcome unknown.
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
        pub(crate) enum Error {
            $($variant,)*
        }

        /// What the condition `answered` takes.
        pub(super) const OUTCOMES: &[&str] = &["ok", "cached", $($name),*];

        impl Error {
            /// The name in scripts.
            pub(crate) const fn name(self) -> &'static str {
                match self {
                    $(Self::$variant => $name,)*
                }
            }

            /// What the error means, as a clause without a full stop.
            pub(crate) const fn explain(self) -> &'static str {
                match self {
                    $(Self::$variant => $meaning,)*
                }
            }
        }
    };
}

errors! {
    NotFound "NOT_FOUND" "no node has that name";
    NoParent "NO_PARENT" "the directory above the node does not exist";
    Exists "EXISTS" "a node of that name exists already";
    NotEmpty "NOT_EMPTY" "the directory still has children";
    IsDirectory "IS_DIRECTORY" "a directory has no contents";
    NotDirectory "NOT_DIRECTORY" "a file has no children";
    TooLarge "TOO_LARGE" "a file holds at most 256 kB (262144 bytes)";
    WrongGeneration "WRONG_GENERATION" "the file's content generation is not the one that the write names";
    Denied "PERMISSION_DENIED" "the client or its handle lacks the permission";
    Busy "LOCK_BUSY" "another client holds the lock";
    Delayed "LOCK_DELAYED" "the last holder's session has expired, and its lock-delay is still running";
    DelayTooLong "LOCK_DELAY_TOO_LONG" "the lock-delay is longer than the setting max-lock-delay allows";
    OtherMode "OTHER_MODE" "the client holds the lock in the other mode, and must release it first";
    NotHeld "NOT_HELD" "the client does not hold the lock";
    AlreadyWaiting "ALREADY_WAITING" "the client already waits for that lock";
    Canceled "CANCELED" "the client has stopped waiting";
    NoSequencer "NO_SEQUENCER" "the client has never held that lock, so it must name a generation";
    StaleSequencer "STALE_SEQUENCER" "the lock is no longer held in the sequencer's mode and generation";
    NoHandle "NO_HANDLE" "the client has not opened a handle on that node";
    Closed "CLOSED_HANDLE" "the client has closed its handle, and must open a new one with open-handle";
    Poisoned "POISONED_HANDLE" "the client has poisoned its handle, and must open a new one with open-handle";
    InvalidHandle "INVALID_HANDLE" "the handle's node has been deleted, and a new node of that name needs a new handle";
    SessionExpired "SESSION_EXPIRED" "the session has expired, and its handles and locks with it";
    Unavailable "UNAVAILABLE" "the client could not open a session within the grace period";
}
