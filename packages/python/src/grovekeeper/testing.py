"""Starts a real replica for tests. The pytest fixtures `grove_replica` and `grove_client` are built on this module."""

import base64
import contextlib
import hashlib
import http.client
import json
import os
import queue
import secrets
import shlex
import shutil
import socket
import subprocess
import sys
import threading
from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from . import (
    Acl,
    AuthFailedError,
    BadArgumentsError,
    Client,
    NoAuthError,
    NoNodeError,
    Permission,
    Quota,
    connect,
)

__all__ = ["Replica", "start_replica"]

_CLIENT_PORT_OFFSET = 11
_HTTP_PORT_OFFSET = 31
_PORT_ATTEMPTS = 5
_SUPERUSER = "grovekeeper-testing"
_POLICY = "/zookeeper/access"
_POLICY_ACL = [Acl("role", "admin", Permission.ALL)]


@dataclass
class _Baseline:
    """What remains in an emptied tree, by default as in a new cluster. Unreadable parts are None, and left alone."""

    policy: bytes | None = None
    """None if there is no access policy."""
    root_acl: Sequence[Acl] | None = field(default_factory=lambda: [Acl("world", "anyone", Permission.ALL)])
    root_aversion: int = -1
    root_data: bytes | None = b""
    quotas: dict[str, Quota] | None = field(default_factory=dict)
    reserved: Sequence[str] | None = ("config", "quota")
    """The children of /zookeeper."""


@dataclass
class _PolicyCopy:
    """Only a superuser may read the policy, which takes two restarts. But `/status` shows when it last changed."""

    data: bytes
    zxid: int


class Replica:
    """A running single-replica cluster. It stops and deletes its data on `stop`, or when this process ends."""

    def __init__(self, command: Sequence[str], environment: Mapping[str, str]) -> None:
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            port: int = probe.getsockname()[1]
        self.endpoints = [f"127.0.0.1:{port}"]
        """The argument for `connect`."""
        self.output: deque[str] = deque(maxlen=200)
        """The last lines that the replica has logged."""
        options = ["--replicas", "1", "--no-zookeeper", "--no-console", "--base-port", str(port - _CLIENT_PORT_OFFSET)]
        self._process = subprocess.Popen(
            [sys.executable, "-I", str(Path(__file__).with_name("_supervisor.py")), *command, "start", *options],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            env=environment,
            encoding="utf-8",
            errors="replace",
            start_new_session=True,
        )
        self._http_port = port - _CLIENT_PORT_OFFSET + _HTTP_PORT_OFFSET
        self._policy: _PolicyCopy | None = None
        self._started: queue.SimpleQueue[bool] = queue.SimpleQueue()
        threading.Thread(target=self._read_output, name="grovekeeper-replica", daemon=True).start()

    def stop(self) -> None:
        """Stops the replica and waits until its data is deleted."""
        assert self._process.stdin is not None
        self._process.terminate()
        self._process.stdin.close()
        self._process.wait()

    def reset(self) -> None:
        """Deletes all znodes, quotas and the access policy. If permissions prevent that, it takes two restarts."""
        self._restore(_Baseline())

    def __enter__(self) -> Replica:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    @contextlib.contextmanager
    def _isolated_client(self) -> Iterator[Client]:
        """Yields a client. Afterwards, deletes all znodes, and undoes the changes to the access settings."""
        with connect(self.endpoints) as client:
            baseline = _read_baseline(client, self._read_policy(client))
        try:
            with connect(self.endpoints) as client:
                yield client
        finally:
            self._restore(baseline)

    def _read_policy(self, client: Client) -> bytes | None:
        if self._policy is None or self._policy.zxid != self._policy_zxid():
            data = None
            try:
                client.exists(_POLICY, linearizable=True)
            except NoAuthError:
                with self._superuser() as superuser:
                    data = superuser.get(_POLICY).data
            self._remember_policy(data)
        return None if self._policy is None else self._policy.data

    def _remember_policy(self, data: bytes | None) -> None:
        self._policy = None if data is None else _PolicyCopy(data, self._policy_zxid())

    def _policy_zxid(self) -> int:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self._http_port, timeout=30)) as connection:
            connection.request("GET", "/status")
            return int(json.load(connection.getresponse())["policyZxid"])

    def _restore(self, baseline: _Baseline) -> None:
        copy = self._policy
        with contextlib.suppress(NoAuthError, AuthFailedError), connect(self.endpoints) as client:
            if copy is None or copy.data != baseline.policy or copy.zxid != self._policy_zxid():
                _restore_policy(client, baseline.policy)
            return _empty_tree(client, baseline)
        with self._superuser() as client:
            _restore_policy(client, baseline.policy)
            _empty_tree(client, baseline)
        self._remember_policy(baseline.policy)

    @contextlib.contextmanager
    def _superuser(self) -> Iterator[Client]:
        # A permanent superuser would change what the tests' own clients may do.
        credential = f"{_SUPERUSER}:{secrets.token_hex(16)}"
        self._restart(f"{_SUPERUSER}:{base64.b64encode(hashlib.sha1(credential.encode()).digest()).decode()}")
        try:
            with connect(self.endpoints, auth=[f"digest:{credential}"]) as client:
                yield client
        finally:
            self._restart("")

    def _restart(self, superuser_digest: str) -> None:
        assert self._process.stdin is not None
        self._process.stdin.write(f"{superuser_digest}\n")
        self._process.stdin.flush()
        if not self._started.get():
            raise RuntimeError("\n".join(["the replica did not restart:", *self.output]))

    def _read_output(self) -> None:
        assert self._process.stdout is not None
        with self._process.stdout as lines:
            for line in lines:
                self.output.append(line.rstrip())
                if line.startswith("Grove is ready"):
                    self._started.put(True)
        self._started.put(False)


