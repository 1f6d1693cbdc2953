// Whether a reader can see an element.

// How often an element that was hidden by a style is looked at again, in milliseconds.
const AGAIN = 250;
// How long the page may take to scroll to an element, in milliseconds.
const SCROLL_TIME = 1000;

// Calls `tell(seen, share)` when an element comes into sight or goes out of it; `share` is how much
// of it is on the screen, from 0 to 1. Returns how to stop.
export function watchSight(element, tell) {
  let share = 0;
  let before;
  let isPlaying = false;
  let timer;
  const look = () => {
    // An observer of intersections does not notice `visibility`, `opacity`, or another tab.
    const shown = element.checkVisibility?.({ opacityProperty: true, visibilityProperty: true, contentVisibilityAuto: true }) ?? true;
    const seen = share > 0 && shown && document.visibilityState === "visible";
    const now = `${seen} ${share}`;
    if (now !== before) {
      before = now;
      tell(seen, seen ? share : 0);
    }
    // A paused element that is shown has nothing to stop, so it does no work.
    if (share > 0 && (isPlaying || !shown)) lookAgain();
  };
  // Right after a frame the browser knows the styles anyway, and need not work them out for this.
  const lookAgain = () => (timer ??= setTimeout(() => requestAnimationFrame(() => setTimeout(() => ((timer = undefined), look()))), AGAIN));
  const onChange = (event) => (isPlaying = event.detail.playing) && lookAgain();
  const observer = new IntersectionObserver(
    (entries) => {
      const { isIntersecting, intersectionRect, intersectionRatio, rootBounds } = entries.at(-1);
      // A figure that is taller than the window is in sight when it fills half of it.
      const filled = rootBounds ? intersectionRect.height / rootBounds.height : 0;
      share = isIntersecting ? Math.max(intersectionRatio, filled, 0.01) : 0;
      look();
    },
    { threshold: [0, 0.25, 0.5, 0.75, 1] },
  );
  observer.observe(element);
  document.addEventListener("visibilitychange", look);
  element.addEventListener("quorum-change", onChange);
  return () => {
    observer.disconnect();
    document.removeEventListener("visibilitychange", look);
    element.removeEventListener("quorum-change", onChange);
    clearTimeout(timer);
    share = 0;
    tell = () => {};
  };
}

/**
 * Calls `onLeave` whenever the reader has left an element: at once for a hidden tab, which may be closing.
 * @param {HTMLElement} element
 * @param {AbortSignal} signal
 * @param {() => void} onLeave
 */
export function watchLeaving(element, signal, onLeave) {
  let timer;
  const stop = watchSight(element, (seen) => {
    clearTimeout(timer);
    if (document.hidden) onLeave();
    else if (!seen) timer = setTimeout(onLeave, SCROLL_TIME);
  });
  signal.addEventListener("abort", () => (stop(), clearTimeout(timer)));
}
