// What a figure shows before its servers run, and where they cannot: the ring as a still picture.

const SVG = "http://www.w3.org/2000/svg";

function drawn(name, attributes, text = "") {
  const node = document.createElementNS(SVG, name);
  for (const [key, value] of Object.entries(attributes)) node.setAttribute(key, value);
  node.textContent = text;
  return node;
}

// A ring of so many servers, S1 at the top.
function ring(servers) {
  const at = (place) => {
    const angle = (2 * Math.PI * place) / servers;
    return [(200 + 92 * Math.sin(angle)).toFixed(1), (130 - 92 * Math.cos(angle)).toFixed(1)];
  };
  const places = Array.from({ length: servers }, (_, place) => at(place));
  const links = places.flatMap(([x1, y1], place) => places.slice(place + 1).map(([x2, y2]) => drawn("line", { x1, y1, x2, y2 })));
  const discs = places.flatMap(([x, y], place) => [drawn("circle", { cx: x, cy: y, r: 21 }), drawn("text", { x, y }, `S${place + 1}`)]);
  const picture = drawn("svg", { viewBox: "0 0 400 260", "aria-hidden": "true" });
  picture.append(...links, ...discs);
  return picture;
}

// The still picture.
export function still(servers) {
  const picture = document.createElement("div");
  picture.className = "still";
  picture.append(ring(Math.min(Math.max(Math.trunc(servers) || 5, 1), 9)));
  return picture;
}

// How far from its name a click still means a server, in heights of that name.
const REACH = 5;

// The server that a click on a still picture means, if any. A picture has only names to go by.
export function serverAt({ target, clientX, clientY }) {
  const names = [...(target.closest("svg")?.querySelectorAll("text") ?? [])].flatMap((text) => {
    const [name] = /^S\d/.exec(text.textContent) ?? [];
    const { x, y, width, height } = text.getBoundingClientRect();
    const distance = Math.hypot(x + width / 2 - clientX, y + height / 2 - clientY);
    return name && distance < REACH * height ? [{ name, distance }] : [];
  });
  return names.sort((one, other) => one.distance - other.distance)[0]?.name;
}

// Why the element cannot start: a sentence for the reader, the cure for the page's author, and whether a retry may help.
export function reason(error) {
  const text = String(error?.message ?? error);
  if (error?.isOutdated) return ["QuorumScope has been updated on this site. Reload the page.", "If this stays, copy the whole built folder again."];
  if (typeof WebAssembly !== "object") {
    return ["This figure needs WebAssembly, which this browser does not have or has switched off.", "Try a current browser, or one without its strictest security mode."];
  }
  if (/content security policy|unsafe-eval|blocked by CSP/i.test(text)) {
    return [
      "This figure cannot run here: the page does not allow WebAssembly.",
      "Add 'wasm-unsafe-eval' to the script-src of the page's Content-Security-Policy.",
    ];
  }
  if (/import|fetch|load|network|40\d|50\d/i.test(text)) {
    return [
      "This figure cannot run now: one of its files does not load. Check your connection.",
      "The files quorumscope-figure*, quorumscope-laboratory* and quorumscope-web* have to lie beside quorum-scope.js, on a host that allows this page to load them (Access-Control-Allow-Origin).",
      true,
    ];
  }
  return ["This figure cannot run here.", "Please report the error below.", true];
}
