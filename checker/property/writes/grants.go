package writes

import (
	"slices"
	"sort"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// grantTold is an acquire that was answered with success, and the term under which it was.
type grantTold struct {
	operation int
	at        int            // from here on the server takes it as granted
	term      *timeline.Term // nil when the server never had it
}

// CheckGrants asks whether the server ever had two grants at once. A grant begins when the record names its owner; it
// ends when its owner releases it, when its lease is over by the clock that judges it, or when the server loses it.
// That another overwrites or removes the record does not end it: that is how a server comes to make the next grant too
// soon. Nobody may be let in whom the record never named.
func CheckGrants(tl *timeline.Timeline, _ findings.Options, f *findings.List) findings.Verdict {
	terms, granted, unsure, passed := 0, 0, 0, false
	for _, log := range tl.Locks {
		if len(log.Facts) == 0 {
			continue
		}
		terms += len(log.Terms)
		grants := grantsTold(tl, log)
		granted += len(grants)
		for i := 1; i < len(grants) && !passed; i++ {
			passed = tl.Operations[grants[i].operation].Client != tl.Operations[grants[i-1].operation].Client
		}
		unsure += checkGrantsOf(tl, log, grants, f)
	}
	switch {
	case len(tl.Locks) == 0:
		return findings.Undecided("no client used a lock")
	case terms == 0:
		return findings.Undecided("the history has no server events, so its grants are unknown")
	case granted == 0:
		return findings.Undecided("no client ever acquired %s", findings.LockNames(tl))
	case !passed:
		return findings.Undecided("the server granted no lock to one client after another, so the property was not exercised")
	case unsure > 0:
		return findings.Undecided(
			"%s replaced another client's, which had no TTL and may have expired by the lock's own rule",
			quantity.Plural(unsure, "record"))
	}
	return findings.Pass("%s of the server, never more than 1 at once", quantity.Plural(granted, "grant"))
}

// grantsTold lists the outermost acquires of a lock that succeeded, in the order in which the server granted them.
func grantsTold(tl *timeline.Timeline, log *timeline.Lock) []grantTold {
	var grants []grantTold
	for k := range log.Claims {
		c := &log.Claims[k]
		o := &tl.Operations[c.Acquire]
		if c.Start.Position != o.Ret {
			continue // it goes on after a renewal
		}
		t := tl.TermOf(log, o.Client, o.Call, o.Ret)
		g := grantTold{operation: c.Acquire, at: o.Ret, term: t}
		if t != nil {
			g.at = grantedAt(tl, log, c.Acquire, t)
		}
		grants = append(grants, g)
	}
	sort.SliceStable(grants, func(i, j int) bool { return grants[i].at < grants[j].at })
	return grants
}

// grantedAt finds where the server granted an acquire under a term: by the last change that the acquire made to the
// record before it returned, or where the term began, if that was after its call.
func grantedAt(tl *timeline.Timeline, log *timeline.Lock, id int, t *timeline.Term) int {
	o := &tl.Operations[id]
	first := max(o.Call, t.From)
	for _, i := range slices.Backward(log.Facts[timeline.FirstAfter(log.Facts, first):timeline.FirstAfter(log.Facts,
		o.Ret)]) {
		if tl.OperationAt(i) == id {
			return i
		}
	}
	return first
}

// checkGrantsOf sweeps over the grants of one lock and keeps those that nothing has ended yet. It returns how many
// began when nobody can tell whether the one before was over.
func checkGrantsOf(tl *timeline.Timeline, log *timeline.Lock, grants []grantTold, f *findings.List) (unsure int) {
	var running []grantTold
	for _, g := range grants {
		o := &tl.Operations[g.operation]
		if g.term == nil {
			if !tl.HeldBefore(o) && !strangerIn(tl, log, o) {
				ungranted(tl, log, o, f)
			}
			continue
		}
		// A client that is granted again has ended what it had before.
		running = slices.DeleteFunc(running, func(r grantTold) bool {
			return tl.Operations[r.operation].Client == o.Client || grantOver(tl, log, &r, g.at)
		})
		if n := len(running); n > 0 && running[n-1].term.Owner != g.term.Owner {
			if tl.Header.ServerOnly && untimed(tl, running[n-1].term) {
				unsure++
				running = running[:n-1]
			} else {
				grantOverlap(tl, log, &running[n-1], &g, f)
			}
		}
		running = append(running, g)
	}
	return unsure
}

// untimed reports whether a record was replaced that had no time to live. Some locks write its end into its value.
func untimed(tl *timeline.Timeline, t *timeline.Term) bool {
	record := tl.Events[t.Last].Record
	return t.Ending == timeline.TermOverwritten && record != nil && record.Expires == 0
}

// grantOver reports whether a grant was over when the server made another at a position.
func grantOver(tl *timeline.Timeline, log *timeline.Lock, g *grantTold, at int) bool {
	t := g.term
	if t.To > at {
		return false
	}
	if !t.Displaced() {
		return true
	}
	// Its owner may have given it up since, or its lease may have come to its end.
	o := &tl.Operations[g.operation]
	if c := &log.Claims[o.Claim]; c.GivenUp() && c.End.Position < at {
		return true
	}
	e, now := &tl.Events[t.Last], &tl.Events[at]
	return e.Record != nil && e.Record.Expires != 0 && (now.Record != nil && e.Record.Expires < now.Record.Now ||
		now.Record == nil && timeline.LeaseOver(e) < now.Time)
}

// strangerIn reports whether the record named nobody that is known during an operation: then it does not tell whom the
// lock takes for its holder.
func strangerIn(tl *timeline.Timeline, log *timeline.Lock, o *timeline.Operation) bool {
	stranger := false
	timeline.TermsIn(log, o.Call, o.Ret, func(t *timeline.Term) bool {
		stranger = t.Client == none && len(tl.ByOwner[t.Owner]) == 0
		return !stranger
	})
	return stranger
}

func ungranted(tl *timeline.Timeline, log *timeline.Lock, o *timeline.Operation, f *findings.List) {
	v := findings.Violation{
		Kind: findings.KindUngranted, Key: log.Key, Cause: findings.CauseAlgorithm, From: tl.Events[o.Call].Time,
		To: tl.Events[o.Ret].Time,
	}
	named, from, other := "", none, none
	timeline.TermsIn(log, o.Call, o.Ret, func(t *timeline.Term) bool {
		named, from, other = "; it named "+tl.OwnerName(t.Owner, t.Client), t.From, t.Client
		return false
	})
	f.Add(v, []int{o.Call, o.Ret, from}, []int{o.Client, other},
		"%s's acquire at %s of %s succeeded, although the server had not granted it%s", tl.ClientName(o.Client), v.To,
		log.Key, named)
}

func grantOverlap(tl *timeline.Timeline, log *timeline.Lock, x, y *grantTold, f *findings.List) {
	first, second := &tl.Operations[x.operation], &tl.Operations[y.operation]
	v := findings.Violation{
		Kind: findings.KindGrantOverlap, Key: log.Key, Cause: findings.CauseAlgorithm,
		From: tl.Events[y.at].Time, To: tl.Events[second.Ret].Time,
	}
	ended, at := "", none
	if x.term.To < y.at {
		at = x.term.To
		ended = findings.Sentence("; %s had %s its key at %s", sender(tl, at),
			map[timeline.TermEnding]string{
				timeline.TermOverwritten: "replaced", timeline.TermRobbed: "taken away",
			}[x.term.Ending], tl.Events[at].Time)
	}
	f.Add(v, []int{x.at, y.at, second.Ret, at}, []int{second.Client, first.Client},
		"the server granted %s to %s at %s although the grant to %s at %s was still valid%s", log.Key,
		tl.ClientName(second.Client), v.From,
		tl.ClientName(first.Client), tl.Events[x.at].Time, ended)
}
