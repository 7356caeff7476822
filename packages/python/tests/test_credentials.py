"""Mutual TLS and bearer tokens, against a replica of their own."""

import base64
import json
import shutil
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

import grovekeeper
from grovekeeper import Identity, Tls, connect
from grovekeeper.testing import Replica, start_replica

pytestmark = pytest.mark.skipif(shutil.which("openssl") is None, reason="needs the openssl command")

ISSUER = "https://issuer.invalid"


def openssl(directory: Path, arguments: str, stdin: bytes = b"") -> bytes:
    return subprocess.run(
        ["openssl", *arguments.split()], cwd=directory, input=stdin, capture_output=True, check=True
    ).stdout


def encoded(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def token(files: Path, lifetime: float) -> str:
    claims = {"iss": ISSUER, "aud": "grove", "sub": "bob", "exp": int(time.time() + lifetime)}
    signed = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "k"}, claims))
    return f"{signed}.{encoded(openssl(files, 'dgst -sha256 -sign server.key', signed.encode()))}"


def tls(files: Path, ca: str = "server.crt", server_name: str | None = None) -> Tls:
    return Tls(
        ca=files / ca, cert=files / "client.crt", key=(files / "client.key").read_bytes(), server_name=server_name
    )


@pytest.fixture(scope="module")
def files(tmp_path_factory: pytest.TempPathFactory) -> Path:
    directory = tmp_path_factory.mktemp("tls")
    for name in ("server", "client"):
        names = f"-subj /CN={name} -addext subjectAltName=IP:127.0.0.1,DNS:grove.invalid"
        openssl(directory, f"req -x509 -newkey rsa:2048 -nodes {names} -keyout {name}.key -out {name}.crt")
    modulus = bytes.fromhex(openssl(directory, "rsa -in server.key -noout -modulus").decode().partition("=")[2])
    key = {"kty": "RSA", "kid": "k", "alg": "RS256", "n": encoded(modulus), "e": "AQAB"}
    (directory / "keys.json").write_text(json.dumps({"keys": [key]}))
    return directory


@pytest.fixture(scope="module")
def replica(files: Path) -> Iterator[Replica]:
    names = {
        "client-tls-cert": "server.crt",
        "client-tls-key": "server.key",
        "client-tls-ca": "client.crt",
        "token-keys": "keys.json",
    }
    settings = {setting: str(files / name) for setting, name in names.items()}
    with start_replica(settings={**settings, "token-issuer": ISSUER}) as started:
        yield started


def test_a_client_certificate_is_an_identity(replica: Replica, files: Path) -> None:
    with connect(replica.endpoints, tls=tls(files, server_name="grove.invalid")) as client:
        assert Identity("x509", "CN=client") in client.who_am_i()


@pytest.mark.parametrize("wrong", [{"ca": "client.crt"}, {"server_name": "other.invalid"}])
def test_an_untrusted_replica_is_a_tls_error(replica: Replica, files: Path, wrong: dict[str, str]) -> None:
    with pytest.raises(grovekeeper.TlsError):
        connect(replica.endpoints, tls=tls(files, **wrong))


def test_a_rejected_token_is_replaced_only_by_a_different_one(replica: Replica, files: Path) -> None:
    expired = token(files, -3600)
    with pytest.raises(grovekeeper.AuthFailedError):
        connect(replica.endpoints, tls=tls(files), token=lambda: expired)
    tokens = [token(files, 3600), expired]
    with connect(replica.endpoints, tls=tls(files), token=tokens.pop) as client, client.session(), client.lock("/l"):
        assert Identity("oidc", "bob") in client.who_am_i()


def test_a_failing_token_callback_is_reported(replica: Replica, files: Path) -> None:
    with pytest.raises(grovekeeper.AuthFailedError, match="FileNotFoundError"):
        connect(replica.endpoints, tls=tls(files), token=(files / "missing").read_text)


def test_locks_sessions_and_watches_outlive_their_first_token(replica: Replica, files: Path) -> None:
    tokens = [token(files, 3600), token(files, 4)]
    expiry = time.monotonic() + 4

    def current() -> str:
        return tokens.pop() if len(tokens) > 1 else tokens[0]

    client = connect(replica.endpoints, tls=tls(files), token=current, session_timeout=4)
    with client, client.session() as session, client.lock("/l") as lock, client.watch("/e") as watch:
        assert not lock.wait_lost(expiry + 1 - time.monotonic())
        assert session.error is None
        client.create("/e", ephemeral=session)
        assert watch.next(5).type == "created"
