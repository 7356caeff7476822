"""Recovery from rejected logins and refusals. The conformance suite has the table of all objects and disruptions."""

import base64
import hashlib
import json
import os
import secrets
import threading
import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

import grovekeeper
from grovekeeper import Acl, AuthFailedError, Client, Identity, NoAuthError, Permission, State, connect
from grovekeeper._recipes.recipe import Recipe
from grovekeeper.testing import Replica, start_replica

from proxy import Proxy
from waiting import eventually

POLICY = "/zookeeper/access"


def encoded(data: bytes) -> str:
    return base64.b64encode(data).decode().rstrip("=")


class Operator:
    """Administers the users `ann` and `bob`, who have the same password."""

    def __init__(self, replica: Replica, client: Client) -> None:
        self.endpoints = replica.endpoints
        self.client = client
        self._id = secrets.token_hex(8)

    def set_policy(self, password: str = "first", *, ends_logins: bool = False, has_access: bool = True) -> None:
        self._id, salt = secrets.token_hex(8) if ends_logins else self._id, bytes(16)
        key = hashlib.scrypt(password.encode(), salt=salt, n=1024, r=8, p=1, dklen=32)
        hashed = f"$scrypt$ln=10,r=8,p=1${encoded(salt)}${encoded(key)}"
        users = [{"name": "ann", "id": self._id}, {"name": "bob", "id": self._id[::-1]}]
        rules = [{"path": "/", "who": "world:anyone", "allow": ["read", "write", "create", "delete"]}]
        policy = {
            "anonymous": False,
            "users": [{**user, "password": hashed} for user in users],
            "roles": [{"name": "admin", "members": ["x509:CN=admin"]}],
            "rules": rules if has_access else [],
        }
        if self.client.exists(POLICY):
            self.client.set(POLICY, json.dumps(policy))
        else:
            self.client.create(POLICY, json.dumps(policy), acl=[Acl("role", "admin", Permission.ALL)])

    def await_children(self, path: str, count: int) -> None:
        eventually(lambda: (stat := self.client.exists(path)) and stat.num_children == count)


@pytest.fixture(scope="module")
def replica() -> Iterator[Replica]:
    digest = base64.b64encode(hashlib.sha1(b"super:secret").digest()).decode()
    with start_replica(settings={"superuser-digest": f"super:{digest}"}) as started:
        yield started


@pytest.fixture
def operator(replica: Replica) -> Iterator[Operator]:
    with connect(replica.endpoints, auth=["digest:super:secret"]) as client:
        (operator := Operator(replica, client)).set_policy()
        client.create("/t")
        yield operator
        client.delete("/t", subtree=True, break_locks=True)


