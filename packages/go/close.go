package grove

import (
	"context"
	"time"

	"grovekeeper.example/grove/internal/clock"
	"grovekeeper.example/grove/internal/session"
)

// droppedWrites counts the pipelined writes that have failed without an answer, and whose errors the caller has not seen.
type droppedWrites struct{ unknown, unsent int }

func (d *droppedWrites) add(r *session.Request, count int) {
	if r.MayHaveApplied() {
		d.unknown += count
	} else {
		d.unsent += count
	}
}

// Close first waits for the pipelined writes, for at most [Config.RetryTimeout], or until the cluster has been unavailable
// for 3 s. It does not wait for a write whose context has ended.
//
// It then ends all calls, watches and caches with [ErrClosed], and releases all locks, registrations and sessions. Holders
// lose their locks, so wait for running work first. If the cluster is unreachable, the release is given up after a few
// seconds, and the lock nodes and sessions expire.
//
// If pipelined writes got no answer, and [Pending.Wait] had not reported that before the call, Close logs their numbers. It
// returns nil, unless [Config.StrictClose] makes it return them in an [ErrOutcomeUnknown]. Further calls return the same result.
func (c *Client) Close() error {
	c.closing.Do(func() {
		c.locked(func() { c.isClosing = true })
		c.flush(context.Background(), nil)
		c.locked(func() { c.cancel(newError(ErrClosed, "", clientClosed)) })
		c.owned.Wait()
		c.pool.close()
		c.control.close()
		var dropped droppedWrites
		if c.locked(func() { dropped = c.dropped }); dropped != (droppedWrites{}) {
			if c.config.StrictClose {
				c.closeErr = newError(ErrOutcomeUnknown, "", "the client was closed with incomplete pipelined writes: %d with an unknown outcome, "+
					"and %d never sent", dropped.unknown, dropped.unsent)
			}
			c.config.Logger.Warn("grove: pipelined writes were not completed", "unknown", dropped.unknown, "unsent", dropped.unsent)
		}
	})
	return c.closeErr
}

// flush waits for the pipelined writes of one session, or of all if only is nil.
func (c *Client) flush(ctx context.Context, only *session.Session) {
	start := clock.Now()
	isRecent := func(at time.Time) bool { return clock.Now().Sub(at) < cleanupTimeout }
	c.settle(ctx, idempotent, func(r *session.Request) bool {
		return r.IsWrite && r.IsPendingPipelined() && (only == nil || r.Session == only) &&
			(c.config.StrictClose || isRecent(start) || isRecent(c.main.lastReady))
	})
}
