package sim

import (
	"errors"
	"testing"
	"time"
)

// arrivesAfterCrash has c1 write once into an outage from 5 ms to 1 s, which TCP would overcome after 1.6 to 2.05 s.
func arrivesAfterCrash(t *testing.T, outage func(*World), silent bool, at time.Duration) (arrived bool) {
	t.Helper()
	config := Config{Taps: []Tap{func(point Point, _ *Message) { arrived = arrived || point == PointArrive }}}
	clean(t, Run(t, steady(config), func(w *World) {
		w.NewNode(NodeConfig{Name: "server", Service: &echo{}})
		client := w.NewNode(NodeConfig{Name: "c1"})
		p := client.Process()
		p.Go("main", func() {
			conn, err := p.Dial(p.Context(), "tcp", "server:1")
			if err == nil {
				p.Clock().Sleep(10 * time.Millisecond)
				_, err = conn.Write([]byte("lock"))
			}
			if err != nil {
				t.Error(err)
			}
		})
		w.At(5*time.Millisecond, func() { outage(w) })
		w.At(time.Second, w.HealLinks)
		w.At(at, func() { client.Crash(silent) })
		w.At(at+time.Millisecond, func() { client.Restart(false) })
		w.RunUntil(time.Minute, nil)
	}))
	return arrived
}

func TestPowerLossEndsRetransmissions(t *testing.T) {
	const ms = time.Millisecond
	drop := func(w *World) { w.At(999*ms, w.DropPackets(nil, 1, 1)) }
	cut := func(w *World) { w.Link(w.Node("c1"), w.Node("server")).Cut(false) }
	for _, c := range []struct {
		name         string
		outage       func(*World)
		silent, want bool
		at           time.Duration
	}{
		{name: "during a loss", outage: drop, silent: true, at: 500 * ms},
		{name: "after a loss", outage: drop, silent: true, at: 1100 * ms},
		{name: "during a cut", outage: cut, silent: true, at: 500 * ms},
		{name: "after a cut", outage: cut, silent: true, at: 1100 * ms},
		{name: "after the resend", outage: cut, silent: true, at: 2100 * ms, want: true},
		{name: "the kernel outlives its program", outage: drop, at: 500 * ms, want: true},
	} {
		if got := arrivesAfterCrash(t, c.outage, c.silent, c.at); got != c.want {
			t.Errorf("%s: arrived is %v", c.name, got)
		}
	}
}

// On Linux, the dial was refused after 1.01 s.
func TestDroppedRefusalWaitsForTheNextSYN(t *testing.T) {
	var refused time.Duration
	clean(t, Run(t, steady(Config{}), func(w *World) {
		server, client := w.NewNode(NodeConfig{Name: "server", Service: &echo{}}), w.NewNode(NodeConfig{Name: "c1"})
		server.Crash(false)
		w.At(100*time.Millisecond, w.DropPackets(w.Link(server, client), 1, 1))
		p := client.Process()
		p.Go("main", func() {
			_, err := p.Dial(p.Context(), "tcp", "server:1")
			if errors.Is(err, ErrRefused) {
				refused = w.Now()
			}
		})
		w.RunUntil(time.Minute, nil)
	}))
	if refused.Round(100*time.Millisecond) != time.Second {
		t.Errorf("the dial was refused after %v", refused)
	}
}
