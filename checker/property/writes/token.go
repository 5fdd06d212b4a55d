package writes

import (
	"cmp"
	"maps"
	"slices"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// grantedToken is one hold that carries a token.
type grantedToken struct {
	claim     *timeline.Claim
	call, ret int
}

// CheckTokens asks whether tokens rise from hold to hold and stay equal inside one, and whether writes carry no tokens
// but those that somebody was given.
//
// A grant that returned before another was called came first; grants that ran at the same time may have come in either
// order, but must differ.
func CheckTokens(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	if !options.Guarantees.Fenced {
		return findings.Skip("the lock offers no fencing token")
	}
	granted, holders := 0, make(map[int]bool)
	for _, log := range tl.Locks {
		insideHolds(tl, log, f)
		grants := tokensOf(tl, log)
		for i := range grants {
			holders[grants[i].claim.Client] = true
		}
		granted += len(grants)
		acrossHolds(tl, log, grants, options.Guarantees, f)
	}
	if granted > 0 {
		unknownTokens(tl, f)
	}
	if granted == 0 {
		zeroTokens(tl, f)
		return findings.Undecided("no hold carried a token")
	}
	if len(holders) < 2 {
		only := slices.Collect(maps.Keys(holders)) // order-free: there is one
		return findings.Undecided("only %s got tokens, so the property was not exercised", tl.ClientName(only[0]))
	}
	return findings.Pass("the tokens of %s rise", quantity.Plural(granted, "hold"))
}

// zeroTokens finds the holds of a user-supplied lock whose Token gives nothing but 0, which events leave out.
func zeroTokens(tl *timeline.Timeline, f *findings.List) {
	for _, log := range tl.Locks {
		var first *timeline.Claim
		for i := range log.Claims {
			switch c := &log.Claims[i]; {
			case !tl.Header.Opaque || c.Read || c.Empty():
			case first == nil:
				first = c
			case c.Client != first.Client:
				tokenViolation(tl, log, findings.KindTokenReused, first, c, f)
			}
		}
	}
}

// insideHolds finds nested acquires that got another token than their hold.
func insideHolds(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	for _, id := range log.Operations {
		o := &tl.Operations[id]
		if !o.Acquires() || o.Outcome() != history.OK || o.Claim == none || o.Before == 0 {
			continue
		}
		c := &log.Claims[o.Claim]
		// A delayed renewal of another thread may have met this acquire's new hold, and not the one that it seems to resume.
		resumed := tl.Header.OwnersAreClients && c.Start.Position > o.Call
		if resumed || o.Token == 0 || c.Token == 0 || o.Token == c.Token {
			continue
		}
		v := findings.Violation{Kind: findings.KindTokenChanged, Key: log.Key, From: c.Start.Time, To: tl.Events[o.Ret].Time}
		f.Add(v, []int{tl.Operations[c.Acquire].Ret, o.Ret}, []int{o.Client},
			"%s held %s with token %d since %s and got token %d for the same hold at %s", tl.ClientName(o.Client), log.Key,
			c.Token,
			v.From, o.Token, v.To)
	}
}

// tokensOf lists the holds with a token in the order of the calls of their acquires.
func tokensOf(tl *timeline.Timeline, log *timeline.Lock) []grantedToken {
	var grants []grantedToken
	for i := range log.Claims {
		c := &log.Claims[i]
		if o := &tl.Operations[c.Acquire]; tl.HasToken(o) && c.Start.Position == o.Ret {
			g := grantedToken{claim: c, call: o.Call, ret: o.Ret}
			if tl.Header.Opaque && c.Deadline != 0 && !c.Empty() && len(tl.EarlyEnds) == 0 {
				g.call = o.Ret // it was still valid then, so no later grant can have returned before
			}
			grants = append(grants, g)
		}
	}
	slices.SortFunc(grants, func(x, y grantedToken) int { return cmp.Compare(x.call, y.call) })
	return grants
}

// acrossHolds compares each hold with the highest token of those that were granted for certain before it, and with
// those that have the same token.
func acrossHolds(
	tl *timeline.Timeline, log *timeline.Lock, grants []grantedToken, guarantees findings.Guarantees, f *findings.List,
) {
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
			if highest == nil || byReturn[next].claim.Token > highest.claim.Token {
				highest = byReturn[next]
			}
		}
		if same := first[g.claim.Token]; same == nil {
			first[g.claim.Token] = g
			if highest != nil && highest.claim.Token > g.claim.Token {
				tokenViolation(tl, log, findings.KindTokenFell, highest.claim, g.claim, f)
			}
		} else if same.claim.Client != g.claim.Client || !mayContinue(tl, same.claim, g.claim, guarantees) {
			// Else it may be the same hold on the server: the client took it as ended before the server did.
			tokenViolation(tl, log, findings.KindTokenReused, same.claim, g.claim, f)
		}
	}
}

