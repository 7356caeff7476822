package grove

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/clock"
	"grovekeeper.example/grove/internal/session"
)

// maxIdlePause is the longest pause between the connections that the main session makes by itself after a failure.
const maxIdlePause = 4 * time.Second

// errReplaced ends the connection of a retired session.
var errReplaced = newError(ErrSessionExpired, "", "the client has replaced its session")

// sessionStream connects one session.Session to the network and the clock.
type sessionStream struct {
	client *Client
	// core, progress, isConfirming, stopRenewal and drop require client.mu.
	core *session.Session
	// progress follows the current connection.
	progress gauge
	// isConfirming is true during a KeepAlive call, and until the next one may start.
	isConfirming bool
	// stopRenewal is nil, or ends the KeepAlive calls at every endpoint.
	stopRenewal context.CancelFunc
	// drop ends the current connection, if there is one.
	drop context.CancelCauseFunc
	// ctx ends when the session does.
	ctx    context.Context
	cancel context.CancelCauseFunc
	wakeup chan struct{}
	// released is closed after the session has been closed or left to expire.
	released    chan struct{}
	isRenewable bool
	// login has the credentials with which the last connection started, and hasLoggedIn is true once the cluster has accepted
	// them for the current session. Only run uses both.
	login       login
	hasLoggedIn bool
	// validUntil and lastError are those of core, for readers that cannot take client.mu.
	validUntil atomic.Pointer[time.Time]
	lastError  atomic.Pointer[error]
	// seenValid is when refresh last found the session valid, in Unix nanoseconds of package clock. unnoticed is the time from
	// then until it found the session invalid, or 0.
	seenValid, unnoticed atomic.Int64
	// overdueRemovals counts the removals in progress whose callers have stopped waiting.
	overdueRemovals atomic.Int32

	// The remaining fields require client.mu. participants includes those that are being removed.
	participants map[*participant]struct{}
	// preparedID is the last session in which a recipe has made sure that the chroot exists.
	preparedID int64
	// ready is closed while the session is logged in on conn. Its stream there ends with streaming.
	ready     chan struct{}
	conn      *connection
	streaming context.Context
	// ownership ends with the current session, whereas ctx outlasts the sessions of a renewable stream.
	ownership    context.Context
	endOwnership context.CancelFunc
	// setback is StateExpired or StateAuthFailed until the next login, and otherwise empty.
	state, setback State
	stateChanged   chan struct{}
}

// openSession starts a session in the background. The caller must have called c.own.
func (c *Client) openSession(options session.Options) *sessionStream {
	s := &sessionStream{
		client: c, isRenewable: options.Renewable, drop: func(error) {},
		wakeup: make(chan struct{}, 1), ready: make(chan struct{}), released: make(chan struct{}),
		participants: map[*participant]struct{}{}, stateChanged: make(chan struct{}),
	}
	s.ctx, s.cancel = context.WithCancelCause(c.ctx)
	s.ownership, s.endOwnership = context.WithCancel(s.ctx)
	s.validUntil.Store(&time.Time{})
	s.lastError.Store(new(error))
	options.Wake = func() { signal(s.wakeup) }
	s.core = session.New(&c.queue, options)
	go func() {
		defer c.owned.Done()
		if s.awaitDemand(0) {
			go s.tick()
			s.run()
		}
		s.release()
	}()
	return s
}

// run makes one connection after another.
func (s *sessionStream) run() {
	c := s.client
	for failures, renewals, idlePause := 0, 0, recoveryInterval; s.awaitDemand(idlePause); failures++ {
		c.locked(func() { s.hasLoggedIn = s.hasLoggedIn && s.core.ID != 0 })
		if !s.hasLoggedIn && renewals == 0 {
			if rejection := c.logins.await(s.ctx); rejection != nil {
				s.disconnect(rejection, true)
				continue
			}
		}
		start := time.Now()
		failure, isFinal := s.connect(failures)
		if failure == errReplaced {
			c.locked(func() {
				s.core.Disconnect(nil, clock.Now())
				s.replaceIfRetired()
			})
			continue
		}
		if time.Since(start) > time.Second && (failure.Code != ErrAuthFailed || s.hasLoggedIn) {
			failures, renewals = 0, 0
		}
		if failure.Code == ErrAuthFailed && isFinal {
			if renewals < maxRenewals && s.hasOtherLogin() {
				renewals, isFinal = renewals+1, false
			} else if !s.hasLoggedIn {
				c.recordRejection(failure)
			}
		}
		if isFinal = s.disconnect(failure, isFinal); isFinal {
			renewals, idlePause = 0, min(2*idlePause, maxIdlePause)
		}
		if s.hasLoggedIn {
			idlePause = recoveryInterval / 2
		}
		sleep(s.ctx, max(backoff(failures), failure.RetryAfter))
	}
}

