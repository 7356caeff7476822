package grove

import (
	"context"
	"os"
	"sync"
	"sync/atomic"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

const clientClosed = "the client was closed"

// Client is a connection to a Grove cluster. A program normally needs only one.
type Client struct {
	config             Config
	fixedCredentials   []*pb.Credential
	requestIDRetention time.Duration
	pool               *pool
	// ctx ends when Close is called.
	ctx    context.Context
	cancel context.CancelCauseFunc

	// zxid is the highest zxid seen.
	zxid atomic.Int64
	// grants counts lock grants and releases. They carry no zxid, so reads are linearizable while grantsSynced is behind.
	// Otherwise a read on another replica could miss the previous holder's writes.
	grants, grantsSynced atomic.Int64

	// mu orders additions to owned before the wait in Close.
	mu sync.Mutex
	// owned counts the lock nodes and sessions that have not been released yet.
	owned sync.WaitGroup
}

// Connect connects to a cluster and verifies the credentials. If no replica is available, it retries until ctx ends or
// [Config.RetryTimeout] has passed. It fails at once with [ErrAuthFailed], [ErrTLS] or [ErrWrongCluster].
func Connect(ctx context.Context, config Config) (*Client, error) {
	config, err := config.resolve(os.Getenv)
	if err != nil {
		return nil, err
	}
	c := &Client{config: config, fixedCredentials: config.fixedCredentials(), pool: newPool(config)}
	c.ctx, c.cancel = context.WithCancelCause(context.Background())
	if err := c.handshake(ctx); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

func (c *Client) handshake(ctx context.Context) error {
	var connected string
	start := time.Now()
	err := c.invoke(ctx, call{anonymous: true}, func(_ context.Context, conn *connection, _ *pb.CallOptions) error {
		connected, c.requestIDRetention = conn.endpoint, fromMillis(conn.info.RequestIdKeptMs)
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
	_, err = c.WhoAmI(ctx)
	return err
}

// Close ends all calls, watches and caches with [ErrClosed], and releases all locks, registrations and sessions. Holders
// lose their locks immediately, so wait for running work first. If the cluster is unreachable, Close returns within a
// few seconds, and the lock nodes and sessions expire. It always returns nil.
func (c *Client) Close() error {
	c.mu.Lock()
	c.cancel(newError(ErrClosed, "", clientClosed))
	c.mu.Unlock()
	c.owned.Wait()
	c.pool.close()
	return nil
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

// ClusterID returns the ID of the cluster, or an empty string if the cluster has none.
func (c *Client) ClusterID() string { return c.pool.expectedCluster() }

// Zxid returns the highest zxid that the client has seen. Another process can pass it to [MinZxid] to read this
// client's writes.
func (c *Client) Zxid() int64 { return c.zxid.Load() }

// ServerInfo returns the version and limits of the replica in use.
func (c *Client) ServerInfo(ctx context.Context) (info *pb.GetServerInfoResponse, err error) {
	err = c.invoke(ctx, call{anonymous: true}, func(ctx context.Context, conn *connection, _ *pb.CallOptions) (err error) {
		info, err = conn.tree.GetServerInfo(ctx, &pb.GetServerInfoRequest{})
		return err
	})
	return info, err
}

func (c *Client) observe(zxid int64) { raise(&c.zxid, zxid) }

func raise(highest *atomic.Int64, value int64) {
	for old := highest.Load(); old < value && !highest.CompareAndSwap(old, value); {
		old = highest.Load()
	}
}
