package grove

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

// Code identifies a type of error. Each code is a sentinel for [errors.Is].
type Code int32

// Errors of the protocol. The gRPC enum [pb.ErrorCode] describes the remedy for each.
const (
	// ErrConnectionLoss means that no replica with a leader was reachable.
	ErrConnectionLoss = Code(pb.ErrorCode_ERROR_CODE_CONNECTIONLOSS)
	// ErrMarshalling means that the replica could not decode the request.
	ErrMarshalling = Code(pb.ErrorCode_ERROR_CODE_MARSHALLINGERROR)
	// ErrUnimplemented means that the cluster's feature level is too low, or that the feature is disabled.
	ErrUnimplemented = Code(pb.ErrorCode_ERROR_CODE_UNIMPLEMENTED)
	// ErrOperationTimeout means that the context's deadline or [Config.RetryTimeout] has passed. The error also matches
	// [context.DeadlineExceeded].
	ErrOperationTimeout = Code(pb.ErrorCode_ERROR_CODE_OPERATIONTIMEOUT)
	// ErrBadArguments means that a path, option or setting is invalid.
	ErrBadArguments = Code(pb.ErrorCode_ERROR_CODE_BADARGUMENTS)
	// ErrNoNode means that the znode or, for a create, its parent does not exist.
	ErrNoNode = Code(pb.ErrorCode_ERROR_CODE_NONODE)
	// ErrNoAuth means that an ACL or the access policy denies the operation.
	ErrNoAuth = Code(pb.ErrorCode_ERROR_CODE_NOAUTH)
	// ErrBadVersion means that the condition of a write does not hold.
	ErrBadVersion = Code(pb.ErrorCode_ERROR_CODE_BADVERSION)
	// ErrNoChildrenForEphemerals means that the parent is an ephemeral znode.
	ErrNoChildrenForEphemerals = Code(pb.ErrorCode_ERROR_CODE_NOCHILDRENFOREPHEMERALS)
	// ErrNodeExists means that the znode already exists.
	ErrNodeExists = Code(pb.ErrorCode_ERROR_CODE_NODEEXISTS)
	// ErrNotEmpty means that the znode has children.
	ErrNotEmpty = Code(pb.ErrorCode_ERROR_CODE_NOTEMPTY)
	// ErrSessionExpired means that the session has ended and its ephemeral znodes are deleted.
	ErrSessionExpired = Code(pb.ErrorCode_ERROR_CODE_SESSIONEXPIRED)
	// ErrInvalidACL means that the ACL is invalid.
	ErrInvalidACL = Code(pb.ErrorCode_ERROR_CODE_INVALIDACL)
	// ErrAuthFailed means that the credentials were rejected, or that [Config.TokenFunc] or [Config.PasswordFunc] failed.
	ErrAuthFailed = Code(pb.ErrorCode_ERROR_CODE_AUTHFAILED)
	// ErrNotReadOnly means that the replica has no leader.
	ErrNotReadOnly = Code(pb.ErrorCode_ERROR_CODE_NOTREADONLY)
	// ErrQuotaExceeded means that the write would exceed a hard quota.
	ErrQuotaExceeded = Code(pb.ErrorCode_ERROR_CODE_QUOTAEXCEEDED)
	// ErrThrottled means that the cluster is overloaded, or low on memory or disk space.
	ErrThrottled = Code(pb.ErrorCode_ERROR_CODE_THROTTLEDOP)
	// ErrCompacted means that the history no longer reaches back to a watch's cursor, or to the moment of a
	// [History] call.
	ErrCompacted = Code(pb.ErrorCode_ERROR_CODE_COMPACTED)
	// ErrOutcomeUnknown means that a write may or may not have been applied. A later read by the same client shows the
	// final outcome. The error also matches the reason why the client stopped waiting, such as [context.Canceled].
	ErrOutcomeUnknown = Code(pb.ErrorCode_ERROR_CODE_OUTCOMEUNKNOWN)
	// ErrListTooLong means that the result does not fit in one message.
	ErrListTooLong = Code(pb.ErrorCode_ERROR_CODE_LISTTOOLONG)
	// ErrDataTooLarge means that the data or the request exceeds the server's limit.
	ErrDataTooLarge = Code(pb.ErrorCode_ERROR_CODE_DATATOOLARGE)
	// ErrWrongCluster means that an endpoint belongs to another cluster.
	ErrWrongCluster = Code(pb.ErrorCode_ERROR_CODE_WRONGCLUSTER)
	// ErrLockExpired means that a write was not applied, because a lock that the client held when the write began is lost.
	// The error also matches [ErrLockLost].
	ErrLockExpired = Code(pb.ErrorCode_ERROR_CODE_LOCKEXPIRED)
	// ErrIncomplete means that [History.Restore] could not restore every znode.
	ErrIncomplete = Code(pb.ErrorCode_ERROR_CODE_INCOMPLETE)
)

