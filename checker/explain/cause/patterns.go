package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// patterns has the facts that confirm a bug pattern. For a user-supplied lock, package mechanism infers patterns from
// the writes in the history alone.
var patterns = map[string][]condition{
	"L1":  {{has(Deleted, by(ledger.Release))}},
	"L2":  {{has(Deleted, by(ledger.CleanUp))}},
	"L3":  {{has(Changed, by(ledger.Renewal))}, {has(Deleted, by(ledger.Renewal))}},
	"L4":  {{has(Deleted, by(ledger.InnerRelease))}},
	"L5":  {{has(Expired), has(Held)}, {has(Expired), has(Missed)}},
	"L6":  {{has(Changed, by(ledger.Acquire, ledger.Reentry))}, {has(Deleted, by(ledger.Acquire))}},
	"L7":  {{has(Stayed)}},
	"L8":  {{has(Gone), has(Silent)}},
	"L9":  {{has(WroteNothing)}},
	"R1":  {{has(LostRace), lacks(NeedsClock)}},
	"R3":  {{has(LostRace), lacks(NeedsClock)}},
	"R10": {{has(SameToken)}},
	"R12": {{has(NeedsClock), has(Expired)}},
	"R14": {{has(Wrote), has(Fault, ofKind(history.FaultFailOver))}},
	"R19": {{has(Stayed), has(Changed)}},
	"R35": {{has(Wrote), has(Fault, ofKind(history.FaultFailOver))}},
	"R37": {{has(NeedsClock), has(Stayed)}},
}

// Shows reports whether the facts of the cause confirm the bug pattern with a code. A rival's rightful acquire confirms
// none.
func (c Cause) Shows(code string) bool {
	return !c.sparesRival &&
		slices.ContainsFunc(patterns[code], func(x condition) bool { return x.holds(nil, c.Clauses) })
}
