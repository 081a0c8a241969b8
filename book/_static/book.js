/* Behaviour shared by all pages. */
"use strict";

/* The namespace shared by the book's scripts. */
const book = {
  page: DOCUMENTATION_OPTIONS.pagename.replace(/^chapters\//, ""), // such as "transactions/two_phase_commit"
  /* The pieces of a page's text that a search can quote and lead to. */
  PASSAGES: "p:not(tr *), :is(li, dd, details):not(:has(p, pre, li)), dt, tr, figcaption, pre, svg, summary, .tick > div:not(:has(pre))",
  /* Return the first of the items that score highest. A score is a list, whose later numbers break ties. */
  best: (items, score) => {
    const scored = items.map((item) => ({ item, score: score(item) }));
    scored.sort((one, other) => other.score.map((each, index) => each - one.score[index]).find(Boolean) ?? 0);
    return scored[0]?.item;
  },
  /* Open everything that hides an element: a bet, an optional section and any fold. */
  reveal: (element) => {
    element.dispatchEvent(new Event("beforematch", { bubbles: true }));
    for (let part = element; part; part = part.parentElement) {
      if (part.matches("details > :not(summary)")) part.parentElement.open = true;
      if (part === element && part.matches("details")) part.open = true;
    }
  },
  /* Call `scroll` now, and again whenever the text moves, until the reader takes over. Formulas, editors and boards arrive
   * late, and until the page has loaded, the browser may return to the address's anchor. */
  holdInView: (scroll) => {
    const hold = new AbortController();
    let held; // the page's position and length after the last call
    const follow = () => {
      if (hold.signal.aborted) return;
      scroll();
      held = { top: scrollY, length: document.body.offsetHeight };
    };
    const release = () => {
      hold.abort();
      layout.disconnect();
    };
    const layout = new ResizeObserver(follow);
    layout.observe(document.body);
    follow();
    for (const kind of ["wheel", "pointerdown", "click", "keydown", "hashchange"]) addEventListener(kind, release, { signal: hold.signal });
    /* The scroll bar and the browser's find move the page without any of those events. */
    const notice = () => scrollY !== held.top && document.body.offsetHeight === held.length && release();
    const settle = async () => {
      await window.MathJax?.startup?.promise;
      await new Promise(requestAnimationFrame);
      follow();
      addEventListener("scroll", notice, { signal: hold.signal });
    };
    if (document.readyState === "complete") settle();
    else addEventListener("load", settle);
  },
  /* Return the page's title, without the chapter's number. */
  title: () => {
    const parts = [...document.querySelector("article h1").childNodes].filter((node) => !node.matches?.(".section-number, .headerlink"));
    return parts.map((node) => node.textContent).join("").trim();
  },
  /* Return the address of a page such as "book/puzzles", or null if this edition omits it and names no full edition. */
  addressOf: (page) => {
    const omitted = JSON.parse(document.querySelector("meta[name=omitted-pages]")?.content ?? "{}");
    return page in omitted ? omitted[page] : new URL(`${document.documentElement.dataset.content_root}${page}.html`, location.href).href;
  },
  /* Return the notice that replaces a cell's controls if the page was opened as a file, where Python can't start. */
  fileNotice: () => {
    const manual = book.addressOf("book/how_to_read")?.concat("#run-it-yourself");
    const words = `This page was opened as a file, so it can't run your edits. To edit and run the code, <a href="${manual}">open the book with <code>make read</code></a>.`;
    return `<p class="live file-notice" role="note">${manual ? words : words.replace(/<\/?a\b.*?>/g, "")}</p>`;
  },
};

/* On a slow link, a bet can appear before its script. Remember the button that the reader presses, for bet.js to press
 * again. Enter in the field counts as a click on the first button. */
document.addEventListener("click", (event) => {
  if (book.bets || !event.target.matches("form.bet button")) return;
  event.preventDefault();
  book.pressedEarly = event.target;
});

/* Content may be hidden only if scripts are available to reveal it. */
document.documentElement.classList.add("has-scripts");

/* Even an embedded font is decoded in the background. The page waits for it, so that the text doesn't move when it arrives. */
document.documentElement.classList.add("awaits-fonts");
Promise.allSettled(["normal", "italic"].map((style) => document.fonts.load(`${style} 1em Figtree`))).then(() =>
  document.documentElement.classList.remove("awaits-fonts"),
);
/* The cover has no sidebars. The class is set before the first paint, so that the layout doesn't shift. */
document.documentElement.classList.toggle("is-cover", book.page === "book/index");
document.documentElement.classList.toggle("is-puzzles", book.page === "book/puzzles");

/* A link to a section that has moved leads on to its new page. See book/_ext/old_anchors.py. */
const followMovedSection = () => {
  const target = document.getElementById(location.hash.slice(1));
  if (target?.matches("a.has-moved")) location.replace(target.href);
};
document.addEventListener("DOMContentLoaded", followMovedSection);
window.addEventListener("hashchange", followMovedSection);

/* A link to something in a fold, such as a claim among the checks, opens it, which only some browsers do by themselves. */
const openFoldsAtTarget = () => {
  const target = document.getElementById(location.hash.slice(1));
  if (!target?.closest("details")) return;
  book.reveal(target);
  target.scrollIntoView();
};
document.addEventListener("DOMContentLoaded", openFoldsAtTarget);
window.addEventListener("hashchange", openFoldsAtTarget);

/* A link to the address that the page already has should also open what the reader has closed since the first click. */
document.addEventListener("click", ({ target }) => {
  if (location.hash && target.closest("a")?.href === location.href) dispatchEvent(new Event("hashchange"));
});

/* Sphinx highlights a search's words on the page that it opens, but would paint over a drawing, and corrupt TeX. */
document.addEventListener("DOMContentLoaded", () => {
  for (const part of document.querySelectorAll("svg :is(title, desc, text, text *), style, script, .math")) part.classList.add("nohighlight");
});

/* Editing the code below a figure hides the figure, which would pull the editor away from the reader's eyes. */
const keepEditorInPlace = ({ target }) => {
  const fold = target.closest(".fold-below:focus-within");
  if (!fold) return;
  const output = fold.parentElement.querySelector(".cell_output");
  const [wasHidden, { top }] = [output.hidden, fold.getBoundingClientRect()];
  requestAnimationFrame(() => {
    if (output.hidden !== wasHidden) scrollBy({ top: fold.getBoundingClientRect().top - top, behavior: "instant" });
  });
};
document.addEventListener("input", keepEditorInPlace, { capture: true });

/* A formula that overflows its container scrolls, so it needs a cue and must be focusable from the keyboard. */
const makeFormulasReachable = async () => {
  await window.MathJax?.startup?.promise;
  for (const formula of document.querySelectorAll("article mjx-container")) {
    formula.tabIndex = formula.scrollWidth > formula.clientWidth + 1 ? 0 : -1;
  }
  for (const formula of document.querySelectorAll("article div.math > mjx-container")) {
    formula.parentElement.classList.toggle("is-wide", formula.scrollWidth > formula.clientWidth + 1);
  }
};
window.addEventListener("load", makeFormulasReachable);
window.addEventListener("resize", makeFormulasReachable);
document.addEventListener("toggle", makeFormulasReachable, { capture: true }); // a solution has been unfolded
document.addEventListener("opened", makeFormulasReachable); // a bet's result or an optional section has been revealed

/* A name in a table is never broken. If the table then doesn't fit, each row becomes a block that repeats the column headings. */
const stackWideTables = () => {
  for (const table of document.querySelectorAll("article table.table:has(td code):not(.evidence-ledger)")) {
    const headings = [...table.querySelectorAll("thead tr > *")].map((heading) => heading.textContent.trim());
    for (const cell of table.querySelectorAll("tbody td")) cell.dataset.heading = headings[cell.cellIndex] ?? "";
    table.classList.remove("is-stacked");
    table.classList.toggle("is-stacked", table.offsetWidth > table.parentElement.clientWidth + 1);
  }
};
document.addEventListener("DOMContentLoaded", stackWideTables);
window.addEventListener("resize", stackWideTables);
document.addEventListener("toggle", stackWideTables, { capture: true });
document.addEventListener("opened", stackWideTables);

/* Give each line of a listing its own element, so that a long line can wrap with a hanging indent. A shortened caption
 * counts as part of one line, and hidden lines, which have their own newlines, as part of the next. */
book.splitLines = (listing) => {
  if (listing.querySelector(".line")) return;
  const indent = (html) => html.replace(/<[^>]*>/g, "").search(/[^ ]|$/);
  const line = (html) => `<span class="line" style="--indent: ${indent(html)}ch">${html}${html.endsWith("\n</i>") ? "" : "\n"}</span>`;
  listing.innerHTML = listing.innerHTML.replace(/\n$/, "").split(/\n(?![^<]*<\/i>)/).map(line).join("");
};

/* Group the lines of each sentence that Python has wrapped, so that a phone can wrap the sentence once instead of twice. */
const groupWrappedLines = (output) => {
  const COLUMNS = 88;
  /* Hints are wrapped by hand, often well before the last column. */
  const isHint = output.textContent.match(/^Not yet\./);
  const continues = (above, below) => {
    const [word] = below.trim().split(" ");
    const isFull = above.length <= COLUMNS && above.length + 1 + word.length > COLUMNS;
    const isTable = /\S {2}/.test(above) || /\S {2}/.test(below) || above.slice(0, 8) === below.slice(0, 8);
    const startsAfresh = above.endsWith(".") || /^([✓✗?]?|[A-Z]\w+:)$/.test(word);
    return (isFull || (isHint && /^[a-z]/.test(below))) && !isTable && !startsAfresh;
  };
  const lines = [...output.querySelectorAll(".line")];
  for (const [index, line] of lines.slice(1).entries()) {
    const above = lines[index];
    if (!continues(above.textContent.trimEnd(), line.textContent.trimEnd())) continue;
    if (above.parentElement === output) {
      const sentence = Object.assign(document.createElement("span"), { className: "wrapped-lines" });
      above.replaceWith(sentence);
      sentence.append(above);
    }
    above.after(line);
  }
};

window.addEventListener("DOMContentLoaded", () => {
  document.querySelectorAll("div.cell_output pre, .highlight pre").forEach(book.splitLines);
  document.querySelectorAll("div.cell_output :is(.stream, .text_plain) pre").forEach(groupWrappedLines);
});

/* On paper, the solutions follow the chapter, so that readers don't see them while they work on the exercises. */
const moveSolutionsToTheEnd = () => {
  const solutions = document.querySelectorAll("article section :is(.is-solution, :is(section, .bet-result) > details:not([class]))");
  if (!solutions.length) return;
  const make = (tag, properties) => Object.assign(document.createElement(tag), properties);
  const end = make("div", { className: "printed-solutions" });
  end.append(make("h2", { textContent: "Solutions" }));
  for (const [section, group] of Map.groupBy(solutions, (solution) => solution.closest("section"))) {
    end.append(make("h3", { textContent: section.querySelector("h1, h2, h3, h4").textContent.replace(/#$/, "") }));
    for (const solution of group) {
      const place = new Comment();
      solution.replaceWith(place);
      end.append(solution);
      addEventListener("afterprint", () => place.replaceWith(solution), { once: true });
    }
  }
  document.querySelector("article").append(end);
  addEventListener("afterprint", () => end.remove(), { once: true });
};
window.addEventListener("beforeprint", moveSolutionsToTheEnd);

/* The theme's link to a page's source would show a notebook's JSON in a new tab. */
window.addEventListener("DOMContentLoaded", () => {
  for (const link of document.querySelectorAll("a.btn-download-source-button")) link.download = "";
});

/* On a phone, the table of contents is a drawer, which would stay open over the section that the reader has chosen. */
document.addEventListener("click", ({ target }) => target.closest("dialog a[href^='#']")?.closest("dialog").close());

/* The other drawer would still cover the text when the reader comes back. */
const closeDrawers = () => document.querySelectorAll("dialog[id$=sidebar-modal][open]").forEach((drawer) => drawer.close());
window.addEventListener("popstate", closeDrawers);
window.addEventListener("DOMContentLoaded", () => book.visit.onLeave(closeDrawers));

/* The theme restores the sidebar's position from the previous page, which may leave this chapter out of view. */
const showCurrentChapter = () => {
  const link = document.querySelector(".bd-sidebar-primary a.current");
  if (!link) return;
  const sidebar = link.closest(".bd-sidebar-primary");
  const { top, bottom } = link.getBoundingClientRect();
  const title = sidebar.querySelector(".navbar-brand").getBoundingClientRect();
  if (top < title.bottom || bottom > innerHeight) sidebar.scrollTop += top - innerHeight / 2;
};
window.addEventListener("DOMContentLoaded", () => {
  showCurrentChapter();
  document.querySelector(".primary-toggle")?.addEventListener("click", showCurrentChapter); // a phone's drawer
});
