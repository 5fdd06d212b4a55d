package realfaults

import (
	"slices"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// anomalies is a set of the ways in which a lock can be unsafe.
type anomalies int

const (
	overlap    anomalies = 1 << iota // two clients rely on the lock at once
	staleToken                       // a token is not above all earlier ones
)

func (a anomalies) String() string {
	return [...]string{"safe", "overlap", "stale token", "overlap and stale token"}[a]
}

// finding is the result of checking one history.
type finding struct {
	anomalies
	timeline          *checker.Timeline
	exclusion, tokens checker.Verdict
}

// check looks only at what the clients saw. The checker learns of no fault, and so excuses nothing.
func check(t *testing.T, events []history.Event) finding {
	t.Helper()
	events = slices.DeleteFunc(slices.Clone(events), func(e history.Event) bool { return !e.ByClient() })
	f := finding{timeline: checker.NewTimeline(&history.History{Events: events})}
	verdict := func(p checker.Property) checker.Verdict {
		options := checker.Options{Properties: []checker.Property{p}, Guarantees: checker.Guarantees{Fenced: true}}
		return f.timeline.Check(options)[0]
	}
	f.exclusion, f.tokens = verdict(checker.MutualExclusion), verdict(checker.TokenOrder)
	if f.exclusion.GaveUp || !slices.Contains(f.exclusion.By, checker.ByPorcupine) {
		t.Fatalf("Porcupine and the checker have no common verdict: %v", f.exclusion)
	}
	if f.exclusion.Result == checker.Violated {
		f.anomalies |= overlap
	}
	if f.tokens.Result == checker.Violated || !tokensRise(events) {
		f.anomalies |= staleToken
	}
	return f
}

// tokensRise asks Porcupine whether the grants of each name are linearizable as draws from a rising counter.
func tokensRise(events []history.Event) bool {
	calls, grants := map[int]int64{}, map[string][]porcupine.Operation{}
	for _, e := range events {
		if e.Type == history.Invoke {
			calls[e.Process] = e.Index
		} else if e.Type == history.OK && e.F == history.Acquire && e.Token != 0 {
			grants[e.Key] = append(grants[e.Key], porcupine.Operation{Call: calls[e.Process], Return: e.Index, Output: e.Token})
		}
	}
	counter := porcupine.Model{
		Init: func() any { return int64(0) },
		Step: func(last, _, token any) (bool, any) { return token.(int64) > last.(int64), token },
	}
	for _, operations := range grants {
		if !porcupine.CheckOperations(counter, operations) {
			return false
		}
	}
	return true
}

// contendedAt reports whether, at that time, a client waited for a name of which another had a long hold.
func (w *workload) contendedAt(at time.Duration, claims []checker.Claim) bool {
	waiting := map[string]int{}
	for _, e := range w.events {
		switch {
		case e.Time > at || e.F != history.Acquire:
		case e.Type == history.Invoke:
			waiting[e.Key]++
		default:
			waiting[e.Key]--
		}
	}
	return slices.ContainsFunc(claims, func(c checker.Claim) bool {
		return w.clients[c.Process].long && c.Start <= at && at < c.End && waiting[c.Lock] > 0
	})
}
