package grove

import (
	"context"
	"crypto/tls"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// hedgeDelay is how long a dial may remain unanswered before the next dial starts.
	hedgeDelay  = 300 * time.Millisecond
	dialTimeout = 4 * time.Second
)

// pool provides the connection that new calls use, and replaces it after a failure.
type pool struct {
	config Config
	ctx    context.Context
	cancel context.CancelFunc
	tls    atomic.Pointer[tls.Config]

	mu        sync.Mutex
	current   *connection
	search    *search // the search in progress, or nil
	first     int     // the index of the endpoint at which the next search starts
	clusterID string
}

// search is one attempt to find a replica. All calls that need a connection wait for the same search.
type search struct {
	done chan struct{}
	err  *Error
}

type dialResult struct {
	index int
	conn  *connection
	err   *Error
}

func newPool(config Config) *pool {
	ctx, cancel := context.WithCancel(context.Background())
	p := &pool{config: config, ctx: ctx, cancel: cancel, clusterID: config.ClusterID}
	p.tls.Store(config.TLS)
	return p
}

// acquire returns the current connection, which the caller must release.
func (p *pool) acquire(ctx context.Context) (*connection, *Error) {
	for {
		p.mu.Lock()
		if conn := p.current; conn != nil {
			conn.retain()
			p.mu.Unlock()
			return conn, nil
		}
		if p.search == nil {
			p.search = &search{done: make(chan struct{})}
			go p.run(p.search, p.first)
		}
		s := p.search
		p.mu.Unlock()
		select {
		case <-ctx.Done():
			return nil, newError(ErrConnectionLoss, "", "no response from %s", strings.Join(p.config.Endpoints, ", "))
		case <-s.done:
			if s.err != nil {
				return nil, s.err
			}
		}
	}
}

// retire makes later calls use a new connection. Calls in progress keep the old one.
func (p *pool) retire(conn *connection) {
	p.mu.Lock()
	wasCurrent := conn != nil && p.current == conn
	if wasCurrent {
		p.current = nil
	}
	p.mu.Unlock()
	if wasCurrent {
		conn.release()
	}
}

func (p *pool) close() {
	p.cancel()
	p.mu.Lock()
	conn := p.current
	p.mu.Unlock()
	p.retire(conn)
}

func (p *pool) run(s *search, first int) {
	found := p.race(first)
	p.mu.Lock()
	if found.conn != nil {
		p.current, p.first = found.conn, found.index+1
	}
	p.search, s.err = nil, found.err
	p.mu.Unlock()
	if p.ctx.Err() != nil {
		p.retire(found.conn)
		s.err = newError(ErrClosed, "", clientClosed)
	}
	close(s.done)
}

// race dials the endpoints in order and returns the first that responds. While a dial is unanswered, it keeps starting
// new dials, also to the same endpoint, because a load balancer can route one connection to a hung replica and the
// next to a healthy one.
func (p *pool) race(first int) dialResult {
	ctx, cancel := context.WithTimeout(p.ctx, dialTimeout)
	defer cancel()
	endpoints := p.config.Endpoints
	results := make(chan dialResult)
	returned := make(chan struct{})
	defer close(returned)
	failures := make([]*Error, len(endpoints))
	started, pending := 0, 0
	start := func() {
		index := (first + started) % len(endpoints)
		started, pending = started+1, pending+1
		go func() {
			conn, err := p.dialChecked(ctx, endpoints[index])
			select {
			case results <- dialResult{index, conn, err}:
			case <-returned:
				if conn != nil {
					conn.release()
				}
			}
		}()
	}
	for start(); pending > 0; {
		select {
		case <-time.After(hedgeDelay):
			if ctx.Err() == nil {
				start()
			}
		case result := <-results:
			if result.conn != nil {
				for _, failure := range failures {
					if failure != nil && !failure.Code.isTransient() {
						p.config.Logger.Warn("grove: skipped an unusable endpoint", "error", failure)
					}
				}
				return result
			}
			pending--
			failures[result.index] = result.err
			if started < len(endpoints) {
				start()
			}
		}
	}
	return dialResult{err: summarize(failures)}
}

// summarize combines the failures of all endpoints. The result is permanent only if every failure is.
func summarize(failures []*Error) *Error {
	code := failures[0].Code
	var messages []string
	for _, failure := range failures {
		if failure.Code.isTransient() {
			code = ErrConnectionLoss
		}
		messages = append(messages, failure.Message)
	}
	return newError(code, "", "%s", strings.Join(messages, "; "))
}

func (p *pool) dialChecked(ctx context.Context, endpoint string) (*connection, *Error) {
	conn, err := dial(ctx, endpoint, p.currentTLS())
	if err != nil {
		return nil, err
	}
	if err := p.checkCluster(endpoint, conn.info.ClusterId); err != nil {
		conn.release()
		return nil, err
	}
	return conn, nil
}

// checkCluster compares a replica's cluster ID with the expected ID, or adopts it if it is the first. A replica that
// has no ID is accepted.
func (p *pool) checkCluster(endpoint, id string) *Error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.clusterID == "" {
		p.clusterID = id
	}
	if id == "" || id == p.clusterID {
		return nil
	}
	return newError(ErrWrongCluster, "", "%s belongs to cluster %s, not to %s; correct the endpoints or the cluster ID",
		endpoint, id, p.clusterID)
}

func (p *pool) expectedCluster() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.clusterID
}

// checkEndpoints reports an endpoint other than the connected one that belongs to another cluster or fails the TLS
// handshake. It ignores endpoints that do not respond within ctx.
func (p *pool) checkEndpoints(ctx context.Context, connected string) error {
	others := slices.DeleteFunc(slices.Clone(p.config.Endpoints), func(e string) bool { return e == connected })
	failures := make([]*Error, len(others))
	var dials sync.WaitGroup
	for i, endpoint := range others {
		dials.Go(func() {
			var conn *connection
			if conn, failures[i] = p.dialChecked(ctx, endpoint); conn != nil {
				conn.release()
			}
		})
	}
	dials.Wait()
	for _, failure := range failures {
		if failure != nil && (failure.Code == ErrWrongCluster || failure.Code == ErrTLS) {
			return failure
		}
	}
	return nil
}

// probe retires the connection if its replica no longer responds. It returns immediately.
func (p *pool) probe(conn *connection) {
	if !conn.probing.CompareAndSwap(false, true) {
		return
	}
	conn.retain()
	go func() {
		defer conn.release()
		defer conn.probing.Store(false)
		if !conn.isResponsive(p.ctx, time.Second) {
			p.retire(conn)
		}
	}()
}
