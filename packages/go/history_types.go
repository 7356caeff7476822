package grove

import (
	"strings"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// Moment selects a state of the tree. The zero value is the current state.
type Moment struct{ moment *pb.Moment }

// AtZxid selects the state after the write with a zxid.
func AtZxid(zxid int64) Moment { return Moment{&pb.Moment{Moment: &pb.Moment_Zxid{Zxid: zxid}}} }

// AtTime selects the state after the last write at or before a time.
func AtTime(t time.Time) Moment {
	return Moment{&pb.Moment{Moment: &pb.Moment_TimeMs{TimeMs: t.UnixMilli()}}}
}

// HistoryPoint is a state of the tree.
type HistoryPoint struct {
	// Zxid is the zxid of the state.
	Zxid int64
	// Time is the time of the last write in the state.
	Time time.Time
}

// HistoryRange is a period.
type HistoryRange struct {
	// First and Last are the oldest and the newest state of the period.
	First, Last HistoryPoint
}

// HistoryInfo is what one replica retains.
type HistoryInfo struct {
	// Replica is the replica ID.
	Replica int
	// Ranges are the retained periods, oldest first.
	Ranges []HistoryRange
	// Bytes is the disk space that the history uses.
	Bytes int64
	// InactiveReason explains why the replica is not recording history. It is empty while the replica is recording.
	InactiveReason string
}

// PastNode is a znode as it was at some moment.
type PastNode struct {
	Node
	// ACL is the znode's ACL, without credential hashes.
	ACL []ACL
}

// ChangeType is the kind of a change to a znode.
type ChangeType int32

// The kinds of changes.
const (
	ChangeCreated          = ChangeType(pb.ChangeType_CHANGE_TYPE_CREATED)
	ChangeDeleted          = ChangeType(pb.ChangeType_CHANGE_TYPE_DELETED)
	ChangeData             = ChangeType(pb.ChangeType_CHANGE_TYPE_DATA_CHANGED)
	ChangeACL              = ChangeType(pb.ChangeType_CHANGE_TYPE_ACL_CHANGED)
	ChangeSequenceAdvanced = ChangeType(pb.ChangeType_CHANGE_TYPE_SEQUENCE_ADVANCED)
)

// String returns a name such as "data changed".
func (t ChangeType) String() string { return enumText(pb.ChangeType(t).String(), "CHANGE_TYPE_") }

// ChangeCause is what made a change.
type ChangeCause int32

// The causes of changes. CauseCluster covers expired TTL znodes, empty containers and membership changes.
const (
	CauseWrite          = ChangeCause(pb.ChangeCause_CHANGE_CAUSE_WRITE)
	CauseSessionClosed  = ChangeCause(pb.ChangeCause_CHANGE_CAUSE_SESSION_CLOSED)
	CauseSessionExpired = ChangeCause(pb.ChangeCause_CHANGE_CAUSE_SESSION_EXPIRED)
	CauseCluster        = ChangeCause(pb.ChangeCause_CHANGE_CAUSE_CLUSTER)
)

// String returns a name such as "session expired".
func (c ChangeCause) String() string { return enumText(pb.ChangeCause(c).String(), "CHANGE_CAUSE_") }

// PastChange is one change to one znode. The changes of one write share its zxid.
type PastChange struct {
	HistoryPoint
	// Type is the kind of change.
	Type ChangeType
	// Path is the znode that changed.
	Path string
	// Cause is what made the change.
	Cause ChangeCause
	// SessionID is the session that made the change, or 0.
	SessionID int64
	// Identities are the writer's identities, if they are known and the client had ADMIN permission on the znode.
	Identities []Identity
	// Before is nil for a creation, and After is nil for a deletion.
	Before, After *PastNode
	// Cursor is the position of the change. Pass it as [ChangesOptions.Before] to list the older changes.
	Cursor []byte
}

// ChangePage is the result of [History.Changes].
type ChangePage struct {
	// Changes are the changes, newest first.
	Changes []PastChange
	// Range is the period that was searched.
	Range HistoryRange
	// HasMore is true if the limit ended the page and there are older changes.
	HasMore bool
}

// Difference is a znode that was created, deleted or recreated between two moments, or whose data or ACL differs.
type Difference struct {
	// Path is the znode's path.
	Path string
	// Before and After are the znode at the two moments, or nil if it did not exist.
	Before, After *PastNode
	// DataDiffers and ACLDiffers are set only if the znode exists at both moments.
	DataDiffers, ACLDiffers bool
}

// RestoreAction is what a restore does, or would do, with one znode.
type RestoreAction int32

// The actions of a restore. RestoreKeepChanged and RestoreKeepNewer report znodes that the options exclude.
const (
	RestoreCreate        = RestoreAction(pb.RestoreAction_RESTORE_ACTION_CREATE)
	RestoreOverwrite     = RestoreAction(pb.RestoreAction_RESTORE_ACTION_OVERWRITE)
	RestoreDelete        = RestoreAction(pb.RestoreAction_RESTORE_ACTION_DELETE)
	RestoreKeepChanged   = RestoreAction(pb.RestoreAction_RESTORE_ACTION_KEEP_CHANGED)
	RestoreKeepNewer     = RestoreAction(pb.RestoreAction_RESTORE_ACTION_KEEP_NEWER)
	RestoreSkipEphemeral = RestoreAction(pb.RestoreAction_RESTORE_ACTION_SKIP_EPHEMERAL)
	RestoreConflict      = RestoreAction(pb.RestoreAction_RESTORE_ACTION_CONFLICT)
	RestoreFailed        = RestoreAction(pb.RestoreAction_RESTORE_ACTION_FAILED)
)

// String returns a name such as "keep changed".
func (a RestoreAction) String() string {
	return enumText(pb.RestoreAction(a).String(), "RESTORE_ACTION_")
}

// RestoreStep is one znode of a restore.
type RestoreStep struct {
	// Path is the znode's path.
	Path string
	// Action is what was done, or would be done in a dry run.
	Action RestoreAction
	// Reason explains a conflict or failure, or what differs in a changed znode.
	Reason string
}

// RestoreResult is the result of [History.Restore].
type RestoreResult struct {
	// Steps has one element for each znode that differed.
	Steps []RestoreStep
	// Range has the restored state as First, and the state with which it was compared as Last.
	Range HistoryRange
}

// Unrestored returns the znodes that still differ from the moment because they changed since, or could not be written.
func (r RestoreResult) Unrestored() (steps []RestoreStep) {
	for _, step := range r.Steps {
		if step.Action == RestoreKeepChanged || step.Action == RestoreConflict || step.Action == RestoreFailed {
			steps = append(steps, step)
		}
	}
	return steps
}

func enumText(name, prefix string) string {
	return strings.ReplaceAll(strings.ToLower(strings.TrimPrefix(name, prefix)), "_", " ")
}

func decodeRange(r *pb.HistoryRange) HistoryRange {
	point := func(p *pb.HistoryPoint) HistoryPoint { return HistoryPoint{p.GetZxid(), time.UnixMilli(p.GetTimeMs())} }
	return HistoryRange{point(r.GetFirst()), point(r.GetLast())}
}

func decodePastNode(n *pb.PastZnode) *PastNode {
	if n == nil {
		return nil
	}
	return &PastNode{decodeNode(n.Path, n.Data, n.Stat), decodeACL(n.Acl)}
}

func decodeChange(c *pb.Change) PastChange {
	return PastChange{
		HistoryPoint: HistoryPoint{c.Zxid, time.UnixMilli(c.TimeMs)},
		Type:         ChangeType(c.Type), Path: c.Path, Cause: ChangeCause(c.Cause),
		SessionID: c.SessionId, Identities: decodeIdentities(c.Identities),
		Before: decodePastNode(c.Before), After: decodePastNode(c.After), Cursor: c.Cursor,
	}
}
