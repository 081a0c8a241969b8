"""Two students share one build on a real JupyterHub, which these tests install from PyPI and npm."""

import os
import secrets
import shutil
import socket
import subprocess
import sys
import sysconfig
import time
from contextlib import ExitStack, suppress
from urllib.request import urlopen

import pytest
from playwright.sync_api import expect

from tests.book.reading import VOTING
from tests.book.test_kernel_guards import CONNECTS, STATUS
from tests.repository import ROOT

pytestmark = pytest.mark.browser

EXPERIMENT = ".tag_experiment"
PASSWORD = secrets.token_hex(16)
CONFIGURATION = """
c.Spawner.environment = {{"PYTHONPATH": "{root}", "OPENBLAS_NUM_THREADS": "1"}}
c.Spawner.args = [
    "--ServerApp.jpserver_extensions=book.kernel.hub=True",
    "--MappingKernelManager.cull_idle_timeout=1800",
    "--allow-root",
]
c.Spawner.default_url = "/book/"

c.JupyterHub.bind_url = "http://127.0.0.1:{ports[0]}/course/"
c.JupyterHub.hub_bind_url = "http://127.0.0.1:{ports[1]}"
c.ConfigurableHTTPProxy.api_url = "http://127.0.0.1:{ports[2]}"
c.JupyterHub.authenticator_class = "shared-password"
c.SharedPasswordAuthenticator.user_password = "{password}"
c.Authenticator.allowed_users = {{"ada", "bob"}}
c.JupyterHub.spawner_class = "simple"
c.SimpleLocalProcessSpawner.home_dir_template = "{folder}/{{username}}"
c.Spawner.cmd = ["{folder}/bin/jupyterhub-singleuser"]
c.Spawner.http_timeout = 180
"""


def install(folder):
    """Make an environment that adds JupyterHub to the book's packages."""
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", folder], check=True)
    (packages,) = folder.glob("lib/*/site-packages")
    (packages / "book.pth").write_text(sysconfig.get_path("purelib"), encoding="utf-8")
    subprocess.run(
        [folder / "bin/python", "-m", "pip", "install", "-q", "--no-compile", "jupyterhub==6.1.1"], check=True
    )
    proxy = ["--no-audit", "--ignore-scripts", "configurable-http-proxy@5.3.0"]
    subprocess.run(["npm", "install", "--global", "--prefix", folder, *proxy], check=True)


@pytest.fixture
def hub(book, tmp_path):
    if os.name == "nt" or not shutil.which("npm"):
        pytest.skip("JupyterHub needs Unix and npm")
    install(tmp_path)
    with ExitStack() as probes:
        ports = [probes.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(3)]
    configuration = CONFIGURATION.format(root=ROOT, ports=ports, folder=tmp_path, password=PASSWORD)
    (tmp_path / "jupyterhub_config.py").write_text(configuration, encoding="utf-8")
    address = f"http://127.0.0.1:{ports[0]}/course"
    environment = os.environ | {"PATH": f"{tmp_path / 'bin'}:{os.environ['PATH']}"}
    with subprocess.Popen([tmp_path / "bin/jupyterhub"], cwd=tmp_path, env=environment) as process:
        try:
            for _ in range(240):
                assert process.poll() is None
                with suppress(OSError), urlopen(f"{address}/hub/health"):
                    break
                time.sleep(1)
            yield address
        finally:
            process.terminate()


def sign_in(page, hub, name):
    page.goto(f"{hub}/hub/logout")
    page.context.clear_cookies()  # The browser's storage stays.
    page.goto(f"{hub}/hub/user-redirect/book/{VOTING}")
    page.locator("[name=username]").fill(name)
    page.locator("[name=password]").fill(PASSWORD)
    page.locator("[name=password]").press("Enter")
    page.wait_for_url(f"{hub}/user/{name}/book/{VOTING}*", timeout=240_000)


def test_students_in_one_browser_have_their_own_kernels_and_edits(hub, tab, page):
    kernels, links = {}, {}
    for name in ("ada", "bob"):
        sign_in(page, hub, name)
        assert "JUPYTERHUB_USER" not in tab.code(EXPERIMENT)
        tab.change(EXPERIMENT, "$", "\nimport os; print('run by', os.environ['JUPYTERHUB_USER'])")
        assert f"run by {name}" in tab.run(EXPERIMENT)
        assert "make read" not in page.locator("article").inner_text()
        start = "return (await import('../../_static/kernel/connection.js')).request('POST', 'kernels', {})"
        kernels[name] = f"{hub}/user/{name}/api/kernels/{tab.do(0, start)['id']}"
        links[name] = tab.do(0, f"return book.link.write('a', {{ cell: 0, code: 'shared by {name}' }})")

    page.goto(links["ada"])
    expect(page.locator(".sent textarea")).to_have_value("shared by ada")
    tab.press(EXPERIMENT, "Save the notebook")
    tab.wait_for(EXPERIMENT, f"{hub}/user/bob/lab")

    for name in ("bob", "ada"):
        sign_in(page, hub, name)
        assert tab.code(EXPERIMENT).count("run by") == 1
        xsrf = page.evaluate("document.cookie.match(/_xsrf=([^;]*)/)[1]")
        for owner, kernel in kernels.items():
            assert page.evaluate(STATUS, [kernel, {"headers": {"x-xsrftoken": xsrf}}]) == (
                200 if owner == name else 403
            )
            assert page.evaluate(CONNECTS, f"{kernel.replace('http', 'ws', 1)}/channels") == (owner == name)

    tab.write(0, "import os; os._exit(1)")
    tab.run(0)
    assert "Python has stopped unexpectedly" in tab.status(0)
    page.context.clear_cookies()
    tab.run(0)
    assert "you have been signed out" in tab.status(0)
