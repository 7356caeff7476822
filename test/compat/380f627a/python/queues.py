"""A program written for the Python client of 0.6.0. Never edit it: it must keep running unchanged.

Usage: queues.py ENDPOINT. The replica must be empty.
"""

import asyncio
import sys
import threading
from contextlib import contextmanager

import grovekeeper

SOON = 20


def equal(actual, expected):
    assert actual == expected, f"expected {expected!r}, received {actual!r}"


@contextmanager
def raises(error_class):
    try:
        yield
    except error_class:
        return
    raise AssertionError(f"expected {error_class.__name__}")


def chroot_and_states(client):
    closed = threading.Event()
    with grovekeeper.connect(sys.argv[1], chroot="/tenant") as tenant:
        equal(tenant.create("/config", "one", parents=True).path, "/config")
        equal(tenant.state, "CONNECTED")
        remove = tenant.add_state_listener(lambda state: state == "CLOSED" and closed.set())
    assert closed.wait(SOON)
    remove()
    equal(tenant.state, "CLOSED")
    with grovekeeper.connect(f"{sys.argv[1]}/tenant") as by_suffix:
        equal((by_suffix.get("/config").text, client.get("/tenant/config").text), ("one", "one"))
    assert issubclass(grovekeeper.ReadOvertakenError, grovekeeper.ConnectionLossError)


def queues(client):
    queue = client.queue("/queue")
    queue.put("not due", delay=3600)
    queue.put("second")
    queue.put('{"job": 1}', priority=1)
    equal((queue.path, queue.size()), ("/queue", 3))
    with queue.take(timeout=SOON) as item:
        equal((item.json(), item.attempt), ({"job": 1}, 1))
    with raises(ZeroDivisionError), queue.take(timeout=SOON, retry_delay=0.001, max_retry_delay=1):
        raise ZeroDivisionError
    with queue.take(timeout=SOON) as item:
        equal((item.data, item.attempt), (b"second", 2))
    with raises(grovekeeper.WaitTimeoutError):
        queue.take(timeout=0)
    equal(queue.size(), 1)


def barriers(client):
    barrier = client.barrier("/barrier")
    barrier.create()
    with raises(grovekeeper.WaitTimeoutError):
        barrier.wait(0)
    barrier.remove()
    barrier.wait(SOON)
    with client.double_barrier("/alone", 1, timeout=SOON) as membership:
        assert isinstance(membership, grovekeeper.Membership)
        membership.check()


def kazoo_naming(client):
    for acquire in (client.lock, client.read_lock, client.write_lock, client.campaign):
        with acquire("/lock", naming="kazoo", timeout=SOON) as lock:
            assert "lock__" in lock.znode, lock.znode
            with raises(grovekeeper.WaitTimeoutError):
                client.lock("/lock", naming="curator", timeout=0)
    leader = client.lead("/election", lambda _: client.leader("/election"), "host-a", naming="kazoo", timeout=SOON)
    equal(leader.text, "host-a")


async def with_asyncio(endpoint):
    async with grovekeeper.aio.connect(endpoint, chroot="/tenant", client_name="async worker") as client:
        queue = client.queue("/queue")
        await queue.put("item")
        async with queue.take(timeout=SOON) as item:
            equal(item.text, "item")
        await client.barrier("/barrier").wait(SOON)

        async def member(number):
            async with client.double_barrier("/rounds", 2, timeout=SOON):
                return number

        equal(await asyncio.gather(member(0), member(1)), [0, 1])

        async def work(leadership):
            return leadership.held

        equal(await client.lead("/election", work), True)


with grovekeeper.connect(sys.argv[1], client_name="report worker", session_timeout=SOON) as connected:
    for part in (chroot_and_states, queues, barriers, kazoo_naming):
        part(connected)
        print("ok", part.__name__)
asyncio.run(with_asyncio(sys.argv[1]))
print("ok asyncio")
