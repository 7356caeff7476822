package grove

import (
	"context"
	"time"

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
		c.settle(context.Background(), (*session.Request).IsPendingPipelinedWrite)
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

// settle waits until none of the requests that have been submitted so far matches, for at most the retry timeout.
func (c *Client) settle(ctx context.Context, matches func(*session.Request) bool) error {
	ctx, cancel := c.callContext(ctx, idempotent)
	defer cancel()
	var tickets int64
	c.locked(func() { tickets = c.queue.Tickets() })
	for pause := time.Millisecond; ; pause = min(2*pause, 50*time.Millisecond) {
		var isPending bool
		c.locked(func() {
			if isPending = c.queue.Has(tickets, matches); isPending && c.main.core.IsDormant() {
				c.main.core.Resume()
			}
		})
		if !isPending {
			return nil
		}
		if !sleep(ctx, pause) {
			return contextError(ctx, "")
		}
	}
}
