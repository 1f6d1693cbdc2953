// The result of `view()`. Times are in milliseconds, and a field that does not apply is `null`.
// The manual makes its tables from this file, so each field stands on one line, below its comment.

export type View = {
  /** `1`. It rises when a field changes its meaning or goes away, not when one is added. */
  version: number;
  /** The instant. */
  time: number;
  /** The protocol's name, such as `raft`. */
  protocol: string;
  /** The run's seed. */
  seed: number;
  /** The last event, such as `e812`. */
  event: string | null;
  /** Every server. */
  servers: Server[];
  /** Every client. */
  clients: Client[];
  /** The messages on their way. */
  messages: Message[];
  /** The messages that were lost a moment ago. */
  deaths: Death[];
  /** A leader's commit of a moment ago. The `holders` are the servers that make the majority. */
  commit: { at: number; leader: string; holders: string[] } | null;
  /** The links. If there is a `scene`, the list may hold only those that are cut, carry a message or lie under an arrow. */
  links: Link[];
  /** The znodes. */
  znodes: Znode[];
  /** Every invariant. Its `holds` is `true` while no violation has been found. */
  invariants: { name: string; title: string; rule: { text: string; source: string }; holds: boolean }[];
  /** The invariants that are not decided, although their `holds` is `true`. `why` is the reason in words. */
  undecided: { invariant: string; reason: string; why: string }[];
  /** The violations so far. */
  violations: Violation[];
  /** Present only if a recording of another release has ended in a state that its digest does not confirm. */
  diverged?: true;
  /** The ids of the `messages` that wait at a cut, whose `arrives` means nothing meanwhile. Absent if there are none. */
  stalled?: Message["id"][];
  /** The servers that lie. Absent if there are none. */
  liars?: string[];
  /** The state line: at least one sentence about the cluster, the most important first. */
  state: Sentence[];
  /** Commands that would make a difference now. Absent if there are none. */
  suggestions?: { label: string; line: string }[];
  /** Absent unless the run has a file server. */
  file_server?: FileServer;
  /** Present only under a service that places its own servers, such as Chord. */
  scene?: Scene;
};

export type Server = {
  /** Its name. */
  id: string;
  /** Whether it runs. */
  up: boolean;
  /** Whether it is paused. */
  paused: boolean;
  /**
   * Under Raft `follower`, `precandidate`, `candidate` or `leader`; under Zab `looking`, `follower`, `leader` or `observer`; in a
   * small system its main state. It is `crashed` while the server is down.
   */
  role: string;
  /** Its term, or under Zab its current epoch. */
  term: number;
  /** Its vote in that term. */
  voted_for: string | null;
  /** The server that it believes to be the leader. */
  leader: string | null;
  /** The last index that is committed. */
  commit: number;
  /** The last index that it has applied. */
  applied: number;
  /** The last index on its disk. */
  durable: number;
  /** The last index in its log. */
  last: number;
  /**
   * Its snapshot. `base` is the last index that the log no longer holds, and `partial` is a snapshot that is arriving. Under Zab,
   * a SNAP on its way is the learner's `partial`, with `stored` 0.
   */
  snapshot: { base: number; index: number; term: number; bytes: number; partial: Transfer | null };
  /** Its election timer. */
  timer: Timer | null;
  /**
   * The votes that it has asked for. `vote` is `have`, `coming`, `no` or `open`, and `answered` says whether the answer has
   * arrived.
   */
  ballots: { peer: string; vote: string; answered: boolean }[];
  /** A leader's view of each follower. `state` is `probe`, `replicate` or `snapshot`. */
  peers: { peer: string; match: number; next: number; inflight: number; snapshot: Transfer | null; state: string }[];
  /** The configuration that it goes by. */
  configuration: Configuration;
  /** The entries of its log. */
  log: Entry[];
  /** A leader's lease. */
  lease: Timer | null;
  /** The target of its transfer of leadership. */
  transfer: string | null;
  /** The number of linearizable reads that wait. */
  pending_reads: number;
  /** Its priority in elections. */
  priority: number;
  /** The clients that are connected to it. */
  clients: string[];
  /** Its disk. `pending` is the number of unconfirmed writes. */
  disk: { latency: number; full: boolean; pending: number };
  /** Its clock's offset in microseconds, and its drift in parts per million. */
  clock: { offset_us: number; drift_ppm: number };
  /** The number of znodes in its tree. */
  znodes: number;
  /** `null` unless the server runs Zab. */
  zab: Zab | null;
  /** Present only in a small system. */
  system?: System;
};

export type Configuration = {
  /** The index of its entry. */
  index: number;
  /** Whether that entry is committed. */
  committed: boolean;
  /** The voters. */
  voters: string[];
  /** The old half of a joint configuration. */
  outgoing: string[] | null;
  /** The learners. */
  learners: string[];
  /** The server's own part: `voter`, `learner` or `outsider`. */
  part: string;
  /** The servers that are still catching up. */
  newcomers: string[];
  /** `majority` or `half`. */
  quorum: string;
};

