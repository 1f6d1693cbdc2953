// What the figure draws of one moment: the znodes with their owners and watches, and what each copy is doing.

/** @import { Copy } from "./copy.js" */
/** @import { Run } from "./run.js" */
/** @import { Picture, Row, Snapshot } from "./types.js" */

const MAX_ROWS = 7;

/**
 * The program's znodes, each with the session that owns it.
 * @param {Run} run
 */
function survey(run) {
  const { servers, znodes } = /** @type {Snapshot} */ (JSON.parse(run.ensemble.snapshot()));
  const own = znodes.filter(({ path }) => path !== "/" && !/^\/zookeeper(\/|$)/.test(path));
  return { servers, znodes: own.map((znode) => ({ ...znode, owner: run.sessions.find(({ id }) => id === znode.stat.ephemeralOwner) })) };
}

/**
 * The watch that a copy's last call has set, if it has not fired.
 * @param {Copy} copy
 */
export const awaitedWatch = (copy) => (copy.running ? copy.session.watches.find(({ call }) => call === copy.lastCall) : undefined);

/** @param {Copy} copy */
function statusOf(copy) {
  const { session, run } = copy;
  if (copy.isStopped) return "shut down";
  const line = copy.lastLine;
  const doing = copy.role || (copy.running ? `${awaitedWatch(copy) ? "waits " : ""}in ${copy.running}()${line ? `, line\u00a0${line}` : ""}` : copy.isDone ? "done" : "idle");
  const troubles = [copy.backlog && "paused", run.faults.cutOff.has(copy.name) && "cut off", session.id && !session.isLive && "session expired"];
  return [doing, ...troubles].filter(Boolean).join(" · ");
}

/**
 * @param {Run} run
 * @returns {Picture}
 */
export function picture(run) {
  const { servers, znodes } = survey(run);
  const [marked, note] = run.account?.mark ?? [];
  const watchers = (/** @type {string} */ path) => run.copies.filter(({ session }) => session.isLive && session.watches.some((watch) => watch.path === path)).map(({ name }) => name);
  // With too many znodes, those stay that explain the most: parents, the oldest ephemerals, and the latest changes.
  const worth = (/** @type {typeof znodes[0]} */ { path, stat, owner }) => (path.lastIndexOf("/") === 0 || path === marked ? 2 ** 52 : owner ? 2 ** 51 - stat.czxid : 0) + (owner ? 0 : stat.mzxid);
  const shown = [...znodes].sort((left, right) => worth(right) - worth(left)).slice(0, MAX_ROWS);
  const birth = (/** @type {string} */ path) => znodes.find((znode) => znode.path === path)?.stat.czxid;
  const lineage = (/** @type {string} */ path) => [...path.matchAll(/\/[^/]+/g)].map((part) => String(birth(path.slice(0, part.index + part[0].length))).padStart(16, "0")).join();
  shown.sort((left, right) => (lineage(left.path) < lineage(right.path) ? -1 : 1));
  /** @type {Row[]} */
  const rows = shown.map(({ path, data, owner }) => ({
    path: path.slice(0, 200),
    data: data.slice(0, 60),
    owner: owner?.copy.name,
    watchers: watchers(path),
    note: path === marked ? note : undefined,
  }));
  const awaited = run.copies.map(awaitedWatch).map((watch) => (watch?.list === "exist" ? watch.path : undefined));
  for (const path of new Set([marked, ...awaited])) {
    if (path && !birth(path)) rows.push({ path: path.slice(0, 200), data: "", watchers: watchers(path), note: path === marked ? note : "does not exist", isMissing: true });
  }
  return {
    znodes: rows,
    hidden: znodes.length - shown.length,
    copies: run.copies.map((copy) => ({ name: copy.name, status: statusOf(copy), isActive: Boolean(copy.role) })),
    servers: servers.map((state, position) => (state === "down" ? state : run.faults.cutOff.has(`S${position + 1}`) ? "cut off" : run.faults.lagging.includes(`S${position + 1}`) ? "lags" : state)),
    resource: run.resource,
  };
}
