package grove

import (
	"context"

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

// Close first waits for the pipelined writes, for at most [Config.RetryTimeout]. It does not wait for a write whose context
// has ended. It then ends all calls, watches and caches with [ErrClosed], and releases all locks, registrations and
// sessions. Holders lose their locks, so wait for running work first. If the cluster is unreachable, the release is given
// up after a few seconds, and the lock nodes and sessions expire.
//
// If pipelined writes got no answer, and [Pending.Wait] had not reported that before the call, Close logs their numbers and
// returns them in an [ErrOutcomeUnknown]. Further calls return the same result.
func (c *Client) Close() error {
	c.closing.Do(func() {
		c.locked(func() { c.isClosing = true })
		c.settle(context.Background(), idempotent, func(r *session.Request) bool { return r.IsWrite && r.IsPendingPipelined() })
		c.locked(func() { c.cancel(newError(ErrClosed, "", clientClosed)) })
		c.owned.Wait()
		c.pool.close()
		c.control.close()
		var dropped droppedWrites
		if c.locked(func() { dropped = c.dropped }); dropped != (droppedWrites{}) {
			c.closeErr = newError(ErrOutcomeUnknown, "", "the client was closed with incomplete pipelined writes: %d with an unknown outcome, "+
				"and %d never sent", dropped.unknown, dropped.unsent)
			// A deferred Close discards its result.
			c.config.Logger.Warn("grove: pipelined writes were not completed", "unknown", dropped.unknown, "unsent", dropped.unsent)
		}
	})
	return c.closeErr
}
