package grove

import (
	"context"
	"sync"
	"time"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/clock"
)

// renewalTimeout is how long a replica may leave a holder's KeepAlive call unanswered before its connection is replaced.
const renewalTimeout = 2 * time.Second

// renewalPool has one connection per endpoint, which the sessions of a client share while they renew at every endpoint.
type renewalPool struct {
	mu          sync.Mutex
	sessions    int
	connections map[string]*connection
}

// acquire returns the connection to an endpoint, which the caller must release. It does not wait for the network.
func (p *renewalPool) acquire(d *dialer, endpoint string) (*connection, *Error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	conn := p.connections[endpoint]
	if conn == nil {
		var failure *Error
		if conn, failure = newConnection(endpoint, d.currentTLS(), &d.names); failure != nil {
			return nil, failure
		}
		p.connections[endpoint] = conn
	}
	conn.retain()
	return conn, nil
}

func (p *renewalPool) retire(conn *connection) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.connections[conn.endpoint] == conn {
		delete(p.connections, conn.endpoint)
		conn.release()
	}
}

func (p *renewalPool) join() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.sessions++; p.sessions == 1 {
		p.connections = map[string]*connection{}
	}
}

func (p *renewalPool) leave() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.sessions--; p.sessions == 0 {
		for _, conn := range p.connections {
			conn.release()
		}
		p.connections = nil
	}
}

// isHolder reports whether the session is explicit, or has a znode that a recipe still wants. A session whose znodes all
// await deletion should expire rather than outlive a deletion that cannot be delivered. It requires client.mu.
func (s *sessionStream) isHolder() bool {
	for p := range s.participants {
		if p.ctx.Err() == nil {
			return true
		}
	}
	return !s.isRenewable
}

// updateRenewal starts or stops the KeepAlive calls at every endpoint. It requires client.mu.
func (s *sessionStream) updateRenewal(now time.Time) {
	isRenewing := s.stopRenewal != nil
	switch isNeeded := s.core.NeedsRenewalEverywhere(isRenewing, now) && s.isHolder(); {
	case isNeeded && !isRenewing:
		// The calls end at once if the session is closed or replaced.
		ctx, cancel := context.WithCancel(s.ownership)
		s.stopRenewal = cancel
		go s.renewEverywhere(ctx, &pb.KeepAliveRequest{SessionId: s.core.ID, SessionSecret: s.core.Secret}, s.core.Timeout())
	case isRenewing && !isNeeded:
		s.stopRenewal()
		s.stopRenewal = nil
	}
}

func (s *sessionStream) renewEverywhere(ctx context.Context, request *pb.KeepAliveRequest, timeout time.Duration) {
	c := s.client
	c.renewals.join()
	defer c.renewals.leave()
	var loops sync.WaitGroup
	for _, endpoint := range c.config.Endpoints {
		loops.Go(func() {
			for ctx.Err() == nil {
				due := time.Now().Add(min(timeout/20, 500*time.Millisecond))
				s.renewAt(ctx, endpoint, request)
				sleep(ctx, time.Until(due))
			}
		})
	}
	loops.Wait()
}

// renewAt makes one call. It ignores errors, because the stream reports the end of a session.
func (s *sessionStream) renewAt(ctx context.Context, endpoint string, request *pb.KeepAliveRequest) {
	c := s.client
	conn, failure := c.renewals.acquire(c.pool.dialer, endpoint)
	if failure != nil {
		return
	}
	defer conn.release()
	callCtx, cancel := context.WithTimeout(c.withMetadata(ctx), renewalTimeout)
	defer cancel()
	sent := clock.Now()
	if response, err := conn.tree.KeepAlive(callCtx, request); err == nil {
		c.locked(func() { s.recordKeepAlive(request, sent, response) })
	} else if ctx.Err() == nil {
		c.renewals.retire(conn)
	}
}
