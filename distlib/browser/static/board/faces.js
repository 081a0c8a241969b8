/* Portraits of the characters: one drawing, 64 units square, which a character dresses and a mood poses. */
"use strict";
(() => {
  const { svg } = dsBoard;
  const [INK, WHITE, GOLD, RED, NAVY] = ["#261c2c", "#fffdf8", "#f7c548", "#cf3b45", "#2c3a66"];
  const [BLACK, BROWN, GINGER, BLOND, GREY] = ["#2a2030", "#5e3623", "#c4501f", "#dba13a", "#e6e6ee"];
  const [SKY, MINT, SUN, ROSE, LILAC, TEAL] = ["#a3cdf7", "#a6dfb9", "#ffd873", "#ffb8c2", "#cdb8f5", "#7fd6d2"];
  // Each skin has a colour and a shadow.
  const SKINS = [["#ffdcc3", "#e9ae8f"], ["#f4c39b", "#d99a70"], ["#dfa372", "#bd7c4e"], ["#bd7f52", "#985c37"], ["#9a613f", "#764329"]];
  const [PALE, FAIR, OLIVE, TAN, DARK] = SKINS;

  const shape = (d, fill, opacity) => svg("path", { d, fill, opacity });
  const line = (d, stroke = INK, width = 1.6) => svg("path", { d, stroke, fill: "none", "stroke-width": width });
  const dot = (cx, cy, r, fill, opacity) => svg("circle", { cx, cy, r, fill, opacity });
  const moved = (transform, ...parts) => svg("g", { transform }, parts);
  const mirrored = (...parts) => moved("matrix(-1 0 0 1 64 0)", parts);
  const pair = (part) => [part, mirrored(part.cloneNode(true))];

  /* Each cut has the hair that frames the face, and may have more behind the head. */
  const CUTS = {
    swept: ["M16 33c-4-10-2-18 5-21h22c7 3 9 11 5 21l-2-11-4-4H22l-4 4z"],
    parted: ["M16 33C10 17 18 8 30 8c6-1 11 1 13 4 8 2 8 12 5 21l-2-10-5-6c-6 4-15 4-21 3l-2 4z"],
    crop: ["M16 32c-4-16 2-24 16-24s20 8 16 24l-2-11q-1-3-5-3H23q-4 0-5 3z"],
    bald: ["M16 34c-4-6-3-13 3-16 1 5-1 10-3 16zm32 0c4-6 3-13-3-16-1 5 1 10 3 16z"],
    long: ["M15 35C12 18 20 10 32 10s20 8 17 25c-2-9-7-12-11-18-6 4-19 3-23 18z", "M11 30C11 14 20 7 32 7s21 7 21 23c0 10 5 16 2 24s-43 8-46 0 2-14 2-24z"],
    bob: ["M14 42C9 18 19 9 32 9s23 9 18 33l-3-1-2-21H19l-2 21z", "M11 30C11 15 20 8 32 8s21 7 21 22l1 15q-1 6-10 6H20q-9 0-10-6z"],
    bun: ["M16 33C10 17 20 10 32 10s22 7 16 23c-1-12-11-11-16-17-5 6-15 5-16 17z", "M32 2a8 7 0 1 0 .01 0z"],
    curls: [
      "M15 32c-3-28 37-28 34 0l-3-9q-5 0-6-4-4 2-8-1-4 3-8 1-1 4-6 4z",
      "M15 43a8 8 0 0 1-6-12 8 8 0 0 1 3-13 9 9 0 0 1 11-10 13 13 0 0 1 18 0 9 9 0 0 1 11 10 8 8 0 0 1 3 13 8 8 0 0 1-6 12z",
    ],
    plated: ["M14 30V16q0-4 4-4h28q4 0 4 4v14l-3-9H17z", "M18 12h28q4 0 4 4v32q0 5-5 5H19q-5 0-5-5V16q0-4 4-4z"],
    bunches: ["M16 33C10 17 20 9 32 9s22 8 16 24c-1-12-11-11-16-16-5 5-15 4-16 16z", "M15 9a7.5 7.5 0 1 0 .01 0zm34 0a7.5 7.5 0 1 0 .01 0z"],
  };

  /* What is worn on the body. */
  const collar = () => pair(shape("M25 50l7 6-5 4-5-7z", WHITE));
  const shirt = () => shape("M24 51l8 4 8-4-4 13h-8z", WHITE);
  const tie = () => [shirt(), shape("M29.5 55h5l-1 3 2 6h-7l2-6z", RED)];
  const bowTie = () => [shirt(), shape("M25 53l14 7v-7l-14 7z", INK)];
  const hoodie = () => [line("M20 50q12 12 24 0", "#f08442", 6), pair(line("M28 58v5", WHITE, 1.3))];
  const stripes = () => line("M15 56q17 5 34 0M9 61q23 5 46 0", WHITE, 2.2);
  const scarf = (colour) => () => line("M24 52q8 6 16 0M38 55l2 9", colour, 5);
  const pearls = () => pair(svg("g", {}, dot(25, 53.5, 1.6, WHITE), dot(27.3, 56, 1.6, WHITE), dot(30.4, 57.3, 1.6, WHITE)));

  /* What is worn on the head, under the eyes and eyebrows. */
  const glasses = (colour) => () => pair(svg("g", {}, dot(24.5, 33.5, 6, WHITE, 0.3), line("M30.5 33.5a6 6 0 1 0 0 .01M30.5 32.5H32M18.5 32.5l-2-1", colour, 1.5)));
  const earrings = () => pair(dot(15, 40.5, 2.3, GOLD));
  const freckles = () => pair(line("M20 39h.01M23 40h.01M21 41.5h.01", "#c9774a", 1.1));
  const beard = (hair) => shape("M16 33l3 8c4 10 22 10 26 0l3-8c2 14-6 23-16 23s-18-9-16-23z", hair);
  const moustache = (hair) => pair(shape("M32 39c-4-2-7 0-10 3q7 2 10-1z", hair));
  const mask = () => shape("M15 28q9-3 17 1 8-4 17-1v7q-7 8-17 1-10 7-17-1z", INK);
  const beanie = () => [shape("M15 20C14 0 50 0 49 20z", "#3d3553"), line("M16 20q16-7 32 0", "#574c78", 5)];
  const beret = () => [shape("M17 19C3 17 15 4 33 5c14 0 20 10 14 14q-15-6-30 0z", RED), line("M32 5l1-2", RED, 2)];
  const pillbox = () => [shape("M20 17l1-11q11-4 22 0l1 11q-12-3-24 0z", RED), line("M21 15q11-3 22 0", GOLD, 2.2)];
  const visor = () => [line("M16 20q16-9 32 0", "#17694a", 3), shape("M11 24q21-17 42 0-21-6-42 0z", "#2fa873")];
  const headphones = () => [line("M13 31C9 2 55 2 51 31", WHITE, 3), pair(line("M14 31v7", NAVY, 7)), pair(line("M11.5 32v5", WHITE, 4))];
  const aerial = (metal) => [line("M32 12V6", metal, 2), dot(32, 5, 3, RED), pair(line("M12 29v9", GOLD, 5)), line("M20 16.5h.01M28 16.5h.01M36 16.5h.01M44 16.5h.01", WHITE, 2)];
  const topHat = () => [shape("M21 17 19 1h26l-2 16z", BLACK), line("M21.5 13h21", RED, 3.5), line("M13 18q19-4 38 0", BLACK, 4)];
  const tiara = () => [shape("M22 16l-1-8 6 4 5-8 5 8 6-4-1 8q-10-3-20 0z", GOLD), dot(32, 11, 1.6, RED)];
  // At the circus, a shock always means the same thing.
  const custard = (hair, mood) =>
    mood === "shocked" &&
    svg("g.custard", {},
      shape("M10 26C8 2 56 2 54 26v16a3 3 0 0 1-6 0V26q-3-4-6-1t-7-2v6a3 3 0 0 1-6 0v-6q-4 4-7 1t-6 2v20a3 3 0 0 1-6 0zM5 66q1-13 17-14 3 9 8 5t9 1 6-5q13 2 14 13z", "#ffd83d"),
      line("M17 17q4-6 11-6", "#fff6c2", 2), dot(36, 7, 3.6, RED));
  const quiff = (hair) => [shape("M19 21c-3-8 3-14 11-15 5-.5 8-1 10-3q2 3 0 5 4 0 7-2c2 9-6 14-16 13q-7-1-12 2z", hair), line("M24 14q4-4 12-3.5", "#8c5a3a", 1.3)];

  /* Each character has a backdrop, skin, cut, hair colour, top, something on the body and things on the head.
   * The names are in lower case, so that a translated edition doesn't take them for text. */
  const CHARACTERS = new Map(
    Object.entries({
      engineer: [TEAL, FAIR, "swept", BROWN, "#c9552a", hoodie, headphones, quiff, glasses(INK)],
      alice: [SUN, TAN, "long", BLACK, "#7a45c2", null, earrings],
      bob: [SKY, PALE, "parted", BLOND, "#25855a", collar],
      ann: [MINT, PALE, "long", GINGER, "#2f5fd0", collar, freckles],
      cat: [ROSE, FAIR, "bob", BLACK, "#14808a", scarf(GOLD)],
      dan: [SUN, DARK, "crop", BLACK, "#2f5fd0", collar],
      mia: [LILAC, DARK, "bunches", BLACK, "#f2a929", null, earrings],
      mal: ["#f58f7c", FAIR, "crop", BLACK, "#3d3553", stripes, beanie, mask],
      auditor: [LILAC, PALE, "bun", "#8b8a9c", "#4b5068", collar, visor, glasses("#8a3050")],
      "bank manager": [MINT, TAN, "bald", GREY, NAVY, tie, moustache],
      rider: [ROSE, OLIVE, "curls", BROWN, RED],
      usher: [SKY, OLIVE, "crop", BROWN, RED, bowTie, pillbox],
      "head office": ["#8fb0e8", DARK, "curls", GREY, NAVY, pearls, earrings],
      "tower guard": [SKY, FAIR, "crop", BROWN, RED, collar, pillbox, moustache],
      "palace guard": [SUN, DARK, "crop", BLACK, RED, collar, pillbox],
      queen: [ROSE, PALE, "curls", GREY, "#7a45c2", pearls, earrings],
      lola: [SKY, TAN, "bun", BLACK, "#d6408f", pearls, tiara, earrings, custard],
      hugo: [LILAC, FAIR, "bald", BROWN, RED, stripes, moustache, custard],
      ringmaster: [TEAL, OLIVE, "crop", BLACK, NAVY, bowTie, topHat, moustache, custard],
      rusty: [SKY, ["#f0b98c", "#c98450"], "plated", "#a8562a", "#a8562a", null, aerial],
      sparky: [SUN, ["#dbe4f2", "#9fadc6"], "plated", "#66789e", "#66789e", null, aerial],
      director: [SUN, FAIR, "crop", "#8a5a3c", BLACK, scarf(RED), beard, beret],
    }),
  );

  /* Return a character for any other name, always the same one. */
  const stranger = (name) => {
    let seed = [...name].reduce((sum, letter) => (sum * 31 + letter.codePointAt(0)) % 65521, 7);
    const pick = (...options) => {
      seed = (seed * 48271 + 1) % 2147483647;
      return options[(seed >> 8) % options.length];
    };
    const head = [pick(...SKINS), pick("parted", "crop", "long", "bob", "bun", "curls"), pick(BLACK, BROWN)];
    return [pick(SKY, MINT, SUN, ROSE, LILAC), ...head, pick(RED, NAVY, "#25855a", "#7a45c2"), pick(collar, null, scarf(GOLD))];
  };

  /* Eyes and eyebrows are drawn on the left; those on the right are mirrored. */
  const EYES = {
    open: (look) => [dot(24.5, 33.5, 3.9, WHITE), dot(24.5 + look, 33.6, 2.6, INK), dot(25.3 + look, 32.6, 0.8, WHITE)],
    wide: () => [dot(24.5, 33.2, 5, WHITE), dot(24.8, 33.2, 1.7, INK)],
    narrow: (look, colour) => [shape("M20.3 32.5a4.2 4.2 0 0 0 8.4 0z", WHITE), shape(`M${22.2 + look} 32.5v.8a2.3 2.3 0 0 0 4.6 0v-.8z`, INK), line("M20.3 32.5h8.4", colour)],
    shut: (look, colour) => line("M21 34.5q3.5-5 7 0", colour, 2.1),
  };
  const BROWS = {
    level: "M21 26q3.5-2 7-.5",
    high: "M20.5 23.8q3.5-4.3 7.5-1.6",
    flat: "M20.5 26.3h8",
    low: "M20.5 25.5l8.5 2.5",
    sad: "M20 26.5q5 0 8.5-4",
  };
  const grin = () => [shape("M24.5 41h15c0 10-15 10-15 0z", "#6b1f2e"), shape("M26 41.5h12l-1 2.2H27z", WHITE), shape("M28 47.5q4-3.5 8 0-4 2-8 0z", "#f2788a")];
  const smirk = () => line("M26.5 44q8 3 13-3.5M38.3 39.5l2.7 1.6", INK, 1.9);
  const gasp = () => [shape("M32 40c6 0 6 9.5 0 9.5s-6-9.5 0-9.5z", "#4d1524"), shape("M29 48q3-3 6 0-3 2.5-6 0z", "#f2788a")];
  const tongue = () => [grin(), shape("M27.5 44h9v6a4.5 4.5 0 0 1-9 0z", "#f0506e"), line("M32 45v5", "#b82a4a", 1)];
  const stroke = (d) => () => line(d, INK, 1.8);
  const sweat = () => svg("path.sweat", { d: "M46 17c6 8 4 11.5 0 11.5s-6-3.5 0-11.5z", fill: "#56bfff", stroke: WHITE, "stroke-width": 1.1 });
  const blush = () => pair(dot(21.5, 40.5, 4.3, "#f0405a", 0.5));

  /* `look` moves the pupils to the right, and `tilt` turns the head clockwise, in degrees. */
  const MOODS = {
    calm: { eyes: ["open", "open"], brows: ["level", "level"], mouth: stroke("M27.5 43q4.5 3.5 9 0") },
    happy: { eyes: ["shut", "shut"], brows: ["high", "high"], mouth: grin, tilt: 4 },
    smug: { eyes: ["narrow", "narrow"], brows: ["flat", "high"], mouth: smirk, look: 1, tilt: -7 },
    suspicious: { eyes: ["narrow", "open"], brows: ["low", "high"], mouth: stroke("M28 45q4-2 8-.5"), look: -1.2, tilt: 5 },
    worried: { eyes: ["open", "open"], brows: ["sad", "sad"], mouth: stroke("M26.5 45.5q2-3 4-1.5t3.5 0 3.5 1.5"), extra: sweat },
    shocked: { eyes: ["wide", "wide"], brows: ["high", "high"], mouth: gasp },
    sheepish: { eyes: ["open", "open"], brows: ["sad", "sad"], mouth: stroke("M28 44.5q5 2 8.5-2"), extra: blush, look: -1.3, tilt: 9 },
    silly: { eyes: ["wide", "shut"], brows: ["high", "level"], mouth: tongue, extra: blush, tilt: 10 },
  };

  /* Return the parts of `who`, an untranslated name, in one of the MOODS. “Ann’s laptop” looks like Ann. */
  dsBoard.likeness = (who, wanted) => {
    const [owner] = String(who).toLowerCase().split("’s ");
    const [backdrop, [skin, shadow], cut, hair, top, garment, ...accessories] = CHARACTERS.get(owner) ?? stranger(owner);
    const mood = Object.hasOwn(MOODS, wanted) ? wanted : "calm";
    const { eyes, brows, mouth, extra, look = 0, tilt = 0 } = MOODS[mood];
    const [fringe, mane] = CUTS[cut];
    const tilted = (...parts) => moved(`rotate(${tilt} 32 42)`, parts);
    const lashes = accessories.includes(mask) ? WHITE : INK;
    const brow = (name) => line(BROWS[name], INK, owner === "engineer" ? 2.6 : 1.9);
    const head = tilted(
      pair(dot(15.5, 35, 3.4, shadow)),
      shape("M16 28c0-10 7-15 16-15s16 5 16 15v7c0 10-7 16.5-16 16.5S16 45 16 35z", skin),
      pair(dot(21, 40.5, 3, "#f0605a", 0.22)),
      shape(fringe, hair),
      accessories.map((draw) => draw(hair, mood)),
      line("M30.5 38.3q1.5 1.4 3 0", shadow),
      svg("g.eyes", {}, EYES[eyes[0]](look, lashes), mirrored(EYES[eyes[1]](-look, lashes))),
      svg("g.brows", {}, brow(brows[0]), mirrored(brow(brows[1]))),
      mouth(),
      extra?.(),
    );
    const neck = shape("M26 45h12v7c-2 5-10 5-12 0z", shadow);
    return { mood, backdrop, skin, top, behind: mane && tilted(shape(mane, hair)), neck, garment: garment?.(), head };
  };

  /* Return the portrait of `who`, in one of the MOODS. */
  dsBoard.face = (who, wanted) => {
    const { mood, backdrop, top, behind, neck, garment, head } = dsBoard.likeness(who, wanted);
    const shoulders = shape("M6 66c1-11 10-15 26-15s25 4 26 15z", top);
    const bust = svg("g.bust", { "stroke-linecap": "round", "stroke-linejoin": "round" }, behind, shoulders, neck, garment, head);
    return svg("svg.face", { viewBox: "0 0 64 64", "aria-hidden": true, "data-mood": mood }, shape("M0 0h64v64H0z", backdrop), bust);
  };

  /* Return an instant photo of `who` at a party, wearing a lampshade. It takes the place of an icon. */
  dsBoard.snapshot = (who) => {
    const confetti = [[6, 9, ROSE], [57, 7, TEAL], [4, 30, GOLD], [60, 40, ROSE], [6, 47, TEAL], [13, 3, WHITE], [59, 20, WHITE]];
    const tassels = [11, 17, 23, 29, 35, 41, 47, 53].map((x) => dot(x, 22.5, 1.9, RED));
    const lampshade = moved("rotate(14 32 42)", shape("M21-2h22l12 23H9z", GOLD), line("M26-2l-6 23M32-2v23M38-2l6 23", "#d9950b", 1), line("M9 20.5h46", RED, 2), tassels);
    const guest = moved("translate(1 7) scale(.9)", dsBoard.face(who, "silly").lastChild, lampshade);
    const party = svg("svg", { x: 4, y: 4, width: 64, height: 62, viewBox: "0 2 64 62" }, shape("M0 0h64v64H0z", NAVY), confetti.map(([x, y, colour]) => dot(x, y, 1.8, colour)), guest);
    return svg("svg.icon.snapshot", { viewBox: "0 0 72 74", "aria-hidden": true }, shape("M0 0h72v74H0z", WHITE), party);
  };

  /* Return a character's mood in a tableau, so that the same face can be shown everywhere. Smaller likenesses don't count. */
  dsBoard.moodIn = (tableau, who) => {
    const likenesses = tableau?.filter(({ portrait, is_faint: isFaint }) => who && portrait === who && !isFaint) ?? [];
    return likenesses.sort((one, other) => other.scale - one.scale)[0]?.mood;
  };
})();
