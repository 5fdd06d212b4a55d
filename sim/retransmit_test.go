package sim

import (
	"slices"
	"testing"
	"time"
)

func TestNextRetransmission(t *testing.T) {
	const ms = time.Millisecond
	for _, test := range []struct {
		kind         messageKind
		waited, want time.Duration
	}{
		{messageData, 0, 200 * ms},
		{messageData, 201 * ms, 400 * ms},
		{messageData, 3600 * ms, 6400 * ms},
		{messageData, 14 * time.Second, 25600 * ms},
		{messageData, 300 * time.Second, 324800 * ms},
		{messageOpen, 10 * ms, time.Second},
		{messageOpen, 3600 * ms, 7 * time.Second},
	} {
		if got := nextRetransmission(test.kind, test.waited, 200*ms); got != test.want {
			t.Errorf("%+v: %v", test, got)
		}
	}
}

// arrivalsAroundCut has a client write during a cut and close that socket. After the cut it writes on a new one.
func arrivalsAroundCut(t *testing.T, length time.Duration) (arrived []string) {
	t.Helper()
	note := func(point Point, m *Message) {
		if point == PointArrive {
			arrived = append(arrived, m.Command())
		}
	}
	clean(t, Run(t, steady(Config{Taps: []Tap{note}}), func(w *World) {
		server, client := w.NewNode(NodeConfig{Name: "server", Service: &echo{}}), w.NewNode(NodeConfig{Name: "c1"})
		p := client.Process()
		send := func(word string, after time.Duration) {
			conn, err := p.Dial(p.Context(), "tcp", "server:1")
			if err == nil {
				p.Clock().Sleep(after)
				_, err = conn.Write([]byte(word))
			}
			if err != nil || conn.Close() != nil {
				t.Error(err)
			}
		}
		p.Go("main", func() {
			send("old", time.Second)
			p.Clock().Sleep(length)
			send("new", 0)
		})
		w.At(time.Second, func() { w.Link(client, server).Cut(false) })
		w.At(time.Second+length, w.HealLinks)
		w.RunUntil(time.Hour, nil)
	}))
	return arrived
}

func TestNewConnectionOvertakesClosedOne(t *testing.T) {
	for _, test := range []struct {
		length time.Duration
		want   []string
	}{
		{4 * time.Second, []string{"NEW", "OLD"}},
		{2 * time.Minute, []string{"NEW"}}, // the closed socket has given up
	} {
		if got := arrivalsAroundCut(t, test.length); !slices.Equal(got, test.want) {
			t.Errorf("%+v: %v", test, got)
		}
	}
}
