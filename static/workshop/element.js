// The <quorum-workshop> element: an editor, the buttons that run its program, and the figure of the result. See docs/guide/workshop.md.

/** @import { Field } from "./editor.js" */
import { BRIEFS, COMMON_RULE, REFERENCE } from "./briefs.js";
import { make, withCode } from "./dom.js";
import { Drafts } from "./drafts.js";
import { createEditor } from "./editor.js";
import { Figure } from "./figure.js";
import { MAX_SOURCE, programLink, sharedProgram } from "./links.js";
import { runInSandbox } from "./sandbox.js";

class QuorumWorkshop extends HTMLElement {
  /** @type {CSSStyleSheet} */
  static sheet;
  /** @type {Field | undefined} */
  #editor;
  /** @type {AbortController | undefined} */
  #job;
  /** The protocol and the program that the result is about. @type {string | undefined} */
  #tested;
  /** The editor's text before the present change. */
  #previous = "";
  #drafts = new Drafts(this.id, [this.#part("draft"), this.#part("solution")]);
  #back = make("button", { onclick: () => this.#goBack() }, "Back to my draft");
  #figure = new Figure((line) => this.#editor?.mark(this.#tested === this.#subject ? line : undefined));
  #notice = make("p", { className: "notice", role: "status" });
  #summary = make("span", { className: "summary" });
  #progress = make("progress", { hidden: true, ariaLabel: "Runs done" });
  #run = make("button", { onclick: () => this.#start(false), title: "Run the program once, without faults" }, "Run");
  #break = make("button", { className: "first", onclick: () => (this.#job ? this.#job.abort() : this.#start(true)), title: "Ctrl+Enter" }, "Try to break it");
  #protocol = make("select", { ariaLabel: "The servers' protocol" }, make("option", { value: "zab" }, "Zab"), make("option", { value: "raft" }, "Raft"));
  #handleHash = () => this.#openLink();

