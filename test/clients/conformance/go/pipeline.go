package main

import (
	"context"
	"fmt"
	"time"

	"grovekeeper.example/grove"
)

// pipeline starts all operations from this goroutine, and then reads the cache and the watch after each result.
func (c *client) pipeline(ctx context.Context, r *request) (object, error) {
	waits := make([]func() object, len(r.Operations))
	for i, operation := range r.Operations {
		callCtx := ctx
		if operation.TimeoutMs > 0 {
			var cancel context.CancelFunc
			callCtx, cancel = context.WithTimeout(ctx, time.Duration(operation.TimeoutMs)*time.Millisecond)
			defer cancel()
		}
		var err error
		if waits[i], err = c.start(callCtx, &operation); err != nil {
			return nil, err
		}
	}
	result := object{}
	if r.Close {
		if err := c.Close(); err != nil {
			result["closeError"] = encodeError(err)
		}
	}
	watch, _ := handles.Load(r.Watch)
	cache, _ := handles.Load(r.Cache)
	outcomes := make([]object, len(waits))
	for i, wait := range waits {
		outcomes[i] = wait()
		if r.Operations[i].Unobserved {
			continue
		}
		if cache != nil {
			outcomes[i]["cached"] = nil
			if node, ok := cache.(*grove.Cache).Get(r.Operations[i].Path); ok {
				outcomes[i]["cached"] = object{"data": encodeData(node.Data)}
			}
		}
		if watch != nil {
			poll(ctx, watch.(*grove.Watcher), outcomes[i])
		}
	}
	result["outcomes"] = outcomes
	return result, nil
}

// start sends an operation, and returns a function that waits for its outcome.
func (c *client) start(ctx context.Context, r *request) (func() object, error) {
	var reading []grove.ReadOption
	when(&reading, r.Linearizable, grove.Linearizable())
	withStat := func(stat grove.Stat) object { return object{"stat": encodeStat(stat)} }
	switch p := c.Pipeline(); r.Op {
	case "getData":
		return outcomeOf(p.Get(ctx, r.Path, reading...), encodeNode), nil
	case "exists":
		return outcomeOf(p.Exists(ctx, r.Path, reading...), func(stat *grove.Stat) object {
			if stat == nil {
				return object{"stat": nil}
			}
			return withStat(*stat)
		}), nil
	case "create":
		return outcomeOf(p.Create(ctx, r.Path, r.Data), encodeNode), nil
	case "setData":
		return outcomeOf(p.Set(ctx, r.Path, r.Data, versionOptions(r.Version)...), withStat), nil
	case "put":
		return outcomeOf(p.Put(ctx, r.Path, r.Data), func(result grove.PutResult) object {
			return object{"stat": encodeStat(result.Stat), "created": result.Created}
		}), nil
	case "delete":
		return outcomeOf(p.Delete(ctx, r.Path), func(int) object { return object{} }), nil
	case "multi":
		ops, err := c.multiOps(ctx, r.Parts)
		if err != nil {
			return nil, err
		}
		return outcomeOf(p.Multi(ctx, ops...), encodeResults), nil
	}
	return nil, fmt.Errorf("unknown pipelined operation %s", r.Op)
}

func outcomeOf[T any](pending *grove.Pending[T], encode func(T) object) func() object {
	return func() object {
		result, err := pending.Wait()
		if err != nil {
			return object{"error": encodeError(err)}
		}
		return object{"result": encode(result)}
	}
}

// poll adds the events that are available now to an outcome.
func poll(ctx context.Context, watcher *grove.Watcher, outcome object) {
	events := []object{}
	for range watcher.Buffered() {
		e, err := watcher.Next(ctx)
		if err != nil {
			outcome["watchError"] = encodeError(err)
			break
		}
		events = append(events, object{"path": e.Path, "zxid": e.Zxid, "data": encodeData(e.Data)})
	}
	outcome["events"] = events
}
