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

// err returns nil if no write was dropped.
func (d droppedWrites) err(closed string) error {
	if d == (droppedWrites{}) {
		return nil
	}
	return newError(ErrOutcomeUnknown, "", "the %s was closed with incomplete pipelined writes: %d with an unknown outcome, and %d never sent",
		closed, d.unknown, d.unsent)
}

// Close first waits for the pipelined writes, for at most [Config.RetryTimeout]. It does not wait for a write whose context
// has ended. If pipelined writes got no answer, and [Pending.Wait] had not reported that before the call, Close returns
// [ErrOutcomeUnknown] with their numbers, and logs it. Further calls return the same result.
//
// It then ends all calls, watches and caches with [ErrClosed], cancels the contexts of all holders, and releases all locks,
// registrations and sessions. If the cluster is unreachable, the release is given up after a few seconds, and the lock
// nodes and sessions expire.
//
// Locks and registrations are released only after the callbacks of [Client.Lead], [Client.WithLock] and
// [Client.WithDoubleBarrier] have returned. If that takes more than 3 s, Close returns, and the release follows later.
// A queue item is handed back after its handler has returned, or after those 3 s.
func (c *Client) Close() error {
	c.closing.Do(func() {
		c.locked(func() { c.isClosing = true })
		c.flush(context.Background(), nil)
		c.locked(func() { c.cancel(newError(ErrClosed, "", clientClosed)) })
		finish := func() {
			c.owned.Wait()
			c.pool.close()
			c.control.close()
		}
		// The wait has a limit, because the caller can be one of the callbacks.
		c.awaitTasks(cleanupTimeout, anyTask)
		if c.handBackItems(); c.awaitTasks(0, anyTask) {
			finish()
		} else {
			c.config.Logger.Warn("grove: the closed client keeps its locks until their callbacks have returned")
			go finish()
			<-c.main.released
		}
		if c.locked(func() { c.closeErr = c.dropped.err("client") }); c.closeErr != nil {
			// A deferred call discards the result.
			c.config.Logger.Error("grove: pipelined writes were not completed", "error", c.closeErr)
		}
	})
	return c.closeErr
}

// flush waits for the pipelined writes of one session, or of all if only is nil.
func (c *Client) flush(ctx context.Context, only *session.Session) {
	c.settle(ctx, idempotent, func(r *session.Request) bool {
		return r.IsWrite && r.IsPendingPipelined() && (only == nil || r.Session == only)
	})
}

func (c *Client) hasBegunClosing() (isClosing bool) {
	c.locked(func() { isClosing = c.isClosing })
	return isClosing
}
