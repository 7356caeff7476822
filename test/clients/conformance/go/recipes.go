package main

import (
	"context"
	"errors"
	"io"
	"sync/atomic"

	"grovekeeper.example/grove"
)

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
	default:
		return nil, errUnknownOp
	}
	handles.Store(r.ID, handle)
	return nil, err
}

func useHandle(handle any, r *request) (object, error) {
	switch r.Op {
	case "cached":
		return object{"nodes": nodesOf(handle.(*grove.Cache))}, nil
	case "inspect":
		return inspect(handle, r.Path)
	case "instances":
		if err := handle.(*grove.Discovery).Err(); errors.Is(err, grove.ErrClosed) {
			return nil, err
		}
		instances := handle.(*grove.Discovery).Instances()
		return object{"instances": each(instances, func(node grove.Node) string { return encodeData(node.Data) })}, nil
	case "lookUp":
		found := 0
		for range r.Count {
			if lookUp(handle, r.Path) {
				found++
			}
		}
		return object{"found": found}, nil
	case "update":
		return nil, handle.(*grove.Registration).Update(context.Background(), r.Data)
	case "held":
		return object{"held": handle.(*block).lock.Err() == nil, "token": handle.(*block).lock.Token()}, nil
	case "reject":
		return nil, handle.(*block).fail(errRejected)
	case "handBack":
		return nil, handle.(*block).end(grove.ErrHandBack)
	case "cancelTake":
		handle.(*block).cancel(nil)
		return nil, handle.(*block).fail(context.Canceled)
	case "release", "stop":
		if r.Create != "" {
			handle.(*block).item.OnCompletion(grove.OpCreate(r.Create, nil))
		}
		return nil, handle.(io.Closer).Close()
	}
	return nil, errUnknownOp
}

func nodesOf(cache *grove.Cache) object {
	nodes := object{}
	for _, node := range cache.Nodes() {
		nodes[node.Path] = encodeData(node.Data)
	}
	return nodes
}

func inspect(handle any, path string) (object, error) {
	status := object{"error": nil}
	if err := handle.(interface{ Err() error }).Err(); err != nil {
		status["error"] = encodeError(err)
	}
	if path == "" {
		return status, nil
	}
	status["data"] = nil
	if node, err := handle.(*grove.Cache).Lookup(path); err == nil {
		status["data"] = encodeData(node.Data)
	} else if !errors.Is(err, grove.ErrNoNode) {
		return nil, err
	}
	return status, nil
}

func lookUp(handle any, path string) bool {
	if cache, ok := handle.(*grove.Cache); ok {
		_, exists := cache.Get(path)
		return exists && len(cache.Children(path)) > 0
	}
	_, ok := handle.(*grove.Discovery).Random()
	return ok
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
		for {
			if err := w.report(r.ID); !r.Resume || !errors.Is(err, grove.ErrNoAuth) {
				return
			}
		}
	}()
	return w, nil
}

// report writes the events up to the next error, and returns that error.
func (w *stoppableWatcher) report(handle int64) error {
	for e, err := range w.Events(context.Background()) {
		if err != nil {
			if !w.stopped.Load() {
				emit(object{"handle": handle, "event": "failed", "error": encodeError(err)})
			}
			return err
		}
		emit(object{
			"handle": handle, "event": "change", "type": e.Type.String(), "path": e.Path, "zxid": e.Zxid,
			"data": encodeData(e.Data), "cursor": encodeData(e.Cursor),
		})
	}
	return nil
}

func (c *client) cache(ctx context.Context, r *request) (*grove.Cache, error) {
	var loaded atomic.Pointer[grove.Cache]
	cache, err := c.Cache(ctx, r.Path, grove.OnChange(func(change grove.Change) {
		notification := object{"handle": r.ID, "event": "cacheChange", "path": change.Path, "data": encodeData(change.Data)}
		if change.Deleted {
			notification["data"] = nil
		}
		if cache := loaded.Load(); cache != nil {
			if r.Snapshots {
				notification["nodes"] = nodesOf(cache)
			}
			emit(notification)
		}
	}))
	loaded.Store(cache)
	return cache, err
}
