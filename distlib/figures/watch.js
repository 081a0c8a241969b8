// Replays a figure's stored runs. It runs after interactive.js, which draws the finished picture for the dials.
(function (figure) {
  "use strict";
  if (!figure || figure.dataset.state) return;
  const one = (selector) => figure.querySelector(selector), all = (selector) => [...figure.querySelectorAll(selector)];
  const table = JSON.parse(all("script[type='application/json']").at(-1).textContent);
  const [play, addOne] = all(".ds-buttons > button"), [card, title, words] = all(".ds-card, .ds-card p > b, .ds-card p > span");
  const plot = one(".ds-stage > .ds-scroll"), still = matchMedia("print, (prefers-reduced-motion: reduce)");
  const PLAY_MS = 10000, AFTER_SLIDER_MS = 1200, FALL_MS = 450, PICTURE_MS = 350;
  let runs, verdict, dots, ring, landed, shown, request;

  const circle = (attributes) => {
    const made = document.createElementNS("http://www.w3.org/2000/svg", "circle");
    for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
    return made;
  };
  const hasFailed = (dot) => dot.matches(".ds-bad");
  function enter(state) {
    cancelAnimationFrame(request);
    figure.dataset.state = state;
    addOne.ariaDisabled = state === "finished"; // It was "Skip to the end" a moment ago, and may get a second click.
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
    ring.classList.toggle("ds-bad", hasFailed(dot));
    for (const name of ["cx", "cy"]) ring.setAttribute(name, dot.getAttribute(name));
  }
  function tally() {
    const failed = dots.slice(0, landed).filter(hasFailed).length, share = failed / (landed || 1);
    const [bar, number] = one(".ds-tally").children;
    bar.setAttribute("width", share * one(".ds-tally").dataset.width);
    number.textContent = landed ? `${failed}/${landed} = ${(100 * share).toFixed(1)}%` : "?";
  }
  function fall(element, dot) {
    const from = `translateY(${Math.min(46, dot.getAttribute("cy")) - dot.getAttribute("cy")}px)`;
    if (!still.matches) element.animate({ transform: [from, "none"] }, { duration: FALL_MS, easing: "ease-in" });
  }
  // Let the runs fall until `count` have landed, and perhaps show the last one.
  function drop(count, isShown) {
    for (; landed < count; landed++) fall(one(".ds-landed").appendChild(dots[landed]), dots[landed]);
    if (isShown) {
      show(landed - 1);
      fall(ring, dots[landed - 1]);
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
  // The number of runs grows exponentially with time. The picture changes slowly enough not to flicker.
  function run(duration) {
    const begun = performance.now() - duration * Math.log(landed + 1) / Math.log(dots.length);
    let pictured = -Infinity;
    enter("playing");
    (function advance() {
      const now = performance.now(), count = Math.floor(dots.length ** ((now - begun) / duration));
      if (count >= dots.length) return finish();
      if (count > landed) {
        const isShown = now - pictured >= PICTURE_MS;
        if (isShown) pictured = now;
        drop(count, isShown);
      }
      request = requestAnimationFrame(advance);
    })();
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
    one(".ds-frame").append(ring = circle({ r: 5, class: "ds-ring ds-accent" }));
    one(".ds-landed").replaceChildren();
    enter("ready");
    show(0);
    tally();
  }
  play.onclick = () => {
    if (figure.dataset.state === "playing") return enter("paused"), show(landed - 1);
    const isOver = landed === dots.length;
    if (isOver) reset();
    if (!(isOver && still.matches)) run(PLAY_MS); // A reader who wants no motion can now add the runs one at a time.
  };
  addOne.onclick = () => {
    if (figure.dataset.state === "playing") return finish();
    if (landed === dots.length) return;
    enter("paused");
    drop(landed + 1, true);
    if (landed === dots.length) finish();
  };
  figure.addEventListener("input", () => {
    reset();
    if (still.matches) return finish();
    run(AFTER_SLIDER_MS);
  });
  // A reader who points at a dot, or steps through the dots with the arrow keys, sees its run.
  plot.onpointermove = plot.onpointerdown = ({ clientX, clientY }) => {
    if (figure.dataset.state === "playing") return;
    const at = new DOMPoint(clientX, clientY).matrixTransform(one(".ds-frame").getScreenCTM().inverse());
    const distances = dots.slice(0, landed).map((dot) => Math.hypot(dot.cx.baseVal.value - at.x, dot.cy.baseVal.value - at.y));
    if (Math.min(...distances) < 16) show(distances.indexOf(Math.min(...distances)));
  };
  plot.parentNode.onkeydown = ({ key }) => {
    const by = { ArrowLeft: -1, ArrowRight: 1 }[key];
    if (by && landed) show((shown + by + landed) % landed);
  };
  // Otherwise JupyterLab takes these keys for its own commands.
  for (const control of [play, addOne, plot]) control.dataset.lmSuppressShortcuts = "true";
  for (const part of all("[hidden]")) part.hidden = false;
  plot.ariaLabel = one(".ds-hint > span").textContent;
  one(".ds-card > .ds-scroll").tabIndex = -1;
  still.addEventListener("change", () => still.matches && finish());
  addEventListener("beforeprint", finish);
  reset();
  if (still.matches) finish();
})(document.currentScript?.closest("figure") ?? document.getElementById("IDENTIFIER"));
