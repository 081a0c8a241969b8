/* On a phone, a game is played in a dialog that fills the screen, so that the page never scrolls under the player's thumb.
 * A poster tells a puzzle's story in the page, and opens that dialog. */
"use strict";
{
  const { el, button, text } = dsBoard;

  book.Screen = class {
    static get isWanted() {
      return matchMedia("(max-width: 575px)").matches; // as in game.css
    }

    /* The game goes in `host`, which moves from `place` into the dialog while that is open. */
    constructor(place) {
      this.place = place;
      this.host = el(".host");
      const close = button("close", () => this.close(), { symbol: "cross", label: text("close") });
      this.dialog = el("dialog.screen", { "aria-label": text("board"), close: () => this.restore() }, el(".board.exit", {}, close));
      place.replaceChildren(this.host, this.dialog);
      /* A link has led elsewhere in the page. */
      addEventListener("hashchange", () => this.close());
    }

    open() {
      if (this.dialog.open) return;
      /* The page behind the dialog keeps its length. */
      this.place.style.minHeight = `${this.place.offsetHeight}px`;
      this.dialog.prepend(this.host);
      this.dialog.showModal();
    }

    close() {
      this.dialog.close();
    }

    restore() {
      if (this.dialog.open) return;
      this.dialog.before(this.host);
      this.place.style.minHeight = "";
    }

    /* Show a level's opening scene, story and goal in the page, instead of the game. `start` runs when it is first opened.
     * If the game `isKept`, it will go on where the reader left it. */
    advertise(level, start, { isKept }) {
      let game;
      const play = () => {
        this.open();
        game ??= start();
        this.host.querySelector("button.db-letter, .db-card button, button")?.focus({ preventScroll: true });
        return game;
      };
      const watch = () => {
        game ??= play();
        this.open();
        if (game.view.root.isConnected) game.showNormalRun().play();
      };
      const enter = button("enter", play, { look: "primary", symbol: "play" }, isKept ? "Continue your game" : text("enter"));
      const actions = [enter, !isKept && level.normalRun.length > 0 && button("preview", watch, {}, text("normalRun"))];
      const [opening] = dsBoard.precomputed(level.scenes).scenesAfter(level.prelude);
      const picture = dsBoard.drawStill(level.scenery, opening.tableau);
      const engineer = el(".opponent", {}, dsBoard.drawEngineer({ mood: "smug", words: level.boast }));
      const poster = el(".poster", {}, picture, dsBoard.storyOf(level), engineer, el(".goal", {}, dsBoard.goalOf(level)), el(".actions", {}, actions));
      this.place.prepend(el(".board", {}, poster));
      return play;
    }
  };
}
