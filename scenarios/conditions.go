package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Warning names a defect that breaks no declared guarantee.
type Warning string

// The warnings that have a scenario of the same name in the suite.
const (
	IgnoresContext Warning = "ignores-context" // Lock goes on waiting after its context has ended
	BusyWaiting    Warning = "busy-waiting"    // a waiter sends requests without a pause
	MinorityStall  Warning = "minority-stall"  // nobody acquires while a minority of the servers is silent
	FragileRenewal Warning = "fragile-renewal" // a hold is given up after one transient error
	SelfBlocking   Warning = "self-blocking"   // a retried acquire waits for the key that its first attempt wrote
)

// The warnings that any scenario can raise for a user-supplied lock.
const (
	LongLease          Warning = "long-lease"          // a crashed holder keeps others out for several declared leases
	FixedLease         Warning = "fixed-lease"         // the lock ignores the long lease that a scenario needs
	SlowPolling        Warning = "slow-polling"        // a waiter looks only every few seconds
	UnknownDeadline    Warning = "unknown-deadline"    // a holder cannot know when its hold is over
	UnretryableRelease Warning = "unretryable-release" // a release that has failed cannot be tried again
	EmptyRestart       Warning = "empty-restart"       // one server that restarts without its data lets a rival in
	WaitingTry         Warning = "waiting-try"         // TryLock waits for the holder
	RepeatedToken      Warning = "repeated-token"      // a restarted client uses the tokens of its earlier process again
	CancelledRelease   Warning = "cancelled-release"   // a caller that is cancelled in its section leaves the lock taken
	ContendedError     Warning = "contended-error"     // without a fault, a Lock that can wait fails at once

	HungCall Warning = "hung-call" // a call stays open, and may have a reason

	// Errors of a job without a fault.
	InterleavingError Warning = "interleaving-error" // a call fails only if its steps interleave with another's
	ErrorAfterWork    Warning = "error-after-work"   // a call fails although its work is complete
	StoppedWork       Warning = "stopped-work"       // a job stops work that has not yet taken Longest

	// UndeclaredError says that an acquire fails without a fault, with an error that Taken rejects.
	UndeclaredError Warning = "undeclared-error"

	// What a caller has to know of the lock's interface.
	AssumedDeadline Warning = "assumed-deadline" // the caller has to work out for itself when its hold ends
	LateLossSignal  Warning = "late-loss-signal" // a loss is signalled for a hold that was released with success
	IgnoredLoss     Warning = "ignored-loss"     // a job works on after a renewal was refused

	// UnknownLockKeys says that those of a job or a loop were neither declared nor proved.
	UnknownLockKeys Warning = "unknown-lock-keys"

	// BlockedEventLoop says that a coroutine in Python has made a blocking call.
	BlockedEventLoop Warning = "blocked-event-loop"

	// Excused overlaps that a better lock avoids, as is EmptyRestart.
	StaleSession     Warning = "stale-session"     // a holder trusts a ZooKeeper server that has lost its leader
	UnsignalledLoss  Warning = "unsignalled-loss"  // a holder goes on after its renewals have failed
	UnreplicatedHold Warning = "unreplicated-hold" // a promoted replica lacks the hold
	NoLockDelay      Warning = "no-lock-delay"     // the server ends a hold early, and a rival enters at once

	// What the audit after a run finds.
	Leftover        Warning = "leftover"         // a key without its TTL, a node or a watch remains of a call
	EndlessRenewal  Warning = "endless-renewal"  // requests go on for a hold that has ended
	SkippedRelease  Warning = "skipped-release"  // a release leaves its key to expire, although it can reach the server
	CancelledUnlock Warning = "cancelled-unlock" // it does so because its caller was cancelled

	// Needless waiting.
	MissedTimeout   Warning = "missed-timeout"   // some timed acquires outlast their timeouts
	ExpiredGrant    Warning = "expired-grant"    // an acquire returns a hold whose deadline has passed
	NeedlessRefusal Warning = "needless-refusal" // several tries of a free lock all fail

	// A guarantee is broken only on a server with old state, which few libraries allow for.
	SequenceOverflow Warning = "sequence-overflow" // ZooKeeper's sequence counter has reached its end
	RemovedNode      Warning = "removed-node"      // an operator has deleted a waiter's node or an empty directory

	// Something accumulates.
	LeakedKeys          Warning = "leaked-keys"
	LeakedSubscriptions Warning = "leaked-subscriptions"
	LeakedSessions      Warning = "leaked-sessions"
	LeakedNodes         Warning = "leaked-nodes"
	LeakedWatches       Warning = "leaked-watches"
	LeakedConnections   Warning = "leaked-connections"
	LeakedGoroutines    Warning = "leaked-goroutines"
	LeakedThreads       Warning = "leaked-threads"
	LeakedTasks         Warning = "leaked-tasks"
	LeakedTimers        Warning = "leaked-timers"
)

