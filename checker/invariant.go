package checker

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Invariant is a property of a job that declares one: it holds when all calls have ended.
const Invariant Property = "invariant"

// KindBrokenInvariant says that it does not.
const KindBrokenInvariant = "broken-invariant"

// dataExcuses are the faults after which no lock can keep an invariant. Each is tested on the calls that changed data.
var dataExcuses = []struct {
	text    string
	applies func(*Timeline, *keys.Call) bool
}{
	{
		"a call that has lost its lease can still write; to test a remedy, declare the job as fenced",
		func(tl *Timeline, c *keys.Call) bool { return !tl.Header.Job.Fenced && tl.lostLease(c) },
	},
	{"a fault can end a call between two of its writes; that needs a transaction", (*Timeline).cutShort},
	{"a fault can hit data that is kept on the lock's server", (*Timeline).dataHit},
}

func (tl *Timeline) judgeInvariant(_ Options, f *findings) Verdict {
	at := slices.IndexFunc(tl.Events, func(e history.Event) bool { return e.F == history.Asserted })
	if at < 0 {
		return unknown("the invariant has no result: a call had not ended, no machine was left, or it changed the data")
	} else if tl.Events[at].Error == "" {
		return holds("the invariant held after %s", quantity.Plural(len(tl.owners.Calls()), "call"))
	}
	writers := slices.DeleteFunc(slices.Clone(tl.owners.Calls()), func(c *keys.Call) bool { return !tl.changesData(c) })
	for _, excuse := range dataExcuses {
		if tl.Header.Excuses() && slices.ContainsFunc(writers, func(c *keys.Call) bool { return excuse.applies(tl, c) }) {
			v := unknown("the invariant does not hold, which is excused: %s", excuse.text)
			v.Exempted, v.Limit = 1, excuse.text
			return v
		}
	}
	events, clients := []int{at}, []int(nil)
	for _, c := range writers {
		if events = append(events, c.Begin); !slices.Contains(clients, tl.caller(c)) {
			clients = append(clients, tl.caller(c))
		}
	}
	if clients == nil {
		clients = []int{tl.clientNumber(tl.Events[at].Process)}
	}
	v := Violation{Kind: KindBrokenInvariant, Key: tl.Header.Lock, From: tl.timeAt(at), To: tl.timeAt(at)}
	f.add(v, events, clients, "%s", tl.Events[at].Error)
	return f.verdict()
}

// during reports whether an event of a call, or of its machine while it ran, passes a test.
func (tl *Timeline) during(c *keys.Call, test func(*history.Event) bool) bool {
	for i := c.Begin; i < len(tl.Events); i++ {
		if e := &tl.Events[i]; (e.CallID == c.CallID || e.CallID == 0 && e.Node == c.Node && i <= c.End) && test(e) {
			return true
		}
	}
	return false
}

func (tl *Timeline) changesData(c *keys.Call) bool {
	return c.Work != none || tl.during(c, func(e *history.Event) bool {
		return e.F == history.Access && e.Accepted || tl.writesServerData(e)
	})
}

// writesServerData reports whether a request changed the application's data. If the lock's keys are not known, any
// request can have, unless the application uses the store.
func (tl *Timeline) writesServerData(e *history.Event) bool {
	if e.F != history.Request || tl.followsLock() {
		return ownership.WritesData(e)
	}
	return !slices.ContainsFunc(tl.Events, func(e history.Event) bool { return e.F == history.Access })
}

// followsLock reports whether the history shows each write, and whether it went to the lock.
func (tl *Timeline) followsLock() bool { return tl.owners.KeysKnown() && tl.owners.Complete() }

// reliedUntil is when a call sent the release that it ended with, or else its end. A lease that runs out while that
// request is on its way has harmed none of its accesses. A call ends with the last write that it has left behind.
func (tl *Timeline) reliedUntil(c *keys.Call) instant {
	end := tl.instantOf(min(c.End, len(tl.Events)-1))
	for i := end.position; i < len(tl.Events); i++ {
		if e := &tl.Events[i]; e.CallID == c.CallID && e.F == history.Request && tl.writesServerData(e) {
			end = tl.instantOf(i)
		}
	}
	own := slices.DeleteFunc(slices.Clone(tl.owners.Writes(c.Node, c.Begin, end.position)), func(w *ownership.Write) bool {
		return w.Call != c
	})
	if !tl.followsLock() || len(own) == 0 || own[len(own)-1].Keeps() {
		return end
	}
	release := own[len(own)-1]
	sent := instant{release.Sent, release.Position}
	for tl.timeAt(sent.position) > sent.time {
		sent.position--
	}
	if tl.during(c, func(e *history.Event) bool {
		return e.Time > sent.time && (e.F == history.Access || tl.writesServerData(e))
	}) {
		return end
	}
	return sent
}

// lostLease applies the rule for overlaps to a whole call, since it reads and writes before and after its work too.
// A call that never had the lock has lost nothing.
func (tl *Timeline) lostLease(c *keys.Call) bool {
	id := tl.operationAt(c.Begin)
	if id == none || tl.operations[id].ret == none { // it was cut short
		return false
	}
	o, start, end := &tl.operations[id], tl.instantOf(c.Begin), tl.reliedUntil(c)
	r := &reliance{
		claim: &claim{client: tl.caller(c), acquire: id, start: start, end: end}, learns: neverTold, lease: tl.Header.Lease,
		promises: []promise{{at: start, began: start.time}},
	}
	unleased := !slices.ContainsFunc(tl.leasesOf(r), func(l lease) bool { return l.Write != none })
	if (unleased || o.outcome() == history.OK) && tl.failedOpen(o) != nil {
		return true
	}
	return (!unleased || tl.granted(o)) && len(tl.losses(r)) > 0
}

// cutShort reports whether a call crashed, was cancelled, or ended in an error after one of its requests had failed.
func (tl *Timeline) cutShort(c *keys.Call) bool {
	if !c.Returned {
		return true
	}
	return tl.Events[c.End].Error != "" && tl.disturbed(c) ||
		tl.impacts.Between(c.Begin, c.End).Has(func(i impact.Impact) bool {
			return i.Effect == impact.Cancels && i.Machine == c.Node
		})
}

func (tl *Timeline) disturbed(c *keys.Call) bool {
	return len(tl.impactsOn(tl.caller(c)).Before(c.End)) > 0 &&
		tl.during(c, func(e *history.Event) bool { return e.Traffic != nil && e.Traffic.Disturbed })
}

// dataHit reports whether the server keeps data, and a request of the call failed or the server can have lost keys.
func (tl *Timeline) dataHit(c *keys.Call) bool {
	reset := tl.impacts.Until(tl.timeAt(c.End)).Has(func(i impact.Impact) bool { return i.ResetsConnections })
	return (tl.keysLost || reset || tl.disturbed(c) || tl.obstructedAfterReturn(c)) &&
		slices.ContainsFunc(tl.Events, func(e history.Event) bool { return tl.writesServerData(&e) })
}

// obstructedAfterReturn reports whether a call returned before its release was executed, and a fault then kept requests
// of its machine from the server. The writes that it had queued can be among them.
func (tl *Timeline) obstructedAfterReturn(c *keys.Call) bool {
	returned := tl.timeAt(c.End)
	return len(tl.owners.Kept(c.Node, c.Begin, c.End)) > 0 &&
		tl.impactsOn(tl.caller(c)).Until(returned+roundTrips).Has(func(i impact.Impact) bool {
			return i.Effect == impact.Obstructs && i.InForceSince(returned)
		})
}
