// The <quorum-scope> element: a figure with living servers, or the whole laboratory. See
// docs/embedding.md. Everything that it draws is in its shadow root, so that the styles of the page
// and its own never meet.

import { contentOf, parsed } from "./content.js";
import { fetchText } from "./decode.js";
import { aliasEvents } from "./events.js";
import { here, load, rest, text } from "./files.js";
import { containKeys } from "./keys.js";
import { waitForHands } from "./rest.js";
import { HEADER, SHOWN } from "./settings.js";
import { watchSight } from "./sight.js";
import { reason, still } from "./still.js";
import { panelStyles, styles } from "./sheet.js";
import { onSchemeChange, schemeAround } from "./theme.js";
import { unknownSettings } from "./unknown.js";

// How long a slice of `advance` keeps the page busy, in milliseconds.
const SLICE = 12;
// How long a server stays lit up after something was done to it, in milliseconds.
const GLOW = 1600;
const LOST = "The connection was lost before this figure was complete. It tries again by itself.";
// The lowest figure, in pixels.
const LOWEST = 200;

// The lines of a script that the first part of the module can run.
const PLAIN = /^\s*(#.*|(quorumscope|servers|seed|until)\b.*)?$/;

const calm = matchMedia("(prefers-reduced-motion: reduce)");

// Lets the browser draw and answer before work goes on, without the delay of a timer.
const breathe = () =>
  new Promise((done) => {
    const channel = new MessageChannel();
    channel.port1.onmessage = () => (channel.port1.close(), done());
    channel.port2.postMessage(0);
  });

// A picture that is drawn stands before the rest of the module is asked for. A page that nobody sees
// has no frames to wait for.
const picture = () => Promise.race([new Promise(requestAnimationFrame), new Promise((done) => setTimeout(done, 200))]);

const division = (className) => Object.assign(document.createElement("div"), { className });

export class QuorumScope extends HTMLElement {
  static observedAttributes = [...HEADER, ...SHOWN];

  #scope = division("scope");
  // Where the servers are drawn; the caption stands below it.
  #root = division("run");
  #caption = division("caption");
  // On paper: where the living figure is.
  #address = division("address");
  #waiting = Object.assign(document.createElement("p"), { className: "failed", role: "status" });
  // Words at the head of a Markdown block that no option of a figure has.
  misread = [];
  #handle;
  #ready;
  // Whether the reader can let it play.
  #begun = false;
  // The latest mounting, as a token: one that is overtaken gives up.
  #mounting;
  #content;
  #queue = Promise.resolve();
  // Attributes that changed since the page had its last turn.
  #changed = new Set();
  // Whether it stands still only because too little of it is on the screen.
  #parked = false;
  #stops = [];

  constructor() {
    super();
    const shadow = this.attachShadow({ mode: "open" });
    shadow.adoptedStyleSheets = [styles()];
    this.#caption.append(Object.assign(document.createElement("slot"), { name: "caption" }));
    this.#scope.append(this.#root, this.#caption, this.#address);
    shadow.append(this.#scope);
    waitForHands(shadow);
    containKeys(shadow);
    aliasEvents(this);
    // Some browsers forget where the page was scrolled to.
    this.addEventListener("fullscreenchange", () => document.fullscreenElement || this.scrollIntoView({ block: "nearest" }));
  }

  connectedCallback() {
    this.#lay();
    this.#dye();
    const onHash = () => this.#openFragment();
    const printing = (event) => this.#handle?.print(event.type === "beforeprint");
    const events = [...(this.#isPage ? [["hashchange", onHash]] : []), ["beforeprint", printing], ["afterprint", printing]];
    for (const [name, on] of events) addEventListener(name, on);
    this.#stops.push(
      () => events.forEach(([name, on]) => removeEventListener(name, on)),
      onSchemeChange(() => this.#dye()),
      watchSight(this, (seen, share) => this.#see(seen, share)),
    );
    this.ready.catch((error) => this.#fail(error));
  }

  disconnectedCallback() {
    for (const stop of this.#stops.splice(0)) stop();
    // An element that is only moved is connected again by then, and its run goes on.
    queueMicrotask(() => {
      if (!this.isConnected) this.#unmount();
    });
  }

  // A change counts when the page has done all that it does in this turn: frameworks set one
  // attribute after the other.
  attributeChangedCallback(name, before, after) {
    if (before === after || !this.isConnected) return;
    if (name === "caption" || name === "height") this.#lay();
    if (name === "theme") this.#dye();
    // A change that comes while the servers are being made waits for them.
    if (this.dataset.ready !== undefined && this.#changed.size === 0) queueMicrotask(() => this.#adapt());
    this.#changed.add(name);
  }

  #unmount() {
    this.#begun = false;
    this.#handle?.unmount();
    this.#handle = this.#ready = this.#mounting = undefined;
    delete this.dataset.ready;
    this.removeAttribute("ready");
  }

  // Draws everything anew, in a place that no listener of the last module watches.
  #mountAgain() {
    this.#unmount();
    const root = division("run");
    this.#root.replaceWith(root);
    this.#root = root;
    return this.ready;
  }

  // Says below the picture what the reader waits for; an empty text takes that away.
  #explain(text) {
    this.#waiting.remove();
    this.#waiting.textContent = text;
    if (text) this.#root.after(this.#waiting);
  }

  // Resolves with the element once its servers run.
  get ready() {
    this.#ready ??= this.#mount();
    return this.#ready;
  }

  // Runs a line of the command language; returns what was done. Throws when it cannot be done.
  run(line) {
    return this.#here.run(String(line));
  }

  // Does what an acting link says: a line of the language, `again` or `seed next`. Plays, and lights
  // up who is concerned. Rejects with the reason when it cannot be done.
  async act(line) {
    await this.ready;
    this.#parked = false;
    const done = this.#here.act(String(line));
    if (done) {
      this.light(done);
      setTimeout(() => this.light(""), GLOW);
    }
    return done;
  }

  // Whether a condition of the command language holds at this instant.
  holds(condition) {
    return this.#here.holds(String(condition));
  }

  // Lights up what a line is about; an empty line puts the light out.
  light(line) {
    this.#handle?.light(String(line));
  }

  // The cluster at this instant, as plain data.
  view() {
    return this.#here.view();
  }

  play() {
    this.#here.play();
  }

  pause() {
    this.#parked = false;
    this.#here.pause();
  }

  // Goes to an instant, in simulated milliseconds.
  seek(ms) {
    this.#here.seek(Number(ms));
  }

  // Simulates so many milliseconds, whatever the playback does; resolves with the time reached.
  advance(ms) {
    const done = this.#queue.then(() => this.#advance(Number(ms)));
    this.#queue = done.catch(() => {});
    return done;
  }

  // Starts over with another script. Throws, and changes nothing, when it is of no use.
  load(script) {
    this.#here.load(String(script));
  }

  // Whether the run is watched beside its twin under the other protocol.
  get compared() {
    return this.#here.compares();
  }

  set compared(compared) {
    this.#here.compare(Boolean(compared));
  }

  get playing() {
    return this.#here.playing();
  }

  get time() {
    return this.#here.time();
  }

  get script() {
    return this.#here.script();
  }

  // A link that opens this run in the laboratory.
  get link() {
    const query = this.#here.compares() ? "?compare" : "";
    return here(`laboratory.html${query}${this.#here.fragment()}`);
  }

  // How high the figure would like to be, in pixels, with its caption: for a page that frames it.
  get wantedHeight() {
    return parseFloat(getComputedStyle(this.#root).flexBasis) + this.#caption.offsetHeight;
  }

  // What the page asks about this figure and its reader has not answered: in the language of scripts, with
  // an empty line between two questions.
  get questions() {
    const all = [...document.querySelectorAll("quorum-question")];
    return all.filter((one) => one.figure === this && !one.isAnswered).map((one) => one.script).join("\n\n");
  }

  // The text of a file that comes with the element, such as a scenario.
  file(name) {
    return text(name);
  }

  // The folder that holds the element's files.
  get folder() {
    return here(".");
  }

  // The folder that holds the scenarios.
  get scenarios() {
    return here("scenarios/");
  }

  get #here() {
    if (!this.#handle) throw new Error("Not ready yet: wait for the promise `ready`.");
    return this.#handle;
  }

  get #isPage() {
    return this.hasAttribute("page");
  }

  // Attribute or, on a page of its own, the address; and which words of the address mean nothing.
  #settings() {
    const own = [...HEADER, ...SHOWN].filter((name) => this.hasAttribute(name));
    const settings = new Map(own.map((name) => [name, this.getAttribute(name)]));
    // Some mail programs append their parameters with a second question mark.
    const address = this.#isPage ? [...new URLSearchParams(location.search.replaceAll("?utm_", "&utm_"))] : [];
    const known = (name) => HEADER.includes(name) || SHOWN.includes(name);
    const given = location.hash.startsWith("#run=") || address.some(([name]) => HEADER.includes(name) || name === "src");
    if (this.#isPage && given) {
      // The address asks for a run of its own, and the page's gives way to it.
      for (const name of [...HEADER, "src", "start"]) settings.delete(name);
    }
    for (const [name, value] of address.filter(([name]) => known(name))) settings.set(name, value);
    return { settings, replaced: this.#isPage && given, unknown: address.map(([name]) => name).filter((name) => !known(name)) };
  }

  #header(settings) {
    return HEADER.filter((name) => settings.has(name)).flatMap((name) => [name, settings.get(name)]);
  }

  async #mount() {
    const mounting = (this.#mounting = {});
    await parsed();
    this.#content ??= contentOf(this);
    this.#lay();
    const { settings, replaced, unknown } = this.#settings();
    if (settings.has("theme")) this.setAttribute("theme", settings.get("theme"));
    this.#changed.clear();
    if (!this.dataset.ready) {
      // Until it runs, a figure shows the picture that its page has of it.
      const slot = Object.assign(document.createElement("slot"), { name: "picture" });
      slot.append(still(settings.get("servers")));
      this.#root.replaceChildren(slot);
    }
    const [module, script] = await Promise.all([load(), this.#text(settings.get("src"), replaced)]);
    const show = settings.get("show") ?? "";
    const tell = () => this.#explain(LOST);
    const complete = async () => {
      const isWhole = await rest(tell);
      if (isWhole) this.shadowRoot.adoptedStyleSheets = [styles(), await panelStyles(tell)];
      return isWhole;
    };
    // The ring of a healthy Raft cluster plays while the second part of the module is on its way. All else needs
    // both at once.
    const isEarly = show !== "laboratory" && !settings.has("protocol") && script.text.split("\n").every((line) => PLAIN.test(line));
    if (!isEarly) await complete();
    if (this.#mounting !== mounting) return this;
    // On a slow machine drawing takes several turns, with frames between them.
    const drawn = new Promise((done) => this.#root.addEventListener("drawn", done, { once: true }));
    const fragment = this.#isPage ? location.hash : "";
    const start = settings.get("start") ?? "";
    try {
      this.#handle = module.mount(this, this.#root, script.text, fragment, show, start, this.#header(settings));
      if (!isEarly || !module.join) this.#handle.complete();
      await Promise.race([drawn, module.broken ?? drawn]);
    } catch (error) {
      // A lost connection is no reason to give up.
      if (!module.isBroken) throw error;
    }
    if (isEarly && !module.isBroken) this.#begin(settings);
    await picture();
    await breathe();
    const isWhole = await complete();
    if (this.#mounting !== mounting) return this.isConnected ? this.ready : this;
    this.#explain("");
    if (!isWhole) return this.#mountAgain();
    this.#handle.complete();
    this.dataset.ready = "";
    this.setAttribute("ready", "");
    if (script.broken) this.#handle.notify(...script.broken);
    for (const notice of unknownSettings(this, unknown, module.nearest)) this.#handle.notify(...notice);
    if (settings.has("compare")) this.#handle.compare(true);
    if (!this.#begun) this.#begin(settings);
    this.#adapt();
    this.dispatchEvent(new CustomEvent("quorum-ready", { bubbles: true }));
    return this;
  }

  #begin(settings) {
    this.#begun = true;
    if (settings.has("speed")) this.#hasten(settings.get("speed"));
    // A shared run stands at the instant at which it was shared.
    const shared = this.#isPage && location.hash.startsWith("#run=");
    const plays = settings.get("show") === "laboratory" ? !settings.has("paused") && !shared : settings.has("autoplay");
    this.#parked = plays && !calm.matches;
    this.#see(...this.#sight);
  }

  #sight = [false, 0];
  #see(seen, share) {
    this.#sight = [seen, share];
    if (!this.#begun) return;
    this.#handle.see(seen);
    if (this.#parked && share >= 0.5) {
      this.#parked = false;
      this.#handle.begin();
    } else if (this.hasAttribute("autoplay") && share < 0.5 && this.#handle.playing()) {
      this.#handle.pause();
      this.#parked = true;
    }
  }

  // Lets the attributes that changed take effect, or says why one cannot.
  #adapt() {
    const changed = [...this.#changed];
    this.#changed.clear();
    if (!this.#handle) return;
    const { settings } = this.#settings();
    if (changed.includes("show")) this.#handle.show(settings.get("show") ?? "");
    if (changed.includes("speed")) this.#hasten(settings.get("speed") ?? "0.01");
    if (changed.includes("compare")) this.#handle.compare(settings.has("compare"));
    if (changed.includes("paused")) settings.has("paused") ? this.pause() : this.play();
    if (changed.some((name) => HEADER.includes(name) || name === "src" || name === "start")) {
      this.#text(settings.get("src")).then(({ text, broken }) => {
        if (broken) this.#handle?.notify(...broken);
        else this.#handle?.restart(text, this.#header(settings), settings.get("start") ?? "");
      });
    }
  }

  #hasten(speed) {
    try {
      this.#handle.setSpeed(speed === "max" ? Infinity : Number(speed));
    } catch (error) {
      this.#handle.notify(`The setting speed=${speed} cannot be used.`, error.message);
    }
  }

  // The script that runs: the file at `src`, or what stands between the tags.
  async #text(src, replaced = false) {
    if (replaced && !src) return { text: "" };
    if (!src) return this.#content;
    try {
      return { text: await fetchText(src) };
    } catch (error) {
      return { text: "", broken: ["The script cannot be fetched. This is the default cluster.", String(error.message ?? error)] };
    }
  }

  // Lays out what is not drawn by the servers: height and caption.
  #lay() {
    const height = this.getAttribute("height");
    const pixels = Number(height);
    const wrong = height !== null && !(pixels >= LOWEST);
    this.#scope.style.setProperty("--height", height === null || wrong ? "" : `${pixels}px`);
    // Its bar is never below the window's edge. A frame may be as high as what is in it, so that its height
    // tells nothing.
    this.#scope.style.setProperty("--most", parent === window && !this.#isPage ? `max(${LOWEST}px, 100svh - 2.5em)` : "");
    if (wrong) this.ready.then(() => this.#handle?.notify(`The height ${height} cannot be used.`, `A figure is at least ${LOWEST} pixels high: height="300".`));
    this.#scope.dataset.show = this.getAttribute("show") ?? "";
    const text = this.getAttribute("caption") ?? "";
    this.#caption.firstChild.textContent = text;
    this.#address.textContent = location.host && `Try it at ${location.host}${location.pathname}${this.id && `#${this.id}`}`;
    this.#caption.hidden = !text && !this.querySelector(":scope > [slot=caption]");
  }

  // Light or dark, as asked for or as the page around it is.
  #dye() {
    const theme = this.getAttribute("theme");
    const asked = ["light", "dark", "system"].includes(theme);
    const scheme = asked ? theme : this.#isPage ? "system" : schemeAround(this);
    if (this.#scope.dataset.theme !== scheme) this.#scope.dataset.theme = scheme;
  }

  async #advance(ms) {
    await this.ready;
    for (let left = ms; ; await breathe()) {
      left = this.#here.advanceSome(left, SLICE);
      if (left <= 0) return this.time;
    }
  }

  #openFragment() {
    try {
      this.#handle?.loadFragment(location.hash);
    } catch {
      // The element says what is wrong with the link.
    }
  }

  #fail(error) {
    const [sentence, cure] = reason(error);
    console.error(`QuorumScope: ${sentence} ${cure}\n`, error);
    this.#unmount();
    this.#root.replaceChildren(still(this.getAttribute("servers"), sentence));
    this.dispatchEvent(new CustomEvent("quorum-error", { bubbles: true, detail: { message: String(error?.message ?? error) } }));
  }
}

// Frameworks assign a property where an element has one, and set the attribute elsewhere. Both do the
// same here.
for (const name of [...HEADER, ...SHOWN]) {
  Object.defineProperty(QuorumScope.prototype, name, {
    configurable: true,
    enumerable: true,
    get() {
      return this.getAttribute(name);
    },
    set(value) {
      if (value === null || value === undefined || value === false) this.removeAttribute(name);
      else this.setAttribute(name, value === true ? "" : value);
    },
  });
}
