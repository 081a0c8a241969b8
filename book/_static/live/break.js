/* The button after "Break it", which makes the edit that the text names and runs the checks. See book/_ext/break_buttons.py. */
"use strict";
{
  const CONTROLS = `<button>Make this edit and run the check</button> <button hidden>Stop</button> <button hidden>Undo the edit</button>
    <a>Go to the listing</a> <div class="break-change" hidden></div> <span role="status"></span> <div aria-live="polite"></div>`;
  const REPLACED = "replaced "; // a storage key, followed by the page and the button's anchor
  const RESTING_MILLISECONDS = 150;
  const places = [...document.querySelectorAll(".break-it")];
  const setAsides = []; // for each button, a function that says whether it is holding back the reader's version
  const make = (tag, className, textContent) => Object.assign(document.createElement(tag), { className, textContent });

  /* Return the lines that an edit removes and those that it adds, and the unchanged lines `above` and `below` them. */
  const difference = (original, edited) => {
    const [removed, added] = [original.split("\n"), edited.split("\n")];
    const [above, below] = [[], []];
    while (removed.length && removed[0] === added[0]) {
      above.push(removed.shift());
      added.shift();
    }
    while (removed.length && removed.at(-1) === added.at(-1)) {
      below.unshift(removed.pop());
      added.pop();
    }
    return { removed, added, above, below };
  };
  const describe = ({ removed, added }) => {
    const indent = Math.min(...[...removed, ...added].filter((line) => line.trim()).map((line) => line.search(/\S/)));
    const part = (words, tag, lines) =>
      lines.length ? [make("span", "", words), make(tag, "", lines.map((line) => line.slice(indent)).join("\n"))] : [];
    return [...part("Removed", "del", removed), ...part("Added", "ins", added)];
  };
  /* Return a reader's version of a cell with the change made, or undefined unless it has the lines to remove exactly once. */
  const applied = (code, { removed, added }) => {
    const [old, replacement] = [removed, added].map((lines) => ["", ...lines, ""].join("\n"));
    const parts = `\n${code}\n`.split(old);
    return removed.length && parts.length === 2 ? parts.join(replacement).slice(1, -1) : undefined;
  };

  /* Return the lines that have code, each as its `text` without any comment, and its `place` among all the lines. */
  const statementsIn = (lines) => lines.map((line, place) => ({ text: line.replace(/#.*/, "").trimEnd(), place })).filter(({ text }) => text);
  /* Return a reader's version of a cell with the change taken back, or undefined unless it has the change exactly once. The
   * change is recognized by the code on either side of it, because a deletion leaves nothing else to look for. */
  const reverted = (code, change) => {
    const lines = code.split("\n");
    const own = statementsIn(lines);
    const [above, added, below] = [change.above, change.added, change.below].map(statementsIn);
    const startsIn = (statements, pattern) =>
      [...statements.keys()].filter((start) => pattern.every(({ text }, offset) => statements[start + offset]?.text === text));
    let reach = 1;
    const pattern = () => [...above.slice(-reach), ...added, ...below.slice(0, reach)];
    while (startsIn([...above, ...added, ...below], pattern()).length > 1) reach++;
    const starts = startsIn(own, pattern());
    if (starts.length !== 1) return undefined;
    const first = starts[0] + above.slice(-reach).length;
    /* Comments and blank lines that the book has above the change stay above it. */
    const gap = change.above.length - (above.at(-1)?.place ?? -1) - 1;
    const earliest = (own[first - 1]?.place ?? -1) + 1;
    const from = added.length ? own[first].place : Math.min(earliest + gap, own[first]?.place ?? lines.length);
    const count = added.length ? own[first + added.length - 1].place + 1 - from : 0;
    return lines.toSpliced(from, count, ...change.removed).join("\n");
  };

  /* Call `warmUp` once the reader seems about to press a button: a link has led to it, or the pointer or the focus rests on
   * it. A button that scrolls under a resting pointer gets no "pointermove", so a reader who only reads downloads nothing. */
  const anticipate = (place, button, warmUp) => {
    let timer;
    const arrive = () => (timer ??= setTimeout(warmUp, RESTING_MILLISECONDS));
    const leave = () => {
      clearTimeout(timer);
      timer = undefined;
    };
    button.addEventListener("pointermove", ({ pointerType }) => pointerType === "touch" || arrive());
    button.addEventListener("focus", arrive);
    for (const type of ["pointerleave", "blur", "click"]) button.addEventListener(type, leave);
    const followLink = () => location.hash === `#${place.id}` && warmUp();
    addEventListener("hashchange", followLink);
    followLink();
  };

  const offer = (place, { open, check, checkAhead, source }) => {
    const cell = document.querySelector(`.tag_edited-by-${place.id}`);
    const versions = book.cells.versionsOf(cell);
    const edited = JSON.parse(place.dataset.edited);
    const change = difference(versions.original, edited);
    const controls = Object.assign(make("div", "live"), { innerHTML: CONTROLS });
    const [button, stop, undo, link, shown, status, answer] = controls.children;
    const view = { answer, status, stop, say: (words) => (status.textContent = words) };
    const [firstWords, setAside] = [button.textContent, make("p", "", "Your own version of the listing is set aside until you undo this edit.")];
    place.classList.add("cell");
    place.append(controls);
    shown.append(...describe(change), setAside);
    cell.id ||= `${place.id}-listing`;
    Object.assign(link, { href: `#${cell.id}`, onclick: () => book.cells.reveal(cell) });

    const name = `${REPLACED}${book.page} ${place.id}`;
    let unstored; // the code that the button last replaced, if the storage has refused it
    let isRunning = false;
    let answered; // the code of every cell when the checks last ran
    const state = () => JSON.stringify(book.cells.versions.map(({ code }) => code));
    const inputs = source ? [...book.listings.keys()] : book.cells.inputsOf(cell); // A kernel's checks may need any cell.
    const keptAnswer = book.cells.keepAnswer(`answer of ${place.id}`, answer, () => book.cells.workIn(inputs));
    /* The edit may have followed the reader from the other language. */
    const wordings = new Set([edited, ...(book.visit.get(`edit of ${place.id}`) ?? [])]);
    book.visit.keep(`edit of ${place.id}`, () => [...wordings]);
    const broken = (code) => (code === versions.original ? edited : applied(code, change));
    /* Return the reader's version that the button has replaced whole, because it lacked the lines to change. */
    const replacedWhole = () => versions.earlier.find((code) => code === (unstored ?? book.store.get(name)) && broken(code) === undefined);
    /* Return the code to go back to, if the cell has the edit. It may have been made in another tab, or on an earlier visit. */
    const before = () => {
      const unbroken = wordings.has(versions.code) ? versions.original : versions.earlier.find((code) => broken(code) === versions.code);
      const repaired = unbroken ?? reverted(versions.code, change);
      return repaired === undefined ? undefined : (replacedWhole() ?? repaired);
    };
    const isSetAside = () => before() !== undefined && replacedWhole() !== undefined;
    setAsides.push(isSetAside);
    const follow = () => {
      const isMade = before() !== undefined;
      button.textContent = isMade ? "Run the check" : firstWords;
      shown.hidden = !isMade;
      undo.hidden = !isMade || isRunning;
      setAside.hidden = !isSetAside();
      if (answer.hasChildNodes() && answered !== state()) book.cells.markOutOfDate(place);
      else book.cells.label(place);
    };
    /* Replace the listing's code. The listing is above the button, which mustn't move when the listing grows. */
    const write = (code, options) => {
      const { top } = place.getBoundingClientRect();
      open(cell).write(code, options);
      book.cells.markChanges(open(cell).field, versions.original);
      scrollBy({ top: place.getBoundingClientRect().top - top, behavior: "instant" });
    };

    button.onclick = async () => {
      if (isRunning) return;
      if (book.cells.isBusy()) return view.say(book.cells.BUSY);
      versions.catchUp();
      if (before() === undefined) {
        const replaced = versions.code;
        unstored = book.store.set(name, replaced) ? undefined : replaced;
        write(broken(replaced) ?? edited, { keepsCurrent: true });
      }
      answer.replaceChildren();
      answered = state();
      isRunning = true;
      follow();
      await keptAnswer.record(() => check(cell, view).then(() => source?.isFromKernel)).catch((error) => view.say(error.message));
      isRunning = false;
      follow();
      const { top, bottom } = place.getBoundingClientRect();
      if (top > 0 && top < innerHeight && bottom > innerHeight) controls.scrollIntoView(); // unless the reader has scrolled away
    };
    stop.onclick = () => {
      book.cells.stop();
      button.focus();
    };
    undo.onclick = () => {
      versions.catchUp();
      /* Taking the edit back would lose what the reader has written since, unless the lines are simply put back. */
      const keepsCurrent = broken(before() ?? versions.code) !== versions.code && !wordings.has(versions.code);
      write(before() ?? versions.code, { keepsCurrent });
      answer.replaceChildren();
      if (keepsCurrent) view.say("Your own version is restored. To see what you wrote after the edit, press “Earlier version” below the listing.");
      else if (versions.code !== versions.original) view.say("Your own version is restored.");
      else if (versions.earlier.length) view.say("The book's code is restored. To see your own edits, press “Earlier version” below the listing.");
      else view.say("The book's code is restored.");
      unstored = undefined;
      book.store.set(name);
      follow();
      button.focus();
    };
    document.addEventListener("input", () => setTimeout(follow), { capture: true }); // once the editor has stored its code
    versions.addEventListener("change", follow);
    if (checkAhead) anticipate(place, button, () => checkAhead(cell, edited));
    if (keptAnswer.restore(source)) answered = state();
    follow();
  };

  /* Show the page's buttons. `open` gives a cell an editor, `check` runs the checks for a cell and answers in a view, and
   * `checkAhead`, which is optional, prepares the answer for a cell's edit. A kernel names itself as the `source` of answers. */
  book.offerBreaks = (runner) => places.forEach((place) => offer(place, runner));

  /* Return whether a button has set aside the reader's own version of a listing. */
  book.hasSetAside = () => setAsides.some((isSetAside) => isSetAside());

  if (location.protocol === "file:") {
    for (const place of places) place.innerHTML = book.fileNotice();
  }
}
