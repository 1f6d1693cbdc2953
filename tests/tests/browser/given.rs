//! The state that a lecturer gives, edited in the log grid.
