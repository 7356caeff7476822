package grove

import (
	"context"
	"errors"
	"sync"
	"time"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/clock"
)

// Lock is a held lock, semaphore permit or leadership. The client renews it until it is released or lost. A lost lock is
// never restored.
type Lock struct {
	client *Client
	path   string
	token  int64
	znode  string
	// ctx is the holder's context.
	ctx    context.Context
	cancel context.CancelCauseFunc
	// stopRenewing makes the renewing goroutine release the lock node and then close released.
	stopRenewing context.CancelFunc
	released     chan struct{}

	mu         sync.Mutex
	validUntil time.Time
	expiry     *time.Timer
	// lost is the ErrLockLost that ended the lock, or nil.
	lost error
	// unlocked is true if Unlock was called.
	unlocked bool
}

// Lock waits in a queue until it holds the lock at path. The lock is exclusive and not reentrant; [ForReading],
// [ForWriting] and [Permits] select other kinds. If Lock fails, it leaves the queue before it returns. ctx limits only
// the wait: the caller must call [Lock.Unlock]. Most callers should use [Client.WithLock].
func (c *Client) Lock(ctx context.Context, path string, opts ...LockOption) (*Lock, error) {
	return c.lock(ctx, context.WithoutCancel(ctx), path, collect(opts))
}

// WithLock acquires a lock like [Client.Lock], calls fn, and releases the lock after fn has returned. The context that fn
// receives is canceled when ctx ends or the lock is lost. If the lock was lost, the result matches [ErrLockLost], even
// if fn returned nil.
func (c *Client) WithLock(ctx context.Context, path string, fn func(context.Context, *Lock) error, opts ...LockOption) error {
	l, err := c.lock(ctx, ctx, path, collect(opts))
	if err != nil {
		return err
	}
	return l.run(fn)
}

func (l *Lock) run(fn func(context.Context, *Lock) error) (err error) {
	defer func() {
		switch lost := l.Unlock(); {
		case lost == nil:
		case err == nil || errors.Is(err, context.Canceled) && !errors.Is(err, ErrOutcomeUnknown):
			// The cancellation is only a symptom, and callers commonly ignore context.Canceled.
			err = lost
		case !errors.Is(err, lost):
			err = errors.Join(lost, err)
		}
	}()
	return fn(l.Context(), l)
}

// lock acquires a lock within ctx. The holder's context is derived from parent.
func (c *Client) lock(ctx, parent context.Context, path string, o *options) (*Lock, error) {
	if err := o.validate(path); err != nil {
		return nil, err
	}
	if err := c.own(path); err != nil {
		return nil, err
	}
	h := newHold(c, path, o)
	if err := h.acquire(ctx, o.maxWait); err != nil {
		defer c.owned.Done()
		h.release()
		return nil, err
	}
	c.requireSync()
	l := &Lock{client: c, path: path, token: h.token, znode: h.znode, validUntil: h.validUntil, released: make(chan struct{})}
	l.ctx, l.cancel = context.WithCancelCause(parent)
	renewing, stop := context.WithCancel(c.ctx)
	l.stopRenewing = stop
	l.mu.Lock()
	l.expiry = time.AfterFunc(l.untilCheck(), l.poll)
	l.mu.Unlock()
	h.onLateGrant = l.extend
	go l.keep(renewing, h)
	return l, nil
}

// Token returns the fencing token, which is greater for each later holder. Send it with every write to the protected
// resource, and make the resource reject smaller tokens than it has seen.
func (l *Lock) Token() int64 { return l.token }

// Node returns the path of the lock node. A [Client.Multi] with [OpCheck] on this path applies only while the lock node
// exists.
func (l *Lock) Node() string { return l.znode }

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

// Unlock releases the lock. It returns [ErrLockLost] if the lock was lost before the call, and otherwise nil. The lock
// passes on only after the client's earlier writes are settled; if that takes more than a few seconds, the release
// continues in the background. If the cluster is unreachable, the lock node is left to expire, and its deletion since
// the last renewal goes unnoticed. Further calls return the same result.
func (l *Lock) Unlock() error {
	l.mu.Lock()
	l.check()
	l.unlocked = true
	l.end(l.releasedError())
	l.mu.Unlock()
	<-l.released
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lost
}

