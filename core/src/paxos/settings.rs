//! What an operator may choose.

use crate::defaults::defaults;
use crate::time::Duration;

defaults! {
    /// The dials of a replica. The defaults are those of a cluster that a person watches.
    #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
    #[non_exhaustive]
    pub struct Settings {
        /// The span from which a replica draws how long it waits for a master. A longer lease moves the span.
        pub election_timeout: (Duration, Duration) = (Duration::from_millis(150), Duration::from_millis(300)),
        /// How often a proposer repeats what is unanswered, and a master renews its lease.
        pub heartbeat: Duration = Duration::from_millis(50),
        /// How long a replica refuses other proposers after each message of the master.
        pub lease: Duration = Duration::from_millis(150),
        /// How much faster or slower than true time a clock may run, in parts per million.
        pub max_drift_ppm: u32 = 10_000,
        /// How far a master may propose beyond the slots that it has executed. All replicas need the same value.
        pub alpha: u64 = 4,
        /// How often a master raises its ballot without need; zero for never.
        pub boost_every: Duration = Duration::ZERO,
        /// Slots from one snapshot to the next; 0 for none by itself.
        pub snapshot_every: u64 = 0,
        /// Slots that stay in the log though the snapshot stands for them.
        pub snapshot_keep: u64 = 4,
    }
}
