package checker

import (
	"slices"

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

// judgesOf lists the properties of the subject of a history.
func judgesOf(h *history.Header) []propertyJudge {
	switch {
	case h.Job != nil:
		return jobJudges
	case h.Loop != nil:
		return loopJudges
	}
	return judges
}

// AboutFor is About for the subject of a history. It is empty for a property that such a subject does not have.
func (p Property) AboutFor(h *history.Header) string {
	all := judgesOf(h)
	if i := slices.IndexFunc(all, func(j propertyJudge) bool { return j.property == p }); i >= 0 {
		return all[i].about
	}
	return ""
}

// functionCall is one call of a job or a loop, as positions of events.
type functionCall struct {
	client     int
	begin, end int // end is its return or its crash; len(Events) while it is open
	returned   bool
	work       int // where its first work began; none for a skip
	stop       int // where it was told to stop, or none
}

// functionCalls lists them by their begin.
func (tl *Timeline) functionCalls() (calls []functionCall) {
	latest := map[int]int{} // by client
	for i := range tl.Events {
		e := &tl.Events[i]
		if !e.ByClient() {
			continue
		}
		c := tl.clientNumber(e.Process)
		k, has := latest[c]
		switch {
		case e.F == history.Acquire && e.Type == history.Invoke && e.Command != history.Again:
			latest[c] = len(calls)
			calls = append(calls, functionCall{client: c, begin: i, end: len(tl.Events), work: none, stop: none})
		case !has:
		case e.F == history.Acquire && e.Type == history.OK && calls[k].work == none:
			calls[k].work = i
		case e.F == history.Stop:
			calls[k].stop = i
		case (e.F == history.Return || e.F == history.Crash) && calls[k].end > i:
			calls[k].end, calls[k].returned = i, e.F == history.Return
		}
	}
	return calls
}
