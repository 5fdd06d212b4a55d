package jobs

import (
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// CheckForeignWrites finds a call that has worked, and then deletes or renews the lock key of another machine. No fault
// excuses that: whoever may have lost the lock has to let the server check the owner.
func CheckForeignWrites(tl *timeline.Timeline, _ findings.Options, f *findings.List) findings.Verdict {
	if !tl.Owners.Complete() {
		return findings.Skip(noOwnership)
	}
	// After an early end, Redis may have lost a key, or kept a former one, without a request.
	counts := func(w *ownership.Write) bool {
		return w != nil && w.Call != nil && w.Call.Work != none && w.Call.Work < w.Position &&
			(len(tl.EarlyEnds) == 0 || w.Time < tl.EarlyEnds[0].Time || w.Ephemeral)
	}
	judged := false
	for _, t := range tl.Owners.Tenures() {
		judged = judged || counts(t.EndedBy) || counts(t.Taken())
		for _, w := range t.Foreign {
			if grant := grantBefore(t, w); grant != nil && counts(w) && w.Machine != grant.Machine && (w.Gone || w.Leased) &&
				tl.Owners.IsLock(t) {
				judged = true
				foreignWrite(tl, w, grant, f)
			}
		}
	}
	if !judged {
		return findings.Undecided("no call wrote to a key after its work had begun")
	}
	return findings.Pass("no call deleted or renewed the lock of another machine")
}

// grantBefore is the write by which a call had taken a tenure on its way to the work, before a foreign write. It is nil
// if there is none, or if the key had no lease: its value may then say that it has expired.
func grantBefore(t *ownership.Tenure, foreign *ownership.Write) (grant *ownership.Write) {
	leased := false
	for _, w := range t.Writes {
		if w.Position > foreign.Position {
			break
		}
		if leased = w.Ephemeral || foreign.Time < w.Expires; grant == nil && w.Call != nil && w.Position < w.Call.Work {
			grant = w
		}
	}
	if !leased {
		return nil
	}
	return grant
}

func foreignWrite(tl *timeline.Timeline, write, grant *ownership.Write, f *findings.List) {
	own, theirs, at := tl.Caller(write.Call), tl.Caller(grant.Call), write.Time
	v, did := findings.Violation{Kind: findings.KindForeignRenewal, Key: tl.Header.Lock, From: at, To: at}, "renewed"
	if write.Gone {
		v.Kind, did = findings.KindForeignRelease, "deleted"
	}
	owner := tl.ClientName(theirs)
	if own == theirs {
		owner = "its own later call"
	}
	f.Add(v, []int{grant.Position, write.Position}, []int{own, theirs}, "at %s %s %s %s, which was the lock of %s", at,
		tl.ClientName(own), did, write.Key, owner)
}
