package checker

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// seededRuns is how many histories each bug is looked for in, if tests take their time.
const seededRuns = 300

// seeded is a property with histories in which it holds and others in which a bug breaks it.
type seeded struct {
	property Property
	right    func(seed uint64) *history.History
	wrong    func(seed uint64) *history.History
	atLeast  int // bugged histories that must be flagged
	tested   int // right histories of which the verdict must be that it holds
}

// made is a source of histories of the simulated server.
func made(g generator) func(seed uint64) *history.History {
	g.clients, g.operations = 5, 300
	if g.writes {
		g.operations = 400
	}
	return g.generate
}

// queued is a source of histories of the simulated queue.
func queued(bug queueBug) func(seed uint64) *history.History {
	return func(seed uint64) *history.History { return queueHistory(bug, seed) }
}

// unchecked lets a resource accept every write.
func unchecked(source func(uint64) *history.History) func(uint64) *history.History {
	return func(seed uint64) *history.History {
		h := source(seed)
		for i := range h.Events {
			if e := &h.Events[i]; e.F == history.Applied {
				e.Accepted = true
			}
		}
		return h
	}
}

// clobbering lets some refused tries overwrite the record of the holder before they learn that they have lost.
func clobbering(source func(uint64) *history.History) func(uint64) *history.History {
	return func(seed uint64) *history.History {
		rng := rand.New(rand.NewPCG(seed, 8))
		h := source(seed)
		var events []history.Event
		var record *history.Record // what the record says
		for i := range h.Events {
			e := h.Events[i]
			if e.F == history.RecordSet || e.F == history.RecordGone {
				if e.Previous != nil && record != nil {
					e.Previous.Owner = record.Owner
				}
				record = e.Record
			}
			if e.F == history.TryAcquire && e.Type == history.Fail && record != nil && rng.IntN(10) == 0 {
				loser := *record
				loser.Owner = e.Owner
				events = append(events, history.Event{
					Time: e.Time, Process: history.ProcessServer, Node: e.Node, Owner: e.Owner, Type: history.Info,
					F: history.RecordSet, Key: e.Key,
					Command: "GETSET", Previous: record, Record: &loser, Count: 1,
				})
				record = &loser
			}
			events = append(events, e)
		}
		for i := range events {
			events[i].Index = int64(i)
		}
		h.Events = events
		return h
	}
}

// failing lets some releases end in an error.
func failing(source func(uint64) *history.History) func(uint64) *history.History {
	return func(seed uint64) *history.History {
		rng := rand.New(rand.NewPCG(seed, 9))
		h := source(seed)
		for i := range h.Events {
			if e := &h.Events[i]; e.F == history.Release && e.Type == history.OK && rng.IntN(3) == 0 {
				e.Type, e.Error = history.Info, "boom"
			}
		}
		return h
	}
}

// renewing makes histories in which clients hold one after the other for some leases and renew in time, but for so many
// of 100 renewals that never come.
func renewing(forgotten int) func(seed uint64) *history.History {
	const lease = time.Second
	return func(seed uint64) *history.History {
		rng, h := rand.New(rand.NewPCG(seed, 10)), &history.History{Header: history.Header{Lease: lease}}
		now := time.Duration(0)
		add := func(c int, t history.Type, f string, deadline time.Duration) {
			h.Events = append(h.Events, history.Event{
				Index: int64(len(h.Events)), Time: now, Process: c, Node: fmt.Sprintf("c%d", c), Type: t, F: f, Key: "job",
				Deadline: deadline,
			})
		}
		for range 30 {
			c := rng.IntN(4)
			add(c, history.Invoke, history.Acquire, 0)
			add(c, history.OK, history.Acquire, now+lease)
			for range rng.IntN(6) {
				now += lease / 2
				if rng.IntN(100) < forgotten {
					now += lease // it is not renewed any more
					break
				}
				add(c, history.Info, history.Renew, now+lease)
			}
			now += lease / 4
			add(c, history.Invoke, history.Release, 0)
			add(c, history.OK, history.Release, 0)
		}
		return h
	}
}

// leading makes histories in which clients lead one after the other until their holds end by themselves; so many of 100
// are told of that too late.
func leading(late int) func(seed uint64) *history.History {
	const lease = time.Second
	return func(seed uint64) *history.History {
		rng, h := rand.New(rand.NewPCG(seed, 11)), &history.History{Header: history.Header{Lease: lease}}
		add := func(at time.Duration, c int, t history.Type, f string, deadline time.Duration) {
			h.Events = append(h.Events, history.Event{
				Time: at, Process: c, Node: fmt.Sprintf("c%d", c), Type: t, F: f, Key: "job", Deadline: deadline,
			})
		}
		for i := range 30 {
			start := time.Duration(i) * 2 * lease
			add(start, i, history.Invoke, history.Acquire, 0)
			add(start, i, history.OK, history.Acquire, start+lease)
			add(start, i, history.Info, history.Lead, 0)
			over := start + lease
			if rng.IntN(100) < late {
				over += 3 * lease / 2
			}
			add(over, i, history.Info, history.StepDown, 0)
		}
		slices.SortStableFunc(h.Events, func(x, y history.Event) int { return cmp.Compare(x.Time, y.Time) })
		for i := range h.Events {
			h.Events[i].Index = int64(i)
		}
		return h
	}
}

// obeying leaves out the writes that clients sent after the deadline of their hold.
func obeying(source func(uint64) *history.History) func(uint64) *history.History {
	return func(seed uint64) *history.History {
		h := source(seed)
		deadline, late := make(map[int]time.Duration), make(map[int]bool)
		h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool {
			if e.Deadline != 0 {
				deadline[e.Process] = e.Deadline
			}
			if e.F == history.Write && e.Type == history.Invoke {
				late[e.Process] = e.Time >= deadline[e.Process]
			}
			return (e.F == history.Write || e.F == history.Applied) && late[e.Process]
		})
		return h
	}
}

