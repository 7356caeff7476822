import pytest

import grovekeeper
from grovekeeper import Client, Quota, connect, op
from grovekeeper._settings import resolve_settings
from grovekeeper.testing import Replica


def root_of(endpoints: str | list[str] | None, chroot: str | None = None) -> str | None:
    found = resolve_settings(endpoints, chroot=chroot, timeout=1, session_timeout=1).chroot
    return None if found is None else found.root


def test_the_chroot_comes_from_the_option_a_suffix_or_the_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GROVE_CHROOT", "/env")
    roots = [root_of("a:1,b:2/app"), root_of(["a:1/app", "b:2"], "/app"), root_of("a:1/"), root_of(None)]
    assert roots == ["/app", "/app", None, "/env"]
    for endpoints, chroot in [("a:1/x,b:2/y", None), ("a:1/x", "/y")]:
        with pytest.raises(ValueError, match="conflict"):
            root_of(endpoints, chroot)
    for chroot in ("app", "/app/", "/a//b", "/a/..", "/a\n"):
        with pytest.raises(ValueError, match="not a valid path"):
            root_of("a:1", chroot)


def test_every_path_is_translated_and_nothing_outside_is_reported(client: Client, grove_replica: Replica) -> None:
    with connect(f"{grove_replica.endpoints[0]}/t/app") as app, app.watch("/", recursive=True) as watch:
        with pytest.raises(grovekeeper.NoNodeError) as raised:
            app.create("/a")
        assert raised.value.path == "/a"
        with app.lock("/l") as lock, app.session() as session:
            client.create("/t/apple")
            client.set_quota("/t", Quota(count_hard=100))
            assert client.exists(f"/t/app{lock.znode}") is not None
            sequential, _ = app.multi([op.create("/", sequential=True), op.create("/e", ephemeral=session)])
            assert client.exists(f"/t/app{sequential.path}") is not None
            paths = ["/", "/l", lock.znode, sequential.path, "/e"]
            assert [watch.next(5).path for _ in paths] == paths
            assert sorted(app.get_subtree("/").nodes) == sorted(app.cache("/").snapshot()) == sorted(paths)
            assert (session.ephemerals(), app.list_quotas()) == (["/e"], [])
            with app.watch("/e", cursor=watch.cursor) as resumed:
                app.set("/e", "")
                assert resumed.next(5).path == "/e"


def test_the_history_is_translated(client: Client, grove_replica: Replica) -> None:
    with connect(grove_replica.endpoints, chroot="/t/app") as app:
        before = app.create("/a", parents=True).zxid
        client.delete("/t", subtree=True)
        assert app.history.changes("/a").changes[0].path == "/a"
        assert sorted(step.path for step in app.history.restore("/a", at=before).steps) == ["/", "/a"]
        assert client.exists("/t/app/a", linearizable=True) is not None
        with pytest.raises(grovekeeper.NoNodeError) as raised:
            app.history.get("/missing", at=before)
        assert raised.value.path == "/missing"
        with pytest.raises(ValueError, match="without a chroot"):
            app.history.purge()
