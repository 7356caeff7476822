package session

import (
	"errors"
	"testing"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// openHolder returns an explicit session that the leader has confirmed at the returned time.
func openHolder(t *testing.T, timeout time.Duration) (*Session, time.Time) {
	s, now := New(&Queue{}, Options{Wake: func() {}}), time.Unix(1, 0)
	s.Connect(Limits{}, now)
	if err := s.start(&pb.SessionStarted{SessionId: 1, TimeoutMs: int32(timeout.Milliseconds())}, now); err != nil {
		t.Fatal(err)
	}
	return s, now
}

func TestDisconnectedHolderRenewsEverywhereWhileItsConfirmationIsOld(t *testing.T) {
	s, start := openHolder(t, 12*time.Second)
	s.Disconnect(errors.New("reset"), start)
	for _, test := range []struct {
		ageMs            int
		isRenewing, want bool
	}{{3999, false, false}, {4000, false, true}, {2000, true, true}, {1999, true, false}, {11999, true, true}, {12000, true, false}} {
		if got := s.NeedsRenewalEverywhere(test.isRenewing, start.Add(time.Duration(test.ageMs)*time.Millisecond)); got != test.want {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}

func TestSessionThatIsGivenUpIsNotRenewed(t *testing.T) {
	for name, giveUp := range map[string]func(*Session, time.Time){
		"ended":   func(s *Session, now time.Time) { s.End(errors.New("closed"), now) },
		"failed":  func(s *Session, now time.Time) { s.Fail(errors.New("rejected"), now) },
		"retired": func(s *Session, _ time.Time) { s.Retire() },
	} {
		s, start := openHolder(t, 12*time.Second)
		if giveUp(s, start); s.NeedsRenewalEverywhere(true, start.Add(5*time.Second)) {
			t.Errorf("a session that has %s is renewed", name)
		}
	}
}

func TestHealthyIdleHolderNeverRenewsEverywhere(t *testing.T) {
	for _, timeout := range []time.Duration{4 * time.Second, 10 * time.Second, 30 * time.Second} {
		s, now := openHolder(t, timeout)
		for confirmed, end := now, now.Add(3*timeout); now.Before(end); now = now.Add(TickInterval) {
			if err := s.Tick(now); err != nil || s.NeedsRenewalEverywhere(false, now) {
				t.Fatalf("timeout %v: error %v at an age of %v", timeout, err, now.Sub(s.monitor.confirmed))
			}
			if s.monitor.isPingDue {
				// A pong confirms the previous ping.
				pong := &pb.Pong{Id: s.monitor.ping().Id, ConfirmedMsAgo: int32(now.Sub(confirmed).Milliseconds())}
				if err := s.monitor.pong(pong, false, now); err != nil {
					t.Fatal(err)
				}
				confirmed = now
			}
		}
	}
}
