package grove

import (
	"context"

	"grovekeeper.example/grove/internal/session"
)

// settle waits until none of the unanswered requests that have been submitted so far matches, for at most the time limit of
// a kind of call. It ignores the recipes' session. matches is called with c.mu held.
func (c *Client) settle(ctx context.Context, kind callKind, matches func(*session.Request) bool) error {
	c.mu.Lock()
	tickets := c.queue.Tickets()
	isPending := c.queue.Has(tickets, matches)
	if c.mu.Unlock(); !isPending {
		return nil
	}
	ctx, cancel := c.callContext(ctx, kind)
	defer cancel()
	isSettled := c.await(ctx, func() bool {
		isPending := c.queue.Has(tickets, matches)
		if isPending && ctx.Err() == nil && c.main.core.IsDormant() {
			c.main.core.Resume()
		}
		return !isPending
	})
	if !isSettled {
		return contextError(ctx, "")
	}
	return nil
}

// await calls isDone with c.mu held, now and after each signal of c.progress. It returns false if ctx ends first.
func (c *Client) await(ctx context.Context, isDone func() bool) bool {
	defer context.AfterFunc(ctx, func() { c.locked(c.progress.Broadcast) })()
	c.mu.Lock()
	defer c.mu.Unlock()
	for ; !isDone(); c.progress.Wait() {
		if ctx.Err() != nil {
			return false
		}
	}
	return true
}

// awaitPipeline waits for the pipelined requests that have been submitted so far. It returns false if the cluster stops
// making progress, or ctx ends.
func (c *Client) awaitPipeline(ctx context.Context) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		defer cancel()
		for before, zxid := int64(-1), int64(0); ; before = zxid {
			if c.locked(func() { zxid = c.queue.Zxid }); zxid == before || !sleep(ctx, defaultSilence) {
				return
			}
		}
	}()
	return c.settle(ctx, background, (*session.Request).IsPendingPipelined) == nil
}

// catchUp waits until the watches and caches, which use the main session, have the changes that the other sessions have seen.
// It fails only if ctx ends.
func (c *Client) catchUp(ctx context.Context, path string) error {
	var isBehind bool
	if c.locked(func() { isBehind = c.main.core.IsBehind(c.queue.Zxid) }); !isBehind {
		return nil
	}
	// A read carries the client's zxid, and its answer follows the events up to that zxid, even if it is a refusal.
	if _, err := c.Exists(ctx, path, inBackground); hasEnded(ctx) {
		return err
	}
	return nil
}