// hasOtherLogin reports whether the session can continue with other credentials than the rejected ones. Once it has logged
// in, only its token can be replaced.
func (s *sessionStream) hasOtherLogin() bool {
	if s.hasLoggedIn {
		return s.client.hasOtherToken(s.ctx, s.login)
	}
	return s.client.hasOtherLogin(s.ctx, s.login)
}

// disconnect applies the failure of a connection. It returns true if the failure is final, or the session has expired.
func (s *sessionStream) disconnect(failure *Error, isFinal bool) bool {
	isLoggedOut := false
	s.client.locked(func() {
		now := clock.Now()
		if failure.Code == ErrSessionExpired {
			if !s.core.IsStarted() {
				failure = newError(ErrSessionExpired, "", "the session was closed or has expired")
			}
			if stall := s.stall(); stall != nil {
				failure = atPath(failure, "").causedBy(stall)
			}
		}
		switch s.core.Disconnect(failure, now); {
		case s.ctx.Err() != nil:
		case failure.Code == ErrSessionExpired && s.core.ID != 0:
			s.disown(failure)
			s.core.Expire(failure, now)
			s.setback, isFinal = StateExpired, true
		case isFinal && failure.Code == ErrAuthFailed && s.isRenewable:
			s.setback, isLoggedOut = StateAuthFailed, true
			s.core.Retire()
			// The end of an accepted login says nothing about the credentials, so the requests wait for the next session.
			if s.disown(failure); !s.hasLoggedIn {
				s.core.Fail(failure, now)
			}
		case isFinal:
			s.fail(failure, now)
		}
		s.refresh(now)
	})
	if isLoggedOut {
		s.abandon(newError(ErrSessionExpired, "", "the session's login has ended").causedBy(failure))
	}
	if isFinal && !s.isRenewable {
		s.cancel(failure)
	}
	return isFinal
}

// abandon replaces a retired session that cannot be attached again. If it has writes in flight, the cluster must close it
// first. Should that fail, the next connection leads here again, or finds the session expired.
func (s *sessionStream) abandon(reason *Error) {
	c := s.client
	request := &pb.CloseSessionRequest{}
	var hasWrites bool
	c.locked(func() {
		request.SessionId, request.SessionSecret, hasWrites = s.core.ID, s.core.Secret, s.core.HasWrites()
	})
	switch {
	case request.SessionId == 0:
		return
	case !hasWrites:
		c.owned.Go(func() { s.close(cleanup, request) })
	case s.close(cleanup, request) != nil:
		return
	}
	c.locked(func() {
		s.core.Expire(reason, clock.Now())
		c.progress.Broadcast()
	})
}

// fail makes the session dormant. Its znodes cannot be deleted then, so a session that has any is closed. It requires
// client.mu.
func (s *sessionStream) fail(failure *Error, now time.Time) {
	if s.core.Fail(failure, now); len(s.participants) > 0 {
		s.core.Retire()
		s.disown(failure)
		s.replaceIfRetired()
	}
}

// replaceIfRetired requires client.mu, and that there is no connection.
func (s *sessionStream) replaceIfRetired() {
	if s.core.IsReplaceable() {
		request := &pb.CloseSessionRequest{SessionId: s.core.ID, SessionSecret: s.core.Secret}
		s.disown(errReplaced)
		s.core.Expire(errReplaced, clock.Now())
		s.client.owned.Go(func() { s.close(cleanup, request) })
	}
}

// awaitDemand waits while the session is dormant. The main session, and one whose login was rejected, wait for at most
// idlePause, so that the state of an idle client recovers too. It returns false if the session has ended.
func (s *sessionStream) awaitDemand(idlePause time.Duration) bool {
	for due := time.After(idlePause); s.ctx.Err() == nil; {
		var isDormant bool
		if s.client.locked(func() { isDormant = s.core.IsDormant() }); !isDormant {
			return true
		}
		select {
		case <-s.wakeup:
		case <-due:
			s.client.locked(func() {
				if s == s.client.main || s.setback == StateAuthFailed {
					s.core.Resume()
				}
			})
		case <-s.ctx.Done():
		}
	}
	return false
}

