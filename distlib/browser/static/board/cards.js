/* A node's card, which shows its status, its memory and its disk, and the stake that is shown beside the cards. */
"use strict";
(() => {
  const { el, icon, isIcon, text, fill, isStill } = dsBoard;
  const SHADES = 6;
  const FEW_TOKENS = 3; // this many fit between the two figures of a stake
  const MOODS = new Map(Object.entries({ good: "happy", bad: "shocked", wait: "worried" })); // by the tone of a status

  const flash = (element, scale = 1.1) => {
    if (!isStill()) element.animate({ scale: [scale, 1] }, { duration: 450, easing: "ease-out" });
  };
  const pill = ({ text: words, tone }) => words && el("span.pill", { "data-tone": tone, title: words }, words);
  const store = (kind, ...content) => [el("span.caption", {}, icon(kind), text(kind)), el("span.content", {}, content)];
  const blank = (key) => el("span.blank", {}, text(key));
  const field = ({ caption, value }) => el("span.field", {}, caption && el("span.blank", {}, caption, " "), value);
  const picture = (symbol, isFirm) => (symbol === "photo" && isFirm ? dsBoard.snapshot("ann") : isIcon(symbol) && icon(symbol));
  const entry = ({ text: words, tag, shade, is_firm: isFirm, symbol }) =>
    shade < 0
      ? el("span.blank", {}, words)
      : el(isFirm ? "span.entry.firm" : "span.entry", { "data-hue": shade % SHADES }, tag && el("span.tag", {}, tag), picture(symbol, isFirm), words);

  /* Return a node whose entries are reduced to their words. If they are a log on its disk, the words stay on the disk. */
  const captioned = (node) => {
    const inLine = (parts) => parts.filter(Boolean).join(" · ");
    const words = inLine(node.entries?.map((each) => each.text) ?? []);
    return { ...node, entries: null, ...(node.isLogOnDisk ? { isLogOnDisk: false, disk: inLine([node.disk, words]) } : { caption: words }) };
  };

  /* Return a node's badge: a person's face, whose mood follows their status, or a machine's icon. */
  dsBoard.badge = ({ symbol, portrait, name, status, isUp, mood }) => {
    if (symbol !== "person" && symbol !== "mask") return el("span.badge", {}, icon(isIcon(symbol) ? symbol : "server"));
    return el("span.badge.portrait", {}, dsBoard.face(portrait ?? name, mood ?? MOODS.get(isUp === false ? "bad" : status?.tone)));
  };

  dsBoard.Card = class {
    constructor(name, hue) {
      this.parts = Object.fromEntries(["head", "controls", "entries", "memory", "disk", "sticker", "doing"].map((part) => [part, el(`.${part}`)]));
      const { head, controls, entries, memory, disk, sticker, doing } = this.parts;
      const attributes = { role: "group", "aria-label": name, "data-hue": hue };
      this.element = el(".card", attributes, head, controls, entries, doing, el(".stores", {}, memory, disk), sticker);
    }

    /* Show a node with its buttons and the `result` of an experiment. If `isLively`, draw attention to what has changed.
     * If `isActedOut`, the tableau shows its entries, so the card reduces them to a caption. */
    draw(whole, buttons, { isWorking, isActedOut, isLively, result }) {
      const { head, controls, entries, memory, disk, sticker, doing } = this.parts;
      const node = isActedOut ? captioned(whole) : whole;
      fill(doing, node.caption);
      fill(sticker, result);
      const status = node.isUp ? node.status : { text: text("crashed"), tone: "bad" };
      this.element.classList.toggle("db-down", !node.isUp);
      this.element.classList.toggle("db-working", isWorking);
      const others = [buttons ?? []].flat(2).filter(Boolean);
      const plug = others.at(-1)?.matches(".db-crash") && others.pop();
      fill(head, dsBoard.badge(node), el(".who", {}, el("span.name", {}, node.name), pill(status)), plug);
      fill(controls, node.figure && el("span.figure", {}, node.figure), others);
      // The row keeps its height when its button goes, so that the card doesn't jump about.
      if (controls.querySelector(".db-button")) controls.classList.add("db-used");
      if (isLively && this.figure !== node.figure && node.figure) flash(controls.firstChild);
      this.figure = node.figure;

      const known = node.memory?.length ? node.memory.map(field) : blank(node.isUp ? "empty" : "erased");
      const boxes = node.entries?.length ? node.entries.map(entry) : blank("empty");
      const log = node.isLogOnDisk && el(".entries", {}, boxes);
      const rows = [
        [entries, log ? null : node.entries, !log && boxes],
        [memory, node.memory, store("memory", known)],
        [disk, node.disk, [store("disk", node.disk || (!log && blank("empty"))), log]],
      ];
      for (const [part, value, content] of rows) {
        part.hidden = value === null;
        if (fill(part, content) && isLively) flash(part);
      }
    }
  };

  /* The padlock of a lock service or a cache. It hangs on the card of the node that their status names as its holder,
   * or on their own card if they are locked and name nobody. */
  dsBoard.Padlock = class {
    constructor(cards) {
      this.cards = cards;
      this.element = el("span.padlock", {}, icon("lock"));
    }

    draw(nodes, isLively) {
      const { element } = this;
      const keeper = nodes.find(({ symbol, isUp, status }) => isUp && (symbol === "lock" || (symbol === "bolt" && status.tone === "wait")));
      const named = nodes.filter((node) => keeper && node !== keeper && keeper.status.text.includes(node.name));
      const holder = named.length === 1 ? named[0] : keeper?.status.tone === "wait" && keeper;
      if (!holder) return element.remove();
      const card = this.cards.get(holder.id).element;
      if (element.parentNode === card) return undefined;
      const before = (element.isConnected ? element : this.cards.get(keeper.id).element).getBoundingClientRect();
      card.append(element);
      const after = element.getBoundingClientRect();
      const flight = { translate: [`${before.x - after.x}px ${before.y - after.y}px`, "0 0"], scale: [1, 1.7, 1] };
      return isLively && !isStill() && element.animate(flight, { duration: 800, easing: "ease-in-out" });
    }
  };

  const figure = ({ caption, value }) => el(".amount", {}, el("span.blank", {}, caption), " ", el("b", {}, value));
  const token = ({ symbol, group, is_missing: isMissing, is_extra: isExtra }, place, all) => {
    const looks = `span.token${isMissing ? ".missing" : ""}${isExtra ? ".extra" : ""}${place && all[place - 1].group !== group ? ".apart" : ""}`;
    return el(looks, {}, isIcon(symbol) ? icon(symbol) : el("span", { "data-symbol": symbol }));
  };
  const claim = ({ name, isGoal, text: meaning }, isBroken) => {
    const [good, bad] = isGoal ? ["reachable", "unreachable"] : ["holds", "broken"];
    const status = pill({ text: text(isBroken ? bad : good), tone: isBroken ? "bad" : "good" });
    return el(".claim", {}, el("b", {}, name), status, meaning && el("span.blank", {}, meaning));
  };

  /* Show the display's stake in `element` or, if it has none, whether each claim holds. */
  dsBoard.drawStake = (element, { stake, won, crashes }, claims, isLively) => {
    const left = Number.isInteger(crashes) && el("span.crashes", { "data-count": crashes }, icon("plug"), el("span", {}, text("crashesLeft", { count: crashes })));
    const hasContent = stake ? stake.note || stake.figures.length || stake.tokens.length : claims.length;
    element.hidden = !hasContent && !left;
    element.dataset.tone = stake?.tone ?? (won ? "bad" : "good");
    const [first, ...others] = stake?.figures.map(figure) ?? [];
    const tokens = stake?.tokens.length > 0 && el(".tokens", { "aria-hidden": true }, stake.tokens.map(token));
    const isBetween = tokens && others.length === 1 && stake.tokens.length <= FEW_TOKENS;
    const hasChanged = fill(
      element,
      first && el(".amounts", {}, first, isBetween && tokens, others),
      !isBetween && tokens,
      !stake && claims.map((one) => claim(one, won?.claims.includes(one.id))),
      el(".standing", {}, el("span", {}, stake?.note), left),
    );
    if (hasChanged && isLively) flash(element, 1.03);
  };
})();
