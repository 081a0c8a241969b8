"""Read a user's list of outages, and replay it against every placement of a group of replicas.

- `sources` turns a file, a data frame or an iterable into rows of text.
- `columns` finds the header, and decides which column holds what, with the help of `headings`.
- `times`, `names` and `states` interpret the cells.
- `events` pairs the failures in a log with their recoveries.
- `history` combines those steps, tries every other plausible reading, and merges each server's overlapping outages.
- `replay` calculates the downtime.
- `result` holds the one public function, and displays what it returns.
- `settings` calls that function for the planning command.
"""
