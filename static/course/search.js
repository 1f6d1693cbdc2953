// The search on the first page and in the manual. Its index is a script, which is loaded when the reader first uses the field.

// The query of this script's address, which names the release.
const RELEASE_QUERY = new URL(/** @type {HTMLScriptElement} */ (document.currentScript).src).search;

/** @typedef {{ anchor: string, heading: string, text: string }} Section */
/** @typedef {{ page: string, title: string, about: string, sections: Section[] }} Chapter */
/** @typedef {{ name: string, also: string[], text: string }} Word */
/** @typedef {{ chapters: Chapter[], glossary: Word[] }} Index */

// A classic script shares its top-level names with all other scripts of the page.
(() => {
  const MAX_CHAPTERS = 8;
  const MAX_WORDS = 2;
  const MAX_TERMS = 8;
  // How many letters of a section are quoted before the first match, and in all.
  const LEAD = 50;
  const QUOTE = 190;

  const field = /** @type {HTMLInputElement} */ (document.querySelector(".search input"));
  const { unit = "chapters", within = "the chapters or the glossary" } = field.dataset;
  const results = /** @type {HTMLElement} */ (document.querySelector(".results"));
  /** @type {Index | undefined} */
  let index;
  /** @type {HTMLScriptElement | undefined} */
  let loader;

  /**
   * A pattern that finds the beginning of a word, in the singular or the plural. "Failover", "fail-over" and
   * "fail over" are one word to it.
   * @param {string} term
   */
  function patternOf(term) {
    // A short word such as CAP must match whole, or it would find "capacity".
    if (term.length < 4) return new RegExp(`(?<![\\p{L}\\p{N}])${term}s?(?![\\p{L}\\p{N}])`, "giu");
    const stem = term.replace(/(?<=...)(ies|es|s|e|y)$/i, "");
    // With gaps, a short word would match across two others: "atom" in "a tombstone".
    const gap = stem.length > 6 ? "[- ]?" : "";
    return new RegExp(`(?<![\\p{L}\\p{N}])${[...stem].join(gap)}[\\p{L}\\p{N}]*`, "giu");
  }

  /**
   * One pattern for the whole query if a chapter has it as a phrase, or else one for each word.
   * @param {string} query
   * @param {Chapter[]} chapters
   */
  function patternsOf(query, chapters) {
    const terms = query.replace(/['’]s\b/gi, "").match(/[\p{L}\p{N}]+/gu)?.slice(0, MAX_TERMS) ?? [];
    const phrase = patternOf(terms.join(""));
    const hasPhrase = (/** @type {Section} */ { heading, text }) => `${heading}. ${text}`.search(phrase) >= 0;
    return terms.length > 1 && chapters.some(({ sections }) => sections.some(hasPhrase)) ? [phrase] : terms.map(patternOf);
  }

  /**
   * How well some texts match all patterns; 0 if a pattern is in none of them.
   * @param {RegExp[]} patterns
   * @param {[string, number][]} texts Each with the weight of a match in it.
   */
  function score(patterns, texts) {
    const scores = patterns.map((pattern) => texts.reduce((sum, [text, weight]) => sum + weight * Math.sqrt(text.match(pattern)?.length ?? 0), 0));
    return scores.includes(0) ? 0 : scores.reduce((sum, own) => sum + own, 0);
  }

  /**
   * @template T
   * @param {T[]} items
   * @param {(item: T) => number} scoreOf
   */
  function ranked(items, scoreOf) {
    const scored = items.map((item) => ({ item, points: scoreOf(item) })).filter(({ points }) => points > 0);
    return scored.sort((one, other) => other.points - one.points).map(({ item }) => item);
  }

  /**
   * @param {string} name
   * @param {(Node | string)[]} children
   */
  function element(name, ...children) {
    const made = document.createElement(name);
    made.append(...children);
    return made;
  }

  /**
   * The part of a text around its first match, with all matches marked.
   * @param {string} text
   * @param {RegExp[]} patterns
   */
  function quote(text, patterns) {
    const any = new RegExp(`(${patterns.map(({ source }) => source).join("|")})`, "iu");
    const start = text.lastIndexOf(" ", text.search(any) - LEAD) + 1;
    const end = text.indexOf(" ", start + QUOTE);
    const part = `${start > 0 ? "… " : ""}${end < 0 ? text.slice(start) : `${text.slice(start, end)} …`}`;
    return element("p", ...part.split(any).map((piece, place) => (place % 2 === 1 ? element("mark", piece) : piece)));
  }

  /**
   * A chapter, with a link to the section that matches best.
   * @param {Chapter} chapter
   * @param {RegExp[]} patterns
   */
  function chapterResult({ page, title, sections }, patterns) {
    const partly = (/** @type {Section} */ { heading, text }) => patterns.reduce((sum, pattern) => sum + score([pattern], [[heading, 4], [text, 1]]), 0);
    const isAboutIt = score(patterns, [[title, 1]]) > 0;
    const { anchor, heading, text } = (isAboutIt ? undefined : ranked(sections, partly)[0]) ?? sections[0];
    const link = Object.assign(element("a", title), { href: anchor ? `${page}#${anchor}` : page });
    return element("li", link, " ", element("small", heading), quote(text, patterns));
  }

  function show() {
    const patterns = patternsOf(field.value, index?.chapters ?? []);
    if (!index || patterns.length === 0) return results.replaceChildren();
    const words = ranked(index.glossary, ({ name, also }) => score(patterns, [[name, 20 / name.length], [also.join(" "), 1]]));
    const chapters = ranked(index.chapters, ({ title, about, sections }) =>
      score(patterns, [[title, 8], [about, 4], [sections.map(({ heading }) => heading).join(" "), 4], [sections.map(({ text }) => text).join(" "), 1]]),
    );
    const items = [
      ...words.slice(0, MAX_WORDS).map(({ name, text }) => element("li", element("b", name), " ", element("small", "Glossary"), element("p", text))),
      ...chapters.slice(0, MAX_CHAPTERS).map((chapter) => chapterResult(chapter, patterns)),
    ];
    const notes = [];
    if (items.length === 0) notes.push(`Nothing in ${within} matches “${field.value.trim()}”.`);
    if (chapters.length > MAX_CHAPTERS) notes.push(`These are the best ${MAX_CHAPTERS} of ${chapters.length} ${unit}. Add a word to narrow the search.`);
    results.replaceChildren(element("ul", ...items), ...notes.map((note) => element("p", note)));
  }

  function load() {
    if (loader) return;
    loader = Object.assign(document.createElement("script"), { src: `search-index.js${RELEASE_QUERY}` });
    loader.addEventListener("error", () => {
      loader = undefined;
      results.replaceChildren(element("p", "The search index could not be loaded. Type to try again."));
    });
    document.head.append(loader);
  }

  document.addEventListener("quorum-search-index", (event) => {
    index = /** @type {CustomEvent<Index>} */ (event).detail;
    show();
  });
  field.addEventListener("focus", load);
  field.addEventListener("input", () => {
    load();
    show();
  });
  field.addEventListener("keydown", ({ key }) => {
    if (key === "Enter") results.querySelector("a")?.click();
  });
  // The results stand where a route's list opens.
  addEventListener("hashchange", () => {
    field.value = "";
    show();
  });
  // A browser may restore the field when the reader comes back.
  addEventListener("pageshow", () => field.value && load());
})();
