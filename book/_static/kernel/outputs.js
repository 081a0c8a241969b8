/* Display a kernel's outputs, including the widgets of which dials, boards and an `interact` are made. */
const WIDGET = "application/vnd.jupyter.widget-view+json";

export const make = (tag, properties = {}, ...children) => {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
};

/* The reader's code is trusted, but the data that it displays may not be, so scripts are removed. Unlike the sandbox's
 * output, a plot needs most of SVG. IDs get a prefix, because the page may already contain the same figure. */
const purifier = DOMPurify(window);
let figures = 0;
purifier.addHook("uponSanitizeAttribute", (_, attribute) => {
  const isName = /^(id|for|aria-(labelledby|describedby))$/.test(attribute.attrName);
  const beforeName = isName ? /^|\s+/g : attribute.attrName.endsWith("href") ? /^#/ : /url\(#/g;
  attribute.attrValue = attribute.attrValue.replace(beforeName, `$&kernel-${figures}-`);
});
const sanitized = (html) => {
  figures += 1;
  return purifier.sanitize(html, { ADD_TAGS: ["use"], FORBID_TAGS: ["style", "form"], RETURN_DOM_FRAGMENT: true });
};

const labelled = (widget, ...controls) => make("label", { className: "kernel-slider" }, make("span", {}, widget.description), ...controls);

/* Return a slider that sets `widget[name]`. `describe` returns the slider's range and its value in words. */
const sliderOf = (widget, send, name, describe) => {
  const [slider, words] = [make("input", { type: "range", ariaLabel: widget.description }), make("span", { className: "ds-value" })];
  let isWaiting = false;
  widget.redraw = () => {
    const [range, text] = describe();
    Object.assign(slider, range, { value: widget[name] });
    words.textContent = slider.ariaValueText = text;
  };
  // The positions that a slider passes while the kernel is drawing are skipped.
  slider.oninput = async () => {
    widget[name] = slider.valueAsNumber;
    widget.redraw();
    if (isWaiting) return;
    isWaiting = true;
    let sent;
    while (sent !== widget[name]) {
      sent = widget[name];
      await send({ method: "update", state: { [name]: sent } });
    }
    isWaiting = false;
  };
  return labelled(widget, slider, words);
};

/* Each view takes a widget's state and a function that sends it a message. It sets `redraw` to follow the state. */
const VIEWS = {
  HTMLModel(widget) {
    const view = make("div");
    widget.redraw = () => view.replaceChildren(sanitized(widget.value));
    return view;
  },
  TextModel(widget, send) {
    const field = make("input", { type: "text", placeholder: widget.placeholder });
    field.onchange = () => send({ method: "update", state: { value: field.value } });
    widget.redraw = () => (field.value = widget.value);
    return widget.description ? labelled(widget, field) : field;
  },
  SelectionSliderModel(widget, send) {
    const view = sliderOf(widget, send, "index", () => [{ max: widget._options_labels.length - 1 }, widget._options_labels[widget.index]]);
    const slider = view.querySelector("input");
    slider.choose = (label) => {
      if (label === slider.ariaValueText || !widget._options_labels.includes(label)) return label === slider.ariaValueText;
      slider.value = widget._options_labels.indexOf(label);
      slider.oninput();
      return true;
    };
    return view;
  },
  /* As on a static page, the buttons move an invisible slider. See distlib/figures/interactive.css. */
  ToggleButtonsModel(widget, send) {
    const view = VIEWS.SelectionSliderModel(widget, send);
    const [slider, redraw] = [view.querySelector("input"), widget.redraw];
    const choose = (label) => slider.choose(label) && slider.dispatchEvent(new Event("change", { bubbles: true }));
    const buttons = widget._options_labels.map((label) => make("span", { onclick: () => choose(label) }, label));
    view.classList.add("ds-dial", "ds-choice");
    view.append(make("span", { className: "ds-choices", ariaHidden: "true" }, ...buttons));
    widget.redraw = () => {
      redraw();
      buttons.forEach((button, index) => button.classList.toggle("ds-chosen", index === widget.index));
    };
    return make("div", { className: "ds-figure kernel-choice" }, view);
  },
  /* `ipywidgets.interact` also makes the next five. */
  FloatSliderModel: (widget, send) =>
    sliderOf(widget, send, "value", () => [{ min: widget.min, max: widget.max, step: widget.step ?? "any" }, String(Number(widget.value.toPrecision(12)))]),
  IntSliderModel: (widget, send) => VIEWS.FloatSliderModel(widget, send),
  DropdownModel(widget, send) {
    const menu = make("select", { onchange: () => send({ method: "update", state: { index: (widget.index = menu.selectedIndex) } }) });
    widget.redraw = () => menu.replaceChildren(...widget._options_labels.map((label, index) => make("option", { selected: index === widget.index }, label)));
    return labelled(widget, menu);
  },
  CheckboxModel(widget, send) {
    const box = make("input", { type: "checkbox", onchange: () => send({ method: "update", state: { value: (widget.value = box.checked) } }) });
    widget.redraw = () => (box.checked = widget.value);
    return labelled(widget, box);
  },
  /* The kernel's connection collects what is displayed while this widget is capturing. */
  OutputModel(widget, _, widgets, send) {
    const view = make("div");
    let shown;
    widget.redraw = () => {
      if (shown === widget.captured) return;
      const outputs = (shown = widget.captured);
      const next = make("div");
      for (const output of outputs) display(next, output, widgets, send);
      // Swapping in an image that isn't decoded yet would make the page jump. Newer outputs may arrive in the meantime.
      const decoded = Promise.allSettled([...next.querySelectorAll("img")].map((image) => image.decode()));
      decoded.then(() => shown === outputs && view.replaceChildren(next));
    };
    return view;
  },
  /* A board brings its own script. */
  AnyModel(widget, send) {
    const el = make("div");
    const model = { get: (name) => widget[name], on: (_, receive) => (widget.receive = receive), send: (content) => send({ method: "custom", content }) };
    // The script would otherwise replace parts of the page's own board.
    const script = `const dsBoard = {};\n${widget._esm}`;
    import(URL.createObjectURL(new Blob([script], { type: "text/javascript" }))).then((module) => module.default.render({ model, el }));
    return el;
  },
};