// connect makes one connection, and returns why it has ended. The failure is final if a retry cannot help.
func (s *sessionStream) connect(failures int) (failure *Error, isFinal bool) {
	c := s.client
	if s.login.token, failure = c.tokens.current(s.ctx); failure != nil {
		// A token source that has worked before can recover, and a session or watch should survive that.
		return failure, false
	}
	if !s.hasLoggedIn {
		if s.login.passwords, failure = c.passwords(s.ctx); failure != nil {
			return failure, s.ctx.Err() == nil
		}
		c.locked(func() { s.core.SetCredentials(encodeCredentials(s.login.passwords)) })
	}
	conn, failure := c.pool.acquire(s.ctx)
	if failure != nil {
		return failure, !failure.Code.isTransient()
	}
	defer conn.release()
	if failure = decodeError(s.serve(conn, s.login.token), conn.endpoint, ""); s.ctx.Err() != nil {
		// The end of one session says nothing about the connection, which the others share.
		return failure, false
	}
	switch failure.Code {
	case ErrThrottled:
		if failures%4 == 3 {
			c.pool.retire(conn)
		}
	case ErrSessionExpired:
	case ErrAuthFailed:
		return failure, !c.pool.retireIfRenewed(conn)
	case ErrBadArguments, ErrMarshalling, ErrUnimplemented, ErrDataTooLarge, ErrNoAuth:
		return failure, true
	default:
		c.pool.retire(conn)
	}
	return failure, false
}

// serve runs one stream until it fails.
func (s *sessionStream) serve(conn *connection, token string) error {
	c := s.client
	ctx, drop := context.WithCancelCause(c.withMetadata(s.ctx))
	defer drop(nil)
	defer c.locked(func() {
		if isClosed(s.ready) {
			s.ready = make(chan struct{})
		}
	})
	c.locked(func() {
		s.conn, s.streaming, s.drop, s.progress = conn, ctx, drop, conn.meter.gauge()
		if s.core.SetToken(token); token != "" && s.core.ID != 0 {
			// A session whose token has expired can be resumed only with a new one.
			ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token)
		}
		s.core.Connect(session.Limits{FrameBytes: int(conn.info.MaxFrameBytes), Requests: int(conn.info.MaxOutstandingRequests)}, clock.Now())
	})
	go s.awaitStart(ctx, conn)
	rpc, err := conn.tree.Session(ctx, grpc.ForceCodecV2(frameCodec{encoding.GetCodecV2("proto"), &conn.meter}))
	if err == nil {
		sent := make(chan struct{})
		go func() {
			defer close(sent)
			s.send(ctx, rpc)
		}()
		defer func() { drop(nil); <-sent }()
		err = s.receive(conn, rpc)
	}
	if context.Cause(ctx) == errReplaced {
		return errReplaced
	}
	if cause, ok := errors.AsType[*session.Failure](context.Cause(ctx)); ok {
		return cause
	}
	return err
}

// acquire waits until the session is logged in. It returns the connection, which the caller must release, and a context that
// ends when the session leaves it.
func (s *sessionStream) acquire(ctx context.Context) (conn *connection, streaming context.Context, failure *Error) {
	for {
		var ready chan struct{}
		s.client.locked(func() {
			if ready = s.ready; isClosed(ready) {
				conn, streaming = s.conn, s.streaming
				conn.retain()
			}
		})
		if conn != nil {
			return conn, streaming, nil
		}
		select {
		case <-ready:
		case <-ctx.Done():
			return nil, nil, newError(ErrConnectionLoss, "", "the session is not connected (last error: %v)", *s.lastError.Load())
		}
	}
}

func (s *sessionStream) send(ctx context.Context, rpc grpc.ClientStream) {
	for {
		var frame []byte
		s.client.locked(func() {
			if s.core.IsReplaceable() {
				s.drop(errReplaced)
			} else {
				frame = s.core.NextFrame(clock.Now())
			}
		})
		if frame != nil {
			if rpc.SendMsg(frame) != nil {
				return
			}
			continue
		}
		select {
		case <-s.wakeup:
		case <-ctx.Done():
			return
		}
	}
}

