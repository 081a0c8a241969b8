/* The nodes' names and colours, and the sentences that say what the nodes do. */
"use strict";
(() => {
  const { el, icon, say } = dsBoard;
  const HUES = 6;
  const SYMBOLS = new Map([["send", "send"], ["save", "disk"], ["buffer", "disk"], ["timer", "timer"], ["cancel", "timer"]]);
  const SENTENCES = new Map([
    ["timer", "timerFired"],
    ["start", "restarted"],
    ["crash", "crash"],
    ["duplicate", "duplicated"],
    ["continue", "continued"],
    ["pause", "paused"],
    ["resume", "resumed"],
    ["partition", "partitioned"],
    ["heal", "healed"],
  ]);

  dsBoard.Cast = class {
    /* A later round that has lost or gained nodes passes the first round's IDs as `troupe`, so that the others keep their colours. */
    constructor(nodes, troupe = []) {
      this.ids = nodes.map((node) => node.id);
      this.names = new Map(nodes.map((node) => [node.id, node.name]));
      // Only some payments have a customer. Its colour comes last, so that the coordinator and the banks keep theirs.
      const isExtra = (id) => id === "customer" && this.ids.includes("coordinator");
      const union = [...new Set([...troupe, ...this.ids])];
      const everyone = union.length === Math.max(troupe.length, this.ids.length) ? union : this.ids;
      this.byHue = everyone.toSorted((one, other) => isExtra(one) - isExtra(other));
    }

    name(id) {
      return this.names.get(id) ?? id;
    }

    hue(id) {
      return this.byHue.indexOf(id) % HUES;
    }

    /* Return the fields with which the message table refers to an envelope. */
    about({ text, detail, from, to }, { inFull = false } = {}) {
      return { message: inFull && detail ? `${text} (${detail})` : text, from: this.name(from), to: this.name(to) };
    }

    /* Return the sentences that describe the event of a frame, which `isChosen` if it is the player's own move. */
    narrate({ event, scene, isAftermath }, isChosen = false) {
      const fields = { node: this.name(event.node), ...(event.envelope && this.about(event.envelope)) };
      if (event.isAutomatic) return [event.note];
      if (event.missed) return this.failedStart(event.missed);
      if (event.done !== undefined) return say("cut", fields);
      if (event.timer?.isNamed && !isChosen && event.note?.startsWith(fields.node)) return [event.note]; // it says who acted
      if (event.timer?.isNamed && event.timer.text) return [say(isChosen ? "chose" : "acted", { ...fields, timer: event.timer.text }), " ", event.note || this.result(event)];
      let key = SENTENCES.get(event.kind);
      if (event.kind === "duplicate" && isAftermath) key = "resentForYou";
      if (event.kind === "duplicate" && event.envelope.offer) key = event.isBroadcast ? "broadcast" : "offered";
      if (event.kind === "deliver") key = event.isIgnored && !event.note ? "ignored" : "delivered";
      if (key === "delivered" && event.envelope.isAnonymous) key = "deliveredAnonymously";
      if (event.kind === "lose") key = scene.nodes.find(({ id }) => id === event.node).isUp ? "lost" : "lostToCrash";
      return [key ? say(key, fields) : event.label, " ", event.note];
    }

    /* Say what an action has led to, for want of an explanation by the display. */
    result({ effects }) {
      const sent = effects.filter(({ kind }) => kind === "send");
      if (sent.length === 1) return say("sentOne", this.about(sent[0].envelope, { inFull: true }));
      return say(sent.length ? "sentSeveral" : "sentNothing", { count: sent.length });
    }

    /* Describe a crash during start-up, given the node and the first effect that it didn't carry out. */
    failedStart({ node, effect }) {
      if (effect.kind === "save" && !effect.disk) return say("failedFirstSave", { node: this.name(node) });
      return [say("failedStart", { node: this.name(node) }), " ", this.line(effect)];
    }

    /* Return the words for one line of a to-do list. */
    line(effect) {
      if (effect.kind === "send") return say("send", this.about(effect.envelope));
      if (effect.kind === "timer") return say(effect.isIdle ? "setIdleTimer" : effect.text ? "setNamedTimer" : "setTimer", { timer: effect.text });
      if (effect.kind === "cancel") return say("cancelTimer");
      if (effect.kind === "other") return [effect.text];
      if (effect.isRepeat && effect.disk) return say("saveAgain", { value: effect.disk });
      return effect.disk ? say(effect.kind === "save" ? "save" : "buffer", { value: effect.disk }) : say("saveNothing");
    }

    /* Return a to-do list of which the first `done` lines have been carried out. A finished list omits the lines that
     * made no visible difference. */
    list(effects, done) {
      const item = (effect, place) => {
        const symbol = icon(place < done ? "check" : (SYMBOLS.get(effect.kind) ?? "dot"));
        return el(place < done ? ".line.done" : ".line.left", { role: "listitem" }, symbol, el("span", {}, this.line(effect)));
      };
      const matters = ({ kind, disk, isRepeat, envelope }) => !["timer", "cancel"].includes(kind) && !envelope?.isRedundant && (kind !== "save" || (disk && !isRepeat));
      const shown = done < effects.length ? effects : effects.filter(matters);
      return shown.length > 0 && el(".lines", { role: "list" }, shown.map(item));
    }
  };
})();
