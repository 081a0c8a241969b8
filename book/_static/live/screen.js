/* On a phone, a game is played in a dialog that fills the screen, so that the page never scrolls under the player's thumb.
 * A poster tells a puzzle's story in the page, and opens that dialog.
 *
 * The dialog looks like a page of its own, so it has an entry in the history. Back closes it, and Forward or a reload opens it. */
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
      const cancel = (event) => {
        event.preventDefault();
        this.close();
      };
      this.dialog = el("dialog.screen", { "aria-label": text("board"), cancel, close: () => this.restore() }, el(".board.exit", {}, close));
      place.replaceChildren(this.host, this.dialog);
      this.enter = () => this.open();
      this.isClosing = false;
      addEventListener("popstate", () => {
        this.isClosing = false;
        if (!this.isInHistory) this.dialog.close();
        else if (this.dialog.isConnected) this.enter(); // A shared link may have replaced this screen.
      });
    }

    /* Whether the history's current entry is this screen's. */
    get isInHistory() {
      return book.visit.entry().screen === this.place.dataset.boards;
    }

    open() {
      if (this.dialog.open) return;
      if (!this.isInHistory) book.visit.addEntry({ screen: this.place.dataset.boards });
      /* The page behind the dialog keeps its length. */
      this.place.style.minHeight = `${this.place.offsetHeight}px`;
      this.dialog.prepend(this.host);
      this.dialog.showModal();
    }

    close() {
      if (!this.isClosing) history.back(); // A second press would leave the page.
      this.isClosing = true;
    }

    /* Close the screen, and give its entry in the history to another address in this page. */
    leaveFor(address) {
      book.visit.setEntry({ screen: undefined });
      this.dialog.close();
      location.replace(address);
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
      this.enter = play;
      return play;
    }
  };
}
