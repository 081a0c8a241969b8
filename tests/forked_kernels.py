"""Start each notebook's kernel by forking a process that has already imported the third-party libraries.

Importing them takes seconds, which every notebook would otherwise spend again. Each kernel is still a new process, in
which neither `distlib` nor another notebook has run. Forking after these imports is safe only on Linux.
"""

import gc
import json
import os
import signal
import subprocess
import sys
from contextlib import suppress
from importlib import import_module

import psutil

LIBRARIES = (
    "ipykernel.kernelapp",
    "ipykernel.debugger",
    "ipywidgets",
    "matplotlib.backends.backend_svg",
    "matplotlib.figure",
    "matplotlib.pyplot",
    "networkx",
    "pandas",
    "scipy.signal",
    "scipy.stats",
)


class Kernel(psutil.Process):
    """A forked kernel, with the parts of `subprocess.Popen` that Jupyter uses."""

    stdin = stdout = stderr = None

    def poll(self):
        return None if self.is_running() else 0

    def send_signal(self, number):
        """Send a signal unless the kernel has died."""
        with suppress(psutil.NoSuchProcess):
            super().send_signal(number)

    def terminate(self):
        self.send_signal(signal.SIGTERM)

    def kill(self):
        self.send_signal(signal.SIGKILL)


class ForkServer:
    """The process from which kernels are forked. It starts when the first kernel is needed."""

    def __init__(self):
        self.process = None

    def start(self):
        """Wait for the imports. Do so before Jupyter picks a kernel's ports, or another process may take them."""
        if self.process is None:
            pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "encoding": "utf-8"}
            # With its own session, the server survives Ctrl-C until pytest has stopped the kernel.
            self.process = subprocess.Popen([sys.executable, "-P", __file__], start_new_session=True, **pipes)
            self.process.stdout.readline()

    def launch_kernel(self, command, *, cwd, env, **_):
        """Start a kernel, in place of `jupyter_client.launch_kernel`."""
        arguments = command[command.index("ipykernel_launcher") :]
        print(json.dumps([arguments, cwd, env]), file=self.process.stdin, flush=True)
        answer = self.process.stdout.readline()
        assert answer, "the process that forks the kernels has ended: see its standard error"
        return Kernel(int(answer))

    def close(self):
        if self.process is not None:
            self.process.communicate()


def serve():
    """Fork a kernel for each line of standard input. Any kernel that remains at the end exits with this process."""
    # The libraries read these variables when they are imported. Jupyter would normally have set them by then.
    os.environ["JPY_PARENT_PID"] = str(os.getpid())
    os.environ.setdefault("MPLBACKEND", "module://matplotlib_inline.backend_inline")
    for library in LIBRARIES:
        with suppress(ImportError):  # A reader's environment may lack the debugger, for example.
            import_module(library)
    gc.freeze()  # Otherwise each kernel's garbage collector would scan the libraries, and so copy their memory.
    signal.signal(signal.SIGCHLD, reap)
    print("ready", flush=True)
    for line in sys.stdin:
        request = json.loads(line)
        if os.fork() == 0:
            run_kernel(*request)
            return


def reap(*_):
    with suppress(ChildProcessError):
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass


def run_kernel(arguments, folder, environment):
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    os.setsid()  # before answering, because Jupyter then looks up the process group that it will signal
    print(os.getpid(), flush=True)
    with open(os.devnull, "r+b") as nothing:
        for stream in (sys.stdin, sys.stdout, sys.stderr):
            os.dup2(nothing.fileno(), stream.fileno())
    os.chdir(folder)
    sys.path.append("")  # A notebook may import the modules beside it, which -P would prevent.
    os.environ.update(environment)
    sys.argv = arguments
    import_module("ipykernel.kernelapp").launch_new_instance([*arguments[1:], "--HistoryManager.enabled=False"])


if __name__ == "__main__":
    serve()
