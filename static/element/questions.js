// A question or a task beside a figure. Each choice names the condition of the cluster that makes it right, or its
// author has marked it as right or wrong.

import { containKeys } from "./keys.js";
import { withLiterals } from "./literals.js";
import { echo, reveal } from "./reveal.js";
import { HEADER, LOAD } from "./settings.js";
import { styles } from "./sheet.js";
import { watchLeaving } from "./sight.js";
import { coach, finishUnseen } from "./task.js";
import { quoted } from "./typography.js";

// A condition, and the reason behind it.
function reasoned(rest) {
  const [, condition, because = ""] = /^(.*?)(?:\s+because\s+(.*))?$/.exec(rest);
  return { condition, because: quoted(because)[0] };
}

// The words that mark a choice, and the conditions that they stand for.
const MARKS = new Map([["right", "true"], ["wrong", "false"]]);

/** @param {{ condition?: string }} choice */
const isMarked = ({ condition }) => [...MARKS.values()].includes(condition);

// The milliseconds in each unit of a duration.
const UNITS = { us: 0.001, µs: 0.001, μs: 0.001, ms: 1, s: 1000 };

// How long a hint waits that does not say so, in seconds.
const HINT_AFTER = 45;

/**
 * Reads a duration of the language, such as `1.5s` or `200 ms`.
 * @param {string} text
 * @returns {number} Milliseconds, or NaN if the text is not a duration.
 */
function duration(text) {
  const [, number, unit] = /^(\d+(?:\.\d+)?)\s*(\S+)$/.exec(text) ?? [];
  return number * UNITS[unit];
}

/**
 * Reads what follows the text of a hint without a condition, by the rules of `cli/src/document/question.rs`.
 * @param {string} rest
 * @returns {{ after: number, misread?: string }} The delay in seconds, and the words that are not a delay.
 */
function delay(rest) {
  const words = rest.split("#")[0].trim();
  const [, written = ""] = /after\s*([^s]*s)/.exec(words) ?? [];
  const after = duration(written) / 1000;
  return after >= 0 ? { after } : { after: HINT_AFTER, ...(words && { misread: words }) };
}

// The words that begin a line of a question.
export const WORDS = ["ask", "task", "choice", "in", "run", "until", "hint", "lost"];

// What the lines of a question say.
export function readQuestion(lines) {
  const question = { choices: [], hints: [], runs: [] };
  for (const [word, value] of lines) {
    if (word === "ask" || word === "task") {
      question.kind = word;
      [question.text] = quoted(value);
    } else if (word === "choice") {
      const [said, rest] = quoted(value);
      const { condition: rule, because } = reasoned(rest);
      const condition = MARKS.get(rule.split("#")[0].trim()) ?? /^if\s+(.+)$/.exec(rule)?.[1];
      question.choices.push({ text: said, condition, because });
    } else if (word === "run") {
      question.runs.push(value);
    } else if (word === "hint" || word === "lost") {
      const [said, rest] = quoted(value);
      const [, condition] = /^if\s+(.+)$/.exec(rest) ?? [];
      question.hints.push({ text: said, ...(condition ? { condition, isLost: word === "lost" } : delay(rest)) });
    } else if (word === "until") {
      ({ condition: question.until, because: question.because } = reasoned(value));
    } else {
      question[word] = value;
    }
  }
  return question;
}

const written = (text) => `"${text.replace(/["\\]/g, "\\$&")}"`;

const made = (name, className, textContent = "") => Object.assign(document.createElement(name), { className, textContent });

