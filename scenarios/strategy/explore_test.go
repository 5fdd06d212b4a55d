package strategy

import (
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// shared is a service that logs requests and replies with their count.
type shared struct {
	world *sim.World
	log   []string
}

func (s *shared) Accept(*sim.ServiceConn) sim.Session { return &sharedSession{s} }
func (s *shared) Describe([]byte) []string            { return nil }
func (s *shared) Restart(bool)                        {}

type sharedSession struct{ *shared }

func (s *sharedSession) Command(args []string) (any, []byte, bool) {
	s.log = append(s.log, args[1])
	reply := fmt.Sprint(len(s.log))
	return reply, []byte(reply), false
}
func (s *sharedSession) Bytes([]byte) {}
func (s *sharedSession) Closed()      {}

type wholeMemory struct {
	server *shared
	told   map[string]string
}

func (m *wholeMemory) Sent(message *sim.Message) (says, times uint64) { return message.Sum(), 0 }

func (m *wholeMemory) Handed(message *sim.Message, says uint64) {
	m.told[message.To().Name()] += fmt.Sprint(" ", says)
}

func (m *wholeMemory) State() uint64 {
	h := fnv.New64a()
	fmt.Fprint(h, m.server.log, m.told)
	w := m.server.world
	for _, node := range w.Nodes() {
		for _, at := range node.Timers() {
			fmt.Fprint(h, node.Name(), at/tick-w.Now()/tick)
		}
	}
	return h.Sum64()
}

// explore returns the orders in which a server sees two requests each of two clients; b starts later.
func explore(
	t *testing.T, e *Explorer, schedule func(Memory) *Schedule, slowest, later time.Duration,
) map[string]bool {
	orders := map[string]bool{}
	for e.Next() {
		server := &shared{}
		s := schedule(&wholeMemory{server, map[string]string{}})
		config := sim.Config{
			Seed: 1, Latency: sim.Range{Min: time.Millisecond, Max: slowest}, Scheduler: s, Preparation: time.Second,
			Tick: time.Millisecond,
		}
		result := sim.Run(t, config, func(w *sim.World) {
			s.Enter(w, NewMarks())
			server.world = w
			w.NewNode(sim.NodeConfig{Name: "server", Service: server})
			for i, name := range []string{"a", "b"} {
				p := w.NewNode(sim.NodeConfig{Name: name}).Process()
				d := p.NewDirectClient(sim.DirectConfig{Address: "server", Timeout: time.Hour})
				p.Go("main", func() {
					d.Connect(p.Context())
					p.Clock().Sleep(time.Second + time.Duration(i)*later)
					for i := range 2 {
						d.Do(p.Context(), "ADD", fmt.Sprintf("%s%d", name, i+1))
					}
				})
			}
			w.RunUntil(time.Hour, s.GivenUp)
		})
		if result.Err != nil {
			t.Fatal(result.Err)
		}
		if !s.GivenUp() {
			orders[strings.Join(server.log, " ")] = true
		}
	}
	return orders
}

// TestExplorerFindsEveryOrder expects all six interleavings, less those that latencies of 1 to 3 ms rule out.
func TestExplorerFindsEveryOrder(t *testing.T) {
	six := []string{"a1 a2 b1 b2", "a1 b1 a2 b2", "a1 b1 b2 a2", "b1 a1 a2 b2", "b1 a1 b2 a2", "b1 b2 a1 a2"}
	for _, test := range []struct {
		name  string
		later time.Duration
		want  []string
	}{
		{"orders", 0, six},
		{"orders", time.Millisecond, six},
		{"leases", 0, six},
		{"leases", time.Millisecond, six[:5]},
		{"leases", 8 * time.Millisecond, six[:2]},
	} {
		e := NewExplorer()
		schedule, slowest := e.Leases, 4*time.Millisecond-1
		if test.name == "orders" {
			slowest = time.Hour
			schedule = func(m Memory) *Schedule { return e.Orders(m, "server") }
		}
		got := slices.Sorted(maps.Keys(explore(t, e, schedule, slowest, test.later)))
		if !slices.Equal(got, test.want) {
			t.Errorf("%s, b %v later: found %q in %d runs, want %q", test.name, test.later, got, e.Runs, test.want)
		}
		t.Logf("%s, b %v later: %d runs, %d states", test.name, test.later, e.Runs, e.States())
	}
}

func TestExplorerGoesThroughDraws(t *testing.T) {
	e := NewExplorer()
	var got []string
	for e.Next() {
		got = append(got, fmt.Sprint(e.Between(1, 2), e.Between(5, 7), e.Between(4, 4)))
	}
	want := []string{"1 5 4", "1 6 4", "1 7 4", "2 5 4", "2 6 4", "2 7 4"}
	if !slices.Equal(got, want) || e.Narrowed {
		t.Errorf("drew %q, want %q; narrowed %v", got, want, e.Narrowed)
	}
	if n := e.Between(7, 1_000_000); n != 7 || !e.Narrowed {
		t.Errorf("drew %d of a wide range, want 7; narrowed %v", n, e.Narrowed)
	}
}

func TestExplorerBound(t *testing.T) {
	for bound, want := range []int{1, 1 + 3, 1 + 3 + 3, 8} { // three binary choices
		e := NewExplorer()
		for e.Bound = bound; e.Next(); {
			state := uint64(1)
			for range 3 {
				state = 2*state + uint64(e.choose(2, func() uint64 { return state }))
			}
		}
		if e.Runs != want || e.Cut != (bound < 3) {
			t.Errorf("bound %d: %d runs, cut %v; want %d runs", bound, e.Runs, e.Cut, want)
		}
	}
}
