package session

import (
	"errors"
	"strings"

	"google.golang.org/protobuf/proto"

	pb "grovekeeper.example/grove/grovev1"
)

// ErrOvertaken completes a pipelined read that had to be resent after a later write, if its result could show that write.
var ErrOvertaken = errors.New("the connection was lost, and a later write was already applied; the value from before it is no longer available")

// policyPath is the znode of the access policy, which can change the result of any read.
const policyPath = "/zookeeper/access"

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
	readPaths := map[*Request]string{}
	for _, r := range s.resend {
		if r.IsPipelined && !r.IsWrite {
			readPaths[r] = pathOf(operationOf(decode(r.Operation)))
		}
		if len(readPaths) == 0 || !r.MayHaveApplied() || r.sequence > applied {
			continue
		}
		write := decode(r.Operation)
		changes := []proto.Message{operationOf(write)}
		if multi := write.GetMulti(); multi != nil {
			changes = nil
			for _, part := range multi.Parts {
				changes = append(changes, operationOf(part))
			}
		}
		for read, path := range readPaths {
			read.isOvertaken = true
			for _, change := range changes {
				if mayAffect(change, path) {
					read.isAffected, read.isUnverifiable = true, read.isUnverifiable || isUnstamped(change)
				}
			}
		}
	}
}

// mayAffect reports whether a write concerns a path, one of its ancestors or one of its descendants. An operation without
// a path concerns the root.
func mayAffect(write proto.Message, path string) bool {
	written := pathOf(write)
	if create, ok := write.(*pb.CreateRequest); ok && create.Sequential && strings.HasPrefix(path, written) {
		return true
	}
	return written == policyPath || isWithin(path, written) || isWithin(written, path)
}

func isWithin(path, root string) bool {
	rest, ok := strings.CutPrefix(path, strings.TrimSuffix(root, "/"))
	return ok && (rest == "" || rest[0] == '/')
}

// isUnstamped reports whether a write can change the result of a read without changing a zxid in its Stat.
func isUnstamped(write proto.Message) bool {
	switch write.(type) {
	case *pb.SetAclRequest, *pb.AdvanceSequenceRequest:
		return true
	}
	return pathOf(write) == policyPath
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
	if stat == nil {
		// An absent znode or an error cannot be dated.
		return r.isAffected
	}
	return r.isUnverifiable || max(stat.Mzxid, stat.Pzxid) > max(r.safeZxid, s.writtenZxid)
}
