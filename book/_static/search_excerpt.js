/* Quote the passage of each search result that matches best, and link to it. found.js shows it on the page that opens. */
/* global Search, _highlightText */
"use strict";

/* A page opened from disk can't fetch other pages, so show the results without excerpts. */
if (location.protocol === "file:") DOCUMENTATION_OPTIONS.SHOW_SEARCH_SUMMARY = false;

document.addEventListener("DOMContentLoaded", () => {
  const LONGEST_TERM = 30; // a longer emphasized phrase isn't the definition of a term

  /* Sphinx highlights inside words too, so a single letter would be marked all over the page. */
  const isWorthMarking = (word) => !/^\w$/.test(word);

  /* Return a simple formula as plain text, and an ellipsis for one that needs typesetting. */
  const SYMBOLS = { varepsilon: "ε", epsilon: "ε", lambda: "λ", mu: "μ", rho: "ρ", tau: "τ", le: "≤", ge: "≥", times: "×" };
  const plainFormula = (tex) => {
    const plain = tex.trim().slice(2, -2).replace(/\\([a-z]+)/g, (command, name) => SYMBOLS[name] ?? command);
    return /[\\{}^_]/.test(plain) ? "…" : plain;
  };

  const text = (place) => place.textContent.replace(/\s+/g, " ").trim();

  /* What isn't a part of a page's text, and what is, but stays out of sight until the reader unfolds it or bets. */
  const NOT_TEXT = `.headerlink, script, style, .onlyprint, .steps, .glossary-letters, .has-moved, .bet > *, .calculator-in-notebook,
    .calculator-chart, noscript, .listing-mark, .short-caption > i, .tick-more, .ds-hidden, :is(.fold, .bet-setup) > summary:not(.tick *)`;
  const FOLDED = "details > :not(summary), .bet ~ .bet-result > :not(section)";

  /* Shorten a passage around a position, to whole words or, in Chinese, whole clauses. Begin with a sentence if one is near. */
  const [BEFORE_MATCH, LONGEST_EXCERPT] = [120, 240];
  const shortened = (passage, position) => {
    const after = (pattern) => [0, ...[...passage.matchAll(pattern)].map((found) => found.index + found[0].length)];
    const [sentences, words] = [after(/[.?!] |[。？！]/g), after(/ |[，。；：、？！]/g)];
    const isNear = (index) => index <= position && index >= position - BEFORE_MATCH;
    const start = sentences.find(isNear) ?? words.find(isNear) ?? position;
    const end = [...words, passage.length].findLast((index) => index > position && index <= start + LONGEST_EXCERPT) ?? start + LONGEST_EXCERPT;
    return `${sentences.includes(start) ? "" : "…"}${passage.slice(start, end).trim()}${end < passage.length ? "…" : ""}`;
  };

  /* In the functions below, `words` has a pattern for each word of the query. */
  const found = (place, words) => words.filter((word) => text(place).match(word));
  const hasAll = (place, words) => found(place, words).length === words.length;
  const headingOf = (place) => (place.matches("dt") ? place : place.querySelector("h1, h2, h3, h4"));
  /* Return how well a place defines the query: 2 if it emphasizes exactly these words, 1 if it emphasizes a longer term. */
  const defines = (place, words) => {
    const terms = [...place.querySelectorAll("p > :is(em, strong)")].filter((term) => hasAll(term, words) && text(term).length <= LONGEST_TERM);
    const isExact = (term) => !/\p{L}/u.test(words.reduce((rest, word) => rest.replace(word, ""), text(term)));
    return terms.some(isExact) ? 2 : Math.min(terms.length, 1);
  };

  /* Return a page's text, as a reader would see it with everything unfolded. */
  const articleOf = (html) => {
    const article = new DOMParser().parseFromString(html, "text/html").querySelector("article");
    for (const other of article.querySelectorAll(NOT_TEXT)) other.remove();
    for (const drawing of article.querySelectorAll("svg")) {
      const labels = document.createElement("pre"); // Like code, they are a last resort.
      labels.append(...[...drawing.querySelectorAll("text, desc")].flatMap((label) => [text(label), " "]));
      drawing.replaceWith(labels);
    }
    // A reading list is the right place for an author or a paper, but not for a subject that the book teaches.
    if (book.search.isKeyword) article.querySelector("#further-reading")?.remove();
    for (const block of article.querySelectorAll("th, td, p, summary, h1, h2, h3, h4")) block.append(" ");
    for (const formula of article.querySelectorAll(".math")) formula.textContent = plainFormula(formula.textContent);
    return article;
  };

  /* Return the section that says most about the words, if one has them all. */
  const bestSection = (article, words) => {
    /* A section needn't repeat the page's title. If it has no subsections, its heading may name the other words, and the
     * rarer they are, the better. */
    const inTitle = found(headingOf(article), words);
    const others = inTitle.length ? words.filter((word) => !inTitle.includes(word)) : [];
    const rarity = new Map(others.map((word) => [word, 1 / text(article).split(word).length]));
    const sections = [...article.querySelectorAll("section section[id]")].filter((section) => hasAll(section, inTitle.length ? others : words));
    return book.best(sections, (section) => [
      hasAll(headingOf(section), words),
      defines(section, words) > 0,
      !section.closest("[id^='optional-']"),
      section.querySelector("section") ? 0 : found(headingOf(section), others).reduce((sum, word) => sum + rarity.get(word), 0),
      words.reduce((sum, word) => sum + (text(section).match(word)?.length ?? 0), 0),
      -text(section).length,
    ]);
  };

  /* Return the passage that defines the words, or else the first that has most of them. For a term, that is its definition. */
  const bestPassage = (place, words) => {
    if (place.matches("dt")) return place.parentElement.querySelector(`#${CSS.escape(place.id)} ~ dd`);
    const named = found(headingOf(place) ?? place, words);
    const others = words.filter((word) => !named.includes(word));
    return book.best([...place.querySelectorAll(book.PASSAGES)].filter(text), (passage) => [
      defines(passage, words),
      found(passage, others).length,
      !passage.closest(FOLDED),
      found(passage, named).length,
      passage.matches("p"),
    ]);
  };

  /* Return where a result leads, and what it quotes. A page that is named after the words is opened where it explains them. */
  const locate = (article, words, anchor) => {
    const linked = anchor && article.querySelector(anchor);
    if (linked) return { place: linked, passage: bestPassage(linked.closest("dt, section, .bet-result"), words) };
    const isTitle = hasAll(headingOf(article), words);
    const section = !isTitle && bestSection(article, words);
    const passage = bestPassage(section || article, words);
    /* A title or a keyword whose words no heading or passage uses together stands for the whole page. */
    const isTogether = [section && headingOf(section), passage].some((part) => part && hasAll(part, words));
    const isUsed = isTogether && book.search.phrases.every((phrase) => text(article).includes(phrase));
    if ((isTitle || book.search.isKeyword) && !isUsed) return { place: article, passage: article.querySelector("p") };
    return { place: section || (passage?.closest("section section") ?? article), passage };
  };

  /* Return a piece of a passage that the open page has too, although its scripts have typeset formulas and added controls. */
  const LONGEST_PIECE = 40;
  const pieceOf = (passage) => {
    const parts = [passage, ...passage.querySelectorAll(":not(.math)")].flatMap((part) => [...part.childNodes]);
    const longest = book.best(parts.filter((part) => part.nodeName === "#text"), (part) => [text(part).length]);
    return longest ? text(longest).slice(0, LONGEST_PIECE) : "";
  };

  Search.makeSearchSummary = (html, stems, anchor) => {
    const article = articleOf(html);
    const words = book.search.patternsIn(text(article), stems);
    book.search.explain(text(article));
    // Code and drawings are quoted only for a word that the prose lacks.
    const prose = { textContent: [...article.querySelectorAll("h1, h2, h3, p")].map(text).join(" ") };
    if (found(prose, words).length === found(article, words).length) for (const code of article.querySelectorAll(".cell pre")) code.remove();

    const { place, passage } = locate(article, words, anchor);
    const summary = Object.assign(document.createElement("p"), { className: "context" });
    if (passage) {
      const [named, all] = [found(headingOf(place) ?? place, words), found(passage, words)];
      const wanted = all.filter((word) => !named.includes(word));
      const [position = 0] = (wanted.length ? wanted : all).map((word) => text(passage).search(word)).sort((one, other) => one - other);
      summary.textContent = shortened(text(passage), position);
    }
    const written = words.flatMap((word) => text(article).toLowerCase().match(word) ?? []);
    const marked = [...new Set(written)].filter(isWorthMarking).sort((one, other) => other.length - one.length);
    // Sphinx inserts the summary below its link only after this function returns.
    queueMicrotask(() => {
      const link = summary.closest("li")?.querySelector("a");
      if (!link) return;
      link.search = new URLSearchParams({ highlight: marked.join(" "), passage: passage ? pieceOf(passage) : "" });
      if (place.id) link.hash = place.id;
      if (place !== article && headingOf(place)?.matches(":not(h1)")) link.textContent = `${link.textContent.split(" > ")[0]} > ${text(headingOf(place))}`;
      for (const word of marked) _highlightText(summary.parentElement, word, "highlighted");
    });
    return summary;
  };

  /* A result without an excerpt leaves the choice of the passage to the page that it opens. */
  document.getElementById("search-results").addEventListener("click", ({ target }) => {
    const link = target.closest("li > a");
    const { typed, stems, phrases } = book.search;
    const words = new Set([...phrases, ...typed, ...stems.filter((stem) => /^\w+$/.test(stem))]);
    if (link) link.search ||= new URLSearchParams({ highlight: [...words].filter(isWorthMarking).join(" ") });
  });
});
