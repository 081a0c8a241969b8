/* Save a memory snapshot of Pyodide with the package loaded, so that pages start faster: node memory.cjs FOLDER */
"use strict";
const { readFileSync, writeFileSync } = require("node:fs");
const { join, resolve } = require("node:path");
const { gzipSync } = require("node:zlib");

const folder = resolve(process.argv[2]);

/* On iOS, Pyodide leaves out a WebAssembly helper that crashes Safari. A snapshot that refers to this helper fails there,
 * whereas a snapshot without it loads in every browser, so we take the snapshot as an iPhone would. */
Object.defineProperty(globalThis, "navigator", { value: { platform: "iPhone", userAgent: "iPhone" } });

async function main() {
  const { loadPyodide } = require(join(folder, "pyodide.js"));
  const python = await loadPyodide({ indexURL: folder, _makeSnapshot: true });
  python.unpackArchive(new Uint8Array(readFileSync(join(folder, "distlib.zip"))).buffer, "zip");
  const live = python.pyimport("book.cells");
  live.prepare();
  for (const module of ["book.cell_to_board", "book.protocol_check"]) python.pyimport(module).destroy();
  live.rehearse();
  live.destroy();
  writeFileSync(join(folder, "memory.gz"), gzipSync(python.makeMemorySnapshot()));
}

main();
