// Reloads a page of `quorumscope course FOLDER` when its files change. A written site does not have this script.

(() => {
  const INTERVAL_MS = 500;
  const { status = "", version } = document.currentScript?.dataset ?? {};
  const notice = Object.assign(document.createElement("pre"), { className: "preview-error", role: "alert" });

  async function ask() {
    /** @type {{ version: string, error: string }} */
    const now = await (await fetch(status)).json();
    const text = `This page is out of date, because the course cannot be built:\n${now.error}`;
    if (now.version !== version) location.reload();
    else if (!now.error) notice.remove();
    else if (!notice.isConnected || notice.textContent !== text) document.body.append(Object.assign(notice, { textContent: text }));
  }

  async function poll() {
    // A server that has ended may be started again.
    if (!document.hidden) await ask().catch(() => {});
    setTimeout(poll, INTERVAL_MS);
  }

  addEventListener("DOMContentLoaded", poll);
})();
