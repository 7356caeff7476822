"""The arguments of `connect`, and the environment variables that supply their defaults."""

import codecs
import logging
import os
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from ._arguments import checked_duration, checked_flag
from ._chroot import Chroot
from ._client_name import client_name_header

File = str | os.PathLike[str]
Token = str | Callable[[], str]
Password = Token
Credential = tuple[str, str]
"""A scheme and a secret."""
CredentialSource = Callable[[], list[Credential]]

_DEFAULT_ENDPOINTS = "127.0.0.1:7411,127.0.0.1:7412,127.0.0.1:7413"
_ENDPOINT = re.compile(r"(\[[0-9a-fA-F:.]+(?:%[\w.-]+)?\]|(?!\d+:)[\w.-]+):([0-9]{1,5})")
_PADDING = re.compile(r"^[\s\ufeff\u200b]+|[\s\ufeff\u200b]+$")
_CHROOT = re.compile(r"(/(?!\.\.?(/|\Z))[^/\x00-\x1f\x7f-\x9f\ud800-\uf8ff\ufff0-\U0010ffff]+)+")
_UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
_CREDENTIAL = re.compile(r"(?:password|digest):[^:]+:.*|bearer:.+", re.DOTALL)


@dataclass(frozen=True, kw_only=True)
class Tls:
    """TLS settings. Each certificate or key is the name of a PEM file, or PEM data as bytes.

    Files are read again for each new connection, so the client follows renewed certificates.
    """

    ca: File | bytes | None = None
    """The CA bundle for verifying replicas. Default: the public CAs that gRPC trusts."""
    cert: File | bytes | None = None
    """The client certificate, for mutual TLS. Requires `key`."""
    key: File | bytes | None = field(default=None, repr=False)
    """The unencrypted private key of `cert`."""
    server_name: str | None = None
    """The name to verify in the replicas' certificates. Default: the endpoint's host."""


@dataclass(frozen=True)
class LoadedTls:
    ca: bytes | None
    cert: bytes | None
    key: bytes | None = field(repr=False)
    server_name: str | None


class TlsSource:
    """Rereads the files of `Tls`. During a renewal, they can be unreadable or not match each other."""

    def __init__(self, tls: Tls) -> None:
        self._tls = tls
        self._latest = self._previous = _load_tls(tls)
        self._has_failed = self._prefers_previous = False
        files = [file for file in (tls.ca, tls.cert, tls.key) if file is not None and not isinstance(file, bytes)]
        self._has_pipe = not all(map(os.path.isfile, files))
        self.has_cert_file = tls.cert in files and not self._has_pipe

    def current(self) -> LoadedTls:
        try:
            loaded = self._latest if self._has_pipe else _load_tls(self._tls)
        except (OSError, ValueError) as error:
            logging.getLogger("grovekeeper").warning("using the previous content of the TLS files: %s", error)
            loaded = self._latest
        if loaded != self._latest:
            self._previous = self._previous if self._has_failed else self._latest
            self._latest, self._has_failed, self._prefers_previous = loaded, False, False
        return self._previous if self._prefers_previous else self._latest

    def is_outdated(self, used: LoadedTls | None) -> bool:
        """After a rejected login, returns whether the files have other content. The next connection uses that."""
        self._prefers_previous = False
        return self.current() != used

    def report_failure(self, used: LoadedTls | None) -> None:
        """After a failed handshake, the next connection tries the other content."""
        self._prefers_previous = used == self._latest
        self._has_failed |= self._prefers_previous


@dataclass(frozen=True)
class Settings:
    endpoints: list[str]
    chroot: Chroot | None
    cluster_id: str | None
    client_name_header: str
    credentials: list[Credential] = field(repr=False)
    credential_source: CredentialSource | None
    """Returns the current replacement for `credentials`, if they can change."""
    has_auth_file: bool
    """True if that source reads a file, whose first content is in `credentials`. False for a password callback."""
    token_source: Callable[[], str] | None
    tls: TlsSource | None
    timeout: float
    session_timeout: float
    allow_read_only: bool