def _read_baseline(client: Client, policy: bytes | None) -> _Baseline:
    baseline = _Baseline(policy, root_acl=None, root_data=None, quotas=None, reserved=None)
    with contextlib.suppress(NoAuthError):
        root = client.get_acl("/")
        baseline.root_acl, baseline.root_aversion = root.acl, root.stat.aversion
    with contextlib.suppress(NoAuthError):
        baseline.root_data = client.get("/").data
    with contextlib.suppress(NoAuthError):
        # A caller that may not read this znode gets incomplete lists.
        client.get("/zookeeper/quota")
        baseline.quotas = {usage.path: usage.quota for usage in client.list_quotas()}
        baseline.reserved = client.children("/zookeeper")
    return baseline


def _restore_policy(client: Client, policy: bytes | None) -> None:
    current = client.exists(_POLICY)
    if policy is None:
        if current is not None:
            client.delete(_POLICY, version=current.version)
    elif current is None:
        client.create(_POLICY, policy, acl=_POLICY_ACL)
    else:
        client.set(_POLICY, policy, version=current.version)


def _empty_tree(client: Client, baseline: _Baseline) -> None:
    """The policy must have been restored, because it can hide znodes."""
    if baseline.root_acl is not None:
        root = client.get_acl("/")
        if root.acl != baseline.root_acl and root.stat.aversion != baseline.root_aversion:
            client.set_acl("/", baseline.root_acl)
    if baseline.root_data is not None and client.get("/").data != baseline.root_data:
        client.set("/", baseline.root_data)
    missing: list[tuple[str, Quota]] = []
    if baseline.quotas is not None:
        quotas = {usage.path: usage.quota for usage in client.list_quotas()}
        for path, _ in quotas.items() - baseline.quotas.items():
            client.remove_quota(path)
        missing = list(baseline.quotas.items() - quotas.items())
    _delete_znodes(client, baseline)
    for path, quota in missing:
        # A quota outlives its znode, but cannot be set without it.
        if not client.exists(path):
            client.create(path, parents=True)
        client.set_quota(path, quota)
        _delete_znodes(client, baseline)


def _delete_znodes(client: Client, baseline: _Baseline) -> None:
    names = set() if baseline.reserved is None else {*client.children("/zookeeper")} - {*baseline.reserved, "access"}
    reserved = [f"/zookeeper/{name}" for name in names]
    for path in reserved + [f"/{name}" for name in client.children("/") if name != "zookeeper"]:
        with contextlib.suppress(NoNodeError):
            try:
                client.delete(path, subtree=True, break_locks=True)
            except BadArgumentsError:
                # The subtree is too large for one write.
                paths = reversed(client.get_subtree(path, with_data=False).nodes)
                for deletion in [client.pipeline.delete(each, subtree=True, break_locks=True) for each in paths]:
                    with contextlib.suppress(NoNodeError):
                        deletion.result()


def start_replica(
    *, settings: Mapping[str, str | int] | None = None, command: Sequence[str] | None = None, timeout: float = 30
) -> Replica:
    """Runs `grove start` on free ports, with a temporary data directory, and waits until the replica is ready.

    Args:
        settings: Replica settings by flag name, such as `{"session-timeout-min-ms": 500}`. The replica ignores the
            `GROVE_*` variables of this process.
        command: The `grove` command. Default: `GROVE_COMMAND`, `grove` on the PATH, or `node_modules/.bin/grove` in
            the working directory or one of its parents.
        timeout: The maximum startup time, in seconds.
    """
    command = command or _find_command()
    if shutil.which(command[0]) is None:
        raise FileNotFoundError(f"the grove command {command[0]!r} is not an executable file; correct GROVE_COMMAND")
    environment = {name: value for name, value in os.environ.items() if not name.startswith("GROVE_")}
    for name, value in (settings or {}).items():
        environment[f"GROVE_{name.upper().replace('-', '_')}"] = (
            str(value).lower() if isinstance(value, bool) else str(value)
        )
    for _ in range(_PORT_ATTEMPTS):
        replica = Replica(command, environment)
        started = False
        try:
            started = replica._started.get(timeout=timeout)
        except queue.Empty:
            replica.output.append(f"it was not ready within {timeout:g} s")
        finally:
            if not started:
                replica.stop()
        if started:
            return replica
        output = "\n".join(replica.output)
        if "in use" not in output and "--base-port" not in output:
            break
    raise RuntimeError(f"the replica did not start:\n{output}")


def _find_command() -> list[str]:
    if configured := os.environ.get("GROVE_COMMAND", "").strip():
        return [configured] if os.path.isfile(configured) else shlex.split(configured)
    installed = [str(directory / "node_modules" / ".bin") for directory in (Path.cwd(), *Path.cwd().parents)]
    found = shutil.which("grove", path=os.pathsep.join([*os.get_exec_path(), *installed]))
    if found is None:
        raise FileNotFoundError(
            "the grove command was not found. In a clone of Grove, run `npm install` and `npm pack`, then install the "
            "package with `npm install --global ./grovekeeper-*.tgz`; or set GROVE_COMMAND to the command's path"
        )
    return [found]
