"""The exceptions of the client. A wrong type or value of an argument raises TypeError or ValueError instead."""

from ._proto import coordination_pb2 as pb


class GroveError(Exception):
    """The base class of all errors that the cluster or the client reports."""

    code: str = "UNKNOWN"
    """The name of the error, such as `NONODE`."""

    def __init__(self, detail: str = "", path: str = "") -> None:
        super().__init__(detail, path)
        self.detail = detail
        """The explanation, without the code and the path."""
        self.path = path
        """The affected znode; empty if there is none."""
        self.zxid = 0
        """The state of the tree in which the operation failed; 0 if unknown."""
        self.part: int | None = None
        """For a failed `multi`, the zero-based index of the operation that failed."""
        self.retry_after = 0.0
        """The delay that the server requested before a retry, in seconds."""

    def __str__(self) -> str:
        return ": ".join(part for part in (self.code, self.path, self.detail or type(self).__doc__) if part)


class ConnectionLossError(GroveError):
    """No replica was available in time. The call changed nothing."""

    code = "CONNECTIONLOSS"


class ReadOvertakenError(ConnectionLossError):
    """The read was resent after a later write of this client, and the state from before that write is unavailable."""


class OperationTimeoutError(GroveError):
    """No replica responded in time. The call changed nothing."""

    code = "OPERATIONTIMEOUT"


class OutcomeUnknownError(GroveError):
    """The write may or may not have been applied. A later read by the same client shows the final outcome."""

    code = "OUTCOMEUNKNOWN"


class ThrottledError(GroveError):
    """The cluster was overloaded, or out of memory or disk space, until the timeout."""

    code = "THROTTLEDOP"


class NoNodeError(GroveError):
    """The znode does not exist or, for a create, its parent does not."""

    code = "NONODE"


class NodeExistsError(GroveError):
    """The znode already exists."""

    code = "NODEEXISTS"


class NotEmptyError(GroveError):
    """The znode has children; delete them first, or pass `subtree=True`. With that option: a lock below is in use."""

    code = "NOTEMPTY"


class BadVersionError(GroveError):
    """The znode has changed since it was read. Read it again and retry."""

    code = "BADVERSION"


class NoChildrenForEphemeralsError(GroveError):
    """An ephemeral znode cannot have children."""

    code = "NOCHILDRENFOREPHEMERALS"


class BadArgumentsError(GroveError):
    """A path or another argument is invalid."""

    code = "BADARGUMENTS"


class InvalidAclError(GroveError):
    """The ACL is invalid. Check the scheme, ID and permissions of each entry."""

    code = "INVALIDACL"


class NoAuthError(GroveError):
    """The access policy or the ACL denies the operation. Compare them with `who_am_i()`."""

    code = "NOAUTH"


class AuthFailedError(GroveError):
    """The credentials are missing, wrong or expired. Connect with valid credentials."""

    code = "AUTHFAILED"


class SessionExpiredError(GroveError):
    """The session has ended and its ephemeral znodes are deleted. Open a new session."""

    code = "SESSIONEXPIRED"


class QuotaExceededError(GroveError):
    """The write would exceed a hard quota. Delete data, or raise the quota."""

    code = "QUOTAEXCEEDED"


class CompactedError(GroveError):
    """The cursor or moment is older than the retained history. Read the current state, or use a later moment."""

    code = "COMPACTED"


class ListTooLongError(GroveError):
    """The result is too large for one message."""

    code = "LISTTOOLONG"


class DataTooLargeError(GroveError):
    """The data exceeds a size limit of the server; see `server_info()`."""

    code = "DATATOOLARGE"


class WrongClusterError(GroveError):
    """A replica belongs to another cluster. Correct the endpoints or the cluster ID."""

    code = "WRONGCLUSTER"


class UnimplementedError(GroveError):
    """The cluster's feature level is too low, or the feature is disabled."""

    code = "UNIMPLEMENTED"


class NotReadOnlyError(GroveError):
    """The replica has no leader."""

    code = "NOTREADONLY"


class MarshallingError(GroveError):
    """The server could not decode the request."""

    code = "MARSHALLINGERROR"


class LockLostError(GroveError):
    """The lock was lost while it was held. Another process may hold it now."""

    code = "LOCKLOST"


class LockExpiredError(LockLostError):
    """The write was not applied, because this client has lost a lock. Stop the work, and release that lock."""

    code = "LOCKEXPIRED"


class IncompleteError(GroveError):
    """A restore could not restore every znode. Correct the cause and repeat it, or pass `allow_partial`."""

    code = "INCOMPLETE"


class WaitTimeoutError(GroveError):
    """The wait for a lock, an event or a condition timed out."""

    code = "TIMEOUT"


class ClosedError(GroveError):
    """The client, or the object in use, was closed."""

    code = "CLOSED"


class TlsError(GroveError):
    """The TLS handshake failed. Check the CA bundle, the server name and the client certificate."""

    code = "TLS"


_BY_CODE = {error.code: error for error in GroveError.__subclasses__()}
_BY_CODE[LockExpiredError.code] = LockExpiredError


def error_for(code: str, detail: str, path: str) -> GroveError:
    """Returns the exception for an error name. A name that this version does not know yields a plain GroveError."""
    error = _BY_CODE.get(code, GroveError)(detail, path)
    error.code = code
    return error


def error_for_number(number: int, detail: str = "", path: str = "") -> GroveError:
    """Returns the exception for a value of the protocol's ErrorCode."""
    known = pb.DESCRIPTOR.enum_types_by_name["ErrorCode"].values_by_number.get(number)
    return error_for(known.name.removeprefix("ERROR_CODE_") if known else str(number), detail, path)
