"""Name lookups. gRPC would repeat a lookup for each channel, and abandon a slow one together with its channel."""

import asyncio
import ipaddress
import random
import socket
from urllib.parse import quote

from .._errors import ConnectionLossError, OperationTimeoutError
from .runtime import done_within, in_thread

_FRESH_LOOKUP_WAIT = 0.1
"""Seconds that a new channel waits for a lookup if it could use the result of an earlier one."""


class Resolver:
    """Resolves one endpoint. It has one lookup in flight, which outlives its caller and then serves a later one."""

    def __init__(self, endpoint: str) -> None:
        self.endpoint = endpoint
        host, _, self._port = endpoint.rpartition(":")
        self._host = host.strip("[]")
        self._lookup: asyncio.Future[None] | None = None
        self._error: Exception | None = None
        self._turn = random.randrange(1 << 16)
        """Selects the address that is dialed first."""
        self._is_literal = _is_address(self._host)
        self._addresses = [self._host] if self._is_literal else []
        """The sorted result of the last successful lookup."""

    async def target(self, timeout: float) -> str:
        """Returns a gRPC target that lists the endpoint's addresses. gRPC connects to the first that accepts."""
        if not self._is_literal:
            if self._lookup is None or self._lookup.done():
                self._lookup = in_thread(self._look_up)
            is_done = await done_within(self._lookup, _FRESH_LOOKUP_WAIT if self._addresses else timeout)
            if not self._addresses and is_done:
                raise ConnectionLossError(f"cannot resolve {self._host}: {self._error}")
            if not self._addresses:
                raise OperationTimeoutError(f"the lookup of {self._host} did not finish in time")
        return self._current_target()

    def skip(self, target: str) -> None:
        """Starts later targets with the next address, after a channel to `target` has failed."""
        if target == self._current_target():
            self._turn += 1

    def _current_target(self) -> str:
        addresses = self._addresses
        first = self._turn % len(addresses)
        addresses = addresses[first:] + addresses[:first]
        if not any(":" in address for address in addresses):
            return "ipv4:" + ",".join(f"{address}:{self._port}" for address in addresses)
        # A target has one family. gRPC dials an IPv4-mapped address even on a host without IPv6.
        mapped = (quote(address, ":") if ":" in address else f"::ffff:{address}" for address in addresses)
        return "ipv6:" + ",".join(f"[{address}]:{self._port}" for address in mapped)

    def _look_up(self) -> None:
        try:
            found = socket.getaddrinfo(self._host, int(self._port), type=socket.SOCK_STREAM)
            self._addresses = sorted({str(entry[4][0]) for entry in found})
        except (OSError, UnicodeError) as error:
            self._error = error


def _is_address(host: str) -> bool:
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return False
    return True
