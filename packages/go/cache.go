package grove

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

// minMergedChanges is the number of unreported changes at which those of each znode are merged.
const minMergedChanges = 4096

const minAuditDelay = 2 * time.Second

// Change is a change to the content of a [Cache].
type Change struct {
	// Node is the new state of the znode, or its last state if it was deleted.
	Node
	// Deleted is true if the znode was deleted.
	Deleted bool
}

// Cache is a local copy of the readable znodes of a subtree. It reloads itself if its watch falls too far behind, or if
// permissions change. A cached znode that becomes unreadable keeps its last state, and Err returns [ErrNoAuth] until it
// is readable again or deleted.
//
// A change is in the cache before any call of the same client returns a state that includes it, unless the cache is
// reloading. The changes of a multi appear at once, so use [Cache.Nodes] or [Cache.Children] to read several znodes from one state.
//
// The returned data is shared and must not be modified. The fields of a Stat that describe children or the ACL are not
// kept up to date.
type Cache struct {
	*view
	// childrenOnly omits the descendants of the root's children.
	childrenOnly bool
	onChange     func(Change)
	// subscription and incoming require client.mu. incoming holds the events of a write until all of them have arrived.
	subscription *session.Subscription
	incoming     []*pb.WatchEvent
	// stale is signaled if the cache must be loaded again, and reportable if changes is not empty.
	stale, reportable chan struct{}

	// The remaining fields require view.mu. nodes is nil before the first load.
	nodes map[string]Node
	// children holds the paths in nodes, by the path of their parent.
	children map[string]map[string]struct{}
	// oldestFirst holds the root's children for a Discovery, or nil after a change. A reader of view.mu may set it.
	oldestFirst atomic.Pointer[[]Node]
	// backlog holds the events since the start of the load in progress. It is nil between loads.
	backlog []*pb.WatchEvent
	// isFrozen is true from an event that lacks its data until the next load, because nodes would mix two states.
	isFrozen bool
	// interruption is why the subscription has ended, or nil.
	interruption error
	changes      []Change
	mergeAt      int
	// audit is the timer of a reload that is not urgent, or nil. loadTime is the duration of the last load.
	audit    *time.Timer
	loadTime time.Duration
}

// Cache loads a subtree, whose root need not exist, and keeps it up to date until the cache is closed.
func (c *Client) Cache(ctx context.Context, path string, opts ...CacheOption) (*Cache, error) {
	cache := &Cache{view: newView(c, path), onChange: collect(opts).onChange}
	if err := cache.start(ctx); err != nil {
		return nil, err
	}
	return cache, nil
}

// Lookup returns the znode with an absolute path. It fails with [ErrNoNode] if the znode is not in the cache, with
// [ErrBadArguments] if the path is outside the subtree, and with [ErrClosed] after the cache or its client was closed.
func (c *Cache) Lookup(path string) (Node, error) {
	if err := context.Cause(c.ctx); codeOf(err) == ErrClosed {
		return Node{}, atPath(err, path)
	}
	if node, ok := c.Get(path); ok {
		return node, nil
	}
	if path != c.path && !strings.HasPrefix(path, childPrefix(c.path)) {
		return Node{}, newError(ErrBadArguments, path, "the path is outside the cached subtree %s", c.path)
	}
	return Node{}, newError(ErrNoNode, path, "the znode is not in the cache")
}

// Get is [Cache.Lookup] without its checks. It reports false for a path outside the subtree, and returns the last state of a
// closed cache.
func (c *Cache) Get(path string) (Node, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	node, ok := c.nodes[path]
	return node, ok
}

// Nodes returns all znodes, including the root, sorted by path.
func (c *Cache) Nodes() []Node {
	c.mu.RLock()
	nodes := slices.Collect(maps.Values(c.nodes))
	c.mu.RUnlock()
	slices.SortFunc(nodes, byPath)
	return nodes
}

// Children returns the children of the znode with an absolute path, sorted by path.
func (c *Cache) Children(path string) []Node {
	c.mu.RLock()
	nodes := c.childrenOf(path)
	c.mu.RUnlock()
	slices.SortFunc(nodes, byPath)
	return nodes
}

// childrenOf requires c.mu.
func (c *Cache) childrenOf(parent string) (nodes []Node) {
	for path := range c.children[parent] {
		nodes = append(nodes, c.nodes[path])
	}
	return nodes
}

func byPath(a, b Node) int { return strings.Compare(a.Path, b.Path) }

func isChild(parent, path string) bool {
	name, ok := strings.CutPrefix(path, childPrefix(parent))
	return ok && name != "" && !strings.Contains(name, "/")
}

