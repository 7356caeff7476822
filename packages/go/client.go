package grove

import (
	"cmp"
	"context"
	"os"
	"sync"
	"time"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

const clientClosed = "the client was closed"

// minFeatureLevel is required because a cluster at a lower level may ignore a field, such as the condition of a write.
const minFeatureLevel = 9

// Client is a connection to a Grove cluster. A program normally needs only one.
type Client struct {
	config     Config
	tokens     tokens
	logins     loginGate
	root       chroot
	nameHeader string
	// pool carries sessions and watches, and control the renewals that must not wait behind their messages.
	pool, control *pool
	renewals      renewalPool
	// recipes owns the ephemeral znodes of the recipes, and carries their reads and watches. main carries all other
	// requests that do not concern the ephemeral znodes of a Session.
	main, recipes *sessionStream
	held          *heldLocks
	// ctx ends when Close is called.
	ctx    context.Context
	cancel context.CancelCauseFunc

	// mu guards queue, its sessions and the watchers. It also orders additions to owned before the wait in Close.
	mu    sync.Mutex
	queue session.Queue
	// progress is signaled after requests may have been answered or given up, and after a task has ended.
	progress sync.Cond
	// owned counts the sessions that have not been released yet.
	owned sync.WaitGroup
	// isClosing, dropped, listeners, state and stateSource require mu.
	isClosing bool
	dropped   droppedWrites
	listeners stateListeners
	state     State
	// stateSource is the session whose state the client reports.
	stateSource *sessionStream
	// tasks holds the participants that postpone the end of the recipes' session, and requires mu.
	tasks map[*participant]struct{}

	closing  sync.Once
	closeErr error
}

// Connect connects to a cluster and verifies the credentials. If no replica is available, it retries until ctx ends or
// [Config.RetryTimeout] has passed. It fails at once with [ErrAuthFailed], [ErrTLS] or [ErrWrongCluster], and
// also if the port or the TLS settings are wrong for every endpoint. A cluster below feature level 9 causes
// [ErrUnimplemented].
func Connect(ctx context.Context, config Config) (*Client, error) {
	config, err := config.resolve(os.Getenv)
	if err != nil {
		return nil, err
	}
	c := &Client{config: config, root: chroot(config.Chroot), held: newHeldLocks(), tasks: map[*participant]struct{}{}}
	c.progress.L = &c.mu
	c.nameHeader = clientNameHeader(config.ClientName)
	c.pool, c.control = newPools(config)
	c.ctx, c.cancel = context.WithCancelCause(context.Background())
	if config.TokenFunc != nil {
		c.tokens.source = func(ctx context.Context) (string, error) { return c.fetch(ctx, config.TokenFunc) }
		c.tokens.logger = config.Logger
	}
	if err := c.handshake(ctx); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

func (c *Client) handshake(ctx context.Context) error {
	var connected string
	var level int32
	start := time.Now()
	err := c.invoke(ctx, call{anonymous: true}, func(_ context.Context, conn *connection, _ *pb.CallOptions) error {
		connected, level = conn.endpoint, conn.info.FeatureLevel
		return nil
	})
	if err != nil {
		return err
	}
	// The other endpoints get a few times as long as the first. They are checked before any credential is sent.
	checkCtx, cancel := context.WithTimeout(ctx, min(max(4*time.Since(start), hedgeDelay), time.Second))
	defer cancel()
	if err := c.pool.checkEndpoints(checkCtx, connected); err != nil {
		return err
	}
	// A cluster that refuses anonymous clients still lets a session start, so that it can log in.
	err = c.invoke(ctx, call{}, func(ctx context.Context, conn *connection, call *pb.CallOptions) error {
		call.AllowReadOnly = c.config.AllowReadOnly
		_, err := conn.tree.WhoAmI(ctx, &pb.WhoAmIRequest{Call: call})
		return err
	})
	if err != nil {
		return err
	}
	// The main session owns no znodes. It lasts as long as a request is retried, so that the request's outcome stays known.
	timeout := max(c.config.RetryTimeout, cmp.Or(c.config.SessionTimeout, 10*time.Second))
	c.owned.Add(2)
	c.locked(func() {
		c.main = c.openSession(session.Options{Timeout: timeout, Renewable: true, AllowReadOnly: c.config.AllowReadOnly})
		c.recipes = c.openSession(session.Options{
			Timeout: c.config.SessionTimeout, Renewable: true, Independent: true, AllowReadOnly: c.config.AllowReadOnly,
		})
		c.stateSource = c.main
	})
	if _, err = c.WhoAmI(ctx); err != nil || level >= minFeatureLevel {
		return err
	}
	return c.requireFeatureLevel(ctx)
}

// own makes Close wait until the caller has called c.owned.Done. It fails if the client is closed.
func (c *Client) own(path string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ctx.Err() != nil {
		return contextError(c.ctx, path)
	}
	c.owned.Add(1)
	return nil
}

// ClusterID returns the ID of the cluster.
func (c *Client) ClusterID() string { return c.pool.expectedCluster() }

// Zxid returns the highest zxid that the client has seen. Another process can pass it to [MinZxid] to read this
// client's writes.
func (c *Client) Zxid() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.queue.Zxid
}

// ServerInfo returns the version and limits of the replica in use.
func (c *Client) ServerInfo(ctx context.Context) (info *pb.GetServerInfoResponse, err error) {
	err = c.invoke(ctx, call{anonymous: true}, func(ctx context.Context, conn *connection, _ *pb.CallOptions) (err error) {
		info, err = conn.tree.GetServerInfo(ctx, &pb.GetServerInfoRequest{})
		return err
	})
	return info, err
}

// requireFeatureLevel fails if the cluster is below minFeatureLevel. The main session must be open, so that a new cluster
// has committed its first level.
func (c *Client) requireFeatureLevel(ctx context.Context) error {
	// A replica that is starting or lags may not have applied the level yet.
	var info *pb.GetServerInfoResponse
	err := c.invoke(ctx, call{}, func(ctx context.Context, conn *connection, call *pb.CallOptions) (err error) {
		if _, err = conn.tree.Sync(ctx, &pb.SyncRequest{Path: "/", Call: call}); err == nil {
			info, err = conn.tree.GetServerInfo(ctx, &pb.GetServerInfoRequest{})
		}
		return err
	})
	if err != nil || info.FeatureLevel >= minFeatureLevel {
		return err
	}
	return newError(ErrUnimplemented, "", "the cluster is at feature level %d, but this client requires level %d; "+
		"upgrade the replicas, and run `grove member raise`", max(1, info.FeatureLevel), minFeatureLevel)
}

func (c *Client) locked(fn func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	fn()
}

func (c *Client) observe(zxid int64) { c.locked(func() { c.queue.Observe(zxid) }) }

// requireSync makes the next read linearizable, after a call that reports no zxid.
func (c *Client) requireSync() { c.locked(c.queue.RequireSync) }
