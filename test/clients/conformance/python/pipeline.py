"""The `pipeline` operation: many requests from one thread or task, with the watch and the cache at each result."""

import asyncio
from typing import Any

import grovekeeper

import messages
from messages import Json, data_of, encode, result_json, seconds, stat_json
from styles import Asyncio, Blocking


def _start(target: Any, operation: Json) -> Any:
    """Calls a method of a client or of its pipeline."""
    path, timeout = operation["path"], seconds(operation)
    match operation["op"]:
        case "getData":
            return target.get(path, linearizable=operation.get("linearizable", False), timeout=timeout)
        case "exists":
            return target.exists(path, linearizable=operation.get("linearizable", False), timeout=timeout)
        case "create":
            return target.create(path, data_of(operation), timeout=timeout)
        case "setData":
            return target.set(path, data_of(operation), version=operation.get("version"), timeout=timeout)
        case "put":
            return target.put(path, data_of(operation), timeout=timeout)
        case "delete":
            return target.delete(path, timeout=timeout)
        case "multi":
            return target.multi([messages.operation_of(part, None) for part in operation["parts"]], timeout=timeout)
    raise ValueError(f"unknown pipelined operation {operation['op']}")


def _result_json(operation: Json, result: Any) -> Json:
    match operation["op"]:
        case "exists":
            return {"stat": result and stat_json(result)}
        case "put":
            return {"stat": stat_json(result.stat), "created": result.created}
        case "multi":
            return {"results": [result_json(part) for part in result]}
    return result_json(result)


async def _poll(style: Blocking | Asyncio, watch: Any) -> Json:
    events: list[Json] = []
    try:
        while True:
            event = await style.direct(watch.next(timeout=0))
            events.append({"path": event.path, "zxid": event.zxid, "data": encode(event.data)})
    except grovekeeper.WaitTimeoutError:
        return {"events": events}
    except grovekeeper.GroveError as error:
        return {"events": events, "watchError": messages.error_json(error)}


async def run(style: Blocking | Asyncio, client: Any, request: Json, watch: Any, cache: Any) -> Json:
    operations = request["operations"]
    as_tasks = isinstance(style, Asyncio) and request.get("tasks", False)
    started = [
        asyncio.create_task(_start(client, each)) if as_tasks else _start(client.pipeline, each) for each in operations
    ]
    closing: Json = {}
    if request.get("close", False):
        if as_tasks:
            # A task starts only when this one yields.
            await asyncio.sleep(0)
        try:
            await style.direct(client.close())
        except grovekeeper.GroveError as error:
            closing["closeError"] = messages.error_json(error)
    outcomes = []
    for operation, pending in zip(operations, started, strict=True):
        try:
            outcome: Json = {
                "result": _result_json(operation, await style.direct(pending if as_tasks else pending.result()))
            }
        except grovekeeper.GroveError as error:
            outcome = {"error": messages.error_json(error)}
        observed = not operation.get("unobserved", False)
        if observed and cache is not None:
            node = cache.get(operation["path"])
            outcome["cached"] = node and {"data": encode(node.data)}
        if observed and watch is not None:
            outcome |= await _poll(style, watch)
        outcomes.append(outcome)
    return {"outcomes": outcomes, **closing}
