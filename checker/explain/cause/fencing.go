package cause

import (
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// fencing explains fencing tokens that do not rise by where the acquires got them.
func (a *analysis) fencing() (apart []Clause) {
	var counted []*ledger.Entry
	for _, index := range a.v.Events {
		r := a.Event(index)
		if r == nil || !ledger.Acquires(r) || r.Type != history.OK {
			continue
		}
		op := a.Op(r)
		from, won := a.tokenSource(op)
		switch {
		case a.OnZooKeeper(), won == nil:
			return nil // ZooKeeper's counters are not on record
		case from == nil && !a.countsOnServer(op):
			return []Clause{a.about(FenceAbsent, op)}
		case from != nil && from != won && counts(from, r.Token):
			c := a.of(FenceApart, from)
			c.Other, c.Event = won, r
			apart = []Clause{c}
		}
		counted = append(counted, from)
	}
	if fell := a.counterFell(counted); fell != nil {
		return fell
	}
	return apart
}

// tokenSource finds the last request of an acquire whose replies have its fencing token, preferring one that counts,
// and the request that won the lock.
func (a *analysis) tokenSource(op int) (from, won *ledger.Entry) {
	number := a.Result(op).Token
	token := strconv.FormatInt(number, 10)
	for _, e := range a.Requests(op) {
		if slices.ContainsFunc(e.Versions, func(v *ledger.Version) bool {
			return v.Exists() && v.Writer == e && a.MayBeLock(v) // setting a TTL wins nothing
		}) {
			won = e
		}
		replied := slices.Contains(e.Items, token) ||
			slices.ContainsFunc(e.Nested, func(c evidence.Command) bool { return slices.Contains(c.Items, token) })
		if replied && (from == nil || counts(e, number) || !counts(from, number)) {
			from = e
		}
	}
	return from, won
}

// counts reports whether a request read or wrote a number in a key. Other replies, such as 1 for success, may equal a
// token by chance.
func counts(e *ledger.Entry, token int64) bool {
	return slices.ContainsFunc(e.Versions, func(v *ledger.Version) bool {
		return v.Exists() && v.Writer == e && !v.Value.Collection && int64(size(v)) == token
	}) || slices.ContainsFunc(e.Commands(), func(c evidence.Command) bool {
		return slices.Contains([]string{"GET", "HGET", "HINCRBY"}, ledger.Verb(c.Args)) &&
			slices.Contains(c.Items, strconv.FormatInt(token, 10))
	})
}

// countsOnServer reports whether a call changed another key than the lock, or asked for the server's time.
func (a *analysis) countsOnServer(op int) bool {
	return slices.ContainsFunc(a.Requests(op), func(e *ledger.Entry) bool {
		return slices.ContainsFunc(e.Versions, func(v *ledger.Version) bool { return v.Exists() && !a.MayBeLock(v) }) ||
			slices.ContainsFunc(e.Commands(), func(c evidence.Command) bool { return ledger.Verb(c.Args) == "TIME" })
	})
}

// counterFell finds a counter that the later of two requests found smaller than the earlier had left it.
func (a *analysis) counterFell(counted []*ledger.Entry) []Clause {
	if len(counted) < 2 || slices.Contains(counted, nil) {
		return nil
	}
	slices.SortFunc(counted, func(x, y *ledger.Entry) int { return x.Number - y.Number })
	for _, v := range counted[0].Versions {
		for _, w := range ledger.Last(counted).Versions {
			if v.Key == w.Key && v != w && size(v) > 0 && !v.Value.Collection && size(w.Previous) < size(v) {
				c := a.on(CounterFell, w)
				c.Other, c.Count = v.By, size(v)
				return []Clause{c}
			}
		}
	}
	return nil
}

// size is the number that a counter shows, or that of a collection's members.
func size(v *ledger.Version) int {
	if !v.Exists() || v.Value.Collection {
		return len(v.Members())
	}
	n, _ := strconv.Atoi(v.Value.Data)
	return n
}
