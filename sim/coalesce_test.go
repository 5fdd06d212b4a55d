package sim

import (
	"testing"
	"time"
)

// coalescedPolls has a waiter poll over the wire for an hour, and counts its attempts.
func coalescedPolls(t *testing.T, skipIdleRounds bool) (attempts int) {
	t.Helper()
	sent := func(point Point, m *Message) {
		if point != PointSend {
			return
		}
		m.From().Attempted()
		attempts++
	}
	config := Config{CoalesceReads: true, SkipIdleRounds: skipIdleRounds, Taps: []Tap{sent}}
	result := Run(t, steady(config), func(w *World) {
		w.NewNode(NodeConfig{Name: "server", Service: &echo{}})
		waiter := w.NewNode(NodeConfig{Name: "c1"})
		w.SetOversleep(&Oversleep{
			After: 2, Step: 10 * time.Minute, MayBeLate: func(*Node, any) bool { return true },
			Expiry: func(time.Duration) (time.Duration, bool) { return 0, false },
		})
		waiter.SetWaiting(1)
		p := waiter.Process()
		p.Go("waiter", func() {
			c, err := p.Dial(p.Context(), "tcp", "server:1")
			for err == nil && p.Context().Err() == nil {
				_, _ = c.Write([]byte("try")) // the read reports a failure
				_, err = c.Read(make([]byte, 16))
				p.LibraryClock().Sleep(time.Second)
			}
		})
		w.RunUntil(time.Hour, nil)
	})
	clean(t, result)
	return attempts
}

func TestCoalescedReadsLetAWaiterOversleep(t *testing.T) {
	all, made := coalescedPolls(t, false), coalescedPolls(t, true)
	if all < 3000 || made > 100 {
		t.Errorf("%d attempts of %d", made, all)
	}
}
