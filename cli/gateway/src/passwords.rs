//! Gives each run its own session passwords.
//!
//! The simulation is deterministic, so every run makes the same ones, and a client of an earlier run could take over
//! a new session. Programs therefore see each password under a random mask. The recording holds it without the mask.

use std::hash::{BuildHasher, RandomState};

use quorumscope_core::zookeeper::Password;
use quorumscope_core::zookeeper::frame::Credentials;

pub(crate) struct Mask(Password);

impl Mask {
    pub(crate) fn random() -> Self {
        Self(Password::from_bits(RandomState::new().hash_one(())))
    }

    /// Turns the simulation's credentials into a program's, and back.
    pub(crate) fn toggle(&self, credentials: &mut Credentials) {
        let (password, mask) = (credentials.password.bytes(), self.0.bytes());
        credentials.password =
            Password::new(std::array::from_fn(|index| password[index] ^ mask[index]));
    }
}
