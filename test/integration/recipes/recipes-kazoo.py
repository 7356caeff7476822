"""The kazoo side of recipes-kazoo.test.ts. usage: recipes-kazoo.py HOSTS

Reads one command per line, as a JSON array [name, ...arguments], and prints its result as one line of JSON.
"""

import json
import sys
from typing import Any, Optional

from kazoo.client import KazooClient


class Commands:
    def __init__(self, client: KazooClient) -> None:
        self.client = client
        self.lock: Any = None
        # Kept between commands: a LockingQueue creates its directories only on first use.
        self.queues: dict = {}

    def acquire(self, kind: str, path: str, blocking: bool) -> bool:
        self.lock = getattr(self.client, kind)(path, "python")
        return self.lock.acquire(blocking=blocking)

    def release(self) -> bool:
        return self.lock.release()

    def contenders(self) -> list:
        return self.lock.contenders()

    def add(self, path: str, amount: int) -> int:
        counter = self.client.Counter(path)
        counter += amount
        return counter.value

    def put(self, path: str, text: str) -> None:
        self._queue(path).put(text.encode(), 7)

    def size(self, path: str) -> int:
        return len(self._queue(path))

    def take(self, path: str) -> Optional[str]:
        queue = self._queue(path)
        data = queue.get(10)
        return data.decode() if queue.consume() else None

    def _queue(self, path: str) -> Any:
        return self.queues.setdefault(path, self.client.LockingQueue(path))


def main(hosts: str) -> None:
    client = KazooClient(hosts=hosts)
    client.start()
    commands = Commands(client)
    for line in sys.stdin:
        name, *arguments = json.loads(line)
        try:
            result = getattr(commands, name)(*arguments)
        except Exception as error:
            result = {"error": repr(error)}
        print(json.dumps(result), flush=True)
    client.stop()


main(*sys.argv[1:])