@pytest.fixture
def auth_file(replica: Replica, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("GROVE_ENDPOINTS", replica.endpoints[0])
    monkeypatch.setenv("GROVE_AUTH_FILE", str(tmp_path / "auth"))
    return tmp_path / "auth"


@pytest.mark.parametrize("content", [None, "", "hunter2"], ids=["missing", "empty", "malformed"])
def test_the_last_good_auth_file_applies(
    content: str | None, operator: Operator, auth_file: Path, caplog: pytest.LogCaptureFixture
) -> None:
    auth_file.write_text("password:ann:first")
    with connect() as client:
        auth_file.unlink() if content is None else auth_file.write_text(content)
        operator.set_policy(ends_logins=True)
        assert Identity("user", "ann") in client.who_am_i()
        assert (caplog.text.count("GROVE_AUTH_FILE failed"), "hunter2" in caplog.text) == (1, False)
        # A new session reads the file although the previous content is still valid.
        auth_file.write_text("password:bob:first")
        with client.session() as session:
            client.create("/t/e", ephemeral=session, acl=[Acl("auth", "", Permission.ALL)])
            assert [entry.id for entry in operator.client.get_acl("/t/e").acl] == ["bob"]


@pytest.mark.skipif(not hasattr(os, "mkfifo"), reason="needs named pipes")
def test_a_pipe_is_read_once(operator: Operator, auth_file: Path) -> None:
    os.mkfifo(auth_file)
    threading.Thread(target=auth_file.write_text, args=("password:ann:first",), daemon=True).start()
    with connect() as client:
        operator.set_policy(ends_logins=True)
        assert Identity("user", "ann") in client.who_am_i(timeout=5)


def test_a_failing_password_callback_is_reported(operator: Operator, tmp_path: Path) -> None:
    with pytest.raises(AuthFailedError, match="password callback failed: FileNotFoundError"):
        connect(operator.endpoints, user="ann", password=(tmp_path / "missing").read_text)


def test_an_ended_login_with_fixed_credentials_loses_only_locks(operator: Operator) -> None:
    states: list[State] = []
    operator.client.create("/t/barrier")
    with ThreadPoolExecutor() as pool, connect(operator.endpoints, user="ann", password="first") as client:
        lock, watch = client.lock("/t/l"), client.watch("/t/barrier")
        client.add_state_listener(states.append)
        waiting = pool.submit(client.barrier("/t/barrier").wait)
        operator.set_policy(ends_logins=True)
        assert lock.wait_lost(10)
        eventually(lambda: states[-2:] == ["AUTH_FAILED", "CONNECTED"])
        # The holder has time to stop before another client can acquire the lock.
        assert operator.client.exists(lock.znode) is not None
        operator.client.delete("/t/barrier")
        assert (waiting.result(10), watch.next(10).type) == (None, "deleted")
        client.lock("/t/l", timeout=6).release()


def test_an_unanswered_write_does_not_delay_a_new_login(operator: Operator) -> None:
    proxy = Proxy(operator.endpoints[0])
    with connect(proxy.endpoint, user="ann", password="first") as client:
        proxy.drop_responses()
        write = client.pipeline.create("/t/a")
        eventually(lambda: operator.client.exists("/t/a"))
        operator.set_policy(ends_logins=True)
        assert client.exists("/t/a", timeout=15) is not None
        with pytest.raises(grovekeeper.OutcomeUnknownError):
            write.result()
    proxy.close()


def count_waiters(client: Client) -> int:
    return sum(isinstance(each, Recipe) and each.is_established for each in list(client._connection.resources))


def test_rejected_fixed_credentials_fail_waits_but_not_for_ever(operator: Operator) -> None:
    operator.client.lock("/t/l")
    with ThreadPoolExecutor() as pool, connect(operator.endpoints, user="ann", password="first") as client:
        watch, cache, registration = client.watch("/t/w"), client.cache("/t"), client.register("/t/s")
        waiting, changes = pool.submit(client.lock, "/t/l"), cache.changes()
        operator.await_children("/t/l", 2)
        operator.set_policy("second", ends_logins=True)
        operator.client.create("/t/w")
        for call in (waiting.result, watch.next, watch.next, client.sync, lambda: list(changes), cache.snapshot):
            with pytest.raises(AuthFailedError):
                call()
        assert (client.state, registration.znode) == ("AUTH_FAILED", None)
        operator.set_policy("first")
        client.sync()
        assert watch.next(10).type == "created"
        eventually(lambda: registration.znode and cache.error is None and client.state == "CONNECTED")


def test_objects_share_their_logins_and_end_with_the_client(
    operator: Operator, caplog: pytest.LogCaptureFixture
) -> None:
    calls: list[float] = []

    def password() -> str:
        calls.append(time.monotonic())
        return "first"

    operator.client.lock("/t/l")
    with ThreadPoolExecutor(20) as pool, connect(operator.endpoints, user="ann", password=password) as client:
        client.register("/t/s")
        openers: list[Callable[[str], Iterable[object]]] = [client.watch, client.cache, client.observe]
        loops = [pool.submit(deque, each("/t/w")) for each in openers * 3]
        waiting = pool.submit(client.lock, "/t/l")
        operator.await_children("/t/l", 2)
        eventually(lambda: len(client._connection.main.core.watches._all()) == 10 and count_waiters(client) == 1)
        client.sync()
        operator.set_policy("second", ends_logins=True)
        eventually(lambda: "cannot log in" in caplog.text)
        calls.clear()
        time.sleep(3)
        assert (1 <= len(calls) <= 4, caplog.text.count("cannot log in")) == (True, 1)
        assert not waiting.done()
        assert not any(each.done() for each in loops)
        started = time.monotonic()
        client.close()
        assert time.monotonic() - started < 2
        assert [each.exception(5) for each in loops] == [None] * 9
        assert isinstance(waiting.exception(5), grovekeeper.ClosedError)


def test_an_idle_client_reports_its_recovery(operator: Operator) -> None:
    states: list[State] = []
    passwords = ["first"]
    with connect(operator.endpoints, user="ann", password=lambda: passwords[-1]) as client:
        client.add_state_listener(states.append)
        operator.set_policy("second", ends_logins=True)
        with pytest.raises(AuthFailedError):
            client.sync()
        passwords.append("second")
        eventually(lambda: states[-2:] == ["AUTH_FAILED", "CONNECTED"])


def test_a_refusal_fails_only_a_call_that_has_not_begun_to_wait(
    operator: Operator, caplog: pytest.LogCaptureFixture
) -> None:
    operator.client.lock("/t/l")
    with ThreadPoolExecutor() as pool, connect(operator.endpoints, user="ann", password="first") as client:
        watch, member = client.watch("/t/w"), pool.submit(client.double_barrier, "/t/d", 2)
        waiting = pool.submit(client.lock, "/t/l", timeout=3)
        eventually(lambda: count_waiters(client) == 2)
        operator.await_children("/t/d", 1)
        client.sync()
        operator.set_policy(has_access=False)
        operator.client.create("/t/w")
        for call in (watch.next, watch.next, lambda: client.lock("/t/l"), client.queue("/t/q").take):
            with pytest.raises(NoAuthError):
                call()
        # A waiter that cannot take its turn does not block others.
        operator.await_children("/t/l", 1)
        with pytest.raises(grovekeeper.WaitTimeoutError, match="NOAUTH"):
            waiting.result(10)
        operator.await_children("/t/d", 0)
        assert caplog.text.count("cannot wait at '/t/d'") == 1
        operator.set_policy()
        assert watch.next(10).type == "created"
        operator.client.double_barrier("/t/d", 2, timeout=10).close()
        member.result(10).close()


def test_views_keep_what_becomes_unreadable(client: Client) -> None:
    def allow(path: str, permissions: Permission) -> None:
        client.set_acl(path, [Acl("world", "anyone", permissions)])

    client.create("/c/a/b", parents=True)
    cache, discovery = client.cache("/c"), client.discover("/c")
    changes = cache.changes()
    for path in ("/c", "/c/a"):
        allow(path, Permission.ALL & ~Permission.READ)
        eventually(lambda: isinstance(cache.error, NoAuthError) and isinstance(discovery.error, NoAuthError))
        client.set(path, "new")
        if path == "/c/a":
            assert (len(cache.snapshot()), len(discovery.instances), cache.live) == (3, 1, False)
        allow(path, Permission.ALL)
        eventually(lambda: cache.error is None and discovery.error is None)
        change = next(changes)
        assert (change.path, change.node and change.node.text) == (path, "new")
    allow("/c/a/b", Permission.ADMIN)
    eventually(lambda: cache.error)
    client.delete("/c/a/b")
    assert (next(changes).node, cache.error) == (None, None)
