package runner

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim/redis"
)

// trafficRecorder puts into the returns of calls what became of their requests, see history.Traffic.
type trafficRecorder struct {
	*requests.Traffic

	calls map[int]*requests.Watch // by process
	holds []uninformedHold
	lease time.Duration
	// repeatedInVain is as in warning.Recording.
	repeatedInVain []int64
}

// uninformedHold is a hold with neither a deadline nor a loss signal.
type uninformedHold struct {
	process, slot int
	watch         *requests.Watch
	into          *history.Traffic
}

// followTraffic starts the recording for a user-supplied lock. Without a fault it would excuse nothing.
func (r *run) followTraffic() {
	if r.recorder.history.Header.Checks.Traffic = r.policy.opaque; !r.policy.opaque || len(r.setup.Plan) == 0 {
		return
	}
	if r.turn != nil { // only the checker reads it
		return
	}
	clients := map[string]bool{scenarios.StoreMachine: true, scenarios.TimeServerMachine: true}
	for i := 1; i <= r.scenario.Clients; i++ {
		clients[scenarios.Client(i)] = true
	}
	traffic := requests.NewTraffic(r.world.Now, func(machine string) bool { return !clients[machine] })
	traffic.RoundTrip = 2 * r.scenario.Latency.Max
	if r.entry.Guarantees.Job.FailsOpen && r.footprint.known() && r.scenario.Server == scenarios.RedisMachine {
		traffic.IsLock = r.isLockKey
	}
	if r.entry.Guarantees.Job.FailsOpen {
		traffic.EarlyTimeout = r.world.EarlyTimeout
	}
	if r.scenario.Servers > 1 {
		traffic.NamesServers, r.recorder.history.Header.Checks.Servers = true, r.scenario.Servers
	}
	r.world.AddWitness(traffic)
	r.recorder.traffic = &trafficRecorder{Traffic: traffic, calls: map[int]*requests.Watch{}, lease: r.scenario.Lease}
}

// followRedis has a server report the requests that it cannot serve, or makes wait.
func (r *recorder) followRedis(options *redis.Options) {
	onCommand := options.OnCommand
	options.OnCommand = func(e redis.Executed) {
		if e.Unavailable && r.traffic != nil {
			r.traffic.Unavailable(e.Conn)
		}
		onCommand(e)
	}
	options.OnBlock = func(conn uint64, _ []string) {
		if r.traffic != nil {
			r.traffic.Blocked(conn)
		}
		if r.skips != nil {
			r.skips.Blocked(conn)
		}
	}
}

// event sees each event before it is added to the history.
func (t *trafficRecorder) event(e *history.Event) {
	if t == nil {
		return
	}
	t.Settle()
	switch {
	case e.F == history.WorkloadEnd:
		t.endHolds(func(uninformedHold) bool { return true })
	case e.F == history.Crash:
		t.endHolds(func(h uninformedHold) bool { return h.process == e.Process })
		if watch := t.calls[e.Process]; watch != nil {
			t.Stop(watch)
		}
	case !e.ByClient() || e.StandsAlone() || e.F == history.Write:
	case e.Type == history.Invoke:
		t.calls[e.Process] = t.Watch(e.Node, t.lease)
	case t.calls[e.Process] != nil:
		t.returned(e, t.calls[e.Process])
		delete(t.calls, e.Process)
	}
}

func (t *trafficRecorder) returned(e *history.Event, watch *requests.Watch) {
	if watch.RepeatedInVain() {
		t.repeatedInVain = append(t.repeatedInVain, e.Index)
	}
	granted := watch.Granted() // Summary forgets the requests that were answered
	sum := t.Summary(watch)
	acquired := e.Type == history.OK && (e.F == history.Acquire || e.F == history.TryAcquire)
	if acquired && e.Deadline == 0 && !e.Notifies {
		e.Traffic, sum.Granted = sum, granted
		t.holds = append(t.holds, uninformedHold{e.Process, e.Hold, watch, e.Traffic})
		return
	}
	if t.Stop(watch); sum.Disturbed || sum.Unanswered {
		e.Traffic = sum
	}
	if e.F == history.Release && e.Count == 0 {
		t.endHolds(func(h uninformedHold) bool { return h.process == e.Process && h.slot == e.Hold })
	}
}

func (t *trafficRecorder) endHolds(ends func(uninformedHold) bool) {
	for _, h := range t.holds {
		if ends(h) {
			h.into.Attempts = h.watch.Attempts()
			if earlier := h.watch.Earlier(); len(earlier) > 0 {
				h.into.Earlier = earlier
			}
			t.Stop(h.watch)
		}
	}
	t.holds = slices.DeleteFunc(t.holds, ends)
}
