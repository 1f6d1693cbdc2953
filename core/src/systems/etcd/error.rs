//! etcd's errors, with the codes and messages that its gRPC interface gives.

/// Builds the errors from one table, so that name, code and message cannot drift apart.
macro_rules! errors {
    ($($variant:ident, $name:literal, $code:literal, $message:literal, $explain:literal;)*) => {
        /// Why a request failed. `Display` writes etcd's own message.
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, thiserror::Error)]
        pub(crate) enum Error {
            $(#[error($message)] $variant,)*
        }

        impl Error {
            pub(crate) const ALL: &'static [Self] = &[$(Self::$variant),*];

            /// The name in scripts and traces: `COMPACTED`.
            pub(crate) const fn name(self) -> &'static str {
                match self { $(Self::$variant => $name,)* }
            }

            /// The name of the gRPC status code: `OutOfRange`.
            pub(crate) const fn code(self) -> &'static str {
                match self { $(Self::$variant => $code,)* }
            }

            /// What the error means, as a clause without a full stop.
            pub(crate) const fn explain(self) -> &'static str {
                match self { $(Self::$variant => $explain,)* }
            }
        }
    };
}

errors! {
    EmptyKey, "EMPTY_KEY", "InvalidArgument", "etcdserver: key is not provided",
        "a key must not be empty";
    KeyNotFound, "KEY_NOT_FOUND", "InvalidArgument", "etcdserver: key not found",
        "the put keeps the value or lease of a key that does not exist";
    ValueProvided, "VALUE_PROVIDED", "InvalidArgument", "etcdserver: value is provided",
        "the put gives a value and also asks to keep the old one";
    LeaseProvided, "LEASE_PROVIDED", "InvalidArgument", "etcdserver: lease is provided",
        "the put gives a lease and also asks to keep the old one";
    DuplicateKey, "DUPLICATE_KEY", "InvalidArgument", "etcdserver: duplicate key given in txn request",
        "the transaction puts a key twice, or both puts and deletes it";
    TooManyOps, "TOO_MANY_OPS", "InvalidArgument", "etcdserver: too many operations in txn request",
        "a transaction may have 128 comparisons, and 128 operations in each branch";
    RequestTooLarge, "REQUEST_TOO_LARGE", "InvalidArgument", "etcdserver: request is too large",
        "a request may have 1.5 MiB";
    Compacted, "COMPACTED", "OutOfRange", "etcdserver: mvcc: required revision has been compacted",
        "a compaction has already discarded the history at that revision";
    FutureRev, "FUTURE_REV", "OutOfRange", "etcdserver: mvcc: required revision is a future revision",
        "the server has not reached that revision";
    LeaseNotFound, "LEASE_NOT_FOUND", "NotFound", "etcdserver: requested lease not found",
        "the lease has expired, was revoked or never existed";
    LeaseExists, "LEASE_EXISTS", "FailedPrecondition", "etcdserver: lease already exists",
        "another lease has that id";
    LeaseTtlTooLarge, "LEASE_TTL_TOO_LARGE", "OutOfRange", "etcdserver: too large lease TTL",
        "a lease may last 9,000,000,000 seconds";
    Timeout, "TIMEOUT", "Unavailable", "etcdserver: request timed out",
        "no answer came in time, so a write may or may not have happened";
    NoLeader, "NO_LEADER", "Unavailable", "etcdserver: no leader",
        "the server knows no leader";
    Unreachable, "UNREACHABLE", "Unavailable", "connection error",
        "the connection failed, so a write that was sent may or may not have happened";
    Learner, "LEARNER", "Unavailable", "etcdserver: rpc not supported for learner",
        "a learner serves only serializable reads and its status";
    Unhealthy, "UNHEALTHY", "Unavailable", "etcdserver: unhealthy cluster",
        "too few voters would be left within the leader's reach to risk this change";
    MemberExists, "MEMBER_EXISTS", "FailedPrecondition", "etcdserver: member ID already exist",
        "that server is a member already";
    MemberNotFound, "MEMBER_NOT_FOUND", "NotFound", "etcdserver: member not found",
        "that server is no member";
    NotLearner, "NOT_LEARNER", "FailedPrecondition", "etcdserver: can only promote a learner member",
        "that member is a voter already";
    LearnerNotReady, "LEARNER_NOT_READY", "FailedPrecondition", "etcdserver: can only promote a learner member which is in sync with leader",
        "the learner does not keep up with the leader";
}

impl Error {
    /// Whether the cluster gave no verdict on the request, as opposed to refusing it.
    pub(crate) const fn is_unavailable(self) -> bool {
        matches!(self, Self::Timeout | Self::NoLeader | Self::Unreachable)
    }
}
