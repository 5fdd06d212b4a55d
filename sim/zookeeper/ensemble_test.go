package zookeeper

import (
	"context"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/sim"
)

// ensembleWorld runs clients of an ensemble of three for a minute and a half, and returns what they noted.
func ensembleWorld(
	t *testing.T, seed uint64, build func(w *sim.World, e *Ensemble, note func(string, ...any)),
) []string {
	t.Helper()
	var noted []string
	result := sim.Run(t, sim.Config{Seed: seed, RuntimeTimers: true, Preparation: time.Second}, func(w *sim.World) {
		var machines []*Machine
		for i := range 3 {
			machines = append(machines, NewMachine(w, Options{
				Name: fmt.Sprintf("zk%d", i+1), Settings: Settings{Tick: 500 * time.Millisecond},
			}))
		}
		e := NewEnsemble(machines...)
		build(w, e, func(format string, args ...any) {
			noted = append(noted, fmt.Sprintf("%v ", w.Now().Round(time.Millisecond))+fmt.Sprintf(format, args...))
		})
		w.RunUntil(90*time.Second, nil)
		checkEqual(t, e)
	})
	if result.Err != nil || len(result.Leaks) > 0 {
		t.Fatalf("error %v, leaks %v", result.Err, result.Leaks)
	}
	return noted
}

// checkEqual holds the servers of an ensemble to one tree.
func checkEqual(t *testing.T, e *Ensemble) {
	t.Helper()
	checkTree(t, e.members[0].state)
	for _, m := range e.members {
		if first := e.members[0]; m.zxid != first.zxid || len(m.tree.nodes) != len(first.tree.nodes) {
			t.Errorf("%s has %d nodes at zxid %x, %s %d at %x", first.node.Name(), len(first.tree.nodes), first.zxid,
				m.node.Name(), len(m.tree.nodes), m.zxid)
		}
	}
}

// hosts are several servers, which a client tries in turn.
type hosts struct {
	names      []string
	next, last int
}

func (h *hosts) Init([]string) error { return nil }
func (h *hosts) Len() int            { return len(h.names) }
func (h *hosts) Connected()          { h.last = h.next }
func (h *hosts) Next() (string, bool) {
	h.next = (h.next + 1) % len(h.names)
	again := h.next == h.last
	return h.names[h.next] + ":2181", again
}

func dialEnsemble(p *sim.Process, timeout time.Duration, names ...string) (*zk.Conn, <-chan zk.Event) {
	c, events, err := zk.Connect([]string{"zk"}, timeout,
		zk.WithDialer(func(network, address string, limit time.Duration) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(context.Background(), limit)
			defer cancel()
			return p.Dial(ctx, network, address)
		}),
		zk.WithHostProvider(&hosts{names, -1, -1}), zk.WithLogger(quiet{}), zk.WithLogInfo(false),
		zk.WithMaxBufferSize(4096), zk.WithMaxConnBufferSize(4096))
	if err != nil {
		panic(err)
	}
	return c, events
}

// TestFollowerLags: who is connected to a server that hears late reads what was until it asks for a sync, and its watch
// fires when the server has heard.
func TestFollowerLags(t *testing.T) {
	got := ensembleWorld(t, 1, func(w *sim.World, e *Ensemble, note func(string, ...any)) {
		p, q := w.NewNode(sim.NodeConfig{Name: "c1"}).Process(), w.NewNode(sim.NodeConfig{Name: "c2"}).Process()
		w.At(time.Second, func() { w.Link(e.members[0].node, e.members[1].node).Slow(400 * time.Millisecond) })
		p.Go("main", func() {
			c, _ := dialEnsemble(p, 5*time.Second, "zk3")
			defer c.Close()
			p.Clock().Sleep(3 * time.Second)
			_, err := c.Create("/a", nil, 0, openLibraryACL)
			p.Do(0, func() { note("create %v", err) })
			p.Clock().Sleep(3 * time.Second)
			err = c.Delete("/a", -1)
			p.Do(0, func() { note("delete %v", err) })
		})
		q.Go("main", func() {
			c, _ := dialEnsemble(q, 5*time.Second, "zk2")
			defer c.Close()
			look := func(when string) <-chan zk.Event {
				there, _, watch, err := c.ExistsW("/a")
				q.Do(0, func() { note("%s: %v %v", when, there, err) })
				return watch
			}
			q.Clock().Sleep(3050 * time.Millisecond)
			look("before the sync")
			_, _ = c.Sync("/a")
			watch := look("after it")
			event := <-watch
			q.Do(0, func() { note("event %v", event.Type) })
		})
	})
	wantNotes(t, got, []string{
		"2.007s create <nil>", "2.052s before the sync: false <nil>", "2.461s after it: true <nil>",
		"5.014s delete <nil>", "5.414s event EventNodeDeleted",
	})
}

// TestMinorityStops cuts the leader off. Its client is turned away, and goes on with its session where there is a
// majority.
func TestMinorityStops(t *testing.T) {
	got := ensembleWorld(t, 1, func(w *sim.World, e *Ensemble, note func(string, ...any)) {
		p := w.NewNode(sim.NodeConfig{Name: "c1"}).Process()
		cut := func(heal bool) {
			for _, m := range e.members[1:] {
				for _, l := range []*sim.Link{w.Link(e.members[0].node, m.node), w.Link(m.node, e.members[0].node)} {
					if heal {
						l.Heal()
					} else {
						l.Cut(false)
					}
				}
			}
		}
		modes := func(when string) func() {
			return func() {
				note("%s: %q %q %q", when, e.members[0].Mode(), e.members[1].Mode(), e.members[2].Mode())
			}
		}
		w.At(time.Second, func() { cut(false) })
		w.At(5*time.Second, modes("cut off"))
		w.At(6*time.Second, func() { cut(true) })
		w.At(8*time.Second, modes("healed"))
		p.Go("main", func() {
			c, _ := dialEnsemble(p, 5*time.Second, "zk1", "zk2", "zk3")
			defer c.Close()
			_, _ = c.Create("/e", nil, zk.FlagEphemeral, openLibraryACL)
			id := c.SessionID()
			p.Clock().Sleep(5 * time.Second)
			there, _, err := c.Exists("/e")
			p.Do(0, func() { note("%v %v at %s, same session %v", there, err, c.Server(), id == c.SessionID()) })
			p.Clock().Sleep(5 * time.Second)
		})
	})
	wantNotes(t, got, []string{
		"4.003s true <nil> at zk2:2181, same session true", `5s cut off: "" "leader" "follower"`,
		`8s healed: "follower" "leader" "follower"`,
	})
}

