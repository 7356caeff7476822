package clock

import (
	"testing"
	"time"
)

func TestClockKeepsPaceWithTimers(t *testing.T) {
	const pause = 50 * time.Millisecond
	outer, start := time.Now(), Now()
	time.Sleep(pause)
	if elapsed := Now().Sub(start); elapsed < pause-time.Millisecond || elapsed > time.Since(outer)+time.Millisecond {
		t.Fatalf("a pause of %v took %v", pause, elapsed)
	}
}
