//! Bursts of the command `request`. The tests count their work, and the benchmark `growth` times them.

/// What becomes of the requests, the lines before them, and the lines after them.
pub(crate) const BURSTS: [(&str, &str, &str); 5] = [
    ("uncommitted", "crash follower\ncrash follower", "wait 2s"),
    ("committed", "wait 1ms", "wait 1200ms\nexpect caught up"),
    (
        "lost behind a cut",
        "isolate leader",
        "wait 2s\nheal all\nwait 2s\nexpect caught up",
    ),
    (
        "committed after a short cut",
        "isolate leader",
        "wait 60ms\nheal all\nwait 2s\nexpect caught up",
    ),
    (
        "missed by a cut-off follower",
        "isolate follower",
        "wait 2s\nheal all\nwait 2s\nexpect caught up",
    ),
];

/// A script that ends where the burst begins.
pub(crate) fn cluster(protocol: &str, before: &str) -> String {
    format!(
        "protocol {protocol}\nservers 3\nseed 7\nuntil leader and caught up\nwait 100ms\n{before}\n"
    )
}
