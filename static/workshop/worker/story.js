// Puts the calls of a run into words, and picks the few moments that explain its end.

/** @import { Run } from "./run.js" */
/** @import { Call, Session } from "./session.js" */
/** @import { Answer, Moment, Reply } from "./types.js" */
import { listOf, quoted, shortPath } from "./text.js";

const MAX_STEPS = 7;
const MAX_CAUSES = 4;

/** @type {Record<string, string>} */
const DEEDS = { create: "creates", delete: "deletes", set: "writes", multi: "writes", get: "reads", exists: "checks", children: "reads the list", sync: "syncs" };

/**
 * @param {Call} call
 * @param {Answer} answer
 */
function answerText({ verb, fields }, { path, data, stat, children }) {
  const watching = fields.watch ? " Its watch is set." : "";
  if (verb === "create") return ` and gets ${shortPath(String(path))}.`;
  if (verb === "children") return ` and gets ${listOf(children)}.${watching}`;
  if (verb === "exists") return `: it ${stat ? "exists" : "does not exist"}.${watching}`;
  if (verb === "get") return ` and gets ${quoted(data ?? "")}, version ${stat?.version}.${watching}`;
  return ".";
}

/**
 * @param {string} name The copy's.
 * @param {Call} call
 */
function wordsFor(name, { name: method, verb, fields, line }) {
  const operands = verb === "multi" ? "…" : [shortPath(String(fields.path)), ...(verb === "set" ? [fields.data] : [])].map((operand) => quoted(operand ?? "")).join(", ");
  const brief = (data = fields.data) => (data && data.length < 10 ? `${DEEDS[verb]} ${data}` : DEEDS[verb]);
  return { label: `${name} ${DEEDS[verb]}`, calls: `${name} calls ${method}(${operands})`, subject: `${name}'s ${method}${line ? ` on line ${line}` : ""}`, brief };
}

/**
 * Tells of a call that has ended, unless its loss is told already.
 * @param {Session} session
 * @param {Call} call
 * @param {Answer | string} outcome The answer, or the code of an error.
 */
export function tellCall({ copy, run }, call, outcome) {
  if (!run.isTraced) return;
  if (typeof outcome === "string") call.error = outcome;
  else call.answer = outcome;
  if (call.moment) return;
  const { label, calls, brief } = wordsFor(copy.name, call);
  const isDoubtful = outcome === "CONNECTIONLOSS";
  call.moment =
    typeof outcome === "string"
      ? run.tell(isDoubtful && call.isWrite ? "doubt" : "call", copy, `${copy.name} gets an error`, `${calls} and gets the error ${outcome}.`, call.line, isDoubtful ? `${brief()}?` : "is refused")
      : run.tell(call.isWrite ? "write" : "call", copy, label, calls + answerText(call, outcome), call.line, brief(outcome.data ?? undefined));
}

/**
 * Tells of a write as it takes effect. Other copies may see it before its reply arrives.
 * @param {Session} session
 * @param {Call} call
 */
export function tellChange({ copy, run }, call) {
  const { label, subject, brief } = wordsFor(copy.name, call);
  const moment = run.tell("change", copy, label, `The servers apply ${subject}.`, call.line, brief());
  return moment && Object.assign(moment, { verb: call.verb });
}

/**
 * Tells of a call and of the fault that has hit it.
 * @param {Session} session
 * @param {Call} call
 * @param {Reply | null} lost The reply, if there was one.
 */
export function tellLoss({ copy, run }, call, lost) {
  if (!run.isTraced) return;
  const { label, calls, subject, brief } = wordsFor(copy.name, call);
  const isDone = Boolean(lost && !lost.error && call.isWrite);
  const isRefused = Boolean(lost?.error && call.isWrite);
  const fate = isDone ? ", and it succeeds" : isRefused ? `, and the servers refuse it with ${lost?.error}` : "";
  call.moment = run.tell(isDone ? "write" : "call", copy, label, `${calls}${fate}.`, call.line, isRefused ? "is refused" : lost ? brief() : "tries");
  const reply = isDone ? `${subject} succeeds, but the reply is lost.` : isRefused ? `${subject} fails with ${lost?.error}, but that reply is lost.` : `The reply to ${subject} is lost.`;
  const what = lost ? "reply" : (call.loses ?? "request");
  const text = { reply, request: `The connection breaks before ${subject} reaches a server.`, connection: `The connection breaks while ${subject} is under way.` }[what];
  const moment = run.tell("fault", copy, `The ${what} is lost`, text, call.line, what === "connection" ? "no reply" : `${what} lost`);
  if (moment) call.loss = [what, moment.position];
}

/**
 * The moments that the figure can draw, the steps among them, and the faults as sentences.
 * @param {Run} run
 */
export function direct({ moments: all, failure, account }) {
  const moments = all.filter(({ picture }) => picture);
  const end = moments.length - 1;
  const ofKind = (/** @type {Moment["kind"]} */ kind) => moments.filter((moment) => moment.kind === kind).map(({ position }) => position);
  const faults = ofKind("fault");
  const wanted = !failure ? [0, ...ofKind("goal")] : account ? [...account.cause.steps, ...faults] : [...faults, end - 1, end - 2, end - 3];
  const steps = [...new Set(wanted)].filter((position) => position >= 0 && position < end).slice(0, MAX_STEPS - 1).sort((left, right) => left - right);
  const writes = steps.map((position) => moments[position]).filter(({ kind, line }) => kind === "change" && line);
  for (const write of writes) if (writes.find(({ copy, line, verb }) => copy === write.copy && line === write.line && verb === write.verb) !== write) write.label += " again";
  return { moments, steps: [...steps, end], faults: faults.slice(0, MAX_CAUSES).map((position) => `${moments[position].text} `).join("") };
}
