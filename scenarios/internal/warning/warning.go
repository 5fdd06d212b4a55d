// Package warning finds the defects that break no declared guarantee. Each is a function of a run's recording.
package warning

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// Recording is what a run has shown.
type Recording struct {
	*history.History

	Scenario *scenarios.Scenario
	// Requests is needed only in a scenario with a Warning.
	Requests []requests.Request
	Observed Observed
	Growth   Growth
	// Inspected says that this is the run of its scenario that reports what every run would show.
	Inspected bool
	// LateSignal is the return of the first successful release whose hold was then signalled as lost; nil = none.
	LateSignal *history.Event
	// Candidates are the keys that an application writes before its work.
	Candidates []string
	// Leftovers are what the audit after the run has found.
	Leftovers []Leftover
	// Sealed is when the audit or the recovery check began. A counterexample can show nothing after that.
	Sealed time.Duration
	// Overslept says that a waiter of the workload was made late, other than sparingly in a warning's own scenario.
	Overslept bool
	// Hindered are the machines with an open call that lacked a reply at the end, or had a dead connection.
	Hindered []string
	// Overdue are the other open calls for which the run has waited in vain.
	Overdue []OverdueCall
	// RepeatedInVain are the indexes of the results of calls for which requests.Watch.RepeatedInVain was true.
	RepeatedInVain []int64
	// BlockedLoop is nil unless a guest's event loop was blocked.
	BlockedLoop *sim.BlockedLoop
}

// Finding is a warning with its evidence.
type Finding struct {
	Name scenarios.Warning
	Text string
	// Site is zero unless a request or a call is concerned.
	Site Site
}

// detectors return their evidence, or "", and its site.
var detectors = []struct {
	name   scenarios.Warning
	detect func(*Recording) (string, Site)
	// probe says that it needs the workload of a scenario that names it.
	probe bool
}{
	{scenarios.IgnoresContext, ignoresContext, true},
	{scenarios.BusyWaiting, busyWaiting, true},
	{scenarios.MinorityStall, minorityStall, true},
	{scenarios.FragileRenewal, fragileRenewal, true},
	{scenarios.SelfBlocking, selfBlocking, true},
	{scenarios.LongLease, habit(longLease, acquired), false},
	{scenarios.FixedLease, habit(fixedLease, nil), false},
	{scenarios.SlowPolling, habit(slowPolling, acquired), false},
	{scenarios.UnknownDeadline, habit(unknownDeadline, nil), false},
	{scenarios.AssumedDeadline, habit(assumedDeadline, nil), false},
	{scenarios.LateLossSignal, habit(lateLossSignal, nil), false},
	{scenarios.UnretryableRelease, habit(unretryableRelease, released), false},
	{scenarios.WaitingTry, habit(waitingTry, tried), false},
	{scenarios.RepeatedToken, habit(repeatedToken, acquired), false},
	{scenarios.CancelledRelease, habit(cancelledRelease, released), false},
	{scenarios.ContendedError, contendedError, false},
	{scenarios.HungCall, overdueCall, false},
}

// Find lists the warnings of a run.
func Find(r *Recording) []Finding {
	finders := subject.Table[func(*Recording) []Finding]{Lock: ofLock, Job: ofJob, Loop: ofApplication}
	found := finders.For(subject.Of(&r.Header))(r)
	if b := r.BlockedLoop; b != nil {
		found = append(found, Finding{Name: scenarios.BlockedEventLoop, Text: fmt.Sprintf(
			"a blocking call at %s stopped the event loop of %s for %v", b.Site, b.Machine, b.For.Round(10*time.Microsecond))})
	}
	return found
}

func ofLock(r *Recording) (found []Finding) {
	for _, d := range detectors {
		if d.probe && d.name != r.Scenario.Warning || !d.probe && !r.Header.Opaque {
			continue
		}
		if text, site := d.detect(r); text != "" {
			found = append(found, Finding{d.name, text, site})
		}
	}
	return append(found, r.leaked()...)
}

func (r *Recording) first(f string) int {
	return slices.IndexFunc(r.Events, func(e history.Event) bool { return e.F == f })
}

func (r *Recording) faulty() bool { return impact.First(r.History) < len(r.Events) }

func millis(d time.Duration) time.Duration { return d.Round(time.Millisecond) }
