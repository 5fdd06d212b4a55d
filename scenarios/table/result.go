package table

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
)

// Result is one thing that a cell can say.
type Result struct {
	// Name is for people, in every output. Key names its directory, its entry in cases.json and its style on the page.
	Name, Key string
	Meaning   string
	Kind      anomaly.Kind // if it is one
}

// These are all results. BadResults begins with the worst.
var (
	Overlap = Result{
		verdict.Name(anomaly.Overlap), "overlap",
		"two clients relied on the lock at once, which violates mutual exclusion", anomaly.Overlap,
	}
	// NotLinearizable is shown in place of Overlap.
	NotLinearizable = Result{
		verdict.Name(anomaly.Overlap) + "*", "overlap not-linearizable",
		"not linearizable, since the first hold had not expired", anomaly.Overlap,
	}
	Stale = Result{
		verdict.Name(anomaly.StaleWrite), "stale", "a former holder overwrote a later holder's data", anomaly.StaleWrite,
	}
	Stuck = Result{
		verdict.Name(anomaly.Stuck), "stuck",
		"after the faults, a client waited in vain for the free lock, by default for 12 leases", anomaly.Stuck,
	}
	Refused = Result{
		verdict.Name(anomaly.Refused), "refused", "the data store rejected the holder's fencing token", anomaly.Refused,
	}
	Failed = Result{verdict.Failed, "failed", "a run did not finish", ""}

	OK     = Result{"ok", "ok", "nothing was found in the cases that were tried", ""}
	Fenced = Result{
		"needs tokens", "fenced", "ok, if the data store checks the lock's fencing tokens", "",
	}
	GivesUp = Result{
		"gives up", "gives-up", "ok, but a holder must give up its work without any fault", "",
	}

	NoWorse   = Result{"no worse", "no-worse", "the lock fails in plain contention, and the fault added nothing", ""}
	NotTested = Result{"not tested", "not-tested", "no fault hit a contended lock that works without it", ""}
	Elsewhere = Result{
		"-", "elsewhere", "the column is for the other kind of server, or for a use that the lock does not declare", "",
	}
	Interrupted = Result{"not run", "not-run", "the command was interrupted before it had finished the cell", ""}

	GoodResults    = []Result{OK, Fenced, GivesUp}
	AnomalyResults = []Result{Overlap, Stale, Stuck, Refused}
	BadResults     = append(slices.Clip(AnomalyResults), Failed)
)

// NamesOf lists the names of some results.
func NamesOf(results []Result) (names []string) {
	for _, r := range results {
		names = append(names, r.Name)
	}
	return names
}

// Shown is a result as people see it.
func (t *Tally) Shown(r Result) Result {
	if r == Overlap && t.NotLinearizable > 0 {
		return NotLinearizable
	}
	return r
}

// ShownResults are the results as people see them. It takes a nil cell too.
func (c *Cell) ShownResults() []Result {
	all := c.Results()
	for i, r := range all {
		if c != nil {
			all[i] = c.Shown(r)
		}
	}
	return all
}
