package session

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// Options configures a Session.
type Options struct {
	// Timeout is the requested session timeout, or 0 for the server's default.
	Timeout time.Duration
	// Renewable makes the session continue as a new one after it has expired.
	Renewable bool
	// AllowReadOnly lets the session read from a replica without a leader. It requires Renewable.
	AllowReadOnly bool
	// Independent makes the session's requests neither wait for those of other sessions nor delay them. The session is
	// dormant until its first request.
	Independent bool
	// Wake is called if NextFrame may have a frame, or if IsDormant has become false.
	Wake func()
}

// Session carries requests across connections: in order, with each write applied once, and without going back in time.
//
// A connection starts with Connect and ends with Disconnect. An error from Receive or Tick requires a Disconnect.
type Session struct {
	Watches
	// ID and Secret are zero until the session is open.
	ID     int64
	Secret []byte
	// LastError is the reason why the last connection ended or failed. It is nil while the session is connected.
	LastError error
	// HasOtherCalls is true while calls outside the stream rely on its pings to detect a failed replica.
	HasOtherCalls bool

	queue   *Queue
	lane    *lane
	options Options
	logins  logins
	monitor monitor
	link    *link
	// inFlight holds the requests sent on this connection, and resend those that an earlier one left unanswered.
	inFlight, resend []*Request
	// sequence is the number of the last write sent, and acknowledged that of the last write answered.
	sequence, acknowledged int64
	// zxid is the highest zxid that this session has seen.
	zxid int64
	// failures counts the connections since the last one whose replica had a leader.
	failures int
	dormant  bool
	// isRetired is true if the session takes no new requests, and is replaced once the others are answered.
	isRetired bool
	ended     error
}

// link is the state of one connection.
type link struct {
	limits                                            Limits
	isStartSent, isStarted, isReadOnly, isRestoreSent bool
	control                                           []*Request
	lastID, acknowledged                              int64
	inFlightBytes                                     int
	// failure is set by a callback that needs the connection to end.
	failure error
}

// Limits are the limits of one replica. Zero selects the default.
type Limits struct{ FrameBytes, Requests int }

// New returns a session that is not open yet.
func New(queue *Queue, options Options) *Session {
	s := &Session{queue: queue, lane: &queue.lane, options: options}
	if options.Independent {
		s.lane, s.dormant = &lane{}, true
	}
	s.monitor.mayHoldLocks = options.Independent || !options.Renewable
	s.Watches.session = s
	return s
}

// Timeout returns the negotiated session timeout, or 0 before the session is open.
func (s *Session) Timeout() time.Duration { return s.monitor.timeout }

// IsValid reports whether the leader has confirmed the session within two thirds of its timeout.
func (s *Session) IsValid(now time.Time) bool { return s.ended == nil && s.monitor.isConfirmed(now) }

// ValidUntil returns when IsValid becomes false, unless the leader confirms the session again.
func (s *Session) ValidUntil() time.Time { return s.monitor.validUntil() }

// Owns reports whether the ephemeral znodes of the session with an ID are still kept alive.
func (s *Session) Owns(id int64) bool { return id != 0 && id == s.ID && !s.isRetired && s.ended == nil }

// Unsent returns the number of unsent requests that a new request would follow.
func (s *Session) Unsent() int { return len(s.lane.waiting) }

// Retire makes the requests that have not been sent yet use a new session. It requires Options.Renewable.
func (s *Session) Retire() {
	s.isRetired = true
	s.wake()
}

// IsReplaceable reports whether the session is retired and has no unanswered requests. The caller must then disconnect,
// call Expire, and close the old session.
func (s *Session) IsReplaceable() bool { return s.isRetired && s.ID != 0 && !s.isBusy() }

// IsConnected reports whether no connection has failed since the last one whose replica had a leader.
func (s *Session) IsConnected() bool { return s.failures == 0 }

// IsReadOnly reports whether the session is connected to a replica without a leader.
func (s *Session) IsReadOnly() bool { return s.link != nil && s.link.isReadOnly }

// IsDormant reports whether the session needs no connection, because it has had no request yet, or none since it failed.
func (s *Session) IsDormant() bool { return s.dormant }

// IsReady reports whether the session is connected to a replica that has a leader, and has logged in.
func (s *Session) IsReady() bool { return s.link != nil && s.link.isRestoreSent && !s.link.isReadOnly }

// HasWrites reports whether the session has sent a write that can still take effect.
func (s *Session) HasWrites() bool {
	return slices.ContainsFunc(s.inFlight, (*Request).MayHaveApplied) || slices.ContainsFunc(s.resend, (*Request).MayHaveApplied)
}

// Resume ends the dormant state.
func (s *Session) Resume() {
	s.dormant = false
	s.wake()
}

