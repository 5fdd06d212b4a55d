package sim

import (
	"testing"
	"time"
)

// pausedExchange has a client send at 10 ms, and pauses it from a time until 5 s. It reports whether the client has the
// reply before its timeout of 2 s. A proxy also has an earlier timer.
func pausedExchange(t *testing.T, pauseAt time.Duration, coalesce, proxy, timersFirst bool) (answered bool) {
	clean(t, Run(t, steady(Config{CoalesceReads: coalesce}), func(w *World) {
		w.NewNode(NodeConfig{Name: "server", Service: &echo{}})
		n := w.NewNode(NodeConfig{Name: "c1"})
		p := Proxy{n.Process()}
		if proxy {
			p.SetNextTimer(func(_, before time.Duration) time.Duration { return before })
		}
		if timersFirst {
			p.SetTimersFirst()
		}
		p.Go("main", func() {
			c, _ := p.Dial(p.Context(), "tcp", "server:1")
			p.Clock().Sleep(8 * time.Millisecond)
			timeout := time.Millisecond
			if pauseAt == 0 {
				timeout = 2 * time.Second
				p.Do(0, n.Pause)
			}
			if proxy {
				p.LibraryClock().AfterFunc(timeout, func() { c.Close() })
			} else {
				c.SetReadDeadline(p.Clock().Now().Add(2 * time.Second))
			}
			c.Write([]byte("ping"))
			_, err := c.Read(make([]byte, 4))
			answered = err == nil
		})
		if pauseAt > 0 {
			w.At(pauseAt, n.Pause)
		}
		w.At(5*time.Second, n.Resume)
		w.RunUntil(time.Minute, nil)
	}))
	return answered
}

func TestPauseAloneTimesOutNoRead(t *testing.T) {
	const beforeTheWrite, afterTheWrite = 0, 10500 * time.Microsecond
	for _, at := range []time.Duration{beforeTheWrite, afterTheWrite} {
		for _, coalesce := range []bool{false, true} {
			for _, proxy := range []bool{false, true} {
				if !pausedExchange(t, at, coalesce, proxy, false) {
					t.Errorf("paused at %v, coalesce %t, proxy %t: the read times out", at, coalesce, proxy)
				}
			}
		}
		if got := pausedExchange(t, at, false, true, true); got != (at == beforeTheWrite) {
			t.Errorf("paused at %v with timers first: answered is %t", at, got)
		}
	}
}
