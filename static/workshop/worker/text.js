// Values and paths as short texts.

/**
 * Leaves out what tells no two znodes apart: the zeros within a session's id and before a sequence number, and all but
 * the first group of a random UUID.
 * @param {string} path
 */
export const shortPath = (path) =>
  path
    .replace(/0{6}\d{4}$/, (number) => number.replace(/^0+(?=\d\d)/, "…"))
    .replace(/(?<=0x[\da-f]{1,2}?)0{4,}/g, "…")
    .replace(/(?<=[\da-f]{8})(-[\da-f]{4}){3}-[\da-f]{12}/g, "…");

/**
 * A value as a short text, whatever a program has made of it.
 * @param {unknown} value
 */
export function describe(value, length = 120) {
  let text;
  try {
    text = value instanceof Error ? `${value.name}: ${value.message}` : value instanceof Promise ? "a promise" : (JSON.stringify(value) ?? String(value));
  } catch {
    text = `a ${typeof value === "object" ? "value" : typeof value}`;
  }
  return text.length > length ? `${text.slice(0, length - 1)}…` : text;
}

/**
 * A znode as a sentence names it. A sequence number tells it from the others without its parent's path.
 * @param {string} path
 */
export const znodeName = (path) => clip(shortPath(/\d{10}$/.test(path) ? path.slice(path.lastIndexOf("/") + 1) : path));

/** @param {string} text */
const clip = (text, letters = [...text]) => (letters.length > 64 ? `${letters.slice(0, 40).join("")}…${letters.slice(-12).join("")}` : text);

/** @param {string} data JSON is easier to read without a second layer of quotation marks. */
export const quoted = (data) => (/^[[{]/.test(data) ? clip(data) : `"${clip(data)}"`);

/** @param {string[]} names */
export const listOf = (names) => `[${names.slice(0, 6).map(znodeName).join(", ")}${names.length > 6 ? `, and ${names.length - 6} more` : ""}]`;
