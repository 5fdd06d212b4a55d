package campaign

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Unmeasurable says why no workload of a lock in a scenario can show a property or a bug pattern; "" if one can.
func Unmeasurable(s *scenarios.Scenario, lock impl.Entry, find string) string {
	if measure.IsResult(checker.Property(find)) && !s.HasTableResults(lock.Guarantees) {
		return "only a lock has this result, and not with --gate-view; use resource, token-order or liveness"
	}
	if pattern, known := mechanism.Named(find); known {
		return unrecognizable(s, lock, pattern)
	}
	if lock.Guarantees.IsJob() || lock.Guarantees.IsLoop() { // they have rules of their own under these names
		return ""
	}
	return unmeasurableProperty(s, lock, checker.Property(find))
}

func unmeasurableProperty(s *scenarios.Scenario, lock impl.Entry, p checker.Property) string {
	g, blackBox := lock.Guarantees, s.IsBlackBox(lock)
	isFencing := p == checker.TokenOrder || p == checker.ResourceFenced
	switch {
	case blackBox && checker.NeedsDecodedData(p) && !checker.IsProbed(p):
		return fmt.Sprintf("%s is checked as a black box, and only a built-in lock's decoded data show this in a workload",
			lock.Name)
	case blackBox && p == checker.Clobber && s.Server != scenarios.RedisMachine:
		return fmt.Sprintf("%s is checked as a black box, whose overwrites are measured only on Redis", lock.Name)
	case blackBox && p == checker.Clobber && !s.Unexcused:
		return fmt.Sprintf("a CI check only probes %s for overwrites; use sweep or envelope, without --gate-view", lock.Name)
	case (p == checker.Clobber || p == checker.Order) && g.Permits > 1:
		return fmt.Sprintf("it is defined for one holder at a time, and %s is a semaphore", lock.Name)
	case p == checker.Order && !g.Fair:
		return fmt.Sprintf("%s guarantees no order; the figure \"overtakes\" shows how unfair it is", lock.Name)
	case p == checker.Reentrancy && !g.Reentrant && !g.ReadWrite:
		return fmt.Sprintf("%s does not guarantee reentrancy", lock.Name)
	case isFencing && !g.Fenced && !lock.Library: // a user's lock shows its token only in a run
		return fmt.Sprintf("%s has no fencing token", lock.Name)
	}
	return ""
}

func recognizesPatterns(s *scenarios.Scenario, lock impl.Entry) bool {
	return !s.IsBlackBox(lock) || s.Server == scenarios.RedisMachine && s.Servers <= 1
}

func unrecognizable(s *scenarios.Scenario, lock impl.Entry, m mechanism.Mechanism) string {
	instead := fmt.Sprintf("count a property such as %s", checker.MutualExclusion)
	expectation, _ := s.Expects(lock.Name)
	isPattern := func(f scenarios.MustFind) bool { return mechanism.Known(f.What) }
	if i := slices.IndexFunc(expectation.Find, isPattern); i >= 0 {
		instead = fmt.Sprintf("did you mean %s, which scenario %s shows?", expectation.Find[i].What, s.Name)
	}
	onRedis := s.Server == scenarios.RedisMachine
	switch family := m.Ref[:1]; {
	case onRedis && (family == "Z" || family == "G"):
		return fmt.Sprintf("%s is a bug of locks on ZooKeeper, and %s is on Redis; %s", m.Name, lock.Name, instead)
	case !onRedis && (family == "R" || family == "M") && m != mechanism.DeadRecordStays: // a node can stay too
		return fmt.Sprintf("%s is a bug of locks on Redis, and %s is on ZooKeeper; %s", m.Name, lock.Name, instead)
	case family == "M" && !lock.Servers:
		return fmt.Sprintf("%s is a bug of locks on several servers, and %s uses one; %s", m.Name, lock.Name, instead)
	case !recognizesPatterns(s, lock):
		return fmt.Sprintf("%s is checked as a black box, which gives bug patterns only on one Redis server; %s",
			lock.Name, instead)
	case s.IsBlackBox(lock) && !m.IsInferred():
		return fmt.Sprintf("%s is checked as a black box, and only decoded data show %s; %s", lock.Name, m.Name, instead)
	case !s.IsBlackBox(lock) && family == "L":
		return fmt.Sprintf("%s is a bug pattern of black boxes; give the scenario \"black-box: true\" to find it in %s",
			m.Name, lock.Name)
	}
	return ""
}

// Mixes reports whether the sweep has both a black box and a lock whose data are decoded. The latter then gets the
// real client library too, so that reconnecting costs both the same, and only the properties that both can show.
func (s *Sweep) Mixes() bool {
	blackBoxes := 0
	for _, e := range s.Entrants {
		lock, err := s.Locks.Lookup(e.Implementation)
		if err == nil && e.Scenario.IsBlackBox(lock) {
			blackBoxes++
		}
	}
	return 0 < blackBoxes && blackBoxes < len(s.Entrants)
}

func (s *Sweep) transport() runner.Transport {
	if s.Mixes() {
		return runner.Wire
	}
	return s.Transport
}

// isIncomparable reports whether a black box and decoded data show a property differently. A black box shows a wrong
// release or hold count only if an overlap follows, and its lost wake-ups include the waits behind a leftover key.
func isIncomparable(p checker.Property) bool {
	return checker.NeedsDecodedData(p) || p == checker.ReleaseByOwner || p == checker.Reentrancy || p == checker.LostWakeUp
}

// countOnlyComparable leaves out of a run what not all locks of a mixed sweep can show alike.
func countOnlyComparable(run *measure.SweepRun, t *Tally) {
	shown := run.Shown
	run.Shown = slices.DeleteFunc(slices.Clone(shown), func(name string) bool {
		i := slices.IndexFunc(t.Mechanisms, func(m tally.Mechanism) bool { return m.Number == name })
		if i < 0 {
			return isIncomparable(checker.Property(name))
		}
		isComparable := func(p checker.Property) bool { return !isIncomparable(p) }
		return !slices.ContainsFunc(t.Mechanisms[i].Properties, isComparable)
	})
	if len(shown) == 0 || len(run.Shown) > 0 {
		return
	}
	undecided := func(p tally.Property) bool {
		return p.GaveUp > 0 || p.Property == checker.MutualExclusion && p.Untested()
	}
	run.Result = checker.Holds
	if slices.ContainsFunc(t.Properties, undecided) {
		run.Result = checker.Unknown
	}
}

// refuseUnmeasurable names the first lock for which the sweep cannot count something.
func refuseUnmeasurable(cells []sweepCell, finds string) error {
	for find := range strings.SplitSeq(finds, ",") {
		for _, c := range cells {
			if why := Unmeasurable(c.scenario, c.lock, find); why != "" {
				return fmt.Errorf("--find %s: %s", find, why)
			}
		}
		if cells[0].mixed && slices.ContainsFunc(checker.Members(checker.Property(find)), isIncomparable) {
			return fmt.Errorf("--find %s: it is checked differently in a black box and in a built-in lock's decoded "+
				"data; give the scenario \"black-box: true\" to compare them", find)
		}
	}
	return nil
}
