//! Runs in which a sentence is easy to get wrong, and runs for the claims that random runs seldom make.

use quorumscope_core::history::{Player, Recording};
use quorumscope_core::ids::ClientId;
use quorumscope_core::script::parse;
use quorumscope_core::view::state_of;

use super::survey::Survey;

/// A script, and what the state line says at its end.
const CASES: &[(&str, &str)] = &[
    (
        "servers 3; timeout S1; client A create /a ephemeral; until client A idle; client A kill; cut S1 -> S3; cut S2 -> S3; wait 3s",
        ", but lacks a majority: S1 and S2 cannot answer S3.",
    ),
    (
        "servers 3; timeout S1; client A create /a ephemeral; until client A idle; client A kill; cut S1 -> S3",
        "A was killed. A's session timer has at most 650 ms left. If the session expires, /a is deleted.",
    ),
    (
        "servers 3; until leader; client A create /a ephemeral; until client A idle; client A kill; client A open; wait 200ms",
        "A's old session still owns /a, which is deleted when that session expires.",
    ),
    (
        "protocol zab; servers 3; until leader; client A create /a; until client A idle and caught up; crash S1; crash S2; crash S3; wipe S1; wipe S2; wipe S3; restart all; until leader; wait 500ms",
        "A has seen zxid 0x100000002, but no running server has more than 0x100000000.",
    ),
    (
        "protocol zab; servers 3; wait 500ms; reconfigure S1 S2; until message FOLLOWERINFO; wait 30ms",
        " is the named successor. Before it leads",
    ),
    (
        "servers 3; set snapshot-every 2; set snapshot-keep 0; set snapshot-chunk 300; timeout S1; wait 200ms; crash S3; request S1; wait 99ms; request S1; wait 99ms; request S1; wait 99ms; request S1; wait 200ms; restart S3; disk S3 1s; wait 400ms",
        "S3 is behind S1: it gets a snapshot",
    ),
    (
        "servers 3; timeout S3; wait 200ms; cut S1 -> S3; wait 1s",
        "S1 cannot answer S3.",
    ),
    (
        "protocol zab; servers 3; wait 500ms; cut S1 -> S3; cut S2 -> S3; wait 500ms",
        "S2 still waits for S3, but ",
    ),
    (
        "protocol zab; servers 3; wait 400ms; crash S1; cut S2 -> S1; wait 500ms; restart S1; wait 5s",
        "S1 joins a leader only on the votes of a majority, but S2 cannot answer S1.",
    ),
    (
        "protocol zab; servers 4; set observers 1; wait 500ms; reconfigure S2 S3 S4 learner S1; until message ACK S2 -> S3; drop ACK S2 -> S3; wait 5s",
        "S2 joins a leader only on the votes of a majority, but S4 is still an observer.",
    ),
    (
        "protocol etcd; wait 1s; client A put k 1; client A get k --consistency s; until client A idle",
        "get k",
    ),
    (
        "servers 3; timeout S1; wait 200ms; pause S2; transfer S1 -> S2; wait 10ms",
        "S2 is paused",
    ),
    (
        "protocol zab; servers 3; wait 500ms; client A open S1 timeout 2s; wait 200ms; cut S1 -> A; client A create /a; wait 200ms",
        "the link between A and S1 is cut",
    ),
    ("servers 1; until leader; crash S1", "No server is running."),
    (
        "servers 3; set election-timeout 200ms; wait 500ms",
        "the same election timeout, 200 ms, so the split may repeat",
    ),
    (
        "protocol zab; crash S4; crash S5; cut S1 S2; wait 2s",
        "S1 joins a leader only on the votes of a majority, but S4 and S5 are down, and S2 is cut off from S1.",
    ),
    (
        "servers 3; set no-op off; wait 1s; request S1; until S2 log 1; crash S1; timeout S2; wait 1s",
        "Until a request adds one, it cannot commit its log up to entry 1, answer linearizable reads or change the membership.",
    ),
    (
        "servers 3; set variant commit-scan-stops; wait 1s; request S1; until S2 log 2; crash S1; timeout S2; wait 1s",
        "S2 has not committed entry 2.",
    ),
    (
        "wait 1s; request leader; request leader",
        "S5 has appended x = 2 as entry 3. No other server has it yet.",
    ),
    (
        "protocol zab; wait 1s; request leader",
        "S5 has appended x = 1 as transaction ⟨1, 1⟩. No other server has it yet.",
    ),
    (
        "until leader; client A create /x old; client A get /x watch; client A exists /y watch; client A create /x; wait 400ms; client B set /x new; wait 400ms; client A get /x; wait 50ms; client B delete /x; wait 200ms; isolate A; wait 600ms",
        "every entry is committed.",
    ),
    (
        "servers 3; wait 1s; reconfigure S1 S2 explicit; wait 1s",
        "The change waits for the command `leave joint`.",
    ),
    (
        "servers 3; wait 1s; add S4; crash S4; reconfigure S1 S2 S3 S4; wait 150ms",
        "makes it a voter. S4 is down.",
    ),
    (
        "servers 3; wait 1s; crash S3; reconfigure S1 S2; wait 1s; crash S1; wait 1s",
        "only 1 server can vote. S1 is down.",
    ),
    (
        "servers 3; wait 1s; client A; wait 200ms; disk S2 bandwidth 1kB/s; disk S3 bandwidth 1kB/s; client A create /a size 100kB; wait 1s; crash S1; wait 3s",
        "The disks of S2 and S3 manage only 1kB/s.",
    ),
    (
        "servers 3; wait 1s; client A; wait 200ms; network bandwidth 10kB/s; client A create /a size 100kB; wait 100ms",
        "manage only 10kB/s.",
    ),
    (
        "servers 3; wait 1s; drop all RequestVote; crash S1; wait 2s",
        "There is no leader.",
    ),
    (
        "protocol etcd; wait 1s; client A lock l; wait 500ms; client B lock l --ttl 2; wait 500ms; pause B; wait 4s",
        "A holds the lock l.",
    ),
    (
        "timeout S1; until S1 committed 1; wait 100ms; partition S1 S2 S3 | S4 S5; wait 1s; crash S1; restart S1; timeout S4; timeout S5; wait 40ms",
        "but lacks a majority: it reaches only S5.",
    ),
    (
        "servers 3; until leader; add S4; crash S1; crash S2; crash S3; wait 1s",
        "an election needs 2 of 3 votes, but none of the voters can vote. S1, S2 and S3 are down.",
    ),
    (
        "protocol zab; servers 3; until leader; client A open S1; client A create /e ephemeral; until client A idle; client A close; until not znode /e",
        "A has asked to close its session.",
    ),
    (
        "protocol zab; servers 4; until S4 leader; wait 200ms; crash S2; cut S1 S4; wait 20s",
        "S4 is the best candidate, but lacks a majority: it reaches only S3.",
    ),
    (
        "protocol zab; servers 3; disk S3 full; wait 500ms",
        "S3 is the best candidate, but it cannot write to its disk.",
    ),
    (
        "protocol zab; servers 3; until S3 leader; wait 300ms; add S4; add S5; wait 500ms; reconfigure S3 S4 S5; crash S4; crash S5; wait 2s",
        "2 of the 3 new voters, but only 1 of them can vote. S4 and S5 are down.",
    ),
    (
        "protocol zab; servers 3; until S3 leader; wait 200ms; reconfigure S1 S2; until not S3 voter; wait 30ms",
        "S3 is no longer a voter and commits nothing more.",
    ),
    (
        "protocol zab; servers 3; until leader; wait 100ms; client A open S2; client A create /e ephemeral; until client A idle and caught up; crash S1; configure S1 voters S1; restart S1; until violated committed_log_durability or S1 leader for 5s; wait 3s",
        "Each leads its own ensemble",
    ),
    (
        "protocol zab; seed 5; wait 400ms; cut S3 S5; wait 50ms",
        "S3 is cut off from S5. But a majority still follows S5.",
    ),
    (
        "until leader; client A create /e ephemeral; until client A idle; client A kill; client B takeover A; wait 300ms",
        "every entry is committed.",
    ),
    (
        "timeout S1; until leader; client A open S2; client A servers S2; until client A idle; isolate A; wait 550ms",
        "A tries to connect, but the link between A and S2 is cut.",
    ),
    (
        "protocol zab; until leader; network loss 100%; wait 3s",
        "links that lose every message separate the voters.",
    ),
    (
        "servers 4; seed 14; align timers; wait 100ms",
        "The votes are split between S1 and S3",
    ),
    (
        "servers 3; given S1 S2 log 1; cut S1 S2; cut S1 S3; disk S1 full; crash S2; wait 1s",
        "but only 1 server can vote. S2 is down, and S1 cannot write to its disk.",
    ),
    (
        "given S1 S2 S3 S4 log 1; partition S1 | S2 | S3 | S4; wait 1s",
        "S5 reaches a majority, but S5's log is behind those of S1, S2, S3 and S4.",
    ),
    (
        "servers 3; set election-timeout 3s..4s; timeout S1; until S1 committed 1; crash S3; request S1; until S2 log 2; link S1 S2 latency 2s; wait 10ms",
        "The links S1 → S2 and S2 → S1 take 2000 ms.",
    ),
    (
        "protocol zab; servers 3; wait 800ms; link S2 S3 latency 400ms; disk S2 1s; disk S3 full; wait 400ms",
        "S3 leads. The disk of S2 takes 1000 ms. The links S2 → S3 and S3 → S2 take 400 ms.",
    ),
    (
        "until leader; client A recipe readlock /l; client A recipe revocablereadlock /l; wait 1s",
        "A holds the lock /l for reading.",
    ),
    (
        "servers 3; crash S3; disk S2 2s; wait 5s",
        "The disk of S2 takes 2000 ms.",
    ),
    (
        "protocol zab; servers 3; until leader; network latency 400ms; wait 9s",
        "and 2 more take 400 ms.",
    ),
    (
        "servers 3; seed 5; off persist_vote; cut S1 S3; until S1 leader; cut S1 S2; crash S2; wait 20ms; restart S2; until S3 leader",
        "lead in the same term",
    ),
    (
        "protocol etcd; until leader; client A put l/0 x; client A lock l; wait 1s",
        "the oldest is l/0, which has no lease.",
    ),
    (
        "protocol etcd; until leader; client A lock l --ttl 1; until client A holds l; link A latency 5s; clock leader drift 400000ppm; wait 10ms",
        "link is too slow for a lease",
    ),
    (
        "protocol etcd; servers 3; timeout S3; wait 1s; crash S1; configure S1 voters S1; restart S1; crash S3; wait 1s; reconfigure S1 S2 via S1",
        "S1 waits for S2 to catch up before it makes it a voter.",
    ),
    (
        "protocol etcd; servers 3; timeout S1; wait 1s; cut S1 -> S3; reconfigure S1 S2; wait 2s; reconfigure S1 S2 S3; cut S2 -> S1; wait 50ms; crash S1",
        "S3 was removed from the cluster and serves no clients.",
    ),
    (
        "protocol zab; until S5 leader; wait 500ms; reconfigure S3 S4 S5; crash S4; wait 2ms; pause S5",
        "S5 is paused.",
    ),
    (
        "protocol etcd; until leader; client A put k 1; client A put k 2; client A compact 3; client A watch k --rev 1; wait 1s",
        "A has lost its watch on k: the history before revision 3 is compacted.",
    ),
    (
        "protocol etcd; until leader; client A txn if (version k > 0) then (put x 1); until client A idle; wait 100ms",
        "the key k does not exist.",
    ),
    (
        "until leader; client A open S2; client A exists /x watch; wait 300ms; crash S2; wait 20ms",
        "A is not connected.",
    ),
];

