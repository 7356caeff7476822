package grove

import "sync"

// heldLocks tracks the locks that the application has acquired and not yet released, including lost ones. Its writes
// depend on all of them, because the client cannot tell which lock protects a write.
type heldLocks struct {
	// mu is taken with client.mu or Lock.mu held.
	mu         sync.Mutex
	held, lost map[*Lock]struct{}
	// losses counts the locks that were ever lost while they were held.
	losses int64
}

// lockCondition records the locks under which a write began.
type lockCondition struct {
	// sessionID is the session of those locks, or 0 if there were none or one was already lost.
	sessionID int64
	isLost    bool
	losses    int64
}

func newHeldLocks() *heldLocks {
	return &heldLocks{held: map[*Lock]struct{}{}, lost: map[*Lock]struct{}{}}
}

func (h *heldLocks) add(l *Lock) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.held[l] = struct{}{}
}

func (h *heldLocks) remove(l *Lock) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.held, l)
	delete(h.lost, l)
}

// markLost must precede the deletion of the lock node, and the replacement of its session.
func (h *heldLocks) markLost(l *Lock) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, ok := h.held[l]; ok {
		h.lost[l] = struct{}{}
		h.losses++
	}
}

// condition returns the condition of a write that begins now. sessionID is the current session of the recipes.
func (h *heldLocks) condition(sessionID int64) lockCondition {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.held) == 0 || len(h.lost) > 0 {
		return lockCondition{isLost: len(h.lost) > 0}
	}
	return lockCondition{sessionID: sessionID, losses: h.losses}
}

// admits reports whether a write may enter the queue. The cluster cannot refuse a write after a loss that the session
// survives, and the deletion of the lock node waits only for the writes that are already in the queue.
func (h *heldLocks) admits(condition lockCondition) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return !condition.isLost && (condition.sessionID == 0 || condition.losses == h.losses)
}
