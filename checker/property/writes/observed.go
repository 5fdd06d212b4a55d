package writes

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// releasesBeforeOverlaps visits each overlap before which a release was the last call to change the server's data,
// apart from the acquire that got in.
func releasesBeforeOverlaps(
	tl *timeline.Timeline, log *timeline.Lock,
	visit func(held, next *timeline.Claim, release *timeline.Operation, request int),
) {
	if !tl.IsMutex() || len(tl.Requests) == 0 { // without a mutex, releases of other holders are in order
		return
	}
	for next, open := range exclusion.Conflicts(tl, log.Claims) {
		rivals := open.RivalsOf(next)
		held := rivals[0]
		if !tl.Header.Excuses() { // earlier holders may work on long after their lease
			held = rivals[len(rivals)-1]
		}
		for k := timeline.FirstAfter(tl.Requests, next.Start.Position) - 1; k >= 0 &&
			tl.Requests[k] > held.Start.Position; k-- {
			id := tl.CallOf(tl.Requests[k])
			if tl.Events[tl.Requests[k]].Call == 0 || id == none || id == next.Acquire {
				continue
			}
			o := &tl.Operations[id]
			if o.F() == history.Release && (tl.Header.Excuses() || hadKeyUntil(tl, log, held, tl.Requests[k])) {
				visit(held, next, o, tl.Requests[k])
			}
			break
		}
	}
}

// hadKeyUntil reports whether a request can have taken the key of a hold. Say c1 outlasts its lease, and c2 acquires
// and releases. That release lets c3 in beside c1, but it has removed only the key of c2.
func hadKeyUntil(tl *timeline.Timeline, log *timeline.Lock, held *timeline.Claim, request int) bool {
	if !tl.Owners.Complete() {
		return !slices.ContainsFunc(log.Claims, func(c timeline.Claim) bool {
			return held.Start.Before(c.Start) && c.Start.Position < request
		})
	}
	kept := tl.Owners.Kept(tl.Clients[held.Client].Node, tl.Operations[held.Acquire].Call, request-1)
	return slices.ContainsFunc(kept, func(w *ownership.Write) bool {
		return w.Tenure.StandsAt(request-1, tl.Events[request].Time)
	})
}

// observedRelease finds the releases that freed the lock under a holder that had not called them for this hold.
func observedRelease(tl *timeline.Timeline, f *findings.List) findings.Verdict {
	for _, log := range tl.Locks {
		releasesBeforeOverlaps(tl, log, func(held, next *timeline.Claim, o *timeline.Operation, request int) {
			if at := tl.Events[request].Time; o.Client != held.Client || o.Call < held.Start.Position {
				f.Add(findings.Violation{Kind: findings.KindForeignRelease, Key: log.Key, From: at, To: next.Start.Time},
					[]int{tl.Operations[held.Acquire].Ret, o.Call, request, next.Start.Position}, []int{o.Client, held.Client},
					"at %s a release by %s changed %s while %s held it, and %s then acquired it", at, tl.ClientName(o.Client), log.Key,
					tl.ClientName(held.Client), tl.ClientName(next.Client))
			}
		})
	}
	return unlessOverlap(tl, "release", "none freed another client's hold", func(o *timeline.Operation) bool {
		return o.F() == history.Release
	})
}

// observedReentrancy finds the inner releases that freed the lock, and the holders that could not re-acquire it before
// the first fault.
func observedReentrancy(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	if !options.Guarantees.Reentrant {
		for _, log := range tl.Locks {
			refusedReads(tl, log, f)
		}
		return findings.Skip("the lock does not guarantee reentrancy")
	}
	for _, log := range tl.Locks {
		releasesBeforeOverlaps(tl, log, func(held, next *timeline.Claim, o *timeline.Operation, request int) {
			if at := tl.Events[request].Time; o.Client == held.Client && o.Call > held.Start.Position && o.Before > 1 {
				f.Add(findings.Violation{Kind: findings.KindFreedInside, Key: log.Key, From: at, To: next.Start.Time},
					[]int{tl.Operations[held.Acquire].Ret, o.Call, request, next.Start.Position}, []int{o.Client, next.Client},
					"at %s %s released one of %s of %s, and %s then acquired it", at, tl.ClientName(o.Client),
					quantity.Plural(int(o.Before), "level"), log.Key, tl.ClientName(next.Client))
			}
		})
		refusedReentries(tl, log, f)
		refusedReads(tl, log, f)
	}
	return unlessOverlap(tl, "re-acquire", "no inner release freed the lock", func(o *timeline.Operation) bool {
		return o.Acquires() && o.Outcome() == history.OK && o.Before > 0
	})
}

// refusedReentries finds the holders that were refused, or kept waiting until their own lease expired.
func refusedReentries(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	s := timeline.NewSuccession(log)
	for _, id := range log.Operations {
		o := &tl.Operations[id]
		if !o.Acquires() || o.Outcome() == history.OK && o.Before > 0 {
			continue
		}
		c := s.HeldBy(o.Client, tl.NumberOf(o), tl.InstantOf(o.Call))
		if c != nil && c.Like(tl.AccessOf(o)) && leftRoom(tl, c, o, o.Before > 0) {
			findings.AddNeedless(tl, log, o, findings.KindFalseRefusal, "did not re-enter", "it was the holder", f)
		}
	}
}

// refusedReads finds the same of writers that also wanted to read.
func refusedReads(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	if !tl.SeveralHolds || !tl.Readers {
		return
	}
	s := timeline.NewSuccession(log)
	for _, id := range log.Operations {
		o := &tl.Operations[id]
		if !o.Acquires() || !tl.Events[o.Call].Read || o.Before > 0 || o.Outcome() == history.OK && o.Stale == 0 {
			continue
		}
		for _, h := range tl.Clients[o.Client].Holds {
			c := s.HeldBy(o.Client, h.Number, tl.InstantOf(o.Call))
			if c != nil && !c.Read && c.Keys == tl.AccessOf(o).Keys && leftRoom(tl, c, o, o.Stale == 0) {
				findings.AddNeedless(tl, log, o, findings.KindFalseRefusal, "did not get the read lock", "it was the writer", f)
			}
		}
	}
}

// leftRoom reports whether a call inside a claim returned before the first fault, and had the time to succeed in it.
func leftRoom(tl *timeline.Timeline, c *timeline.Claim, o *timeline.Operation, stillHeld bool) bool {
	call, ample := &tl.Events[o.Call], tl.Header.Lease/threshold.AmplePart
	if o.Ret == none || o.Ret > tl.FirstFault() || c.End.Time < call.Time || o.Timed && call.Wait < ample {
		return false
	}
	return c.Deadline == 0 && stillHeld || c.Deadline-call.Time > max(ample, threshold.RoundTrips)
}

// unlessOverlap is the verdict on calls whose misbehaviour clients can observe only as an overlap.
func unlessOverlap(
	tl *timeline.Timeline, call, otherwise string, counts func(*timeline.Operation) bool,
) findings.Verdict {
	n := 0
	for _, log := range tl.Locks {
		for range exclusion.Conflicts(tl, log.Claims) {
			return findings.Undecided("holds overlapped, and the history does not show whether a %s caused it", call)
		}
		for _, id := range log.Operations {
			if counts(&tl.Operations[id]) {
				n++
			}
		}
	}
	if n == 0 {
		return findings.Undecided("there was no %s", call)
	}
	return findings.Pass("%s, %s", quantity.Plural(n, call), otherwise)
}
