/* Encode data in a URL fragment, which browsers never send to a server.
 *
 * In `…/two_phase_commit.html#sent=aeJxT…`, the first letter identifies the format and the rest is compressed JSON in
 * URL-safe Base64. The meaning of a letter must never change, so a new format needs a new letter. */
"use strict";
book.link = (() => {
  const SENT = "#sent=";
  const LONGEST = 200_000; // characters: enough for any page of code, and few enough for a browser to handle
  const through = (bytes, stream) => new Response(new Blob([bytes]).stream().pipeThrough(stream));
  /* Return this page's address for other people. On a hub, only its owner can open the address that the browser shows. */
  const publicAddress = () => {
    const { path, pathForAnyUser } = book.server ?? {}; // see book/kernel/handlers.py
    return pathForAnyUser ? new URL(pathForAnyUser + location.pathname.slice(path.length), location).href : location.href.split("#")[0];
  };

  return {
    /* Return a link to a page with a value encoded in its fragment. */
    async write(letter, value, page = publicAddress()) {
      const bytes = new TextEncoder().encode(JSON.stringify(value));
      const packed = new Uint8Array(await through(bytes, new CompressionStream("deflate-raw")).arrayBuffer());
      const letters = btoa(Array.from(packed, (each) => String.fromCharCode(each)).join(""));
      return `${page}${SENT}${letter}${letters.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "")}`;
    },
    /* Return the value encoded in this page's URL, with its letter as `format`, or undefined if there is none. */
    async read() {
      if (!location.hash.startsWith(SENT)) return undefined;
      const format = location.hash[SENT.length];
      /* A link that was copied from a sentence may end with its punctuation. */
      const letters = location.hash.slice(SENT.length + 1).match(/^[\w-]*/)[0].replaceAll("-", "+").replaceAll("_", "/");
      const packed = Uint8Array.from(atob(letters), (each) => each.charCodeAt(0));
      const reader = through(packed, new DecompressionStream("deflate-raw")).body.pipeThrough(new TextDecoderStream()).getReader();
      let text = "";
      for (let part = await reader.read(); !part.done; part = await reader.read()) {
        text += part.value;
        if (text.length > LONGEST) throw new Error("The link is too long");
      }
      return { ...JSON.parse(text), format };
    },
  };
})();
