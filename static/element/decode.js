// Reads text files in the encodings that editors save, by the rules of `cli/src/source/decode.rs`.

// How many bytes at the start of a file decide whether it is UTF-16 without a byte-order mark.
const SAMPLE_BYTES = 4096;

/**
 * Recognises an encoding by its byte-order mark, or UTF-16 by the zero bytes of its ASCII characters.
 * @param {Uint8Array} bytes
 */
function detect(bytes) {
  if (bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf) return "UTF-8";
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "UTF-16LE";
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return "UTF-16BE";
  const sample = bytes.subarray(0, SAMPLE_BYTES);
  const oddMinusEven = sample.reduce((sum, byte, index) => (byte ? sum : sum + (index % 2 ? 1 : -1)), 0);
  if (Math.abs(oddMinusEven) > sample.length / 8) return oddMinusEven > 0 ? "UTF-16LE" : "UTF-16BE";
  return undefined;
}

/**
 * Returns undefined for a file that is damaged or binary.
 * @param {Uint8Array} bytes
 */
function decode(bytes) {
  const encoding = detect(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return encoding || bytes.includes(0) ? undefined : new TextDecoder("windows-1252").decode(bytes);
  }
}

/**
 * The text of a file, with line feeds. Returns undefined for a file that is damaged or binary.
 * @param {Uint8Array} bytes
 */
export function decodeText(bytes) {
  const text = decode(bytes);
  if (text === undefined || text.startsWith("\0")) return undefined;
  // In a file that has line feeds, a lone carriage return may be data.
  return text.replace(text.includes("\n") ? /\r+\n/g : /\r/g, "\n");
}

/**
 * Fetches a text file. The host's `charset` is ignored, because most hosts send the same one for every file.
 * @param {string} url
 */
export async function fetchText(url) {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url}: ${response.status} ${response.statusText}`);
  const text = decodeText(new Uint8Array(await response.arrayBuffer()));
  if (text === undefined) throw new Error(`${url} is damaged or not plain text. Save it as UTF-8.`);
  return text;
}
