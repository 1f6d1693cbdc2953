// The examination: ten questions, drawn by the number in the address. The answers are judged at the end. The
// link to hand in holds the answers and not the score, so that `quorumscope grade` can judge them again.
// A lecturer's assignment works in the same way, with its own questions and seeds. Its link also holds the key that
// the student saw, because a later release may run a question differently. The examination's edition fixes its key.

/* global Attempt */

const FRAGMENT = "#hand-in=";
const { ASSIGNMENT } = Attempt;
const NOUN = ASSIGNMENT ? "number" : "examination";
const SEEDS = 32;
// The same as `history::BEHAVIOUR` in the core.
const BEHAVIOUR = 19;
// The last behaviour whose stored attempts do not name it.
const LAST_UNNAMED_BEHAVIOUR = 14;
// The units of time that a script is written with, in milliseconds.
const UNITS = { s: 1000, ms: 1, us: 0.001 };
// A recording is shown up to this time, and through so many violations.
const REPLAY_LIMIT = 3_600_000;
const MAX_STOPS = 32;

const main = document.querySelector("main");
const { edition } = main.dataset;
const editions = new Map([...main.querySelectorAll("template")].map((template) => [template.dataset.edition, template]));

/** @typedef {{ chapter: HTMLAnchorElement | null, content: Element[], variants: { seed: number | null, right: number[] }[] }} Question */

/**
 * Each question of an edition, with the link to its chapter and its right choices for each seed.
 * @param {HTMLTemplateElement} template
 * @returns {Question[]}
 */
function questionsOf({ content, dataset }) {
  if (ASSIGNMENT) {
    return [...content.children].map((section) => ({
      chapter: section.querySelector(":scope > header a"),
      content: [...section.children].slice(1),
      variants: JSON.parse(section.getAttribute("data-variants") ?? ""),
    }));
  }
  const keys = (dataset.key ?? "").split(",");
  return [...content.querySelectorAll("h2")].map((heading, index) => ({
    chapter: heading.querySelector("a"),
    content: heading.nextElementSibling ? [heading.nextElementSibling] : [],
    variants: Array.from({ length: SEEDS }, (_, place) => ({ seed: place + 1, right: [...(keys[index]?.[place] ?? "")].map(Number) })),
  }));
}

// The same as `draw` in `cli/src/grading/examination`.
function draw(pool, { number, answers }) {
  let state = number % 2147483647;
  const below = (limit) => (state = (state * 48271) % 2147483647) % limit;
  const left = [...pool.keys()];
  const drawn = Array.from({ length: answers.length }, () => ({ question: left.splice(below(left.length), 1)[0], seed: 1 + below(pool[0].variants.length) }));
  return drawn.sort((one, next) => one.question - next.question);
}

/**
 * Adds a behaviour to the header of each run in a question's block, with the effect of `Player::open_as_handed_in`. The page
 * reopens a run from its text, so the text must name the behaviour.
 * @param {string} block
 * @param {number} behaviour
 */
