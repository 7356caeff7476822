"""Recognizes a wrong port or wrong TLS settings.

docs/reference/failover-rules.md has the rules of all clients.
"""

import asyncio
import re
import socket

from .._errors import ConnectionLossError, GroveError, OperationTimeoutError
from .._settings import LoadedTls
from .route import Route
from .runtime import done_within, in_thread

_CALL_TIMEOUT = 10.0
_NOTICE_TIMEOUT = 3.0
_FIRST_CHECK = 0.2
_RECHECK = 1.0
_CLOSED_AFTER_HANDSHAKE = re.compile(r"Socket closed|Stream removed|Broken pipe|Connection reset|End of TCP stream")
"""How a replica rejects a client certificate."""


async def find_mistakes(route: Route, endpoints: list[str]) -> GroveError | None:
    """Returns an error if every endpoint fails because of its port or the TLS settings.

    The error has the type that these failures have in common, or else ConnectionLossError.
    """
    mistakes: dict[str, list[str]] = {}
    types: set[type[GroveError]] = set()
    for endpoint in endpoints:
        link = route.new_link(endpoint)
        try:
            await link.unary("GetServerInfo", b"", (), _CALL_TIMEOUT, "")
        except OperationTimeoutError:
            return None
        except GroveError as error:
            failure = error
        else:
            return None
        finally:
            link.retire()
        mistake = _mistake_of(failure.detail, await _port_notice(endpoint), link.tls)
        if mistake is None:
            return None
        mistakes.setdefault(mistake, []).append(endpoint)
        types.add(ConnectionLossError if isinstance(failure, ConnectionLossError) else type(failure))
    error_type = types.pop() if len(types) == 1 else ConnectionLossError
    return error_type(". ".join(f"{', '.join(at)}: {mistake}" for mistake, at in mistakes.items()))


async def await_mistakes(route: Route, endpoints: list[str]) -> GroveError:
    """Returns once mistakes are found twice in a row, so that the caller gets to try other replicas at one address."""
    was_wrong = False
    await asyncio.sleep(_FIRST_CHECK)
    while True:
        error = await find_mistakes(route, endpoints) if route.has_failed else None
        if error is not None and was_wrong:
            return error
        was_wrong = error is not None
        await asyncio.sleep(_FIRST_CHECK if was_wrong or not route.has_failed else _RECHECK)


async def _port_notice(endpoint: str) -> str:
    """Returns the `grove-port` header with which a port answers a plaintext HTTP/1.1 request, or an empty string."""
    host, _, port = endpoint.rpartition(":")
    head = bytearray()

    def read() -> None:
        try:
            with socket.create_connection((host.strip("[]"), int(port)), _NOTICE_TIMEOUT) as connection:
                connection.sendall(f"GET / HTTP/1.1\r\nhost: {endpoint}\r\nconnection: close\r\n\r\n".encode())
                while b"\r\n\r\n" not in head and len(head) < 4096 and (piece := connection.recv(4096)):
                    head.extend(piece)
        except OSError, UnicodeError:
            pass

    await done_within(in_thread(read), _NOTICE_TIMEOUT)
    match = re.search(r"(?im)^grove-port: ([\w;= -]+)\r$", head.decode("latin-1"))
    return match[1] if match else ""


def _mistake_of(failure: str, notice: str, tls: LoadedTls | None) -> str | None:
    """gRPC reports the cause of a failure only as text."""
    port, is_mutual = notice.partition(";")[0], "mutual-tls" in notice
    if port not in ("", "client"):
        number = re.search(r"client-port=(\d+)", notice)
        return f"this is Grove's {port} port; use the replica's client port" + (f", {number[1]}" if number else "")
    if tls is None:
        if is_mutual:
            return "the replica requires TLS and a client certificate; pass tls=Tls(ca=..., cert=..., key=...)"
        return "the replica requires TLS; pass tls=Tls(), or Tls(ca=...) for a private CA" if port else None
    for pattern, mistake in _TLS_MISTAKES:
        if re.search(pattern, failure):
            return mistake
    was_closed = _CLOSED_AFTER_HANDSHAKE.search(failure) and "andshake" not in failure
    if "CERTIFICATE_REQUIRED" not in failure and not (is_mutual and (was_closed or tls.cert is None)):
        return None
    if tls.cert is None:
        return "the replica requires a client certificate; set Tls.cert and Tls.key"
    return (
        "the replica rejected the client certificate; "
        "use one that has not expired and whose CA is in the replica's --client-tls-ca"
    )


_TLS_MISTAKES = (
    ("WRONG_VERSION_NUMBER", "the port does not use TLS; remove the tls argument and the GROVE_TLS_* variables"),
    (
        "has expired|not yet valid",
        "the replica's certificate has expired or is not valid yet; renew it, or correct this machine's clock",
    ),
    (
        "not in peer certificate|Verification Check failed",
        "the replica's certificate is for another name; use one of its names in the endpoint or in Tls.server_name",
    ),
    (
        "CERTIFICATE_VERIFY_FAILED",
        "the replica's certificate is not trusted; set Tls.ca to the CA that issued it. "
        "If it is set, append the intermediate certificates to the replica's --client-tls-cert file",
    ),
)
