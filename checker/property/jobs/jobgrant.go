package jobs

import (
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// CheckWorkGranted finds work that began without a grant, or went on after its release.
func CheckWorkGranted(tl *timeline.Timeline, _ findings.Options, f *findings.List) findings.Verdict {
	switch {
	case !tl.Owners.Complete():
		return findings.Skip(noOwnership)
	case len(tl.Works()) == 0:
		return findings.Undecided(noWork)
	}
	exclusion.WithoutGrant(tl, tl.Locks[0], f)
	for i := range f.Violations {
		v := &f.Violations[i]
		v.Text = findings.Sentence("%s began the work at %s, when it had no lock key on the server", tl.Name(v.Processes[0]),
			v.From)
	}
	releasedEarly(tl, f)
	return findings.Pass("the work began %s, never without the lock", quantity.Plural(len(tl.Works()), "time"))
}

// releasedEarly finds the work during which its machine removed the last key that it had taken in that call. Work that
// was cancelled may take a moment to notice.
func releasedEarly(tl *timeline.Timeline, f *findings.List) {
	for _, w := range tl.Works() {
		if p := w.End.Position; w.Ending == timeline.EndsLost || w.Ending == timeline.EndsReleased &&
			(tl.Events[p].Command == history.WorkStopped || tl.Events[p].Command == history.WorkCancelled) {
			continue
		}
		o := &tl.Operations[w.Acquire]
		call := tl.Owners.CallOf(&tl.Events[o.Call])
		if call == nil || exclusion.FailedOpen(tl, o) != nil { // without a call, the history has lost its beginning
			continue
		}
		for _, taken := range tl.Owners.Kept(call.Node, call.Begin, w.Start.Position) {
			end := taken.Tenure.EndedBy
			if end == nil || end.Machine != call.Node || end.Lapses || end.Time >= w.End.Time ||
				!isOnlyOf(tl, call, taken, taken.Position) || len(tl.Owners.Kept(call.Node, call.Begin, end.Position)) > 0 {
				continue
			}
			if taken.Tenure.Ending == ownership.Deleted && end.Call != nil && taken.Call != nil {
				foreignWrite(tl, end, taken, f)
			} else {
				f.Add(findings.Violation{Kind: findings.KindReleasedEarly, Key: tl.Header.Lock, From: end.Time, To: w.End.Time},
					[]int{w.Start.Position, end.Position}, []int{w.Client},
					"%s released the lock at %s, and its work went on until %s", tl.ClientName(w.Client), end.Time, w.End.Time)
			}
			break
		}
	}
}
