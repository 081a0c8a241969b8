/* What the stage shows when a game ends: the headline, and what one of the characters has to say about it. */
"use strict";
(() => {
  const { el } = dsBoard;

  const reactionTo = (headline, { reactions = [] }) => reactions.find(({ title }) => title === headline);

  /* Return a scene's nodes, with the speaker's card showing the same mood as the portrait under the headline. */
  dsBoard.reacting = (nodes, headline, level) => {
    const reaction = reactionTo(headline, level);
    return nodes.map((node) => (reaction && node.portrait === reaction.portrait ? { ...node, mood: reaction.mood } : node));
  };

  /* Return a level's ending for this headline. `isHeld` is true if the protocol survived, and `scene` is the last one. */
  dsBoard.drawEnding = (headline, level, { isHeld, scene }) => {
    const verdict = el(isHeld ? ".verdict.held" : ".verdict", {}, headline);
    const reaction = reactionTo(headline, level);
    if (!reaction) return verdict;
    const { portrait, mood, name, text } = reaction;
    return [
      verdict,
      el(".reaction", {}, el("span.speaker", {}, dsBoard.face(portrait, dsBoard.moodIn(scene.tableau, portrait) ?? mood), name), el("span.bubble", {}, text)),
    ];
  };
})();
