// The script that authors paste into their pages. It loads the element as a module, which is the smaller download.
// Browsers refuse a module from a disk, and without CORS also from another origin or in a sandboxed frame. The single file works there.
(() => {
  // A site may load this script as a module, and a module has no `currentScript`.
  const own = /** @type {HTMLScriptElement} */ (document.currentScript ?? document.querySelector('script[src*="quorum-scope.loader.js"]'));
  // The elements, and the blocks of `static/element/blocks.js`.
  const FIGURES = "quorum-scope, .language-quorumscope, .lang-quorumscope, .highlight-quorumscope, .quorumscope";

  /**
   * Runs a script from this script's folder, and calls `otherwise` if the element is still not defined.
   * @param {string} file
   * @param {string} type
   * @param {(address: string) => void} otherwise
   */
  function load(file, type, otherwise) {
    const src = new URL(file + new URL(own.src).search, own.src).href;
    // Each pasted figure brings its own copy of this script.
    if ([...document.scripts].some((script) => script.src === src && "quorumLoader" in script.dataset)) return;
    const script = Object.assign(document.createElement("script"), { src, type, nonce: own.nonce });
    script.dataset.quorumLoader = "";
    script.onload = script.onerror = () => customElements.get("quorum-scope") || otherwise(src);
    document.head.append(script);
  }

  /**
   * Says in the place of each figure why it cannot run. A style also reaches the figures that a site renders later,
   * and adds no node to a page that a framework owns.
   * @param {string} address
   */
  function explain(address) {
    const sentence = `This figure cannot run, because the browser cannot load ${address.split("?")[0]}. Check your connection and reload the page, or tell the page's author.`;
    console.error(`QuorumScope: ${sentence}\nThe file has to lie beside quorum-scope.loader.js. The command "cargo xtask build --quick" makes it, and needs npm for that.`);
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(`
      :is(${FIGURES}):not(:is(${FIGURES}) *)::before {
        content: ${JSON.stringify(sentence)};
        display: block; margin-block: 8px; padding: 8px 12px; border: 1px solid; border-radius: 6px;
        font: 14px/1.4 system-ui, sans-serif; white-space: normal; overflow-wrap: anywhere;
      }
      quorum-scope > [slot="fallback"] { display: none; }`);
    document.adoptedStyleSheets.push(sheet);
    // Another script of the page may still bring the element.
    customElements.whenDefined("quorum-scope").then(() => sheet.replaceSync(""));
  }

  if (customElements.get("quorum-scope")) return;
  const loadSingleFile = () => load("quorum-scope.single.js", "text/javascript", explain);
  if (own.src.startsWith("file:")) loadSingleFile();
  else load("quorum-scope.js", "module", loadSingleFile);
})();
