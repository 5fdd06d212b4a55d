package warning

import (
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
)

// Observed is what fault-free runs have shown of a user-supplied lock.
type Observed struct {
	// Lease is the declared one. Fixed says that the lock keeps it, whatever a scenario asks for.
	Lease time.Duration
	Fixed bool
	// Overlong is for how long a crashed holder kept a rival out, if that was too long to wait for the end.
	Overlong time.Duration
	// Prolonged says that this happened only after renewals, extensions or re-entries.
	Prolonged bool
	// TryWaited is how long a try of a held lock went on without a refusal, if that was long.
	TryWaited time.Duration
	// RepeatsTokens says that what tells a client's holds apart on the server recurs after its restart.
	RepeatsTokens bool
	// TokenRecurred is the first hold of one client that wrote the data of an earlier one, with other data in between.
	TokenRecurred int
	// ForgetsRelease says that a release that has failed does not free the lock when it is repeated.
	ForgetsRelease bool
	// LostInRelease says that a hold was signalled as lost when its release succeeded during a background request.
	LostInRelease bool
	// Patience is how long its Lock was seen to wait for a holder without returning.
	Patience time.Duration
	// KeptByCancel says that the lock stays taken after a holder was cancelled, which cannot know or mend that.
	KeptByCancel bool
	// TTL is the shortest of its keys after an acquire; 0 = none.
	TTL time.Duration
	// Poll is the pause between a waiter's attempts under a long lease, if it is long and nothing else wakes the waiter.
	Poll time.Duration
	// Callback says that the lock runs the critical section itself.
	Callback bool
}

// Census counts what a lock has on its servers and machines, by the warning about its growth.
type Census map[scenarios.Warning]int

// Growth is the censuses before some rounds of contention, and after them and a long rest.
type Growth struct {
	Before, After Census
	Rounds        int
	// PerName is what each further lock name left behind, beyond its directory or its fencing counter.
	PerName Census
}

// leaks are the warnings about a census, with what they count.
var leaks = []struct {
	name scenarios.Warning
	what string
}{
	{scenarios.LeakedKeys, "keys without a TTL"},
	{scenarios.LeakedSubscriptions, "subscriptions"},
	{scenarios.LeakedSessions, "sessions"},
	{scenarios.LeakedNodes, "nodes"},
	{scenarios.LeakedWatches, "watches"},
	{scenarios.LeakedConnections, "connections"},
	{scenarios.LeakedGoroutines, "goroutines"},
	{scenarios.LeakedThreads, "threads"},
	{scenarios.LeakedTasks, "asyncio tasks"},
	{scenarios.LeakedTimers, "timers"},
}

// Exceeds lists what a census has more of than another.
func (c Census) Exceeds(other Census) (names []scenarios.Warning) {
	for _, leak := range leaks {
		if c[leak.name] > other[leak.name] {
			names = append(names, leak.name)
		}
	}
	return names
}

func (r *Recording) leaked() (found []Finding) {
	for _, leak := range leaks {
		before, after := r.Growth.Before[leak.name], r.Growth.After[leak.name]
		switch {
		case after <= before && r.Growth.PerName[leak.name] > 0:
			found = append(found, Finding{Name: leak.name, Text: fmt.Sprintf(
				"%s accumulate with the lock names in use: at least %d more for each", leak.what, r.Growth.PerName[leak.name])})
		case after <= before:
		case r.Growth.Rounds == 0:
			found = append(found, Finding{Name: leak.name, Text: fmt.Sprintf(
				"%d more %s than without faults remained after all holds were released", after-before, leak.what)})
		default:
			found = append(found, Finding{Name: leak.name, Text: fmt.Sprintf(
				"%s accumulate: %d more after %d rounds of contention", leak.what, after-before, r.Growth.Rounds)})
		}
	}
	return found
}

func longLease(r *Recording) string {
	h := r.Observed
	if h.Overlong == 0 || !r.Inspected {
		return ""
	}
	text := fmt.Sprintf("the lease is %v, but a crashed holder kept others out for more than %v", h.Lease, h.Overlong)
	if h.Prolonged {
		text += " after renewals, extensions or re-entries; each should set the lease, not add to it"
	} else if h.TTL > 0 {
		text += fmt.Sprintf("; its key has a TTL of %v", h.TTL.Round(h.Lease/10))
	}
	return text
}

// fixedLease reports a scenario that looks for waits until an expiry, and cannot tell them from prompt ones.
func fixedLease(r *Recording) string {
	if h, s := r.Observed, r.Scenario; !h.Fixed || h.Lease > s.Grace || s.Lease <= s.Grace {
		return ""
	}
	return fmt.Sprintf("the lock keeps a lease of %v where a scenario asks for a long one, so leftovers and lost "+
		"wake-ups that end with the lease go unnoticed; take the lease from the machine", r.Observed.Lease)
}

func slowPolling(r *Recording) string {
	if r.Observed.Poll == 0 || !r.Inspected {
		return ""
	}
	return fmt.Sprintf("under a long lease a waiter looks only every %v, and nothing wakes it; a free lock stays unused "+
		"for that long", r.Observed.Poll.Round(time.Second))
}

func waitingTry(r *Recording) string {
	if r.Observed.TryWaited == 0 || !r.Inspected {
		return ""
	}
	return fmt.Sprintf("TryLock waited at least %v for the holder instead of reporting that the lock is taken",
		millis(r.Observed.TryWaited))
}

func repeatedToken(r *Recording) string {
	if n := r.Observed.TokenRecurred; n > 0 && r.Inspected {
		return fmt.Sprintf("a client's token varies, but its hold number %d wrote that of an earlier one, so a delayed "+
			"release can free a new hold; draw tokens from a larger set", n)
	}
	if !r.Observed.RepeatsTokens || !r.Inspected {
		return ""
	}
	return "a restarted client writes the same tokens as its earlier process, so a delayed release of that process can " +
		"free a new hold"
}

func unretryableRelease(r *Recording) string {
	if !r.Observed.ForgetsRelease || !r.Inspected {
		return ""
	}
	return "after Unlock had failed, calling it again with the server back did not free the lock"
}

func cancelledRelease(r *Recording) string {
	if !r.Observed.KeptByCancel || !r.Inspected {
		return ""
	}
	return "a caller that was cancelled in its critical section left the lock taken; release with a context of its own"
}

// An error within a hastyPart of the time that a Lock was seen to wait is no timeout of its own.
const hastyPart = 4

// contendedError finds a Lock that failed before any fault, far sooner than it gives up on a holder. Other errors under
// contention are accepted, since many locks report "taken" as one.
func contendedError(r *Recording) (string, Site) {
	called, sections := map[int]*history.Event{}, map[int]int{} // by process
	for i := range impact.First(r.History) {
		switch e := &r.Events[i]; {
		case e.F == history.WorkloadEnd:
			return "", Site{}
		case e.F == history.Release && e.Type == history.Invoke:
			sections[e.Process]--
		case e.F != history.Acquire && e.F != history.TryAcquire:
		case e.Type == history.Invoke:
			called[e.Process] = e
		case e.Type == history.OK:
			sections[e.Process]++
		case e.F == history.Acquire && sections[e.Process] == 0 &&
			e.Time-called[e.Process].Time < r.Observed.Patience/hastyPart:
			return fmt.Sprintf("Lock on %s failed after %v without a fault, although it otherwise waits: %s", e.Node,
				millis(e.Time-called[e.Process].Time), e.Error), Site{Call: called[e.Process].Index, At: e.Time}
		}
	}
	return "", Site{}
}
