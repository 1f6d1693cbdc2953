// Follows a reader's attempt at a task: whether its goal is reached or out of reach, and when a hint is due.

// An act has missed once so much has passed without another act or the goal: simulated and real milliseconds.
const MISS = { simulated: 1000, real: 6000 };
// A timer with a longer delay fires at once.
const MAX_TIMEOUT = 2 ** 31 - 1;
// How far a figure that nobody sees may run to its goal, in simulated milliseconds. The same as `Goal::TIMEOUT`.
const UNSEEN_LIMIT = 10_000;
// A run stops at each violation.
const MAX_STOPS = 32;
const FALLBACK = "That has not reached the goal yet. Try something else, or start again.";

/** @typedef {{ text: string, after?: number, condition?: string, isLost?: boolean }} Hint */
/** @typedef {HTMLElement & { time: number, playing: boolean, holds(condition: string): boolean, whyUnreachable(condition: string): string | undefined }} Figure */

/** @typedef {{ script: string, run(line: string): string, awaitingLine(until: string): string, watchGoal(until: string): { isReached: boolean }, markTask(until: string, setup: string, recording: string): string }} Judge */

/**
 * A figure stands still once its reader has left. If waiting alone reaches the goal, this runs the figure there.
 * Otherwise the figure stays, because the moment of the next act may matter.
 * @param {Figure & Judge} figure
 * @param {string} until
 * @param {string} setup The figure's script at the start of the task.
 * @returns {boolean} Whether the figure has moved.
 */
export function finishUnseen(figure, until, setup) {
  if (figure.dataset.ready === undefined || !figure.playing) return false;
  const end = Math.ceil(figure.time + UNSEEN_LIMIT);
  const [waited, untouched] = [figure.script, setup].map((script) => script.replace(/^end .*/m, `end ${end}ms`));
  if (waited === untouched || figure.markTask(until, setup, waited) !== "right") return false;
  for (let stops = 0; stops < MAX_STOPS && !figure.watchGoal(until).isReached; stops++) figure.run(figure.awaitingLine(until));
  return true;
}

/**
 * Gives each hint once: when its condition holds, when its delay is over, or after a miss.
 * @param {Figure} figure
 * @param {Hint[]} hints
 * @param {{ goal: string, signal: AbortSignal, onHint: (text: string) => void, onLost: (reason?: string) => void }} options
 *   `goal` is the condition without its duration. `onLost` gets no reason when the goal is within reach again.
 */
export function coach(figure, hints, { goal, signal, onHint, onLost }) {
  const waiting = new Set(hints.filter(({ isLost }) => !isLost));
  const give = (/** @type {Hint} */ hint) => !signal.aborted && waiting.delete(hint) && onHint(hint.condition ? hint.text : `Hint: ${hint.text}`);
  /** @type {{ count: number, simulated: number, real: number, isJudged: boolean }} */
  let act = { count: 0, simulated: 0, real: 0, isJudged: true };
  let [hasBegun, hasMissed] = [false, false];
  /** @type {string | undefined} */
  let lost;
  const look = (/** @type {Event} */ event) => {
    if (figure.dataset.ready === undefined) return;
    // A hint is for a reader who has begun.
    if (!hasBegun && figure.playing) {
      hasBegun = true;
      for (const hint of waiting) if (!hint.condition) setTimeout(() => give(hint), Math.min((hint.after ?? 0) * 1000, MAX_TIMEOUT));
    }
    const holding = hints.filter(({ condition }) => condition && figure.holds(condition));
    if (hasBegun) holding.forEach(give);
    const isNear = figure.holds(goal);
    const reason = isNear ? undefined : (holding.find(({ isLost }) => isLost)?.text ?? figure.whyUnreachable(goal));
    const next = [...waiting].find(({ condition }) => !condition);
    if (reason !== lost && reason && next) give(next);
    if (reason !== lost) onLost((lost = reason));

    const { acts = act.count } = /** @type {CustomEvent<{ acts?: number }>} */ (event).detail ?? {};
    if (acts !== act.count) act = { count: acts, simulated: figure.time, real: performance.now(), isJudged: acts === 0 };
    if (act.isJudged || isNear || lost || figure.time - act.simulated < MISS.simulated || performance.now() - act.real < MISS.real) return;
    act.isJudged = true;
    if (next) give(next);
    else if (!hasMissed && hints.every(({ condition }) => condition)) onHint(FALLBACK);
    hasMissed = true;
  };
  figure.addEventListener("quorum-change", look, { signal });
  look(new Event("begin"));
}
