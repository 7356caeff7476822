"""Conversion between the JSON messages of ../README.md and the values of the client."""

import base64
import json
import sys
import threading
from typing import Any

import grovekeeper
from grovekeeper import op

Json = dict[str, Any]

_output = threading.Lock()


def emit(message: Json) -> None:
    with _output:
        sys.stdout.write(json.dumps(message) + "\n")
        sys.stdout.flush()


def encode(data: bytes | None) -> str:
    return base64.b64encode(data or b"").decode()


def data_of(request: Json, field: str = "data") -> bytes:
    return base64.b64decode(request.get(field) or "")


def seconds(request: Json, field: str = "timeoutMs") -> float | None:
    return request[field] / 1000 if field in request else None


def connect_options(request: Json) -> Json:
    files = request.get("tls")
    options = {
        "endpoints": request["endpoints"] or None,
        "chroot": request.get("chroot"),
        "session_timeout": seconds(request, "sessionTimeoutMs"),
        "timeout": seconds(request, "retryTimeoutMs"),
        "connect_timeout": seconds(request, "connectTimeoutMs"),
        "allow_read_only": request.get("allowReadOnly"),
        "cluster_id": request.get("clusterId"),
        "client_name": request.get("clientName"),
        # The `pipeline` call stands for an explicit pipeline, whose reads are strict. The asyncio style uses tasks.
        "user": request.get("user"),
        "password": request.get("password"),
        "token": request.get("token"),
        "tls": files
        and grovekeeper.Tls(
            ca=files["caFile"],
            cert=files.get("certFile"),
            key=files.get("keyFile"),
            server_name=files.get("serverName"),
        ),
    }
    return {name: value for name, value in options.items() if value is not None}


def acl_of(request: Json) -> list[grovekeeper.Acl] | None:
    if "acl" not in request:
        return None
    return [grovekeeper.Acl(e["scheme"], e["id"], grovekeeper.Permission(e["permissions"])) for e in request["acl"]]


def create_options(request: Json, session: Any) -> Json:
    return {
        "ephemeral": session if request.get("kind") == "ephemeral" else None,
        "container": request.get("kind") == "container",
        "ttl": seconds(request, "ttlMs"),
        "sequential": request.get("sequential", False),
        "parents": request.get("parents", False),
        "acl": acl_of(request),
    }


def operation_of(part: Json, session: Any) -> op.Operation:
    path, version = part["path"], part.get("version")
    match part["op"]:
        case "create":
            return op.create(path, data_of(part), **create_options(part, session))
        case "setData":
            return op.set(path, data_of(part), version=version)
        case "delete":
            return op.delete(path, version=version)
        case "check":
            return op.check(path, version=version)
        case "checkNotExists":
            return op.check_not_exists(path)
        case "getData":
            return op.get(path)
    raise ValueError(f"unknown multi operation {part['op']}")


def stat_json(stat: grovekeeper.Stat) -> Json:
    return {
        "czxid": stat.czxid,
        "mzxid": stat.mzxid,
        "version": stat.version,
        "cversion": stat.cversion,
        "aversion": stat.aversion,
        "kind": stat.kind,
        "ownerSessionId": stat.owner_session_id,
        "dataLength": stat.data_length,
        "numChildren": stat.num_children,
    }


def result_json(result: op.Result) -> Json:
    if isinstance(result, grovekeeper.Znode):
        return {"path": result.path, "data": encode(result.data), "stat": stat_json(result.stat)}
    if isinstance(result, grovekeeper.WriteResult):
        return {"path": result.path, "stat": stat_json(result.stat)}
    return {}


def error_json(error: BaseException) -> Json:
    if not isinstance(error, grovekeeper.GroveError):
        return {"name": "BADARGUMENTS" if isinstance(error, ValueError) else "OTHER", "message": repr(error)}
    names = {grovekeeper.TlsError: "OTHER", grovekeeper.ReadOvertakenError: "OVERTAKEN"}
    described: Json = {"name": names.get(type(error), type(error).code), "message": str(error)}
    if error.path:
        described["path"] = error.path
    if error.part is not None:
        described["part"] = error.part
    return described


def nodes_json(cache: Any) -> Json:
    return {"nodes": {path: encode(node.data) for path, node in cache.snapshot().items()}}


def leader_json(leader: grovekeeper.Holder | None) -> Json:
    return {"leader": leader and {"data": encode(leader.data), "token": leader.token}}


def quota_json(usage: grovekeeper.QuotaUsage) -> Json:
    limits = {"countHard": usage.quota.count_hard or -1, "bytesHard": usage.quota.bytes_hard or -1}
    return {"path": usage.path, **limits, "count": usage.count, "bytes": usage.bytes}
