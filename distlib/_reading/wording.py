"""Quote a user's text in a message."""


def shortened(text: str, length: int = 60) -> str:
    """Return a text, cut off with an ellipsis if it is too long to quote in a message."""
    return text if len(text) <= length else text[: length - 3] + "..."
