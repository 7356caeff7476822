package main

import (
	"context"
	"encoding/base64"
	"errors"

	"grovekeeper.example/grove"
)

type object = map[string]any

// request has the arguments of all operations. encoding/json matches names without regard to case.
type request struct {
	ID, Client, Request, Watch, Cache                             int64
	Outer, Inner                                                  *request
	Handle, WaitMs                                                *int64
	Op, Path, Prefix, Kind, Chroot, Naming, Create                string
	TimeoutMs, ConnectTimeoutMs, SessionTimeoutMs, RetryTimeoutMs int64
	Endpoints                                                     []string
	ClusterID, ClientName, User, Password, Token                  string
	TLS                                                           *struct{ CAFile, CertFile, KeyFile, ServerName string }
	Data, Cursor                                                  []byte
	Linearizable, Sequential, Parents, Resume                     bool
	Subtree, BreakLocks, Recursive, Unobserved, States, Close     bool
	AllowReadOnly, Snapshots, AfterRelease                        bool
	MinZxid, TTLMs, DelayMs, LingerMs, CountHard, BytesHard       int64
	PageSize, Permits                                             int32
	ProcessingTimeoutMs, StopTimeoutMs                            int64
	Waiters, Count, MaxAttempts, Concurrency                      int
	Priority                                                      *int
	Version, Aversion                                             *int32
	ExpectedMzxid                                                 *int64
	ACL                                                           []grove.ACL
	Parts, Operations                                             []request
}

func encodeData(data []byte) string { return base64.StdEncoding.EncodeToString(data) }

func encodeStat(s grove.Stat) object {
	return object{
		"czxid": s.Czxid, "mzxid": s.Mzxid, "version": s.Version, "cversion": s.Cversion, "aversion": s.Aversion,
		"kind": s.Kind.String(), "ownerSessionId": s.OwnerSessionID, "dataLength": s.DataLength, "numChildren": s.NumChildren,
	}
}

func encodeNode(node grove.Node) object {
	return object{"path": node.Path, "data": encodeData(node.Data), "stat": encodeStat(node.Stat)}
}

func encodeResults(results []grove.Result) object {
	return object{"results": each(results, func(result grove.Result) object { return encodeNode(result.Node) })}
}

func encodeError(err error) object {
	encoded := object{"name": "OTHER", "message": err.Error()}
	if e, ok := errors.AsType[*grove.Error](err); ok {
		encoded["name"] = e.Code.Error()
		if e.Path != "" {
			encoded["path"] = e.Path
		}
		if e.Part >= 0 {
			encoded["part"] = e.Part
		}
	}
	switch {
	case errors.Is(err, grove.ErrLockLost) && !errors.Is(err, grove.ErrLockExpired):
		encoded["name"] = "LOCKLOST"
	case errors.Is(err, grove.ErrClosed):
		encoded["name"] = "CLOSED"
	case errors.Is(err, grove.ErrLockBusy), errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, grove.ErrOutcomeUnknown):
		encoded["name"] = "TIMEOUT"
	case errors.Is(err, context.Canceled):
		encoded["name"] = "CANCELLED"
	case errors.Is(err, grove.ErrTLS):
		encoded["name"] = "OTHER"
	}
	return encoded
}

// each converts a list, and never returns nil, which JSON would encode as null.
func each[T, U any](list []T, convert func(T) U) []U {
	converted := make([]U, len(list))
	for i, item := range list {
		converted[i] = convert(item)
	}
	return converted
}

// when adds an option if a condition holds.
func when[O any](options *[]O, condition bool, option O) {
	if condition {
		*options = append(*options, option)
	}
}
