// What only the browser can do for the laboratory's runs: the tab's history, the closing page, and files.
// `web/src/state/controller/runs.rs` decides what is stored, and when.

import { NOT_TEXT, decodeText } from "./decode.js";
import { slidesModule } from "./files.js";
import { FULL, SMALL } from "./modules.js";
import { showScenario } from "./scenario.js";

// A script has at most 8 MiB, and UTF-16 doubles that.
const MAX_FILE_BYTES = 16 * 1024 * 1024 + 2;
// Safari reads a saved file only after the click, and may ask the reader first.
const DOWNLOAD_MS = 60_000;

/**
 * @typedef {object} Handle
 * @property {(stores: boolean) => void} keepRuns
 * @property {(slot: string, id: string | undefined, needsSource: boolean) => boolean} resumeRun
 * @property {(isFile: boolean) => boolean} openSource
 * @property {(bookmark: string) => void} resumeLecture
 * @property {(title: string, text: string) => void} notify
 * @property {() => void} storeRun
 * @property {() => void} useFreeRoom
 * @property {() => boolean} hasUnsavedWork
 * @property {(name: string, text: string) => void} openFile
 * @property {(name: string, why: string) => void} refuseFile
 */

/** @returns {{ slot: string, id: string | null, lecture?: string, size?: number } | undefined} The run that the present entry of the history names. */
function stamped() {
  const stamp = history.state?.quorumscope;
  return typeof stamp?.slot === "string" ? stamp : undefined;
}

/** The size of the module that has shown the run of the present entry. Earlier releases, which do not say, had the full one. */
function stampedSize() {
  const stamp = stamped();
  return stamp ? (stamp.size ?? FULL) : SMALL;
}

// A browser may keep the state of an entry when the same address is opened anew.
function isReturning() {
  const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  return navigation?.type !== "navigate";
}

/** @param {Event} event */
const detailOf = (event) => /** @type {CustomEvent} */ (event).detail;

export class Runs {
  #host;
  #scope;
  #apply;
  /** @type {Handle | undefined} */
  #handle;
  // The size of the handle's module.
  #size = FULL;
  /** @type {AbortController | undefined} */
  #listening;
  #stores = false;
  /** @type {[slot: string, id: string | null, hasLeftAddress: boolean, lecture: string | undefined] | undefined} */
  #stamp;

  /**
   * @param {HTMLElement} host
   * @param {HTMLElement} scope The part of its shadow that holds everything.
   * @param {(size: number, call: () => void) => void} apply Makes a call once the element has a module of that size.
   */
  constructor(host, scope, apply) {
    this.#host = host;
    this.#scope = scope;
    this.#apply = apply;
  }

