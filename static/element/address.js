// The line under a printed figure that says where it runs.

// The hosts that mean another computer for each reader. `web/src/dialogs/share.rs` has the same ones.
const LOCAL = /^(localhost|.*\.localhost|127\..*|0\.0\.0\.0|\[::1\]|)$/;

/**
 * @param {string} id The figure's id, or nothing.
 * @returns {string} Nothing if only this computer can open the page.
 */
export function printedAddress(id) {
  return LOCAL.test(location.hostname) ? "" : `Try it at ${location.host}${location.pathname}${id && `#${id}`}`;
}
