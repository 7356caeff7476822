"""Locks on the client's session. The shared conformance suite has the scenarios that apply to every language."""

import asyncio
import contextlib
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

import grovekeeper
from grovekeeper import Acl, Client, Permission, aio, connect, op
from grovekeeper.testing import Replica, start_replica

from proxy import Proxy
from waiting import eventually


def test_kazoo_naming_creates_a_persistent_path(client: Client) -> None:
    with client.lock("/k/l", naming="kazoo") as lock, client.lock("/c/l") as default:
        assert (lock.znode[-18:-10], default.znode[-15:-10]) == ("__lock__", "lock-")
        assert [client.get(path).stat.kind for path in ("/k/l", "/c/l")] == ["persistent", "container"]
        with pytest.raises(grovekeeper.WaitTimeoutError):
            client.lock("/k/l", timeout=0)
    with pytest.raises(ValueError, match="naming"):
        client.lock("/l", naming="Kazoo")  # type: ignore[arg-type]


def test_a_lock_is_refused_beside_a_foreign_semaphore(client: Client) -> None:
    session = client.session()
    client.create("/curator/leases/_c_x-lease-", sequential=True, parents=True, ephemeral=session)
    client.create("/kazoo/0123456789ab4def8123456789abcdef", parents=True, ephemeral=session)
    client.create("/kazoo-__lock__")
    for path in ("/curator", "/kazoo"):
        with pytest.raises(grovekeeper.BadArgumentsError, match="Semaphore"):
            client.lock(path)
        assert len(client.children(path)) == 1


def test_a_lock_follows_earlier_writes_and_has_the_session_timeout(client: Client, proxy: Proxy) -> None:
    client.create("/n")
    with connect(proxy.endpoint, timeout=40, session_timeout=2) as remote, remote.watch("/n") as watch:
        writes = [remote.pipeline.set("/n", "") for _ in range(300)]
        lock = remote.lock("/l")
        assert [write.result().zxid for write in writes] == [watch.next(5).zxid for _ in writes]
        assert writes[-1].result().zxid < lock.token
        proxy.down = True
        client.lock("/l", timeout=20).release()
        assert not lock.held
        proxy.down = False


def test_a_release_needs_no_permission_to_delete(client: Client) -> None:
    client.create("/l", acl=[Acl("world", "anyone", Permission.READ | Permission.CREATE)])
    with client.lock("/other") as other:
        client.lock("/l").release()
        client.register("/l").close()
        assert (client.children("/l"), other.held) == ([], True)


def test_a_release_follows_a_write_that_is_resent(client: Client, proxy: Proxy) -> None:
    client.create("/n")
    with connect(proxy.endpoint) as remote, client.watch("/", recursive=True) as watch:
        lock = remote.lock("/l")
        # Only the main session stalls, so the release could overtake the write.
        with remote._connection.mutex:
            remote._connection.main.core.pending_logins += 1
        write = remote.pipeline.set("/n", "")
        lock.close()
        assert client.exists(lock.znode) is not None
        proxy.drop_responses()
        events = iter(lambda: watch.next(20), None)
        assert next(event for event in events if event.type == "deleted").zxid > write.result().zxid


def test_a_waiting_release_does_not_block_other_requests(client: Client) -> None:
    lock = client.lock("/l")
    with client._connection.mutex:
        client._connection.owner.core.pending_logins += 1
    lock.close()
    client.put("/n", "", timeout=5)
    assert client.exists(lock.znode, timeout=5) is not None


def test_a_cache_shows_the_clients_own_recipes_at_once(client: Client) -> None:
    client.create("/s")
    with client.cache("/s") as cache:
        for method in ["lock", "register"] * 10:
            with getattr(client, method)("/s"):
                assert len(cache.children()) == 1
            assert not cache.children()


@pytest.mark.parametrize("is_watched", [False, True])
def test_a_holder_that_may_no_longer_read_the_path_loses_the_lock(client: Client, is_watched: bool) -> None:
    client.create("/l")
    lock = client.lock("/l")
    if is_watched:
        client.set_acl("/l", [Acl("world", "anyone", Permission.READ | Permission.ADMIN)])
        assert not lock.wait_lost(0.5)
    client.set_acl("/l", [Acl("world", "anyone", Permission.ADMIN)])
    assert lock.wait_lost(10)
    lock.close()
    client.set_acl("/l", [Acl("world", "anyone", Permission.ALL)])


