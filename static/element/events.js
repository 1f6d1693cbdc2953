// The short names of the element's events.

/**
 * Repeats `quorum-ready` as `ready`, and so on. The copies do not bubble, because forms and error reporters
 * listen for `change` and `error`.
 * @param {HTMLElement} element
 */
export function aliasEvents(element) {
  for (const type of ["ready", "change", "violation", "error"]) {
    element.addEventListener(`quorum-${type}`, (event) => {
      const detail = /** @type {CustomEvent} */ (event).detail ?? {};
      element.dispatchEvent(new CustomEvent(type, { detail }));
    });
  }
}
