"""Works on a LockingQueue, and prints "handled 0 DATA" before it consumes each item. Usage: kazoo_queue_worker.py HOSTS PATH"""

import sys
import threading
import time

from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss, SessionExpiredError


def work_until_disconnected(client: KazooClient) -> None:
    disconnected = threading.Event()
    client.add_listener(lambda _: disconnected.set())
    queue = client.LockingQueue(sys.argv[2])
    while not disconnected.is_set():
        data = queue.get(timeout=1)
        if data is not None:
            time.sleep(0.1)
            print("handled 0", data.decode(), flush=True)
            if not queue.consume():
                return


# LockingQueue forgets a claim whose response was lost. Only the end of the session frees that item.
while True:
    client = KazooClient(hosts=sys.argv[1], timeout=4)
    client.start(timeout=60)
    try:
        work_until_disconnected(client)
    except (ConnectionLoss, SessionExpiredError):
        pass
    client.stop()
    client.close()
