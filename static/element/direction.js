// Follows the numbered steps that a figure plays, and keeps a still picture of each. With reduced motion, and on paper, these
// pictures stand in a row below the figure.

const calm = matchMedia("(prefers-reduced-motion: reduce)");

// The width of a still picture, in pixels.
const WIDTH = 310;
// A figure takes a number beyond its steps for the last step.
const LAST_STEP = 1e6;

/**
 * @param {string} name
 * @param {Record<string, unknown>} properties
 */
const made = (name, properties) => Object.assign(document.createElement(name), properties);

/** @typedef {{ run: number, step: number, steps?: number, arrived: boolean, done: boolean }} Progress */

export class Director {
  /** @type {HTMLElement[]} */
  #stills = [];
  #row = made("ol", { className: "stills", ariaLabel: "The steps" });
  /** @type {AbortController | undefined} */
  #watching;
  /** @type {Progress | undefined} */
  #progress;
  /** @type {Promise<void> | undefined} */
  #skipping;
  /** @type {((isSeen: boolean) => void) | undefined} */
  #end;
  #isPrinting = false;
  #figure;
  #goTo;

  /**
   * @param {HTMLElement} figure
   * @param {(step: number) => void} goTo Stops the figure at a step.
   */
  constructor(figure, goTo) {
    this.#figure = figure;
    this.#goTo = goTo;
  }

  /**
   * Begins to follow steps that have just started.
   * @returns {Promise<boolean>} Whether the reader has seen them to the end, and has not taken over before.
   */
  async follow() {
    this.stop();
    const { signal } = (this.#watching = new AbortController());
    const ended = new Promise((end) => {
      this.#end = end;
      signal.addEventListener("abort", () => end(false));
      const look = (/** @type {Event} */ event) => {
        // On paper the figure shows its start, and the steps stand below it.
        if (this.#isPrinting) return;
        const progress = (this.#progress = /** @type {CustomEvent<Progress>} */ (event).detail);
        if (!progress.steps) return this.stop();
        if (progress.done) end(true);
      };
      this.#figure.addEventListener("quorum-change", look, { signal });
    });
    const keep = () => {
      if (!this.#isPrinting && this.#progress?.arrived && !this.#stills[this.#progress.step]) this.#keep(this.#progress.step);
    };
    this.#figure.shadowRoot?.addEventListener("drawn", keep, { capture: true, signal });
    await this.#drawn();
    if (calm.matches && !signal.aborted) await this.skip();
    return ended;
  }

  // Goes to the last step, by way of those that have no picture yet. Two such walks at once would keep each other's pictures.
  skip() {
    const walk = (this.#skipping ??= this.#walk());
    return walk.finally(() => {
      if (this.#skipping === walk) this.#skipping = undefined;
    });
  }

  // Jumps to the last step without waiting for a picture, because a hidden tab draws none.
  finish() {
    this.#goTo(LAST_STEP);
    this.#end?.(true);
  }

  async #walk() {
    const watching = this.#watching;
    const count = this.#progress?.steps ?? 0;
    for (let step = 0; step < count && watching === this.#watching; step++) {
      if (this.#stills[step] && step < count - 1) continue;
      // On a slow machine, Yew spreads one picture over several tasks.
      await new Promise((done) => {
        this.#figure.shadowRoot?.addEventListener("drawn", done, { capture: true, once: true });
        watching?.signal.addEventListener("abort", done);
        this.#goTo(step);
      });
      await this.#drawn();
      if (watching === this.#watching) this.#keep(step);
    }
    this.print(false);
  }

  stop() {
    this.#watching?.abort();
    this.#watching = this.#progress = this.#skipping = undefined;
    this.#stills = [];
    this.print(this.#isPrinting);
  }

  /**
   * Shows the row of pictures if it is needed. Otherwise it stays out of the page, where it would repeat every handle.
   * @param {boolean} isPrinting
   */
  print(isPrinting) {
    this.#isPrinting = isPrinting;
    this.#row.replaceChildren(...this.#stills.filter(Boolean));
    if (this.#stills.length > 0 && (isPrinting || calm.matches)) this.#figure.shadowRoot?.querySelector(".run")?.after(this.#row);
    else this.#row.remove();
    this.#figure.toggleAttribute("data-stills", this.#row.isConnected);
  }

  // A picture that has changed its size is drawn again in the next frame. A hidden page has no frames.
  async #drawn() {
    await Promise.race([new Promise(requestAnimationFrame), new Promise((done) => setTimeout(done, 100))]);
    await new Promise((done) => setTimeout(done));
  }

  /** @param {number} step */
  #keep(step) {
    const figure = this.#figure.shadowRoot?.querySelector(".run .figure");
    const parts = figure?.querySelector(".parts");
    if (!figure || !(parts instanceof HTMLElement) || parts.offsetWidth === 0) return;
    const { offsetWidth: width, offsetHeight: height } = parts;
    const picture = made("div", { className: "figure", inert: true, style: `width: ${width}px; height: ${height}px; zoom: ${WIDTH / width}` });
    picture.append(parts.cloneNode(true));
    const item = made("li", { value: step + 1 });
    item.append(picture, made("p", { textContent: `${step + 1}. ${figure.querySelector(".state p")?.textContent}` }));
    this.#stills[step] = item;
  }
}
