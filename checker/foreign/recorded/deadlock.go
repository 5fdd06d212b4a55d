package recorded

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// waitGraph is who holds and who waits for which lock, at one call of the history.
type waitGraph struct {
	*timeline.Timeline
	holders map[string][]checker.Claim // may include holds that have ended
	held    map[int][]checker.Claim    // the same by process
	waits   map[int]timeline.Call      // each process's latest blocking acquire
}

// checkDeadlock finds cycles of clients that wait for each other's locks for longer than bound.
func checkDeadlock(tl *timeline.Timeline, bound time.Duration) checker.Verdict {
	const listed = 20
	v := checker.Verdict{Property: deadlock, Result: checker.Unknown}
	if bound <= 0 || tl.Header.Permits > 1 || tl.Header.ServerOnly {
		v.Why = "it needs a liveness bound, and clients' calls on exclusive locks"
		return v
	}
	g := waitGraph{tl, map[string][]checker.Claim{}, map[int][]checker.Claim{}, map[int]timeline.Call{}}
	claims, nested := checker.Claims(tl), 0
	slices.SortStableFunc(claims, func(a, b checker.Claim) int {
		return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.Acquire, b.Acquire))
	})
	for _, call := range tl.Calls() {
		e := &tl.Events[call.Begin]
		if e.F != history.Acquire && (e.F != history.TryAcquire || e.Wait == 0) {
			continue
		}
		for ; len(claims) > 0 && claims[0].Start <= e.Time && claims[0].Acquire < e.Index; claims = claims[1:] {
			c := claims[0]
			g.holders[c.Lock], g.held[c.Process] = append(live(g.holders[c.Lock], e), c), append(g.held[c.Process], c)
		}
		g.waits[e.Process], g.held[e.Process] = call, live(g.held[e.Process], e)
		if !slices.ContainsFunc(g.held[e.Process], func(c checker.Claim) bool { return c.Lock != e.Key }) {
			continue
		}
		nested++
		if x := g.cycle(call); x.To-x.From > bound {
			if v.Found++; v.Found <= listed {
				v.Violations = append(v.Violations, x)
			}
		}
	}
	switch {
	case v.Found > 0:
		v.Result, v.Why = checker.Violated, v.Violations[0].Text
	case nested > 0:
		v.Result, v.Why = checker.Holds, quantity.Plural(nested,
			"wait")+" while holding another lock, none in a lasting cycle"
	default:
		v.Why = "no client waited for one lock while holding another"
	}
	return v
}

// live drops the holds that ended before an event.
func live(claims []checker.Claim, now *history.Event) []checker.Claim {
	return slices.DeleteFunc(claims, func(c checker.Claim) bool {
		return c.Ending != timeline.EndsNot && c.End <= now.Time
	})
}

// cycle returns the cycle that a call closes, or the zero value. It lasts until one of its calls or holds ends.
func (g *waitGraph) cycle(call timeline.Call) checker.Violation {
	now := &g.Events[call.Begin]
	x := checker.Violation{Kind: string(deadlock), Key: now.Key, From: now.Time, To: g.Events[len(g.Events)-1].Time}
	var waits []string
	for waiting := true; waiting; {
		e := &g.Events[call.Begin]
		if g.holders[e.Key] = live(g.holders[e.Key], now); len(g.holders[e.Key]) != 1 ||
			slices.Contains(x.Processes, e.Process) {
			break
		}
		holder := g.holders[e.Key][0]
		if x.To = min(x.To, holder.End); call.End != timeline.None {
			x.To = min(x.To, g.Events[call.End].Time)
		}
		x.Events = append(x.Events, e.Index)
		x.Processes, x.Nodes = append(x.Processes, e.Process), append(x.Nodes, e.Node)
		waits = append(waits, fmt.Sprintf("%s waited for %s", g.Name(e.Process), e.Key))
		if holder.Process == now.Process && len(waits) > 1 {
			slices.Sort(x.Events)
			x.Text = fmt.Sprintf("%s, each held by the next, %s", strings.Join(waits, ", "), quantity.Span(x.From, x.To))
			return x
		}
		call, waiting = g.waits[holder.Process]
	}
	return checker.Violation{}
}
