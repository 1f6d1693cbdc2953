// Some slide shows act on `keyup` or `keypress` instead of `keydown`.

/**
 * Stops the later events of every key whose `keydown` was stopped inside `root`.
 * @param {EventTarget} root
 */
export function containKeys(root) {
  const stopped = new Set();
  /** @param {Event} event */
  const code = (event) => /** @type {KeyboardEvent} */ (event).code;
  root.addEventListener("keydown", (event) => stopped.add(code(event)), true);
  root.addEventListener("keydown", (event) => stopped.delete(code(event)));
  for (const type of ["keypress", "keyup"]) {
    root.addEventListener(type, (event) => stopped.has(code(event)) && event.stopPropagation());
  }
}
