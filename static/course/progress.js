// Remembers in this browser which questions of the course were answered, and shows it on the first page.

// A classic script shares its top-level names with all other scripts of the page.
(() => {
  const KEY = "quorumscope-course";

  const isRecord = (value) => value?.constructor === Object;
  const isEntry = (entry) => Number.isInteger(entry?.answered) && Number.isInteger(entry.asked);

  // The entries that can be read, and the stored text if any part of it cannot.
  function known() {
    let text;
    try {
      text = localStorage.getItem(KEY);
      const stored = JSON.parse(text ?? "{}");
      const entries = Object.entries(stored).filter(([, entry]) => isEntry(entry));
      const isWhole = isRecord(stored) && entries.length === Object.keys(stored).length;
      return { all: Object.fromEntries(entries), damaged: !isWhole && text };
    } catch {
      return { all: {}, damaged: text };
    }
  }

  const notice = Object.assign(document.createElement("p"), { className: "part", role: "status" });
  const chapter = document.body.dataset.chapter;
  if (chapter) {
    addEventListener("quorum-answered", ({ target }) => {
      const { all, damaged } = known();
      const asked = document.querySelectorAll("quorum-question").length;
      const before = all[chapter]?.answered ?? 0;
      all[chapter] = { ...all[chapter], answered: before < asked ? before + 1 : before, asked };
      try {
        if (damaged) localStorage.setItem(`${KEY}-damaged-${Date.now()}`, damaged);
        localStorage.setItem(KEY, JSON.stringify(all));
        if (!damaged) return;
        notice.textContent = "Some of your stored progress was damaged and no longer counts. This browser keeps a copy of it.";
      } catch {
        notice.textContent = "This browser cannot store your progress.";
      }
      if (!notice.isConnected) target.after(notice);
    });
  } else {
    for (const [name, { answered, asked }] of Object.entries(known().all)) {
      const words = answered >= asked ? "✓ done" : `${answered} of ${asked} questions answered`;
      for (const entry of document.querySelectorAll(`li[data-chapter="${CSS.escape(name)}"]`)) {
        // A card has no room for the words, and shows a mark instead.
        entry.dataset.progress = answered >= asked ? "✓" : `${answered}/${asked}`;
        entry.querySelector("small")?.append(` · ${words}`);
      }
    }
  }
})();
