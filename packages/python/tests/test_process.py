import os
import socket
import subprocess
import sys
import textwrap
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


PRELUDE = """
import asyncio, atexit, contextlib, gc, os, signal, sys, threading, time
import grovekeeper
from grovekeeper import aio, connect

endpoint = sys.argv[1]

class Owner:
    def __init__(self):
        self.client = connect(endpoint, session_timeout=40)
        self.lock, self.watch = self.client.lock("/l"), self.client.watch("/w")

    def close(self):
        self.watch.close(), self.lock.release(), self.client.close()

class Finalized(Owner):
    __del__ = Owner.close

def generate():
    with connect(endpoint, session_timeout=40) as client, client.lock("/l"), client.watch("/w"):
        yield

async def generate_async():
    async with aio.connect(endpoint, session_timeout=40) as client, client.lock("/l"), client.watch("/w"):
        yield

def on_alarm(handler):
    signal.signal(signal.SIGALRM, lambda *_: handler())
    signal.setitimer(signal.ITIMER_REAL, 0.1)
"""

RELEASING_PROGRAMS = {
    "finalizer by reference count": "Finalized(); os._exit(0)",
    "finalizer by the collector": "owner = Finalized(); owner.cycle = owner; del owner; gc.collect()",
    "finalizers by the collector in the client's threads": """
        garbage, durations = {}, []

        class Cycle:
            def __init__(self, handle):
                self.handle, self.cycle = handle, self

            def __del__(self):
                started = time.monotonic()
                self.handle.close()
                durations.append(time.monotonic() - started)

        threading.setprofile(lambda frame, *_: bool(garbage.pop(frame.f_code.co_name, None)) and gc.collect())
        client = connect(endpoint, session_timeout=40)
        # These functions run in the sending, receiving and polling threads, and on the background loop.
        for count, function in enumerate(["next_frame", "receive", "_handle_event", "tick"]):
            lock = client.lock("/l")
            garbage[function] = Cycle(client if function == "tick" else lock)
            while len(durations) == count:
                with contextlib.suppress(grovekeeper.ClosedError):
                    client.get("/")
        assert max(durations) < 4
        """,
    "atexit handler": "atexit.register(Owner().close)",
    "atexit handler with asyncio": """
        async def start():
            client = await aio.connect(endpoint, session_timeout=40)
            await client.lock("/l")
            atexit.register(lambda: asyncio.run(client.close()))

        asyncio.run(start())
        """,
    "signal handler during a wait": """
        owner = Owner()
        on_alarm(lambda: (owner.close(), os._exit(0)))
        owner.lock.wait_lost()
        """,
    "signal handler during calls": """
        owner = Owner()
        on_alarm(owner.close)
        try:
            while True:
                owner.client.get("/")
        except grovekeeper.ClosedError:
            pass
        """,
    "signal handler while the client's mutexes are held": """
        owner = Owner()

        def interrupt(frame, event, _):
            if event == "call" and frame.f_code.co_name in ("now", "cursor_of"):
                sys.setprofile(None)
                signal.raise_signal(signal.SIGALRM)

        started = time.monotonic()
        for handler, call in [(owner.lock.release, lambda: owner.lock.held), (owner.close, lambda: owner.watch.cursor)]:
            signal.signal(signal.SIGALRM, lambda *_: handler())
            sys.setprofile(interrupt)
            call()
            assert sys.getprofile() is None
        assert time.monotonic() - started < 4
        """,
    "asynchronous generator at the end of asyncio.run": """
        async def start():
            global generator
            await anext(generator := generate_async())

        asyncio.run(start())
        """,
    "coroutine that is closed outside its loop": """
        async def hold():
            async with aio.connect(endpoint, session_timeout=40) as client, client.lock("/l"):
                loop.stop()
                await loop.create_future()

        loop = asyncio.new_event_loop()
        task = loop.create_task(coroutine := hold())
        loop.run_forever()
        loop.set_exception_handler(lambda *_: None)
        coroutine.close()
        """,
}

EXPIRING_PROGRAMS = {
    "finalizers and generators": """
        owner = Finalized()
        owner.lock.release()
        next(generator := generate())
        """,
    "finalizer after the modules were cleared": """
        os.owner, os.modules = Finalized(), list(sys.modules.values())
        """,
    "asynchronous generator of a closed loop": """
        async def start():
            global generator
            await anext(generator := generate_async())

        loop = asyncio.new_event_loop()
        loop.run_until_complete(start())
        loop.close()
        """,
    "busy daemon thread": """
        owner = Finalized()

        def work(client):
            try:
                while True:
                    client.get("/")
            except grovekeeper.ClosedError:
                pass

        threading.Thread(target=work, args=(owner.client,), daemon=True).start()
        """,
}


def run_silently(program: str, replica: Replica) -> None:
    done = run(PRELUDE + textwrap.dedent(program), *replica.endpoints)
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.parametrize("name", RELEASING_PROGRAMS)
def test_closing_releases_the_lock_before_the_exit(name: str, client: Client, grove_replica: Replica) -> None:
    run_silently(RELEASING_PROGRAMS[name], grove_replica)
    client.lock("/l", timeout=0).release()


@pytest.mark.parametrize("name", EXPIRING_PROGRAMS)
def test_closing_during_the_exit_is_silent(name: str, client: Client, grove_replica: Replica) -> None:
    run_silently(EXPIRING_PROGRAMS[name], grove_replica)


def test_a_child_can_connect_unless_its_parent_has_an_open_client(client: Client, grove_replica: Replica) -> None:
    program = """
        def in_child(action):
            if os.fork() == 0:
                try:
                    print(action(), flush=True)
                except RuntimeError as error:
                    print(error, flush=True)
                sys.exit()
            assert os.wait()[1] == 0

        in_child(lambda: connect(endpoint).create("/child").path)
        owner = Finalized()
        in_child(lambda: connect(endpoint).get("/child").path)
        in_child(lambda: owner.client.get("/"))
        owner.close()
        in_child(lambda: connect(endpoint).get("/child").path)
        """
    # gRPC logs every fork of a process that is using it.
    done = run(PRELUDE + textwrap.dedent(program), *grove_replica.endpoints)
    assert (done.returncode, "Traceback" in done.stderr) == (0, False), done.stderr
    created, beside_parent, inherited, after_close = done.stdout.splitlines()
    assert created == after_close == "/child"
    assert "parent had an open Grove client" in beside_parent
    assert "created before fork()" in inherited


def test_a_fork_right_after_close_leaves_both_processes_working(client: Client, grove_replica: Replica) -> None:
    program = """
        for count in range(20):
            with connect(endpoint) as client:
                client.get("/")
            if os.fork() == 0:
                connect(endpoint).create(f"/child-{count}")
                os._exit(0)
            assert os.wait()[1] == 0
        """
    done = run(PRELUDE + textwrap.dedent(program), *grove_replica.endpoints)
    assert done.returncode == 0, done.stderr
    assert all(client.exists(f"/child-{count}") for count in range(20))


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
