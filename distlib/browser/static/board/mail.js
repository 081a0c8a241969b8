/* The envelopes in flight. Each waits in its receiver's lane, between the two rows of cards, and an arrow leads on from
 * it. The envelopes of one link queue in the order in which they were sent, with the oldest nearest to the receiver.
 * An envelope stays where it is for as long as there is room for the others and for the tableau, and they look tidy together.
 * On a narrow or crowded stage, a tray holds each receiver's envelopes and takes the place of their arrows. */
"use strict";
(() => {
  const { el, svg, fill, isStill, within, Tray } = dsBoard;
  const FLIGHT_MILLISECONDS = 420;
  const GAP = 10; // between two envelopes
  const [LEAST_LEAD, MOST_LEAD] = [14, 44]; // between a card and the first envelope of its lane
  const ROOMY_PIXELS = 90; // what each half of the network keeps for envelopes before that lead is lengthened
  const CRAMPED_PIXELS = 150; // in a narrower lane, an envelope's label would wrap
  const MOST_ABREAST = 4;
  const MANY = 5; // more envelopes than this are flattened; a wide stage has room for one more
  const NARROW_PIXELS = 600; // as in board.css

  const overlap = (one, other, margin) =>
    Math.abs(one.x - other.x) < (one.width + other.width) / 2 + margin && Math.abs(one.y - other.y) < (one.height + other.height) / 2 + margin;

  /* Return whether a grid of slots would fit in fewer rows. */
  const hasGaps = (slots) => {
    const depths = slots.map(({ depth }) => depth);
    const rows = 1 + Math.round((Math.max(...depths) - Math.min(...depths)) / (slots[0].height + GAP));
    return rows > Math.ceil(slots.length / new Set(slots.map(({ x }) => Math.round(x))).size);
  };

  dsBoard.Mail = class {
    /* `cardOf` returns the element of a node's card. If `mayReorder`, envelopes wait side by side rather than in a queue.
     * A replay has a fixed height, so there is room for trays only if this `isGame`. */
    constructor(stage, network, cast, cardOf, { mayReorder, isGame }) {
      Object.assign(this, { stage, network, cast, cardOf, mayReorder, isGame, hasTableau: false });
      this.wires = svg("svg.wires", { "aria-hidden": true });
      this.envelopes = new Map();
      this.receivers = new Set();
      this.order = []; // the messages' ids, oldest first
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
        this.receivers.add(message.to);
        if (!this.envelopes.has(message.id)) {
          const element = el(".envelope", { "data-hue": this.cast.hue(message.from), "data-tone": message.tone });
          this.network.append(element);
          for (const type of ["pointerenter", "pointerleave"]) element.addEventListener(type, () => this.trace(type === "pointerenter" && message));
          this.envelopes.set(message.id, { message, element });
          arrivals.push(this.envelopes.get(message.id));
        }
        const count = flying.filter(({ id }) => id === message.id).length;
        fill(this.envelopes.get(message.id).element, face(message), count > 1 && el("span.count", {}, `×${count}`));
      }
      this.order = [...new Set(flying.map(({ id }) => id))];
      this.arrange(obstacle);
      if (isLively) arrivals.forEach((envelope, place) => this.fly(envelope, { isLeaving: false, delay: 110 * place }));
    }

    /* Highlight the wire of a message and the card that it is going to, and nothing else. */
    trace(message) {
      for (const other of this.stage.querySelectorAll(".db-traced")) other.classList.remove("db-traced");
      const wire = message && !this.hasTrays && this.envelopes.get(message.id)?.ahead?.parentNode;
      if (wire) for (const element of [wire, this.cardOf(message.to)]) element.classList.add("db-traced");
    }

    /* Whether envelopes wait in trays. They must be flat, and every card must border the network. */
    get hasTrays() {
      const rows = new Set(this.cast.ids.map((id) => this.cardOf(id).offsetTop));
      return this.isGame && this.network.matches(".db-narrow, .db-crowded") && rows.size <= 2;
    }

    /* Return a tray for each receiver of the envelopes in `slots`, or none if they don't wait in trays. */
    trays(slots) {
      const groups = this.hasTrays && slots ? Map.groupBy(slots.keys(), ({ message }) => message.to) : [];
      return [...groups].map(([to, own]) => new Tray(to, this.box(this.cardOf(to)), own.map((envelope) => slots.get(envelope))));
    }

    /* Return the lanes that hold envelopes. `side` is -1 for the upper row of cards, and 1 for the lower row.
     * If `mayBorrow`, a lane takes over the room of a neighbour that has no mail waiting. */
    lanes(area, mayBorrow) {
      const cards = this.cast.ids.map((id) => ({ id, ...this.box(this.cardOf(id)) }));
      const lanes = new Map();
      const sideOf = ({ y }) => Math.sign(y - area.y);
      const hasMail = (card) => this.order.some((id) => this.envelopes.get(id)?.message.to === card.id);
      // An upper card that gets no mail needs no lane, unless a neighbour's tray would look like its own.
      const isBusy = (card) => (mayBorrow ? hasMail(card) : sideOf(card) > 0 || this.hasTrays || this.receivers.has(card.id));
      const hasOneHub = cards.filter((card) => sideOf(card) < 0 && isBusy(card)).length === 1;
      for (const envelope of this.order.map((id) => this.envelopes.get(id)).filter(Boolean)) {
        const [sender, receiver] = [envelope.message.from, envelope.message.to].map((name) => cards.find(({ id }) => id === name));
        const side = sideOf(receiver);
        // On a narrow stage without trays, the mail for a single upper card waits above its sender, to use every column.
        const card = side < 0 && hasOneHub && this.width < NARROW_PIXELS && !this.hasTrays && sideOf(sender) > 0 ? sender : receiver;
        const neighbours = cards.filter((other) => sideOf(other) === sideOf(card) && Math.abs(other.x - card.x) > 1);
        const borders = neighbours.filter(isBusy).map(({ x }) => (x + card.x) / 2);
        const left = Math.max(area.x - (area.width + GAP) / 2, ...borders.filter((x) => x < card.x));
        const right = Math.min(area.x + (area.width + GAP) / 2, ...borders.filter((x) => x > card.x));
        const key = `${side} ${Math.round(card.x)}`;
        if (!lanes.has(key)) lanes.set(key, { x: card.x, isCentral: Math.abs(card.x - area.x) < GAP, side, left, room: right - left, queue: [] });
        // If several cards face the receiver, each one's envelopes keep to its own side of the lane.
        const isOneOfSeveral = card === receiver && sideOf(sender) !== side && cards.filter((other) => sideOf(other) !== side).length > 1;
        const offCentre = sender.x - area.x;
        envelope.lean = isOneOfSeveral && Math.abs(offCentre) > GAP ? Math.sign(offCentre) : 0;
        lanes.get(key).queue.push(envelope);
      }
      return [...lanes.values()];
    }

    /* Whether a lane's envelopes form a grid that is centred on their receiver, as they do if there is room for one. */
    isGrid({ queue }) {
      return this.width >= NARROW_PIXELS && (this.hasTrays || (this.mayReorder && queue.length > 1));
    }

    /* Return the places in a lane where an envelope might wait, best first. `depth` is measured from the receiver's edge of
     * the network. `depths` has those of the possible rows, and `isPacked` wastes no room between the columns. */
    places(lane, { size, lean }, depths, isPacked) {
      const { x, isCentral, left, room, queue } = lane;
      const isGrid = this.isGrid(lane) && !isPacked;
      const pitch = size.width + GAP;
      const most = Math.max(1, Math.min(MOST_ABREAST, Math.floor(room / pitch)));
      const columns = isGrid ? Math.ceil(queue.length / Math.ceil(queue.length / most)) : most;
      const inLane = (wish, count) => {
        const half = Math.min(room / 2, (count * pitch) / 2 + (this.hasTrays ? Tray.RIM : 0));
        return Math.max(left + half, Math.min(left + room - half, wish));
      };
      const home = lean && columns > 1 && (isCentral || isPacked) ? inLane(x, 2) + (lean * pitch) / 2 : inLane(x, 1);
      const grid = Array.from({ length: columns }, (_, column) => inLane(x, columns) + (column - (columns - 1) / 2) * pitch);
      const xs = isPacked || isGrid ? grid : [0, -1, 1].map((column) => inLane(home + column * pitch, 1));
      const isAbreast = isPacked || this.mayReorder || this.hasTrays;
      const cost = (place) => {
        const sideways = Math.abs(place.x - home) / pitch;
        const isAcross = lean * (place.x - home) < -GAP; // on another sender's side
        return place.depth / size.height + sideways * (isAbreast && (isPacked || isGrid || !isAcross) ? 0.5 : 4);
      };
      return depths.flatMap((depth) => xs.map((x) => ({ x, depth }))).sort((one, other) => cost(one) - cost(other));
    }

    /* Return a slot for each envelope, or undefined if they don't fit. If `keeps`, those that have a slot stay in it. */
    layOut(area, lanes, obstacle, { keeps, lead, isPacked }) {
      const { hasTrays } = this;
      const slots = new Map();
      const clearance = hasTrays || this.width < NARROW_PIXELS ? 6 : 2 * GAP; // from the opposite row of cards
      const isBlocking = ({ side, left, room }) =>
        obstacle && side * (obstacle.y - area.y) + obstacle.height / 2 > area.height / 2 - LEAST_LEAD && Math.abs(obstacle.x - left - room / 2) < (obstacle.width + room) / 2 - GAP;
      const beyondObstacle = ({ side }) => area.height / 2 - side * (obstacle.y - area.y) + obstacle.height / 2 + (hasTrays ? Tray.LEAD - GAP : LEAST_LEAD);
      const nearest = (lane) => (hasTrays && isBlocking(lane) ? Math.max(lead, beyondObstacle(lane)) : Math.min(lead, hasTrays ? Tray.LEAD : LEAST_LEAD));

      /* Give an envelope a place if that is free, and keeps it in order with the others from its sender.
       * Only as a last resort do two envelopes wait on each other's side. */
      const take = (lane, envelope, { x, depth }) => {
        const { side, left, room, queue } = lane;
        const { width, height } = envelope.size;
        const slot = { x, y: area.y + side * (area.height / 2 - depth - height / 2), width, height, depth, side };
        const isInside = Math.abs(x - left - room / 2) <= (room - width) / 2 + 1 && depth >= nearest(lane) && depth + height <= area.height - clearance;
        const isOutOfOrder = (other, place) =>
          other.message.from === envelope.message.from && slots.has(other) && (place - queue.indexOf(envelope)) * (slots.get(other).depth - depth) < 0;
        const isSwapped = (other) => other.lean * envelope.lean < 0 && envelope.lean * (x - slots.get(other)?.x) < -width / 2;
        if (!isInside || ((keeps || !isPacked) && queue.some(isSwapped))) return false;
        if (!this.mayReorder && queue.some(isOutOfOrder)) return false;
        if ([obstacle, ...slots.values()].some((other) => other && overlap(slot, other, 3))) return false;
        return slots.set(envelope, slot);
      };

      const isInLine = (lane, envelope) => !this.isGrid(lane) || this.places(lane, envelope, [0], isPacked).some(({ x }) => Math.abs(x - envelope.slot.x) < 1);
      for (const lane of keeps ? lanes : []) {
        if (lane.queue.some((envelope) => envelope.slot && !isInLine(lane, envelope))) continue;
        for (const envelope of lane.queue) if (envelope.slot) take(lane, envelope, envelope.slot);
      }
      for (const lane of lanes) {
        for (const envelope of lane.queue.filter((one) => !slots.has(one))) {
          const others = lane.queue.map((other) => slots.get(other)).filter(Boolean);
          const rows = others.flatMap(({ depth, height }) => [depth, depth + height + (hasTrays ? Tray.RIM : GAP)]);
          const depths = [lead, ...rows, ...(isBlocking(lane) ? [beyondObstacle(lane)] : [])];
          if (!this.places(lane, envelope, depths, isPacked).some((place) => take(lane, envelope, place))) return undefined;
        }
      }
      if (keeps && lanes.some((lane) => this.isGrid(lane) && hasGaps(lane.queue.map((envelope) => slots.get(envelope))))) return undefined;
      const trays = this.trays(slots);
      const collides = (tray) => trays.some((other) => tray.side !== other.side && overlap(tray, other, 4)) || (obstacle && overlap(tray, obstacle, 0));
      return trays.some(collides) ? undefined : slots;
    }

    /* Return a layout that fits the network as it is, moving as few envelopes as possible, or undefined if none fits. */
    plan(obstacle, mayBorrow = false) {
      const { hasTrays } = this;
      this.network.classList.toggle("db-sorted", hasTrays);
      const area = this.box(this.network);
      const lanes = this.lanes(area, mayBorrow);
      const canBorrow = !mayBorrow && (this.width < NARROW_PIXELS ? hasTrays : this.hasTableau);
      const isCramped = ({ room, queue }) => room < CRAMPED_PIXELS || (!hasTrays && queue.length > 1 && room < 2 * CRAMPED_PIXELS);
      if (canBorrow && lanes.some(isCramped)) return this.plan(obstacle, true);
      const [least, most] = hasTrays ? [Tray.LEAD, Tray.LEAD] : [LEAST_LEAD, MOST_LEAD];
      for (const { room, queue } of lanes) for (const { element } of queue) element.style.maxWidth = `${room - GAP - (hasTrays ? 2 * Tray.RIM : 0)}px`;
      for (const envelope of this.envelopes.values()) envelope.size = { width: envelope.element.offsetWidth, height: envelope.element.offsetHeight };
      const taken = obstacle.hidden ? undefined : this.box(obstacle);
      const roomy = this.network.matches(".db-crowded") || this.hasTableau ? least : Math.max(least, Math.min(most, area.height / 2 - ROOMY_PIXELS));
      const attempt = (keeps) =>
        [[roomy, false], [least, false], [least, true]].reduce((slots, [lead, isPacked]) => slots ?? this.layOut(area, lanes, taken, { keeps, lead, isPacked }), undefined);
      const reach = (slots, wanted) => Math.max(0, ...[...slots.values()].map(({ side, depth, height }) => (side === wanted ? depth + height : 0)));
      const clearing = (slots) => area.height - reach(slots, 1) - reach(slots, -1);
      const kept = attempt(true);
      if (kept && (!this.hasTableau || clearing(kept) >= dsBoard.Tableau.BAND_PIXELS)) return kept;
      // The envelopes close up, if that gives the tableau more room.
      const packed = this.hasTableau && mayBorrow ? this.layOut(area, lanes, taken, { keeps: false, lead: least, isPacked: true }) : undefined;
      const roomier = (one, other) => (one && (!other || clearing(other) < clearing(one) + 2 * GAP) ? one : other);
      const best = [kept, attempt(false), packed].reduce(roomier);
      const isPiledUp = best && this.hasTableau && clearing(best) < dsBoard.Tableau.BAND_PIXELS && lanes.some(({ queue }) => queue.length > 1);
      return canBorrow && (!best || isPiledUp) ? this.plan(obstacle, true) : best;
    }

    /* Give the envelopes and the network their usual size and places again. Until then, they don't keep changing shape. */
    loosen() {
      for (const envelope of this.envelopes.values()) envelope.slot = undefined;
      this.network.classList.remove("db-crowded");
      this.network.style.minHeight = "";
    }

    /* Give each envelope a slot. If they don't fit, flatten the envelopes, and then make the network taller. */
    arrange(obstacle) {
      const { network, envelopes } = this;
      const isResized = this.width !== network.offsetWidth;
      if (isResized) this.loosen();
      if (!this.isGame) network.style.minHeight = "";
      if (![...envelopes.values()].some(({ slot }) => slot)) network.classList.remove("db-crowded");
      this.width = network.offsetWidth;
      network.classList.toggle("db-narrow", this.width < NARROW_PIXELS);
      const needed = obstacle.dataset.place === "network" ? obstacle.offsetHeight + 2 * GAP : 0;
      if (network.offsetHeight < needed) network.style.minHeight = `${needed}px`;
      if (!envelopes.size || !network.offsetWidth) return this.wires.replaceChildren();
      if (this.isGame && envelopes.size > (this.width < NARROW_PIXELS ? MANY : MANY + 1)) network.classList.add("db-crowded");
      let slots = this.plan(obstacle);
      if (!slots) network.classList.add("db-crowded");
      for (let tries = 0; !slots && tries < 200; tries++) {
        if (tries) network.style.minHeight = `${network.offsetHeight + GAP}px`;
        slots = this.plan(obstacle);
      }
      const area = this.box(network);
      for (const [envelope, slot] of slots ?? []) {
        envelope.slot = slot;
        envelope.element.classList.toggle("db-rising", slot.side < 0);
        envelope.element.style.left = `${slot.x - area.x + (area.width - slot.width) / 2}px`;
        envelope.element.style.top = `${slot.y - area.y + (area.height - slot.height) / 2}px`;
      }
      const placed = [...(slots?.keys() ?? [])];
      this.wires.replaceChildren(...placed.map((envelope) => this.wire(envelope, obstacle.hidden ? undefined : this.box(obstacle))));
      const trays = this.trays(slots);
      this.wires.append(...trays.map((tray) => tray.draw(this.cast)));
      for (const envelope of placed) {
        const others = [...placed.filter((other) => other !== envelope).map(({ slot }) => slot), ...trays.filter(({ to }) => to !== envelope.message.to)];
        envelope.behind.classList.toggle("db-blocked", this.isBlocked(envelope, others));
      }
    }

    /* Return whether the wire from an envelope's sender runs behind any of these boxes. */
    isBlocked({ behind }, boxes) {
      const length = behind.getTotalLength();
      return Array.from({ length: 16 }, (_, step) => behind.getPointAtLength((length * step) / 15)).some(({ x, y }) =>
        boxes.some((box) => overlap({ x, y, width: 0, height: 0 }, box, 3)),
      );
    }

    /* Return the wire of an envelope, and keep its two halves for the envelope to fly along. Only the first in a lane has
     * an arrow, since more would suggest an order. It stops at the obstacle or the receiver. */
    wire(envelope, obstacle) {
      const { message, slot } = envelope;
      const { x, y, side } = slot;
      const [from, to] = [message.from, message.to].map((id) => this.box(this.cardOf(id)));
      const inward = Math.sign(y - from.y);
      const start = { x: within(from, message.from === message.to ? x - 30 : (2 * from.x + x) / 3), y: from.y + inward * (from.height / 2 + 3) };
      const bend = inward === side ? `${x},${(start.y + y) / 2}` : `${start.x},${y}`;
      envelope.behind = svg("path.wire.behind", { d: `M${x},${y}C${bend} ${start.x},${(start.y + y) / 2} ${start.x},${start.y}` });
      envelope.ahead = svg("path.flight", { d: `M${x},${y}L${within(to, x)},${to.y - (side * to.height) / 2}` });

      const isInTheWay = obstacle && Math.abs(obstacle.x - x) < obstacle.width / 2 && (obstacle.y - y) * (to.y - obstacle.y) > 0;
      const stop = isInTheWay ? obstacle : to;
      const end = { x: within(stop, x), y: stop.y - side * (stop.height / 2 + 1) };
      const shaft = svg("path.wire", { d: `M${x},${y}C${x},${(y + end.y) / 2} ${end.x},${y} ${end.x},${end.y - 8 * side}` });
      const tip = svg("path.tip", { d: `M${end.x},${end.y}l-7,${-10 * side}h14z`, "data-hue": this.cast.hue(message.to) });
      shaft.dataset.hue = tip.dataset.hue;
      const isAhead = ({ slot: other }) => other?.side === side && other.depth < slot.depth && Math.abs(other.x - x) < slot.width / 2;
      const hasArrow = !this.hasTrays && ![...this.envelopes.values()].some(isAhead);
      return svg("g", { "data-hue": this.cast.hue(message.from) }, envelope.behind, envelope.ahead, hasArrow && [shaft, tip]);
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
