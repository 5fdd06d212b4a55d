package runner

import (
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
)

// What a single attempt can take.
const (
	longestSkipPause     = time.Millisecond // reading the clock takes simulated time
	mostRedisRepeats     = 2                // a script is sent again after NOSCRIPT
	mostZooKeeperRepeats = 4                // the attempt and its cleanup list the queue
)

// skipRecorder tells the calls of a job that skip their work from those that wait for the lock and give up. Both return
// without work, but the first kind neither pauses nor keeps asking. See Outcome.Skipped.
type skipRecorder struct {
	*requests.Traffic

	mostRepeats int
	calls       map[int]watchedAcquire // by process
	skipped     []int64
}

type watchedAcquire struct {
	index int64
	watch *requests.Watch
}

func (r *run) followSkips() {
	if !r.setup.ListsSkipped || r.recorder.history.Header.Job == nil {
		return
	}
	clients := map[string]bool{}
	for i := 1; i <= r.scenario.Clients; i++ {
		clients[scenarios.Client(i)] = true
	}
	traffic := requests.NewTraffic(r.world.Now, func(machine string) bool { return !clients[machine] })
	traffic.CountsRepeats = true
	mostRepeats := mostZooKeeperRepeats
	if r.scenario.Server == scenarios.RedisMachine {
		mostRepeats, traffic.FollowsPings = mostRedisRepeats, true // the pings of ZooKeeper are no part of a call
	}
	r.world.AddWitness(traffic)
	r.recorder.skips = &skipRecorder{Traffic: traffic, mostRepeats: mostRepeats, calls: map[int]watchedAcquire{}}
}

// event sees each event once it has its index.
func (s *skipRecorder) event(e *history.Event) {
	if s == nil || e.F != history.Acquire && e.F != history.Crash {
		return
	}
	if call, open := s.calls[e.Process]; open {
		if e.Type == history.Fail && !s.hasWaited(call.watch) {
			s.skipped = append(s.skipped, call.index)
		}
		s.Stop(call.watch)
		delete(s.calls, e.Process)
	}
	if e.Type == history.Invoke {
		s.calls[e.Process] = watchedAcquire{e.Index, s.Watch(e.Node, 0)}
	}
}

func (s *skipRecorder) hasWaited(w *requests.Watch) bool {
	return s.Idle(w) > longestSkipPause || w.MostRepeats() > s.mostRepeats
}
