/* The Python interpreter for this page.
 *
 * It may run untrusted code, so it lives in a sandboxed frame with no access to the network or to this site's storage. The
 * page passes it the files it needs and receives its results as messages.
 *
 * Python takes seconds to start, so the book ships a memory snapshot of a started interpreter. See tools/memory.cjs. */
"use strict";
book.python = (() => {
  const folder = new URL(".", document.currentScript.src);
  const FRAME = `<!doctype html><meta http-equiv="Content-Security-Policy"
    content="default-src 'none'; script-src 'unsafe-inline' 'unsafe-eval' blob:; worker-src blob:"><script>
    onmessage = ({ data, ports }) => {
      const worker = new Worker(URL.createObjectURL(data.program));
      worker.onerror = ({ message }) => parent.postMessage({ failure: message }, "*");
      worker.postMessage(data, ports);
    };</script>`;
  let running; // the current interpreter's frame, message port and owner
  let asked; // the callbacks of the pending request
  let isDownloaded = false;
  let thinking = []; // the callbacks of pending background requests, oldest first

  const fetched = async (name, sum, options) => {
    const answer = await fetch(new URL(`${name}?${sum}`, folder), options);
    if (!answer.ok) throw new Error(`${name} is missing`);
    return answer.blob();
  };

  const load = async () => {
    const sums = JSON.parse(await (await fetched("sums.json", "", { cache: "no-cache" })).text());
    const load = async ([name, sum]) => [name, await fetched(name, sum)];
    return Object.fromEntries(await Promise.all(Object.entries(sums).map(load)));
  };

  const end = (words) => {
    running?.frame.remove();
    running = null;
    thinking = [];
    answered({ failure: words });
  };
  const answered = ({ answer, failure }) => {
    const waiting = asked;
    asked = null;
    if (failure === undefined) waiting?.resolve(answer);
    else waiting?.reject(new Error(failure));
    document.dispatchEvent(new Event("python"));
  };

  const start = async (owner) => {
    const frame = document.createElement("iframe");
    const { port1: port, port2 } = new MessageChannel();
    running = { frame, port, owner };
    frame.sandbox = "allow-scripts"; // and not "allow-same-origin"
    frame.hidden = true;
    frame.title = "Python";
    frame.srcdoc = FRAME;
    const ready = new Promise((resolve) => (frame.onload = resolve));
    document.body.append(frame);
    try {
      const files = await load();
      isDownloaded = true;
      const program = new Blob([files["pyodide.asm.js"], "\n", files["pyodide.js"], "\n", files["worker.js"]]);
      await ready;
      port.onmessage = ({ data }) => {
        if (data.progress) asked?.say(data.progress);
        else if ("thought" in data) thinking.shift()(data.thought);
        else if ("answer" in data || data.failure) answered(data);
      };
      frame.contentWindow?.postMessage({ program, files, touchPoints: navigator.maxTouchPoints }, "*", [port2]);
    } catch {
      if (running?.frame === frame) end("Python could not be loaded from this site. You can run the same code in the notebook.");
    }
  };
  addEventListener("message", ({ source, data }) => {
    if (running && source === running.frame.contentWindow) end(`Python cannot run on this site. ${data.failure}`);
  });

  return {
    /* Whether a request is pending. A "python" event is dispatched when this changes. */
    get isBusy() {
      return Boolean(asked);
    },
    /* Whether this page has fetched Python's files. */
    get isDownloaded() {
      return isDownloaded;
    },
    /* Start the interpreter. Shared code gets a separate one, isolated from the reader's code, and so does each check. */
    start(owner = "reader") {
      if (running && running.owner !== owner && !asked) end();
      if (!running) start(owner);
    },
    /* Call a function in book.cells, and return a promise of its result. `say` receives progress messages. */
    ask(name, values, { say = () => {}, owner } = {}) {
      if (asked) throw new Error("Python is busy");
      book.python.start(owner);
      return new Promise((resolve, reject) => {
        asked = { resolve, reject, say };
        document.dispatchEvent(new Event("python"));
        running.port.postMessage({ name, values });
      });
    },
    /* Make a call in advance. If the same `owner` then asks for it, the answer is ready. */
    askAhead(name, values, owner) {
      book.python.start(owner);
      if (running.owner === owner) running.port.postMessage({ name, values, isAhead: true });
    },
    /* Run a short background call, and return a promise of its result. Any request made in the meantime waits until the
     * call has finished. */
    think(name) {
      running?.port.postMessage({ name, values: [], isThought: true });
      return new Promise((resolve) => thinking.push(resolve));
    },
    /* Terminate the interpreter, even if it is busy. */
    stop: () => end("Stopped."),
  };
})();
