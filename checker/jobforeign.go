package checker

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
)

// judgeForeignWrites finds a call that has worked, and then deletes or renews the lock key of another machine. No fault
// excuses that: whoever may have lost the lock has to let the server check the owner.
func (tl *Timeline) judgeForeignWrites(_ Options, f *findings) Verdict {
	if !tl.recordedEffects() {
		return skipped("the history does not show what requests wrote")
	}
	type grant struct {
		history.KeyState
		request int
	}
	grants, judged := map[string]grant{}, 0
	for _, i := range tl.requests {
		e := &tl.Events[i]
		if len(tl.jumps) > 0 && e.Time >= tl.jumps[0].Time {
			break // a server may have lost a key, or kept a former one, without a request
		}
		id := tl.operationOf(e, i)
		worked := id != none && (tl.operations[id].f() == history.Release ||
			tl.operations[id].outcome() == history.OK && tl.operations[id].ret < i)
		for _, k := range keysOf(e) {
			g, held := grants[k.Key]
			switch held = held && e.Time < g.Expires && !k.Created; {
			case held && tl.Events[g.request].Node == e.Node && !k.Gone:
				grants[k.Key] = grant{k, g.request}
				continue
			case held && worked && tl.Events[g.request].Node != e.Node && (k.Gone || k.Leased):
				tl.foreignWrite(i, g.request, k, f)
			}
			if delete(grants, k.Key); worked {
				judged++
			} else if id != none && tl.soleLease(id, k.Key) {
				grants[k.Key] = grant{k, i}
			}
		}
	}
	if judged == 0 {
		return unknown("no call wrote to a key after its work had begun")
	}
	return holds("no call deleted or renewed the lock of another machine")
}

// soleLease reports whether an acquire led to work, and this is the one key that it gave a TTL of about one lease. Only
// such a key is known to be the lock.
func (tl *Timeline) soleLease(id int, key string) bool {
	o, lease := &tl.operations[id], tl.Header.Lease
	if !o.acquires() || o.outcome() != history.OK {
		return false
	}
	var leased []string
	for _, i := range tl.sentDuring(o) {
		for _, k := range keysOf(&tl.Events[i]) {
			if k.Leased && (k.Expires-tl.Events[i].Time-lease).Abs() <= lease/10 && !slices.Contains(leased, k.Key) {
				leased = append(leased, k.Key)
			}
		}
	}
	return slices.Equal(leased, []string{key})
}

func (tl *Timeline) foreignWrite(i, granted int, k history.KeyState, f *findings) {
	e := &tl.Events[i]
	own, theirs := tl.operations[tl.operationOf(e, i)], tl.operations[tl.operationOf(&tl.Events[granted], granted)]
	v, did := Violation{Kind: KindForeignRenewal, Key: tl.Header.Lock, From: e.Time, To: e.Time}, "renewed"
	if k.Gone {
		v.Kind, did = KindForeignRelease, "deleted"
	}
	f.add(v, []int{granted, i}, []int{own.client, theirs.client}, "at %s %s %s %s, which was the lock of %s", e.Time,
		tl.name(own.client), did, k.Key, tl.name(theirs.client))
}