func (l *Lock) releasedError() error { return newError(ErrClosed, l.path, "the lock was released") }

// check ends the lock if it is no longer valid. It requires l.mu.
func (l *Lock) check() {
	switch {
	case l.unlocked || l.lost != nil:
	case l.client.ctx.Err() != nil:
		l.lose(newError(ErrLockLost, l.path, "").causedBy(context.Cause(l.client.ctx)))
	case !clock.Now().Before(l.validUntil):
		l.lose(newError(ErrLockLost, l.path, "the lock was not renewed in time; the cluster was unreachable or the process was paused"))
	}
}

// untilCheck returns the delay of the expiry timer. It is short because timers stop while the machine is suspended.
func (l *Lock) untilCheck() time.Duration { return min(clock.Until(l.validUntil), pollInterval) }

func (l *Lock) poll() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.check(); l.lost == nil && !l.unlocked {
		l.expiry.Reset(l.untilCheck())
	}
}

// lose requires l.mu.
func (l *Lock) lose(err error) {
	if l.lost == nil {
		l.lost = err
		l.end(err)
	}
}

// end stops the holder before the lock node is released. It requires l.mu.
func (l *Lock) end(cause error) {
	l.expiry.Stop()
	l.cancel(cause)
	l.stopRenewing()
}

// keep renews the lock until ctx ends, and then releases it.
func (l *Lock) keep(ctx context.Context, h *hold) {
	defer l.client.owned.Done()
	letUnlockReturn := sync.OnceFunc(func() { close(l.released) })
	defer letUnlockReturn()
	// The grant is counted from when its request was sent, so part of it can already be used up.
	for sleep(ctx, clock.Until(h.validUntil.Add(h.renewalInterval()-h.validity))) {
		l.renew(ctx, h)
	}
	h.tickets, h.onLateGrant = l.client.tickets(), nil
	l.mu.Lock()
	if l.validUntil.After(h.validUntil) {
		h.validUntil = l.validUntil
	}
	l.mu.Unlock()
	defer time.AfterFunc(cleanupTimeout+releaseSilence, letUnlockReturn).Stop()
	if codeOf(l.Err()) == ErrClosed {
		l.verify(h)
	}
	h.outlastWrites()
	h.release()
}

// verify renews once more, because a release does not report that the lock node had been deleted. Closing the client does
// not interrupt it.
func (l *Lock) verify(h *hold) {
	response, err := h.send(context.Background(), cleanup, 0)
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case !clock.Now().Before(l.validUntil):
		// The lock node may have expired after the call to Unlock.
	case err == nil && response.State != pb.HoldState_HOLD_STATE_HELD:
		l.lose(newError(ErrLockLost, l.path, "%s", response.Reason))
	case err != nil && !codeOf(err).isTransient():
		l.lose(newError(ErrLockLost, l.path, "the lock cannot be renewed").causedBy(err))
	}
}

func (l *Lock) renew(ctx context.Context, h *hold) {
	response, err := h.send(ctx, background, 0)
	if err == nil && response.State == pb.HoldState_HOLD_STATE_HELD {
		l.extend(h.validUntil)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.check()
	switch {
	case err != nil && (hasEnded(ctx) || codeOf(err) == ErrClosed):
	case err != nil:
		l.lose(newError(ErrLockLost, l.path, "the lock cannot be renewed").causedBy(err))
	default:
		l.lose(newError(ErrLockLost, l.path, "%s", response.Reason))
	}
}

// extend applies a grant, unless the lock has already ended.
func (l *Lock) extend(validUntil time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.check(); l.lost == nil && !l.unlocked && validUntil.After(l.validUntil) {
		l.validUntil = validUntil
	}
}

// lockContext checks the lock whenever it is asked, because the expiry timer runs late after a process pause.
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
