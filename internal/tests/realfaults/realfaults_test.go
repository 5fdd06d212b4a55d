package realfaults

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9/logging"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// A trial that a slow machine has spoiled is repeated with twice the lease. An anomaly fails it at once.
const firstLease, lastLease = 3 * time.Second, 24 * time.Second

// outcome has the anomalies of each lock in one trial.
type outcome map[*lock]anomalies

// union ignores which lock had an anomaly, since that is a matter of chance where the window is short.
func (o outcome) union() (all anomalies) {
	for _, a := range o {
		all |= a
	}
	return all
}

func TestFaults(t *testing.T) {
	long.ForChange(t)
	logging.Disable()
	for _, tr := range trials {
		t.Run(tr.on.name+"/"+tr.name, func(t *testing.T) {
			if !tr.forChange {
				long.ForRelease(t)
			}
			var predicted outcome
			step(t, "simulated", func(t *testing.T) { predicted = tr.predict(t) })
			t.Parallel() // only now, because a simulation seeds the random generators of the process
			observed := tr.observe(t)
			if missed := observed.union() &^ predicted.union(); missed != 0 {
				t.Errorf("the simulation is kinder than the servers: no seed has the %v", missed)
			}
			tr.compareWithManual(t, predicted, observed)
		})
	}
}

func (tr trial) observe(t *testing.T) (observed outcome) {
	for lease := firstLease; observed == nil; lease *= 2 {
		if lease > lastLease {
			t.Fatal("the fault was not exercised with any lease")
		}
		step(t, fmt.Sprint("lease=", lease), func(t *testing.T) { observed = tr.attempt(t, lease) })
	}
	return observed
}

// step runs a subtest, and ends the test too if that fails or is skipped.
func step(t *testing.T, name string, run func(*testing.T)) {
	finished := false
	if !t.Run(name, func(t *testing.T) { run(t); finished = true }) {
		t.FailNow()
	}
	if !finished {
		t.SkipNow()
	}
}

// attempt returns nil if the run proves nothing.
func (tr trial) attempt(t *testing.T, lease time.Duration) outcome {
	network := realserver.NewNetwork(t)
	r := &rig{Network: network, t: t, lease: lease, holder: network.Node(), rivals: network.Node()}
	tr.on.start(r)
	workloads, injected := tr.execute(r)
	observed, exercised := outcome{}, true
	for _, w := range workloads {
		l, f := w.lock, check(t, w.Events())
		observed[l] = f.anomalies
		t.Logf("%s: %v: %s; %s", l.label, f.anomalies, f.exclusion.Why, f.tokens.Why)
		switch admitted := l.limits[tr.hazard]; {
		case f.anomalies&^admitted != 0:
			t.Errorf("%s: %v, which is no stated limit", l.label, f.anomalies&^admitted)
		case f.exclusion.Result == checker.Unknown || !w.contendedAt(injected, checker.Claims(f.timeline)):
			t.Logf("%s was not contended when the fault began", l.label)
			exercised = false
		case l == tr.control && f.anomalies != admitted:
			t.Logf("%s is the control, but has no %v", l.label, admitted&^f.anomalies)
			exercised = false
		}
	}
	if !exercised {
		return nil
	}
	return observed
}

// execute runs all locks side by side: before, during and after the fault. It fails unless every client recovers.
func (tr trial) execute(r *rig) (workloads []*workload, injected time.Duration) {
	start := time.Now()
	var clients []*client
	for _, l := range tr.on.locks {
		w := newWorkload(r, l, start)
		workloads, clients = append(workloads, w), append(clients, w.clients...)
		defer w.save(r)
	}
	var running sync.WaitGroup
	defer running.Wait()
	ctx, stop := context.WithCancel(r.t.Context())
	defer stop()
	defer r.Heal() // after a failure, a release may be waiting for that
	for _, c := range clients {
		running.Go(func() { c.run(ctx) })
	}
	awaitEach := func(what string, done func(*client) bool) {
		for _, c := range clients {
			r.await(fmt.Sprintf("c%d to get %s %s", c.id+1, c.name, what), func() bool { return done(c) })
		}
	}

	awaitEach("before the fault", func(c *client) bool { return c.holder != nil || c.grantedAfter(0) })
	time.Sleep(max(r.lease*3/2-time.Since(start), r.lease*2/3)) // for some renewals, also after a recovery wait
	for try := 0; try < 100 && slices.ContainsFunc(workloads, (*workload).lacksLongHold); try++ {
		time.Sleep(r.lease / 30) // on a slow machine, holds are lost without a fault
	}
	injected = time.Since(start)
	r.roaming.Store(true)
	heal := tr.fault.inject(r)
	effective := time.Since(start)
	time.Sleep(3 * r.lease) // for syncLimit, and then a session
	awaitEach("during the fault", func(c *client) bool {
		return !tr.available || c.lock.needsReplica || c.holder == nil || c.grantedAfter(effective) ||
			c.holder.long && c.holder.holding.Load()
	})
	heal()
	healed := time.Since(start)
	for _, w := range workloads {
		w.healed.Store(true)
	}
	awaitEach("after the fault", func(c *client) bool { return c.grantedAfter(healed) })
	r.t.Logf("the fault began at %.1f s and ended at %.1f s; every client had recovered at %.1f s",
		injected.Seconds(), healed.Seconds(), time.Since(start).Seconds())
	return workloads, injected
}

func (w *workload) save(r *rig) {
	var text bytes.Buffer
	r.must(history.Encode(&text, &history.History{Header: history.Header{Lease: w.lease}, Events: w.Events()}))
	r.must(os.WriteFile(filepath.Join(r.t.ArtifactDir(), w.lock.label+".jsonl"), text.Bytes(), 0o600))
}
