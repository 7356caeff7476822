package grove

import pb "grovekeeper.example/grove/grovev1"

// Cursor is a position in the history of changes. It is valid on every replica, and can be stored.
type Cursor []byte

// EventType is a type of change.
type EventType int32

// The types of changes. Only a watch that is not recursive reports EventChildrenChanged.
const (
	EventCreated         = EventType(pb.EventType_EVENT_TYPE_NODE_CREATED)
	EventDeleted         = EventType(pb.EventType_EVENT_TYPE_NODE_DELETED)
	EventDataChanged     = EventType(pb.EventType_EVENT_TYPE_NODE_DATA_CHANGED)
	EventChildrenChanged = EventType(pb.EventType_EVENT_TYPE_NODE_CHILDREN_CHANGED)
)

// String returns "created", "deleted", "changed" or "children".
func (t EventType) String() string {
	switch t {
	case EventCreated:
		return "created"
	case EventDeleted:
		return "deleted"
	case EventDataChanged:
		return "changed"
	case EventChildrenChanged:
		return "children"
	}
	return "unknown"
}

// Event is a change to a znode.
type Event struct {
	// Type is the type of change.
	Type EventType
	// Path is the znode that changed.
	Path string
	// Zxid is the zxid of the change.
	Zxid int64
	// Cursor is the position after this event.
	Cursor Cursor
	// Data and Stat are the znode's state after a creation or data change. They require [WithData].
	Data []byte
	Stat Stat
	// PreviousData is the data before a data change or deletion. It requires [WithPreviousData].
	PreviousData []byte
	// DataAbsent and PreviousDataAbsent are true if the requested value is missing, because the server no longer retains
	// it or the caller may not read it. An empty value then does not mean that the znode was empty.
	DataAbsent, PreviousDataAbsent bool
}
