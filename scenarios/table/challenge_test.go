package table

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
)

// TestOtherScenariosAgree tries to break the good cells with cases that were not written for the table: the library's
// scenarios and the enumerated cases. If one kind of fault breaks a lock there, its column must say so.
func TestOtherScenariosAgree(t *testing.T) {
	long.ForRelease(t)
	for _, name := range defaultLocks() {
		t.Run(name.String(), func(t *testing.T) {
			l, runs := cellOf(t, name.String(), "none").Lock, 0
			for _, s := range challenges(t, l) {
				for seed := range scenarios.SeedsUpTo(s.Seeds).All() {
					runs++
					setup := runner.Setup{Scenario: s, Implementation: l.Name, Seed: seed}
					concrete := *setup.Concrete()
					concrete.Grace = max(concrete.Grace, 12*s.Lease, s.RecoveryBound())
					setup.Scenario, setup.Oversleep = &concrete, runner.OversleepOf(s, seed)
					challenge(t, l, setup)
				}
			}
			t.Logf("%d runs", runs)
			if runs < 100 {
				t.Error("too few scenarios fit the lock")
			}
		})
	}
}

// challenges leaves out clients that are set up differently from the table's.
func challenges(t *testing.T, l Lock) (all []*scenarios.Scenario) {
	t.Helper()
	entry := l.Entry
	entry.Library = true
	enumerated := slices.DeleteFunc(scenarios.Suite(entry, l.servers, l.lease), func(s *scenarios.Scenario) bool {
		return s.Cases != scenarios.Enumerated
	})
	for _, s := range append(enumerated, scenarios.Library()...) {
		s = s.Alone(l.Name)
		s.Implementations[0].Knobs = l.Options
		s.BlackBox, s.AsDeployed = true, true
		if s.Cases == "" {
			s.Seeds = 3
		}
		if s.SyncLimit > 0 { // the table's limit is one session
			s.SyncLimit = 4
		}
		if l.replicas > 0 {
			s.Replicas = max(s.Replicas, l.replicas)
		}
		setup := runner.Setup{Scenario: s, Implementation: l.Name, Seed: 1}
		if s.Identity != scenarios.SharedIdentity && s.Random != scenarios.SharedIdentity && s.Differ == nil &&
			len(s.Programs) <= s.Clients && s.Name != "reentrant-test" && runner.Check(setup) == nil {
			all = append(all, runner.Enumerate(t, setup))
		}
	}
	if !l.Entry.TimeServer && (all[0].Survey == "" || all[0].Seeds < 20) { // those cases have no time server
		t.Fatal("the enumerated cases are missing")
	}
	return all
}

func challenge(t *testing.T, l Lock, setup runner.Setup) {
	t.Helper()
	outcome, err := runner.Record(t, setup)
	if err != nil {
		t.Errorf("%s, seed %d: %v", setup.Scenario.Name, setup.Seed, err)
		return
	}
	found := anomaly.Check(outcome.History).Anomalies
	if found == nil || reenters(outcome.History) {
		return
	}
	var injected faults.Plan
	control := setup
	control.FixedPlan = true
	for i, f := range outcome.Plan {
		if f.Kind.Has(faults.Schedules) {
			control.Plan = append(control.Plan, f)
		} else if outcome.Strikes[i] > 0 {
			injected = append(injected, f)
		}
	}
	columns := columnsOf(injected, setup.Scenario.Server)
	if columns == nil {
		return
	}
	without, err := runner.Record(t, control)
	if err != nil {
		t.Fatal(err)
	}
	if anyway := anomaly.Check(without.History).Anomalies; anyway != nil {
		found, columns = anyway, []string{"none", "long-work", "timeout"}
	}
	for _, a := range found {
		says := func(column string) bool { return cellOf(t, l.String(), column).Bad[resultOf(a.Kind)] > 0 }
		if !slices.ContainsFunc(columns, says) {
			t.Errorf("%v lacks %s: %s, seed %d: %q", columns, a.Kind, setup.Scenario.Name, setup.Seed, outcome.Plan.String())
		}
	}
}

// reenters reports whether a holder has asked for the lock again, which the table's clients never do.
func reenters(h *history.History) bool {
	holds := map[int]bool{}
	for _, e := range h.Events {
		switch acquires := e.F == history.Acquire || e.F == history.TryAcquire; {
		case acquires && holds[e.Process]:
			return true
		case acquires, e.F == history.Release:
			holds[e.Process] = acquires && e.Type == history.OK
		}
	}
	return false
}

// columnsOf lists the columns of which one has to show what some faults have done; nil if none combines them.
func columnsOf(injected faults.Plan, server string) (columns []string) {
	for _, f := range injected {
		columns = append(columns, columnOf(f))
	}
	slices.Sort(columns)
	columns = slices.Compact(columns)
	switch {
	case len(columns) == 0:
		return []string{"none"}
	case slices.Contains(columns, "isolated-server"): // its cases also cut clients off and restart servers
		others := slices.DeleteFunc(columns, func(c string) bool { return c == "partition" || c == "server-outage" })
		if server == scenarios.ZooKeeperMachine && len(others) == 1 {
			return others
		}
		return nil
	case len(columns) > 1 || columns[0] == "":
		return nil
	case len(injected) == 1 && injected[0].Kind == faults.Crash && injected[0].When[0].Moment == faults.InSection:
		return []string{"expiry-race"}
	}
	return columns
}

// Each column with a fault must be the one that answers for its own mixed case, or nothing could challenge it.
func TestEachColumnCanBeChallenged(t *testing.T) {
	for _, s := range cases.BuiltIn() {
		var plan faults.Plan
		for _, template := range s.Faults {
			plan = append(plan, template.Low())
		}
		if got := columnsOf(plan, s.Server); plan != nil && !slices.Equal(got, []string{s.Name}) {
			t.Errorf("the faults of %s challenge %v", s.Name, got)
		}
	}
}

// columnOf is "" if the table has no column for a fault.
func columnOf(f faults.Fault) string {
	if max(f.Drift, -f.Drift) > 9000 { // some drift breaks any lease, so the columns state how much they try
		return ""
	}
	who := f.Node + f.Link.From
	if who.IsRole() || strings.HasPrefix(string(who), "c") {
		return map[faults.Kind]string{
			faults.Crash: "crash", faults.Restart: "crash", faults.Pause: "pause", faults.CancelCall: "timeout",
			faults.DelayRequest: "slow-request", faults.DelayReply: "slow-request", faults.DelayEvent: "slow-request",
			faults.Slow: "slow-request", faults.LoseRequest: "lost-request", faults.LoseReply: "lost-reply",
			faults.Cut: "partition", faults.ExpireSession: "session-expiry",
			faults.ClockStep: "client-skew", faults.ClockOffset: "client-skew", faults.ClockDrift: "client-skew",
		}[f.Kind]
	}
	if f.Kind == faults.Cut && (f.Link.To.IsRole() || strings.HasPrefix(string(f.Link.To), "c")) {
		return "partition"
	}
	outage := f.Kind == faults.Down || f.Kind == faults.Pause || f.Kind == faults.Restart && !f.Empty
	if outage && f.Node != scenarios.TimeServerMachine && f.Node != scenarios.StoreMachine {
		return "server-outage"
	}
	if f.Empty {
		return "data-loss"
	}
	return map[faults.Kind]string{
		faults.ClockStep: "server-clock", faults.ClockOffset: "server-clock", faults.ClockDrift: "server-clock",
		faults.FailOver: "failover", faults.RollBack: "data-loss", faults.Cut: "isolated-server",
	}[f.Kind]
}
