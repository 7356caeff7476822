"""The names of a queue's entries, its attempt records, and the order in which workers claim entries."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from .._proto import coordination_pb2 as pb
from .lock_rules import SEQUENCE, sequence_distance

ENTRY = re.compile(f"entry-([0-9]{{3}})-(?:([0-9]+)ms-)?{SEQUENCE}")
"""The groups are the priority, the delay in milliseconds, and the sequence number."""
_MAX_CLOCK_SKEW_MS = 60_000
"""A record that is further in the future was written by a leader whose clock was ahead, and has no backoff."""


def entry_prefix(priority: int) -> str:
    return f"entry-{priority:03}-"


def in_order(names: Iterable[str]) -> list[str]:
    """Returns the names of the entries by priority, and then by age."""
    entries = list(filter(None, map(ENTRY.match, names)))
    origin = int(entries[0][3]) if entries else 0
    entries.sort(key=lambda entry: (entry[1], sequence_distance(int(entry[3]), origin)))
    return [entry[0] for entry in entries]


class Attempts(NamedTuple):
    """The record in `attempts/NAME`. It is written with each claim, and again if the work fails."""

    started: int
    delay_ms: int
    """The backoff, counted from the record's modification time."""
    yield_to: str | None
    """The entry that must be taken before this one is retried."""
    stat: pb.Stat

    def encode(self) -> bytes:
        return json.dumps({"count": self.started, "delayMs": self.delay_ms, "yieldTo": self.yield_to}).encode()

    def remaining_backoff_ms(self, leader_ms: float) -> float:
        is_skewed = self.stat.mtime_ms > leader_ms + _MAX_CLOCK_SKEW_MS
        return 0 if is_skewed else max(0, self.stat.mtime_ms + self.delay_ms - leader_ms)


def decode_attempts(data: bytes, stat: pb.Stat) -> Attempts:
    """Invalid fields get their defaults, so that a corrupted record does not block the queue."""
    try:
        fields = {**json.loads(data)}
    except (ValueError, TypeError):
        fields = {}
    count, delay_ms = (n if type(n) is int and 0 < n < 2**53 else 0 for n in map(fields.get, ("count", "delayMs")))
    return Attempts(count, delay_ms, name if isinstance(name := fields.get("yieldTo"), str) else None, stat)


def claim_order(available: Sequence[str], records: Mapping[str, Attempts]) -> list[str]:
    """Retries the least recently attempted entry first, and lets one untried entry go ahead of each retry.

    A backoff alone would let a failing entry starve the others, because an attempt can outlast it.
    """
    retries = sorted(filter(records.__contains__, available), key=lambda name: records[name].stat.mzxid, reverse=True)
    untried, order = set(available) - records.keys(), []
    for name in available:
        if name not in untried:
            name = retries.pop()
            if (first := records[name].yield_to) is not None and first in untried:
                order.append(first)
        order.append(name)
    return list(dict.fromkeys(order))
