package main

import (
	"context"
	"errors"
	"io"
	"sync"
	"sync/atomic"

	"grovekeeper.example/grove"
)

type heldLock struct {
	*grove.Lock
	release func() error
}

func (c *client) recipe(ctx context.Context, r *request) (object, error) {
	var handle any
	var err error
	switch r.Op {
	case "watch":
		handle, err = c.watch(ctx, r)
	case "polledWatch":
		handle, err = c.Watch(ctx, r.Path, grove.WithData(), grove.Recursive())
	case "pipeline":
		return c.pipeline(ctx, r)
	case "cache":
		handle, err = c.cache(ctx, r)
	case "discover":
		handle, err = c.Discover(ctx, r.Path)
	case "register":
		handle, err = c.Register(ctx, r.Path, r.Data)
	case "lock":
		held, err := c.lock(ctx, r)
		if err != nil {
			return nil, err
		}
		handles.Store(r.ID, held)
		context.AfterFunc(held.Context(), func() {
			if errors.Is(context.Cause(held.Context()), grove.ErrLockLost) {
				emit(object{"handle": r.ID, "event": "lost"})
			}
		})
		return object{"token": held.Token(), "znode": held.Node()}, nil
	case "leader":
		leader, err := c.Leader(ctx, r.Path)
		if leader == nil {
			return object{"leader": nil}, err
		}
		return object{"leader": object{"data": encodeData(leader.Data), "token": leader.Token}}, nil
	default:
		return nil, errUnknownOp
	}
	handles.Store(r.ID, handle)
	return nil, err
}

func useHandle(handle any, r *request) (object, error) {
	switch r.Op {
	case "cached":
		nodes := object{}
		for _, node := range handle.(*grove.Cache).Nodes() {
			nodes[node.Path] = encodeData(node.Data)
		}
		return object{"nodes": nodes}, nil
	case "instances":
		instances := handle.(*grove.Discovery).Instances()
		return object{"instances": each(instances, func(node grove.Node) string { return encodeData(node.Data) })}, nil
	case "held":
		return object{"held": handle.(heldLock).Err() == nil, "token": handle.(heldLock).Token()}, nil
	case "release", "stop":
		if held, ok := handle.(heldLock); ok {
			return nil, held.release()
		}
		return nil, handle.(io.Closer).Close()
	}
	return nil, errUnknownOp
}

// stoppableWatcher tells a requested stop from a failure.
type stoppableWatcher struct {
	*grove.Watcher
	stopped atomic.Bool
}

func (w *stoppableWatcher) Close() error {
	w.stopped.Store(true)
	return w.Watcher.Close()
}

func (c *client) watch(ctx context.Context, r *request) (io.Closer, error) {
	options := []grove.WatchOption{grove.WithData(), grove.FromCursor(r.Cursor)}
	when[grove.WatchOption](&options, r.Recursive, grove.Recursive())
	watcher, err := c.Watch(ctx, r.Path, options...)
	if err != nil {
		return nil, err
	}
	w := &stoppableWatcher{Watcher: watcher}
	go func() {
		for e, err := range w.Events(context.Background()) {
			if err == nil {
				emit(object{
					"handle": r.ID, "event": "change", "type": e.Type.String(), "path": e.Path, "zxid": e.Zxid,
					"data": encodeData(e.Data), "cursor": encodeData(e.Cursor),
				})
			} else if !w.stopped.Load() {
				emit(object{"handle": r.ID, "event": "failed", "error": encodeError(err)})
			}
		}
	}()
	return w, nil
}

func (c *client) cache(ctx context.Context, r *request) (*grove.Cache, error) {
	var loaded atomic.Bool
	defer loaded.Store(true)
	return c.Cache(ctx, r.Path, grove.OnChange(func(change grove.Change) {
		notification := object{"handle": r.ID, "event": "cacheChange", "path": change.Path, "data": encodeData(change.Data)}
		if change.Deleted {
			notification["data"] = nil
		}
		if loaded.Load() {
			emit(notification)
		}
	}))
}

// lock stays inside WithLock until the lock's release function is called.
func (c *client) lock(ctx context.Context, r *request) (heldLock, error) {
	if r.Kind == "leader" {
		leadership, err := c.Campaign(ctx, r.Path, r.Data)
		return heldLock{leadership, leadership.Unlock}, err
	}
	var options []grove.LockOption
	when(&options, r.Kind == "read", grove.ForReading())
	when(&options, r.Kind == "write", grove.ForWriting())
	when(&options, r.Kind == "semaphore", grove.Permits(r.Permits))
	// The request's context limits only the wait.
	holding, cancel := context.WithCancelCause(context.Background())
	detach := context.AfterFunc(ctx, func() { cancel(ctx.Err()) })
	acquired, leave, result := make(chan *grove.Lock), make(chan struct{}), make(chan error, 1)
	go func() {
		result <- c.WithLock(holding, r.Path, func(_ context.Context, lock *grove.Lock) error {
			detach()
			acquired <- lock
			<-leave
			return nil
		}, options...)
	}()
	select {
	case err := <-result:
		return heldLock{}, err
	case lock := <-acquired:
		return heldLock{lock, sync.OnceValue(func() error { close(leave); return <-result })}, nil
	}
}
