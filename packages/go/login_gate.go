package grove

import (
	"context"
	"sync"
	"time"
)

// loginGate limits a client to one login per recoveryInterval while its credentials are rejected, because a wrong password
// costs a replica 0.25 s of CPU time. The sessions and calls that wait share the result of that login.
type loginGate struct {
	mu sync.Mutex
	// round is nil unless the last login was rejected.
	round *loginRound
}

// loginRound is the time from a rejection to the result of the next login.
type loginRound struct {
	// due is when the next login may start. It requires loginGate.mu.
	due time.Time
	// rejection is set before done is closed. It is nil if the login was accepted.
	rejection *Error
	done      chan struct{}
}

// await returns nil if the caller may log in or ctx has ended, and otherwise the rejection of another caller's login.
func (g *loginGate) await(ctx context.Context) *Error {
	for {
		g.mu.Lock()
		round := g.round
		if round == nil {
			g.mu.Unlock()
			return nil
		}
		wait := time.Until(round.due)
		if wait <= 0 {
			round.due = time.Now().Add(recoveryInterval)
		}
		if g.mu.Unlock(); wait <= 0 {
			return nil
		}
		select {
		case <-round.done:
			return round.rejection
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
	}
}

// record publishes the result of a login, which is nil if it was accepted. It reports whether the previous one was rejected.
func (g *loginGate) record(rejection *Error) (wasRejected bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if wasRejected = g.round != nil; wasRejected {
		g.round.rejection = rejection
		close(g.round.done)
	}
	if g.round = nil; rejection != nil {
		g.round = &loginRound{due: time.Now().Add(recoveryInterval), done: make(chan struct{})}
	}
	return wasRejected
}

// recordRejection also logs the first rejection in a row, unless Connect returns it.
func (c *Client) recordRejection(rejection *Error) {
	var hasSession bool
	c.locked(func() { hasSession = c.main != nil })
	if !c.logins.record(rejection) && hasSession {
		c.config.Logger.Warn("grove: retrying after the credentials were rejected", "error", rejection)
	}
}