func (s *Session) wake() { s.options.Wake() }

func (s *Session) isBusy() bool { return len(s.inFlight)+len(s.resend) > 0 }

// Connect starts a connection.
func (s *Session) Connect(limits Limits, now time.Time) {
	s.link = &link{limits: Limits{cmp.Or(limits.FrameBytes, 4<<20), cmp.Or(limits.Requests, maxInFlight)}}
	s.monitor.connect(now)
	s.isRestored, s.logins.pending = false, 0
}

// Disconnect ends a connection, or reports that none could be made. Unanswered requests are resent on the next one.
// err is nil if the connection has not failed.
func (s *Session) Disconnect(err error, now time.Time) {
	if s.link = nil; err != nil {
		s.LastError = err
		s.failures++
	}
	s.resend = slices.DeleteFunc(append(s.inFlight, s.resend...), func(r *Request) bool { return r.isControl || r.isWithdrawn() })
	s.inFlight = nil
	s.markResentReads()
	s.lane.advance(now)
}

// Fail completes all requests and watches of the session with an error, and makes it dormant.
func (s *Session) Fail(err error, now time.Time) {
	s.Watches.endAll(err)
	for _, r := range slices.Concat(s.inFlight, s.resend, s.lane.waiting) {
		if r.Session == s && !r.isControl {
			r.Finish(nil, err)
		}
	}
	s.resend = slices.DeleteFunc(s.resend, (*Request).isWithdrawn)
	s.dormant = true
	s.lane.advance(now)
}

// End is like Fail, and also fails all later requests. Other sessions wait for the writes in flight until Expire.
func (s *Session) End(err error, now time.Time) {
	if s.ended == nil {
		s.ended = err
	}
	s.Fail(s.ended, now)
}

// Expire records that the cluster has ended the session, so none of its writes can take effect any more. It requires that
// there is no connection.
func (s *Session) Expire(err error, now time.Time) {
	s.resend = slices.DeleteFunc(s.resend, func(r *Request) bool {
		if r.MayHaveApplied() {
			r.Finish(nil, err)
		} else if r.nextWrite != 0 {
			// The position of the later write was known only to the session.
			r.Finish(nil, ErrOvertaken)
		}
		return r.isFinished
	})
	if s.options.Renewable {
		s.ID, s.Secret, s.sequence, s.acknowledged = 0, nil, 0, 0
		s.logins.reset()
	} else {
		s.End(err, now)
	}
	// The next read must see the writes that did take effect.
	s.queue.RequireSync()
	s.lane.advance(now)
}

// Tick gives up overdue requests, and checks the connection. It must be called about every TickInterval.
func (s *Session) Tick(now time.Time) error {
	for _, r := range slices.Concat(s.inFlight, s.resend, s.lane.waiting) {
		r.expire(now)
	}
	s.resend = slices.DeleteFunc(s.resend, (*Request).isWithdrawn)
	s.lane.waiting = slices.DeleteFunc(s.lane.waiting, (*Request).isWithdrawn)
	s.lane.advance(now)
	if s.link == nil {
		return nil
	}
	isWaitedOn := s.HasOtherCalls || s.isBusy() || len(s.lane.waiting) > 0 || len(s.subscriptions) > 0
	err := s.monitor.tick(s.link, len(s.inFlight) > 0, isWaitedOn, now)
	if s.monitor.isPingDue {
		s.wake()
	}
	if err == nil && s.monitor.isCongested(now) {
		s.queue.noteCongestion(now)
	}
	return err
}

// Progress records a sign that the replica's next frame is on its way, such as a part of it.
func (s *Session) Progress(now time.Time) { s.monitor.lastProgress = now }

// IsStarted reports whether the replica has opened or attached the session on this connection.
func (s *Session) IsStarted() bool { return s.link != nil && s.link.isStarted }

// IsUploading reports whether the requests in flight are large enough to delay a ping.
func (s *Session) IsUploading() bool { return s.link != nil && s.link.inFlightBytes >= UploadBytes }

// NeedsKeepAlive reports whether the session must be renewed by other means, because its connection does not achieve that.
func (s *Session) NeedsKeepAlive(now time.Time) bool {
	if s.link == nil || s.ID == 0 || s.ended != nil {
		return false
	}
	return s.monitor.isDoubted || s.monitor.isCongested(now) || (!s.link.isStarted && now.Sub(s.monitor.connected) >= pongTimeout)
}

// NeedsRenewalEverywhere reports whether a holder must call KeepAlive at every endpoint, whatever the state of its
// connection. isRenewing is true if it already does.
func (s *Session) NeedsRenewalEverywhere(isRenewing bool, now time.Time) bool {
	return s.Owns(s.ID) && !s.dormant && s.monitor.isAging(isRenewing, now)
}

