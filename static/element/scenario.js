// The address of a scenario: `laboratory.html?scenario=watch`.

import { text } from "./files.js";
import { load } from "./modules.js";

/**
 * Fetches the scenario of this name. Otherwise it returns no script, and the notice that says why.
 * @param {string} name
 * @returns {Promise<{ text: string, broken?: [string, string] }>}
 */
export async function scenarioText(name) {
  const module = await load(true);
  const names = module.scenarioNames();
  if (!names.includes(name)) {
    const meant = module.nearest(name, names);
    return { text: "", broken: [`There is no scenario “${name}”. This is the default cluster.`, meant ? `Did you mean ${meant}?` : "Scenarios, at the top of the page, lists them all."] };
  }
  try {
    return { text: await text(`scenarios/${name}.scope`) };
  } catch (error) {
    return { text: "", broken: ["The scenario cannot be fetched. This is the default cluster.", String(error)] };
  }
}

/**
 * Makes the address name a scenario. An empty name takes the scenario out of the address.
 * @param {string} name
 */
export function showScenario(name) {
  const old = new URLSearchParams(location.search);
  if (!name && !old.has("scenario")) return;
  // Settings and shared runs in the old address would change the scenario.
  const kept = [...old].filter(([key]) => key === "theme");
  const query = new URLSearchParams(name ? [["scenario", name], ...kept] : kept).toString();
  history.replaceState(null, "", location.pathname + (query && `?${query}`));
}
