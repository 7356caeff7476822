"""Conversion between the messages of HistoryService and the public value types."""

from datetime import UTC, datetime, timedelta

from ._conversion import acl_of, stat_of
from ._history_types import (
    Change,
    ChangeCause,
    ChangeType,
    Difference,
    HistoryPoint,
    HistoryRange,
    Moment,
    PastZnode,
    RestoreAction,
    RestoreStep,
)
from ._proto import history_pb2 as pb
from ._types import Identity

_EPOCH = datetime.fromtimestamp(0, UTC)
_MILLISECOND = timedelta(milliseconds=1)
_TYPES: dict[int, ChangeType] = {
    pb.CHANGE_TYPE_CREATED: "created",
    pb.CHANGE_TYPE_DELETED: "deleted",
    pb.CHANGE_TYPE_DATA_CHANGED: "changed",
    pb.CHANGE_TYPE_ACL_CHANGED: "acl_changed",
    pb.CHANGE_TYPE_SEQUENCE_ADVANCED: "sequence_advanced",
}
_CAUSES: dict[int, ChangeCause] = {
    pb.CHANGE_CAUSE_WRITE: "write",
    pb.CHANGE_CAUSE_SESSION_CLOSED: "session_closed",
    pb.CHANGE_CAUSE_SESSION_EXPIRED: "session_expired",
    pb.CHANGE_CAUSE_CLUSTER: "cluster",
}
_ACTIONS: dict[int, RestoreAction] = {
    pb.RESTORE_ACTION_CREATE: "create",
    pb.RESTORE_ACTION_OVERWRITE: "overwrite",
    pb.RESTORE_ACTION_DELETE: "delete",
    pb.RESTORE_ACTION_KEEP_CHANGED: "keep_changed",
    pb.RESTORE_ACTION_KEEP_NEWER: "keep_newer",
    pb.RESTORE_ACTION_SKIP_EPHEMERAL: "skip_ephemeral",
    pb.RESTORE_ACTION_CONFLICT: "conflict",
}


def encode_moment(moment: Moment) -> pb.Moment:
    if isinstance(moment, datetime):
        return pb.Moment(time_ms=(moment.astimezone(UTC) - _EPOCH) // _MILLISECOND)
    if isinstance(moment, bool) or not isinstance(moment, int):
        raise TypeError(f"a moment must be a zxid (int) or a datetime, not {type(moment).__name__}")
    return pb.Moment(zxid=moment)


def encode_optional_moment(moment: Moment | None) -> pb.Moment | None:
    return None if moment is None else encode_moment(moment)


def range_of(period: pb.HistoryRange) -> HistoryRange:
    first, last = (HistoryPoint(end.zxid, _EPOCH + end.time_ms * _MILLISECOND) for end in (period.first, period.last))
    return HistoryRange(first, last)


def past_znode_of(znode: pb.PastZnode) -> PastZnode:
    return PastZnode(znode.path, znode.data, None if znode.unreadable else stat_of(znode.stat), acl_of(znode.acl))


def change_of(change: pb.Change) -> Change:
    return Change(
        type=_TYPES.get(change.type, "changed"),
        path=change.path,
        zxid=change.zxid,
        time=_EPOCH + change.time_ms * _MILLISECOND,
        cause=_CAUSES.get(change.cause, "cluster"),
        session_id=change.session_id,
        identities=[Identity(identity.scheme, identity.id) for identity in change.identities],
        before=past_znode_of(change.before) if change.HasField("before") else None,
        after=past_znode_of(change.after) if change.HasField("after") else None,
        cursor=change.cursor,
    )


def difference_of(difference: pb.Difference) -> Difference:
    return Difference(
        path=difference.path,
        before=past_znode_of(difference.before) if difference.HasField("before") else None,
        after=past_znode_of(difference.after) if difference.HasField("after") else None,
        data_differs=difference.data_differs,
        acl_differs=difference.acl_differs,
    )


def step_of(step: pb.RestoreStep) -> RestoreStep:
    return RestoreStep(step.path, _ACTIONS.get(step.action, "failed"), step.reason)
