package runner

import (
	"reflect"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios/internal/observer"
	"github.com/picklock-dev/picklock/sim"
)

// observe starts to collect evidence if the run is fully traced.
func (r *run) observe() {
	if r.setup.Trace == sim.Full {
		r.observer = observer.New(r.world, &r.recorder.history)
	}
	if r.evidenceAt > 0 { // the run goes on: one that is cut off can leave state in a guest for the next seed
		r.world.Observe(r.evidenceAt, r.finishEvidence)
	}
}

// finishEvidence ends that, once. It must be called while the world still stands.
func (r *run) finishEvidence() {
	log := r.observer.Finish()
	if log == nil {
		return
	}
	_, log.ZooKeeper = r.backend.(*zooKeeper)
	log.Servers, log.Function, log.Entered = max(r.scenario.Servers, 1), r.recorder.history.Header.Function(), r.entered
	log.Origins, log.DeadWrites = r.origins, r.world.DeadWrites()
	if granted := r.scenario.SessionTimeout(); granted < r.scenario.Lease {
		log.GrantedTimeout = granted
	}
	log.LockKeys = r.observer.KeyNames(r.recorder.history.Header.LockKeys)
	log.Stalls, log.BlockedLoops = r.stalls.all(), slices.Clone(r.blockedLoops)
	log.DataLosses = r.dataLosses(log.ZooKeeper)
	decodeRecords(log)
	r.locateMethods(log)
	r.recording.Outcome.Evidence = log
}

// dataLosses reads the plan, since the history does not say whether a restart kept the data.
func (r *run) dataLosses(zooKeeper bool) (times []time.Duration) {
	events := r.recorder.history.Events
	for i := range events {
		e := &events[i]
		if e.F != history.FaultApplied || e.Fault == nil {
			continue
		}
		isLoss := func(f faults.Fault) bool { return (f.Empty || f.Kind == faults.RollBack) && f.String() == e.Command }
		if e.Fault.Kind == history.FaultFailOver && !zooKeeper || slices.ContainsFunc(r.setup.Plan, isLoss) {
			times = append(times, e.Time)
		}
	}
	return times
}

// noteBackground records what the locks of the other holders are doing when a client acquires.
func (r *run) noteBackground(next *client) {
	r.observer.NoteSpawned(next.node.Name())
	for _, c := range r.clients {
		if c.calls.Holds && c != next && !c.calls.Dead {
			r.observer.NoteBackground(c.node.Name())
		}
	}
}

// LoopBlocked implements declared.LoopSink.
func (s standIn) LoopBlocked(at runtime.Frame) {
	if r := s.run; r.setup.Trace == sim.Full {
		source := evidence.Frame{File: at.File, Line: at.Line, Function: at.Function}
		r.blockedLoops.Begin(evidence.Period{Machine: s.node.Name(), From: r.world.Now(), Source: source})
	}
}

// LoopResumed implements declared.LoopSink.
func (s standIn) LoopResumed() { s.run.blockedLoops.End(s.node.Name(), s.run.world.Now()) }

func (r *run) locateMethods(log *evidence.Log) {
	log.Methods, log.Absent = map[string]evidence.Frame{}, map[string]bool{}
	for _, c := range r.clients {
		if !closed(c.constructed) {
			continue
		}
		if lock, ok := c.lock.(interface{ Methods() map[string]any }); ok {
			for name, method := range lock.Methods() { // order-free: fills a map
				if reflect.ValueOf(method).IsNil() {
					log.Absent[name] = true
				} else if f, found := lockcode.Definition(method); found {
					log.Methods[name] = evidence.Frame{File: f.File, Line: f.Line, Function: f.Function}
				}
			}
		}
		return
	}
}

// decodeRecords decodes the JSON values of the GETSET lock, which are too long to read.
func decodeRecords(log *evidence.Log) {
	log.Records = map[string]history.Record{}
	for i := range log.Entries {
		e := &log.Entries[i]
		words := append([]string{}, e.Args...)
		for _, nested := range e.Nested {
			words = append(words, nested.Args...)
		}
		for _, word := range words {
			if !strings.HasPrefix(word, "{") {
				continue
			}
			if record, err := redislock.ParseRecord(word); err == nil {
				log.Records[word] = history.Record{
					Owner: record.Owner().String(), Count: record.Count, Expires: record.Expires,
				}
			}
		}
	}
}