// mayContinue reports whether two claims of one client can be one hold on the server. In another program's history that
// takes a reentrant lock. It can re-enter what an expired claim, a failed release or a call of unknown outcome has left
// on the server, unless a rival has had the lock since.
func mayContinue(tl *timeline.Timeline, first, next *timeline.Claim, guarantees findings.Guarantees) bool {
	if !tl.IsExternal {
		return first.Ending.ByItself()
	}
	o := &tl.Operations[next.Acquire]
	return guarantees.Reentrant && (first.Ending.ByItself() || tl.HeldBefore(o)) &&
		intervening(tl, tl.Locks[o.Lock], &tl.Operations[first.Acquire], o.Call) == nil
}

// unknownTokens finds the writes whose token no acquire of the lock that guards the resource had been given by then,
// once tokens were given at all: not every history records them.
func unknownTokens(tl *timeline.Timeline, f *findings.List) {
	given := make([]map[int64]int, len(tl.Locks)) // where each token was told first
	first := make([]int, len(tl.Locks))
	for k := range tl.Writes {
		w := &tl.Writes[k]
		e := &tl.Events[w.Fact]
		lock, known := guard(tl, e.Key)
		if e.Token == 0 || !known {
			continue
		}
		if given[lock] == nil {
			given[lock], first[lock] = tokensGiven(tl, tl.Locks[lock])
		}
		if at, told := given[lock][e.Token]; told && at < w.Fact || w.Fact < first[lock] {
			continue
		}
		f.Add(findings.Violation{Kind: findings.KindTokenUnknown, Key: e.Key, From: e.Time, To: e.Time}, []int{w.Fact},
			[]int{w.Client},
			"the write of %s to %s at %s carried token %d, which nobody had been given with %s", writerName(tl, w), e.Key,
			e.Time,
			e.Token, tl.Locks[lock].Key)
	}
}

// tokensGiven notes where each token of a lock was told first, and where the first of all was.
func tokensGiven(tl *timeline.Timeline, log *timeline.Lock) (given map[int64]int, first int) {
	given, first = make(map[int64]int), timeline.Forever
	for _, id := range log.Operations {
		o := &tl.Operations[id]
		if !o.Acquires() || o.Outcome() != history.OK || o.Token == 0 {
			continue
		}
		if at, told := given[o.Token]; !told || o.Ret < at {
			given[o.Token] = o.Ret
		}
		first = min(first, o.Ret)
	}
	return given, first
}

func tokenViolation(tl *timeline.Timeline, log *timeline.Lock, kind string, x, y *timeline.Claim, f *findings.List) {
	v := findings.Violation{Kind: kind, Key: log.Key, From: x.Start.Time, To: y.Start.Time}
	events, clients := []int{tl.Operations[x.Acquire].Ret, tl.Operations[y.Acquire].Ret}, []int{y.Client, x.Client}
	if y.Start.Before(x.Start) {
		v.From, v.To = v.To, v.From
		f.Add(v, events, clients, "%s and %s got %s with the same token %d", tl.ClientName(x.Client), tl.ClientName(y.Client),
			log.Key,
			x.Token)
		return
	}
	f.Add(v, events, clients, "%s got %s with token %d at %s after %s had got it with token %d at %s",
		tl.ClientName(y.Client),
		log.Key, y.Token, v.To, tl.ClientName(x.Client), x.Token, v.From)
}
