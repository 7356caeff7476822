package grove

import (
	"context"
	"errors"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/clock"
	"grovekeeper.example/grove/internal/session"
)

// Session owns [Ephemeral] znodes. The client keeps it alive until it is closed. Locks and registrations need no Session.
type Session struct {
	stream *sessionStream
	id     int64
	// dropped is the part of client.dropped that used this session. It requires client.mu.
	dropped droppedWrites
}

// NewSession opens a session with [Config.SessionTimeout].
func (c *Client) NewSession(ctx context.Context) (*Session, error) {
	if err := c.own(""); err != nil {
		return nil, err
	}
	ctx, cancel := c.transferContext(ctx)
	defer cancel()
	s := &Session{stream: c.openSession(session.Options{Timeout: c.config.SessionTimeout})}
	ctx, unbind := bind(ctx, s.stream.ctx)
	defer unbind()
	conn, _, failure := s.stream.acquire(ctx)
	if failure != nil {
		last, _ := errors.AsType[*Error](*s.stream.lastError.Load())
		s.stream.cancel(timedOut(contextError(ctx, ""), last))
		return nil, s.Err()
	}
	conn.release()
	c.locked(func() { s.id = s.stream.core.ID })
	return s, nil
}

// ID returns the session ID, which [Stat.OwnerSessionID] refers to.
func (s *Session) ID() int64 { return s.id }

// Valid reports whether the session's ephemeral znodes can be relied on now. It is false while the leader has not
// confirmed the session for two thirds of its timeout, and after the session has ended.
func (s *Session) Valid() (isValid bool) {
	s.stream.client.locked(func() { isValid = s.stream.core.IsValid(clock.Now()) })
	return isValid && s.Err() == nil
}

// Done returns a channel that is closed when the session has ended. A client that is cut off from the cluster learns of
// an expiry only after it reconnects; see [Session.Valid].
func (s *Session) Done() <-chan struct{} { return s.stream.ctx.Done() }

// Err returns nil until the session has ended, and then the reason, normally [ErrSessionExpired] or [ErrClosed].
func (s *Session) Err() error { return context.Cause(s.stream.ctx) }

// Ephemerals returns the unsorted paths of the session's ephemeral znodes that start with prefix.
func (s *Session) Ephemerals(ctx context.Context, prefix string) ([]string, error) {
	request := &pb.GetEphemeralsRequest{Prefix: prefix}
	answer, err := s.stream.client.read(ctx, "", &options{session: s}, request)
	return answer.GetGetEphemerals().GetPaths(), err
}

// Close waits for the session's pipelined writes, and reports the incomplete ones, like [Client.Close]. It then ends the
// session and deletes its ephemeral znodes. If the cluster is unreachable, the session is left to expire.
func (s *Session) Close() (err error) {
	s.stream.client.flush(s.stream.ctx, s.stream.core)
	s.stream.cancel(newError(ErrClosed, "", "the session was closed"))
	<-s.stream.released
	s.stream.client.locked(func() { err = s.dropped.err("session") })
	return err
}
