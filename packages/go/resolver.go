package grove

import (
	"context"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"time"
)

const (
	// freshLookupWait is how long a dial waits for a lookup if it could use the result of an earlier one.
	freshLookupWait = 100 * time.Millisecond
	// nextAddressDelay is how long a TCP handshake may remain unanswered before the next address is dialed too.
	nextAddressDelay = 250 * time.Millisecond
)

var lookupHost = func(ctx context.Context, name string) ([]string, error) {
	return net.DefaultResolver.LookupHost(ctx, name)
}

// resolver connects to host names. A lookup outlives the dial that started it, so a slow one serves a later dial.
type resolver struct {
	// ctx limits the lookups.
	ctx        context.Context
	lookupHost func(context.Context, string) ([]string, error)
	mu         sync.Mutex
	hosts      map[string]*host
}

type host struct {
	// lookup is closed when the lookup in flight ends. It is nil if there is none.
	lookup chan struct{}
	// addresses is the sorted result of the last successful lookup, and err the error of the last lookup.
	addresses []string
	err       error
	// turn selects the address at which a dial starts, so that it does not repeat the choice of the previous dial.
	turn int
}

// addresses returns the addresses of a host name, in the order in which to dial them.
func (r *resolver) addresses(ctx context.Context, name, port string) ([]string, error) {
	r.mu.Lock()
	key := net.JoinHostPort(name, port)
	h := r.hosts[key]
	if h == nil {
		h = &host{turn: rand.N(1 << 16)}
		r.hosts[key] = h
	}
	if h.lookup == nil {
		h.lookup = make(chan struct{})
		go r.lookUp(name, h)
	}
	lookup := h.lookup
	var fallback <-chan time.Time
	if len(h.addresses) > 0 {
		fallback = time.After(freshLookupWait)
	}
	r.mu.Unlock()
	select {
	case <-lookup:
	case <-fallback:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(h.addresses) == 0 {
		return nil, h.err
	}
	h.turn++
	first := h.turn % len(h.addresses)
	return slices.Concat(h.addresses[first:], h.addresses[:first]), nil
}

func (r *resolver) lookUp(name string, h *host) {
	addresses, err := r.lookupHost(r.ctx, name)
	r.mu.Lock()
	defer r.mu.Unlock()
	if h.err = err; err == nil {
		h.addresses = slices.Sorted(slices.Values(addresses))
	}
	close(h.lookup)
	h.lookup = nil
}

// dial returns a TCP connection to the first address of an endpoint that accepts one.
func (r *resolver) dial(ctx context.Context, endpoint string) (net.Conn, error) {
	name, port, err := net.SplitHostPort(endpoint)
	if err != nil {
		return nil, err
	}
	addresses, err := r.addresses(ctx, name, port)
	if len(addresses) == 0 {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	connected, failed := make(chan net.Conn), make(chan error, len(addresses))
	for started, failures := 0, 0; failures < len(addresses); {
		if started < len(addresses) {
			go dialAddress(ctx, net.JoinHostPort(addresses[started], port), connected, failed)
			started++
		}
		select {
		case conn := <-connected:
			return conn, nil
		case err = <-failed:
			failures++
		case <-time.After(nextAddressDelay):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return nil, err
}

func dialAddress(ctx context.Context, address string, connected chan<- net.Conn, failed chan<- error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		failed <- err
		return
	}
	select {
	case connected <- conn:
	case <-ctx.Done():
		conn.Close()
	}
}
