package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/mechanism"
)

// defectsOf has the defects under which a user-supplied lock shows each bug pattern.
var defectsOf = map[mechanism.Mechanism]Set{
	mechanism.LateRelease:   AnyOf(OverlapDeletedRelease, OverlapIdentity),
	mechanism.LateCleanUp:   AnyOf(OverlapDeletedCleanUp, OverlapIdentityReused),
	mechanism.LateRenewal:   AnyOf(OverlapOverwrittenRenewal, OverlapDeletedRenewal),
	mechanism.InnerRelease:  OverlapDeletedInnerRelease,
	mechanism.OutlivedLease: AnyOf(OverlapExpired, OverlapUnrenewed),
	mechanism.TakenWhileHeld: AnyOf(
		OverlapOverwrittenAcquire, OverlapOverwrittenGetSet, OverlapOverwrittenReentry, OverlapDeletedAcquire),
	mechanism.LeftLocked:     StuckLeaked,
	mechanism.NotWoken:       AnyOf(StuckAsleepNotified, StuckAsleepMissedRelease, StuckAsleepNoRetry),
	mechanism.NeverTaken:     OverlapUncheckedNoWrite,
	mechanism.LoserEnters:    OverlapOverwrittenGetSet,
	mechanism.LateGetSet:     OverlapOverwrittenGetSet,
	mechanism.SharedIdentity: OverlapIdentityShared,
	mechanism.ClockForward:   OverlapExpiredClock,
	mechanism.ReplicaBehind:  OverlapLostFailover,
	mechanism.TwoPrimaries:   OverlapLostFailover,
	mechanism.LoserBlocks:    StuckLeakedClobbered,
	mechanism.ExpiryAhead:    StuckLeakedClock,
}

// DefectsOf lists the names under which a user-supplied lock can show a bug pattern.
func DefectsOf(m mechanism.Mechanism) []string {
	defects := defectsOf[m]
	return slices.DeleteFunc(Names(), func(name string) bool { return defects == nil || !defects.Includes(name) })
}

// Shows reports whether a bug pattern is one of the cause's defect.
func (c Cause) Shows(m mechanism.Mechanism) bool {
	return c.Kind != nil && slices.Contains(DefectsOf(m), c.Kind.Name)
}

// patternRepairs has the repair of each bug pattern of the built-in locks, by its name.
var patternRepairs = func() map[string]*Repair {
	all := map[string]*Repair{}
	for _, m := range mechanism.All() {
		all[m.Name] = &Repair{pattern + "/" + m.Name, only(m.Fix), "In " + m.Ref + ", " + m.About + "."}
	}
	return all
}()
