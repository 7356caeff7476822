"""Suspension, name lookups and slow replicas. The shared conformance suite tests slow links."""

import contextlib
import socket
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import grpc
import pytest

import grovekeeper
from grovekeeper import Client, connect
from grovekeeper._core.socket_counter import SocketCounter
from grovekeeper.testing import Replica

from proxy import Proxy
from waiting import eventually


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux has CLOCK_BOOTTIME")
def test_locks_and_sessions_are_invalid_after_a_suspension(client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    lock, session, read = client.lock("/l"), client.session(), time.clock_gettime
    with monkeypatch.context() as patch:
        patch.setattr(time, "clock_gettime", lambda clock: read(clock) + (60 if clock == time.CLOCK_BOOTTIME else 0))
        assert (session.alive, lock.held) == (False, False)
        client.close()


def test_a_cache_is_not_live_from_the_end_of_a_stall_until_a_pong(client: Client, proxy: Proxy) -> None:
    with connect(proxy.endpoint) as remote, remote.cache("/c") as cache:
        eventually(lambda: cache.live)
        # The ticks need the mutex, so none can run.
        with remote._connection.mutex:
            time.sleep(1.5)
            assert not cache.live
            proxy.down = True
        time.sleep(0.3)
        assert not cache.live
        proxy.down = False
        eventually(lambda: cache.live)


def stub_lookups(monkeypatch: pytest.MonkeyPatch, delay: float, addresses: list[str]) -> list[str]:
    """Returns the list to which each lookup adds its name."""
    lookups: list[str] = []

    def getaddrinfo(host: str, port: int, **_: object) -> list[tuple[Any, ...]]:
        lookups.append(host)
        time.sleep(delay)
        return [(0, 0, 0, "", (address, port)) for address in addresses]

    monkeypatch.setattr(socket, "getaddrinfo", getaddrinfo)
    return lookups


def port_of(replica: Replica) -> int:
    return int(replica.endpoints[0].rpartition(":")[2])


def test_a_slow_lookup_delays_only_the_first_connection(
    grove_replica: Replica, monkeypatch: pytest.MonkeyPatch
) -> None:
    lookups = stub_lookups(monkeypatch, 5, ["127.0.0.1"])
    with connect(f"grove.test:{port_of(grove_replica)}") as remote:
        assert lookups == ["grove.test"]
        remote.lock("/name", timeout=4).release()


def test_the_dead_addresses_of_a_name_are_skipped(grove_replica: Replica, monkeypatch: pytest.MonkeyPatch) -> None:
    port = port_of(grove_replica)
    stub_lookups(monkeypatch, 0, ["127.0.0.2", "127.0.0.3", "::1", "127.0.0.1"])
    with contextlib.ExitStack() as stack:
        # This address accepts connections like a frozen replica. The others refuse them.
        with contextlib.suppress(OSError):
            stack.enter_context(socket.create_server(("127.0.0.2", port)))
        for first in range(4):
            monkeypatch.setattr("random.randrange", lambda _, first=first: first)
            with connect(f"grove.test:{port}") as remote:
                assert remote.exists("/") is not None


def test_a_lock_outlives_several_frozen_replicas(grove_replica: Replica) -> None:
    with contextlib.ExitStack() as stack:
        proxies = [stack.enter_context(contextlib.closing(Proxy(grove_replica.endpoints[0]))) for _ in range(6)]
        remote = stack.enter_context(connect([each.endpoint for each in proxies]))
        with remote.lock("/frozen") as lock:
            for each in proxies[:-1]:
                each.down = True
            time.sleep(7)
            assert lock.held


def test_a_frozen_next_endpoint_of_three_is_skipped(grove_replica: Replica, caplog: pytest.LogCaptureFixture) -> None:
    with contextlib.ExitStack() as stack:
        proxies = [stack.enter_context(contextlib.closing(Proxy(grove_replica.endpoints[0]))) for _ in range(3)]
        remote = stack.enter_context(connect([each.endpoint for each in proxies]))
        remote.exists("/")
        proxies[0].down = proxies[1].down = True
        with caplog.at_level("INFO", "grovekeeper"):
            assert remote.exists("/") is not None
        assert f"leaving {proxies[0].endpoint}:" in caplog.text
        assert f"leaving {proxies[1].endpoint}:" not in caplog.text


def test_a_crash_costs_one_connection_although_the_next_replica_is_slow(grove_replica: Replica) -> None:
    with contextlib.ExitStack() as stack:
        proxies = [stack.enter_context(contextlib.closing(Proxy(grove_replica.endpoints[0]))) for _ in range(5)]
        remote = stack.enter_context(connect([each.endpoint for each in proxies]))
        before = [each.connections for each in proxies]
        proxies[1].bytes_per_second = 2_000
        proxies[0].close()
        assert remote.exists("/") is not None
        assert [each.connections - count for each, count in zip(proxies, before, strict=True)] == [0, 1, 0, 0, 0]


@pytest.fixture
def slow_login_endpoint() -> Iterator[str]:
    """A replica that answers everything except WhoAmI."""

    def hang(_: bytes, context: grpc.ServicerContext) -> bytes:
        while context.is_active():
            time.sleep(0.05)
        return b""

    empty: Any = grpc.unary_unary_rpc_method_handler(lambda *_: b"")
    methods = {"GetServerInfo": empty, "Sync": empty, "WhoAmI": grpc.unary_unary_rpc_method_handler(hang)}
    with ThreadPoolExecutor(4) as pool:
        server = grpc.server(pool, [grpc.method_handlers_generic_handler("grove.v1.CoordinationService", methods)])
        port = server.add_insecure_port("127.0.0.1:0")
        server.start()
        yield f"127.0.0.1:{port}"
        server.stop(None).wait()


def test_a_login_timeout_is_not_an_authentication_failure(slow_login_endpoint: str) -> None:
    with pytest.raises(grovekeeper.ConnectionLossError, match="did not respond in time") as raised:
        connect(slow_login_endpoint, user="bob", password="secret", connect_timeout=1)
    assert "credential" not in str(raised.value)


@pytest.mark.parametrize("has_counter", [True, False], ids=["with a byte counter", "without a byte counter"])
def test_a_slow_answer_arrives(
    has_counter: bool, client: Client, proxy: Proxy, monkeypatch: pytest.MonkeyPatch
) -> None:
    if not has_counter:
        monkeypatch.setattr(SocketCounter, "read", lambda _: None)
    elif sys.platform != "linux":
        pytest.skip("only Linux has the counter")
    client.put("/large", bytes(500_000))
    with connect(proxy.endpoint, timeout=3 if has_counter else 10) as remote:
        proxy.bytes_per_second = 125_000
        assert len(remote.get("/large").data) == 500_000
