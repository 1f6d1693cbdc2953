// ZooKeeper's client library: one session, with its connection, its requests and its watches. It follows `ClientCnxn` of
// the Java client.

/** @import { Copy } from "./copy.js" */
/** @import { Answer, Frame, Moment, Reply } from "./types.js" */
import { makeHandle } from "./api.js";
import { EPOCH } from "./clock.js";
import { KeeperError } from "./errors.js";
import { hash } from "./random.js";
import { tellCall, tellLoss } from "./story.js";
import { shortPath } from "./text.js";

export const SESSION_TIMEOUT = 1000;
export const SERVERS = 3;
// A call on an expired session takes this long to fail, so that a loop of such calls lets time pass.
const REFUSAL_DELAY = 10;
// Within this time, a request reaches the leader even over a slow link.
const TRAVEL_TIME = 50;

/** @type {Record<string, string[]>} */
const WATCHES_OF_EVENT = { NodeCreated: ["data", "exist"], NodeDataChanged: ["data", "exist"], NodeChildrenChanged: ["child"], NodeDeleted: ["data", "exist", "child"] };

/**
 * @typedef {"request" | "reply" | "connection"} Loss
 * @typedef {{ type: string, state: string, path: string | null }} WatchedEvent
 * @typedef {{ list: string, path: string, notify: (event: WatchedEvent) => void, call: Call }} Watch
 *
 * @typedef {object} Call
 * @property {string} name The method of `zk`.
 * @property {string} verb The request, as the language and the module name it.
 * @property {{ path?: string, data?: string } & Record<string, unknown>} fields
 * @property {boolean} [isWrite]
 * @property {number} [line]
 * @property {(event: WatchedEvent) => void} [notify]
 * @property {Function} [watcher] The function that the program has passed.
 * @property {Loss} [loses]
 * @property {number} [id] Its position among the calls of a traced run.
 * @property {number} [xid]
 * @property {number} [zxid] That of its reply.
 * @property {Answer} [answer]
 * @property {unknown} [head] The first of the children in the program's own order, if that order is known.
 * @property {string} [error]
 * @property {[Loss, number]} [loss] What it has lost, and the position of that moment.
 * @property {Moment} [moment] When it ended.
 * @property {Moment} [applied] When the servers applied it.
 * @property {Moment} [fired] When its watch fired.
 *
 * @typedef {{ call: Call, resolve: (answer: Answer) => void, reject: (error: Error) => void }} Pending
 */

export class Session {
  /** @type {"connected" | "disconnected" | "expired"} */
  state = "disconnected";
  /** @type {string | undefined} */
  id;
  /** The highest zxid that the session has seen. */
  seen = 0;
  /** @type {Watch[]} */
  watches = [];
  /** @type {((state: string) => void)[]} */
  listeners = [];
  /** Whether a fault has ordered its expiry. */
  isExpiryForced = false;
  /** When the story has told of its end. @type {Moment | undefined} */
  end;
  /** The requests that wait for their replies, oldest first. The library's own are undefined. @type {(Pending | undefined)[]} */
  #sent = [];
  /** The requests that wait for a connection. @type {Pending[]} */
  #queued = [];
  #hasConnection = false;
  #server;
  #lastHeard = 0;
  #lastSent = 0;

  /** @param {Copy} copy */
  constructor(copy) {
    this.copy = copy;
    this.run = copy.run;
    this.number = this.run.sessions.push(this) - 1;
    this.handle = makeHandle(this);
    this.#server = copy.position + copy.sessions.length;
    this.#connect();
    this.#tick();
  }

  /** Whether the ensemble still has the session. The program cannot know this. */
  get isLive() {
    return this.id !== undefined && this.state !== "expired" && this.run.ensemble.hasSession(this.copy.name);
  }

