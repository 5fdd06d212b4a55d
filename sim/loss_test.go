package sim

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"
)

// lossyWorld runs a client of an echo server. It gets a function that sends a word, and one that awaits a reply.
func lossyWorld(t *testing.T, config Config, arm func(*World), client func(w *World, send func(string), await func())) {
	t.Helper()
	clean(t, Run(t, steady(config), func(w *World) {
		w.NewNode(NodeConfig{Name: "server", Service: &echo{}})
		p := w.NewNode(NodeConfig{Name: "c1"}).Process()
		arm(w)
		p.Go("main", func() {
			check := func(_ int, err error) {
				if err != nil {
					t.Error(err)
				}
			}
			conn, err := p.Dial(p.Context(), "tcp", "server:1")
			if err != nil {
				t.Error(err)
				return
			}
			send := func(word string) {
				p.Clock().Sleep(10 * time.Millisecond)
				check(conn.Write([]byte(word)))
			}
			client(w, send, func() { check(conn.Read(make([]byte, 64))) })
			check(0, conn.Close())
		})
		w.RunUntil(10*time.Hour, nil)
	}))
}

// The formulas fit round trips that were measured on Linux. They resend after 1, 3 and 7 timeouts of 205 ms, and the
// simulator after 1, 2 and 4 of about 230 ms. So the means may differ by 11 %, and by their sampling error.
func TestRoundTripsUnderPacketLoss(t *testing.T) {
	const trips = 20_000
	for _, percent := range []int64{1, 5, 10, 20} {
		var took []time.Duration
		arm := func(w *World) { w.DropPackets(nil, percent, 100) }
		lossyWorld(t, Config{}, arm, func(w *World, send func(string), await func()) {
			for range trips {
				send("ping")
				began := w.Now()
				await()
				took = append(took, w.Now()-began)
			}
		})
		late, delay, plain := 0.0, 0.0, slices.Min(took)
		for _, d := range took {
			delay += (d - plain).Seconds() / trips
			if d > 150*time.Millisecond {
				late += 1.0 / trips
			}
		}
		p := float64(percent) / 100
		wantLate, wantDelay := 1-(1-p)*(1-p), 2*0.205*p/(1-2*p)
		t.Logf("%d %%: %.4f late (formula %.4f), by %.4f s (formula %.4f s)", percent, late, wantLate, delay, wantDelay)
		sampling := 3 / math.Sqrt(wantLate*trips)
		if math.Abs(late/wantLate-1) > sampling || math.Abs(delay/wantDelay-1) > 0.11+sampling {
			t.Errorf("%d %%: the round trips do not fit the formulas", percent)
		}
	}
}

func TestMessagesWaitBehindADroppedOne(t *testing.T) {
	var sent, arrived []string
	var last time.Duration
	note := func(point Point, m *Message) {
		if point == PointArrive {
			arrived, last = append(arrived, m.Command()), m.To().world.Now()
		}
	}
	arm := func(w *World) { w.DropPackets(w.Link(w.Node("c1"), w.Node("server")), 1, 10) }
	lossyWorld(t, Config{Taps: []Tap{note}}, arm, func(w *World, send func(string), _ func()) {
		for i := range 1000 {
			sent = append(sent, fmt.Sprint(i))
			send(sent[i])
		}
		w.Node("c1").Process().Clock().Sleep(time.Minute)
	})
	// Sending takes 10 s. A hundred timeouts, one after the other, would take 20 s more.
	if !slices.Equal(arrived, sent) || last > 14*time.Second {
		t.Errorf("until %v there arrived %v", last, arrived)
	}
}

func TestRetransmissionFollowsTheEndOfAnOutage(t *testing.T) {
	const ms = time.Millisecond
	drop := func(w *World) { w.At(5*time.Second, w.DropPackets(nil, 1, 1)) }
	cut := func(w *World) { w.Link(w.Node("c1"), w.Node("server")).Cut(false) }
	for i, outage := range []func(*World){drop, cut} {
		var last time.Duration
		got := timeOfReply(t, Config{}, func(w *World) {
			w.At(5*ms, func() { outage(w) })
			w.At(5*time.Second, w.HealLinks)
			w.At(5*time.Second+ms, func() { last = w.LastRetransmission() })
		})
		if got < 6500*ms || got > 8200*ms || last > got || last < got-10*ms {
			t.Errorf("outage %d: the retransmission was set for %v, and the reply came at %v", i, last, got)
		}
	}
}

func timeOfReply(t *testing.T, config Config, arm func(*World)) (replied time.Duration) {
	t.Helper()
	lossyWorld(t, config, arm, func(w *World, send func(string), await func()) {
		send("ping")
		await()
		replied = w.Now()
	})
	return replied
}

func TestSeedDrawsTheRetransmissionAfterACut(t *testing.T) {
	var seconds []float64
	for seed := range uint64(30) {
		seconds = append(seconds, timeOfReply(t, Config{Seed: seed}, func(w *World) {
			w.At(5*time.Millisecond, func() { w.Link(w.Node("c1"), w.Node("server")).Cut(false) })
			w.At(5*time.Second, w.HealLinks)
		}).Seconds())
	}
	if least, most := slices.Min(seconds), slices.Max(seconds); least < 6.5 || least > 7 || most < 7.8 || most > 8.2 {
		t.Errorf("the replies came from %v to %v s", least, most)
	}
}