func (c *Cache) start(ctx context.Context) error {
	c.stale, c.reportable = make(chan struct{}, 1), make(chan struct{}, 1)
	c.children = map[string]map[string]struct{}{}
	context.AfterFunc(c.ctx, func() { c.client.locked(c.unsubscribe) })
	err := checkUTF8(c.path)
	if err == nil {
		err = c.load(ctx)
	}
	if err != nil {
		c.cancel(err)
		return err
	}
	c.reportChanges()
	go c.whenSignaled(c.stale, c.reload)
	if c.onChange != nil {
		go func() {
			c.whenSignaled(c.reportable, c.reportChanges)
			c.reportChanges()
		}()
	}
	return nil
}

func (c *Cache) whenSignaled(ready chan struct{}, fn func()) {
	for {
		select {
		case <-ready:
			fn()
		case <-c.ctx.Done():
			return
		}
	}
}

func (c *Cache) reload() {
	sleep(c.ctx, backoff(3))
	if err := c.load(c.ctx); err != nil {
		if !codeOf(err).isTransient() {
			c.report(err)
			sleep(c.ctx, recoveryInterval)
		}
		signal(c.stale)
	}
}

// load replaces the content. The watch precedes the listing, so the backlog has every change that the pages may lack.
func (c *Cache) load(ctx context.Context) error {
	request := &pb.GetSubtreeRequest{Path: c.path}
	if c.childrenOnly {
		request.MaxDepth = 1
	}
	for failures := 0; ; failures++ {
		start := time.Now()
		c.client.locked(c.subscribe)
		request.PageToken = nil
		subtree, err := c.client.listSubtree(ctx, request, &options{needsLeader: true})
		nodes, unreadable := make(map[string]Node, len(subtree.Nodes)), map[string]bool{}
		for _, node := range subtree.Nodes {
			if node.Unreadable {
				unreadable[node.Path] = true
			} else {
				nodes[node.Path] = node
			}
		}
		c.mu.Lock()
		backlog, interruption := c.backlog, c.interruption
		if c.audit != nil {
			c.audit.Stop()
		}
		c.audit, c.loadTime = nil, min(time.Since(start), time.Second)
		var denial error
		if c.backlog = nil; err == nil && interruption == nil {
			for _, event := range backlog {
				c.apply(nodes, event)
			}
			denial = c.keepUnreadable(nodes, unreadable)
			isRecovered := denial == nil && c.problem != nil
			if isRecovered {
				c.problem = nil
			}
			if c.replace(nodes) || isRecovered {
				c.notify()
			}
		}
		if c.mu.Unlock(); denial != nil {
			c.report(denial)
		}
		if err != nil || codeOf(interruption) != ErrCompacted {
			return cmp.Or(err, interruption)
		}
		sleep(ctx, backoff(failures))
	}
}

// keepUnreadable copies the cached znodes that a listing could not show into nodes. It returns an error if there are any,
// and requires c.mu.
func (c *Cache) keepUnreadable(nodes map[string]Node, unreadable map[string]bool) (denial error) {
	for path, node := range c.nodes {
		if _, ok := nodes[path]; ok {
			continue
		}
		hiding := path
		for !unreadable[hiding] && hiding != c.path {
			hiding = session.ParentOf(hiding)
		}
		if unreadable[hiding] {
			nodes[path] = node
			denial = newError(ErrNoAuth, hiding, "the znode is no longer readable, so the cache keeps its last state")
		}
	}
	if denial != nil {
		// The deletion of an unreadable znode has no event.
		c.scheduleAudit()
	}
	return denial
}

// scheduleAudit requires c.mu.
func (c *Cache) scheduleAudit() {
	if c.audit == nil {
		c.audit = time.AfterFunc(max(minAuditDelay, 100*c.loadTime), func() { signal(c.stale) })
	}
}

// subscribe starts a load. It requires client.mu.
func (c *Cache) subscribe() {
	c.mu.Lock()
	c.backlog, c.interruption = []*pb.WatchEvent{}, nil
	c.mu.Unlock()
	select {
	case <-c.stale:
	default:
	}
	if c.subscription != nil || c.ctx.Err() != nil {
		return
	}
	c.subscription = &session.Subscription{
		Request: &pb.AddWatchRequest{Path: c.path, Mode: pb.WatchMode_WATCH_MODE_PERSISTENT_RECURSIVE, WithData: true},
		OnStart: func(session.Position) {}, OnAccessChange: func() { signal(c.stale) },
		OnEvent: func(event *pb.WatchEvent) { c.incoming = append(c.incoming, event) }, OnComplete: c.publish,
		OnEnd: func(err error) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.subscription, c.incoming, c.interruption = nil, nil, decodeError(err, "", c.path)
			signal(c.stale)
		},
	}
	c.client.main.subscribe(c.subscription)
}