/// A script, what the state line says at its end, and a false sentence that is near at hand.
const TRAPS: &[(&str, &str, &str)] = &[
    (
        "servers 3; timeout S1; wait 200ms; pause S2; disk S3 50ms; request S1; until S3 log 2; pause S3; disk S3 full; wait 200ms; resume S3",
        "S1 cannot commit entry 2",
        "S1 can commit",
    ),
    (
        "servers 3; timeout S1; wait 200ms; pause S2; request S1; until S3 log 2; pause S3; wait 5ms; disk S3 full; wait 60ms; resume S3",
        "S1 can commit entry 2",
        "cannot commit",
    ),
    (
        "servers 3; timeout S1; wait 200ms; pause S2; disk S3 full; pause S3; request S1; wait 100ms; resume S3",
        "S1 cannot commit entry 2",
        "S1 can commit",
    ),
    (
        "servers 5; timeout S1; wait 200ms; isolate S5; until S5 candidate; pause S5; reconfigure S1 S2 S3; wait 1s; crash S4; crash S1; crash S2; wait 1s",
        "S1 and S2 are down",
        "S5 is paused",
    ),
    (
        "protocol etcd; servers 3; timeout S1; wait 1s; client A lease grant 2 --id a1; client A put k 1 --lease a1; wait 200ms; request S1; request S1; request S1; request S1; request S1; request S1; request S1; request S1; request S1",
        "S1 has appended",
        "expires",
    ),
    (
        "protocol zab; servers 3; until S3 leader; wait 100ms; cut S1 -> S3; cut S2 -> S3; request S3; until S1 log 1 and S2 log 1",
        "S1 and S2 cannot answer S3",
        "reaches no other server",
    ),
    (
        "protocol zab; servers 3; until S3 leader; wait 100ms; cut S3 -> S1; cut S3 S2; wait 20ms",
        "S2 is cut off from S3. S1 does not hear S3",
        "reaches no other server",
    ),
    (
        "protocol zab; until S5 leader; wait 200ms; crash S5; until message LEADERINFO; isolate S4; wait 500ms",
        "S1, S2 and S3 still wait for S4, but S4 reaches no other server.",
        "is elected",
    ),
    (
        "protocol zab; servers 3; until message LEADERINFO; cut S1 -> S3; cut S2 -> S3; wait 500ms",
        "still wait for S3, but S1 and S2 cannot answer S3.",
        "reaches no other server",
    ),
    (
        "protocol zab; servers 3; until message LEADERINFO; pause S3; wait 500ms",
        "S1 and S2 still wait for S3, but S3 is paused.",
        "reaches no other server",
    ),
    (
        "protocol etcd; servers 3; wait 1s; client A open S3; wait 200ms; client A put a 1; until key a on S3; hold m130; crash S1; crash S2; wait 20ms; timeout S3; wait 1ms",
        "A waits for S3 to answer `put a 1`.",
        "but S3 knows no leader",
    ),
    (
        "protocol zab; servers 3; wait 1s; client A open S3 timeout 4s; wait 200ms; client A create /a; until znode /a on S3; hold m138; crash S1; crash S2; wait 50ms",
        "A waits for an answer to create /a.",
        "but no leader has a majority",
    ),
    (
        "protocol zab; servers 3; wait 1s; client A open S3 timeout 4s; wait 200ms; client A create /a; pause A; wait 200ms; crash S1; crash S2; wait 500ms; resume A",
        "A waits for an answer to create /a.",
        "but no leader has a majority",
    ),
    (
        "protocol raft; servers 6; seed 2; given S1 log 1 1 3 3 3 5; given S2 log 1 1 6 6 6 6 6; given S3 log 1 1 1 1 1 1; given S4 S5 S6 log 1 1; timeout S1; until S1 leader",
        "S2 and S3 have entries that the leader S1 lacks.",
        "will overwrite",
    ),
    (
        "protocol zab; servers 3; until S3 leader; add S4; wait 500ms; link S3 S4 latency 2ms; request S3; reconfigure S1 S2 S3 S4; wait 15ms; expect not znode /x",
        "So far, S3 counts only itself.",
        "S3 and S4 have",
    ),
    (
        "protocol zab; until S5 leader; wait 200ms; partition S4 S5 | S1 S2 S3; request S5; wait 3500ms; heal all; wait 300ms; expect S4 looking and S5 looking",
        "S4 and S5 wait to send their votes again.",
        "within",
    ),
    (
        "servers 3; timeout S3; until S3 committed 1; wait 200ms; cut S1 -> S3; cut S2 -> S3; request S3; wait 3s",
        "No cut stops S3's heartbeats to S1 and S2.",
        "can elect",
    ),
    (
        "servers 3; timeout S3; until S3 committed 1; wait 200ms; cut S1 -> S3; cut S2 -> S3; request S3; cut S3 -> S1; wait 20ms",
        "S3 cannot commit entry 2",
        "No cut stops",
    ),
    (
        "servers 3; timeout S2; until S2 committed 1; crash S1; request S2; pause S2",
        "S2 cannot commit entry 2: S2 is paused.",
        "has to wait",
    ),
    (
        "protocol raft; servers 5; timeout S5; until S5 committed 1; client A open S5 timeout 2s; until client A connected; disk S1 100ms; disk S2 3s; disk S3 3s; disk S4 3s; create /a; wait 500ms",
        " counts S1 and S5. The disks of S2, S3 and S4 take 3000 ms.",
        "100 ms",
    ),
    (
        "protocol zab; servers 3; until leader; wait 200ms; client A open S1; client A recipe lock /l; until client A holds /l; client B open S3; client B recipe lock /l; wait 300ms; link A latency 100ms; client A close; until client B holds /l",
        "B holds the lock /l.",
        "believes",
    ),
    (
        "protocol raft; servers 3; timeout S1; until S1 committed 1; client A open S1 timeout 2s; until client A connected; link A latency 100ms; create /x; until znode /x; crash S2; crash S3",
        "A waits for an answer to create /x. The answer is on its way.",
        "no leader has",
    ),
    (
        "protocol etcd; servers 3; timeout S1; until S1 committed 1; client A open S3; put a 1; wait 200ms; crash S1; crash S2; wait 1s; link A latency 100ms; get a --consistency s; wait 50ms",
        "A waits for S3 to answer `get a --consistency s`.",
        "knows no leader",
    ),
    (
        "protocol zab; servers 3; until leader; wait 200ms; client A recipe lock /l; until client A holds /l; client B recipe lock /l; wait 300ms; isolate B; wait 1500ms; client A release /l; wait 2s",
        "B's session has expired",
        "B waits for the lock",
    ),
    (
        "protocol etcd; servers 3; timeout S1; until S1 leader; add S4; wait 200ms; member add S4 --learner; until S1 log 2",
        "S4 is now a learner. This is final once entry 2 is committed.",
        "The voters",
    ),
    (
        "protocol zab; servers 3; set sync-limit 20; until S3 leader; wait 300ms; client A open S1 timeout 2s; until client A connected and caught up; link S3 -> S1 latency 500ms; client B open S3; until client B connected",
        "S3 leads",
        "old data",
    ),
    (
        "until leader; client A open S1 timeout 2s; until client A connected; link A latency 220ms; client A connect S2; wait 100ms",
        "A round trip takes at least 440 ms, but A waits only 400 ms for a handshake.",
        "is cut",
    ),
    (
        "protocol zab; servers 3; until S3 leader; wait 300ms; isolate S3; wait 3s; heal all; wait 500ms",
        "S3 waits to send its vote again.",
        "cut off",
    ),
    (
        "servers 3; until leader; wait 200ms; client A recipe lock /l; until client A holds /l; client B recipe lock /l; wait 200ms; pause A; until client B holds /l",
        "A still believes that it holds the lock /l, but its session has expired. B holds it now.",
        "does not know it yet",
    ),
    (
        "servers 3; until leader; wait 200ms; client A recipe lock /l; until client A holds /l; client B recipe lock /l; wait 1ms",
        "A holds the lock /l.",
        "B waits for it",
    ),
    (
        "servers 3; until leader; client A create /l; client A create /l/lock- sequential; until client A idle; client B recipe lock /l; wait 400ms",
        "/l/lock-0000000000 is persistent, so it stays ahead of B until a client deletes it.",
        "holds",
    ),
    (
        "servers 3; until leader; client A recipe doublebarrier /b size 3; client B recipe doublebarrier /b size 3; wait 600ms",
        "A and B wait at the barrier /b: 2 of 3 clients have arrived.",
        "lock",
    ),
    (
        "protocol zab; set observers 2; until leader; wait 300ms; partition S5 | S1 S2 S3 S4; wait 1s; client A open S5 read-only; client A servers S5; wait 300ms; crash S1",
        "A is connected to S5 in read-only mode",
        "of 3 servers",
    ),
    (
        "protocol zab; set observers 2; until leader; wait 300ms; isolate S5; wait 100ms",
        "S5 is cut off from S3.",
        "majority",
    ),
    (
        "protocol zab; set observers 2; until leader; wait 300ms; disk S1 1s; disk S2 1s; request leader; wait 100ms",
        "when 2 of 3 voters have confirmed it",
        "3 servers",
    ),
    (
        "servers 4; timeout S1; until S1 committed 1; wait 100ms; cut S1 -> S4; reconfigure S1 S2 S3; wait 60ms; heal all; until S4 candidate",
        "because it has been removed and the leader S1 no longer sends it heartbeats",
        "although",
    ),
    (
        "protocol zab; servers 3; until S3 leader",
        "no transaction",
        "missing transactions",
    ),
    (
        "servers 3; timeout S1; until S1 committed 1; client A open S1 timeout 2s; until client A connected; client A kill",
        "at most 2.1 s left",
        "3 s",
    ),
    (
        "servers 3; timeout S1; until S1 committed 1; client A open S2 timeout 2s; until client A connected; link S1 -> S2 latency 100ms; create /x; until znode /x; wait 60ms; crash S3; cut S2 -> S1",
        "A waits for an answer to create /x.",
        "is cut off from the leader",
    ),
    (
        "servers 3; timeout S1; until S1 committed 1; client A open S2 timeout 2s; until client A connected and caught up; cut S2 -> S1; create /x; wait 50ms; crash S3; wait 20ms",
        "but S2 is cut off from the leader S1",
        "but no leader has",
    ),
    (
        "protocol etcd; servers 3; timeout S1; until S1 committed 1; client A open S1; client A lock j --ttl 3; until client A holds j; client B open S2; isolate B; client B lock j; wait 200ms",
        "A holds the lock j.",
        "B waits for it",
    ),
    (
        "servers 3; until leader; client A create /l; client A create /l/lock- ttl 2s sequential; until client A idle; client B recipe lock /l; wait 400ms",
        "B waits for the lock /l.",
        "is persistent",
    ),
    (
        "servers 3; timeout S1; until S1 committed 1; client A open S1 timeout 2s; until client A connected and caught up; client A recipe doublebarrier /b size 2; wait 300ms; pause A; client B recipe doublebarrier /b size 2; until client B holds /b; client B close; wait 100ms",
        "A is paused",
        "at the barrier",
    ),
    (
        "servers 3; timeout S1; until S1 committed 1; link S1 S2 latency 200ms; disk S1 1s; wait 10ms",
        "S1 leads. The disk of S1 takes 1000 ms. The links S1 → S2 and S2 → S1 take 200 ms.",
        "ready",
    ),
    (
        "protocol zab; servers 3; until S3 leader; wait 300ms; disk S3 full; request S3; request S3",
        "S3",
        "has appended x = 2",
    ),
    (
        "timeout S1; until S1 leader and caught up; client A open S1; wait 300ms; partition leader-in-minority; wait 700ms",
        "S1 serves no clients, because it leads, but a majority no longer answers its heartbeats.",
        "not joined",
    ),
    (
        "set quick-reconnect off; set shuffle-servers off; seed 5201; wait 71719us; client A create /e ephemeral; client A recipe lock /l; client B recipe lock /l; wait 71719us; crash S2; wait 42765us; isolate S5; wait 775468us; cut S1 -> S3",
        "B waits for an answer to create /l.",
        "but S1 is cut off",
    ),
    (
        "protocol zab; servers 2; seed 3775; set quick-reconnect off; wait 79225us; client A create /e ephemeral; client A recipe lock /l; client B recipe lock /l; wait 336246us; cut S1 -> S2",
        "A waits for an answer to create /l/A1x1-lock-.",
        "but S1 is cut off",
    ),
    (
        "servers 3; timeout S1; wait 200ms; pause S2; pause S3; wait 500ms; resume S2",
        "S1 leads.",
        "ready for writes",
    ),
    (
        "servers 3; set membership single-server; timeout S1; until leader; wait 50ms; reconfigure S1 S2; wait 200ms; client A open S1; until client A connected; link S1 S3 latency 40ms; reconfigure S1 S2 S3; wait 20ms; disk S1 full; client A create /a; wait 20ms",
        "A waits for an answer to create /a.",
        "no leader has a majority",
    ),
    (
        "servers 2; timeout S2; until leader; wait 100ms; crash S1; configure S1 voters S1; restart S1; wait 500ms; crash S1; wipe S1; restart S1; wait 100ms; crash S2; wait 1s",
        "S2 is down",
        "S1 is down",
    ),
    (
        "servers 3; timeout S3; wait 300ms; reconfigure S2 S3; wait 500ms; crash S1; crash S2; configure S2 voters S2; restart S2; wait 500ms; crash S2; wipe S2; restart S2; wait 100ms; crash S3; wait 1s",
        "S3 is down",
        "S1",
    ),
    (
        "servers 2; timeout S2; until leader; wait 100ms; add S3; crash S3; crash S1; configure S1 voters S1; restart S1; wait 500ms; crash S1; wipe S1; restart S1; wait 100ms; crash S2; wait 1s",
        "S2 is down",
        "S3",
    ),
    (
        "servers 3; timeout S3; wait 500ms; reconfigure S2 S3; wait 1s; disk S1 full; crash S2; configure S2 voters S2 S3; restart S2; crash S3; wait 1s",
        "S3 is down",
        "S1 cannot write",
    ),
    (
        "protocol zab; servers 3; wait 1s; reconfigure S2 S3; wait 500ms; crash S1; configure S2 voters S2 S3; crash S2; restart S2; crash S3; wait 1s",
        "S3 is down",
        "S1",
    ),
    (
        "servers 3; timeout S1; wait 500ms; add S4; crash S4; crash S1; crash S2; configure S3 voters S3 S4; wait 1s",
        "S1 and S2 are down",
        "S4",
    ),
    (
        "servers 3; wait 1s; add S4; crash S2; configure S4 voters S3 S4; crash S4; restart S4; wait 1s; crash S1; wait 2s",
        "S1 and S2 are down",
        "S3 is down",
    ),
    (
        "protocol etcd; servers 3; timeout S1; wait 1s; client A open S1; client A lease grant 2 --id a1; client A put k 1 --lease a1; wait 1950ms; network latency 50ms; client A put k 2; wait 90ms",
        "S1 has proposed to revoke lease a1, which holds k.",
        "delete",
    ),
    (
        "protocol etcd; servers 3; timeout S1; wait 1s; client A open S1; client A lease grant 2 --id a1; client A put k 1 --lease a1; wait 1900ms; client A put k 2",
        "The lease holds k.",
        "delete",
    ),
];

