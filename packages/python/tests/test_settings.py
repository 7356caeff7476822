import os
import re
import sys
from pathlib import Path

import pytest

from grovekeeper._settings import Settings, resolve_settings


@pytest.fixture(autouse=True)
def clean_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in [name for name in os.environ if name.startswith("GROVE_")]:
        monkeypatch.delenv(name)


def settings(endpoints: str | None = None) -> Settings:
    return resolve_settings(endpoints, timeout=1, session_timeout=1)


@pytest.mark.parametrize(
    "text", ["", "host", "7411", "1:7411", "host:0", "host:65536", "http://host:1", "a b:1", "::1:1"]
)
def test_malformed_endpoints_are_rejected(text: str) -> None:
    with pytest.raises(ValueError, match="host:port"):
        resolve_settings(text, timeout=1, session_timeout=1)


def test_endpoints_are_normalized() -> None:
    endpoints = settings("[fe80::1%eth0]:1/app,bücher.example:1,a_1:07411").endpoints
    assert endpoints == ["[fe80::1%eth0]:1", "xn--bcher-kva.example:1", "a_1:7411"]


def test_endpoints_are_split_and_trimmed() -> None:
    assert resolve_settings(["a:1, [::1]:2,", "a:1"], timeout=1, session_timeout=1).endpoints == ["a:1", "[::1]:2"]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
def test_secret_files_are_read_as_people_save_them(
    encoding: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for variable, text in {"GROVE_AUTH_FILE": "password:bob:a b\r\n\r\n", "GROVE_TOKEN_FILE": "abc\r\n"}.items():
        (tmp_path / variable).write_bytes(text.encode(encoding))
        monkeypatch.setenv(variable, str(tmp_path / variable))
    resolved = settings()
    assert resolved.credentials == [("password", "bob:a b")]
    assert resolved.token_source is not None
    assert resolved.token_source() == "abc"


def test_explicit_endpoints_do_not_receive_credentials_from_the_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GROVE_AUTH", "password:bob:secret")
    assert settings("other:1").credentials == []
    assert "secret" not in repr(settings())


def test_a_malformed_credential_is_not_echoed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GROVE_AUTH", "hunter2")
    with pytest.raises(ValueError, match="malformed") as raised:
        settings()
    assert "hunter2" not in str(raised.value)


def test_quotes_are_removed_around_values_but_not_passwords(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "token").write_text('"abc"\n')
    monkeypatch.setenv("GROVE_TOKEN_FILE", f'"{tmp_path}/token"\n')
    monkeypatch.setenv("GROVE_AUTH", "'digest:a:b' digest:c:'d'\n")
    resolved = settings()
    assert resolved.credentials == [("digest", "a:b"), ("digest", "c:'d'")]
    assert resolved.token_source is not None
    assert resolved.token_source() == "abc"


def test_client_name_comes_from_the_argument_then_the_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GROVE_CLIENT_NAME", "variable")
    assert settings().client_name_header == "variable"
    assert (
        resolve_settings(None, client_name="a b\udcff", timeout=1, session_timeout=1).client_name_header == "a%20b%3F"
    )
    assert settings("a:1").client_name_header.endswith(f"[{os.getpid()}]")


@pytest.mark.parametrize(
    ("file", "program"), [("/srv/app.py", "app.py"), ("/lib/celery/__main__.py", "celery"), (None, "python3")]
)
def test_default_client_name_has_no_arguments(monkeypatch: pytest.MonkeyPatch, file: str | None, program: str) -> None:
    monkeypatch.setattr(sys.modules["__main__"], "__file__", file, raising=False)
    monkeypatch.setattr(sys, "argv", ["secret"])
    monkeypatch.setattr(sys, "executable", "/usr/bin/python3")
    monkeypatch.setattr("socket.gethostname", lambda: "web-1")
    assert settings().client_name_header == f"web-1/{program}[{os.getpid()}]"


def test_the_oldest_accepted_dependencies_are_the_tested_ones() -> None:
    package = Path(__file__).parents[1]
    tested = re.findall(r"(?m)^(?:grpcio|protobuf)==.*", (package / "requirements-minimum.txt").read_text("utf-8"))
    accepted = re.findall(r'"((?:grpcio|protobuf)>=.*?)"', (package / "pyproject.toml").read_text("utf-8"))
    assert [each.replace(">=", "==") for each in accepted] == tested
