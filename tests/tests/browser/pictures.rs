//! The pictures of histories and disks.
