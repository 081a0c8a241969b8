# Make garbage collections rarer, in the test process and in each kernel that runs a notebook. Simulations and
# explorations allocate millions of objects that stay alive, and at Python's default threshold the collector spends up
# to a third of a notebook's time scanning them.
#
# A kernel runs this file in the notebook's namespace, so it must not define any names, not even a docstring.
__import__("gc").set_threshold(50_000)
