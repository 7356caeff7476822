"""A cluster at its memory limit admits the small znodes of the recipes. Its refusal of large ones is reported."""

import contextlib
import itertools
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from grovekeeper import Client, OperationTimeoutError, ThrottledError, WaitTimeoutError, connect
from grovekeeper.testing import start_replica

from waiting import eventually


@pytest.fixture(scope="module")
def endpoints() -> Iterator[list[str]]:
    with start_replica(settings={"memory-max-bytes": 40_000_000}) as replica:
        with connect(replica.endpoints) as client:
            client.queue("/q").put("item")
            for size in (500_000, 10_000, 0):
                with contextlib.suppress(ThrottledError):
                    for index in itertools.count():
                        client.create(f"/{size}-{index}", bytes(size), timeout=2)
        yield replica.endpoints


LARGE = bytes(10_000)
CALLS: dict[str, Callable[[Client], object]] = {
    "lock": lambda client: client.lock("/l", data=LARGE, timeout=1),
    "lock without waiting": lambda client: client.lock("/l", data=LARGE, timeout=0),
    "register": lambda client: client.register("/s", LARGE, timeout=1),
}


def test_a_worker_can_register_lock_and_drain_a_queue(endpoints: list[str]) -> None:
    with connect(endpoints) as client, client.register("/s", "worker", timeout=10), client.lock("/l", timeout=10):
        client.queue("/q").take(timeout=10).complete()
        assert client.queue("/q").size() == 0


@pytest.mark.parametrize("name", CALLS)
def test_a_timeout_names_the_refusal(name: str, endpoints: list[str]) -> None:
    with connect(endpoints) as client, pytest.raises((WaitTimeoutError, OperationTimeoutError), match="memory"):
        CALLS[name](client)


def test_a_waiter_logs_the_refusal_once_and_outlasts_it(endpoints: list[str], caplog: pytest.LogCaptureFixture) -> None:
    with ThreadPoolExecutor() as pool, connect(endpoints) as client:
        waiting = pool.submit(client.lock, "/l", data=LARGE)
        eventually(lambda: "memory" in caplog.text)
        for index in range(20):
            client.delete(f"/500000-{index}")
        assert waiting.result(10).held
    assert sum("memory" in message for message in caplog.messages) == 1
