"""The names and the order of lock nodes, tested against `packages/recipes/src/lock-rules/cases.json`."""

import re
from collections.abc import Sequence
from typing import NamedTuple

from .._types import LockNaming

INSTANCE_TAG = "instance-"
CURATOR_LEASES = "leases"
"""The child of a lock path under which Curator's semaphores create their permits."""
KAZOO_MUTEX_SUFFIX = "-__lock__"
"""kazoo's Semaphore keeps its internal lock at its path plus this suffix, and never deletes that znode."""

_TAGS = {
    "curator": {"exclusive": "lock-", "read": "__READ__", "write": "__WRIT__", "election": "latch--lock-"},
    "kazoo": {"exclusive": "__lock__", "read": "__rlock__", "write": "__lock__", "election": "__lock__"},
}
_LATCH_TAG = "latch-"
_KINDS = {
    **dict.fromkeys(("lock-", "__lock__", _LATCH_TAG), "exclusive"),
    **dict.fromkeys(("__READ__", "__rlock__"), "read"),
    "__WRIT__": "write",
    INSTANCE_TAG: "instance",
}
_CONFLICTS = {
    "exclusive": ("exclusive", "read", "write", "semaphore"),
    "write": ("exclusive", "read", "write", "semaphore"),
    "read": ("exclusive", "write", "semaphore"),
    "semaphore": ("exclusive", "read", "write"),
    "instance": (),
}
_SEQUENCE = r"(-[0-9]{9,10}|[0-9]{10})\Z"
"""Matches the suffix of a sequential znode, an int32 that wraps around."""
_NAME = re.compile(rf"({'|'.join(_KINDS)}|permits-([0-9]{{1,10}})-){_SEQUENCE}")
_CURATOR_PERMIT = re.compile(f"lease-{_SEQUENCE}")
_KAZOO_PERMIT = re.compile(r"[0-9a-f]{12}4[0-9a-f]{3}[89ab][0-9a-f]{15}")


class LockNode(NamedTuple):
    name: str
    kind: str
    permits: int
    sequence: int
    is_latch: bool


def lock_tag(kind: str, naming: LockNaming) -> str:
    """Returns the part of a name that precedes the sequence number."""
    if naming not in _TAGS:
        raise ValueError(f"naming must be 'curator' or 'kazoo', not {naming!r}")
    return _TAGS[naming][kind]


def semaphore_tag(permits: int) -> str:
    return f"permits-{permits}-"


def parse_lock_node(name: str) -> LockNode | None:
    if (match := _NAME.search(name)) is None:
        return None
    tag, permits, sequence = match.groups()
    return LockNode(name, _KINDS.get(tag, "semaphore"), int(permits or 1), int(sequence), tag == _LATCH_TAG)


def _sequence_distance(sequence: int, origin: int) -> int:
    """Returns the difference as an int32, which keeps the order of sequence numbers when they wrap around."""
    return (sequence - origin + 2**31) % 2**32 - 2**31


def first_candidate(names: Sequence[str]) -> str | None:
    """Returns the name of the leader's lock node."""
    return _oldest([node for node in map(parse_lock_node, names) if node is not None and node.kind != "instance"])


def first_instance(names: Sequence[str]) -> str | None:
    """Returns the name of the oldest registration."""
    return _oldest([node for node in map(parse_lock_node, names) if node is not None and node.kind == "instance"])


def _oldest(nodes: Sequence[LockNode]) -> str | None:
    return min(nodes, key=lambda node: _sequence_distance(node.sequence, nodes[0].sequence)).name if nodes else None


class Position:
    """The position of one lock node among the children of its path. Only earlier nodes can block it.

    `is_partial` means that there are earlier children than `names`.
    """

    def __init__(self, node: LockNode, names: Sequence[str], is_partial: bool = False) -> None:
        others = filter(None, map(parse_lock_node, names))
        earlier = [other for other in others if _sequence_distance(other.sequence, node.sequence) < 0]
        conflicts = [other for other in earlier if other.kind in _CONFLICTS[node.kind]]
        permits = [other for other in earlier if other.kind == node.kind == "semaphore"]
        # The nodes that can hold permits beside this one, without exceeding the number of any of them.
        numbers = sorted((min(other.permits, node.permits) for other in permits), reverse=True)
        company = sum(number >= holders for holders, number in enumerate(numbers, 2))
        self.ahead = len(conflicts) + len(permits) - company
        """The number of nodes that must be deleted before this one holds the lock."""
        blockers = conflicts + permits if node.permits == 1 else conflicts
        self.blocker = max(blockers, key=lambda other: _sequence_distance(other.sequence, node.sequence), default=None)
        """The nearest node that must be deleted. None if any holder of a permit can make room."""
        permits.sort(key=lambda other: _sequence_distance(other.sequence, node.sequence))
        self.watched = [self.blocker] if self.blocker else permits[-node.permits :] if is_partial else []
        """The nodes of which one must be deleted first. Empty near the head of a semaphore's queue."""
        self.refusal: str | None = None
        """Why the node must leave the queue."""
        if node.kind != "instance" and any(other.is_latch for other in earlier):
            self.refusal = (
                "the path is in use by Curator's LeaderLatch; use another path, or Curator's LeaderSelector, "
                "which can share a path with Grove"
            )
        elif node.kind == "semaphore" and foreign_semaphore_clues(names):
            self.refusal = (
                "the path is in use by a semaphore of Curator or kazoo, which does not count Grove's permits; "
                "use another path"
            )


def foreign_semaphore_clues(names: Sequence[str]) -> list[str]:
    """Returns what must be read to tell another library's semaphore from znodes with similar names."""
    clues = {"leases": CURATOR_LEASES in names, "hasKazooMutex": any(map(_KAZOO_PERMIT.fullmatch, names))}
    return [clue for clue, is_present in clues.items() if is_present]


def foreign_semaphore_refusal(leases: Sequence[str], has_kazoo_mutex: bool) -> str | None:
    """Returns why no lock may be granted. A lock cannot wait for these permits, because their owners ignore it."""
    if any(map(_CURATOR_PERMIT.search, leases)):
        return (
            "the path is in use by Curator's InterProcessSemaphoreMutex or InterProcessSemaphoreV2, which ignore "
            "Grove's locks; use another path, or Curator's InterProcessMutex"
        )
    if has_kazoo_mutex:
        return "the path is in use by kazoo's Semaphore, which ignores Grove's locks; use another path, or kazoo's Lock"
    return None
