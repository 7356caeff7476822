package grove

import (
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// Node is a znode.
type Node struct {
	// Path is the absolute path.
	Path string
	// Data is the znode's data. ZooKeeper's null data is read as empty.
	Data []byte
	// Stat is the znode's metadata.
	Stat Stat
	// Unreadable is true for a listed znode that the caller may not read. Only Path is set.
	Unreadable bool
}

// Kind determines the lifetime of a znode.
type Kind int32

// The kinds of znodes. See [Ephemeral], [Container] and [TTL].
const (
	KindPersistent = Kind(pb.NodeKind_NODE_KIND_PERSISTENT)
	KindEphemeral  = Kind(pb.NodeKind_NODE_KIND_EPHEMERAL)
	KindContainer  = Kind(pb.NodeKind_NODE_KIND_CONTAINER)
	KindTTL        = Kind(pb.NodeKind_NODE_KIND_TTL)
)

// String returns "persistent", "ephemeral", "container" or "ttl".
func (k Kind) String() string {
	switch k {
	case KindEphemeral:
		return "ephemeral"
	case KindContainer:
		return "container"
	case KindTTL:
		return "ttl"
	}
	return "persistent"
}

// Stat is the metadata of a znode.
type Stat struct {
	// Czxid, Mzxid and Pzxid are the zxids of the creation, the last data change, and the last change to the children.
	Czxid, Mzxid, Pzxid int64
	// Created and Modified are the times of the creation and the last data change, by the leader's clock.
	Created, Modified time.Time
	// Version, Cversion and Aversion count the changes to the data, the children and the ACL.
	Version, Cversion, Aversion int32
	// Kind is the kind of znode.
	Kind Kind
	// OwnerSessionID is the session that owns an ephemeral znode, or 0.
	OwnerSessionID int64
	// TTL is the time to live of a TTL znode, or 0.
	TTL time.Duration
	// DataLength is the size of the data in bytes.
	DataLength int
	// NumChildren is the number of children.
	NumChildren int
}

func decodeStat(s *pb.Stat) Stat {
	if s == nil {
		return Stat{}
	}
	return Stat{
		Czxid: s.Czxid, Mzxid: s.Mzxid, Pzxid: s.Pzxid,
		Created: time.UnixMilli(s.CtimeMs), Modified: time.UnixMilli(s.MtimeMs),
		Version: s.Version, Cversion: s.Cversion, Aversion: s.Aversion,
		Kind: max(Kind(s.Kind), KindPersistent), OwnerSessionID: s.OwnerSessionId, TTL: fromMillis(s.TtlMs),
		DataLength: int(s.DataLength), NumChildren: int(s.NumChildren),
	}
}

// decodeNode returns a znode whose data is not nil, or an unreadable znode if stat is nil.
func decodeNode(path string, data []byte, stat *pb.Stat) Node {
	if stat == nil {
		return Node{Path: path, Unreadable: true}
	}
	if data == nil {
		data = []byte{}
	}
	return Node{Path: path, Data: data, Stat: decodeStat(stat)}
}
