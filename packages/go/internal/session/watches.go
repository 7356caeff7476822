package session

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	pb "grovekeeper.example/grove/grovev1"
)

// maxWatchBytes limits the size of a session's watches, because one request must restore all of them.
const maxWatchBytes = 2 << 20

// Subscription is a persistent watch. It can receive other types of events, and more data, than it has requested.
type Subscription struct {
	// Request must be valid UTF-8.
	Request *pb.AddWatchRequest
	// OnStart is called once. Every event after the position follows, once and in order.
	OnStart func(Position)
	OnEvent func(*pb.WatchEvent)
	// OnComplete is optional. It is called after OnEvent, once all events up to a zxid have arrived. It returns false if it
	// has received a later event too.
	OnComplete func(zxid int64) bool
	// OnAccessChange is called if permissions may have changed. Events for unreadable znodes are omitted.
	OnAccessChange func()
	// OnEnd is called if the watch is refused or cannot continue. It is not called after Unsubscribe.
	OnEnd func(error)
	// AuthorizedUpTo is the position before the last change of permissions. If Authorize ends the subscription, later events
	// may have been omitted.
	AuthorizedUpTo Position

	// adding is the addWatch request that has no answer yet, or nil.
	adding              *Request
	isStarted, isActive bool
}

type watchKey struct {
	path string
	mode pb.WatchMode
}

func (sub *Subscription) key() watchKey { return watchKey{sub.Request.Path, sub.Request.Mode} }

func (sub *Subscription) bytes() int { return proto.Size(sub.Request) + 8 }

// Watches holds the subscriptions of a session, and restores them on each connection.
type Watches struct {
	session       *Session
	subscriptions map[watchKey][]*Subscription
	bytes         int
	position      Position
	// incomplete holds the subscriptions that await a call of OnComplete.
	incomplete map[*Subscription]struct{}
	// isRestored is false until this connection has replayed the missed events.
	isRestored bool
	// isAccessChangeDue is set while the subscriptions have not been told of a change that preceded the restore.
	isAccessChangeDue bool
}

// Position returns the position up to which the started subscriptions have received their events.
func (w *Watches) Position() Position { return w.position }

// IsBehind reports whether a subscription may still receive an event up to a zxid.
func (w *Watches) IsBehind(zxid int64) bool {
	return len(w.subscriptions) > 0 && w.position.Before(After(zxid))
}

// Subscribe adds a subscription. Its watch is set in order with the other requests.
func (w *Watches) Subscribe(sub *Subscription) {
	if w.bytes+sub.bytes() > maxWatchBytes {
		sub.OnEnd(&Failure{pb.ErrorCode_ERROR_CODE_THROTTLEDOP, "the paths of this client's watches are too long in total; close some"})
		return
	}
	if w.subscriptions == nil {
		w.subscriptions, w.incomplete = map[watchKey][]*Subscription{}, map[*Subscription]struct{}{}
	}
	sub.isActive = true
	w.bytes += sub.bytes()
	w.subscriptions[sub.key()] = append(w.subscriptions[sub.key()], sub)
	w.Authorize(sub)
}

// Authorize sets the watch again, which ends the subscription if the client may no longer see its path.
func (w *Watches) Authorize(sub *Subscription) {
	if sub.adding != nil || !sub.isActive {
		return
	}
	sub.adding = &Request{
		Session: w.session, Operation: encode(&pb.Request{Operation: &pb.Request_AddWatch{AddWatch: sub.Request}}), NeedsLeader: true,
		Done: func(answer *pb.Answer, err error) {
			if sub.adding = nil; err == nil && answer.Code != 0 {
				err = &Failure{answer.Code, answer.Message}
			}
			if err != nil {
				w.end(sub, err)
			} else if sub.isActive && !sub.isStarted {
				sub.isStarted = true
				sub.OnStart(After(answer.Zxid))
			}
		},
	}
	w.session.queue.Submit(sub.adding)
}

