package grove

import (
	"context"
	"sync"
)

// view is the common state of the objects that a goroutine keeps up to date.
type view struct {
	client *Client
	path   string
	// ctx ends when the object is closed or has failed for good.
	ctx    context.Context
	cancel context.CancelCauseFunc

	// mu also guards the content of the embedding type.
	mu      sync.RWMutex
	problem error
	changed chan struct{}
}

func newView(c *Client, path string) *view {
	v := &view{client: c, path: path, changed: make(chan struct{})}
	v.ctx, v.cancel = context.WithCancelCause(c.ctx)
	context.AfterFunc(v.ctx, func() {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.notify()
	})
	return v
}

// Err returns nil in normal operation, including failovers and outages. It returns an error while access is denied or the
// credentials are rejected. [ErrClosed] is final, and so is [ErrAuthFailed] unless the credentials come from a file or a
// function. The last known state is kept in all these cases.
func (v *view) Err() error {
	if v.ctx.Err() != nil {
		return context.Cause(v.ctx)
	}
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.problem
}

// Changed returns a channel that is closed at the next change of the state or of Err. Call Changed before reading the
// state, so that no change is missed.
func (v *view) Changed() <-chan struct{} {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.changed
}

// Wait calls done now and after each change, until done returns true. It fails if ctx ends or Err returns an error, except
// an [ErrAuthFailed] that is not final.
func (v *view) Wait(ctx context.Context, done func() bool) error {
	for {
		changed := v.Changed()
		if err := v.Err(); err == nil && done() {
			return nil
		} else if err != nil && (codeOf(err) != ErrAuthFailed || !v.client.isRefusal(err)) {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return contextError(ctx, v.path)
		}
	}
}

// Close stops the updates. It always returns nil.
func (v *view) Close() error {
	v.cancel(newError(ErrClosed, v.path, "Close was called"))
	return nil
}

// notify requires v.mu.
func (v *view) notify() {
	close(v.changed)
	v.changed = make(chan struct{})
}

// update runs change, which returns whether it changed anything, and clears the problem.
func (v *view) update(change func() bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if change() || v.problem != nil {
		v.problem = nil
		v.notify()
	}
}

// report publishes and logs an error. A rejection of fixed credentials is final, because only the application can supply
// others.
func (v *view) report(err error) {
	if v.ctx.Err() != nil {
		return
	}
	v.mu.Lock()
	isNew := codeOf(v.problem) != codeOf(err)
	v.problem = err
	if isNew {
		v.notify()
	}
	v.mu.Unlock()
	if codeOf(err) == ErrAuthFailed && !v.client.isRefusal(err) {
		v.client.config.Logger.Error("grove: stopped after the credentials were rejected", "path", v.path, "error", err)
		v.cancel(err)
	} else if isNew {
		v.client.config.Logger.Warn("grove: retrying after an error", "path", v.path, "error", err)
	}
}
