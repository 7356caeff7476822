package grove

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/clock"
	"grovekeeper.example/grove/internal/session"
)

// watchDelay postpones the watch on a holder's own lock node, so that a short hold needs none. The release reports a loss too.
const watchDelay = 20 * time.Millisecond

// Lock is a held lock, semaphore permit or leadership. It lasts until it is released or lost. A lost lock is never restored.
//
// Every write that the client begins before the release, in any goroutine, takes effect before the lock passes on, or
// fails with [ErrLockExpired]. A lost lock must therefore be released too.
type Lock struct {
	holder *participant
	// request is zero for a claim or a membership.
	request lockRequest
	// ctx is the holder's context.
	ctx     context.Context
	cancel  context.CancelCauseFunc
	release sync.Once
	// isLeading is true for the lock of Lead, whose node stays after a loss until the callback has returned.
	isLeading atomic.Bool

	// mu is taken with client.mu held, because requests check the holder's context. The reverse would deadlock.
	mu         sync.Mutex
	startWatch *time.Timer
	// lost is the ErrLockLost that ended the lock, or nil.
	lost error
	// unlocked is true if Unlock was called.
	unlocked bool
}

// Lock waits in a queue until it holds the lock at path. The lock is exclusive; [ForReading], [ForWriting] and [Permits]
// select other kinds. If Lock fails, it leaves the queue before it returns. ctx limits only the wait: the caller must call
// [Lock.Unlock]. Most callers should use [Client.WithLock].
//
// Locks are not reentrant. If ctx is derived from the context of a lock that the request would wait for, Lock fails at
// once with [ErrBadArguments].
//
// Once it has begun to wait, Lock outlasts outages and refusals, such as [ErrNoAuth]. It fails with [ErrAuthFailed] then
// only if the credentials come from neither a file nor a function.
func (c *Client) Lock(ctx context.Context, path string, opts ...LockOption) (*Lock, error) {
	return c.lock(ctx, context.WithoutCancel(ctx), path, collect(opts), c.newRecovery(path))
}

// WithLock acquires a lock like [Client.Lock], calls fn, and releases the lock after fn has returned. The context that fn
// receives is canceled when ctx ends or the lock is lost. If the lock was lost, the result matches [ErrLockLost], even
// if fn returned nil.
func (c *Client) WithLock(ctx context.Context, path string, fn func(context.Context, *Lock) error, opts ...LockOption) error {
	l, err := c.lock(ctx, ctx, path, collect(opts), c.newRecovery(path))
	if err != nil {
		return err
	}
	return l.run(fn)
}

func (l *Lock) run(fn func(context.Context, *Lock) error) (err error) {
	c := l.holder.client
	c.startTask(l.holder)
	defer func() {
		c.endTask(l.holder)
		err = l.finish(err)
	}()
	return fn(l.Context(), l)
}

// finish releases the lock, and combines a loss with the result of the callback.
func (l *Lock) finish(err error) error {
	switch failure := l.Unlock(); {
	case failure == nil || errors.Is(err, failure):
		return err
	case err == nil || errors.Is(err, context.Canceled) && !errors.Is(err, ErrOutcomeUnknown):
		// The cancellation is only a symptom, and callers commonly ignore context.Canceled.
		return failure
	default:
		return errors.Join(failure, err)
	}
}

// hold sets p.lock after a grant. If the session is suspended, the grant may be stale, so hold only waits for the next state.
func (p *participant) hold(ctx, parent context.Context) error {
	// A cache must show the previous holder's writes.
	if err := p.client.catchUp(ctx, p.recipePath); err != nil {
		return err
	}
	var changed chan struct{}
	p.client.locked(func() {
		recipes, now := p.client.recipes, clock.Now()
		recipes.refresh(now)
		if changed = recipes.stateChanged; p.ctx.Err() != nil || !recipes.core.IsValid(now) {
			return
		}
		l := &Lock{holder: p}
		l.ctx, l.cancel = context.WithCancelCause(parent)
		l.mu.Lock()
		defer l.mu.Unlock()
		if !p.isTake {
			p.client.held.add(l)
		}
		l.startWatch, p.lock = time.AfterFunc(watchDelay, l.watch), l
	})
	if p.lock == nil {
		select {
		case <-changed:
		case <-p.ctx.Done():
		case <-ctx.Done():
			return contextError(ctx, p.recipePath)
		}
	}
	return nil
}

