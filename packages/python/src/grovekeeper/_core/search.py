"""Finds a usable replica without spending a silence limit on each frozen one."""

import asyncio
import itertools
from collections.abc import Callable

from .._errors import GroveError, TlsError, WrongClusterError
from .link import PING, Link, Metadata
from .retries import UNAVAILABLE
from .runtime import done_within, now
from .status import PeerPortError

_HEDGE_DELAY = 0.3
"""Seconds for which a probe may remain unanswered before the next one starts."""
_FIRST_HEDGE_DELAY = 0.1
"""The same for the data route's first probe. A replica that pauses repeatedly has already cost about 2.5 s."""
_SYNC_GRACE = 0.6
"""Seconds for which a replica that responds, but answers no sync, is passed over in favour of later candidates."""
_SEARCH_TIMEOUT = 4.0


async def _answers(link: Link, method: str, request: bytes, metadata: Metadata) -> bool:
    try:
        await link.unary(method, request, metadata, _SEARCH_TIMEOUT, "")
    except GroveError as error:
        # Any other error, such as a demand for credentials, is the response of a working replica.
        return not isinstance(error, (*UNAVAILABLE, WrongClusterError, TlsError, PeerPortError))
    return True


async def _is_usable(link: Link, metadata: Metadata, needs_leader: bool) -> bool:
    if needs_leader:
        return await _answers(link, "Sync", PING, metadata)
    if not await _answers(link, "GetServerInfo", b"", metadata):
        return False
    # A replica also responds between two pauses, but it does not keep up with its leader then.
    due, ping = now() + _SYNC_GRACE, link.ping()
    if not (await done_within(ping, _SYNC_GRACE) and ping.result()):
        await asyncio.sleep(due - now())
    return True


async def search(
    count: int, new_link: Callable[[int], Link], metadata: Metadata, needs_leader: bool
) -> tuple[int, Link] | None:
    """Probes `count` candidates in order, and returns the number and the link of the first that is usable.

    Each candidate has at most one probe in flight. While any probe is unanswered, the candidates that have failed are
    probed again, because they may have been electing a leader. Returns None if all have failed, or after a timeout.
    """
    deadline = now() + _SEARCH_TIMEOUT
    probes: dict[int, tuple[asyncio.Task[bool], Link]] = {}
    try:
        for turn in itertools.count():
            candidate, is_first_round = turn % count, turn < count
            if now() >= deadline or not (probes or is_first_round):
                break
            if candidate not in probes:
                link = new_link(candidate)
                probes[candidate] = asyncio.create_task(_is_usable(link, metadata, needs_leader)), link
            elif len(probes) < count:
                continue
            due = now() + (_HEDGE_DELAY if turn or needs_leader else _FIRST_HEDGE_DELAY)
            while probes and now() < due:
                tasks = [task for task, _ in probes.values()]
                await asyncio.wait(tasks, timeout=due - now(), return_when=asyncio.FIRST_COMPLETED)
                for number, (task, link) in list(probes.items()):
                    if task.done():
                        del probes[number]
                        if task.result():
                            return number, link
                        link.skip_address()
                        link.retire()
                if is_first_round and candidate not in probes:
                    break
            if candidate in probes:
                probes[candidate][1].skip_address()
        return None
    finally:
        for task, link in probes.values():
            task.cancel()
            link.retire()
