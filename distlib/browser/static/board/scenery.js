/* The pictures behind the stage. */
"use strict";
dsBoard.scenery = (name) => null;
