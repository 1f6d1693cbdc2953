// Remembers in this browser which questions, tasks and workshops of the course are done. A chapter shows the answers,
// and the first page shows how many there are. A figure returns to where the answers and the followed links have left it.

/**
 * @typedef {object} Answer What the reader saw. A task or a workshop has no fields.
 * @property {string} [chosen] The words of the reader's choice.
 * @property {string[]} [key] The words of the right choices. The list is empty until the figure has loaded and judged the answer.
 */

/**
 * @typedef {object} Entry The progress in one chapter.
 * @property {number} answered
 * @property {number} asked
 * @property {Record<string, Answer>} [done] By the name of each exercise. Entries up to release 0.1.8 have none, and count no workshops.
 * @property {number} [unnamed] How many answers such an entry had counted.
 */

/** @typedef {HTMLElement & { started: Promise<unknown>, act(line: string, options?: { steps: boolean }): Promise<string>, finishSteps(): void }} Figure */
/** @typedef {HTMLElement & { question?: { kind: string, text: string, choices: { text: string }[] }, figure?: Figure, isAnswered?: boolean, recall(): string[] }} Exercise */

// A classic script shares its top-level names with all other scripts of the page.
(() => {
  const KEY = "quorumscope-course";

  /** @type {(stored: any) => boolean} */
  const isRecord = (value) => value?.constructor === Object;
  /** @type {(stored: any) => boolean} */
  const isAnswer = (answer) => isRecord(answer) && (answer.chosen === undefined || Array.isArray(answer.key));
  /** @type {(stored: any) => boolean} */
  const hasAnswers = ({ done = {}, unnamed = 0 }) => isRecord(done) && Object.values(done).every(isAnswer) && Number.isInteger(unnamed);
  /** @type {(stored: any) => boolean} */
  const isEntry = (entry) => Number.isInteger(entry?.answered) && Number.isInteger(entry.asked) && hasAnswers(entry);

  /**
   * The entries that can be read, and the stored text if any part of it cannot.
   * @returns {{ all: Record<string, Entry>, damaged?: string | false | null }}
   */
  function known() {
    let text;
    try {
      text = localStorage.getItem(KEY);
      const stored = JSON.parse(text ?? "{}");
      const entries = Object.entries(stored).filter(([, entry]) => isEntry(entry));
      const isWhole = isRecord(stored) && entries.length === Object.keys(stored).length;
      return { all: Object.fromEntries(entries), damaged: !isWhole && text };
    } catch {
      return { all: {}, damaged: text };
    }
  }

  /** The exercises of this chapter by name. A question's words name it, because its position changes when the author adds another. */
  function exercises() {
    /** @type {Map<string, Exercise>} */
    const named = new Map();
    for (const exercise of /** @type {NodeListOf<Exercise>} */ (document.querySelectorAll("quorum-question, quorum-workshop"))) {
      const words = exercise.question ? `${exercise.question.kind} ${exercise.question.text}` : exercise.id;
      let name = words;
      for (let number = 2; named.has(name); number++) name = `${number} ${words}`;
      named.set(name, exercise);
    }
    return named;
  }

  /**
   * Adds answers to an entry, and counts the exercises that the chapter has today.
   * @param {Entry | undefined} entry
   * @param {Record<string, Answer>} answers
   * @returns {Entry}
   */
  function updated(entry, answers) {
    const done = { ...entry?.done, ...answers };
    const unnamed = (entry?.done ? entry.unnamed : entry?.answered) ?? 0;
    const all = [...exercises()];
    const questions = all.filter(([, exercise]) => exercise.question);
    const countDone = (/** @type {[string, Exercise][]} */ some) => some.filter(([name]) => name in done).length;
    // An unnamed answer may be to the same question as a named one, so the two counts are not added.
    const surplus = Math.max(Math.min(unnamed, questions.length) - countDone(questions), 0);
    return { answered: countDone(all) + surplus, asked: all.length, done, unnamed };
  }

  const notice = Object.assign(document.createElement("p"), { className: "part", role: "status" });

  /**
   * @param {string} chapter
   * @param {Record<string, Answer>} answers
   * @returns {string | undefined} What the reader has to know.
   */
  function store(chapter, answers) {
    const { all, damaged } = known();
    all[chapter] = updated(all[chapter], answers);
    try {
      if (damaged) localStorage.setItem(`${KEY}-damaged-${Date.now()}`, damaged);
      localStorage.setItem(KEY, JSON.stringify(all));
      return damaged ? "Some of your stored progress was damaged and no longer counts. This browser keeps a copy of it." : undefined;
    } catch {
      return "This browser cannot store your progress.";
    }
  }

  /**
   * @param {Exercise} exercise
   * @param {Answer} answer
   */
  function describe({ question }, { chosen, key = [] }) {
    if (!question) return "✓ You have finished this workshop.";
    if (chosen === undefined) return "✓ You have solved this task.";
    if (key.length === 0) return `You answered “${chosen}”.`;
    if (key.includes(chosen)) return `✓ You answered “${chosen}”, and you were right.`;
    return `✗ You answered “${chosen}”. The right answer was “${key.join("” or “")}”.`;
  }

  /**
   * @param {Exercise} exercise
   * @param {Answer} answer
   */
  function showAnswer(exercise, answer) {
    const note = exercise.querySelector(".recalled") ?? exercise.appendChild(Object.assign(document.createElement("p"), { className: "recalled", slot: "recalled" }));
    // Words between backticks are code, as in the choices.
    note.replaceChildren(...describe(exercise, answer).split(/`([^`]+)`/).map((textContent, place) => (place % 2 ? Object.assign(document.createElement("code"), { textContent }) : textContent)));
  }

  const figures = () => [.../** @type {NodeListOf<Figure>} */ (document.querySelectorAll("quorum-scope"))];

  /** @param {Figure} figure */
  const linksKey = (figure) => `${KEY}-links:${location.pathname}#${figure.id || figures().indexOf(figure)}`;

  /**
   * The lines of the links that the reader has followed in this tab, since the figure's question was answered.
   * @param {Figure} figure
   * @returns {string[]}
   */
  function followedLinks(figure) {
    try {
      return sessionStorage.getItem(linksKey(figure))?.split("\n") ?? [];
    } catch {
      return [];
    }
  }

  /**
   * @param {Figure} figure
   * @param {string[]} lines
   */
  function storeLinks(figure, lines) {
    try {
      if (lines.length > 0) sessionStorage.setItem(linksKey(figure), lines.join("\n"));
      else sessionStorage.removeItem(linksKey(figure));
    } catch {
      // The reader can follow the links again.
    }
  }

  /**
   * Repeats the figure's answered questions and then its links, because the text after them speaks of their outcome.
   * @param {string} chapter
   * @param {Figure} figure
   * @param {Record<string, Answer>} done
   */
  async function restore(chapter, figure, done) {
    await figure.started;
    const own = [...exercises()].filter(([, exercise]) => exercise.figure === figure);
    // The moments of the acts matter in a task, and a lecturer's audience must not see the outcome.
    if (own.some(([, one]) => one.isAnswered || one.question?.kind === "task") || document.body.classList.contains("presenting")) return;
    // Each question starts its figure again, so only one run can be shown. An answer without a key was the latest.
    const answered = own.filter(([name]) => done[name]);
    const [name, exercise] = answered.find(([name]) => done[name].key?.length === 0) ?? answered.at(-1) ?? [];
    const key = exercise?.recall();
    if (name && exercise && done[name].key?.length === 0) {
      store(chapter, { [name]: { ...done[name], key } });
      showAnswer(exercise, { ...done[name], key });
    }
    for (const line of followedLinks(figure)) {
      await figure.act(line, { steps: true });
      figure.finishSteps();
    }
  }

  /**
   * Forgets the links whose effect ends when the figure starts again.
   * @param {Figure} figure
   */
  function watchRestarts(figure) {
    /** @type {number | undefined} */
    let shown;
    figure.addEventListener("quorum-change", (event) => {
      const { run } = /** @type {CustomEvent<{ run: number }>} */ (event).detail;
      if (run > (shown ?? run)) storeLinks(figure, followedLinks(figure).filter((line) => line === "again" || line === "seed next"));
      shown = run;
    });
  }

  /**
   * Shows the stored answers. Each exercise stays open, so that the reader can watch its run again.
   * @param {string} chapter
   */
  function recall(chapter) {
    const { all, damaged } = known();
    const done = all[chapter]?.done ?? {};
    // The chapter may have gained or lost an exercise since the last visit.
    if (Object.hasOwn(all, chapter) && !damaged) store(chapter, {});
    for (const [name, exercise] of exercises()) if (done[name]) showAnswer(exercise, done[name]);
    for (const figure of figures()) {
      // A line can fail if the author has changed the chapter, or if the reader's own act had made it possible.
      restore(chapter, figure, done).catch(() => storeLinks(figure, [])).then(() => watchRestarts(figure));
    }
  }

  /**
   * @param {string} chapter
   * @param {Exercise} exercise
   * @param {Answer} answer
   */
  function keep(chapter, exercise, { chosen, key }) {
    const [name] = [...exercises()].find(([, one]) => one === exercise) ?? [];
    if (!name) return;
    // A question gives its own verdict, but a workshop's note would move the editor.
    if (exercise.question) exercise.querySelector(".recalled")?.remove();
    const problem = store(chapter, { [name]: { chosen, key } });
    if (!problem) return;
    notice.textContent = problem;
    if (!notice.isConnected) exercise.after(notice);
  }

  /** @param {string} chapter */
  function followChapter(chapter) {
    /** @type {<Target, Detail>(type: string, listener: (target: Target, detail: Detail) => void) => void} */
    const on = (type, listener) => addEventListener(type, (/** @type {any} */ { target, detail }) => listener(target, detail));
    // The element's module makes the questions in the same turn in which it defines them.
    customElements.whenDefined("quorum-question").then(() => recall(chapter));
    on("quorum-chosen", (/** @type {Exercise} */ exercise, /** @type {{ place: number }} */ { place }) => {
      keep(chapter, exercise, { chosen: exercise.question?.choices[place].text, key: [] });
      if (exercise.figure) storeLinks(exercise.figure, []);
    });
    on("quorum-answered", (/** @type {Exercise} */ exercise, /** @type {Answer} */ answer) => keep(chapter, exercise, answer));
    on("quorum-followed", (/** @type {Figure} */ figure, /** @type {{ line: string }} */ { line }) => {
      // A search takes seconds, and its result is no state of the chapter's run.
      if (line !== "find disaster") storeLinks(figure, [...followedLinks(figure), line]);
    });
  }

  function markChapters() {
    for (const [name, { answered, asked, done }] of Object.entries(known().all)) {
      if (answered === 0) continue;
      for (const item of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(`li[data-chapter="${CSS.escape(name)}"]`))) {
        const workshops = Number(item.dataset.workshops ?? 0);
        const total = done ? asked : asked + workshops;
        const count = `${answered} of ${total} ${workshops > 0 ? "exercises done" : "questions answered"}`;
        // A card has no room for the words, and shows a mark instead.
        item.dataset.progress = answered >= total ? "✓" : `${answered}/${total}`;
        item.querySelector("small")?.append(` · ${answered >= total ? "✓ done" : count}`);
      }
    }
  }

  const { chapter } = document.body.dataset;
  if (chapter) followChapter(chapter);
  else markChapters();
})();
