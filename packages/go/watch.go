package grove

import (
	"context"
	"iter"
	"sync/atomic"

	"google.golang.org/grpc"

	pb "grovekeeper.example/grove/grovev1"
)

// Cursor is a position in the history of changes. It is valid on every replica, and can be stored.
type Cursor []byte

// EventType is a type of change.
type EventType int32

// The types of changes. Only a watch that is not recursive reports EventChildrenChanged.
const (
	EventCreated         = EventType(pb.EventType_EVENT_TYPE_NODE_CREATED)
	EventDeleted         = EventType(pb.EventType_EVENT_TYPE_NODE_DELETED)
	EventDataChanged     = EventType(pb.EventType_EVENT_TYPE_NODE_DATA_CHANGED)
	EventChildrenChanged = EventType(pb.EventType_EVENT_TYPE_NODE_CHILDREN_CHANGED)
)

// String returns "created", "deleted", "changed" or "children".
func (t EventType) String() string {
	switch t {
	case EventCreated:
		return "created"
	case EventDeleted:
		return "deleted"
	case EventDataChanged:
		return "changed"
	case EventChildrenChanged:
		return "children"
	}
	return "unknown"
}

// Event is a change to a znode.
type Event struct {
	// Type is the type of change.
	Type EventType
	// Path is the znode that changed.
	Path string
	// Zxid is the zxid of the change.
	Zxid int64
	// Cursor is the position after this event.
	Cursor Cursor
	// Data and Stat are the znode's state after a creation or data change. They require [WithData].
	Data []byte
	Stat Stat
	// PreviousData is the data before a data change or deletion. It requires [WithPreviousData].
	PreviousData []byte
	// DataAbsent and PreviousDataAbsent are true if the requested value is missing, because the server no longer retains
	// it or the caller may not read it. An empty value then does not mean that the znode was empty.
	DataAbsent, PreviousDataAbsent bool
}

// Watcher reports each change once, in order, also across failovers.
type Watcher struct {
	path   string
	ctx    context.Context
	cancel context.CancelCauseFunc
	// events is unbuffered, so that gRPC's flow control holds back the server while the consumer is busy.
	events chan Event
	cursor atomic.Pointer[Cursor]
}

// Watch watches a znode, which need not exist, or with [Recursive] a subtree. It reports every change after it has
// returned, except to znodes that the client may not read. Close the watcher when it is no longer needed.
func (c *Client) Watch(ctx context.Context, path string, opts ...WatchOption) (*Watcher, error) {
	w := &Watcher{path: path, events: make(chan Event)}
	w.ctx, w.cancel = context.WithCancelCause(c.ctx)
	o := collect(opts)
	s := c.watchStream(w.ctx, path, o)
	first, err := s.open(ctx, idempotent)
	if err != nil {
		w.cancel(err)
		return nil, err
	}
	w.cursor.Store(new(Cursor(first.Cursor)))
	go func() {
		defer s.close()
		response, err := first, error(nil)
		for ; err == nil; response, err = s.next() {
			c.observeEvents(response)
			w.deliver(response)
			o.cursor = response.Cursor
		}
		w.cancel(err)
	}()
	return w, nil
}

// watchStream returns a stream that starts, and later resumes, at the current value of o.cursor.
func (c *Client) watchStream(ctx context.Context, path string, o *options) *stream[pb.WatchResponse] {
	request := func(ctx context.Context, conn *connection, call *pb.CallOptions) (grpc.ServerStreamingClient[pb.WatchResponse], error) {
		return conn.tree.Watch(ctx, &pb.WatchRequest{
			Path: path, Recursive: o.recursive, StartCursor: o.cursor, Types: o.types, WithData: o.withData,
			WithPreviousData: o.withPreviousData, BookmarkIntervalMs: millis(heartbeatInterval), Call: call,
		})
	}
	return &stream[pb.WatchResponse]{client: c, path: path, ctx: ctx, request: request}
}

// observeEvents makes later reads see the changes that a response reports.
func (c *Client) observeEvents(response *pb.WatchResponse) {
	c.observe(response.Zxid)
	if n := len(response.Events); n > 0 {
		c.observe(response.Events[n-1].Zxid)
	}
}

func (w *Watcher) deliver(response *pb.WatchResponse) {
	for _, e := range response.Events {
		select {
		case <-w.ctx.Done():
			return
		case w.events <- Event{
			Type: EventType(e.Type), Path: e.Path, Zxid: e.Zxid, Cursor: e.Cursor, Data: e.Data, Stat: decodeStat(e.Stat),
			PreviousData: e.PreviousData, DataAbsent: e.DataAbsent, PreviousDataAbsent: e.PreviousDataAbsent,
		}:
		}
	}
	if len(response.Events) == 0 && w.ctx.Err() == nil {
		w.cursor.Store(new(Cursor(response.Cursor)))
	}
}

// Next waits for the next event. If ctx ends first, the watcher remains usable. Any other error is final:
// [ErrCompacted] if the watcher has fallen too far behind, [ErrNoAuth], [ErrAuthFailed] or [ErrClosed].
func (w *Watcher) Next(ctx context.Context) (Event, error) {
	if ctx.Err() != nil {
		return Event{}, contextError(ctx, w.path)
	}
	select {
	case event := <-w.events:
		w.cursor.Store(new(event.Cursor))
		return event, nil
	case <-w.ctx.Done():
		return Event{}, context.Cause(w.ctx)
	case <-ctx.Done():
		return Event{}, contextError(ctx, w.path)
	}
}

// Events iterates over the results of [Watcher.Next]. The first error ends the iteration.
func (w *Watcher) Events(ctx context.Context) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		for {
			if event, err := w.Next(ctx); !yield(event, err) || err != nil {
				return
			}
		}
	}
}

// Cursor returns a position after the last event returned and before the next one, for [FromCursor].
func (w *Watcher) Cursor() Cursor { return *w.cursor.Load() }

// Close stops the watch. It always returns nil.
func (w *Watcher) Close() error {
	w.cancel(newError(ErrClosed, w.path, "the watcher was closed"))
	return nil
}
