"""The conformance driver of the Python client. See ../README.md for its arguments and messages."""

import asyncio
import concurrent.futures
import contextlib
import functools
import json
import random
import sys
from collections.abc import Coroutine
from dataclasses import dataclass
from typing import Any

import pipeline

import grovekeeper

import messages
from messages import Json, data_of, emit, encode, result_json, seconds, stat_json
from styles import Asyncio, Blocking, Candidacy, Granted, Tally


class RejectedError(Exception):
    """The failure of a queue item's work."""


@dataclass
class HeldLock:
    lock: Any
    block: asyncio.Task[None]
    release: Granted
    """Ends the block. Its result is None, or a function that the block calls last."""


def _take_options(request: Json) -> Json:
    return {"max_attempts": request.get("maxAttempts"), "processing_timeout": seconds(request, "processingTimeoutMs")}


def _acquirer(client: Any, request: Json) -> Any:
    """Returns the call that acquires a lock, a queue item or a place in a group."""
    path = request["path"]
    timeout = seconds(request, "waitMs" if "waitMs" in request else "timeoutMs")
    if request.get("op") == "queueTake":
        return functools.partial(client.queue(path).take, timeout=timeout, **_take_options(request))
    if request.get("op") == "doubleBarrier":
        return functools.partial(client.double_barrier, path, request["count"], timeout=timeout)
    method = {
        "exclusive": client.lock,
        "read": client.read_lock,
        "write": client.write_lock,
        "semaphore": functools.partial(client.semaphore, permits=request.get("permits")),
        "leader": client.campaign,
    }[request.get("kind", "exclusive")]
    naming = {"naming": request["naming"]} if "naming" in request else {}
    return functools.partial(method, path, data=data_of(request), timeout=timeout, **naming)


