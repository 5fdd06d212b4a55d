package mechanism

import (
	"path"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// The commands of requests that tell these mechanisms apart, and the command under which a watch event is recorded.
const (
	commandCreate   = "create"
	commandDelete   = "delete"
	commandExists   = "exists"
	commandRead     = "getData"
	commandChildren = "getChildren"
	commandEvent    = "event"
)

// isQueue reports whether the lock is a queue of nodes on ZooKeeper. A fair lock on Redis has requests on record too.
func (l *lock) isQueue() bool {
	return slices.ContainsFunc(l.requests, func(r *history.Event) bool {
		return slices.Contains([]string{commandCreate, commandDelete, commandExists, commandRead, commandChildren}, r.Command)
	})
}

// requested are the requests of a machine, and the events that it was sent, from the call of c to its return.
func (l *lock) requested(c *call) []*history.Event {
	last := int64(1<<63 - 1)
	if c.end != nil {
		last = c.end.Index
	}
	from := sort.Search(len(l.requests), func(i int) bool { return l.requests[i].Index > c.begin.Index })
	var requests []*history.Event
	for _, r := range l.requests[from:] {
		if r.Index > last {
			break
		}
		if r.Node == c.node() {
			requests = append(requests, r)
		}
	}
	return requests
}

// outOfTurn explains how two processes came to hold at once: either the node of the one that held first went away, or
// one of them entered without being the first of the queue.
func (l *lock) outOfTurn(v checker.Violation) *Finding {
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
	if one.node() == two.node() && len(l.requested(two)) == 0 {
		return finding(ThreadBlind, []*history.Event{one.begin, two.begin},
			"a second thread of %s acquired the lock without a request while the first held it", two.node())
	}
	turn := l.turn(one)
	if turn == nil {
		return l.entered(one, two)
	}
	if loss := l.loss(turn, one.begin.Owner, two.end.Index); loss != nil {
		switch {
		case loss.Command == history.CommandExpire:
			return finding(SessionLost, []*history.Event{turn, loss},
				"%s's node was deleted with its session at %s while %s still held the lock",
				one.node(), loss.Time, one.node())
		case loss.Node == "":
			return l.forgotten(turn, loss)
		}
		return nil
	}
	return l.entered(two, one)
}

// turn is the fact by which the owner of a call became the first of the queue, if it was that when the call returned.
func (l *lock) turn(c *call) *history.Event {
	k := sort.Search(len(l.facts), func(i int) bool { return l.facts[i].Index > c.end.Index })
	if k > 0 && names(l.facts[k-1], c.begin.Owner) {
		return l.facts[k-1]
	}
	return nil
}

// entered explains why a call returned with success although it was not its owner's turn; other is who else held.
func (l *lock) entered(c, other *call) *Finding {
	requests := l.requested(c)
	var made, looked *history.Event // the last create, and the last look at the node in front
	listed := false
	for _, r := range requests {
		switch r.Command {
		case commandCreate:
			made, looked, listed = r, nil, false
		case commandChildren:
			listed = true
		case commandExists, commandRead:
			if made != nil && r.Value != made.Value { // a look at the own node is not one at the node in front
				looked = r
			}
		}
	}
	name, events := c.node(), []*history.Event{c.begin}
	for _, e := range []*history.Event{made, looked} {
		if e != nil {
			events = append(events, e)
		}
	}
	switch {
	case made == nil && listed:
		return finding(StalePath, events,
			"%s created no node and used the path of a deleted one", name)
	case made == nil:
		return finding(FailsOpen, events,
			"no create of %s was executed, but %s's acquire returned success", name, name)
	case made.Error == "NoNode":
		return finding(NoDirectory, events,
			"%s's create failed with NoNode, but its acquire returned success", name)
	case made.Error != "" || !listed:
		return finding(FailsOpen, events,
			"%s's acquire returned success without a successful create and a listing of the queue", name)
	case looked == nil:
		return l.sortedFirst(c, other, made)
	case looked.Error == "NoNode":
		return finding(AbsentPredecessor, events,
			"%s found its predecessor deleted and did not list the queue again", name)
	}
	return l.woken(c, looked, requests, events)
}

// woken explains a waiter that went on before its turn.
func (l *lock) woken(c *call, looked *history.Event, requests, events []*history.Event) *Finding {
	name := c.node()
	for _, r := range requests {
		if r.Command == commandEvent && r.Value == looked.Value && r.Index > looked.Index {
			return finding(WakeUpIsOwnership, append(events, r),
				"%s was notified that %s was deleted and did not list the queue again", name, looked.Value)
		}
	}
	if c.begin.Wait > 0 && c.end.Time-c.begin.Time >= c.begin.Wait {
		return finding(TimedTrySucceeds, events,
			"%s had a timeout of %s, and its acquire returned success after %s",
			name, c.begin.Wait, (c.end.Time - c.begin.Time).Round(time.Millisecond))
	}
	return finding(AnyEventWakes, events,
		"%s stopped waiting without a notification about %s", name, looked.Value)
}

// sortedFirst explains a client that took its node for the first although another was made before.
func (l *lock) sortedFirst(c, other *call, made *history.Event) *Finding {
	var before *history.Event
	for _, r := range l.requested(other) {
		if r.Command == commandCreate && r.Error == "" {
			before = r
		}
	}
	if before == nil {
		return nil
	}
	own, others := readings(made.Value), readings(before.Value)
	events := []*history.Event{before, made}
	mechanism := PrefixOrder
	for _, a := range own {
		for _, b := range others {
			if a.prefix != b.prefix {
				continue
			} else if a.number >= b.number {
				return nil
			}
			mechanism = CounterWrap
		}
	}
	return finding(mechanism, events,
		"the node %s of %s was created after %s but sorts before it", made.Value, c.node(), before.Value)
}

// reading is one way to take the name of a sequential node apart.
type reading struct {
	prefix string
	number int64
}

// digits is how many the server appends to a sequential name, after a minus sign once the counter has wrapped.
const digits = 10

// A client library may put a mark and a GUID in front of a name, to find its node again after a lost reply.
const (
	protectedMark   = "_c_"
	protectedLength = len(protectedMark) + 32 + len("-")
)

// readings are the ways to read a name: a dash in front of the number may belong to the prefix, or be its sign.
func readings(node string) []reading {
	name := path.Base(node)
	if strings.HasPrefix(name, protectedMark) && len(name) > protectedLength {
		name = name[protectedLength:] // who made it; no part of the order
	}
	cut := len(name) - digits
	if cut < 0 {
		return nil
	}
	var ways []reading
	if n, err := strconv.ParseInt(name[cut:], 10, 32); err == nil && name[cut] != '-' {
		ways = append(ways, reading{name[:cut], n})
	}
	if cut > 0 && name[cut-1] == '-' {
		if n, err := strconv.ParseInt(name[cut-1:], 10, 32); err == nil {
			ways = append(ways, reading{name[:cut-1], n})
		}
	}
	return ways
}

// asleep explains a queue that does not move: it looks at whose node is first and why its owner does not go on.
func (l *lock) asleep(v checker.Violation) *Finding {
	k := sort.Search(len(l.facts), func(i int) bool { return l.facts[i].Time >= v.To })
	var first *history.Event
	for _, f := range slices.Backward(l.facts[:k]) {
		if f.Record != nil {
			first = f
			break
		}
		if f.Time < v.From {
			return nil
		}
	}
	if first == nil || first.Time > v.From+(v.To-v.From)/2 { // such a node explains little of the wait
		return nil
	}
	if strings.HasPrefix(first.Record.Owner, "/") {
		return finding(ForeignChild, []*history.Event{first},
			"%s belongs to no client and is first in the queue", first.Record.Owner)
	}
	return l.idle(first)
}

// idle explains the owner of the first node of a queue that does not move.
func (l *lock) idle(first *history.Event) *Finding {
	var made *history.Event
	for _, r := range l.requests {
		if r.Command == commandCreate && r.Value == first.Value && r.Error == "" {
			made = r
		}
	}
	if made == nil {
		return nil
	}
	maker := l.byEvent(made)
	if maker == nil {
		return nil
	}
	name, events := made.Node, []*history.Event{made, first}
	calls := l.byNode[name]
	last := calls[len(calls)-1]
	switch {
	case l.madeAnother(maker, made):
		return finding(LostCreate, events,
			"%s created %s and then another node in the same acquire", name, first.Value)
	case maker.end == nil:
		return finding(LostWakeUp, events,
			"%s is first in the queue with %s but still waits", name, first.Value)
	case maker.outcome() != history.OK:
		return finding(FailedTryStays, events,
			"%s's acquire failed and left %s behind", name, first.Value)
	case len(readings(made.Value)) > 0 && !l.listedAfter(maker, made) && !last.releases():
		return finding(LostCreate, events,
			"%s created %s and never listed the queue", name, first.Value)
	case last.releases() || maker != last:
		return finding(DeleteFails, events,
			"%s's release did not delete %s", name, first.Value)
	}
	return nil
}

// madeAnother reports whether a call asked for one more node after it had made one.
func (l *lock) madeAnother(c *call, made *history.Event) bool {
	for _, r := range l.requested(c) {
		if r.Index > made.Index && r.Command == commandCreate {
			return true
		}
	}
	return false
}

// listedAfter reports whether a call went on to look at the queue after it had made a node.
func (l *lock) listedAfter(c *call, made *history.Event) bool {
	for _, r := range l.requested(c) {
		if r.Index > made.Index && r.Command == commandChildren {
			return true
		}
	}
	return false
}

// uselessHandle explains a handle whose release failed, whose node is gone, and that has failed each acquire since
// without waiting for the server. A client that cannot connect fails too, but only after it has tried.
func (l *lock) uselessHandle(v checker.Violation) *Finding {
	if len(v.Processes) == 0 {
		return nil
	}
	var failed *call
	for _, c := range l.byProcess[v.Processes[0]] {
		if c.begin.Time > v.From && failed == nil {
			return nil
		}
		if c.releases() && c.outcome() != history.OK {
			failed = c
		} else if c.acquires() && (c.end == nil || c.end.Time-c.begin.Time > atOnce || len(l.requested(c)) > 0) {
			failed = nil
		}
	}
	if failed == nil {
		return nil
	}
	for _, f := range slices.Backward(l.facts) {
		switch owner := failed.begin.Owner; {
		case f.Time > v.To:
		case names(f, owner):
			return nil // the node is still there
		case f.Previous != nil && f.Previous.Owner == owner:
			return finding(StuckHandle, []*history.Event{failed.begin, f},
				"%s's release at %s failed, and none of its calls has reached the server since",
				failed.node(), failed.begin.Time)
		}
	}
	return nil
}

// atOnce is the longest that a call takes which does not wait for the network.
const atOnce = time.Millisecond
