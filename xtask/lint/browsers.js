// Checks that the oldest browsers of the README know the names in these CSS files, by MDN's compatibility data.
// It does not check the syntax of values, such as the alternative text in `content`.
// Usage: node browsers.js FILE…

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import process from "node:process";
import postcss from "postcss";

/** @typedef {{ version_added: string | false, prefix?: string, flags?: unknown, version_removed?: string }} Support */
/** @typedef {{ __compat?: { support: Record<string, Support | Support[]> } } & Record<string, any>} Feature */

/** @type {Record<string, Record<string, Feature>>} */
const css = createRequire(import.meta.url)("@mdn/browser-compat-data").css;
const [, chrome, firefox, safari] = /Edge ([\d.]+), Firefox ([\d.]+) or Safari (\d+\.\d+)/.exec(readFileSync("README.md", "utf8")) ?? [];
const OLDEST = Object.entries({ chrome, firefox, safari });

// The build rewrites `light-dark()`. Only Chrome keeps a printed heading with its text, and no other rule would do that.
const EXEMPT = ["light-dark", "break-after", "break-before"];

/**
 * @param {Feature | undefined} feature
 * @param {import("postcss").Node} node
 * @param {string[]} [siblings] The properties of the same rule, among which a prefixed one may stand in.
 */
function check(feature, node, siblings = []) {
  for (const [browser, oldest] of OLDEST) {
    const supports = [feature?.__compat?.support[browser] ?? { version_added: "1" }].flat();
    const has = (/** @type {Support} */ { version_added: added, prefix, flags }) =>
      !flags && (!prefix || siblings.some((name) => name.startsWith(prefix))) && parseFloat(String(added).replace("≤", "")) <= parseFloat(oldest);
    if (supports.some(has)) continue;
    process.stderr.write(`${node.source?.input.file}:${node.source?.start?.line}: ${browser} ${oldest} lacks a part of this line\n`);
    process.exitCode = 1;
  }
}

/** @param {string} text */
const words = (text) => (text.match(/(?<![\w-])[a-z][a-z-]+/g) ?? []).filter((word) => !EXEMPT.includes(word));

for (const file of process.argv.slice(2)) {
  const sheet = postcss.parse(readFileSync(file, "utf8"), { from: file });
  sheet.walkDecls((declaration) => {
    if (EXEMPT.includes(declaration.prop)) return;
    const property = css.properties[declaration.prop];
    const siblings = (declaration.parent?.nodes ?? []).flatMap((node) => (node.type === "decl" && node.prop.endsWith(declaration.prop) ? [node.prop] : []));
    check(property, declaration, siblings);
    for (const word of words(declaration.value)) {
      const isCall = declaration.value.includes(`${word}(`);
      check(isCall ? (css.types[word] ?? css.types.color[word]) : property?.[word], declaration, siblings);
    }
  });
  sheet.walkRules((rule) => {
    for (const [, name] of rule.selector.matchAll(/:([a-z][a-z-]+)/g)) check(css.selectors[name], rule);
  });
  sheet.walkAtRules((rule) => {
    const feature = css["at-rules"][rule.name];
    for (const part of [feature, ...words(rule.params).map((word) => feature?.[word])]) check(part, rule);
  });
}
