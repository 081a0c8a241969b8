"""The judge's handling of files: reading a history, recognizing its object, and passing it to a checker."""
