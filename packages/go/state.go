package grove

import (
	"context"
	"time"
)

// State is the state of a client's session.
type State string

// The states.
const (
	// StateConnecting means that the client is not connected, but the leader has confirmed its session recently. Locks are
	// still valid.
	StateConnecting State = "CONNECTING"
	// StateConnected means that the client is connected, and the leader has confirmed its session recently.
	StateConnected State = "CONNECTED"
	// StateSuspended means that the leader has not confirmed the session for two thirds of its timeout. Locks are lost.
	StateSuspended State = "SUSPENDED"
	// StateConnectedReadOnly is like StateSuspended, but a replica without a leader serves reads, which can be stale.
	StateConnectedReadOnly State = "CONNECTED_READ_ONLY"
	// StateExpired means that the session has ended. StateConnected follows after the client has replaced it.
	StateExpired State = "EXPIRED"
	// StateAuthFailed means that the cluster has rejected the credentials. The client tries again at its next call.
	StateAuthFailed State = "AUTH_FAILED"
	// StateClosed means that the client was closed.
	StateClosed State = "CLOSED"
)

// refresh publishes the session's validity and state. It requires client.mu.
func (s *sessionStream) refresh(now time.Time) {
	if until := s.core.ValidUntil(); until != *s.validUntil.Load() {
		s.validUntil.Store(new(until))
	}
	if s.core.IsReady() {
		s.setback = ""
	}
	state := StateConnecting
	switch isValid := s.core.IsValid(now); {
	case s.ctx.Err() != nil:
		state = StateClosed
	case s.setback != StateAuthFailed && (!isValid || s.setback == StateExpired) && s.core.IsReadOnly():
		state = StateConnectedReadOnly
	case s.setback != "":
		state = s.setback
	case !isValid:
		state = StateSuspended
	case s.core.IsConnected():
		state = StateConnected
	}
	if state == s.state {
		return
	}
	if state == StateSuspended || state == StateConnectedReadOnly {
		s.loseLocks(errSuspended)
	}
	s.state = state
	close(s.stateChanged)
	s.stateChanged = make(chan struct{})
}

// loseLocks requires client.mu.
func (s *sessionStream) loseLocks(reason error) {
	for n := range s.nodes {
		if n.onLoss != nil {
			n.onLoss(reason)
		}
	}
}

// disown stops the recipes that rely on the znodes of the current session. It requires client.mu.
func (s *sessionStream) disown(reason error) {
	s.loseLocks(reason)
	s.endOwnership()
	s.ownership, s.endOwnership = context.WithCancel(s.ctx)
}
