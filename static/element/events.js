// The short names of the element's events.

/**
 * Repeats `quorum-ready` as `ready`, and so on. The copies do not bubble, because forms and error reporters
 * listen for `change` and `error`.
 * @param {HTMLElement} element
 */
export function aliasEvents(element) {
  for (const type of ["ready", "change", "violation", "error"]) {
    // The element's own method would take this listener for one of the page, and fetch the full module.
    EventTarget.prototype.addEventListener.call(element, `quorum-${type}`, (/** @type {Event} */ event) => {
      const detail = /** @type {CustomEvent} */ (event).detail ?? {};
      element.dispatchEvent(new CustomEvent(type, { detail }));
    });
  }
}
