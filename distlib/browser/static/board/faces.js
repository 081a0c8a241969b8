/* Portraits of the characters. */
"use strict";
dsBoard.face = (who, mood) => dsBoard.svg("svg.face", { viewBox: "0 0 64 64", "aria-hidden": true, "data-mood": mood });
