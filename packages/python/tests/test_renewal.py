"""When a session calls KeepAlive at every endpoint."""

import time
from collections.abc import Callable

import pytest

from grovekeeper import ConnectionLossError, connect
from grovekeeper._core.link import Link
from grovekeeper._proto import coordination_pb2 as pb
from grovekeeper._session.monitor import TICK_INTERVAL
from grovekeeper._session.queue import Queue
from grovekeeper._session.session import Session

from proxy import Proxy

ERROR = ConnectionLossError("reset")


def open_session(timeout: int, renewable: bool = False) -> Session:
    """Returns a session that the leader has confirmed at time 0."""
    session = Session(Queue(), timeout, [], renewable, lambda: None)
    session.connect(0, 0, 0)
    started = pb.SessionStarted(session_id=1, timeout_ms=timeout * 1000)
    session.receive(pb.SessionResponse(items=[pb.Item(started=started)]), 0)
    return session


@pytest.mark.parametrize(
    ("age", "is_renewing", "expected"),
    [(3.9, False, False), (4, False, True), (2, True, True), (1.9, True, False), (11.9, True, True), (12, True, False)],
)
def test_a_disconnected_holder_renews_while_its_confirmation_is_old(
    age: float, is_renewing: bool, expected: bool
) -> None:
    session = open_session(12)
    session.disconnect(ERROR, 0)
    assert session.needs_renewal_everywhere(is_renewing, age) == expected


def test_the_main_session_does_not_renew() -> None:
    assert not open_session(12, renewable=True).needs_renewal_everywhere(False, 5)


@pytest.mark.parametrize(
    "give_up", [lambda each: each.end(ERROR, 0), lambda each: each.fail(ERROR, 0), lambda each: each.retire(ERROR)]
)
def test_a_session_that_is_given_up_is_not_renewed(give_up: Callable[[Session], None]) -> None:
    session = open_session(12)
    give_up(session)
    assert not session.needs_renewal_everywhere(True, 5)


@pytest.mark.parametrize("timeout", [4, 10, 30])
def test_a_healthy_idle_holder_never_renews(timeout: int) -> None:
    session, now, confirmed = open_session(timeout), 0.0, 0.0
    while now < 3 * timeout:
        session.tick(now := now + 2 * TICK_INTERVAL)
        assert not session.needs_renewal_everywhere(False, now)
        if session.monitor.is_ping_due:
            # A pong confirms the previous ping.
            pong = pb.Pong(id=session.monitor.ping().id, confirmed_ms_ago=round((now - confirmed) * 1000))
            session.receive(pb.SessionResponse(items=[pb.Item(pong=pong)]), now)
            confirmed = now


def test_a_lock_is_kept_while_no_attach_succeeds(proxy: Proxy, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_: object) -> None:
        raise ConnectionLossError("the stream was refused")

    with connect(proxy.endpoint, session_timeout=4) as remote, remote.lock("/renewed") as lock:
        with monkeypatch.context() as patch:
            patch.setattr(Link, "exchange", refuse)
            proxy.drop_responses()
            time.sleep(5)
        assert lock.held
