"""Renews a session with KeepAlive calls while its own stream cannot get it confirmed."""

import asyncio
import contextlib
import math

from .._errors import ConnectionLossError, GroveError
from .._proto import coordination_pb2 as pb
from .._session.monitor import FRESH_AGE
from .._session.session import Session
from .cluster import Cluster
from .link import Link
from .runtime import now

_REPORT_DELAY = 0.2
"""Seconds that a replica needs to get a renewal confirmed."""
_RENEWAL_TIMEOUT = 2.0
"""Seconds for which a replica may leave a holder's call unanswered before its link is replaced."""


async def keep_alive(cluster: Cluster, session: Session) -> None:
    """Gets one fresh confirmation from any replica, and returns when the next is due. The stream reports errors."""
    timeout = session.monitor.timeout
    request, deadline = _request_of(session), now() + timeout / 2
    retries = cluster.retries(deadline)
    with contextlib.suppress(GroveError):
        while True:
            await cluster.control.recover(cluster.metadata(), deadline)
            link = cluster.link(cluster.control)
            try:
                # A response has the confirmation of earlier activity, so only the second one is certain to be fresh.
                for _ in range(2):
                    age = await _call(cluster, session, request, link, retries.attempt_timeout(1), silence=1)
                    if age <= min(FRESH_AGE, timeout / 4):
                        break
                    await asyncio.sleep(_REPORT_DELAY)
                else:
                    raise ConnectionLossError("the leader does not confirm the session through this replica")
                break
            except GroveError as error:
                await retries.after(error, link, None)
    await asyncio.sleep(min(timeout / 8, FRESH_AGE / 2))


async def renew_everywhere(cluster: Cluster, session: Session) -> None:
    """Calls KeepAlive at every endpoint until it is cancelled. The stream reports errors."""
    request, interval = _request_of(session), min(session.monitor.timeout / 20, 0.5)

    async def renew_at(endpoint: str) -> None:
        while session.id == request.session_id and session.ended is None:
            link, due = cluster.renewals.link(endpoint), now() + interval
            try:
                await _call(cluster, session, request, link, _RENEWAL_TIMEOUT)
            except GroveError:
                cluster.renewals.abandon(link)
            await asyncio.sleep(due - now())

    with cluster.renewals:
        await asyncio.gather(*map(renew_at, cluster.settings.endpoints))


def _request_of(session: Session) -> pb.KeepAliveRequest:
    return pb.KeepAliveRequest(session_id=session.id, session_secret=session.secret)


async def _call(
    cluster: Cluster,
    session: Session,
    request: pb.KeepAliveRequest,
    link: Link,
    timeout: float,
    silence: float = math.inf,
) -> float:
    """Makes one call, records its confirmation, and returns the age of that in seconds."""
    sent = now()
    received = await link.unary(
        "KeepAlive", request.SerializeToString(), cluster.metadata(), timeout, "", silence=silence
    )
    # The response's zxid is ignored, because earlier events may still be on their way.
    age = pb.KeepAliveResponse.FromString(received).confirmed_ms_ago / 1000
    with cluster.mutex:
        if session.id == request.session_id:
            session.monitor.keep_alive(sent, age, now())
    return age
