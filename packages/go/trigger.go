package grove

import (
	"context"
	"time"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

// trigger tells a recipe when to read again. Its watch precedes the reads of its session that follow newTrigger or wait.
type trigger struct {
	client  *Client
	stream  *sessionStream
	request *pb.AddWatchRequest
	// matches selects the events that fire the trigger. It is called with client.mu held.
	matches func(*pb.WatchEvent) bool
	// fired is also signaled if an event may have been missed.
	fired chan struct{}
	// subscription and hasMatched require client.mu. subscription is nil after the watch has ended.
	subscription *session.Subscription
	hasMatched   bool
}

// newTrigger watches a znode, or its subtree, for some types of events or all. The caller must call stop.
func (s *sessionStream) newTrigger(path string, isRecursive bool, matches func(*pb.WatchEvent) bool, types ...pb.EventType) *trigger {
	request := &pb.AddWatchRequest{Path: path, Mode: watchMode(isRecursive), Types: types}
	t := &trigger{client: s.client, stream: s, request: request, matches: matches, fired: make(chan struct{}, 1)}
	t.arm()
	return t
}

func anyEvent(*pb.WatchEvent) bool { return true }

func isDeletion(event *pb.WatchEvent) bool { return EventType(event.Type) == EventDeleted }

// arm sets the watch, unless it is set.
func (t *trigger) arm() {
	t.client.mu.Lock()
	defer t.client.mu.Unlock()
	if t.subscription != nil {
		return
	}
	fire := func() { signal(t.fired) }
	t.subscription = &session.Subscription{
		Request: t.request, OnStart: func(session.Position) {}, OnAccessChange: fire,
		OnEvent: func(event *pb.WatchEvent) {
			if t.matches(event) {
				t.hasMatched = true
				fire()
			}
		},
		OnEnd: func(error) {
			// The next read reports a lasting error. If only the watch is refused, the recipe reads at this interval.
			t.subscription = nil
			time.AfterFunc(recoveryInterval, fire)
		},
	}
	t.stream.subscribe(t.subscription)
}

// wait returns nil after the trigger has fired.
func (t *trigger) wait(ctx context.Context) error {
	select {
	case <-t.fired:
		t.arm()
		return nil
	case <-ctx.Done():
		return contextError(ctx, t.request.Path)
	case <-t.client.ctx.Done():
		return contextError(t.client.ctx, t.request.Path)
	}
}

func (t *trigger) stop() {
	t.client.locked(func() {
		if t.subscription != nil {
			t.stream.core.Unsubscribe(t.subscription)
		}
	})
}

// awaitDeletion returns nil once a znode has been deleted, or if it does not exist.
func (c *Client) awaitDeletion(ctx context.Context, path string) error {
	t := c.main.newTrigger(path, false, isDeletion)
	defer t.stop()
	for isDeleted := false; !isDeleted; c.locked(func() { isDeleted = t.hasMatched }) {
		_, err := c.Get(ctx, path, inBackground)
		if err == nil {
			err = t.wait(ctx)
		}
		if err != nil {
			return ignoring(err, ErrNoNode)
		}
	}
	return nil
}