  /** The oldest call that waits for its reply. */
  get unanswered() {
    return [...this.#sent, ...this.#queued].find(Boolean)?.call;
  }

  /**
   * @param {Call} call
   * @returns {Promise<Answer>}
   */
  request(call) {
    return new Promise((resolve, reject) => {
      const pending = { call, resolve, reject };
      if (this.state === "connected") this.#send(pending);
      else if (this.state === "disconnected") this.#queued.push(pending);
      else this.copy.after(REFUSAL_DELAY, () => this.#fail(pending));
    });
  }

  /** @param {Frame} frame */
  receive(frame) {
    this.#lastHeard = this.run.now;
    if (this.state === "expired") return;
    switch (frame.kind) {
      case "connected":
        return this.#handleConnected(frame.session);
      case "reply":
        return this.#handleReply(frame);
      case "event":
        return this.#fire({ type: frame.type, state: "connected", path: frame.path });
      case "expired":
        return this.#handleExpired();
      case "closed":
        return this.#handleClosed();
    }
  }

  /**
   * Tells of a lost request or reply as the connection breaks. A paused copy notices that only later.
   * @param {Reply | null} lost
   */
  noteBreak(lost) {
    const calls = this.#sent.flatMap((pending) => pending?.call ?? []);
    const struck = calls.find(({ loses }) => loses && (loses === "reply") === Boolean(lost));
    // Of several requests with one verb, the network loses the first reply.
    const call = lost ? calls.find(({ verb }) => verb === (struck?.verb ?? verb)) : struck;
    if (call) tellLoss(this, call, lost);
  }

  /** @param {string} action */
  #act(action) {
    this.#lastSent = this.run.now;
    this.run.ensemble.command(`program ${this.copy.name} ${action}`);
  }

  #connect() {
    this.#hasConnection = true;
    this.#lastHeard = this.run.now;
    this.run.ensemble.connect(this.copy.name, (this.#server++ % SERVERS) + 1, SESSION_TIMEOUT, this.id !== undefined);
  }

  #tick() {
    if (this.state === "expired") return;
    const isConnected = this.state === "connected";
    const silence = this.run.now - this.#lastHeard;
    if (this.#hasConnection && silence > SESSION_TIMEOUT * (isConnected ? 2 / 3 : 1 / SERVERS)) this.#act("disconnect");
    else if (isConnected && this.run.now - this.#lastSent >= SESSION_TIMEOUT / 4) this.#act("ping");
    this.copy.after(SESSION_TIMEOUT / 6, () => this.#tick(), { isQuiet: true });
  }

  /** @param {Pending} pending */
  #send(pending) {
    const { call } = pending;
    this.#sent.push(pending);
    call.loses = this.run.faults.strike(this.copy, call);
    if (call.loses === "request") return this.#act("disconnect");
    if (call.loses === "reply") this.#act(`lose reply ${call.verb}`);
    if (call.loses === "connection") this.run.after(TRAVEL_TIME, () => this.#sent.includes(pending) && this.#act("disconnect"));
    this.#lastSent = this.run.now;
    call.xid = this.run.ensemble.send(this.copy.name, JSON.stringify({ [call.verb]: call.fields }));
  }

  /** @param {string} id */
  #handleConnected(id) {
    this.id = id;
    // The new server knows no watch of this session. It reports the events that were missed.
    if (this.watches.length > 0) {
      const paths = (/** @type {string} */ list) => [...new Set(this.watches.filter((watch) => watch.list === list).map((watch) => watch.path))];
      this.#sent.push(undefined);
      this.run.ensemble.send(this.copy.name, JSON.stringify({ setwatches: { seen: this.seen, data: paths("data"), exist: paths("exist"), child: paths("child") } }));
    }
    for (const pending of this.#queued.splice(0)) this.#send(pending);
    this.#enter("connected");
  }

  /** @param {Reply} reply */
  #handleReply({ zxid, error, why, result }) {
    this.seen = Math.max(this.seen, zxid);
    const pending = this.#sent.shift();
    if (!pending) return;
    const { call } = pending;
    call.zxid = zxid;
    const isAbsent = call.verb === "exists" && error === "NONODE";
    if (error && !isAbsent) {
      tellCall(this, call, error);
      return pending.reject(new KeeperError(error, String(why), call));
    }
    const list = isAbsent ? "exist" : call.verb === "children" ? "child" : "data";
    if (call.notify) this.watches.push({ list, path: String(call.fields.path), notify: call.notify, call });
    // A server keeps the children in a hash table, and returns them in its order.
    const places = result.children.map((name) => ({ name, place: hash(this.run.seed, name) }));
    result.children = places.sort((left, right) => left.place - right.place).map(({ name }) => name);
    // As in ZooKeeper, a znode's times can be compared with `Date.now()`.
    for (const { stat } of [result, ...result.parts]) if (stat) Object.assign(stat, { ctime: EPOCH + stat.ctime, mtime: EPOCH + stat.mtime });
    tellCall(this, call, result);
    pending.resolve(result);
  }

  #handleClosed() {
    if (!this.#hasConnection) return;
    this.#hasConnection = false;
    this.#enter("disconnected");
    this.#failAll();
    this.copy.after(this.copy.random(20, 80), () => this.#connect(), { isQuiet: true });
  }

  #handleExpired() {
    this.#enter("expired");
    this.run.tell("call", this.copy, `${this.copy.name} finds out`, `${this.copy.name} learns that its session has expired.`);
    this.#failAll();
    this.#fire({ type: "None", state: "expired", path: null });
  }

  /** @param {Session["state"]} state */
  #enter(state) {
    if (this.state === state) return;
    this.state = state;
    for (const listener of [...this.listeners]) this.copy.callBack(listener, state);
  }

  /** @param {WatchedEvent} event An event without a path ends all watches. */
  #fire(event) {
    const isMeant = (/** @type {Watch} */ watch) => !event.path || (watch.path === event.path && WATCHES_OF_EVENT[event.type].includes(watch.list));
    const fired = this.watches.filter(isMeant);
    this.watches = this.watches.filter((watch) => !isMeant(watch));
    const { name } = this.copy;
    const moment = event.path ? this.run.tell("call", this.copy, `${name}'s watch fires`, `${name}'s watch fires: ${event.type} ${shortPath(event.path)}.`, fired[0]?.call.line) : undefined;
    for (const { call } of fired) call.fired = moment;
    // ZooKeeper's client keeps a set of watchers, so a function that several calls have registered is called once.
    const called = new Set();
    for (const { notify, call: { watcher } } of fired) {
      notify({ ...event });
      if (watcher && !called.has(watcher)) this.copy.callBack(watcher, { ...event });
      called.add(watcher);
    }
  }

  #failAll() {
    for (const pending of [...this.#sent.splice(0), ...this.#queued.splice(0)]) if (pending) this.#fail(pending);
  }

  /** @param {Pending} pending */
  #fail({ call, reject }) {
    const [code, why] = this.state === "expired" ? ["SESSIONEXPIRED", "the session has ended, and its ephemeral znodes are gone"] : ["CONNECTIONLOSS", "the connection broke, so the call may have taken effect or not"];
    this.run.hasInterruptedCall = true;
    tellCall(this, call, code);
    reject(new KeeperError(code, why, call));
  }
}
