//go:build linux || darwin

package clock

import (
	"time"

	"golang.org/x/sys/unix"
)

func read() time.Duration {
	var now unix.Timespec
	if err := unix.ClockGettime(clockID, &now); err != nil {
		panic("grove: cannot read the system clock: " + err.Error())
	}
	return time.Duration(now.Nano())
}
