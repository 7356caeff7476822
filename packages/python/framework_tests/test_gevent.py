"""Each test runs in its own process, because monkey patching cannot be undone."""

import re
import subprocess
import sys
import textwrap

import pytest

from grovekeeper import Client

PATCH = "from gevent import monkey; monkey.patch_all()\n"
IMPORT = "from grovekeeper import connect\n"


def run(program: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, timeout=50)


def run_silently(program: str) -> None:
    done = run(program)
    assert (done.returncode, done.stderr) == (0, ""), done.stderr


@pytest.mark.parametrize("start", [PATCH + IMPORT, IMPORT + PATCH], ids=["patch first", "import first"])
def test_the_client_works_and_exits_with_open_handles(start: str, client: Client) -> None:
    program = """
        import atexit, gevent_scenarios

        gevent_scenarios.run_all()

        def generate():
            with connect() as client, client.lock("/expires"), client.cache("/n"), client.observe("/election"):
                yield

        next(generator := generate())
        atexit.register(connect().lock("/released").release)
        """
    run_silently(start + textwrap.dedent(program))
    client.lock("/released", timeout=0).release()


def test_the_first_client_can_be_an_asyncio_client() -> None:
    run_silently(PATCH + "import gevent_scenarios; gevent_scenarios.asyncio_application()")


@pytest.mark.parametrize("blocked", [0, 0.5], ids=["gRPC is polling", "gRPC is between polls"])
def test_a_forked_child_leaves_the_lock_to_its_parent(blocked: float) -> None:
    program = f"""
        import os, sys, time

        with connect() as client, client.lock("/l") as lock:
            monkey.get_original("time", "sleep")({blocked})
            if os.fork() == 0:
                time.sleep(1.5)
                sys.exit(lock.held)
            assert os.waitpid(-1, 0)[1] == 0
            assert lock.held
        """
    done = run(PATCH + IMPORT + textwrap.dedent(program))
    assert (done.returncode, "Traceback" in done.stderr) == (0, False), done.stderr


REFUSED = {
    "eventlet": ("import eventlet; eventlet.monkey_patch(); connect()", "under eventlet.*use gevent or threads"),
    "eventlet after connect": (
        "client = connect(); import eventlet; eventlet.monkey_patch(); client.get('/')",
        "under eventlet.*use gevent or threads",
    ),
    "gevent after connect": (f"client = connect(); {PATCH}client.get('/')", r"call monkey.patch_all\(\) first"),
    "gevent without threads": (
        "from gevent import monkey; monkey.patch_all(thread=False); connect()",
        "not patched threading.*default arguments",
    ),
    "native thread": (
        f"{PATCH}import gevent; gevent.get_hub().threadpool.apply(connect)",
        "native thread.*greenlet of the main thread",
    ),
}


@pytest.mark.parametrize("name", REFUSED)
def test_what_cannot_work_is_refused(name: str) -> None:
    program, message = REFUSED[name]
    done = run(IMPORT + program)
    assert done.returncode == 1, done.stderr
    assert re.search(f"RuntimeError: .*{message}", done.stderr), done.stderr


def test_an_exit_that_interrupts_a_greenlet_of_grpc_ends_the_process(client: Client) -> None:
    program = """
        import sys, time

        def interrupt(frame, event, argument):
            if frame.f_back is not None and frame.f_back.f_code.co_name == "consume_request_iterator":
                sys.settrace(None)
                sys.exit(7)

        client = connect()
        sys.settrace(interrupt)
        client.pipeline.get("/")
        time.sleep(10)
        """
    assert run(PATCH + IMPORT + textwrap.dedent(program)).returncode == 7
