package grove

import (
	"cmp"
	"context"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// Registration keeps a service instance registered. If the instance's znode expires or is deleted, the client registers
// the instance again. Err returns an error while that fails, for example because of a full quota.
type Registration struct {
	*view
	znode    string
	updates  chan registrationUpdate
	released chan struct{}
}

type registrationUpdate struct {
	ctx    context.Context
	data   []byte
	result chan error
}

// Register adds an instance with data, such as its address, to the service at path, until the registration is closed.
func (c *Client) Register(ctx context.Context, path string, data []byte) (*Registration, error) {
	if err := c.own(path); err != nil {
		return nil, err
	}
	h := newHold(c, path, &options{holdKind: pb.HoldKind_HOLD_KIND_INSTANCE, holderData: append([]byte{}, data...)})
	if err := h.acquire(ctx, nil); err != nil {
		defer c.owned.Done()
		h.release()
		return nil, err
	}
	r := &Registration{view: newView(c, path), znode: h.znode, updates: make(chan registrationUpdate), released: make(chan struct{})}
	go r.keep(h)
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

// Close removes the instance. If the cluster is unreachable, its znode is left to expire. It always returns nil.
func (r *Registration) Close() error {
	r.view.Close()
	<-r.released
	return nil
}

func (r *Registration) keep(h *hold) {
	defer r.client.owned.Done()
	defer close(r.released)
	defer h.release()
	for {
		select {
		case <-r.ctx.Done():
			return
		case update := <-r.updates:
			previous := h.data
			h.data = update.data
			err := r.renew(update.ctx, h)
			if err != nil {
				h.data = previous
			}
			r.client.requireSync()
			update.result <- err
		case <-time.After(cmp.Or(h.renewalInterval(), recoveryInterval)):
			if err := r.renew(r.ctx, h); err != nil {
				r.report(err, func() {})
			}
		}
	}
}

// renew renews the instance's znode, or creates a new one if it is gone.
func (r *Registration) renew(ctx context.Context, h *hold) error {
	for losses := 0; ; losses++ {
		response, err := h.send(ctx, background, 0)
		if err != nil {
			return err
		}
		if response.State == pb.HoldState_HOLD_STATE_HELD {
			r.update(func() bool {
				isNew := r.znode != h.znode
				r.znode = h.znode
				return isNew
			})
			return nil
		}
		h.renewID()
		sleep(ctx, backoff(losses))
	}
}
