// Brings a returning reader's page up to the release that its host has now. Most hosts send no `Cache-Control`, so a browser
// may keep a page and `quorum-scope.js` for months without asking for them again.

// Notes in the tab which release it was reloaded for, so that a stale proxy causes no loop.
const KEY = "quorumscope-reloaded-for";

/**
 * Reloads the page once if it or this script comes from another release than the host's.
 * @param {string} own The release of this script.
 * @param {(file: string) => string} here The address of a file beside it.
 */
export async function refresh(own, here) {
  try {
    const response = await fetch(here("quorum-scope.release.txt"), { cache: "no-cache" });
    const latest = (await response.text()).trim();
    if (!response.ok || !/^\d+\.\d+\.\d+\S*$/.test(latest)) return;
    const entry = [...document.scripts].find(({ src }) => src.startsWith(here("quorum-scope.js")))?.src;
    const ofPage = new URL(entry ?? import.meta.url).searchParams.get("release") ?? latest;
    if (own === latest && ofPage === latest) return;
    await (await fetch(entry ?? import.meta.url, { cache: "reload" })).blob();
    // A reader who has begun to work gets the new release with the next page.
    if (navigator.userActivation.hasBeenActive || sessionStorage.getItem(KEY) === latest) return;
    sessionStorage.setItem(KEY, latest);
    location.reload();
  } catch {
    // Without a network or storage the page stays as it is. It still refuses a module of another release.
  }
}