  #mayStore() {
    return this.#host.hasAttribute("data-stores-runs") && parent === window;
  }

  // Sets the reader's theme before the module arrives. An address that is opened anew may name another.
  restoreTheme() {
    if (!this.#mayStore() || (this.#host.hasAttribute("theme") && !isReturning())) return;
    try {
      const theme = localStorage.getItem("quorumscope.view:theme");
      if (theme) this.#host.setAttribute("theme", theme);
    } catch {
      // A browser that denies storage has stored no theme.
    }
  }

  // The size of the module that a reload or Back needs for its stored run.
  sizeForStart() {
    return this.#mayStore() && isReturning() ? stampedSize() : SMALL;
  }

  /**
   * Begins to keep the runs of a laboratory. Returns whether a stored run, a saved one or a lecture takes the place of the script.
   * @param {Handle} handle
   * @param {number} size The size of its module.
   * @param {boolean} needsSource Whether the script comes from a file, which its author may have changed since.
   * @param {Map<string, string>} settings The element's attributes, and the words of its address.
   */
  start(handle, size, needsSource, settings) {
    this.#handle = handle;
    this.#size = size;
    this.#stores = this.#mayStore();
    this.noteFragment();
    handle.keepRuns(this.#stores);
    const { signal } = (this.#listening = new AbortController());
    /** @type {(target: EventTarget, name: string, listener: (event: any) => void) => void} */
    const listen = (target, name, listener) => target.addEventListener(name, listener, { signal });
    listen(this.#scope, "choose-file", () => this.#choose());
    listen(this.#scope, "save-file", (event) => save(detailOf(event)));
    listen(this.#scope, "save-files", (event) => this.#saveAll(detailOf(event)));
    for (const name of ["dragover", "dragleave", "drop"]) listen(this.#host, name, (event) => this.#drag(event));
    // A comparison asks for the script alone, which both protocols then run.
    const openSource = () => !settings.has("compare") && handle.openSource(settings.has("file"));
    if (!this.#stores) return openSource();
    listen(this.#scope, "stamp", (event) => ((this.#stamp = detailOf(event)), this.restamp()));
    listen(this.#scope, "new-entry", () => history.pushState(history.state, ""));
    listen(window, "storage", () => this.#handle?.useFreeRoom());
    listen(window, "beforeunload", (event) => this.#handle?.hasUnsavedWork() && event.preventDefault());
    listen(window, "pagehide", () => this.#handle?.storeRun());
    listen(document, "visibilitychange", () => document.hidden && this.#handle?.storeRun());
    listen(window, "popstate", () => this.#followHistory());
    return isReturning() ? this.#returnToEntry(() => this.#resume(needsSource) || openSource()) : openSource();
  }

  /**
   * Goes on in a larger module, to which the runs have been handed over.
   * @param {Handle} handle
   * @param {number} size
   */
  follow(handle, size) {
    if (!this.#handle) return;
    this.#handle = handle;
    this.#size = size;
  }

  #followHistory() {
    const entry = history.state;
    // A run that was opened a moment ago is not stored yet, and Forward would not find it.
    this.#handle?.storeRun();
    // The run of the entry goes before its link, even while its module is still loading.
    this.#hasResumed = stamped() !== undefined;
    if (this.#hasResumed) this.noteFragment();
    this.#apply(stampedSize(), () => {
      // The run that was on the screen may have stamped the entry during the download.
      if (entry !== history.state) history.replaceState(entry, "");
      this.#returnToEntry(() => this.#resume(false));
    });
  }

  /**
   * Opens the run of the history's present entry, and then its step of Present. Returns whether either is coming.
   * @param {() => boolean} openRun
   */
  #returnToEntry(openRun) {
    // Opening the run stamps the entry anew.
    const lecture = stamped()?.lecture;
    const isOpened = openRun();
    if (typeof lecture === "string") this.#handle?.resumeLecture(lecture);
    return isOpened || typeof lecture === "string";
  }

  stop() {
    this.#handle?.storeRun();
    this.#listening?.abort();
    this.#handle = this.#stamp = undefined;
    this.#stores = false;
  }

  // Whether the present entry of the history has a run of its own, which goes before the link in its address.
  #hasResumed = false;
  get hasResumed() {
    return this.#hasResumed;
  }

  /** @param {boolean} needsSource */
  #resume(needsSource) {
    const stamp = stamped();
    const id = typeof stamp?.id === "string" ? stamp.id : undefined;
    this.#hasResumed = Boolean(stamp && this.#handle?.resumeRun(stamp.slot, id, needsSource));
    return this.#hasResumed;
  }

  // The fragment of the address that the page has dealt with.
  #opened = location.hash;
  noteFragment() {
    this.#opened = location.hash;
  }

  // Has the present entry of the history name the run, and takes a link out of the address once the run has left it.
  restamp() {
    // The reader has just followed a link, and the run on the screen is about to make way for it.
    const awaitsLink = location.hash.startsWith("#run=") && location.hash !== this.#opened;
    if (!this.#stamp || awaitsLink) return;
    const [slot, id, hasLeftAddress, lecture] = this.#stamp;
    try {
      history.replaceState({ ...history.state, quorumscope: { slot, id, lecture, size: this.#size } }, "");
      if (hasLeftAddress && location.hash.startsWith("#run=")) showScenario("");
      this.#opened = location.hash;
    } catch {
      // Browsers limit how often a page may do this. The run is still among the recent ones.
    }
  }

  /** @param {[name: string, text: string, saved: number][]} files */
  async #saveAll(files) {
    try {
      const { saveArchive } = await slidesModule();
      await saveArchive("my-runs", files.map(([name, input, saved]) => ({ name, input, lastModified: new Date(saved) })));
    } catch {
      this.#handle?.notify("Your runs cannot be saved in one archive.", "The code for archives does not load. Check your connection, or save each run as a file.");
    }
  }

  #choose() {
    const input = Object.assign(document.createElement("input"), { type: "file", hidden: true });
    input.addEventListener("change", () => this.#open([...(input.files ?? [])]));
    // Safari may collect an input outside the document while its dialog is still open.
    this.#scope.after(input);
    for (const name of ["change", "cancel"]) input.addEventListener(name, () => input.remove());
    input.click();
  }

  /** @param {DragEvent} event */
  #drag(event) {
    if (!event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault();
    this.#scope.toggleAttribute("data-dropping", event.type === "dragover");
    if (event.type === "drop") this.#open([...event.dataTransfer.files]);
  }

  /** @param {File[]} files */
  async #open([file, ...more]) {
    if (!file) return;
    /** @param {string} why */
    const refuse = (why) => this.#handle?.refuseFile(file.name, why);
    if (more.length > 0) return refuse(`You dropped ${more.length + 1} files. Drop one at a time.`);
    if (file.size > MAX_FILE_BYTES) return refuse(`It has ${Math.ceil(file.size / 2 ** 20)} MiB, and a script has at most 8 MiB.`);
    const bytes = await file.arrayBuffer().catch(() => undefined);
    if (!bytes) return refuse("The browser cannot read it. It may be a folder.");
    if (file.name.toLowerCase().endsWith(".zip")) return refuse("It is a zip archive. Unpack it, and open one of its .scope files.");
    const text = await decodeText(bytes);
    if (text === undefined) return refuse(`It ${NOT_TEXT}`);
    this.#handle?.openFile(file.name, text);
  }
}

/** @param {[name: string, text: string]} file */
function save([name, text]) {
  // With the type text/plain, some browsers append .txt to the name.
  const href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_MS);
}