// Sets the text of an element. Words between backticks become code.
function withCode(element, text) {
  element.replaceChildren(...text.split(/`([^`]+)`/).map((part, place) => (place % 2 ? Object.assign(made("code", "", part), { translate: false }) : withLiterals(part))).filter(Boolean));
  return element;
}

// Resolves once `holds()` is true, which is looked at whenever the figure changes.
function whenever(figure, holds) {
  return new Promise((done) => {
    const look = () => {
      // A figure that is taken off the page, or made anew, tells nothing.
      if (figure.dataset.ready === undefined || !holds()) return;
      figure.removeEventListener("quorum-change", look);
      done();
    };
    figure.addEventListener("quorum-change", look);
    look();
  });
}

// Starts a figure again, and keeps the settings that its reader has changed; see `Model::follow_link`.
const AGAIN = "again with settings";

// The settings of the run that a figure shows, as the header of its script.
const headerOf = (figure) => String(figure.script.match(/^(protocol|servers|seed|set|off|given) .*/gm));

// Resolves with the header that the author has given a figure, unless the reader changes a setting while it loads.
async function authorsHeader(figure) {
  const attributes = () => [...HEADER, ...LOAD].map((name) => figure.getAttribute(name)).join();
  const given = attributes();
  await figure.started;
  return attributes() === given ? headerOf(figure) : undefined;
}

const isWrittenStep = (line) => /^say\s/.test(line);

export class QuorumQuestion extends HTMLElement {
  // What is asked, and the figure that answers it.
  question;
  figure;
  /** @type {number[] | undefined} The indexes of the choices as they are shown. Every `place` counts them as they are written. */
  order;
  isAnswered = false;
  // Whether the page asks the question under another seed than its author's.
  isReseeded = false;
  // Whether the page is replaying a stored solution, whose verdict must not scroll away from what the reader looks at.
  isReplaying = false;
  // Whether the figure is playing the steps that lead to the verdict.
  isExplaining = false;
  // Whether one block has made both the question and its figure.
  ownsFigure = false;
  #authorsHeader;
  // The number of the run that the figure shows, once it has told it.
  #run;
  // Aborted when the question opens again.
  #attempt;
  /** @type {HTMLElement | undefined} The note that tells the author what is wrong with the question. */
  #mistake;
  #box = made("section", "question");

  connectedCallback() {
    if (this.shadowRoot) return;
    const shadow = this.attachShadow({ mode: "open" });
    shadow.adoptedStyleSheets = [styles()];
    const scope = made("div", "scope asks");
    scope.append(this.#box);
    shadow.append(scope);
    // These keys press the focused button, and must not turn a slide as well.
    scope.addEventListener("keydown", (event) => [" ", "Enter"].includes(event.key) && event.stopPropagation());
    containKeys(shadow);
    this.figure.addEventListener("quorum-change", ({ detail: { run } }) => (this.#run = run));
    this.#authorsHeader = authorsHeader(this.figure);
    const figureScope = this.figure.shadowRoot.querySelector(".scope");
    const followTheme = () => (scope.dataset.theme = figureScope.dataset.theme);
    new MutationObserver(followTheme).observe(figureScope, { attributeFilter: ["data-theme"] });
    followTheme();
    this.begin();
    // The build that has shuffled the choices has also checked the question.
    if (!this.order) this.figure.started.then(() => this.#check());
  }

  // Shows a mistake as soon as the page has loaded, so that the author meets it before any student does.
  #check() {
    const { kind, choices, hints, until } = this.question;
    try {
      if (kind === "ask") return this.figure.tryQuestion(choices.map(({ condition }) => condition ?? ""), this.lines);
      if (!until) throw new Error("Add a line `until CONDITION` that says when it is done.");
      for (const condition of [until, ...hints.flatMap((hint) => hint.condition ?? [])]) this.figure.awaitingLine(condition);
    } catch (error) {
      this.#mistake = withCode(made("p", "mistake"), `The author has to correct this ${kind === "ask" ? "question" : "task"}. ${error.message}`);
      this.#mistake.setAttribute("role", "alert");
      this.#box.prepend(this.#mistake);
    }
  }

  get #shownChoices() {
    const { choices } = this.question;
    return this.order?.length === choices.length ? this.order.map((place) => choices[place]) : choices;
  }

  // The question in the language of scripts. Only a reason that does not depend on the run goes along.
  get script() {
    const { kind, text: said, runs, until } = this.question;
    if (kind === "task") return `pause ${written(`Your turn. ${said}`)}`;
    const answers = this.#shownChoices.map(({ text: said, condition }) => `choice ${written(said)} if ${condition}`);
    // A script judges its question at the next `say`, which would be the first written step.
    const commands = runs.filter((line) => !isWrittenStep(line));
    const reason = this.question.choices.find(({ condition }) => condition === MARKS.get("right"))?.because;
    return [`ask ${written(said)} ${answers.join(" ")}`, ...commands, until && `until ${until}`, reason && `say ${written(reason)}`].filter(Boolean).join("\n");
  }

  /** The lines that lead a question to its verdict. */
  get lines() {
    const { runs, until } = this.question;
    return until ? [...runs, this.figure.awaitingLine(until)] : runs;
  }

  /** The condition of a task, and for how many milliseconds it must hold. */
  get goal() {
    const { condition, span } = this.figure.watchGoal(this.question.until);
    return [condition, span / 1000];
  }

  #renewAttempt() {
    this.#attempt?.abort();
    this.#attempt = new AbortController();
  }

  begin() {
    this.#renewAttempt();
    this.isAnswered = false;
    const { kind, text: said, choices } = this.question;
    const heading = made("p", "asked");
    heading.append(made("b", "", kind === "task" ? "Your turn. " : "Before you go on. "), withCode(made("span", ""), said));
    // A chapter puts the answer of an earlier visit into the slot; see `course/progress.js`.
    this.#box.replaceChildren(...(this.#mistake ? [this.#mistake] : []), heading, Object.assign(made("slot", ""), { name: "recalled" }));
    if (kind === "task") return this.#task();
    this.#withhold(true);
    const list = made("ul", "");
    for (const [place, choice] of choices.entries()) {
      const item = made("li", "");
      const button = withCode(made("button", ""), choice.text);
      button.type = "button";
      button.disabled = choices.some(({ condition }) => !condition);
      button.addEventListener("click", () => this.choose(place));
      item.append(made("span", "mark"), button);
      choice.item = item;
    }
    list.append(...this.#shownChoices.map(({ item }) => item));
    this.#box.append(list, this.#said());
  }

  /**
   * A figure that exists only for a marked question stands still and explains nothing until the question is answered.
   * @param {boolean} isOpen
   */
  #withhold(isOpen) {
    if (!this.ownsFigure || !this.question.choices.some(isMarked)) return;
    this.figure.toggleAttribute("data-unanswered", isOpen);
    if (isOpen && this.figure.dataset.ready !== undefined) this.figure.pause();
  }

  // Where results are told, also to those who do not see them.
  #said(words = "") {
    const place = this.#box.querySelector("[role=status]") ?? made("p", "result");
    place.setAttribute("role", "status");
    return withCode(place, words);
  }

  // Takes the choice at this place for the answer, if there is one. A page that cancels the event has the answer
  // judged later.
  choose(place) {
    const { choices } = this.question;
    for (const { item } of choices) item.querySelector("button").disabled = true;
    choices[place]?.item.classList.add("chosen");
    this.isAnswered = true;
    this.#renewAttempt();
    const event = new CustomEvent("quorum-chosen", { bubbles: true, cancelable: true, detail: { place } });
    if (this.dispatchEvent(event)) this.#show(place);
  }

  /**
   * Runs the question's lines at once, for the answer of an earlier visit. The reader can still choose again.
   * @returns {string[]} The words of the right choices.
   */
  recall() {
    this.#withhold(false);
    for (const line of this.lines) if (!isWrittenStep(line)) this.figure.run(line);
    this.figure.pause();
    this.isAnswered = true;
    this.#reopen();
    return this.#key(this.#outcome());
  }

  #button(className, text, onClick) {
    const button = Object.assign(made("button", className, text), { type: "button" });
    button.addEventListener("click", onClick);
    return button;
  }

  async #restart() {
    await this.figure.act(this.question.kind === "task" ? "again" : AGAIN);
    this.figure.pause();
    this.begin();
  }

  async #show(place) {
    const { figure, question } = this;
    const result = this.#said("Watch the figure.");
    const again = this.#button("retry", "Ask me again", () => this.#restart());
    const skip = this.#button("skip", "Skip to the result", () => figure.skip());
    const explaining = new AbortController();
    const hadFocus = this.shadowRoot.activeElement !== null || document.activeElement === document.body;
    try {
      const header = await this.#authorsHeader;
      await figure.started;
      reveal(this, figure);
      // The question is about the cluster as its reader met it. Of the reader's changes, only the settings stay.
      const before = this.#run;
      this.#withhold(false);
      // The author's marks hold only under the author's settings.
      const hasMarks = question.choices.some(isMarked);
      await figure.act(hasMarks ? "again" : AGAIN);
      this.#box.append(skip, again);
      // The chosen button is disabled, and has lost the focus.
      if (hadFocus) skip.focus({ preventScroll: true });
      this.#reopen(before + 1);
      // A slider repeats the run on a branch, for which the verdict may not hold.
      figure.shadowRoot.addEventListener("change", ({ target }) => target.closest(".sliders") && this.begin(), { signal: this.#attempt.signal });
      const isChanged = headerOf(figure) !== header;
      // Written steps may be false in another run, so the figure then chooses its own.
      const lines = isChanged || this.isReseeded ? this.lines.filter((line) => !isWrittenStep(line)) : this.lines;
      let outcome;
      const isImmediate = hasMarks && lines.length === 0;
      // The page hears the verdict before the steps play, because the reader may leave during them.
      const decide = () => {
        // With other settings, the reason for a wrong choice may argue that it is right.
        outcome = this.#outcome().map(({ right, because }) => ({ right, because: right || !isChanged ? because : "" }));
        this.#tellAnswered({ chosen: question.choices[place]?.text, key: this.#key(outcome), right: Boolean(outcome[place]?.right) });
        return question.choices.find((_, at) => outcome[at].right);
      };
      let isSeen = true;
      if (isImmediate) {
        figure.pause();
        decide();
      } else {
        this.isExplaining = true;
        watchLeaving(figure, explaining.signal, () => figure.finishSteps());
        isSeen = await figure.direct(lines, decide);
      }
      // The figure has started again, and the question with it.
      if (!result.isConnected) return;
      this.judge(place, outcome);
      if (hasMarks && isChanged) result.append(" That answer is about the author's run, and you have changed the figure's seed or settings.");
      if (!isSeen) result.append(" That is the result of the run that you left.");
      const reason = this.#box.querySelector(".right em")?.textContent ?? "";
      this.#announce(`${result.textContent} ${reason}`);
    } catch (error) {
      this.#said(`The run could not continue: ${error.message}`);
    } finally {
      explaining.abort();
      this.isExplaining = false;
      const isFocused = this.shadowRoot.activeElement === skip;
      skip.remove();
      if (isFocused) again.focus({ preventScroll: true });
    }
  }

  // For each choice, whether it is right now, and its reason.
  #outcome() {
    return this.question.choices.map((choice) => ({ right: this.figure.holds(choice.condition), because: isMarked(choice) ? choice.because : this.#filled(choice.because) }));
  }

  /** @param {{ right: boolean }[]} outcome */
  #key(outcome) {
    return this.question.choices.filter((_, at) => outcome[at].right).map(({ text }) => text);
  }

  /** @param {{ right: boolean, chosen?: string, key?: string[] }} detail */
  #tellAnswered(detail) {
    this.dispatchEvent(new CustomEvent("quorum-answered", { bubbles: true, composed: true, detail }));
  }

  // Shows a verdict together with the figure, unless the reader has gone elsewhere.
  #announce(words) {
    const { top, bottom } = this.figure.getBoundingClientRect();
    if (bottom < 0 || top > innerHeight) return;
    echo(this, this.figure, words, this.#attempt.signal);
    reveal(this, this.figure);
  }

  // A verdict is about one run. When the figure starts again, the question is open again. Playing a disaster and
  // returning from it leave the verdict alone.
  #reopen(judged = this.#run) {
    let wasDisaster = false;
    const look = ({ detail: { run, disaster } }) => {
      if (!(judged >= 0) || disaster || wasDisaster) judged = run;
      wasDisaster = disaster;
      if (run > judged) this.begin();
    };
    this.figure.addEventListener("quorum-change", look, { signal: this.#attempt.signal });
  }

  // Judges the choice at this place by what the cluster is like now, and gives the reasons.
  judge(place, outcome = this.#outcome()) {
    this.#withhold(false);
    let isRight = false;
    for (const [at, choice] of this.question.choices.entries()) {
      const { right, because } = outcome[at];
      const isChosen = at === place;
      choice.item.classList.add(right ? "right" : isChosen ? "wrong" : "other");
      choice.item.querySelector(".mark").textContent = right ? "✓" : isChosen ? "✗" : "";
      // Choices that differ in a name only have the same reason, and the right one gives it.
      const repeats = !right && outcome.some((other) => other.because === because && other.right);
      if ((right || isChosen) && because && !repeats) choice.item.append(withCode(made("em", ""), because));
      if (isChosen) isRight = right;
    }
    this.#said(isRight ? "You were right." : this.question.choices.every(isMarked) ? "That is not right." : "It came out differently.");
    return isRight;
  }

  // A reason speaks of this very run: {leader}, {term}, {votes} and {state} stand for what is so now.
  #filled(words) {
    const { servers, state } = this.figure.view();
    const leader = servers.filter(({ up, role }) => up && role === "leader").sort((a, b) => b.term - a.term)[0];
    const votes = 1 + (leader?.ballots ?? []).filter(({ vote }) => vote === "have").length;
    const values = { leader: leader?.id ?? "nobody", term: leader?.term ?? "", votes, state: state?.[0]?.text ?? "" };
    return words.replace(/\{(\w+)\}/g, (whole, name) => values[name] ?? whole);
  }

  #hint(words) {
    const hint = withCode(made("p", "hint"), words);
    this.#box.append(hint);
    echo(this, this.figure, hint.textContent, this.#attempt.signal);
  }

  // Says why the goal is out of reach, and offers a new start. Without a reason, takes that back.
  #lose(reason) {
    this.#box.querySelector(".lost")?.remove();
    if (!reason) return;
    const note = withCode(made("p", "lost"), `The goal is out of reach now. ${reason} `);
    note.setAttribute("role", "alert");
    echo(this, this.figure, note.textContent, this.#attempt.signal);
    note.append(this.#button("", "Start again", () => this.#restart()));
    this.#box.append(note);
  }

  async #task() {
    const { until, because, hints } = this.question;
    const result = this.#said();
    this.#box.append(result);
    for (const [place, { misread }] of hints.entries()) {
      if (!misread) continue;
      // Only the author can mend this, so students do not see it.
      console.warn(`QuorumScope: hint ${place + 1} waits ${HINT_AFTER} seconds, because \`${misread}\` is not a delay. Write a duration in s, ms or us: \`after 120s\`.`);
    }
    this.#reopen();
    await this.figure.started;
    if (!result.isConnected || !until) return;
    const solved = new AbortController();
    this.#attempt.signal.addEventListener("abort", () => solved.abort());
    const { condition: goal } = this.figure.watchGoal(until);
    coach(this.figure, hints, { goal, signal: solved.signal, onHint: (text) => this.#hint(text), onLost: (reason) => this.#lose(reason) });
    const setup = this.figure.script;
    const isOver = () => {
      if (!result.isConnected) return true;
      const { isReached, held, span } = this.figure.watchGoal(until);
      if (span > 0) this.#said(held > 0 ? `${(held / 1e6).toFixed(1)} of ${span / 1e6} seconds` : "");
      return isReached;
    };
    // A tab that is closing does not wait for the figure's next event.
    const unseen = new Promise((done) => watchLeaving(this.figure, solved.signal, () => finishUnseen(this.figure, until, setup) && isOver() && done()));
    await Promise.race([whenever(this.figure, isOver), unseen]);
    // The figure has started again, and the task with it.
    if (!result.isConnected) return;
    solved.abort();
    this.#lose();
    this.figure.pause();
    // Without a reason of its own, what the cluster is like now says why that was right.
    this.#said(`✓ Done. ${this.#filled(because || "{state}")}`).classList.add("done");
    if (!this.isReplaying) this.#announce(result.textContent);
    this.isReplaying = false;
    this.isAnswered = true;
    this.#tellAnswered({ right: true });
  }
}
