package mechanism

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// overlap explains how two processes came to hold at once: it looks for the fact by which the record of the one that
// held first stopped to name it.
func (l *lock) overlap(v checker.Violation) *Finding {
	if len(v.Processes) != 2 {
		return nil
	}
	one, two := l.acquired(v.Processes[0], v.From), l.acquired(v.Processes[1], v.From)
	if one == nil || two == nil {
		return nil
	}
	if one.end.Index > two.end.Index {
		one, two = two, one
	}
	if f := l.outvoted(one, two); f != nil {
		return f
	}
	own := l.ownRecord(one)
	if f := l.deposed(one, two); f != nil {
		return f
	} else if own == nil {
		return nil
	}
	loss := l.loss(own, one.begin.Owner, two.end.Index)
	switch {
	case loss != nil:
		return l.robbed(one, own, loss)
	case two.begin.Owner == one.begin.Owner && two.node() == one.node():
		return finding(SharedIdentity, []*history.Event{own},
			"two threads of %s share the identity %s, so the second counted as the owner", one.node(), one.begin.Owner)
	case two.begin.Owner == one.begin.Owner:
		return finding(SharedIdentity, []*history.Event{own},
			"%s and %s share the identity %s: the key of %s made %s the owner too",
			one.node(), two.node(), one.begin.Owner, one.node(), two.node())
	default:
		return l.late(two)
	}
}

// deposed explains a client that entered without a record while the old primary went on after a failover: what that
// grants is on no record.
func (l *lock) deposed(calls ...*call) *Finding {
	for _, c := range calls {
		if f := l.failover(&history.Event{}, c.end); l.ownRecord(c) == nil && f != nil && goesOn(f) {
			return twoPrimaries(c, f, c.end)
		}
	}
	return nil
}

func twoPrimaries(c *call, failover, told *history.Event) *Finding {
	return finding(TwoPrimaries, []*history.Event{failover, told},
		"%s acquired the lock on the old primary of %s after a replica was promoted", c.node(), failover.Node)
}

// loss is the first fact after own, and before the event limit, after which the record does not name owner any more, or
// names it by the GETSET of another that goes by the same name.
func (l *lock) loss(own *history.Event, owner string, limit int64) *history.Event {
	for _, f := range l.between(own.Index, limit) {
		if !names(f, owner) || f.Node != own.Node && f.Command == "GETSET" && f.Owner == owner {
			return f
		}
	}
	return nil
}

// late explains a client that entered although another's record stood all the time: it went by what it had learned long
// before.
func (l *lock) late(c *call) *Finding {
	own := l.ownRecord(c)
	if own == nil {
		return neverTaken(c)
	}
	name, events, age := c.node(), []*history.Event{own}, c.end.Time-own.Time
	if own.Command == "GETSET" && own.Previous != nil && !own.Previous.Lapsed() {
		return finding(StaleCheck, events,
			"%s's GETSET overwrote an unexpired lock; %s checked the old deadline %s later, when it had passed",
			name, name, age)
	}
	if loss := l.loss(own, c.begin.Owner, c.end.Index); loss != nil && !own.Record.Lapsed() && !over(own, c.end.Time) {
		return l.robbed(c, own, loss) // before it knew of its success
	}
	return finding(DeadOnArrival, events,
		"%s's acquire returned success %s after its write, when the lease had expired", name, age)
}

// robbed names the mechanism by which the holder of call one, whose record own was, lost it.
func (l *lock) robbed(one *call, own, loss *history.Event) *Finding {
	if loss.Record != nil && loss.Previous.Lapsed() && loss.Previous.Judge != "" {
		return l.expiredByClient(own, l.latest(own, loss), loss)
	}
	began := l.beginning(l.latest(own, loss))
	own = l.latest(own, loss)
	victim, robber := one.node(), loss.Node
	events := []*history.Event{own, loss}
	switch {
	case loss.Record != nil && robber != victim:
		return l.overwritten(victim, began, own, loss)
	case loss.Record != nil:
		return nil
	case robber == victim:
		return l.ownDelete(one, loss)
	case robber != "":
		return finding(ForeignDelete, events,
			"%s deleted %s's key", robber, victim)
	case loss.Command == history.CommandExpire:
		return l.takenOver(own, loss)
	default:
		return l.forgotten(own, loss)
	}
}

// overwritten names the mechanism by which another wrote over the record of a holder.
func (l *lock) overwritten(victim string, began, own, loss *history.Event) *Finding {
	robber, culprit := loss.Node, l.byEvent(loss)
	events := []*history.Event{own, loss}
	plain := loss.Command != "GETSET" && loss.Command != "SETNX"
	switch {
	case plain && culprit != nil && culprit.releases():
		return finding(DecrementResurrects, events,
			"an inner release by %s wrote its expired lock back over %s's", robber, victim)
	case plain && culprit != nil && loss.Record.Count > 1:
		return finding(ReentryOverwrites, events,
			"a re-acquire by %s overwrote %s's key", robber, victim)
	case loss.Previous.Lapsed():
		return l.takenOver(own, loss)
	case loss.Command != "GETSET":
		return finding(TakenWhileHeld, events,
			"the %s of %s overwrote %s's unexpired key", command(loss), robber, victim)
	case culprit != nil && culprit.outcome() == history.OK && !l.wroteAgain(culprit, loss):
		return finding(StaleCheck, events,
			"%s's GETSET overwrote %s's unexpired lock, and %s treated the old value as expired",
			robber, victim, robber)
	case began.Command == "SETNX":
		dead := l.metDead(culprit, began, loss)
		if dead == nil {
			return l.tooSoon(own, loss)
		}
		return finding(LateGetSet, append(events, dead),
			"%s's GETSET, meant for an expired lock, overwrote %s's new one", robber, victim)
	default:
		return finding(LoserEnters, events,
			"%s lost the race for the expired lock, but its GETSET overwrote %s's unexpired one", robber, victim)
	}
}

