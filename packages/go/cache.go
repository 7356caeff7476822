package grove

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// minAuditInterval is the shortest interval at which a cache checks for changed permissions.
const minAuditInterval = 2 * time.Second

// Change is a change to the content of a [Cache].
type Change struct {
	// Node is the new state of the znode, or its last state if it was deleted.
	Node
	// Deleted is true if the znode was deleted or is no longer readable.
	Deleted bool
}

// Cache is a local copy of the readable znodes of a subtree. It reloads itself if its watch falls too far behind, or if
// permissions change. While it may not list the root, the cache is empty and Err returns the reason.
//
// The returned data is shared and must not be modified. The fields of a Stat that describe children or the ACL are not
// kept up to date.
type Cache struct {
	*view
	// childrenOnly omits the descendants of the root's children.
	childrenOnly bool
	onChange     func(Change)
	nodes        map[string]Node
}

// cacheFeed is a watch that continues one load of the subtree.
type cacheFeed struct {
	*stream[pb.WatchResponse]
	options *options
	// zxid is the position up to which events have been applied.
	zxid int64
}

// Cache loads a subtree, whose root need not exist, and keeps it up to date until the cache is closed.
func (c *Client) Cache(ctx context.Context, path string, opts ...CacheOption) (*Cache, error) {
	cache := &Cache{view: newView(c, path), onChange: collect(opts).onChange}
	if err := cache.start(ctx); err != nil {
		return nil, err
	}
	return cache, nil
}

// Get returns the znode with an absolute path, and whether it is in the cache.
func (c *Cache) Get(path string) (Node, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	node, ok := c.nodes[path]
	return node, ok
}

// Nodes returns all znodes, including the root, sorted by path.
func (c *Cache) Nodes() []Node { return c.filter(func(string) bool { return true }) }

// Children returns the children of the znode with an absolute path, sorted by path. It scans the whole cache.
func (c *Cache) Children(path string) []Node {
	return c.filter(func(candidate string) bool { return isChild(path, candidate) })
}

func isChild(parent, path string) bool {
	name, ok := strings.CutPrefix(path, childPrefix(parent))
	return ok && name != "" && !strings.Contains(name, "/")
}

func (c *Cache) filter(keep func(path string) bool) []Node {
	var nodes []Node
	c.mu.RLock()
	for path, node := range c.nodes {
		if keep(path) {
			nodes = append(nodes, node)
		}
	}
	c.mu.RUnlock()
	slices.SortFunc(nodes, func(a, b Node) int { return strings.Compare(a.Path, b.Path) })
	return nodes
}

func (c *Cache) start(ctx context.Context) error {
	feed, err := c.load(ctx)
	if err != nil {
		c.cancel(err)
		return err
	}
	go func() {
		for c.ctx.Err() == nil {
			if err == nil {
				err = c.follow(feed)
				feed.close()
			}
			if code := codeOf(err); err != nil && code != ErrCompacted && !code.isTransient() {
				var dropped []Change
				c.report(err, func() { dropped = c.replace(nil) })
				c.emit(dropped)
				sleep(c.ctx, recoveryInterval)
			}
			sleep(c.ctx, backoff(3))
			feed, err = c.load(c.ctx)
		}
		if err == nil {
			feed.close()
		}
	}()
	return nil
}

// list returns the readable znodes, the cursor of the first page, and the zxid of the last page.
func (c *Cache) list(ctx context.Context, withoutData bool) (map[string]Node, Cursor, int64, error) {
	request := &pb.GetSubtreeRequest{Path: c.path, WithoutData: withoutData}
	if c.childrenOnly {
		request.MaxDepth = 1
	}
	subtree, zxid, err := c.client.listSubtree(ctx, request, &options{})
	nodes := make(map[string]Node, len(subtree.Nodes))
	for _, node := range subtree.Nodes {
		if !node.Unreadable {
			nodes[node.Path] = node
		}
	}
	return nodes, subtree.Cursor, zxid, err
}

// load replaces the content, and returns the watch that continues it.
func (c *Cache) load(ctx context.Context) (*cacheFeed, error) {
	for failures := 0; ; failures++ {
		nodes, cursor, zxid, err := c.list(ctx, false)
		if err != nil {
			return nil, err
		}
		o := &options{recursive: true, withData: true, cursor: cursor}
		feed := &cacheFeed{stream: c.client.watchStream(c.ctx, c.path, o), options: o}
		if err = c.catchUp(ctx, feed, nodes, zxid); err == nil {
			var changes []Change
			c.update(func() bool { changes = c.replace(nodes); return len(changes) > 0 })
			c.emit(changes)
			return feed, nil
		}
		if feed.close(); codeOf(err) != ErrCompacted {
			return nil, err
		}
		sleep(ctx, backoff(failures))
	}
}

