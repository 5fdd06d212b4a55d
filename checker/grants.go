package checker

import (
	"slices"
	"sort"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// grantTold is an acquire that was answered with success, and the term under which it was.
type grantTold struct {
	operation int
	at        int   // from here on the server takes it as granted
	term      *term // nil when the server never had it
}

// judgeGrants asks whether the server ever had two grants at once. A grant begins when the record names its owner; it
// ends when its owner releases it, when its lease is over by the clock that judges it, or when the server loses it.
// That another overwrites or removes the record does not end it: that is how a server comes to make the next grant too
// soon. Nobody may be let in whom the record never named.
func (tl *Timeline) judgeGrants(_ Options, f *findings) Verdict {
	terms, granted, unsure, passed := 0, 0, 0, false
	for _, log := range tl.locks {
		if len(log.facts) == 0 {
			continue
		}
		terms += len(log.terms)
		grants := tl.grantsTold(log)
		granted += len(grants)
		for i := 1; i < len(grants) && !passed; i++ {
			passed = tl.operations[grants[i].operation].client != tl.operations[grants[i-1].operation].client
		}
		unsure += tl.judgeGrantsOf(log, grants, f)
	}
	switch {
	case len(tl.locks) == 0:
		return unknown("no client used a lock")
	case terms == 0:
		return unknown("the history has no server events, so its grants are unknown")
	case granted == 0:
		return unknown("no client ever acquired %s", tl.lockNames())
	case !passed:
		return unknown("the server granted no lock to one client after another, so the property was not exercised")
	case unsure > 0:
		return unknown("%s replaced another client's, which had no TTL and may have expired by the lock's own rule",
			quantity.Plural(unsure, "record"))
	}
	return holds("%s of the server, never more than 1 at once", quantity.Plural(granted, "grant"))
}

// grantsTold lists the outermost acquires of a lock that succeeded, in the order in which the server granted them.
func (tl *Timeline) grantsTold(log *lockLog) []grantTold {
	var grants []grantTold
	for k := range log.claims {
		c := &log.claims[k]
		o := &tl.operations[c.acquire]
		if c.start.position != o.ret {
			continue // it goes on after a renewal
		}
		t := tl.termOf(log, o.client, o.call, o.ret)
		g := grantTold{operation: c.acquire, at: o.ret, term: t}
		if t != nil {
			g.at = tl.grantedAt(log, c.acquire, t)
		}
		grants = append(grants, g)
	}
	sort.SliceStable(grants, func(i, j int) bool { return grants[i].at < grants[j].at })
	return grants
}

// grantedAt finds where the server granted an acquire under a term: by the last change that the acquire made to the
// record before it returned, or where the term began, if that was after its call.
func (tl *Timeline) grantedAt(log *lockLog, id int, t *term) int {
	o := &tl.operations[id]
	first := max(o.call, t.from)
	for _, i := range slices.Backward(log.facts[firstAfter(log.facts, first):firstAfter(log.facts, o.ret)]) {
		if tl.operationAt(i) == id {
			return i
		}
	}
	return first
}

// judgeGrantsOf sweeps over the grants of one lock and keeps those that nothing has ended yet. It returns how many
// began when nobody can tell whether the one before was over.
func (tl *Timeline) judgeGrantsOf(log *lockLog, grants []grantTold, f *findings) (unsure int) {
	var running []grantTold
	for _, g := range grants {
		o := &tl.operations[g.operation]
		if g.term == nil {
			if !tl.heldBefore(o) && !tl.strangerIn(log, o) {
				tl.ungranted(log, o, f)
			}
			continue
		}
		// A client that is granted again has ended what it had before.
		running = slices.DeleteFunc(running, func(r grantTold) bool {
			return tl.operations[r.operation].client == o.client || tl.grantOver(log, &r, g.at)
		})
		if n := len(running); n > 0 && running[n-1].term.owner != g.term.owner {
			if tl.Header.ServerOnly && tl.untimed(running[n-1].term) {
				unsure++
				running = running[:n-1]
			} else {
				tl.grantOverlap(log, &running[n-1], &g, f)
			}
		}
		running = append(running, g)
	}
	return unsure
}

// untimed reports whether a record was replaced that had no time to live. Some locks write its end into its value.
func (tl *Timeline) untimed(t *term) bool {
	record := tl.Events[t.last].Record
	return t.ending == overwritten && record != nil && record.Expires == 0
}

// heldBefore reports whether the client may have had the lock before it called: then the lock need not ask the server.
func (tl *Timeline) heldBefore(o *operation) bool {
	return o.before > 0 || o.stale > 0 || o.doubtful > 0
}

// grantOver reports whether a grant was over when the server made another at a position.
func (tl *Timeline) grantOver(log *lockLog, g *grantTold, at int) bool {
	t := g.term
	if t.to > at {
		return false
	}
	if !t.displaced() {
		return true
	}
	// Its owner may have given it up since, or its lease may have come to its end.
	o := &tl.operations[g.operation]
	if c := &log.claims[o.claim]; c.givenUp() && c.end.position < at {
		return true
	}
	e, now := &tl.Events[t.last], &tl.Events[at]
	return e.Record != nil && e.Record.Expires != 0 && (now.Record != nil && e.Record.Expires < now.Record.Now ||
		now.Record == nil && leaseOver(e) < now.Time)
}

// strangerIn reports whether the record named nobody that is known during an operation: then it does not tell whom the
// lock takes for its holder.
func (tl *Timeline) strangerIn(log *lockLog, o *operation) bool {
	stranger := false
	termsIn(log, o.call, o.ret, func(t *term) bool {
		stranger = t.client == none && len(tl.byOwner[t.owner]) == 0
		return !stranger
	})
	return stranger
}

func (tl *Timeline) ungranted(log *lockLog, o *operation, f *findings) {
	v := Violation{
		Kind: KindUngranted, Key: log.key, Cause: CauseAlgorithm, From: tl.Events[o.call].Time, To: tl.Events[o.ret].Time,
	}
	named, from, other := "", none, none
	termsIn(log, o.call, o.ret, func(t *term) bool {
		named, from, other = "; it named "+tl.ownerName(t.owner, t.client), t.from, t.client
		return false
	})
	f.add(v, []int{o.call, o.ret, from}, []int{o.client, other},
		"%s's acquire at %s of %s succeeded, although the server had not granted it%s", tl.name(o.client), v.To,
		log.key, named)
}

func (tl *Timeline) grantOverlap(log *lockLog, x, y *grantTold, f *findings) {
	first, second := &tl.operations[x.operation], &tl.operations[y.operation]
	v := Violation{
		Kind: KindGrantOverlap, Key: log.key, Cause: CauseAlgorithm,
		From: tl.Events[y.at].Time, To: tl.Events[second.ret].Time,
	}
	ended, at := "", none
	if x.term.to < y.at {
		at = x.term.to
		ended = sentence("; %s had %s its key at %s", tl.sender(at),
			map[termEnding]string{overwritten: "replaced", robbed: "taken away"}[x.term.ending], tl.Events[at].Time)
	}
	f.add(v, []int{x.at, y.at, second.ret, at}, []int{second.client, first.client},
		"the server granted %s to %s at %s although the grant to %s at %s was still valid%s", log.key,
		tl.name(second.client), v.From,
		tl.name(first.client), tl.Events[x.at].Time, ended)
}
