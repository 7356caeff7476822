package grove

import (
	"context"
	"sync/atomic"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// Session owns [Ephemeral] znodes. The client keeps it alive until it is closed. Locks and registrations need no Session.
type Session struct {
	client  *Client
	id      int64
	secret  []byte
	timeout time.Duration
	// ctx ends when the session does.
	ctx        context.Context
	cancel     context.CancelCauseFunc
	released   chan struct{}
	validUntil atomic.Pointer[time.Time]
}

// NewSession opens a session with [Config.SessionTimeout].
func (c *Client) NewSession(ctx context.Context) (*Session, error) {
	if err := c.own(""); err != nil {
		return nil, err
	}
	var sent time.Time
	// A session whose response is lost owns nothing and expires, so the request is safe to retry.
	r, err := unary(ctx, c, call{anonymous: true}, func(ctx context.Context, conn *connection, _ *pb.CallOptions) (*pb.OpenSessionResponse, error) {
		sent = time.Now()
		return conn.tree.OpenSession(ctx, &pb.OpenSessionRequest{TimeoutMs: millis(c.config.SessionTimeout)})
	})
	if err != nil {
		c.owned.Done()
		return nil, err
	}
	s := &Session{client: c, id: r.SessionId, secret: r.SessionSecret, timeout: fromMillis(r.TimeoutMs), released: make(chan struct{})}
	s.ctx, s.cancel = context.WithCancelCause(c.ctx)
	s.confirm(sent)
	go s.keepAlive()
	return s, nil
}

// ID returns the session ID, which [Stat.OwnerSessionID] refers to.
func (s *Session) ID() int64 { return s.id }

// Valid reports whether the session's ephemeral znodes can be relied on now. It is false while the leader has not
// confirmed the session for two thirds of its timeout, and after the session has ended.
func (s *Session) Valid() bool { return s.ctx.Err() == nil && time.Now().Before(*s.validUntil.Load()) }

// Done returns a channel that is closed when the session has ended. A client that is cut off from the cluster learns of
// an expiry only after it reconnects; see [Session.Valid].
func (s *Session) Done() <-chan struct{} { return s.ctx.Done() }

// Err returns nil until the session has ended, and then the reason, normally [ErrSessionExpired] or [ErrClosed].
func (s *Session) Err() error { return context.Cause(s.ctx) }

// Ephemerals returns the unsorted paths of the session's ephemeral znodes that start with prefix.
func (s *Session) Ephemerals(ctx context.Context, prefix string) ([]string, error) {
	r, err := read(ctx, s.client, "", &options{}, func(ctx context.Context, conn *connection, call *pb.CallOptions) (*pb.GetEphemeralsResponse, error) {
		return conn.tree.GetEphemerals(ctx, &pb.GetEphemeralsRequest{Prefix: prefix, Call: s.attach(call)})
	})
	return r.GetPaths(), err
}

// Close ends the session and deletes its ephemeral znodes. If the cluster is unreachable, the session is left to expire.
// It always returns nil.
func (s *Session) Close() error {
	s.cancel(newError(ErrClosed, "", "the session was closed"))
	<-s.released
	return nil
}

// attach adds the session, which can be nil, to a call.
func (s *Session) attach(call *pb.CallOptions) *pb.CallOptions {
	if s != nil {
		call.SessionId, call.SessionSecret = s.id, s.secret
	}
	return call
}

func (s *Session) confirm(at time.Time) { s.validUntil.Store(new(at.Add(s.timeout * 2 / 3))) }

func (s *Session) keepAlive() {
	c := s.client
	defer c.owned.Done()
	defer close(s.released)
	// A confirmation can already be one interval old, so an interval of a third of the timeout would leave no margin.
	interval := s.timeout / 6
	renewal := call{kind: background, anonymous: true, attemptTimeout: min(interval, defaultAttemptTimeout)}
	for sleep(s.ctx, interval) {
		err := c.invoke(s.ctx, renewal, func(ctx context.Context, conn *connection, _ *pb.CallOptions) error {
			sent := time.Now()
			r, err := conn.tree.KeepAlive(ctx, &pb.KeepAliveRequest{SessionId: s.id, SessionSecret: s.secret})
			if err == nil {
				s.confirm(sent.Add(-fromMillis(r.ConfirmedMsAgo)))
			}
			return err
		})
		if err != nil {
			s.cancel(err)
		}
	}
	if codeOf(s.Err()) == ErrSessionExpired {
		return
	}
	closing := call{kind: cleanup, anonymous: true, attemptTimeout: time.Second}
	_, err := unary(s.ctx, c, closing, func(ctx context.Context, conn *connection, _ *pb.CallOptions) (*pb.CloseSessionResponse, error) {
		return conn.tree.CloseSession(ctx, &pb.CloseSessionRequest{SessionId: s.id, SessionSecret: s.secret})
	})
	if err != nil && codeOf(err) != ErrSessionExpired {
		c.config.Logger.Warn("grove: could not close a session, which will expire instead", "error", err)
	}
}
