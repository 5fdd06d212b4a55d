package checker

import (
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// blockedWaits finds the waiters that the conflict rule admitted for longer than the bound while others held the lock:
// readers that do not share, permits that are lost, keys that block each other.
func (tl *Timeline) blockedWaits(log *lockLog, waits []wait, m *aftermath, f *findings) {
	for i := range waits {
		w := &waits[i]
		if w.end.time-w.start.time <= m.bound {
			continue
		}
		from, to, holders := tl.longestAdmitted(log, waits, w)
		if !m.exceeds(from, to) || len(holders) == 0 {
			continue
		}
		o := &tl.operations[w.operation]
		events, clients := []int{o.call}, []int{o.client}
		for _, c := range holders {
			events, clients = append(events, tl.operations[c.acquire].ret), append(clients, c.client)
		}
		why := "only other keys were held"
		if a := tl.accessOf(o); tl.permits() > 1 {
			why = sentence("fewer than %d permits were held", tl.permits()-int(a.extra))
		} else if a.keys&holders[0].keys != 0 && !holders[0].read {
			why = "it was the writer itself"
		} else if a.keys&holders[0].keys != 0 {
			why = "it was held only for reading"
		}
		f.add(Violation{Kind: KindBlocked, Key: log.key, From: from, To: to}, events, clients,
			"%s waited for %s %s although %s", tl.name(o.client), tl.wanted(log, o), quantity.Span(from, to), why)
	}
}

// longestAdmitted finds the longest part of a wait in which nothing stood in its way and no rival got in, and who held
// the lock then. A rival that waits for something else stands in its way: readers may queue behind a writer.
func (tl *Timeline) longestAdmitted(log *lockLog, waits []wait, w *wait) (from, to time.Duration, holders []*claim) {
	wanted := tl.accessOf(&tl.operations[w.operation])
	var around []*claim
	var queued []wait
	times := []time.Duration{w.start.time, w.end.time}
	for k := range log.holds {
		if c := &log.holds[k]; c.start.before(w.end) && w.start.before(c.end) {
			around, times = append(around, c), append(times, c.start.time, c.end.time)
		}
	}
	// A writer that also wants to read cannot wait for those who wait for it.
	writes := slices.ContainsFunc(around, func(c *claim) bool {
		return wanted.process != 0 && c.process == wanted.process && c.keys&wanted.keys != 0 && !c.end.before(w.end)
	})
	for _, x := range waits {
		if a := tl.accessOf(&tl.operations[x.operation]); !a.like(wanted) && a.rivals(wanted) && !writes {
			queued, times = append(queued, x), append(times, x.start.time, x.end.time)
		}
	}
	times = slices.DeleteFunc(times, func(t time.Duration) bool { return t < w.start.time || t > w.end.time })
	slices.Sort(times)
	since := w.start.time
	var active, latest []*claim
	for k, now := range times[:len(times)-1] {
		for ; len(around) > 0 && around[0].start.time <= now; around = around[1:] {
			if active = append(active, around[0]); wanted.rivals(around[0].access) {
				since = now
			}
		}
		if active = slices.DeleteFunc(active, func(c *claim) bool { return c.over(now) }); len(active) > 0 {
			latest = slices.Clone(active)
		}
		if !tl.admits(wanted, active) ||
			slices.ContainsFunc(queued, func(x wait) bool { return x.start.time <= now && now < x.end.time }) {
			since, latest = times[k+1], nil
		} else if times[k+1]-since > to-from {
			from, to, holders = since, times[k+1], latest
		}
	}
	return from, to, holders
}

// wanted renders what an acquire asks for.
func (tl *Timeline) wanted(log *lockLog, o *operation) string {
	call, text := &tl.Events[o.call], log.key
	if call.Keys != "" {
		text += " [" + call.Keys + "]"
	}
	if call.Read {
		text += " as a reader"
	}
	if call.Permits > 1 {
		text = sentence("%d permits of %s", call.Permits, text)
	}
	return text
}

// opposedOrders finds two waits in a gap that named two keys in opposite orders, and renders them.
func (tl *Timeline) opposedOrders(log *lockLog, waits []wait, g *gap) string {
	if !tl.multiKey {
		return ""
	}
	first := map[[2]string]*operation{}
	for _, w := range waits {
		if !w.start.before(g.to) || !g.from.before(w.end) {
			continue
		}
		o := &tl.operations[w.operation]
		keys := strings.Fields(tl.Events[o.call].Keys)
		for i, a := range keys {
			for _, b := range keys[i+1:] {
				if other := first[[2]string{b, a}]; other != nil && other.client != o.client {
					return sentence("%s requested %s and %s requested %s", tl.name(other.client), tl.wanted(log, other),
						tl.name(o.client), tl.wanted(log, o))
				}
				first[[2]string{a, b}] = o
			}
		}
	}
	return ""
}
