"""What happens to pipelined requests at a close and at a failover."""

import asyncio
import signal
import time
import weakref
from collections.abc import Callable

import pytest

from grovekeeper import Client, OutcomeUnknownError, aio, connect, op
from grovekeeper.testing import Replica

from proxy import Proxy
from waiting import eventually


def test_a_normal_close_waits_for_pipelined_writes(client: Client, grove_replica: Replica) -> None:
    async def write() -> None:
        async with aio.connect(grove_replica.endpoints) as other:
            for _ in range(2500):
                other.pipeline.set("/n", "")

    client.create("/n")
    with connect(grove_replica.endpoints) as other:
        for _ in range(2500):
            other.pipeline.set("/n", "")
    asyncio.run(write())
    assert client.get("/n", linearizable=True).stat.version == 5000


def test_closing_a_session_waits_for_its_pipelined_writes(client: Client) -> None:
    client.create("/n")
    with client.session() as session:
        for _ in range(500):
            client.pipeline.multi([op.create("/e", ephemeral=session, sequential=True), op.set("/n", "")])
    assert client.get("/n").stat.version == 500


def test_a_close_counts_the_writes_that_it_could_not_complete(proxy: Proxy) -> None:
    remote = connect(proxy.endpoint, timeout=1)
    proxy.down = True
    writes = [remote.pipeline.set("/", "") for _ in range(2100)]
    with pytest.raises(OutcomeUnknownError, match="2000 have an unknown outcome, and 100 were never sent"):
        remote.close()
    remote.close()
    with pytest.raises(OutcomeUnknownError):
        writes[0].result()


def test_a_close_reports_earlier_failures_unless_they_were_received(proxy: Proxy) -> None:
    remote = connect(proxy.endpoint)
    proxy.down = True
    remote.pipeline.set("/", "", timeout=0.1)
    with pytest.raises(OutcomeUnknownError):
        remote.pipeline.set("/", "", timeout=0.2).result()
    with pytest.raises(OutcomeUnknownError):
        remote.set("/", "", timeout=0.1)
    proxy.down = False
    with pytest.raises(OutcomeUnknownError, match="1 pipelined writes"):
        remote.close()


def test_a_close_counts_the_writes_of_tasks_unless_they_were_cancelled(proxy: Proxy) -> None:
    async def main() -> None:
        async with aio.connect(proxy.endpoint, timeout=3) as remote:
            proxy.down = True
            tasks = [asyncio.create_task(remote.set("/", "")) for _ in range(3)]
            await asyncio.sleep(0)
            tasks[0].cancel()
            await asyncio.sleep(0)

    with pytest.raises(OutcomeUnknownError, match="2 pipelined writes"):
        asyncio.run(main())


def test_closing_a_session_reports_its_incomplete_writes(proxy: Proxy) -> None:
    with connect(proxy.endpoint, timeout=3) as remote:
        session = remote.session()
        proxy.down = True
        remote.pipeline.create("/e", ephemeral=session)
        with pytest.raises(OutcomeUnknownError, match="1 pipelined writes"):
            session.close()


def close_by_exit(client: Client) -> None:
    with pytest.raises(OutcomeUnknownError), client:
        raise SystemExit


def close_in_finally(client: Client) -> None:
    with pytest.raises(KeyboardInterrupt):  # noqa: PT012
        try:
            raise KeyboardInterrupt
        finally:
            client.close()


def close_by_signal(client: Client) -> None:
    previous = signal.signal(signal.SIGTERM, lambda *_: client.close())
    with pytest.raises(OutcomeUnknownError):
        signal.raise_signal(signal.SIGTERM)
    signal.signal(signal.SIGTERM, previous)


def close_by_finalizer(client: Client) -> None:
    def close() -> None:
        with pytest.raises(OutcomeUnknownError):
            client.close()

    weakref.finalize(lambda: None, close)


@pytest.mark.parametrize("close", [close_by_exit, close_in_finally, close_by_signal, close_by_finalizer])
def test_an_interrupting_close_is_prompt_and_reports(
    close: Callable[[Client], None], proxy: Proxy, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("grovekeeper._core.drain._BRIEF_WAIT", 0.1)
    monkeypatch.setattr("grovekeeper._core.connection._CLOSE_TIMEOUT", 0.1)
    remote, started = connect(proxy.endpoint), time.monotonic()
    proxy.down = True
    remote.pipeline.set("/", "")
    close(remote)
    assert time.monotonic() - started < 15
    assert "1 pipelined writes did not complete" in caplog.text


def test_a_resent_read_never_shows_a_later_write(client: Client, proxy: Proxy) -> None:
    for path in ("/deleted", "/changed", "/kept"):
        client.create(path, "old")
    with connect(proxy.endpoint) as remote:
        proxy.drop_responses()
        calls = remote.pipeline
        calls.set("/kept", "earlier")
        deleted, changed, kept = calls.get("/deleted"), calls.get("/changed"), calls.get("/kept")
        absent = calls.exists("/change")
        writes = calls.delete("/deleted"), calls.set("/changed", "new")
        later = calls.get("/changed")
        eventually(lambda: client.get("/changed").text == "new")
        assert (deleted.result().text, changed.result().text) == ("old", "old")
        assert absent.result() is None
        assert (kept.result().text, writes[0].result(), later.result().text) == ("earlier", 1, "new")
