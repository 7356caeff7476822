package session

import (
	"encoding/binary"
	"math"
)

const cursorVersion = 1

// Position is a decoded cursor: every change up to this ordinal of this zxid has been seen.
type Position struct {
	Zxid    int64
	Ordinal uint32
}

// After returns the position after all changes of a zxid.
func After(zxid int64) Position { return Position{zxid, math.MaxUint32} }

// PositionOf decodes a cursor.
func PositionOf(cursor []byte) (position Position, ok bool) {
	if len(cursor) == 0 || cursor[0] != cursorVersion {
		return position, false
	}
	zxid, n := binary.Uvarint(cursor[1:])
	if n <= 0 {
		return position, false
	}
	ordinal, m := binary.Uvarint(cursor[1+n:])
	return Position{int64(zxid), uint32(ordinal)}, m > 0
}

// Cursor encodes the position.
func (p Position) Cursor() []byte {
	return binary.AppendUvarint(binary.AppendUvarint([]byte{cursorVersion}, uint64(p.Zxid)), uint64(p.Ordinal))
}

// Before reports whether p is earlier than other.
func (p Position) Before(other Position) bool {
	return p.Zxid < other.Zxid || (p.Zxid == other.Zxid && p.Ordinal < other.Ordinal)
}

// Max returns the later position.
func (p Position) Max(other Position) Position {
	if p.Before(other) {
		return other
	}
	return p
}
