package grove

import (
	"context"
	"time"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/clock"
	"grovekeeper.example/grove/internal/session"
)

const (
	// startProbeInterval is the pause between the probes of a replica at which a session has not started yet.
	startProbeInterval = 500 * time.Millisecond
	// reportDelay is how long a replica needs to get a renewal confirmed.
	reportDelay = 200 * time.Millisecond
	// startLimit is how long a session waits for its start at a responsive replica.
	startLimit = 10 * time.Second
)

// tick drives the session's timers until the session ends.
func (s *sessionStream) tick() {
	for ticks := time.Tick(session.TickInterval); ; {
		select {
		case <-s.ctx.Done():
			return
		case <-ticks:
			s.client.locked(s.check)
		}
	}
}

// check requires client.mu.
func (s *sessionStream) check() {
	now := clock.Now()
	s.refresh(now)
	s.updateRenewal(now)
	if s.progress.advanced(progressThreshold(s.core.IsUploading())) {
		s.core.Progress(now)
	}
	s.core.HasOtherCalls = len(s.participants) > 0
	if err := s.core.Tick(now); err != nil {
		s.drop(err)
	} else if !s.isConfirming && s.core.NeedsKeepAlive(now) {
		s.isConfirming = true
		go s.confirm(&pb.KeepAliveRequest{SessionId: s.core.ID, SessionSecret: s.core.Secret}, s.core.Timeout())
	}
}

// confirm renews the session on the control connection, at any replica that can get it confirmed. If that
// fails for good, the stream reports the reason.
func (s *sessionStream) confirm(request *pb.KeepAliveRequest, timeout time.Duration) {
	c := s.client
	ctx, cancel := context.WithTimeout(s.ctx, timeout/2)
	defer cancel()
	c.invoke(ctx, call{kind: background, anonymous: true, isControl: true, silence: time.Second}, func(ctx context.Context, conn *connection, _ *pb.CallOptions) error {
		// A response has the confirmation of earlier activity, so only the second one is certain to be fresh.
		for range 2 {
			sent := clock.Now()
			response, err := conn.tree.KeepAlive(ctx, request)
			if err != nil {
				return err
			}
			c.locked(func() { s.recordKeepAlive(request, sent, response) })
			if fromMillis(response.ConfirmedMsAgo) <= min(session.FreshAge, timeout/4) {
				return nil
			}
			sleep(ctx, reportDelay)
		}
		return newError(ErrConnectionLoss, "", "the leader does not confirm the session through %s", conn.endpoint)
	})
	sleep(s.ctx, min(timeout/8, session.FreshAge/2))
	c.locked(func() { s.isConfirming = false })
}

// recordKeepAlive requires client.mu.
func (s *sessionStream) recordKeepAlive(request *pb.KeepAliveRequest, sent time.Time, response *pb.KeepAliveResponse) {
	now := clock.Now()
	s.core.Confirm(request.SessionId, sent, fromMillis(response.ConfirmedMsAgo), now)
	s.refresh(now)
}

// awaitStart keeps a session at a responsive replica until it has started, which takes a commit, however slow that is.
func (s *sessionStream) awaitStart(ctx context.Context, conn *connection) {
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	for sleep(ctx, startProbeInterval) {
		var isStarted bool
		if s.client.locked(func() { isStarted = s.core.IsStarted() }); isStarted {
			return
		}
		if conn.isResponsive(ctx, startLimit) {
			s.client.locked(func() { s.core.Progress(clock.Now()) })
		}
	}
}
