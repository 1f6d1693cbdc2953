// Describes the state in which a program is stuck. The verdict does not depend on this.

/** @import { Copy } from "./copy.js" */
/** @import { Exercise } from "./exercises.js" */
/** @import { Failure, Run } from "./run.js" */
import { awaitedWatch } from "./picture.js";
import { shortPath } from "./text.js";

// A copy that has called nothing for so long is asleep for good.
const SILENCE = 3000;

const isSilent = (/** @type {Copy} */ copy) => copy.run.now - copy.lastActive > SILENCE;

/**
 * @param {Run} run
 * @param {Exercise} exercise
 * @param {number} seconds How long the program was given.
 * @returns {Omit<Failure, "kind">}
 */
export function diagnose(run, exercise, seconds) {
  const unfinished = run.copies.filter((copy) => !copy.isDone);
  const stuck = unfinished.filter((copy) => copy.running);
  const isFinal = stuck.length > 0 && stuck.every((copy) => isSilent(copy) && copy.timers.size === 0);
  // A program that keeps trying might still succeed, so the headline may not say "never".
  const headline = isFinal ? exercise.stuck : /** @type {[string, string]} */ (["The program makes no progress", ` for ${seconds} seconds.`]);
  if (run.oldRead && run.now - run.oldRead.time < SILENCE) return { headline: exercise.stuck, ...run.oldRead };
  const waiters = unfinished.filter((copy) => copy.running || !isSilent(copy)).map((copy) => ({ session: copy.session.number, function: copy.running, line: copy.lastLine, silent: isSilent(copy) }));
  const symptom = { stuck: { waiters, compete: Boolean(exercise.hasTurns) } };
  const guilty = run.explain(symptom)?.copy;
  const copy = stuck.find(({ name }) => name === guilty) ?? stuck[0];
  const text = copy ? stateOf(copy) : "Your functions return, but the copies never get what the exercise asks for.";
  return { headline, label: "No progress", text, line: copy?.lastLine, copy, symptom };
}

/** @param {Copy} copy */
function stateOf(copy) {
  const { name, running, lastLine: line } = copy;
  const watch = awaitedWatch(copy);
  if (watch) return `${name} waits for its watch on ${shortPath(watch.path)}, and no copy changes that znode.`;
  if (!isSilent(copy)) return `${name} is still in ${running}(), and repeats its calls without success${line ? `, last on line ${line}` : ""}.`;
  if (copy.timers.size > 0) return `${name} is still in ${running}(), and only waits for its timers.`;
  return `${name} is still in ${running}(), but it has made no call${line ? ` since line ${line}` : ""}. It waits for something that never comes.`;
}
