"""Run a command, and adopt the processes that it detaches, so that killing this process's tree kills them too."""

import contextlib
import ctypes
import os
import sys

PR_SET_CHILD_SUBREAPER = 36

if __name__ == "__main__":
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    os.posix_spawn(sys.argv[1], sys.argv[1:], os.environ)
    with contextlib.suppress(ChildProcessError):
        while True:
            os.wait()
