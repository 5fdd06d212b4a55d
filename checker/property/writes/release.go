package writes

import (
	"slices"
	"sort"
	"strings"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// CheckRelease asks two things of each lock: that no release touches another's record, and that clients are told the
// truth about their releases.
func CheckRelease(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	if tl.ObservedOnly() {
		return observedRelease(tl, f)
	}
	releases := 0
	for _, log := range tl.Locks {
		foreignReleases(tl, log, f)
		releases += answers(tl, log, options.Guarantees, f)
	}
	if len(tl.Locks) == 0 {
		return findings.Undecided("no client used a lock")
	}
	if releases == 0 {
		return findings.Undecided("no release of %s returned", findings.LockNames(tl))
	}
	return findings.Pass("%s, each by the holder", quantity.Plural(releases, "release"))
}

// foreignReleases finds the facts in which a request removed a record that was not its sender's.
//
// A removal is one if the record was live. If the record was replaced, then only if the request belongs to a release:
// taking over is what an acquire is for. If it had lapsed, then only if that release was told that it worked: the
// record may have been gone by itself, and this request the first to notice. Owner strings and senders must both
// differ: a lock may write a fresh token for each hold, and then only the sender tells whose it is.
func foreignReleases(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	for k, i := range log.Facts {
		e := &tl.Events[i]
		setter, set := tl.SetterBefore(log, k)
		if !foreign(tl, i, e, setter) {
			continue
		}
		what := "removed"
		if e.F == history.RecordSet {
			what = "replaced"
		}
		f.Add(findings.Violation{Kind: findings.KindForeignRelease, Key: log.Key, From: e.Time, To: e.Time},
			[]int{set, i, callBehind(tl, i)}, []int{tl.CauseOf(i), setter},
			"at %s a release by %s %s the key %s, which belonged to %s", e.Time, sender(tl, i), what, log.Key,
			tl.OwnerName(e.Previous.Owner, setter))
	}
}

// callBehind is the position of the call whose request caused a fact, none where that is not known.
func callBehind(tl *timeline.Timeline, fact int) int {
	if id := tl.OperationAt(fact); id != none {
		return tl.Operations[id].Call
	}
	return none
}

func foreign(tl *timeline.Timeline, i int, e *history.Event, setter int) bool {
	if e.Previous == nil || e.Previous.Owner == "" || e.Node == "" || tl.OwnRecord(i, e, setter) {
		return false
	}
	releases, worked := false, false
	if id := tl.OperationAt(i); id != none {
		releases = tl.Operations[id].F() == history.Release
		worked = releases && tl.Operations[id].Outcome() == history.OK
	}
	if e.F == history.RecordSet {
		return releases
	}
	if strings.EqualFold(e.Command, history.CommandExpire) || strings.EqualFold(e.Command, history.CommandRestart) {
		return false
	}
	return worked || !timeline.LapsedBefore(e)
}

// sender renders who sent the request behind a fact.
func sender(tl *timeline.Timeline, fact int) string {
	if c := tl.CauseOf(fact); c != none {
		return tl.ClientName(c)
	}
	return tl.Events[fact].Node
}

// answers compares what clients were told about their releases with what they held. It returns how many were answered.
func answers(tl *timeline.Timeline, log *timeline.Lock, guarantees findings.Guarantees, f *findings.List) int {
	answered := 0
	for _, id := range log.Operations {
		o := &tl.Operations[id]
		if o.F() != history.Release || o.Outcome() == history.Info {
			continue
		}
		answered++
		v := findings.Violation{Key: log.Key, From: tl.Events[o.Call].Time, To: tl.Events[o.Ret].Time}
		add := func(kind string, shown int, format string, args ...any) {
			v.Kind = kind
			f.Add(v, []int{o.Call, o.Ret, shown}, []int{o.Client}, format,
				append([]any{tl.ClientName(o.Client), log.Key}, args...)...)
		}
		switch {
		case o.Outcome() == history.OK && !tl.HeldBefore(o):
			add(findings.KindReleaseWithoutHold, none, "%s released %s at %s without holding it, and got no error", v.To)
		case guarantees.NotifiesLoss && o.Outcome() == history.OK && (o.Stale > 0 || o.Before == 1):
			if taken := takenOver(tl, log, o); taken != none {
				add(findings.KindLossUntold, taken, "%s released %s at %s without an error, but %s had taken it over at %s",
					v.To, tl.OwnerName(tl.Events[taken].Record.Owner, tl.CauseOf(taken)), tl.Events[taken].Time)
			}
		case o.Outcome() == history.Fail && o.Before > 0 && o.Doubtful == 0 && !excused(tl, log, o):
			held := &log.Claims[o.Claim]
			add(findings.KindHolderRefused, tl.Operations[held.Acquire].Ret,
				"%s held %s since %s and was told at %s that it is not the owner", held.Start.Time, v.To)
		}
	}
	return answered
}

// takenOver finds the first fact by which another client got the lock after a client had won it and before it called
// its release. What happens from then on may be the release's own doing; what an earlier release of the client freed,
// though it was not answered, is no loss either.
func takenOver(tl *timeline.Timeline, log *timeline.Lock, o *timeline.Operation) int {
	var last *timeline.Claim
	called := timeline.Instant{Time: tl.Events[o.Call].Time, Position: o.Call}
	begun := sort.Search(len(log.Claims), func(i int) bool { return called.Before(log.Claims[i].Start) })
	for i := begun - 1; i >= 0 && last == nil; i-- {
		if c := &log.Claims[i]; c.Client == o.Client {
			last = c
		}
	}
	if last == nil {
		return none
	}
	from, to := tl.Operations[last.Acquire].Ret, o.Call
	if last.Ending == timeline.EndsReleased { // a retry: the critical section ended with the first call
		to = last.End.Position
	}
	for _, i := range log.Facts[timeline.FirstAfter(log.Facts, from):timeline.FirstAfter(log.Facts, max(from, to))] {
		e := &tl.Events[i]
		if id := tl.OperationAt(i); e.F == history.RecordGone && id != none && tl.Operations[id].Client == o.Client &&
			tl.Operations[id].F() == history.Release {
			return none
		}
		if e.F == history.RecordSet && e.Record != nil && e.Record.Owner != "" &&
			e.Record.Owner != tl.Clients[o.Client].Owner {
			return i
		}
	}
	return none
}

// excused reports whether a failed release of a holder has an explanation that is nobody's fault: its hold lapsed, or
// ended by itself while the release was under way, or the server lost the record. Where neither a deadline nor a server
// is on record, the hold may have ended when the lease of the header was over, from the call of the acquire on.
func excused(tl *timeline.Timeline, log *timeline.Lock, o *timeline.Operation) bool {
	if o.Claim == none {
		return true
	}
	held := &log.Claims[o.Claim]
	if held.Ending.ByItself() {
		return true
	}
	from := tl.Operations[held.Acquire].Call
	if len(log.Facts) == 0 && tl.LeaseOver(held, tl.Events[o.Ret].Time) {
		return true
	}
	k := sort.Search(len(log.Lapses), func(i int) bool { return log.Lapses[i].Position > from })
	for ; k < len(log.Lapses) && log.Lapses[k].Position <= o.Ret; k++ {
		if slices.Contains(log.Lapses[k].Clients, o.Client) {
			return true
		}
	}
	return slices.ContainsFunc(log.Facts[timeline.FirstAfter(log.Facts, from):timeline.FirstAfter(log.Facts, o.Ret)],
		func(i int) bool {
			e := &tl.Events[i]
			return e.F == history.RecordGone && (e.Node == "" || strings.EqualFold(e.Command, history.CommandRestart))
		})
}

// CheckReentrancy asks whether record and client count the same levels, as far as the record tells, and whether a hold
// is freed by the release of its last level and by no other.
func CheckReentrancy(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	if tl.ObservedOnly() {
		return observedReentrancy(tl, options, f)
	}
	nested, told := 0, false
	for _, log := range tl.Locks {
		nested += countNested(tl, log)
		told = told || len(log.Facts) > 0
		counts(tl, log, f)
		freedInside(tl, log, f)
	}
	switch {
	case !options.Guarantees.Reentrant:
		return findings.Skip("the lock does not guarantee reentrancy")
	case nested == 0:
		return findings.Undecided("no holder re-acquired its lock")
	case !told:
		return findings.Undecided("the history has no server events, so its hold counts are unknown")
	}
	return findings.Pass("%s of holders that re-acquired, counted correctly", quantity.Plural(nested, "acquire"))
}

// countNested counts the acquires of a lock by those who held it already.
func countNested(tl *timeline.Timeline, log *timeline.Lock) int {
	n := 0
	for _, id := range log.Operations {
		if o := &tl.Operations[id]; o.Acquires() && o.Outcome() == history.OK && o.Before > 0 {
			n++
		}
	}
	return n
}

// freedInside finds the holds that a release freed although levels of them were left.
func freedInside(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	for k := range log.Terms {
		t := &log.Terms[k]
		if t.Ending != timeline.TermGiven || tl.OperationAt(t.To) == none {
			continue
		}
		o := &tl.Operations[tl.OperationAt(t.To)]
		unsure := o.Outcome() != history.OK && (o.Doubtful > 0 || o.Outcome() == history.Fail)
		if o.F() != history.Release || o.Before < 2 || o.Stale > 0 || o.Claim == none || unsure {
			continue
		}
		at := tl.Events[t.To].Time
		f.Add(findings.Violation{Kind: findings.KindFreedInside, Key: log.Key, From: at, To: at},
			[]int{tl.Operations[log.Claims[o.Claim].Acquire].Ret, o.Call, t.To}, []int{o.Client},
			"at %s %s released one of %s of %s, which freed them all", at, tl.ClientName(o.Client),
			quantity.Plural(int(o.Before), "level"), log.Key)
	}
}

// counts compares, after each successful acquire and release, the levels that the client holds with those in its
// record, as far as the record tells.
func counts(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	for k, i := range log.Facts {
		id, e := tl.OperationAt(i), &tl.Events[i]
		if id == none || e.F == history.RecordGone {
			continue
		}
		o := &tl.Operations[id]
		if o.Outcome() != history.OK || o.Stale > 0 || !o.Acquires() && o.Before == 0 || changesAgain(tl, log, k, id) {
			continue
		}
		count := e.Count
		if e.Record != nil {
			count = e.Record.Count
		}
		if count <= 0 || count == int64(o.After) {
			continue
		}
		v := findings.Violation{
			Kind: findings.KindWrongCount, Key: log.Key, From: tl.Events[o.Call].Time, To: tl.Events[o.Ret].Time,
		}
		f.Add(v, []int{i, o.Call, o.Ret}, []int{o.Client},
			"after its %s at %s %s holds %s of %s but the server counts %d", o.F(), v.To, tl.ClientName(o.Client),
			quantity.Plural(int(o.After), "level"), log.Key, count)
	}
}

// changesAgain reports whether an operation changed the record once more after fact number k of its lock and before it
// returned. Only the last change is held against what the client was told.
func changesAgain(tl *timeline.Timeline, log *timeline.Lock, k, id int) bool {
	ret := tl.Operations[id].Ret
	for k++; k < len(log.Facts) && (ret == none || log.Facts[k] < ret); k++ {
		if tl.OperationAt(log.Facts[k]) == id {
			return true
		}
	}
	return false
}
