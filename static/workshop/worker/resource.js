// The file that a lock or an election protects. It judges both exercises by who uses it, and when.

/** @import { Run } from "./run.js" */
/** @import { Session } from "./session.js" */
/** @import { Moment } from "./types.js" */

// Most writes are short. A long one leaves time for another copy to barge in.
const WRITE_TIMES = [40, 40, 60, 250];
const STALL_TIME = 12_000;

/** @typedef {{ session: Session, token: number, line?: number, claimed?: number, began: number, ended?: number }} Use */

/**
 * The fencing token that a number or the path of a sequential znode stands for.
 * @param {unknown} value
 */
export function tokenOf(value) {
  const token = typeof value === "string" ? Number(/\d{10}$/.exec(value)?.[0]) : value;
  return typeof token === "number" && Number.isFinite(token) ? token : undefined;
}

export class Resource {
  /** The writes that are under way. @type {Set<Use>} */
  #uses = new Set();
  /** The last write that was accepted. @type {Use | undefined} */
  #latest;
  /** For an expired session: a write of a rightful successor. @type {Map<Session, Use>} */
  #successors = new Map();
  /** When each session took its role. @type {Map<Session, Moment | undefined>} */
  #claims = new Map();
  #writes = 0;
  #run;
  #role;

  /**
   * @param {Run} run
   * @param {{ one: string, both: string }} role What one user of the file does, and what two do.
   */
  constructor(run, role) {
    this.#run = run;
    this.#role = role;
    run.resource = "The file has seen no token.";
  }

  /**
   * Writes to the file, which refuses a token below the highest that it has seen. A copy cannot know in time that its session
   * has expired. So its write is no failure, unless the file accepts it after that of a successor.
   * @param {Session} session
   * @param {number} token
   * @param {number} [line] The line of the program that led here.
   * @returns {Promise<boolean>} Whether the file has accepted the write.
   */
  async write(session, token, line) {
    const run = this.#run;
    const { copy } = session;
    const { name } = copy;
    const { one, both } = this.#role;
    const role = `${one}, token ${token}`;
    // A leader writes again and again, which is news only the first time.
    if (copy.role !== role || !this.#claims.has(session)) {
      copy.role = role;
      this.#claims.set(session, run.tell("goal", copy, `${name} ${one}`, `${name} ${session.isLive ? "" : "believes that it "}${role.replace(",", ", with")}.`, line));
    }
    /** @type {Use} */
    const use = { session, token, line, claimed: this.#claims.get(session)?.position, began: run.moments.length };
    const rival = [...this.#uses].find((other) => other.session.copy !== copy && other.session.isLive);
    if (rival && session.isLive) {
      const names = [rival.session.copy.name, name].sort().join(" and ");
      const text = `${name} begins to write to the file while ${rival.session.copy.name} still writes. Both have a live session.`;
      run.fail({ kind: "overlap", headline: [`${names} both ${both}`, " at the same time."], label: `Both ${both}`, text, line, copy, symptom: this.#conflict(rival, use) });
    }
    this.#uses.add(use);
    run.faults.strike(copy);
    const stalls = run.trial.stalls && this.#writes++ === 0;
    if (stalls) {
      run.faults.endAfter(STALL_TIME, () => {});
      run.tell("fault", copy, "The file is slow", `${name}'s write to the file takes ${STALL_TIME / 1000} seconds.`, line);
    }
    await copy.sleep(stalls ? STALL_TIME : WRITE_TIMES[Math.floor(copy.random(0, WRITE_TIMES.length))]);
    this.#uses.delete(use);
    use.ended = run.moments.length;
    return this.#judge(use);
  }

  /** @param {Use[]} uses In the order of their turns. */
  #conflict(...uses) {
    const [earlier, later] = uses.map((use) => ({ ended: this.#run.moments.length, ...use, session: use.session.number, token: String(use.token) }));
    return { conflict: { role: this.#role.one, earlier, later } };
  }

  /** @param {Use} use */
  #judge(use) {
    const run = this.#run;
    const { session, token, line } = use;
    const { copy } = session;
    const latest = this.#latest;
    if (latest && token < latest.token) {
      const text = `The file refuses ${copy.name}'s token ${token}, because it has seen ${latest.session.copy.name}'s token ${latest.token}.`;
      if (session.isLive) {
        const why = `${text} But ${copy.name} has a live session. So either ${latest.session.copy.name} has written out of turn, or a later turn got a lower token.`;
        run.fail({ kind: "overlap", headline: [`The file refuses ${copy.name}`, `, although it ${this.#role.one}.`], label: `${copy.name} is refused`, text: why, line, copy, symptom: this.#conflict(latest, use) });
      }
      run.tell("effect", copy, `${copy.name} is refused`, text, line);
      return false;
    }
    const successor = this.#successors.get(session);
    if (successor) {
      const next = successor.session.copy.name;
      const text = `${copy.name} has lost its session, and ${next} has written with token ${successor.token}. The file still accepts ${copy.name}'s token ${token}. So either a later turn got no higher token, or ${copy.name} has written out of turn.`;
      run.fail({ kind: "stale", headline: [`${copy.name} overwrites ${next}'s work`, ", after its own session has ended."], label: `${copy.name} overwrites`, text, line, copy, symptom: this.#conflict(use, successor) });
    }
    this.#latest = use;
    run.resource = `The file's highest token is ${token}.`;
    for (const other of session.isLive ? run.sessions : []) {
      if (other.id && !other.isLive) this.#successors.set(other, use);
    }
    return true;
  }
}
