package liveness

import (
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// blockedWaits finds the waiters that the conflict rule admitted for longer than the bound while others held the lock:
// readers that do not share, permits that are lost, keys that block each other.
func blockedWaits(tl *timeline.Timeline, log *timeline.Lock, waits []wait, m *aftermath, f *findings.List) {
	for i := range waits {
		w := &waits[i]
		if w.end.Time-w.start.Time <= m.bound {
			continue
		}
		from, to, holders := longestAdmitted(tl, log, waits, w)
		if !m.exceeds(from, to) || len(holders) == 0 {
			continue
		}
		o := &tl.Operations[w.operation]
		events, clients := []int{o.Call}, []int{o.Client}
		for _, c := range holders {
			events, clients = append(events, tl.Operations[c.Acquire].Ret), append(clients, c.Client)
		}
		why := "only other keys were held"
		if a := tl.AccessOf(o); tl.Permits() > 1 {
			why = findings.Sentence("fewer than %d permits were held", tl.Permits()-int(a.Extra))
		} else if a.Keys&holders[0].Keys != 0 && !holders[0].Read {
			why = "it was the writer itself"
		} else if a.Keys&holders[0].Keys != 0 {
			why = "it was held only for reading"
		}
		f.Add(findings.Violation{Kind: findings.KindBlocked, Key: log.Key, From: from, To: to}, events, clients,
			"%s waited for %s %s although %s", tl.ClientName(o.Client), findings.Wanted(tl, log, o), quantity.Span(from, to),
			why)
	}
}

// longestAdmitted finds the longest part of a wait in which nothing stood in its way and no rival got in, and who held
// the lock then. A rival that waits for something else stands in its way: readers may queue behind a writer.
func longestAdmitted(
	tl *timeline.Timeline, log *timeline.Lock, waits []wait, w *wait,
) (from, to time.Duration, holders []*timeline.Claim) {
	wanted := tl.AccessOf(&tl.Operations[w.operation])
	var around []*timeline.Claim
	var queued []wait
	times := []time.Duration{w.start.Time, w.end.Time}
	for k := range log.Holds {
		if c := &log.Holds[k]; c.Start.Before(w.end) && w.start.Before(c.End) {
			around, times = append(around, c), append(times, c.Start.Time, c.End.Time)
		}
	}
	// A writer that also wants to read cannot wait for those who wait for it.
	writes := slices.ContainsFunc(around, func(c *timeline.Claim) bool {
		return wanted.Process != 0 && c.Process == wanted.Process && c.Keys&wanted.Keys != 0 && !c.End.Before(w.end)
	})
	for _, x := range waits {
		if a := tl.AccessOf(&tl.Operations[x.operation]); !a.Like(wanted) && a.Rivals(wanted) && !writes {
			queued, times = append(queued, x), append(times, x.start.Time, x.end.Time)
		}
	}
	times = slices.DeleteFunc(times, func(t time.Duration) bool { return t < w.start.Time || t > w.end.Time })
	slices.Sort(times)
	since := w.start.Time
	var active, latest []*timeline.Claim
	for k, now := range times[:len(times)-1] {
		for ; len(around) > 0 && around[0].Start.Time <= now; around = around[1:] {
			if active = append(active, around[0]); wanted.Rivals(around[0].Access) {
				since = now
			}
		}
		if active = slices.DeleteFunc(active, func(c *timeline.Claim) bool { return c.Over(now) }); len(active) > 0 {
			latest = slices.Clone(active)
		}
		if !exclusion.Admits(tl, wanted, active) ||
			slices.ContainsFunc(queued, func(x wait) bool { return x.start.Time <= now && now < x.end.Time }) {
			since, latest = times[k+1], nil
		} else if times[k+1]-since > to-from {
			from, to, holders = since, times[k+1], latest
		}
	}
	return from, to, holders
}

// opposedOrders finds two waits in a gap that named two keys in opposite orders, and renders them.
func opposedOrders(tl *timeline.Timeline, log *timeline.Lock, waits []wait, g *gap) string {
	if !tl.MultiKey {
		return ""
	}
	first := map[[2]string]*timeline.Operation{}
	for _, w := range waits {
		if !w.start.Before(g.to) || !g.from.Before(w.end) {
			continue
		}
		o := &tl.Operations[w.operation]
		keys := strings.Fields(tl.Events[o.Call].Keys)
		for i, a := range keys {
			for _, b := range keys[i+1:] {
				if other := first[[2]string{b, a}]; other != nil && other.Client != o.Client {
					return findings.Sentence("%s requested %s and %s requested %s", tl.ClientName(other.Client),
						findings.Wanted(tl, log, other),
						tl.ClientName(o.Client), findings.Wanted(tl, log, o))
				}
				first[[2]string{a, b}] = o
			}
		}
	}
	return ""
}
