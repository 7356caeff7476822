package grove

import (
	"context"
	"net"
	"sync/atomic"
	"time"
)

const (
	// progressBytes is the least growth that counts as progress. It exceeds the control frames of HTTP/2.
	progressBytes = 1024
	// messageOverhead is the usual limit for the framing of a small message by gRPC, HTTP/2 and TLS.
	messageOverhead = 64
	pollInterval    = 100 * time.Millisecond
)

// progressThreshold returns the growth that counts as progress. A replica acknowledges a partial request only with small
// HTTP/2 frames.
func progressThreshold(isUploading bool) int64 {
	if isUploading {
		return 1
	}
	return progressBytes
}

// meter counts the bytes that a connection has received for messages that are still incomplete, which gRPC does not show.
// Complete messages are subtracted: behind a proxy, one stream can be busy while another leads to a hung replica.
type meter struct {
	pending atomic.Int64
	// isBroken is true after a read has failed, as it does after a crash of the replica.
	isBroken atomic.Bool
}

func (m *meter) delivered(bytes int) { m.pending.Add(-int64(bytes + messageOverhead)) }

// meteredConn adds the bytes that it reads to a meter.
type meteredConn struct {
	net.Conn
	meter *meter
}

func (c meteredConn) Read(buffer []byte) (int, error) {
	n, err := c.Conn.Read(buffer)
	c.meter.pending.Add(int64(n))
	if err != nil {
		c.meter.isBroken.Store(true)
	}
	return n, err
}

// gauge is one waiter's view of a meter. The zero value never advances.
type gauge struct {
	meter *meter
	mark  int64
}

func (m *meter) gauge() gauge { return gauge{m, m.pending.Load()} }

// advanced reports whether at least `bytes` bytes of incomplete messages have arrived since it last returned true.
func (g *gauge) advanced(bytes int64) bool {
	if g.meter == nil {
		return false
	}
	pending := g.meter.pending.Load()
	hasAdvanced := pending-g.mark >= bytes
	if hasAdvanced || pending < g.mark {
		g.mark = pending
	}
	return hasAdvanced
}

// awaitSilence returns true after limit has passed without progress, and false if ctx ends first.
func (m *meter) awaitSilence(ctx context.Context, limit time.Duration) bool {
	progress := m.gauge()
	// Counting polls instead of elapsed time leaves out a pause of this process.
	for silence := time.Duration(0); silence < limit; silence += pollInterval {
		if !sleep(ctx, pollInterval) {
			return false
		}
		if progress.advanced(progressBytes) {
			silence = -pollInterval
		}
	}
	return true
}
