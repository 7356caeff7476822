"""The operations on the tree."""

import random
from collections.abc import AsyncIterator, Callable, Iterable
from typing import Any

from .. import op
from .._arguments import checked_condition, checked_data, checked_flag, checked_path
from .._conversion import acl_of, encode_acl, encode_quota, quota_usage_of, server_info_of, stat_of
from .._core.connection import Connection
from .._core.exchange import Exchange
from .._core.runtime import now
from .._core.subtree import SubtreePages
from .._errors import BadVersionError, NoNodeError
from .._proto import coordination_pb2 as pb
from .._transactions import checked_operations, read_part, read_result_of
from .._types import (
    Acl,
    AclResult,
    Data,
    Identity,
    PutResult,
    Quota,
    QuotaUsage,
    ServerInfo,
    Stat,
    Subtree,
    WriteResult,
    Znode,
)
from ._bridge import UpdatedData, resolve, sleep, wait
from ._handles import Session
from ._pipeline import Pending, Pipeline

_CHILDREN_PER_PAGE = 5000


class Tree:
    """The part of `Client` that reads and writes znodes."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._scope = connection.scope
        self.pipeline = Pipeline(connection)
        """The methods that do not wait for their results, so that thousands of requests can be in flight."""

    async def get(
        self, path: str, *, linearizable: bool = False, min_zxid: int = 0, timeout: float | None = None
    ) -> Znode:
        """Returns a znode's data and Stat. Raises NoNodeError if the znode does not exist."""
        return await self.pipeline.get(path, linearizable=linearizable, min_zxid=min_zxid, timeout=timeout)._repeated()

    async def exists(
        self, path: str, *, linearizable: bool = False, min_zxid: int = 0, timeout: float | None = None
    ) -> Stat | None:
        """Returns a znode's Stat, or None if the znode does not exist."""
        pending = self.pipeline.exists(path, linearizable=linearizable, min_zxid=min_zxid, timeout=timeout)
        return await pending._repeated()

    async def children(
        self, path: str, *, linearizable: bool = False, min_zxid: int = 0, timeout: float | None = None
    ) -> list[str]:
        """Returns the sorted names of a znode's children. A long list is read in pages."""
        deadline = self._connection.deadline(timeout)
        request = pb.Request(get_children=pb.GetChildrenRequest(path=checked_path(path), page_size=_CHILDREN_PER_PAGE))
        names: list[str] = []
        while True:
            page = (await self._read(request, path, deadline, linearizable, min_zxid)).get_children
            names += page.children
            if not page.next_page_token:
                return sorted(names)
            request.get_children.page_token = page.next_page_token

    async def iter_children(
        self,
        path: str,
        *,
        page_size: int = 1000,
        linearizable: bool = False,
        min_zxid: int = 0,
        timeout: float | None = None,
    ) -> AsyncIterator[Znode]:
        """Yields the readable children with their data, unsorted, one page at a time. `timeout` applies per page."""
        listing = pb.GetChildrenRequest(path=checked_path(path), page_size=page_size, with_data=True, with_stat=True)
        request = pb.Request(get_children=listing)
        while True:
            deadline = self._connection.deadline(timeout)
            page = (await self._read(request, path, deadline, linearizable, min_zxid)).get_children
            for child in page.entries:
                if child.HasField("stat"):
                    yield Znode(f"{path.rstrip('/')}/{child.name}", child.data, stat_of(child.stat))
            if not page.next_page_token:
                return
            request.get_children.page_token = page.next_page_token

    async def get_subtree(
        self,
        path: str,
        *,
        max_depth: int | None = None,
        with_data: bool = True,
        page_size: int = 0,
        linearizable: bool = False,
        min_zxid: int = 0,
        timeout: float | None = None,
    ) -> Subtree:
        """Returns a znode and its descendants down to `max_depth` levels, with a cursor for `watch`.

        The result is empty if the znode does not exist. A large subtree is read in pages, so it is not a snapshot.
        """
        if max_depth is not None and max_depth < 1:
            raise ValueError("max_depth must be at least 1, or None for all levels")
        request = pb.GetSubtreeRequest(
            path=checked_path(path),
            max_depth=max_depth,
            without_data=not checked_flag("with_data", with_data),
            page_size=page_size,
        )
        pages, deadline = SubtreePages(request), self._connection.deadline(timeout)
        while (subtree := pages.add(await self._read(pages.request, path, deadline, linearizable, min_zxid))) is None:
            pass
        return subtree

    async def count_descendants(
        self, path: str, *, linearizable: bool = False, min_zxid: int = 0, timeout: float | None = None
    ) -> int:
        """Returns the number of znodes below a znode."""
        request = pb.Request(get_all_children_number=pb.GetAllChildrenNumberRequest(path=checked_path(path)))
        answer = await self._read(request, path, self._connection.deadline(timeout), linearizable, min_zxid)
        return answer.get_all_children_number.count

    async def create(
        self,
        path: str,
        data: Data = b"",
        *,
        ephemeral: Session | None = None,
        sequential: bool = False,
        container: bool = False,
        ttl: float | None = None,
        parents: bool = False,
        acl: Iterable[Acl] | None = None,
        timeout: float | None = None,
    ) -> WriteResult:
        """Creates a znode. Raises NodeExistsError if it exists, and NoNodeError if its parent does not.

        Args:
            ephemeral: The session that owns the znode. The znode is deleted when that session ends.
            sequential: Append a ten-digit counter to the name. The result has the full path.
            container: Delete the znode some time after its last child is deleted.
            ttl: Delete the znode if it has no children and has not changed for this many seconds.
            parents: Also create missing parents.
            acl: The ACL. Default: everyone has all permissions.
        """
        pending = self.pipeline.create(
            path,
            data,
            ephemeral=ephemeral,
            sequential=sequential,
            container=container,
            ttl=ttl,
            parents=parents,
            acl=acl,
            timeout=timeout,
        )
        return await pending._repeated()

    async def set(
        self, path: str, data: Data, *, version: int | None = None, timeout: float | None = None
    ) -> WriteResult:
        """Replaces the data of an existing znode. Raises BadVersionError if `version` is not the znode's version."""
        return await self.pipeline.set(path, data, version=version, timeout=timeout)._repeated()

    async def put(
        self,
        path: str,
        data: Data,
        *,
        expected_mzxid: int | None = None,
        parents: bool = False,
        acl: Iterable[Acl] | None = None,
        timeout: float | None = None,
    ) -> PutResult:
        """Creates a znode or replaces its data, in one write.

        With `acl`, raises InvalidAclError if the znode exists with another ACL.

        With `expected_mzxid`, raises BadVersionError unless the znode's `stat.mzxid` has that value; -1 requires that
        the znode does not exist.
        """
        pending = self.pipeline.put(
            path, data, expected_mzxid=expected_mzxid, parents=parents, acl=acl, timeout=timeout
        )
        return await pending._repeated()

    async def update(
        self,
        path: str,
        change: Callable[[Znode | None], UpdatedData],
        *,
        parents: bool = False,
        acl: Iterable[Acl] | None = None,
        timeout: float | None = None,
    ) -> Znode:
        """Stores `change(znode)` with compare-and-set, and returns the new znode. A missing znode is passed as None.

        If another client writes first, `change` is called again, so it must have no side effects. Raises
        BadVersionError if the conflicts last until the timeout. An exception from `change` cancels the update. `acl`
        works as in `put`.
        """
        deadline = self._connection.deadline(timeout)
        read = pb.Request(get_data=pb.GetDataRequest(path=checked_path(path)))
        write = pb.PutRequest(path=path, parents=checked_flag("parents", parents), acl=encode_acl(acl))
        backoff = 0.001
        while True:
            try:
                found = (await self._read(read, path, deadline, linearizable=True, is_ordered=False)).get_data
                current = Znode(path, found.data, stat_of(found.stat))
            except NoNodeError:
                current = None
            write.data = checked_data(await resolve(change(current)))
            write.expected_mzxid = -1 if current is None else current.stat.mzxid
            try:
                written = await self.pipeline._put(write, deadline)._repeated()
            except BadVersionError:
                backoff = min(backoff * 4, 0.25)
                if now() + 2 * backoff >= self._connection.queue.due(deadline):
                    raise
                await sleep(random.uniform(0, backoff))
            else:
                return Znode(path, write.data, written.stat)

    async def delete(
        self,
        path: str,
        *,
        version: int | None = None,
        expected_mzxid: int | None = None,
        subtree: bool = False,
        break_locks: bool = False,
        timeout: float | None = None,
    ) -> int:
        """Deletes a znode or, with `subtree`, also its descendants, atomically. Returns the number of znodes deleted.

        Raises BadVersionError if `version` or `expected_mzxid` does not match the znode's Stat. Raises NotEmptyError if
        the subtree contains a live lock node, unless `break_locks` is set, which can leave the lock with two holders.
        """
        pending = self.pipeline.delete(
            path,
            version=version,
            expected_mzxid=expected_mzxid,
            subtree=subtree,
            break_locks=break_locks,
            timeout=timeout,
        )
        return await pending._repeated()

    async def multi(self, operations: Iterable[op.Operation], *, timeout: float | None = None) -> list[Any]:
        """Applies all operations or none, and returns their results. An error's `part` is the index that failed.

        Each result is an `op.Result` whose type depends on its operation, so type checkers see it as `Any`.
        """
        return await self.pipeline.multi(operations, timeout=timeout)._repeated()

    async def multi_read(
        self,
        operations: Iterable[op.Operation],
        *,
        linearizable: bool = False,
        min_zxid: int = 0,
        timeout: float | None = None,
    ) -> list[Any]:
        """Performs several reads against the same state. A read that fails has its error in the list; see `multi`."""
        parts = checked_operations(operations)
        request = pb.Request(multi_read=pb.MultiReadRequest(parts=map(read_part, parts)))
        answer = await self._read(request, "", self._connection.deadline(timeout), linearizable, min_zxid)
        return [read_result_of(part, result) for part, result in zip(parts, answer.multi_read.results, strict=True)]

    async def sync(self, *, timeout: float | None = None) -> int:
        """Makes later reads see every write that has completed so far. Returns the zxid of that state."""
        request = pb.Request(sync=pb.SyncRequest(path="/"))
        return (await self._read(request, "", self._connection.deadline(timeout), True, is_ordered=False)).zxid

    async def get_acl(
        self, path: str, *, linearizable: bool = False, min_zxid: int = 0, timeout: float | None = None
    ) -> AclResult:
        """Returns a znode's ACL and Stat."""
        request = pb.Request(get_acl=pb.GetAclRequest(path=checked_path(path)))
        found = (await self._read(request, path, self._connection.deadline(timeout), linearizable, min_zxid)).get_acl
        return AclResult(acl_of(found.acl), stat_of(found.stat))

    async def set_acl(
        self, path: str, acl: Iterable[Acl], *, aversion: int | None = None, timeout: float | None = None
    ) -> WriteResult:
        """Replaces a znode's ACL. Raises BadVersionError if `aversion` is not the znode's ACL version."""
        request = pb.SetAclRequest(
            path=checked_path(path), acl=encode_acl(list(acl)), aversion=checked_condition("aversion", aversion)
        )
        answer = await self._write(pb.Request(set_acl=request), path, timeout)
        return WriteResult(path, stat_of(answer.set_acl.stat), answer.zxid)

    async def advance_sequence(self, path: str, next_number: int, *, timeout: float | None = None) -> WriteResult:
        """Raises the number that the znode's next sequential child gets. Requires ADMIN."""
        request = pb.AdvanceSequenceRequest(path=checked_path(path), next=next_number)
        answer = await self._write(pb.Request(advance_sequence=request), path, timeout)
        return WriteResult(path, stat_of(answer.advance_sequence.stat), answer.zxid)

    async def set_quota(self, path: str, quota: Quota, *, timeout: float | None = None) -> None:
        """Sets or replaces the quota of a subtree."""
        request = pb.SetQuotaRequest(path=checked_path(path), quota=encode_quota(quota))
        await self._write(pb.Request(set_quota=request), path, timeout)

    async def remove_quota(self, path: str, *, timeout: float | None = None) -> None:
        """Removes the quota of a subtree."""
        request = pb.RemoveQuotaRequest(path=checked_path(path))
        await self._write(pb.Request(remove_quota=request), path, timeout)

    async def list_quotas(self, path: str = "/", *, timeout: float | None = None) -> list[QuotaUsage]:
        """Returns the quotas on a path, its ancestors and its descendants."""
        request = pb.ListQuotasRequest(path=checked_path(path))
        answer = await self._read(pb.Request(list_quotas=request), path, self._connection.deadline(timeout))
        return [quota_usage_of(use) for use in answer.list_quotas.quotas]

    async def who_am_i(self, *, timeout: float | None = None) -> list[Identity]:
        """Returns the identities with which the cluster authorizes this client."""
        request = pb.Request(who_am_i=pb.WhoAmIRequest())
        answer = await self._read(request, "", self._connection.deadline(timeout), is_ordered=False)
        return [Identity(identity.scheme, identity.id) for identity in answer.who_am_i.identities]

    async def server_info(self, *, timeout: float | None = None) -> ServerInfo:
        """Returns the version and limits of the replica in use."""
        deadline = self._connection.deadline(timeout)
        return server_info_of(await wait(self._scope.submit(self._connection.refresh_info(deadline))))

    async def _read(
        self,
        request: pb.Request,
        path: str,
        deadline: float,
        linearizable: bool = False,
        min_zxid: int = 0,
        is_ordered: bool = True,
    ) -> pb.Answer:
        # A later page follows the calls that were made in the meantime anyway.
        is_ordered = is_ordered and not (request.get_children.page_token or request.get_subtree.page_token)
        return await self._send(self._connection.new_read(request, path, deadline, linearizable, min_zxid), is_ordered)

    async def _write(self, request: pb.Request, path: str, timeout: float | None) -> pb.Answer:
        return await self._send(self._connection.new_write(request, path, self._connection.deadline(timeout)))

    async def _send(self, exchange: Exchange, is_ordered: bool = True) -> pb.Answer:
        return await Pending(self._connection, exchange, lambda answer: answer, is_ordered)._repeated()
