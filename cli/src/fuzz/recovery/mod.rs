//! What a cluster must manage once its faults have ended.

pub(crate) mod calm;
pub(crate) mod demands;
pub(crate) mod endurance;
pub(crate) mod procedures;
pub(crate) mod silence;
