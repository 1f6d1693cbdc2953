// Where the other files are, and how the WebAssembly gets into the page.

import { BASE, FULL_MODULE, PLAIN_MODULE } from "./built.js";
import { fetchText } from "./decode.js";

export const here = (file) => new URL(BASE + file, import.meta.url).href;

export const HAS_PLAIN_MODULE = PLAIN_MODULE !== FULL_MODULE;

// A browser remembers a failed import by its address, so each retry needs a new one.
let failures = 0;

export async function instantiate(isFull) {
  const name = isFull ? FULL_MODULE : PLAIN_MODULE;
  try {
    const [module, wasm] = await Promise.all([import(here(`${name}.js${failures ? `?${failures}` : ""}`)), fetch(here(`${name}_bg.wasm`))]);
    if (!wasm.ok) throw new Error(`Cannot fetch ${wasm.url}: ${wasm.status} ${wasm.statusText}`);
    await module.default({ module_or_path: wasm });
    return module;
  } catch (error) {
    failures++;
    throw error;
  }
}

// The text of a file that comes with the element, such as a scenario.
export const text = (file) => fetchText(here(file));
