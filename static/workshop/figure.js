// A report as a directed figure: the verdict, a picture of one moment, and numbered steps that lead to the end.

/** @import { Account, Moment, Picture, Report, Row } from "./worker/types.js" */
import { make } from "./dom.js";
import { runLink } from "./links.js";
import { shortPath } from "./worker/text.js";

// How long a step stays, in milliseconds: a base, and a share for each character of its sentence.
const STEP_TIME = 1000;
const READING_TIME = 25;
// The room that the picture needs, in pixels.
const PICTURE_ROOM = 260;

/** @type {(name: string, className: string) => HTMLElement} */
const chip = (name, className) => make("span", { className: `${className} c${"ABC".indexOf(name)}`, translate: false }, name);

/**
 * @param {Row} row
 * @param {Row[] | undefined} before
 */
function drawZnode({ path, data, owner, watchers, note, isMissing }, before) {
  const depth = path.split("/").length - 2;
  const isNew = before && !before.some((row) => row.path === path && row.data === data);
  const name = shortPath(depth > 0 ? path.slice(path.lastIndexOf("/") + 1) : path);
  const classes = ["znode", owner && `c${"ABC".indexOf(owner)}`, note && "odd", isMissing && "missing", isNew && "new"];
  const title = owner ? `${path}, an ephemeral znode of ${owner}` : path;
  const box = make("span", { className: classes.filter(Boolean).join(" "), title, translate: false }, owner && chip(owner, "chip"), make("b", {}, name), data !== "" && make("q", {}, data));
  const watching = watchers.length > 0 && `${watchers.join(" and ")} ${watchers.length > 1 ? "watch" : "watches"} it`;
  const eyes = watchers.map((watcher) => Object.assign(chip(watcher, "eye"), { role: "img", title: `${watcher} watches this znode`, ariaLabel: `${watcher} watches this znode` }));
  return make("li", { className: `depth-${Math.min(depth, 2)}` }, box, ...eyes, make("span", { className: "note" }, note ?? watching));
}

/**
 * A lane for each copy and a column for each step, which show whose calls came between whose.
 * @param {Moment[]} steps
 * @param {number} reached How many of them have happened.
 */