// takingOver lets each new holder find the record of the one before, over by then.
func takingOver(source func(uint64) *history.History) func(uint64) *history.History {
	return func(seed uint64) *history.History {
		h := source(seed)
		var gone *history.Record
		for i := range h.Events {
			e := &h.Events[i]
			if e.F == history.RecordGone && e.Command == history.CommandExpire {
				gone = e.Previous
				e.F = history.Request // nobody saw it go
				e.Previous = nil
			} else if e.F == history.RecordSet && gone != nil {
				gone.Now = e.Record.Now
				e.Previous, gone = gone, nil
			}
		}
		return h
	}
}

// seededOptions are those of all seeded runs: bounds are such that the right histories keep within them.
var seededOptions = Options{
	Guarantees:    Guarantees{Reentrant: true, Fenced: true, Leased: true, Fair: true, Renewed: true},
	LivenessBound: time.Second, Overtakes: 10,
}

// seededBugs has a bug for each property.
func seededBugs() []seeded {
	const lease = 600 * time.Millisecond
	plain := generator{tokens: true, facts: true, writes: true, reentrant: true}
	with := func(change func(*generator)) func(uint64) *history.History {
		g := plain
		change(&g)
		return made(g)
	}
	leased := with(func(g *generator) { g.lease, g.crashes, g.deadlines = 20*lease, 20, true })
	paused := func(g *generator) { g.lease, g.pauses, g.deadlines, g.reentrant = lease, 20, true, false }
	doubled := with(func(g *generator) { g.defect = doubleGrant })
	free := with(func(g *generator) { g.writes = false })
	return []seeded{
		{MutualExclusion, made(plain), doubled, 150, 300},
		{OneLeader, leading(0), leading(20), 290, 300},
		{GrantExclusivity, made(plain), doubled, 300, 300},
		{Linearizability, made(plain), doubled, 300, 300},
		{ReleaseByOwner, made(plain), with(func(g *generator) { g.defect = foreignRelease }), 300, 300},
		{Errors, made(plain), failing(made(plain)), 300, 300},
		{Renewal, renewing(0), renewing(20), 290, 300},
		{Reentrancy, made(plain), with(func(g *generator) { g.defect = freesAtFirst }), 300, 300},
		{TokenOrder, made(plain), with(func(g *generator) { g.defect = tokenGoesBack }), 290, 300},
		{NotEarly, leased, with(func(g *generator) { paused(g); g.defect = endsEarly }), 290, 150},
		{UseInLease, obeying(with(paused)), with(paused), 290, 250},
		{Resource, made(plain), doubled, 150, 300},
		{ResourceFenced, with(paused), unchecked(with(paused)), 100, 290},
		{
			TruthfulRefusal, free,
			with(func(g *generator) { g.writes, g.reentrant, g.defect = false, false, refusesFree }),
			270, 300, // one that falls into a call in which another had the lock too is not noticed
		},
		{
			PhantomEffect, free, with(func(g *generator) { g.writes, g.reentrant, g.defect = false, false, phantomGrant }),
			295, 300,
		},
		{
			Clobber, takingOver(with(func(g *generator) { g.lease, g.crashes = 5*lease, 40 })),
			clobbering(with(func(g *generator) { g.reentrant, g.writes = false, false })), 300, 200,
		},
		{Orphan, queued(noBug), queued(keepsRecord), 300, 300},
		{LostWakeUp, queued(noBug), queued(forgetsNext), 300, 300},
		{Starvation, queued(noBug), queued(passesOver), 250, 300},
		{Order, queued(noBug), queued(passesOver), 300, 300},
		{Recovery, queued(noBug), queued(losesAnswer), 290, 300},
		{SessionExpiry, queued(noBug), queued(keepsSession), 290, 290},
	}
}

// TestBugOfEachProperty has a bug built in for each property and counts the runs in which it is noticed; a correct
// history is never flagged, and puts the property to the test.
func TestBugOfEachProperty(t *testing.T) {
	bugs := seededBugs()
	var covered []Property
	for _, bug := range bugs {
		covered = append(covered, bug.property)
		t.Run(string(bug.property), func(t *testing.T) {
			options := seededOptions
			options.Properties = []Property{bug.property}
			right, wrong, runs := 0, 0, seededRuns
			if !long.IsRelease() {
				runs /= 10
			}
			for seed := range uint64(runs) {
				switch v := Check(bug.right(seed), options)[0]; v.Result {
				case Violated:
					t.Fatalf("seed %d: a correct history is accused: %s", seed, v)
				case Holds:
					right++
				default:
					if seed == 0 {
						t.Log(v)
					}
				}
				v := Check(bug.wrong(seed), options)[0]
				if v.Result == Violated {
					wrong++
				} else if seed == 0 {
					t.Log(v)
				}
			}
			t.Logf("%s: the bug is found in %d of %d runs; the correct history holds in %d", bug.property, wrong,
				runs, right)
			if least := bug.atLeast * runs / seededRuns; wrong < least-1 {
				t.Errorf("the bug is found in %d of %d runs, want at least %d", wrong, runs, least)
			}
			if least := bug.tested * runs / seededRuns; right < least-1 {
				t.Errorf("the correct history holds in %d of %d runs, want at least %d", right, runs, least)
			}
		})
	}
	for _, p := range Properties() {
		if !slices.Contains(covered, p) {
			t.Errorf("no bug is built in for %s", p)
		}
	}
}
