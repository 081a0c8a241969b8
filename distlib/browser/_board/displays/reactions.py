"""What the characters say when a game ends. The board shows the remark under the game's headline."""

from __future__ import annotations

from distlib.browser._board.scene import Json

REACTIONS: dict[str, list[tuple[str, str]]] = {
    "$40 vanished": [
        ("Bob", "Alice says she paid me. My bank says she didn’t."),
        ("Alice", "I’m $40 poorer, and Bob is no richer. Who do I shout at?"),
        ("Alice", "It left my account. It has to be somewhere. Doesn’t it?"),
        ("Bob", "I’ve already spent that $40. Where is it?"),
        ("Bank manager", "Have you tried turning your account off and on again?"),
        ("Alice", "Next time, I’m posting him the cash."),
        ("Bob", "Two banks, one payment, and not a cent for me."),
        ("Bank manager", "We like to think of it as a transaction fee."),
    ],
    "$40 appeared": [("Bob", "What a generous bank. Could it do that again on Friday?")],
    "$40 out of thin air": [
        ("Alice", "Bob has his $40, and so do I. Shall we do that again?"),
        ("Bank manager", "We appear to have printed some money."),
        ("Bob", "I won’t mention it if Alice doesn’t."),
        ("Alice", "That’s the cheapest present I’ve ever given."),
        ("Bank manager", "Only the central bank is allowed to do that."),
        ("Bob", "Could you do the same with $4,000?"),
        ("Alice", "I’d report it, but I’m terribly busy."),
        ("Bank manager", "Whose $40 is this? Anybody?"),
    ],
    "Bob’s $40 never comes": [
        ("Bob", "You keep saying it’s on its way."),
        ("Bob", "I’ve refreshed my balance eleven times."),
    ],
    "A flight, but no bed": [
        ("Alice", "I did ask for a sea view. I didn’t mean from a bench."),
        ("Alice", "Seven nights, and I’m sharing with a seagull."),
        ("Alice", "There’s a stranger in my bed."),
    ],
    "A bed, but no flight": [
        ("Alice", "My room has a lovely view, I’m told."),
        ("Alice", "It’s only 2,000 miles. I’ll swim."),
        ("Alice", "The brochure said I’d swim with dolphins."),
    ],
    "A holiday on paper": [("Alice", "I’ll lie on the confirmation and think of the sea.")],
    "A flight and a bed": [("Alice", "Wish you were here. Not the engineer.")],
    "Every dollar is safe": [
        ("Alice", "All that fuss, and not a dollar out of place."),
        ("Bank manager", "Another dull day, just how I like it."),
        ("Bob", "All that sabotage, and the sums still add up."),
    ],
    "Two yes votes, no payment": [("Bob", "Everybody agreed to pay me. So where’s my money?")],
    "Both banks are stuck": [("Alice", "My $40 is on hold, and so is my phone call.")],
    "Ann is married. Bob isn’t.": [("Ann", "I’d like you to meet my husband. He’s single.")],
    "Bob is married. Ann isn’t.": [("Bob", "My wife says that she’s never been married.")],
    "Married, and neither knows": [("Ann", "Why is the tax office congratulating us?")],
    "Nobody asked Bob": [("Bob", "I would have said yes. But it’s nice to be asked.")],
    "Ann has two husbands": [("Ann", "Bob, Dan. Dan, Bob. You have a lot in common.")],
    "Ann’s essay is gone": [
        ("Ann", "It said “Saved”. I have a screenshot!"),
        ("Ann", "My tutor will never believe the network ate it."),
        ("Ann", "Three thousand words, and some of them were good."),
    ],
    "Sent to the wrong door": [("Ann", "I can see the new server from here. It’s waving.")],
    "The essay survives": [
        ("Ann", "Every word is still there, including the typos."),
        ("Ann", "It moved? Nobody told me."),
    ],
    "One coin, spent twice": [("Mal", "I’ve always been a great believer in democracy.")],
    "No coin is spent twice": [("Mal", "I preferred the old rules.")],
    "One seat, sold twice": [
        ("Ann", "Excuse me, I think you’re sitting on me."),
        ("Bob", "My slip says one seat, not half of one."),
        ("Usher", "Could one of you take the first act, and one the second?"),
    ],
    "The cat gets the seat": [("Bob", "Did anybody ask to see the cat’s slip?")],
    "One seat, one ticket": [("Usher", "One seat with one person in it. I could get used to this.")],
    "Bob is locked out": [("Bob", "Tell my grandchildren to keep refreshing.")],
    "Stampede!": [("Reporter", "Hello? Hello? One at a time! Wait, why is everybody cheering?")],
    "A free bike": [("Mia", "I never knew that shopping could be so affordable.")],
    "Paid for, never sent": [("Mia", "I’ve paid, so it must be coming. I’ll just wait here by the door.")],
    "“Failed”, but delivered": [("Mia", "It said “Failed”, so I bought one somewhere else!")],
    "No free bikes": [("Mia", "No bike without paying? Well, I’ve certainly done the paying.")],
    "The photo is back": [
        ("Ann", "I deleted that. I watched myself delete that."),
        ("Ann", "Why is this the only photo that never gets lost?"),
        ("Ann", "I can explain the lampshade."),
    ],
    "Deleted for good": [("Ann", "What party?")],
    "Ann eats alone": [
        ("Ann", "A table for three, please. They’ll be here any minute."),
        ("Ann", "Yes, all three plates are for me. It’s a long story."),
        ("Ann", "I’m never joining a group chat again."),
    ],
    "Same texts, same table": [("Bob", "It worked! Let’s get Cat a slice, and a charger.")],
    "Alice pays twice": [("Alice", "I like pizza, but not twice as much.")],
    "Round and round it goes": [("Ann", "My essay has travelled more than I have.")],
    "Right length, wrong essay": [("Ann", "“Truly”? It was politer before I edited it!")],
    "The tutor is not amused": [("Ann", "At least the insult arrived without a single typo.")],
    "The insult comes back": [("Ann", "I cut that! I remember enjoying it, and then cutting it.")],
    "Same checksum, top marks": [("Ann", "He must never know what the first draft said.")],
    "It arrived before it left": [("Auditor", "I don’t have a form for time travel.")],
    "Stranded on the Ferris wheel": [
        ("Ann", "Can anybody else hear barking?"),
        ("Bob", "One on, one off. Lights out!"),
        ("Ann", "Something up there is howling at the moon."),
    ],
    "A pony among the stars": [("Bob", "I know I listed her. So why is the sky neighing?")],
    "A ghost on the Ferris wheel": [("Ann", "We only let two on. So who’s the third?")],
    "Everyone gets home": [("Bob", "Two on, two off. I almost miss the ghost.")],
    "Only the liar still has a vote": [("Mal", "It’s so sad when you can’t trust your friends.")],
    "Voted for pizza, got a jet": [("Mal", "Think of it as very fast delivery.")],
    "One lap, one guppy": [("Bob", "It does laps too, and never fetches a thing.")],
    "$20 vanished": [("Ann", "Nobody goes home until we find it.")],
    "Bob can’t be locked out": [("Bob", "You can stall me, but there’s always another lease.")],
    "The score is “Please hold”": [("Bob", "Come on, Hold! I’ve supported them since I was a boy.")],
    "The goal that never was": [("Bob", "Still 1–1. Why is the whole street singing?")],
    "Bob gets to cheer": [("Bob", "Goal! And only slightly after the neighbours.")],
    "No, you hang up!": [("Bob", "They’ve been ringing each other for three seasons. It must be love.")],
    "Alive, but useless": [("Bob", "Three seasons without a score, but everybody is in excellent health.")],
    "Two holidays, one Alice": [
        ("Alice", "Lovely. I’ll send myself a postcard."),
        ("Alice", "I did ask for extra legroom, but this is silly."),
    ],
    "An empty room, held forever": [("Alice", "Somewhere, a chocolate is ageing on my pillow.")],
    "One crown too many": [("Auditor", "Two crowns? Then one is a fake. Come along, Your Majesty.")],
    "The crown is missing": [("Auditor", "Empty your handbag, please, Your Majesty.")],
    "There and back again": [("Auditor", "I checked twice. Mind you, it did feel rather warm.")],
    "The crown is out to lunch": [("Auditor", "It left at 11:59 and arrived at 12:01. Where was it at noon?")],
    "The crown is up in the air": [("Auditor", "No crown anywhere. And what’s that whistling noise?")],
    "Exactly one crown": [("Auditor", "One. Seven years of training, and the answer is one.")],
    "Lola in custard": [("Lola", "I let go. That’s usually when somebody catches me.")],
    "Hugo in custard": [("Hugo", "Twenty years in the circus, and I end up as a trifle.")],
    "Ringmaster in custard": [("Ringmaster", "Ladies and gentlemen, this is all part of the show.")],
    "Off, on, and in custard": [("Ringmaster", "When I said “off”, I meant “off you go”.")],
    "A duet for one": [("Hugo", "I was only being polite. Is this vanilla?")],
    "Everybody stays dry": [("Lola", "A whole evening, and I don’t smell of pudding.")],
    "100,000 pennies for nothing": [("Bank manager", "…99,999, 100,000. What do you mean, cancelled?")],
    "“Ready”, and off to the beach": [("Bank manager", "I’m ready for anything. Mostly a swim.")],
    "Not a penny lost": [("Alice", "Every penny is accounted for. He has counted them, after all.")],
    "The $1,000 pizza": [("Alice", "I’m not eating it. I’m having it insured.")],
    "The crossword gets finished": [("Bank manager", "Nine letters, marks something dead. Tombstone!")],
    "Two tables for one": [
        ("Bob", "We all agreed. We just agreed on different things."),
        ("Ann", "Bob said “Got it”. What exactly did he get?"),
    ],
    "One coffee, with pedals": [("Mia", "Best coffee I’ve ever ridden. Do you do refills?")],
    "A bike and a refund": [("Mia", "Sold out? What a shame. I’ll ride over and complain.")],
    "Ann settles for a guppy": [("Cat", "I threw it a stick. It just looked at me.")],
    "Ann orders a pony": [("Bob", "We’re $20 in debt, and it’s eating the sofa.")],
    "All $300 is there": [("Ann", "The pet shop opens tomorrow. Nobody touch anything.")],
    "The guppy ate my homework": [("Ann", "My teacher didn’t even believe the one about the dog.")],
    "The laundered pony": [("Cat", "I only changed the envelope, officer.")],
    "Ann hands in the rude draft": [("Ann", "Perhaps he’ll stop before the bit about his beard.")],
    "One essay, two opinions": [("Ann", "So do I get an A+ or an F? Can I pick the server?")],
    "Deleted twice, back anyway": [("Ann", "Do I have to delete it from the air as well?")],
    "Back under a false name": [("Ann", "There’s a sequel?"), ("Ann", "I’m changing my name to Ann (1).")],
    "Bob queues behind Bob": [("Bob", "Whoever this Bob is, he’s taking his time.")],
    "Half a horse": [
        ("Mayor", "And it isn’t even the good half."),
        ("Mayor", "Children, please don’t feed that end."),
        ("Mayor", "The rest of the horse will be along next year."),
    ],
    "A parade with no horse": [("Mayor", "Ladies and gentlemen, please imagine a horse.")],
    "A horse with two heads": [("Mayor", "Is it coming or going?")],
    "The horse delivers pizza": [("Mayor", "Why does the back of my horse smell of pepperoni?")],
    "One whole horse": [("Mayor", "A head at one end and a tail at the other. I could weep.")],
    "Ann is buried in sushi": [("Ann", "I did think that Bob was repeating himself.")],
    "Bob is engaged to a teddy": [("Bob", "On the bright side, the phone is much faster now.")],
    "Bob is left outside": [("Bob", "If I press my ear to the door, I can hear the drums.")],
    "The gold is left in the street": [("Cat", "A nice man in a mask has offered to look after it.")],
    "The horse retires rich": [("Dan", "He’s sent a postcard. He has his own stable, with a pool.")],
    "Forty miles with no gold": [("Dan", "I did think that the horse seemed cheerful.")],
    "The ghost of Cat’s yes": [("Cat", "I’m not dead. I’m at lunch.")],
    "The whole bank is at lunch": [("Head office", "Start! Hello? Is that chewing?")],
    "Safe, but Dan is starving": [("Dan", "Has anybody ever tried cactus?")],
    "$20 counted twice": [("Ann", "The pony shop has given me a loyalty card.")],
    "The puppy comes home": [("Bob", "Exactly $300. Who’s walking him?")],
    "Pestering pays": [("Bob", "Is it in yet? Is it in yet? Oh, 2–1!")],
    "The phone never rings": [("Reporter", "What a match! Odd that nobody has asked.")],
    "Stuck at 1–1": [("Reporter", "I lost my voice shouting “Goal!”, and for what?")],
    "“Cancelled”, but Alice paid": [("Alice", "If it was cancelled, why is Bob thanking me?")],
    "Safe, but Bob has a veto": [("Mal", "I can’t spend it twice. I can’t even spend it once.")],
    "Worth the wait": [("Ann", "Married since Friday! Nice of somebody to mention it.")],
    "Ann is left at the altar": [("Ann", "I’ll just stand here until the flowers wilt, shall I?")],
    "One payment, one bike": [("Mia", "Exactly what I ordered. How disappointing.")],
    "Lunch, and not a dollar lost": [("Head office", "The gold is safe, and the soup is still hot.")],
}
"""The (speaker, words) pairs for each headline. Games that share a headline take turns with its remarks."""

