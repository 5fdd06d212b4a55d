package checker

import (
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/keys"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// judgeWorkGranted finds work that began without a grant, or went on after its release.
func (tl *Timeline) judgeWorkGranted(_ Options, f *findings) Verdict {
	switch {
	case !tl.recordedEffects():
		return skipped("the history does not show which writes were grants")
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
	c := tl.index.CallOf(&tl.Events[o.call])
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
	written := tl.index.By(tl.clients[again.client].node, first.call, again.ret)
	if !slices.ContainsFunc(written, func(v *keys.Version) bool { return v.Expires != 0 }) {
		return first.outcome() == history.OK && !tl.worksAgain(first) && tl.granted(first) || tl.keptLockKey(again)
	}
	return slices.ContainsFunc(keys.Latest(written), func(v *keys.Version) bool {
		return v.Expires != 0 && (v.Expires >= tl.Events[again.ret].Time || !tl.renewalFailed(again, parts, v))
	})
}

// renewalFailed reports whether a job had asked for a key again since its last write, and knew before it went on that
// this had not renewed it. After a freeze, a request without a reply tells nothing: the job may not have waited for it
// yet.
func (tl *Timeline) renewalFailed(again *operation, parts []*operation, k *keys.Version) bool {
	sent, began := k.Request.Time-k.Request.Wait, tl.Events[again.ret].Time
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

// releasedEarly finds the work during which its machine removed the last key that it had written in that call. Work
// that was cancelled may take a moment to notice, and a renewal that sets an expiry in the past is no release.
func (tl *Timeline) releasedEarly(f *findings) {
	for _, w := range tl.works() {
		if p := w.end.position; w.ending == EndsLost || w.ending == EndsReleased &&
			(tl.Events[p].Command == history.WorkStopped || tl.Events[p].Command == history.WorkCancelled) {
			continue
		}
		o := &tl.operations[w.acquire]
		call, sent := tl.index.CallOf(&tl.Events[o.call]), tl.sent[tl.clients[w.client].node]
		if call == nil { // the history has lost its beginning
			continue
		}
		own := map[string]bool{} // whether the key had been written before the work
		for _, i := range sent[firstAfter(sent, call.Begin):] {
			e := &tl.Events[i]
			if e.Time >= w.end.time {
				break
			}
			if tl.Header.Job.Concurrent &&
				slices.ContainsFunc(tl.index.At(i), func(v *keys.Version) bool { return v.Created && own[v.Key] }) {
				break // its lease has run out, and the key is that of another call now
			}
			released := false
			for _, k := range tl.index.At(i) {
				if released = released || k.Gone && own[k.Key]; k.Gone {
					delete(own, k.Key)
				} else {
					own[k.Key] = own[k.Key] || i < w.start.position
				}
			}
			expires := strings.Contains(e.Command, "EXPIRE") || e.Command == "SET"
			if released && !expires && len(own) == 0 && i > w.start.position && tl.failedOpen(o) == nil {
				f.add(Violation{Kind: KindReleasedEarly, Key: tl.Header.Lock, From: e.Time, To: w.end.time},
					[]int{w.start.position, i}, []int{w.client}, "%s released the lock at %s, and its work went on until %s",
					tl.name(w.client), e.Time, w.end.time)
				break
			}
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
	if own := keys.Latest(tl.index.By(e.Node, none, o.call)); len(own) > 0 && !own[len(own)-1].Gone {
		return own[len(own)-1].Request.Time
	}
	return called
}