const viewOf = (id, widgets, send) => {
  const widget = widgets.get(id);
  if (widget?.children) {
    const children = widget.children.map((child) => viewOf(child.replace("IPY_MODEL_", ""), widgets, send));
    const box = make("div", { className: widget._model_name === "HBoxModel" ? "kernel-row" : "kernel-dials" }, ...children);
    const field = box.querySelector(":scope > .kernel-slider + input");
    if (field) field.ariaLabel = `${box.querySelector("input").ariaLabel}: ${field.placeholder}`;
    return box;
  }
  const view = VIEWS[widget?._model_name]?.(widget, (data) => send({ comm_id: id, data }), widgets, send);
  widget?.redraw?.();
  return view ?? make("p", {}, "This widget works only in JupyterLab.");
};

/* Return what a terminal would show of a text in which carriage returns redraw a line, as a progress bar does. */
const overwritten = (text) => text.split("\n").map((line) => line.split(/\r(?=.)/).at(-1)).join("\n");

/* Append an output to `place`. `widgets` holds the widgets' states, and `send` delivers their messages. */
export const display = (place, { text, ename, evalue, data = {} }, widgets, send) => {
  const html = data["text/html"] ?? data["image/svg+xml"];
  if (data[WIDGET]) place.append(viewOf(data[WIDGET].model_id, widgets, send));
  else if (html) place.append(sanitized(html));
  else if (data["image/png"]) place.append(make("img", { src: `data:image/png;base64,${data["image/png"]}`, alt: data["text/plain"] }));
  else {
    if (place.lastChild?.tagName !== "PRE") place.append(make("pre"));
    place.lastChild.append(text ?? (ename ? `${ename}: ${evalue}\n` : `${data["text/plain"] ?? ""}\n`));
    if (place.lastChild.textContent.includes("\r")) place.lastChild.textContent = overwritten(place.lastChild.textContent);
  }
};

/* Return the settings of the dials in `place`, whether they are stored or live, as a map from labels to values. */
export const settingsIn = (place) =>
  new Map([...place.querySelectorAll("[type=range]")].map((slider) => [slider.previousSibling?.textContent, slider.ariaValueText]));

/* Give new dials the settings of those that they replace. A value that isn't on a slider is typed into its field. */
export const restore = (place, settings) => {
  for (const slider of place.querySelectorAll(".kernel-slider input")) {
    const [value, field] = [settings.get(slider.ariaLabel), slider.closest(".kernel-row")?.lastChild];
    if (value && !slider.choose?.(value) && field) Object.assign(field, { value }).onchange();
  }
};
