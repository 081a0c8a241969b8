"""uv gets its packages from wherever the reader's pip would."""

import os
import subprocess

import pytest

from tools._programs import uv


def test_uv_uses_the_mirror_and_certificate_that_pip_would(tmp_path, monkeypatch):
    for name in [name for name in os.environ if name.startswith(("PIP_", "UV_"))]:
        monkeypatch.delenv(name)
    settings = (
        "[install]\nindex-url = http://127.0.0.1/install?a=b\nconstraint = pins.txt\n"
        "[global]\nindex-url = http://127.0.0.1/global\ncert = file.pem\nfind-links =\n  one\n  two\n"
        "quiet = 1\nverbose = 3\nno-cache-dir = false\nextra-index-url =\n"
    )
    (tmp_path / "pip.conf").write_text(settings, encoding="utf-8")
    monkeypatch.setenv("PIP_CONFIG_FILE", str(tmp_path / "pip.conf"))
    monkeypatch.setenv("PIP_CERT", "my certificates.pem")
    monkeypatch.setenv("PIP_INDEX_URL", "")
    monkeypatch.setenv("UV_INDEX_URL", "http://127.0.0.1/elsewhere")
    environment = uv.environment_for(uv.pip_settings())
    assert environment["UV_DEFAULT_INDEX"] == "http://127.0.0.1/install?a=b"
    assert environment["SSL_CERT_FILE"] == "my certificates.pem"
    assert environment["UV_FIND_LINKS"] == "one,two"
    assert environment["UV_CONSTRAINT"] == "pins.txt"
    assert environment["UV_NO_CACHE"] == "1"
    assert "UV_INDEX_URL" not in environment


@pytest.mark.parametrize(
    ("settings", "is_refused"),
    [({"pypi-url": "http://127.0.0.1/"}, True), ({"find-links": "a,b"}, True), ({"timeout": "60"}, False)],
)
def test_an_installation_is_left_to_pip_if_uv_cannot_follow_a_setting(monkeypatch, settings, is_refused):
    monkeypatch.setattr(uv, "pip_settings", lambda: settings)
    monkeypatch.setattr(subprocess, "call", lambda command, env: 0)
    assert uv.main(["pip", "install", "tiny"]) == is_refused
