/* The envelopes in flight. Each rests in a slot of a grid between the two rows of cards, so that none covers another,
 * and a wire runs through it from its sender to its receiver. */
"use strict";
(() => {
  const { el, svg, fill, least, isStill } = dsBoard;
  const FLIGHT_MILLISECONDS = 420;
  const GAP = 12;

  dsBoard.Mail = class {
    /* `cardOf` returns the element of a node's card. */
    constructor(stage, network, cast, cardOf) {
      Object.assign(this, { stage, network, cast, cardOf });
      this.wires = svg("svg.wires", { "aria-hidden": true });
      this.envelopes = new Map();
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
      for (const [id, { element }] of this.envelopes) {
        if (flying.some((message) => message.id === id)) continue;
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
        fill(this.envelopes.get(message.id).element, face(message), count > 1 && el("span.count", {}, `×${count}`));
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

    /* Return the slots that are free of the obstacle. */
    slots(obstacle) {
      const area = this.box(this.network);
      const elements = [...this.envelopes.values()].map(({ element }) => element);
      const width = Math.max(...elements.map((element) => element.offsetWidth)) + GAP;
      const height = Math.max(...elements.map((element) => element.offsetHeight)) + GAP;
      const [columns, rows] = [area.width / width, (area.height - GAP) / height].map((count) => Math.max(1, Math.floor(count)));
      const covered = obstacle && !obstacle.hidden && this.box(obstacle);
      const slots = [];
      for (let row = 0; row < rows; row++) {
        for (let column = 0; column < columns; column++) {
          const x = area.x + (area.width * (column + 0.5 - columns / 2)) / columns;
          const y = area.y + height * (row + 0.5 - rows / 2);
          const isCovered =
            covered && Math.abs(x - covered.x) < (width + covered.width) / 2 && Math.abs(y - covered.y) < (height + covered.height - GAP) / 2;
          if (!isCovered) slots.push({ x, y });
        }
      }
      return slots;
    }

    /* Return the best place for an envelope: on its route, and nearer to its receiver than to its sender. */
    wish(message, area) {
      const [from, to] = [message.from, message.to].map((id) => this.box(this.cardOf(id)));
      const side = Math.sign(from.y - area.y) + Math.sign(to.y - area.y); // nonzero if both cards are in one row
      return { x: 0.3 * from.x + 0.7 * to.x, y: area.y + (side * area.height) / 8 + 10 * Math.sign(to.y - area.y) };
    }

    /* Give each envelope a slot. If there are too few, shrink the envelopes, and then make the network taller. */
    arrange(obstacle) {
      const { network, envelopes } = this;
      network.classList.remove("db-crowded");
      network.style.minHeight = "";
      if (!envelopes.size || !network.offsetWidth) return this.wires.replaceChildren();
      if (this.slots(obstacle).length < envelopes.size) network.classList.add("db-crowded");
      for (let tries = 0; tries < 100 && this.slots(obstacle).length < envelopes.size; tries++) {
        network.style.minHeight = `${network.offsetHeight + 24}px`;
      }
      const [free, area] = [this.slots(obstacle), this.box(network)];
      const isResized = this.width !== network.offsetWidth;
      this.width = network.offsetWidth;
      const all = [...envelopes.values()];
      for (const envelope of all) {
        const before = !isResized && envelope.slot; // an envelope that has a place stays near it
        const wish = before || this.wish(envelope.message, area);
        envelope.cost = ({ x, y }) => (before ? 4 : 1) * ((x - wish.x) ** 2 + (y - wish.y) ** 2);
        envelope.slot = least(free, envelope.cost) ?? wish;
        free.splice(free.indexOf(envelope.slot), 1);
      }
      // Two envelopes swap slots if that suits them better, which uncrosses their wires.
      for (const one of all) {
        for (const other of all) {
          const gain = one.cost(one.slot) + other.cost(other.slot) - one.cost(other.slot) - other.cost(one.slot);
          if (gain > 1) [one.slot, other.slot] = [other.slot, one.slot];
        }
      }
      for (const { element, slot } of all) {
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
      await animation?.finished.catch(() => {});
      envelope.element.remove();
      this.envelopes.delete(message.id);
    }

    /* Finish every flight immediately, because the player has already made the next move. */
    hurry() {
      for (const { element } of this.envelopes.values()) for (const animation of element.getAnimations()) animation.finish();
    }
  };
})();
