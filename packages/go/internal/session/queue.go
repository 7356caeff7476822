// Package session is the protocol logic of the Session stream. It has no I/O, no goroutines and no clock. Its caller
// passes in frames and the time, and must serialize all calls that concern one Queue. Callbacks run within those calls.
package session

import (
	"context"
	"errors"
	"slices"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// ErrAbandoned completes a request whose deadline has passed or whose context has ended.
var ErrAbandoned = errors.New("the request was given up")

// ErrClosing ends the connections of a session that an operator has closed, until it has expired.
var ErrClosing = &Failure{pb.ErrorCode_ERROR_CODE_CONNECTIONLOSS, "the session was closed by an operator, and ends within its timeout"}

// Failure is an error that a replica has reported, or that the session has detected.
type Failure struct {
	Code    pb.ErrorCode
	Message string
}

func (f *Failure) Error() string { return f.Message }

// Request is one operation. It must not be submitted twice.
type Request struct {
	Session *Session
	// Operation is an encoded pb.Request that has only its operation set.
	Operation    []byte
	IsWrite      bool
	Linearizable bool
	// IsPipelined is true if the caller can have submitted later requests before this one is answered.
	IsPipelined bool
	// NeedsLeader keeps a read from being served by a replica that has no leader.
	NeedsLeader bool
	MinZxid     int64
	// SessionID is optional. If that session has ended, the request fails instead of moving to the next one.
	SessionID int64
	// LockSessionID is optional. The cluster refuses a write if that session has ended.
	LockSessionID int64
	// Context is optional. The request is not sent or resent after it has ended.
	Context context.Context
	// Deadline is optional.
	Deadline time.Time
	// Congestion is the value of Queue.Congestion when Deadline was set. Later congestion postpones the deadline.
	Congestion time.Duration
	// Done is called once, with an answer or an error.
	Done func(*pb.Answer, error)

	ticket, id, sequence int64
	// syncs is the value of Queue.syncsRequested when the read was sent.
	syncs int64
	// isControl marks a request that belongs to one connection, and is not resent.
	isControl, isFinished bool
	// nextWrite is the sequence number of the first write that was sent after a pipelined read that is resent, or 0.
	nextWrite int64
}

// Clone returns a copy that can be submitted.
func (r *Request) Clone() *Request {
	clone := *r
	clone.sequence, clone.nextWrite, clone.isFinished = 0, 0, false
	return &clone
}

// MayHaveApplied reports whether a request that has failed without an answer is a write that was sent.
func (r *Request) MayHaveApplied() bool { return r.sequence != 0 }

// Finish completes the request unless it is complete already. A write that was sent keeps its place in the session, so
// every later request is executed after its outcome is final.
func (r *Request) Finish(answer *pb.Answer, err error) {
	if !r.isFinished {
		r.isFinished = true
		r.Done(answer, err)
	}
}

// isWithdrawn reports whether the request can be dropped without leaving a gap in the sequence numbers.
func (r *Request) isWithdrawn() bool { return r.isFinished && r.sequence == 0 }

// IsPendingPipelined reports whether the request is pipelined and has no result yet.
func (r *Request) IsPendingPipelined() bool { return r.IsPipelined && !r.isFinished }

// PrecedesOtherCalls reports whether a write outside the lane must wait for the request: a write that can still take
// effect, or a pipelined read.
func (r *Request) PrecedesOtherCalls() bool { return (r.IsWrite || r.IsPipelined) && !r.isWithdrawn() }

// Due returns the current deadline.
func (r *Request) Due() time.Time { return r.Deadline.Add(r.Session.queue.Congestion - r.Congestion) }

func (r *Request) expire(now time.Time) {
	if !r.isFinished && ((!r.Deadline.IsZero() && !now.Before(r.Due())) || r.hasContextEnded()) {
		r.Finish(nil, ErrAbandoned)
	} else if r.SessionID != 0 && r.SessionID != r.Session.ID {
		r.Finish(nil, &Failure{Code: pb.ErrorCode_ERROR_CODE_SESSIONEXPIRED})
	}
}

// hasContextEnded also checks the deadline, because a context's timer runs late after a process pause.
func (r *Request) hasContextEnded() bool {
	if r.Context == nil {
		return false
	}
	deadline, ok := r.Context.Deadline()
	return r.Context.Err() != nil || (ok && time.Until(deadline) <= 0)
}

// lane orders the requests of its sessions. Only one of them at a time has requests outstanding.
type lane struct {
	// waiting holds the requests that have never been sent.
	waiting []*Request
	// active is the session that took the last request.
	active *Session
}

// Queue holds what the sessions of one client share. Its lane orders all sessions except the independent ones.
type Queue struct {
	lane
	// Zxid is the highest zxid that the client has seen. No read is served from an older state.
	Zxid int64
	// Congestion is the total time for which a slow link has delayed the answers of a responsive replica.
	Congestion                time.Duration
	congested                 time.Time
	tickets                   int64
	syncsRequested, syncsDone int64
}

// Submit appends a request, and returns its position among all requests so far.
func (q *Queue) Submit(r *Request) int64 {
	q.tickets++
	r.ticket = q.tickets
	if err := r.Session.ended; err != nil {
		r.Finish(nil, err)
		return r.ticket
	}
	l := r.Session.lane
	l.waiting = append(l.waiting, r)
	r.Session.Resume()
	if l.active != nil && l.active != r.Session && l.active.isBusy() {
		l.active.Resume()
	}
	return r.ticket
}

// Tickets returns the number of requests so far.
func (q *Queue) Tickets() int64 { return q.tickets }

// Observe records a zxid that the client has seen.
func (q *Queue) Observe(zxid int64) { q.Zxid = max(q.Zxid, zxid) }

// noteCongestion counts the tick that ends now, once for all sessions.
func (q *Queue) noteCongestion(now time.Time) {
	q.Congestion += min(now.Sub(q.congested), pauseLimit)
	q.congested = now
}

// RequireSync makes the next read linearizable. It stands in for Observe if a call reports no zxid.
func (q *Queue) RequireSync() { q.syncsRequested++ }

// Has reports whether one of the first `tickets` requests is unanswered and satisfies a condition. It ignores
// independent sessions.
func (q *Queue) Has(tickets int64, condition func(*Request) bool) bool {
	matches := func(r *Request) bool { return r.ticket <= tickets && condition(r) }
	return slices.ContainsFunc(q.waiting, matches) ||
		(q.active != nil && (slices.ContainsFunc(q.active.inFlight, matches) || slices.ContainsFunc(q.active.resend, matches)))
}

// peek returns the next request if the session may send it.
func (l *lane) peek(s *Session, now time.Time) *Request {
	r := firstUsable(&l.waiting, now)
	switch {
	case r == nil || (l.active != nil && l.active != r.Session && l.active.isBusy()):
	case r.Session == s:
		return r
	default:
		r.Session.wake()
	}
	return nil
}

// advance wakes the session whose turn it is, after the active session has become idle.
func (l *lane) advance(now time.Time) { l.peek(nil, now) }

// firstUsable drops withdrawn requests from the head of a list, and returns the first other request, or nil.
func firstUsable(list *[]*Request, now time.Time) *Request {
	for len(*list) > 0 {
		r := (*list)[0]
		if r.expire(now); !r.isWithdrawn() {
			return r
		}
		shift(list)
	}
	return nil
}

func shift(list *[]*Request) *Request {
	r := (*list)[0]
	(*list)[0], *list = nil, (*list)[1:]
	return r
}