// Unsubscribe removes a subscription, if it is active.
func (w *Watches) Unsubscribe(sub *Subscription) {
	if !sub.isActive {
		return
	}
	sub.isActive = false
	delete(w.incomplete, sub)
	w.bytes -= sub.bytes()
	if sub.adding != nil {
		sub.adding.Finish(nil, ErrAbandoned)
	}
	key := sub.key()
	// The list is copied, because an event may be in delivery.
	if others := slices.DeleteFunc(slices.Clone(w.subscriptions[key]), func(other *Subscription) bool { return other == sub }); len(others) > 0 {
		w.subscriptions[key] = others
		return
	}
	delete(w.subscriptions, key)
	if l := w.session.link; l != nil && l.isStarted && !l.isReadOnly {
		// A later connection starts without the watch. A later addWatch is sent after this request.
		request := &pb.RemoveWatchesRequest{Path: key.path, Type: pb.WatcherType_WATCHER_TYPE_PERSISTENT}
		if key.mode == pb.WatchMode_WATCH_MODE_PERSISTENT_RECURSIVE {
			request.Type = pb.WatcherType_WATCHER_TYPE_PERSISTENT_RECURSIVE
		}
		w.session.sendControl(&pb.Request{Operation: &pb.Request_RemoveWatches{RemoveWatches: request}}, func(*pb.Answer) {})
		w.session.wake()
	}
}

func (w *Watches) end(sub *Subscription, err error) {
	if sub.isActive {
		w.Unsubscribe(sub)
		sub.OnEnd(err)
	}
}

func (w *Watches) all() (all []*Subscription) {
	for _, subs := range w.subscriptions {
		all = append(all, subs...)
	}
	return all
}

func (w *Watches) started() []*Subscription {
	return slices.DeleteFunc(w.all(), func(sub *Subscription) bool { return !sub.isStarted })
}

func (w *Watches) endAll(err error) {
	for _, sub := range w.all() {
		w.end(sub, err)
	}
}

// accessChanged reports a change of permissions after a position.
func (w *Watches) accessChanged(after Position) {
	if w.isAccessChangeDue = !w.isRestored; w.isAccessChangeDue {
		return
	}
	for _, sub := range w.started() {
		if sub.adding == nil {
			sub.AuthorizedUpTo = after
		}
		sub.OnAccessChange()
	}
}

// restore resumes the started subscriptions on a new connection. If that fails, they end with COMPACTED.
func (w *Watches) restore() {
	subs := w.started()
	if w.isRestored = len(subs) == 0; w.isRestored {
		w.isAccessChangeDue = false
		return
	}
	from := w.position
	request := &pb.SetWatchesRequest{RelativeZxid: w.position.Zxid}
	if w.position != After(w.position.Zxid) {
		request.RelativeZxid, request.Cursor = w.position.Zxid-1, w.position.Cursor()
	}
	for _, sub := range subs {
		request.PersistentWatches = append(request.PersistentWatches, &pb.PersistentWatch{Watch: sub.Request})
	}
	w.session.sendControl(&pb.Request{Operation: &pb.Request_SetWatches{SetWatches: request}}, func(answer *pb.Answer) {
		if answer.Code != 0 {
			for _, sub := range subs {
				w.end(sub, &Failure{pb.ErrorCode_ERROR_CODE_COMPACTED, "the watch could not be resumed: " + answer.Code.String()})
			}
		}
		w.isRestored = true
		if w.advance(answer.Zxid); w.isAccessChangeDue {
			w.accessChanged(from)
		}
	})
}

// advance records that the replica has sent all events up to a zxid.
func (w *Watches) advance(zxid int64) {
	if w.isRestored {
		w.position = w.position.Max(After(zxid))
		w.complete(zxid)
	}
}

func (w *Watches) complete(zxid int64) {
	for sub := range w.incomplete {
		if sub.OnComplete(zxid) {
			delete(w.incomplete, sub)
		}
	}
}

func (w *Watches) dispatch(event *pb.WatchEvent) {
	w.deliver(watchKey{event.Path, pb.WatchMode_WATCH_MODE_PERSISTENT}, event)
	for path := event.Path; event.Type != pb.EventType_EVENT_TYPE_NODE_CHILDREN_CHANGED; path = ParentOf(path) {
		if w.deliver(watchKey{path, pb.WatchMode_WATCH_MODE_PERSISTENT_RECURSIVE}, event); len(path) <= 1 {
			break
		}
	}
	position, _ := PositionOf(event.Cursor)
	w.position = w.position.Max(position)
}

func (w *Watches) deliver(key watchKey, event *pb.WatchEvent) {
	for _, sub := range w.subscriptions[key] {
		if sub.isStarted && sub.isActive {
			if sub.OnEvent(event); sub.OnComplete != nil {
				w.incomplete[sub] = struct{}{}
			}
		}
	}
}

// ParentOf returns the parent of an absolute path. The root is its own parent.
func ParentOf(path string) string { return path[:max(strings.LastIndexByte(path, '/'), 1)] }
