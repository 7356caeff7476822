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
	node *ownedNode
	path string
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

// Lock waits in a queue until it holds the lock at path. The lock is exclusive and not reentrant; [ForReading],
// [ForWriting] and [Permits] select other kinds. If Lock fails, it leaves the queue before it returns. ctx limits only
// the wait: the caller must call [Lock.Unlock]. Most callers should use [Client.WithLock].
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
	c := l.node.client
	c.startTask(l)
	defer func() {
		c.endTask(l)
		switch failure := l.Unlock(); {
		case failure == nil:
		case err == nil || errors.Is(err, context.Canceled) && !errors.Is(err, ErrOutcomeUnknown):
			// The cancellation is only a symptom, and callers commonly ignore context.Canceled.
			err = failure
		case !errors.Is(err, failure):
			err = errors.Join(failure, err)
		}
	}()
	return fn(l.Context(), l)
}

// hold turns a node that has been granted into a Lock. If the session is suspended, the grant may be stale, so hold only
// waits for the next state. It returns no lock then, or if the session has ended.
func (n *ownedNode) hold(ctx, parent context.Context, path string) (l *Lock, err error) {
	// A cache must show the previous holder's writes.
	if err := n.client.catchUp(ctx, path); err != nil {
		return nil, err
	}
	var changed chan struct{}
	n.client.locked(func() {
		recipes, now := n.client.recipes, clock.Now()
		recipes.refresh(now)
		if changed = recipes.stateChanged; n.ctx.Err() != nil || !recipes.core.IsValid(now) {
			return
		}
		l = &Lock{node: n, path: path}
		l.ctx, l.cancel = context.WithCancelCause(parent)
		l.mu.Lock()
		defer l.mu.Unlock()
		n.client.held.add(l)
		l.startWatch, n.onLoss = time.AfterFunc(watchDelay, l.watch), l.lose
	})
	if l == nil {
		select {
		case <-changed:
		case <-n.ctx.Done():
		case <-ctx.Done():
			err = contextError(ctx, path)
		}
	}
	return l, err
}

// watch ends the lock if its node is deleted, or if the node or the lock's path becomes unreadable.
func (l *Lock) watch() {
	n := l.node
	c, parent := n.client, session.ParentOf(n.path)
	// The watch on the parent makes the replica report changes of its ACL, which fire every trigger of the session.
	own, access := c.recipes.newTrigger(n.path, false, isDeletion), c.recipes.newTrigger(parent, false, isDeletion, pb.EventType(EventDeleted))
	defer own.stop()
	defer access.stop()
	var err error
	for err == nil {
		access.arm()
		// Both reads share a round trip with the watches.
		path := c.blocking().Exists(n.ctx, parent, inRecipe)
		if _, err = n.read(n.ctx); err == nil {
			_, err = path.waitRetrying()
		}
		if err == nil {
			err = own.wait(n.ctx)
		}
	}
	if codeOf(err) == ErrNoNode {
		n.isDeleted.Store(true)
		l.lose(errors.New("the lock node was deleted"))
	} else if n.ctx.Err() == nil {
		l.lose(err)
	}
}

// Token returns the fencing token, which is greater for each later holder. Send it with every write to the protected
// resource, and make the resource reject smaller tokens than it has seen.
func (l *Lock) Token() int64 { return l.node.stat.Czxid }

// Node returns the path of the lock node.
func (l *Lock) Node() string { return l.node.path }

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
		l.node.client.held.remove(l)
		l.mu.Lock()
		l.check()
		wasHeld, validUntil := l.lost == nil, *l.node.client.recipes.validUntil.Load()
		l.unlocked = true
		l.end(l.releasedError())
		l.mu.Unlock()
		err := l.node.awaitRemoval()
		l.mu.Lock()
		defer l.mu.Unlock()
		// After validUntil, the session may have expired since the call.
		if wasHeld && (errors.Is(err, ErrNoNode) || (errors.Is(err, ErrSessionExpired) && clock.Until(validUntil) > 0)) {
			l.lost = newError(ErrLockLost, l.path, "the lock node was deleted, or its session has ended")
		}
	})
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lost
}

func (l *Lock) releasedError() error { return newError(ErrClosed, l.path, "the lock was released") }

// check ends the lock if it is no longer valid. It requires l.mu.
func (l *Lock) check() {
	if c := l.node.client; c.ctx.Err() != nil {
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
		l.lost = newError(ErrLockLost, l.path, "").causedBy(reason)
		l.node.client.held.markLost(l)
		l.end(l.lost)
	}
}

// end stops the holder before the lock node is deleted. It requires l.mu.
func (l *Lock) end(cause error) {
	l.startWatch.Stop()
	l.cancel(cause)
	// A closed client deletes the node with its session, after the callbacks have returned.
	if l.unlocked || (!l.isLeading.Load() && l.node.client.ctx.Err() == nil) {
		l.node.startRemoval()
	}
}

// lockContext checks the lock whenever it is asked, because the session's timer runs late after a process pause.
type lockContext struct {
	context.Context
	lock *Lock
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