// Confirm records the response to a KeepAlive call for the session with that ID.
func (s *Session) Confirm(id int64, sent time.Time, age time.Duration, now time.Time) {
	if id != s.ID {
		return
	}
	if s.monitor.confirm(sent, age); age <= FreshAge {
		s.monitor.confirmedElsewhere = now
	}
}

// Receive handles a frame.
func (s *Session) Receive(frame *pb.SessionResponse, now time.Time) (err error) {
	s.monitor.lastFrame, s.monitor.lastProgress = now, now
	var eventZxid int64
	for _, item := range frame.Items {
		switch item := item.Item.(type) {
		case *pb.Item_Started:
			err = s.start(item.Started, now)
		case *pb.Item_Answer:
			err = s.answer(item.Answer)
		case *pb.Item_Event:
			eventZxid = item.Event.Zxid
			s.observe(eventZxid)
			s.Watches.dispatch(item.Event)
		case *pb.Item_Pong:
			s.observe(item.Pong.Zxid)
			s.Watches.advance(item.Pong.Zxid)
			err = s.monitor.pong(item.Pong, s.link.isReadOnly, now)
		case *pb.Item_Bookmark:
			if item.Bookmark.AccessChanged {
				s.Watches.accessChanged(s.Watches.position)
			}
			s.Watches.advance(item.Bookmark.Zxid)
		case *pb.Item_Ended:
			if err = (&Failure{item.Ended.Code, item.Ended.Message}); item.Ended.Cause == "SESSION_CLOSING" {
				err = ErrClosing
			}
		}
		if err != nil {
			return err
		}
	}
	if eventZxid != 0 && s.isRestored {
		// A frame that may lack further events of its last zxid ends with an earlier bookmark. A pong shows if none follow.
		if bookmark := frame.Items[len(frame.Items)-1].GetBookmark(); bookmark == nil || bookmark.Zxid >= eventZxid {
			s.Watches.complete(eventZxid)
		} else if len(s.incomplete) > 0 {
			s.monitor.schedulePing(now)
		}
	}
	if len(s.link.control)+len(s.resend)+len(s.lane.waiting) > 0 || s.monitor.isPingDue {
		s.wake()
	}
	return nil
}

func (s *Session) observe(zxid int64) {
	s.zxid = max(s.zxid, zxid)
	s.queue.Observe(zxid)
}

func (s *Session) start(started *pb.SessionStarted, now time.Time) error {
	if started.ReadOnly && started.Zxid < s.queue.Zxid {
		return lost("the replica has no leader, and is behind the state that the client has seen")
	}
	s.link.isStarted, s.link.isReadOnly = true, started.ReadOnly
	s.link.limits.FrameBytes = cmp.Or(int(started.MaxFrameBytes), s.link.limits.FrameBytes)
	s.observe(started.Zxid)
	s.monitor.start(started, now)
	if !started.ReadOnly {
		s.failures, s.LastError = 0, nil
		if s.ID == 0 {
			s.ID, s.Secret = started.SessionId, started.SessionSecret
		}
	}
	for _, credential := range s.logins.missing {
		s.logIn(credential)
	}
	s.restoreIfLoggedIn()
	return nil
}

func (s *Session) answer(answer *pb.Answer) error {
	if len(s.inFlight) == 0 || s.inFlight[0].id != answer.Id {
		return lost("the replica answered request %d out of order", answer.Id)
	}
	switch answer.Code {
	case pb.ErrorCode_ERROR_CODE_GAP, pb.ErrorCode_ERROR_CODE_SESSIONMOVED, pb.ErrorCode_ERROR_CODE_CONNECTIONLOSS:
		return lost("the replica did not execute a request: %v", answer.Code)
	case pb.ErrorCode_ERROR_CODE_SESSIONEXPIRED:
		return &Failure{answer.Code, answer.Message}
	}
	r := shift(&s.inFlight)
	s.link.inFlightBytes -= len(r.Operation)
	s.monitor.wasUsed = true
	s.acknowledged = max(s.acknowledged, r.sequence)
	s.observe(answer.Zxid)
	s.Watches.advance(answer.Zxid)
	if answer.Code != pb.ErrorCode_ERROR_CODE_THROTTLEDOP && answer.Code != pb.ErrorCode_ERROR_CODE_BADARGUMENTS {
		s.queue.syncsDone = max(s.queue.syncsDone, r.syncs)
	}
	if answer.Code == pb.ErrorCode_ERROR_CODE_READOVERTAKEN {
		r.Finish(nil, ErrOvertaken)
	} else {
		r.Finish(answer, nil)
	}
	return s.link.failure
}

func lost(format string, args ...any) error {
	return &Failure{pb.ErrorCode_ERROR_CODE_CONNECTIONLOSS, fmt.Sprintf(format, args...)}
}
