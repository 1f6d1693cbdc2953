// Collects the typed facts of a traced run, from which `web/workshop/src/account` explains a failure.

/** @import { Run } from "./run.js" */
/** @import { Call, Session } from "./session.js" */
/** @import { Change } from "./types.js" */
import { tellChange } from "./story.js";
import { listOf, quoted, znodeName } from "./text.js";

export class Facts {
  /** @type {{ session: Session, call: Call, task: number, sent: number }[]} */
  #calls = [];
  /** @type {object[]} */
  #changes = [];
  #run;

  /** @param {Run} run */
  constructor(run) {
    this.#run = run;
    run.ensemble.keepLedger();
  }

  /**
   * @param {Session} session
   * @param {Call} call
   */
  noteCall(session, call) {
    if (this.#run.elapsed >= 0) call.id = this.#calls.push({ session, call, task: session.copy.task, sent: this.#run.moments.length }) - 1;
  }

  /** Tells of the sessions that have ended, and of the writes that the servers have applied. */
  observe() {
    const run = this.#run;
    for (const { session } of run.copies) this.#noteEnd(session);
    for (const change of /** @type {Change[]} */ (JSON.parse(run.ensemble.takeChanges()))) {
      const session = run.sessions.find(({ id }) => id === change.session);
      if (!session) continue;
      const call = this.#calls.findLast((made) => made.session === session && made.call.xid === change.xid)?.call;
      if (call) call.applied ??= tellChange(session, call);
      const at = (call?.applied ?? session.end)?.position ?? 0;
      this.#changes.push({ ...change, at, session: session.number, call: call?.id, name: znodeName(change.path) });
    }
  }

  /** @param {Session | undefined} session */
  #noteEnd(session) {
    if (!session?.id || session.end || session.isLive) return;
    const { copy } = session;
    session.end = this.#run.tell(session.isExpiryForced ? "fault" : "effect", copy, `${copy.name}'s session expires`, `${copy.name}'s session expires.`);
  }

  /** @param {object} symptom What the judge has seen. */
  serialise(symptom) {
    const calls = this.#calls.map(({ session, call, task, sent }) => {
      const { id, line, verb, fields, zxid, error, answer, loss, head } = call;
      const path = fields.path ?? "";
      const request = { id, line, verb, path, task, sent, copy: session.copy.name, session: session.number, method: call.name, name: znodeName(path), watches: Boolean(fields.watch) };
      const shown = verb === "children" ? listOf(answer?.children ?? []) : quoted(answer?.data ?? "");
      return { ...request, zxid, error, loss, answer: shown, head: typeof head === "string" ? head : undefined, ended: call.moment?.position, fired: call.fired?.position };
    });
    const sessions = this.#run.sessions.map((session) => ({ copy: session.copy.name, ended: session.end?.position, isShutDown: session.copy.isStopped && session === session.copy.session }));
    return JSON.stringify({ calls, changes: this.#changes, sessions, symptom });
  }
}
