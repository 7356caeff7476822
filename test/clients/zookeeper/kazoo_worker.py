"""Repeatedly acquires a lock with kazoo. Prints each fencing token, and holds the lock until a line arrives on stdin."""

import sys

from kazoo.client import KazooClient

client = KazooClient(hosts=sys.argv[1])
client.start()
path = sys.argv[2]
reply = "again"
while reply == "again":
    # The extra pattern makes kazoo recognize the lock nodes of Grove's clients and of Curator.
    lock = client.Lock(path, extra_lock_patterns=("lock-",))
    with lock:
        print(client.exists(f"{path}/{lock.node}").czxid, flush=True)
        reply = sys.stdin.readline().strip()
client.stop()