  get #source() {
    return this.#editor?.read() ?? "";
  }

  get #subject() {
    return `${this.#protocol.value} ${this.#source}`;
  }

  get #exercise() {
    return this.getAttribute("exercise") ?? "";
  }

  /** @param {string} name */
  #part(name) {
    return this.querySelector(`.${name}`)?.textContent ?? "";
  }

  connectedCallback() {
    if (!this.shadowRoot) this.#build();
    addEventListener("hashchange", this.#handleHash);
  }

  disconnectedCallback() {
    removeEventListener("hashchange", this.#handleHash);
    this.#job?.abort();
  }

  #build() {
    // A translated draft would no longer be JavaScript.
    for (const program of this.querySelectorAll("pre")) program.translate = false;
    const { task, rules } = BRIEFS[this.#exercise];
    const ruleList = () => make("ul", { className: "rules" }, ...[...rules, COMMON_RULE].map((rule) => make("li", {}, ...withCode(rule))));
    const reference = make("dl", {}, ...REFERENCE.flatMap(([call, text]) => [make("dt", {}, make("code", {}, call)), make("dd", {}, ...withCode(text))]));
    const field = make("div", { className: "editor", translate: false });
    field.onkeydown = (event) => {
      // The page's own keys, such as those of the presenter, must not fire while the reader types.
      event.stopPropagation();
      if (event.key === "Enter" && (event.ctrlKey || event.metaKey) && !this.#job) this.#start(true);
    };
    this.#protocol.onchange = () => this.#handleProtocol();
    this.#protocol.value = this.#drafts.protocol ?? this.getAttribute("protocol") ?? "zab";
    const hints = make("ol", { className: "hints", ariaLive: "polite" });
    const shadow = this.attachShadow({ mode: "open" });
    shadow.adoptedStyleSheets = [QuorumWorkshop.sheet];
    const layout = make(
      "div",
      { className: "workshop" },
      make("p", { className: "task" }, make("b", {}, "Your turn. "), ...withCode(this.#part("task") || task)),
      make("div", { className: "code" }, this.#notice, field, make("div", { className: "actions" }, this.#run, this.#break, make("span", {}, this.#progress, this.#summary))),
      this.#figure.node,
      make(
        "div",
        { className: "help" },
        this.#tools(hints),
        hints,
        make("details", { className: "repeated" }, make("summary", {}, "The rules"), ruleList()),
        make("details", {}, make("summary", {}, "What zk can do"), reference),
      ),
      this.#figure.calls,
    );
    shadow.append(make("div", { className: "scope" }, make("slot", { name: "recalled" }), layout));
    this.#editor = createEditor({ parent: field, text: (this.#previous = this.#drafts.current), label: "Your program, in JavaScript", onChange: () => this.#handleChange() });
    this.#figure.clear(make("p", { className: "heading" }, "The rules"), ruleList());
    this.#refresh();
    this.#openLink();
  }

  /** @param {HTMLElement} shownHints */
  #tools(shownHints) {
    const hints = [...this.querySelectorAll(".hint")].map((hint) => hint.textContent ?? "");
    const hint = make("button", { hidden: hints.length === 0 }, "Give me a hint");
    hint.onclick = () => {
      shownHints.append(make("li", {}, ...withCode(hints[shownHints.children.length])));
      shownHints.scrollIntoView({ block: "nearest" });
      hint.disabled = shownHints.children.length === hints.length;
      hint.textContent = hint.disabled ? "No more hints" : "Give me another hint";
    };
    const solution = this.#part("solution");
    return make(
      "div",
      { className: "tools" },
      hint,
      solution !== "" && make("button", { onclick: () => this.#replace(solution, "This is one solution.") }, "Show a solution"),
      make("button", { onclick: () => this.#replace(this.#part("draft"), "This is the first draft.") }, "Start again"),
      this.#back,
      make("button", { onclick: () => this.#share() }, "Copy a link"),
      make("label", {}, "Servers: ", this.#protocol),
    );
  }

  #handleProtocol() {
    this.#drafts.protocol = this.#protocol.value;
    // After a reload, a link's protocol overrules the stored one.
    if (sharedProgram(this.id)?.source !== undefined) history.replaceState(history.state, "", programLink(this.id, this.#source, this.#protocol.value));
    this.#refresh();
  }

  #handleChange() {
    if (this.#source === this.#previous) return;
    this.#drafts.save(this.#source, this.#previous);
    this.#show(this.#source, "");
  }

  /**
   * @param {string} source
   * @param {string} notice
   */
  #replace(source, notice) {
    this.#drafts.replace(source);
    this.#show(source, `${notice}${this.#drafts.hasEarlier ? " Your own program is kept: “Back to my draft” is below." : ""}`);
  }

  #goBack() {
    // A program from a link is not stored until the reader edits it.
    if (!sharedProgram(this.id)?.source || this.#drafts.current === this.#source) this.#drafts.restore();
    this.#show(this.#drafts.current, "");
    this.#editor?.focus();
  }

  /**
   * Shows a program that is stored.
   * @param {string} source
   * @param {string} notice
   */
  #show(source, notice) {
    // A reload must bring back this program, not that of a link.
    if (sharedProgram(this.id)) {
      history.replaceState(history.state, "", location.href.split("#")[0]);
      this.#drafts.protocol = this.#protocol.value;
    }
    this.#display(source, this.#drafts.isStored ? notice : "This browser does not store your program. Copy a link to keep it.");
  }

  /**
   * @param {string} source
   * @param {string} notice
   */
  #display(source, notice) {
    this.#previous = source;
    if (source !== this.#source) this.#editor?.write(source);
    this.#notice.textContent = notice;
    this.#refresh();
  }

  #refresh() {
    const isOutdated = this.#tested !== undefined && this.#tested !== this.#subject;
    this.#figure.node.classList.toggle("outdated", isOutdated);
    if (isOutdated) this.#editor?.mark(undefined);
    this.#back.hidden = !this.#drafts.hasEarlier && [this.#source, this.#part("draft")].includes(this.#drafts.current);
  }

  #openLink() {
    const shared = sharedProgram(this.id);
    if (!shared) return;
    this.#protocol.value = shared.protocol ?? this.#protocol.value;
    if (shared.source === undefined) this.#notice.textContent = "The program in this link is damaged or cut short, so it is not shown.";
    else this.#display(shared.source.replace(/\r\n?/g, "\n"), "This program came with the link. It runs only when you press a button.");
    this.scrollIntoView();
  }

  async #share() {
    if (this.#isTooLong()) return;
    const link = make("input", { value: programLink(this.id, this.#source, this.#protocol.value), readOnly: true, ariaLabel: "A link with your program" });
    const isCopied = await navigator.clipboard?.writeText(link.value).then(() => true, () => false);
    this.#notice.replaceChildren(isCopied ? "A link with your program is copied. " : "Copy this link with your program: ", link);
    if (!isCopied) link.select();
  }

  #isTooLong() {
    const { length } = this.#source;
    if (length > MAX_SOURCE) this.#notice.replaceChildren(`The program has ${length.toLocaleString("en")} characters, and the limit is ${MAX_SOURCE.toLocaleString("en")}.`);
    return length > MAX_SOURCE;
  }

  /** @param {boolean} withFaults */
  async #start(withFaults) {
    if (this.#isTooLong()) return;
    const [source, subject] = [this.#source, this.#subject];
    const { top } = this.getBoundingClientRect();
    const faults = withFaults ? (this.getAttribute("faults") ?? "").split(" ") : [];
    const job = { source, exercise: this.#exercise, protocol: this.#protocol.value, faults, runs: Number(this.getAttribute("runs")) };
    this.#setJob(new AbortController(), "Starting the servers");
    const onProgress = (/** @type {{ progress?: string, share?: number }} */ { progress, share }) => {
      this.#summary.textContent = String(progress);
      if (share !== undefined) this.#progress.value = share;
    };
    const report = await runInSandbox(job, /** @type {ShadowRoot} */ (this.shadowRoot), onProgress, /** @type {AbortController} */ (this.#job).signal);
    this.#setJob(undefined, report?.summary ?? "Stopped. There is no new result.");
    if (!report) return;
    this.#tested = subject;
    if (withFaults && report.hasPassed) this.dispatchEvent(new CustomEvent("quorum-answered", { bubbles: true, detail: { right: true } }));
    // A reader who has typed or scrolled during the search is left there.
    this.#figure.show(report, subject === this.#subject && Math.abs(this.getBoundingClientRect().top - top) < 1);
    this.#refresh();
  }

  /**
   * @param {AbortController | undefined} job
   * @param {string} summary
   */
  #setJob(job, summary) {
    this.#job = job;
    // A disabled button would lose the focus.
    if (job && this.#run.matches(":focus")) this.#break.focus();
    this.#run.disabled = Boolean(job);
    this.#break.textContent = job ? "Stop" : "Try to break it";
    this.#progress.hidden = !job;
    this.#progress.value = 0;
    this.#summary.textContent = summary;
    this.toggleAttribute("data-running", Boolean(job));
  }
}

/** @param {string} styles */
export function start(styles) {
  QuorumWorkshop.sheet = new CSSStyleSheet();
  QuorumWorkshop.sheet.replaceSync(styles);
  customElements.define("quorum-workshop", QuorumWorkshop);
}
