/* Load a chapter's replay when the reader scrolls near it. book/_ext/replays.py writes its film and reserves its place. */
"use strict";
{
  const place = document.querySelector(".replay-place");
  const src = new URL(`replays/${place.dataset.film}.js`, document.currentScript.src);

  const show = () => {
    const index = Math.min(book.visit.get("replay") ?? 0, dsBoard.film.frames.length - 1);
    const player = dsBoard.watch(place, dsBoard.film, { index, autoplay: index === 0 });
    book.visit.keep("replay", () => player.index);
    // Pause when the reader scrolls on, so that the run isn't over when they come back.
    new IntersectionObserver((entries) => {
      if (!entries.at(-1).isIntersecting && player.isPlaying) player.pause().draw();
    }).observe(place);
  };

  const load = () => {
    place.replaceChildren();
    const onerror = () => place.append(dsBoard.el(".board", {}, dsBoard.drawFailure(load)));
    document.head.append(Object.assign(document.createElement("script"), { src, onload: show, onerror }));
  };

  const watcher = new IntersectionObserver((entries) => {
    if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
    watcher.disconnect();
    load();
  }, { rootMargin: "600px" });
  watcher.observe(place);
}
