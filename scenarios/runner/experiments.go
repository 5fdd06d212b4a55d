package runner

import (
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
)

// An experiment is a script in which the engine itself makes the calls of a lock's clients, one at a
// time. It only records what happens: observations.footprint and recording.addProbes draw the conclusions.
type experiment struct {
	stage stage
	// applies is nil for an experiment that every lock gets.
	applies func(*director) bool
	script  func(*director, *client)

	// on picks the clients of a probe.
	on func(*director) []*client
	// everyLock marks a probe that finds what decoded data cannot show: a lock or a handle that stays stuck.
	everyLock bool
	// A preliminary run has the declared lease, unless it asks for a long one. With otherHolder its clients swap their
	// roles, and with eachKey it is made for each key that may be the lock's.
	long, otherHolder, eachKey bool
}

type stage int

const (
	// Before the first seed, each in a run of its own without faults. All permits are held, and the script gets a rival.
	forFootprint stage = iota
	// The same, but only for the plain way to acquire. Most are for warnings.
	forWarnings
	// After the workload of each seed, on its surviving handles: the probes of the recovery check.
	afterWorkload
)

// experiments are made in this order. The cheap probes come first.
var experiments = []experiment{
	{stage: forFootprint, script: (*director).inspectHold},
	{stage: forFootprint, script: (*director).inspectLongHold, applies: onRedis, long: true, otherHolder: true},
	{stage: forFootprint, script: (*director).deleteKey, eachKey: true},

	{stage: forWarnings, script: (*director).waitLong, long: true},
	{stage: forWarnings, script: (*director).crashHolders, applies: mayOutlastLease},
	{stage: forWarnings, script: (*director).prolongAndCrash, applies: mayAddLeases},
	{stage: forWarnings, script: (*director).tryHeldLock, applies: hasTry, long: true},
	{stage: forWarnings, script: (*director).restartHolder, applies: keysKnown},
	{stage: forWarnings, script: (*director).holdOften, applies: hasOneToken},
	{stage: forWarnings, script: (*director).cancelHolder},
	{stage: forWarnings, script: (*director).repeatRelease, applies: canRepeatRelease, long: true},
	{stage: forWarnings, script: (*director).releaseDuringRenewal, applies: renews},

	{stage: afterWorkload, script: (*director).probeIdleHandle, on: exposedHandles, applies: queriesAfterFaults},
	{stage: afterWorkload, script: (*director).probeWriter, on: everyHandle, everyLock: true},
	{stage: afterWorkload, script: (*director).probeReader, on: everyHandle, applies: hasReaders},
	{stage: afterWorkload, script: (*director).probeRefusal, on: exposedHandles, applies: refusesWithoutFaults},
	{stage: afterWorkload, script: (*director).probeTry, on: everyHandle, applies: handleTries},
	{stage: afterWorkload, script: (*director).probeQueries, on: exposedHandles, applies: hasQueries},
	{stage: afterWorkload, script: (*director).probeExtend, on: exposedHandles, applies: hasExtend},
	{stage: afterWorkload, script: (*director).probePermits, on: oneHandle, applies: hasPermits},
	{stage: afterWorkload, script: (*director).probeHandover, on: exposedHandles, applies: hadFaults, everyLock: true},
	{stage: afterWorkload, script: (*director).probeRenewal, on: exposedHandles, applies: renewsAfterFaults},
	{stage: afterWorkload, script: (*director).probeTokens, on: oneHandle, applies: inspectsTokens},
	{stage: afterWorkload, script: (*director).audit, on: oneHandle},
	{stage: afterWorkload, script: (*director).measureGrowth, on: oneHandle, applies: (*director).inspected},
	{stage: afterWorkload, script: (*director).measureNames, on: oneHandle, applies: (*director).inspected},
}

func (e *experiment) isFor(d *director) bool {
	return (d.policy.opaque || e.everyLock) && (e.applies == nil || e.applies(d))
}

func onRedis(d *director) bool    { return d.entry.Backend == scenarios.RedisMachine }
func hasTry(d *director) bool     { return d.seen.traits.TryLock }
func keysKnown(d *director) bool  { return d.seen.footprint().keys != nil }
func hasReaders(d *director) bool { return d.entry.Guarantees.ReadWrite }
func hasQueries(d *director) bool { return d.entry.Guarantees.Queries }
func hasExtend(d *director) bool  { return d.entry.Guarantees.Extends }
func hasPermits(d *director) bool { return d.permits() > 1 }
func renews(d *director) bool     { return d.entry.Guarantees.Renewed }
func hadFaults(d *director) bool  { return d.settling.injected > 0 || d.replacesFaulty }

func handleTries(d *director) bool          { return d.survivors()[0].traits().TryLock }
func refusesWithoutFaults(d *director) bool { return handleTries(d) && !hadFaults(d) && !hasPermits(d) }
func renewsAfterFaults(d *director) bool    { return renews(d) && hadFaults(d) }
func queriesAfterFaults(d *director) bool   { return hasQueries(d) && hadFaults(d) }
func inspectsTokens(d *director) bool {
	return d.inspected() && d.recorder.history.Header.Checks.Fenced
}

// hasOneToken leaves out a semaphore, whose few permits may be numbered.
func hasOneToken(d *director) bool { return keysKnown(d) && !hasPermits(d) }

// canRepeatRelease leaves out a callback, which offers no second release.
func canRepeatRelease(d *director) bool { return keysKnown(d) && !d.seen.traits.Callback }

// mayOutlastLease spares the crash where the TTL or picklock's own session shows that a hold ends in time.
func mayOutlastLease(d *director) bool {
	f := d.seen.footprint()
	return f.TTL > ttlSlack*f.Lease || f.TTL == 0 && (onRedis(d) || d.entry.OwnSession)
}

func mayAddLeases(d *director) bool {
	g := d.entry.Guarantees
	return d.seen.Overlong == 0 && onRedis(d) && (g.Renewed || g.Extends || g.Reentrant)
}

func everyHandle(d *director) []*client { return d.survivors() }
func oneHandle(d *director) []*client   { return d.survivors()[:1] }

// exposedHandles are those that a fault can have affected. Without faults all are alike.
func exposedHandles(d *director) []*client {
	if !hadFaults(d) {
		return oneHandle(d)
	}
	exposed := slices.DeleteFunc(d.survivors(), func(c *client) bool { return !d.exposed.has(c) && !d.replacesFaulty })
	return exposed[:min(len(exposed), mostContended)]
}