func (s *sessionStream) receive(conn *connection, rpc grpc.BidiStreamingClient[pb.SessionRequest, pb.SessionResponse]) error {
	c := s.client
	for {
		frame, err := rpc.Recv()
		if err == io.EOF {
			return newError(ErrConnectionLoss, "", "%s closed the stream", conn.endpoint)
		}
		if err != nil {
			return err
		}
		// A replica that was still catching up had no cluster ID to compare when the stream started.
		if id := frame.GetClusterId(); id != "" {
			if failure := c.pool.checkCluster(conn.endpoint, id); failure != nil {
				return failure
			}
		}
		c.locked(func() {
			now := clock.Now()
			if err = s.core.Receive(frame, now); err == session.ErrClosing {
				s.loseLocks(err)
			}
			if s.refresh(now); s.core.IsReady() {
				if conn.hasServed.Store(true); !isClosed(s.ready) {
					close(s.ready)
				}
				if !s.hasLoggedIn {
					s.hasLoggedIn = true
					c.logins.record(nil)
				}
			}
		})
		if err != nil {
			return err
		}
	}
}

// release closes the session, which also keeps its writes in flight from taking effect later.
func (s *sessionStream) release() {
	c, cause := s.client, context.Cause(s.ctx)
	request := &pb.CloseSessionRequest{}
	var hasWrites, hasNodes bool
	var timeout time.Duration
	c.locked(func() {
		timeout = s.core.Timeout()
		hasNodes = !s.isRenewable || len(s.participants) > 0
		// Holders must stop before the cluster passes their locks on.
		s.disown(cause)
		s.core.End(cause, clock.Now())
		s.refresh(clock.Now())
		request.SessionId, request.SessionSecret, hasWrites = s.core.ID, s.core.Secret, s.core.HasWrites()
	})
	expire := func() {
		s.core.Expire(cause, clock.Now())
		c.progress.Broadcast()
	}
	var err error
	if request.SessionId != 0 && codeOf(cause) != ErrSessionExpired {
		if s == c.recipes {
			c.renewForTasks(&pb.KeepAliveRequest{SessionId: request.SessionId, SessionSecret: request.SessionSecret}, timeout)
		}
		err = s.close(cleanup, request)
	}
	if err == nil || !hasWrites {
		c.locked(expire)
	}
	if close(s.released); err == nil {
		return
	}
	if hasNodes || hasWrites {
		c.config.Logger.Warn("grove: could not close a session, which will expire instead", "error", err)
	}
	// The client's later requests wait until the outcome of these writes is final.
	for hasWrites && sleep(c.ctx, backoff(6)) {
		if s.close(background, request) == nil {
			c.locked(expire)
			return
		}
	}
}

// close ends a session of this stream in the cluster.
func (s *sessionStream) close(kind callKind, request *pb.CloseSessionRequest) error {
	c := s.client
	if s == c.recipes {
		// Closing the session releases its locks, which must follow the leaders' tasks and the holders' writes.
		isLeader := func(p *participant) bool {
			return !p.isTake && p.lock.isLeading.Load() && p.sessionID == request.SessionId
		}
		if !c.awaitTasks(cleanupTimeout, isLeader) {
			return newError(ErrOperationTimeout, "", "the callback of a leader is still running")
		}
		if err := c.settle(c.ctx, kind, (*session.Request).MayHaveApplied); err != nil {
			return err
		}
	}
	err := c.invoke(c.ctx, call{kind: kind, anonymous: true, silence: time.Second}, func(ctx context.Context, conn *connection, _ *pb.CallOptions) error {
		_, err := conn.tree.CloseSession(ctx, request)
		return err
	})
	return ignoring(err, ErrSessionExpired)
}

// frameCodec sends frames that are already encoded, and reports the received ones to a meter.
type frameCodec struct {
	encoding.CodecV2
	meter *meter
}

func (c frameCodec) Unmarshal(data mem.BufferSlice, frame any) error {
	c.meter.delivered(data.Len())
	return c.CodecV2.Unmarshal(data, frame)
}

func (frameCodec) Marshal(frame any) (mem.BufferSlice, error) {
	return mem.BufferSlice{mem.SliceBuffer(frame.([]byte))}, nil
}
