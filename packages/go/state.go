package grove

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"grovekeeper.example/grove/internal/clock"
)

// minStall is the delay of a session's timer from which a loss is attributed to the process instead of the cluster.
const minStall = time.Second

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
	// It requires [Config.AllowReadOnly].
	StateConnectedReadOnly State = "CONNECTED_READ_ONLY"
	// StateExpired means that the session has ended. StateConnected follows after the client has replaced it.
	StateExpired State = "EXPIRED"
	// StateAuthFailed means that the cluster has rejected the credentials or ended the login. StateConnected follows after
	// the client has logged in again.
	StateAuthFailed State = "AUTH_FAILED"
	// StateClosed means that the client was closed.
	StateClosed State = "CLOSED"
)

// State returns the current state of the session that owns the client's locks and registrations. Until the client has opened
// that session, it returns the state of the session that carries its other requests.
func (c *Client) State() State {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stateSource.refresh(clock.Now())
	return c.state
}

// OnState calls listener after each later change of [Client.State], and returns a function that removes it. The calls of
// all listeners are sequential, in a goroutine of their own. A panic in a listener is logged.
func (c *Client) OnState(listener func(state, previous State)) (remove func()) {
	c.locked(func() { c.listeners.all = append(c.listeners.all, &listener) })
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.listeners.all = slices.DeleteFunc(c.listeners.all, func(other *func(State, State)) bool { return other == &listener })
	}
}

type stateListeners struct {
	all []*func(state, previous State)
	// notified is closed once the last change has been reported. It is nil before the first one.
	notified chan struct{}
}

// announce sets the client's state. It requires c.mu.
func (c *Client) announce(state State) {
	previous := c.state
	if state == previous {
		return
	}
	c.state = state
	listeners, earlier, notified := slices.Clone(c.listeners.all), c.listeners.notified, make(chan struct{})
	c.listeners.notified = notified
	notify := func(listener *func(State, State)) {
		defer func() {
			if value := recover(); value != nil {
				c.config.Logger.Error("grove: a state listener panicked", "panic", value, "stack", string(debug.Stack()))
			}
		}()
		var isPresent bool
		if c.locked(func() { isPresent = slices.Contains(c.listeners.all, listener) }); isPresent {
			(*listener)(state, previous)
		}
	}
	go func() {
		defer close(notified)
		if earlier != nil {
			<-earlier
		}
		for _, listener := range listeners {
			notify(listener)
		}
	}()
}

// refresh publishes the session's validity and state. It requires client.mu.
func (s *sessionStream) refresh(now time.Time) {
	c := s.client
	c.progress.Broadcast()
	if until := s.core.ValidUntil(); until != *s.validUntil.Load() {
		s.validUntil.Store(new(until))
	}
	if err := s.core.LastError; err != *s.lastError.Load() {
		s.lastError.Store(new(err))
	}
	if s.core.IsReady() {
		s.setback = ""
	}
	isValid := s.core.IsValid(now)
	if isValid {
		s.seenValid.Store(now.UnixNano())
		s.unnoticed.Store(0)
	} else {
		s.unnoticed.CompareAndSwap(0, now.UnixNano()-s.seenValid.Load())
	}
	state := StateConnecting
	switch {
	case s.ctx.Err() != nil || c.ctx.Err() != nil:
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
	// A dormant session of the recipes reports its failure once, because other calls may succeed without reviving it. After a
	// rejected login, it revives itself.
	if s == c.recipes && s.core.IsReady() {
		c.stateSource = s
	}
	if s == c.stateSource {
		if c.announce(state); s.core.IsDormant() && s.setback != StateAuthFailed {
			c.stateSource = c.main
		}
	}
	if state == s.state {
		return
	}
	if state == StateSuspended || state == StateConnectedReadOnly {
		s.loseLocks(s.suspension())
	}
	s.state = state
	close(s.stateChanged)
	s.stateChanged = make(chan struct{})
}

// suspension returns why the locks of a suspended session are lost. It does not require client.mu.
func (s *sessionStream) suspension() error {
	if stall := s.stall(); stall != nil {
		return stall
	}
	if err := *s.lastError.Load(); err != nil {
		// The error is not wrapped, because its code describes a connection, not the lock.
		return fmt.Errorf("the session was not confirmed in time (last error: %s)", err.Error())
	}
	return errors.New("the session was not confirmed in time")
}

// stall returns an error if the process was not running when the session became invalid. It does not require client.mu.
func (s *sessionStream) stall() error {
	seenValid := s.seenValid.Load()
	gap := time.Duration(cmp.Or(s.unnoticed.Load(), clock.Now().UnixNano()-seenValid))
	if seenValid == 0 || gap < minStall {
		return nil
	}
	return fmt.Errorf("this process stalled for %.1f s, and could not renew its session; avoid the pause, or raise SessionTimeout", gap.Seconds())
}

// loseLocks requires client.mu.
func (s *sessionStream) loseLocks(reason error) {
	for p := range s.participants {
		if p.lock != nil {
			p.lock.lose(reason)
		}
	}
}

// disown stops the recipes that rely on the znodes of the current session. It requires client.mu.
func (s *sessionStream) disown(reason error) {
	s.loseLocks(reason)
	s.endOwnership()
	s.stopRenewal = nil
	s.ownership, s.endOwnership = context.WithCancel(s.ctx)
}
