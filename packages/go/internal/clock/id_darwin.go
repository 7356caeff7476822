package clock

import "golang.org/x/sys/unix"

// On macOS, CLOCK_MONOTONIC includes sleep, unlike the clock of the Go runtime.
const clockID = unix.CLOCK_MONOTONIC
