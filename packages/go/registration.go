package grove

import (
	"bytes"
	"context"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// Registration keeps a service instance registered. If the instance's znode expires or is deleted, the client registers
// the instance again, and if its data is overwritten, the client restores it. Err returns an error while that fails, for
// example because a permission is missing.
type Registration struct {
	*view
	znode    string
	updates  chan registrationUpdate
	released chan struct{}
	// Only keep uses node and changes, which watches node.
	node    *participant
	changes *trigger
}

type registrationUpdate struct {
	ctx    context.Context
	data   []byte
	result chan error
}

// Register adds an instance with data, such as its address, to the service at path, until the registration is closed.
func (c *Client) Register(ctx context.Context, path string, data []byte) (*Registration, error) {
	if err := checkRecipePath(path); err != nil {
		return nil, err
	}
	r := &Registration{view: newView(c, path), updates: make(chan registrationUpdate), released: make(chan struct{})}
	if err := r.create(ctx, data, false); err != nil {
		r.cancel(err)
		return nil, err
	}
	// The instance is registered even if this wait is interrupted.
	c.catchUp(ctx, path)
	go r.keep(bytes.Clone(data))
	return r, nil
}

// Node returns the path of the instance's znode, which changes when the instance is registered again.
func (r *Registration) Node() string {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.znode
}

// Update replaces the instance's data. If it fails, the registration keeps or returns to its previous data.
func (r *Registration) Update(ctx context.Context, data []byte) error {
	ctx, cancel := bind(ctx, r.ctx)
	defer cancel()
	ctx, cancelTimeout := context.WithTimeout(ctx, r.client.config.RetryTimeout)
	defer cancelTimeout()
	update := registrationUpdate{ctx, append([]byte{}, data...), make(chan error, 1)}
	select {
	case r.updates <- update:
		return <-update.result
	case <-ctx.Done():
		return contextError(ctx, r.path)
	}
}

// Close removes the instance. If that takes more than 3 s, it continues in the background. It always returns nil.
func (r *Registration) Close() error {
	r.view.Close()
	<-r.released
	return nil
}

func (r *Registration) keep(data []byte) {
	defer close(r.released)
	for r.ctx.Err() == nil {
		var retry <-chan time.Time
		var sessionEnded <-chan struct{}
		if err := r.reconcile(r.ctx, data); err != nil {
			r.report(err)
			retry = time.After(recoveryInterval)
		} else {
			sessionEnded = r.node.ctx.Done()
		}
		select {
		case <-r.ctx.Done():
		case <-retry:
		case <-sessionEnded:
		case <-r.changes.fired:
			r.changes.arm()
		case update := <-r.updates:
			err := r.reconcile(update.ctx, update.data)
			if err == nil {
				data = update.data
			}
			update.result <- err
		}
	}
	r.changes.stop()
	r.node.remove()
}

// reconcile makes sure that the instance has a znode with this data.
func (r *Registration) reconcile(ctx context.Context, data []byte) error {
	for {
		node, err := r.node.read(ctx)
		if err == nil && !bytes.Equal(node.Data, data) {
			_, err = r.client.Set(ctx, r.node.znode, data, asInternal)
		}
		if codeOf(err) != ErrNoNode && r.node.ctx.Err() == nil {
			if err == nil {
				r.update(func() bool { return false })
			}
			return err
		}
		r.changes.stop()
		r.node.isDeleted.Store(true)
		r.node.startRemoval()
		if err := r.create(ctx, data, true); err != nil {
			return err
		}
	}
}

func (r *Registration) create(ctx context.Context, data []byte, isRetry bool) error {
	c := r.client
	steps := c.holdRecipe(r.path, &options{lockKind: pb.HoldKind_HOLD_KIND_INSTANCE, holderData: data})
	node, err := c.participate(ctx, &recovery{client: c, path: r.path, isRetry: isRetry}, steps)
	if err != nil {
		return err
	}
	r.node, r.changes = node, c.recipes.newTrigger(node.znode, false, anyEvent)
	r.update(func() bool {
		r.znode = node.znode
		return true
	})
	return nil
}
