// Where the other files are, and how the WebAssembly gets into the page. All elements of a page share one
// module, which is fetched when the first of them needs it.

import { fetchText } from "./decode.js";

export const here = (file) => new URL(file, import.meta.url).href;

let loading;
// How often it was not enough to load the module once. A browser remembers a script that did not load, by
// its address.
let again = 0;

export function load() {
  loading ??= (async () => {
    const module = await import(here(`quorumscope-web.js${again ? `?${again}` : ""}`));
    await module.default({ module_or_path: here("quorumscope-web_bg.wasm") });
    return module;
  })();
  const latest = loading;
  // A connection that was down may be back when the next element asks.
  latest.catch(() => forget(latest));
  return latest;
}

function forget(module) {
  if (loading !== module) return;
  loading = undefined;
  again++;
}

// Fetches what a figure did not need to run, if the module was built in two parts. Calls `tell` whenever
// that has to be tried again. Resolves with false when a call needed it while it could not be fetched: then
// the module is broken, and has to be loaded anew.
export async function rest(tell) {
  const latest = loading;
  const isWhole = (await (await latest).join?.(tell)) ?? true;
  if (!isWhole) forget(latest);
  return isWhole;
}

// The text of a file that comes with the element, such as a scenario.
export const text = (file) => fetchText(here(file));
