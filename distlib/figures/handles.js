// Let the reader set a dial by dragging or clicking in its picture. See _handles.py.

// Call `move(dial, x, y)` with the pointer's place in the drawing, and `release(dial)` at the end.
// The picture is replaced as it moves, so everything listens on `root`, which stays.
function followPointer(root, move, release) {
  let dial = null, isHeld = false;
  const grips = () => [...root.querySelectorAll(".ds-handle > :first-child")];
  function distance(grip, event) {
    const box = grip.getBoundingClientRect();
    return Math.hypot(box.x + box.width / 2 - event.clientX, box.y + box.height / 2 - event.clientY);
  }
  // A grip's size is known both in the drawing and on the screen, however the page has stretched the plot.
  function report(event) {
    const grip = grips().find((each) => each.parentNode.dataset.dial === dial);
    if (!grip) return;
    const box = grip.getBoundingClientRect(), own = grip.getBBox();
    move(dial, own.x + (event.clientX - box.x) * own.width / box.width, own.y + (event.clientY - box.y) * own.height / box.height);
  }
  function end() {
    if (dial) release(dial);
    dial = null;
    root.classList.remove("ds-moving");
  }
  root.classList.add("ds-movable");
  root.addEventListener("pointerdown", (event) => {
    if (event.button || !event.isPrimary || !event.target.closest(".ds-scroll > svg")) return;
    dial = grips().sort((one, other) => distance(one, event) - distance(other, event))[0]?.parentNode.dataset.dial;
    root.setPointerCapture(event.pointerId);
    root.classList.add("ds-moving");
    event.preventDefault();
    // A finger may be about to scroll the page, in which case the browser cancels the pointer.
    if (event.pointerType === "mouse") report(event);
  });
  root.addEventListener("pointermove", (event) => {
    const isSideways = Math.abs(event.movementX) > Math.abs(event.movementY);
    if (dial && (event.pointerType === "mouse" || isHeld || isSideways)) report(event);
  });
  root.addEventListener("pointerup", (event) => {
    if (dial) report(event);
    end();
  });
  root.addEventListener("pointercancel", end);
  // Only a finger on the handle itself drags up and down.
  root.addEventListener("touchstart", (event) => {
    isHeld = Boolean(event.target.closest(".ds-handle"));
    if (isHeld) event.preventDefault();
  }, { passive: false });
}

// On a static page, move the slider to the stored picture whose handle is nearest.
// eslint-disable-next-line no-unused-vars -- interactive.py appends the call.
function onPage(figure) {
  if (!figure || figure.matches(".ds-movable")) return;
  const { handles } = JSON.parse(figure.querySelector("script[type='application/json']").textContent);
  const sliders = [...figure.querySelectorAll("input[type='range']")];
  const tell = (slider, kind) => slider.dispatchEvent(new Event(kind, { bubbles: true }));
  // Return where a handle would be at each position of its slider, while the other sliders stay where they are.
  function placesOf(dial) {
    const slider = sliders[handles[dial].slider];
    return Array.from({ length: Number(slider.max) + 1 }, (_, position) => {
      const frame = sliders.reduce((index, each) => index * (Number(each.max) + 1) + (each === slider ? position : Number(each.value)), 0);
      return handles[dial].places[frame];
    });
  }
  // Two arrowheads on a handle show which way it moves.
  function addArrows() {
    for (const handle of figure.querySelectorAll(".ds-handle:not(:has(path))")) {
      const position = Number(sliders[handles[handle.dataset.dial].slider].value);
      const near = placesOf(handle.dataset.dial).slice(Math.max(0, position - 1), position + 2).filter(Boolean);
      const [across, down] = [0, 1].map((axis) => Math.abs(near.at(-1)[axis] - near[0][axis]));
      const [x, y, width, height] = ["x", "y", "width", "height"].map((name) => Number(handle.lastChild.getAttribute(name)));
      // They fit inside the halo of a dot, but stand outside that of a box.
      const half = (down > across ? height : width) / 2, [base, size] = half > 11.5 ? [half - 2, 7] : [5.5, 4];
      const points = (way) => [[base, -size], [base + 1.2 * size, 0], [base, size]].map(([along, aside]) =>
        down > across ? [x + width / 2 + aside, y + height / 2 + way * along] : [x + width / 2 + way * along, y + height / 2 + aside]);
      handle.appendChild(document.createElementNS(handle.namespaceURI, "path")).setAttribute("d", `M${points(-1)}zM${points(1)}z`);
    }
  }
  function move(dial, x, y) {
    const slider = sliders[handles[dial].slider];
    const distances = placesOf(dial).map((place) => (place ? Math.hypot(place[0] - x, place[1] - y) : Infinity));
    const least = Math.min(...distances);
    if (distances[slider.value] === least) return;
    slider.value = distances.indexOf(least);
    tell(slider, "input");
  }
  sliders.forEach((slider) => slider.addEventListener("input", addArrows));
  addArrows();
  followPointer(figure, move, (dial) => tell(sliders[handles[dial].slider], "change"));
}

// In Jupyter, the kernel has the pictures. This widget is empty, and finds its neighbours once it has been laid out.
// eslint-disable-next-line no-unused-vars -- interactive.py appends the call.
function inWidget({ model, el }) {
  const observer = new ResizeObserver(() => {
    if (!el.parentElement) return;
    observer.disconnect();
    followPointer(el.parentElement, (dial, x, y) => model.send({ dial, x, y }), () => {});
  });
  observer.observe(el);
}
