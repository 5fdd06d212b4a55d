package realfaults

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/dev/realhistory"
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
	timeline          *timeline.Timeline
	exclusion, tokens checker.Verdict
}

// check looks only at what the clients saw. The checker is a second opinion; it learns of no fault to excuse.
func check(t *testing.T, events []history.Event) finding {
	t.Helper()
	events = slices.DeleteFunc(slices.Clone(events), func(e history.Event) bool { return !e.ByClient() })
	f := finding{timeline: checker.NewTimeline(&history.History{Events: events})}
	verdict := func(p checker.Property) checker.Verdict {
		guarantees := checker.Guarantees{Fenced: true, Reentrant: true}
		options := checker.Options{Properties: []checker.Property{p}, Guarantees: guarantees}
		return checker.CheckTimeline(f.timeline, options)[0]
	}
	f.exclusion, f.tokens = verdict(checker.MutualExclusion), verdict(checker.TokenOrder)
	if f.exclusion.GaveUp || !slices.Contains(f.exclusion.By, findings.ByPorcupine) {
		t.Fatalf("Porcupine and the checker have no common verdict: %v", f.exclusion)
	}
	shared := realhistory.Check(events, 0)
	if shared.Has(anomaly.Overlap) != (f.exclusion.Result == checker.Violated) {
		t.Fatalf("the history has the anomalies %v, but the checker says: %v", shared.Anomalies, f.exclusion)
	}
	if shared.Has(anomaly.Overlap) {
		f.anomalies |= overlap
	}
	if shared.StaleToken || f.tokens.Result == checker.Violated {
		f.anomalies |= staleToken
	}
	return f
}

// contendedAt reports whether, at that time, a client waited for a name of which another had a long hold.
func (w *workload) contendedAt(at time.Duration, claims []checker.Claim) bool {
	waiting := map[string]int{}
	for _, e := range w.Events() {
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
