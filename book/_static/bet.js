/* Place your bet: the rest of the chapter stays hidden until the reader enters a number or chooses to skip the bet. */
"use strict";
book.bets = (() => {
  const KEPT = "bet "; // storage key prefix, followed by the page and the bet's index
  const SKIPPED = "skipped "; // the same, for a bet that the reader has skipped
  const IS_RIGHT = 0.1; // the largest error that counts as correct, as a share of the result
  const MOST_DOTS = 1000; // a larger total is drawn as a bar

  const round = (number) =>
    number.toLocaleString("en", Math.abs(number) < 1 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 3 });
  /* Format a number with its unit. */
  const counted = (number, unit) => `${round(number)}${unit && unit !== "%" ? " " : ""}${unit}`;
  const element = (tag, className, ...content) => {
    const made = Object.assign(document.createElement(tag), { className });
    made.append(...content);
    return made;
  };

  /* ---- Reading the reader's input ---- */

  /* Parse a number, or return NaN. A comma before three digits separates thousands, and any other is a decimal comma. */
  const numberIn = (words) => {
    if (/^[1-9]\d{0,2}([, _]\d{3})+(\.\d+)?$/.test(words)) return Number(words.replace(/[, _]/g, ""));
    return /^(\d+([.,]\d*)?|[.,]\d+)(e[-+]?\d+)?$/.test(words) ? Number(words.replace(",", ".")) : NaN;
  };

  /* Remove the question's own unit from the end of the input, as in "48 hours" or "2x". */
  const withoutUnit = (words, { unit }) => {
    const [, number, suffix] = words.match(/^(.*\d) ?([\p{L}×][\p{L} ]*)$/u) ?? [];
    const known = ` ${unit} `.includes(` ${suffix} `) || ` ${unit} `.includes(` ${suffix}s `);
    return known || (/^[x×]$/.test(suffix) && /^(times|倍)/.test(unit)) ? number : words;
  };

  /* Return `{ bet }` in the unit of the question, or `{ problem }` if the input is impossible or could be misread. In
   * that case, `readings` has what it may mean. */
  const read = (input, about) => {
    const { unit, most } = about;
    const isCount = Boolean(most) && unit !== "%";
    /* Superscripts aren't normalized, because 10³ would become 103. */
    const words = withoutUnit(input.replace(/[^⁰¹²³⁴-⁹]+/g, (part) => part.normalize("NFKC")).replaceAll("。", ".").replace(/\s+/g, " ").trim().toLowerCase(), about);
    const [, percent] = words.match(/^(.+?) ?%$/) ?? [];
    const [, part, divider, whole] = words.match(/^(.+?) ?([/⁄]|out of|of|in) ?(.+)$/) ?? [];
    const isShare = Boolean(percent || part);

    let bet = numberIn(percent ?? words);
    if (part) bet = ((most ?? 1) * numberIn(part)) / numberIn(whole);
    else if (percent && isCount) bet = (most * bet) / 100;

    if (/^[-−]\s?[\d.]/.test(words)) return { problem: "The answer can't be negative." };
    if (!Number.isFinite(bet)) return { problem: "Please enter a single number, in the unit shown beside the field." };
    if (!most && ((percent && unit !== "%") || (part && (unit === "%" || /[a-z]/.test(divider))))) {
      return { problem: "This question doesn't ask for a share. Please enter a plain number." };
    }
    if (most && bet > most) return { problem: `The answer can't be more than ${counted(most, isCount ? "" : "%")}.` };
    if (isCount && !isShare && (!Number.isInteger(bet) || /\.\d{3}$/.test(words))) {
      return { problem: "Please enter a whole number, or a share such as 25% or 1/4." };
    }
    if (unit === "%" && !isShare && bet > 0 && bet < 1) {
      return { problem: `Do you mean ${round(100 * bet)}% or ${round(bet)}%?`, readings: [100 * bet, bet].map((one) => `${Number(one.toPrecision(12))}%`) };
    }
    return { bet: isCount ? Math.round(bet) : bet };
  };

  /* ---- Comparing the bet with the result ---- */

  /* Return the relative error of a bet. */
  const distance = ({ bet, result }) => (bet === result ? 0 : Math.abs(bet - result) / Math.max(Math.abs(bet), Math.abs(result)));
  const isClose = ({ bet, result }) => Math.abs(bet - result) <= IS_RIGHT * result * (1 + 1e-9); // despite rounding
  /* Describe the error in the unit of the question. */
  const verdict = ({ bet, result, unit }) => {
    if (distance({ bet, result }) === 0) return "Exactly right!";
    const plural = unit === "%" ? "points" : unit.replace(/^of [\d,]+ ?|^times .*/, "");
    const error = Math.abs(bet - result);
    const off = counted(error, error === 1 ? "" : plural);
    return `${isClose({ bet, result }) ? "Close: you" : "You"} were ${off} too ${bet < result ? "low" : "high"}.`;
  };

  /* Draw a count as filled dots among all the possible ones. */
  const dots = (value, most) => {
    const all = Array.from({ length: most }, (_, index) => element("i", index < Math.round(value) ? "bet-filled" : ""));
    const grid = element("span", "bet-dots", ...all);
    grid.style.setProperty("--columns", { 100: 20, 300: 30, 1000: 50 }[most] ?? Math.max(10, Math.ceil(Math.sqrt(3 * most))));
    return grid;
  };
  /* Draw a value as a bar. An infinite one fades out at the edge. */
  const bar = (value, longest) => {
    const drawn = element("span", value === Infinity ? "bet-bar bet-endless" : "bet-bar");
    drawn.style.setProperty("--share", Math.min(value / longest || 0, 1));
    return drawn;
  };

  /* Draw the bet, if there is one, beside the result and on the same scale. */
  const picture = ({ result, unit, most, isEndless }, bet) => {
    const hasDots = Boolean(most) && most <= MOST_DOTS;
    const longest = most ?? (isEndless ? 8 * (bet || 1) : Math.max(bet ?? 0, result ?? 0));
    const panel = (className, label, value) => {
      const amount = value === Infinity ? [element("b", "", "Forever")] : [element("b", "", round(value)), unit === "%" ? unit : ` ${unit}`];
      const drawing = hasDots ? dots(value, most) : bar(value, longest);
      drawing.ariaHidden = "true";
      return element("div", className, element("span", "bet-label", label), " ", element("span", "bet-amount", ...amount), drawing);
    };
    const drawn = element("div", hasDots ? "bet-picture bet-paired" : "bet-picture");
    if (bet !== undefined) drawn.append(panel("bet-mine", "Your bet:", bet));
    if (result !== null || isEndless) drawn.append(panel("bet-outcome", "The experiment:", result ?? Infinity));
    return drawn;
  };

  const ASSIGNMENT = /^(my_bet = (?:\w+ = )*)([\d_.]+(?:e[-+]?\d+)?)/m;
  const literals = new Map(); // the number that stands for the reader's bet, by the cell that assigns it
  /* Return some code of a cell with the reader's bet in it, if the cell has a bet and they have placed it. */
  const writeInto = (code, cell) => code.replace(ASSIGNMENT, (_, names, written) => names + (literals.get(cell) ?? written));

  /* Return a function that shows a bet in the code and its output, or the book's sample bet if it is given none. The cell
   * then dispatches "bet", whose detail says whether the bet `isNew`. */
  const listings = (section, { sample }) => {
    /* The element is looked up each time, because splitting a listing into lines replaces its elements. */
    const assigned = (token) => (token?.nextElementSibling?.textContent === "=" ? assigned(token.nextElementSibling.nextElementSibling) : token);
    const literal = () => assigned([...section.querySelectorAll(".cell_input .n")].find((name) => name.textContent === "my_bet"));
    const written = literal()?.textContent;
    /* The code may hold 0.99 and print 99%. */
    const scale = Number(written) / sample || 1;
    const PRINTED = /(your bet: )[\d,]*\.?\d+/;
    return (bet, isNew) => {
      if (written) {
        const cell = literal().closest(".cell");
        literals.set(cell, bet === undefined ? undefined : Number((bet * scale).toPrecision(12)));
        literal().textContent = literals.get(cell) ?? written;
        cell.dispatchEvent(new CustomEvent("bet", { detail: { isNew } }));
      }
      const line = [...section.querySelectorAll(".cell_output pre")].find((output) => PRINTED.test(output.textContent));
      for (const text of line?.querySelectorAll(".line") ?? []) {
        text.textContent = text.textContent.replace(PRINTED, (_, words) => words + round(bet ?? sample));
      }
    };
  };

  /* ---- The form ---- */

  const place = (form) => {
    const about = JSON.parse(form.dataset.bet);
    const parts = [...document.querySelectorAll(`.bet-result[data-of-bet="${about.number}"]`)];
    const [result] = parts; // the rest of the bet's own section; the other parts are later sections
    const name = `${book.page} ${about.number}`;
    const field = form.elements.bet;
    const note = form.querySelector("output");
    const kept = book.visit.get(`bet ${about.number}`) ?? {};
    let { revealed } = kept; // the position of a part that a link or a search has opened
    let replaced; // the stored bet, while the reader is betting again
    book.visit.keep(`bet ${about.number}`, () => ({ revealed, replaced, typed: field.value }));
    const told = element("div", "bet-told");
    told.tabIndex = -1;
    form.after(told);
    result.querySelectorAll(".cell_output pre").forEach(book.splitLines);
    const showInListings = listings(result, about);

    const say = (words, isProblem = false) => {
      note.textContent = words;
      field.ariaInvalid = String(isProblem);
    };
    const open = (opened) => {
      for (const part of opened) part.hidden = false;
      if (!field.value) say("");
      document.dispatchEvent(new Event("opened"));
    };
    const stored = () => [book.store.get(KEPT + name)?.bet].find(Number.isFinite);
    /* The stored bet stands until there is a new one. */
    const hide = () => {
      replaced = stored();
      told.replaceChildren();
      form.hidden = false;
      for (const part of parts) part.hidden = "until-found";
    };
    const again = () => {
      revealed = undefined;
      book.store.set(SKIPPED + name);
      hide();
      field.focus();
    };
    /* Reveal the result, and compare it with the bet unless that was skipped. */
    const show = (bet = stored(), isNew = false) => {
      replaced = undefined;
      open(parts);
      form.hidden = true;
      showInListings(bet, isNew);
      let words = "The result is below.";
      if (bet === undefined) words = about.sample === null ? words : `The code below uses a sample bet of ${round(about.sample)}.`;
      else if (about.result !== null) words = verdict({ ...about, bet });
      else if (about.isEndless) words = "No number would have been high enough.";
      const button = element("button", "", bet === undefined ? "Hide the result" : "Bet again");
      button.onclick = again;
      told.replaceChildren(picture(about, bet), element("p", "bet-verdict", element("span", "", words), " ", button));
    };

    const choice = (words) => {
      const onclick = () => {
        field.value = words;
        field.oninput();
        form.requestSubmit();
      };
      return Object.assign(element("button", "", words), { type: "button", onclick });
    };
    form.onsubmit = (event) => {
      event.preventDefault();
      const { bet, problem, readings = [] } = read(field.value, about);
      if (problem) {
        say(problem, true);
        note.append(...readings.flatMap((words) => [" ", choice(words)])); // A phone's keypad has no percent sign.
        field.focus();
        return;
      }
      book.store.set(KEPT + name, { ...about, bet, title: book.title() });
      show(bet, true);
      told.focus();
    };
    field.oninput = () => {
      const { bet, problem } = read(field.value, about);
      say(problem ? "" : `You are betting on ${counted(bet, about.unit)}.`);
    };
    form.querySelector("[type=button]").onclick = () => {
      book.store.set(SKIPPED + name, true);
      show();
      told.focus();
    };

    /* A link or a search hit in a later section opens only those sections, so the reader can still come back and bet. */
    const openAt = (target) => {
      revealed = revealed === 0 || result.contains(target) ? 0 : 1;
      if (revealed) open(parts.slice(1));
      else if (!form.hidden) show();
    };
    for (const part of parts) part.addEventListener("beforematch", ({ target }) => openAt(target));
    const reveal = () => {
      const places = [document.querySelector(":target"), document.getElementById(location.hash.slice(1))];
      const target = places.find((one) => parts.some((part) => part.hidden && part.contains(one)));
      if (!target) return;
      openAt(target);
      target.scrollIntoView();
    };
    addEventListener("DOMContentLoaded", reveal);
    addEventListener("hashchange", reveal);

    /* The reader may bet in another tab, or on a later visit before they go back to this one. */
    const catchUp = () => (stored() !== replaced || book.store.get(SKIPPED + name)) && show();
    book.store.watch(KEPT + name, catchUp);
    catchUp();
    if (kept.replaced !== undefined && kept.replaced === stored()) hide();
    if (!form.hidden && parts[revealed]) openAt(parts[revealed]);
    if (kept.typed && !field.value) {
      field.value = kept.typed;
      field.oninput();
    }
  };
  document.querySelectorAll("form.bet").forEach(place);
  return { ASSIGNMENT, KEPT, counted, distance, isClose, picture, read, writeInto };
})();
book.pressedEarly?.click();
