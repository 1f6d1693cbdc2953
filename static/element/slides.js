// Makes slides of the steps of Present, and zip archives. It is loaded on request, so it imports nothing of the element.
//
// The page draws each step at the size of a slide, and a copy of that markup is the slide. The browser prints the copies,
// or draws them as images.

// PowerPoint's slide, in CSS pixels. `present.css` has the same size.
const [WIDTH, HEIGHT] = [1280, 720];
// A picture has 1920 × 1080 pixels.
const SHARPNESS = 1.5;
// File systems allow 255 bytes in a name, and a letter may take four.
const MAX_NAME = 60;
// Safari reads a saved file only after the click, and may ask the reader first.
const DOWNLOAD_MS = 60_000;

/**
 * @typedef {object} Source
 * @property {HTMLElement} scope The part of the element's shadow that holds everything.
 * @property {(number?: number) => void} show Shows a slide, or the reader's run again.
 * @property {string} styles The element's styles as they were written. A parsed sheet loses shorthands with variables.
 */
/** @typedef {{ first: number, last: number, title: string }} Range */

/** @type {(className: string, ...children: (Node | string)[]) => HTMLElement} */
function division(className, ...children) {
  const made = Object.assign(document.createElement("div"), { className });
  made.append(...children);
  return made;
}

// A hidden tab has no frames.
const frame = () => new Promise((done) => (requestAnimationFrame(done), setTimeout(done, 250)));

/**
 * Waits until the pictures have measured their rooms and stand still.
 * @param {Element} run
 */
async function settle(run) {
  for (let tries = 0, quiet = 0, last = ""; tries < 40 && quiet < 3; tries++) {
    await frame();
    const markup = run.innerHTML;
    [quiet, last] = [markup === last ? quiet + 1 : 0, markup];
  }
}

/**
 * Copies the slides with these numbers, or the picture as it is, and returns to the reader's run.
 * @param {Source} source
 * @param {(number | undefined)[]} numbers
 */
async function capture({ scope, show }, numbers) {
  const run = /** @type {HTMLElement} */ (scope.querySelector(":scope > .run"));
  const cover = Object.assign(division("slides-cover"), { role: "status" });
  const slides = [];
  scope.append(cover);
  scope.classList.add("making-slides");
  try {
    for (const number of numbers) {
      cover.textContent = `Making slide ${slides.length + 1} of ${numbers.length}…`;
      if (number) show(number);
      await settle(run);
      const page = run.querySelector(".presenting:not(:has([data-present]))")?.cloneNode(true);
      if (!(page instanceof Element)) throw new Error("Another run was opened meanwhile.");
      for (const control of page.querySelectorAll(".overlays, dialog, .near-acts, .node-acts, .pointer-note, [role=tooltip]")) control.remove();
      slides.push(division("slide", page));
    }
  } finally {
    cover.remove();
    scope.classList.remove("making-slides");
    show();
  }
  return slides;
}

const numbersOf = (/** @type {Range} */ { first, last }) => Array.from({ length: last - first + 1 }, (_, place) => first + place);

/**
 * Draws a slide through an SVG image, which needs the element's styles inside it.
 * @param {Source} source
 * @param {HTMLElement} slide
 * @returns {Promise<Blob>}
 */
async function toPng({ scope, styles }, slide) {
  const style = Object.assign(document.createElement("style"), { textContent: styles });
  const page = division("scope", style, slide);
  const isDark = scope.dataset.theme === "dark" || (scope.dataset.theme === "system" && matchMedia("(prefers-color-scheme: dark)").matches);
  page.dataset.theme = isDark ? "dark" : "light";
  // XML forbids most control characters and two others, which a user's text may hold.
  const markup = new XMLSerializer().serializeToString(page).replaceAll(/[^\P{Cc}\t\n\r]|[\uFFFE\uFFFF]/gu, " ");
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${HEIGHT}"><foreignObject width="100%" height="100%">${markup}</foreignObject></svg>`;
  const image = Object.assign(new Image(), { src: `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}` });
  await image.decode().catch(() => Promise.reject(new Error("The browser cannot draw a slide as an image on this site. Use Print instead.")));
  const canvas = Object.assign(document.createElement("canvas"), { width: WIDTH * SHARPNESS, height: HEIGHT * SHARPNESS });
  canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return new Promise((done, fail) => canvas.toBlob((png) => (png ? done(png) : fail(new Error("The browser cannot make a PNG file.")))));
}

/** @type {(source: Source) => Promise<Blob>} */
export const picture = async (source) => toPng(source, (await capture(source, [undefined]))[0]);

/** @type {(name: string, files: { name: string, input: Blob | string, lastModified?: Date }[]) => Promise<void>} */
export async function saveArchive(name, files) {
  // @ts-expect-error The build adds this file, which is the library client-zip.
  const { downloadZip } = await import("./zip.js");
  const href = URL.createObjectURL(await downloadZip(files).blob());
  Object.assign(document.createElement("a"), { href, download: `${name}.zip` }).click();
  setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_MS);
}

/** @type {(source: Source, range: Range) => Promise<void>} */
export async function pictures(source, range) {
  const [numbers, files] = [numbersOf(range), /** @type {{ name: string, input: Blob }[]} */ ([])];
  const digits = Math.max(2, String(range.last).length);
  for (const [place, slide] of (await capture(source, numbers)).entries()) {
    files.push({ name: `step-${String(numbers[place]).padStart(digits, "0")}.png`, input: await toPng(source, slide) });
  }
  // Many scripts write vowels and accents as marks, and Persian has joiners inside its words.
  const words = [...range.title].slice(0, MAX_NAME).join("").match(/[\p{L}\p{M}\p{N}\p{Join_Control}]+/gu) ?? [];
  await saveArchive([...words, "slides"].join("-"), files);
}

// Takes away the slides of the last printing.
let clear = () => {};

/**
 * The slides get an element of their own at the end of the page, so that nothing around the laboratory is printed.
 * @type {(source: Source, range: Range) => Promise<void>}
 */
export async function print(source, range) {
  clear();
  const slides = await capture(source, numbersOf(range));
  const [deck, page, sheet] = [document.createElement("quorum-slides"), division("scope slides", ...slides), new CSSStyleSheet()];
  page.dataset.theme = "light";
  const shadow = deck.attachShadow({ mode: "open" });
  shadow.adoptedStyleSheets = [.../** @type {ShadowRoot} */ (source.scope.getRootNode()).adoptedStyleSheets];
  shadow.append(page);
  sheet.replaceSync(`
    @page { size: ${WIDTH}px ${HEIGHT}px; margin: 0; }
    quorum-slides { display: none; margin: 0; break-inside: auto; }
    @media print {
      html, body { all: revert !important; margin: 0 !important; }
      body > * { display: none !important; }
      body > quorum-slides { display: block !important; }
    }`);
  document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
  document.body.append(deck);
  clear = () => {
    deck.remove();
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter((other) => other !== sheet);
  };
  // Some browsers return from `print` before they have read the page, so the slides stay until the reader is back.
  for (const name of ["pointerdown", "keydown"]) addEventListener(name, clear, { once: true, capture: true });
  if (document.fullscreenElement) await document.exitFullscreen();
  await frame();
  window.print();
}
