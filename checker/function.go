package checker

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
)

// The kinds of violations that only a job or a leader loop has.
const (
	KindReleasedEarly = "released-early"  // the job released the lock while its work went on
	KindLeftBehind    = "left-behind"     // the lock still refuses long after the job has returned
	KindNoWork        = "no-work"         // nobody does the work once the faults are over
	KindTurns         = "turns"           // two machines take turns at the duty
	KindLeaderChanged = "leader-changed"  // the leader changed although nothing had gone wrong
	KindDutyAfterStop = "duty-after-stop" // a loop did the duty after it was stopped and had returned
	KindNoDuty        = "no-duty"         // nobody does the duty once the faults are over
)

// The kinds of incidents that only a warning reports.
const (
	KindLeftover     = "leftover"      // something remains of a call or a hold that has ended
	KindNeedlessWait = "needless-wait" // a caller loses time or its turn, without a fault
	KindStoppedWork  = "stopped-work"  // a job stops its own work, without a fault
)

// jobJudges and loopJudges take the place of judges for these subjects, in the order of Properties.
var (
	jobJudges = []propertyJudge{
		{MutualExclusion, "work does not overlap", (*Timeline).judgeWork},
		{GrantExclusivity, "work does not run without the lock", (*Timeline).judgeWorkGranted},
		{ReleaseByOwner, "no call deletes or renews the lock of another", (*Timeline).judgeForeignWrites},
		{Orphan, "the lock is not left behind", (*Timeline).judgeLeftBehind},
		{Recovery, "the work is done again once the faults are over", (*Timeline).judgeWorkResumes},
	}
	loopJudges = []propertyJudge{
		{MutualExclusion, "no two machines take turns at the duty", (*Timeline).judgeTurns},
		{OneLeader, "the leader does not change without a fault", (*Timeline).judgeChanges},
		{ReleaseByOwner, "no duty is done after a stop", (*Timeline).judgeStops},
		{Recovery, "some machine does the duty in time", (*Timeline).judgeDuties},
	}
)

// declaredJudges are those that a job gets by a declaration. Their properties are not among Properties.
var declaredJudges = []struct {
	propertyJudge
	declared func(*history.Job) bool
}{
	{
		propertyJudge{OncePerPeriod, "the work is done once in a period", (*Timeline).judgePeriod},
		func(j *history.Job) bool { return j.Every > 0 },
	},
	{
		propertyJudge{EveryPeriod, "no period is skipped", (*Timeline).judgeEveryPeriod},
		func(j *history.Job) bool { return j.Every > 0 && !j.MaySkip },
	},
	{
		propertyJudge{Invariant, "the invariant holds when the calls have ended", (*Timeline).judgeInvariant},
		func(j *history.Job) bool { return j.Invariant },
	},
}

func judgesOfJob(j *history.Job) []propertyJudge {
	all := slices.Clip(jobJudges)
	for _, d := range declaredJudges {
		if j != nil && d.declared(j) {
			all = append(all, d.propertyJudge)
		}
	}
	return all
}

// aboutDeclared is About for those properties, and empty for any other.
func (p Property) aboutDeclared() string {
	for _, d := range declaredJudges {
		if d.property == p {
			return d.about
		}
	}
	return ""
}

// rules is how the histories of one subject are checked.
type rules struct {
	judges []propertyJudge
	// undefined says why a property has no meaning for a history; "" if it has one.
	undefined func(*Timeline, Property, Guarantees) string
	// recorded lists the properties that a run checks; nil = all.
	recorded func(*history.Header) []Property
}

func rulesOf(h *history.Header) *rules {
	defined := func(*Timeline, Property, Guarantees) string { return "" }
	all := func(*history.Header) []Property { return nil }
	return new(subject.Table[rules]{
		Lock: rules{judges, (*Timeline).undefined, recordedProperties},
		Job:  rules{judgesOfJob(h.Job), defined, all},
		Loop: rules{loopJudges, defined, all},
	}.For(subject.Of(h)))
}

// AboutFor is About for the subject of a history. It is empty for a property that such a subject does not have.
func (p Property) AboutFor(h *history.Header) string {
	all := rulesOf(h).judges
	if i := slices.IndexFunc(all, func(j propertyJudge) bool { return j.property == p }); i >= 0 {
		return all[i].about
	}
	return p.aboutDeclared()
}

// caller is the client that made a call.
func (tl *Timeline) caller(c *keys.Call) int { return tl.clientNumber(c.Process) }
