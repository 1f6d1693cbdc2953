// The four exercises: how each one drives the copies, and what it demands of them. `../briefs.js` says the same to the reader.

/** @import { Handle } from "./api.js" */
/** @import { Copy } from "./copy.js" */
/** @import { Run } from "./run.js" */
import { basename } from "./api.js";
import { isTransient } from "./errors.js";
import { survey } from "./picture.js";
import { Resource, tokenOf } from "./resource.js";
import { describe, shortPath } from "./text.js";

/**
 * @typedef {object} Exercise
 * @property {string[]} functions Those that the program must define.
 * @property {string[]} [optional]
 * @property {Record<string, string>} znodes Those that exist at the start, with their data.
 * @property {(run: Run) => (copy: Copy) => Promise<void>} begin The result drives one copy until it has shown progress after the faults.
 * @property {[string, string]} stuck The headline if the goal is not reached.
 * @property {string} [idle] The explanation if no function is stuck.
 * @property {boolean} [hasLanes] Whether the order of the calls explains a failure, so that the figure draws it.
 * @property {string} success
 */

/**
 * Ends the run because a function has not kept to its interface.
 * @param {Copy} copy
 * @param {string} what
 * @param {string} text
 * @param {number} [line]
 * @returns {Promise<never>}
 */
function refuse(copy, what, text, line) {
  copy.run.fail({ kind: "interface", headline: [what, "."], label: "Wrong value", text, line, copy });
  return new Promise(() => {});
}

/**
 * Deletes the lock's znode. After a lost reply, that path may already belong to the next holder.
 * @param {Handle} zk
 * @param {string} path
 * @param {boolean} isRepeat
 */
async function deleteOwn(zk, path, isRepeat) {
  if (isRepeat) {
    await zk.sync(path);
    const { stat } = await zk.exists(path);
    if (!stat || (stat.ephemeralOwner ?? zk.sessionId) !== zk.sessionId) return;
  }
  await zk.delete(path).catch((error) => (error.code === "NONODE" ? undefined : Promise.reject(error)));
}

/** @type {Exercise} */
const LOCK = {
  functions: ["lock"],
  optional: ["unlock"],
  znodes: { "/lock": "" },
  stuck: ["Nobody holds the lock", ", and nobody ever will."],
  success: "Each copy has held the lock and written to the file.",
  begin(run) {
    const file = new Resource(run, { one: "holds the lock", both: "hold the lock" });
    /** @type {Copy | undefined} */
    let lastHolder;
    return async (copy) => {
      for (let isDone = false; !isDone; ) {
        // If the last holder came back at once, it could take up a lock that it has failed to release.
        do await copy.sleep(copy.random(0, 100));
        while (lastHolder === copy && run.copies.some((other) => other !== copy && !other.isDone));
        const isCalm = run.faults.haveEnded;
        const held = await copy.retry((zk) => copy.call("lock", zk), "lock");
        const { session } = (lastHolder = copy);
        const [path, token] = typeof held === "string" ? [held, tokenOf(held)] : [held?.path, tokenOf(held?.token ?? held?.path)];
        if (token === undefined || !(copy.defines("unlock") || String(path).startsWith("/"))) {
          await refuse(copy, `lock() returns ${describe(held, 40)}`, "It must return the path of a sequential znode, whose number is the fencing token, or { path, token }.");
        }
        isDone = (await file.write(session, token ?? 0, copy.lastCall?.line)) && isCalm && session.isLive;
        copy.role = "";
        // A copy whose session has expired is like one that has died: it cleans nothing up.
        for (let attempt = 0; session.state !== "expired"; attempt++) {
          try {
            const zk = await copy.open();
            await (copy.defines("unlock") ? copy.call("unlock", zk, held) : deleteOwn(zk, path, attempt > 0));
            break;
          } catch (error) {
            if (!isTransient(error)) throw error;
            await copy.sleep(10);
          }
        }
      }
      copy.isDone = true;
    };
  },
};