def resolve_settings(
    endpoints: str | Iterable[str] | None,
    *,
    chroot: str | None = None,
    cluster_id: str | None = None,
    client_name: str | None = None,
    user: str | None = None,
    password: Password | None = None,
    token: Token | None = None,
    auth: Iterable[str] = (),
    tls: Tls | None = None,
    timeout: float,
    session_timeout: float,
    allow_read_only: bool = False,
) -> Settings:
    """Validates the arguments. The environment is read only without `endpoints`: its secrets belong to its cluster."""
    variables = os.environ.items() if endpoints is None else ()
    environment = {name: value for name, text in variables if (value := _unquote(text))}
    if isinstance(auth, str):
        raise TypeError("auth must be a list of 'SCHEME:CREDENTIAL' strings, not one string")
    if not (token is None or isinstance(token, str) or callable(token)):
        raise TypeError("token must be a str, or a function that returns the current token")
    credentials, credential_source = _credentials_of(auth, user, password, token)
    token_source = token if callable(token) else None
    if not credentials and credential_source is None and token_source is None:
        (credentials, credential_source), token_source = _credentials_from(environment), _token_source_from(environment)
    tls = _tls_from(environment) if tls is None else tls
    addresses, suffixes = _parse_endpoints(
        environment.get("GROVE_ENDPOINTS", _DEFAULT_ENDPOINTS) if endpoints is None else endpoints
    )
    return Settings(
        endpoints=addresses,
        chroot=_parse_chroot([environment.get("GROVE_CHROOT", "") if chroot is None else chroot, *suffixes]),
        cluster_id=_parse_cluster_id(environment.get("GROVE_CLUSTER_ID") if cluster_id is None else cluster_id),
        client_name_header=client_name_header(
            environment.get("GROVE_CLIENT_NAME") if client_name is None else client_name
        ),
        credentials=credentials,
        credential_source=credential_source,
        has_auth_file=credential_source is not None and not callable(password),
        token_source=token_source,
        tls=None if tls is None else TlsSource(tls),
        timeout=checked_duration("timeout", timeout),
        session_timeout=checked_duration("session_timeout", session_timeout),
        allow_read_only=checked_flag("allow_read_only", allow_read_only),
    )


def _parse_endpoints(endpoints: str | Iterable[str]) -> tuple[list[str], list[str]]:
    """Returns the addresses, and the paths that follow them."""
    entries = [endpoints] if isinstance(endpoints, str) else list(endpoints)
    if not all(isinstance(entry, str) for entry in entries):
        raise TypeError("endpoints must be 'host:port' strings")
    parts = [part.strip() for entry in entries for part in entry.split(",") if part.strip()]
    if not parts:
        raise ValueError("endpoints is empty; pass at least one host:port")
    addresses, suffixes = [], []
    for part in parts:
        address, slash, path = part.partition("/")
        match = _ENDPOINT.fullmatch(address)
        if match is None or not 0 < (port := int(match[2])) < 65536:
            raise ValueError(f"{part!r} is not a valid endpoint; use host:port, for example 127.0.0.1:7411")
        addresses.append(f"{match[1] if match[1].isascii() else match[1].encode('idna').decode()}:{port}")
        suffixes.append(slash + path)
    return list(dict.fromkeys(addresses)), suffixes


def _parse_chroot(candidates: list[str]) -> Chroot | None:
    if not isinstance(candidates[0], str):
        raise TypeError(f"chroot must be a str, not {type(candidates[0]).__name__}")
    roots = sorted(set(candidates) - {"", "/"})
    if len(roots) > 1:
        raise ValueError(f"the chroots {' and '.join(roots)} conflict; give one, as `chroot` or after the endpoints")
    if roots and not _CHROOT.fullmatch(roots[0]):
        raise ValueError(f"the chroot {roots[0]!r} is not a valid path; use a path such as /app, without a final /")
    return Chroot(roots[0]) if roots else None


def _parse_cluster_id(cluster_id: str | None) -> str | None:
    if cluster_id is None:
        return None
    if not _UUID.fullmatch(str(cluster_id).lower()):
        raise ValueError(f"{cluster_id!r} is not a cluster ID; use the UUID that `grove status` shows")
    return str(cluster_id).lower()


def _credentials_of(
    auth: Iterable[str], user: str | None, password: Password | None, token: Token | None
) -> tuple[list[Credential], CredentialSource | None]:
    fixed = [_parse_credential(entry) for entry in auth]
    bearer = [_parse_credential(f"bearer:{token.strip()}")] if isinstance(token, str) else []
    if user is None and password is None:
        return fixed + bearer, None
    if not isinstance(user, str) or not (isinstance(password, str) or callable(password)):
        raise TypeError("user and password must both be given, as str; password can also be a function")

    def read() -> list[Credential]:
        if not isinstance(current := password() if callable(password) else password, str):
            raise TypeError("the password callback must be a plain function that returns a str")
        return [*fixed, _parse_credential(f"password:{user}:{current}"), *bearer]

    return ([], read) if callable(password) else (read(), None)


