/* List the stored bets of this edition's chapters on the summary page. */
"use strict";
{
  const { KEPT, counted, distance, isClose } = book.bets;

  /* No number matches a result of "forever", so such a bet is the biggest miss. */
  const miss = (kept) => (kept.isEndless ? Number.MAX_VALUE : distance(kept));

  const inWords = ({ page, anchor = "place-your-bet", title, question, bet, result, unit, isEndless }) => {
    const entry = document.createElement("li");
    const link = document.createElement("a");
    link.href = `${page}.html#${anchor}`;
    link.textContent = title;
    if (isEndless) entry.append(link, `: ${question} You bet ${counted(bet, unit)}, and the result was forever.`);
    else entry.append(link, `: ${question} You bet ${counted(bet, unit)}, and the result was ${counted(result, unit)}.`);
    return entry;
  };

  const show = (place) => {
    // This edition's words and results replace the stored ones, which remain only for a bet that the book has retired.
    const current = JSON.parse(place.dataset.bets);
    const kept = book.store.names(KEPT).map((name) => ({ ...book.store.get(name), ...current[name.slice(KEPT.length)], page: name.split(" ")[1] }));
    // A bet in a chapter that the edition omits stays in the store, but isn't listed.
    const pages = new Set(Object.keys(current).map((name) => name.split(" ")[0]));
    const bets = kept.filter(({ page, bet, result, isEndless }) => pages.has(page) && Number.isFinite(bet) && (isEndless || Number.isFinite(result)));
    if (!bets.length) return;
    bets.sort((one, other) => miss(other) - miss(one));
    const right = bets.filter((one) => !one.isEndless && isClose(one)).length;
    const count = document.createElement("p");
    count.textContent = `You placed ${bets.length === 1 ? "one bet" : `${bets.length} bets`}, and ${right || "none"} ${right > 1 ? "were" : "was"} within 10% of the result. The biggest misses are listed first:`;
    const list = document.createElement("ul");
    list.append(...bets.map(inWords));
    place.replaceChildren(count, list);
  };

  const place = document.querySelector("div#your-bets"); // Its section has the same ID.
  show(place);
  book.store.watch(KEPT, () => show(place));
}
