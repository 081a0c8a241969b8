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
        ("Alice", "There’s a honeymoon going on in my room."),
    ],
    "A bed, but no flight": [
        ("Alice", "My room has a lovely view, I’m told."),
        ("Alice", "It’s only 2,000 miles. I’ll swim."),
        ("Alice", "There’s a cello in my seat."),
    ],
    "A holiday on paper": [("Alice", "I’ll lie on the confirmation and think of the sea.")],
    "A flight and a bed": [("Alice", "Wish you were here. Not the engineer.")],
    "Every dollar is safe": [
        ("Alice", "Was something going on? I didn’t notice."),
        ("Bank manager", "Another dull day, just how I like it."),
        ("Bob", "All that sabotage, and the sums still add up."),
    ],
    "Alice’s card is declined": [("Alice", "I have $100, the bike is $80, and I’m walking home.")],
    "Alice gets her bike": [("Alice", "A bank that listens! I’m off to ring my new bell at it.")],
    "Bob misses the concert": [("Bank manager", "We did mean to pay you, sir. Our position has evolved.")],
    "Two yes votes, no payment": [("Bob", "Everybody agreed to pay me. So where’s my money?")],
    "Both banks are stuck": [("Alice", "My $40 is on hold, and so is my phone call.")],
    "Bob has spent it": [("Bob", "It said $140. I took a screenshot.")],
    "Alice is overdrawn": [("Alice", "You said I could afford them. I’m keeping the boots.")],
    "“Cancelled”, but Alice paid": [("Alice", "If it was cancelled, why is Bob thanking me?")],
    "Ann is married. Bob isn’t.": [("Ann", "I’d like you to meet my husband. He’s single.")],
    "Bob is married. Ann isn’t.": [("Bob", "My wife says that she’s never been married.")],
    "Married, and neither knows": [("Ann", "Why is the tax office congratulating us?")],
    "Nobody asked Bob": [("Bob", "I would have said yes. But it’s nice to be asked.")],
    "Ann has two husbands": [("Ann", "Bob, Dan. Dan, Bob. You have a lot in common.")],
    "Bob has two wives": [("Bob", "That’s two anniversaries to forget.")],
    "Ann’s essay is gone": [
        ("Ann", "It said “Saved”. I have a screenshot!"),
        ("Ann", "My tutor will never believe the network ate it."),
        ("Ann", "Three thousand words, and some of them were good."),
    ],
    "Nobody will take it": [("Ann", "It’s due at nine. Please, just take it.")],
    "Sent to the wrong door": [("Ann", "Wasn’t I just here?")],
    "The essay survives": [
        ("Ann", "Every word is still there, including the typos."),
        ("Ann", "It moved? Nobody told me."),
    ],
    "Lost update: a sale vanished": [
        ("Stage manager", "We have more people than tickets sold. Again."),
        ("Stage manager", "One plus one is one? Who hired these two?"),
        ("Stage manager", "Two heads in the tent, and one on the tally."),
    ],
    "Both sales counted": [("Stage manager", "I’ve counted the heads twice, and the tally is right.")],
    "One coin, spent twice": [
        ("Mal", "A pleasure doing business with you both."),
        ("Mal", "Two debts settled, and all it cost me was my word."),
        ("Mal", "I’ve always been a great believer in democracy."),
    ],
    "No coin is spent twice": [("Mal", "I preferred the old rules.")],
    "One seat, sold twice": [
        ("Ann", "Excuse me, I think you’re sitting on me."),
        ("Bob", "My slip says one seat, not half of one."),
        ("Usher", "Could one of you take the first act, and one the second?"),
    ],
    "The seat stays empty": [("Usher", "Best seat in the house, and I’m keeping my coat on it.")],
    "One seat, one ticket": [("Usher", "One seat with one person in it. I could get used to this.")],
    "Bob is locked out": [("Bob", "I could have walked to the stadium by now.")],
    "Bob waits forever": [
        ("Bob", "Never mind the score. Who won the league?"),
        ("Bob", "I’ve started to find the spinner rather soothing."),
    ],
    "Stampede!": [("Bob", "I was told that I was in charge!")],
    "The cache is haunted": [("Bob", "Ann has gone home, and she got the lease instead of me?")],
    "Saved by the lease": [("Bob", "You can stall me, but there’s always another chance.")],
    "An endless tea break": [("Bob", "How big is that teapot?")],
    "Everybody is banned": [("Bob", "It’s a very safe cache, now that it has no users.")],
    "A free bike": [
        ("Mia", "Five stars. Would not pay again."),
        ("Mia", "I never knew that shopping could be so affordable."),
    ],
    "Paid for, never sent": [("Mia", "It says “Confirmed”. I’ll just wait here by the door.")],
    "“Failed”, but delivered": [("Mia", "It said “Failed”, so I bought one somewhere else!")],
    "No free bikes": [("Mia", "I was told there’d be a free bike.")],
    "Deadlock at the bank": [("Auditor", "I can wait. I charge by the hour.")],
    "The books balance": [("Auditor", "It all adds up. How disappointing.")],
    "The auditor finds $190": [
        ("Auditor", "Ten dollars is missing. Nobody leaves this room."),
        ("Auditor", "Empty your pockets, all of you."),
        ("Auditor", "I’ve added it up three times, and I want a lawyer."),
    ],
    "The auditor finds $210": [
        ("Auditor", "Ten dollars too many. That’s even more suspicious."),
        ("Auditor", "In thirty years, I have never had money left over."),
        ("Auditor", "Either I can’t add, or somebody is printing tens."),
    ],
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
    "Bob eats alone": [("Bob", "I’ve ordered for everyone. Where is everyone?")],
    "Cat eats alone": [("Cat", "I’m at the restaurant. Which restaurant are you at?")],
    "The friends split up": [
        ("Cat", "Next time, let’s just phone each other."),
        ("Bob", "We all agreed. We just agreed on different things."),
    ],
    "Nobody eats alone": [("Cat", "Same restaurant! Now for the bill.")],
    "Every dollar counted once": [("Head office", "$300 again. Why do we even ask?")],
    "In the till, but not in the report": [("Head office", "That isn’t what the engineer told us.")],
    "Every till missed the $10": [("Head office", "Gossip always travels faster than money.")],
    "$10 vanished": [("Head office", "Has anyone looked behind the sofa?")],
    "$10 out of thin air": [("Head office", "A record quarter, and we didn’t sell a thing.")],
    "$20 out of thin air": [("Head office", "Count it again. We may make even more.")],
}
"""The (speaker, words) pairs for each headline. Games that share a headline take turns with its remarks."""

_WINDFALLS = {"$40 out of thin air", "$10 out of thin air", "$20 out of thin air"}
_SCHEMERS = {"Mal", "Mia"}
_SETBACKS = {"Paid for, never sent", "“Failed”, but delivered"}


def _mood(speaker: str, headline: str, *, is_broken: bool) -> str:
    """Return the face that a speaker makes. Not everybody is sorry to see a protocol break."""
    if speaker in _SCHEMERS and headline not in _SETBACKS:
        return "smug" if is_broken else "suspicious"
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
    """Return a level with a remark for each of its headlines. The `turn` chooses between a headline's remarks."""
    reactions = []
    for headline in sorted(headlines(level) & REACTIONS.keys()):
        remarks = REACTIONS[headline]
        speaker, words = remarks[turn % len(remarks)]
        mood = _mood(speaker, headline, is_broken=headline != level["triumph"])
        reactions.append({"title": headline, "name": speaker, "portrait": speaker, "mood": mood, "text": words})
    return {**level, "reactions": reactions}
