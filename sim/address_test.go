package sim

import (
	"slices"
	"testing"
	"time"
)

func TestLoopbackLeadsToTheLocalServer(t *testing.T) {
	local := []string{"localhost:6379", "LocalHost:26379", "127.0.0.1:6379", "[::1]:6379", ":6379", "0.0.0.0:6379"}
	other := []string{"cache:6379", "localhost:5432"}
	var reached []string
	r := clean(t, Run(t, steady(Config{}), func(w *World) {
		w.NewNode(NodeConfig{Name: "redis", Service: &echo{}})
		p := w.NewNode(NodeConfig{Name: "c1"}).Process()
		p.SetLocalServer("redis:6379")
		p.Go("main", func() {
			for _, address := range slices.Concat(local, other) {
				if _, err := p.Dial(p.Context(), "tcp", address); err == nil {
					reached = append(reached, address)
				}
			}
		})
		w.RunUntil(time.Second, nil)
	}))
	if !slices.Equal(reached, local) || !slices.Equal(r.Unreachable, other) {
		t.Errorf("reached %q, and not %q", reached, r.Unreachable)
	}
}
