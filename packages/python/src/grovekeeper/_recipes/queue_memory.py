"""What a client remembers about a queue, so that the cost of a take does not depend on the number of items."""

from __future__ import annotations

import math
import re
import weakref

from .._core.connection import Connection
from .._proto import coordination_pb2 as pb
from .sorted_entries import SortedEntries
from .znodes import child_of

_MAX_QUEUES = 100
"""The number of queues that one client remembers. The least recently used one is forgotten."""


def _due_ms(name: re.Match[str], child: pb.Child) -> int | None:
    return child.stat.ctime_ms + int(name[2] or 0) if child.HasField("stat") else None


class QueueMemory:
    def __init__(self, path: str, session_id: int) -> None:
        self.session_id = session_id
        self.ready = SortedEntries(child_of(path, "entries"), lambda name, _: int(name[1]))
        """Ranked by priority."""
        self.delayed = SortedEntries(child_of(path, "delayed"), _due_ms)
        """Ranked by the time at which they are due, in milliseconds on the leader's clock."""
        self.leader_ms, self.sampled_at = 0, -math.inf
        """A sample of the leader's clock, and the local time at which it was received."""


_memories: weakref.WeakKeyDictionary[Connection, dict[str, QueueMemory]] = weakref.WeakKeyDictionary()


def memory_of(connection: Connection, path: str) -> QueueMemory:
    """The memory belongs to the client, because applications often create a `Queue` for each take.

    It ends with the session, because a cluster that was recovered between two sessions can have old items again.
    """
    queues, session_id = _memories.setdefault(connection, {}), connection.main.core.id
    memory = queues.pop(path, None)
    if memory is None or memory.session_id != session_id:
        memory = QueueMemory(path, session_id)
    queues[path] = memory
    if len(queues) > _MAX_QUEUES:
        del queues[next(iter(queues))]
    return memory
