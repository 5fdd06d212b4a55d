package checker

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// judgeWorkGranted finds work that began without a grant, or went on after its release.
func (tl *Timeline) judgeWorkGranted(_ Options, f *findings) Verdict {
	switch {
	case !tl.owners.Complete():
		return skipped(noOwnership)
	case len(tl.works()) == 0:
		return unknown(noWork)
	}
	tl.withoutGrant(tl.locks[0], f)
	for i := range f.violations {
		v := &f.violations[i]
		v.Text = sentence("%s began the work at %s, when it had no lock key on the server", tl.Name(v.Processes[0]), v.From)
	}
	tl.releasedEarly(f)
	return holds("the work began %s, never without the lock", quantity.Plural(len(tl.works()), "time"))
}

// worksAgain reports whether an acquire stands for further work of a job's call.
func (tl *Timeline) worksAgain(o *operation) bool {
	c := tl.owners.CallOf(&tl.Events[o.call])
	return c != nil && c.Begin != o.call
}

// earlierParts lists the operations of the same call before such an acquire, the latest first.
func (tl *Timeline) earlierParts(again *operation) (parts []*operation) {
	for _, o := range slices.Backward(tl.operations[:tl.operationAt(again.call)]) {
		if o.ret != none && tl.Events[o.call].CallID == tl.Events[again.call].CallID {
			parts = append(parts, &o)
		}
	}
	return parts
}

// stillGranted is granted for further work of a call. That rests on the call's leases: one that has run out counts
// until the job has asked for it in vain, and one that it has released does not.
func (tl *Timeline) stillGranted(again *operation) bool {
	parts := tl.earlierParts(again)
	if len(parts) == 0 { // the history has lost its beginning
		return true
	}
	first := parts[len(parts)-1]
	node, leased := tl.clients[again.client].node, func(w *ownership.Write) bool { return w.Expires != 0 || w.Ephemeral }
	if !slices.ContainsFunc(tl.owners.Writes(node, first.call, again.ret), leased) {
		return first.outcome() == history.OK && !tl.worksAgain(first) && tl.granted(first) ||
			tl.owners.KeptKey(success{tl, again})
	}
	return slices.ContainsFunc(tl.owners.Kept(node, first.call, again.ret), func(w *ownership.Write) bool {
		return leased(w) && (w.Expiry() >= tl.Events[again.ret].Time || !tl.renewalFailed(again, parts, w))
	})
}

// renewalFailed reports whether a job had asked for a key again since its last write, and knew before it went on that
// this had not renewed it. After a freeze, a request without a reply tells nothing: the job may not have waited for it
// yet.
func (tl *Timeline) renewalFailed(again *operation, parts []*operation, k *ownership.Write) bool {
	sent, began := k.Sent, tl.Events[again.ret].Time
	frozen := tl.afterRunning(again.client, sent, began-sent) > began
	return slices.ContainsFunc(parts, func(o *operation) bool {
		traffic := tl.Events[o.ret].Traffic
		return traffic != nil && slices.ContainsFunc(traffic.Attempts, func(a history.Attempt) bool {
			return a.OwnKey && sent < a.Sent && a.Sent < began &&
				(a.Failed && !frozen || !a.Failed && k.Expires <= a.Sent && a.Ended <= began)
		})
	})
}

// failedOpenAgain is failedOpen for further work of a call: some part of the call had a request that failed.
func (tl *Timeline) failedOpenAgain(again *operation) *exemption {
	row := tl.rowFor(neverGranted, "")
	if row == nil {
		return nil
	}
	parts := tl.earlierParts(again)
	if !tl.affected(again) || !slices.ContainsFunc(parts, func(o *operation) bool {
		traffic := tl.Events[o.ret].Traffic
		return traffic != nil && (tl.unanswered(o) && (traffic.Disturbed || o == parts[len(parts)-1]) ||
			!tl.granted(again) && slices.ContainsFunc(traffic.Attempts, func(a history.Attempt) bool { return a.Failed }))
	}) {
		return nil
	}
	return row
}

// releasedEarly finds the work during which its machine removed the last key that it had taken in that call. Work that
// was cancelled may take a moment to notice.
func (tl *Timeline) releasedEarly(f *findings) {
	for _, w := range tl.works() {
		if p := w.end.position; w.ending == EndsLost || w.ending == EndsReleased &&
			(tl.Events[p].Command == history.WorkStopped || tl.Events[p].Command == history.WorkCancelled) {
			continue
		}
		o := &tl.operations[w.acquire]
		call := tl.owners.CallOf(&tl.Events[o.call])
		if call == nil || tl.failedOpen(o) != nil { // without a call, the history has lost its beginning
			continue
		}
		for _, taken := range tl.owners.Kept(call.Node, call.Begin, w.start.position) {
			end := taken.Tenure.EndedBy
			if end == nil || end.Machine != call.Node || end.Lapses || end.Time >= w.end.time ||
				!tl.isOnlyOf(call, taken, taken.Position) || len(tl.owners.Kept(call.Node, call.Begin, end.Position)) > 0 {
				continue
			}
			if taken.Tenure.Ending == ownership.Deleted && end.Call != nil && taken.Call != nil {
				tl.foreignWrite(end, taken, f)
			} else {
				f.add(Violation{Kind: KindReleasedEarly, Key: tl.Header.Lock, From: end.Time, To: w.end.time},
					[]int{w.start.position, end.Position}, []int{w.client},
					"%s released the lock at %s, and its work went on until %s", tl.name(w.client), end.Time, w.end.time)
			}
			break
		}
	}
}

// calledAt is when an acquire began. A call from a job's own timer is recorded only as its work begins, so it dates
// from the write of the lock key that its machine has.
func (tl *Timeline) calledAt(o *operation) time.Duration {
	e := &tl.Events[o.call]
	called := e.Time
	if job := tl.Header.Job; job == nil || !job.Concurrent || o.ret == none || tl.Events[o.ret].Time > called {
		return called
	}
	if own := tl.owners.Writes(e.Node, none, o.call); len(own) > 0 && own[len(own)-1].Keeps() {
		return own[len(own)-1].Time
	}
	return called
}
