// Package clock measures time including the periods in which the machine was suspended. Go's monotonic clock stops during
// them on Linux and macOS, while the cluster keeps expiring sessions.
package clock

import (
	"sync/atomic"
	"time"
)

var (
	epoch        = time.Now()
	epochReading = read()
	skipped      atomic.Int64
)

// Now returns the current time. Compare it only with other results of Now.
func Now() time.Time { return epoch.Add(read() - epochReading + time.Duration(skipped.Load())) }

// Until returns the time that remains until t.
func Until(t time.Time) time.Duration { return t.Sub(Now()) }

// Skip advances the clock but no timer, as a suspension does. It is meant for tests.
func Skip(d time.Duration) { skipped.Add(int64(d)) }
