"""The work that the WSGI and Celery applications do."""

import atexit
import os
import time

import grovekeeper

_clients: dict[int, grovekeeper.Client] = {}


def process_client() -> grovekeeper.Client:
    """Returns this process's client, which holds a lock under /workers until it is closed."""
    pid = os.getpid()
    if pid not in _clients:
        client = grovekeeper.connect(session_timeout=40)
        if _clients.setdefault(pid, client) is client:
            atexit.register(client.close)
            client.lock(f"/workers/{pid}")
        else:
            client.close()
    return _clients[pid]


def increment() -> None:
    client = process_client()
    with client.lock("/lock"):
        value = int(client.get("/counter").data)
        time.sleep(0.01)
        client.set("/counter", str(value + 1))


if os.environ.get("CONNECT_AT_IMPORT"):
    process_client()
