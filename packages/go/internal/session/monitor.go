package session

import (
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// TickInterval is the interval at which Session.Tick must be called.
const TickInterval = 100 * time.Millisecond

const (
	// probeAfter is how long a replica that is waited on may be silent before it is pinged.
	probeAfter = 400 * time.Millisecond
	// pongTimeout is how long a replica has to answer a ping, in addition to one second per MiB in flight.
	pongTimeout = time.Second
	// leaderTimeout limits the start of a session, its time without a confirmation, and its stay at a read-only replica.
	leaderTimeout = 2 * time.Second
	// pauseLimit is the gap between ticks that shows that this process was paused.
	pauseLimit = 500 * time.Millisecond
	// jitter allows for the different network delays of two pings.
	jitter       = 250 * time.Millisecond
	maxDoublings = 3
)

// monitor decides when to ping and when to leave a replica, and tracks the leader's confirmations.
type monitor struct {
	timeout   time.Duration
	confirmed time.Time
	// silences counts the connections that timed out since the last answer. Each doubles the limits, for slow networks.
	silences int

	connected, lastFrame, lastTick, lastPing time.Time
	// unconfirmedPing is the time of the oldest ping for which the leader's confirmation has not been seen.
	unconfirmedPing      time.Time
	pingID               int64
	isPingDue, isPinging bool
}

func (m *monitor) isConfirmed(now time.Time) bool { return now.Sub(m.confirmed) < m.timeout*2/3 }

func (m *monitor) connect(now time.Time) {
	m.connected, m.lastFrame, m.lastTick, m.lastPing, m.unconfirmedPing = now, now, now, now, now
	m.isPingDue, m.isPinging = false, false
}

func (m *monitor) start(started *pb.SessionStarted) {
	m.timeout = time.Duration(started.TimeoutMs) * time.Millisecond
	if !started.ReadOnly {
		m.confirmed = m.connected
	}
}

func (m *monitor) ping(now time.Time) *pb.Ping {
	m.pingID++
	m.isPingDue, m.lastPing = false, now
	return &pb.Ping{Id: m.pingID}
}

func (m *monitor) pong(pong *pb.Pong, isReadOnly bool) error {
	if pong.Id != m.pingID {
		return nil
	}
	if m.isPinging = false; isReadOnly {
		return nil
	}
	// The age is counted from when the ping was sent, so it is never underestimated.
	if at := m.lastPing.Add(-time.Duration(pong.ConfirmedMsAgo) * time.Millisecond); at.After(m.confirmed) {
		m.confirmed = at
	}
	if m.confirmed.Add(jitter).After(m.unconfirmedPing) {
		m.unconfirmedPing = m.lastPing
	} else if m.lastPing.Sub(m.unconfirmedPing) > min(leaderTimeout, m.timeout/3) {
		return lost("the leader does not confirm the session through this replica")
	}
	return nil
}

func (m *monitor) tick(l *link, hasInFlight, isWaitedOn bool, now time.Time) error {
	// After a pause, the replica's frames may still be unread.
	if now.Sub(m.lastTick) > pauseLimit {
		m.lastFrame = now
	}
	m.lastTick = now
	silence, doublings := now.Sub(m.lastFrame), min(m.silences, maxDoublings)
	switch {
	case !l.isStarted:
		if silence >= leaderTimeout<<doublings {
			m.silences++
			return lost("the session did not start in time")
		}
	case l.isReadOnly && !hasInFlight && now.Sub(m.connected) >= leaderTimeout:
		return lost("the replica has no leader")
	case m.isPinging:
		limit := min(pongTimeout, m.timeout/4)<<doublings + time.Duration(l.inFlightBytes)*time.Second>>20
		if min(silence, now.Sub(m.lastPing)) >= limit {
			m.silences++
			return lost("the replica did not respond in time")
		}
	// A confirmation can already be one interval old, so an interval of a third of the timeout would leave no margin.
	case now.Sub(m.lastPing) >= m.timeout/6, isWaitedOn && silence >= probeAfter, !l.isReadOnly && !m.isConfirmed(now):
		// The time limit starts now, because flow control can keep the ping from being sent.
		m.isPingDue, m.isPinging, m.lastPing = true, true, now
	case !hasInFlight && now.Sub(m.connected) >= leaderTimeout:
		m.silences = 0
	}
	return nil
}
