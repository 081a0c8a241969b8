/* Find the chapter that a cell has moved to. The page's links for moved sections name the candidates (see
 * book/_ext/old_anchors.py), which are downloaded only for a reader who has an old edit or an old link. */
"use strict";
book.movedCells = (() => {
  const ALIKE = 0.5; // the share of its words that a cell must keep to count as the same one
  /* An absolute address leads to the full edition, which is another site. */
  const links = document.querySelectorAll("a.has-moved:not([href*='://'])");
  const addresses = new Set([...links].map(({ href }) => href.split("#")[0]));

  /* Return the cells of another chapter, each with its code and its place. A reader who is offline gets none. */
  const cellsAt = async (address) => {
    const html = await fetch(address).then((answer) => answer.text()).catch(() => "");
    const page = new DOMParser().parseFromString(html, "text/html");
    page.querySelector("article h1 .headerlink")?.remove();
    const title = page.querySelector("article h1")?.textContent;
    return [...page.querySelectorAll(".cell .cell_input pre")].map((pre) => ({ code: pre.textContent, address, title, section: pre.closest("section").id }));
  };
  let elsewhere;

  /* Return a paragraph that links to the new chapter of the cell that `code` came from, or "" if that cell hasn't moved.
   * The link leads to the cell's section, unless it is given the `fragment` of a shared link to carry along. */
  const note = async (code, fragment) => {
    elsewhere ??= Promise.all([...addresses].map(cellsAt));
    const here = [...book.listings.values()].map((own) => ({ code: own }));
    const cells = [...here, ...(await elsewhere).flat()];
    const cell = cells[book.versions.mostLike(code, cells.map((each) => each.code), -1)];
    if (!cell?.address || book.versions.likeness(code, cell.code) < ALIKE) return "";
    const paragraph = Object.assign(document.createElement("p"), { className: "cell-warning moved-cell" });
    const link = Object.assign(document.createElement("a"), { href: cell.address + (fragment ?? `#${cell.section}`), textContent: cell.title });
    paragraph.append(fragment ? "This cell has moved. To run the code, open it in the cell's new chapter:" : "This cell has moved to another chapter:", " ", link);
    return paragraph;
  };
  return { note };
})();
