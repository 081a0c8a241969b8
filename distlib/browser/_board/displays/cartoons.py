"""The cartoon that the board shows above a game's headline.

A cartoon has three props, and the middle one is the largest. A prop is the name of a Fluent Emoji or of a drawing
in `tools/bundle_pictures.py`. A leading minus sign crosses it out. "ann/happy" is a character in one of the moods of
`static/board/faces.js`, and "snapshot" is Ann's party photo. The comic strips in `designs/` use the same props, and
also "@p1" for the badge of the node "p1".
"""

from __future__ import annotations

from distlib.browser._board.scene import Json

CARTOONS = {
    # The banks
    "$40 vanished": "bank money-with-wings magnifying-glass-tilted-left",
    "$40 appeared": "dollar-banknote top-hat dollar-banknote",
    "$40 out of thin air": "magic-wand dollar-banknote top-hat",
    "Bob’s $40 never comes": "dollar-banknote snail spider-web",
    "Every dollar is safe": "bank money-bag shield",
    "Two yes votes, no payment": "thumbs-up -dollar-banknote thumbs-up",
    "Both banks are stuck": "bank hourglass-not-done bank",
    "Alice pays twice": "dollar-banknote pizza dollar-banknote",
    "The gold is left in the street": "cactus money-bag mal/smug",
    "The horse retires rich": "money-bag horse tropical-drink",
    "Forty miles with no gold": "cactus horse -money-bag",
    "The ghost of Cat’s yes": "thumbs-up ghost horse",
    "The whole bank is at lunch": "sushi bank sushi",
    "Safe, but Dan is starving": "-sushi cactus horse",
    "“Cancelled”, but Alice paid": "cross-mark money-with-wings bob/happy",
    "Lunch, and not a dollar lost": "bank steaming-bowl money-bag",
    "100,000 pennies for nothing": "coin pennies coin",
    "“Ready”, and off to the beach": "envelope beach-with-umbrella tropical-drink",
    "Not a penny lost": "coin pig shield",
    "The $1,000 pizza": "money-bag pizza money-with-wings",
    "The crossword gets finished": "pencil newspaper hot-beverage",
    # The holiday
    "A flight, but no bed": "airplane -bed luggage",
    "A bed, but no flight": "bed -airplane luggage",
    "A holiday on paper": "-airplane receipt -bed",
    "A flight and a bed": "airplane desert-island tropical-drink",
    "Two holidays, one Alice": "desert-island luggage desert-island",
    "An empty room, held forever": "chocolate-bar bed spider-web",
    # The wedding
    "Ann is married. Bob isn’t.": "bouquet ring broken-heart",
    "Bob is married. Ann isn’t.": "top-hat ring broken-heart",
    "Married, and neither knows": "red-question-mark wedding red-question-mark",
    "Nobody asked Bob": "ann/happy wedding red-question-mark",
    "Ann has two husbands": "bob/suspicious ring dan/suspicious",
    "Worth the wait": "ann/happy wedding bob/happy",
    "Ann is left at the altar": "hourglass-not-done wilted-flower spider-web",
    # The essay
    "Ann’s essay is gone": "dashing-away -memo magnifying-glass-tilted-left",
    "Sent to the wrong door": "memo door alarm-clock",
    "The essay survives": "memo graduation-cap hundred-points",
    "Round and round it goes": "memo carousel-horse dizzy",
    "Right length, wrong essay": "abacus memo teacher",
    "The tutor is not amused": "memo teacher anger-symbol",
    "The insult comes back": "scissors boomerang memo",
    "Saved in mid-move": "delivery-truck memo hundred-points",
    "The guppy ate my homework": "memo tropical-fish graduation-cap",
    "Ann hands in the rude draft": "memo face-with-symbols-on-mouth teacher",
    "One essay, two opinions": "hundred-points balance-scale face-with-symbols-on-mouth",
    # The liar
    "One coin, spent twice": "bicycle coin pizza",
    "No coin is spent twice": "ballot-box-with-ballot coin shield",
    "Only the liar still has a vote": "-thumbs-up horse -thumbs-up",
    "Voted for pizza, got a jet": "pizza airplane ballot-box-with-ballot",
    "Safe, but Bob has a veto": "coin stop-sign bob/smug",
    # The theatre
    "One seat, sold twice": "ann/suspicious chair bob/worried",
    "Signed, sealed, refused": "fountain-pen bob/worried door",
    "One seat, one ticket": "admission-tickets chair performing-arts",
    "Bob is left outside": "musical-notes door cloud-with-rain",
    # The match
    "Bob is locked out": "locked headstone spider-web",
    "Stampede!": "bison telephone bison",
    "Bob can’t be locked out": "stopwatch unlocked soccer-ball",
    "The score is “Please hold”": "telephone violin musical-notes",
    "The goal that never was": "soccer-ball goal-net red-question-mark",
    "Bob gets to cheer": "soccer-ball trophy party-popper",
    "No, you hang up!": "mobile-phone spider-web telephone",
    "Alive, but useless": "thumbs-up mobile-phone spider-web",
    "Bob queues behind Bob": "bob/suspicious hourglass-not-done bob/happy",
    "Pestering pays": "mobile-phone trophy soccer-ball",
    "The phone never rings": "spider-web telephone zzz",
    "Stuck at 1–1": "soccer-ball spider-web megaphone",
    # The shop
    "A free bike": "-dollar-banknote bicycle ribbon",
    "Paid for, never sent": "money-with-wings -bicycle spider-web",
    "“Failed”, but delivered": "cross-mark bicycle package",
    "No free bikes": "dollar-banknote money-bag receipt",
    "One coffee, with pedals": "hot-beverage bicycle coin",
    "A bike and a refund": "dollar-banknote bicycle money-with-wings",
    "One payment, one bike": "dollar-banknote bicycle check-mark-button",
    # The photo
    "The photo is back": "headstone snapshot ghost",
    "Deleted for good": "broom -snapshot sparkles",
    "Deleted twice, back anyway": "wastebasket snapshot incoming-envelope",
    "Back under a false name": "headstone disguised-face snapshot",
    # The restaurant
    "Ann eats alone": "chair fork-and-knife-with-plate chair",
    "Same texts, same table": "ann/happy clinking-glasses bob/happy",
    "Two tables for one": "pizza broken-heart sushi",
    "One text, counted twice": "speech-balloon parrot speech-balloon",
    "Twelve new emoji, no Ann": "pizza mobile-phone loudly-crying-face",
    # The fairground
    "Stranded on the Ferris wheel": "crescent-moon ferris-wheel dog-face",
    "A pony among the stars": "ferris-wheel horse glowing-star",
    "A ghost on the Ferris wheel": "crescent-moon ghost ferris-wheel",
    "Everyone gets home": "ferris-wheel house-with-garden balloon",
    # The crown
    "It arrived before it left": "crown mantelpiece-clock dizzy",
    "One crown too many": "crown police-car crown",
    "The crown is missing": "handbag -crown magnifying-glass-tilted-left",
    "There and back again": "castle crown boomerang",
    "The crown is out to lunch": "sandwich crown teapot",
    "The crown is up in the air": "cloud crown telescope",
    "Exactly one crown": "castle crown check-mark-button",
    # The circus, whose scenery shows a performer who has landed in the custard
    "Everybody stays dry": "lola/happy handshake hugo/happy",
    # The parade
    "Half a horse": "drum tail trumpet",
    "A parade with no horse": "-head drum -tail",
    "A horse with two heads": "drum heads trumpet",
    "The horse delivers pizza": "pizza tail motor-scooter",
    "One whole horse": "drum horse trumpet",
    # The puppy
    "One lap, one guppy": "chequered-flag tropical-fish trophy",
    "$20 vanished": "pig money-with-wings magnifying-glass-tilted-left",
    "Ann settles for a guppy": "bone tropical-fish softball",
    "Ann orders a pony": "bone horse couch-and-lamp",
    "They get the puppy": "bone dog softball",
    "The laundered pony": "soap horse police-car",
    "$20 counted twice": "dollar-banknote horse dollar-banknote",
    "The puppy comes home": "bone dog house-with-garden",
}
"""The props for each headline."""


def _prop(word: str) -> Json:
    if word.startswith("@"):
        return {"node": word.removeprefix("@")}
    portrait, _, mood = word.partition("/")
    if mood:
        return {"portrait": portrait, "mood": mood}
    return {"picture": word.removeprefix("-"), "isCrossedOut": word.startswith("-")}


def props_in(picture: str) -> list[Json]:
    """Return the props that a picture names, separated by spaces."""
    return [_prop(word) for word in picture.split()]


def props(headline: str) -> list[Json]:
    """Return the props of a headline's cartoon, if it has one."""
    return props_in(CARTOONS.get(headline, ""))
