"""Runs applications under Gunicorn, Celery and Uvicorn. Each request increments a counter while it holds a lock."""

import contextlib
import http.client
import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from grovekeeper import Client


class Server:
    def __init__(self, process: subprocess.Popen[bytes], port: int) -> None:
        self.process = process
        self._port = port

    def get(self, path: str = "/") -> str:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self._port, timeout=40)) as connection:
            connection.request("GET", path)
            response = connection.getresponse()
            assert response.status == 200
            return response.read().decode()

    def get_concurrently(self, paths: list[str]) -> list[str]:
        with ThreadPoolExecutor(len(paths)) as pool:
            return list(pool.map(self.get, paths))


@contextlib.contextmanager
def serve(command: str, **environment: str) -> Iterator[Server]:
    """Runs a module, in whose arguments `{fd}` is a listening socket. It must shut down gracefully and log no error."""
    with socket.create_server(("127.0.0.1", 0)) as listener, tempfile.TemporaryFile("w+") as log:
        process = subprocess.Popen(
            [sys.executable, "-m", *command.format(fd=listener.fileno()).split()],
            env=os.environ | environment,
            stdout=log,
            stderr=log,
            pass_fds=[listener.fileno()],
            start_new_session=True,
        )
        try:
            yield Server(process, listener.getsockname()[1])
            process.terminate()
            # Gunicorn would kill a hung worker after 30 s. Uvicorn raises the signal again after its shutdown.
            assert process.wait(20) in (0, -signal.SIGTERM)
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
            log.seek(0)
            print(output := log.read())
        assert not any(text in output for text in ("Traceback", "Exception", "ERROR"))


def gunicorn(options: str, **environment: str) -> contextlib.AbstractContextManager[Server]:
    return serve(f"gunicorn --bind fd://{{fd}} --no-control-socket {options} wsgi_app:application", **environment)


def held_worker_locks(client: Client) -> list[str]:
    return [name for name in client.children("/workers") if client.leader(f"/workers/{name}") is not None]


@pytest.fixture(autouse=True)
def _znodes(client: Client) -> None:
    client.create("/counter", "0")
    client.create("/workers")


@pytest.mark.parametrize(
    ("options", "environment"),
    [
        pytest.param("-k sync", {"CONNECT_AT_IMPORT": "1"}, id="sync"),
        pytest.param("-k sync --preload", {}, id="sync, preload"),
        pytest.param("-k gevent", {"CONNECT_AT_IMPORT": "1"}, id="gevent"),
        pytest.param("-k gevent --preload", {}, id="gevent, preload"),
        pytest.param("-k gevent --preload -c python:patching_config", {}, id="gevent, preload, patched master"),
    ],
)
def test_gunicorn_restarts_and_shuts_down(options: str, environment: dict[str, str], client: Client) -> None:
    # A second worker might still be booting at the shutdown, and would then miss Gunicorn's signal.
    with gunicorn(f"--workers 1 {options}", **environment) as server, ThreadPoolExecutor() as pool:
        (worker,) = set(server.get_concurrently(["/"] * 6))
        os.kill(int(worker), signal.SIGTERM)
        client.lock(f"/workers/{worker}", timeout=20).release()
        assert worker not in server.get_concurrently(["/"] * 4)

        with client.lock("/gate"), client.watch("/started") as started:
            in_flight = pool.submit(server.get, "/slow")
            started.next(20)
            server.process.terminate()
            time.sleep(0.5)
        assert in_flight.result().isdigit()
        server.process.wait(20)
    assert client.get("/counter").data == b"11"
    assert held_worker_locks(client) == []


@pytest.mark.parametrize("worker", ["sync", "gevent", "gevent -c python:patching_config"])
def test_workers_refuse_to_connect_after_their_master(worker: str) -> None:
    with gunicorn(f"-k {worker} --preload", CONNECT_AT_IMPORT="1") as server:
        assert "connect only after forking" in server.get()


@pytest.mark.parametrize("pool", ["prefork --max-tasks-per-child 2", "gevent"])
def test_celery_runs_tasks(pool: str, client: Client, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("BROKER_DIRECTORY", str(tmp_path))
    send = "import celery_app\nfor _ in range(6): celery_app.increment.delay()"
    subprocess.run([sys.executable, "-c", send], check=True, timeout=60)
    with client.cache("/counter") as cache, serve(f"celery -A celery_app worker --concurrency 2 --pool {pool}"):
        cache.wait_for(lambda nodes: nodes["/counter"].data == b"6", 60)


def test_fastapi_serves_async_and_sync_endpoints(client: Client) -> None:
    with serve("uvicorn --fd {fd} fastapi_app:app") as server:
        server.get_concurrently(["/async", "/sync"] * 4)
        assert client.get("/counter").data == b"8"
        assert len(held_worker_locks(client)) == 2
    client.lock("/workers/lifespan", timeout=0).release()