@pytest.mark.parametrize("is_watched", [False, True])
def test_a_lock_node_that_is_replaced_before_its_watch_is_set_is_lost(
    client: Client, is_watched: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    # A lock sets its watch at the next tick.
    client.multi([op.create("/l"), op.create("/m")])
    monkeypatch.setattr(client._connection.owner, "on_tick", lambda: None)
    lock, rewritten = client.lock("/l"), client.lock("/m")
    client.multi([op.delete(lock.znode), op.create(lock.znode), op.set(rewritten.znode, "new")])
    if is_watched:
        assert lock.wait_lost(10)
    with pytest.raises(grovekeeper.LockLostError, match="deleted"):
        lock.release()
    rewritten.release()
    assert (client.exists(lock.znode) is not None, client.exists(rewritten.znode)) == (True, None)


def test_the_blocking_lead_rejects_async_functions(client: Client) -> None:
    async def work(leadership: grovekeeper.Lock) -> None:
        pass

    with client.campaign("/e"), pytest.raises(TypeError, match="async"):
        _ = client.lead("/e", work, timeout=0)
    with pytest.raises(TypeError, match="async"):
        _ = client.lead("/e", lambda leadership: work(leadership))
    assert client.leader("/e") is None


def test_a_lost_lock_passes_on_without_a_release(client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    lock = client.lock("/l")
    with monkeypatch.context() as patch:
        patch.setattr("grovekeeper._core.owned_node.now", lambda: float("inf"))
        assert not lock.held
    assert client.lock("/l", timeout=10).token > lock.token
    assert not lock.held


def test_a_grant_follows_the_previous_holders_writes(client: Client, grove_replica: Replica) -> None:
    client.multi([op.create("/d"), *(op.create(f"/d/{n}") for n in range(500))])
    with connect(grove_replica.endpoints) as other, other.cache("/d") as cache, ThreadPoolExecutor() as pool:

        def read_as_holder() -> set[str]:
            with other.lock("/l"):
                return {node.text for node in cache.children()}

        for turn in range(3):
            with client.lock("/l"):
                seen = pool.submit(read_as_holder)
                eventually(lambda: len(client.children("/l")) == 2)
                client.pipeline.multi([op.set(f"/d/{n}", str(turn) * 1000) for n in range(500)])
            assert seen.result() == {str(turn) * 1000}


def test_idle_locks_send_no_requests_and_need_no_threads(client: Client) -> None:
    client.lock("/first")
    threads, session = threading.active_count(), client._connection.main.core
    locks = [client.lock(f"/l{n}") for n in range(30)]
    eventually(lambda: sum(each.is_started for each in session.watches._all()) == 62 and not session.is_busy)
    assert session._writer is not None
    requests = session._writer._last_id
    time.sleep(1.2)
    assert (session._writer._last_id, all(lock.held for lock in locks)) == (requests, True)
    assert threading.active_count() <= threads + 2


def test_a_waiter_needs_no_thread_and_sends_its_data_once(client: Client, proxy: Proxy) -> None:
    async def main() -> None:
        async with aio.connect(proxy.endpoint) as remote:
            await remote.register("/s")
            threads = threading.active_count()
            waiters = [asyncio.create_task(remote.read_lock("/l", data="waiter")) for _ in range(30)]
            while sum(getattr(each, "is_blocked", False) for each in list(remote._connection.resources)) < 30:
                await asyncio.sleep(0.01)
            assert threading.active_count() <= threads + 2
            # The calls are repeated on a new connection.
            proxy.down_after = b"waiter"
            proxy.drop_responses()
            holder.release()
            assert {client.get(lock.znode).text for lock in await asyncio.gather(*waiters)} == {"waiter"}

    holder = client.lock("/l")
    asyncio.run(asyncio.wait_for(main(), 30))


def test_the_leader_is_the_oldest_candidate_after_the_sequence_has_wrapped(client: Client) -> None:
    for name in ("instance-2147483645", "x-lock--2147483648", "x__rlock__2147483647", "config"):
        client.create(f"/e/{name}", name, parents=True)
    leader = client.leader("/e")
    assert leader is not None
    assert leader.text == "x__rlock__2147483647"


def test_waiters_for_permits_never_exceed_them(client: Client, grove_replica: Replica) -> None:
    holders: list[int] = [0]

    async def hold(other: aio.Client) -> None:
        async with other.semaphore("/s", 12):
            holders.append(holders[-1] + 1)
            while len(holders) <= 12:
                await asyncio.sleep(0.01)
            holders.append(holders[-1] - 1)

    async def main() -> None:
        async with aio.connect(grove_replica.endpoints) as other:
            await asyncio.wait_for(asyncio.gather(*(hold(other) for _ in range(60))), 30)

    asyncio.run(main())
    assert (max(holders), len(holders)) == (12, 121)


def test_the_timeout_does_not_count_the_wait_for_earlier_pipelined_writes() -> None:
    with start_replica(settings={"identity-requests-max-per-second": "100"}) as own, connect(own.endpoints) as client:
        for _ in range(500):
            client.pipeline.put("/busy", "")
        with client.lock("/free", timeout=0) as lock:
            assert lock.held


def test_writes_fail_until_a_lost_lock_is_released(client: Client) -> None:
    client.create("/n")
    lock, registration = client.lock("/l"), client.register("/s")
    client.delete(lock.znode)
    assert lock.wait_lost(10)
    # A newer lock does not make up for the lost one, and the recipes' own writes are unaffected.
    client.lock("/l")
    registration.update("new")
    for write in (
        lambda: client.set("/n", ""),
        client.pipeline.set("/n", "").result,
        client.barrier("/b").create,
        lambda: client.history.restore("/n", lock.token),
    ):
        with pytest.raises(grovekeeper.LockExpiredError, match="release that lock"):
            write()
    lock.close()
    assert client.set("/n", "").stat.version == 1


@pytest.mark.parametrize("is_released", [False, True])
def test_a_stalled_write_does_not_outlast_its_lock(client: Client, proxy: Proxy, is_released: bool) -> None:
    with connect(proxy.endpoint, session_timeout=3) as remote:
        held = remote.lock("/l")
        remote.register("/s")
        if is_released:
            held.release()
        proxy.down = True
        write = remote.pipeline.put("/n", "stalled")
        eventually(lambda: not client.exists("/s") or not client.children("/s"))
        client.put("/n", "next")
        proxy.down = False
        with contextlib.nullcontext() if is_released else pytest.raises(grovekeeper.LockExpiredError):
            write.result()
    assert client.get("/n", linearizable=True).text == ("stalled" if is_released else "next")


def test_a_close_resigns_only_after_the_leaders_function_has_ended(client: Client, grove_replica: Replica) -> None:
    remote = connect(grove_replica.endpoints, session_timeout=3)

    def work(leadership: grovekeeper.Lock) -> None:
        remote.close()
        assert not leadership.held
        with pytest.raises(grovekeeper.WaitTimeoutError):
            client.campaign("/e", timeout=4)
        ended.append(True)

    ended: list[bool] = []
    with pytest.raises(grovekeeper.ClosedError):
        remote.lead("/e", work)
    assert (ended, client.leader("/e")) == ([True], None)


def test_a_close_resigns_only_after_the_cancelled_task_has_ended(client: Client, grove_replica: Replica) -> None:
    leaders: list[grovekeeper.Holder | None] = []

    async def main() -> None:
        async def work(_: aio.Lock) -> None:
            try:
                is_leading.set()
                await asyncio.Event().wait()
            finally:
                await asyncio.sleep(2)
                leaders.append(client.leader("/e"))

        is_leading = asyncio.Event()
        async with aio.connect(grove_replica.endpoints) as remote:
            leading = asyncio.create_task(remote.lead("/e", work, "old"))
            await is_leading.wait()
        with pytest.raises(grovekeeper.ClosedError):
            await leading

    asyncio.run(main())
    assert ([each and each.text for each in leaders], client.leader("/e")) == (["old"], None)


def test_a_lost_leadership_passes_on_only_after_the_function(client: Client, grove_replica: Replica) -> None:
    terms: list[int] = []

    def work(leadership: grovekeeper.Lock) -> None:
        terms.append(leadership.token)
        if len(terms) == 1:
            client.set_acl("/e", [Acl("world", "anyone", Permission.ADMIN)])
            assert leadership.wait_lost(10)
            client.set_acl("/e", [Acl("world", "anyone", Permission.ALL)])
            with pytest.raises(grovekeeper.WaitTimeoutError):
                client.campaign("/e", timeout=2.5)
            remote.put("/late", "")

    with connect(grove_replica.endpoints, session_timeout=3) as remote:
        remote.lead("/e", work)
    assert (len(terms), client.exists("/late")) == (2, None)
