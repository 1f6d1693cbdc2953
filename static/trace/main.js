// Starts the module of trace.html, and hands it the files and keys that reach the document.

import { guardDoubleClicks } from "../element/clicks.js";
import { compile } from "../element/compile.js";
import { panic, panicMessage, startGuarded } from "../element/guard.js";
import { watchTranslation } from "../element/translation.js";

/** @typedef {[path: string, file: File]} Found */
/** @typedef {{ open(paths: string[], files: File[]): void, fail(): void }} Page */

/** @param {string} base64 */
function decode(base64) {
  const letters = atob(base64);
  return new Uint8Array(letters.length).map((_, index) => letters.charCodeAt(index));
}

/**
 * The files at or below an entry of a dropped folder.
 * @param {FileSystemEntry} entry
 * @returns {Promise<Found[]>}
 */
async function walk(entry) {
  if (entry.isFile) {
    const file = await new Promise((resolve, reject) => /** @type {FileSystemFileEntry} */ (entry).file(resolve, reject));
    return [[entry.fullPath.slice(1), file]];
  }
  const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
  const found = [];
  // A browser lists a folder in batches.
  for (;;) {
    /** @type {FileSystemEntry[]} */
    const batch = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    if (batch.length === 0) return found.flat();
    found.push(...(await Promise.all(batch.map(walk))));
  }
}

/**
 * @param {DataTransferItem} item
 * @returns {Promise<Found[]>}
 */
async function dropped(item) {
  const [entry, file] = [item.webkitGetAsEntry(), item.getAsFile()];
  if (entry?.isDirectory) return walk(entry);
  return file ? [[file.name, file]] : [];
}

/**
 * @param {Parameters<typeof startGuarded>[0] & { TracePage: new (root: Element, samples: File[]) => Page }} bindings
 * @param {string} module The module, in gzip and Base64.
 * @param {[title: string, packed: string][]} samples
 */
export async function start(bindings, module, samples) {
  await startGuarded(bindings, await compile(new Blob([decode(module)]).stream()));
  const root = /** @type {HTMLElement} */ (document.getElementById("page"));
  watchTranslation(root);
  guardDoubleClicks();
  panic.addEventListener("abort", () => {
    const drawn = document.createElement("div");
    drawn.append(...root.childNodes);
    root.append(panicMessage(drawn, "Reload the page, and open your trace again.", { Reload: () => location.reload() }), drawn);
    scrollTo(0, 0);
  });
  const page = new bindings.TracePage(root, samples.map(([title, packed]) => new File([decode(packed)], title)));
  const open = (/** @type {Found[]} */ found) => page.open(found.map(([path]) => path), found.map(([, file]) => file));

  addEventListener("change", ({ target }) => {
    if (!(target instanceof HTMLInputElement) || !target.files) return;
    open([...target.files].map((file) => [file.webkitRelativePath || file.name, file]));
    // The same file can then be chosen again, after the next test run.
    target.value = "";
  });
  addEventListener("dragover", (event) => {
    if (!event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault();
    root.classList.add("dropping");
  });
  addEventListener("dragleave", () => root.classList.remove("dropping"));
  addEventListener("drop", (event) => {
    if (!event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault();
    root.classList.remove("dropping");
    Promise.all([...event.dataTransfer.items].map(dropped)).then((found) => open(found.flat()), () => page.fail());
  });
  addEventListener("keydown", (event) => {
    const isTyping = event.target instanceof HTMLInputElement && event.target.type !== "file";
    const button = root.querySelector(`[aria-keyshortcuts="${CSS.escape(event.key)}"]`);
    if (isTyping || event.altKey || event.ctrlKey || event.metaKey || !(button instanceof HTMLElement)) return;
    event.preventDefault();
    button.click();
  });
}
