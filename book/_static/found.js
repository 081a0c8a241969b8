/* Show the passage that a search result leads to, even if it is behind a bet or in a fold. See search_excerpt.js. */
"use strict";
{
  const address = new URL(location);
  const piece = address.searchParams.get("passage");
  const isQuoted = (passage) => Boolean(piece) && passage.textContent.replace(/\s+/g, " ").includes(piece);
  const hitsIn = (place) => [...place.querySelectorAll("span.highlighted")];
  const wordOf = (hit) => hit.textContent.toLowerCase();

  /* Return the quoted passage. Failing that, return the one with the rarest words, preferring a definition and open text. */
  const bestPassage = (place) => {
    const counts = Map.groupBy(hitsIn(place), wordOf);
    const score = (passage) => [
      isQuoted(passage),
      [...new Set(hitsIn(passage).map(wordOf))].reduce((sum, word) => sum + 1 / counts.get(word).length, 0),
      hitsIn(passage).some((hit) => hit.closest("em, strong")?.textContent.length < 2 * hit.textContent.length),
      passage.checkVisibility(),
    ];
    const passages = [...place.querySelectorAll(book.PASSAGES)].filter((passage) => !passage.matches(".optional-lead"));
    return book.best(passages.filter((passage) => isQuoted(passage) || hitsIn(passage).length), score);
  };

  const show = () => {
    const section = document.getElementById(location.hash.slice(1));
    const passage = bestPassage(section ?? document.querySelector("article") ?? document.body);
    if (!passage) return;
    book.reveal(passage);
    /* Start from the section's heading, and leave it behind only if the match would be off the screen. */
    book.holdInView(() => {
      const hit = hitsIn(passage).find((each) => each.getClientRects().length) ?? passage;
      section?.scrollIntoView({ behavior: "instant" });
      if (hit.getBoundingClientRect().bottom > 0.8 * innerHeight) hit.scrollIntoView({ behavior: "instant", block: "center" });
    });
  };

  if (address.searchParams.has("highlight")) {
    address.searchParams.delete("passage");
    /* Sphinx removes its own parameter. */
    book.visit.setAddress(address);
    /* Sphinx highlights after 10 ms. */
    addEventListener("DOMContentLoaded", () => setTimeout(show, 20));
  }
}
