package session

import (
	"errors"
	"slices"
)

// ErrOvertaken completes a pipelined read that had to be resent after a later write, if the earlier state cannot be read.
var ErrOvertaken = errors.New("the connection was lost, a later write may have been applied, and the value from before it is no longer available")

// markResentReads names, in each unanswered pipelined read, the first write that was sent after it. The replica answers the
// read from the state before that write.
func (s *Session) markResentReads() {
	var nextWrite int64
	for _, r := range slices.Backward(s.resend) {
		if r.MayHaveApplied() {
			nextWrite = r.sequence
		} else if r.IsPipelined && !r.IsWrite {
			r.nextWrite = nextWrite
		}
	}
}
