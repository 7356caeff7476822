import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest

import grovekeeper
from grovekeeper import Client, connect
from grovekeeper._core.owned_node import OwnedNode
from grovekeeper.testing import Replica

from proxy import Proxy
from waiting import eventually


def test_a_hung_backend_neither_doubles_a_write_nor_loses_an_event(client: Client, proxy: Proxy) -> None:
    client.create("/q")
    with connect(proxy.endpoint) as remote, remote.watch("/q", recursive=True) as watch:
        proxy.drop_responses()
        created = remote.create("/q/n-", sequential=True)
        assert watch.next(5).path == created.path
    assert client.count_descendants("/q") == 1


def test_calls_honour_their_timeouts_during_an_outage(proxy: Proxy) -> None:
    with connect(proxy.endpoint, timeout=0.2) as remote:
        proxy.down = True
        with pytest.raises(grovekeeper.OutcomeUnknownError, match="unknown"):
            remote.put("/a", "1")
        for call in (remote.get, remote.watch, remote.cache, remote.discover):
            with pytest.raises(grovekeeper.OperationTimeoutError):
                call("/a")
        with pytest.raises(grovekeeper.ConnectionLossError, match="TLS"):
            connect(proxy.endpoint, connect_timeout=0.2)


def test_close_reports_a_write_in_flight_as_unknown(client: Client, proxy: Proxy) -> None:
    with ThreadPoolExecutor() as pool, connect(proxy.endpoint) as remote:
        proxy.drop_responses()
        write = pool.submit(remote.create, "/a")
        eventually(lambda: client.exists("/a"))
        remote.close()
        with pytest.raises(grovekeeper.OutcomeUnknownError, match="closed"):
            write.result(5)


def test_an_outage_ends_locks_and_sessions_but_not_registrations(client: Client, proxy: Proxy) -> None:
    with connect(proxy.endpoint, session_timeout=2) as remote:
        lock, session, registration = remote.lock("/l"), remote.session(), remote.register("/s")
        remote.create("/e", ephemeral=session)
        first = registration.znode
        proxy.down = True
        eventually(lambda: client.exists(lock.znode) is None and client.exists("/e") is None)
        assert (lock.held, session.alive) == (False, False)
        eventually(lambda: not client.children("/s"))
        proxy.down = False
        assert session.wait_ended(15)
        assert isinstance(session.error, grovekeeper.SessionExpiredError)
        eventually(lambda: registration.znode not in (None, first))
        with pytest.raises(grovekeeper.LockLostError, match="did not confirm"):
            lock.release()


@pytest.mark.parametrize("closes", [False, True], ids=["open", "closing"])
def test_release_reports_a_deleted_lock_node_across_a_failover(
    closes: bool, client: Client, proxy: Proxy, monkeypatch: pytest.MonkeyPatch
) -> None:
    delete = OwnedNode._delete

    def delete_late(node: OwnedNode, pause: float, is_conditional: bool = False) -> None:
        time.sleep(0.2)  # The close then begins after the lock has ended, but before its deletion is queued.
        delete(node, pause, is_conditional)

    monkeypatch.setattr(OwnedNode, "_delete", delete_late)
    with ThreadPoolExecutor() as pool, connect(proxy.endpoint) as remote:
        lock = remote.lock("/l")
        proxy.drop_responses()
        client.delete(lock.znode)
        release = pool.submit(lock.release)
        if closes:
            lock.wait_lost()
            remote.close()
        with pytest.raises(grovekeeper.LockLostError):
            release.result(10)


@pytest.mark.parametrize("closes", [True, False], ids=["close", "expiry"])
def test_a_lock_that_ends_during_its_release_was_not_lost(closes: bool, proxy: Proxy) -> None:
    with ThreadPoolExecutor() as pool, connect(proxy.endpoint, session_timeout=40 if closes else 3) as remote:
        lock = remote.lock("/l")
        proxy.down = True
        release = pool.submit(lock.release)
        if closes:
            lock.wait_lost()
            remote.close()
        release.result(10)
        with pytest.raises(grovekeeper.LockLostError, match="already released"):
            lock.check()


def test_a_slow_consumer_has_a_bounded_buffer_and_keeps_its_connection(client: Client, proxy: Proxy) -> None:
    with connect(proxy.endpoint) as remote, remote.watch("/a", with_data=True) as watch:
        zxids = [client.put("/a", bytes(300_000)).zxid for _ in range(40)]
        time.sleep(2)  # Longer than the silence after which a watch fails over.
        assert len(watch._resource._events) <= 15
        assert [watch.next(5).zxid for _ in zxids] == zxids
        assert proxy.connections == 1


def test_another_cluster_is_refused(grove_replica: Replica) -> None:
    with pytest.raises(grovekeeper.WrongClusterError):
        connect(grove_replica.endpoints, cluster_id=str(uuid.uuid4()))


def test_tls_to_a_plaintext_replica_is_reported(grove_replica: Replica) -> None:
    with pytest.raises((grovekeeper.TlsError, grovekeeper.ConnectionLossError), match=r"TLS"):
        connect(grove_replica.endpoints, tls=grovekeeper.Tls(), connect_timeout=1)


def test_views_are_not_live_at_a_replica_without_a_leader(client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    with client.cache("/c") as cache, client.discover("/s") as discovery, client.observe("/e") as observer:
        eventually(lambda: cache.live and discovery.live and observer.live)
        with monkeypatch.context() as patch:
            patch.setattr(client._connection.main.core.monitor, "is_read_only", True)
            assert (cache.live, discovery.live, observer.live) == (False, False, False)
