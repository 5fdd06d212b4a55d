package runner

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/scenarios/table/moment"
	"github.com/picklock-dev/picklock/sim"
)

// Recorded is the result of Record.
type Recorded struct {
	// History ends with an event that says why, if the lock's code failed or needed what is not simulated.
	History *history.History
	// These are as in an Outcome.
	Plan      faults.Plan
	Strikes   []int
	Origins   []int
	Oversleep Oversleep `json:",omitzero"`
	Hash      uint64
	Events    uint64
	Trace     sim.Trace
	Leaks     []string
	// Moments are the requests of c1's first turn, and AwaitedReplicas is the most that one of them waited for.
	Moments         []moment.Moment `json:",omitempty"`
	AwaitedReplicas int             `json:",omitempty"`
	// FixedLease says that the lock keeps its own lease, whatever the scenario has.
	FixedLease bool `json:",omitempty"`
	// TTL is the shortest that the first acquire gave to a lock key. It is 0 without one, and in a run with faults.
	TTL time.Duration `json:",omitempty"`
}

// Record executes the workload of a setup and checks nothing. The run is a prefix of the one that Run would check. A
// run that could not be finished is an error.
func Record(t *testing.T, setup Setup) (*Recorded, error) {
	setup.Scenario = Enumerate(t, setup)
	c, err := newDriver(t, setup)
	if err != nil {
		return nil, err
	}
	if remote := c.remote(); remote != nil {
		return remote.Record(setup)
	}
	err = c.prepare()
	if err != nil {
		return nil, err
	}
	return c.recordUnchecked()
}

func (c *driver) recordUnchecked() (*Recorded, error) {
	r := newRun(&c.testCase)
	r.turn = &firstTurn{}
	rec := r.execute(c.t)
	o := rec.Outcome
	var ttl time.Duration
	if len(o.Plan) == 0 {
		ttl = firstTTL(rec.History, c.footprint.keys)
	}
	_, aborted := errors.AsType[*lockcode.Abort](o.Err)
	switch {
	case aborted:
		rec.EndAborted()
	case rec.Unsupported != "":
		rec.EndUnsupported(rec.Unsupported)
	default:
		room.Store(int64(len(rec.History.Events)) * 5 / 4)
	}
	if o.Err != nil {
		return nil, o.Err
	}
	return &Recorded{
		History: rec.History, Plan: o.Plan, Strikes: o.Strikes, Origins: o.Origins, Oversleep: o.Oversleep,
		Hash: o.Hash, Events: o.Events, Trace: o.Trace, Leaks: o.Leaks,
		Moments: r.turn.log.Moments(), AwaitedReplicas: r.turn.replicas, FixedLease: c.footprint.Fixed, TTL: ttl,
	}, nil
}

// firstTTL is the shortest TTL that one of the keys had been given when the first acquire returned.
func firstTTL(h *history.History, keys []string) time.Duration {
	ttls := map[string]time.Duration{}
	for i := range h.Events {
		e := &h.Events[i]
		if e.F == history.Acquire && e.Type == history.OK {
			break
		} else if e.Effect == nil {
			continue
		}
		for _, k := range e.Effect.Keys {
			if k.Leased && k.Expires > 0 {
				ttls[k.Key] = sentTTL(e, k)
			}
		}
	}
	return shortest(ttls, keys)
}

// playUnchecked stops as soon as nothing can change what the clients and the resource have seen.
func (r *run) playUnchecked() {
	s := r.scenario
	revives := slices.ContainsFunc(r.setup.Plan, func(f faults.Fault) bool {
		return (f.Kind == faults.Restart || f.Kind == faults.Down) && !r.isServer(string(f.Node))
	})
	done := func() bool { return r.over() || r.unfinished == 0 && (!revives || r.world.Now() >= s.Heal) }
	if r.rules.endsWithClients {
		r.awaitClients(done, func() time.Duration { return s.Grace })
	} else {
		r.awaitEnd(done)
	}
	r.noteOversleep()
	r.endWorkload()
	if r.hasWritesUnderWay() {
		r.world.RunUntil(s.Until+s.Grace, r.over)
	}
	r.recorder.closed = true
}

func (r *run) hasWritesUnderWay() bool {
	open := 0
	for i := range r.recorder.history.Events {
		switch e := &r.recorder.history.Events[i]; {
		case e.F == history.Write && e.Type == history.Invoke:
			open++
		case e.F == history.Applied:
			open--
		}
	}
	return open > 0
}

// firstTurn follows the actor's requests up to its second acquire. A nil one records nothing.
type firstTurn struct {
	log     moment.Log
	acquire *requests.Call
	over    bool
	// rivalled says that another client had asked for the lock before the actor did.
	rivalled bool
	replicas int
}

var phases = map[faults.Call]moment.Phase{
	faults.Acquire: moment.Acquire, faults.Renewal: moment.Renewal, faults.OuterRelease: moment.Release,
	faults.CleanUp: moment.CleanUp,
}

func (f *firstTurn) sends(r *run, request requests.Request, m *sim.Message) {
	if f == nil || f.over {
		return
	}
	phase := phases[request.Role]
	switch {
	case phase == "":
		return
	case request.Client != moment.Actor:
		f.rivalled = f.rivalled || phase == moment.Acquire && f.acquire == nil
		return
	case phase != moment.Acquire:
	case f.acquire == nil:
		f.acquire = request.Call
	case f.acquire != request.Call:
		f.over = true
		return
	}
	sent := moment.Request{Phase: phase, Server: request.Server, Polls: phase != moment.Release}
	if phase == moment.Acquire {
		sent.Polls = f.rivalled || request.Place > longestAttempt
	}
	for _, args := range m.Requests() {
		sent.Action += f.action(args)
	}
	f.log.Add(sent)
	if r.scenario.Servers > 1 && request.Server == scenarios.RedisMachine+"1" {
		f.log.AddEverywhere(sent)
	}
}

// longestAttempt is the number of requests after which an acquire without a rival counts as a loop too.
const longestAttempt = 32

// action names a command, and notes for how many replicas it waits.
func (f *firstTurn) action(args []string) string {
	if len(args) < 2 {
		return strings.Join(args, "")
	}
	switch command := strings.ToUpper(args[0]); command {
	case "EVAL", "EVALSHA", "FCALL":
		return command + args[1]
	case "WAIT":
		replicas, _ := strconv.Atoi(args[1]) // the server refuses what is no number
		f.replicas = max(f.replicas, replicas)
	}
	return args[0]
}
