"""Reads "acquire ID RECIPE PATH" and "release ID" from stdin. Prints "held ID", "refused ID" and "released ID"."""

import sys
import threading

from kazoo.client import KazooClient
from kazoo.exceptions import BadArgumentsError
from kazoo.recipe.lock import Lock


class SharedLock(Lock):
    _NODE_NAME = "-lock-"
    _EXCLUDE_NAMES = ["-lock-", "__lock__"]


client = KazooClient(hosts=sys.argv[1], timeout=30)
client.start()
releases: dict[str, threading.Event] = {}


def report(state: str, name: str) -> None:
    sys.stdout.write(f"{state} {name}\n")
    sys.stdout.flush()


def hold(name: str, recipe: str, path: str) -> None:
    def work() -> None:
        report("held", name)
        releases[name].wait()

    try:
        if recipe == "Election":
            client.Election(path).run(work)
        elif recipe == "Semaphore":
            with client.Semaphore(path, max_leases=2):
                work()
        else:
            with SharedLock(client, path) if recipe == "SharedLock" else getattr(client, recipe)(path):
                work()
    except BadArgumentsError:
        report("refused", name)
    else:
        report("released", name)


for line in sys.stdin:
    action, name, *arguments = line.split()
    if action == "acquire":
        releases[name] = threading.Event()
        threading.Thread(target=hold, args=(name, *arguments), daemon=True).start()
    else:
        releases[name].set()
client.stop()
