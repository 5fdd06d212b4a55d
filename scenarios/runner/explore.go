package runner

import (
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios/internal/trail"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// Exploration asks for one run of an exhaustive search. It has an Explorer or a Route, and its setup a fixed plan.
type Exploration struct {
	Setup Setup
	// Explorer schedules the run of a built-in lock, and can abandon it at a known state.
	Explorer *strategy.Explorer `json:"-"`
	// Route schedules the run of any lock. It needs a scenario with a Tick.
	Route *trail.Route
}

// Explored is the result of an Exploration.
type Explored struct {
	// Outcome has the verdicts of the explored properties.
	Outcome *Outcome
	// Trail is nil without a Route.
	Trail *trail.Trail
}

// Explore makes one run of an exhaustive search. A run that could not be finished is an error.
func Explore(t *testing.T, e Exploration) (*Explored, error) {
	e.Setup.Scenario = Enumerate(t, e.Setup)
	c, err := newDriver(t, e.Setup)
	if err != nil {
		return nil, err
	}
	if remote := c.remote(); remote != nil {
		return remote.Explore(e)
	}
	c.route = e.Route
	c.explorer = e.Explorer
	err = c.prepare()
	if err != nil {
		return nil, err
	}
	var rec *recording
	if e.Route != nil {
		c.policy.afterwards = endThere // only the workload is explored
		rec = c.record()
		c.check(rec)
	} else {
		rec = c.conclude()
		c.reportWarnings(rec)
	}
	if rec.Outcome.Err != nil {
		return nil, rec.Outcome.Err
	}
	return &Explored{Outcome: rec.Outcome, Trail: rec.trail}, nil
}

// stateKeeper follows the history for the states of an exhaustive search.
type stateKeeper interface{ event(*history.Event) }

// exploredProperties are those that an exhaustive search checks; nil outside one.
func (c *testCase) exploredProperties() (all []checker.Property) {
	if c.explorer != nil {
		return c.explorer.Properties
	} else if c.route != nil {
		for _, name := range c.route.Properties {
			all = append(all, checker.Property(name))
		}
	}
	return all
}

// explore applies the scenario's tick, and gives the run the schedule of its Route or Explorer, if it has one.
func (r *run) explore(config *sim.Config) {
	config.Tick = r.scenario.Tick
	if route := r.route; route != nil {
		t := newTranscript(r)
		r.memory, r.schedule, r.recording.trail = t, strategy.Along(*route, t.trail, t), t.trail
		return
	}
	e := r.explorer
	if e == nil {
		return
	}
	m := &memory{run: r, tick: config.Tick, clients: map[*sim.Node]*recollection{}, before: map[uint64][2]uint64{}}
	switch backend := r.backend.(type) {
	case *redises:
		m.servers = &redisState{redises: backend, memory: m}
	case *zooKeeper:
		m.servers, m.tokensTold = zooKeeperState{backend}, true
	}
	if r.memory, r.schedule = m, e.Leases(m); config.Tick == 0 {
		r.schedule = e.Orders(m, r.scenario.Server)
	}
}

// serverState hashes the servers' data, and separately its timestamps relative to now.
type serverState interface {
	contents() (content, times uint64)
	// answer is called when a request is delivered, and hashes the part on which its reply depends.
	answer(request *sim.Message) (content, times uint64)
}

type redisState struct {
	*redises
	memory  *memory
	scripts []uint64 // cached by the servers, sorted
}

func (r *redisState) contents() (content, times uint64) {
	content = fold(r.scripts...)
	for _, machine := range r.all {
		content = fold(content)
		for _, key := range machine.Keys() {
			value, ttl, exists := machine.Peek(key)
			if !exists {
				value, ttl, exists = machine.PeekHash(key)
			}
			if exists {
				text, left := r.memory.split(value)
				content, times = fold(content, hashText(key), hashText(text)), fold(times, uint64(ttl), left)
			}
		}
	}
	return content, times
}

func (r *redisState) answer(request *sim.Message) (content, times uint64) {
	content, times = r.contents()
	if len(request.Args) > 1 && strings.EqualFold(request.Args[0], "EVAL") {
		script := fold(hashText(request.To().Name()), hashText(request.Args[1]))
		if i, cached := slices.BinarySearch(r.scripts, script); !cached {
			r.scripts = slices.Insert(r.scripts, i, script)
		}
	}
	return content, times
}

type zooKeeperState struct{ *zooKeeper }

func (z zooKeeperState) contents() (content, times uint64) {
	return z.tree("/"), 0
}

func (z zooKeeperState) answer(request *sim.Message) (content, times uint64) {
	state := z.machine
	if z.ensemble != nil {
		return z.contents()
	}
	if len(request.Args) < 2 || !strings.HasPrefix(request.Args[1], "/") {
		return uint64(len(state.SessionsOf(request.From()))), 0
	}
	place := request.Args[1]
	data, stat, there := state.Peek(place)
	if !there {
		_, parent, exists := state.Peek(path.Dir(place))
		if !exists {
			return 0, 0
		}
		return fold(uint64(parent.Cversion + parent.NumChildren)), 0 // determines the next sequence number
	}
	children := strings.Join(state.Children(place), " ")
	return fold(hashText(string(data)), hashText(children), uint64(stat.EphemeralOwner)), 0
}

// tree hashes a subtree, without times.
func (z zooKeeperState) tree(place string) uint64 {
	state := z.latest()
	data, stat, _ := state.Peek(place)
	sum := fold(hashText(place), hashText(string(data)), uint64(stat.Version), uint64(stat.Cversion),
		uint64(stat.EphemeralOwner))
	for _, name := range state.Children(place) {
		sum = fold(sum, z.tree(path.Join(place, name)))
	}
	return sum
}
