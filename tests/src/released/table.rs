//! The table of all releases, and the samples that corrections have changed since. `CHANGELOG.md` describes each fault.

/// What the tests must know about a release beyond the files in its folder.
#[derive(Debug)]
pub struct Release {
    /// The folder in `tests/released`, which is named after the release's commit.
    pub folder: &'static str,
    /// The name by which notices call the release.
    pub name: &'static str,
    /// How many files the folder has. The tests find the samples by their names, so only this number reveals a lost file.
    pub file_count: usize,
    /// The subfolders from which `course` builds a site.
    pub courses: &'static [&'static str],
    /// The path at which the site of `course` was served. The keys of the browser's storage hold that path.
    pub site: &'static str,
    /// The attempts in `browser/localStorage-unfinished.json`, each with how many of its questions are answered.
    pub unfinished: &'static [(&'static str, &'static str)],
    /// The options of a search without findings, whose first half is `fuzz/share-0.json`.
    pub search: Option<&'static str>,
    /// The groups of scenarios that no longer end as `scenario-digests.json` says.
    pub changed_scenarios: &'static [&'static [&'static str]],
    /// The files that no longer end as `figures.json` says.
    pub changed_figures: &'static [&'static str],
}

const DEFAULTS: Release = Release {
    folder: "",
    name: "",
    file_count: 0,
    courses: &["course"],
    site: "",
    unfinished: &[],
    search: None,
    changed_scenarios: &[],
    changed_figures: &[],
};

/// All releases that have samples, the oldest first.
pub const RELEASES: &[Release] = &[
    Release {
        folder: "ac2cf1b",
        name: "ac2cf1b",
        file_count: 123,
        courses: &[],
        ..DEFAULTS
    },
    Release {
        folder: "7384e89",
        name: "0.1.1",
        file_count: 154,
        // In each, a client's first server has no leader yet, so the client tries another.
        changed_figures: &["course/1-sessions.md", "course/2-locks.md"],
        changed_scenarios: &[
            WITH_EARLY_FAULTS,
            WITH_CUT_CLIENTS,
            WITH_LOST_SERVERS,
            WITH_ETCD_LOCKS,
            WITH_MOVING_CLIENTS,
        ],
        ..DEFAULTS
    },
    Release {
        folder: "f1b7b890",
        name: "0.1.2",
        file_count: 56,
        site: "bakery",
        // A client's first server has no leader yet, so the client tries another.
        changed_figures: &["course/2 Oven.md"],
        ..DEFAULTS
    },
    Release {
        folder: "85eebbd2",
        name: "0.1.3",
        file_count: 74,
        site: "harbour",
        courses: &["course", "notes"],
        unfinished: &[("second-examination#501", "5 of 16")],
        ..DEFAULTS
    },
    Release {
        folder: "b96f713a",
        name: "0.1.4",
        file_count: 83,
        site: "lighthouse",
        courses: &["course", "notes/docs"],
        unfinished: &[("sheet#602", "3 of 6")],
        // In each, a client stayed at a leader without a majority.
        changed_figures: &[
            "links/01-named-partitions.scope",
            "scripts/forced-members.scope",
            "scripts/named-partitions.scope",
        ],
        ..DEFAULTS
    },
    Release {
        folder: "b02b59e7",
        name: "0.1.5",
        file_count: 148,
        site: "buoy",
        unfinished: &[("sheet#701", "4 of 6")],
        changed_scenarios: &[
            WITH_EARLY_FAULTS,
            WITH_CUT_CLIENTS,
            WITH_LOST_SERVERS,
            WITH_ETCD_LOCKS,
            WITH_MOVING_CLIENTS,
        ],
        ..DEFAULTS
    },
    Release {
        folder: "416c1da8",
        name: "0.1.6",
        file_count: 167,
        site: "beacon",
        unfinished: &[("sheet#801", "4 of 5")],
        changed_scenarios: &[
            &[
                "late-confirmation",
                "lock-without-herd",
                "variant-longest-log-wins",
            ],
            WITH_CUT_CLIENTS,
            WITH_LOST_SERVERS,
            WITH_ETCD_LOCKS,
            WITH_MOVING_CLIENTS,
        ],
        // A follower kept a committed entry that `last-term-only` lets its leader overwrite.
        changed_figures: &["questions/01-what-if.scope"],
        ..DEFAULTS
    },
    Release {
        folder: "69e80d55",
        name: "0.1.7",
        file_count: 175,
        site: "lantern",
        unfinished: &[("sheet#901", "4 of 5")],
        search: Some(
            "--fast-backtracking off --no-op off --servers 3 --seeds 0..2 --duration 500ms",
        ),
        changed_scenarios: &[
            &["late-confirmation", "lock-without-herd"],
            WITH_CUT_CLIENTS,
            WITH_LOST_SERVERS,
            WITH_ETCD_LOCKS,
            WITH_MOVING_CLIENTS,
        ],
        ..DEFAULTS
    },
    Release {
        folder: "4cd22f5d",
        name: "0.1.8",
        file_count: 162,
        site: "compass",
        search: Some("--protocol zab --servers 3 --seeds 0..2 --duration 500ms"),
        changed_scenarios: &[WITH_LOST_SERVERS, WITH_ETCD_LOCKS, WITH_MOVING_CLIENTS],
        // In each, a client reconnects.
        changed_figures: &[
            "lectures/02-scenario.scope",
            "links/01-frames-wait-at-a-cut.scope",
        ],
        ..DEFAULTS
    },
    Release {
        folder: "e0a49b40",
        name: "0.1.9",
        file_count: 183,
        site: "sextant",
        changed_scenarios: &[WITH_MOVING_CLIENTS],
        // In each, a client tries another server, or a removed server stands for election.
        changed_figures: &[
            "course/sheet.md",
            "figures/04-show-spans.md",
            "scripts/removed-server-restarts.scope",
            "scripts/slow-client.scope",
            "scripts/two-silent-of-five.scope",
            "scripts/two-silent-of-nine.scope",
        ],
        ..DEFAULTS
    },
];

