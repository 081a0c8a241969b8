/* A picture of the model checker at work. Each column stands for the states that are one step further from the start.
 * The columns' sizes come from the real search, but a dot may stand for many states, and the lines are only a sketch. */
"use strict";
(() => {
  const { el, svg, text, isStill, sleep } = dsBoard;
  const [WIDTH, MARGIN] = [360, 12];
  const MOST_DOTS = 13; // in one column
  const SEARCH_MILLISECONDS = 2200;

  /* Return the dots of each column, each of which has a `parent` in the column before it. */
  const columnsOf = (layers, height) => {
    const columns = [];
    for (const [depth, states] of layers.entries()) {
      const count = depth ? Math.min(states, Math.ceil(MOST_DOTS * Math.sqrt(states / Math.max(...layers)))) : 1;
      const x = MARGIN + ((WIDTH - 2 * MARGIN) * depth) / Math.max(1, layers.length - 1);
      const before = columns.at(-1);
      const dot = (_, place) => {
        const y = height / 2 + ((place - (count - 1) / 2) * (height - MARGIN)) / MOST_DOTS;
        return { x, y, parent: before?.[Math.floor(((place + 0.5) * before.length) / count)] };
      };
      columns.push(Array.from({ length: count }, dot));
    }
    return columns;
  };

  const curve = ({ x, y, parent }) => (parent ? `M${parent.x},${parent.y}C${(parent.x + x) / 2},${parent.y} ${(parent.x + x) / 2},${y} ${x},${y}` : "");

  const attack = (column) => {
    const last = column[Math.floor(column.length / 4)];
    const path = [];
    for (let dot = last; dot; dot = dot.parent) path.unshift(curve(dot));
    return svg("g.attack", {}, svg("path", { d: path.join("") }), svg("circle", { cx: last.x, cy: last.y, r: 7 }));
  };

  dsBoard.statesIn = ({ layers }) => layers.reduce((sum, count) => sum + count, 0);

  /* Draw a level's `search` in `element`, a column at a time if `isLively`, and return a promise that is fulfilled when
   * it is complete. */
  dsBoard.drawSearch = async (element, { layers, distance }, { isLively = false } = {}) => {
    const picture = svg("svg.tree", { "aria-hidden": true });
    const count = el("b");
    const ends = [text("searchStart"), text("searchLegend"), text("searchEnd", { count: layers.length - 1 })];
    const legend = el(".legend", {}, ends.map((words) => el("span", {}, words)));
    const frame = el(".search", {}, el(".caption", {}, text("checker"), count), picture, legend);
    element.replaceChildren(frame);
    const box = picture.getBoundingClientRect();
    const height = (WIDTH * box.height) / box.width || WIDTH / 2;
    picture.setAttribute("viewBox", `0 0 ${WIDTH} ${height}`);
    const columns = columnsOf(layers, height);
    for (const [depth, column] of columns.entries()) {
      const dots = column.map(({ x, y }) => svg("circle", { cx: x, cy: y, r: 2.8 }));
      picture.prepend(svg("g", {}, svg("path", { d: column.map(curve).join("") }), dots));
      count.textContent = text("statesChecked", { count: dsBoard.statesIn({ layers: layers.slice(0, depth + 1) }).toLocaleString("en") });
      if (isLively && !isStill()) await sleep(SEARCH_MILLISECONDS / columns.length);
    }
    frame.dataset.tone = distance === null ? "good" : "bad";
    if (distance !== null) picture.append(attack(columns[Math.min(distance, columns.length - 1)]));
    frame.append(distance === null ? el(".verdict.held", {}, text("noAttack")) : el(".verdict", {}, text("attackFound")));
  };
})();
