// Undoes what word processors and copying do to the head of a block. The core does the same for scripts.

const QUOTES = '"“”„«»';
// A text in straight quotes, in curly quotes that may nest once, or between any two quotes.
const QUOTED = String.raw`"(?:[^"\\]|\\.)*"|“(?:[^“”\\]|\\.|“[^“”]*”)*”|[${QUOTES}](?:[^\\]|\\.)*?[${QUOTES}]`;
// Quoted texts, paths and unquoted prose are the author's data, so their characters stay.
const DATA = new RegExp(String.raw`(${QUOTED}|(?<=\s)/\S*|^(?:caption|ask|task)[\s:=][^${QUOTES}]*$)`);
// The words that may follow a text show which quote ends it.
const LEADING_TEXT = new RegExp(String.raw`^(?:${QUOTED})(?=\s*(?:$|#|if\s|after\s|(?:right|wrong)(?:\s|$)))|^(?:${QUOTED})`);
// A character by its number, as in a script, or any character after a backslash.
const ESCAPE = /\\(?:u\{((?:10|[\da-fA-F])?[\da-fA-F]{1,4})\}|(.))/g;

/**
 * Removes invisible characters, and makes special spaces and hyphens plain.
 * @param {string} line
 */
export function normalize(line) {
  /** @param {string} text */
  const plain = (text) => text.replace(/\p{Default_Ignorable_Code_Point}/gu, "").replace(/\p{Zs}/gu, " ").replace(/[\u2010\u2011]/g, "-");
  return line.split(DATA).map((piece, index) => (index % 2 ? piece : plain(piece))).join("");
}

/**
 * Splits a value into its leading quoted text and the rest. A value without quotes is all text.
 * @param {string} value
 * @returns {[string, string]}
 */
export function quoted(value) {
  const [text] = LEADING_TEXT.exec(value) ?? [];
  return text ? [text.slice(1, -1).replace(ESCAPE, (_, code, letter) => letter ?? String.fromCodePoint(parseInt(code, 16))), value.slice(text.length).trimStart()] : [value, ""];
}
