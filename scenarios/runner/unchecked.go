package runner

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/scenarios/table/moment"
	"github.com/picklock-dev/picklock/sim"
)

// recordUnchecked answers Setup.Unchecked. The run is a prefix of the one that would be checked.
func (c *testCase) recordUnchecked(t *testing.T) *Outcome {
	r := newRun(c)
	r.turn = &firstTurn{}
	rec := r.execute(t)
	o := rec.outcome
	o.Moments, o.AwaitedReplicas = r.turn.log.Moments(), r.turn.replicas
	o.FixedLease = c.footprint.Fixed
	if len(o.Plan) == 0 {
		o.TTL = firstTTL(rec.history, c.footprint.keys)
	}
	if _, aborted := errors.AsType[*lockcode.Abort](o.Err); aborted {
		return rec.endAborted()
	} else if rec.unsupported != "" {
		return rec.endUnsupported(rec.unsupported)
	}
	room.Store(int64(len(rec.history.Events)) * 5 / 4)
	o.Timeline = &checker.Timeline{History: rec.history}
	return o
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