/// Stops exactly where the last line does.
pub(super) fn play(script: &str) -> Player {
    let is_header = |line: &&str| {
        ["protocol", "servers", "seed", "set", "off", "given"]
            .iter()
            .any(|word| line.starts_with(word))
    };
    let (header, steps): (Vec<_>, Vec<_>) = script.split("; ").partition(is_header);
    let mut player = Player::open(&header.join("\n")).unwrap();
    for line in steps {
        player
            .run(line)
            .unwrap_or_else(|error| panic!("{script}\n{line}: {error}"));
    }
    assert!(player.failures().is_empty(), "{script}");
    player
}

pub(super) fn client_a() -> ClientId {
    ClientId::from_letter('A').unwrap()
}

pub(super) fn survey() -> Survey {
    let mut survey = Survey::default();
    let traps = TRAPS.iter().map(|(script, ..)| script);
    for script in CASES.iter().map(|(script, _)| script).chain(traps) {
        let (player, header) = (
            play(script),
            parse(&script.replace("; ", "\n")).unwrap().header,
        );
        survey.replay(
            &Recording {
                header,
                commands: player.commands().to_vec(),
            },
            Some(player.now()),
        );
    }
    survey
}

#[test]
fn each_case_names_its_own_obstacle() {
    let cases = CASES.iter().map(|(script, right)| (script, right, None));
    let traps = TRAPS
        .iter()
        .map(|(script, right, wrong)| (script, right, Some(wrong)));
    let wrong = cases.chain(traps).filter_map(|(script, right, wrong)| {
        let state = state_of(play(script).world());
        let state = state
            .iter()
            .map(ToString::to_string)
            .collect::<Vec<_>>()
            .join(" ");
        (!state.contains(right) || wrong.is_some_and(|wrong| state.contains(wrong)))
            .then_some((right, state))
    });
    let wrong: Vec<_> = wrong.collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn chubbys_line_names_links_and_disks_only_if_no_majority_is_prompt() {
    let line = |faults: &str| {
        let player = play(&format!("protocol chubby; servers 3; {faults}; wait 10ms"));
        let state = state_of(player.world());
        state.iter().map(ToString::to_string).collect::<String>()
    };
    let (links, disks) = ("the links are too slow", "400 ms");
    assert!(line("network latency 155ms").contains(links));
    assert!(!line("network latency 155ms; link S1 S2 latency 10ms").contains(links));
    assert!(line("disk S2 400ms; disk S3 400ms").contains(disks));
    assert!(!line("disk S3 400ms").contains(disks));
}
