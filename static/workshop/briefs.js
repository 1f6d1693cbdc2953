// What the reader is told about each exercise and about `zk`. `worker/exercises.js` and `worker/api.js` keep these promises.

/** @type {Record<string, { task: string, rules: string[] }>} */
export const BRIEFS = {
  lock: {
    task: "Write a lock. Three copies of your program will compete for it.",
    rules: [
      "`lock(zk)` returns when this copy holds the lock. It returns the path of its sequential znode below `/lock`, which exists already.",
      "The copy then writes to a file, and deletes that znode. The znode's number is its fencing token: the file refuses a token below the highest that it has seen.",
      "Two copies with live sessions must never write at once, and each copy must get the lock after the faults have ended.",
      "For another kind of lock, return `{ path, token }`. To release it yourself, define `unlock(zk, held)`, which gets what `lock` has returned.",
    ],
  },
  election: {
    task: "Write a leader election. Three copies of your program are the candidates.",
    rules: [
      "`lead(zk, work)` waits until this copy leads, and then calls `await work(token)` again and again. `/election` exists already.",
      "`work` writes to a file. Its fencing token is a number, or the path of a sequential znode. It returns false if the file has seen a higher token.",
      "Two copies with live sessions must never work at once. After the faults, each leader is shut down in its turn, and another copy must take over.",
      "If `lead` returns, it is called again.",
    ],
  },
  counter: {
    task: "Write a counter. Three copies of your program increment it at the same time.",
    rules: [
      "`increment(zk, id)` adds exactly 1 before it returns. `id` names this increment, such as `\"B-3\"` for the third one of copy B. It stays the same if the call is repeated.",
      "`read(zk)` returns the count as a number. It is called when no increment is under way.",
      "`/counter` exists already, and holds `\"0\"`. You may store the count in any form, and create other znodes.",
    ],
  },
  configuration: {
    task: "Share a configuration. Copy A publishes new ones, while B and C read.",
    rules: [
      "`publish(zk, config)` stores an object with the strings `host`, `port` and `password`. The first call ends before anybody reads.",
      "`read(zk)` returns such an object. It may be an old one, but never a mix of two. In the end, A is shut down, and both readers must get the last one.",
      "`/config/host`, `/config/port` and `/config/password` exist already, and are empty. You may use other znodes, too.",
    ],
  },
};

export const COMMON_RULE = "If your function throws `CONNECTIONLOSS` or `SESSIONEXPIRED`, it is called again. If the session has expired, it gets a new one. Any other error fails the run, and so do ten seconds without progress after the faults. A program that backs off gets longer.";

export const REFERENCE = [
  ["await zk.create(path, data, flags)", "Returns the new znode's path. `data` is a string. `flags` is like `{ ephemeral: true, sequential: true }`."],
  ["await zk.delete(path, version)", "With a version, it fails unless the znode has that version."],
  ["await zk.setData(path, data, version)", "Returns the new `stat`. The version is optional here, too."],
  ["await zk.getData(path, watch)", "Returns `{ data, stat, event }`. `stat` has `version`, `czxid`, `mzxid` and `ephemeralOwner`, among others."],
  ["await zk.exists(path, watch)", "Returns `{ stat, event }`. `stat` is null if there is no such znode."],
  ["await zk.getChildren(path, watch)", "Returns the names as an array, in no particular order. With a watch, write `const { children, event } = …`."],
  ["await event", "With `watch` true, waits until the watch fires or the session expires. `watch` may also be a function, which gets `{ type, path }`."],
  ["await zk.multi([Op.check(path, version), …])", "Does all operations or none. The others are `Op.create`, `Op.delete` and `Op.setData`."],
  ["await zk.sync(path)", "Lets this copy's server catch up with the leader. Without it, a read may miss even your own write, if that write got no reply."],
  ["zk.sessionId, zk.state", "The state is `\"connected\"`, `\"disconnected\"` or `\"expired\"`. `zk.onStateChange(listener)` reports each change. A session's timeout is one second."],
  ["error.code", "`\"NONODE\"`, `\"NODEEXISTS\"`, `\"BADVERSION\"`, `\"NOTEMPTY\"`, `\"CONNECTIONLOSS\"` or `\"SESSIONEXPIRED\"`. After `CONNECTIONLOSS`, the call may have taken effect or not."],
  ["await sleep(ms), basename(path)", "Waits in simulated time; gives the last part of a path. Timers, `Date`, `Math.random` and `crypto.randomUUID` follow the simulation, too."],
  ["console.log(…)", "Adds a line to “Every call”, below the figure."],
];
