// The live laboratory: feeds the element with the run of `quorumscope serve`, and sends the reader's commands there.
// Only live.html loads this file. docs/guide/serve.md describes the requests.

export {};

/**
 * @typedef {{ open(header: string, send: (line: string) => void): void, push(lines: string, now: number): boolean }} Feed
 * @typedef {HTMLElement & { feed: Feed, started: Promise<unknown>, script: string }} Scope
 * @typedef {{ run: string, hosts: string, from: number, offset: number, text: string, now: number, full: boolean, said: string, failure: string | null, ended: boolean }} Update
 */

// How long to wait before the next attempt to connect, and how long a silent connection counts as open. In milliseconds.
const RETRY = 1000;
const SILENCE = 5000;
// How many lines are replayed before the browser may draw again.
const SLICE = 200;

const STATES = {
  waiting: "Not connected",
  live: "Live",
  past: "In the past",
  lost: "Connection lost",
  full: "No longer live",
  passed: "Script passed",
  failed: "Script failed",
};
const START = "Start `quorumscope serve`, and open the address that it prints.";

const part = (/** @type {string} */ name) => /** @type {HTMLElement} */ (document.getElementById(`live-${name}`));
const scope = /** @type {Scope} */ (document.querySelector("quorum-scope"));
const token = () => new URLSearchParams(location.hash.slice(1)).get("token") ?? "";
const sleep = (/** @type {number} */ ms) => new Promise((done) => setTimeout(done, ms));

// How much of which run the element has, so that a new connection goes on from there.
let known = { run: "", offset: 0 };
// Why the reader's latest command failed.
let refusal = "";
// Whether the page shows the verdict of a script. The server stops then, and that is no lost connection.
let hasEnded = false;

/**
 * @param {keyof STATES} state
 * @param {string} notice
 */
function show(state, notice) {
  // A live region speaks whenever its text is set.
  for (const [name, text] of [["state", STATES[state]], ["notice", notice]]) {
    if (part(name).textContent !== text) part(name).textContent = text;
  }
  // Without any run there is nothing to draw.
  scope.dataset.live = known.run ? state : "waiting";
}

/**
 * @param {string} path
 * @param {RequestInit} options
 */
const ask = (path, options = {}) =>
  fetch(`api/${path}`, { ...options, headers: { authorization: `Bearer ${token()}` }, signal: AbortSignal.timeout(SILENCE) });

let sent = Promise.resolve();

/**
 * Commands go out one after the other, so that they keep their order.
 * @param {string} line
 */
function send(line) {
  sent = sent.then(async () => {
    const answer = await ask("run", { method: "POST", body: line })
      .then((response) => response.json())
      .catch(() => ({ error: { message: "the server did not answer" } }));
    refusal = answer.error ? `“${line}” failed: ${answer.error.message}` : "";
  });
}

/** @param {Update} update */
async function replay({ run, hosts, from, offset, text, now, full, said, failure, ended }) {
  const lines = text.split("\n");
  if (from === 0) {
    scope.feed.open(lines.splice(0, lines.indexOf("")).join("\n"), send);
    part("hosts").textContent = hosts;
    part("save").removeAttribute("disabled");
    refusal = "";
  }
  while (lines.length > SLICE) {
    scope.feed.push(lines.splice(0, SLICE).join("\n"), 0);
    await sleep(0);
  }
  const isLive = scope.feed.push(lines.join("\n"), now);
  known = { run, offset };
  hasEnded = ended;
  if (ended) show(failure ? "failed" : "passed", `${failure?.replace(/\.?$/, ".") ?? "Nothing has failed."} The servers have stopped. The next run prints its own address.`);
  else if (full) show("full", "The recording has reached its limit, so this page shows nothing newer. The ensemble goes on serving.");
  else show(isLive ? "live" : "past", refusal || (failure ?? said));
}

/** Replays what one connection brings. Resolves when the connection ends, and rejects if the replay fails. */
async function listen() {
  const address = new URL("api/live", location.href.replace(/^http/, "ws"));
  address.search = String(new URLSearchParams({ token: token(), run: known.run, offset: String(known.offset) }));
  const socket = new WebSocket(address);
  try {
    for (;;) {
      /** @type {string | undefined} */
      const message = await new Promise((done) => {
        const timer = setTimeout(done, SILENCE);
        socket.onmessage = ({ data }) => (clearTimeout(timer), done(data));
        socket.onclose = () => done(undefined);
      });
      if (message === undefined) return;
      await replay(JSON.parse(message));
      if (socket.readyState !== WebSocket.OPEN) return;
      // The server sends nothing more until the page is ready, so a slow page builds up no queue.
      socket.send("");
    }
  } finally {
    socket.close();
  }
}

/** Why no connection can be made now; nothing if one can. */
async function obstacle() {
  if (!token()) return `This page shows your own programs on a running ensemble. ${START}`;
  const response = await ask("status").catch(() => undefined);
  if (!response) return "The server does not answer. This page keeps trying, and you can still look at the run so far.";
  if (response.status === 401) return "The server has another token, perhaps because it was started again. Open the address that it printed.";
  return response.ok ? "" : `No ensemble runs at this address. ${START}`;
}

part("save").addEventListener("click", () => {
  const href = URL.createObjectURL(new Blob([scope.script], { type: "text/plain" }));
  Object.assign(document.createElement("a"), { href, download: "run.scope" }).click();
  setTimeout(() => URL.revokeObjectURL(href), SILENCE);
});

await customElements.whenDefined("quorum-scope");
scope.shadowRoot?.append(Object.assign(document.createElement("link"), { rel: "stylesheet", href: "live.css" }));
await scope.started;
try {
  for (; ; await sleep(RETRY)) {
    const why = await obstacle();
    if (!why) await listen();
    if (!hasEnded) show(known.run ? "lost" : "waiting", why);
  }
} catch (error) {
  const cure = "Reload the page. If that does not help, the page and the server come from different releases.";
  show("lost", `This page cannot replay the run: ${error instanceof Error ? error.message : error}. ${cure}`);
}
