// The second click of a double click never acts on something new. The first click may have moved another row under the
// pointer, opened a menu there, or changed what its own button does.

// The parts of a page that are ours. An author's own controls are left alone.
const OURS = "quorum-scope, quorum-question, quorum-workshop, [data-quorum], [data-quorum-form], [data-quorum-page]";
// The usual limits of a double click, in milliseconds and pixels.
const DOUBLE_CLICK_MS = 500;
const DOUBLE_CLICK_DISTANCE = 4;

/**
 * @typedef {object} Press
 * @property {Element} target
 * @property {boolean} isOurs
 * @property {string | undefined} repeats What the control does, if its `data-repeats` lets it be pressed quickly in a row.
 */

/** @param {Event} event @returns {Press} */
function pressOf(event) {
  const path = event.composedPath().filter((node) => node instanceof Element);
  const repeats = path.find((node) => node.hasAttribute("data-repeats"))?.getAttribute("data-repeats") ?? undefined;
  return { target: path[0], isOurs: path.some((node) => node.matches(OURS)), repeats };
}

/**
 * Whether an event belongs to a second click. Browsers count clicks in `detail`, but not yet when the pointer goes down.
 * @param {MouseEvent} event
 * @param {MouseEvent | undefined} lastClick
 */
function isSecond(event, lastClick) {
  if (event.type !== "pointerdown" || !lastClick) return event.detail > 1;
  const distance = Math.hypot(event.x - lastClick.x, event.y - lastClick.y);
  return event.timeStamp - lastClick.timeStamp < DOUBLE_CLICK_MS && distance <= DOUBLE_CLICK_DISTANCE;
}

export function guardDoubleClicks() {
  /** @type {Press | undefined} */
  let first;
  /** @type {MouseEvent | undefined} */
  let lastClick;
  /** @param {MouseEvent} event */
  const guard = (event) => {
    const press = pressOf(event);
    const isClick = event.type === "click";
    // A click by a key or by a program has the count 0.
    if (isClick && event.detail === 1) first = press;
    if (isClick && event.detail > 0) lastClick = event;
    if (!isSecond(event, lastClick) || !(press.isOurs || first?.isOurs)) return;
    if (press.repeats !== undefined && press.repeats === first?.repeats) return;
    // A second press on the same text selects a word. On something new, it would move the focus or a slider.
    if (!isClick && press.target === first?.target) return;
    event.stopImmediatePropagation();
    if (event.type !== "pointerdown") event.preventDefault();
  };
  for (const type of /** @type {const} */ (["pointerdown", "mousedown", "click"])) addEventListener(type, guard, true);
}
