"""The locks on which the application's writes depend."""

from .._errors import LockExpiredError
from .._session.queue import Request


class HeldLocks:
    """The locks that the application has acquired and not yet released, including lost ones.

    A write depends on all of them, because the client cannot tell which lock protects it. The methods take no lock, so
    that a signal handler can call them. The order of their statements makes them safe in any thread.
    """

    def __init__(self) -> None:
        self._held: set[object] = set()
        self._lost: set[object] = set()
        self._epoch = object()
        """Replaced at each loss."""

    def add(self, lock: object) -> None:
        self._held.add(lock)

    def remove(self, lock: object) -> None:
        self._held.discard(lock)
        self._lost.discard(lock)

    def mark_lost(self, lock: object) -> None:
        """Must precede the deletion of the lock node, and the replacement of its session."""
        if lock in self._held:
            self._lost.add(lock)
            self._epoch = object()
            if lock not in self._held:
                self._lost.discard(lock)

    def bind(self, write: Request, session_id: int) -> None:
        """Makes a write that begins now depend on the locks. `session_id` is the current session of the recipes."""
        if self._held:
            write.lock_session_id, write.lock_epoch = session_id, self._epoch
            if self._lost:
                write.lock_epoch = object()

    def session_of(self, session_id: int, path: str) -> int:
        """Like `bind`, for a call outside the queue. Returns its `lock_session_id`, and raises if a lock is lost."""
        if self._lost:
            raise LockExpiredError("", path)
        return session_id if self._held else 0

    def admits(self, write: Request) -> bool:
        """Returns whether a write may enter the queue.

        The cluster cannot refuse a write after a loss that the session survives, and the deletion of the lock node
        waits only for the writes that are already in the queue.
        """
        return write.lock_epoch is None or write.lock_epoch is self._epoch
