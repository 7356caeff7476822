"""Contends for the lock with kazoo over the ZooKeeper protocol. Reports to the test like lock_worker.py."""

import sys
import time

from kazoo.client import KazooClient


def say(*words):
    print(*words, flush=True)
    return sys.stdin.readline().strip()


endpoints, path, work_ms = sys.argv[1], sys.argv[2], int(sys.argv[3])
client = KazooClient(hosts=endpoints)
client.start()
while say("wants") == "go":
    # The extra pattern makes kazoo recognize the lock nodes of RecipeService and Curator.
    lock = client.Lock(path, extra_lock_patterns=("lock-",))
    with lock:
        token = client.exists(f"{path}/{lock.node}").czxid
        say("enters", token)
        time.sleep(work_ms / 1000)
        say("works", token)
        say("leaves", token)
client.stop()
