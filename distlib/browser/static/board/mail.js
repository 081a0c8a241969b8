/* The envelopes in flight. Each rests in a slot of a grid between the two rows of cards, so that none covers another,
 * and a wire runs through it from its sender to its receiver. It stays there for as long as there is room. */
"use strict";
(() => {
  const { el, svg, text, fill, least, isStill } = dsBoard;
  const FLIGHT_MILLISECONDS = 420;
  const GAP = 12;
  const FEW = 3; // this many envelopes get another chance at their full size
  const ORDINALS = ["first", "second", "third"];

  dsBoard.Mail = class {
    /* `cardOf` returns the element of a node's card. */
    constructor(stage, network, cast, cardOf) {
      Object.assign(this, { stage, network, cast, cardOf });
      this.wires = svg("svg.wires", { "aria-hidden": true });
      this.envelopes = new Map();
      this.spots = new Map(); // where each message last rested, measured from the centre of the network
      stage.prepend(this.wires);
    }

    /* Return an element's centre and size, measured from the corner of the stage. */
    box(element) {
      const { x, y, width, height } = element.getBoundingClientRect();
      const corner = this.stage.getBoundingClientRect();
      return { x: x - corner.x + width / 2, y: y - corner.y + height / 2, width, height };
    }

    /* Show the messages in flight. `face` returns the content of an envelope, and no envelope goes under `obstacle`. */
    draw(flying, face, { obstacle, isLively }) {
      for (const [id, { element, isLeaving }] of this.envelopes) {
        if (!isLeaving && flying.some((message) => message.id === id)) continue;
        element.remove();
        this.envelopes.delete(id);
      }
      this.trace(null);
      const arrivals = [];
      for (const message of flying) {
        if (!this.envelopes.has(message.id)) {
          const element = el(".envelope", { "data-hue": this.cast.hue(message.from), "data-tone": message.tone });
          this.network.append(element);
          for (const type of ["pointerenter", "pointerleave"]) element.addEventListener(type, () => this.trace(type === "pointerenter" && message));
          this.envelopes.set(message.id, { message, element });
          arrivals.push(this.envelopes.get(message.id));
        }
        const count = flying.filter(({ id }) => id === message.id).length;
        const isAmbiguous = flying.some(({ from, to, text }) => from !== message.from && to === message.to && text === message.text);
        this.envelopes.get(message.id).element.classList.toggle("db-ambiguous", isAmbiguous);
        const onLink = flying.filter(({ from, to }) => from === message.from && to === message.to);
        const place = onLink.findIndex(({ id }) => id === message.id);
        const order = onLink.length > count && text(ORDINALS[place] ?? "later", { count: place + 1 });
        const badge = [order, count > 1 && `×${count}`].filter(Boolean).join(" ");
        fill(this.envelopes.get(message.id).element, face(message), badge && el("span.count", {}, badge));
      }
      this.arrange(obstacle);
      if (isLively) arrivals.forEach((envelope, place) => this.fly(envelope, { isLeaving: false, delay: 110 * place }));
    }

    /* Highlight the wire of a message and the card that it is going to, and nothing else. */
    trace(message) {
      for (const other of this.stage.querySelectorAll(".db-traced")) other.classList.remove("db-traced");
      const wire = message && this.envelopes.get(message.id)?.ahead?.parentNode;
      if (wire) for (const element of [wire, this.cardOf(message.to)]) element.classList.add("db-traced");
    }

    /* Return a slot for each envelope, or undefined if there are too few. If `keeps`, none may leave its last spot. */
    plan(obstacle, keeps) {
      const area = this.box(this.network);
      const all = [...this.envelopes.values()];
      const width = Math.max(...all.map(({ element }) => element.offsetWidth)) + GAP;
      const height = Math.max(...all.map(({ element }) => element.offsetHeight)) + GAP;
      const taken = obstacle && !obstacle.hidden ? [this.box(obstacle)] : [];
      const isFree = ({ x, y }, size) =>
        taken.every((box) => Math.abs(x - box.x) >= (size.width + box.width) / 2 + 4 || Math.abs(y - box.y) >= (size.height + box.height) / 2 + 4);
      const [columns, rows] = [area.width / width, (area.height - GAP) / height].map((count) => Math.max(1, Math.floor(count)));
      const grid = Array.from({ length: columns * rows }, (_, cell) => ({
        x: area.x + (area.width * ((cell % columns) + 0.5 - columns / 2)) / columns,
        y: area.y + height * (Math.floor(cell / columns) + 0.5 - rows / 2),
      }));
      const slots = new Map();
      for (const envelope of all) {
        const size = { width: envelope.element.offsetWidth, height: envelope.element.offsetHeight };
        const spot = this.spots.get(envelope.message.id);
        const leeway = Math.max(0, (area.height - size.height) / 2 - 4);
        const before = spot && { x: area.x + spot.x, y: area.y + Math.max(-leeway, Math.min(leeway, spot.y)) };
        const wish = before ?? this.wish(envelope.message, area);
        const stays = keeps && before && isFree(before, size);
        const slot = stays ? before : least(grid.filter((cell) => isFree(cell, size)), ({ x, y }) => (x - wish.x) ** 2 + (y - wish.y) ** 2);
        if (!slot) return undefined;
        slots.set(envelope, slot);
        taken.push({ ...slot, ...size });
      }
      return slots;
    }

    /* Return the best place for an envelope: on its route, and nearer to its receiver than to its sender. */
    wish(message, area) {
      const [from, to] = [message.from, message.to].map((id) => this.box(this.cardOf(id)));
      const side = Math.sign(from.y - area.y) + Math.sign(to.y - area.y); // nonzero if both cards are in one row
      return { x: 0.3 * from.x + 0.7 * to.x, y: area.y + (side * area.height) / 8 + 10 * Math.sign(to.y - area.y) };
    }

    /* Give each envelope a slot. If there are too few, shrink the envelopes, then move them, and then make the network
     * taller. It stays tall until it is empty, unless the to-do list needs the room. */
    arrange(obstacle) {
      const { network, envelopes } = this;
      const isResized = this.width !== network.offsetWidth;
      this.width = network.offsetWidth;
      if (isResized) this.spots.clear();
      if (isResized || envelopes.size <= FEW) network.classList.remove("db-crowded");
      if (isResized || !envelopes.size || this.isSharingStage !== (obstacle.parentNode === this.stage && !obstacle.hidden)) network.style.minHeight = "";
      this.isSharingStage = obstacle.parentNode === this.stage && !obstacle.hidden;
      if (!envelopes.size || !network.offsetWidth) return this.wires.replaceChildren();
      let slots = this.plan(obstacle, true);
      if (!slots) network.classList.add("db-crowded");
      for (let tries = 0; !slots && tries < 100; tries++) {
        if (tries) network.style.minHeight = `${network.offsetHeight + 24}px`;
        slots = this.plan(obstacle, true) ?? this.plan(obstacle, false);
      }
      const area = this.box(network);
      for (const envelope of envelopes.values()) {
        const { element, message } = envelope;
        const slot = (envelope.slot = slots?.get(envelope) ?? area);
        this.spots.set(message.id, { x: slot.x - area.x, y: slot.y - area.y });
        element.style.left = `${slot.x - area.x + (area.width - element.offsetWidth) / 2}px`;
        element.style.top = `${slot.y - area.y + (area.height - element.offsetHeight) / 2}px`;
      }
      this.wires.replaceChildren(...[...envelopes.values()].map((envelope) => this.wire(envelope)));
    }

    /* Return the wire of an envelope, and keep its two halves for the envelope to fly along. */
    wire(envelope) {
      const { message, slot } = envelope;
      const port = (id, shift) => {
        const card = this.box(this.cardOf(id));
        const inward = Math.sign(slot.y - card.y);
        const reach = 0.36 * card.width;
        const x = card.x + Math.max(-reach, Math.min(reach, (slot.x - card.x) / 3)) + shift;
        return { x, y: card.y + inward * (card.height / 2 + 3), inward };
      };
      const shift = message.from === message.to ? 20 : 0;
      const [from, to] = [port(message.from, -shift), port(message.to, shift)];
      const half = (end) => {
        const bend = from.inward === to.inward ? `${(end.x + slot.x) / 2},${slot.y}` : `${(end.x + slot.x) / 2},${(end.y + 3 * slot.y) / 4}`;
        return svg("path.wire", { d: `M${slot.x},${slot.y}C${bend} ${end.x},${(end.y + slot.y) / 2} ${end.x},${end.y + 6 * end.inward}` });
      };
      Object.assign(envelope, { behind: half(from), ahead: half(to) });
      envelope.behind.classList.add("db-behind");
      const tip = svg("path.tip", { d: `M${to.x},${to.y}l-6,${10 * to.inward}h12z` });
      return svg("g", { "data-hue": this.cast.hue(message.from) }, envelope.behind, envelope.ahead, tip);
    }

    fly({ element, slot, behind, ahead }, { isLeaving, delay = 0 }) {
      const wire = isLeaving ? ahead : behind;
      if (isStill() || !wire?.isConnected || !this.network.offsetWidth) return undefined;
      const frames = Array.from({ length: 11 }, (_, step) => {
        const share = step / 10;
        const { x, y } = wire.getPointAtLength(share * wire.getTotalLength());
        return { translate: `${x - slot.x}px ${y - slot.y}px`, scale: 1 - 0.6 * share ** 2, opacity: 1 - share ** 6 };
      });
      const timing = { duration: FLIGHT_MILLISECONDS, delay, easing: "ease-in", fill: "backwards" };
      return element.animate(frames, { ...timing, direction: isLeaving ? "normal" : "reverse" });
    }

    /* Animate the delivery or the loss of an envelope, and return a promise that is fulfilled when it has gone. */
    async carry({ kind, envelope: message }, isTargetUp) {
      const envelope = message && this.envelopes.get(message.id);
      if (!envelope || isStill() || kind === "duplicate") return;
      const dropped = { opacity: [1, 0], rotate: ["0deg", "25deg"], translate: ["0 0", "0 40px"] };
      const isDropped = kind === "lose" && isTargetUp;
      const animation = isDropped ? envelope.element.animate(dropped, FLIGHT_MILLISECONDS) : this.fly(envelope, { isLeaving: true });
      envelope.isLeaving = true;
      await animation?.finished.catch(() => {});
      envelope.element.remove();
      // The board may have been redrawn in the meantime, with a new envelope for the same message.
      if (this.envelopes.get(message.id) === envelope) this.envelopes.delete(message.id);
    }

    /* Finish every flight immediately, because the player has already made the next move. */
    hurry() {
      for (const { element } of this.envelopes.values()) for (const animation of element.getAnimations()) animation.finish();
    }
  };
})();
