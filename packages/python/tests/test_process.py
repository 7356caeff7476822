from __future__ import annotations

import os
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from grovekeeper import Client
from grovekeeper.testing import Replica, start_replica

from waiting import eventually


def run(program: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([sys.executable, "-c", program, *arguments], capture_output=True, text=True, timeout=30)


def test_the_interpreter_exits_without_close(client: Client, grove_replica: Replica) -> None:
    program = "import sys, grovekeeper; c = grovekeeper.connect(sys.argv[1]); c.lock('/l'); c.cache('/c'); c.session()"
    done = run(program, *grove_replica.endpoints)
    assert (done.returncode, done.stderr) == (0, "")


def test_a_forked_child_neither_holds_nor_releases_the_lock(client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    with client.lock("/l") as lock:
        with monkeypatch.context() as child:
            child.setattr(os, "getpid", lambda: -1)
            held = lock.held
            with pytest.raises(RuntimeError, match="fork"):
                client.get("/")
            lock.close()
        assert (held, lock.held) == (False, True)


def test_the_plugin_does_not_import_grpc() -> None:
    assert run("import sys, pytest_grovekeeper; print('grpc' in sys.modules)").stdout == "False\n"


def test_a_killed_test_process_leaves_no_replica(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    program = "import os, grovekeeper.testing as t; r = t.start_replica(); print(*r.endpoints, flush=True)"
    program += "; os.kill(os.getpid(), 9)"
    port = int(run(program).stdout.rpartition(":")[2])
    eventually(lambda: not list(tmp_path.glob("grove-*")))
    with socket.socket() as probe:
        assert probe.connect_ex(("127.0.0.1", port)) != 0


def test_a_missing_command_is_explained(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("GROVE_COMMAND", raising=False)
    monkeypatch.setattr("shutil.which", lambda *_, **__: None)
    with pytest.raises(FileNotFoundError, match="npm pack"):
        start_replica()
