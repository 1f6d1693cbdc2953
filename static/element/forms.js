// Makes up for what browsers do wrong with our forms and fields.

/**
 * Submits a form at a click on its button, or at Enter if it has no button. A sandbox without `allow-forms` gets no
 * `submit` event from the browser. Our forms never leave the page, so we send that event ourselves.
 * @param {EventTarget} root
 * @param {string} selector The forms below `root` that are ours.
 */
export function submitForms(root, selector) {
  /** @type {(event: Event, form: HTMLFormElement | null | undefined) => void} */
  const submit = (event, form) => {
    if (event.defaultPrevented || !form?.matches(selector)) return;
    event.preventDefault();
    if (form.reportValidity()) form.dispatchEvent(new SubmitEvent("submit", { bubbles: true, cancelable: true }));
  };
  root.addEventListener("click", (event) => {
    const button = event.target instanceof Element ? event.target.closest("button") : null;
    if (button?.type === "submit") submit(event, button.form);
  });
  // No `keypress` follows an Enter that a completion or an input method has used.
  root.addEventListener("keypress", (event) => {
    const { key, target } = /** @type {KeyboardEvent} */ (event);
    if (key !== "Enter" || !(target instanceof HTMLInputElement)) return;
    // In a form with a button, the browser turns Enter into a click.
    if (!target.form?.querySelector("button:not([type=button])")) submit(event, target.form);
  });
}

// `web/src/input/lines.rs` has the same list.
const LINE_BREAK = /[\n\r\v\x85\u2028\u2029]/;

/**
 * A browser joins the lines of a text that is pasted or dropped into a one-line field, and does not say so. A field for
 * commands or data refuses such a text. A field for prose, which has a spelling check, takes it with a remark.
 * @param {EventTarget} root
 */
export function guardLineBreaks(root) {
  /** @type {(event: Event, data: DataTransfer | null) => void} */
  const guard = (event, data) => {
    const field = event.target;
    if (event.defaultPrevented || !(field instanceof HTMLInputElement) || field.type !== "text") return;
    if (!LINE_BREAK.test(data?.getData("text/plain").trim() ?? "")) return;
    const isProse = field.getAttribute("spellcheck") !== "false";
    if (!isProse) event.preventDefault();
    field.setCustomValidity(`This field takes one line, so ${isProse ? "the lines were joined" : "the text with several lines was not inserted"}.`);
    // A change of the field's text would close the message.
    setTimeout(() => field.reportValidity());
    for (const next of ["keydown", "pointerdown", "blur"]) field.addEventListener(next, () => field.setCustomValidity(""), { once: true });
  };
  root.addEventListener("paste", (event) => guard(event, /** @type {ClipboardEvent} */ (event).clipboardData));
  root.addEventListener("drop", (event) => guard(event, /** @type {DragEvent} */ (event).dataTransfer));
}
