"""Repeatedly acquires a lock with kazoo. Prints each fencing token, and holds the lock until a line arrives on stdin."""

import sys
from typing import ClassVar

from kazoo.client import KazooClient
from kazoo.recipe.lock import Lock


class SharedLock(Lock):
    """Names its nodes like Grove's exclusive locks, as in the guide to sharing locks."""

    _NODE_NAME = "-lock-"
    _EXCLUDE_NAMES: ClassVar[list[str]] = ["-lock-", "__lock__"]


client = KazooClient(hosts=sys.argv[1])
client.start()
path = sys.argv[2]
reply = "again"
while reply == "again":
    lock = SharedLock(client, path)
    with lock:
        print(client.exists(f"{path}/{lock.node}").czxid, flush=True)
        reply = sys.stdin.readline().strip()
client.stop()
