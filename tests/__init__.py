"""A regular package, so that the folder `tests` that IPython 7 puts on the path cannot hide this one."""
