"""Follows kazoo's own test_read_only. Takes the hosts, and the IDs of the replica processes to stop."""

import os
import signal
import sys
import threading
import time

from kazoo.client import KazooClient
from kazoo.protocol.states import KeeperState

client = KazooClient(hosts=sys.argv[1], read_only=True)
client.start()
entered = threading.Event()


@client.add_listener
def listen(_state: str) -> None:
    if client.client_state == KeeperState.CONNECTED_RO:
        entered.set()


start = time.monotonic()
for pid in sys.argv[2:]:
    os.kill(int(pid), signal.SIGKILL)
assert entered.wait(6), "the client has not entered read-only mode within 6 s"
assert client.get_children("/") == ["zookeeper"]
print(f"read-only after {time.monotonic() - start:.1f} s", flush=True)
os._exit(0)
