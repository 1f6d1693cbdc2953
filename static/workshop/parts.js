// Loads the workshop's large files when they are needed. They are classic scripts, because a page on a disk can load nothing else.

const ownAddress = /** @type {HTMLScriptElement} */ (document.currentScript).src;

/** @param {string} file Its path from the workshop's folder. It gets this script's query, which names the release. */
export const addressOf = (file) => new URL(file + new URL(ownAddress).search, ownAddress).href;

/** @type {Map<string, Promise<unknown>>} */
const parts = new Map();

/**
 * A part hands over its content in an event on its own element, so that the page gets no global name.
 * @param {string} file
 * @returns {Promise<unknown>}
 */
export function loadPart(file) {
  const loading =
    parts.get(file) ??
    new Promise((resolve, reject) => {
      const script = Object.assign(document.createElement("script"), { src: addressOf(file) });
      script.addEventListener("part", (event) => resolve(/** @type {CustomEvent} */ (event).detail));
      script.onload = () => resolve(undefined);
      script.onerror = () => {
        parts.delete(file);
        reject(new Error(`${script.src} cannot be loaded`));
      };
      document.head.append(script);
    });
  parts.set(file, loading);
  return loading;
}
