"""What the book's cells need: editable `listings`, the `answer` to a failed check, `hooks` and `routine` ticks."""
