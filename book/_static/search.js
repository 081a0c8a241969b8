/* Rank a search's results. A term's definition comes first, and then a page whose title or keyword contains every word. Extra words
 * are tolerated. The API reference ranks below the chapters unless the query looks like code. search_words.js has read the query. */
/* global Search, Scorer, _escapeRegExp */
"use strict";

document.addEventListener("DOMContentLoaded", () => {
  const { patternOf, stemsOf, withoutQuestion } = book.search;
  const isReference = ([page]) => page.startsWith("book/reference");

  const resultAt = ([page, anchor], score, heading) => {
    const { docnames, filenames, titles } = Search._index;
    return [docnames[page], heading && anchor ? `${titles[page]} > ${heading}` : titles[page], anchor ? `#${anchor}` : "", null, score, filenames[page]];
  };

  /* A proper name such as Raft says more about the subject than a common noun does. Headings capitalize only names. */
  const isName = (keyword) => {
    const capitalized = new RegExp(`[a-z] ${_escapeRegExp(keyword[0].toUpperCase() + keyword.slice(1))}\\b`);
    return /^[a-z]/.test(keyword) && Object.keys(Search._index.alltitles).some((heading) => capitalized.test(heading));
  };

  /* Find the keywords in the query. One that is only a part of it breaks the tie between the pages that match best.
   * A longer Chinese one counts on any page, because the pairs of characters that span two words match pages by chance. */
  const WHOLE_QUERY = 90; // Sphinx gives 100 to a keyword that is spelled exactly like the query.
  const matchingKeywords = (stems, bestPages) =>
    Object.entries(Search._index.indexentries).flatMap(([keyword, places]) => {
      const own = stemsOf(keyword);
      if (!own.length || !own.every((stem) => stems.has(stem))) return [];
      if (own.length === stems.size) return places.map((place) => resultAt(place, WHOLE_QUERY));
      const results = places.map((place) => resultAt(place, Scorer.title + own.length + (isName(keyword) ? 0.5 : 0)));
      return results.filter(([page, , anchor]) => !anchor && (bestPages.includes(page) || /\p{Script=Han}{3}/u.test(withoutQuestion(keyword))));
    });

  /* Find where the chapters define the glossary's term that the query names. Its spelling decides between terms with the same stems. */
  const definitions = (query, stems) => {
    const typed = query.toLowerCase();
    const isNamed = (term, own = stemsOf(term)) => term === typed || (own.length === stems.size && own.every((stem) => stems.has(stem)));
    const isDefinition = ([page, anchor]) => anchor && Search._index.docnames[page].startsWith("chapters/");
    const terms = Object.entries(Search._index.indexentries).filter(([term, places]) => places.some(isDefinition) && isNamed(term));
    const [, places = []] = book.best(terms, ([term]) => [term === typed, typed.includes(term)]) ?? [];
    return places.filter(isDefinition).map((place) => resultAt(place, WHOLE_QUERY));
  };

  /* Find the headings that have all the words of a longer query, if those make up more than a third of the heading. */
  const matchingHeadings = (stems) =>
    Object.entries(Search._index.alltitles).flatMap(([heading, places]) => {
      const own = stemsOf(heading);
      if (stems.size < 2 || 3 * stems.size <= own.length || ![...stems].every((stem) => own.includes(stem))) return [];
      return places.map((place) => resultAt(place, (Scorer.title * stems.size) / own.length, heading));
    });

  /* Find the pages that match the most query words. Reference pages don't count towards that maximum. */
  const having = Search.performTermsSearch;
  Search.performTermsSearch = (stems, excluded) => {
    const pages = {};
    for (const stem of stems) {
      for (const result of having(new Set([stem]), excluded)) (pages[result[0]] ??= []).push(result);
    }
    const most = Math.max(...Object.values(pages).map((results) => (isReference(results[0]) ? 1 : results.length)));
    const best = (one, other) => (other[4] > one[4] ? other : one);
    const fullest = Object.values(pages).filter((results) => results.length >= most).map((results) => results.reduce(best));
    const keywords = matchingKeywords(stems, fullest.map(([page]) => page));
    book.search.isKeyword = keywords.some(([, , , , score]) => score === WHOLE_QUERY);
    return [...fullest, ...keywords, ...matchingHeadings(stems)];
  };

  Scorer.score = ([page, title, anchor, , score]) => {
    // A step of the project is named after a subject, but leaves the teaching to a chapter.
    if (page === "chapters/project" && anchor.startsWith("#step-") && !book.search.stems.includes("step")) return Scorer.title;
    const isExplanation = anchor.startsWith("#term-"); // a glossary entry ranks below a chapter on the same term
    return score + (book.search.stems.every((stem) => title.match(patternOf(stem, title))) ? 20 : 0) - (isExplanation ? 1 : 0);
  };

  /* Return the reference's entries for exactly this name, best first. Qualifiers such as `tpc.` count only if they match. */
  const entriesNamed = (query) => {
    const wanted = query.trim().replace(/\(\)$/, "");
    const name = wanted.split(".").at(-1).toLowerCase();
    const found = Search.performObjectSearch(name, new Set([name])).filter(([, title]) => title.toLowerCase().endsWith(`.${name}`));
    const qualified = found.filter(([, title]) => `.${title}`.endsWith(`.${wanted}`));
    const depth = ([, title]) => title.split(".").length;
    const isMain = ([page]) => page === "book/reference";
    return (qualified.length ? qualified : found).sort((one, other) => isMain(other) - isMain(one) || depth(one) - depth(other));
  };

  /* Keep the best result for each page. For the glossary, that is a term's entry rather than the top of the page. */
  const oncePerPage = (results) => {
    const term = (page) => results.find(([other, , anchor]) => other === page && anchor.startsWith("#term-"));
    const firsts = results.filter(([page], index) => results.findIndex(([other]) => other === page) === index);
    return firsts.map((result) => term(result[0]) ?? result);
  };

  /* Take the focus to the line that will announce the results, since the theme hides their heading. */
  const performSearch = Search.performSearch;
  Search.performSearch = (query) => {
    performSearch(query);
    Object.assign(Search.status, { tabIndex: -1 }).focus({ preventScroll: true });
  };

  /* Sphinx would list every name that contains a word, often above the chapters. Its results come worst first. */
  const CHAPTERS_FIRST = 3;
  const search = Search._performSearch;
  Search._performSearch = (query, stems, ...parsed) => {
    const defined = definitions(query, stems);
    const results = [...defined, ...search(query, stems, ...parsed).reverse()];
    const text = oncePerPage(results.filter((result) => !isReference(result)));
    const pages = results.filter((result) => isReference(result) && !result[2].startsWith("#distlib."));
    const entries = entriesNamed(query);
    if (/\bapi\b|\bdistlib\b/i.test(query)) return [...entries, ...pages, ...text].reverse();
    // Dots alone don't make a name ours, because other products have them in their settings: `min.insync.replicas`.
    const isQualified = query.includes(".") && entries.some(([, title]) => title.endsWith(`.${query.trim()}`));
    const isCamelCase = /^[A-Z][a-z]+[A-Z][a-z]/.test(query) && !defined.length; // FloodSet is an algorithm too.
    const looksLikeCode = isQualified || isCamelCase || /\w_\w[^.]*$|\.[A-Z]|\(\)/.test(query);
    const early = looksLikeCode ? entries : entries.filter(([page]) => page === "book/reference").slice(0, 1);
    text.splice(looksLikeCode ? 0 : CHAPTERS_FIRST, 0, ...early);
    return [...text, ...entries.filter((entry) => !early.includes(entry)), ...pages].reverse();
  };
});
