package main

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"grovekeeper.example/grove"
)

var errRejected = errors.New("rejected by the test")

// coordinate has the operations of locks, elections, queues and barriers.
func (c *client) coordinate(ctx context.Context, r *request) (object, error) {
	switch r.Op {
	case "lock":
		return enter(ctx, r, func(ctx context.Context, b *block) error { return c.withLock(ctx, r, b.hold) })
	case "nestedLock":
		return nil, c.nestedLock(ctx, r)
	case "contend":
		return c.contend(ctx, r)
	case "leader":
		leader, err := c.Leader(ctx, r.Path)
		return object{"leader": encodeLeader(leader)}, err
	case "lead":
		c.lead(r)
		return nil, nil
	case "observeLeader":
		return nil, c.observeLeader(ctx, r)
	case "queuePut":
		options := []grove.ItemOption{grove.Delay(time.Duration(r.DelayMs) * time.Millisecond)}
		if r.Priority != nil {
			options = append(options, grove.Priority(*r.Priority))
		}
		return nil, c.Queue(r.Path).Put(ctx, r.Data, options...)
	case "queueTake":
		return c.take(ctx, r)
	case "queueWork":
		c.work(r)
		return nil, nil
	case "stopWork":
		return nil, c.stopWork()
	case "barrierCreate":
		return nil, c.Barrier(r.Path).Create(ctx)
	case "barrierRemove":
		return nil, c.Barrier(r.Path).Remove(ctx)
	case "barrierWait":
		return nil, c.Barrier(r.Path).Wait(ctx)
	case "doubleBarrier":
		return enter(ctx, r, func(ctx context.Context, b *block) error { return c.WithDoubleBarrier(ctx, r.Path, r.Count, b.hold) })
	}
	return nil, errUnknownOp
}

// block is a callback of the client in which the driver stays until it is released.
type block struct {
	id   int64
	lock *grove.Lock
	item grove.Item
	// cancel ends the context of the call that runs the callback.
	cancel context.CancelCauseFunc
	// detach keeps the request's context from ending the block.
	detach  func() bool
	entered chan object
	leave   chan error
	result  func() error
}

// enter calls run, and returns once run has called b.stay.
func enter(ctx context.Context, r *request, run func(context.Context, *block) error) (object, error) {
	running, cancel := context.WithCancelCause(context.Background())
	ended := make(chan error, 1)
	b := &block{id: r.ID, entered: make(chan object), leave: make(chan error, 1), result: sync.OnceValue(func() error { return <-ended })}
	b.cancel = cancel
	b.detach = context.AfterFunc(ctx, func() { cancel(ctx.Err()) })
	go func() { ended <- run(running, b) }()
	select {
	case err := <-ended:
		return nil, err
	case result := <-b.entered:
		handles.Store(r.ID, b)
		return result, nil
	}
}

func (b *block) stay(held context.Context, result object) error {
	b.detach()
	defer reportLoss(held, b.id)()
	b.entered <- result
	select {
	case err := <-b.leave:
		return err
	case <-held.Done():
	}
	// A closed client keeps its locks until the callback has returned.
	if errors.Is(context.Cause(held), grove.ErrClosed) {
		return nil
	}
	return <-b.leave
}

func (b *block) hold(held context.Context, lock *grove.Lock) error {
	b.lock = lock
	return b.stay(held, object{"token": lock.Token(), "znode": lock.Node()})
}

func (b *block) end(err error) error {
	select {
	case b.leave <- err:
	default:
	}
	return b.result()
}

func (b *block) Close() error { return b.end(nil) }

// fail ends the block with an error, and returns nil if the call has passed that on.
func (b *block) fail(cause error) error {
	if err := b.end(cause); err != cause {
		return err
	}
	return nil
}

func reportLoss(held context.Context, handle int64) (stop func() bool) {
	return context.AfterFunc(held, func() {
		if errors.Is(context.Cause(held), grove.ErrLockLost) {
			emit(object{"handle": handle, "event": "lost"})
		}
	})
}

