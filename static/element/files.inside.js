// The other files where they travel with the script: in quorum-scope.single.js, for pages that cannot
// load modules, and in the npm package. The build uses this file in place of files.js, and writes inside.js.

import { SCENARIOS } from "./built.js";
import { compile } from "./compile.js";
import { startGuarded } from "./guard.js";

export { SCENARIOS };

const inside = () => import("./inside.js");

// The laboratory and other pages lie beside the script, if its address is known.
const own = globalThis.document?.currentScript?.src;
export const here = (file) => new URL(file, own || document.baseURI).href;

export const IS_DIVIDED = false;

export async function instantiate() {
  const { module, wasm } = await inside();
  await startGuarded(module, await compile(decoded(wasm)));
  return module;
}

export const slidesModule = () => import("./slides.js");

// The text of a file that comes with the element, such as a scenario.
export const text = async (file) => (await inside()).files[file];

function decoded(packed) {
  const letters = atob(packed);
  const bytes = new Uint8Array(letters.length);
  for (let place = 0; place < bytes.length; place++) bytes[place] = letters.charCodeAt(place);
  return new Blob([bytes]).stream();
}
