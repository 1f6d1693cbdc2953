// The object `zk` that a program is given. It checks the arguments, and turns each call into a request.

/** @import { Call, Session, WatchedEvent } from "./session.js" */
import { describe } from "./text.js";

const ANY_VERSION = -1;
// ZooKeeper's `PathUtils` refuses empty and relative names, and these characters.
const BAD_PATH = /^(?!\/)|\/\.{0,2}\/|.\/$|\/\.{1,2}$|[\p{Cc}\p{Cs}\p{Co}\u{fff0}-\u{10ffff}]/u;

/** @param {string} path */
export const basename = (path) => checkText(path, "basename's argument").slice(path.lastIndexOf("/") + 1);

/**
 * @param {unknown} value
 * @param {string} what
 */
function checkText(value, what) {
  if (typeof value !== "string") throw new TypeError(`${what} must be a string, but it is ${describe(value)}`, { cause: value });
  return value;
}

/**
 * @param {unknown} path
 * @param {string} suffix What the server appends.
 */
function checkPath(path, suffix = "") {
  if (BAD_PATH.test(checkText(path, "a path") + suffix)) throw new TypeError(`${describe(path)} is not a path such as "/lock/n-1"`);
  return String(path);
}

/** @param {unknown} data */
const checkData = (data) => checkText(typeof data === "number" ? String(data) : data, "a znode's data").replace(/\p{Cs}/gu, "\ufffd");

/** @param {unknown} version */
function checkVersion(version = ANY_VERSION) {
  if (typeof version !== "number" || version !== (version | 0)) throw new TypeError(`a version must be a whole number, such as stat.version, but it is ${describe(version)}`, { cause: version });
  return version;
}

/** The operations that `zk.multi` combines. */
export const Op = Object.freeze({
  /** @type {(path: unknown, data?: unknown, flags?: Record<string, unknown>) => Call} */
  create(path, data, flags = {}) {
    if (typeof flags !== "object" || Object.keys(flags).some((flag) => flag !== "ephemeral" && flag !== "sequential")) {
      throw new TypeError(`the flags of create must be like { ephemeral: true, sequential: true }, but they are ${describe(flags)}`);
    }
    const fields = { path: checkPath(path, flags.sequential ? "0" : ""), data: checkData(data ?? ""), ephemeral: Boolean(flags.ephemeral), sequential: Boolean(flags.sequential) };
    return { name: "create", verb: "create", fields, isWrite: true };
  },
  /** @type {(path: unknown, version?: unknown) => Call} */
  delete: (path, version) => ({ name: "delete", verb: "delete", fields: { path: checkPath(path), version: checkVersion(version) }, isWrite: true }),
  /** @type {(path: unknown, data: unknown, version?: unknown) => Call} */
  setData: (path, data, version) => ({ name: "setData", verb: "set", fields: { path: checkPath(path), data: checkData(data), version: checkVersion(version) }, isWrite: true }),
  /** @type {(path: unknown, version?: unknown) => Call} */
  check: (path, version) => ({ name: "check", verb: "check", fields: { path: checkPath(path), version: checkVersion(version) } }),
});

/** @param {Session} session */
export function makeHandle(session) {
  const { copy, run } = session;

  /** @param {Call} call */
  function request(call) {
    call.line = copy.lastLine = run.callerLine();
    copy.spend("calls", 1);
    copy.spend("characters", JSON.stringify(call.fields).length);
    copy.lastCall = call;
    run.facts?.noteCall(session, call);
    return session.request(call);
  }

  /**
   * @param {string} name
   * @param {string} verb
   * @param {unknown} path
   * @param {unknown} watch True, or a function that takes the event.
   */
  function read(name, verb, path, watch) {
    /** @type {Call} */
    const call = { name, verb, fields: { path: checkPath(path), watch: Boolean(watch) } };
    /** @type {Promise<WatchedEvent> | undefined} */
    let event;
    if (watch) {
      event = new Promise((resolve) => (call.notify = resolve));
      if (typeof watch === "function") call.watcher = watch;
    }
    return request(call).then((answer) => ({ ...answer, event, call }));
  }

  return Object.freeze({
    get state() {
      return session.state;
    },
    get sessionId() {
      return session.id;
    },
    /** @param {(state: string) => void} listener */
    onStateChange(listener) {
      if (typeof listener !== "function") throw new TypeError("onStateChange takes a function");
      copy.spend("calls", 1);
      session.listeners.push(listener);
    },
    /** @param {Parameters<typeof Op.create>} operands */
    create: (...operands) => request(Op.create(...operands)).then(({ path }) => path),
    /** @param {Parameters<typeof Op.delete>} operands */
    delete: (...operands) => request(Op.delete(...operands)).then(() => {}),
    /** @param {Parameters<typeof Op.setData>} operands */
    setData: (...operands) => request(Op.setData(...operands)).then(({ stat }) => stat),
    /** @param {unknown} path @param {unknown} [watch] */
    exists: (path, watch) => read("exists", "exists", path, watch).then(({ stat, event }) => ({ stat, event })),
    /** @param {unknown} path @param {unknown} [watch] */
    getData: (path, watch) => read("getData", "get", path, watch).then(({ data, stat, event }) => ({ data, stat, event })),
    /** @param {unknown} path @param {unknown} [watch] */
    getChildren: (path, watch) =>
      read("getChildren", "children", path, watch).then(({ children, event, call }) => {
        const list = [...children];
        // The explanation of a failure may blame the program's order only if it knows that order.
        if (!run.sorts) call.head = list[0];
        const sort = (/** @type {(left: string, right: string) => number} */ compare) => ((call.head = Array.prototype.sort.call(list, compare)[0]), list);
        return Object.defineProperties(list, { children: { value: list }, event: { value: event }, sort: { value: sort } });
      }),
    /** @param {unknown} path */
    sync: (path = "/") => request({ name: "sync", verb: "sync", fields: { path: checkPath(path) } }).then(() => {}),
    /** @param {Call[]} operations */
    multi(operations) {
      if (!Array.isArray(operations) || !operations.every((operation) => Object.hasOwn(Op, operation?.name))) {
        throw new TypeError("multi takes a list of operations, such as [Op.check(path, version), Op.setData(path, data)]");
      }
      const parts = operations.map(({ verb, fields }) => ({ [verb]: fields }));
      return request({ name: "multi", verb: "multi", fields: { parts }, isWrite: true }).then((answer) => answer.parts.map(({ path, stat }) => path ?? stat));
    },
  });
}

/** @typedef {ReturnType<typeof makeHandle>} Handle */
