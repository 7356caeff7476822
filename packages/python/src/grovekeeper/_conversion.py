"""Conversion between protobuf messages and the public value types."""

from collections.abc import Iterable
from dataclasses import asdict, fields

from ._proto import coordination_pb2 as pb
from ._types import Acl, Event, EventType, NodeKind, Permission, Quota, QuotaUsage, ServerInfo, Stat

_KINDS: dict[int, NodeKind] = {
    pb.NODE_KIND_EPHEMERAL: "ephemeral",
    pb.NODE_KIND_CONTAINER: "container",
    pb.NODE_KIND_TTL: "ttl",
}
_EVENT_TYPES: dict[pb.EventType, EventType] = {
    pb.EVENT_TYPE_NODE_CREATED: "created",
    pb.EVENT_TYPE_NODE_DELETED: "deleted",
    pb.EVENT_TYPE_NODE_DATA_CHANGED: "changed",
    pb.EVENT_TYPE_NODE_CHILDREN_CHANGED: "children",
}


def stat_of(stat: pb.Stat) -> Stat:
    # The constructor of a frozen dataclass is slow, and every result has a Stat.
    result = Stat.__new__(Stat)
    result.__dict__.update(
        czxid=stat.czxid,
        mzxid=stat.mzxid,
        pzxid=stat.pzxid,
        ctime_ms=stat.ctime_ms,
        mtime_ms=stat.mtime_ms,
        version=stat.version,
        cversion=stat.cversion,
        aversion=stat.aversion,
        kind=_KINDS.get(stat.kind, "persistent"),
        owner_session_id=stat.owner_session_id,
        ttl_ms=stat.ttl_ms,
        data_length=stat.data_length,
        num_children=stat.num_children,
    )
    return result


def event_of(event: pb.WatchEvent, request: pb.WatchRequest) -> Event:
    """Omits data that only another watch of the session has requested."""
    kind = _EVENT_TYPES[event.type]
    has_data = request.with_data and kind in ("created", "changed") and not event.data_absent
    has_previous = request.with_previous_data and kind in ("deleted", "changed") and not event.previous_data_absent
    return Event(
        type=kind,
        path=event.path,
        zxid=event.zxid,
        cursor=event.cursor,
        data=event.data if has_data else None,
        stat=stat_of(event.stat) if request.with_data and event.HasField("stat") else None,
        previous_data=event.previous_data if has_previous else None,
        data_absent=request.with_data and event.data_absent,
    )


def encode_event_types(types: Iterable[EventType]) -> list[pb.EventType]:
    if isinstance(types, str):
        raise TypeError(f"types must be a list, such as [{types!r}]")
    numbers = {name: number for number, name in _EVENT_TYPES.items()}
    try:
        return [numbers[name] for name in types]
    except KeyError as error:
        raise ValueError(f"unknown event type {error}; pass a list of {', '.join(numbers)}") from None


def encode_acl(acl: Iterable[Acl] | None) -> list[pb.Acl]:
    if acl is None:
        return []
    entries = list(acl)
    if not all(isinstance(entry, Acl) for entry in entries):
        raise TypeError("acl must be a list of grovekeeper.Acl")
    if not entries:
        # The server would read an empty list as the default, which gives everyone all permissions.
        raise ValueError("acl must have at least one entry")
    return [
        pb.Acl(
            rights=int(entry.permissions),
            identity=pb.Identity(scheme=entry.scheme, id=entry.id),
            no_rights=entry.permissions == 0,
        )
        for entry in entries
    ]


def acl_of(entries: Iterable[pb.Acl]) -> list[Acl]:
    return [Acl(entry.identity.scheme, entry.identity.id, Permission(entry.rights)) for entry in entries]


def encode_quota(quota: Quota) -> pb.Quota:
    limits = asdict(quota)
    if any(limit is not None and limit < 1 for limit in limits.values()):
        # The server would read 0 as unlimited.
        raise ValueError("a quota limit must be at least 1, or None for no limit")
    return pb.Quota(**limits)


def quota_usage_of(use: pb.QuotaUse) -> QuotaUsage:
    limits = {field.name: getattr(use.quota, field.name) for field in fields(Quota)}
    quota = Quota(**{name: limit for name, limit in limits.items() if limit > 0})
    return QuotaUsage(use.path, quota, use.count, use.bytes)


def server_info_of(info: pb.GetServerInfoResponse) -> ServerInfo:
    values = {field.name: getattr(info, field.name) for field in fields(ServerInfo)}
    values["cluster_id"] = info.cluster_id or None
    return ServerInfo(**values)
