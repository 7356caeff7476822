package grove

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
)

// Discovery is a live list of the instances of a service. While the service's path is not readable, the list keeps its
// last state and Err returns the reason.
type Discovery struct {
	*view
	cache *Cache
}

// Discover lists the instances that are registered at path, and keeps the list up to date until it is closed.
func (c *Client) Discover(ctx context.Context, path string) (*Discovery, error) {
	cache := &Cache{view: newView(c, path), childrenOnly: true}
	if err := cache.start(ctx); err != nil {
		return nil, err
	}
	return &Discovery{view: cache.view, cache: cache}, nil
}

// Instances returns the znodes of the instances, oldest first. Their data is shared and must not be modified. After Close,
// it returns the last list, and Err returns [ErrClosed].
func (d *Discovery) Instances() []Node { return slices.Clone(d.shared()) }

// Random returns a random instance, or false if there is none. Unlike Instances, it does not copy the list.
func (d *Discovery) Random() (Node, bool) {
	instances := d.shared()
	if len(instances) == 0 {
		return Node{}, false
	}
	return instances[rand.IntN(len(instances))], true
}

// shared returns the sorted list, which must not be modified.
func (d *Discovery) shared() []Node {
	d.mu.RLock()
	defer d.mu.RUnlock()
	if instances := d.cache.oldestFirst.Load(); instances != nil {
		return *instances
	}
	instances := d.cache.childrenOf(d.path)
	slices.SortFunc(instances, func(a, b Node) int { return cmp.Or(cmp.Compare(a.Stat.Czxid, b.Stat.Czxid), byPath(a, b)) })
	d.cache.oldestFirst.Store(&instances)
	return instances
}