// Errors that only the client reports.
const (
	// ErrClosed means that the client, or the object that was called, is closed.
	ErrClosed Code = iota + 1
	// ErrCanceled means that the context was canceled. The error also matches [context.Canceled].
	ErrCanceled
	// ErrLockLost means that a lock, permit or leadership was lost while it was held.
	ErrLockLost
	// ErrLockBusy means that the lock was still held by others after [MaxWait].
	ErrLockBusy
	// ErrTLS means that the TLS handshake failed.
	ErrTLS
	// ErrReadOvertaken means that a pipelined read was resent after a later write, and the state from before that write is
	// unavailable. The error also matches [ErrConnectionLoss].
	ErrReadOvertaken
)

const codePrefix = "ERROR_CODE_"

var clientCodeNames = map[Code]string{
	ErrClosed: "CLOSED", ErrCanceled: "CANCELED", ErrLockLost: "LOCKLOST", ErrLockBusy: "LOCKBUSY", ErrTLS: "TLS",
	ErrReadOvertaken: "OVERTAKEN",
}

// explanations are the messages of errors that a replica reports without one.
var explanations = map[Code]string{
	ErrNoNode:                  "the znode or its parent does not exist",
	ErrNodeExists:              "the znode already exists",
	ErrNotEmpty:                "the znode has children; delete them first",
	ErrBadVersion:              "the znode has changed; read it again and retry",
	ErrNoChildrenForEphemerals: "the parent is ephemeral; use another parent",
	ErrNoAuth:                  "the access policy or the ACL denies the operation; compare them with Client.WhoAmI",
	ErrAuthFailed:              "the credentials are missing, wrong or expired; connect with valid ones",
	ErrDataTooLarge:            "the data exceeds a size limit of the server; see Client.ServerInfo",
	ErrQuotaExceeded:           "the write would exceed a hard quota; delete data, or raise the quota",
	ErrSessionExpired:          "the session has ended; open a new one",
	ErrLockExpired:             "the write was not applied, because this client has lost a lock; stop the work, and call Unlock",
}

// Error returns the name of the code, such as NONODE.
func (c Code) Error() string {
	if name, ok := clientCodeNames[c]; ok {
		return name
	}
	return strings.TrimPrefix(pb.ErrorCode(c).String(), codePrefix)
}

// Error describes a failed operation.
type Error struct {
	// Code is the type of error.
	Code Code
	// Path is the affected znode, or empty.
	Path string
	// Message explains the error. It can be empty.
	Message string
	// Zxid identifies the state of the tree in which the operation failed, or is 0.
	Zxid int64
	// Part is the zero-based index of the failed operation of a [Client.Multi], or -1.
	Part int
	// RetryAfter is the delay that the replica requested before a retry, or 0.
	RetryAfter time.Duration
	// Err is the underlying error, or nil.
	Err error
}

// Error returns the code, the path, the message and the underlying error.
func (e *Error) Error() string {
	text := "grove: " + e.Code.Error()
	if e.Path != "" {
		text += " " + strconv.Quote(e.Path)
	}
	if e.Message != "" {
		text += ": " + e.Message
	}
	if e.Err != nil {
		text += ": " + strings.TrimPrefix(e.Err.Error(), "grove: ")
	}
	return text
}

// Is reports whether target is the error's code, or a more general one.
func (e *Error) Is(target error) bool {
	return target == e.Code || (target == ErrConnectionLoss && e.Code == ErrReadOvertaken) ||
		(target == ErrLockLost && e.Code == ErrLockExpired)
}

// Unwrap returns the underlying error.
func (e *Error) Unwrap() error { return e.Err }

func newError(code Code, path, format string, args ...any) *Error {
	return &Error{Code: code, Path: path, Message: fmt.Sprintf(format, args...), Part: -1}
}

func (e *Error) causedBy(err error) *Error {
	e.Err = err
	return e
}

// codeOf returns the outermost code of err, or 0.
func codeOf(err error) Code {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Code
	}
	return 0
}

// ignoring returns nil if err has one of the codes, and otherwise err.
func ignoring(err error, ignored ...Code) error {
	if slices.Contains(ignored, codeOf(err)) {
		return nil
	}
	return err
}

