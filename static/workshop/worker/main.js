// The worker's entry. It does one job, and the page then removes it with its frame.

/** @import { EnsembleClass, Job, Message, Report } from "./types.js" */
import { EXERCISES } from "./exercises.js";
import { checkSyntax, compile, seal } from "./realm.js";
import { search } from "./search.js";
import { describe } from "./text.js";

/** @typedef {((options: { module_or_path: ArrayBuffer }) => Promise<unknown>) & { Ensemble: EnsembleClass }} Bindings */

/**
 * @param {Bindings} bindings
 * @param {Job} job
 * @param {(message: Message) => void} send
 * @returns {Promise<Report>}
 */
async function work({ Ensemble }, job, send) {
  const exercise = EXERCISES[job.exercise];
  const mistake = await checkSyntax(job.source);
  if (mistake) {
    const line = Math.min(mistake.line, job.source.trimEnd().split("\n").length);
    const isAtEnd = /end of (input|script)|missing \}/.test(mistake.message);
    return { hasPassed: false, headline: [`Line ${line} has a syntax error`, "."], explanation: `${mistake.message.slice(0, 300)}.${isAtEnd ? " A closing bracket or quotation mark is probably missing, maybe further up." : ""}`, summary: "The program did not start.", line };
  }
  const program = compile(job.source, [...exercise.functions, ...(exercise.optional ?? [])]);
  const report = await search({ Ensemble, protocol: job.protocol, exercise, program, sorts: /sort/i.test(job.source), realm: seal(send) }, job, send);
  const advice = awaitAdvice(report, job.source);
  if (report.account && advice) report.account.cause.sentences.push(advice.trim());
  return { ...report, explanation: report.explanation + advice };
}

/**
 * A forgotten `await` is the most common mistake, and the error that it causes never names it.
 * @param {Report} report
 * @param {string} source
 */
function awaitAdvice({ kind, explanation, line, unawaited }, source) {
  const lines = source.split("\n");
  const code = lines[(line ?? 0) - 1] ?? "";
  // A promise may be stored or put into a list, and awaited elsewhere.
  const isAwaitedElsewhere = (/** @type {string} */ text) => {
    const [, name = "Promise"] = /(\w+) = /.exec(text) ?? [];
    return new RegExp(`(await|return|=>) (${name}\\b(?!\\.(?!then|catch))|Promise\\.)`).test(source);
  };
  const isUnawaited = kind !== undefined && kind !== "wrong-value" && /\b(zk\.\w+|work|sleep)\(/.test(code) && !/await|return|=>/.test(code) && !isAwaitedElsewhere(code);
  const isMisused = (/** @type {string} */ text) => {
    const [, target] = /(?:const|let) (\{.*\}|\w+) = zk\.\w+\(/.exec(text) ?? [];
    return target && (target.startsWith("{") || !isAwaitedElsewhere(text));
  };
  const misuse = kind === "type-error" || kind === "promise-argument" || kind === "wrong-value" ? lines.findIndex(isMisused) + 1 : 0;
  if (misuse) return ` Is an await missing on line ${misuse}? Each call returns a promise.`;
  if (unawaited) return ` ${unawaited} Is an await missing?`;
  // Only the engine's own message tells which call a missing method was looked up on.
  return isUnawaited || kind === "promise-argument" || /zk\.\w+\(\.\.\.\)\.\w+ is not a function/.test(explanation) ? " Is an await missing? Each call returns a promise." : "";
}

/** @param {Bindings} bindings The script that `wasm-bindgen` writes for the module. */
export function start(bindings) {
  const handleJob = async (/** @type {MessageEvent<{ job: Job, wasm: ArrayBuffer }>} */ { data, ports }) => {
    // The program never gets hold of this port, so it cannot flood the page with messages.
    const send = /** @type {(message: Message) => void} */ (ports[0].postMessage.bind(ports[0]));
    // A host's policy may forbid WebAssembly, or code that is made of text.
    const probe = async () => [await bindings({ module_or_path: data.wasm }), new Function(""), compile("", [])];
    const isForbidden = await probe().then(() => false, () => true);
    send({ isForbidden });
    if (isForbidden) return;
    try {
      send({ report: await work(bindings, data.job, send) });
    } catch (error) {
      const explanation = `${describe(error, 300)}. This can happen if the program changes built-in objects, or uses up the memory.`;
      send({ report: { hasPassed: false, headline: ["The simulation has failed", "."], explanation, summary: "There is no result." } });
    }
  };
  addEventListener("message", handleJob, { once: true });
}
