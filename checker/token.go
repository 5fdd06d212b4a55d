package checker

import (
	"cmp"
	"maps"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// grantedToken is one hold that carries a token.
type grantedToken struct {
	claim     *claim
	call, ret int
}

// judgeTokens asks whether tokens rise from hold to hold and stay equal inside one, and whether writes carry no tokens
// but those that somebody was given.
//
// A grant that returned before another was called came first; grants that ran at the same time may have come in either
// order, but must differ.
func (tl *Timeline) judgeTokens(options Options, f *findings) Verdict {
	if !options.Guarantees.Fenced {
		return skipped("the lock offers no fencing token")
	}
	granted, holders := 0, make(map[int]bool)
	for _, log := range tl.locks {
		tl.insideHolds(log, f)
		grants := tl.tokensOf(log)
		for i := range grants {
			holders[grants[i].claim.client] = true
		}
		granted += len(grants)
		tl.acrossHolds(log, grants, options.Guarantees, f)
	}
	if granted > 0 {
		tl.unknownTokens(f)
	}
	if granted == 0 {
		tl.zeroTokens(f)
		return unknown("no hold carried a token")
	}
	if len(holders) < 2 {
		only := slices.Collect(maps.Keys(holders)) // order-free: there is one
		return unknown("only %s got tokens, so the property was not exercised", tl.name(only[0]))
	}
	return holds("the tokens of %s rise", quantity.Plural(granted, "hold"))
}

// zeroTokens finds the holds of a user-supplied lock whose Token gives nothing but 0, which events leave out.
func (tl *Timeline) zeroTokens(f *findings) {
	for _, log := range tl.locks {
		var first *claim
		for i := range log.claims {
			switch c := &log.claims[i]; {
			case !tl.Header.Opaque || c.read || c.empty():
			case first == nil:
				first = c
			case c.client != first.client:
				tl.tokenViolation(log, KindTokenReused, first, c, f)
			}
		}
	}
}

// insideHolds finds nested acquires that got another token than their hold.
func (tl *Timeline) insideHolds(log *lockLog, f *findings) {
	for _, id := range log.operations {
		o := &tl.operations[id]
		if !o.acquires() || o.outcome() != history.OK || o.claim == none || o.before == 0 {
			continue
		}
		c := &log.claims[o.claim]
		// A delayed renewal of another thread may have met this acquire's new hold, and not the one that it seems to resume.
		resumed := tl.Header.OwnersAreClients && c.start.position > o.call
		if resumed || o.token == 0 || c.token == 0 || o.token == c.token {
			continue
		}
		v := Violation{Kind: KindTokenChanged, Key: log.key, From: c.start.time, To: tl.Events[o.ret].Time}
		f.add(v, []int{tl.operations[c.acquire].ret, o.ret}, []int{o.client},
			"%s held %s with token %d since %s and got token %d for the same hold at %s", tl.name(o.client), log.key, c.token,
			v.From, o.token, v.To)
	}
}

// hasToken reports whether an acquire got a token. In a re-entry, 0 is taken for a field that was not filled in.
func (tl *Timeline) hasToken(o *operation) bool {
	return o.token != 0 || o.ret != none && o.before == 0 && tl.Events[o.ret].ZeroToken
}

// tokensOf lists the holds with a token in the order of the calls of their acquires.
func (tl *Timeline) tokensOf(log *lockLog) []grantedToken {
	var grants []grantedToken
	for i := range log.claims {
		c := &log.claims[i]
		if o := &tl.operations[c.acquire]; tl.hasToken(o) && c.start.position == o.ret {
			g := grantedToken{claim: c, call: o.call, ret: o.ret}
			if tl.Header.Opaque && c.deadline != 0 && !c.empty() && len(tl.earlyEnds) == 0 {
				g.call = o.ret // it was still valid then, so no later grant can have returned before
			}
			grants = append(grants, g)
		}
	}
	slices.SortFunc(grants, func(x, y grantedToken) int { return cmp.Compare(x.call, y.call) })
	return grants
}

// acrossHolds compares each hold with the highest token of those that were granted for certain before it, and with
// those that have the same token.
func (tl *Timeline) acrossHolds(log *lockLog, grants []grantedToken, guarantees Guarantees, f *findings) {
	byReturn := make([]*grantedToken, len(grants))
	for i := range grants {
		byReturn[i] = &grants[i]
	}
	slices.SortFunc(byReturn, func(x, y *grantedToken) int { return cmp.Compare(x.ret, y.ret) })
	var highest *grantedToken
	first := make(map[int64]*grantedToken) // with each token
	next := 0
	for i := range grants {
		g := &grants[i]
		for ; next < len(byReturn) && byReturn[next].ret < g.call; next++ {
			if highest == nil || byReturn[next].claim.token > highest.claim.token {
				highest = byReturn[next]
			}
		}
		if same := first[g.claim.token]; same == nil {
			first[g.claim.token] = g
			if highest != nil && highest.claim.token > g.claim.token {
				tl.tokenViolation(log, KindTokenFell, highest.claim, g.claim, f)
			}
		} else if same.claim.client != g.claim.client || !tl.mayContinue(same.claim, g.claim, guarantees) {
			// Else it may be the same hold on the server: the client took it as ended before the server did.
			tl.tokenViolation(log, KindTokenReused, same.claim, g.claim, f)
		}
	}
}

// mayContinue reports whether two claims of one client can be one hold on the server. In another program's history that
// takes a reentrant lock. It can re-enter what an expired claim, a failed release or a call of unknown outcome has left
// on the server, unless a rival has had the lock since.
func (tl *Timeline) mayContinue(first, next *claim, guarantees Guarantees) bool {
	if !tl.external {
		return first.ending.byItself()
	}
	o := &tl.operations[next.acquire]
	return guarantees.Reentrant && (first.ending.byItself() || tl.heldBefore(o)) &&
		tl.intervening(tl.locks[o.lock], &tl.operations[first.acquire], o.call) == nil
}

// unknownTokens finds the writes whose token no acquire of the lock that guards the resource had been given by then,
// once tokens were given at all: not every history records them.
func (tl *Timeline) unknownTokens(f *findings) {
	given := make([]map[int64]int, len(tl.locks)) // where each token was told first
	first := make([]int, len(tl.locks))
	for k := range tl.writes {
		w := &tl.writes[k]
		e := &tl.Events[w.fact]
		lock, known := tl.guard(e.Key)
		if e.Token == 0 || !known {
			continue
		}
		if given[lock] == nil {
			given[lock], first[lock] = tl.tokensGiven(tl.locks[lock])
		}
		if at, told := given[lock][e.Token]; told && at < w.fact || w.fact < first[lock] {
			continue
		}
		f.add(Violation{Kind: KindTokenUnknown, Key: e.Key, From: e.Time, To: e.Time}, []int{w.fact}, []int{w.client},
			"the write of %s to %s at %s carried token %d, which nobody had been given with %s", tl.writerName(w), e.Key, e.Time,
			e.Token, tl.locks[lock].key)
	}
}

// tokensGiven notes where each token of a lock was told first, and where the first of all was.
func (tl *Timeline) tokensGiven(log *lockLog) (given map[int64]int, first int) {
	given, first = make(map[int64]int), forever
	for _, id := range log.operations {
		o := &tl.operations[id]
		if !o.acquires() || o.outcome() != history.OK || o.token == 0 {
			continue
		}
		if at, told := given[o.token]; !told || o.ret < at {
			given[o.token] = o.ret
		}
		first = min(first, o.ret)
	}
	return given, first
}

func (tl *Timeline) tokenViolation(log *lockLog, kind string, x, y *claim, f *findings) {
	v := Violation{Kind: kind, Key: log.key, From: x.start.time, To: y.start.time}
	events, clients := []int{tl.operations[x.acquire].ret, tl.operations[y.acquire].ret}, []int{y.client, x.client}
	if y.start.before(x.start) {
		v.From, v.To = v.To, v.From
		f.add(v, events, clients, "%s and %s got %s with the same token %d", tl.name(x.client), tl.name(y.client), log.key,
			x.token)
		return
	}
	f.add(v, events, clients, "%s got %s with token %d at %s after %s had got it with token %d at %s", tl.name(y.client),
		log.key, y.token, v.To, tl.name(x.client), x.token, v.From)
}
