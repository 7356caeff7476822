package session

import (
	"testing"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

func TestLagInTheLastPongShortensTheSilenceLimit(t *testing.T) {
	for _, test := range []struct {
		behindMs []int32
		limit    time.Duration
	}{
		{[]int32{0}, time.Second},
		{[]int32{300}, 700 * time.Millisecond},
		{[]int32{1400}, 500 * time.Millisecond},
		{[]int32{1400, 0}, time.Second},
	} {
		var m monitor
		now := time.Unix(1, 0)
		m.connect(now)
		m.start(&pb.SessionStarted{TimeoutMs: 10_000}, now)
		tick := func() error {
			now = now.Add(TickInterval)
			return m.tick(&link{isStarted: true}, true, true, now)
		}
		nextPing := func() *pb.Ping {
			for !m.isPingDue {
				if err := tick(); err != nil {
					t.Fatal(err)
				}
			}
			return m.ping()
		}
		for _, behindMs := range test.behindMs {
			id := nextPing().Id
			if err := m.pong(&pb.Pong{Id: id, BehindMs: behindMs}, false, now); err != nil {
				t.Fatal(err)
			}
			m.lastFrame, m.lastProgress = now, now
		}
		nextPing()
		sent := now
		for tick() == nil && now.Sub(sent) < time.Minute {
		}
		if got := now.Sub(sent); got != test.limit {
			t.Errorf("after pongs with behind_ms %v, the limit is %v, want %v", test.behindMs, got, test.limit)
		}
	}
}
