package foreign

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
)

// orderTies makes the events of one time concurrent, as Porcupine's closed intervals are. It is for a file without
// indices, whose lines of one time can be in any order. It reports whether that has moved any.
func orderTies(entries []*entry) (moved bool) {
	held := holds{}
	for len(entries) > 0 {
		n := 1
		for n < len(entries) && entries[n].Time == entries[0].Time {
			n++
		}
		tie := entries[:n]
		if n > 1 {
			moved = orderTie(tie, false) || moved
		}
		// Moving whole holds chooses one order, in which a refusal can be wrong. So the lines decide if they fit.
		if n > 1 && maps.Clone(held).follow(tie) {
			moved = orderTie(tie, true) || moved
		}
		held.follow(tie)
		entries = entries[n:]
	}
	return moved
}

// holds counts the levels of each open hold.
type holds map[holder]int

type holder struct {
	process int
	key     string
}

// follow applies the events of one time. It reports whether a grant came before the end of a rival's hold among them.
func (h holds) follow(tie []*entry) (grantedEarly bool) {
	var granted []holder
	for _, e := range tie {
		own := holder{e.Process, e.Key}
		ends := e.F == history.Release && e.Type == history.Invoke || e.F == history.Lost || e.F == history.Crash
		switch {
		case acquires(e.F) && e.Type == history.OK:
			h[own]++
			granted = append(granted, own)
		case ends && (h[own] > 0 || e.F != history.Release):
			grantedEarly = grantedEarly || slices.ContainsFunc(granted, func(rival holder) bool {
				return rival.process != own.process && (rival.key == own.key || e.F == history.Crash) && h[rival] > 0
			})
			h[own]--
			if h[own] <= 0 {
				delete(h, own)
			}
		}
	}
	return grantedEarly
}

// The places within one time, apart from those of the lines.
const (
	firstCall = -2
	olderHold = -1
	newHold   = math.MaxInt - 1
	lastReply = math.MaxInt
)

// orderTie keeps the order within each process, and otherwise lets calls begin early and return late.
//
// Say at 9 ms process 1 gets the lock and calls a write, and process 0 returns from a write and calls its release.
// Neither call can precede both returns. So with movesHolds, a hold that ends at this time comes first, then each one
// that begins and ends at it, and last those that go on.
func orderTie(tie []*entry, movesHolds bool) (moved bool) {
	places, byProcess := map[*entry]int{}, map[int][]*entry{}
	for i, e := range tie {
		places[e] = i
		if e.ByClient() {
			byProcess[e.Process] = append(byProcess[e.Process], e)
		}
	}
	for _, own := range byProcess { // order-free: each process gets its places by itself
		if movesHolds {
			placeHolds(own, places)
		}
		if first := own[0]; first.Type == history.Invoke {
			places[first] = firstCall
		}
		if last := own[len(own)-1]; last.Type != history.Invoke && !last.StandsAlone() {
			places[last] = lastReply
		}
	}
	byPlace := func(a, b *entry) int { return cmp.Compare(places[a], places[b]) }
	moved = !slices.IsSortedFunc(tie, byPlace)
	slices.SortStableFunc(tie, byPlace)
	return moved
}

// placeHolds gives one place to all events of a process that belong to one hold.
func placeHolds(own []*entry, places map[*entry]int) {
	start, place := 0, olderHold
	assign := func(end int) {
		for _, e := range own[start:end] {
			places[e] = place
		}
		start = end
	}
	isOpen := false
	for i, e := range own {
		switch {
		case acquires(e.F) && e.Type == history.OK && !isOpen:
			start, place, isOpen = i, places[e], true
		case e.F == history.Release && e.Type == history.Invoke, e.F == history.Lost, e.F == history.Crash:
			assign(i + 1)
			isOpen = false
		}
	}
	if isOpen {
		place = newHold
		assign(len(own))
	}
}
