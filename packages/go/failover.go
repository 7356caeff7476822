package grove

import (
	"context"
	"strings"
	"sync"
	"time"
)

const (
	// hedgeDelay is how long a dial may remain unanswered before the next dial starts.
	hedgeDelay = 300 * time.Millisecond
	// stallHedgeDelay replaces hedgeDelay for the first dial after a stall. A replica that pauses repeatedly has already
	// cost about 2.5 s.
	stallHedgeDelay = 100 * time.Millisecond
	// syncGrace is how long a replica that responds, but answers no Sync, is passed over after a stall.
	syncGrace   = 600 * time.Millisecond
	dialTimeout = 4 * time.Second
)

// pool provides the connection that new calls use, and replaces it after a failure.
type pool struct {
	*dialer
	// guide is the pool at whose endpoint the first search starts, or nil.
	guide *pool

	mu      sync.Mutex
	current *connection
	search  *search // the search in progress, or nil
	first   int     // the index after the endpoint that was found last, at which the next search starts
	// hasStalled is true if the next search follows the stall of a replica, which the next endpoint may share.
	hasStalled bool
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

// newPools returns the pool for sessions and watches, and the pool for the small calls that keep sessions alive.
// On one connection, a slow link would queue those calls behind large messages.
func newPools(config Config) (data, control *pool) {
	ctx, cancel := context.WithCancel(context.Background())
	d := &dialer{config: config, ctx: ctx, cancel: cancel, clusterID: config.ClusterID, names: resolver{ctx: ctx, lookupHost: lookupHost, hosts: map[string]*host{}}}
	d.tls.Store(config.TLS)
	data = &pool{dialer: d}
	return data, &pool{dialer: d, guide: data}
}

// gauge follows the current connection, if there is one.
func (p *pool) gauge() gauge {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.current == nil {
		return gauge{}
	}
	return p.current.meter.gauge()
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
			go p.run(p.search, p.first, p.hasStalled)
			p.hasStalled = false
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
		// After a crash, all clients reconnect at once and slow the next replica down, so earlier dials would multiply the
		// connections. With up to three replicas, at most one is frozen, so there is time for hedgeDelay.
		p.hasStalled = conn.hasServed.Load() && !conn.meter.isBroken.Load() && len(p.config.Endpoints) > 3
	}
	p.mu.Unlock()
	if wasCurrent {
		conn.endUse()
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

func (p *pool) run(s *search, first int, afterStall bool) {
	if p.guide != nil && first == 0 {
		p.guide.mu.Lock()
		first = max(p.guide.first-1, 0)
		p.guide.mu.Unlock()
	}
	found := p.race(first, afterStall)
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
func (p *pool) race(first int, afterStall bool) dialResult {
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
			if conn != nil && afterStall {
				// A replica also responds between two pauses, but it does not keep up with its leader then.
				if due := time.Now().Add(syncGrace); !conn.isResponsive(ctx, syncGrace) {
					sleep(ctx, time.Until(due))
				}
			}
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
		delay := hedgeDelay
		if afterStall && started == 1 {
			delay = stallHedgeDelay
		}
		select {
		case <-time.After(delay):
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
	if !p.hasConnected.Load() {
		// An otherwise transient failure must repeat, because a load balancer may have a working replica too.
		mistakes := p.findMistakes(ctx, failures)
		if wasWrong := p.wasWrong.Swap(mistakes != nil); mistakes != nil && (wasWrong || !mistakes.Code.isTransient()) {
			return dialResult{err: mistakes}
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
