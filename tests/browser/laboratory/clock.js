// Drives the animation's clock, so that a test meets the real pacing without waiting for the wall clock.
// The browser's own frames still come, but no time passes in them.
{
  const cluster = document.querySelector("quorum-scope");
  const requestFrame = requestAnimationFrame.bind(window);
  const pending = new Map();
  let now = Math.ceil(performance.now());
  let isDriving = false;
  const fire = (id) => {
    const callback = pending.get(id);
    pending.delete(id);
    callback?.(now);
  };
  performance.now = () => now;
  window.cancelAnimationFrame = (id) => pending.delete(id);
  window.requestAnimationFrame = (callback) => {
    const onFrame = () => (isDriving && pending.has(id) ? requestFrame(onFrame) : fire(id));
    const id = requestFrame(onFrame);
    pending.set(id, callback);
    return id;
  };

  // Yew spreads a slow frame over a chain of timers. The frame is drawn once a round of timers has started no further one.
  const startTimer = setTimeout.bind(window);
  let timers = 0;
  window.setTimeout = (...parameters) => (timers++, startTimer(...parameters));
  const drawn = async () => {
    do {
      timers = 0;
      await new Promise((done) => startTimer(done));
    } while (timers > 0 || (cluster.playing && pending.size === 0));
  };
  const frame = async (ms) => {
    now += ms;
    [...pending.keys()].forEach(fire);
    await drawn();
  };

  // Plays frames of 100 ms until `isDone` or for `limit`. Returns how long that took.
  window.watch = async (limit, isDone) => {
    let watched = 0;
    isDriving = true;
    await drawn();
    for (await frame(0); watched < limit && !isDone(); watched += 100) await frame(100);
    isDriving = false;
    return watched;
  };
}
