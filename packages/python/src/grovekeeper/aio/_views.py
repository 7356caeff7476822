"""Local views that follow the cluster: a subtree cache, service discovery and the leader of an election."""

import contextlib
from collections.abc import AsyncIterator, Callable, Generator

from .._arguments import checked_path, checked_wait
from .._core.cache import SubtreeMirror
from .._core.change_feed import ChangeFeed
from .._core.mirrors import Mirror
from .._core.runtime import now
from .._errors import ClosedError, GroveError
from .._recipes.leader import LeaderMirror
from .._types import CacheChange, Holder, Znode
from ._bridge import wait
from ._handles import Handle


class View[M: Mirror, V](Handle[M]):
    """A local copy that is updated in the background.

    During an outage, reads return the last known state. While the cluster rejects the credentials, or denies an
    observer access, reads raise that error. A loop over the view that has begun waits instead, unless the client
    cannot renew the credentials.
    """

    def _value(self) -> V:
        raise NotImplementedError

    def _readable(self) -> M:
        if self._scope.inherited:
            raise RuntimeError("this view was created before fork(); call connect() in the child process")
        self._resource.raise_error()
        return self._resource

    @property
    def live(self) -> bool:
        """True if the view is receiving changes. False while it may be stale."""
        return self._resource.live

    @property
    def error(self) -> GroveError | None:
        """The error that reads currently raise, or a NoAuthError for a part that has become unreadable, or None."""
        return self._resource.error or self._resource.denial

    async def wait_for(self, condition: Callable[[V], object], timeout: float | None = None) -> V:
        """Returns the value as soon as `condition(value)` is true. Raises WaitTimeoutError after `timeout` seconds."""
        deadline = now() + checked_wait(timeout)
        while True:
            revision, value = self._resource.revision, self._value()
            if condition(value):
                return value
            await self._wait_past(revision, deadline - now())

    async def __aiter__(self) -> AsyncIterator[V]:
        """Yields the value now and after changes, until the view is closed. A slow consumer skips to the latest."""
        with contextlib.suppress(ClosedError):
            revision = self._resource.revision
            yield self._value()
            while True:
                await wait(self._scope.submit(self._resource.await_revision(revision)))
                revision = self._resource.revision
                with self._skipping_refusals():
                    yield self._value()

    async def _wait_past(self, revision: int, timeout: float) -> None:
        mirror = self._resource
        await wait(self._scope.submit(mirror.wait(lambda: mirror.revision > revision, timeout)))

    @contextlib.contextmanager
    def _skipping_refusals(self) -> Generator[None]:
        try:
            yield
        except GroveError as error:
            if not self._resource.connection.is_temporary(error):
                raise


class Cache(View[SubtreeMirror, dict[str, Znode]]):
    """A copy of a subtree, whose value is `snapshot()`. Returned by `Client.cache`.

    A change is in the cache before any call of the same client returns a state that includes it, unless the cache is
    reloading.

    The cache shows all changes of a `multi` or none.

    A cached znode that becomes unreadable keeps its last state. `error` reports that, and `live` is False, until
    the znode is readable again or deleted.

    The fields of a cached Stat that describe children or the ACL are not kept up to date.
    """

    def get(self, path: str) -> Znode | None:
        """Returns the znode at an absolute path, or None if it does not exist or has never been readable."""
        return self._readable().get(self._inside(path))

    def children(self, path: str | None = None) -> list[Znode]:
        """Returns the children of a znode, sorted by name. Default: the children of the cache's root."""
        parent = self._resource.path if path is None else self._inside(path)
        return sorted(self._readable().children(parent), key=lambda node: node.path)

    def snapshot(self) -> dict[str, Znode]:
        """Returns all znodes by path. Later changes do not affect the result."""
        return self._readable().snapshot()

    def changes(self) -> AsyncIterator[CacheChange]:
        """Returns an iterator over the changes after this call, which ends when the cache is closed.

        After a reload, or if the consumer is hundreds of changes behind, several changes to a znode appear as one.
        """
        return self._drain(self._readable().subscribe())

    async def _drain(self, feed: ChangeFeed) -> AsyncIterator[CacheChange]:
        with contextlib.suppress(ClosedError):
            while True:
                revision = self._resource.revision
                with self._skipping_refusals():
                    self._readable()
                if (change := feed.take()) is not None:
                    yield change
                else:
                    await wait(self._scope.submit(self._resource.await_revision(revision)))

    def _value(self) -> dict[str, Znode]:
        return self.snapshot()

    def _inside(self, path: str) -> str:
        root = self._resource.path
        if checked_path(path) != root and not path.startswith(root.rstrip("/") + "/"):
            raise ValueError(f"{path} is outside the cached subtree {root}")
        if path != "/" and "" in path.split("/")[1:]:
            raise ValueError(f"{path} has an empty name; remove the extra /")
        return path


class Discovery(View[SubtreeMirror, list[Holder]]):
    """The instances of a service, whose value is `instances`. Returned by `Client.discover`."""

    @property
    def instances(self) -> list[Holder]:
        """The readable children of the service's path, oldest first, whichever library has registered them.

        The list is read-only.
        """
        return self._readable().instances()

    def _value(self) -> list[Holder]:
        return self.instances


class Observer(View[LeaderMirror, Holder | None]):
    """The state of an election, whose value is `leader`. Returned by `Client.observe`."""

    @property
    def leader(self) -> Holder | None:
        """The current leader, or None if there is none."""
        return self._readable().leader

    def _value(self) -> Holder | None:
        return self.leader
