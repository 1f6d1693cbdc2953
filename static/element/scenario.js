// The address of a scenario: `laboratory.html?scenario=watch`.

import { SCENARIOS, text } from "./files.js";
import { MEDIUM, load } from "./modules.js";
import { HEADER, LOAD } from "./settings.js";

/**
 * Fetches the scenario of this name. Otherwise it returns no script, and the notice that says why.
 * @param {string} name
 * @returns {Promise<{ text: string, broken?: [string, string] }>}
 */
export async function scenarioText(name) {
  if (!SCENARIOS.includes(name)) {
    const meant = (await load(MEDIUM, true)).exports.nearest(name, SCENARIOS);
    return { text: "", broken: [`There is no scenario “${name}”. This is the default cluster.`, meant ? `Did you mean ${meant}?` : "Scenarios, at the top of the page, lists them all."] };
  }
  try {
    return { text: await text(`scenarios/${name}.scope`) };
  } catch (error) {
    return { text: "", broken: ["The scenario cannot be fetched. This is the default cluster.", String(error)] };
  }
}

// The words of an address that choose its run.
const OF_RUN = [...HEADER, ...LOAD, "scenario", "src", "start", "compare", "sweep"];

/**
 * Takes the run out of the address, because another is shown. With a name, the address then names that scenario.
 * @param {string} name
 * @param {string} [protocol] The protocol that the scenario runs under, if that is not its own.
 */
export function showScenario(name, protocol) {
  const nameOf = (/** @type {string} */ part) => part.split("=")[0];
  const old = location.search.slice(1).split("&").filter(Boolean);
  // A scenario has its own speed and pictures.
  const isOfScenario = name || old.map(nameOf).includes("scenario");
  const kept = old.filter((part) => (isOfScenario ? nameOf(part) === "theme" : !OF_RUN.includes(nameOf(part))));
  if (protocol) kept.unshift(`protocol=${protocol}`);
  const query = (name ? [`scenario=${name}`, ...kept] : kept).join("&");
  const hash = name || location.hash.startsWith("#run=") ? "" : location.hash;
  history.replaceState(history.state, "", location.pathname + (query && `?${query}`) + hash);
}
