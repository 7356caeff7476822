"""Encoding of `multi` and `multi_read`, and decoding of their results."""

from collections.abc import Iterable

from ._conversion import stat_of
from ._core.session_stream import SessionStream
from ._errors import GroveError, error_for_number
from ._proto import coordination_pb2 as pb
from ._types import WriteResult, Znode
from .op import Operation, Result


def checked_operations(operations: Iterable[Operation]) -> list[Operation]:
    checked = list(operations)
    if not all(isinstance(operation, Operation) for operation in checked):
        raise TypeError("each operation must come from a function of grovekeeper.op")
    return checked


def session_of(operations: list[Operation]) -> SessionStream | None:
    sessions = {operation._session for operation in operations if operation._session is not None}
    if len(sessions) > 1:
        raise ValueError("the ephemeral znodes of one transaction must belong to the same session")
    return sessions.pop()._stream() if sessions else None


def read_part(operation: Operation) -> pb.MultiReadPart:
    kind = operation._part.WhichOneof("operation")
    if kind not in ("get_data", "get_children", "exists"):
        raise ValueError("multi_read accepts only op.get, op.children and op.exists; use multi for other operations")
    return pb.MultiReadPart(**{kind: getattr(operation._part, kind)})


def result_of(operation: Operation, result: pb.MultiPartResult, zxid: int) -> Result:
    match result.WhichOneof("result"):
        case "create":
            return WriteResult(result.create.path, stat_of(result.create.stat), zxid)
        case "set_data":
            return WriteResult(operation.path, stat_of(result.set_data.stat), zxid)
        case "delete":
            return result.delete.deleted
    return _value_read(operation, result)


def read_result_of(operation: Operation, result: pb.MultiReadPartResult) -> Result | GroveError:
    if result.code == pb.ERROR_CODE_UNSPECIFIED:
        return _value_read(operation, result)
    return error_for_number(result.code, "", operation.path)


def _value_read(operation: Operation, result: pb.MultiPartResult | pb.MultiReadPartResult) -> Result:
    match result.WhichOneof("result"):
        case "get_data":
            return Znode(operation.path, result.get_data.data, stat_of(result.get_data.stat))
        case "get_children":
            return sorted(result.get_children.children)
        case "exists":
            return stat_of(result.exists.stat)
    return None
