"""Read a user's list of outages, and replay it against every placement of a group of replicas.

Each step of the reader raises a `Doubt` when the settings leave a choice open. The reader is then run again with each
of the doubt's options, and the user is asked only if the results differ.

- `sources` turns a file, a data frame or an iterable into a table of text.
- `columns` decides which column holds what, with the help of `headings`.
- `names` and `states` interpret the cells, other than times.
- `events` pairs the failures in a log with their recoveries.
- `history` combines those steps, and merges each server's overlapping outages.
- `replay` calculates the downtime.
- `result` holds the one public function, and displays what it returns. `questions` words the doubts.
- `settings` calls that function for the planning command.
"""
