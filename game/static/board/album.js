/* The player's latest win in each round, for the closing screen. A win is held as a position (see position.js), which has
 * no words in it, so that it can be shown in either language. */
"use strict";
dsBoard.Album = class {
  /* `wins` has a position under the name of each level that has been won. `load` takes a name, and returns a promise of its level. */
  constructor(wins, load) {
    Object.assign(this, { wins, load });
  }

  /* Return a level's place in the album. */
  photoOf(name) {
    const level = () => this.load(name).catch(() => undefined); // The closing screen can do without it.
    return {
      level,
      /* Record the win that a game is showing. */
      take: (game) => (this.wins[name] = { ...dsBoard.positionOf(game), frames: undefined, replay: undefined }),
      /* Repeat that win out of sight, and return its headline and its tableau, or undefined if there is none. */
      develop: async () => {
        const loaded = this.wins[name] && (await level());
        if (!loaded) return undefined;
        const game = dsBoard.play(dsBoard.el(""), loaded, { run: this.wins[name], isPuzzle: true });
        await game.queue;
        const { breach, won, guarantees, run } = game;
        const { tableau } = (breach && guarantees.picture) || run.now.scene;
        return breach || won ? { headline: (breach ?? won).harm, tableau } : undefined;
      },
    };
  }
};