func (c *client) withLock(ctx context.Context, r *request, work func(context.Context, *grove.Lock) error) error {
	var naming grove.ElectionOption
	if r.Naming == "kazoo" {
		naming = grove.KazooNaming()
	}
	options := []grove.LockOption{naming}
	when(&options, r.Kind == "read", grove.ForReading())
	when(&options, r.Kind == "write", grove.ForWriting())
	when(&options, r.Kind == "semaphore", grove.Permits(r.Permits))
	if r.WaitMs != nil {
		options = append(options, grove.MaxWait(time.Duration(*r.WaitMs)*time.Millisecond))
	}
	if r.Kind != "leader" {
		return c.WithLock(ctx, r.Path, work, options...)
	}
	leadership, err := c.CampaignWith(ctx, r.Path, r.Data, naming)
	if err != nil {
		return err
	}
	return cmp.Or(work(leadership.Context(), leadership), leadership.Unlock())
}

func (c *client) nestedLock(ctx context.Context, r *request) error {
	var inHolder context.Context
	acquireInner := func() error {
		return c.withLock(inHolder, r.Inner, func(context.Context, *grove.Lock) error { return nil })
	}
	err := c.withLock(ctx, r.Outer, func(held context.Context, _ *grove.Lock) error {
		if inHolder = context.WithoutCancel(held); r.AfterRelease {
			return nil
		}
		return acquireInner()
	})
	if err != nil || !r.AfterRelease {
		return err
	}
	return acquireInner()
}

func (c *client) contend(ctx context.Context, r *request) (object, error) {
	var mu sync.Mutex
	var waiters sync.WaitGroup
	var acquired, overlaps int
	var lastToken int64
	failures := make([]error, r.Waiters)
	for i := range failures {
		waiters.Go(func() {
			failures[i] = c.WithLock(ctx, r.Path, func(_ context.Context, lock *grove.Lock) error {
				isAlone := mu.TryLock()
				if !isAlone {
					mu.Lock()
				}
				defer mu.Unlock()
				if acquired++; !isAlone || lock.Token() <= lastToken {
					overlaps++
				}
				lastToken = lock.Token()
				return nil
			})
		})
	}
	waiters.Wait()
	return object{"acquired": acquired, "overlaps": overlaps}, cmp.Or(failures...)
}

// closer is a function that stops a handle.
type closer func() error

func (c closer) Close() error { return c() }

func (c *client) lead(r *request) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		err := c.Lead(ctx, r.Path, r.Data, func(held context.Context, lock *grove.Lock) error {
			emit(object{"handle": r.ID, "event": "leading", "token": lock.Token()})
			if <-held.Done(); errors.Is(context.Cause(held), grove.ErrLockLost) {
				emit(object{"handle": r.ID, "event": "lost"})
			}
			time.Sleep(time.Duration(r.LingerMs) * time.Millisecond)
			emit(object{"handle": r.ID, "event": "ended"})
			return nil
		})
		if err != nil && ctx.Err() == nil {
			emit(object{"handle": r.ID, "event": "failed", "error": encodeError(err)})
		}
	})
	handles.Store(r.ID, closer(func() error { cancel(); running.Wait(); return nil }))
}

func (c *client) observeLeader(ctx context.Context, r *request) error {
	observer, err := c.ObserveLeader(ctx, r.Path)
	if err != nil {
		return err
	}
	handles.Store(r.ID, observer)
	go func() {
		// Unlike Wait, Changed continues while access is denied.
		for changed := observer.Changed(); !errors.Is(observer.Err(), grove.ErrClosed); changed = observer.Changed() {
			if observer.Err() == nil {
				emit(object{"handle": r.ID, "event": "leader", "leader": encodeLeader(observer.Leader())})
			}
			<-changed
		}
	}()
	return nil
}

func encodeLeader(leader *grove.Leader) object {
	if leader == nil {
		return nil
	}
	return object{"data": encodeData(leader.Data), "token": leader.Token}
}
