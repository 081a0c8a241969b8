/* Read a search's query: drop the words that only make it a question, correct typos, and tell the reader which words the
 * book doesn't have. search.js ranks the pages, and search_excerpt.js finds the passage in each. */
/* global Search, Stemmer, splitQuery, stopwords, _escapeRegExp */
"use strict";

document.addEventListener("DOMContentLoaded", () => {
  const stemmer = new Stemmer();
  const CHINESE = /\p{Script=Han}+/gu;
  const isChinese = (word) => Boolean(word.match(CHINESE));
  const indexedTerms = () => Object.keys({ ...Search._index.terms, ...Search._index.titleterms });
  const isIndexed = (stem) => Object.hasOwn(Search._index.terms, stem) || Object.hasOwn(Search._index.titleterms, stem);

  /* Return the edit distance between two words, counting insertions, deletions, substitutions and transpositions. */
  const distance = (one, other) => {
    const rows = [Array.from({ length: other.length + 1 }, (_, column) => column)];
    for (let i = 1; i <= one.length; i += 1) {
      rows[i] = [i];
      for (let j = 1; j <= other.length; j += 1) {
        const change = rows[i - 1][j - 1] + (one[i - 1] !== other[j - 1]);
        rows[i][j] = Math.min(rows[i - 1][j] + 1, rows[i][j - 1] + 1, change);
        const isSwapped = i > 1 && j > 1 && one[i - 1] === other[j - 2] && one[i - 2] === other[j - 1];
        if (isSwapped) rows[i][j] = Math.min(rows[i][j], rows[i - 2][j - 2] + 1);
      }
    }
    return rows[one.length][other.length];
  };

  /* Correct a typo: keep a word that is part of an indexed term, and otherwise pick the closest, most common term. */
  const meant = (word) => {
    const { terms, titleterms } = Search._index;
    const known = indexedTerms();
    if (word.length < 4 || known.some((term) => term.includes(word))) return word;
    const pages = (term) => [terms[term] ?? []].flat().length + 5 * [titleterms[term] ?? []].flat().length;
    const near = known
      .filter((term) => Math.abs(term.length - word.length) <= 2)
      .map((term) => ({ term, off: distance(word, term) }))
      .filter(({ off }) => off <= (word.length < 9 ? 1 : 2));
    near.sort((one, other) => one.off - other.off || pages(other.term) - pages(one.term));
    // A typo in a word's ending keeps the stemmer from removing that ending.
    const stems = known.filter((term) => term.length >= Math.max(5, word.length / 2) && word.startsWith(term));
    return near[0]?.term ?? stems.sort((one, other) => other.length - one.length)[0] ?? word;
  };

  /* The words that make a query a question would outweigh the term that it asks about. */
  const QUESTION = /是什么|什么是|为什么|怎么[做办样]?|如何|[的有](?:什么)?(?:区别|原理)|有哪些|？/g;
  const ENGLISH_QUESTION = /(?<!\S)(?:how|what(?:\Ss)?|why|when|which|do|does|can|should|i|we|you|my|need|vs\.?|versus|differences? between)(?![^\s?])|\?/gi;
  /* So would a generic ending such as "algorithm", which Chinese adds to the name of almost any technique. */
  const GENERIC_ENDING = /(?<=\S ?)的?(?:算法|协议|机制|策略|技术|方案|方法|原理)+(?=\s|$)/g;
  const POSSESSIVE = /(?<=\w)['’]s\b/gi;
  const withoutQuestion = (text) =>
    text.replace(QUESTION, " ").replace(ENGLISH_QUESTION, " ").replace(GENERIC_ENDING, "").replace(POSSESSIVE, "").trim() || text;

  /* Return the stems of a phrase, which match it in another order or form too. */
  const stemmed = new Map();
  const stemsOf = (phrase) => {
    if (!stemmed.has(phrase)) {
      const words = splitQuery(withoutQuestion(phrase).toLowerCase()).filter((word) => !stopwords.includes(word));
      stemmed.set(phrase, [...new Set(words.map((word) => stemmer.stemWord(word)))]);
    }
    return stemmed.get(phrase);
  };

  /* Split Chinese into words. A character that would stand alone joins its neighbour, as in 三阶段 and 检查点. */
  const chineseWords = (phrase) => {
    const words = [];
    for (const { segment } of new Intl.Segmenter("zh", { granularity: "word" }).segment(phrase)) {
      if (words.length && (segment.length === 1 || words.at(-1).length === 1)) words.push(words.pop() + segment);
      else words.push(segment);
    }
    return words;
  };

  /* Return the ways in which a text writes a stem: "retri" is "retry" or "Retries". */
  const formsOf = (stem, text) => {
    const words = new Set([...(text.match(/\w+/g) ?? []), ...(text.match(/[a-z\d]+/gi) ?? [])]);
    return [...words].filter((word) => word[0].toLowerCase() === stem[0] && stemmer.stemWord(word.toLowerCase()) === stem);
  };
  /* Return a pattern that finds a stem in a text. Like the index, it looks inside words only for a stem that isn't one. */
  const patternOf = (stem, text) => {
    if (!/^\w+$/.test(stem) || !isIndexed(stem)) return new RegExp(_escapeRegExp(stem), "gi");
    return new RegExp(`(?<![a-z\\d])(?:${[stem, ...formsOf(stem, text)].join("|")})(?![a-z\\d])`, "gi");
  };

  /* Return the patterns of a query's words in a page. A Chinese phrase is one word if the page has it whole. */
  const patternsIn = (text, stems) => {
    const { phrases } = book.search;
    const others = [...stems].filter((stem) => !phrases.some((phrase) => phrase.includes(stem)));
    const chinese = phrases.flatMap((phrase) => (text.includes(phrase) ? phrase : chineseWords(phrase)));
    return [...others, ...chinese].map((word) => patternOf(word, text));
  };

  /* Name the words that no page has, and those that replace them. Only a text can say how a stem is written. */
  const notice = Object.assign(document.createElement("p"), { className: "search-notice", role: "status" });
  let missing = [];
  const explain = (text) => {
    for (const word of missing) word.written ??= word.stem && formsOf(word.stem, text).sort((one, other) => one.localeCompare(other, "en"))[0];
    const sentences = missing.map(({ typed, stem, written = stem }) =>
      stem ? `No page mentions “${typed}”. These results are for “${written}”.` : `No page mentions “${typed}”.`,
    );
    notice.textContent = sentences.join(" ");
  };
  const missingWords = (query) => {
    const known = indexedTerms();
    const typed = [...splitQuery(query.replace(CHINESE, " ")), ...book.search.phrases.flatMap(chineseWords)];
    return [...new Set(typed)].flatMap((word) => {
      const lacking = stemsOf(word).find((stem) => !/^\d+$|^.$/.test(stem) && !known.some((term) => term.includes(stem)));
      if (!lacking) return [];
      return { typed: word, stem: isChinese(word) || meant(lacking) === lacking ? undefined : meant(lacking) };
    });
  };

  const parse = Search._parseQuery;
  /* Sphinx looks words up in plain objects, where it would find "constructor". It needs only one inherited method. */
  const BARE = Object.assign(Object.create(null), { hasOwnProperty: Object.prototype.hasOwnProperty });
  Search._parseQuery = (query) => {
    for (const table of [Search._index.terms, Search._index.titleterms]) Object.setPrototypeOf(table, BARE);
    const [words, stems, excluded, typed, objects] = parse(withoutQuestion(query));
    localStorage.removeItem("sphinx_highlight_terms"); // It would serve only the next page. Each link names its own words.
    book.search.stems = [...stems].map((stem) => (isChinese(stem) ? stem : meant(stem)));
    book.search.phrases = words.match(CHINESE) ?? [];
    book.search.typed = [...typed].filter((word) => !isChinese(word));
    missing = missingWords(words);
    explain(Object.keys(Search._index.alltitles).join(" "));
    if (missing.length) Search.status?.before(notice);
    return [words, new Set(book.search.stems), excluded, new Set(), objects]; // search_excerpt.js does the highlighting.
  };

  book.search = { stems: [], phrases: [], typed: [], explain, patternOf, patternsIn, stemsOf, withoutQuestion };
});
