//! Releases, and how the recording of one release is verified by another.

use super::recording::BEHAVIOUR;
use crate::digest::Digest;
use crate::sim::World;
use crate::view::digest_of;

/// The name of this release.
pub const RELEASE: &str = env!("CARGO_PKG_VERSION");

/// The first release of each behaviour. Two releases shared the version 0.1.0, so their commits name them.
const RELEASES: [(u32, &str); 12] = [
    (3, "709ade7"),
    (9, "ac2cf1b"),
    (10, "0.1.1"),
    (11, "0.1.2"),
    (12, "0.1.3"),
    (13, "0.1.4"),
    (14, "0.1.5"),
    (15, "0.1.6"),
    (16, "0.1.7"),
    (17, "0.1.8"),
    (18, "0.1.9"),
    (19, "0.1.10"),
];

/// The first behaviour whose recordings end with [`digest_of`]. Earlier ones hold a hash of internal state.
const FIRST_COMPARABLE: u32 = 10;

/// How the replay of a recording compares with the run that was recorded.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Replay {
    /// The replay ends in the recorded state.
    Same,
    /// This release cannot compute the kind of digest that the recording has.
    Unverified,
    /// The replay ends in another state.
    Changed,
}

impl Replay {
    /// Compares a world with a digest that was recorded under `behaviour`.
    pub fn compare(behaviour: u32, recorded: Digest, world: &World) -> Self {
        if recorded == digest_of(world) {
            Self::Same
        } else if is_comparable(behaviour) {
            Self::Changed
        } else {
            Self::Unverified
        }
    }
}

/// Whether this build computes the digests of a behaviour as its release did.
pub fn is_comparable(behaviour: u32) -> bool {
    (FIRST_COMPARABLE..=BEHAVIOUR).contains(&behaviour)
}

/// The name of the first release that has a behaviour.
pub fn first_release_of(behaviour: u32) -> Option<&'static str> {
    let release = RELEASES.iter().find(|(known, _)| *known == behaviour);
    release.map(|(_, name)| *name)
}

/// The release that has a behaviour, as words for a sentence: `release ac2cf1b`.
pub fn release_of(behaviour: u32) -> String {
    match first_release_of(behaviour) {
        Some(name) => format!("release {name}"),
        None if behaviour > BEHAVIOUR => format!("a later release (behaviour {behaviour})"),
        None => format!("an earlier release (behaviour {behaviour})"),
    }
}

/// One line for the reader of a recording from another release. `replay` is `None` until the recording has ended.
pub(super) fn notice(behaviour: u32, replay: Option<Replay>, has_failures: bool) -> Option<String> {
    let outcome = match replay {
        _ if behaviour == BEHAVIOUR => return None,
        Some(Replay::Same) => return None,
        None if is_comparable(behaviour) => return None,
        Some(Replay::Changed) => {
            "ends it in another state: either the run meets a fault that is now corrected, or its script was edited"
        }
        _ if has_failures => "runs it differently, so some of its lines fail",
        Some(Replay::Unverified) | None => {
            "runs the same commands, but cannot check that the result is the same"
        }
    };
    let recorded = release_of(behaviour);
    Some(format!(
        "This run was recorded with {recorded}. Release {RELEASE} {outcome}."
    ))
}