// TestEnsembleKeepsWhatItSaid has clients create nodes while servers crash, pause, fall behind and part. Whatever was
// acknowledged is there in the end, in the order in which it was, and on all servers alike.
func TestEnsembleKeepsWhatItSaid(t *testing.T) {
	long.ForChange(t)
	seeds := uint64(10)
	if long.IsRelease() {
		seeds = 150
	}
	changes, made := 0, 0
	for seed := range seeds {
		type answer struct {
			path       string
			asked, got time.Duration
		}
		var answers []answer
		ensembleWorld(t, seed, func(w *sim.World, e *Ensemble, note func(string, ...any)) {
			var clients []*sim.Process
			for i := range 3 {
				clients = append(clients, w.NewNode(sim.NodeConfig{Name: fmt.Sprintf("c%d", i+1)}).Process())
			}
			disturb(w, e, w.Stream("faults"), 40*time.Second)
			for i, p := range clients {
				p.Go("main", func() {
					c, _ := dialEnsemble(p, 4*time.Second, "zk1", "zk2", "zk3")
					context.AfterFunc(p.Context(), c.Close)
					for p.Context().Err() == nil && w.Now() < 88*time.Second {
						asked := w.Now()
						path, err := c.Create("/n-", nil, zk.FlagSequence, openLibraryACL)
						if err == nil {
							got := answer{path, asked, w.Now()}
							p.Do(0, func() { answers = append(answers, got) })
						}
						p.Clock().Sleep(time.Duration(300+10*i) * time.Millisecond)
					}
				})
			}
			w.At(89*time.Second, func() {
				changes += int(e.epoch)
				latest := e.Latest()
				for i, a := range answers {
					if _, _, known := latest.Peek(a.path); !known {
						t.Errorf("seed %d: %s is gone, which was acknowledged at %v", seed, a.path, a.got)
					}
					for _, b := range answers[:i] {
						if b.got < a.asked && b.path >= a.path {
							t.Errorf("seed %d: %s came before %s", seed, b.path, a.path)
						}
					}
				}
				if len(answers) == 0 || answers[len(answers)-1].got < 85*time.Second {
					t.Errorf("seed %d: nothing is created any more", seed)
				}
				made += len(answers)
			})
		})
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
	if t.Logf("%d leaders, %d nodes", changes, made); changes < int(seeds) || made < 200*int(seeds) {
		t.Error("that is too little")
	}
}

// disturb lets things go wrong with the servers of an ensemble until some time.
func disturb(w *sim.World, e *Ensemble, r *sim.Stream, until time.Duration) {
	for at := time.Second; at < until; at += r.Duration(sim.Range{Min: 100 * time.Millisecond, Max: 8 * time.Second}) {
		node := e.members[r.Between(0, 2)].node
		other := e.members[r.Between(0, 2)].node
		span := r.Duration(sim.Range{Min: time.Millisecond, Max: 6 * time.Second})
		what, silent := r.Between(0, 5), r.Chance(1, 2)
		w.At(at, func() {
			end := func() {}
			switch what {
			case 0:
				node.Crash(silent)
				end = func() { node.Restart(false) }
			case 1:
				node.Pause()
				end = node.Resume
			case 2:
				w.Link(node, other).Cut(!silent)
				end = w.Link(node, other).Heal
			case 3:
				w.Link(node, other).Slow(span / 4)
				end = func() { w.Link(node, other).Slow(-span / 4) }
			case 4:
				e.FailOver()
			case 5:
				node.Restart(false)
			}
			w.At(at+span, end)
		})
	}
	w.At(until+7*time.Second, func() {
		w.HealLinks()
		for _, m := range e.members {
			if m.node.Resume(); m.node.Crashed() {
				m.node.Restart(false)
			}
		}
	})
}

// A lagging follower must refuse a write that the others refused, even though the client has authenticated since.
// ensembleWorld compares the trees.
func TestLaggingFollowerUsesTheCredentialsOfTheWrite(t *testing.T) {
	var refused error
	ensembleWorld(t, 1, func(w *sim.World, e *Ensemble, _ func(string, ...any)) {
		p := w.NewNode(sim.NodeConfig{Name: "c1"}).Process()
		w.At(time.Second, func() { w.Link(e.members[0].node, e.members[1].node).Slow(400 * time.Millisecond) })
		p.Go("main", func() {
			c, _ := dialEnsemble(p, 5*time.Second, "zk3")
			defer c.Close()
			p.Clock().Sleep(3 * time.Second)
			_, _ = c.Create("/a", nil, 0, zk.DigestACL(zk.PermAll, "user", "password"))
			_, refused = c.Create("/a/b", nil, 0, openLibraryACL)
			_ = c.AddAuth("digest", []byte("user:password"))
		})
	})
	if refused != zk.ErrNoAuth {
		t.Errorf("create without credentials: %v, want %v", refused, zk.ErrNoAuth)
	}
}
