// One run: three copies of the program and the simulated servers, on one clock.
//
// This is the run's event loop. After each event that wakes the program, it waits until all promises have settled.

/** @import { Exercise } from "./exercises.js" */
/** @import { Fault } from "./faults.js" */
/** @import { Session } from "./session.js" */
/** @import { Account, EnsembleClass, Frame, Mistake, Moment } from "./types.js" */
import { Copy } from "./copy.js";
import { diagnose } from "./diagnosis.js";
import { KeeperError, lineOf } from "./errors.js";
import { Facts } from "./facts.js";
import { Faults } from "./faults.js";
import { picture } from "./picture.js";
import { generator } from "./random.js";
import { SERVERS, SESSION_TIMEOUT } from "./session.js";
import { describe } from "./text.js";

// How long a program has for reaching the exercise's goal, from the end of the last fault. One that backs off, and so makes
// few calls, gets further periods.
const DEADLINE = 10_000;
const MAX_PERIODS = 30;
const FEW_CALLS = 100;
// A traced run draws no picture of a routine moment beyond these.
const MAX_MOMENTS = 2000;

/**
 * @typedef {object} Bench What all runs of a job share.
 * @property {EnsembleClass} Ensemble
 * @property {string} protocol
 * @property {Exercise} exercise
 * @property {(globals: object) => Record<string, Function | undefined>} program
 * @property {boolean} sorts Whether the program's text mentions sorting.
 * @property {Realm} realm
 *
 * @typedef {object} Realm
 * @property {(now: () => number, random: () => number) => void} follow Makes `Date` and `Math.random` follow a run.
 * @property {() => Promise<void>} settle Resolves when all code that can run has run.
 * @property {() => Promise<unknown[]>} dropped The errors of promises that nobody has awaited.
 *
 * @typedef {object} Trial All that decides a run.
 * @property {number} seed
 * @property {Fault[]} faults
 * @property {number} span The least time for which the copies are kept busy.
 * @property {boolean} [stalls] Whether one write to the exercise's file takes very long.
 *
 * @typedef {object} Failure
 * @property {string} kind A shorter run must fail in the same way.
 * @property {Mistake} [mistake]
 * @property {[string, string]} headline
 * @property {string} label
 * @property {string} text
 * @property {number} [line]
 * @property {Copy} [copy]
 * @property {object} [symptom] A `Symptom` of `web/workshop/src/account/facts.rs`.
 */

export class Run {
  now = 0;
  /** How many steps the run has taken. Unlike its time on the clock, this is the same on every machine. */
  effort = 0;
  /** @type {Moment[]} */
  moments = [];
  /** @type {Failure | undefined} */
  failure;
  /** What the picture says about the exercise's resource. */
  resource = "";
  /** Why a traced run has failed. @type {Account | undefined} */
  account;
  /** The sessions of all copies. @type {Session[]} */
  sessions = [];
  /** The last read that has returned an old configuration. @type {Omit<Failure, "kind" | "headline"> & { time: number } | undefined} */
  oldRead;
  /** Whether a call has failed because of its connection or session. */
  hasInterruptedCall = false;
  /** A sentence about the first function that has ended with a call still open. @type {{ text: string, line?: number } | undefined} */
  unawaited;
  #startedAt = Infinity;
  #isOver = false;
  /** The timers, with the next one last. @type {{ at: number, task: () => void }[]} */
  #timers = [];
  /** @type {{ task: () => void, isQuiet: boolean }[]} */
  #ready = [];
  #bench;

  /**
   * @param {Bench} bench
   * @param {Trial} trial
   * @param {boolean} isTraced Whether lines and pictures are kept, which takes time.
   */
  constructor(bench, trial, isTraced) {
    const { seed } = trial;
    this.trial = trial;
    this.#bench = bench;
    this.seed = seed;
    this.isTraced = isTraced;
    this.program = bench.program;
    this.sorts = bench.sorts;
    // As in ZooKeeper, a Raft leader without a majority must step down, or its clients would never move.
    const settings = bench.protocol === "raft" ? "set check-quorum on\nset pre-vote on\n" : "";
    this.ensemble = new bench.Ensemble(`protocol ${bench.protocol}\nservers ${SERVERS}\nseed ${seed}\nset session-timeout ${SESSION_TIMEOUT}ms\nset latency 2ms..8ms\nset client-latency 1ms..5ms\n${settings}`);
    this.facts = isTraced ? new Facts(this) : undefined;
    this.faults = new Faults(this);
    this.copies = [0, 1, 2].map((position) => new Copy(this, position));
  }

  /** The time since the copies started. It is negative before that. */
  get elapsed() {
    return this.now - this.#startedAt;
  }

