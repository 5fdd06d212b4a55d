package checker

import (
	"fmt"
	"math"
	"slices"
	"sort"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Commands of Request that tell of places in a queue.
const (
	commandCreate       = "create"
	commandDelete       = "delete"
	commandCloseSession = "closeSession"
	commandEvent        = "event"
)

// place is an acquire in the order of asking and in the order of entering, both in positions of the history.
//
// Where the doorway is not known exactly it lies between earliest and latest. A place counts as one that was asked for
// later only by its earliest doorway, and as one that was asked for sooner only by its latest, so that nobody is
// accused because of what is not known.
type place struct {
	operation        int
	earliest, latest int
	entry            int  // the return, or the end of the workload for one that is still open
	waitsUntil       int  // the entry, or where the acquire lost its place in the queue
	entered          bool // it was granted
}

// doors are the requests of one lock that tell who stands where in its queue, as rising positions.
type doors struct {
	asked   map[string][]int // creates in the queue, by machine
	ended   map[string][]int // ends of sessions, by machine
	cleared map[string][]int // ends of records, by the owner that they named
	deleted map[string][]int // deletions, by path
}

// judgeOrder asks whether a fair lock lets its clients in in the order in which they asked.
func (tl *Timeline) judgeOrder(options Options, f *findings) Verdict {
	if !options.Guarantees.Fair {
		return skipped("the lock guarantees no order")
	}
	queues := tl.findDoors()
	var unplaced []string // locks on which nothing tells the order of asking
	compared, omitted, overlapped := 0, 0, false
	for i, log := range tl.locks {
		var places []place
		if changes := tl.changesOf(log); len(changes) > 0 {
			places = tl.placesByChange(log, changes)
		} else if queues[i] != nil {
			var n int
			places, n = tl.placesByDoor(log, queues[i])
			omitted += n
		} else {
			unplaced = append(unplaced, log.key)
			continue
		}
		for k := range places {
			if places[k].entered {
				compared++
			}
		}
		overlapped = overlap(places) || overlapped
		tl.overtakings(log, places, f)
	}
	switch {
	case len(unplaced) > 0:
		return unknown("the history has no doorway events to show in which order %s was requested", some(unplaced))
	case len(tl.locks) == 0:
		return unknown("no client used a lock")
	case !overlapped:
		return unknown("no two acquires of %s waited at one time, so the property was not exercised", tl.lockNames())
	}
	doubt := ""
	if omitted > 0 {
		doubt = fmt.Sprintf(" (without a doorway event: %d more)", omitted)
	}
	return holds("%s in request order%s", quantity.Plural(compared, "grant"), doubt)
}

// findDoors gathers the requests of each lock; nil for a lock on whose queue there are none.
func (tl *Timeline) findDoors() []*doors {
	queues := make([]*doors, len(tl.locks))
	for i := range tl.Events {
		e := &tl.Events[i]
		lock, known := tl.byKey[e.Key]
		if !known || e.Error != "" || e.ByClient() {
			continue
		}
		if queues[lock] == nil {
			queues[lock] = &doors{
				asked: map[string][]int{}, ended: map[string][]int{}, cleared: map[string][]int{}, deleted: map[string][]int{},
			}
		}
		queues[lock].note(i, e)
	}
	for i, q := range queues {
		if q != nil && len(q.asked) == 0 {
			queues[i] = nil
		}
	}
	return queues
}

// note sorts one fact in. The record of a lock may name whoever is first in its queue, and its end may be all that is
// told of the end of that place.
func (q *doors) note(i int, e *history.Event) {
	switch {
	case e.F == history.RecordGone && e.Previous != nil:
		q.cleared[e.Previous.Owner] = append(q.cleared[e.Previous.Owner], i)
	case e.F != history.Request:
	case e.Command == commandCreate && e.Value != e.Key && e.Node != "":
		q.asked[e.Node] = append(q.asked[e.Node], i)
	case e.Command == commandDelete:
		q.deleted[e.Value] = append(q.deleted[e.Value], i)
	case endsSession(e):
		q.ended[e.Node] = append(q.ended[e.Node], i)
	}
}

// of lists the creates that client c may have sent between two positions: those of its machine, without those that
// name another owner.
func (q *doors) of(tl *Timeline, c *client, from, to int) []int {
	all := q.asked[c.node]
	var own []int
	for _, i := range all[firstAfter(all, from):firstAfter(all, to)] {
		if owner := tl.Events[i].Owner; owner == "" || c.owner == "" || owner == c.owner {
			own = append(own, i)
		}
	}
	return own
}

// lostPlace is where an acquire that asked by the given creates lost its place in the queue, math.MaxInt if it kept it.
func (q *doors) lostPlace(tl *Timeline, c *client, creates []int) int {
	after := creates[len(creates)-1]
	first := math.MaxInt
	look := func(list []int) {
		if k := firstAfter(list, after); k < len(list) {
			first = min(first, list[k])
		}
	}
	look(q.ended[c.node])
	if c.owner != "" {
		look(q.cleared[c.owner])
	}
	for _, i := range creates {
		if path := tl.Events[i].Value; path != "" {
			look(q.deleted[path])
		}
	}
	return first
}

// contends reports whether an acquire takes part in the order, and where it ends. Refused and failed ones do not, nor
// does a single attempt, which stands in no queue. One that is still open when the workload ends has waited until then.
func (tl *Timeline) contends(o *operation) (entry int, entered, ok bool) {
	switch {
	case !o.acquires() || o.f() == history.TryAcquire && !o.timed || o.before > 0:
		return none, false, false
	case o.outcome() == history.OK:
		return o.ret, true, true
	case tl.end != none && o.call < tl.end && (o.ret == none || o.ret > tl.end) && tl.clients[o.client].crashed == none:
		return tl.end, false, true
	}
	return none, false, false
}

// placesByDoor lists the acquires of one lock whose doorway is on record, and counts the granted ones whose is not.
func (tl *Timeline) placesByDoor(log *lockLog, q *doors) (places []place, omitted int) {
	for _, id := range log.operations {
		o := &tl.operations[id]
		entry, entered, ok := tl.contends(o)
		if !ok {
			continue
		}
		c := &tl.clients[o.client]
		creates := q.of(tl, c, o.call, entry)
		if len(creates) == 0 {
			if entered {
				omitted++
			}
			continue
		}
		places = append(places, place{
			operation: id, earliest: creates[0], latest: creates[len(creates)-1], entry: entry,
			waitsUntil: min(entry, q.lostPlace(tl, c, creates)), entered: entered,
		})
	}
	return places, omitted
}

// changesOf finds the first request of each call on a lock that changed the server's data, where that is what is on
// record: by the position of the call, that of the request.
func (tl *Timeline) changesOf(log *lockLog) map[int]int {
	changes := map[int]int{}
	for i := range tl.Events { // also those aside: a queue's keys are no lock keys
		e := &tl.Events[i]
		if e.F != history.Request || e.Call == 0 || e.Key != log.key {
			continue
		}
		call := sort.Search(len(tl.Events), func(k int) bool { return tl.Events[k].Index >= e.Call })
		if _, known := changes[call]; !known {
			changes[call] = i
		}
	}
	return changes
}

// placesByChange lists the acquires of one lock that took a place in its queue, whatever that looks like, by their
// first change of the server's data. Faults can cost a place, and nobody can see that, so what comes after one does
// not count.
func (tl *Timeline) placesByChange(log *lockLog, changes map[int]int) (places []place) {
	for _, id := range log.operations {
		o := &tl.operations[id]
		entry, entered, ok := tl.contends(o)
		door, asked := changes[o.call]
		if !ok || !asked || len(tl.impacts.Before(entry)) > 0 {
			continue
		}
		earliest, latest := tl.doorway(o, door)
		places = append(places, place{
			operation: id, earliest: earliest, latest: latest, entry: entry, waitsUntil: entry, entered: entered,
		})
	}
	return places
}

// doorway bounds when an acquire joined the queue. A lock without a queue changes nothing until it wins, and would
// never be out of order, so half a lease of waiting counts as a place. Threads may queue inside their process first.
func (tl *Timeline) doorway(o *operation, change int) (earliest, latest int) {
	called, lease := tl.Events[o.call].Time, max(tl.Header.Lease, leastDoorwayLease)
	if !tl.Header.Opaque || len(tl.clients[o.client].machine.clients) > 1 ||
		tl.Events[change].Time <= called+lease/promptDoorwayPart {
		return change, change
	}
	return o.call, min(change, tl.firstAt(instant{called + lease/doorwayPart, none})-1)
}

// overlap reports whether two places, one of which was entered, were waited for at one time: without that, order is not
// put to the test.
func overlap(places []place) bool {
	byDoor := make([]*place, len(places))
	for i := range places {
		byDoor[i] = &places[i]
	}
	sort.Slice(byDoor, func(i, j int) bool { return byDoor[i].latest < byDoor[j].latest })
	anybody, entered := none, none // until when one of those that asked sooner waited
	for _, p := range byDoor {
		if p.latest < entered || p.entered && p.latest < anybody {
			return true
		}
		anybody = max(anybody, p.entry)
		if p.entered {
			entered = max(entered, p.entry)
		}
	}
	return false
}

// overtakings finds the places that were overtaken by those that asked later and entered sooner. It goes from the last
// doorway to the first and keeps the entries of those that asked later in order.
func (tl *Timeline) overtakings(log *lockLog, places []place, f *findings) {
	byDoor := make([]*place, len(places))    // the latest doorway first
	rivals := make([]*place, 0, len(places)) // those that entered
	for i := range places {
		byDoor[i] = &places[i]
		if places[i].entered {
			rivals = append(rivals, &places[i])
		}
	}
	sort.Slice(byDoor, func(i, j int) bool { return byDoor[i].latest > byDoor[j].latest })
	sort.Slice(rivals, func(i, j int) bool { return rivals[i].earliest > rivals[j].earliest })
	var entries []int // negative, so that most come to stand at the end
	next := 0
	for _, p := range byDoor {
		for ; next < len(rivals) && rivals[next].earliest > p.latest; next++ {
			entry := -rivals[next].entry
			entries = slices.Insert(entries, firstAfter(entries, entry), entry)
		}
		if n := len(entries) - firstAfter(entries, -p.waitsUntil); n > 0 {
			tl.overtaken(log, p, rivals[:next], n, f)
		}
	}
}

// namesTold is how many overtakers, or locks, are named where there may be many.
const namesTold = 4

// overtaken describes one violation. Among the later ones, which asked after p, are its n overtakers.
func (tl *Timeline) overtaken(log *lockLog, p *place, later []*place, n int, f *findings) {
	if f.full(log.key) {
		return
	}
	overtakers := slices.DeleteFunc(slices.Clone(later), func(r *place) bool { return r.entry >= p.waitsUntil })
	sort.Slice(overtakers, func(i, j int) bool { return overtakers[i].entry < overtakers[j].entry })
	o := &tl.operations[p.operation]
	positions := []int{o.call, p.latest, p.entry}
	var clients []int
	for _, r := range overtakers {
		if c := tl.operations[r.operation].client; !slices.Contains(clients, c) {
			if clients = append(clients, c); len(clients) <= namesTold {
				positions = append(positions, tl.operations[r.operation].call, r.latest, r.entry)
			}
		}
	}
	them, they := "them", "they"
	if len(clients) == 1 {
		them, they = "it", "it"
	}
	outcome, times := "was left waiting while "+they+" acquired the lock", ""
	if p.entered {
		outcome = "acquired it after " + them
	}
	if n > len(clients) {
		times = fmt.Sprintf(" (overtaken %s)", quantity.Plural(n, "time"))
	}
	v := Violation{Kind: KindOvertaken, Key: log.key, From: tl.Events[p.latest].Time, To: tl.Events[p.entry].Time}
	if p.earliest == o.call {
		v.From, positions[1] = tl.Events[o.call].Time, none
	}
	f.add(v, positions, append([]int{o.client}, clients[:min(len(clients), namesTold)]...),
		"%s requested %s at %s, before %s did, and %s%s", tl.name(o.client), log.key, v.From, some(tl.names(clients)),
		outcome, times)
}

// some joins the first of many names.
func some(names []string) string {
	if len(names) > namesTold {
		others := fmt.Sprintf("%d others", len(names)-namesTold+1)
		names = append(names[:namesTold-1:namesTold-1], others)
	}
	return quantity.List(names)
}
