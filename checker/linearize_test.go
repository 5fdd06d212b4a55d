package checker

import (
	"flag"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/property/answers"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// stepsOf is what was asked of the first lock of a history.
func stepsOf(tl *timeline.Timeline, options Options) *linearizability.History {
	return answers.Steps(tl, tl.Locks[0], options)
}

var differential = flag.Int("checker.differential", 20_000, "random histories to compare with Porcupine")

// TestAgainstPorcupine compares the search with Porcupine on small random histories, legal and illegal ones, with lost
// replies, lapses and deadlines among them. The two share the sequential lock but nothing of the search.
func TestAgainstPorcupine(t *testing.T) {
	runs := *differential
	if !long.IsRelease() {
		runs /= 10
	}
	count := make(map[linearizability.Result]int)
	for seed := range runs {
		rng := rand.New(rand.NewPCG(uint64(seed), 2))
		g := generator{
			clients: 2 + rng.IntN(4), operations: 3 + rng.IntN(12), reentrant: rng.IntN(2) == 0,
			blocking: rng.IntN(4) == 0, lost: 20 * rng.IntN(2), noise: 8 * rng.IntN(2),
			defect: defect(rng.IntN(5)),
		}
		h := g.generate(uint64(seed))
		if rng.IntN(3) == 0 {
			h = randomAnswers(rng, g.reentrant)
		}
		options := Options{Guarantees: Guarantees{Reentrant: g.reentrant, Leased: rng.IntN(2) == 0}}.WithDefaults()
		blemish(h, rng, options.Guarantees.Leased)
		if err := h.Validate(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		tl := NewTimeline(h)
		if len(tl.Locks) == 0 {
			continue
		}
		steps := stepsOf(tl, options)
		want := steps.UpTo(math.MaxInt32).Porcupine()
		got := steps.Check()
		count[want]++
		if got.Result != want {
			t.Fatalf("seed %d: the search says %v (%s), Porcupine %v\n%s", seed, got.Result, got.Limit, want, listing(h))
		}
		if got.Result == linearizability.Illegal {
			if r := got.Window.Porcupine(); r != linearizability.Illegal {
				t.Fatalf("seed %d: Porcupine says %v of the last steps\n%s", seed, r, listing(h))
			}
			comparePrefix(t, seed, steps, got.Step)
		}
	}
	t.Logf("%v", count)
	if count[linearizability.Legal] < runs/10 || count[linearizability.Illegal] < runs/10 {
		t.Errorf("too one-sided to say much: %v", count)
	}
}

// comparePrefix checks that the failing step is the first that Porcupine cannot explain either.
func comparePrefix(t *testing.T, seed int, steps *linearizability.History, failing *linearizability.Step) {
	t.Helper()
	if r := steps.UpTo(failing.Return).Porcupine(); r != linearizability.Illegal {
		t.Fatalf("seed %d: Porcupine says %v of the history up to the failing step", seed, r)
	}
	if r := steps.UpTo(failing.Return - 1).Porcupine(); r != linearizability.Legal {
		t.Fatalf("seed %d: Porcupine says %v of the history before the failing step", seed, r)
	}
}

// blemish adds what the generator's server does not know: lapses and deadlines, which make some illegal histories
// legal and the other way round.
func blemish(h *history.History, rng *rand.Rand, leased bool) {
	if leased {
		for i := range h.Events {
			if e := &h.Events[i]; e.Type == history.OK && e.F != history.Release && rng.IntN(2) == 0 {
				e.Deadline = e.Time + time.Duration(rng.IntN(600))*time.Millisecond
			}
		}
		return
	}
	if rng.IntN(2) == 0 || len(h.Events) == 0 {
		return
	}
	var events []history.Event
	for _, e := range h.Events {
		events = append(events, e)
		if rng.IntN(5) == 0 {
			fact := history.Event{
				Time:    e.Time,
				Process: history.ProcessServer,
				Type:    history.Info,
				F:       history.RecordGone,
				Key:     "job",
				Command: history.CommandExpire,
			}
			fact.Previous = &history.Record{Owner: e.Node}
			events = append(events, fact)
		}
	}
	for i := range events {
		events[i].Index = int64(i)
		if events[i].Process >= 0 {
			events[i].Owner = events[i].Node
		}
	}
	h.Events = events
}

// TestSearchLimits checks that what is too much for the search is said to be unknown, and never takes for ever.
func TestSearchLimits(t *testing.T) {
	h := &history.History{}
	add := func(p int, typ history.Type, f string) {
		i := len(h.Events)
		h.Events = append(h.Events, history.Event{
			Index: int64(i), Time: time.Duration(i), Process: p, Node: "c", Type: typ, F: f, Key: "job",
		})
	}
	const slots = 256 // operations under way at one time
	for p := range slots + 1 {
		add(p, history.Invoke, history.Acquire)
	}
	add(0, history.OK, history.Acquire)
	v := Check(h, Options{Properties: []Property{Linearizability}})[0]
	if v.Result != Unknown {
		t.Errorf("got %s, want unknown", v)
	}
}

// TestManyClients checks histories that a search without the lock's structure does not finish: many clients whose
// tries fail, and many lost replies.
func TestManyClients(t *testing.T) {
	long.ForChange(t)
	for _, g := range []generator{
		{clients: 100, operations: 3000},
		{clients: 100, operations: 3000, blocking: true},
		{clients: 100, operations: 3000, defect: doubleGrant},
		{clients: 10, operations: 1000, lost: 2, reentrant: true},
	} {
		want := Holds
		if g.defect == doubleGrant {
			want = Violated
		}
		for seed := range uint64(3) {
			options := Options{Properties: []Property{Linearizability}, Guarantees: Guarantees{Reentrant: g.reentrant}}
			v := Check(g.generate(seed), options)[0]
			if v.Result != want {
				t.Errorf("%+v, seed %d: got %s, want %s", g, seed, v, want)
			}
		}
	}
}

// randomAnswers makes a small history in which clients are answered at random, with no server behind it. Half of the
// answers follow what a client holds, so that some histories are legal.
func randomAnswers(rng *rand.Rand, reentrant bool) *history.History {
	h := &history.History{}
	type state struct {
		process, depth int
		f              string
	}
	clients := make([]state, 2+rng.IntN(4))
	next := len(clients)
	for i := range clients {
		clients[i].process = i
	}
	add := func(p int, t history.Type, f string) {
		n := len(h.Events)
		h.Events = append(h.Events, history.Event{
			Index: int64(n), Time: time.Duration(n), Process: p, Node: "c", Type: t, F: f, Key: "job",
		})
	}
	held := none // the process that most likely holds
	for calls, want := 0, 3+rng.IntN(12); ; {
		i := rng.IntN(len(clients))
		c := &clients[i]
		switch {
		case c.f == "" && calls == want:
			open := false
			for _, other := range clients {
				open = open || other.f != ""
			}
			if !open {
				return h
			}
		case c.f == "":
			calls++
			c.f = []string{history.TryAcquire, history.TryAcquire, history.Acquire, history.Release}[rng.IntN(4)]
			if c.depth > 0 && rng.IntN(3) > 0 {
				c.f = history.Release
			}
			add(c.process, history.Invoke, c.f)
		case rng.IntN(12) == 0: // It dies, and another process goes on.
			if rng.IntN(2) == 0 {
				add(c.process, history.Crash, c.f)
				h.Events[len(h.Events)-1].Type, h.Events[len(h.Events)-1].F = history.Info, history.Crash
			} else {
				add(c.process, history.Info, c.f)
			}
			if held == c.process && rng.IntN(2) == 0 {
				held = none
			}
			*c = state{process: next}
			next++
		default:
			free := held == none || held == c.process && reentrant
			ok := c.f == history.Acquire || c.f == history.Release && held == c.process || c.f == history.TryAcquire && free
			if c.f != history.Acquire && rng.IntN(20) == 0 {
				ok = !ok
			}
			if c.f == history.Acquire && !free && rng.IntN(8) > 0 {
				continue // it goes on waiting
			}
			add(c.process, map[bool]history.Type{true: history.OK, false: history.Fail}[ok], c.f)
			switch {
			case ok && c.f == history.Release:
				if c.depth--; c.depth <= 0 {
					c.depth, held = 0, none
				}
			case ok:
				c.depth++
				held = c.process
			}
			c.f = ""
		}
		if len(h.Events) > 200 {
			return h // everybody waits for a lock that nobody will release
		}
	}
}

// TestWitnessAgainstSearch compares the replay with the search. What can be replayed is legal; what is not legal
// cannot be replayed. A history that is legal but cannot be replayed has a server whose own order is not: only a server
// with a defect has one.
func TestWitnessAgainstSearch(t *testing.T) {
	runs := *differential
	if !long.IsRelease() {
		runs /= 10
	}
	agreed, abstained := make(map[Result]int), 0
	for seed := range runs {
		rng := rand.New(rand.NewPCG(uint64(seed), 8))
		g := generator{
			clients: 2 + rng.IntN(4), operations: 3 + rng.IntN(12), reentrant: rng.IntN(2) == 0,
			blocking: rng.IntN(4) == 0, crashes: 100 * rng.IntN(2), served: true, noise: 8 * rng.IntN(2),
			defect: []defect{noDefect, doubleGrant, foreignRelease, freesAtFirst, refusesFree, phantomGrant}[rng.IntN(6)],
		}
		h := g.generate(uint64(seed))
		options := Options{Guarantees: Guarantees{Reentrant: g.reentrant}}.WithDefaults()
		tl := NewTimeline(h)
		if len(tl.Locks) == 0 || len(tl.Locks[0].Served) == 0 {
			continue
		}
		found := stepsOf(tl, options).Check().Result
		if found == linearizability.Unknown {
			continue
		}
		legal, usable := answers.Witness(tl, tl.Locks[0], options)
		if !usable { // The server let in, or out, somebody who was never told.
			if g.defect == noDefect && g.noise == 0 {
				t.Fatalf("seed %d: the order of a correct server says nothing\n%s", seed, listing(h))
			}
			abstained++
			continue
		}
		switch {
		case legal && found == linearizability.Illegal:
			t.Fatalf("seed %d: the replay is legal and the search says that nothing is\n%s", seed, listing(h))
		case !legal && found == linearizability.Legal && g.defect == noDefect && g.noise == 0:
			t.Fatalf("seed %d: a correct server cannot be replayed\n%s", seed, listing(h))
		case legal:
			agreed[Holds]++
		case found == linearizability.Illegal:
			agreed[Violated]++
		default:
			agreed[Unknown]++
		}
	}
	t.Logf("legal in both, illegal in both, illegal in the server's order alone: %v; %d times the order said nothing",
		agreed, abstained)
	if abstained > runs/20 {
		t.Errorf("%d times of %d the order of the server said nothing", abstained, runs)
	}
	for _, r := range []Result{Holds, Violated, Unknown} {
		if agreed[r] == 0 {
			t.Errorf("no history was %s: too one-sided to say much", r)
		}
	}
}
