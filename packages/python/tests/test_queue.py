"""The endings of an item, and `Queue.work`, as far as they are specific to Python. See also the conformance suite."""

import asyncio
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from typing import Any

import pytest

from grovekeeper import (
    BadArgumentsError,
    Client,
    LockExpiredError,
    LockLostError,
    NodeExistsError,
    Queue,
    QueueItem,
    WaitTimeoutError,
    aio,
    connect,
    op,
)
from grovekeeper.testing import Replica

from proxy import Proxy
from waiting import eventually


@pytest.fixture
def queue(client: Client) -> Queue:
    client.queue("/q").put("a")
    return client.queue("/q")


def next_attempt(queue: Queue) -> int:
    with queue.take(timeout=10) as item:
        return item.attempt


@pytest.mark.parametrize(
    ("error", "attempt"),
    [(KeyboardInterrupt(), 1), (SystemExit(), 1), (ValueError(), 2), (ValueError("\udc80é" * 100_000), 2)],
    ids=["KeyboardInterrupt", "SystemExit", "no message", "a long message that is not UTF-8"],
)
def test_an_exception_fails_the_item_or_hands_it_back(queue: Queue, error: BaseException, attempt: int) -> None:
    with pytest.raises(type(error)), queue.take():
        raise error
    assert next_attempt(queue) == attempt


@pytest.mark.parametrize(("end", "attempt"), [(QueueItem.hand_back, 1), (lambda item: item.fail("broken"), 2)])
def test_only_the_first_ending_counts(
    client: Client, queue: Queue, end: Callable[[QueueItem], None], attempt: int
) -> None:
    with queue.take() as item:
        end(item)
        item.fail("again")
        with pytest.raises(LockLostError, match="already released"):
            item.complete(op.create("/result"))
    assert (next_attempt(queue), client.exists("/result")) == (attempt, None)


def test_a_failed_operation_is_reported_as_by_multi(client: Client, queue: Queue) -> None:
    client.create("/old")
    with pytest.raises(NodeExistsError) as raised:
        queue.take().complete(op.create("/new"), op.create("/old"))
    assert (raised.value.part, raised.value.path, client.exists("/new"), next_attempt(queue)) == (1, "/old", None, 2)


def test_a_completion_refuses_ephemeral_znodes_and_writes_under_a_lost_lock(client: Client, queue: Queue) -> None:
    with queue.take() as item, client.session() as session:
        with pytest.raises(ValueError, match="ephemeral"):
            item.complete(op.create("/result", ephemeral=session))
        client.delete((lock := client.lock("/l")).znode)
        assert lock.wait_lost(10)
        with pytest.raises(LockExpiredError):
            item.complete(op.create("/result"))
        lock.close()
    assert (queue.size(), client.exists("/result")) == (0, None)


@pytest.mark.parametrize(("is_cancelled", "attempt"), [(True, 1), (False, 2)])
def test_the_cancellation_of_the_task_decides_and_not_the_type_of_the_error(
    queue: Queue, grove_replica: Replica, is_cancelled: bool, attempt: int
) -> None:
    async def main() -> None:
        async with aio.connect(grove_replica.endpoints) as client, client.queue("/q").take():
            if not is_cancelled:
                raise asyncio.CancelledError
            task = asyncio.current_task()
            assert task is not None
            task.cancel()
            try:
                await asyncio.sleep(10)
            finally:
                raise OSError("the cleanup has failed")

    with pytest.raises(OSError if is_cancelled else asyncio.CancelledError):
        asyncio.run(main())
    assert next_attempt(queue) == attempt


def test_a_close_lets_a_running_completion_finish(queue: Queue, proxy: Proxy) -> None:
    async def main() -> None:
        async with aio.connect(proxy.endpoint) as client:
            item = await client.queue("/q").take()
            proxy.stall(0.3)
            client.pipeline.put("/earlier", "")
            completing = asyncio.create_task(item.complete())
            await asyncio.sleep(0)
        await completing

    asyncio.run(main())
    assert queue.size() == 0


def test_a_close_hands_back_a_claim_whose_response_has_not_arrived(client: Client, proxy: Proxy) -> None:
    async def main() -> None:
        async with aio.connect(proxy.endpoint) as remote:
            working = asyncio.create_task(remote.queue("/q").work(lambda item: item.wait_lost()))
            await asyncio.to_thread(eventually, lambda: client.exists("/q/line") and client.children("/q/line"))
            proxy.stall(0.5)
            client.queue("/q").put("a")
            eventually(lambda: client.exists("/q/taken") and client.children("/q/taken"))
        await working

    asyncio.run(main())
    assert next_attempt(client.queue("/q")) == 1


