package grove

import (
	"cmp"
	"context"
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

// Instances returns the znodes of the instances, oldest first. Their data is shared and must not be modified.
func (d *Discovery) Instances() []Node {
	instances := d.cache.Children(d.path)
	slices.SortStableFunc(instances, func(a, b Node) int { return cmp.Compare(a.Stat.Czxid, b.Stat.Czxid) })
	return instances
}
