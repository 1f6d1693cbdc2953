// Presents a chapter in a lecture hall: one beat at a time in large type, with its living figure beside the text.
// The keys are those of a remote control.

const main = document.querySelector("main");
// The letters that a beat holds, unless one paragraph alone has more.
const ROOM = 420;
const ADDRESS = /^#present-(\d+)(?:$|[?&])/;
// The address waits for a pause in the paging, because Safari throws after 100 changes within up to 30 seconds.
const ADDRESS_DELAY_MS = 350;

/** @type {number | undefined} */
let addressTimer;
let beats;
let place = 0;

const blocks = () => main.querySelectorAll(":scope > :not(.exercise), .exercise > *");
const named = (link) => document.getElementById(link.hash.slice(1))?.closest("quorum-scope");

// Cuts the chapter into beats. A beat has its text, and the figure that the text is about.
function cut() {
  const all = [];
  let beat = { shown: [], length: 0 };
  // The figure that the text of this section has come to.
  let latest;
  const close = () => {
    if (beat.shown.length > 0 || beat.figure) all.push({ ...beat, figure: beat.figure ?? latest });
    beat = { shown: [], length: 0 };
  };
  for (const block of blocks()) {
    if (block.matches("nav, noscript, .part, [data-quorum-lives]")) continue;
    if (block.matches("quorum-scope")) {
      if (beat.figure && beat.figure !== block) close();
      beat.figure = latest = block;
      close();
    } else if (block.matches("quorum-question")) {
      if (beat.length > 0) close();
      beat.shown.push(block);
      beat.figure = latest = block.figure;
      close();
    } else if (block.matches("h1, h2, h3")) {
      close();
      latest = undefined;
      beat.shown.push(block);
    } else {
      const link = block.querySelector("[data-quorum]");
      const figure = link && (named(link) ?? latest);
      const length = block.textContent.length;
      if ((beat.length > 0 && beat.length + length > ROOM) || (beat.figure && figure && beat.figure !== figure)) close();
      beat.shown.push(block);
      beat.length += length;
      beat.figure ??= figure ?? undefined;
    }
  }
  close();
  return all;
}

const button = (text, does) => {
  const made = Object.assign(document.createElement("button"), { type: "button", textContent: text });
  made.addEventListener("click", does);
  return made;
};

const bar = Object.assign(document.createElement("nav"), { className: "presenter", hidden: true, ariaLabel: "Presentation" });
const where = document.createElement("span");
const restart = button("Start this figure again", () => beats[place].figure.act("again").then(() => beats[place].figure.pause()));
bar.append(button("← Back", () => go(place - 1)), where, button("Next →", () => go(place + 1)), restart, button("End", end));
document.body.append(bar);

// A figure is as large as the screen lets it be. Its author's height comes back at the end.
const heights = new Map();
function fit(figure) {
  if (!heights.has(figure)) heights.set(figure, figure.getAttribute("height"));
  const scale = Math.min(Math.max(innerWidth / 1280, 1), 2);
  document.body.style.setProperty("--scale", scale);
  const caption = figure.getAttribute("caption") ? 60 : 0;
  figure.setAttribute("height", Math.max(200, Math.floor((0.92 * innerHeight - 60) / scale - caption)));
}

function go(to) {
  place = Math.min(Math.max(to, 0), beats.length - 1);
  const { shown, figure } = beats[place];
  for (const block of blocks()) block.toggleAttribute("data-beat", block === figure || shown.includes(block));
  main.classList.toggle("alone", !figure);
  restart.hidden = !figure;
  if (figure) fit(figure);
  where.textContent = `${place + 1} of ${beats.length}`;
  clearTimeout(addressTimer);
  addressTimer = setTimeout(() => history.replaceState(null, "", `#present-${place + 1}`), ADDRESS_DELAY_MS);
}

function begin(at) {
  beats = cut();
  // The lecturer's own earlier answer has left the figure at the outcome, which the audience must not see yet.
  for (const { parentElement: question } of main.querySelectorAll("quorum-question > .recalled")) {
    if (question.isAnswered) question.figure.act("again").then(() => question.figure.pause());
  }
  document.body.classList.add("presenting");
  bar.hidden = false;
  go(at);
}

function end() {
  const { shown, figure } = beats[place];
  beats = undefined;
  bar.hidden = true;
  document.body.classList.remove("presenting");
  for (const [figure, height] of heights) height === null ? figure.removeAttribute("height") : figure.setAttribute("height", height);
  heights.clear();
  if (document.fullscreenElement) document.exitFullscreen();
  (shown[0] ?? figure).scrollIntoView({ block: "center" });
  clearTimeout(addressTimer);
  history.replaceState(null, "", location.pathname + location.search);
}

// Before the figures, which have these keys for the steps of their own lessons.
addEventListener(
  "keydown",
  (event) => {
    if (!beats || event.ctrlKey || event.metaKey || event.altKey) return;
    const isOnPage = event.target === document.body || bar.contains(event.target);
    const forward = event.key === "PageDown" || (isOnPage && event.key === "ArrowRight");
    const back = event.key === "PageUp" || (isOnPage && event.key === "ArrowLeft");
    if (forward || back) go(place + (forward ? 1 : -1));
    else if (event.key === "Escape" && isOnPage) end();
    else return;
    event.preventDefault();
    event.stopImmediatePropagation();
  },
  true,
);
addEventListener("resize", () => beats?.[place].figure && fit(beats[place].figure));
// Escape ends the full screen without telling the page of the key.
addEventListener("fullscreenchange", () => beats && !document.fullscreenElement && end());

// The blocks of the chapter are figures by now, for this script comes after theirs.
const opener = button("Present", () => {
  begin(0);
  document.documentElement.requestFullscreen?.().catch(() => {});
});
opener.title = "Show this chapter step by step in large type. Page Down goes on.";
document.querySelector("body > header").append(opener);
const [, asked] = ADDRESS.exec(location.hash) ?? [];
if (asked) begin(asked - 1);
