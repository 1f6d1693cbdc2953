// The world that the reader's program sees: the language's own objects, simulated time and chance, and nothing else. The
// frame's sandbox and policy keep the program from the network and the page. This file keeps its runs repeatable.

/** @import { Bench, Realm } from "./run.js" */
/** @import { Message } from "./types.js" */
import { EPOCH } from "./clock.js";
import { isTransient, programFile } from "./errors.js";

const KEPT = new Set(
  `globalThis undefined NaN Infinity Object Function Array Number Boolean String Symbol BigInt Date Math JSON RegExp Promise Proxy Reflect Iterator Map Set
  WeakMap WeakSet Error AggregateError EvalError RangeError ReferenceError SyntaxError TypeError URIError ArrayBuffer DataView Int8Array Uint8Array Int16Array
  Uint16Array Int32Array Uint32Array Float32Array Float64Array BigInt64Array TextEncoder TextDecoder parseInt parseFloat isNaN isFinite encodeURI decodeURI
  encodeURIComponent decodeURIComponent atob btoa structuredClone`.split(/\s+/),
);

const evaluate = eval;
const realTimeout = setTimeout.bind(globalThis);
const realNow = performance.now.bind(performance);

/**
 * Runs a script from an address of its own. Safari knows no lines for the code of `eval`.
 * @param {string} script
 */
function load(script) {
  programFile.url = URL.createObjectURL(new Blob([script], { type: "text/javascript" }));
  Reflect.get(globalThis, "importScripts")(programFile.url);
}

/** @param {() => unknown} action */
function errorOf(action) {
  try {
    action();
  } catch (error) {
    return Object(error);
  }
}

/**
 * Finds a syntax error, without running the program.
 * @param {string} source
 * @returns {Promise<{ message: string, line: number } | undefined>}
 */
export async function checkSyntax(source) {
  const script = `"use strict"; throw null; ${source}`;
  const { message } = errorOf(() => evaluate(script));
  if (!message) return undefined;
  // Safari and Firefox put the line into the error. Chromium reveals it only if nothing catches the error.
  const { line, lineNumber } = errorOf(() => load(script));
  if (line ?? lineNumber) return { message, line: line ?? lineNumber };
  return new Promise((resolve) => {
    addEventListener("error", (event) => (event.preventDefault(), resolve({ message, line: event.lineno })), { once: true });
    realTimeout(() => evaluate(script));
  });
}

/**
 * @param {string} source A program whose syntax is right.
 * @param {string[]} names The functions to take from it.
 * @returns {Bench["program"]}
 */
export function compile(source, names) {
  const functions = names.map((name) => `${name}: typeof ${name} === "function" ? ${name} : undefined`).join();
  // The program starts on the first line, so that stack traces have its own line numbers.
  load(`globalThis.start = function () { with (this) return (function () { "use strict"; ${source}\n;return { ${functions} }; })(); };`);
  const start = Reflect.get(globalThis, "start");
  return (globals) => {
    // Each copy has a global object of its own, because the copies stand for separate machines.
    const scope = Object.assign(Object.create(null), globals);
    for (const name of KEPT) if (!(name in scope) && name !== "undefined") scope[name] = Reflect.get(globalThis, name);
    return start.call(Object.assign(scope, { globalThis: scope, self: scope, window: scope }));
  };
}

/**
 * Removes all that the program must not use from the worker's global object.
 * @param {(message: Message) => void} beat Is called before each run, and about ten times a second while the program behaves.
 * @returns {Realm}
 */
export function seal(beat) {
  let now = () => 0;
  let lastBeat = 0;
  /** @type {Map<Promise<unknown>, unknown>} */
  const errors = new Map();
  // A program may await a promise some time after it has failed.
  addEventListener("rejectionhandled", ({ promise }) => errors.delete(promise));
  addEventListener("unhandledrejection", (event) => {
    event.preventDefault();
    if (!isTransient(event.reason)) errors.set(event.promise, event.reason);
  });

  // A message is handled only after all promise callbacks, and sooner than a timer.
  const { port1, port2 } = new MessageChannel();
  const post = port2.postMessage.bind(port2);
  let settled = () => {};
  port1.onmessage = () => settled();
  const settle = () => {
    if (realNow() - lastBeat > 100) {
      lastBeat = realNow();
      beat({});
    }
    return new Promise((resolve) => ((settled = () => resolve(undefined)), post(0)));
  };

  const RealDate = Date;
  const present = () => Math.floor(EPOCH + now());
  RealDate.now = present;
  RealDate.prototype.constructor = globalThis.Date = new Proxy(RealDate, {
    construct: (target, values, kind) => Reflect.construct(target, values.length > 0 ? values : [present()], kind),
    apply: () => new RealDate(present()).toString(),
  });
  for (let holder = globalThis; holder !== Object.prototype; holder = Object.getPrototypeOf(holder)) {
    for (const name of Object.getOwnPropertyNames(holder)) if (!KEPT.has(name)) Reflect.deleteProperty(holder, name);
  }
  // A new property of a built-in object would be shared by all copies and runs.
  for (const builtIn of [...KEPT].filter((name) => name !== "globalThis").map((name) => Reflect.get(globalThis, name))) {
    for (const object of [builtIn, builtIn?.prototype]) Object.preventExtensions(object);
  }

  return {
    follow(clock, random) {
      beat({ isNewRun: true });
      now = clock;
      Math.random = random;
    },
    settle,
    async dropped() {
      await new Promise((resolve) => realTimeout(resolve));
      const reasons = [...errors.values()];
      errors.clear();
      return reasons;
    },
  };
}
