// Numbers in a text that its reader can change by dragging: [300](<#four: election-timeout 150ms..{150..600}ms>)
// shows 300, and the figure `four` begins again with each new number.

// The figure, the setting, and the text of its value before and after the number with its bounds.
const FORM = /^([^\s:]+):\s*([a-z-]+)\s+(.*)\{(\d+)\.\.(\d+)\}(.*)$/;
// How far the pointer moves for a step, in pixels.
const STRIDE = 6;
// How long a number stands still before its figure plays, in milliseconds.
const REST = 400;

function form(link) {
  try {
    // The figures' own script may have read the link before.
    return FORM.exec(link.dataset.quorum ? `${link.hash.slice(1)}: ${link.dataset.quorum}` : decodeURIComponent(link.hash.slice(1)));
  } catch {
    return null;
  }
}

function bringToLife(link, [, id, setting, before, lowest, highest, after]) {
  const [least, most] = [Number(lowest), Number(highest)];
  // A power of ten that leaves at least eight steps.
  const step = 10 ** Math.max(0, Math.floor(Math.log10((most - least) / 8)));
  const number = document.createElement("span");
  let value = Number(link.textContent);
  let rest;
  number.className = "number";
  number.tabIndex = 0;
  number.role = "slider";
  number.title = "Drag to the left or right, or use the arrow keys.";
  number.ariaLabel = setting.replaceAll("-", " ");
  number.ariaValueMin = lowest;
  number.ariaValueMax = highest;
  number.style.minWidth = `${highest.length}ch`;
  const show = () => (number.textContent = number.ariaValueNow = value);
  const change = (to) => {
    const next = Math.min(Math.max(to, least), most);
    if (next === value) return;
    value = next;
    show();
    const figure = document.getElementById(id);
    figure.setAttribute(setting, `${before}${value}${after}`);
    clearTimeout(rest);
    rest = setTimeout(() => figure.play(), REST);
  };
  number.addEventListener("pointerdown", (event) => {
    const [from, begun] = [event.clientX, value];
    const drag = (event) => change(begun + step * Math.round((event.clientX - from) / STRIDE));
    number.setPointerCapture(event.pointerId);
    number.addEventListener("pointermove", drag);
    number.addEventListener("lostpointercapture", () => number.removeEventListener("pointermove", drag), { once: true });
  });
  number.addEventListener("keydown", (event) => {
    const to = { ArrowRight: value + step, ArrowUp: value + step, ArrowLeft: value - step, ArrowDown: value - step, Home: least, End: most }[event.key];
    if (to === undefined) return;
    event.preventDefault();
    event.stopPropagation();
    change(to);
  });
  show();
  link.replaceWith(number);
}

for (const link of document.querySelectorAll('a[href*="#"]')) {
  const found = form(link);
  if (found) bringToLife(link, found);
}