func (c *Cache) unsubscribe() {
	if c.subscription != nil {
		c.client.main.core.Unsubscribe(c.subscription)
	}
}

// publish applies the incoming events up to a zxid in one step. It returns true if none remain, and requires client.mu.
func (c *Cache) publish(zxid int64) bool {
	count := len(c.incoming)
	for count > 0 && c.incoming[count-1].Zxid > zxid {
		count--
	}
	events := c.incoming[:count]
	c.incoming = c.incoming[count:]
	defer clear(events)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.backlog != nil {
		c.backlog = append(c.backlog, events...)
	}
	if slices.ContainsFunc(events, lacksData) {
		c.isFrozen = true
		signal(c.stale)
	}
	hasChanges := false
	for _, event := range events {
		if c.nodes == nil || c.isFrozen {
			break
		}
		if change, isChanged := c.apply(c.nodes, event); isChanged {
			c.record(change)
			hasChanges = true
		}
	}
	if hasChanges {
		c.notify()
	}
	return len(c.incoming) == 0
}

// lacksData reports whether the replica no longer had the data of an event.
func lacksData(event *pb.WatchEvent) bool { return event.Stat == nil && !isDeletion(event) }

// apply updates nodes.
func (c *Cache) apply(nodes map[string]Node, event *pb.WatchEvent) (change Change, isChanged bool) {
	old, exists := nodes[event.Path]
	switch {
	case c.childrenOnly && event.Path != c.path && !isChild(c.path, event.Path):
	case exists && event.Zxid < old.Stat.Mzxid:
		// A page already showed a later state. An equal zxid is applied, because a multi can change a znode twice.
	case EventType(event.Type) == EventDeleted:
		delete(nodes, event.Path)
		return Change{Node: old, Deleted: true}, exists
	case !exists && event.Path != c.path && nodes[session.ParentOf(event.Path)].Path == "":
		// The parent is unreadable or already deleted. Only a listing shows whether the znode is visible anyway.
		c.scheduleAudit()
	case lacksData(event):
		signal(c.stale)
	default:
		nodes[event.Path] = decodeNode(event.Path, event.Data, event.Stat)
		return Change{Node: nodes[event.Path]}, true
	}
	return change, false
}

// replace sets the content, and records the differences: deletions with children first, then the rest. It requires c.mu.
func (c *Cache) replace(nodes map[string]Node) (isChanged bool) {
	for _, path := range slices.Backward(slices.Sorted(maps.Keys(c.nodes))) {
		if _, ok := nodes[path]; !ok {
			c.record(Change{Node: c.nodes[path], Deleted: true})
			isChanged = true
		}
	}
	for _, path := range slices.Sorted(maps.Keys(nodes)) {
		if old, ok := c.nodes[path]; !ok || old.Stat.Mzxid != nodes[path].Stat.Mzxid || old.Stat.Version != nodes[path].Stat.Version {
			c.record(Change{Node: nodes[path]})
			isChanged = true
		}
	}
	c.nodes, c.isFrozen = nodes, false
	return isChanged
}

// index updates c.children. It requires c.mu.
func (c *Cache) index(change Change) {
	c.oldestFirst.Store(nil)
	if change.Path == "/" {
		return
	}
	parent := session.ParentOf(change.Path)
	switch siblings := c.children[parent]; {
	case change.Deleted:
		if delete(siblings, change.Path); len(siblings) == 0 {
			delete(c.children, parent)
		}
	case siblings == nil:
		c.children[parent] = map[string]struct{}{change.Path: {}}
	default:
		siblings[change.Path] = struct{}{}
	}
}

// record indexes a change, and queues it for the callback. It requires c.mu.
func (c *Cache) record(change Change) {
	c.index(change)
	if c.onChange == nil {
		return
	}
	if c.changes = append(c.changes, change); len(c.changes) > max(c.mergeAt, minMergedChanges) {
		last := map[string]int{}
		for i, each := range c.changes {
			last[each.Path] = i
		}
		merged := make([]Change, 0, len(last))
		for _, i := range slices.Sorted(maps.Values(last)) {
			merged = append(merged, c.changes[i])
		}
		c.changes, c.mergeAt = merged, 2*len(merged)
	}
	signal(c.reportable)
}

func (c *Cache) reportChanges() {
	c.mu.Lock()
	changes := c.changes
	c.changes, c.mergeAt = nil, 0
	c.mu.Unlock()
	for _, change := range changes {
		if codeOf(context.Cause(c.ctx)) != ErrClosed {
			c.onChange(change)
		}
	}
}
