"""States, elections, queues and barriers. The shared conformance suite tests them together with the other clients."""

import asyncio
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

import grovekeeper
from grovekeeper import Client, LockLostError, State, WaitTimeoutError, aio, connect
from grovekeeper.testing import Replica

from proxy import Proxy
from waiting import eventually


def test_a_listener_follows_an_expiry_although_it_fails(client: Client, proxy: Proxy) -> None:
    states: list[State] = []
    removed: list[State] = []

    def listener(state: State) -> None:
        states.append(state)
        raise RuntimeError

    with connect(proxy.endpoint, session_timeout=2) as remote:
        remote.add_state_listener(listener)
        remote.add_state_listener(removed.append)()
        lock = remote.lock("/l")
        assert (remote.state, states) == ("CONNECTED", [])
        proxy.down = True
        eventually(lambda: client.exists(lock.znode) is None)
        proxy.down = False
        eventually(lambda: states[-2:] == ["EXPIRED", "CONNECTED"])
    eventually(lambda: states[-1] == "CLOSED")
    assert ("SUSPENDED" in states, removed) == (True, [])


def test_lead_campaigns_again_after_a_loss(client: Client, grove_replica: Replica) -> None:
    tokens: list[int] = []

    async def work(leadership: aio.Lock) -> str:
        tokens.append(leadership.token)
        if len(tokens) == 1:
            client.delete(leadership.znode)
            await asyncio.sleep(30)
        return "done"

    async def main() -> str:
        async with aio.connect(grove_replica.endpoints) as other:
            return await other.lead("/e", work, "a")

    def lose_another_lock(_: grovekeeper.Lock) -> None:
        with client.lock("/l") as lock:
            client.delete(lock.znode)

    assert (asyncio.run(main()), len(set(tokens)), client.leader("/e")) == ("done", 2, None)
    with pytest.raises(LockLostError, match="/l"):
        client.lead("/e", lose_another_lock)


def test_an_observer_follows_the_leaders_of_a_new_election(client: Client) -> None:
    with client.observe("/new/e") as observer, ThreadPoolExecutor() as pool:
        with client.campaign("/new/e", "a"):
            observer.wait_for(lambda leader: leader and leader.text == "a", 10)
            successor = pool.submit(client.campaign, "/new/e", "b")
        with successor.result(10) as second:
            observer.wait_for(lambda leader: leader and (leader.text, leader.token) == ("b", second.token), 10)
        observer.wait_for(lambda leader: leader is None, 10)


def test_a_queue_orders_delays_and_retries_its_items(client: Client) -> None:
    queue, taken = client.queue("/q"), []
    started = time.monotonic()
    queue.put("delayed", delay=0.5)
    with queue.take(timeout=20) as item:
        assert (item.text, time.monotonic() - started >= 0.49) == ("delayed", True)
    for data, priority in [("a", 100), ("b", 100), ("failing", 1)]:
        queue.put(data, priority=priority)
    assert queue.size() == 3
    for _ in range(4):
        item = queue.take(timeout=0, retry_delay=60)
        taken.append((item.text, item.attempt))
        item.fail("broken") if item.text == "failing" else item.complete()
    assert taken == [("failing", 1), ("a", 1), ("failing", 2), ("b", 1)]
    with pytest.raises(WaitTimeoutError, match="none is available"):
        queue.take(timeout=0.1)
    assert (queue.size(), client.children("/q/taken"), len(client.children("/q/attempts"))) == (1, [], 1)


def test_an_item_stays_in_the_queue_if_its_claim_is_lost(client: Client) -> None:
    queue = client.queue("/q")
    queue.put("a")
    with pytest.raises(LockLostError), queue.take() as item:
        client.delete(item.znode)
    item = queue.take(timeout=10)
    assert (item.text, item.attempt) == ("a", 2)
    client.delete(item.znode)
    assert item.wait_lost(10)
    eventually(lambda: not client.children("/q/line"))


@pytest.mark.parametrize("is_cancelled", [False, True])
def test_a_claim_whose_response_is_lost_is_received_or_returned(
    client: Client, proxy: Proxy, is_cancelled: bool
) -> None:
    async def main() -> None:
        async with aio.connect(proxy.endpoint) as remote:
            taking = asyncio.create_task(remote.queue("/q").take())
            await asyncio.to_thread(eventually, lambda: client.exists("/q/line") and client.children("/q/line"))
            proxy.drop_responses()
            client.queue("/q").put("a")
            if is_cancelled:
                taking.cancel()
            async with await (remote.queue("/q").take(timeout=20) if is_cancelled else taking) as item:
                assert (item.text, item.attempt) == ("a", 1)

    asyncio.run(main())
    assert (client.queue("/q").size(), client.children("/q/line")) == (0, [])


def test_a_waiting_worker_continues_without_its_znode(client: Client) -> None:
    with ThreadPoolExecutor() as pool:
        taking = pool.submit(client.queue("/q").take)
        eventually(lambda: client.exists("/q/line") and client.children("/q/line"))
        client.delete("/q/line", subtree=True)
        client.queue("/q").put("a")
        assert taking.result(20).text == "a"


def test_a_completion_follows_the_pipelined_writes_under_a_chroot(client: Client, grove_replica: Replica) -> None:
    with connect(grove_replica.endpoints, chroot="/app") as rooted:
        rooted.queue("/q").put("a")
        with rooted.queue("/q").take() as item:
            assert item.znode == "/q/taken/entry-100-0000000000"
            writes = [rooted.pipeline.put("/n", bytes(10_000)) for _ in range(300)]
        entries = client.exists("/app/q/entries")
        assert entries is not None
        assert (entries.num_children, entries.pzxid > writes[-1].result().zxid) == (0, True)


def test_concurrent_workers_take_each_item_once(client: Client) -> None:
    def work(_: int) -> str:
        with client.queue("/q").take(timeout=30) as item:
            return item.text

    with ThreadPoolExecutor(5) as pool:
        results = pool.map(work, range(15))
        for number in range(15):
            client.queue("/q").put(str(number))
        assert sorted(map(int, results)) == list(range(15))


def test_a_barrier_blocks_until_it_is_removed(client: Client) -> None:
    barrier = client.barrier("/b/start")
    barrier.create()
    barrier.create()
    with pytest.raises(WaitTimeoutError):
        barrier.wait(0)
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(barrier.wait)
        barrier.remove()
        waiting.result(10)
    barrier.remove()


def test_a_double_barrier_starts_and_ends_together(client: Client) -> None:
    steps: list[str] = []

    def member(pause: float) -> None:
        time.sleep(pause)
        steps.append("arrived")
        with client.double_barrier("/d", 3, timeout=30):
            time.sleep(pause)
            steps.append("worked")
        steps.append("left")

    with pytest.raises(WaitTimeoutError, match="too few"):
        client.double_barrier("/d", 3, timeout=0)
    with ThreadPoolExecutor() as pool:
        list(pool.map(member, (0, 0, 0.2)))
    assert steps == ["arrived"] * 3 + ["worked"] * 3 + ["left"] * 3
