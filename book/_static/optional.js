/* Close each section whose heading begins with "Optional:", leaving its heading and its first sentence.
 *
 * Its blocks are `hidden="until-found"`, like a bet's result, so the browser's find opens them with a `beforematch` event,
 * and so do the scripts that show an edited or a shared cell. The markup itself is open, for paper and for the slides. */
"use strict";
{
  const OPTIONAL = /^[\d.\s]*(Optional:|选读：)/;
  const END_OF_SENTENCE = /(?<!\b(?:e\.g|i\.e|vs|al))[.?!][”)]?(?=\s|$)|[。？！][”）]?/;

  /* Return a copy of a paragraph up to the end of its first sentence. */
  const firstSentence = (paragraph) => {
    const range = new Range();
    range.selectNodeContents(paragraph);
    const texts = document.createTreeWalker(paragraph, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      const end = texts.currentNode.data.match(END_OF_SENTENCE);
      if (!end || texts.currentNode.parentElement.closest("code, .math")) continue;
      range.setEnd(texts.currentNode, end.index + end[0].length);
      break;
    }
    const copy = range.cloneContents();
    for (const part of copy.querySelectorAll("[id]")) part.removeAttribute("id");
    return copy;
  };

  const linkedTo = () => document.getElementById(location.hash.slice(1)) ?? document.querySelector(":target");

  const fold = (heading) => {
    const section = heading.parentElement;
    const blocks = [...section.querySelectorAll(`:scope > ${heading.localName} ~ :not(script, style, [hidden])`)];
    const lead = Object.assign(document.createElement("p"), { className: "optional-lead" });
    const button = Object.assign(document.createElement("button"), { className: "optional-toggle" });
    const paragraph = section.querySelector("p:not(.cell *)");
    if (paragraph) lead.append(firstSentence(paragraph));
    section.classList.add("optional-section");
    heading.after(lead, button);

    const show = (isOpen) => {
      for (const block of blocks) block.hidden = isOpen ? false : "until-found";
      section.classList.toggle("is-closed", !isOpen);
      button.ariaExpanded = String(isOpen);
      button.textContent = isOpen ? "Hide this section" : "Read this section";
      button.ariaDescription = heading.textContent.replace(/#$/, "");
      if (isOpen) document.dispatchEvent(new Event("opened"));
    };
    const isClosed = () => section.matches(".is-closed");
    const open = () => isClosed() && show(true);
    section.addEventListener("click", ({ target }) => {
      if (target === button) show(isClosed());
      else if (!target.closest("a") && getSelection().isCollapsed) open();
    });
    section.addEventListener("beforematch", open);
    addEventListener("beforeprint", open);
    addEventListener("hashchange", () => {
      if (!isClosed() || !section.contains(linkedTo())) return;
      open();
      linkedTo().scrollIntoView();
    });
    show(book.visit.get(`optional ${section.id}`) ?? section.contains(linkedTo()));
    book.visit.keep(`optional ${section.id}`, () => !isClosed());
  };
  const headings = [...document.querySelectorAll("article section > :is(h2, h3, h4, h5, h6)")];
  headings.filter((heading) => OPTIONAL.test(heading.textContent)).forEach(fold);
}
