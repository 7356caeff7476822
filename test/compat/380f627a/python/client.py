"""A program written for the Python client of 0.6.0. Never edit it: it must keep running unchanged.

Usage: client.py ENDPOINT. The replica must be empty.
"""

import asyncio
import sys
from contextlib import contextmanager

import grovekeeper
from grovekeeper import op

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


def tree(client):
    equal(client.server_info().cluster_id, client.cluster_id)
    equal(client.create("/app/db", '{"port": 1}', parents=True).path, "/app/db")
    node = client.get("/app/db", linearizable=True)
    equal((node.json(), node.stat.version), ({"port": 1}, 0))
    equal(client.set("/app/db", b"two", version=0).stat.version, 1)
    with raises(grovekeeper.BadVersionError):
        client.set("/app/db", "three", version=0)
    with raises(grovekeeper.NodeExistsError):
        client.create("/app/db")
    equal([client.put("/app/name", text).created for text in ("a", "b")], [True, False])
    equal(client.update("/app/name", lambda old: old.text + "c").text, "bc")
    client.advance_sequence("/app", 700)
    client.multi([op.check("/app/db", version=1), op.check_not_exists("/none"), op.create("/app/n-", sequential=True)])
    equal(client.children("/app"), ["db", "n-0000000700", "name"])
    equal(sorted(child.text for child in client.iter_children("/app")), ["", "bc", "two"])
    equal(client.get_subtree("/app").nodes["/app/name"].text, "bc")
    equal(client.count_descendants("/app"), 3)
    equal(client.multi_read([op.get("/app/db"), op.children("/app")])[0].text, "two")

    client.set_quota("/app", grovekeeper.Quota(count_hard=4))
    with raises(grovekeeper.QuotaExceededError):
        client.create("/app/fifth")
    equal([(usage.path, usage.count) for usage in client.list_quotas()], [("/app", 4)])
    client.remove_quota("/app")
    acl = [grovekeeper.Acl("world", "anyone", grovekeeper.Permission.READ)]
    client.set_acl("/app/db", acl)
    equal(client.get_acl("/app/db").acl, acl)
    with raises(grovekeeper.NoAuthError):
        client.set("/app/db", "")
    assert grovekeeper.Identity("ip", "127.0.0.1") in client.who_am_i()
    client.delete("/app", subtree=True)
    equal(client.exists("/app", min_zxid=client.sync()), None)


def sessions_and_watches(client):
    with client.watch("/worker", with_data=True) as watch, client.cache("/worker") as cache:
        with client.session() as session:
            client.create("/worker", "host-a", ephemeral=session)
            equal((session.alive, session.ephemerals()), (True, ["/worker"]))
            cache.wait_for(lambda nodes: "/worker" in nodes, timeout=SOON)
            equal(cache.get("/worker").text, "host-a")
        created = watch.next(timeout=SOON)
        equal((created.type, created.text), ("created", "host-a"))
    with client.watch("/worker", cursor=created.cursor) as resumed:
        equal(resumed.next(timeout=SOON).type, "deleted")


def recipes(client):
    with client.lock("/lock", timeout=SOON) as first:
        first.check()
        with raises(grovekeeper.WaitTimeoutError):
            client.lock("/lock", timeout=0)
    with raises(grovekeeper.LockLostError), client.lock("/lock") as second:
        assert second.token > first.token
        client.delete(second.znode)
        assert second.wait_lost(SOON)
    with client.read_lock("/shared"), client.read_lock("/shared"), raises(grovekeeper.WaitTimeoutError):
        client.write_lock("/shared", timeout=0)
    with client.semaphore("/permits", 2), client.semaphore("/permits", 2), raises(grovekeeper.WaitTimeoutError):
        client.semaphore("/permits", 2, timeout=0)
    with client.campaign("/election", "host-a") as leadership, client.observe("/election") as election:
        equal((election.leader.text, client.leader("/election").token), ("host-a", leadership.token))
    with client.register("/services", "a:80") as registration, client.discover("/services") as service:
        registration.update("a:81")
        service.wait_for(lambda instances: [instance.text for instance in instances] == ["a:81"], timeout=SOON)


def history(client):
    before = client.put("/past/a", "one", parents=True).zxid
    client.delete("/past", subtree=True)
    past = client.history
    equal([(change.type, change.before.text) for change in past.changes("/past/a", since=before).changes], [("deleted", "one")])
    equal((past.get("/past/a", before).text, past.children("/past", before)), ("one", ["a"]))
    equal(list(past.get_subtree("/past", before)), ["/past", "/past/a"])
    equal([difference.path for difference in past.diff("/past", before)], ["/past", "/past/a"])
    equal(past.restore("/past", before).unrestored, [])
    equal(client.get("/past/a").text, "one")
    assert past.info().ranges
    assert past.purge() > before
    with raises(grovekeeper.CompactedError):
        past.get("/past/a", before)


async def with_asyncio(endpoint):
    async with grovekeeper.aio.connect(endpoint) as client, client.watch("/owner") as watch:
        async with client.lock("/lock") as lock:
            await client.put("/owner", str(lock.token))
        equal((await client.get("/owner")).json(), lock.token)
        equal((await watch.next(timeout=SOON)).type, "created")


with grovekeeper.connect(sys.argv[1], session_timeout=SOON) as connected:
    for part in (tree, sessions_and_watches, recipes, history):
        part(connected)
        print("ok", part.__name__)
asyncio.run(with_asyncio(sys.argv[1]))
print("ok asyncio")
