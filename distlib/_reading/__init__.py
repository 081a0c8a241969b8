"""What all the readers of users' files share: opening a file, splitting it, reading its times, and settling doubts.

Libraries are imported where they are called, because the published pages and Gradescope don't have them.
"""
