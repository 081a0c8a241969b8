/* Download a chapter's notebook with the reader's work in it: their bets and their edits. */
"use strict";
book.notebook = (() => {
  const link = document.querySelector("a[href*='_sources/'][href$='.ipynb']");
  const BET = book.bets.ASSIGNMENT;
  const PRINTED = /(your bet: |你猜的是：)[\d,]*\.?\d+/g; // in either language
  const SHARED = "This code came in a shared link.";
  const joined = (...sentences) => sentences.filter(Boolean).join(" ");
  const isEdited = ({ code, original }) => code !== original;
  const textOf = (lines) => [lines].flat().join("");

  /* Return each of the page's bets in order, with the book's `sample`, and the reader's `bet` if they have placed one. */
  const bets = () =>
    [...document.querySelectorAll("form.bet")].map((form) => {
      const { number, sample } = JSON.parse(form.dataset.bet);
      return { sample, bet: book.store.get(`${book.bets.KEPT}${book.page} ${number}`)?.bet };
    });
  const isPlaced = ({ bet }) => Number.isFinite(bet);

  /* Put a bet in the first of `cells`, and in the first output that prints it. The code may hold 0.99 and print 99%. */
  const writeBet = (cells, { bet, sample }) => {
    const scaled = (written) => Number((bet * (sample ? Number(written) / sample : 1)).toPrecision(12));
    cells[0].source = textOf(cells[0].source).replace(BET, (_, names, written) => names + scaled(written));
    const printing = cells.find(({ outputs }) => JSON.stringify(outputs).match(PRINTED));
    if (printing) printing.outputs = JSON.parse(JSON.stringify(printing.outputs).replace(PRINTED, (_, words) => words + bet));
  };

  /* Return the versions of a notebook's cell. */
  const versionsOf = (cell) => book.cells.versions.find(({ original }) => original === textOf(cell.source).trim());

  /* Write the reader's work into a notebook. Return the cells that have got other code, apart from a bet. As in the page,
   * `shared` code gets a cell of its own. */
  const fillIn = (notebook, shared) => {
    const cells = notebook.cells.filter(({ cell_type }) => cell_type === "code");
    const versions = cells.map(versionsOf);
    const betPlaces = [...cells.keys()].filter((place) => BET.test(textOf(cells[place].source)));
    for (const [order, bet] of bets().entries()) if (isPlaced(bet)) writeBet(cells.slice(betPlaces[order]), bet);
    const changed = cells.filter((_, place) => versions[place] && isEdited(versions[place]));
    for (const cell of changed) cell.source = versions[cells.indexOf(cell)].code;
    if (!shared) return changed;
    const added = { cell_type: "code", id: "shared-code", metadata: {}, source: `# ${SHARED}\n${shared.versions.code}` };
    notebook.cells.splice(notebook.cells.indexOf(cells[versions.indexOf(shared.above)]), 0, added);
    return [...changed, added];
  };

  /* Remove the outputs from the first of the `changed` cells onwards, because they are results of other code. A cell of
   * the book may now fail, for example by requiring a claim that an edit has broken, and that mustn't end the whole run. */
  const outdate = ({ cells }, changed) => {
    for (const cell of cells.slice(cells.findIndex((one) => changed.includes(one)))) {
      if (cell.cell_type !== "code") continue;
      Object.assign(cell, { outputs: [], execution_count: null });
      if (!changed.includes(cell)) cell.metadata.tags = [...new Set([...(cell.metadata.tags ?? []), "raises-exception"])];
    }
  };

  /* Return what a hub's student needs to know to run a saved notebook. */
  const whereToRun = () => {
    const lab = book.server?.isHosted && `${location.origin}${book.server.path}lab`;
    return lab && `To do that, upload it to JupyterLab at ${lab}`;
  };

  /* Return a sentence for each kind of edit that the notebook can't hold. */
  const omissions = () => {
    const { old, shared } = book.oldEdits.update();
    return joined(
      old.length && "The notebook leaves out your edits of cells that this page doesn't have. Save those from the list below the chapter's title.",
      shared.length && "The notebook leaves out your edits of shared code whose link isn't open. Save those from the list below the chapter's title.",
      book.hasSetAside?.() && "The notebook leaves out your own version of the listing that “Break it” has replaced. To get it back, press “Undo the edit”.",
    );
  };

  /* Return the versions of every cell on the page, including a shared one. */
  const everyCell = () => [...book.cells.versions, book.shared?.versions].filter(Boolean);

  /* Download the notebook, and return a message for the reader, even if that fails. It has the page's shared code if the
   * reader has edited that or `wantsShared`. */
  const save = async ({ wantsShared = false } = {}) => {
    const notebook = await fetch(link.href).then((response) => response.json()).catch(() => {});
    if (!notebook) return "The notebook could not be loaded, so nothing was saved. Check your connection, and then reload the page.";
    for (const versions of everyCell()) versions.catchUp();
    const { shared } = book;
    const isNew = shared && (wantsShared || isEdited(shared.versions)) && shared.versions.code !== shared.above.code;
    const changed = fillIn(notebook, isNew ? shared : undefined);
    if (changed.length) outdate(notebook, changed);
    return joined(
      book.share.save(link.href.split("/").at(-1), JSON.stringify(notebook, null, 1)),
      isNew && "The shared code is in a cell of its own, above your version of that cell.",
      changed.length && joined("It has no outputs from the first changed cell onwards, so run it before you hand it in.", whereToRun()),
      omissions(),
    );
  };

  // The page's links to its notebook download the reader's version too.
  document.addEventListener("click", async (event) => {
    if (event.target.closest("a")?.href !== link.href || location.protocol === "file:") return;
    if (!everyCell().some(isEdited) && !omissions() && !bets().some(isPlaced)) return;
    event.preventDefault();
    book.share.notify(await save());
  });

  return { save };
})();
