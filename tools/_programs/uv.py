"""Run uv with the reader's settings for pip: ``python -m tools._programs.uv pip install ARGUMENT...``.

uv reads neither pip's configuration files nor its variables, so on its own it would bypass a mirror and distrust a
proxy's certificate. An installation gives up after one retry, and refuses a setting that it can't pass on, because its
caller can fall back to pip. This module runs in an empty environment, so it uses only the standard library.
"""

from __future__ import annotations

import ast
import os
import subprocess
import sys
from collections.abc import Mapping

SECTIONS = ("global", "install", ":env:")
"""The parts of pip's configuration that apply to an installation. A later one overrides an earlier one."""
VARIABLES = {
    "index-url": ["UV_DEFAULT_INDEX"],
    "extra-index-url": ["UV_INDEX"],
    "trusted-host": ["UV_INSECURE_HOST"],
    "cert": ["SSL_CERT_FILE"],
    "client-cert": ["SSL_CLIENT_CERT"],
    "proxy": ["HTTP_PROXY", "HTTPS_PROXY"],
    "constraint": ["UV_CONSTRAINT"],
}
"""uv's variables for each of pip's settings. A command line would show a mirror's password to other users."""
TRANSLATED = {"cache-dir", "find-links", "no-cache-dir", "no-index"}
"""The settings that uv takes in another form."""
IRRELEVANT = {
    "break-system-packages", "compile", "config-file", "default-timeout", "disable-pip-version-check", "exists-action",
    "log", "no-color", "no-compile", "no-input", "no-python-version-warning", "no-warn-conflicts",
    "no-warn-script-location", "only-binary", "prefer-binary", "progress-bar", "quiet", "require-virtualenv", "retries",
    "root-user-action", "timeout", "upgrade", "upgrade-strategy", "user", "verbose",
}  # fmt: skip
"""The settings that change neither where pinned wheels come from nor where they go. `make.py` overrides `user`."""
OWN_SOURCES = {"UV_DEFAULT_INDEX", "UV_EXTRA_INDEX_URL", "UV_FIND_LINKS", "UV_INDEX", "UV_INDEX_URL"}
"""The reader's variables with which uv would look somewhere that pip doesn't."""
LIKE_PIP = {"UV_NO_CONFIG": "1", "UV_SYSTEM_CERTS": "1", "UV_INDEX_STRATEGY": "unsafe-best-match"}
IMPATIENT = {"UV_HTTP_RETRIES": "1", "UV_HTTP_TIMEOUT": "15", "UV_HTTP_CONNECT_TIMEOUT": "5"}


def pip_settings() -> dict[str, str]:
    """Return the settings that ``pip install`` would take from its files and variables."""
    # The list is printed as log messages, so `quiet` would hide it and `verbose` would add to it.
    environment = os.environ | {"PIP_QUIET": "0", "PIP_VERBOSE": "0"}
    command = [sys.executable, "-X", "utf8", "-m", "pip", "config", "list"]
    lines = subprocess.check_output(command, env=environment, encoding="utf-8").splitlines()
    if ":env:.quiet='0'" not in lines:
        sys.exit("pip didn't list its settings, so uv can't follow them.")
    pairs = [(name, ast.literal_eval(value)) for name, value in (line.split("=", 1) for line in lines)]
    return {
        name.removeprefix(f"{section}."): value.strip()
        for section in SECTIONS
        for name, value in pairs
        if name.startswith(f"{section}.") and value  # pip ignores an empty value
    }


def unsupported(settings: Mapping[str, str]) -> list[str]:
    """Return the names of the settings that can't be passed on to uv."""
    names = settings.keys() - VARIABLES - TRANSLATED - IRRELEVANT
    if "," in settings.get("find-links", ""):  # uv separates its links with commas
        names.add("find-links")
    return sorted(names)


def environment_for(settings: Mapping[str, str]) -> dict[str, str]:
    """Return the variables that make uv use the same sources and cache as pip."""
    environment = {name: value for name, value in os.environ.items() if name not in OWN_SOURCES} | LIKE_PIP
    if bundle := os.environ.get("REQUESTS_CA_BUNDLE") or os.environ.get("CURL_CA_BUNDLE"):
        environment["SSL_CERT_FILE"] = bundle
    for name in settings.keys() & VARIABLES:
        environment |= dict.fromkeys(VARIABLES[name], os.path.expanduser(settings[name]).replace("\n", " "))
    if "find-links" in settings:
        environment["UV_FIND_LINKS"] = ",".join(map(os.path.expanduser, settings["find-links"].split()))
    if "cache-dir" in settings:
        environment.setdefault("UV_CACHE_DIR", os.path.join(os.path.expanduser(settings["cache-dir"]), "uv"))
    if "no-cache-dir" in settings:  # Any value turns pip's cache off, even "false".
        environment["UV_NO_CACHE"] = "1"
    return environment


def main(arguments: list[str]) -> int:
    """Run uv, and return its exit status."""
    settings = pip_settings()
    is_installing = arguments[:2] == ["pip", "install"]
    if names := unsupported(settings):
        print(f"uv can't follow these settings of pip: {', '.join(names)}", file=sys.stderr)
        if is_installing:
            return 1
    if settings.get("no-index", "no").lower() not in ("no", "n", "false", "f", "off", "0"):
        arguments = [*arguments, "--no-index"]
    environment = environment_for(settings) | (IMPATIENT if is_installing else {})
    return subprocess.call([sys.executable, "-m", "uv", *arguments], env=environment)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
