//! What a cluster must manage once its faults have ended, or have left a majority sound.

pub(crate) mod calm;
pub(crate) mod demands;
pub(crate) mod endurance;
pub(crate) mod excuses;
pub(crate) mod majority;
mod outage;
pub(crate) mod procedures;
pub(crate) mod silence;
mod tenants;