// catchUp applies events to nodes until they have reached the last page, so that no mixture of states is published.
func (c *Cache) catchUp(ctx context.Context, feed *cacheFeed, nodes map[string]Node, zxid int64) error {
	// Only the first load has a context of its own, and the cache is abandoned if that load fails.
	defer context.AfterFunc(ctx, func() { c.cancel(contextError(ctx, c.path)) })()
	response, err := feed.open(ctx, idempotent)
	for ; err == nil; response, err = feed.next() {
		if _, err := c.apply(feed, nodes, response); err != nil || feed.zxid >= zxid {
			return err
		}
	}
	return err
}

// follow applies events until the cache must be reloaded. It returns nil if an audit found a difference.
func (c *Cache) follow(feed *cacheFeed) error {
	auditedZxid, auditAt := feed.zxid, time.Now().Add(minAuditInterval)
	for {
		response, err := feed.next()
		if err != nil {
			return err
		}
		var changes []Change
		c.update(func() bool { changes, err = c.apply(feed, c.nodes, response); return len(changes) > 0 })
		if c.emit(changes); err != nil {
			return err
		}
		// A watch does not report changed permissions, but they can change only if the zxid advances.
		if start := time.Now(); feed.zxid > auditedZxid && start.After(auditAt) {
			if matches, err := c.audit(feed.zxid); !matches {
				return err
			}
			auditedZxid, auditAt = feed.zxid, time.Now().Add(max(minAuditInterval, 100*time.Since(start)))
		}
	}
}

// audit reports whether the cache, which is at zxid, has the znodes that the client can read now.
func (c *Cache) audit(zxid int64) (bool, error) {
	ctx, cancel := context.WithTimeout(c.ctx, c.client.config.RetryTimeout)
	defer cancel()
	listed, _, _, err := c.list(ctx, true)
	if err != nil {
		return false, err
	}
	// The listing can be ahead of the cache. Differences that the pending events explain are ignored.
	for path, node := range listed {
		cached, ok := c.nodes[path]
		if (!ok && node.Stat.Czxid <= zxid) || (node.Stat.Mzxid <= zxid && cached.Stat.Mzxid != node.Stat.Mzxid) {
			return false, nil
		}
	}
	for path := range c.nodes {
		if _, ok := listed[path]; !ok && listed[parentOf(path)].Stat.Pzxid <= zxid {
			return false, nil
		}
	}
	return true, nil
}

func parentOf(path string) string { return path[:max(strings.LastIndexByte(path, '/'), 1)] }

// apply updates nodes. It returns ErrCompacted if an event lacks its data.
func (c *Cache) apply(feed *cacheFeed, nodes map[string]Node, response *pb.WatchResponse) (changes []Change, err error) {
	c.client.observeEvents(response)
	for _, event := range response.Events {
		old, exists := nodes[event.Path]
		switch {
		case c.childrenOnly && event.Path != c.path && !isChild(c.path, event.Path):
		case exists && event.Zxid < old.Stat.Mzxid:
			// A page already showed a later state. An equal zxid is applied, because a multi can change a znode twice.
		case EventType(event.Type) == EventDeleted:
			if exists {
				delete(nodes, event.Path)
				changes = append(changes, Change{Node: old, Deleted: true})
			}
		case !exists && event.Path != c.path && nodes[parentOf(event.Path)].Path == "":
			// The parent is unreadable or already deleted. If a listing shows the znode anyway, the next audit loads it.
		case event.DataAbsent:
			return changes, newError(ErrCompacted, event.Path, "the data of an event is no longer available")
		default:
			nodes[event.Path] = decodeNode(event.Path, event.Data, event.Stat)
			changes = append(changes, Change{Node: nodes[event.Path]})
		}
	}
	feed.options.cursor, feed.zxid = response.Cursor, response.Zxid
	return changes, nil
}

// replace sets the content and returns the differences: deletions with children first, then the rest. It requires c.mu.
func (c *Cache) replace(nodes map[string]Node) []Change {
	var changes []Change
	for _, path := range slices.Backward(slices.Sorted(maps.Keys(c.nodes))) {
		if _, ok := nodes[path]; !ok {
			changes = append(changes, Change{Node: c.nodes[path], Deleted: true})
		}
	}
	for _, path := range slices.Sorted(maps.Keys(nodes)) {
		if old, ok := c.nodes[path]; !ok || old.Stat.Mzxid != nodes[path].Stat.Mzxid {
			changes = append(changes, Change{Node: nodes[path]})
		}
	}
	c.nodes = nodes
	return changes
}

func (c *Cache) emit(changes []Change) {
	for _, change := range changes {
		if c.onChange != nil && codeOf(context.Cause(c.ctx)) != ErrClosed {
			c.onChange(change)
		}
	}
}
