/* The space-time diagram of a run, which grows by one row with each frame. */
"use strict";
(() => {
  const { el, svg, text, least } = dsBoard;
  const [LEAST_ROW, MOST_ROW] = [42, 80];
  const LONGEST_LABEL = 24;
  const short = (words) => (words.length > LONGEST_LABEL ? `${words.slice(0, LONGEST_LABEL - 1)}…` : words);
  const LINE = 12;
  const MOST_LABELLED = 4; // the labels of more messages in flight than this would be clutter
  const SPOTS = [[11, 4], [8, -8], [8, 17]]; // where a label may start, relative to its event: beside, above or below
  const ruler = document.createElement("canvas").getContext("2d");

  const overlap = (one, other) => one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom;

  /* Return whether an arrow, which never points upwards, passes through a box. */
  const crosses = ({ start, end }, box) => {
    if (end.y < box.top || start.y > box.bottom) return false;
    const at = (y) => start.x + ((end.x - start.x) * (y - start.y)) / (end.y - start.y);
    const xs = end.y === start.y ? [start.x, end.x] : [at(Math.max(box.top, start.y)), at(Math.min(box.bottom, end.y))];
    return Math.min(...xs) < box.right && Math.max(...xs) > box.left;
  };

  /* Return the labels as elements, each in the spot where it is least in the way. A label that `isOptional` is left out
   * unless it has a clear spot. */
  const placed = (labels, lines, width) => {
    const taken = [];
    const place = ({ x, y, words, side, look, isOptional }) => {
      const length = ruler.measureText(words).width;
      const boxes = SPOTS.filter(([, drop]) => drop > 0 || !isOptional).flatMap(([gap, drop]) =>
        [side, -side].map((towards) => {
          const wanted = towards > 0 ? x + gap : x - gap - length;
          const left = Math.max(3, Math.min(width - 3 - length, wanted));
          const box = { left, right: left + length, top: y + drop - LINE + 2, bottom: y + drop + 2 };
          const hidesEvent = overlap(box, { left: x - 6, right: x + 6, top: y - 5, bottom: y + 5 });
          const clashes = taken.filter((other) => overlap(box, other)).length + hidesEvent;
          return { ...box, cost: 5 * clashes + lines.filter((line) => crosses(line, box)).length };
        }),
      );
      const box = least(boxes, ({ cost }) => cost);
      if (isOptional && (box.cost || words.length > LONGEST_LABEL)) return null;
      taken.push(box);
      return svg(`text.label${look}`, { x: box.left, y: box.bottom - 2 }, words);
    };
    return [...labels.filter(({ isOptional }) => !isOptional), ...labels.filter(({ isOptional }) => isOptional)].map(place);
  };

  /* Show the frames up to `last` in `element`. A node that is `offstage` and does nothing gets no lane, so its messages
   * start and end at the left edge. */
  dsBoard.drawDiagram = (element, cast, frames, last, offstage = []) => {
    const width = element.clientWidth;
    if (!width) return;
    const pitch = Math.max(LEAST_ROW, Math.min(MOST_ROW, (element.clientHeight - 110) / frames.length)); // of the rows
    const acts = (id) => frames.some(({ event }) => event?.node === id && event.kind !== "duplicate");
    const ids = cast.ids.filter((id) => !offstage.includes(id) || acts(id));
    const lane = width / ids.length;
    const x = (id) => Math.max(0, lane * (ids.indexOf(id) + 0.5));
    const y = (row) => 14 + pitch * row;
    const [lanes, arrows, marks, labels, lines] = [[], [], [], [], []];
    ruler.font = `700 11.5px ${getComputedStyle(element).fontFamily}`; // as in board.css
    const hue = (id) => ({ "data-hue": cast.hue(id) });

    const point = (id, row) => ({ x: x(id), y: y(row) });
    const label = (at, words, side, look = "") => labels.push({ ...at, words: short(words), side, look });
    const arrow = (message, row, end, look = "") => {
      const start = point(message.from, row);
      lines.push({ start, end });
      // An arrow that passes another lane bends, so that it can't be mistaken for one that is relayed there.
      const bend = { x: (start.x + end.x) / 2, y: (start.y + end.y) / 2 - (Math.abs(end.x - start.x) > 1.5 * lane ? pitch / 2 : 0) };
      const angle = (Math.atan2(end.y - bend.y, end.x - bend.x) * 180) / Math.PI;
      const tip = look === ".lost" ? "M-4,-4l8,8M-4,4l8,-8" : "M-12,-4l8,4l-8,4";
      const head = svg("path.head-of-arrow", { d: tip, transform: `translate(${end.x} ${end.y}) rotate(${angle})` });
      arrows.push(svg(`g.arrow${look}`, hue(message.from), svg("path", { d: `M${start.x},${start.y}Q${bend.x},${bend.y} ${end.x},${end.y}` }), head));
    };
    /* Return a point that stops a fraction of a lane before a message's receiver, so that it is never beside another node. */
    const shortOf = ({ from, to }, share, top) => ({ x: x(to) - share * lane * Math.sign(x(to) - x(from)), y: top });

    const flying = (frames[0].flying ?? frames[0].scene.flying).map((message) => ({ message, row: 0 }));
    const lastSent = new Map(flying.map(({ message }) => [message.id, 0]));
    const downSince = new Map();
    const down = (id, until) => lanes.push(svg("path.outage", { d: `M${x(id)},${y(downSince.get(id))}V${until}` }));

    frames.slice(1, last + 1).forEach(({ event }, place) => {
      const { kind, node, envelope } = event;
      const row = place + 1;
      const side = envelope && x(envelope.from) < x(node) ? -1 : 1;
      if (kind === "deliver" || kind === "lose") {
        const found = flying.findIndex(({ message }) => message.id === envelope.id);
        const sent = found < 0 ? (lastSent.get(envelope.id) ?? row) : flying.splice(found, 1)[0].row;
        const end = shortOf(envelope, kind === "lose" ? 0.15 : 0, y(row));
        arrow(envelope, sent, end, kind === "lose" ? ".lost" : "");
        label(end, event.isIgnored ? text("ignoredLabel", { message: envelope.text }) : envelope.text, -side); // away from the arrow that brings it
      }
      if (kind === "duplicate") flying.push({ message: envelope, row: lastSent.get(envelope.id) ?? row });
      if (kind === "timer") label(point(node, row), event.timer.text, 1);
      if (kind === "start") label(point(node, row), text("plugIn"), 1);
      if (kind === "start" && downSince.has(node)) down(node, y(row));
      if (kind === "start") downSince.delete(node);
      if (kind === "partition" || kind === "heal") lanes.push(svg("path.outage", { d: `M0,${y(row)}H${width}` }));
      if (!ids.includes(node) || kind === "lose" || kind === "duplicate") return;

      const done = event.effects.slice(0, event.done);
      for (const { envelope: message } of done.filter((effect) => effect.kind === "send")) {
        flying.push({ message, row });
        lastSent.set(message.id, row);
      }
      const saved = done.findLast((effect) => effect.kind === "save");
      const isCrash = kind === "crash" || event.done !== undefined;
      if (saved?.disk) marks.push(svg("rect.event", { x: x(node) - 6, y: y(row) - 6, width: 12, height: 12, rx: 2, ...hue(node) }, svg("title", {}, saved.disk)));
      else if (kind !== "crash") marks.push(svg("circle.event", { cx: x(node), cy: y(row), r: 4.5, ...hue(node) }));
      if (saved?.disk) labels.push({ ...point(node, row), words: saved.disk, side: -side, look: ".saved", isOptional: true });
      if (!isCrash) return;
      downSince.set(node, row + 0.35);
      marks.push(svg("path.crash-mark", { d: `M${x(node) - 6},${y(row + 0.35) - 6}l12,12m0,-12l-12,12` }));
      label(point(node, row + 0.35), text("crashed"), side, ".alarm");
    });
    const pending = flying.filter(({ message }) => !message.isRedundant);
    let height = Math.max(y(last) + pitch, element.clientHeight - 76);
    for (const [place, { message, row }] of pending.entries()) {
      const earlier = pending.slice(0, place).filter((other) => other.message.to === message.to).length; // each ends below the last
      const end = shortOf(message, 0.3, y(last) + 0.6 * pitch + Math.min(earlier, MOST_LABELLED) * (LINE + 4));
      height = Math.max(height, end.y + LINE);
      arrow(message, row, end, ".pending");
      if (pending.length <= MOST_LABELLED) labels.push({ ...end, words: message.text, side: 1, look: ".saved", isOptional: true });
    }
    for (const id of downSince.keys()) down(id, height);

    const flaw = frames.slice(0, last + 1).findIndex(({ isFlaw }) => isFlaw);
    if (flaw > 0) labels.unshift({ x: 0, y: y(flaw) - pitch / 2 + 12, words: text("theFlaw"), side: 1, look: ".alarm" });
    const band = (look, row) => row > 0 && svg(`rect${look}`, { y: y(row) - pitch / 2 + 4, width, height: pitch });
    const picture = svg(
      "svg",
      { width, height, viewBox: `0 0 ${width} ${height}`, role: "img", "aria-label": text("spacetime") },
      [band(".now", last), band(".flawed", flaw)],
      ids.map((id) => svg("path.lane", { d: `M${x(id)},0V${height}`, ...hue(id) })),
      [lanes, arrows, marks, placed(labels, lines, width)],
    );
    const names = el(".lane-names", {}, ids.map((id) => el("span", hue(id), cast.name(id))));
    element.replaceChildren(names, picture, el(".legend", {}, text("timeRunsDown"), " ", picture.querySelector("rect.db-event") && text("square"), " ", flying.length > 0 && text("dashed")));
    element.scrollTop = element.scrollHeight;
  };
})();
