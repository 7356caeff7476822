package session

import (
	"errors"
	"slices"

	pb "grovekeeper.example/grove/grovev1"
)

// ErrOvertaken completes a pipelined read that had to be resent after a later write, unless its result predates that write.
var ErrOvertaken = errors.New("the connection was lost, and a later write was already applied; the value from before it is no longer available")

// noteLostReads records, at the end of a connection, a zxid that precedes the writes after each unanswered read. A replica
// answers a read before it applies a later write, so that holds for everything that it has sent so far.
func (s *Session) noteLostReads() {
	for _, r := range s.resend {
		if !r.isOvertaken {
			r.safeZxid = s.zxid
		}
	}
}

// markOvertaken marks the unanswered pipelined reads that precede a write with a sequence number up to applied.
func (s *Session) markOvertaken(applied int64) {
	var hasLaterWrite, hasUnstampedWrite bool
	for _, r := range slices.Backward(s.resend) {
		if r.MayHaveApplied() && r.sequence <= applied {
			hasLaterWrite, hasUnstampedWrite = true, hasUnstampedWrite || r.IsUnstamped
		} else if r.IsPipelined && !r.IsWrite && hasLaterWrite {
			r.isOvertaken, r.isUnverifiable = true, r.isUnverifiable || hasUnstampedWrite
		}
	}
}

// showsLaterWrite reports whether the answer to a read may include a write that was submitted after it.
func (s *Session) showsLaterWrite(r *Request, answer *pb.Answer) bool {
	if !r.isOvertaken {
		return false
	}
	stat := answer.GetGetData().GetStat()
	if stat == nil {
		stat = answer.GetExists().GetStat()
	}
	return stat == nil || r.isUnverifiable || max(stat.Mzxid, stat.Pzxid) > max(r.safeZxid, s.writtenZxid)
}
