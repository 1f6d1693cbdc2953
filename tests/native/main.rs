//! Tests of the whole that need no set-up, in one program: linking one is faster than linking eight.

mod architecture;
mod chord;
mod chubby_sentences;
mod chubby_silence;
mod conform;
mod digests;
mod errors;
mod etcd_edges;
mod etcd_real;
mod fuzz;
mod goals;
mod impossible;
mod layers;
mod liars_and_fuzzy_snapshots;
mod paxos_explore;
mod paxos_fuzz;
mod play;
mod protocol_pages;
mod released;
mod repairs;
mod scenarios;
mod small_edges;
mod strangers;
mod three_locks;
mod view_page;
mod web_layers;
