/* The reader's data, kept in local storage. It never leaves this browser. */
"use strict";
book.store = {
  /* Return the browser's name for a key. A hub's students share an origin, so each one's keys begin with their server's path. */
  fullName(name) {
    const { path = "/", isHosted } = book.server ?? {}; // see book/kernel/handlers.py
    return isHosted || path.includes("/user/") ? `${path} ${name}` : name;
  },
  /* Behind a hub's proxy, releases up to 0.8.0 stored every student's data under the plain keys. */
  hasSharedData: () => book.store.fullName("") !== "" && !book.server.isHosted,
  /* Return the value stored under a key, or undefined. */
  get(name) {
    try {
      const text = localStorage.getItem(book.store.fullName(name));
      if (text !== null || !book.store.hasSharedData()) return JSON.parse(text) ?? undefined;
      const shared = JSON.parse(localStorage.getItem(name)) ?? undefined;
      /* Another student may have written this code, so it stays in the sandbox. */
      delete shared?.own;
      return shared;
    } catch {} // storage may be blocked, or another program may have written invalid JSON
  },
  /* Store a value under a key, or delete the key if no value is given. Return whether this succeeded. */
  set(name, value) {
    try {
      if (value === undefined && !book.store.hasSharedData()) localStorage.removeItem(book.store.fullName(name));
      /* null hides a shared value. */
      else localStorage.setItem(book.store.fullName(name), JSON.stringify(value ?? null));
      return true;
    } catch {
      return false;
    }
  },
  /* Return the keys that start with a prefix. */
  names(beginning) {
    try {
      const path = book.store.fullName("");
      const names = new Set(Object.keys(localStorage).map((key) => (key.startsWith(path) ? key.slice(path.length) : key)));
      return [...names].filter((name) => name.startsWith(beginning) && book.store.get(name) !== undefined);
    } catch {
      return [];
    }
  },
};

/* What a tab remembers of its visit to a page, in either language. A reload, a return through the history and a change of
 * language all continue the visit, whereas any other way of opening the page starts a new one. */
book.visit = (() => {
  const name = `visit ${book.page}`;
  const sources = new Map();
  let kept = {};
  let isHandedOver = false;
  try {
    const stored = JSON.parse(sessionStorage[name]);
    if (stored.isHandedOver || performance.getEntriesByType("navigation")[0].type !== "navigate") ({ kept } = stored);
  } catch {} // There is no earlier visit, or the storage is blocked.
  const save = () => {
    for (const [key, valueOf] of sources) kept[key] = valueOf();
    try {
      sessionStorage[name] = JSON.stringify({ kept, isHandedOver });
    } catch {} // The storage is blocked or full.
  };
  addEventListener("pagehide", save);
  addEventListener("pageshow", ({ persisted }) => persisted && (isHandedOver = false));
  document.addEventListener("visibilitychange", save); // A phone may discard a hidden tab without any other event.
  return {
    /* Return the value that was kept under a key, or undefined. */
    get: (key) => kept[key],
    /* Keep under a key whatever `valueOf` returns when the reader leaves the page. */
    keep: (key, valueOf) => sources.set(key, valueOf),
    /* Let the page that the tab opens next, which is this one's translation, continue the visit. */
    handOver: () => (isHandedOver = true),
  };
})();
