/**
 * Lists what is covered or cut off on the ring. It knows only the boxes that the browser has laid out.
 * @param {SVGSVGElement} ring
 * @returns {string[]}
 */
export function clashes(ring) {
  // Letters do not fill their line, so boxes may overlap by so many pixels.
  const SLACK = 1;
  const all = (selector) => [...ring.querySelectorAll(selector)];
  const things = [];
  const add = (name, owner, element, isRound) => {
    const box = element.getBoundingClientRect();
    things.push({ name, owner, box, radius: isRound ? box.width / 2 : 0 });
  };
  for (const server of all("[data-server]")) {
    const id = server.dataset.server;
    add(id, id, server.querySelector(".body"), true);
    for (const crown of server.querySelectorAll(".crown")) add(`the crown of ${id}`, id, crown);
    add(`the label of ${id}`, null, server.parentNode.querySelector(".name"));
  }
  for (const client of all("[data-client]")) {
    const id = client.dataset.client;
    add(id, id, client.querySelector(".body"));
    for (const caption of client.parentNode.querySelectorAll(".below")) add(`the caption of ${id}`, null, caption);
  }
  for (const track of all(".timers .track")) {
    const id = track.parentNode.dataset.explains.split(" ")[1];
    add(`the timer of ${id}`, id, track, true);
  }
  for (const step of all("[data-step]")) add(`step ${step.dataset.step}`, null, step.querySelector("circle"), true);
  for (const tense of all(".tense")) add("the date of the path", null, tense);

  // How deep two things are in each other. A disc is its centre with a radius, and a box has no radius.
  const depth = (one, other) => {
    const [a, b, reach] = [one.box, other.box, one.radius + other.radius];
    const x = Math.max(a.left - b.right, b.left - a.right) + reach;
    const y = Math.max(a.top - b.bottom, b.top - a.bottom) + reach;
    return reach - (x > 0 && y > 0 ? Math.hypot(x, y) : Math.max(x, y));
  };
  const found = [];
  const edge = ring.closest(".stage").getBoundingClientRect();
  for (const [place, thing] of things.entries()) {
    const { left, top, right, bottom } = thing.box;
    const beyond = Math.max(edge.left - left, edge.top - top, right - Math.min(edge.right, innerWidth), bottom - edge.bottom);
    if (beyond > SLACK) found.push(`${thing.name} is cut off`);
    for (const other of things.slice(0, place)) {
      const isOwn = thing.owner !== null && thing.owner === other.owner;
      if (!isOwn && depth(thing, other) > SLACK) found.push(`${thing.name} covers ${other.name}`);
    }
  }
  for (const hop of all(".hop > :first-child")) {
    const { left, top, right, bottom } = hop.getBoundingClientRect();
    if (Math.max(edge.left - left, edge.top - top, right - edge.right, bottom - edge.bottom) > SLACK) found.push("an arrow is cut off");
  }
  return found;
}
