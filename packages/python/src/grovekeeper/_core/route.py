"""The choice of the replica for a group of calls."""

import asyncio

from .._errors import GroveError, OperationTimeoutError, TlsError
from .._settings import Settings
from .link import Link, Metadata
from .resolver import Resolver
from .runtime import done_within, log, now
from .search import search
from .status import BrokenConnectionError


class Route:
    """All calls on a route use one link until a call on it fails. The next link leads to the next endpoint."""

    def __init__(self, settings: Settings, guide: Route | None = None) -> None:
        """The first link leads to the endpoint that `guide` uses at that time."""
        self._settings = settings
        self._guide = guide
        self._needs_leader = guide is not None
        """The control route's renewals need a leader, whereas a replica without one can still serve reads."""
        self._resolvers: dict[str, Resolver] = (
            {endpoint: Resolver(endpoint) for endpoint in settings.endpoints} if guide is None else guide._resolvers
        )
        self._index: int | None = None
        self._has_timed_out = False
        self._needs_search = False
        self._search: asyncio.Task[None] | None = None
        self.current: Link | None = None
        self.has_failed = False

    @property
    def endpoint(self) -> str:
        return self._settings.endpoints[self._index or 0]

    def link(self) -> Link:
        if self.current is None:
            if self._index is None and self._guide is not None:
                self._index = self._guide._index
            self.current = self.new_link(self.endpoint)
        return self.current

    async def recover(self, metadata: Metadata, deadline: float) -> None:
        """After a failure, searches for a usable replica. Concurrent callers share one search.

        Trying several frozen replicas in turn would outlast a lock and the time limit of a failover. If the search
        finds no replica, the next link leads to the next endpoint, whose error the caller can report.
        """
        if self._needs_search:
            if self._search is None or self._search.done():
                self._search = asyncio.create_task(self._move_to_usable_replica(metadata))
            await done_within(self._search, deadline - now())

    async def _move_to_usable_replica(self, metadata: Metadata) -> None:
        endpoints, first = self._settings.endpoints, self._index or 0
        # A single endpoint can lead to several replicas, through a load balancer or a name with several addresses.
        indexes = [(first + step) % len(endpoints) for step in range(max(3, len(endpoints)))]
        found = await search(
            len(indexes), lambda number: self.new_link(endpoints[indexes[number]]), metadata, self._needs_leader
        )
        self._needs_search = False
        if found is not None:
            self._retire_link()
            self.adopt(indexes[found[0]], found[1])

    def new_link(self, endpoint: str) -> Link:
        tls, guide = self._settings.tls, self._guide
        return Link(
            self._resolvers[endpoint],
            None if tls is None else tls.current(),
            follows_timeout=self._has_timed_out,
            neighbour=lambda: None if guide is None else guide.current,
        )

    def adopt(self, index: int, link: Link) -> None:
        self._index, self.current = index, link

    def abandon(self, link: Link, error: GroveError) -> None:
        if link is self.current:
            self.has_failed = True
            log.info("leaving %s: %s", link.endpoint, error)
            if isinstance(error, TlsError) and self._settings.tls is not None:
                self._settings.tls.report_failure(link.tls)
            link.skip_address()
            self._retire_link()
            # After a crash, all clients reconnect at once and slow the next replica down, so a search by each of them
            # would multiply the connections. After a stall, the next endpoint may be the leader that caused it.
            has_stalled = link.has_served and not isinstance(error, BrokenConnectionError)
            self._needs_search = self._needs_leader or (has_stalled and len(self._settings.endpoints) > 1)
            self._has_timed_out = isinstance(error, OperationTimeoutError)
            self._index = ((self._index or 0) + 1) % len(self._settings.endpoints)

    def close(self) -> None:
        self._needs_search = False
        if self._search is not None:
            self._search.cancel()
        self._retire_link()

    def _retire_link(self) -> None:
        if self.current is not None:
            self.current.retire()
            self.current = None