// metDead is the latest record that a call can have read, before a fresh one was made, and whose lease was over by the
// time at which it wrote over that; nil if there was none.
func (l *lock) metDead(c *call, fresh, written *history.Event) *history.Event {
	before := l.between(0, fresh.Index+1)
	for i, f := range slices.Backward(before[:len(before)-1]) {
		if f.Record != nil && over(f, written.Time) && (c == nil || before[i+1].Index > c.begin.Index) {
			return f
		}
	}
	return nil
}

// latest is the last fact before limit by which the record of the same owner was set.
func (l *lock) latest(own, limit *history.Event) *history.Event {
	for _, f := range slices.Backward(l.between(own.Index, limit.Index)) {
		if names(f, own.Record.Owner) {
			return f
		}
	}
	return own
}

// takenOver names why a record that a client believed in had lapsed when another took it over, or the server removed
// it.
func (l *lock) takenOver(own, loss *history.Event) *Finding {
	events := []*history.Event{own, loss}
	switch {
	case own.Record.Lapsed():
		return finding(DeadOnArrival, events,
			"%s's lock was %d ms past its deadline when it was written", own.Node, own.Record.Now-own.Record.Expires)
	case early(own, loss.Time):
		return l.tooSoon(own, loss)
	case loss.Node == "":
		return finding(NoHolderCheck, events,
			"%s's key expired on the server while %s still held the lock", own.Node, own.Node)
	default:
		return finding(NoHolderCheck, events,
			"%s's lease expired and %s took over while %s still held the lock", own.Node, loss.Node, own.Node)
	}
}

// tooSoon explains a record that counted as expired long before it was due.
func (l *lock) tooSoon(own, loss *history.Event) *Finding {
	lease := l.lease
	if lease == 0 {
		end, _ := due(own)
		lease = end - own.Time
	}
	events := []*history.Event{own, loss}
	return finding(ClockForward, events,
		"%s's lock counted as expired %s after it was written, with a lease of %s",
		own.Node, rounded(loss.Time-own.Time), rounded(lease))
}

func rounded(d time.Duration) time.Duration { return d.Round(time.Millisecond) }

// ownDelete explains a client that deleted its own record while it believed to hold.
func (l *lock) ownDelete(one *call, loss *history.Event) *Finding {
	for _, f := range l.between(one.end.Index, loss.Index) {
		if f.Node == one.node() && f.Command == "GETSET" && f.Previous != nil && f.Previous.Owner == one.begin.Owner {
			return finding(CountReset, []*history.Event{f, loss},
				"%s re-acquired its own expired lock, which reset the hold count to 1; its next release deleted the "+
					"key",
				one.node())
		}
	}
	for _, c := range l.byProcess[one.begin.Process] {
		if c.begin.Index > loss.Index {
			break
		}
		if c.begin.Index > one.end.Index && c.releases() && c.outcome() == history.Info {
			return finding(LostDecrement, []*history.Event{c.begin, loss},
				"%s retried a release that had been executed, which released the outer hold", one.node())
		}
	}
	c := l.byEvent(loss)
	switch {
	case c == nil:
		return nil
	case c.acquires():
		return finding(LateCleanUp, []*history.Event{loss},
			"the %s of a cleanup by %s%s deleted the key while %s held the lock",
			command(loss), c.node(), sentBefore(loss), c.node())
	}
	for _, f := range l.between(c.begin.Index, loss.Index) {
		if l.byEvent(f) == c {
			return finding(LostDecrement, []*history.Event{f, loss},
				"one release by %s was executed twice, which released the outer hold", c.node())
		}
	}
	return nil
}

// wroteAgain reports whether the client of a call wrote the record once more in it, after fact.
func (l *lock) wroteAgain(c *call, fact *history.Event) bool {
	return slices.ContainsFunc(l.between(fact.Index, c.end.Index), func(f *history.Event) bool {
		return f.Node == c.node()
	})
}

func finding(m Mechanism, events []*history.Event, format string, args ...any) *Finding {
	f := &Finding{Mechanism: m, Text: fmt.Sprintf(format, args...)}
	for _, e := range events {
		f.Events = append(f.Events, e.Index)
	}
	slices.Sort(f.Events)
	f.Events = slices.Compact(f.Events)
	return f
}

func neverTaken(c *call) *Finding {
	return finding(NeverTaken, []*history.Event{c.begin, c.end},
		"%s's acquire returned success although none of its requests had changed data", c.name)
}

// command names the command of a request as a reader knows it.
func command(r *history.Event) string {
	if strings.HasPrefix(r.Command, "EVAL") || strings.HasPrefix(r.Command, "FCALL") {
		return "script"
	}
	return r.Command
}

// sentBefore says how long a request was on its way, if something held it up.
func sentBefore(r *history.Event) string {
	const onTime = 10 * time.Millisecond
	if r.Wait <= onTime {
		return ""
	}
	return fmt.Sprintf(", sent %s before,", rounded(r.Wait))
}
