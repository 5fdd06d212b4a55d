// Package realhistory records and checks the histories of the tests on real servers.
package realhistory

import (
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/history"
)

// Finding is the result of Check.
type Finding struct {
	Anomalies      []anomaly.Anomaly
	LongestOverlap time.Duration
	ContendedUntil time.Duration // the latest of any lock; see anomaly.Report
	StaleToken     bool          // a grant's token is not above all earlier ones of its lock
}

// Has reports whether any lock has an anomaly of this kind.
func (f Finding) Has(kind anomaly.Kind) bool {
	return slices.ContainsFunc(f.Anomalies, func(a anomaly.Anomaly) bool { return a.Kind == kind })
}

// Check applies the check of the table, which excuses nothing, to each lock of a history, and also checks its tokens.
// A lock is stuck if a client waits in vain for the grace period after the event history.Healed.
func Check(events []history.Event, grace time.Duration) Finding {
	finding := Finding{ContendedUntil: -1}
	header := history.Header{Checks: &history.Checks{Grace: grace}}
	for _, name := range lockNames(events) {
		ofLock := slices.DeleteFunc(slices.Clone(events), func(e history.Event) bool { return e.Key != "" && e.Key != name })
		report := anomaly.Check(&history.History{Header: header, Events: ofLock})
		finding.Anomalies = append(finding.Anomalies, report.Anomalies...)
		finding.LongestOverlap = max(finding.LongestOverlap, report.LongestOverlap)
		finding.ContendedUntil = max(finding.ContendedUntil, report.ContendedUntil)
		finding.StaleToken = finding.StaleToken || !tokensRise(ofLock)
	}
	return finding
}

func lockNames(events []history.Event) (names []string) {
	for _, e := range events {
		if (e.F == history.Acquire || e.F == history.TryAcquire) && !slices.Contains(names, e.Key) {
			names = append(names, e.Key)
		}
	}
	return names
}

// tokensRise asks Porcupine whether the grants of a lock are linearizable as draws from a rising counter. Only
// the lowest token that is left can come next, which bounds the search to one order.
func tokensRise(events []history.Event) bool {
	calls := map[int]int64{}
	var grants []porcupine.Operation
	var tokens []int64
	for _, e := range events {
		if e.Type == history.Invoke {
			calls[e.Process] = e.Index
		} else if e.Type == history.OK && e.F == history.Acquire && e.Token != 0 {
			grants = append(grants, porcupine.Operation{Call: calls[e.Process], Return: e.Index, Output: e.Token})
			tokens = append(tokens, e.Token)
		}
	}
	slices.Sort(tokens)
	return porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, _, token any) (bool, any) {
			drawn := state.(int)
			return token == tokens[drawn] && (drawn == 0 || tokens[drawn] > tokens[drawn-1]), drawn + 1
		},
	}, grants)
}