// atPath returns a copy of an error that names the path of a recipe instead of one of its znodes.
func atPath(err error, path string) *Error {
	failure := *decodeError(err, "", path)
	failure.Path = path
	return &failure
}

// isTransient reports whether another attempt, possibly on another replica, can succeed.
func (c Code) isTransient() bool {
	switch c {
	case ErrConnectionLoss, ErrOperationTimeout, ErrOutcomeUnknown, ErrNotReadOnly, ErrThrottled:
		return true
	}
	return false
}

// contextError explains why ctx has ended, or has passed its deadline.
func contextError(ctx context.Context, path string) *Error {
	cause := context.Cause(ctx)
	switch {
	case codeOf(cause) == ErrClosed:
		e, _ := errors.AsType[*Error](cause)
		return newError(ErrClosed, path, "%s", e.Message)
	case codeOf(cause) == ErrLockLost:
		// The result must not match context.Canceled, which callers commonly ignore.
		e, _ := errors.AsType[*Error](cause)
		return e
	case ctx.Err() != context.Canceled || cause == errRetryTimeout:
		return newError(ErrOperationTimeout, path, "").causedBy(context.DeadlineExceeded)
	case errors.Is(cause, context.Canceled):
		return newError(ErrCanceled, path, "").causedBy(cause)
	}
	return newError(ErrCanceled, path, "").causedBy(fmt.Errorf("%w: %w", context.Canceled, cause))
}

// decodeError converts the error of a gRPC call or of a session. endpoint can be empty.
func decodeError(err error, endpoint, path string) *Error {
	if e, ok := errors.AsType[*Error](err); ok {
		return e
	}
	if f, ok := errors.AsType[*session.Failure](err); ok {
		e := newError(Code(f.Code), path, "%s", cmp.Or(f.Message, explanations[Code(f.Code)]))
		if e.Code == 0 || f.Code == pb.ErrorCode_ERROR_CODE_SESSIONMOVED {
			// Only this client has the session's secret, so one of its own requests to attach took effect late.
			e.Code = ErrConnectionLoss
		}
		if endpoint != "" {
			e.Message = endpoint + ": " + e.Message
		}
		return e
	}
	s := status.Convert(err)
	e := newError(codeOfStatus(s), path, "%s: %s", endpoint, s.Message())
	if s.Code() == codes.DeadlineExceeded {
		e.Message = endpoint + " did not respond in time; check that the cluster is available"
	}
	for _, detail := range s.Details() {
		switch detail := detail.(type) {
		case *errdetails.RetryInfo:
			e.RetryAfter = detail.GetRetryDelay().AsDuration()
		case *errdetails.ErrorInfo:
			code, known := pb.ErrorCode_value[codePrefix+detail.Reason]
			if detail.Domain != "grove" || !known {
				continue
			}
			e.Code = Code(code)
			e.Message = strings.TrimPrefix(strings.TrimPrefix(s.Message(), detail.Reason), ": ")
			if failed := detail.Metadata["path"]; failed != "" {
				e.Path = failed
				e.Message = strings.TrimPrefix(strings.TrimPrefix(e.Message, failed), ": ")
			}
			e.Message = cmp.Or(e.Message, explanations[e.Code])
			e.Zxid, _ = strconv.ParseInt(detail.Metadata["zxid"], 10, 64)
			if part, err := strconv.Atoi(detail.Metadata["part"]); err == nil {
				e.Part = part
			}
		}
	}
	return e
}

// codeOfStatus classifies a status that has no ErrorInfo. gRPC reports local failures only as text.
func codeOfStatus(s *status.Status) Code {
	mentions := func(text string) bool { return strings.Contains(s.Message(), text) }
	switch s.Code() {
	case codes.DeadlineExceeded:
		return ErrOperationTimeout
	case codes.Unimplemented:
		return ErrUnimplemented
	case codes.Unauthenticated:
		return ErrAuthFailed
	case codes.PermissionDenied:
		return ErrNoAuth
	case codes.InvalidArgument:
		return ErrBadArguments
	case codes.ResourceExhausted:
		if mentions("larger than max") {
			return ErrDataTooLarge
		}
		return ErrThrottled
	case codes.Internal:
		if mentions("invalid UTF-8") {
			return ErrBadArguments
		}
	case codes.Unavailable:
		if mentions("tls: ") || mentions("x509: ") {
			return ErrTLS
		}
	}
	return ErrConnectionLoss
}