export type Entry = {
  /** Its place in the log. Under Zab, the places are counted over all epochs. */
  index: number;
  /** Its term. */
  term: number;
  /** Its zxid, under Zab. */
  zxid: Zxid | null;
  /** `no-op`, `command`, `configuration`, or under Multi-Paxos `hole`. */
  kind: string;
  /** Its text. Under Multi-Paxos, the ballot comes first: `2.S1 no-op`. */
  label: string;
  /** Whether it is committed. */
  committed: boolean;
  /** Whether the server has applied it. */
  applied: boolean;
  /** Whether it is on the server's disk. */
  durable: boolean;
};

export type Zab = {
  /** `looking`, `following`, `leading` or `observing`; `null` while the server is down. */
  state: string | null;
  /** `election`, `discovery`, `synchronisation` or `broadcast`. */
  phase: string | null;
  /** Its round of elections. */
  round: number;
  /** Its vote. */
  vote: Vote | null;
  /** Whether its vote has a quorum, and it only waits for a better vote. */
  finalizing: boolean;
  /**
   * The votes that a looking server has received. `decider` says what decides against its own vote: `epoch`, `zxid`, `id`,
   * `nothing` or `no_vote`.
   */
  votes: { from: string; ballot: { vote: Vote; round: number; state: string }; decider: string }[];
  /** The last epoch that it has accepted. */
  accepted_epoch: number;
  /** The last epoch whose history it has. */
  current_epoch: number;
  /** The last transaction in its state. */
  last_zxid: Zxid;
  /** The last zxid in its log. */
  logged: Zxid;
  /** The last zxid on its disk. */
  durable: Zxid;
  /** The last zxid that is committed. */
  committed: Zxid;
  /**
   * The servers that have answered a new leader in its current step. It collects accepted epochs, then promises, then
   * acknowledgements of its history.
   */
  gathered: string[];
  /** A leader's uncommitted proposals. */
  outstanding: { zxid: Zxid; acks: string[] }[];
  /** The zxids that wait for their commit at a learner. */
  pending: Zxid[];
  /** A leader's learners. `mode` is `diff`, `trunc` or `snap`. */
  learners: { server: string; mode: string | null; up_to_date: boolean }[];
};

export type System = {
  /** Its part, such as `coordinator`. */
  part: string;
  /** The meaning of its first state. */
  meaning: string;
  /** Its states. */
  states: string[];
  /** The name and the meaning of each request. */
  requests: [string, string][];
  /** What it waits for. */
  timer: string;
  /** The letters that are drawn in it. */
  badge: string;
};

export type Client = {
  /** Its name. */
  id: string;
  /** `connecting`, `connected`, `disconnected`, `expired`, `denied`, `closed` or `killed`; in a small system its main state. */
  state: string;
  /** Whether it is paused. */
  paused: boolean;
  /** The server that it is connected to, or is trying. */
  server: string | null;
  /** Its session. */
  session: string | null;
  /** The session timeout that was granted. */
  timeout: number;
  /** The time until it gives up on a silent server. */
  timer: Timer | null;
  /** The highest zxid that it has seen. */
  last_zxid: string;
  /** The number of watch events that it has received. */
  told: number;
  /** Its last fifty operations. */
  operations: Operation[];
  /** Its recipes. */
  recipes: Recipe[];
  /** In a small system, the same as for a server. */
  system: System | null;
};

export type Operation = {
  /** Its number within the client. */
  number: number;
  /** The operation as text. */
  text: string;
  /** When it was invoked. */
  invoked: number;
  /** When it was answered. */
  answered: number | null;
  /** Whether it succeeded. */
  ok: boolean | null;
  /** Its result as text. */
  outcome: string | null;
  /** Its verdict, whose `word` is `pending`, `unknown`, `linearizable`, `stale` or `violation`. */
  verdict: { word: string; text: string } | null;
};

export type Recipe = {
  /** The recipe as text. */
  text: string;
  /** Its kind, such as `lock`. */
  kind: string;
  /** Its path. */
  path: string;
  /** `running`, `holds`, `unsure`, `done` or `failed`. */
  state: string;
  /** The error that it failed with, as ZooKeeper names it. */
  error: string | null;
  /** The words for its goal, such as `holds the lock`. */
  held: string;
  /** Its steps. */
  steps: string[];
  /** The place of its current step in `steps`, from 0. */
  step: number;
  /** Its own znode. */
  own: string | null;
  /** Its token for fencing. */
  token: string | null;
  /** What it has found out so far: members, elements or a decision. */
  found: string[];
  /** The elements that it may have taken. */
  doubtful: string[];
};