/// The scenarios that meet a fault of the releases up to 0.1.5.
const WITH_EARLY_FAULTS: &[&str] = &[
    "late-confirmation",
    "lock-fencing",
    "lock-without-herd",
    "zab-epoch-race",
    "zab-minority-leader",
    "zab-truncated",
];

/// The scenarios in which a client's frame meets a cut. They run as they did with `set behaviour-16 on`.
pub const WITH_CUT_CLIENTS: &[&str] = &[
    "etcd-watch-resumes",
    "lock-fencing",
    "zab-leader-behind",
    "zab-minority-leader",
];

/// The scenarios in which a client reconnects, or stays at a Raft server without a majority. All releases up to 0.1.8
/// ran them differently.
const WITH_LOST_SERVERS: &[&str] = &[
    "leader-crash",
    "lock-fencing",
    "lock-holder-asleep",
    "minority-partition",
    "retry-storm",
    "slow-leader-disk",
    "snapshot-carries-configuration",
    "transfer",
    "zab-committed-untold",
    "zab-leader-crash",
    "zab-minority-leader",
    "zab-observer",
    "zab-paper-figure-1",
    "zab-remove-leader",
];

/// The scenarios in which a client tries another server. All releases up to 0.1.9 went by the servers' numbers.
pub const WITH_MOVING_CLIENTS: &[&str] = &[
    "leader-crash",
    "lock-fencing",
    "lock-holder-asleep",
    "pre-vote",
    "zab-minority-leader",
    "zab-reconfig",
    "zab-remove-leader",
];

/// The scenario that waits for a removed server to depose the leader. Up to 0.1.9, it needed no setting for that.
pub const DISRUPTION: &str = "disruptive-server";

/// The page whose question about a removed server has another right answer for new students.
pub const CHANGED_ANSWER: &str = "e0a49b40/course/sheet.md";

/// The scripts that name no release, each with the setting under which it ends as it did.
pub const KEPT_BY_SETTING: &[(&str, &str)] = &[
    (
        "e0a49b40/scripts/removed-server-restarts",
        "ignore-outsiders off",
    ),
    ("e0a49b40/scripts/two-silent-of-five", "shuffle-servers off"),
    ("e0a49b40/scripts/two-silent-of-nine", "shuffle-servers off"),
];

/// The script whose client connected only because its wait doubled. ZooKeeper's client does not connect there either.
pub const SLOW_CLIENT: &str = "e0a49b40/scripts/slow-client";

/// The scenarios with an etcd lock of the default length, which was shorter up to 0.1.8.
const WITH_ETCD_LOCKS: &[&str] = &["etcd-lock-needs-fence", "file-server-fencing"];

/// The samples that meet a fault which has been corrected since. They open whole, and a notice says that they end in
/// another state. In both, a follower kept a committed entry that `last-term-only` lets its leader overwrite.
pub const CORRECTED: &[&str] = &[
    "416c1da8/links/06-what-if-result",
    "416c1da8/questions/01-what-if",
];

/// The samples in which a client stayed at a Raft leader without a majority. Today that leader sends the client away.
pub const SENT_AWAY: &[&str] = &[
    "b96f713a/links/01-named-partitions",
    "b96f713a/scripts/forced-members",
    "b96f713a/scripts/named-partitions",
];

/// Release 0.1.7 gave the link of a disaster one step for each action. It now has the steps that lead to its harm.
pub const OLD_DISASTER: &str = "69e80d55/lectures/04-disaster";
