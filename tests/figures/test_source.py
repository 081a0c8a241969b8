"""`source` shows the code of a notebook as well as the library's."""

import os
import subprocess
import sys


def test_a_class_that_a_cell_defines_can_be_listed(tmp_path):
    definition = "class Mine:\n    def found(self):\n        return 1\n"
    program = f"get_ipython().run_cell({definition!r}); from distlib import source; print(source(Mine))"
    command = [sys.executable, "-m", "IPython", "-c", program]
    assert definition in subprocess.check_output(command, env=os.environ | {"IPYTHONDIR": str(tmp_path)}, text=True)
