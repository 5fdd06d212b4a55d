package jobs

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// dataExcuses are the faults after which no lock can keep an invariant. Each is tested on the calls that changed data.
var dataExcuses = []struct {
	text    string
	applies func(*timeline.Timeline, *keys.Call) bool
}{
	{
		"a call that has lost its lease can still write; to test a remedy, declare the job as fenced",
		func(tl *timeline.Timeline, c *keys.Call) bool { return !tl.Header.Job.Fenced && lostLease(tl, c) },
	},
	{"a fault can end a call between two of its writes; that needs a transaction", cutShort},
	{"a fault can hit data that is kept on the lock's server", dataHit},
}

// CheckInvariant reports the failure of a job's invariant, unless a fault excuses it.
func CheckInvariant(tl *timeline.Timeline, _ findings.Options, f *findings.List) findings.Verdict {
	at := slices.IndexFunc(tl.Events, func(e history.Event) bool { return e.F == history.Asserted })
	if at < 0 {
		return findings.Undecided(
			"the invariant has no result: a call had not ended, no machine was left, or it changed the data")
	} else if tl.Events[at].Error == "" {
		return findings.Pass("the invariant held after %s", quantity.Plural(len(tl.Owners.Calls()), "call"))
	}
	writers := slices.DeleteFunc(slices.Clone(tl.Owners.Calls()), func(c *keys.Call) bool { return !changesData(tl, c) })
	for _, excuse := range dataExcuses {
		if tl.Header.Excuses() && slices.ContainsFunc(writers, func(c *keys.Call) bool { return excuse.applies(tl, c) }) {
			v := findings.Undecided("the invariant does not hold, which is excused: %s", excuse.text)
			v.Exempted, v.Limit = 1, excuse.text
			return v
		}
	}
	events, clients := []int{at}, []int(nil)
	for _, c := range writers {
		if events = append(events, c.Begin); !slices.Contains(clients, tl.Caller(c)) {
			clients = append(clients, tl.Caller(c))
		}
	}
	if clients == nil {
		clients = []int{tl.ClientNumber(tl.Events[at].Process)}
	}
	v := findings.Violation{
		Kind: findings.KindBrokenInvariant, Key: tl.Header.Lock, From: tl.TimeAt(at), To: tl.TimeAt(at),
	}
	f.Add(v, events, clients, "%s", tl.Events[at].Error)
	return f.Verdict()
}

// during reports whether an event of a call, or of its machine while it ran, passes a test.
func during(tl *timeline.Timeline, c *keys.Call, test func(*history.Event) bool) bool {
	for i := c.Begin; i < len(tl.Events); i++ {
		if e := &tl.Events[i]; (e.CallID == c.CallID || e.CallID == 0 && e.Node == c.Node && i <= c.End) && test(e) {
			return true
		}
	}
	return false
}

func changesData(tl *timeline.Timeline, c *keys.Call) bool {
	return c.Work != none || during(tl, c, func(e *history.Event) bool {
		return e.F == history.Access && e.Accepted || writesServerData(tl, e)
	})
}

// writesServerData reports whether a request changed the application's data. If the lock's keys are not known, any
// request can have, unless the application uses the store.
func writesServerData(tl *timeline.Timeline, e *history.Event) bool {
	if e.F != history.Request || FollowsLock(tl) {
		return ownership.WritesData(e)
	}
	return !slices.ContainsFunc(tl.Events, func(e history.Event) bool { return e.F == history.Access })
}

// FollowsLock reports whether the history shows each write, and whether it went to the lock.
func FollowsLock(tl *timeline.Timeline) bool { return tl.Owners.KeysKnown() && tl.Owners.Complete() }

// reliedUntil is when a call sent the release that it ended with, or else its end. A lease that runs out while that
// request is on its way has harmed none of its accesses. A call ends with the last write that it has left behind.
func reliedUntil(tl *timeline.Timeline, c *keys.Call) timeline.Instant {
	end := tl.InstantOf(min(c.End, len(tl.Events)-1))
	for i := end.Position; i < len(tl.Events); i++ {
		if e := &tl.Events[i]; e.CallID == c.CallID && e.F == history.Request && writesServerData(tl, e) {
			end = tl.InstantOf(i)
		}
	}
	own := slices.DeleteFunc(slices.Clone(tl.Owners.Writes(c.Node, c.Begin, end.Position)), func(w *ownership.Write) bool {
		return w.Call != c
	})
	if !FollowsLock(tl) || len(own) == 0 || own[len(own)-1].Keeps() {
		return end
	}
	release := own[len(own)-1]
	sent := timeline.Instant{Time: release.Sent, Position: release.Position}
	for tl.TimeAt(sent.Position) > sent.Time {
		sent.Position--
	}
	if during(tl, c, func(e *history.Event) bool {
		return e.Time > sent.Time && (e.F == history.Access || writesServerData(tl, e))
	}) {
		return end
	}
	return sent
}

// lostLease applies the rule for overlaps to a whole call, since it reads and writes before and after its work too.
func lostLease(tl *timeline.Timeline, c *keys.Call) bool {
	id := tl.OperationAt(c.Begin)
	if id == none || tl.Operations[id].Ret == none { // it was cut short
		return false
	}
	return exclusion.LostLease(tl, id, tl.Caller(c), tl.InstantOf(c.Begin), reliedUntil(tl, c))
}

// cutShort reports whether a call crashed, was cancelled, or ended in an error after one of its requests had failed.
func cutShort(tl *timeline.Timeline, c *keys.Call) bool {
	if !c.Returned {
		return true
	}
	return tl.Events[c.End].Error != "" && disturbed(tl, c) ||
		tl.Impacts.Between(c.Begin, c.End).Has(func(i impact.Impact) bool {
			return i.Effect == impact.Cancels && i.Machine == c.Node
		})
}

func disturbed(tl *timeline.Timeline, c *keys.Call) bool {
	return len(tl.ImpactsOn(tl.Caller(c)).Before(c.End)) > 0 &&
		during(tl, c, func(e *history.Event) bool { return e.Traffic != nil && e.Traffic.Disturbed })
}

// dataHit reports whether the server keeps data, and a request of the call failed or the server can have lost keys.
func dataHit(tl *timeline.Timeline, c *keys.Call) bool {
	reset := tl.Impacts.Until(tl.TimeAt(c.End)).Has(func(i impact.Impact) bool { return i.ResetsConnections })
	return (tl.KeysLost || reset || disturbed(tl, c) || obstructedAfterReturn(tl, c)) &&
		slices.ContainsFunc(tl.Events, func(e history.Event) bool { return writesServerData(tl, &e) })
}

// obstructedAfterReturn reports whether a call returned before its release was executed, and a fault then kept requests
// of its machine from the server. The writes that it had queued can be among them.
func obstructedAfterReturn(tl *timeline.Timeline, c *keys.Call) bool {
	returned := tl.TimeAt(c.End)
	return len(tl.Owners.Kept(c.Node, c.Begin, c.End)) > 0 &&
		tl.ImpactsOn(tl.Caller(c)).Until(returned+threshold.RoundTrips).Has(func(i impact.Impact) bool {
			return i.Effect == impact.Obstructs && i.InForceSince(returned)
		})
}
