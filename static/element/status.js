// The line at the foot of a figure that says that it is loading, or why it is not.

/** @type {Set<() => void>} */
const retries = new Set();

// The figures of a page share their files, so they all try again together.
const retryAll = () => [...retries].forEach((retry) => retry());
addEventListener("online", retryAll);

export class Status {
  node = Object.assign(document.createElement("div"), { className: "download" });
  #retry = () => {};

  /** @param {string} next What the figure will do once it runs. */
  loading(next = "") {
    this.#show("loading", "status", `Loading the servers… ${next}`.trim());
  }

  /**
   * @param {string} sentence
   * @param {() => void} [retry]
   */
  failed(sentence, retry) {
    const line = this.#show("failed", "alert", sentence);
    if (!retry) return;
    retries.add((this.#retry = retry));
    line.append(" ", Object.assign(document.createElement("button"), { type: "button", textContent: "Try again", onclick: retryAll }));
  }

  clear() {
    retries.delete(this.#retry);
    this.node.replaceChildren();
  }

  /**
   * @param {string} className
   * @param {string} role
   * @param {string} textContent
   */
  #show(className, role, textContent) {
    // A screen reader announces only the changes of a status that stays in the page.
    if (this.node.firstElementChild?.className !== className) this.clear();
    retries.delete(this.#retry);
    const line = this.node.firstElementChild ?? document.createElement("p");
    Object.assign(line, { className, role, textContent });
    if (!line.parentNode) this.node.append(line);
    return line;
  }
}
