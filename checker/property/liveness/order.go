package liveness

import (
	"fmt"
	"math"
	"slices"
	"sort"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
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

// CheckOrder asks whether a fair lock lets its clients in in the order in which they asked.
func CheckOrder(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	if !options.Guarantees.Fair {
		return findings.Skip("the lock guarantees no order")
	}
	queues := findDoors(tl)
	var unplaced []string // locks on which nothing tells the order of asking
	compared, omitted, overlapped := 0, 0, false
	for i, log := range tl.Locks {
		var places []place
		if changes := tl.ChangesOf(log); len(changes) > 0 {
			places = placesByChange(tl, log, changes)
		} else if queues[i] != nil {
			var n int
			places, n = placesByDoor(tl, log, queues[i])
			omitted += n
		} else {
			unplaced = append(unplaced, log.Key)
			continue
		}
		for k := range places {
			if places[k].entered {
				compared++
			}
		}
		overlapped = overlap(places) || overlapped
		overtakings(tl, log, places, f)
	}
	switch {
	case len(unplaced) > 0:
		return findings.Undecided("the history has no doorway events to show in which order %s was requested", some(unplaced))
	case len(tl.Locks) == 0:
		return findings.Undecided("no client used a lock")
	case !overlapped:
		return findings.Undecided("no two acquires of %s waited at one time, so the property was not exercised",
			findings.LockNames(tl))
	}
	doubt := ""
	if omitted > 0 {
		doubt = fmt.Sprintf(" (without a doorway event: %d more)", omitted)
	}
	return findings.Pass("%s in request order%s", quantity.Plural(compared, "grant"), doubt)
}

// findDoors gathers the requests of each lock; nil for a lock on whose queue there are none.
func findDoors(tl *timeline.Timeline) []*doors {
	queues := make([]*doors, len(tl.Locks))
	for i := range tl.Events {
		e := &tl.Events[i]
		lock, known := tl.ByKey[e.Key]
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
	case e.Command == timeline.CommandCreate && e.Value != e.Key && e.Node != "":
		q.asked[e.Node] = append(q.asked[e.Node], i)
	case e.Command == timeline.CommandDelete:
		q.deleted[e.Value] = append(q.deleted[e.Value], i)
	case endsSession(e):
		q.ended[e.Node] = append(q.ended[e.Node], i)
	}
}

// of lists the creates that client c may have sent between two positions: those of its machine, without those that
// name another owner.
func (q *doors) of(tl *timeline.Timeline, c *timeline.Client, from, to int) []int {
	all := q.asked[c.Node]
	var own []int
	for _, i := range all[timeline.FirstAfter(all, from):timeline.FirstAfter(all, to)] {
		if owner := tl.Events[i].Owner; owner == "" || c.Owner == "" || owner == c.Owner {
			own = append(own, i)
		}
	}
	return own
}

// lostPlace is where an acquire that asked by the given creates lost its place in the queue, math.MaxInt if it kept it.
func (q *doors) lostPlace(tl *timeline.Timeline, c *timeline.Client, creates []int) int {
	after := creates[len(creates)-1]
	first := math.MaxInt
	look := func(list []int) {
		if k := timeline.FirstAfter(list, after); k < len(list) {
			first = min(first, list[k])
		}
	}
	look(q.ended[c.Node])
	if c.Owner != "" {
		look(q.cleared[c.Owner])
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
func contends(tl *timeline.Timeline, o *timeline.Operation) (entry int, entered, ok bool) {
	switch {
	case !o.Acquires() || o.F() == history.TryAcquire && !o.Timed || o.Before > 0:
		return none, false, false
	case o.Outcome() == history.OK:
		return o.Ret, true, true
	case tl.End != none && o.Call < tl.End && (o.Ret == none || o.Ret > tl.End) && tl.Clients[o.Client].Crashed == none:
		return tl.End, false, true
	}
	return none, false, false
}

// placesByDoor lists the acquires of one lock whose doorway is on record, and counts the granted ones whose is not.
func placesByDoor(tl *timeline.Timeline, log *timeline.Lock, q *doors) (places []place, omitted int) {
	for _, id := range log.Operations {
		o := &tl.Operations[id]
		entry, entered, ok := contends(tl, o)
		if !ok {
			continue
		}
		c := &tl.Clients[o.Client]
		creates := q.of(tl, c, o.Call, entry)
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

// placesByChange lists the acquires of one lock that took a place in its queue, whatever that looks like, by their
// first change of the server's data. Faults can cost a place, and nobody can see that, so what comes after one does
// not count.
func placesByChange(tl *timeline.Timeline, log *timeline.Lock, changes map[int]int) (places []place) {
	for _, id := range log.Operations {
		o := &tl.Operations[id]
		entry, entered, ok := contends(tl, o)
		door, asked := changes[o.Call]
		if !ok || !asked || len(tl.Impacts.Before(entry)) > 0 {
			continue
		}
		earliest, latest := doorway(tl, o, door)
		places = append(places, place{
			operation: id, earliest: earliest, latest: latest, entry: entry, waitsUntil: entry, entered: entered,
		})
	}
	return places
}

// doorway bounds when an acquire joined the queue. A lock without a queue changes nothing until it wins, and would
// never be out of order, so half a lease of waiting counts as a place. Threads may queue inside their process first.
func doorway(tl *timeline.Timeline, o *timeline.Operation, change int) (earliest, latest int) {
	called, lease := tl.Events[o.Call].Time, max(tl.Header.Lease, threshold.LeastDoorwayLease)
	if !tl.Header.Opaque || len(tl.Clients[o.Client].Machine.Clients) > 1 ||
		tl.Events[change].Time <= called+lease/threshold.PromptDoorwayPart {
		return change, change
	}
	return o.Call, min(change, tl.FirstAt(timeline.Instant{Time: called + lease/threshold.DoorwayPart, Position: none})-1)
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
func overtakings(tl *timeline.Timeline, log *timeline.Lock, places []place, f *findings.List) {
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
			entries = slices.Insert(entries, timeline.FirstAfter(entries, entry), entry)
		}
		if n := len(entries) - timeline.FirstAfter(entries, -p.waitsUntil); n > 0 {
			overtaken(tl, log, p, rivals[:next], n, f)
		}
	}
}

// namesTold is how many overtakers, or locks, are named where there may be many.
const namesTold = 4

// overtaken describes one violation. Among the later ones, which asked after p, are its n overtakers.
func overtaken(tl *timeline.Timeline, log *timeline.Lock, p *place, later []*place, n int, f *findings.List) {
	if f.Full(log.Key) {
		return
	}
	overtakers := slices.DeleteFunc(slices.Clone(later), func(r *place) bool { return r.entry >= p.waitsUntil })
	sort.Slice(overtakers, func(i, j int) bool { return overtakers[i].entry < overtakers[j].entry })
	o := &tl.Operations[p.operation]
	positions := []int{o.Call, p.latest, p.entry}
	var clients []int
	for _, r := range overtakers {
		if c := tl.Operations[r.operation].Client; !slices.Contains(clients, c) {
			if clients = append(clients, c); len(clients) <= namesTold {
				positions = append(positions, tl.Operations[r.operation].Call, r.latest, r.entry)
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
	v := findings.Violation{
		Kind: findings.KindOvertaken, Key: log.Key, From: tl.Events[p.latest].Time, To: tl.Events[p.entry].Time,
	}
	if p.earliest == o.Call {
		v.From, positions[1] = tl.Events[o.Call].Time, none
	}
	f.Add(v, positions, append([]int{o.Client}, clients[:min(len(clients), namesTold)]...),
		"%s requested %s at %s, before %s did, and %s%s", tl.ClientName(o.Client), log.Key, v.From,
		some(tl.ClientNames(clients)),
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