_WINDFALLS = {"$40 appeared", "$40 out of thin air"}
_BLUNDERS = {"Off, on, and in custard"}  # the speaker is the culprit, and a shocked performer is drawn in custard
_SCHEMERS = {"Mal", "Mia"}
_SETBACKS = {"“Failed”, but delivered"}
_LONG_WAITS = {"Paid for, never sent"}


def _mood(speaker: str, headline: str, *, is_broken: bool) -> str:
    """Return the face that a speaker makes. Not everybody is sorry to see a protocol break."""
    if headline in _LONG_WAITS:
        return "worried"
    if speaker in _SCHEMERS and headline not in _SETBACKS:
        return "smug" if is_broken else "suspicious"
    if headline in _BLUNDERS:
        return "sheepish"
    has_profited = headline in _WINDFALLS and speaker != "Bank manager"
    return "shocked" if is_broken and not has_profited else "happy"


def headlines(level: Json) -> set[str]:
    """Return the headlines with which a level of the book can end."""
    if "verdict" in level:  # a design
        return {level["harm"]}
    if level["search"]["distance"] is None:
        return {level["triumph"], *(each["harm"] for each in level.get("guarantees", ()) if not each["holds"])}
    return {scene["won"]["harm"] for scene in level["scenes"] if scene["won"]}


def with_reactions(level: Json, turn: int = 0) -> Json:
    """Return a level with a remark for each headline. `turn` selects which remark is used."""
    reactions = []
    for headline in sorted(headlines(level) & REACTIONS.keys()):
        remarks = REACTIONS[headline]
        speaker, words = remarks[turn % len(remarks)]
        mood = _mood(speaker, headline, is_broken=headline != level["triumph"])
        reactions.append({"title": headline, "name": speaker, "portrait": speaker, "mood": mood, "text": words})
    return {**level, "reactions": reactions}
