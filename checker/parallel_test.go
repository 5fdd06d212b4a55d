package checker

import (
	"reflect"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// TestParallelCheck compares the verdicts of a parallel check with those of each property alone. CI runs it with the
// race detector.
func TestParallelCheck(t *testing.T) {
	long.ForChange(t)
	for name, g := range map[string]generator{
		"correct": {clients: 5, reentrant: true, tokens: true, served: true, writes: true},
		"double grant": {
			clients: 5, keys: 2, served: true, facts: true, lease: 3 * time.Second, deadlines: true, pauses: 10,
			defect: doubleGrant,
		},
		"unfair": {clients: 5, blocking: true, doors: true, served: true, defect: servesLast},
	} {
		t.Run(name, func(t *testing.T) {
			g.operations = parallelEvents / 2
			h := g.generate(1)
			h.Events = withHeal(h.Events)
			for i, e := range h.Events {
				if e.F == history.Served {
					h.Events[i].Call++ // the heal has moved the calls
				}
			}
			if len(h.Events) < parallelEvents {
				t.Fatalf("%d events are too few for a parallel check", len(h.Events))
			}
			options := Options{LivenessBound: time.Hour, Guarantees: Guarantees{
				Reentrant: g.reentrant, Fenced: g.tokens, Leased: g.lease > 0, Fair: g.blocking,
			}}
			together := checkUnchanged(t, h, options)
			violated := slices.ContainsFunc(together, func(v Verdict) bool { return v.Result == Violated })
			if together[0].GaveUp || violated != (g.defect != noDefect) {
				t.Fatalf("the history does not test what it should: %v", together)
			}
			if diff := cmp.Diff(checkEach(NewTimeline(h), options), together); diff != "" {
				t.Errorf("the verdicts differ (-alone +together):\n%s", diff)
			}
		})
	}
}

// checkEach gives each property a goroutine. Check's two workers overlap only some pairs of properties, by chance;
// here the race detector sees every pair.
func checkEach(tl *timeline.Timeline, options Options) []Verdict {
	verdicts := make([]Verdict, len(ofLock))
	var group sync.WaitGroup
	for i, j := range ofLock {
		own := options
		own.Properties = []Property{j.name}
		group.Go(func() { verdicts[i] = CheckTimeline(tl, own)[0] })
	}
	group.Wait()
	return verdicts
}

// checkUnchanged is Check, and fails if a property has changed the timeline.
func checkUnchanged(t *testing.T, h *history.History, options Options) []Verdict {
	t.Helper()
	tl, untouched := NewTimeline(h), NewTimeline(h)
	verdicts := CheckTimeline(tl, options)
	untouched.Owners = tl.Owners // it has a function, which cannot be compared
	if !reflect.DeepEqual(tl, untouched) {
		t.Error("a property has changed the timeline")
	}
	return verdicts
}
