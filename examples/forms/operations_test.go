package forms

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/harness/kept"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// operationBugs are locks that get an optional operation wrong, with the scenario that shows it and the name that it gets.
var operationBugs = []struct {
	kind, without, scenario, name string
	// alone says that no check but Porcupine notices it.
	alone bool
}{
	{"requests", lockedOnServer, "queries", "query/answered/locally", true},
	{"requests", heldOnServer, "queries", "query/answered/locally", true},
	{"requests", heldByToken, "queries", "query/answered/misread", true},
	{"requests", queryExpiry, "queries", "query/answered/misread", true},
	{"requests", queryErrors, "query-faults", "query/answered/after-error", true},
	{"requests", queryOfOthers, "queries", "errors/needless/query", false},
	{"requests", leaseOfCall, "lease-per-call", "errors/needless/own-lease", true},
	{"requests", longerLease, "lease-per-reentry", "overlap/expired/cut-short", false},
	{"requests", tokenForEachKey, "key-per-call", "stuck/leaked/release", true},
	{"requests", mutexForEachKey, "key-per-call", "errors/needless/acquire", false},
	{"weighted", allPermitsFree, "permits-per-call", "overlap/unchecked/limit", false},
	{"weighted", allPermitsBack, "permits-per-call", "stuck/unknown/blocked", false},
	{"downgrading", readKeepsWrite, "downgrade", "overlap/deleted/inner-release", false},
	{"downgrading", writeKeepsRead, "downgrade", "overlap/deleted/inner-release", false},
	{"callback", ownContext, "uncontended", string(scenarios.CancelledRelease), false},
	{"zk-requests", lockedOnServer, "queries", "query/answered/locally", true},
	{"zk-requests", heldByToken, "queries", "query/answered/misread", true},
	{"zk-requests", tokenForEachKey, "key-per-call", "stuck/leaked/release", false},
	{"zk-weighted", allPermitsFree, "permits-per-call", "overlap/unchecked/limit", false},
	{"zk-downgrading", writersPlace, "downgrade", "errors/needless/acquire", false},
	{"zk-tidy", parentAgain, "crossed", string(scenarios.ContendedError), false},
	{"zk-callback", ownContext, "crossed", "stuck/leaked/failed-release", false},
}

// TestOperationBugs expects each bug in its scenario, and nothing of the same lock without it.
func TestOperationBugs(t *testing.T) {
	program := buildForMutants(t)
	all := append(slices.Clone(Kinds), Form{Name: "zk-tidy", New: newZooKeeperTidy, Lock: zooKeeper(true)})
	for _, bug := range operationBugs {
		form := all[slices.IndexFunc(all, func(f Form) bool { return f.Name == bug.kind })]
		form.Lock.Lease = time.Second
		for _, without := range []string{bug.without, ""} {
			version := map[bool]string{true: "correct", false: "broken"}[without == ""]
			t.Run(bug.kind+"/"+bug.without+"/"+version, func(t *testing.T) {
				if program == "" {
					picklock.Test(t, form.Without(without))
					return
				}
				row, done := runScenario(t, program, bug.scenario)
				defer done()
				name, alone := findings(t, row)
				if without == "" && name != "" || without != "" && (name != bug.name || bug.alone && !alone) {
					t.Errorf("got %q; by Porcupine alone: %t", name, alone)
				}
			})
		}
	}
}

// findings are the defect of a row's first failure, or else its warning about a call, and whether only
// Porcupine has noticed it.
func findings(t *testing.T, row *campaign.Row) (name string, alone bool) {
	t.Helper()
	if row.Catch == nil {
		for _, w := range []scenarios.Warning{scenarios.CancelledRelease, scenarios.ContendedError} {
			if row.Showing(w).Seeds > 0 {
				return string(w), false
			}
		}
		return "", false
	}
	found, err := kept.Reproduce(row, runner.Wanted{})
	if err != nil {
		t.Fatal(err)
	}
	found.Choice, _ = found.Outcome.Defect(nil)
	t.Log(found.Run().Story)
	return found.Choice.Defect.Name, !slices.ContainsFunc(found.Outcome.Verdicts, func(v checker.Verdict) bool {
		return v.Result == checker.Violated && !slices.Equal(v.By, []string{checker.ByPorcupine})
	})
}
