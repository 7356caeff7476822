"""Conversion of gRPC failures into Grove's exceptions."""

import re
from typing import Any

import grpc

from .. import _errors as errors
from .._proto import status_pb2

_TLS_FAILURE = re.compile(
    r"CERTIFICATE_VERIFY_FAILED|WRONG_VERSION_NUMBER|_ALERT_|not in peer certificate|Verification Check failed"
    r"|Empty update",
    re.IGNORECASE,
)
_UNUSABLE_KEY = re.compile(r"Failed to create (secure|security)|NO_COMMON_SIGNATURE_ALGORITHMS", re.IGNORECASE)


class BrokenConnectionError(errors.ConnectionLossError):
    """The connection failed without an error from the replica, as it does after a crash."""


class PeerPortError(errors.UnimplementedError):
    """The call was sent to a peer port. Another endpoint can still serve it."""


class FinalOutcomeUnknownError(errors.OutcomeUnknownError):
    """The cluster no longer knows the outcome of the write, so a retry cannot help."""


def error_of(failure: grpc.RpcError, endpoint: str, path: str) -> errors.GroveError:
    message = failure.details() or ""
    trailers: Any = failure.trailing_metadata() or ()
    for key, value in trailers:
        if key == "grpc-status-details-bin":
            error = _from_details(status_pb2.Status.FromString(value), message, path)
            if isinstance(error, errors.OutcomeUnknownError) and "grove-retry-after-ms" not in dict(trailers):
                return FinalOutcomeUnknownError(error.detail, error.path)
            if error is not None:
                return error
        elif (key, value) == ("grove-cause", "PEER_PORT"):
            return PeerPortError(f"{endpoint}: {message}", path)
    detail = f"{endpoint}: {message}"
    match failure.code():
        case grpc.StatusCode.UNAVAILABLE if _UNUSABLE_KEY.search(message):
            return errors.TlsError(
                f"{detail}; check that the TLS files are valid, that the key matches the client certificate, and that "
                "grpcio supports the key: RSA, or ECDSA with P-256 or P-384"
            )
        case grpc.StatusCode.UNAVAILABLE if _TLS_FAILURE.search(message):
            return errors.TlsError(f"{detail}; check the CA bundle, the server name and the client certificate")
        case grpc.StatusCode.DEADLINE_EXCEEDED:
            return errors.OperationTimeoutError(f"{endpoint} did not respond in time", path)
        case grpc.StatusCode.UNIMPLEMENTED:
            return errors.UnimplementedError(f"{detail}; upgrade the cluster, or check the endpoint", path)
        case grpc.StatusCode.UNAUTHENTICATED:
            return errors.AuthFailedError(detail, path)
        case grpc.StatusCode.PERMISSION_DENIED:
            return errors.NoAuthError(detail, path)
        case grpc.StatusCode.INVALID_ARGUMENT:
            return errors.BadArgumentsError(detail, path)
        case grpc.StatusCode.RESOURCE_EXHAUSTED if "larger than max" in message:
            return errors.DataTooLargeError(detail, path)
    return BrokenConnectionError(detail, path)


def _from_details(status: status_pb2.Status, message: str, path: str) -> errors.GroveError | None:
    details = {detail.type_url.rpartition("/")[2]: detail.value for detail in status.details}
    info = status_pb2.ErrorInfo.FromString(details.get("google.rpc.ErrorInfo", b""))
    if info.domain != "grove":
        return None
    # The server starts its message with the error name and the path, which the exception adds itself.
    for prefix in (info.reason, info.metadata.get("path", "")):
        message = message.removeprefix(prefix).removeprefix(": ")
    error = errors.error_for(info.reason, message, info.metadata.get("path") or path)
    error.zxid = int(info.metadata.get("zxid") or 0)
    error.part = int(info.metadata["part"]) if "part" in info.metadata else None
    delay = status_pb2.RetryInfo.FromString(details.get("google.rpc.RetryInfo", b"")).retry_delay
    error.retry_after = delay.seconds + delay.nanos / 1e9
    return error
