"""Programs written for the Python client of 0.6.0. They must keep running unchanged.

Usage: behaviour.py ENDPOINT. The replica must be empty, and GROVE_COMMAND must name the `grove` command. The cases run
concurrently, and each prints "ok NAME" or "failed NAME".
"""

import asyncio
import contextlib
import socket
import subprocess
import sys
import tempfile
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grovekeeper
from grovekeeper import Acl, Permission, connect

ENDPOINT = sys.argv[1]
SOON = 20
CASES = []


def case(function):
    CASES.append(function)


def equal(actual, expected):
    assert actual == expected, f"expected {expected!r}, received {actual!r}"


def eventually(read, expected):
    deadline = time.monotonic() + SOON
    while read() != expected and time.monotonic() < deadline:
        time.sleep(0.05)
    equal(read(), expected)


class Proxy:
    """Forwards connections to the replica, and can drop their data or reset them."""

    def __init__(self):
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.endpoint = f"127.0.0.1:{self._listener.getsockname()[1]}"
        self.drops_requests = self.drops_responses = False
        self._sockets = []
        threading.Thread(target=self._accept, daemon=True).start()

    def fail(self):
        self.drops_requests = self.drops_responses = True

    def reset(self):
        """Ends all connections. New ones work."""
        sockets, self._sockets = self._sockets, []
        for each in sockets:
            with contextlib.suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)
        self.drops_requests = self.drops_responses = False

    def _accept(self):
        host, port = ENDPOINT.rsplit(":", 1)
        while True:
            near, far = self._listener.accept()[0], socket.create_connection((host, int(port)))
            self._sockets += [near, far]
            for direction in ((near, far, lambda: self.drops_requests), (far, near, lambda: self.drops_responses)):
                threading.Thread(target=self._copy, args=direction, daemon=True).start()

    def _copy(self, source, target, drops):
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                if not drops():
                    target.sendall(data)


@case
def independent_tasks_survive_a_reconnect(client):
    async def main():
        async with grovekeeper.aio.connect(proxy.endpoint) as remote:
            proxy.drops_responses = True
            reads = asyncio.gather(remote.get("/tasks/config"), remote.exists("/tasks/missing"))
            await asyncio.sleep(0)
            writes = asyncio.gather(remote.put("/tasks/heartbeat", "1"), remote.set("/tasks", "1"))
            await asyncio.to_thread(eventually, lambda: client.get("/tasks").text, "1")
            client.set("/tasks/config", "new")
            proxy.reset()
            config, missing = await reads
            assert config.text in ("old", "new") and missing is None
            await writes

    proxy = Proxy()
    client.create("/tasks/config", "old", parents=True)
    asyncio.run(main())


def write_through_an_outage(client, path, prepare):
    proxy = Proxy()
    with connect(proxy.endpoint, timeout=60, session_timeout=4) as remote, ThreadPoolExecutor() as pool:
        prepare(remote)
        proxy.fail()
        write = pool.submit(remote.put, path, "written")
        time.sleep(8)
        proxy.reset()
        equal(write.result().stat.version, 0)
    equal(client.get(path).text, "written")


@case
def a_write_is_retried_after_a_lock_was_released(client):
    write_through_an_outage(client, "/after-lock", lambda remote: remote.lock("/locks/released").release())


@case
def a_write_is_retried_while_a_registration_is_held(client):
    write_through_an_outage(client, "/with-registration", lambda remote: remote.register("/held"))


FORK = """
import os, signal, sys, grovekeeper
with grovekeeper.connect(sys.argv[1]):
    if os.fork() == 0:
        signal.alarm(15)
        try:
            grovekeeper.connect(sys.argv[1]).get("/")
        except RuntimeError:
            pass
        os._exit(0)
    assert os.wait()[1] == 0
"""


@case
def a_forked_child_connects_or_gets_an_error(_):
    done = subprocess.run([sys.executable, "-c", FORK, ENDPOINT], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr


@case
def a_release_needs_no_delete_permission(client):
    acl = [Acl("world", "anyone", Permission.CREATE | Permission.READ | Permission.WRITE)]
    client.create("/crw-lock", acl=acl)
    client.create("/crw-service", acl=acl)
    with connect(ENDPOINT) as service, service.register("/other-service") as kept:
        znode = kept.znode
        with service.lock("/crw-lock"):
            pass
        client.lock("/crw-lock", timeout=5).release()
        service.register("/crw-service").close()
        equal(client.children("/crw-service"), [])
        assert client.exists(znode)


SUITE = """
import base64, hashlib, json, pytest, grovekeeper
from grovekeeper import Acl, Permission

def digest(credential):
    return credential.split(":")[0] + ":" + base64.b64encode(hashlib.sha1(credential.encode()).digest()).decode()

ROOT_ACL = [Acl("world", "anyone", Permission.ALL), Acl("ip", "127.0.0.1", Permission.READ)]

@pytest.fixture(scope="session")
def grove_settings():
    return {"superuser-digest": digest("super:secret")}

@pytest.fixture(scope="session", autouse=True)
def access(grove_replica):
    roles = [{"name": "admin", "members": ["digest:" + digest("alice:secret")]}]
    rules = [{"path": "/", "who": "world:anyone", "allow": ["read", "write", "create", "delete", "admin"]}]
    policy = json.dumps({"anonymous": True, "users": [], "roles": roles, "rules": rules})
    with grovekeeper.connect(grove_replica.endpoints, auth=["digest:super:secret"]) as admin:
        admin.create("/zookeeper/access", policy, acl=[Acl("role", "admin", Permission.ALL)])
        admin.set_acl("/", ROOT_ACL)

@pytest.mark.parametrize("number", range(2))
def test_access(grove_client, grove_replica, number):
    grove_client.create("/created")
    assert list(grove_client.get_acl("/").acl) == ROOT_ACL
    with grovekeeper.connect(grove_replica.endpoints, auth=["digest:alice:secret"]) as alice:
        assert grovekeeper.Identity("role", "admin") in alice.who_am_i()
"""


@case
def the_fixture_keeps_the_access_settings_of_a_suite(_):
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "test_suite.py").write_text(SUITE, "utf-8")
        command = [sys.executable, "-m", "pytest", "-q", "--tb=short", "-p", "pytest_grovekeeper"]
        done = subprocess.run(command, cwd=directory, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout


@case
def the_leader_of_a_service_is_its_oldest_instance(client):
    with client.observe("/service") as observer:
        first, second = client.register("/service", "first"), client.register("/service", "second")
        equal(client.leader("/service") and client.leader("/service").text, "first")
        first.close()
        eventually(lambda: observer.leader and observer.leader.text, "second")
        second.close()
        eventually(lambda: observer.leader, None)


@case
def overwritten_registration_data_is_restored(client):
    with client.register("/overwritten", "first") as registration:
        for data in ("first", "second"):
            registration.update(data)
            client.set(registration.znode, "other")
            eventually(lambda: client.get(registration.znode).text, data)


def run(function):
    try:
        with connect(ENDPOINT) as client:
            function(client)
    except Exception:
        return f"failed {function.__name__}\n{traceback.format_exc()}"
    return f"ok {function.__name__}"


with ThreadPoolExecutor(len(CASES)) as cases:
    print(*cases.map(run, CASES), sep="\n")
