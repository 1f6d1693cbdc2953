//! The built page in a browser, as a reader meets it.
//!
//! `cargo xtask test --only browser` runs these; they need `dist/`, Chromium and its driver.

mod api;
mod bad_input;
mod chord;
mod clipboard;
mod compare;
mod compatibility;
mod console;
mod controls;
mod coordination;
mod course;
mod diagram;
mod disaster;
mod embedded;
mod etcd;
mod examination;
mod faults;
mod figures;
mod files;
mod given;
mod harness;
mod hosts;
mod keys;
mod laboratory;
mod leases;
mod lesson;
mod live;
mod loading;
mod log;
mod multi_paxos;
mod one_screen;
mod packages;
mod page;
mod pictures;
mod raft;
mod recipes;
mod released;
mod ring;
mod settings;
mod share;
mod small_systems;
mod smoke;
mod time;
mod zab;
mod znodes;
