package grove

import (
	"context"
	"crypto/tls"
	"slices"
	"sync"
	"sync/atomic"
)

// dialer opens connections to one cluster.
type dialer struct {
	config    Config
	ctx       context.Context
	cancel    context.CancelFunc
	tls       atomic.Pointer[tls.Config]
	names     resolver
	clusterMu sync.Mutex
	clusterID string
	// hasConnected is true after a replica of the cluster has responded.
	hasConnected atomic.Bool
	// wasWrong is true if the previous search found a mistake at every endpoint.
	wasWrong atomic.Bool
}

func (d *dialer) dialChecked(ctx context.Context, endpoint string) (*connection, *Error) {
	conn, err := dial(ctx, endpoint, d.currentTLS(), &d.names)
	if err != nil {
		return nil, err
	}
	if err := d.checkCluster(endpoint, conn.info.ClusterId); err != nil {
		conn.release()
		return nil, err
	}
	d.hasConnected.Store(true)
	return conn, nil
}

// checkCluster compares a replica's cluster ID with the expected ID, or adopts it if it is the first. A replica that
// has no ID is accepted.
func (d *dialer) checkCluster(endpoint, id string) *Error {
	d.clusterMu.Lock()
	defer d.clusterMu.Unlock()
	if d.clusterID == "" {
		d.clusterID = id
	}
	if id == "" || id == d.clusterID {
		return nil
	}
	return newError(ErrWrongCluster, "", "%s belongs to cluster %s, not to %s; correct the endpoints or the cluster ID",
		endpoint, id, d.clusterID)
}

func (d *dialer) expectedCluster() string {
	d.clusterMu.Lock()
	defer d.clusterMu.Unlock()
	return d.clusterID
}

// checkEndpoints reports an endpoint other than the connected one that belongs to another cluster. It logs those that
// fail the TLS handshake, and ignores those that do not respond within ctx.
func (d *dialer) checkEndpoints(ctx context.Context, connected string) error {
	others := slices.DeleteFunc(slices.Clone(d.config.Endpoints), func(e string) bool { return e == connected })
	failures := make([]*Error, len(others))
	var dials sync.WaitGroup
	for i, endpoint := range others {
		dials.Go(func() {
			var conn *connection
			if conn, failures[i] = d.dialChecked(ctx, endpoint); conn != nil {
				conn.release()
			}
		})
	}
	dials.Wait()
	for _, failure := range failures {
		if failure != nil && failure.Code == ErrWrongCluster {
			return failure
		}
		if failure != nil && failure.Code == ErrTLS {
			d.config.Logger.Warn("grove: an endpoint is unusable", "error", failure)
		}
	}
	return nil
}
