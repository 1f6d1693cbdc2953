// The reader's program and protocol in the browser's storage, with the earlier ones that a solution, a link or a fresh start has replaced.

const MAX_EARLIER = 10;

/** @typedef {{ current?: string, earlier: string[], protocol?: string }} Stored */

export class Drafts {
  /** Used where storage is full or forbidden. @type {Stored | undefined} */
  #unsaved;
  #key;
  #given;

  /**
   * @param {string} id
   * @param {string[]} given The chapter's own programs, with the first draft first.
   */
  constructor(id, given) {
    this.#key = `quorumscope.workshop:${location.pathname.replace(/\.html$/, "")}#${id}`;
    this.#given = given;
  }

  get isStored() {
    return !this.#unsaved;
  }

  get current() {
    return this.#read().current ?? this.#given[0];
  }

  /** Undefined until the reader has chosen a protocol. */
  get protocol() {
    return this.#read().protocol;
  }

  set protocol(protocol) {
    this.#write({ ...this.#read(), protocol });
  }

  get hasEarlier() {
    return this.#read().earlier.length > 0;
  }

  /**
   * Stores an edit. The first draft is not stored, so that a corrected chapter reaches the reader.
   * @param {string} source
   * @param {string} before The text that was edited. If the stored one differs, another tab or a link has come between, and it is kept.
   */
  save(source, before, earlier = this.#read().earlier) {
    const { current } = this;
    if (current !== before && current !== source && !this.#given.includes(current)) earlier = [current, ...earlier];
    earlier = [...new Set(earlier)].filter((draft) => draft !== source).slice(0, MAX_EARLIER);
    this.#write({ current: source === this.#given[0] ? undefined : source, earlier, protocol: this.protocol });
  }

  /** @param {Stored} state */
  #write(state) {
    try {
      localStorage.setItem(this.#key, JSON.stringify(state));
      this.#unsaved = undefined;
    } catch {
      this.#unsaved = state;
    }
  }

  /**
   * Stores another program, and keeps the present one.
   * @param {string} source
   */
  replace(source) {
    this.save(source, source);
  }

  /** Goes back to the program that was replaced last. The present one goes to the end of the row. */
  restore() {
    const { current } = this;
    const [previous = current, ...others] = this.#read().earlier;
    this.save(previous, current, this.#given.includes(current) ? others : [...others, current]);
  }

  /** @returns {Stored} */
  #read() {
    try {
      const { current, earlier, protocol } = this.#unsaved ?? JSON.parse(localStorage.getItem(this.#key) ?? "");
      return { current: current?.toString(), earlier: earlier.map(String), protocol: ["zab", "raft"].find((name) => name === protocol) };
    } catch {
      return { earlier: [] };
    }
  }
}