/** @type {Exercise} */
const ELECTION = {
  functions: ["lead"],
  znodes: { "/election": "" },
  stuck: ["No copy takes over", ", although one should lead."],
  success: "Each copy has led in its turn.",
  begin(run) {
    const file = new Resource(run, { one: "leads", both: "lead" });
    return (copy) =>
      new Promise((resolve, reject) => {
        /** @param {Handle} zk */
        const lead = (zk) => {
          const { session } = copy;
          copy.role = "";
          return copy.call("lead", zk, (/** @type {unknown} */ value) => {
            const [token, line] = [tokenOf(value), run.callerLine()];
            copy.spend("calls", 1);
            copy.lastLine = line;
            if (token === undefined) return refuse(copy, `work() is given ${describe(value, 40)}`, "It needs a fencing token: a number, or the path of a sequential znode.", line);
            const isCalm = run.faults.haveEnded;
            return file.write(session, token, line).then((isAccepted) => (isAccepted && isCalm && session.isLive ? retire() : isAccepted));
          });
        };
        // After the faults, each leader is shut down in its turn. That shows whether the others are still candidates.
        const retire = () => {
          copy.stop("another copy must take over");
          resolve();
          return new Promise(() => {});
        };
        (async () => {
          for (;;) {
            await copy.sleep(copy.random(0, 50));
            await copy.retry(lead, "lead");
            run.tell("effect", copy, `${copy.name} starts again`, `${copy.name} returns from lead(), and calls it again.`);
          }
        })().catch(reject);
      });
  },
};

const MAX_AHEAD = 12;

/** @type {Exercise} */
const COUNTER = {
  functions: ["increment", "read"],
  znodes: { "/counter": "0" },
  hasLanes: true,
  stuck: ["The counter is stuck", ": a call never returns."],
  success: "The counter has counted each increment once.",
  begin(run) {
    let [count, isDone, isCalm, roundStart] = [0, false, run.faults.haveEnded, 0];
    /** The copies that wait for the next round. @type {(() => void)[]} */
    const waiting = [];
    /** The copies that have not finished an increment in this round. @type {Set<Copy>} */
    const busy = new Set();
    run.resource = "No increment has returned.";

    /** @param {Copy} copy */
    async function check(copy) {
      const seen = Math.max(...run.copies.map(({ session }) => session.seen));
      const value = await copy.retry(async (zk) => {
        // A server may lag, and an old count would not be the program's fault.
        while (copy.session.seen < seen) await zk.sync();
        return copy.call("read", zk);
      });
      if (!Number.isInteger(value)) await refuse(copy, `read() returns ${describe(value, 40)}`, "It must return the count, as a number.");
      if (value !== count) {
        const round = run.moments.slice(roundStart);
        const evidence = round.filter(({ kind }) => kind === "write" || kind === "doubt");
        /** @type {(name: string, moments: typeof round) => number} */
        const countOf = (name, moments) => moments.filter((moment) => moment.copy === name).length;
        const returns = round.filter(({ kind }) => kind === "goal");
        const repeaters = [..."ABC"].filter((name) => value > count && countOf(name, evidence) > countOf(name, returns));
        const strong = value < count ? "An increment is lost" : repeaters.length > 0 ? "An increment counts twice" : "The count is too high";
        const headline = /** @type {[string, string]} */ ([strong, `: ${value} instead of ${count}.`]);
        const text = `${repeaters.length === 1 ? `${repeaters[0]} writes more than once for one increment. ` : ""}After ${count} increments, read() returns ${value}.`;
        run.fail({ kind: value > count ? "twice" : "lost", headline, label: `${value}, not ${count}`, text, line: evidence.at(-1)?.line, copy, evidence });
      }
      run.tell("goal", copy, `${copy.name} reads ${value}`, `${copy.name} reads ${value}, which is right.`, copy.lastCall?.line);
      [isDone, isCalm, roundStart] = [isCalm, run.faults.haveEnded, run.moments.length];
    }

    return async (copy) => {
      for (let number = 1; !isDone; ) {
        busy.add(copy);
        // A copy may get ahead of the others, and far ahead of one that a fault holds up.
        for (let ahead = 0; ahead === 0 || (ahead < MAX_AHEAD && ((busy.size > 0 && run.faults.active > 0) || (run.trial.span > 0 && copy.random() < 0.1))); ahead++) {
          await copy.sleep(copy.random(0, 30));
          const id = `${copy.name}-${number++}`;
          await copy.retry((zk) => copy.call("increment", zk, id), "increment");
          busy.delete(copy);
          run.resource = `Increments that have returned: ${++count}.`;
          run.tell("goal", copy, `${copy.name} has counted`, `${copy.name}'s increment returns.`, copy.lastCall?.line);
        }
        // The last copy of a round reads the counter while the others wait.
        if (waiting.length < run.copies.length - 1) await new Promise((resolve) => waiting.push(() => resolve(0)));
        else await check(copy).then(() => waiting.splice(0).forEach((release) => release()));
      }
    };
  },
};