// watch ends the lock if its node is deleted, or if the node or the lock's path becomes unreadable.
func (l *Lock) watch() {
	p := l.holder
	c, parent := p.client, session.ParentOf(p.znode)
	// The watch on the parent makes the replica report changes of its ACL, which fire every trigger of the session.
	own, access := c.recipes.newTrigger(p.znode, false, isDeletion), c.recipes.newTrigger(parent, false, isDeletion, pb.EventType(EventDeleted))
	defer own.stop()
	defer access.stop()
	var err error
	for err == nil {
		access.arm()
		// Both reads share a round trip with the watches.
		path := c.blocking().Exists(p.ctx, parent, inRecipe)
		if _, err = p.read(p.ctx); err == nil {
			_, err = path.waitRetrying()
		}
		if err == nil {
			err = own.wait(p.ctx)
		}
	}
	if codeOf(err) == ErrNoNode {
		p.isDeleted.Store(true)
		l.lose(errors.New("the lock node was deleted"))
	} else if p.ctx.Err() == nil {
		l.lose(err)
	}
}

// Token returns the fencing token, which is greater for each later holder. Send it with every write to the protected
// resource, and make the resource reject smaller tokens than it has seen.
func (l *Lock) Token() int64 { return l.holder.token }

// Node returns the path of the lock node.
func (l *Lock) Node() string { return l.holder.znode }

// Err returns nil if the lock is held now, [ErrLockLost] if it was lost, and [ErrClosed] if it was released. It checks the
// clock, so it is accurate immediately after a process pause or a suspension of the machine.
func (l *Lock) Err() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.check(); l.lost == nil && l.unlocked {
		return l.releasedError()
	}
	return l.lost
}

// Context returns a context that is canceled when the lock is lost or released. After a loss, its [context.Cause] matches
// [ErrLockLost].
func (l *Lock) Context() context.Context { return lockContext{l.ctx, l} }

// Unlock releases the lock. It returns [ErrLockLost] if the lock was lost before the call. The lock passes on after the
// client's earlier writes. If that takes more than 3 s, the release continues in the background, and a recent deletion of
// the lock node goes unnoticed. Further calls return the same result.
//
// A release needs no permission.
func (l *Lock) Unlock() error {
	l.release.Do(func() {
		l.holder.client.held.remove(l)
		l.mu.Lock()
		l.check()
		wasHeld, validUntil := l.lost == nil, *l.holder.client.recipes.validUntil.Load()
		l.unlocked = true
		l.end(l.releasedError())
		l.mu.Unlock()
		err := l.holder.awaitRemoval()
		l.mu.Lock()
		defer l.mu.Unlock()
		// After validUntil, the session may have expired since the call.
		if wasHeld && (errors.Is(err, ErrNoNode) || (errors.Is(err, ErrSessionExpired) && clock.Until(validUntil) > 0)) {
			l.lost = newError(ErrLockLost, l.holder.recipePath, "the lock node was deleted, or its session was closed or has expired")
		}
	})
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lost
}

func (l *Lock) releasedError() error {
	return newError(ErrClosed, l.holder.recipePath, "the lock was released")
}

// check ends the lock if it is no longer valid. It requires l.mu.
func (l *Lock) check() {
	if c := l.holder.client; c.ctx.Err() != nil {
		l.loseLocked(context.Cause(c.ctx))
	} else if clock.Until(*c.recipes.validUntil.Load()) <= 0 {
		l.loseLocked(c.recipes.suspension())
	}
}

func (l *Lock) lose(reason error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.loseLocked(reason)
}

func (l *Lock) loseLocked(reason error) {
	if l.lost == nil && !l.unlocked {
		l.lost = newError(ErrLockLost, l.holder.recipePath, "").causedBy(reason)
		l.holder.client.held.markLost(l)
		l.end(l.lost)
	}
}

// end stops the holder before the lock node is deleted. It requires l.mu.
func (l *Lock) end(cause error) {
	l.startWatch.Stop()
	l.cancel(cause)
	// A closed client deletes the node with its session, after the callbacks have returned.
	if l.unlocked || (!l.isLeading.Load() && l.holder.client.ctx.Err() == nil) {
		l.holder.startRemoval()
	}
}

// lockContext checks the lock whenever it is asked, because the session's timer runs late after a process pause.
type lockContext struct {
	context.Context
	lock *Lock
}

// Value returns the lock for a lockRequest that would wait for it.
func (c lockContext) Value(key any) any {
	if request, ok := key.(lockRequest); ok && request.waitsFor(c.lock.request) && c.lock.Err() == nil {
		return c.lock
	}
	return c.Context.Value(key)
}

func (c lockContext) Done() <-chan struct{} {
	c.refresh()
	return c.Context.Done()
}

func (c lockContext) Err() error {
	c.refresh()
	return c.Context.Err()
}

// refresh does not lock once the context is canceled, because the cancellation of derived contexts can call back here.
func (c lockContext) refresh() {
	if c.Context.Err() == nil {
		c.lock.Err()
	}
}
