import time
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from unittest import mock

import pytest

import grovekeeper
from grovekeeper import Acl, Client, Permission, connect
from grovekeeper._core import held_locks, history
from grovekeeper.testing import Replica

from proxy import Proxy


def test_changes_are_listed_in_pages_and_past_states_can_be_read(client: Client) -> None:
    first = client.create("/past/a", "1", parents=True)
    client.put("/past/a", "2")
    client.delete("/past/a")
    page = client.history.changes("/past", recursive=True, since=first.zxid - 1, limit=2)
    assert [(c.type, c.before and c.before.text, c.after and c.after.text) for c in page.changes] == [
        ("deleted", "2", None),
        ("changed", "1", "2"),
    ]
    assert page.has_more
    next_page = client.history.changes("/past", recursive=True, since=first.zxid - 1, before=page.changes[-1].cursor)
    assert ([change.path for change in next_page.changes], next_page.has_more) == (["/past/a", "/past"], False)
    assert client.history.get("/past/a", first.zxid).stat == first.stat
    assert client.history.children("/past", first.zxid) == ["a"]
    assert list(client.history.get_subtree("/past", page.changes[0].time)) == ["/past"]
    assert [(d.path, d.after) for d in client.history.diff("/past", first.zxid)] == [("/past/a", None)]
    with pytest.raises(grovekeeper.NoNodeError):
        client.history.get("/past/a", first.zxid - 1)
    with pytest.raises(grovekeeper.CompactedError, match="every reachable replica was asked"):
        client.history.get("/past", datetime.now(UTC) - timedelta(days=30))
    with pytest.raises(TypeError, match="datetime"):
        client.history.get("/past", 1.5e9)  # type: ignore[arg-type]
    with pytest.raises(TypeError, match="before must"):
        client.history.changes("/past", before=5)  # type: ignore[arg-type]
    with pytest.raises(TypeError, match="limit must"):
        client.history.changes("/past", limit="5")  # type: ignore[arg-type]
    with pytest.raises(grovekeeper.NoNodeError, match="does not exist now"):
        client.history.restore("/mistyped", first.zxid)


def test_changes_are_filtered_by_writer(client: Client) -> None:
    client.create("/written")
    (change,) = client.history.changes("/written", writer="ip:127.0.0.1").changes
    assert change.path == "/written"
    assert client.history.changes("/written", writer="digest:nobody").changes == []


def test_an_unreadable_znode_cannot_be_decoded(client: Client) -> None:
    zxid = client.create("/hidden", "secret", acl=[Acl("world", "anyone", Permission.WRITE)]).zxid
    znodes = client.history.get_subtree("/", zxid)
    assert (znodes["/"].unreadable, znodes["/hidden"].unreadable) == (False, True)
    with pytest.raises(grovekeeper.NoAuthError):
        znodes["/hidden"].json()


def test_restore_brings_back_sequence_counters_and_reports_changed_znodes(client: Client) -> None:
    client.create("/undo/queue", parents=True)
    zxid = client.advance_sequence("/undo/queue", 41).zxid
    client.delete("/undo/queue")
    client.put("/undo", "changed")
    with pytest.raises(grovekeeper.IncompleteError, match="data differs"):
        client.history.restore("/undo", zxid)
    result = client.history.restore("/undo", zxid, allow_partial=True)
    assert [(step.path, step.action) for step in result.unrestored] == [("/undo", "keep_changed")]
    assert client.create("/undo/queue/n-", sequential=True).path == "/undo/queue/n-0000000041"
    assert client.history.restore("/undo", zxid, overwrite=True, delete_newer=True).unrestored == []
    assert (client.get("/undo").text, client.children("/undo/queue")) == ("", [])


def test_a_restore_does_not_outlast_the_session_of_its_locks(client: Client) -> None:
    zxid = client.put("/guarded", "1").zxid
    client.put("/guarded", "2")
    with (
        mock.patch.object(held_locks.HeldLocks, "session_of", return_value=zxid),
        pytest.raises(grovekeeper.GroveError, match="lock expired"),
    ):
        client.history.restore("/guarded", zxid, overwrite=True)
    assert client.get("/guarded").text == "2"


def test_calls_fail_over_and_honour_their_timeout(client: Client, grove_replica: Replica, proxy: Proxy) -> None:
    zxid = client.put("/failover", "1").zxid
    with connect([proxy.endpoint, *grove_replica.endpoints]) as both, connect(proxy.endpoint, timeout=0.3) as one:
        proxy.down = True
        assert both.history.get("/failover", zxid).text == "1"
        with pytest.raises((grovekeeper.OperationTimeoutError, grovekeeper.ConnectionLossError)):
            one.history.get("/failover", zxid)
        # The proxy's count of connections would include those of the sessions, which reconnect in the background.
        with mock.patch.object(history, "_attempt", wraps=history._attempt) as attempt:
            assert both.history.get("/failover", zxid).text == "1"
        assert [call.args[1].endpoint for call in attempt.call_args_list] == grove_replica.endpoints
        with pytest.raises((grovekeeper.OperationTimeoutError, grovekeeper.ConnectionLossError)):
            one.history.restore("/failover", zxid)
        proxy.close()
        with pytest.raises(grovekeeper.ConnectionLossError):
            one.history.purge()


@pytest.mark.parametrize("closes", [False, True])
def test_an_interrupted_restore_has_an_unknown_outcome(client: Client, proxy: Proxy, closes: bool) -> None:
    zxid = client.put("/interrupted", "1").zxid
    proxy.down_after = b"/interrupted"
    with connect(proxy.endpoint) as other, ThreadPoolExecutor() as pool:
        restoring = pool.submit(other.history.restore, "/interrupted", zxid, timeout=30 if closes else 1)
        while not proxy.down and not restoring.done():
            time.sleep(0.01)
        if closes:
            other.close()
        assert isinstance(restoring.exception(), grovekeeper.OutcomeUnknownError)


def test_purge_deletes_the_history(client: Client) -> None:
    zxid = client.put("/purged", "secret").zxid
    client.delete("/purged")
    assert client.history.purge() > zxid
    assert client.history.info().inactive_reason == ""
    with pytest.raises(grovekeeper.CompactedError):
        client.history.get("/purged", zxid)
    with pytest.raises(grovekeeper.CompactedError, match=r"begins at 2\d+-.* \(zxid \d+\)"):
        client.history.changes("/purged", since=zxid)
