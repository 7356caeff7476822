import pickle
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

import grovekeeper
from grovekeeper import Acl, Client, Permission, Quota, Znode, op
from grovekeeper.testing import start_replica


def test_errors_have_a_class_and_a_path_and_survive_pickling(client: Client) -> None:
    with pytest.raises(grovekeeper.NoNodeError) as raised:
        client.get("/missing")
    error = pickle.loads(pickle.dumps(raised.value))
    assert (error.code, error.path, error.zxid) == ("NONODE", "/missing", raised.value.zxid)
    assert str(error).startswith("NONODE: /missing: The znode does not exist")


def test_an_error_for_the_longest_path_keeps_its_class(client: Client) -> None:
    with pytest.raises(grovekeeper.NoNodeError):
        client.get("/" + "é" * 8000)


def test_multi_is_atomic_and_names_the_failing_part(client: Client) -> None:
    with pytest.raises(grovekeeper.NoNodeError) as raised:
        client.multi([op.create("/a"), op.check("/b")])
    assert (raised.value.part, raised.value.path, client.exists("/a")) == (1, "/b", None)
    results = client.multi([op.create("/a", "é"), op.get("/a"), op.children("/a"), op.check("/a"), op.delete("/a")])
    assert isinstance(results[1], Znode)
    assert (results[1].text, results[2:]) == ("é", [[], None, 1])


def test_multi_read_reports_each_failure(client: Client) -> None:
    stat = client.create("/a").stat
    found, missing = client.multi_read([op.exists("/a"), op.get("/b")])
    assert found == stat
    assert isinstance(missing, grovekeeper.NoNodeError)


def test_listings_return_every_page(client: Client) -> None:
    client.multi([op.create("/many"), *(op.create(f"/many/{n}", str(n)) for n in range(25))])
    assert sorted(int(node.text) for node in client.iter_children("/many", page_size=4)) == list(range(25))
    assert len(client.get_subtree("/many", page_size=4).nodes) == 26
    assert client.count_descendants("/many") == len(client.children("/many")) == 25


def test_threads_lose_no_update(client: Client) -> None:
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda _: client.update("/n", lambda old: str(int(old.text) + 1 if old else 1)), range(24)))
    assert client.get("/n").json() == 24


def test_delete_checks_the_mzxid(client: Client) -> None:
    mzxid = client.create("/a").stat.mzxid
    with pytest.raises(grovekeeper.BadVersionError):
        client.delete("/a", expected_mzxid=mzxid - 1)
    assert client.delete("/a", expected_mzxid=mzxid) == 1


def test_a_pipeline_keeps_the_order_of_its_calls_and_continues_after_a_failure(client: Client) -> None:
    with client.session() as session:
        pipeline = client.pipeline
        missing, created = pipeline.exists("/a"), pipeline.put("/a", "")
        child, refused = pipeline.create("/a/e", ephemeral=session), pipeline.delete("/a")
        pairs = [(pipeline.set("/a", str(n)), pipeline.get("/a")) for n in range(6000)]
        assert all(int(read.result().text) == write.result().stat.version - 1 for write, read in pairs)
        assert (missing.result(), created.result().created) == (None, True)
        assert child.result().stat.owner_session_id == session.id
        with pytest.raises(grovekeeper.NotEmptyError):
            refused.result()


@pytest.mark.parametrize("excess", [1, 10 << 20])
def test_data_beyond_the_limit_is_refused(client: Client, excess: int) -> None:
    largest = bytes(client.server_info().max_data_bytes)
    client.create("/big", largest)
    assert client.get("/big").data == largest
    with pytest.raises(grovekeeper.DataTooLargeError):
        client.set("/big", largest + bytes(excess))


def test_a_full_quota_rejects_a_lock_with_large_data_and_leaves_no_node(client: Client) -> None:
    client.create("/q")
    client.set_quota("/q", Quota(count_hard=1))
    assert [usage.quota for usage in client.list_quotas("/q")] == [Quota(count_hard=1)]
    with pytest.raises(grovekeeper.QuotaExceededError):
        client.lock("/q", data=bytes(2000))
    assert client.children("/q") == []


