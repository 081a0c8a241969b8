/* Link each page to the same place in the other language, and remember the reader's choice. */
"use strict";
{
  const CHINESE = []; // the translated pages, filled in by tools/translation/build.py
  const KEPT = "language";
  const page = DOCUMENTATION_OPTIONS.pagename;
  const root = document.documentElement.dataset.content_root;
  const isChinese = document.documentElement.lang.startsWith("zh");
  const [other, name, address] = isChinese ? ["en", "English", `${root}../${page}.html`] : ["zh", "中文", `${root}zh/${page}.html`];

  /* Return the anchor of the current section. Anchors are the same in both languages. */
  const place = () => {
    const shown = [...document.querySelectorAll("article section[id]")].filter((part) => !part.closest("[hidden]"));
    const passed = shown.filter((part) => part.getBoundingClientRect().top < 160);
    return passed.length > 1 ? `#${passed.at(-1).id}` : "";
  };

  if (isChinese || CHINESE.includes(page)) {
    /* Going back to a page in one language takes back the choice of the other. */
    const isOtherChosen = () => book.store.get(KEPT) === other;
    const stay = () => isOtherChosen() && book.store.set(KEPT, isChinese ? "zh" : "en");
    book.visit.onReturn(stay);
    if (book.visit.isContinued) stay();
    else if (isOtherChosen()) location.replace(address + location.search + location.hash);

    const link = document.createElement("a");
    Object.assign(link, { className: "btn btn-sm language", lang: other, hreflang: other, href: address, textContent: name });
    link.style.cssText = "align-self: center; font-size: 1rem";
    link.addEventListener("click", ({ ctrlKey, metaKey, shiftKey }) => {
      book.store.set(KEPT, other);
      link.search = location.search; // the calculator's inputs, or a search's words
      link.hash = location.hash.startsWith("#sent=") ? location.hash : place(); // A shared link's contents stay on the page.
      if (!ctrlKey && !metaKey && !shiftKey) book.visit.handOver(); // Another tab has a visit of its own.
    });
    document.querySelector(".article-header-buttons")?.prepend(link);
  }
}