class Driver:
    def __init__(self, style: Blocking | Asyncio) -> None:
        self._style = style
        self._call = style.call
        self._clients: dict[int, Any] = {}
        self._sessions: dict[int, asyncio.Task[Any]] = {}
        self._handles: dict[int, Any] = {}
        self._workers: dict[int, asyncio.Task[None]] = {}
        self._requests: dict[int, asyncio.Task[Any]] = {}
        self._background: set[asyncio.Task[Any]] = set()

    async def serve(self) -> None:
        while line := await Blocking().call(sys.stdin.buffer.readline):
            request = json.loads(line)
            self._requests[request["id"]] = task = asyncio.create_task(self._perform(request))
            task.add_done_callback(functools.partial(self._respond, request["id"]))
        await asyncio.gather(*(self._call(client.close) for client in self._clients.values()))
        self._style.is_exiting = True

    def _respond(self, number: int, task: asyncio.Task[Json]) -> None:
        del self._requests[number]
        if task.cancelled():
            emit({"id": number, "error": {"name": "CANCELLED", "message": "the task was cancelled"}})
        elif (error := task.exception()) is not None:
            emit({"id": number, "error": messages.error_json(error)})
        else:
            emit({"id": number, "result": task.result()})

    def _spawn(self, coroutine: Coroutine[Any, Any, Any]) -> asyncio.Task[Any]:
        task = asyncio.create_task(coroutine)
        self._background.add(task)
        task.add_done_callback(lambda _: task.cancelled() or task.exception())
        return task

    async def _perform(self, request: Json) -> Json:
        match request["op"]:
            case "connect":
                client = await self._call(self._style.connect, **messages.connect_options(request))
                self._clients[request["id"]] = client
                if request.get("states", False):
                    client.add_state_listener(
                        lambda state: emit({"handle": request["id"], "event": "state", "state": state})
                    )
                return {"clusterId": client.cluster_id}
            case "cancel":
                if request["request"] in self._requests:
                    self._requests[request["request"]].cancel()
                return {}
            case "close":
                await self._call(self._clients[request["client"]].close)
                return {}
            case "pipeline":
                watch, cache = (self._handles.get(request.get(name, 0)) for name in ("watch", "cache"))
                outcomes = pipeline.run(self._style, self._clients[request["client"]], request, watch, cache)
                return dict(await self._style.run_alone(outcomes))
            case "contend":
                client, tally = self._clients[request["client"]], Tally()
                waiters = (self._style.contend(client, request["path"], tally) for _ in range(request["waiters"]))
                await asyncio.gather(*map(self._style.run_alone, waiters))
                return {"acquired": len(tally.tokens), "overlaps": len(tally.overlaps)}
            case "nestedLock":
                outer, inner = (_acquirer(self._clients[request["client"]], request[key]) for key in ("outer", "inner"))
                await self._style.run_alone(self._style.nest(outer, inner, request.get("afterRelease", False)))
                return {}
            case "lock" | "queueTake" | "doubleBarrier":
                return await self._hold(self._clients[request["client"]], request)
            case "queueWork":
                self._workers[request["client"]] = self._spawn(self._work(request))
                return {}
            case "stopWork":
                self._style.stop_work(worker := self._workers[request["client"]], request["client"])
                await asyncio.wait([worker])
                if not worker.cancelled():
                    worker.result()
                return {}
            case "watch" | "polledWatch" | "cache" | "discover" | "register" | "lead" | "observeLeader":
                return await self._open(self._clients[request["client"]], request)
        if "handle" in request:
            return await self._use(self._handles[request["handle"]], request)
        return await self._tree(self._clients[request["client"]], request)

    async def _session(self, request: Json) -> Any:
        """Returns the client's one session if the request needs it, because the protocol has no explicit sessions."""
        parts = request.get("parts", [request])
        if request["op"] != "getEphemerals" and all(part.get("kind") != "ephemeral" for part in parts):
            return None
        number = request["client"]

        async def report_loss(session: Any) -> None:
            await self._call(session.wait_ended)
            if session.error is not None and not isinstance(session.error, grovekeeper.ClosedError):
                emit({"handle": number, "event": "sessionLost"})

        async def open_session() -> Any:
            session = await self._call(self._clients[number].session, timeout=seconds(request))
            self._spawn(report_loss(session))
            return session

        if number not in self._sessions:
            self._sessions[number] = self._spawn(open_session())
        return await asyncio.shield(self._sessions[number])

    async def _tree(self, client: Any, request: Json) -> Json:
        call = functools.partial(self._call, timeout=seconds(request))
        read = functools.partial(
            call, linearizable=request.get("linearizable", False), min_zxid=request.get("minZxid", 0)
        )
        path, version, session = request.get("path"), request.get("version"), await self._session(request)
        match request["op"]:
            case "getData":
                return result_json(await read(client.get, path))
            case "exists":
                stat = await read(client.exists, path)
                return {"stat": stat and stat_json(stat)}
            case "getChildren":
                return {"children": await read(client.children, path)}
            case "getSubtree":
                subtree = await read(client.get_subtree, path, page_size=request.get("pageSize", 0))
                return {"nodes": [result_json(n) for n in subtree.nodes.values()], "cursor": encode(subtree.cursor)}
            case "countDescendants":
                return {"count": await read(client.count_descendants, path)}
            case "create":
                options = messages.create_options(request, session)
                return result_json(await call(client.create, path, data_of(request), **options))
            case "setData":
                return result_json(await call(client.set, path, data_of(request), version=version))
            case "put":
                options = {"parents": request.get("parents", False), "expected_mzxid": request.get("expectedMzxid")}
                put = await call(client.put, path, data_of(request), **options)
                return {"stat": stat_json(put.stat), "created": put.created}
            case "increment":
                node = await call(client.update, path, lambda old: str(int(old.text) + 1 if old else 1))
                return {"value": int(node.text)}
            case "delete":
                is_subtree, break_locks = request.get("subtree", False), request.get("breakLocks", False)
                await call(client.delete, path, version=version, subtree=is_subtree, break_locks=break_locks)
            case "multi":
                results = await call(client.multi, [messages.operation_of(part, session) for part in request["parts"]])
                return {"results": [result_json(result) for result in results]}
            case "sync":
                await call(client.sync)
            case "getEphemerals":
                return {"paths": await call(session.ephemerals, request["prefix"])}
            case "getAcl":
                found = await call(client.get_acl, path)
                acl = [{"scheme": e.scheme, "id": e.id, "permissions": int(e.permissions)} for e in found.acl]
                return {"acl": acl, "stat": stat_json(found.stat)}
            case "setAcl":
                acl_version = request.get("aversion")
                return result_json(await call(client.set_acl, path, messages.acl_of(request), aversion=acl_version))
            case "whoAmI":
                return {"identities": [{"scheme": i.scheme, "id": i.id} for i in await call(client.who_am_i)]}
            case "setQuota":
                quota = grovekeeper.Quota(count_hard=request.get("countHard"), bytes_hard=request.get("bytesHard"))
                await call(client.set_quota, path, quota)
            case "listQuotas":
                return {"quotas": [messages.quota_json(usage) for usage in await call(client.list_quotas, path)]}
            case "removeQuota":
                await call(client.remove_quota, path)
            case "leader":
                return messages.leader_json(await call(client.leader, path))
            case "queuePut":
                options = {"priority": request.get("priority", 100), "delay": seconds(request, "delayMs") or 0}
                await call(client.queue(path).put, data_of(request), **options)
            case "barrierCreate":
                await call(client.barrier(path).create)
            case "barrierRemove":
                await call(client.barrier(path).remove)
            case "barrierWait":
                await call(client.barrier(path).wait)
            case other:
                raise ValueError(f"unknown operation {other}")
        return {}

    async def _open(self, client: Any, request: Json) -> Json:
        call = functools.partial(self._call, timeout=seconds(request))
        number, path = request["id"], request["path"]
        match request["op"]:
            case "watch":
                options = {"recursive": request.get("recursive", False), "cursor": data_of(request, "cursor") or None}
                self._handles[number] = await call(client.watch, path, with_data=True, **options)
                self._spawn(self._report_events(number, request.get("resume", False)))
            case "polledWatch":
                self._handles[number] = await call(client.watch, path, with_data=True, recursive=True)
            case "cache":
                self._handles[number] = cache = await call(client.cache, path)
                self._spawn(self._report_cache_changes(number, cache.changes(), request.get("snapshots", False)))
            case "discover":
                self._handles[number] = await call(client.discover, path)
            case "register":
                self._handles[number] = await call(client.register, path, data_of(request))
            case "lead":
                self._handles[number] = candidacy = Candidacy(seconds(request, "lingerMs") or 0)
                candidacy.campaigns = self._spawn(self._style.lead(number, client, path, data_of(request), candidacy))
            case "observeLeader":
                self._handles[number] = observer = await call(client.observe, path)
                self._spawn(
                    self._style.each(
                        observer,
                        lambda leader: emit({"handle": number, "event": "leader", **messages.leader_json(leader)}),
                    )
                )
        return {}

    async def _hold(self, client: Any, request: Json) -> Json:
        acquire = _acquirer(client, request)
        granted: Granted = concurrent.futures.Future()
        release: Granted = concurrent.futures.Future()
        block = self._spawn(self._style.hold(request["id"], acquire, granted, release))
        try:
            await asyncio.wait([block, asyncio.wrap_future(granted)], return_when=asyncio.FIRST_COMPLETED)
        except asyncio.CancelledError:
            block.cancel()
            await asyncio.wait([block])
            raise
        if not granted.done():
            await block
        lock = granted.result()
        self._handles[request["id"]] = HeldLock(lock, block, release)
        item = {"data": encode(lock.data), "attempt": lock.attempt} if request["op"] == "queueTake" else {}
        return {"token": lock.token, "znode": lock.znode, **item}

    async def _work(self, request: Json) -> None:
        number = request["client"]
        try:
            await self._style.work(
                number,
                self._clients[number].queue(request["path"]),
                concurrency=request["concurrency"],
                stop_timeout=seconds(request, "stopTimeoutMs"),
                on_error=lambda _: emit({"handle": number, "event": "workError"}),
                **_take_options(request),
            )
        finally:
            emit({"handle": number, "event": "workEnded"})

    async def _use(self, handle: Any, request: Json) -> Json:
        operation = request["op"]
        match operation:
            case "lookUp" if path := request.get("path"):
                return {"found": sum(bool(handle.get(path) and handle.children(path)) for _ in range(request["count"]))}
            case "lookUp":
                return {"found": sum(bool(random.choice(handle.instances)) for _ in range(request["count"]))}
            case "cached":
                return messages.nodes_json(handle)
            case "inspect":
                status = {"live": handle.live, "error": (error := handle.error) and messages.error_json(error)}
                if "path" in request:
                    status["data"] = (node := handle.get(request["path"])) and encode(node.data)
                return status
            case "instances":
                return {"instances": [encode(instance.data) for instance in handle.instances]}
            case "update":
                await self._call(handle.update, data_of(request))
            case "held":
                return {"held": handle.lock.held, "token": handle.lock.token}
            case "release" if isinstance(handle, HeldLock):
                if not handle.release.done():
                    create = [grovekeeper.op.create(request["create"])] if "create" in request else []
                    handle.release.set_result(functools.partial(handle.lock.complete, *create) if create else None)
                await handle.block
            case "handBack":
                handle.release.set_result(handle.lock.hand_back)
                await handle.block
            case "cancelTake":
                self._style.interrupt(handle.block, handle.release)
                await asyncio.wait([handle.block])
                if not handle.block.cancelled():
                    handle.block.result()
            case "reject":
                handle.release.set_exception(RejectedError("rejected by the test"))
                with contextlib.suppress(RejectedError):
                    await handle.block
            case "stop" if isinstance(handle, Candidacy):
                handle.is_stopped = True
                await self._style.resign(handle)
            case "release" | "stop":
                await self._call(handle.close)
            case _:
                raise ValueError(f"unknown operation {operation}")
        return {}

    async def _report_events(self, number: int, resume: bool) -> None:
        def report(event: grovekeeper.Event) -> None:
            change = {"type": event.type, "path": event.path, "zxid": event.zxid, "data": encode(event.data)}
            emit({"handle": number, "event": "change", **change, "cursor": encode(event.cursor)})

        try:
            await self._style.each(self._handles[number], report)
        except grovekeeper.GroveError as error:
            emit({"handle": number, "event": "failed", "error": messages.error_json(error)})
            if resume and isinstance(error, grovekeeper.NoAuthError):
                self._spawn(self._report_events(number, resume))

    async def _report_cache_changes(self, number: int, changes: Any, snapshots: bool) -> None:
        def report(change: grovekeeper.CacheChange) -> None:
            data = change.node and encode(change.node.data)
            nodes = messages.nodes_json(self._handles[number]) if snapshots else {}
            emit({"handle": number, "event": "cacheChange", "path": change.path, "data": data, **nodes})

        try:
            await self._style.each(changes, report)
        except grovekeeper.GroveError as error:
            emit({"handle": number, "event": "failed", "error": messages.error_json(error)})


def main() -> int:
    style = Blocking() if sys.argv[1] == "blocking" else Asyncio()
    if len(sys.argv) == 2:
        asyncio.run(Driver(style).serve())
        return 0
    with contextlib.suppress(KeyboardInterrupt):
        style.hold_until_interrupted(messages.connect_options(json.loads(sys.argv[3])), sys.argv[4])
    emit({"event": "interrupted"})
    return 130


if __name__ == "__main__":
    sys.exit(main())
