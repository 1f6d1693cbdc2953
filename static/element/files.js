// Where the other files are, and how the WebAssembly gets into the page.

import { BASE, HAS_GZIP, MODULES, RELEASE, SCENARIOS } from "./built.js";
import { compile } from "./compile.js";
import { fetchText } from "./decode.js";
import { startGuarded } from "./guard.js";
import { refresh } from "./release.js";
import { reason } from "./still.js";

export { SCENARIOS };

export const here = (file) => new URL(BASE + file, import.meta.url).href;

// A browser has no copy of this address from another release.
const ofRelease = (/** @type {string} */ file) => here(`${file}?release=${RELEASE}`);

refresh(RELEASE, here);

export const IS_DIVIDED = MODULES.length > 1;

// A browser remembers a failed import by its address, so each retry needs a new one.
let failures = 0;

/** @param {number} size See modules.js. A quick build has only the full module. */
export async function instantiate(size) {
  const name = MODULES[size] ?? MODULES[0];
  try {
    const [module, wasm] = await Promise.all([import(ofRelease(`${name}.js`) + (failures ? `&${failures}` : "")), download(`${name}_bg.wasm`)]);
    if (module.release !== RELEASE) throw Object.assign(new Error(`The script is of release ${RELEASE}, and its module is not.`), { isOutdated: true });
    await startGuarded(module, wasm);
    return module;
  } catch (error) {
    failures++;
    throw error;
  }
}

/**
 * Prefers the compressed copy of a module. A host may lack that file, refuse it, or send something else in its place.
 * @param {string} file
 * @returns {Promise<WebAssembly.Module>}
 */
async function download(file) {
  try {
    if (HAS_GZIP) return await compile((await request(`${file}.gz`)).body);
  } catch (error) {
    // Where WebAssembly is forbidden, the larger file would be downloaded in vain.
    const [, , canRetry] = reason(error);
    if (!canRetry) throw error;
  }
  const response = await request(file);
  // A browser caches the compiled code only of a response that it has fetched itself.
  return response.headers.get("content-type") === "application/wasm" ? WebAssembly.compileStreaming(response) : compile(response.body);
}

/** @param {string} file */
async function request(file) {
  const response = await fetch(ofRelease(file));
  if (!response.ok) throw new Error(`Cannot fetch ${response.url}: ${response.status} ${response.statusText}`);
  return response;
}

export const slidesModule = () => import(ofRelease("element/slides.js") + (failures ? `&${failures}` : "")).catch((error) => (failures++, Promise.reject(error)));

// The text of a file that comes with the element, such as a scenario.
export const text = (file) => fetchText(ofRelease(file));
