package exclusion

import (
	"cmp"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/bounded"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// HoldStep is an operation of the hold model: a claim begins, or it ends by a release, an expiry, a loss or a crash.
// An acquire of unknown outcome begins none, and a release of unknown outcome ends its claim.
type HoldStep struct {
	Claim *timeline.Claim
	Ends  bool
}

// HoldModel is the sequential specification of what clients observe. Its state is the open claims, by their start.
func HoldModel(tl *timeline.Timeline) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return []*timeline.Claim(nil) },
		Step: func(state, input, _ any) (bool, any) {
			holders, step := state.([]*timeline.Claim), input.(HoldStep)
			at, open := slices.BinarySearchFunc(holders, step.Claim, func(x, y *timeline.Claim) int {
				return cmp.Or(x.Start.Compare(y.Start), x.Client-y.Client, x.Acquire-y.Acquire)
			})
			switch {
			case step.Ends && open:
				return true, slices.Concat(holders[:at], holders[at+1:])
			case !step.Ends && Admits(tl, step.Claim.Access, holders):
				return true, slices.Concat(holders[:at], []*timeline.Claim{step.Claim}, holders[at:])
			}
			return false, state
		},
		Equal: func(x, y any) bool { return slices.Equal(x.([]*timeline.Claim), y.([]*timeline.Claim)) },
	}
}

// HoldOperations renders claims for Porcupine. With whole, an acquire or release may take effect anywhere
// between its call and its return; without, a claim is pinned to its own start and end.
func HoldOperations(tl *timeline.Timeline, claims []timeline.Claim, whole bool) []porcupine.Operation {
	type stamp struct {
		time time.Duration
		rank int // at one time: ends of earlier claims, then claims in order, then returns of releases
		into *int64
	}
	operations := make([]porcupine.Operation, 0, 2*len(claims))
	stamps := make([]stamp, 0, 4*len(claims))
	add := func(step HoldStep, call, ret stamp) {
		operations = append(operations, porcupine.Operation{ClientId: step.Claim.Client, Input: step})
		o := &operations[len(operations)-1]
		call.into, ret.into = &o.Call, &o.Return
		stamps = append(stamps, call, ret)
	}
	for k := range claims {
		c := &claims[k]
		if c.Empty() {
			continue
		}
		start, end := stamp{time: c.Start.Time, rank: k + 1}, stamp{time: c.End.Time}
		if end.time == start.time {
			end = start
		}
		called, returned := start, end
		if o := &tl.Operations[c.Acquire]; whole && !c.Continued && o.Ret == c.Start.Position {
			called = stamp{time: tl.Events[o.Call].Time}
		}
		if whole && c.Ending == timeline.EndsReleased {
			if o := &tl.Operations[tl.OperationAt(c.End.Position)]; o.Outcome() != history.Info {
				returned = stamp{time: tl.Events[o.Ret].Time, rank: timeline.Forever}
			}
		}
		if add(HoldStep{c, false}, called, start); c.Ending != timeline.EndsNot {
			add(HoldStep{c, true}, end, returned)
		}
	}
	slices.SortStableFunc(stamps, func(x, y stamp) int { return cmp.Or(cmp.Compare(x.time, y.time), x.rank-y.rank) })
	for i, s := range stamps {
		*s.into = int64(i)
	}
	return operations
}

// FirstConflict returns the first claim of a lock that Porcupine cannot admit, or nil. Only one order needs a check:
// a claim that takes effect earlier in its acquire, or ends later in its release, admits nothing more.
func FirstConflict(tl *timeline.Timeline, log *timeline.Lock) *timeline.Claim {
	operations := HoldOperations(tl, log.Claims, false)
	slices.SortFunc(operations, func(x, y porcupine.Operation) int { return cmp.Compare(x.Call, y.Call) })
	illegal := bounded.FirstIllegal(HoldModel(tl), operations)
	if illegal == nil {
		return nil
	}
	return illegal.Input.(HoldStep).Claim
}

// DecideHolds has Porcupine decide whether the claims of each lock obey the conflict rule. The sweep, which reports
// whether it found a conflict, is the cross-check, and describes the violations.
func DecideHolds(tl *timeline.Timeline, sweep func(*timeline.Lock) bool) findings.Verdict {
	v := findings.Verdict{Result: findings.Holds, By: []string{findings.ByPorcupine, findings.BySweep}}
	for _, log := range tl.Locks {
		answer := linearizability.Legal
		if FirstConflict(tl, log) != nil {
			answer, v.Result = linearizability.Illegal, findings.Violated
		}
		if sweep(log) != (answer == linearizability.Illegal) {
			return Disagreement(log, findings.BySweep, answer)
		}
	}
	return v
}

// Disagreement is the verdict when Porcupine contradicts the answer of another check.
func Disagreement(log *timeline.Lock, other string, answer linearizability.Result) findings.Verdict {
	says := "accepts"
	if answer == linearizability.Illegal {
		says = "rejects"
	}
	v := findings.GiveUp("internal error: Porcupine %s the history of %s and picklock's %s does not; please report it",
		says,
		log.Key, other)
	v.Disagreement = true
	return v
}
