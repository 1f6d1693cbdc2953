// Says why a program makes no progress, from the state in which it is stuck. The verdict does not depend on this.

/** @import { Exercise } from "./exercises.js" */
/** @import { Failure, Run } from "./run.js" */
import { awaitedWatch, survey } from "./picture.js";
import { shortPath } from "./text.js";

// A copy that has called nothing for so long is asleep for good.
const SILENCE = 3000;

/**
 * @param {Run} run
 * @param {Exercise} exercise
 * @param {number} seconds How long the program was given.
 * @returns {Omit<Failure, "kind">}
 */
export function diagnose(run, exercise, seconds) {
  const stuck = run.copies.filter((copy) => copy.running && !copy.isDone);
  const isSilent = (/** @type {typeof stuck[0]} */ copy) => run.now - copy.lastActive > SILENCE;
  const cause = findCause(run, stuck, isSilent) ?? { label: "No progress", text: exercise.idle ?? "Your functions return, but the copies never get what the exercise asks for." };
  const isFinal = stuck.length > 0 && stuck.every((copy) => isSilent(copy) && copy.timers.size === 0);
  // A program that keeps trying might still succeed, so the headline may not say "never".
  const headline = isFinal ? exercise.stuck : /** @type {[string, string]} */ (["The program makes no progress", ` for ${seconds} seconds.`]);
  return { headline, ...cause };
}

/**
 * @param {Run} run
 * @param {Run["copies"]} stuck
 * @param {(copy: Run["copies"][0]) => boolean} isSilent
 * @returns {Omit<Failure, "kind" | "headline"> | undefined}
 */
function findCause(run, stuck, isSilent) {
  const { znodes } = survey(run);
  const onLine = (/** @type {number | undefined} */ line) => (line ? ` on line ${line}` : "");
  for (const copy of stuck) {
    const { name, running, session } = copy;
    if (session.state === "expired") {
      const text = `${name}'s session has expired, but ${name} is still in ${running}()${onLine(copy.lastLine)}. It gets a new session only after that function returns or throws, so each loop and wait must end once zk.state is "expired".`;
      return { label: `${name} never restarts`, text, line: copy.lastLine, copy };
    }
    const watch = awaitedWatch(copy);
    if (watch?.list === "exist") {
      const text = `${name} watches ${shortPath(watch.path)}${onLine(watch.call.line)}, which did not exist at that moment. No event will come, unless that znode is created.`;
      return { label: `${name} waits in vain`, text, line: watch.call.line, copy, evidence: [run.moments.findLast(({ text }) => text.includes(`delete(${JSON.stringify(shortPath(watch.path))}`)), watch.call.moment] };
    }
  }
  const oldest = znodes.filter(({ owner }) => owner).sort((left, right) => left.stat.czxid - right.stat.czxid)[0];
  const waiter = (/** @type {string} */ path) => stuck.find((copy) => awaitedWatch(copy)?.path === path);
  const waits = (/** @type {string} */ path) => (waiter(path) ? `${waiter(path)?.name} waits for it to be deleted.` : "It blocks every copy.");
  const isLeftOver = (/** @type {string} */ path) => path.lastIndexOf("/") > 0 && run.copies.some(({ sessions }) => sessions.some((session) => session.created.has(path) && !session.isLive));
  // Copies that poll watch nothing, but in a queue only the first znode can be in their way.
  const [first] = znodes.filter(({ path }) => /^\/(lock|election)\/.*\d{10}$/.test(path)).sort((left, right) => left.stat.czxid - right.stat.czxid);
  const leftover = znodes.find((znode) => !znode.owner && isLeftOver(znode.path) && (waiter(znode.path) || (znode === first && !znodes.some(({ owner }) => owner))));
  if (leftover) return { label: "A znode stays", text: `${shortPath(leftover.path)} is not ephemeral, so it has outlived its session. ${waits(leftover.path)}`, line: waiter(leftover.path)?.lastCall?.line };
  if (oldest?.owner) {
    const { path, owner, unanswered } = oldest;
    const { copy } = owner;
    const { name } = copy;
    const label = waiter(path) === copy ? `${name} waits for itself` : "All wait";
    const hasAnother = znodes.some((znode) => znode !== oldest && znode.owner === owner);
    if (unanswered && (hasAnother || waiter(path) === copy)) {
      const text = `${name} does not know that ${shortPath(path)} is its own, so it never deletes it. ${waiter(path) === copy ? `Now ${name} waits for its own znode.` : waits(path)}`;
      return { label, text, line: unanswered.line, copy, evidence: [unanswered.moment] };
    }
    if (hasAnother) {
      const text = `${name} has made a second znode, and left ${shortPath(path)} behind. That one stays as long as ${name}'s session lives. ${waits(path)}`;
      return { label, text, line: run.moments.findLast((moment) => moment.copy === name && moment.label.includes("creates"))?.line, copy };
    }
    if (!copy.running && waiter(path)) return { label, text: `${name} has finished its turn, but ${shortPath(path)} is still there. ${waits(path)}`, line: copy.lastLine, copy };
    // The owner of the oldest znode is the one that should go on.
    stuck = [...stuck.filter((other) => other === copy), ...stuck];
  }
  const [copy] = stuck;
  if (!copy) return undefined;
  const { name, running, lastLine: line } = copy;
  const watch = awaitedWatch(copy);
  if (watch) return { label: `${name} waits`, text: `${name} waits for the watch on ${shortPath(watch.path)} that it set${onLine(line)}, and no copy changes that znode.`, line, copy, evidence: [watch.call.moment] };
  if (isSilent(copy) && copy.timers.size > 0) return { label: `${name} sleeps`, text: `${name} is still in ${running}(), and only waits for its timers.`, line, copy };
  if (isSilent(copy)) return { label: `${name} waits`, text: `${name} is still in ${running}(), but it has made no call${line ? ` since line ${line}` : ""}. It waits for something that never comes.`, line, copy };
  return { label: `${name} keeps trying`, text: `${name} is still in ${running}(), and repeats its calls without success${line ? `, last on line ${line}` : ""}.`, line, copy };
}