def _parse_credential(entry: str) -> Credential:
    if not _CREDENTIAL.fullmatch(entry):
        # The message omits the entry, because it may be a secret.
        raise ValueError(
            "a credential in the arguments, GROVE_AUTH or GROVE_AUTH_FILE is empty or malformed; "
            "use password:USER:PASSWORD, digest:USER:PASSWORD or bearer:TOKEN"
        )
    scheme, _, secret = entry.partition(":")
    return scheme, secret


def _credentials_from(environment: Mapping[str, str]) -> tuple[list[Credential], CredentialSource | None]:
    fixed = [_parse_credential(_unquote(entry)) for entry in environment.get("GROVE_AUTH", "").split()]
    if "GROVE_AUTH_FILE" not in environment:
        return fixed, None
    # The process may change its working directory.
    file = Path(environment["GROVE_AUTH_FILE"]).absolute()

    def read() -> list[Credential]:
        lines = re.split(r"[\r\n]+", _read_text(file))
        return fixed + [_parse_credential(_unquote(line)) for line in lines if line.strip()]

    # A pipe can be read only once.
    return read(), read if file.is_file() else None


def _token_source_from(environment: Mapping[str, str]) -> Callable[[], str] | None:
    if (file := environment.get("GROVE_TOKEN_FILE")) is None:
        return None
    _read_text(file)
    return lambda: _unquote(_read_text(file))


def _tls_from(environment: Mapping[str, str]) -> Tls | None:
    values = {name: environment.get(f"GROVE_TLS_{name.upper()}") for name in ("ca", "cert", "key", "server_name")}
    return Tls(**values) if any(values.values()) else None


def _load_tls(tls: Tls) -> LoadedTls:
    if not isinstance(tls, Tls):
        raise TypeError("tls must be a grovekeeper.Tls, such as Tls() or Tls(ca='ca.crt')")
    if (tls.cert is None) != (tls.key is None):
        raise ValueError("the TLS cert and key must be set together")
    return LoadedTls(
        _load_pem("ca", tls.ca, b"CERTIFICATE"),
        _load_pem("cert", tls.cert, b"CERTIFICATE"),
        _load_pem("key", tls.key, b"PRIVATE KEY"),
        tls.server_name,
    )


def _load_pem(name: str, source: File | bytes | None, label: bytes) -> bytes | None:
    if source is None:
        return None
    if isinstance(source, str) and "-----BEGIN" in source:
        raise TypeError(f"the TLS {name} is PEM data in a str; pass it as bytes, or pass a file name")
    pem = source if isinstance(source, bytes) else _read_text(source).encode()
    if label + b"-----" not in pem or re.search(rb"BEGIN ENCRYPTED|4,ENCRYPTED", pem):
        raise ValueError(f"the TLS {name} contains no unencrypted PEM {label.decode().lower()}")
    # Every Ed25519 key starts with this header.
    if name == "key" and b"MC4CAQAwBQYDK2Vw" in pem:
        raise ValueError("the TLS key is an Ed25519 key, which grpcio cannot sign with; use an ECDSA or RSA key")
    return re.sub(rb"[ \t]*(?:\r\n?|\n)[ \t]*", b"\n", pem) + b"\n"


def _unquote(text: str) -> str:
    """Removes the whitespace and the pair of quotes that `echo` and environment files leave around a value."""
    bare = _PADDING.sub("", text)
    return _PADDING.sub("", bare[1:-1]) if re.fullmatch("\"[^\"]*\"|'[^']*'", bare) else bare


def _read_text(file: File) -> str:
    """Reads UTF-8, or UTF-16 with a byte order mark, without that mark and surrounding whitespace."""
    data = Path(file).read_bytes()
    encoding = "utf-16" if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) else "utf-8"
    try:
        text = _PADDING.sub("", data.decode(encoding))
    except UnicodeDecodeError:
        remedy = "convert PKCS #12 to PEM with `openssl pkcs12 -nodes`, or else save it as UTF-8"
        raise ValueError(f"{file} is not a text file; {remedy}") from None
    if not text:
        raise ValueError(f"{file} is empty")
    return text
