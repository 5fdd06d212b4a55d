package measure

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// Outcome is the result of a call.
type Outcome uint8

// The outcomes of calls.
const (
	Done      Outcome = iota // it did what was asked; of an acquire: the caller has got the lock
	Reentered                // an acquire by somebody who held the lock already
	Refused
	Unknown // an error in place of an answer
	Open    // no answer before the end, or before the caller's
)

// String names the outcome.
func (o Outcome) String() string {
	return [...]string{"done", "re-entry", "refused", "unknown", "open"}[o]
}

// Call is one call of a client.
type Call struct {
	*history.Event // by which it was made
	Outcome        Outcome
	Took           time.Duration // to its return, or to the end of the caller or of the run
	begin, end     int           // positions of events; end is timeline.None if it lasted as long as the run
	neverWaits     bool          // it is a job's call that was skipped, or the whole life of a leader loop
}

// Acquires reports whether it asks for a lock.
func (c *Call) Acquires() bool { return c.F == history.Acquire || c.F == history.TryAcquire }

// Waits reports whether it is an acquire that waits for its turn. One attempt that is refused at once does not, and
// neither does a leader loop, or a job's call that returns at once without work.
func (c *Call) Waits() bool {
	return !c.neverWaits && (c.F == history.Acquire || c.F == history.TryAcquire && c.Wait > 0)
}

// Run is what has been collected of one history.
type Run struct {
	*timeline.Timeline
	End   time.Duration   // of the history, in simulated time
	Calls []Call          // in the order in which they were made
	Holds []checker.Claim // by lock, and by start
	// Requests and WakeUps are when the server executed a request and when it sent the event of a watch. The history of a
	// run on Redis does not have them all; runner.Outcome has.
	Requests, WakeUps []time.Duration
	// Busy has the periods in which each server worked, if servers take time.
	Busy [][]Period

	measured *timeline.Timeline // its claims are the Holds
}

// Of measures a run by its whole holds, whatever a gate excuses.
func Of(tl *timeline.Timeline) (*Run, error) {
	r, err := OfClaims(tl.Unexcused())
	if err == nil {
		r.Timeline = tl // only the original can be checked
	}
	return r, err
}

// OfClaims measures a run as a gate sees it: a hold lacks the time that a fault excuses.
func OfClaims(tl *timeline.Timeline) (*Run, error) {
	if tl.Err != nil {
		return nil, tl.Err
	}
	r := &Run{Timeline: tl, Holds: checker.Claims(tl), measured: tl}
	crashes := map[int]int{} // by process
	for i := range tl.Events {
		e := &tl.Events[i]
		r.End = e.Time
		switch {
		case e.F == history.Crash && crashes[e.Process] == 0:
			crashes[e.Process] = i
		case e.F == history.Request && e.Command == "event":
			r.WakeUps = append(r.WakeUps, e.Time)
		case e.F == history.Request:
			r.Requests = append(r.Requests, e.Time)
		}
	}
	began := map[int64]bool{} // the returns by which holds began
	for i := range r.Holds {
		began[r.Holds[i].Acquire] = true
	}
	for _, x := range tl.Calls() {
		c := Call{Event: &tl.Events[x.Begin], Outcome: Open, begin: x.Begin, end: x.End}
		c.Took = r.End - c.Time
		if at := crashes[c.Process]; at != 0 && c.end == timeline.None {
			c.end = at
		} else if c.end != timeline.None {
			c.Outcome = c.outcome(&tl.Events[c.end], began)
		}
		if c.end != timeline.None {
			c.Took = tl.Events[c.end].Time - c.Time
		}
		c.neverWaits = tl.Header.Loop != nil
		r.Calls = append(r.Calls, c)
	}
	return r, nil
}

// MarkSkipped names the calls of a job that returned without work and without waiting, by the indexes of their
// invocations. The history does not show that; runner.Outcome does.
func (r *Run) MarkSkipped(invocations []int64) {
	for _, index := range invocations {
		i, found := slices.BinarySearchFunc(r.Calls, index, func(c Call, n int64) int { return cmp.Compare(c.Index, n) })
		if found {
			r.Calls[i].neverWaits = true
		}
	}
}

func (c *Call) outcome(answer *history.Event, began map[int64]bool) Outcome {
	switch {
	case answer.Type == history.Fail:
		return Refused
	case answer.Type == history.Info:
		return Unknown
	case c.Acquires() && !began[answer.Index]:
		return Reentered
	}
	return Done
}

// Queue has for each event how many waited for any of the locks after it.
func (r *Run) Queue() []int {
	waiting := make([]int, len(r.Events))
	for i := range r.Calls {
		if c := &r.Calls[i]; c.Waits() {
			waiting[c.begin]++
			if c.end != timeline.None {
				waiting[c.end]--
			}
		}
	}
	for i := 1; i < len(waiting); i++ {
		waiting[i] += waiting[i-1]
	}
	return waiting
}

// Overlaps is how long each stretch lasted in which a lock had holders that exclude each other. In a measurement of a
// lock it is, as in the table, for how long each hold was one too many.
func (r *Run) Overlaps() Distribution {
	var all Distribution
	if r.Header.HasTableResults() {
		for _, length := range anomaly.OverlapsIn(r.History).Lengths {
			all = append(all, int64(length))
		}
		return Merge(all)
	}
	for _, lock := range r.History.Locks() {
		for _, o := range exclusion.Overlaps(cmp.Or(r.measured, r.Timeline), lock) {
			if o.From < o.To {
				all = append(all, int64(o.To-o.From))
			}
		}
	}
	return Merge(all)
}

// Overtakes is for each wait how many got the lock in that time who had asked later. A wait without a grant counts
// only if it was overtaken.
func (r *Run) Overtakes() Distribution {
	asked := map[string][]*Call{} // by lock
	for i := range r.Calls {
		if c := &r.Calls[i]; c.Waits() && c.Outcome != Reentered {
			asked[c.Key] = append(asked[c.Key], c)
		}
	}
	var all Distribution
	for _, calls := range asked { // order-free: the counts are sorted
		places := make([]int, len(calls)) // in the order of asking, by when their waits ended
		for i := range places {
			places[i] = i
		}
		slices.SortStableFunc(places, func(a, b int) int {
			return cmp.Compare(calls[a].Time+calls[a].Took, calls[b].Time+calls[b].Took)
		})
		var before []int // the places of those who have got it, in order
		for _, place := range places {
			k, _ := slices.BinarySearch(before, place)
			granted := calls[place].Outcome == Done
			if granted || k < len(before) {
				all = append(all, int64(len(before)-k))
			}
			if granted {
				before = slices.Insert(before, k, place)
			}
		}
	}
	return Merge(all)
}