/** @param {number} version */
const configuration = (version) => ({ host: `db${version}`, port: String(5000 + version), password: `secret${version}` });

/** @type {Exercise} */
const CONFIGURATION = {
  functions: ["publish", "read"],
  znodes: { "/config": "", "/config/host": "", "/config/port": "", "/config/password": "" },
  hasLanes: true,
  stuck: ["The last configuration does not arrive", " at both readers."],
  idle: "A reader still gets an old configuration, although A has published a newer one.",
  success: "B and C have read only whole configurations, and the last one.",
  begin(run) {
    let [published, last] = [0, Infinity];
    let openForReaders = () => {};
    const firstPublished = new Promise((resolve) => (openForReaders = () => resolve(0)));

    // A reader may see a write before A has its reply, so the story needs the moment at which the servers apply it.
    let newest = 0;
    run.observe = () => {
      const changed = survey(run).znodes.filter(({ stat }) => stat.mzxid > newest);
      if (newest > 0 && changed.length > 0) {
        const text = `The servers apply A's write to ${changed.map(({ path }) => shortPath(path)).slice(0, 3).join(", ")}.`;
        run.tell("change", run.copies[0], "A's write applies", text, run.copies[0].lastCall?.line, `writes ${changed.length > 1 ? `${changed.length} znodes` : basename(changed[0].path)}`);
      }
      newest = Math.max(newest, ...changed.map(({ stat }) => stat.mzxid));
    };

    /** @param {Copy} copy */
    async function publish(copy) {
      const interval = copy.random() < 0.3 ? 10 : 150;
      for (; ; await copy.sleep(copy.random(0, interval))) {
        // The readers must see at least one change.
        const isLast = published > 0 && run.faults.haveEnded;
        const version = ++published;
        run.resource = `A publishes configuration ${version}.`;
        await copy.retry((zk) => copy.call("publish", zk, configuration(version)), "publish");
        run.resource = `A has published configuration ${version}.`;
        run.tell("goal", copy, `A publishes ${version}`, run.resource, copy.lastCall?.line);
        if (isLast) last = version;
        openForReaders();
        if (isLast) break;
      }
      // The configuration must outlast its publisher.
      const ephemeral = survey(run).znodes.findLast(({ owner, data }) => owner === copy.session && data.includes(configuration(last).host));
      if (ephemeral) copy.stop(`its ephemeral znode ${shortPath(ephemeral.path)} vanishes`, "fault");
      else copy.stop("its session ends");
    }

    /** @param {Copy} copy */
    async function read(copy) {
      await firstPublished;
      const { seen } = run.copies[0].session;
      await copy.retry(async (zk) => {
        while (copy.session.seen < seen) await zk.sync();
      });
      for (let version = 0; version !== last; await copy.sleep(copy.random(0, 60))) {
        const start = run.moments.length;
        const found = await copy.retry((zk) => copy.call("read", zk), "read");
        const odd = Object.keys(configuration(0)).find((key) => !["string", "number"].includes(typeof found?.[key]));
        if (odd) await refuse(copy, `read() returns no string for ${odd}`, `It must return { host, port, password } with three strings, but ${copy.name} gets ${describe(found)}.`, copy.lastCall?.line);
        const before = version;
        version = Number(String(found.host).slice(2));
        if (!(version <= published) || Object.entries(configuration(version)).some(([key, value]) => String(found[key]) !== value)) {
          const reads = run.moments.slice(start).filter((moment) => moment.copy === copy.name && moment.label.endsWith("reads")).slice(-4);
          const changes = run.moments.filter(({ kind }) => kind === "change");
          const during = changes.filter(({ time }) => time >= reads[0]?.time);
          const evidence = [...(during.length > 0 ? during : changes).slice(-2), ...reads];
          const text = `${copy.name} returns ${describe(found)} from read(). A has never published that.`;
          run.fail({ kind: "mixed", headline: [`${copy.name} reads a configuration that never existed`, "."], label: `${copy.name} has a mix`, text, line: copy.lastCall?.line, copy, evidence });
        }
        if (version !== before) run.tell("goal", copy, `${copy.name} reads ${version}`, `${copy.name} reads configuration ${version}.`, copy.lastCall?.line);
      }
    }

    return (copy) => (copy.position === 0 ? publish(copy) : read(copy)).then(() => void (copy.isDone = true));
  },
};

/** @type {Record<string, Exercise>} */
export const EXERCISES = { lock: LOCK, election: ELECTION, counter: COUNTER, configuration: CONFIGURATION };
