/* Scale the slides, and move between them with the keyboard. */
"use strict";
{
  const LARGEST = 1.7; // the range of zoom factors for a slide's content
  const SMALLEST = 0.6;
  const BESIDE_A_DRAWING = 1.4;
  const TALLEST = 1.45; // the greatest ratio of height to width at which a drawing's labels can be read in one piece
  const NAMES_HEIGHT = 25; // in the drawing's units
  const OVERLAP = 20; // so that a label at the cut is whole in one of the halves

  const fitWindow = () => document.body.style.setProperty("--window", Math.min(innerWidth / 1280, innerHeight / 720));
  const fitContent = (content) => {
    const stage = content.parentElement;
    const largest = stage.nextElementSibling ? BESIDE_A_DRAWING : LARGEST;
    const wraps = (listing) => {
      listing.style.whiteSpace = "pre";
      const overflows = listing.scrollWidth > listing.clientWidth + 1;
      listing.style.whiteSpace = "";
      return overflows;
    };
    const fits = () => stage.scrollHeight <= stage.clientHeight + 1;
    for (let zoom = largest; zoom >= SMALLEST; zoom -= 0.05) {
      content.style.zoom = zoom;
      const isTooWide = zoom > 1 && [...content.querySelectorAll("pre")].some(wraps);
      if (fits() && !isTooWide) return;
    }
  };

  // The lower half of a space-time diagram repeats the nodes' names, which are at its top.
  const showHalves = (drawing) => {
    const { width, height } = drawing.viewBox.baseVal;
    if (height < TALLEST * width) return;
    const names = drawing.querySelector(".ds-grid") ? NAMES_HEIGHT : 0;
    const half = (height + names + OVERLAP) / 2;
    const part = (x, y, top, length) =>
      `<svg x="${x}" y="${y}" width="${width}" height="${length}" viewBox="0 ${top} ${width} ${length}">${drawing.innerHTML}</svg>`;
    const right = width + 30;
    drawing.nextElementSibling?.remove();
    drawing.insertAdjacentHTML("afterend", `<svg class="halves" viewBox="0 0 ${right + width} ${half}" role="img" aria-labelledby="${drawing.getAttribute("aria-labelledby")}">
      ${part(0, 0, 0, half)}${part(right, 0, 0, names)}${part(right, names, half - OVERLAP, half - names)}</svg>`);
  };
  for (const drawing of document.querySelectorAll(".drawing .ds-scroll > svg")) {
    showHalves(drawing);
    drawing.closest("figure").addEventListener("input", () => showHalves(drawing));
  }

  if (matchMedia("(prefers-color-scheme: dark)").matches) document.documentElement.dataset.theme = "dark";
  fitWindow();
  addEventListener("resize", fitWindow);
  addEventListener("load", async () => {
    await Promise.all([window.MathJax?.startup?.promise, document.fonts.ready]);
    document.querySelectorAll(".slide .content").forEach(fitContent);
    document.body.classList.add("is-fitted");
  });

  addEventListener("keydown", (event) => {
    if (event.target.closest("input, textarea, [contenteditable]")) return;
    const frames = [...document.querySelectorAll(".frame")];
    const now = frames.findLastIndex((frame) => frame.getBoundingClientRect().top < innerHeight / 2);
    const step = { ArrowRight: 1, PageDown: 1, ArrowLeft: -1, PageUp: -1, n: 0, N: 0 }[event.key];
    if (step === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    if (step === 0) document.body.classList.toggle("with-notes");
    frames[now + step]?.scrollIntoView({ behavior: "instant" });
    event.preventDefault();
  });
}