def test_acls_are_enforced(client: Client) -> None:
    acl = [Acl("world", "anyone", Permission.READ | Permission.ADMIN)]
    client.create("/a", acl=acl)
    assert client.get_acl("/a").acl == acl
    with pytest.raises(grovekeeper.NoAuthError):
        client.set("/a", "x")


@pytest.mark.parametrize(
    "call",
    [
        lambda c: c.create("/a", 5),
        lambda c: c.create("/a", None),
        lambda c: c.create(b"/a"),
        lambda c: c.create("/a", ephemeral=True),
        lambda c: c.create("/a", container=True, ttl=1),
        lambda c: c.create("/a", acl=[]),
        lambda c: c.delete("/a", subtree="false"),
        lambda c: c.get("/a", linearizable="no"),
        lambda c: c.get("/a", timeout=float("nan")),
        lambda c: c.lock("/a", timeout=-1),
        lambda c: c.set_quota("/a", Quota(count_hard=0)),
        lambda c: c.watch("/a", types="created"),
        lambda c: c.multi_read([op.create("/a")]),
        lambda c: c.update("/a", lambda _: None),
    ],
)
def test_invalid_arguments_change_nothing(client: Client, call: Callable[[Any], object]) -> None:
    with pytest.raises((TypeError, ValueError)):
        call(client)
    assert client.exists("/a") is None


def test_errors_name_the_invalid_argument(client: Client) -> None:
    untyped: Any = client
    with pytest.raises(TypeError, match="version must be an int"):
        untyped.set("/a", "1", version="0")
    with pytest.raises(TypeError, match="subtree must be True or False"):
        untyped.delete("/a", subtree="false")
    with client.cache("/a") as cache, pytest.raises(ValueError, match="has an empty name"):
        cache.children("/a/")


def test_a_pipeline_respects_a_small_frame_limit() -> None:
    settings = {"data-max-bytes": 4096, "frame-max-bytes": 131072}
    with start_replica(settings=settings) as replica, grovekeeper.connect(replica.endpoints) as client:
        client.create("/a")
        writes = [client.pipeline.set("/a", bytes(4096)) for _ in range(500)]
        assert writes[-1].result().stat.version == 500


@pytest.mark.parametrize(
    ("build", "error"),
    [
        (lambda stat, off: op.set("/a", "", version=stat.version + off), grovekeeper.BadVersionError),
        (lambda stat, off: op.delete("/a", version=stat.version + off), grovekeeper.BadVersionError),
        (lambda stat, off: op.delete("/a", expected_mzxid=stat.mzxid + off), grovekeeper.BadVersionError),
        (lambda stat, off: op.check("/a", version=stat.version + off), grovekeeper.BadVersionError),
        (lambda _, off: op.check("/b" if off else "/a"), grovekeeper.NoNodeError),
        (lambda _, off: op.check_not_exists("/a" if off else "/b"), grovekeeper.NodeExistsError),
    ],
    ids=["set version", "delete version", "delete mzxid", "check version", "check", "check_not_exists"],
)
def test_an_operation_is_applied_only_if_its_condition_holds(
    client: Client, build: Callable[[grovekeeper.Stat, int], op.Operation], error: type[Exception]
) -> None:
    client.create("/a")
    stat = client.set("/a", "").stat
    for offset in (-1, 1):
        with pytest.raises(error):
            client.multi([build(stat, offset)])
    client.multi([build(stat, 0)])


def test_a_write_is_applied_only_if_its_condition_holds(client: Client) -> None:
    client.create("/a")
    stat = client.set("/a", "kept").stat
    writes: list[Callable[[], object]] = [
        lambda: client.set("/a", "", version=0),
        lambda: client.put("/a", "", expected_mzxid=stat.czxid),
        lambda: client.delete("/a", version=0),
        lambda: client.delete("/a", expected_mzxid=stat.czxid),
        lambda: client.set_acl("/a", client.get_acl("/a").acl, aversion=1),
    ]
    for write in writes:
        with pytest.raises(grovekeeper.BadVersionError):
            write()
    assert client.get("/a").stat == stat
