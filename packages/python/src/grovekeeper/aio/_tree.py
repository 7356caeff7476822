"""The operations on the tree."""

from __future__ import annotations

import random
from collections.abc import AsyncIterator, Callable, Iterable
from typing import TypeVar

from google.protobuf.message import Message

from .. import op
from .._arguments import checked_condition, checked_data, checked_flag, checked_path
from .._conversion import acl_of, encode_acl, encode_quota, quota_usage_of, server_info_of, stat_of
from .._core.connection import Connection
from .._core.runtime import now
from .._core.subtree import read_subtree
from .._errors import BadVersionError, GroveError, NoNodeError
from .._proto import coordination_pb2 as pb
from .._transactions import checked_operations, read_part, read_result_of, result_of, session_options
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

R = TypeVar("R", bound=Message)

_CHILDREN_PER_PAGE = 5000


def _freshness(linearizable: bool, min_zxid: int) -> pb.CallOptions:
    consistency = pb.CONSISTENCY_LINEARIZABLE if checked_flag("linearizable", linearizable) else pb.CONSISTENCY_LOCAL
    return pb.CallOptions(consistency=consistency, min_zxid=min_zxid)


class Tree:
    """The part of `Client` that reads and writes znodes."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._scope = connection.scope

    async def get(
        self, path: str, *, linearizable: bool = False, min_zxid: int = 0, timeout: float | None = None
    ) -> Znode:
        """Returns a znode's data and Stat. Raises NoNodeError if the znode does not exist."""
        request = pb.GetDataRequest(path=checked_path(path), call=_freshness(linearizable, min_zxid))
        response = await self._read("GetData", request, pb.GetDataResponse, self._connection.deadline(timeout))
        return Znode(path, response.data, stat_of(response.stat))

    async def exists(
        self, path: str, *, linearizable: bool = False, min_zxid: int = 0, timeout: float | None = None
    ) -> Stat | None:
        """Returns a znode's Stat, or None if the znode does not exist."""
        request = pb.ExistsRequest(path=checked_path(path), call=_freshness(linearizable, min_zxid))
        try:
            response = await self._read("Exists", request, pb.ExistsResponse, self._connection.deadline(timeout))
        except NoNodeError:
            return None
        return stat_of(response.stat)

    async def children(
        self, path: str, *, linearizable: bool = False, min_zxid: int = 0, timeout: float | None = None
    ) -> list[str]:
        """Returns the sorted names of a znode's children. A long list is read in pages."""
        deadline = self._connection.deadline(timeout)
        call = _freshness(linearizable, min_zxid)
        request = pb.GetChildrenRequest(path=checked_path(path), page_size=_CHILDREN_PER_PAGE, call=call)
        names: list[str] = []
        while True:
            page = await self._read("GetChildren", request, pb.GetChildrenResponse, deadline)
            names += page.children
            if not page.next_page_token:
                return sorted(names)
            request.page_token = page.next_page_token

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
        call = _freshness(linearizable, min_zxid)
        request = pb.GetChildrenRequest(
            path=checked_path(path), page_size=page_size, with_data=True, with_stat=True, call=call
        )
        while True:
            page = await self._read("GetChildren", request, pb.GetChildrenResponse, self._connection.deadline(timeout))
            for child in page.entries:
                if child.HasField("stat"):
                    yield Znode(f"{path.rstrip('/')}/{child.name}", child.data, stat_of(child.stat))
            if not page.next_page_token:
                return
            request.page_token = page.next_page_token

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
            call=_freshness(linearizable, min_zxid),
        )
        deadline = self._connection.deadline(timeout)
        return await wait(self._scope.submit(read_subtree(self._connection, request, deadline)))

    async def count_descendants(
        self, path: str, *, linearizable: bool = False, min_zxid: int = 0, timeout: float | None = None
    ) -> int:
        """Returns the number of znodes below a znode."""
        request = pb.GetAllChildrenNumberRequest(path=checked_path(path), call=_freshness(linearizable, min_zxid))
        deadline = self._connection.deadline(timeout)
        return (await self._read("GetAllChildrenNumber", request, pb.GetAllChildrenNumberResponse, deadline)).count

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
        operation = op.create(
            path,
            data,
            ephemeral=ephemeral,
            sequential=sequential,
            container=container,
            ttl=ttl,
            parents=parents,
            acl=acl,
        )
        request = operation._part.create
        request.call.CopyFrom(session_options([operation]))
        response = await self._write("Create", request, pb.CreateResponse, self._connection.deadline(timeout))
        return WriteResult(response.path, stat_of(response.stat), response.zxid)

    async def set(
        self, path: str, data: Data, *, version: int | None = None, timeout: float | None = None
    ) -> WriteResult:
        """Replaces the data of an existing znode. Raises BadVersionError if `version` is not the znode's version."""
        request = op.set(path, data, version=version)._part.set_data
        response = await self._write("SetData", request, pb.SetDataResponse, self._connection.deadline(timeout))
        return WriteResult(path, stat_of(response.stat), response.zxid)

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
        """Creates a znode or replaces its data, in one write. `parents` and `acl` apply only to a new znode.

        With `expected_mzxid`, raises BadVersionError unless the znode's `stat.mzxid` has that value; -1 requires that
        the znode does not exist.
        """
        request = pb.PutRequest(
            path=checked_path(path),
            data=checked_data(data),
            expected_mzxid=checked_condition("expected_mzxid", expected_mzxid),
            parents=checked_flag("parents", parents),
            acl=encode_acl(acl),
        )
        response = await self._write("Put", request, pb.PutResponse, self._connection.deadline(timeout))
        return PutResult(path, stat_of(response.stat), response.zxid, response.created)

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
        BadVersionError if the conflicts last until the timeout. An exception from `change` cancels the update.
        """
        deadline = self._connection.deadline(timeout)
        read = pb.GetDataRequest(path=checked_path(path), call=_freshness(True, 0))
        write = pb.PutRequest(path=path, parents=checked_flag("parents", parents), acl=encode_acl(acl))
        backoff = 0.004
        while True:
            try:
                found = await self._read("GetData", read, pb.GetDataResponse, deadline)
                current = Znode(path, found.data, stat_of(found.stat))
            except NoNodeError:
                current = None
            write.data = checked_data(await resolve(change(current)))
            write.expected_mzxid = -1 if current is None else current.stat.mzxid
            try:
                response = await self._write("Put", write, pb.PutResponse, deadline)
            except BadVersionError:
                backoff = min(backoff * 2, 0.25)
                if now() + 2 * backoff >= deadline:
                    raise
                await sleep(random.uniform(0, backoff))
            else:
                return Znode(path, write.data, stat_of(response.stat))

    async def delete(
        self,
        path: str,
        *,
        version: int | None = None,
        expected_mzxid: int | None = None,
        subtree: bool = False,
        timeout: float | None = None,
    ) -> int:
        """Deletes a znode or, with `subtree`, also its descendants, atomically. Returns the number of znodes deleted.

        Raises BadVersionError if `version` or `expected_mzxid` does not match the znode's Stat.
        """
        request = op.delete(path, version=version, expected_mzxid=expected_mzxid, subtree=subtree)._part.delete
        deadline = self._connection.deadline(timeout)
        if expected_mzxid is not None:
            await wait(self._scope.submit(self._connection.require_expected_mzxid(path, deadline)))
        return (await self._write("Delete", request, pb.DeleteResponse, deadline)).deleted

    async def multi(self, operations: Iterable[op.Operation], *, timeout: float | None = None) -> list[op.Result]:
        """Applies all operations or none, and returns their results. An error's `part` is the index that failed."""
        parts = checked_operations(operations)
        request = pb.MultiRequest(parts=[part._part for part in parts], call=session_options(parts))
        deadline = self._connection.deadline(timeout)
        guarded = next((part for part in parts if part._part.delete.HasField("expected_mzxid")), None)
        if guarded is not None:
            await wait(self._scope.submit(self._connection.require_expected_mzxid(guarded.path, deadline)))
        try:
            response = await self._write("Multi", request, pb.MultiResponse, deadline)
        except GroveError as error:
            if error.part is not None:
                error.path = error.path or parts[error.part].path
            raise
        return [result_of(part, result, response.zxid) for part, result in zip(parts, response.results, strict=True)]

    async def multi_read(
        self,
        operations: Iterable[op.Operation],
        *,
        linearizable: bool = False,
        min_zxid: int = 0,
        timeout: float | None = None,
    ) -> list[op.Result | GroveError]:
        """Performs several reads against the same state. A read that fails has its error in the list."""
        parts = checked_operations(operations)
        request = pb.MultiReadRequest(parts=map(read_part, parts), call=_freshness(linearizable, min_zxid))
        response = await self._read("MultiRead", request, pb.MultiReadResponse, self._connection.deadline(timeout))
        return [read_result_of(part, result) for part, result in zip(parts, response.results, strict=True)]

    async def sync(self, *, timeout: float | None = None) -> int:
        """Makes later reads see every write that has completed so far. Returns the zxid of that state."""
        deadline = self._connection.deadline(timeout)
        return (await self._read("Sync", pb.SyncRequest(path="/"), pb.SyncResponse, deadline)).zxid

    async def get_acl(
        self, path: str, *, linearizable: bool = False, min_zxid: int = 0, timeout: float | None = None
    ) -> AclResult:
        """Returns a znode's ACL and Stat."""
        request = pb.GetAclRequest(path=checked_path(path), call=_freshness(linearizable, min_zxid))
        response = await self._read("GetAcl", request, pb.GetAclResponse, self._connection.deadline(timeout))
        return AclResult(acl_of(response.acl), stat_of(response.stat))

    async def set_acl(
        self, path: str, acl: Iterable[Acl], *, aversion: int | None = None, timeout: float | None = None
    ) -> WriteResult:
        """Replaces a znode's ACL. Raises BadVersionError if `aversion` is not the znode's ACL version."""
        request = pb.SetAclRequest(
            path=checked_path(path), acl=encode_acl(list(acl)), aversion=checked_condition("aversion", aversion)
        )
        response = await self._write("SetAcl", request, pb.SetAclResponse, self._connection.deadline(timeout))
        return WriteResult(path, stat_of(response.stat), response.zxid)

    async def advance_sequence(self, path: str, next_number: int, *, timeout: float | None = None) -> WriteResult:
        """Raises the number that the znode's next sequential child gets. Requires ADMIN and feature level 4."""
        request = pb.AdvanceSequenceRequest(path=checked_path(path), next=next_number)
        deadline = self._connection.deadline(timeout)
        response = await self._write("AdvanceSequence", request, pb.AdvanceSequenceResponse, deadline)
        return WriteResult(path, stat_of(response.stat), response.zxid)

    async def set_quota(self, path: str, quota: Quota, *, timeout: float | None = None) -> None:
        """Sets or replaces the quota of a subtree."""
        request = pb.SetQuotaRequest(path=checked_path(path), quota=encode_quota(quota))
        await self._write("SetQuota", request, pb.SetQuotaResponse, self._connection.deadline(timeout))

    async def remove_quota(self, path: str, *, timeout: float | None = None) -> None:
        """Removes the quota of a subtree."""
        request = pb.RemoveQuotaRequest(path=checked_path(path))
        await self._write("RemoveQuota", request, pb.RemoveQuotaResponse, self._connection.deadline(timeout))

    async def list_quotas(self, path: str = "/", *, timeout: float | None = None) -> list[QuotaUsage]:
        """Returns the quotas on a path, its ancestors and its descendants."""
        request = pb.ListQuotasRequest(path=checked_path(path))
        response = await self._read("ListQuotas", request, pb.ListQuotasResponse, self._connection.deadline(timeout))
        return [quota_usage_of(use) for use in response.quotas]

    async def who_am_i(self, *, timeout: float | None = None) -> list[Identity]:
        """Returns the identities with which the cluster authorizes this client."""
        deadline = self._connection.deadline(timeout)
        response = await self._read("WhoAmI", pb.WhoAmIRequest(), pb.WhoAmIResponse, deadline)
        return [Identity(identity.scheme, identity.id) for identity in response.identities]

    async def server_info(self, *, timeout: float | None = None) -> ServerInfo:
        """Returns the version and limits of the replica in use."""
        deadline = self._connection.deadline(timeout)
        return server_info_of(await wait(self._scope.submit(self._connection.refresh_info(deadline))))

    async def _read(self, method: str, request: Message, response_type: type[R], deadline: float) -> R:
        return await wait(self._scope.submit(self._connection.read(method, request, response_type, deadline)))

    async def _write(self, method: str, request: Message, response_type: type[R], deadline: float) -> R:
        return await wait(self._scope.submit(self._connection.write(method, request, response_type, deadline)))
