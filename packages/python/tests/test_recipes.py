import asyncio
import copy
from concurrent.futures import ThreadPoolExecutor
from itertools import islice, takewhile

import pytest

import grovekeeper
from grovekeeper import Acl, Client, LockLostError, Permission, aio, connect, op
from grovekeeper.testing import Replica

from waiting import eventually


def test_a_timeout_leaves_the_queue(client: Client) -> None:
    with client.lock("/l", timeout=0):
        with pytest.raises(grovekeeper.WaitTimeoutError, match="another caller"):
            client.lock("/l", timeout=0)
        assert len(client.children("/l")) == 1


def test_readers_and_permits_are_shared(client: Client) -> None:
    with client.read_lock("/rw"), client.read_lock("/rw"), pytest.raises(grovekeeper.WaitTimeoutError):
        client.write_lock("/rw", timeout=0)
    with client.semaphore("/s", 2), client.semaphore("/s", 2), pytest.raises(grovekeeper.WaitTimeoutError):
        client.semaphore("/s", 2, timeout=0)


def test_a_deletion_just_before_the_end_of_the_block_is_reported(client: Client) -> None:
    with pytest.raises(LockLostError, match="deleted"), client.lock("/l") as lock:
        client.delete(lock.znode)


def test_a_released_lock_is_not_lost(client: Client) -> None:
    with client.lock("/l") as lock:
        lock.release()
    assert not lock.held
    with pytest.raises(LockLostError, match="released"):
        lock.check()


def test_close_ends_every_wait_and_releases_everything(client: Client, grove_replica: Replica) -> None:
    with ThreadPoolExecutor() as pool, connect(grove_replica.endpoints) as other:
        lock, watch, cache = other.lock("/l"), other.watch("/w"), other.cache("/w")
        other.register("/s")
        other.create("/e", ephemeral=other.session())
        waiter, events, values = pool.submit(other.lock, "/l"), pool.submit(list, watch), pool.submit(list, cache)
        eventually(lambda: len(client.children("/l")) == 2)
        other.close()
        assert (events.result(5), values.result(5), lock.held) == ([], [{}], False)
        assert isinstance(waiter.exception(5), grovekeeper.ClosedError)
        with pytest.raises(grovekeeper.ClosedError):
            other.get("/")
    assert (client.children("/l"), client.children("/s"), client.exists("/e")) == ([], [], None)


def test_discovery_follows_updates_and_a_new_registration(client: Client) -> None:
    with client.register("/s", "a") as registration, client.discover("/s") as service:
        registration.update("b")
        [first] = service.wait_for(lambda found: [instance.text for instance in found] == ["b"], 10)
        client.delete(first.znode)
        [second] = service.wait_for(lambda found: found and found[0].token > first.token, 10)
        assert second.text == "b"


def test_readers_share_a_read_only_list_of_instances(client: Client) -> None:
    client.create("/s/a", "a", parents=True)
    with client.discover("/s") as service:
        shared = service.instances
        assert service.instances is shared
        with pytest.raises(TypeError, match="read-only"):
            shared.clear()
        copy.copy(shared).clear()
        client.create("/s/b", "b")
        assert [[instance.text for instance in found] for found in (shared, service.instances)] == [["a"], ["a", "b"]]