  /** Runs until the exercise is done or has failed. */
  async play() {
    const { realm } = this.#bench;
    const random = generator(this.seed, "program");
    realm.follow(() => this.now, () => random());
    this.enqueue(() => this.#drive().catch((error) => this.crash(undefined, error)), false);
    for (; !this.#isOver; this.effort++) {
      const next = this.#ready.shift();
      if (next) next.task();
      else this.#advance();
      if (next && !next.isQuiet) await realm.settle();
    }
    // A mistake in a function that nobody awaited is the likely cause of any other failure. But a function that a broken
    // connection ends may abandon a call, whose refusal then does no harm.
    const errors = (await realm.dropped()).filter((error) => !(this.hasInterruptedCall && error instanceof KeeperError));
    for (const error of errors.slice(0, 1)) {
      [this.#isOver, this.failure] = [false, undefined];
      this.moments.pop();
      this.crash(undefined, error);
    }
  }

  /**
   * @param {() => void} task
   * @param {boolean} isQuiet
   */
  enqueue(task, isQuiet) {
    this.#ready.push({ task, isQuiet });
  }

  /**
   * @param {number} delay
   * @param {() => void} task
   */
  after(delay, task) {
    const at = this.now + delay;
    let [low, high] = [0, this.#timers.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#timers[middle].at > at) low = middle + 1;
      else high = middle;
    }
    this.#timers.splice(low, 0, { at, task });
  }

  /** The line of the program that is making a call. */
  callerLine() {
    return this.isTraced ? lineOf(new Error("call")) : undefined;
  }

  /**
   * Notes something that has happened.
   * @param {Moment["kind"]} kind
   * @param {Copy | undefined} copy
   * @param {string} label
   * @param {string} text
   * @param {number} [line]
   * @param {string} [brief] What stands in the copy's lane, if not the label.
   * @returns {Moment | undefined}
   */
  tell(kind, copy, label, text, line, brief) {
    if (!this.isTraced || this.#isOver || this.elapsed < 0) return undefined;
    const position = this.moments.length;
    const moment = { kind, position, time: this.now, copy: copy?.name, label, text, line, brief, picture: position < MAX_MOMENTS || kind === "end" ? picture(this) : undefined };
    this.moments.push(moment);
    return moment;
  }

  /**
   * @param {object} symptom
   * @returns {Account | undefined}
   */
  explain(symptom) {
    return (this.facts && JSON.parse(this.#bench.Ensemble.explain(this.facts.serialise(symptom)))) ?? undefined;
  }

  /** @param {Failure} failure */
  fail(failure) {
    if (this.#isOver) return;
    this.failure = failure;
    this.account = failure.symptom && this.explain(failure.symptom);
    // If the account blames no line, the copy's last call is not to blame either.
    if (this.account) failure.line = this.account.cause.line ?? undefined;
    this.tell("end", failure.copy, failure.label, failure.text, failure.line);
    this.#isOver = true;
  }

  /**
   * Ends the run because the program has thrown an error.
   * @param {Copy | undefined} copy
   * @param {unknown} error
   */
  crash(copy, error) {
    const line = lineOf(error);
    const name = describe(Object(error).name ?? "error", 40).replaceAll('"', "");
    const headline = /** @type {[string, string]} */ ([line ? `Line ${line} throws ${name}` : "The program throws an error", ", and nothing catches it."]);
    const advice = error instanceof Error ? "" : " Only an Error knows its line: write throw new Error(…).";
    const mistake = error instanceof TypeError ? (error.cause instanceof Promise ? "promise-argument" : "type-error") : "error";
    this.fail({ kind: `error ${name}`, mistake, headline, label: copy ? `${copy.name} throws` : "Uncaught error", text: `${describe(error, 300).replace(/\.$/, "")}.${advice}`, line, copy, symptom: error instanceof KeeperError ? error.symptom : undefined });
  }

  async #drive() {
    const { faults, span } = this.trial;
    const { exercise } = this.#bench;
    const [first] = this.copies;
    for (const [path, data] of Object.entries(exercise.znodes)) await first.retry((zk) => zk.create(path, data));
    for (const copy of this.copies) await copy.open();
    // A server that lags would not show the exercise's znodes yet.
    for (const copy of this.copies) await copy.retry((zk) => zk.sync());
    for (const copy of this.copies) copy.lastCall = undefined;
    // A slow link widens the gaps between a copy's calls, in which the others can act.
    for (const copy of this.copies) if (span > 0 && copy.random() < 0.3) this.ensemble.command(`link ${copy.name} latency 2ms..40ms`);
    this.#startedAt = this.faults.endedAt = this.now;
    this.faults.arm(faults, span);
    this.#checkProgress();
    const drive = exercise.begin(this);
    const drives = this.copies.map(async (copy) => {
      try {
        copy.load(exercise.functions);
        await drive(copy);
      } catch (error) {
        this.crash(copy, error);
      }
    });
    await Promise.all(drives);
    this.tell("end", undefined, "Done", exercise.success);
    this.#isOver = true;
  }

  #checkProgress(period = 1, before = { calls: 0, timers: 0 }) {
    const left = this.faults.endedAt + period * DEADLINE - this.now;
    if (left > 0) return this.after(left, () => this.#checkProgress(period, before));
    const [calls, timers] = /** @type {const} */ (["calls", "timers"]).map((what) => this.copies.reduce((sum, { spent }) => sum + spent[what], 0));
    const sleeps = timers > 0 && (calls + timers > before.calls + before.timers || this.copies.some((copy) => copy.timers.size > 0));
    if (sleeps && period < MAX_PERIODS && (period === 1 || calls - before.calls < FEW_CALLS)) this.#checkProgress(period + 1, { calls, timers });
    else this.fail({ kind: "stuck", ...diagnose(this, this.#bench.exercise, (period * DEADLINE) / 1000) });
  }

  /** Lets time pass until a frame arrives or a timer rings. */
  #advance() {
    const timer = this.#timers[this.#timers.length - 1];
    const frames = this.ensemble.advance(timer.at);
    this.now = Math.max(this.now, frames ? this.ensemble.now() : timer.at);
    this.facts?.observe();
    if (!frames) return this.#timers.pop()?.task();
    for (const [name, frame] of /** @type {[string, Frame][]} */ (JSON.parse(frames))) {
      const copy = this.copies["ABC".indexOf(name)];
      const { session } = copy;
      if (frame.kind === "closed") {
        session.noteBreak(frame.lost);
        this.faults.follow(copy);
      }
      copy.schedule(() => session.receive(frame), { isQuiet: frame.kind === "pong" });
    }
  }
}
