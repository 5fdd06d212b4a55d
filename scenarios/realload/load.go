package realload

import (
	"context"
	cryptorand "crypto/rand"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// Fit returns the scenario as both a simulation and a real server can run it: without writes to the protected
// resource, which is no part of the server, and with the network that gives the measured round trip.
func Fit(s *scenarios.Scenario, lock impl.Entry, roundTrip time.Duration) (*scenarios.Scenario, error) {
	if lock.Library || lock.TimeServer || lock.OwnSession || s.Servers > 1 || s.Replicas > 0 {
		return nil, fmt.Errorf("%s cannot run on one real server: want a built-in lock that needs nothing else", lock.Name)
	}
	if len(s.Programs) != s.Clients || len(s.Differ) > 0 {
		return nil, fmt.Errorf("scenario %s cannot run on a real server: remove its threads and its differ", s.Name)
	}
	fitted := *s
	fitted.Programs = maps.Clone(s.Programs)
	for _, name := range scenarios.ProgramNames(s.Programs) {
		p := s.Programs[name]
		p.Steps = slices.DeleteFunc(slices.Clone(p.Steps), func(s scenarios.Step) bool { return s.Verb == scenarios.Write })
		for _, step := range p.Steps {
			if !slices.Contains(realVerbs, step.Verb) || step.Read || step.Keys != "" {
				return nil, fmt.Errorf("step %q cannot run on a real server: want one of %v", step, realVerbs)
			}
		}
		if err := p.Link(); err != nil {
			return nil, err
		}
		fitted.Programs[name] = p
	}
	service := s.Profile.Redis.Command
	if s.Server == scenarios.ZooKeeperMachine {
		service = s.Profile.ZooKeeper.Read
	}
	oneWay := twoDigits(max((roundTrip-service)/2, 10*time.Microsecond))
	fitted.Latency = sim.Range{Min: oneWay / 2, Max: oneWay * 3 / 2}
	return &fitted, nil
}

var realVerbs = []scenarios.Verb{scenarios.Wait, scenarios.Lock, scenarios.Try, scenarios.Work, scenarios.Unlock}

// Result is what a run on a real server showed.
type Result struct {
	*measure.Summary
	Usage
}

// load is one run in real time.
type load struct {
	start      time.Time
	stop       context.CancelCauseFunc
	clocks     []clockwork.Clock // by client
	work, wait pacer

	mutex    sync.Mutex
	running  bool
	missing  int // grants
	events   []history.Event
	requests []time.Duration
}

// Run runs a scenario from Fit, until it has made its grants or the time is over, and measures its steady state.
func (s Server) Run(ctx context.Context, scenario *scenarios.Scenario, lock impl.Entry, limit time.Duration) (
	result Result, err error,
) {
	l := &load{missing: scenario.Grants * scenario.Clients}
	for range scenario.Clients {
		alarm, err := newAlarm()
		if err != nil {
			return result, err
		}
		defer alarm.close()
		l.clocks = append(l.clocks, punctualClock{clockwork.NewRealClock(), alarm})
	}
	err = s.use(ctx, l.sent, func(opened session) error {
		locks, err := l.connect(ctx, opened, scenario, lock)
		if err != nil {
			return err
		}
		result.Usage, err = l.run(ctx, scenario, locks, limit)
		return err
	})
	if err != nil {
		return result, err
	}
	run, err := measure.Of(checker.NewTimeline(&history.History{Events: l.events}))
	if err != nil {
		return result, err
	}
	run.Requests = l.requests
	result.Summary = run.SteadyState()
	return result, nil
}

func (l *load) connect(ctx context.Context, opened session, s *scenarios.Scenario, entry impl.Entry) (
	[]impl.Lock, error,
) {
	expectation, _ := s.Expects(entry.Name)
	knobs := map[string]string{}
	if slices.ContainsFunc(entry.Knobs, func(k impl.Knob) bool { return k.Name == "recovery-wait" }) {
		knobs["recovery-wait"] = "off" // on a new server it would use up the time, and leave a key
	}
	maps.Copy(knobs, expectation.Knobs)
	locks := make([]impl.Lock, s.Clients)
	for i := range locks {
		environment := impl.Environment{Clock: l.clocks[i], Random: cryptorand.Reader, Go: func(f func()) { go f() }}
		err := opened.connect(ctx, &environment)
		if err == nil {
			locks[i], err = entry.New(environment, impl.Settings{
				Name: opened.lockName(), Lease: s.Lease, Knobs: knobs,
				Owner: impl.Owner{Machine: "28-D2-44-0E-0D-9A", Process: int64(i + 1), Thread: 1},
			})
		}
		if err != nil {
			return nil, err
		}
	}
	return locks, nil
}

func (l *load) run(parent context.Context, s *scenarios.Scenario, locks []impl.Lock, limit time.Duration) (
	usage Usage, err error,
) {
	ctx, stop := context.WithCancelCause(parent)
	defer stop(nil)
	defer time.AfterFunc(limit, func() { stop(nil) }).Stop()
	used := meter()
	l.mutex.Lock()
	l.start, l.stop, l.running = time.Now(), stop, true
	l.mutex.Unlock()
	var clients sync.WaitGroup
	for i, lock := range locks {
		clients.Go(func() {
			for program := s.Programs[scenarios.Client(i+1)]; ctx.Err() == nil; {
				if err := l.round(ctx, i, lock, program.Steps); err != nil {
					stop(err)
				}
			}
		})
	}
	<-ctx.Done()
	l.mutex.Lock()
	l.running = false
	l.mutex.Unlock()
	usage = used()
	clients.Wait()
	if err := context.Cause(ctx); err != context.Canceled {
		return usage, err
	}
	return usage, parent.Err()
}

// round runs the steps of a client once.
func (l *load) round(ctx context.Context, client int, lock impl.Lock, steps []scenarios.Step) (err error) {
	for i := 0; i < len(steps) && err == nil && ctx.Err() == nil; i++ {
		step := steps[i]
		span := step.For.Min + rand.N(step.For.Max-step.For.Min+1)
		switch step.Verb {
		case scenarios.Wait:
			l.wait.sleep(ctx, l.clocks[client], span)
		case scenarios.Work:
			l.work.sleep(ctx, l.clocks[client], span)
		case scenarios.Unlock:
			_, err = l.call(client, history.Release, 0, func() (bool, error) { return true, lock.Unlock(ctx) })
		default:
			var held bool
			if held, err = l.acquire(ctx, client, lock, step, span); !held {
				i = step.SkipTo - 1
			}
		}
	}
	return err
}

func (l *load) acquire(ctx context.Context, client int, lock impl.Lock, step scenarios.Step, wait time.Duration) (
	bool, error,
) {
	switch {
	case step.Verb == scenarios.Try:
		return l.call(client, history.TryAcquire, 0, func() (bool, error) { return lock.TryLock(ctx) })
	case step.Timed:
		return l.call(client, history.TryAcquire, wait, func() (bool, error) { return lock.TryLockFor(ctx, wait) })
	}
	return l.call(client, history.Acquire, 0, func() (bool, error) { return true, lock.Lock(ctx) })
}

// call records a call and its result. One that fails ends the run, and stays open in the history.
func (l *load) call(client int, f string, wait time.Duration, do func() (bool, error)) (bool, error) {
	e := history.Event{Process: client, Node: scenarios.Client(client + 1), Key: "lock", F: f}
	e.Type, e.Wait = history.Invoke, max(wait, 0)
	l.record(e)
	ok, err := do()
	if err != nil {
		return false, fmt.Errorf("%s of %s: %w", f, e.Node, err)
	}
	if e.Type, e.Wait = history.Fail, 0; ok {
		e.Type = history.OK
	}
	l.record(e)
	return ok, nil
}

func (l *load) record(e history.Event) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if !l.running {
		return
	}
	e.Index, e.Time = int64(len(l.events)), time.Since(l.start)
	l.events = append(l.events, e)
	if e.Type == history.OK && e.F != history.Release {
		if l.missing--; l.missing == 0 {
			l.running = false
			l.stop(nil)
		}
	}
}

func (l *load) sent() {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.running {
		l.requests = append(l.requests, time.Since(l.start))
	}
}
