/* Run axe-core, whose time grows with the number of elements, without showing it the same thing twice. */
window.barriers = (() => {
  const SAMPLES_OF_A_STYLE = 3; // axe-core reaches no verdict on text that is covered or scrolled away

  /* Return a function that describes what decides an element's contrast: its type, and the layers behind it. */
  const describer = () => {
    const layers = new Map([[null, ""]]);
    const layersOf = (element) => {
      if (!layers.has(element)) {
        const { backgroundColor, backgroundImage, opacity, position } = getComputedStyle(element);
        const layer = [backgroundColor, backgroundImage, opacity, position.replace("relative", "static")].join();
        layers.set(element, layersOf(element.parentElement) + layer.replace("rgba(0, 0, 0, 0),none,1,static", ""));
      }
      return layers.get(element);
    };
    return (element) => {
      const { color, fontSize, fontWeight } = getComputedStyle(element);
      return [color, fontSize, fontWeight, layersOf(element)].join();
    };
  };

  /* axe-core reaches no verdict on hidden text, a single character, punctuation or the labels in a drawing. */
  const isJudged = (element) => {
    let words = "";
    for (const node of element.childNodes) if (node.nodeType === Node.TEXT_NODE) words += node.data;
    const hasWords = words.trim().length > 1 && /[\p{L}\p{N}]/u.test(words);
    return (hasWords || element.matches("input, select, textarea")) && element.checkVisibility({ visibilityProperty: true });
  };

  /* Mark the text whose contrast has to be measured, and return its styles. That is a sample of each style that hasn't
   * been `cleared`, and all the text on a board, where it may overlap other things. */
  const markSamples = (cleared) => {
    const styleOf = describer();
    const styles = Map.groupBy([...document.querySelectorAll("body :not(svg *)")].filter(isJudged), styleOf);
    for (const style of cleared) styles.delete(style);
    const samples = [...styles.values()].flatMap((elements) => elements.slice(0, SAMPLES_OF_A_STYLE));
    const onBoards = [...document.querySelectorAll(".db-board :not(svg *)")].filter(isJudged);
    for (const element of document.querySelectorAll("[data-sample]")) delete element.dataset.sample;
    for (const element of [...samples, ...onBoards]) element.dataset.sample = "";
    return [...styles.keys()];
  };

  /* Most of a chapter's elements only colour a word of code. Replace them with their text, and return how to undo that. */
  const removeHighlighting = () => {
    const words = [...document.querySelectorAll(".highlight .line > span:not([data-sample])")]
      .filter((word) => /^[a-z]\w{0,2}$/.test(word.className) && !word.childElementCount)
      .map((word) => [word, new Text(word.textContent)]);
    for (const [word, text] of words) word.replaceWith(text);
    return () => words.forEach(([word, text]) => text.replaceWith(word));
  };

  /* Return the violations, and the styles that were measured. Without `only`, use the default rules and `further` ones. */
  return async ({ only, further, cleared }) => {
    const styles = markSamples(cleared);
    const isIdle = (rule) => rule === "color-contrast" && !document.querySelector("[data-sample]");
    if (only.length && only.every(isIdle)) return { violations: [], styles };
    axe.configure({ rules: [{ id: "color-contrast", selector: "[data-sample]" }] });
    const chosen = only.length ? { runOnly: only } : { rules: Object.fromEntries(further.map((rule) => [rule, { enabled: true }])) };
    const restoreHighlighting = removeHighlighting();
    // Preloading would fetch the style sheets again, and only the rules for media and orientation need it.
    const { violations } = await axe.run({ resultTypes: ["violations"], preload: false, selectors: false, ...chosen });
    restoreHighlighting();
    return { violations, styles };
  };
})();