function pinBehaviour(block, behaviour) {
  if (/^\s*behaviour\s/m.test(block)) return block.replace(/^([ \t]*behaviour[ \t]+\d+)\b(?![ \t]+question)/gm, "$1 question");
  const start = block.indexOf("\n\n");
  const runs = block.slice(start).split(/^(?=[ \t]*[-–—])/m);
  return block.slice(0, start) + runs.map((run) => run.replace(/^(?![ \t]*(?:[-–—#]|quorumscope\s|$))/m, `behaviour ${behaviour} question\n`)).join("");
}

// A text as letters, digits, `-` and `_`, as the links of figures have it; and back.
async function pack(text) {
  const packed = new Response(new Blob([text]).stream().pipeThrough(new CompressionStream("deflate-raw")));
  const bytes = new Uint8Array(await packed.arrayBuffer());
  return btoa(String.fromCharCode(...bytes)).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

async function unpack(code) {
  const bytes = Uint8Array.from(atob(code.replaceAll("-", "+").replaceAll("_", "/")), (letter) => letter.charCodeAt(0));
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"))).text();
}

const made = (name, textContent = "", properties = {}) => Object.assign(document.createElement(name), { textContent, ...properties });

function button(text, does) {
  const button = made("button", text, { type: "button" });
  button.addEventListener("click", does);
  return button;
}

const pause = (ms) => new Promise((done) => setTimeout(done, ms));

/** @param {{ condition?: string }} choice */
const isMarked = ({ condition }) => condition === "true" || condition === "false";

// What was answered: a choice by its place as it is written, a task by the recording of what was done.
const begin = (number) => ({ edition, number, name: "", answers: Array(Attempt.questionsIn(edition)).fill(null), isDone: false });
let attempt;
let sheet;
let isOwn = true;

const notices = made("div", "", { className: "notices", role: "alert" });
const notify = (text) => notices.textContent.includes(text) || notices.append(made("p", text));

// Stores a change on top of what other tabs have stored.
function keep(change = () => {}) {
  if (!isOwn) return;
  attempt.merge();
  change();
  if (!attempt.save()) notify("This browser cannot store your answers. Keep this page open until you have copied the link to hand in.");
}

function unusedNumber() {
  const used = [sheet?.number, ...Attempt.list().attempts.map((one) => one.sheet.number)];
  let number = 1000 + Math.floor(Math.random() * 9000);
  while (used.includes(number)) number++;
  return number;
}

// The answers that the address or this browser holds, or an empty sheet.
async function open() {
  const [, code] = /^#hand-in(?:=|%3D)([\w-]*)/i.exec(location.hash.replace(/%20|%0A|%0D/gi, "")) ?? [];
  if (code !== undefined) {
    isOwn = false;
    const handedIn = Attempt.parse(await unpack(code).catch(() => null));
    if (!handedIn) throw new Error("It is damaged or cut off.");
    if (handedIn.assignment !== ASSIGNMENT) throw new Error("It belongs to another assignment or examination.");
    if (ASSIGNMENT && !editions.has(handedIn.edition)) throw new Error("It is for another version of this assignment.");
    if (!editions.has(handedIn.edition)) throw new Error("It comes from another release, with an edition of the examination that this page does not have.");
    return new Attempt({ ...handedIn, isDone: true });
  }
  const [, number, slot] = /^#(\d{1,15})(?:\/(\d+))?$/.exec(location.hash)?.map(Number) ?? [];
  const usable = Attempt.list().attempts.filter((one) => (one.answered ? editions.has(one.sheet.edition) : one.sheet.edition === edition));
  const matching = usable.filter((one) => number === undefined || one.sheet.number === number);
  const reopened = matching.find((one) => one.slot === slot);
  const opened = reopened ?? matching.find((one) => !one.sheet.isClosed) ?? new Attempt(begin(number ?? unusedNumber()));
  // Another chapter may link to a heading of an assignment.
  const isAnchor = ASSIGNMENT && /^#[^\d]/.test(location.hash);
  if (location.hash && number === undefined && !isAnchor) {
    notify(`The address ended in ${location.hash}, but ${ASSIGNMENT ? "an assignment" : "an examination"} needs a number of up to 15 digits, such as #4711. This is ${NOUN} ${opened.sheet.number} instead.`);
  }
  if (!reopened) history.replaceState(null, "", `#${opened.sheet.number}`);
  return opened;
}

// Lists the other answers in this browser. Only the student deletes them.
function otherAttempts() {
  const { attempts, damaged } = Attempt.list();
  const list = made("ul", "", { className: "attempts", ariaLabel: "Other answers in this browser" });
  const add = (slot, ...content) => {
    const item = list.appendChild(made("li"));
    const remove = () => {
      if (!confirm("Delete these answers from this browser?")) return;
      Attempt.remove(slot);
      item.remove();
    };
    item.append("This browser also keeps ", ...content, " ", button("Delete", remove));
  };
  for (const { slot, answered, sheet: other } of attempts.filter((one) => one.answered && one.slot !== attempt.slot)) {
    const text = `${answered} ${answered === 1 ? "answer" : "answers"} to ${NOUN} ${other.number}`;
    if (editions.has(other.edition)) add(slot, made("a", text, { href: `#${other.number}/${slot}` }), other.isDone ? " (finished)." : ".");
    else add(slot, `${text} from another edition, which this page cannot open.`);
  }
  for (const slot of damaged) add(slot, "damaged answers, which this page cannot open.");
  return list;
}

// One question with its figure, which its elements make out of the block.
class Asked {
  right = false;
  // Whether its outcome may be seen.
  isOpen = false;
  // The right choices of a question with one answer, if the link has asked it under another seed.
  /** @type {number[] | undefined} */
  correctedKey;
  // Today's key, once the question is judged: the right choices, or whether a task is solved. It is null if marks alone decide.
  /** @type {number[] | boolean | null} */
  key = null;
  // The answer that the page shows. Another tab may have stored a different one.
  shown = null;

  constructor(question, seed, place) {
    this.place = place;
    this.chapter = question.chapter;
    ({ seed: this.seed, right: this.rightChoices } = question.variants[seed - 1]);
    // A finished sheet names its seeds, and the site may have been built with others since. Then the sheet's own run has the key.
    const linked = sheet.seeds?.[place];
    if (ASSIGNMENT && (linked === null || Number.isSafeInteger(linked)) && linked !== this.seed) {
      const isFixed = question.variants.every(({ right }) => String(right) === String(this.rightChoices));
      [this.seed, this.correctedKey, this.rightChoices] = [linked, isFixed ? this.rightChoices : [], []];
    }
    this.isReseeded = Boolean(ASSIGNMENT) && this.seed !== question.variants[0].seed;
    this.name = `Question ${place + 1}`;
    this.heading = made("h2", this.name, { tabIndex: -1 });
    this.section = made("section", "", { className: "exercise" });
    this.section.append(this.heading, ...question.content.map((element) => element.cloneNode(true)));
    const code = this.section.querySelector(ASSIGNMENT ? "[data-asked] code" : "code");
    if (!ASSIGNMENT) code.textContent = code.textContent.replace(/^seed 1$/m, `seed ${seed}`);
    else if (this.seed !== null) code.prepend(`seed ${this.seed}\n`);
    // The student's answers belong to the runs of their release.
    this.isOlder = Boolean(ASSIGNMENT) && sheet.behaviour < BEHAVIOUR;
    if (this.isOlder) code.textContent = pinBehaviour(code.textContent, sheet.behaviour);
    this.section.addEventListener("quorum-chosen", (event) => {
      if (this.isOpen) return;
      event.preventDefault();
      this.#take(event.detail.place);
    });
    this.section.addEventListener("quorum-answered", () => this.isTask && this.#takeRecording());
  }

  get answer() {
    const [answer, words] = [sheet.answers[this.place], sheet.words?.[this.place]];
    // Two choices with the same mark can change places within one version.
    const choices = this.element?.question.choices ?? [];
    const moved = choices.findIndex(({ text, condition }) => text === words && condition === choices[answer]?.condition);
    return moved < 0 || choices[answer].text === words ? answer : moved;
  }

  get isTask() {
    return this.element.question.kind === "task";
  }

  // A student can rewind a figure to before its start, and `grade` would not count that.
  #takeRecording() {
    if (!ASSIGNMENT || sheet.isDone || this.answer !== null || this.#mark(this.figure.script) !== "wrong") this.#take(this.figure.script);
    else this.element.after(made("p", "This solution does not count, because it does not continue from the start of the task. Start the figure again with ↻.", { role: "alert" }));
  }

  /** @param {string} recording */
  #mark(recording) {
    return this.figure.markTask(this.element.question.until, this.begun, recording, ASSIGNMENT);
  }

  #take(answer) {
    if (sheet.isDone || this.answer !== null) return;
    this.shown = answer;
    keep(() => {
      if (sheet.isDone || this.answer !== null) return;
      sheet.answers[this.place] = answer;
      // Only its words identify a choice that is marked `right` or `wrong`.
      const choice = this.element.question.choices[answer] ?? {};
      if (isMarked(choice)) sheet.words = sheet.answers.map((_, place) => (place === this.place ? choice.text : (sheet.words?.[place] ?? null)));
    });
    refresh();
  }

  async live() {
    while (!this.element) {
      await pause(20);
      this.element = this.section.querySelector("quorum-question");
    }
    this.figure = this.element.figure;
    this.element.isReseeded = this.isReseeded;
    if (!this.isTask) {
      // A figure that plays would tell the answer.
      this.figure.inert = true;
      await this.restore();
    }
    await this.figure.started;
    // A recording of a task begins with all that was done before the reader came.
    this.begun = this.figure.script;
  }

  // Shows the answer that the sheet has.
  async restore() {
    this.shown = this.answer;
    if (!this.isTask) this.#ask();
    if (this.answer === null) return;
    if (!this.isTask) this.element.choose(this.answer);
    else if (!sheet.isDone) await this.#replay(this.answer);
  }

  // The words before a question of a chapter do not fit here.
  #ask() {
    this.element.begin();
    this.element.shadowRoot.querySelector(".asked b").remove();
  }

  // Shows the end of a recording, if it can be read.
  async #replay(recording) {
    const { figure } = this;
    try {
      figure.load(recording);
    } catch {
      return;
    }
    this.element.isReplaying = recording === this.answer;
    figure.pause();
    figure.watchGoal(this.element.question.until);
    const [, number, unit] = /^end ([\d.]+)(s|ms|us)/m.exec(recording) ?? [];
    const end = Math.min(number * UNITS[unit], REPLAY_LIMIT);
    // A run stops at each violation.
    for (let stops = 0; stops < MAX_STOPS && figure.time + 0.0005 < end; stops++) await figure.advance(end - figure.time);
    // The commands of the last instant are still to come.
    await figure.advance(0.001);
  }

  async #judgeTask() {
    if (typeof this.answer !== "string") return false;
    const mark = this.#mark(this.answer);
    if (mark === "credited") this.note = `${this.name} could not be replayed, because another release ran it differently. It counts as right.`;
    if (mark !== "wrong") await this.#replay(this.answer);
    return mark !== "wrong";
  }

  // The key of the edition decides. The cluster supplies the reasons as long as it agrees with the key.
  async #judgeChoice() {
    const { figure, element } = this;
    const { choices } = element.question;
    if (this.answer === null) element.choose();
    let simulated = -1;
    try {
      for (const line of element.lines) if (!line.startsWith("say ")) figure.run(line);
      simulated = choices.findIndex(({ condition }) => figure.holds(condition));
      // The page's key comes from today's behaviour and today's seed.
      if ((this.isOlder || this.correctedKey) && simulated >= 0) this.rightChoices = [...choices.keys()].filter((place) => figure.holds(choices[place].condition));
    } catch (error) {
      if (this.rightChoices.length === 0) throw error;
    }
    const rights = this.rightChoices.length > 0 ? [...this.rightChoices] : [simulated];
    if (!choices.every(isMarked)) this.key = rights.filter((place) => choices[place] && !isMarked(choices[place]));
    const corrected = this.correctedKey?.find((choice) => choice !== simulated);
    if (corrected !== undefined && !this.correctedKey.includes(simulated)) {
      rights.push(...this.correctedKey);
      this.reason = `The right answer is “${choices[corrected].text}”.`;
      this.note = `${this.name} was asked with a false key, “${choices[simulated]?.text}”. That answer counts too.`;
    } else if (rights.includes(simulated)) {
      element.judge(this.answer);
      this.reason = element.shadowRoot.querySelector(".right em")?.textContent ?? `The right answer is “${choices[simulated].text}”.`;
    } else {
      this.reason = `The right answer is “${choices[rights[0]].text}”.`;
      if (!ASSIGNMENT) this.note = `${this.name} comes from an earlier edition, and its cluster runs differently now. The score stays the same.`;
    }
    await this.#again();
    figure.inert = false;
    return rights.includes(this.answer);
  }

  async judge() {
    this.right = await (this.isTask ? this.#judgeTask() : this.#judgeChoice());
    if (this.isTask) this.key = this.right;
    this.heading.textContent = `${this.name}: ${this.right ? "right" : this.answer === null ? "not answered" : "wrong"}`;
    this.heading.className = this.right ? "right" : "wrong";
  }

  /** A sentence if today's key is not the one that the student saw. `grade` makes the same comparison. */
  get keyChange() {
    const seen = sheet.keys?.[this.place] ?? null;
    if (seen === null || this.key === null || JSON.stringify(seen) === JSON.stringify(this.key)) return undefined;
    const quote = (/** @type {number} */ place) => `“${this.element.question.choices[place]?.text ?? "?"}”`;
    const describe = (/** @type {number[] | boolean} */ key) => (Array.isArray(key) ? key.map(quote).join(" and ") || "no choice with a condition" : key ? "“solved”" : "“not solved”");
    return `The key of ${this.name.toLowerCase()} was ${describe(seen)} in the first result, but is ${describe(this.key)} today.`;
  }

  async #again() {
    await this.figure.act("again");
    this.figure.pause();
  }

  // Plays how it came out, or the solution of a task.
  async show() {
    this.heading.focus({ preventScroll: true });
    this.heading.scrollIntoView();
    await this.#again();
    if (this.isTask) {
      // The student's recording has replaced the run that the solution continues.
      if (this.answer !== null) await this.#replay(this.begun);
      for (const line of this.element.question.runs) await this.figure.act(line);
      return;
    }
    this.isOpen = true;
    this.#ask();
    this.element.choose(this.answer);
  }
}

let all = [];
// Resolves when all clusters run.
let alive;
// Resolves when the result is shown. Judging changes the clusters, so it happens once.
let result;
const foot = made("section", "", { className: "foot" });

// Brings the page up to date with the sheet.
function refresh() {
  alive = alive.then(async () => {
    for (const one of all) if (one.shown !== one.answer) await one.restore();
  });
  if (sheet.isDone) result ??= showResult();
  else showFoot();
}

function showFoot() {
  const { answered } = attempt;
  const said = foot.querySelector("[role=status]") ?? made("p", "", { role: "status" });
  const count = `You have answered ${answered} of ${all.length} questions.`;
  if (said.textContent !== count) foot.querySelector(".unanswered")?.remove();
  said.textContent = count;
  if (!said.isConnected) foot.replaceChildren(said, button("See the result", askToFinish), made("small", "A question without an answer counts as wrong."));
}

// Asks in the page, because a learning platform's sandbox may forbid `confirm`.
function askToFinish() {
  const unanswered = all.filter(({ answer }) => answer === null);
  if (unanswered.length === 0) return void finish();
  const [{ name, heading }] = unanswered;
  const subject = unanswered.length === 1 ? `${name} has` : `${unanswered.length} questions have`;
  const back = button(`Go to ${name.toLowerCase()}`, () => {
    question.remove();
    heading.focus({ preventScroll: true });
    heading.scrollIntoView();
  });
  const question = made("div", "", { className: "unanswered", role: "alert" });
  question.append(made("p", `${subject} no answer yet. Once you have seen the result, you cannot add answers.`), back, " ", button("End the attempt anyway", finish));
  foot.querySelector(".unanswered")?.remove();
  foot.append(question);
  back.focus({ preventScroll: true });
  question.scrollIntoView({ block: "nearest", behavior: "instant" });
}

async function finish() {
  keep(() => {
    if (ASSIGNMENT && !sheet.isDone) sheet.keys = [];
    sheet.isDone = true;
  });
  refresh();
  await result;
  foot.querySelector("h2").focus();
}

async function showResult() {
  foot.replaceChildren(made("p", "The clusters are answering the questions …", { role: "status" }));
  await alive;
  for (const one of all) await one.judge();
  keep(() => sheet.keys?.length === 0 && Object.assign(sheet, { keys: all.map(({ key }) => key), seeds: all.map(({ seed }) => seed) }));
  const mistakes = all.filter(({ right }) => !right);
  const changes = all.flatMap(({ keyChange }) => keyChange ?? []);
  const list = made("ul");
  list.append(...changes.map((change) => made("li", change)));
  for (const one of mistakes) {
    const item = made("li");
    const show = button("Show me", () => one.show());
    show.ariaLabel = `Show me ${one.name.toLowerCase()}`;
    item.append(made("b", one.name), `: ${one.reason ?? `You did not solve this task.${one.element.question.runs.length > 0 ? " The figure shows a solution." : ""}`}`, made("br"), show);
    if (one.chapter) item.append(" or read ", one.chapter.cloneNode(true));
    list.append(item);
  }
  for (const { note } of all) if (note) list.append(made("li", note));
  if (ASSIGNMENT && all.some(({ key, place }) => Array.isArray(key) && !sheet.keys?.[place])) {
    list.append(made("li", "These answers do not hold the key of their first result. Today's runs decide, so the score may differ from that result."));
  }
  const score = `${all.length - mistakes.length} of ${all.length} are right${changes.length > 0 ? " by today's key" : ""}`;
  foot.replaceChildren(made("h2", score, { tabIndex: -1 }), list, isOwn ? handIn() : whose(), button(ASSIGNMENT ? "Start again with another number" : "Take another examination", another));
}

const whose = () => made("p", `These are the answers of ${sheet.name || "somebody without a name"} to ${NOUN} ${sheet.number}.`);

function another() {
  keep(() => (sheet.isClosed = true));
  history.replaceState(null, "", `#${unusedNumber()}`);
  reloadAtTop();
}

// The top of the page names the new examination and the attempts that are kept.
function reloadAtTop() {
  history.scrollRestoration = "manual";
  scrollTo({ top: 0, behavior: "instant" });
  location.reload();
}

// The name, and the link that holds it with the answers.
function handIn() {
  const form = made("form", "", { className: "hand-in" });
  const name = made("input", "", { value: sheet.name, autocomplete: "name", required: true, pattern: ".*\\S.*", title: "Type your name." });
  const label = made("label", "Your name ");
  const said = made("p", "", { role: "status" });
  const link = made("input", "", { readOnly: true, hidden: true, ariaLabel: "The link to hand in" });
  label.append(name);
  // With this mark, `element/forms.js` submits the form in a sandbox, too.
  form.dataset.quorumForm = "";
  form.append(label, made("button", "Copy the link to hand in"), said, link);
  // Resolves when the link has the latest name. Packing takes time, so each renewal waits for the one before it.
  let renewed = Promise.resolve();
  const renew = () => {
    keep(() => (sheet.name = name.value.trim()));
    const answers = { edition: sheet.edition, number: sheet.number, name: sheet.name, answers: sheet.answers };
    if (ASSIGNMENT) Object.assign(answers, { assignment: ASSIGNMENT, seeds: all.map(({ seed }) => seed), words: sheet.words, keys: sheet.keys });
    const json = JSON.stringify({ ...answers, behaviour: sheet.behaviour });
    return (renewed = renewed.then(async () => void (link.value = `${location.href.split("#")[0]}${FRAGMENT}${await pack(json)}`)));
  };
  name.addEventListener("input", () => {
    // A link without a name cannot be graded, so the student has to copy it anew.
    if (!name.value.trim()) [link.hidden, said.textContent] = [true, ""];
    if (link.hidden) return keep(() => (sheet.name = name.value.trim()));
    said.textContent = "The link has changed with your name. Copy it again.";
    renew();
  });
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    await renew();
    link.hidden = false;
    try {
      await navigator.clipboard.writeText(link.value);
      said.textContent = "The link is copied. It holds your name and your answers.";
    } catch {
      link.select();
      said.textContent = "Copy this link. It holds your name and your answers.";
    }
  });
  return form;
}