@pytest.mark.parametrize(
    ("options", "error"),
    [
        ({"concurrency": 0}, ValueError),
        ({"max_attempts": 0}, ValueError),
        ({"max_attempts": "3"}, TypeError),
        ({"processing_timeout": 0}, ValueError),
        ({"processing_timeout": 1e7}, ValueError),
        ({"stop_timeout": -1}, ValueError),
        ({"handler": asyncio.sleep}, TypeError),
        ({"handler": None}, TypeError),
        ({"on_error": asyncio.sleep}, TypeError),
    ],
)
def test_work_rejects_invalid_arguments(queue: Queue, options: dict[str, Any], error: type[Exception]) -> None:
    options = {"handler": print} | options
    with pytest.raises(error):
        queue.work(**options)
    assert next_attempt(queue) == 1


def test_work_ends_if_the_cluster_rejects_the_path(client: Client) -> None:
    with pytest.raises(BadArgumentsError):
        client.queue("/q//").work(print, concurrency=2)


@pytest.mark.parametrize(("on_error", "logged"), [(None, "poison"), (lambda _: 1 / 0, "ZeroDivisionError")])
def test_work_logs_an_error_and_continues_until_it_is_stopped(
    queue: Queue, caplog: pytest.LogCaptureFixture, on_error: Callable[[Exception], object] | None, logged: str
) -> None:
    stop, attempts = threading.Event(), []

    def handle(item: QueueItem) -> None:
        attempts.append(item.attempt)
        if item.attempt == 1:
            raise ValueError("poison")
        stop.set()
        queue.put("after the stop")

    queue.work(handle, stop=stop, on_error=on_error)
    assert (attempts, len(caplog.records), logged in caplog.text, next_attempt(queue)) == ([1, 2], 1, True, 1)


def test_a_handler_that_exits_fails_its_attempt_and_stops_the_worker(queue: Queue) -> None:
    with pytest.raises(SystemExit, match="7"):
        queue.work(lambda _: sys.exit(7), concurrency=2)
    assert next_attempt(queue) == 2


def test_a_handler_can_close_the_client(queue: Queue, grove_replica: Replica) -> None:
    with connect(grove_replica.endpoints) as worker:
        worker.queue("/q").work(lambda _: worker.close())
    assert next_attempt(queue) == 1


def test_a_handler_that_blocks_the_event_loop_costs_other_items_no_attempt(
    queue: Queue, grove_replica: Replica
) -> None:
    queue.put("b")
    errors: list[Exception] = []

    async def main() -> None:
        stop = asyncio.Event()

        async def handle(item: aio.QueueItem) -> None:
            if item.text == "a":
                time.sleep(3)
            else:
                stop.set()

        async with aio.connect(grove_replica.endpoints) as client, asyncio.timeout(20):
            await client.queue("/q").work(
                handle, stop=stop, on_error=errors.append, max_attempts=1, processing_timeout=1
            )

    asyncio.run(main())
    assert ["the processing timeout has passed" in str(error) for error in errors] == [True]
    with pytest.raises(WaitTimeoutError):
        queue.take(timeout=0)


WORKERS = {
    "blocking": """
def handle(item):
    os.write(1, b"started\\n")
    time.sleep(1 if item.text == "a" else 600)

with grovekeeper.connect(sys.argv[1]) as client:
    client.queue("/q").work(handle, concurrency=2, stop_timeout=3)
""",
    "asyncio": """
async def handle(item):
    os.write(1, b"started\\n")
    await asyncio.sleep(1 if item.text == "a" else 600)

async def main():
    async with grovekeeper.aio.connect(sys.argv[1]) as client:
        await client.queue("/q").work(handle, concurrency=2, stop_timeout=3)

asyncio.run(main())
""",
}


@pytest.mark.parametrize("api", WORKERS)
def test_ctrl_c_lets_a_handler_finish_and_hands_a_hung_item_back(
    queue: Queue, grove_replica: Replica, api: str
) -> None:
    queue.put("hung")
    prelude = "import asyncio, os, signal, sys, time, grovekeeper\n"
    prelude += "signal.signal(signal.SIGINT, signal.default_int_handler)\n"
    command = [sys.executable, "-c", prelude + WORKERS[api], grove_replica.endpoints[0]]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as worker:
        try:
            assert worker.stdout is not None
            assert [worker.stdout.readline(), worker.stdout.readline()] == ["started\n"] * 2
            worker.send_signal(signal.SIGINT)
            assert worker.communicate(timeout=20)[1].endswith("KeyboardInterrupt\n")
        finally:
            worker.kill()
    with queue.take(timeout=0) as item:
        assert (item.text, item.attempt, queue.size()) == ("hung", 1, 1)