export type Message = {
  /** Its name. */
  id: string;
  /** Its sender. */
  from: string;
  /** Its receiver. */
  to: string;
  /** Its name in the protocol. */
  kind: string;
  /** `vote`, `append`, `beat`, `forward` or `client`. */
  family: string;
  /** Whether it is a reply. */
  reply: boolean;
  /** Whether it says yes. */
  positive: boolean | null;
  /** The sender's term. */
  term: number | null;
  /** When it was sent. */
  sent: number;
  /** When it will arrive. */
  arrives: number;
  /** Whether it is held back. */
  held: boolean;
};

export type Death = {
  /** The lost message's name. */
  id: string;
  /** Its sender. */
  from: string;
  /** Its receiver. */
  to: string;
  /** Its name in the protocol. */
  kind: string;
  /** Its family, as for a message. */
  family: string;
  /** Whether it was a reply. */
  reply: boolean;
  /** When it was lost. */
  at: number;
  /** Where it was lost, in thousandths of the way. */
  place: number;
  /** Why it was lost. */
  why: string;
};

export type Link = {
  /** One end. */
  a: string;
  /** The other end. */
  b: string;
  /** Whether the direction from `a` to `b` is cut. */
  cut_from_a: boolean;
  /** Whether the direction from `b` to `a` is cut. */
  cut_from_b: boolean;
  /** The shortest and the longest latency. */
  latency: [number, number];
  /** The losses per million messages. */
  loss_ppm: number;
  /** The bytes per second, if there is a limit. */
  bandwidth: number | null;
};

export type Znode = {
  /** Its path. */
  path: string;
  /** Its data as text. */
  data: string | null;
  /** Its kind, such as `ephemeral`. */
  kind: string;
  /** The session that owns an ephemeral znode. */
  owner: string | null;
  /** The client of that session. */
  client: string | null;
  /** As in ZooKeeper's `Stat`. */
  version: number;
  /** As in ZooKeeper's `Stat`. */
  cversion: number;
  /** As in ZooKeeper's `Stat`. */
  czxid: string;
  /** As in ZooKeeper's `Stat`. */
  mzxid: string;
  /** As in ZooKeeper's `Stat`. */
  pzxid: string;
  /** The number of its children. */
  children: number;
  /** The servers that hold it, in any version. */
  on: string[];
  /** `null` in a view. In the tree of one server, it says how the znode differs from the leader's. */
  difference: string | null;
};

export type Violation = {
  /** The invariant's name. */
  invariant: string;
  /** When it was violated. */
  time: number;
  /** The event that violated it. */
  event: string;
  /** What happened, in words. */
  what: string;
  /** Whether the script expects it. */
  expected: boolean;
  /** Pairs of a server and a fact. */
  facts: [string, string][];
};

export type Sentence = {
  /** `leadership`, `commit`, `servers`, `members`, `catch_up`, `client`, `session`, `read`, `lock`, or `system` in a small system. */
  topic: string;
  /** `stuck` (the cluster cannot go on as things are), `deciding`, `notable`, `calm`, or `passing` (over in a moment). */
  urgency: string;
  /** The sentence. */
  text: string;
  /** The sentence in pieces, each of which may name a server, a client, an entry, a znode, a link or a span of time. */
  parts: { text: string; server?: string; client?: string; entry?: number; znode?: string; link?: [string, string]; span?: number }[];
};

export type FileServer = {
  /** Its letter. */
  id: string;
  /** What it does with a token: `trusts`, `compares` or `asks`. */
  check: string;
  /** The beginning of the last written file. */
  data: string | null;
  /** The client that wrote that file. */
  writer: string | null;
  /** The token that came with the file. */
  token: string | null;
  /** Whether the file is damaged. */
  damaged: boolean;
  /** The clients that can upload. */
  holders: string[];
  /** The clients whose upload is held back. */
  held: string[];
  /** The clients whose latest upload was refused. */
  refused: string[];
};

export type Scene = {
  /** How each server is drawn. */
  servers: { place: unknown; role: string; meaning: string; badge: string; tone: string }[];
  /** What servers know of each other. */
  arrows: unknown[];
  /** Points on the circle, such as keys. */
  marks: unknown[];
};

export type Timer = {
  /** The time that is left. */
  remaining: number;
  /** The whole time. */
  total: number;
};

export type Transfer = {
  /** The last index of the snapshot that is being sent. */
  index: number;
  /** The bytes that are known to be stored. */
  stored: number;
  /** The snapshot's size. */
  bytes: number;
};

export type Vote = {
  /** The proposed leader's epoch. */
  epoch: number;
  /** Its last zxid. */
  zxid: Zxid;
  /** The proposed leader. */
  leader: string;
};

export type Zxid = [epoch: number, counter: number];
