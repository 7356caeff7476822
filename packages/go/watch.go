package grove

import (
	"context"
	"errors"
	"iter"
	"slices"
	"unicode/utf8"

	"google.golang.org/grpc"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

// maxBufferBytes is the size of the unread events at which a watcher stops buffering.
const (
	maxBufferBytes     = 4 << 20
	eventOverheadBytes = 200
)

// Watcher reports each change once, in order, also across failovers.
//
// An event is available before any call of the same client returns a state that includes the change. That does not apply
// while the watcher is catching up: after [FromCursor], after it was refused, or after 4 MiB of events were left unread.
type Watcher struct {
	client  *Client
	path    string
	options *options
	// progress is signaled if Next may have something to do.
	progress chan struct{}

	// The remaining fields require client.mu. ctx ends when the watcher is closed or reports a failure, and is
	// replaced when the watcher resumes.
	ctx    context.Context
	cancel context.CancelCauseFunc
	events []Event
	bytes  int
	// cursor is the position before events, and position the one after them.
	cursor   Cursor
	position session.Position
	// failure stops the watcher after its events have been read.
	failure      error
	subscription *session.Subscription
	// isLive is true while the subscription supplies the events. Otherwise a Watch RPC does, while isCatchingUp is true.
	isLive, isCatchingUp bool
	// handover is the position from which the subscription can supply the events, or nil.
	handover *session.Position
	// isStandalone is true after the session has proved unable to supply the events.
	isStandalone bool
}

// Watch watches a znode, which need not exist, or with [Recursive] a subtree. It reports every change after it has
// returned, except to znodes that the client may not read. Close the watcher when it is no longer needed.
func (c *Client) Watch(ctx context.Context, path string, opts ...WatchOption) (*Watcher, error) {
	if err := checkUTF8(path); err != nil {
		return nil, err
	}
	w := &Watcher{client: c, path: path, options: collect(opts), progress: make(chan struct{}, 1)}
	w.ctx, w.cancel = context.WithCancelCause(c.ctx)
	if err := w.start(ctx); err != nil {
		c.locked(func() { w.stop(err) })
		return nil, err
	}
	return w, nil
}

func checkUTF8(path string) error {
	if !utf8.ValidString(path) {
		return newError(ErrBadArguments, path, "the path is not valid UTF-8")
	}
	return nil
}

func (w *Watcher) start(ctx context.Context) error {
	c := w.client
	ctx, cancel := c.transferContext(ctx)
	defer cancel()
	c.locked(w.subscribe)
	for isWaiting := len(w.options.cursor) == 0; isWaiting; {
		select {
		case <-ctx.Done():
			var last *Error
			c.locked(func() { last, _ = errors.AsType[*Error](c.main.core.LastError) })
			return timedOut(contextError(ctx, w.path), last)
		case <-w.progress:
		}
		var hasStarted bool
		var failure error
		c.locked(func() { hasStarted, failure, isWaiting = w.cursor != nil, w.failure, w.subscription != nil })
		if hasStarted {
			return nil
		}
		if failure != nil {
			return failure
		}
	}
	s := w.stream(w.options.cursor)
	first, err := s.open(ctx, idempotent)
	if err != nil {
		return err
	}
	c.locked(func() {
		w.cursor, w.isCatchingUp = first.Cursor, true
		w.position, _ = session.PositionOf(first.Cursor)
	})
	go w.catchUp(s, first)
	return nil
}

// subscribe requires client.mu, as do the methods that it installs.
func (w *Watcher) subscribe() {
	o, core := w.options, w.client.main.core
	request := &pb.AddWatchRequest{
		Path: w.path, Mode: watchMode(o.recursive), Types: o.types, WithData: o.withData, WithPreviousData: o.withPreviousData,
	}
	w.subscription = &session.Subscription{
		Request: request, OnStart: w.onStart, OnEvent: w.onEvent, OnEnd: w.onEnd,
		OnAccessChange: func() { core.Authorize(w.subscription) },
	}
	w.client.main.subscribe(w.subscription)
}

func watchMode(isRecursive bool) pb.WatchMode {
	if isRecursive {
		return pb.WatchMode_WATCH_MODE_PERSISTENT_RECURSIVE
	}
	return pb.WatchMode_WATCH_MODE_PERSISTENT
}

func (w *Watcher) unsubscribe() {
	if w.subscription != nil {
		w.client.main.core.Unsubscribe(w.subscription)
	}
	w.subscription, w.handover, w.isLive = nil, nil, false
	signal(w.progress)
}

func (w *Watcher) onStart(position session.Position) {
	if w.handover = &position; w.cursor == nil && len(w.options.cursor) == 0 {
		w.cursor, w.position, w.isLive = position.Cursor(), position, true
		signal(w.progress)
	}
}

func (w *Watcher) onEvent(event *pb.WatchEvent) {
	if types := w.options.types; len(types) > 0 && !slices.Contains(types, event.Type) {
		return
	}
	position, _ := session.PositionOf(event.Cursor)
	switch {
	case w.isLive && w.bytes < maxBufferBytes:
		if w.position.Before(position) {
			w.position = position
			w.buffer(event)
		}
	default:
		w.isLive, w.handover = false, &position
	}
}

func (w *Watcher) onEnd(err error) {
	failure := atPath(err, w.path)
	if w.isLive && failure.Code == ErrNoAuth {
		w.position = w.position.Max(w.subscription.AuthorizedUpTo)
	} else if w.isLive {
		w.position = w.position.Max(w.client.main.core.Position())
	}
	w.unsubscribe()
	if failure.Code == ErrThrottled {
		w.isStandalone = true
	} else if failure.Code != ErrCompacted {
		w.failure = failure
	}
}

// buffer requires client.mu. The session's events can have data that only another watcher has requested.
func (w *Watcher) buffer(e *pb.WatchEvent) {
	event := Event{Type: EventType(e.Type), Path: e.Path, Zxid: e.Zxid, Cursor: slices.Clone(e.Cursor)}
	if w.options.withData {
		event.Data, event.Stat, event.DataAbsent = slices.Clone(e.Data), decodeStat(e.Stat), e.DataAbsent
	}
	if w.options.withPreviousData {
		event.PreviousData, event.PreviousDataAbsent = slices.Clone(e.PreviousData), e.PreviousDataAbsent
	}
	w.events, w.bytes = append(w.events, event), w.bytes+event.bytes()
	signal(w.progress)
}

func (e *Event) bytes() int {
	return eventOverheadBytes + len(e.Path) + len(e.Data) + len(e.PreviousData)
}

// stream returns a Watch RPC that starts at a cursor, and later resumes at the watcher's position. After Watch has returned, it
// requires client.mu.
func (w *Watcher) stream(cursor Cursor) *stream[pb.WatchResponse] {
	o := w.options
	request := func(ctx context.Context, conn *connection, call *pb.CallOptions) (grpc.ServerStreamingClient[pb.WatchResponse], error) {
		w.client.locked(func() {
			if w.cursor != nil {
				cursor = w.position.Cursor()
			}
		})
		return conn.tree.Watch(ctx, &pb.WatchRequest{
			Path: w.client.root.absolute(w.path), Recursive: o.recursive, StartCursor: cursor, Types: o.types, WithData: o.withData,
			WithPreviousData: o.withPreviousData, BookmarkIntervalMs: int32(heartbeatInterval.Milliseconds()), Call: call,
		})
	}
	return &stream[pb.WatchResponse]{client: w.client, path: w.path, ctx: w.ctx, request: request}
}

// catchUp reads a Watch RPC until the subscription can take over, or until the buffer is full. If response is nil, it
// opens the RPC first.
func (w *Watcher) catchUp(s *stream[pb.WatchResponse], response *pb.WatchResponse) {
	defer s.close()
	var err error
	if response == nil {
		response, err = s.open(s.ctx, background)
	}
	for ; ; response, err = s.next() {
		var isDone bool
		w.client.locked(func() {
			if isDone = s.ctx.Err() != nil; isDone {
				return
			}
			if err == nil {
				w.accept(response)
			} else if w.failure == nil {
				w.failure = err
			}
			if isDone = w.failure != nil || w.isLive || w.bytes >= maxBufferBytes; isDone {
				w.isCatchingUp = false
				signal(w.progress)
			}
		})
		if isDone {
			return
		}
	}
}

// accept requires client.mu.
func (w *Watcher) accept(response *pb.WatchResponse) {
	for _, event := range response.Events {
		w.buffer(event)
	}
	w.position, _ = session.PositionOf(response.Cursor)
	w.client.queue.Observe(w.position.Zxid)
	w.isLive = w.handover != nil && !w.position.Before(*w.handover)
}

// take returns the next event, if there is one. Otherwise it makes sure that events are on their way, or stops the watcher.
// It requires client.mu.
func (w *Watcher) take() (event Event, ok bool) {
	if w.ctx.Err() != nil {
		return event, false
	}
	if len(w.events) == 0 {
		if w.refill(); w.failure != nil {
			w.stop(w.failure)
		}
		return event, false
	}
	event, w.events[0], w.events = w.events[0], Event{}, w.events[1:]
	w.cursor, w.bytes = event.Cursor, w.bytes-event.bytes()
	// Another goroutine may be waiting too.
	signal(w.progress)
	return event, true
}

// refill requires client.mu and an empty buffer.
func (w *Watcher) refill() {
	switch {
	case w.ctx.Err() != nil:
	case codeOf(w.failure) == ErrAuthFailed && w.client.isRefusal(w.failure):
		w.stop(w.failure)
		w.resumeIfRefused()
	case w.failure == nil && !w.isLive && !w.isCatchingUp:
		if w.isCatchingUp = true; w.subscription == nil && !w.isStandalone {
			w.subscribe()
		}
		go w.catchUp(w.stream(nil), nil)
	}
}

// stop releases everything that the watcher uses, so that a caller can drop it after an error. It requires client.mu.
func (w *Watcher) stop(cause error) {
	w.cancel(cause)
	w.unsubscribe()
}

// resumeIfRefused makes a watcher that a refusal has stopped continue from its position, after a pause. It requires client.mu.
func (w *Watcher) resumeIfRefused() {
	if code := codeOf(context.Cause(w.ctx)); code != ErrNoAuth && code != ErrAuthFailed {
		return
	}
	ctx, cancel := context.WithCancelCause(w.client.ctx)
	w.ctx, w.cancel, w.failure, w.isCatchingUp = ctx, cancel, nil, true
	go func() {
		sleep(ctx, recoveryInterval)
		w.client.locked(func() {
			if ctx.Err() == nil {
				w.isCatchingUp = false
				w.refill()
			}
		})
	}()
}

// Next waits for the next event. If ctx ends first, the watcher remains usable. [ErrClosed] is final, and so is
// [ErrCompacted], which means that the watcher has fallen too far behind.
//
// After [ErrNoAuth] or [ErrAuthFailed], a further call tries to resume where the watcher has stopped, after about 1 s. If the
// credentials come from a file or a function, Next waits while they are rejected, instead of returning [ErrAuthFailed].
func (w *Watcher) Next(ctx context.Context) (Event, error) {
	for isFirst := true; ctx.Err() == nil; isFirst = false {
		var event Event
		var ok bool
		var watching context.Context
		w.client.locked(func() {
			if isFirst {
				w.resumeIfRefused()
			}
			event, ok = w.take()
			watching = w.ctx
		})
		if ok {
			return event, nil
		}
		if watching.Err() != nil {
			return Event{}, context.Cause(watching)
		}
		select {
		case <-w.progress:
		case <-watching.Done():
		case <-ctx.Done():
		}
	}
	return Event{}, contextError(ctx, w.path)
}

// Buffered returns the number of events that [Watcher.Next] can return without waiting.
func (w *Watcher) Buffered() (count int) {
	w.client.locked(func() {
		if count = len(w.events); count == 0 {
			w.refill()
		}
	})
	return count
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
func (w *Watcher) Cursor() Cursor {
	w.client.mu.Lock()
	defer w.client.mu.Unlock()
	switch {
	case len(w.events) > 0:
		return w.cursor
	case w.isLive:
		return w.position.Max(w.client.main.core.Position()).Cursor()
	}
	return w.position.Cursor()
}

// Close stops the watch. It always returns nil.
func (w *Watcher) Close() error {
	w.client.locked(func() {
		// ErrClosed replaces a refusal, which is not final.
		w.resumeIfRefused()
		w.stop(newError(ErrClosed, w.path, "the watcher was closed"))
	})
	return nil
}