def test_a_cache_follows_lost_and_restored_access(client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("grovekeeper._core.resource.RETRY_INTERVAL", 0.1)
    hidden, public = [Acl("world", "anyone", Permission.ADMIN)], [Acl("world", "anyone", Permission.ALL)]
    client.create("/c/a", "1", parents=True)
    with client.cache("/c") as cache:
        client.set_acl("/c/a", hidden)
        assert "/c/a" in cache.wait_for(lambda _: cache.error, 10)
        client.set_acl("/c/a", public)
        cache.wait_for(lambda _: cache.error is None, 10)
        client.set_acl("/c", hidden)
        assert "/c/a" in cache.wait_for(lambda _: isinstance(cache.error, grovekeeper.NoAuthError), 10)
        client.set_acl("/c", public)
        eventually(lambda: cache.error is None)
        assert [node.text for node in cache.children()] == ["1"]


def test_a_cache_applies_a_multi_that_spans_frames_in_one_step(client: Client, grove_replica: Replica) -> None:
    paths = [f"/c/{number}" for number in range(8)]
    client.multi([op.create(path) for path in ["/c", *paths]])
    with grovekeeper.connect(grove_replica.endpoints) as other, other.cache("/c") as cache:
        revision = cache._resource.revision
        client.multi([op.set(path, bytes(100_000)) for path in paths])
        nodes = cache.wait_for(lambda nodes: nodes[paths[0]].data, 10)
        assert ({len(nodes[path].data) for path in paths}, cache._resource.revision) == ({100_000}, revision + 1)


def test_cache_changes_are_ordered_and_a_backlog_is_merged(client: Client) -> None:
    with client.cache("/c") as cache:
        changes = cache.changes()
        client.multi([op.create("/c", "1"), op.set("/c", "2"), op.delete("/c")])
        assert [change.node and change.node.text for change in islice(changes, 3)] == ["1", "2", None]
        client.multi([op.create("/c"), *(op.set("/c", str(n)) for n in range(1000)), op.create("/c/end")])
        backlog = list(takewhile(lambda change: change.path == "/c", changes))
        assert len(backlog) < 1000
        assert (backlog[0].previous, backlog[-1].node) == (None, cache.get("/c"))


def test_a_loss_cancels_the_async_block(client: Client, grove_replica: Replica) -> None:
    async def hold() -> None:
        async with aio.connect(grove_replica.endpoints, session_timeout=4) as other, other.lock("/l") as lock:
            await other.delete(lock.znode)
            await asyncio.sleep(30)

    async def main() -> None:
        with pytest.raises(LockLostError):
            await hold()
        await asyncio.sleep(0.01)  # No cancellation is left pending.

    asyncio.run(main())


@pytest.mark.parametrize("contended", [False, True])
def test_cancellation_at_any_moment_leaves_no_lock_node(
    client: Client, grove_replica: Replica, contended: bool
) -> None:
    client.create("/l")
    holders = [client.lock("/l").znode.rpartition("/")[2]] if contended else []

    async def hold(other: aio.Client) -> None:
        async with other.lock("/l"):
            await asyncio.sleep(30)

    async def main() -> None:
        async with aio.connect(grove_replica.endpoints) as other:
            for delay in (0, 0.0005, 0.002, 0.005, 0.02, 0.2):
                task = asyncio.create_task(hold(other))
                await asyncio.sleep(delay)
                task.cancel()
                with pytest.raises(asyncio.CancelledError):
                    await task
                assert await other.children("/l") == holders

    asyncio.run(main())


def test_cancelled_waits_lose_no_event(client: Client, grove_replica: Replica) -> None:
    async def main() -> None:
        async with aio.connect(grove_replica.endpoints) as other, other.watch("/a") as watch:
            writes = asyncio.gather(*(other.put("/a", "") for _ in range(50)))
            seen: list[int] = []
            while len(seen) < 50:
                step = asyncio.create_task(watch.next())
                await asyncio.sleep(0.001)
                if not step.cancel():
                    seen.append(step.result().zxid)
            assert seen == sorted(write.zxid for write in await writes)

    asyncio.run(asyncio.wait_for(main(), 20))


def test_a_waiting_reader_of_a_watch_starts_no_task(client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    with client.watch("/a") as watch, ThreadPoolExecutor() as pool, monkeypatch.context() as patch:
        patch.setattr(watch._scope, "submit", lambda _: pytest.fail("the reader has started a task"))
        with pytest.raises(grovekeeper.WaitTimeoutError):
            watch.next(0.01)
        assert not watch._resource._consumers
        event = pool.submit(watch.next, 20)
        eventually(lambda: bool(watch._resource._consumers))
        assert client.put("/a", "").stat.mzxid == event.result().zxid


def test_a_cache_shows_an_own_ephemeral_znode_at_once(client: Client) -> None:
    client.create("/c")
    with client.cache("/c") as cache, client.session() as session:
        for _ in range(200):
            assert cache.get(client.create("/c/e-", ephemeral=session, sequential=True).path) is not None