function drawLanes(steps, reached) {
  /** @type {(name: string) => (step: Moment, index: number) => HTMLElement} */
  const cell = (name) => (step, index) => make("td", {}, step.copy === name && index < reached && make("span", { className: step.kind }, step.brief ?? step.label.replace(/^[ABC]('s)? /, "")));
  const lanes = [..."ABC"].map((name, position) => make("tr", { className: `c${position}` }, make("th", {}, chip(name, "chip")), ...steps.map(cell(name))));
  return make("table", { className: "lanes", ariaLabel: "The steps of each copy" }, ...lanes);
}

/**
 * @param {Picture} picture
 * @param {Picture | undefined} before
 * @param {string | undefined} actor
 * @param {HTMLElement | undefined} lanes
 */
function drawPicture({ znodes, hidden, copies, servers, resource }, before, actor, lanes) {
  const tree = make("ul", { className: "tree", ariaLabel: "Znodes" }, ...znodes.map((row) => drawZnode(row, before?.znodes)), hidden > 0 && make("li", { className: "more" }, `and ${hidden} more`));
  const cards = copies.map(({ name, status, isActive }) => {
    const [doing, ...troubles] = status.split(" · ");
    const classes = `c${"ABC".indexOf(name)}${isActive ? " active" : ""}${name === actor ? " actor" : ""}`;
    return make("li", { className: classes }, chip(name, "chip"), make("span", {}, doing, troubles.length > 0 && make("em", {}, troubles.join(", "))));
  });
  const states = servers.map((state, index) => make("span", { className: state.replace(" ", "-") }, `S${index + 1}${state === "up" ? "" : ` (${state})`}`));
  return [make("div", {}, tree, lanes), make("ul", { className: "copies", ariaLabel: "Copies" }, ...cards), make("p", { className: "surroundings" }, make("span", {}, resource), make("span", { className: "servers" }, "Servers:", ...states))];
}

/** @param {Account} account */
function drawAccount({ copy, belief, truth, cause: { sentences, line, rule } }) {
  return make(
    "div",
    { className: "explanation" },
    make("p", {}, make("b", {}, `${copy} believes`), ` that ${belief}. `, make("b", {}, "In fact,"), ` ${truth}. `),
    make("p", { className: "cause" }, make("b", {}, line ? `Look at line ${line}.` : ""), ` ${sentences.join(" ")} `),
    make("p", { className: "rule" }, rule ?? ""),
  );
}

export class Figure {
  #verdict = make("div", { className: "verdict", role: "status" });
  #replay = make("div", { className: "replay" });
  node = make("div", { className: "result" }, this.#verdict, this.#replay);
  /** The list of all calls, which stands below the figure. */
  calls = make("div", { className: "calls" });
  #timer = 0;
  #mark;

  /** @param {(line: number | undefined) => void} mark Marks a line of the program. */
  constructor(mark) {
    this.#mark = mark;
  }

  /** @param {Node[]} content What stands here while there is no report. */
  clear(...content) {
    clearTimeout(this.#timer);
    this.#mark(undefined);
    delete this.node.dataset.verdict;
    this.#verdict.replaceChildren();
    this.calls.replaceChildren();
    this.#replay.replaceChildren(...content);
  }

  /**
   * @param {Report} report
   * @param {boolean} reveals Whether the page may scroll to the verdict.
   */
  show(report, reveals) {
    const { hasPassed, headline, explanation, account, line, moments, steps } = report;
    this.clear();
    this.node.dataset.verdict = hasPassed ? "passed" : "failed";
    this.#verdict.append(make("p", { className: "headline" }, make("b", {}, headline[0]), headline[1]), account ? drawAccount(account) : make("p", { className: "explanation" }, explanation));
    this.#mark(line);
    // The buttons lie far from the verdict, so on a small screen it may be out of sight.
    if (reveals) this.#verdict.scrollIntoView({ block: "nearest" });
    if (moments && steps && moments.length > 1) this.#direct(moments, steps, report);
  }

  /**
   * @param {Moment[]} moments
   * @param {number[]} steps
   * @param {Report} report
   */
  #direct(moments, steps, { recording = "", hasLanes, account }) {
    const [picture, caption] = [make("div", { className: "picture" }), make("p", { className: "caption" })];
    const play = make("button", { className: "play" });
    play.dataset.repeats = "play";
    const laboratory = make("a", { target: "_blank" }, "Replay in the laboratory ↗");
    let [shown, isPlaying] = [0, false];
    /** @type {((time: number) => string) | undefined} */
    let linkAt;

    const setPlaying = (/** @type {boolean} */ plays) => {
      clearTimeout(this.#timer);
      isPlaying = plays;
      play.ariaLabel = play.title = plays ? "Pause" : "Play the steps";
      play.classList.toggle("playing", plays);
    };
    /** @type {(position: number, plays?: boolean) => void} */
    const goTo = (position, plays = false) => {
      const moment = moments[position];
      const before = position > shown ? moments[shown].picture : undefined;
      const next = steps.find((step) => step > position);
      shown = position;
      setPlaying(plays && next !== undefined);
      const lanes = hasLanes ? drawLanes(steps.map((step) => moments[step]), steps.filter((step) => step <= position).length) : undefined;
      if (moment.picture) picture.replaceChildren(...drawPicture(moment.picture, before, moment.copy, lanes));
      // Without an account, the last sentence stands in the verdict already.
      caption.replaceChildren(make("time", {}, `${(moment.time / 1000).toFixed(3)} s`), moment.kind === "end" && !account ? "The run ends here." : moment.text);
      this.#mark(moment.line);
      cues.forEach((cue, index) => ((cue.ariaCurrent = steps[index] === position ? "step" : null), cue.classList.toggle("ahead", steps[index] > position)));
      this.calls.querySelector("[aria-current]")?.removeAttribute("aria-current");
      this.calls.querySelectorAll("li button")[position]?.setAttribute("aria-current", "step");
      if (linkAt) laboratory.href = linkAt(moment.time);
      if (isPlaying) this.#timer = setTimeout(() => goTo(next ?? position, true), STEP_TIME + READING_TIME * moment.text.length);
    };

    const cues = steps.map((position, index) => make("button", { onclick: () => goTo(position) }, make("b", {}, String(index + 1)), make("span", {}, moments[position].label)));
    play.onclick = () => (isPlaying ? setPlaying(false) : goTo(steps.find((step) => step > shown) ?? steps[0], true));
    this.#replay.append(picture, caption, make("div", { className: "bar" }, play, make("ol", { className: "cues", ariaLabel: "Steps" }, ...cues.map((cue) => make("li", {}, cue)))));

    const row = (/** @type {Moment} */ { time, line, text, kind }, /** @type {number} */ position) =>
      make("li", {}, make("button", { className: kind, onclick: () => goTo(position) }, make("time", {}, `${(time / 1000).toFixed(3)} s`), make("span", {}, line ? `line ${line}` : ""), make("span", {}, text)));
    const list = make("ol");
    const all = make("details", { ontoggle: () => list.hasChildNodes() || list.append(...moments.map(row)) }, make("summary", {}, "Every call"), list);
    const save = make("a", { download: "run.scope", href: `data:text/plain;charset=utf-8,${encodeURIComponent(recording)}` }, "Save the run");
    this.calls.append(all, make("p", {}, laboratory, save));
    runLink(recording).then((link) => (laboratory.href = (linkAt = link)(moments[shown].time)));

    // Steps that the reader could not see would play in vain.
    const isCalm = matchMedia("(prefers-reduced-motion: reduce)").matches || picture.getBoundingClientRect().top > innerHeight - PICTURE_ROOM;
    goTo((shown = isCalm ? steps[steps.length - 1] : steps[0]), !isCalm);
  }
}
