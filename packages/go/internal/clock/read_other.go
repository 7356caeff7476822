//go:build !linux && !darwin

package clock

import "time"

var start = time.Now()

// read uses Go's monotonic clock, which includes sleep on Windows.
func read() time.Duration { return time.Since(start) }
