package sim

import (
	"maps"
	"testing"
	"time"
)

func TestCrashLeavesOnlyManagedStrays(t *testing.T) {
	r := Run(t, steady(Config{}), func(w *World) {
		restarted := w.NewNode(NodeConfig{Name: "c1"})
		for _, n := range []*Node{restarted, w.NewNode(NodeConfig{Name: "c2"})} {
			n.Process().Go("main", func() {
				go func() { select {} }()
				select {}
			})
		}
		w.RunUntil(time.Second, nil)
		restarted.Restart(false)
		w.RunUntil(2*time.Second, nil)
	})
	type kind struct {
		machine string
		managed bool
	}
	got := map[kind]int{}
	for _, s := range r.Strays {
		got[kind{s.Process.node.name, s.Managed()}]++
	}
	if want := (map[kind]int{{"c1", true}: 1, {"c2", true}: 1, {"c2", false}: 1}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
