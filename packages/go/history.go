package grove

import (
	"cmp"
	"context"
	"math"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

const defaultChangesLimit = 100

// History answers queries about the past, and undoes changes.
//
// A call sees every write that completed before it. It fails with [ErrCompacted] if no replica retains the moment, and
// with [ErrUnimplemented] if the history is disabled.
//
// Restore and Purge fail with [ErrOutcomeUnknown] if they are interrupted after they were sent. The error also matches
// the reason, such as the context's error. Both calls can be repeated.
type History struct{ client *Client }

// History returns the client's access to the history.
func (c *Client) History() History { return History{c} }

// Info returns what the first available replica retains.
func (h History) Info(ctx context.Context) (info HistoryInfo, err error) {
	err = h.invoke(ctx, "", func(ctx context.Context, service pb.HistoryServiceClient, call *pb.CallOptions) error {
		r, err := service.GetHistoryInfo(ctx, &pb.GetHistoryInfoRequest{Call: call})
		info = HistoryInfo{Replica: int(r.GetReplica()), Bytes: r.GetBytes(), InactiveReason: r.GetInactiveReason()}
		for _, period := range r.GetRanges() {
			info.Ranges = append(info.Ranges, decodeRange(period))
		}
		return err
	})
	return info, err
}

// ChangesOptions select the changes that [History.Changes] returns.
type ChangesOptions struct {
	// Recursive includes the changes to descendants.
	Recursive bool
	// Since and Until limit the list to the changes after and up to a moment. The zero value sets no limit.
	Since, Until Moment
	// Limit is the maximum number of changes, or -1 for all. Default: 100.
	Limit int
	// Before is the Cursor of a change. Only older changes are listed.
	Before []byte
	// Writer limits the list to a session ID in decimal, or to an identity such as "digest:ann".
	Writer string
}

// Changes returns the newest changes to a znode, which need not exist.
//
// If no replica's history reaches back to Since, it fails with [ErrCompacted], and the message has the time and zxid at
// which the history begins. Omit Since to list the retained changes.
func (h History) Changes(ctx context.Context, path string, o ChangesOptions) (ChangePage, error) {
	if o.Limit < -1 {
		return ChangePage{}, newError(ErrBadArguments, path, "Limit is %d; use a positive number, or -1 for all changes", o.Limit)
	}
	var page ChangePage
	err := h.invoke(ctx, path, func(ctx context.Context, service pb.HistoryServiceClient, call *pb.CallOptions) error {
		page = ChangePage{}
		rpc, err := service.ListChanges(ctx, &pb.ListChangesRequest{
			Path: h.client.root.absolute(path), Recursive: o.Recursive, Since: o.Since.moment, Until: o.Until.moment, BeforeCursor: o.Before, Call: call,
			Limit: int32(min(max(cmp.Or(o.Limit, defaultChangesLimit), 0), math.MaxInt32)), Writer: o.Writer,
		})
		if err != nil {
			return err
		}
		return receiveAll(h.client.root, rpc, func(r *pb.ListChangesResponse) error {
			if first := r.Range.GetFirst(); o.Since.isBefore(first) {
				return newError(ErrCompacted, path, "the history begins at %s (zxid %d); omit Since to list the retained changes",
					time.UnixMilli(first.TimeMs).UTC().Format("2006-01-02T15:04:05.000Z"), first.Zxid)
			}
			page.Range, page.HasMore = decodeRange(r.Range), r.HasMore
			for _, change := range r.Changes {
				page.Changes = append(page.Changes, decodeChange(change))
			}
			return nil
		})
	})
	if err != nil {
		return ChangePage{}, err
	}
	return page, nil
}

// isBefore reports whether a history that begins at first lacks changes after the moment.
func (m Moment) isBefore(first *pb.HistoryPoint) bool {
	switch at := m.moment.GetMoment().(type) {
	case *pb.Moment_Zxid:
		return at.Zxid < first.GetZxid()
	case *pb.Moment_TimeMs:
		return first.GetZxid() > 0 && at.TimeMs < first.TimeMs
	}
	return false
}

// Get returns a znode as it was at a moment. It fails with [ErrNoNode] if the znode did not exist then.
func (h History) Get(ctx context.Context, path string, at Moment) (PastNode, error) {
	nodes, err := h.read(ctx, path, at, 0)
	if err != nil {
		return PastNode{}, err
	}
	return nodes[0], nil
}

// Children returns the children that a znode had at a moment, in creation order.
func (h History) Children(ctx context.Context, path string, at Moment) ([]PastNode, error) {
	nodes, err := h.read(ctx, path, at, 1)
	if err != nil {
		return nil, err
	}
	return nodes[1:], nil
}

// Subtree returns a znode and its descendants as they were at a moment. A parent precedes its children.
func (h History) Subtree(ctx context.Context, path string, at Moment) ([]PastNode, error) {
	return h.read(ctx, path, at, -1)
}

// read returns at least one znode, or an error.
func (h History) read(ctx context.Context, path string, at Moment, depth int32) (nodes []PastNode, err error) {
	err = h.invoke(ctx, path, func(ctx context.Context, service pb.HistoryServiceClient, call *pb.CallOptions) error {
		nodes = nil
		rpc, err := service.ReadAt(ctx, &pb.ReadAtRequest{Path: h.client.root.absolute(path), At: at.moment, Depth: depth, Call: call})
		if err != nil {
			return err
		}
		return receiveAll(h.client.root, rpc, func(r *pb.ReadAtResponse) error {
			for _, node := range r.Znodes {
				nodes = append(nodes, *decodePastNode(node))
			}
			return nil
		})
	})
	if err == nil && len(nodes) == 0 {
		err = h.client.root.explain(newError(ErrNoNode, path, ""))
	}
	if err != nil {
		return nil, err
	}
	return nodes, nil
}

// Diff returns the znodes of a subtree that differ between two moments. Pass the zero Moment as to for the current state.
func (h History) Diff(ctx context.Context, path string, from, to Moment) (differences []Difference, err error) {
	err = h.invoke(ctx, path, func(ctx context.Context, service pb.HistoryServiceClient, call *pb.CallOptions) error {
		differences = nil
		rpc, err := service.Diff(ctx, &pb.DiffRequest{Path: h.client.root.absolute(path), Recursive: true, From: from.moment, To: to.moment, Call: call})
		if err != nil {
			return err
		}
		return receiveAll(h.client.root, rpc, func(r *pb.DiffResponse) error {
			for _, d := range r.Differences {
				differences = append(differences, Difference{d.Path, decodePastNode(d.Before), decodePastNode(d.After), d.DataDiffers, d.AclDiffers})
			}
			return nil
		})
	})
	if err != nil {
		return nil, err
	}
	return differences, nil
}

// RestoreOptions control [History.Restore].
type RestoreOptions struct {
	// DryRun only reports what would be done.
	DryRun bool
	// Overwrite also restores the data and ACL of znodes that have changed.
	Overwrite bool
	// DeleteNewer also deletes znodes that were created since the moment.
	DeleteNewer bool
	// PreviewedZxid is the Range.Last.Zxid of a dry run. Znodes that have changed since then are kept.
	PreviewedZxid int64
	// AllowPartial returns no error if znodes stay unrestored or may be hidden. Then check [RestoreResult.Unrestored].
	AllowPartial bool
}

// Restore recreates the znodes of a subtree that were deleted since a moment, with their ACLs and sequence counters.
//
// It fails with [ErrIncomplete] if a znode has changed since the moment or cannot be written, after restoring the others,
// or before any write if the access policy can hide a part of the subtree. A restore is not atomic. After
// an error, the result has the steps that were reported, and repeating the call continues the work. It fails with
// [ErrNoNode] if the path exists neither at the moment nor now.
func (h History) Restore(ctx context.Context, path string, at Moment, o RestoreOptions) (result RestoreResult, err error) {
	// The responses have no zxid, so the next read must be linearizable in order to see the writes.
	defer h.client.requireSync()
	var condition lockCondition
	h.client.locked(func() { condition = h.client.held.condition(h.client.recipes.core.ID) })
	if condition.isLost && !o.DryRun {
		return result, newError(ErrLockExpired, path, "this client has lost a lock; stop the work, and call Unlock")
	}
	var indexes map[string]int
	send := func(ctx context.Context, service pb.HistoryServiceClient, call *pb.CallOptions) error {
		if o.DryRun {
			result, indexes = RestoreResult{}, nil
		} else if indexes != nil {
			// This attempt must not overwrite what has changed since the first one started.
			at, o.PreviewedZxid = AtZxid(result.Range.First.Zxid), cmp.Or(o.PreviewedZxid, result.Range.Last.Zxid)
		}
		call.LockSessionId = condition.sessionID
		rpc, err := service.Restore(ctx, &pb.RestoreRequest{
			Path: h.client.root.absolute(path), At: at.moment, DryRun: o.DryRun, Overwrite: o.Overwrite, DeleteNewer: o.DeleteNewer,
			PreviewedZxid: o.PreviewedZxid, AllowPartial: o.AllowPartial, Call: call,
		})
		if err != nil {
			return err
		}
		return receiveAll(h.client.root, rpc, func(r *pb.RestoreResponse) error {
			if indexes == nil {
				result.Range, indexes = decodeRange(r.Range), map[string]int{}
			}
			for _, s := range r.Steps {
				if _, ok := indexes[s.Path]; !ok {
					indexes[s.Path], result.Steps = len(result.Steps), append(result.Steps, RestoreStep{})
				}
				result.Steps[indexes[s.Path]] = RestoreStep{s.Path, RestoreAction(s.Action), s.Reason}
			}
			return nil
		})
	}
	if o.DryRun {
		err = h.invoke(ctx, path, send)
	} else {
		err = h.write(ctx, path, func() bool { return indexes != nil }, send)
	}
	return result, err
}

// Purge irreversibly deletes the history on every replica, and returns the zxid of the purge. It fails with
// [ErrBadArguments] if the client has a chroot.
func (h History) Purge(ctx context.Context) (zxid int64, err error) {
	if h.client.root != "" {
		return 0, newError(ErrBadArguments, "", "a purge deletes the history of the whole tree; use a client without a chroot")
	}
	err = h.write(ctx, "", func() bool { return false }, func(ctx context.Context, service pb.HistoryServiceClient, call *pb.CallOptions) error {
		r, err := service.PurgeHistory(ctx, &pb.PurgeHistoryRequest{Call: call})
		zxid = r.GetZxid()
		return err
	})
	return zxid, err
}
