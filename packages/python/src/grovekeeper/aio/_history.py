"""Queries about the past, and undo."""

from .._arguments import checked_duration, checked_flag, checked_int, checked_path
from .._core import history
from .._core.connection import Connection
from .._history_conversion import (
    change_of,
    difference_of,
    encode_moment,
    encode_optional_moment,
    past_znode_of,
    range_of,
    step_of,
)
from .._history_types import ChangePage, Difference, HistoryInfo, Moment, PastZnode, RestoreResult
from .._proto import history_pb2 as pb
from ._bridge import wait


class History:
    """Queries about the past, and undo. Returned by `Client.history`.

    A call sees every write that completed before it. It raises CompactedError if no replica retains the moment, and
    UnimplementedError if the history is disabled. `timeout` limits the retries and the wait for each part of a result.

    A moment is a zxid or a datetime. A naive datetime is local time.

    `restore` and `purge` raise OutcomeUnknownError if they are interrupted after they were sent. Both can be repeated.
    """

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._scope = connection.scope

    async def info(self, *, timeout: float | None = None) -> HistoryInfo:
        """Returns what the first available replica retains."""
        request, limit = pb.GetHistoryInfoRequest(), self._limit(timeout)
        call = history.collect(self._connection, "GetHistoryInfo", request, pb.GetHistoryInfoResponse, limit)
        (info,) = await wait(self._scope.submit(call))
        return HistoryInfo(info.replica, [range_of(each) for each in info.ranges], info.bytes, info.inactive_reason)

    async def changes(
        self,
        path: str,
        *,
        recursive: bool = False,
        since: Moment | None = None,
        until: Moment | None = None,
        limit: int = 100,
        before: bytes | None = None,
        writer: str | None = None,
        timeout: float | None = None,
    ) -> ChangePage:
        """Returns the newest changes to a znode, which need not exist.

        Raises CompactedError, with the time and zxid at which the history begins, if no replica's history reaches back
        to `since`. Omit `since` to list the retained changes.

        Args:
            recursive: Also list changes to descendants.
            since: List only changes after this moment.
            until: List only changes up to this moment.
            limit: The maximum number of changes; 0 for all.
            before: The cursor of a change. Only older changes are listed.
            writer: List only changes by this session ID, in decimal, or by this identity, such as "digest:ann".
        """
        if before is not None and not isinstance(before, bytes):
            raise TypeError(
                f"before must be the cursor of a change (bytes), not {type(before).__name__}; for a moment, use until"
            )
        request = pb.ListChangesRequest(
            path=checked_path(path),
            recursive=checked_flag("recursive", recursive),
            since=encode_optional_moment(since),
            until=encode_optional_moment(until),
            limit=checked_int("limit", limit),
            before_cursor=before,
            writer=writer,
        )
        parts = await wait(self._scope.submit(history.list_changes(self._connection, request, self._limit(timeout))))
        changes = [change_of(change) for part in parts for change in part.changes]
        return ChangePage(changes, range_of(parts[-1].range), parts[-1].has_more)

    async def get(self, path: str, at: Moment, *, timeout: float | None = None) -> PastZnode:
        """Returns a znode as it was at a moment. Raises NoNodeError if it did not exist then."""
        return (await self._read(path, at, timeout, depth=0))[0]

    async def children(self, path: str, at: Moment, *, timeout: float | None = None) -> list[str]:
        """Returns the names of a znode's children at a moment, in creation order."""
        znodes = await self._read(path, at, timeout, depth=1, without_data=True)
        return [znode.path.rpartition("/")[2] for znode in znodes[1:]]

    async def get_subtree(self, path: str, at: Moment, *, timeout: float | None = None) -> dict[str, PastZnode]:
        """Returns a znode and its descendants at a moment, by path. A parent precedes its children."""
        return {znode.path: znode for znode in await self._read(path, at, timeout, depth=-1)}

    async def diff(
        self,
        path: str,
        since: Moment,
        until: Moment | None = None,
        *,
        recursive: bool = True,
        timeout: float | None = None,
    ) -> list[Difference]:
        """Returns the znodes of a subtree that differ between two moments. By default, the later moment is now."""
        request = pb.DiffRequest(
            path=checked_path(path), recursive=checked_flag("recursive", recursive), to=encode_optional_moment(until)
        )
        getattr(request, "from").CopyFrom(encode_moment(since))
        call = history.collect(self._connection, "Diff", request, pb.DiffResponse, self._limit(timeout))
        return [difference_of(each) for part in await wait(self._scope.submit(call)) for each in part.differences]

    async def restore(
        self,
        path: str,
        at: Moment,
        *,
        dry_run: bool = False,
        overwrite: bool = False,
        delete_newer: bool = False,
        previewed_zxid: int = 0,
        allow_partial: bool = False,
        timeout: float | None = None,
    ) -> RestoreResult:
        """Recreates the znodes of a subtree that were deleted since a moment, with their ACLs and sequence counters.

        Raises IncompleteError if a znode has changed since the moment or cannot be written, after restoring the
        others, or before any write if the access policy can hide a part of the subtree. A restore is not atomic:
        after an error, repeat the call to continue. Raises NoNodeError if the path exists neither at the moment
        nor now.

        Args:
            dry_run: Only report what would be done.
            overwrite: Also restore the data and ACL of znodes that have changed.
            delete_newer: Also delete znodes that were created since the moment.
            previewed_zxid: The `range.last.zxid` of a dry run. Znodes that have changed since then are kept.
            allow_partial: Raise no IncompleteError. Then check the result's `unrestored`.
        """
        request = pb.RestoreRequest(
            path=checked_path(path),
            at=encode_moment(at),
            dry_run=checked_flag("dry_run", dry_run),
            overwrite=checked_flag("overwrite", overwrite),
            delete_newer=checked_flag("delete_newer", delete_newer),
            previewed_zxid=checked_int("previewed_zxid", previewed_zxid),
            allow_partial=checked_flag("allow_partial", allow_partial),
        )
        steps, period = await wait(self._scope.submit(history.restore(self._connection, request, self._limit(timeout))))
        return RestoreResult([step_of(step) for step in steps], range_of(period))

    async def purge(self, *, timeout: float | None = None) -> int:
        """Irreversibly deletes the history on every replica. Returns the zxid of the purge."""
        if self._connection.chroot is not None:
            raise ValueError("a purge deletes the history of the whole tree; use a client without a chroot")
        request, limit = pb.PurgeHistoryRequest(), self._limit(timeout)
        call = history.write(self._connection, "PurgeHistory", request, pb.PurgeHistoryResponse, limit)
        return (await wait(self._scope.submit(call)))[0].zxid

    async def _read(
        self, path: str, at: Moment, timeout: float | None, *, depth: int, without_data: bool = False
    ) -> list[PastZnode]:
        request = pb.ReadAtRequest(
            path=checked_path(path), at=encode_moment(at), depth=depth, without_data=without_data
        )
        call = history.collect(self._connection, "ReadAt", request, pb.ReadAtResponse, self._limit(timeout))
        return [past_znode_of(znode) for part in await wait(self._scope.submit(call)) for znode in part.znodes]

    def _limit(self, timeout: float | None) -> float:
        return self._connection.settings.timeout if timeout is None else checked_duration("timeout", timeout)
