// Replays a figure's stored runs. It runs after interactive.js, which draws the finished picture for the dials.
(function (figure) {
  "use strict";
  if (!figure || figure.dataset.state) return;
  const one = (selector) => figure.querySelector(selector), all = (selector) => [...figure.querySelectorAll(selector)];
  const table = JSON.parse(all("script[type='application/json']").at(-1).textContent);
  const [play, addOne] = all(".ds-buttons > button"), [card, title, words] = all(".ds-card, .ds-card p > *");
  const plot = one(".ds-stage > .ds-scroll"), still = matchMedia("print, (prefers-reduced-motion: reduce)");
  const SLOW_MS = 1300, FALL_MS = 500, PICTURE_MS = 400;
  const FASTEST_MS = 4000 / table.runs[0].length;
  let runs, verdict, dots, ring, landed, shown, timer;

  const circle = (attributes) => {
    const made = document.createElementNS("http://www.w3.org/2000/svg", "circle");
    for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
    return made;
  };
  const hasFailed = (dot) => dot.matches(".ds-bad");
  function enter(state) {
    clearTimeout(timer);
    figure.dataset.state = state;
    words.ariaLive = state === "playing" ? "off" : "polite";
    one(".ds-verdict").textContent = verdict;
  }
  // Show one run's picture, and put the ring round its dot.
  function show(number) {
    const [, sentence, ...picture] = runs[shown = number], dot = dots[number];
    one(".ds-scene").innerHTML = picture.map((part) => table.parts[part]).join("");
    words.textContent = one(".ds-card desc").textContent = table.parts[sentence];
    title.textContent = title.textContent.replace(/\d+/, number + 1);
    card.classList.toggle("is-failed", hasFailed(dot));
    for (const name of ["cx", "cy"]) ring.setAttribute(name, dot.getAttribute(name));
  }
  function tally() {
    const failed = dots.slice(0, landed).filter(hasFailed).length, share = failed / (landed || 1);
    const [bar, number] = one(".ds-tally").children, { scale, most } = one(".ds-tally").dataset;
    bar.setAttribute("width", Math.min(scale * share, most));
    number.textContent = landed ? `${failed}/${landed} = ${(100 * share).toFixed(1)}%` : "?";
  }
  function fall(element, dot) {
    const from = `translateY(${28 - dot.getAttribute("cy")}px)`;
    if (!still.matches) element.animate({ transform: [from, "none"] }, { duration: FALL_MS, easing: "ease-in" });
  }
  function drop(isShown) {
    const dot = dots[landed++];
    one(".ds-landed").append(dot);
    fall(dot, dot);
    if (isShown) {
      show(landed - 1);
      fall(ring, dot);
    }
    tally();
  }
  function finish() {
    one(".ds-landed").append(...dots.slice(landed));
    landed = dots.length;
    enter("finished");
    tally();
    show(dots.some(hasFailed) ? dots.findLastIndex(hasFailed) : landed - 1);
  }
  // The pauses shrink, except after an early first failure. The picture changes slowly enough not to flicker.
  function run(pause, sincePicture = Infinity) {
    if (landed === dots.length) return finish();
    const lingers = pause > SLOW_MS / 10 && landed === dots.findIndex(hasFailed);
    const isShown = lingers || sincePicture >= PICTURE_MS, wait = lingers ? 1.5 * SLOW_MS : pause;
    drop(isShown);
    timer = setTimeout(run, wait, Math.max(FASTEST_MS, 0.86 * pause), (isShown ? 0 : sincePicture) + wait);
  }
  function reset() {
    const frame = all(".ds-dial > input").reduce((index, dial) => index * (Number(dial.max) + 1) + Number(dial.value), 0);
    const piles = all(".ds-pile"), heights = piles.map(() => 0);
    const pitch = Number(piles[0].getAttribute("stroke-dasharray").split(" ")[1]);
    [runs, verdict, landed] = [table.runs[frame].map((scene) => table.scenes[scene]), table.verdicts[frame], 0];
    dots = runs.map(([pile]) => {
      const { x, y } = piles[pile].getPointAtLength(pitch * (heights[pile]++ + 0.5));
      return circle({ cx: x, cy: y, r: 0.41 * pitch, class: `ds-fill ${piles[pile].classList[1]}` });
    });
    all(".ds-ring").forEach((old) => old.remove());
    one(".ds-frame").append(ring = circle({ r: pitch / 2 + 3, class: "ds-ring" }));
    one(".ds-landed").replaceChildren();
    enter("ready");
    show(0);
    tally();
  }
  play.onclick = () => {
    if (figure.dataset.state === "playing") return enter("paused"), show(landed - 1);
    if (landed === dots.length) reset();
    enter("playing");
    run(SLOW_MS * 0.86 ** landed);
  };
  addOne.onclick = () => {
    if (landed === dots.length) reset();
    enter("paused");
    drop(true);
    if (landed === dots.length) finish();
  };
  figure.addEventListener("input", () => {
    reset();
    if (still.matches) return finish();
    enter("playing");
    run(SLOW_MS / 10);
  });
  // A reader who points at a dot, or steps through the dots with the arrow keys, sees its run.
  plot.onpointermove = plot.onpointerdown = ({ clientX, clientY }) => {
    if (figure.dataset.state === "playing") return;
    const at = new DOMPoint(clientX, clientY).matrixTransform(one(".ds-frame").getScreenCTM().inverse());
    const distances = dots.slice(0, landed).map((dot) => Math.hypot(dot.cx.baseVal.value - at.x, dot.cy.baseVal.value - at.y));
    if (Math.min(...distances) < 16) show(distances.indexOf(Math.min(...distances)));
  };
  plot.onkeydown = ({ key }) => {
    const by = { ArrowLeft: -1, ArrowRight: 1 }[key];
    if (by && landed) show((shown + by + landed) % landed);
  };
  // Otherwise JupyterLab takes these keys for its own commands.
  for (const control of [play, addOne, plot]) control.dataset.lmSuppressShortcuts = "true";
  for (const part of all("[hidden]")) part.hidden = false;
  still.addEventListener("change", () => still.matches && finish());
  addEventListener("beforeprint", finish);
  reset();
  if (still.matches) finish();
})(document.currentScript?.closest("figure") ?? document.getElementById("IDENTIFIER"));
