"""Starts a real replica for tests. The pytest fixtures `grove_replica` and `grove_client` are built on this module."""

from __future__ import annotations

import base64
import contextlib
import hashlib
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
from collections.abc import Mapping, Sequence
from pathlib import Path

from . import Acl, AuthFailedError, BadArgumentsError, Client, NoAuthError, NoNodeError, Permission, connect

__all__ = ["Replica", "start_replica"]

_CLIENT_PORT_OFFSET = 11
_PORT_ATTEMPTS = 5
_SUPERUSER = "grovekeeper-testing"
_POLICY = "/zookeeper/access"
_OPEN_ACL = [Acl("world", "anyone", Permission.ALL)]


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
        with contextlib.suppress(NoAuthError, AuthFailedError), connect(self.endpoints) as client:
            return _empty_tree(client)
        # A permanent superuser would change what the tests' own clients may do.
        credential = f"{_SUPERUSER}:{secrets.token_hex(16)}"
        self._restart(f"{_SUPERUSER}:{base64.b64encode(hashlib.sha1(credential.encode()).digest()).decode()}")
        try:
            with connect(self.endpoints, auth=[f"digest:{credential}"]) as client:
                _empty_tree(client)
        finally:
            self._restart("")

    def __enter__(self) -> Replica:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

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


def _empty_tree(client: Client) -> None:
    # The policy comes first, because it can hide znodes.
    with contextlib.suppress(NoNodeError):
        client.delete(_POLICY, version=client.get(_POLICY).stat.version)
    for usage in client.list_quotas():
        client.remove_quota(usage.path)
    if client.get_acl("/").acl != _OPEN_ACL:
        client.set_acl("/", _OPEN_ACL)
    if client.get("/").data:
        client.set("/", b"")
    reserved = [f"/zookeeper/{name}" for name in client.children("/zookeeper") if name not in ("config", "quota")]
    for path in reserved + [f"/{name}" for name in client.children("/") if name != "zookeeper"]:
        with contextlib.suppress(NoNodeError):
            try:
                client.delete(path, subtree=True)
            except BadArgumentsError:
                # The subtree is too large for one write.
                paths = reversed(client.get_subtree(path, with_data=False).nodes)
                for deletion in [client.pipeline.delete(each, subtree=True) for each in paths]:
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
