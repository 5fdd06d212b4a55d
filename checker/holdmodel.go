package checker

import (
	"cmp"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/bounded"
	"github.com/picklock-dev/picklock/checker/linearizability"
)

// The values of Verdict.By.
const (
	ByPorcupine = "porcupine"
	bySweep     = "sweep"   // over the claims in order of time
	bySearch    = "search"  // for an order that fits, see package linearizability
	byKeys      = "keys"    // the recorded state of the keys
	byWitness   = "witness" // a replay of the order in which the server executed the calls
)

// holdStep is an operation of the hold model: a claim begins, or it ends by a release, an expiry, a loss or a crash.
// An acquire of unknown outcome begins none, and a release of unknown outcome ends its claim.
type holdStep struct {
	claim *claim
	ends  bool
}

// holdModel is the sequential specification of what clients observe. Its state is the open claims, by their start.
func (tl *Timeline) holdModel() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return []*claim(nil) },
		Step: func(state, input, _ any) (bool, any) {
			holders, step := state.([]*claim), input.(holdStep)
			at, open := slices.BinarySearchFunc(holders, step.claim, func(x, y *claim) int {
				return cmp.Or(x.start.compare(y.start), x.client-y.client, x.acquire-y.acquire)
			})
			switch {
			case step.ends && open:
				return true, slices.Concat(holders[:at], holders[at+1:])
			case !step.ends && tl.admits(step.claim.access, holders):
				return true, slices.Concat(holders[:at], []*claim{step.claim}, holders[at:])
			}
			return false, state
		},
		Equal: func(x, y any) bool { return slices.Equal(x.([]*claim), y.([]*claim)) },
	}
}

// holdOperations renders claims for Porcupine. With whole, an acquire or release may take effect anywhere
// between its call and its return; without, a claim is pinned to its own start and end.
func (tl *Timeline) holdOperations(claims []claim, whole bool) []porcupine.Operation {
	type stamp struct {
		time time.Duration
		rank int // at one time: ends of earlier claims, then claims in order, then returns of releases
		into *int64
	}
	operations := make([]porcupine.Operation, 0, 2*len(claims))
	stamps := make([]stamp, 0, 4*len(claims))
	add := func(step holdStep, call, ret stamp) {
		operations = append(operations, porcupine.Operation{ClientId: step.claim.client, Input: step})
		o := &operations[len(operations)-1]
		call.into, ret.into = &o.Call, &o.Return
		stamps = append(stamps, call, ret)
	}
	for k := range claims {
		c := &claims[k]
		if c.empty() {
			continue
		}
		start, end := stamp{time: c.start.time, rank: k + 1}, stamp{time: c.end.time}
		if end.time == start.time {
			end = start
		}
		called, returned := start, end
		if o := &tl.operations[c.acquire]; whole && !c.continued && o.ret == c.start.position {
			called = stamp{time: tl.Events[o.call].Time}
		}
		if whole && c.ending == EndsReleased {
			if o := &tl.operations[tl.operationAt(c.end.position)]; o.outcome() != history.Info {
				returned = stamp{time: tl.Events[o.ret].Time, rank: forever}
			}
		}
		if add(holdStep{c, false}, called, start); c.ending != EndsNot {
			add(holdStep{c, true}, end, returned)
		}
	}
	slices.SortStableFunc(stamps, func(x, y stamp) int { return cmp.Or(cmp.Compare(x.time, y.time), x.rank-y.rank) })
	for i, s := range stamps {
		*s.into = int64(i)
	}
	return operations
}

// firstConflict returns the first claim of a lock that Porcupine cannot admit, or nil. Only one order needs a check:
// a claim that takes effect earlier in its acquire, or ends later in its release, admits nothing more.
func (tl *Timeline) firstConflict(log *lockLog) *claim {
	operations := tl.holdOperations(log.claims, false)
	slices.SortFunc(operations, func(x, y porcupine.Operation) int { return cmp.Compare(x.Call, y.Call) })
	illegal := bounded.FirstIllegal(tl.holdModel(), operations)
	if illegal == nil {
		return nil
	}
	return illegal.Input.(holdStep).claim
}

// decideHolds has Porcupine decide whether the claims of each lock obey the conflict rule. The sweep, which reports
// whether it found a conflict, is the cross-check, and describes the violations.
func (tl *Timeline) decideHolds(sweep func(*lockLog) bool) Verdict {
	v := Verdict{Result: Holds, By: []string{ByPorcupine, bySweep}}
	for _, log := range tl.locks {
		answer := linearizability.Legal
		if tl.firstConflict(log) != nil {
			answer, v.Result = linearizability.Illegal, Violated
		}
		if sweep(log) != (answer == linearizability.Illegal) {
			return disagreement(log, bySweep, answer)
		}
	}
	return v
}

func disagreement(log *lockLog, other string, answer linearizability.Result) Verdict {
	says := "accepts"
	if answer == linearizability.Illegal {
		says = "rejects"
	}
	v := gaveUp("internal error: Porcupine %s the history of %s and picklock's %s does not; please report it", says,
		log.key, other)
	v.Disagreement = true
	return v
}
