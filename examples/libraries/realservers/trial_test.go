//go:build linux

package realservers

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/examples/libraries/internal/cells"
	"github.com/picklock-dev/picklock/internal/dev/realhistory"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

const (
	lockName = "orders"
	// A client is stuck if it waits for so many leases, and at least for leastGrace, after the fault and the last hold.
	graceLeases = 12
	leastGrace  = 150 * time.Second
)

var resultOf = map[anomaly.Kind]cells.Result{
	anomaly.Overlap: cells.Overlap, anomaly.StaleWrite: cells.Stale, anomaly.Refused: cells.Refused,
	anomaly.Stuck: cells.Stuck,
}

// starting lets one trial start its processes at a time, so that the others do not suffer a pause.
var starting sync.Mutex

// trial is one fault, on servers of its own. The fault hits the victim, while the rival takes the lock again and again.
type trial struct {
	*testing.T

	row           catalog.Row
	program       []string
	lease         time.Duration
	network       *realserver.Network
	servers       []server
	recorder      *realhistory.Recorder
	clients       []*client
	victim, rival *client

	injectedAt time.Duration
	healed     atomic.Bool
	unfinished atomic.Int32 // clients
}

func newTrial(test *testing.T, row catalog.Row, program []string) *trial {
	starting.Lock()
	defer starting.Unlock()
	t := &trial{T: test, row: row, program: program, network: realserver.NewNetwork(test), recorder: &realhistory.Recorder{Start: time.Now()}}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(t.recorder)
		}
	})
	for range max(row.Servers, 1) {
		t.servers = append(t.servers, t.newServer())
	}
	t.victim, t.rival = t.newClient(), t.newClient()
	for _, c := range t.clients {
		t.connect(c)
		t.within("a first critical section", func() { c.section(0) }) // loads scripts, and creates the parent node
		if c.exited.Load() {
			t.Fatalf("c%d has ended before the fault", c.id)
		}
	}
	return t
}

// newClient starts a process that has not connected yet.
func (t *trial) newClient() *client {
	c := &client{id: len(t.clients) + 1, recorder: t.recorder, node: t.network.Node()}
	var addresses []string
	for _, s := range t.servers {
		gateway := c.node.Gateway(s.Server)
		c.gateways, addresses = append(c.gateways, gateway), append(addresses, gateway.Addr)
	}
	key := lockName
	if t.row.ZooKeeper {
		key = "/" + lockName
	}
	c.start(t.T, slices.Concat(t.program, []string{t.row.Adapter, strings.Join(addresses, ","), key}))
	var milliseconds int64
	greeting := <-c.replies
	_, err := fmt.Sscanf(greeting, "lease %d", &milliseconds)
	if err != nil {
		t.Fatalf("c%d begins with %q; want its lease", c.id, greeting)
	}
	t.lease, t.clients = time.Duration(milliseconds)*time.Millisecond, append(t.clients, c)
	return c
}

func (t *trial) connect(c *client) {
	var reply string
	t.within("a connection", func() { reply = c.ask("connect") })
	if reply != "ok" {
		t.Fatalf("c%d cannot connect: %s", c.id, reply)
	}
}

// within fails the test if a step before the fault hangs.
func (t *trial) within(what string, step func()) {
	var done atomic.Bool
	go func() {
		step()
		done.Store(true)
	}()
	realserver.Await(t, what, done.Load)
}

func (t *trial) leases(n float64) time.Duration { return time.Duration(n * float64(t.lease)) }

// contend has a client take its first steps, and then the lock until it has been served after the fault.
func (t *trial) contend(c *client, first ...func()) {
	t.unfinished.Add(1)
	go func() {
		defer t.unfinished.Add(-1)
		for _, step := range first {
			step()
		}
		for last := false; !last && !c.exited.Load(); {
			last = t.healed.Load()
			c.section(t.leases(shortWork))
		}
	}()
}

// injected records that the fault has taken effect.
func (t *trial) injected() {
	t.injectedAt = t.recorder.Now()
	t.recorder.Note(history.FaultApplied)
}

// run returns the bad results of the trial.
func (t *trial) run(f fault) (shown cells.Trial) {
	f.inject(t)
	t.recorder.Note(history.Healed)
	t.healed.Store(true)
	report := t.awaitEnd()
	if t.injectedAt == 0 || report.ContendedUntil < t.injectedAt {
		t.Fatal("the fault did not hit a contended lock")
	}
	for _, a := range report.Anomalies {
		t.Logf("%s from %.3f s to %.3f s", a.Kind, a.From.Seconds(), a.To.Seconds())
		if resultOf[a.Kind] == "" {
			t.Fatalf("the table has no word for %q", a.Kind)
		}
		shown.Results = append(shown.Results, resultOf[a.Kind])
	}
	if slices.ContainsFunc(t.clients, func(c *client) bool { return c.exited.Load() && !c.killed.Load() }) {
		shown.Results = append(shown.Results, cells.Failed)
	}
	shown.LongestOverlap = report.LongestOverlap.Round(time.Millisecond).Seconds()
	return shown
}

// awaitEnd waits until all clients have finished, or one is stuck.
func (t *trial) awaitEnd() realhistory.Finding {
	grace := max(t.leases(graceLeases), leastGrace)
	for end := time.Now().Add(3 * grace); time.Now().Before(end); time.Sleep(time.Second) {
		finished := t.unfinished.Load() == 0
		report := t.recorder.Check(grace)
		if finished || report.Has(anomaly.Stuck) {
			return report
		}
	}
	t.Fatal("the clients have neither finished nor got stuck")
	return realhistory.Finding{}
}