// Warnings lists all warnings.
func Warnings() []Warning {
	return []Warning{
		IgnoresContext, BusyWaiting, MinorityStall, FragileRenewal, SelfBlocking,
		LongLease, FixedLease, SlowPolling, UnknownDeadline, UnretryableRelease, EmptyRestart, WaitingTry, RepeatedToken,
		CancelledRelease, ContendedError, HungCall, InterleavingError, ErrorAfterWork,
		AssumedDeadline, LateLossSignal, IgnoredLoss, UnknownLockKeys,
		LeakedKeys, LeakedSubscriptions, LeakedSessions, LeakedNodes, LeakedWatches, LeakedConnections, LeakedGoroutines,
		StaleSession, UnsignalledLoss, UnreplicatedHold, NoLockDelay,
		Leftover, EndlessRenewal, SkippedRelease, CancelledUnlock, MissedTimeout, ExpiredGrant, NeedlessRefusal,
		SequenceOverflow, RemovedNode, UndeclaredError, LeakedThreads, LeakedTasks, LeakedTimers, BlockedEventLoop,
		StoppedWork,
	}
}

// IsCommon reports whether many correct locks get the warning, because it is about the lock's interface or about a
// safeguard that few libraries have.
func (w Warning) IsCommon() bool {
	return slices.Contains([]Warning{
		AssumedDeadline, LateLossSignal, IgnoredLoss, CancelledUnlock,
		NoLockDelay, UnreplicatedHold, SequenceOverflow, RemovedNode,
	}, w)
}

// ParseWarnings reads names of warnings with commas between them. "all" stands for those that are not common.
func ParseWarnings(text string) ([]Warning, error) {
	var named []Warning
	for _, word := range commaList(strings.ToLower(text)) {
		switch {
		case word == "all":
			named = append(named, slices.DeleteFunc(Warnings(), Warning.IsCommon)...)
		case slices.Contains(Warnings(), Warning(word)):
			named = append(named, Warning(word))
		default:
			return nil, fmt.Errorf("no warning is named %q: want all, or some of %v", word, Warnings())
		}
	}
	return named, nil
}

// LeaseOption is the entry of Scenario.Differ that gives a client a shorter lease than the scenario's.
const LeaseOption = "lease"

// LeaseOf is the lease that a client machine asks for.
func (s *Scenario) LeaseOf(machine string) time.Duration {
	if text, differs := s.Differ[machine][LeaseOption]; differs {
		lease, _ := parseSpan(text) // see checkLeases
		return lease
	}
	return s.Lease
}

// checkLeases refuses a client's lease that the checker, which knows only the scenario's, would misjudge.
func checkLeases(s *Scenario) error {
	for _, name := range ProgramNames(s.Programs) {
		machine, _, _ := strings.Cut(name, "/")
		text, differs := s.Differ[machine][LeaseOption]
		lease := s.LeaseOf(machine)
		switch {
		case !differs:
		case s.Server != RedisMachine:
			return fmt.Errorf("lease of %s: only clients of Redis can have their own", machine)
		case lease <= 0 || lease > s.Lease:
			return fmt.Errorf("lease of %s: %q: want a duration up to the scenario's lease, %v", machine, text, s.Lease)
		case s.Programs[name].longestSection() > lease/2:
			return fmt.Errorf("lease of %s: its critical sections must end within half of %v; shorten them", machine, lease)
		}
	}
	return nil
}

// longestSection bounds the time that one round spends in critical sections.
func (p Program) longestSection() (sum time.Duration) {
	end := 0
	for i, step := range p.Steps {
		if end = max(end, step.SkipTo); i < end && step.Verb.row().lasts {
			sum += step.For.Max
		}
	}
	return sum
}

// targetRoles are the columns of the fault-by-role table.
var targetRoles = []faults.Call{
	faults.Acquire, faults.Reentry, faults.InnerRelease, faults.OuterRelease, faults.Renewal, faults.CleanUp,
	faults.Query,
}

func readTargets(s *Scenario, text string) error {
	names := callNames(targetRoles)
	for _, word := range commaList(strings.ToLower(text)) {
		i := slices.Index(names, word)
		if i < 0 {
			return fmt.Errorf("target %q: want %s", word, quantity.Choice(names))
		}
		s.Targets = append(s.Targets, targetRoles[i])
	}
	return nil
}

func writeTargets(s *Scenario) string { return strings.Join(callNames(s.Targets), ", ") }

func callNames(calls []faults.Call) []string {
	names := make([]string, len(calls))
	for i, call := range calls {
		names[i] = call.String()
	}
	return names
}

// Topology is what the scenario's faults can be injected into. Whether the servers are a cluster depends on the lock.
func (s *Scenario) Topology() faults.Topology {
	has := faults.WithSimulatedClients | faults.WithSimulatedServer
	if s.Server == ZooKeeperMachine {
		has |= faults.WithZooKeeper
	} else {
		has |= faults.WithRedis
	}
	if s.Replicas > 0 {
		has |= faults.WithReplicas
	}
	return has
}

// expandServers resolves "server" and "minority" in faults.
func (s *Scenario) expandServers(templates []faults.Template) ([]faults.Template, error) {
	var all []faults.Template
	for _, t := range templates {
		each := t.ForServers(s.ServerMachines())
		if len(each) == 0 {
			return nil, fmt.Errorf("fault %q: a minority needs at least three servers; add \"servers: 3\"", t)
		}
		all = append(all, each...)
	}
	return all, nil
}

// membersOf is expandServers for one fault. A minority without members stays as it is, for a later check to report.
func (s *Scenario) membersOf(t faults.Template) []faults.Template {
	members, err := s.expandServers([]faults.Template{t})
	if err != nil {
		return []faults.Template{t}
	}
	return members
}
