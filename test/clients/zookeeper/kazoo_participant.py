"""Reads "acquire ID RECIPE PATH [PATTERN...]" and "release ID" from stdin. Prints "held ID" and "released ID"."""

import sys
import threading

from kazoo.client import KazooClient

client = KazooClient(hosts=sys.argv[1], timeout=30)
client.start()
releases: dict[str, threading.Event] = {}


def report(state: str, name: str) -> None:
    sys.stdout.write(f"{state} {name}\n")
    sys.stdout.flush()


def hold(name: str, recipe: str, path: str, *patterns: str) -> None:
    def work() -> None:
        report("held", name)
        releases[name].wait()

    if recipe == "Election":
        client.Election(path).run(work)
    elif recipe == "Semaphore":
        with client.Semaphore(path, max_leases=2):
            work()
    else:
        with getattr(client, recipe)(path, extra_lock_patterns=patterns):
            work()
    report("released", name)


for line in sys.stdin:
    action, name, *arguments = line.split()
    if action == "acquire":
        releases[name] = threading.Event()
        threading.Thread(target=hold, args=(name, *arguments), daemon=True).start()
    else:
        releases[name].set()
client.stop()
