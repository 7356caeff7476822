package session

import (
	"slices"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// TickInterval is the interval at which Session.Tick must be called.
const TickInterval = 100 * time.Millisecond

// UploadBytes is the size of the requests in flight from which a ping can be stuck behind them.
const UploadBytes = 8 << 10

// FreshAge is the greatest age of a confirmation from a replica that is in contact with its leader.
const FreshAge = time.Second

const (
	// probeAfter is how long a replica that is waited on may be silent before it is pinged.
	probeAfter = 400 * time.Millisecond
	// activeInterval is the time between the pings of a session that is in use.
	activeInterval = 600 * time.Millisecond
	// pongTimeout is how long a replica may be silent after a ping. Its last response time is added, up to the same again.
	pongTimeout = time.Second
	// leaderTimeout limits the silence while a session starts, and its stay at a read-only replica.
	leaderTimeout = 2 * time.Second
	// pauseLimit is the gap between ticks that shows that this process was paused.
	pauseLimit = 500 * time.Millisecond
	// jitter allows for the different network delays of two pings.
	jitter = 250 * time.Millisecond
)

// monitor decides when to ping and when to leave a replica, and tracks the leader's confirmations.
type monitor struct {
	timeout   time.Duration
	confirmed time.Time
	// mayHoldLocks is true for an explicit session, and for the session of the recipes.
	mayHoldLocks bool
	// latency is how long the last pong or the start of the session took.
	latency time.Duration
	// behind is how long the replica had been failing to keep up, according to its last pong.
	behind time.Duration

	// lastProgress is the time of the last frame, or of a later sign that a frame is on its way.
	connected, lastFrame, lastProgress, lastTick, lastPing time.Time
	// unconfirmedPing is the time of the oldest ping for which the leader's confirmation has not been seen.
	unconfirmedPing time.Time
	// isDoubted is true while this replica does not get the session confirmed. confirmedElsewhere is when another one last
	// did so meanwhile, or zero.
	isDoubted          bool
	confirmedElsewhere time.Time
	// pings holds the times at which the unanswered pings became due. The last one has the ID pingID.
	pings                           []time.Time
	pingID                          int64
	isPingDue, wasPongLate, wasUsed bool
}

func (m *monitor) validUntil() time.Time { return m.confirmed.Add(m.timeout * 2 / 3) }

func (m *monitor) isConfirmed(now time.Time) bool { return now.Before(m.validUntil()) }

// isAging is true from an age of a third of the timeout until the age is below a sixth again. It is false once the session
// may have expired, so that renewals do not add to the reconnects after a long outage.
func (m *monitor) isAging(wasAging bool, now time.Time) bool {
	age := now.Sub(m.confirmed)
	return age < m.timeout && (age >= m.timeout/3 || (wasAging && age >= m.timeout/6))
}

// idleInterval is the time between pings of an idle session. A pong confirms the previous ping, so a confirmation becomes
// two intervals old. That must stay well below two thirds of the timeout, and for a holder below a third.
func (m *monitor) idleInterval() time.Duration {
	if m.mayHoldLocks {
		return m.timeout / 10
	}
	return m.timeout / 6
}

func (m *monitor) pongTimeout() time.Duration { return min(pongTimeout, m.timeout/4) }

// isCongested reports whether pongs are late although bytes arrive.
func (m *monitor) isCongested(now time.Time) bool {
	isLate := m.wasPongLate || (len(m.pings) > 0 && now.Sub(m.pings[0]) >= m.pongTimeout())
	return isLate && now.Sub(m.lastProgress) < m.pongTimeout()
}

func (m *monitor) connect(now time.Time) {
	m.connected, m.lastFrame, m.lastProgress, m.lastTick, m.lastPing, m.unconfirmedPing = now, now, now, now, now, now
	m.pings, m.isPingDue, m.wasPongLate, m.isDoubted, m.behind = nil, false, false, false, 0
}

func (m *monitor) start(started *pb.SessionStarted, now time.Time) {
	m.latency = now.Sub(m.connected)
	// A replica without a leader may not know the session, and must not change how long its locks are valid.
	if !started.ReadOnly || m.timeout == 0 {
		m.timeout = time.Duration(started.TimeoutMs) * time.Millisecond
	}
	if !started.ReadOnly {
		m.confirm(m.connected, 0)
	}
}

// confirm counts the age of a confirmation from when its request was sent, so the age is never underestimated.
func (m *monitor) confirm(sent time.Time, age time.Duration) {
	if at := sent.Add(-age); at.After(m.confirmed) {
		m.confirmed = at
	}
}

func (m *monitor) ping() *pb.Ping {
	m.isPingDue = false
	return &pb.Ping{Id: m.pingID}
}

func (m *monitor) pong(pong *pb.Pong, isReadOnly bool, now time.Time) error {
	index := len(m.pings) - 1 - int(m.pingID-pong.Id)
	if index < 0 || index >= len(m.pings) {
		return nil
	}
	sent := m.pings[index]
	m.latency, m.behind = now.Sub(sent), time.Duration(pong.BehindMs)*time.Millisecond
	m.pings, m.wasPongLate = slices.Delete(m.pings, 0, index+1), now.Sub(sent) >= m.pongTimeout()
	if isReadOnly {
		return nil
	}
	age := time.Duration(pong.ConfirmedMsAgo) * time.Millisecond
	m.confirm(sent, age)
	switch {
	// The ping of a late pong may have reached the replica late too, so an old confirmation is not the replica's fault.
	case m.wasPongLate || sent.Add(jitter-age).After(m.unconfirmedPing):
		m.unconfirmedPing, m.isDoubted = sent, false
	case sent.Sub(m.unconfirmedPing) < min(FreshAge, m.timeout/6):
	case !m.isDoubted:
		m.isDoubted, m.confirmedElsewhere = true, time.Time{}
	// If no replica confirms, a move would only add load. It is still needed in the end, to learn of an expiry.
	case !m.isConfirmed(now) || (!m.confirmedElsewhere.IsZero() && sent.After(m.confirmedElsewhere)):
		return lost("the leader does not confirm the session through this replica")
	}
	return nil
}

func (m *monitor) tick(l *link, hasInFlight, isWaitedOn bool, now time.Time) error {
	// After a pause, the replica's frames may still be unread.
	if now.Sub(m.lastTick) > pauseLimit {
		m.lastProgress = now
	}
	m.lastTick = now
	silence := now.Sub(m.lastProgress)
	// A ping waits behind the requests in flight. This allows one second per MiB.
	upload := time.Duration(l.inFlightBytes) * time.Second >> 20
	// Requests have already waited for as long as the replica was behind.
	remaining := max(m.pongTimeout()-m.behind, m.pongTimeout()/2)
	limit := min(remaining+min(m.latency+upload, pongTimeout), m.timeout/3)
	switch {
	case !l.isStarted:
		if silence >= leaderTimeout {
			return lost("the session did not start in time")
		}
	case l.isReadOnly && !hasInFlight && now.Sub(m.connected) >= leaderTimeout:
		return lost("the replica has no leader")
	case len(m.pings) > 0 && min(silence, now.Sub(m.pings[0])) >= limit:
		return lost("the replica did not respond in time")
	case m.needsPing(l, isWaitedOn, now):
		m.schedulePing(now)
	}
	return nil
}

// schedulePing counts the ping from now, because flow control can keep it from being sent.
func (m *monitor) schedulePing(now time.Time) {
	if !m.isPingDue {
		m.pingID++
		m.pings, m.isPingDue, m.lastPing, m.wasUsed = append(m.pings, now), true, now, false
	}
}

func (m *monitor) needsPing(l *link, isWaitedOn bool, now time.Time) bool {
	if now.Sub(m.lastPing) >= m.idleInterval() {
		return true
	}
	switch {
	case len(m.pings) > 0:
		return false
	case !l.isReadOnly && !m.isConfirmed(now), m.isDoubted && m.confirmedElsewhere.After(m.lastPing):
		return true
	case isWaitedOn && now.Sub(m.lastFrame) >= probeAfter:
		return true
	}
	return (isWaitedOn || m.wasUsed || m.wasPongLate || m.isDoubted) && now.Sub(m.lastPing) >= activeInterval
}
