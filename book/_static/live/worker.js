/* Run Python and `distlib` in a worker, so that the page stays responsive and can terminate them. python.js starts it. */
"use strict";

/* The sandbox has no network access, so serve Pyodide's requests from the files that the page passed in. */
const serve = (files) => async (address) =>
  new Response(files[String(address).split("/").at(-1)], { headers: { "Content-Type": "application/wasm" } });

/* Pyodide hangs if its WebAssembly module can't be instantiated. This promise rejects in that case. */
const setUp = WebAssembly.instantiateStreaming;
const failure = () =>
  new Promise((_, reject) => {
    WebAssembly.instantiateStreaming = async (...program) => {
      try {
        return await setUp(...program);
      } catch (error) {
        reject(error);
        throw error;
      }
    };
  });

async function load(files, options) {
  const python = await Promise.race([failure(), loadPyodide({ indexURL: "https://book/", ...options })]);
  python.unpackArchive(await files["distlib.zip"].arrayBuffer(), "zip");
  return python;
}

/* The snapshot is taken without the helper that speeds up calls to C, because iOS can't use it (see tools/memory.cjs).
 * Point the interpreter at this browser's helper, as Pyodide does on a cold start. On iOS the pointer is null. */
function restoreHelper(module) {
  const offset = module.HEAP32[module.__PyEM_EMSCRIPTEN_COUNT_ARGS_OFFSET / 4];
  module.HEAP32[(module.__PyRuntime + offset) / 4] = module._PyEM_CountArgsPtr;
}

/* Start from the book's memory snapshot. If the browser can't, fall back to a cold start, which takes seconds. */
async function start(files) {
  eval(""); // Pyodide needs eval, so fail early if the site's content security policy forbids it.
  self.fetch = serve(files);
  try {
    const memory = files["memory.gz"].stream().pipeThrough(new DecompressionStream("gzip"));
    const python = await load(files, { _loadSnapshot: new Response(memory).arrayBuffer() });
    restoreHelper(python._module);
    python.pyimport("random").seed(); // The snapshot includes the generator's state, which every visit would share.
    return python;
  } catch {}
  const python = await load(files);
  python.pyimport("book.cells").prepare();
  return python;
}

/* Python looks for a signal in its interrupt buffer as it runs. No other thread can write there, so ours reads the clock. */
const alarmFor = (python) => (signal, seconds) => {
  let due = seconds ? performance.now() + 1000 * seconds : Infinity;
  python.setInterruptBuffer({
    get 0() {
      if (performance.now() < due) return 0;
      due = Infinity;
      return signal;
    },
    set 0(_) {},
  });
};

onmessage = async ({ data, ports: [page] }) => {
  let python;
  let ahead; // the call that was made in advance, and its answer
  /* Call a function in book.cells, or in any module if the name is qualified: "book.cell_to_board.ask". */
  const call = (name, values) => {
    const [, module = "book.cells", said] = name.match(/^(?:(.+)\.)?(\w+)$/);
    return python.pyimport(module)[said](...values);
  };
  // Pyodide recognizes an iPad, which claims to be a Mac, by its touch screen. Only the page can see that property.
  navigator.maxTouchPoints = data.touchPoints;
  const ready = start(data.files);
  page.onmessage = async ({ data: { name, values, isThought, isAhead } }) => {
    try {
      python ??= await ready;
      self.signalAfter = alarmFor(python); // for book/protocol_check.py
    } catch (error) {
      return page.postMessage({ failure: `Python cannot run on this site. ${error}` });
    }
    if (isThought) return page.postMessage({ thought: call(name, values) });
    if (!isAhead) page.postMessage({ progress: "Running…" });
    try {
      const request = JSON.stringify([name, values]);
      const answer = ahead?.request === request ? ahead.answer : call(name, values);
      if (isAhead) ahead = { request, answer };
      else page.postMessage({ answer });
    } catch (error) {
      page.postMessage({ failure: `Python crashed: ${error.message.trim().split("\n").at(-1)}` });
    }
  };
};
