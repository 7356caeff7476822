"""The asyncio API. Result types and exceptions are in `grovekeeper`.

    async with grovekeeper.aio.connect("127.0.0.1:7411") as client:
        await client.put("/greeting", "hello")

Use a function that returns a closable object either with `async with`, or with `await` and a later `close()`.
"""

from ._client import Client, connect
from ._coordination import Barrier, Membership, Queue, QueueItem
from ._handles import Lock, Registration, Session, Watch
from ._history import History
from ._pipeline import Pending, Pipeline
from ._views import Cache, Discovery, Observer

__all__ = [
    "Barrier",
    "Cache",
    "Client",
    "Discovery",
    "History",
    "Lock",
    "Membership",
    "Observer",
    "Pending",
    "Pipeline",
    "Queue",
    "QueueItem",
    "Registration",
    "Session",
    "Watch",
    "connect",
]
