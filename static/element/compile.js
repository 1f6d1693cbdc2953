// Inflates and compiles a WebAssembly module while its bytes arrive.

// The first byte of a gzip file. A module begins with a zero.
const GZIP = 0x1f;

/**
 * Takes a module with or without gzip. If a host sends a .gz file with `Content-Encoding: gzip`, the browser has inflated it
 * already. Scripts cannot read that header from another origin, so the first byte decides.
 * @param {ReadableStream<Uint8Array<ArrayBuffer>>} stream
 * @returns {Promise<WebAssembly.Module>}
 */
export async function compile(stream) {
  const [probe, whole] = stream.tee();
  const reader = probe.getReader();
  let chunk;
  do chunk = await reader.read();
  while (chunk.value?.length === 0);
  reader.cancel();
  const bytes = chunk.value?.[0] === GZIP ? whole.pipeThrough(new DecompressionStream("gzip")) : whole;
  return WebAssembly.compileStreaming(new Response(bytes, { headers: { "content-type": "application/wasm" } }));
}