async function start() {
  main.append(notices);
  try {
    attempt = await open();
  } catch (error) {
    notify(`This link cannot be opened. ${error.message}`);
    return;
  }
  ({ sheet } = attempt);
  sheet.behaviour ??= attempt.answered ? LAST_UNNAMED_BEHAVIOUR : BEHAVIOUR;
  keep();
  // A template's alias is the version and the behaviour of the sheets that answer its questions under another version.
  const aliased = [...editions.values()].find(({ dataset }) => dataset.alias === `${sheet.edition} ${sheet.behaviour}`);
  const pool = questionsOf(aliased ?? editions.get(sheet.edition));
  all = draw(pool, sheet).map(({ question, seed }, place) => new Asked(pool[question], seed, place));
  main.querySelector(".part:not([hidden])").append(` · ${NOUN} ${sheet.number}`);
  const sections = all.map(({ section }) => section);
  // A teacher who opens a student's link looks for the result first.
  if (ASSIGNMENT && isOwn) main.append(made("p", "The figure of a question with choices stands still until you have seen your result.", { className: "part" }));
  main.append(...(isOwn ? [otherAttempts(), ...sections, foot] : [foot, ...sections]), ...main.querySelectorAll(".closing, .turn"));
  alive = Promise.all(all.map((one) => one.live()));
  refresh();
  addEventListener("storage", () => {
    attempt.merge();
    refresh();
  });
}

// The address holds the student's number, so a link to a footnote or a heading must not replace it.
main.addEventListener("click", (event) => {
  const anchor = event.target.closest('a[href^="#"]:not([data-quorum])')?.getAttribute("href");
  const target = anchor && document.getElementById(decodeURIComponent(anchor.slice(1)));
  if (!target) return;
  event.preventDefault();
  target.scrollIntoView();
});
start();
addEventListener("hashchange", reloadAtTop);
