package sim

import (
	"context"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"
	"time"
)

// TestPurpose sends requests from a call, from what the call starts in every way there is, and from beside it.
func TestPurpose(t *testing.T) {
	for _, wire := range []bool{false, true} {
		var got []any
		tap := func(point Point, m *Message) {
			if point == PointSend && !m.Reply {
				got = append(got, m.Purpose)
			}
		}
		result := Run(t, Config{Seed: 1, Taps: []Tap{tap}, RuntimeTimers: wire}, func(w *World) {
			w.NewNode(NodeConfig{Name: "server", Service: &echo{}})
			p := w.NewNode(NodeConfig{Name: "c1"}).Process()
			send := func() {
				if !wire {
					_, _ = p.NewDirectClient(DirectConfig{Address: "server"}).Do(p.Context(), "PING")
					return
				}
				c, err := p.Dial(context.Background(), "tcp", "server:1")
				if err != nil {
					t.Error(err)
					return
				}
				_, _ = c.Write([]byte("PING"))
			}
			p.Go("main", func() {
				send()
				end := p.Work("first")
				send()
				go func() { p.Clock().Sleep(time.Second); send() }()
				p.Go("started", func() { p.Clock().Sleep(2 * time.Second); send() })
				p.Clock().AfterFunc(3*time.Second, send)
				end()
				defer p.Work("second")()
				send()
			})
			w.RunUntil(10*time.Second, func() bool { return false })
		})
		if result.Err != nil {
			t.Fatal(result.Err)
		}
		if want := []any{nil, "first", "second", "first", "first", "first"}; !slices.Equal(got, want) {
			t.Errorf("wire %v: requests were sent for %v, want %v", wire, got, want)
		}
	}
}

// TestLabels sees a goroutine of a machine as package pprof does, and one with labels of its own as we do.
func TestLabels(t *testing.T) {
	Run(t, Config{Seed: 1}, func(w *World) {
		p := w.NewNode(NodeConfig{Name: "c1"}).Process()
		p.Go("main", func() {
			if currentTask().process != p {
				t.Error("the task of a goroutine is not that of its machine")
			}
			var goroutines strings.Builder
			if err := pprof.Lookup("goroutine").WriteTo(&goroutines, 1); err != nil {
				t.Error(err)
			}
			if want := `# labels: {"machine":"c1"}`; !strings.Contains(goroutines.String(), want) {
				t.Errorf("want %s in the profile of all goroutines:\n%s", want, &goroutines)
			}
			pprof.Do(context.Background(), pprof.Labels("machine", "c1"), func(context.Context) {
				if currentTask() != nil {
					t.Error("a goroutine with labels of its own has a task")
				}
			})
		})
		w.RunUntil(time.Second, nil)
	})
}
